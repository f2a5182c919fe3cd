//! Agents without any coordination. This is the baseline for all other planes.
//!
//! ```text
//! client ─▶ agent ─▶ client
//! ```
//!
//! A closed-loop client's tasks run on its home agent. An open-loop task goes to any idle agent,
//! unless `assignment` says otherwise. The steps of a workflow follow each other without messages or
//! delay, so latency consists only of the work itself and the wait for an agent. An agent is free as soon as its step
//! ends, while its inbox spends `step_cpu`.
//!
//! *Modeled costs*: only the agent's `step_cpu`. There are no messages.

mod duties;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Samplers;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::description::{
    CoordinationDescription, CoordinationEffects, CoordinationMemory, DescribedCoordination, DuplicateJobs,
};
use super::dispatcher::Dispatcher;
use super::{Bottleneck, HubParameters, PlaneParameters};
use crate::key_roles::KeyRoles;
use crate::swarm::{
    AgentId, Assignment, ContextFlow, Coordination, Costs, Fabric, Kind, Message, Party, Ports, Source,
    StationShape, TaskId,
};

/// Configuration of independent agents. It has no keys.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct IndependentParameters {}

const STEP: Kind = Kind(0);

/// The runtime state of independent agents.
#[derive(Clone, Debug)]
pub struct Independent {
    dispatcher: Dispatcher,
    /// Whether the dispatcher assigns single tasks too.
    dispatches_tasks: bool,
    /// Reusable buffer for the successors of a finished step.
    followers: Vec<TaskId>,
}

impl PlaneParameters for IndependentParameters {
    type Plane = Independent;
    const SUMMARY: &'static str = "each agent runs its own tasks and sends no messages (the baseline)";
    const EXAMPLE: &'static str = "[topology.coordination.independent]\n";
    const ASSIGNMENTS: &'static [Assignment] =
        &[Assignment::AnyIdle, Assignment::Fixed, Assignment::RoundRobin, Assignment::LeastLoaded];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[];

    fn prepare(&self, _samplers: &mut Samplers<'_>) -> Independent {
        Independent { dispatcher: Dispatcher::default(), dispatches_tasks: false, followers: Vec::new() }
    }

    fn bottleneck(_: &Independent, _: &Costs, _: Source, _: u32, _: u64) -> Option<Bottleneck> {
        None
    }
}

impl DescribedCoordination for IndependentParameters {
    const DESCRIPTION: CoordinationDescription = CoordinationDescription {
        is_baseline: true,
        assigns_single_tasks: true,
        has_agent_queues: true,
        has_shards: false,
        replaces_coordinators: false,
        can_pile_up_messages: false,
        poll_kinds: &[],
        reports_fetches: false,
        duplicate_jobs: DuplicateJobs::Impossible,
        own_cores: &[],
        keys: KeyRoles { capacities: &[], demands: &[], other_durations: &[] },
        memory: CoordinationMemory {
            agent_bytes: 0.0,
            idle_agent_bytes: 0.0,
            task_bytes: 0.0,
            spare_slot_bytes: 50.0,
        },
    };

    fn effects(&self) -> CoordinationEffects {
        CoordinationEffects {
            is_instant: true,
            shared_job_remedy: None,
            routes_by_index: false,
            unlimited_poll_interval: None,
            has_consumer_groups: false,
            ignores_priority: false,
            has_messages: false,
            scaling: None,
            chooses_at_random: false,
            feedback: None,
        }
    }

    fn adjust_defaults(&mut self, _is_default: &dyn Fn(&str) -> bool) {}

    fn hub(&mut self) -> Option<(&'static str, &mut HubParameters)> {
        None
    }

    fn is_asked_by_idle_agents(_plane: &Self::Plane) -> bool {
        false
    }

    fn lease_behind_duplicates(_plane: &Self::Plane) -> Option<SimDuration> {
        None
    }

    fn can_bind_to_partitions(_plane: &Self::Plane) -> bool {
        false
    }
}

impl Independent {
    /// Starts the successors of a finished step, or the first steps of a workflow.
    fn hand_off<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        let mut followers = std::mem::take(&mut self.followers);
        fabric.follow(task, &mut followers);
        if fabric.is_end(task) && fabric.close_end(task) {
            fabric.complete(task);
        } else {
            fabric.retire(task);
        }
        for next in followers.drain(..) {
            if fabric.gather(next) {
                self.dispatch(next, fabric);
            }
        }
        self.followers = followers;
    }

    /// Starts `task` on an agent, or queues it.
    fn dispatch<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        if let Some(agent) = self.dispatcher.reserve_or_queue(task, fabric) {
            fabric.assign(task, agent);
            fabric.decide(task);
        }
    }

    /// Completes a single task, or hands a finished step off to its successors.
    fn end<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        if fabric.has_steps() {
            return self.hand_off(task, fabric);
        }
        fabric.complete(task);
    }

    /// Starts the next queued step, if any, on an agent that has just finished one.
    fn free<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        if let Some(next) = self.dispatcher.free(agent, fabric) {
            fabric.assign_waiting(next, agent);
            fabric.decide(next);
        }
    }
}

impl Coordination for Independent {
    const KINDS: &'static [&'static str] = &["step"];

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn coordinators(&self, _agent_count: u32) -> Vec<StationShape> {
        Vec::new()
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let has_own_agents = matches!(fabric.source(), Source::Closed { client_count } if client_count <= fabric.agent_count());
        self.dispatches_tasks = fabric.assignment() != Assignment::Fixed && !has_own_agents;
        if fabric.has_steps() || self.dispatches_tasks {
            self.dispatcher = Dispatcher::of(fabric);
            fabric.keep_activities();
        }
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        if fabric.has_steps() {
            return self.hand_off(task, fabric);
        }
        if self.dispatches_tasks {
            return self.dispatch(task, fabric);
        }
        let home = fabric.home(task);
        if fabric.is_dropped(home) {
            return fabric.restart_later(task, home);
        }
        fabric.assign(task, home);
        fabric.decide(task);
    }

    fn on_handled<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {
        unreachable!("independent agents send no messages");
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        if fabric.has_steps() || self.dispatches_tasks {
            fabric.let_go(task);
            self.free(agent, fabric);
        }
        let step_cpu = fabric.step_cpu(task);
        if step_cpu == SimDuration::ZERO {
            return self.end(task, fabric);
        }
        let (from, to) = (Party::Station(agent.inbox()), agent.inbox());
        fabric.serve(Message::new(from, to, task, 0, STEP), step_cpu);
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        self.end(job.task, fabric);
    }
}
