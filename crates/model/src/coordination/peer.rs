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
//! With `forwards`, an agent that has a step passes a new one on to another random agent of its role, as an ordinary
//! hand-off. The last agent queues it. A join is gathered first, and a subagent stays. With `takeover`, a sender draws
//! another agent in place of one that is dropped.
//!
//! *Modeled costs*: sending and handling each hand-off, the network, the final response of each final step, and the
//! size of carried context.
//! *Not modeled*: finding partners, buffering the early hand-offs of a join, and the memory for carried context.

mod duties;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::{Samplers, mixed};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::description::{
    CoordinationDescription, CoordinationEffects, CoordinationMemory, DescribedCoordination, DuplicateJobs,
};
use super::dispatcher::{Partners, partner};
use super::registry::ParameterError;
use super::{Bottleneck, HubParameters, PlaneParameters, receiver};
use crate::key_roles::KeyRoles;
use crate::swarm::{
    AgentId, Assignment, ContextFlow, Coordination, Costs, Fabric, Kind, Message, Party, Ports, Source,
    StationId, StationShape, Tag, TaskId,
};

/// Configuration of peer-to-peer handoffs: each agent hands its result to the agents of the next steps.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct PeerParameters {
    /// Size of a hand-off. Default: 512 B (assumed to be an outcome packet).
    pub hand_off_bytes: Bytes,
    /// Size of the final response to the client. Default: 512 B (assumed).
    pub final_bytes: Bytes,
    /// How often busy agents may pass a step on to another random agent of their role, at most 1,000. Default: 0, so a
    /// step waits for its random agent even if others are idle.
    #[serde(skip_serializing_if = "is_zero")]
    pub forwards: u32,
}

const FORWARD_COUNT_MAX: u32 = 1_000;

fn is_zero(count: &u32) -> bool {
    *count == 0
}

impl Default for PeerParameters {
    fn default() -> Self {
        PeerParameters { hand_off_bytes: Bytes::new(512), final_bytes: Bytes::new(512), forwards: 0 }
    }
}

/// The runtime state of peer-to-peer hand-offs.
#[derive(Clone, Debug)]
pub struct Peer {
    hand_off_bytes: u32,
    final_bytes: u32,
    forward_count_max: u32,
    /// By agent: its queued and running steps. Empty without `forwards`.
    step_counts: Vec<u32>,
    /// Reusable buffer for the successors of a finished step.
    followers: Vec<TaskId>,
}

/// A hand-off whose join is complete has the number of its forwards as its tag.
const HAND_OFF: Kind = Kind(0);
const FINAL: Kind = Kind(1);

impl PlaneParameters for PeerParameters {
    type Plane = Peer;
    const SUMMARY: &'static str =
        "each agent hands its result directly to the agents of the next steps (choreography)";
    const EXAMPLE: &'static str = "[topology.coordination.peer]\n";
    const ASSIGNMENTS: &'static [Assignment] = &[Assignment::Fixed];
    const CONTEXT_FLOWS: &'static [ContextFlow] = &[ContextFlow::LookBack, ContextFlow::Carried];

    fn mistake(&self) -> Option<ParameterError> {
        let error = ("forwards", "a step may be passed on more than 1,000 times", "use at most 1,000");
        (self.forwards > FORWARD_COUNT_MAX).then_some(error)
    }

