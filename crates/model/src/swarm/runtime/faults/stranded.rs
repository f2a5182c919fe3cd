//! Counts the tasks that wait for an agent which never returns.

use std::collections::BTreeSet;

use super::Faults;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::{AgentId, FaultSchedule, Kind, Ports, TaskId};

impl Faults {
    fn dead_agents(&self) -> BTreeSet<AgentId> {
        let has_begun = self.toggle_counts.iter().filter(|(_, count)| **count > 1);
        let is_endless = |config_index: u16| {
            let config = &self.configs[usize::from(config_index)];
            config.target.is_agents()
                && config.effect.is_outage()
                && matches!(config.schedule, FaultSchedule::Once { duration: None, .. })
        };
        let endless = has_begun.map(|(fault, _)| fault).filter(|fault| is_endless(fault.config_index));
        endless.map(|fault| AgentId(fault.entity)).collect()
    }

    /// The single tasks of coordinators that have only such agents. Even with `takeover`, they never finish.
    pub(in crate::swarm) fn stranded_at_coordinators<P: Ports>(&self, engine: &Engine<P>) -> u64 {
        let dead = self.dead_agents();
        let Some(roster) = engine.roster.get().filter(|_| !dead.is_empty() && !engine.has_steps()) else {
            return 0;
        };
        let coordinator_of = |agent: AgentId| roster.get(agent)?.coordinator;
        let live = (0..engine.agents.count()).map(AgentId).filter(|agent| !dead.contains(agent));
        let staffed: BTreeSet<_> = live.filter_map(coordinator_of).collect();
        let waiting = engine.tasks.entries().filter(|(_, task)| task.is_released && task.agent().is_none());
        waiting
            .filter_map(|(task, _)| coordinator_of(engine.home(task)))
            .filter(|own| !staffed.contains(own))
            .count() as u64
    }

    /// The tasks that such an agent has, or that are being sent to it. Without `takeover`, they never finish.
    pub(in crate::swarm) fn stranded_at_agents<P: Ports>(&self, engine: &Engine<P>) -> u64 {
        let dead = self.dead_agents();
        // An agent that is cut off goes on working, and only its messages to the others wait.
        let is_stopped = |agent: AgentId| {
            dead.contains(&agent)
                && engine.outages.get().is_some_and(|outages| outages.is_stopped(agent.mind()))
        };
        let assigned =
            engine.tasks.entries().filter(|(_, task)| task.agent().is_some_and(is_stopped)).map(|(id, _)| id);
        let messages =
            engine.stations.jobs.iter().filter(|(_, job)| job.attempt > 0 && !job.stage.is_execution());
        let sent = messages.map(|(_, job)| job.message).filter(|message| {
            let is_at_dead_agent =
                |task: TaskId| engine.tasks.get(task).agent().is_some_and(|agent| dead.contains(&agent));
            message.task.is_task()
                && message.kind < Kind::CONNECT
                && (dead.contains(&AgentId(message.to.0 / 2)) || is_at_dead_agent(message.task))
        });
        let is_awaited = |task: &TaskId| {
            let task = engine.tasks.get(*task);
            task.is_released && !(task.workflow.is_some() && engine.workflows.is_completed(task.workflow))
        };
        assigned.chain(sent.map(|message| message.task)).filter(is_awaited).collect::<BTreeSet<_>>().len()
            as u64
    }
}
