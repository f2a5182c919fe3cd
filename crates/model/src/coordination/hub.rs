//! A central orchestrator that handles every result and sends every instruction.
//!
//! ```text
//! closed clients          open arrivals
//!
//! agent ──result──▶ hub   client ──submit──▶ hub
//! agent ◀─instruct─ hub   agent ◀─instruct── hub     (at once, or when an agent is idle)
//!                         agent ──result──▶ hub
//!
//! workflows of several steps
//!
//! client ──submit──▶ hub ──instruct──▶ agent ──result──▶ hub ──instruct──▶ … hub ──final──▶ client
//! ```
//!
//! With `dispatch = "with_result"`, one job handles a result and sends the next instruction. Its demand is handle +
//! result + per_agent × N + instruction + per_waiting × queued tasks + send. The agent of a closed-loop client receives
//! the instruction before the client's think time. An open-loop task waits in the hub's queue, using no CPU, until such
//! a job sends its instruction. With `"separate"`, each instruction is a separate job with the demand instruction +
//! send, which is queued once the task has arrived and an agent is free.
//!
//! An agent is reserved from its instruction until its result, and the longest idle agent is chosen first. A task is
//! complete when the hub has handled its result. At the start of a run, agents already have the first instructions of
//! their clients.
//!
//! *Modeled costs*: sending and handling at both ends; the network; the hub's processing of each submission, result and
//! instruction (or the supervisor's model call and its tokens); a per-agent term; heartbeats; reconnecting; the archive, if there is
//! one; the size of carried context, and its memory until the workflow ends.
//! *Not modeled*: the CPU time to manage the task queue (its memory is counted). A standby is a crash as long as the failover.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Samplers;

use super::description::{
    CoordinationDescription, CoordinationEffects, CoordinationMemory, DescribedCoordination, DuplicateJobs,
};
use super::hubs::{HubParameters, Hubs, Layout, Transfer};
use super::{Bottleneck, PlaneParameters};
use crate::coordination::registry::ParameterError;
use crate::key_roles::KeyRoles;
use crate::swarm::{AgentId, Assignment, ContextFlow, Costs, Fabric, Ports, Source};

/// The runtime state of a single hub.
pub type Hub = Hubs<Alone>;

/// The layout of a single hub.
#[derive(Clone, Copy, Debug)]
pub struct Alone;

impl PlaneParameters for HubParameters {
    type Plane = Hub;
    const SUMMARY: &'static str = "a central hub handles every result and sends every instruction";
    const EXAMPLE: &'static str = r#"[topology.coordination.hub]
cores = 8
dispatch = "with_result"
result = { exponential = { mean = "40 ms" } }
"#;

    const CAN_REMEMBER: bool = true;
    const ASSIGNMENTS: &'static [Assignment] =
        &[Assignment::AnyIdle, Assignment::Fixed, Assignment::RoundRobin, Assignment::LeastLoaded];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::LookBack, ContextFlow::Carried];

    fn mistake(&self) -> Option<ParameterError> {
        self.validation_error()
    }

    fn prepare(&self, samplers: &mut Samplers<'_>) -> Hub {
        Hubs::new(self, "", &Transfer::never(), Alone, samplers)
    }

    fn has_history(plane: &Self::Plane) -> bool {
        plane.has_history()
    }

    fn bottleneck(hub: &Hub, costs: &Costs, source: Source, agent_count: u32, _: u64) -> Option<Bottleneck> {
        hub.has_closed_form().then(|| hub.bottleneck_of(costs, source, vec![agent_count]))
    }
}

impl DescribedCoordination for HubParameters {
    const DESCRIPTION: CoordinationDescription = CoordinationDescription {
        is_baseline: false,
        assigns_single_tasks: false,
        has_agent_queues: false,
        has_shards: false,
        replaces_coordinators: false,
        can_pile_up_messages: false,
        poll_kinds: &[],
        reports_fetches: false,
        duplicate_jobs: DuplicateJobs::Impossible,
        own_cores: &[],
        keys: KeyRoles {
            capacities: &["cores"],
            demands: &["result", "base"],
            other_durations: &["base", "per_input", "per_output"],
        },
        memory: CoordinationMemory {
            agent_bytes: 0.0,
            idle_agent_bytes: 140.0,
            task_bytes: 0.0,
            spare_slot_bytes: 100.0,
        },
    };

    fn effects(&self) -> CoordinationEffects {
        CoordinationEffects {
            is_instant: false,
            shared_job_remedy: None,
            routes_by_index: false,
            unlimited_poll_interval: None,
            has_consumer_groups: false,
            ignores_priority: false,
            has_messages: true,
            scaling: None,
            chooses_at_random: false,
            feedback: None,
        }
    }

    fn adjust_defaults(&mut self, _is_default: &dyn Fn(&str) -> bool) {}

    fn hub(&mut self) -> Option<(&'static str, &mut HubParameters)> {
        Some(("hub", self))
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

impl Layout for Alone {
    const KINDS: &'static [&'static str] = &["submit", "result", "instruction", "heartbeat", "final"];
    const HUB: &'static str = "hub";

    fn hub_count(&self) -> usize {
        1
    }

    fn place<P: Ports>(&mut self, _fabric: &Fabric<P>) {}

    fn hub_of(&self, _agent: AgentId) -> usize {
        0
    }
}