    fn prepare(&self, _samplers: &mut Samplers<'_>) -> Peer {
        Peer {
            hand_off_bytes: Message::length(self.hand_off_bytes),
            final_bytes: Message::length(self.final_bytes),
            forward_count_max: self.forwards,
            step_counts: Vec::new(),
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
            scaling: None,
            chooses_at_random: self.forwards == 0,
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

impl Peer {
    /// Sends a hand-off to each successor of `task`. The job that just ended included the CPU time for sending.
    fn hand_off<P: Ports>(&mut self, from: Party, task: TaskId, fabric: &mut Fabric<P>) {
        let mut followers = std::mem::take(&mut self.followers);
        let bytes = self.hand_off_bytes.saturating_add(fabric.context_behind(task));
        fabric.follow(task, &mut followers);
        fabric.retire(task);
        for next in followers.drain(..) {
            let agent = live_agent(next, partner(next, fabric), fabric);
            let to = agent.inbox();
            let message = Message::new(from, to, next, bytes, HAND_OFF);
            match from {
                Party::Client => fabric.submit(message),
                Party::Station(own) if own == to => self.accept(next, agent, fabric),
                Party::Station(_) => fabric.reply(message),
            }
        }
        self.followers = followers;
    }

    /// Accepts a hand-off, and starts its step if no other hand-off is missing.
    fn accept<P: Ports>(&mut self, task: TaskId, agent: AgentId, fabric: &mut Fabric<P>) {
        if !fabric.has_steps() || fabric.gather(task) {
            self.take(task, agent, 0, fabric);
        }
    }

    /// Lets `agent` queue a step that has been passed on `forward_count` times, or pass it on again.
    #[inline]
    fn take<P: Ports>(&mut self, task: TaskId, agent: AgentId, forward_count: u32, fabric: &mut Fabric<P>) {
        if let Some(step_count) = self.step_counts.get_mut(agent.index()) {
            let is_passed_on = (*step_count > 0 || fabric.is_unavailable(agent))
                && forward_count < self.forward_count_max
                && fabric.agent_of_subagent(task).is_none();
            let occasion = mixed(fabric.now().as_ns(), forward_count.into());
            if let Some(other) = is_passed_on.then(|| fabric.other_agent(task, agent, occasion)).flatten() {
                let message = self.passed_on(Party::Station(agent.inbox()), other, task, fabric);
                return fabric.send(Message { tag: Tag(forward_count + 1), ..message }, SimDuration::ZERO);
            }
            *step_count += 1;
        }
        fabric.assign(task, agent);
        fabric.decide(task);
    }

    /// The hand-off of a step whose join is complete.
    fn passed_on<P: Ports>(&self, from: Party, to: AgentId, task: TaskId, fabric: &Fabric<P>) -> Message {
        let bytes = self.hand_off_bytes.saturating_add(fabric.context_before(task));
        Message { tag: Tag(0), ..Message::new(from, to.inbox(), task, bytes, HAND_OFF) }
    }

    fn end_step(&mut self, agent: AgentId) {
        if let Some(step_count) = self.step_counts.get_mut(agent.index()) {
            *step_count -= 1;
        }
    }
}

/// The `usual` agent of `task`, or another if that is dropped. A task that cannot go to just any agent keeps it, and restarts.
#[inline]
fn live_agent<P: Ports>(task: TaskId, usual: AgentId, fabric: &Fabric<P>) -> AgentId {
    let can_move =
        fabric.is_dropped(usual) && !fabric.needs_home(task) && fabric.agent_of_subagent(task).is_none();
    can_move.then(|| fabric.other_agent(task, usual, 0)).flatten().unwrap_or(usual)
}

impl Coordination for Peer {
    const KINDS: &'static [&'static str] = &["hand_off", "final"];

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
        if self.forward_count_max > 0 {
            self.step_counts = vec![0; fabric.agent_count() as usize];
        }
    }

    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>) {
        if fabric.has_steps() {
            return self.hand_off(Party::Client, task, fabric);
        }
        let to = live_agent(task, fabric.home(task), fabric).inbox();
        fabric.submit(Message::new(Party::Client, to, task, self.hand_off_bytes, HAND_OFF));
    }

    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        match message.tag.get() {
            None => self.accept(message.task, receiver(&message), fabric),
            Some(forward_count) => self.take(message.task, receiver(&message), forward_count, fabric),
        }
    }

    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>) {
        self.end_step(agent);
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
