//! Broadcast learning: an agent sends each outcome to every other agent.
//!
//! ```text
//! emit       agent ──packet──▶ agent 0, agent 1, … all others
//! ```
//!
//! One job at the sender's inbox sends N − 1 packets, which all leave when the job ends. Each receiver handles the
//! packet at its inbox and stores it in local memory. A consult searches local memory and sends no messages.
//!
//! *Modeled costs*: one send and one handling per packet and receiver, and the network.
//! *Not modeled*: searching local memory.
//!
//! To model network multicast, set `send` close to zero. The N − 1 receivers must still handle every packet. If each
//! agent emits e outcomes per cycle of length Z, the inboxes saturate when (N − 1) e (handle + send) ÷ Z = 1.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::ResourceKind;
use ceiling_core::random::Samplers;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::delivery::Delivery;
use super::description::{DescribedLearning, LearningDescription, LearningEffects, LearningMemory};
use super::registry::LearningParameters;
use super::shared_payloads::SharedPayloads;
use super::{agent_at, sending};
use crate::key_roles::KeyRoles;
use crate::swarm::duties::LearningDuties;
use crate::swarm::{AgentId, Fabric, Kind, Learning, Message, Packet, Party, Ports, Problem, Tag, TaskId};

/// Configuration of broadcast learning.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct BroadcastParameters {
    /// Whether lost packets are resent: `at_most_once` or `repeated`. Default: `at_most_once`.
    pub delivery: Delivery,
}

impl Default for BroadcastParameters {
    fn default() -> Self {
        BroadcastParameters { delivery: Delivery::AtMostOnce }
    }
}

/// The runtime state of broadcast learning.
#[derive(Clone, Debug)]
pub struct Broadcast {
    parameters: BroadcastParameters,
    payloads: SharedPayloads<Packet>,
}

const PACKET: Kind = Kind(Kind::LEARNING);

impl LearningParameters for BroadcastParameters {
    type Plane = Broadcast;
    const SUMMARY: &'static str = "every agent sends each outcome to all other agents";
    const EXAMPLE: &'static str = "[topology.learning.broadcast]\n";

    fn prepare(&self, _samplers: &mut Samplers<'_>) -> Broadcast {
        Broadcast { parameters: self.clone(), payloads: SharedPayloads::default() }
    }
}

impl DescribedLearning for BroadcastParameters {
    const DESCRIPTION: LearningDescription = LearningDescription {
        is_baseline: false,
        uses_only_local_memory: true,
        cpu_spent_at: ResourceKind::Inbox,
        outcome_kinds: &["packet"],
        station_labels: &[],
        keys: KeyRoles { capacities: &[], demands: &[], other_durations: &[] },
    };

    fn effects(&self) -> LearningEffects {
        LearningEffects { delivery: None, implied_time: None, has_scans: false, quorum_error: None }
    }

    fn adjust_defaults(&mut self, _is_default: &dyn Fn(&str) -> bool, _has_queries: bool) {}

    fn memory(agent_count: f64, _task_count: f64) -> LearningMemory {
        LearningMemory { holder_count: agent_count, shared_copy_count: 1.0, message_count: 2.0 * agent_count }
    }
}

impl Broadcast {
    /// Sends the packet of a finished job to all other agents.
    fn send_to_all<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        let sender = agent_at(&job);
        let is_expendable = self.parameters.delivery.is_at_most_once();
        for agent in (0..fabric.agent_count()).map(AgentId).filter(|agent| *agent != sender) {
            self.payloads.add_references(job.tag.0, 1);
            fabric.reply(Message { to: agent.inbox(), is_expendable, ..job });
        }
        self.payloads.release(job.tag.0);
    }
}

impl Learning for Broadcast {
    const KINDS: &'static [&'static str] = &["packet"];

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn on_concluded<P: Ports>(
        &mut self,
        agent: AgentId,
        _problem: Problem,
        packet: Option<Packet>,
        fabric: &mut Fabric<P>,
    ) {
        let Some(packet) = packet else { return };
        let inbox = agent.inbox();
        let job = Message::new(Party::Station(inbox), inbox, TaskId::NONE, packet.bytes(), PACKET);
        let job = Message { tag: Tag(self.payloads.insert(packet)), ..job };
        let demand = sending(job.bytes, fabric.agent_count() as usize - 1, fabric);
        if demand.is_zero() {
            self.send_to_all(job, fabric);
        } else {
            fabric.serve(job, demand);
        }
    }

    #[inline(never)]
    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        fabric.memories().inspect(|memories| memories.prefetch_end(agent_at(message).index()));
        fabric.inbox_handling(message.bytes)
    }

    #[inline(never)]
    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let packet = *self.payloads.get(message.tag.0);
        fabric.learn(agent_at(&message), &packet);
        self.payloads.release(message.tag.0);
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        self.send_to_all(job, fabric);
    }

    fn on_lost<P: Ports>(&mut self, message: Message, _fabric: &mut Fabric<P>) {
        self.payloads.release(message.tag.0);
    }

    /// Every agent receives the outcomes of every other agent.
    fn synthesis_paths(&self, agent_count: u32) -> u64 {
        super::pairs(agent_count)
    }
}

impl LearningDuties for Broadcast {
    /// The receivers do not depend on which agents are present.
    fn on_presence_changed<P: Ports>(&mut self, _agent: AgentId, _is_gone: bool, _fabric: &mut Fabric<P>) {}

    fn asks_agents(&self) -> bool {
        false
    }

    fn reads_signatures(&self) -> bool {
        true
    }
}
