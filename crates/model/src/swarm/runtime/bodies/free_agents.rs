//! Finds a free agent for a subagent that must not queue at a busy one.
//!
//! If its parent holds a resource, a busy agent may come to wait for that resource, and so for the subagent. The agents of a
//! replay are no limit, and the baseline has no rule for subagents unless the scenario names one. In these cases a subagent
//! takes a free agent of its role, or waits for one.

use std::collections::VecDeque;

use ceiling_core::random::{Stream, below};

use crate::swarm::runtime::engine::Engine;
use crate::swarm::{AgentId, Part, Ports, TaskId, Team};

/// The agents without work.
pub(super) struct FreeAgents {
    roles: Vec<RolePool>,
    /// By agent; gates and agents without a role are not listed.
    agents: Vec<AgentState>,
}

#[derive(Default)]
struct RolePool {
    free: Vec<AgentId>,
    /// The subagents that wait for an agent.
    waiting: VecDeque<TaskId>,
}

#[derive(Clone, Copy)]
struct AgentState {
    role: u16,
    /// The number of its queued and running executions, and of the subagents that are on their way to it.
    load: u32,
    /// The index in its role's free list, if the load is 0.
    position: u32,
}

impl FreeAgents {
    pub(super) fn new(teams: &[Team], agent_count: u32) -> FreeAgents {
        let (mut roles, mut agents) = (Vec::new(), Vec::new());
        for (role, team) in (0..).zip(teams).filter(|(_, team)| team.first < agent_count) {
            let free = (team.first..team.first + team.count).map(AgentId).collect();
            roles.push(RolePool { free, ..RolePool::default() });
            agents.extend((0..team.count).map(|position| AgentState { role, load: 0, position }));
        }
        FreeAgents { roles, agents }
    }

    /// Gives a subagent a random free agent of `role` and passes it to the plane, or lets it wait.
    pub(super) fn place<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId, role: u16) {
        let pool = &mut self.roles[usize::from(role)];
        if pool.free.is_empty() {
            return pool.waiting.push_back(task);
        }
        let draw = Stream::SUBAGENT_HOME.draw(engine.tasks.get(task).work.key);
        let agent = pool.free[below(draw, pool.free.len() as u64) as usize];
        self.occupy(agent);
        bind(engine, task, agent);
    }

    /// The number of an agent's executions, and of the subagents that are bound to it.
    pub(super) fn load(&self, agent: AgentId) -> u32 {
        self.agents[agent.index()].load
    }

    /// Counts work for an agent.
    pub(super) fn occupy(&mut self, agent: AgentId) {
        let Some(state) = self.agents.get_mut(agent.index()) else { return };
        state.load += 1;
        if let AgentState { role, load: 1, position } = *state {
            let free = &mut self.roles[usize::from(role)].free;
            free.swap_remove(position as usize);
            if let Some(moved) = free.get(position as usize) {
                self.agents[moved.index()].position = position;
            }
        }
    }

    /// Counts the end of an agent's work. If that was its last, it takes a waiting subagent or becomes free.
    pub(super) fn vacate<P: Ports>(&mut self, engine: &mut Engine<P>, agent: AgentId) {
        let Some(state) = self.agents.get_mut(agent.index()) else { return };
        let pool = &mut self.roles[usize::from(state.role)];
        if state.load == 1
            && let Some(task) = pool.waiting.pop_front()
        {
            return bind(engine, task, agent);
        }
        state.load -= 1;
        if state.load == 0 {
            state.position = pool.free.len() as u32;
            pool.free.push(agent);
        }
    }
}

fn bind<P: Ports>(engine: &mut Engine<P>, task: TaskId, agent: AgentId) {
    engine.charge(task, Part::WaitForAgent);
    if let Some(parentage) = engine.workflows.parentage_mut(engine.tasks.get(task).workflow) {
        parentage.agent = Some(agent);
    }
    engine.pending.releases.push_back(task);
}
