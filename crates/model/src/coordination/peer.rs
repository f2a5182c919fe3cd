//! Peer-to-peer choreography: the agent that finishes a step hands the workflow off to the agents of the next steps.
//!
//! ```text
//! client ──hand_off──▶ agent ──hand_off──▶ agent ──hand_off──▶ … agent ──final──▶ client
//!                            └─hand_off──▶ agent ──hand_off────┘
//! ```
//!
//! The agents of all steps (the workflow's *partners*) are fixed when the workflow starts. Hand-offs carry their names,
//! so no lookup is needed. An agent sends all hand-offs of a step in one job, and pays one send for each. At a join,
//! the receiving agent waits for the required hand-offs. If there are several final steps, the client waits for all of
//! them. No message is sent if the same agent runs the next step.
//!
//! *Modeled costs*: sending and handling each hand-off, the network, the final response of each final step, and the
//! size of carried context.
//! *Not modeled*: finding partners, buffering the early hand-offs of a join, and the memory for carried context.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::Samplers;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::description::{
    CoordinationDescription, CoordinationEffects, CoordinationMemory, DescribedCoordination, DuplicateJobs,
};
use super::dispatcher::{Partners, partner};
use super::{Bottleneck, HubParameters, PlaneParameters};
use crate::key_roles::KeyRoles;
use crate::swarm::{
    AgentId, Assignment, ContextFlow, Coordination, Costs, Fabric, Kind, Message, Party, Ports, Source,
    StationId, StationShape, TaskId,
};

/// Configuration of peer-to-peer hand-offs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct PeerParameters {
    /// Size of a hand-off. Default: 512 B (assumed to be an outcome packet).
    pub hand_off_bytes: Bytes,
    /// Size of the final response to the client. Default: 512 B (assumed).
    pub final_bytes: Bytes,
}

impl Default for PeerParameters {
    fn default() -> Self {
        PeerParameters { hand_off_bytes: Bytes::new(512), final_bytes: Bytes::new(512) }
    }
}

/// The runtime state of peer-to-peer hand-offs.
#[derive(Clone, Debug)]
pub struct Peer {
    hand_off_bytes: u32,
    final_bytes: u32,
    /// Reusable buffer for the successors of a finished step.
    followers: Vec<TaskId>,
}

const HAND_OFF: Kind = Kind(0);
const FINAL: Kind = Kind(1);

impl PlaneParameters for PeerParameters {
    type Plane = Peer;
    const SUMMARY: &'static str =
        "each agent hands its result directly to the agents of the next steps (choreography)";
    const EXAMPLE: &'static str = "[topology.coordination.peer]\n";
    const ASSIGNMENTS: &'static [Assignment] = &[Assignment::Fixed];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::LookBack, ContextFlow::Carried];

    fn prepare(&self, _samplers: &mut Samplers<'_>) -> Peer {
        Peer {
            hand_off_bytes: Message::length(self.hand_off_bytes),
            final_bytes: Message::length(self.final_bytes),
            followers: Vec::new(),
        }
    }

    fn bottleneck(_: &Peer, _: &Costs, _: Source, _: u32, _: u64) -> Option<Bottleneck> {
        None
    }
}

impl DescribedCoordination for PeerParameters {
    const DESCRIPTION: CoordinationDescription = CoordinationDescription {
        is_baseline: false,
        assigns_single_tasks: false,
        has_agent_queues: true,
        has_shards: false,
        can_pile_up_messages: false,
        poll_kinds: &[],
        reports_fetches: false,
        duplicate_jobs: DuplicateJobs::Impossible,
        own_cores: &[],
        keys: KeyRoles { capacities: &[], demands: &[], other_durations: &[] },
        memory: CoordinationMemory {
            agent_bytes: 0.0,
            idle_agent_bytes: 0.0,
            task_bytes: 160.0,
            spare_slot_bytes: 50.0,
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
            scales_agents: false,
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
}

impl Peer {
    /// Sends a hand-off to each successor of `task`. The job that just ended included the CPU time for sending.
    fn hand_off<P: Ports>(&mut self, from: Party, task: TaskId, fabric: &mut Fabric<P>) {
        let mut followers = std::mem::take(&mut self.followers);
        let bytes = self.hand_off_bytes.saturating_add(fabric.context_behind(task));
        fabric.follow(task, &mut followers);
        fabric.retire(task);
        for next in followers.drain(..) {
            let to = partner(next, fabric).inbox();
            let message = Message::new(from, to, next, bytes, HAND_OFF);
            match from {
                Party::Client => fabric.submit(message),
                Party::Station(own) if own == to => Self::accept(next, fabric),
                Party::Station(_) => fabric.reply(message),
            }
        }
        self.followers = followers;
    }

    /// Accepts a hand-off, and starts its step if no other hand-off is missing.
    fn accept<P: Ports>(task: TaskId, fabric: &mut Fabric<P>) {
        let agent = partner(task, fabric);
        if fabric.gather(task) {
            fabric.assign(task, agent);
            fabric.decide(task);
        }
    }
}

impl Coordination for Peer {
    const KINDS: &'static [&'static str] = &["hand_off", "final"];

    fn coordinators(&self, _agent_count: u32) -> Vec<StationShape> {
        Vec::new()
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        if fabric.has_steps() {
            return self.hand_off(Party::Client, task, fabric);
        }
        let to = fabric.home(task).inbox();
        fabric.submit(Message::new(Party::Client, to, task, self.hand_off_bytes, HAND_OFF));
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        if fabric.has_steps() {
            return Self::accept(message.task, fabric);
        }
        fabric.assign(message.task, fabric.home(message.task));
        fabric.decide(message.task);
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        let from = Party::Station(agent.inbox());
        let step_cpu = fabric.step_cpu(task);
        if !fabric.has_steps() || fabric.is_end(task) {
            let message = Message::new(from, StationId::CLIENT, task, self.final_bytes, FINAL);
            return fabric.send(message, step_cpu);
        }
        let partners = Partners::of(task, fabric);
        let is_other = |step: &u16| partners.at(*step, fabric) != agent;
        let others = fabric.followers(task).iter().filter(is_other).count();
        let costs = fabric.costs();
        let bytes = self.hand_off_bytes.saturating_add(fabric.context_behind(task));
        let send = costs.sending(costs.send, bytes);
        let demand = step_cpu + SimDuration::from_ns(send.as_ns() * others as u64);
        if demand.is_zero() {
            return self.hand_off(from, task, fabric);
        }
        fabric.serve(Message::new(from, agent.inbox(), task, self.hand_off_bytes, HAND_OFF), demand);
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        self.hand_off(job.from, job.task, fabric);
    }
}
