//! Gossip: in each round, an agent sends its most recent packets to a few random agents.
//!
//! ```text
//! each round   agent ──news──▶ fanout agents, drawn at random
//! ```
//!
//! An agent's *news* consists of the packets that it produced, or received for the first time. It holds at most
//! `packets` of them, and drops the oldest first. Each round sends all the news in one message to each of `fanout`
//! agents, as one job at the sender's inbox. With `forward = { rounds = n }`, a packet is sent in n rounds. With
//! `"while_kept"`, it is sent for as long as it stays in the news. Expired packets are not sent. A consult searches
//! local memory and sends no messages.
//!
//! An agent's rounds are `interval` apart and start at a random phase. With `synchronised = true`, all agents have the
//! same phase. A packet that arrives at the exact time of a round waits for the next one. An agent without news sends
//! nothing and sets no timer.
//!
//! An agent forwards only packets that are new to its local memory. Without a memory, it sends only its own packets. A
//! packet that it has evicted counts as new again.
//!
//! *Modeled costs*: one send and one handling per message, including the size of its packets; the network; the memory
//! for the news.
//! *Not modeled*: membership discovery, and searching local memory.
//!
//! While all agents have news, the inboxes saturate when fanout (handle + send) ÷ interval = 1, for any number of
//! agents.

use std::num::NonZeroU32;

use ceiling_core::kernel::{SimDuration, prefetch_whole};
use ceiling_core::metrics::ResourceKind;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::{Address, Purpose, Samplers, choose};
use ceiling_outcome::Outcome;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::delivery::Delivery;
use super::description::{DescribedLearning, LearningDescription, LearningEffects, LearningMemory};
use super::registry::{Contradiction, LearningParameters};
use super::shared_payloads::SharedPayloads;
use super::{agent_at, sending};
use crate::key_roles::KeyRoles;
use crate::swarm::duties::LearningDuties;
use crate::swarm::{
    AgentId, Fabric, Kind, Learning, Message, Owner, Packet, Party, Ports, Problem, Tag, TaskId, Timer,
};

/// Configuration of gossip.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct GossipParameters {
    /// Time between two rounds of an agent. Default: 200 ms, the LAN default of HashiCorp's memberlist.
    pub interval: SimDuration,
    /// Whether all agents run their rounds at the same time, instead of at random phases. Default: false.
    pub synchronised: bool,
    /// Number of random agents that an agent sends to in each round. Default: 3, as in HashiCorp's memberlist.
    pub fanout: u32,
    /// Maximum number of packets that an agent buffers for forwarding, and so sends per message. Default: 8 (assumed).
    pub packets: NonZeroU32,
    /// How long an agent keeps forwarding a packet: `{ rounds = n }` or `while_kept`. Default: 4 rounds (assumed;
    /// memberlist uses 4 × log₁₀ N). With a `fanout` of 3, that is 12 pushes per agent, so a packet misses a given
    /// agent with probability e⁻¹².
    pub forward: Forward,
    /// Size of a message, excluding its packets. Default: 64 B (assumed).
    pub header_bytes: Bytes,
    /// Whether lost messages are resent: `at_most_once` or `repeated`. Default: `at_most_once`.
    pub delivery: Delivery,
}

/// How long an agent keeps forwarding a packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Forward {
    /// For this number of rounds, unless newer packets displace it first.
    Rounds(NonZeroU32),
    /// In every round, until newer packets displace it.
    WhileKept,
}

impl Default for GossipParameters {
    fn default() -> Self {
        GossipParameters {
            interval: SimDuration::from_ms(200),
            synchronised: false,
            fanout: 3,
            packets: NonZeroU32::MIN.saturating_add(7),
            forward: Forward::Rounds(NonZeroU32::MIN.saturating_add(3)),
            header_bytes: Bytes::new(64),
            delivery: Delivery::AtMostOnce,
        }
    }
}

/// The runtime state of gossip.
#[derive(Clone, Debug)]
pub struct Gossip {
    parameters: GossipParameters,
    header_bytes: u32,
    /// Indexed by agent.
    outboxes: Vec<Outbox>,
    batches: SharedPayloads<Batch>,
    /// Reusable buffer for the IDs of the current round's receivers.
    peers: Vec<u32>,
}

/// The packets that an agent will forward, and the timing of its rounds.
#[derive(Clone, Debug, Default)]
struct Outbox {
    /// The packets to forward, oldest first.
    news: Vec<News>,
    /// The time of the agent's first round.
    phase: SimDuration,
    /// Whether the timer for the next round is set.
    is_scheduled: bool,
}

#[derive(Clone, Copy, Debug)]
struct News {
    packet: Packet,
    /// The number of rounds in which the packet is still to be sent.
    round_count: u32,
}

/// The packets that are sent in one round.
#[derive(Clone, Debug, Default)]
struct Batch {
    packets: Vec<Packet>,
    round: u64,
}

const NEWS: Kind = Kind(Kind::LEARNING);

impl LearningParameters for GossipParameters {
    type Plane = Gossip;
    const SUMMARY: &'static str =
        "each agent periodically sends its most recent outcomes to a few random agents";
    const EXAMPLE: &'static str = r#"[topology.learning.gossip]
interval = "200 ms"
fanout = 3
forward = { rounds = 4 }
"#;

    fn contradiction(&self) -> Option<Contradiction> {
        self.interval.is_zero().then_some(Contradiction {
            key: "interval",
            message: "the gossip interval is zero, so simulated time would never advance",
            help: "use a duration greater than zero, such as \"200 ms\"",
        })
    }

    fn prepare(&self, _samplers: &mut Samplers<'_>) -> Gossip {
        Gossip {
            parameters: self.clone(),
            header_bytes: Message::length(self.header_bytes),
            outboxes: Vec::new(),
            batches: SharedPayloads::default(),
            peers: Vec::new(),
        }
    }
}

impl DescribedLearning for GossipParameters {
    const DESCRIPTION: LearningDescription = LearningDescription {
        is_baseline: false,
        uses_only_local_memory: true,
        cpu_spent_at: ResourceKind::Inbox,
        outcome_kinds: &["news"],
        station_labels: &[],
        keys: KeyRoles { capacities: &["interval"], demands: &[], other_durations: &[] },
    };

    fn effects(&self) -> LearningEffects {
        LearningEffects { delivery: None, implied_time: None, has_scans: false, quorum_error: None }
    }

    fn adjust_defaults(&mut self, _is_default: &dyn Fn(&str) -> bool, _has_queries: bool) {}

    fn memory(agent_count: f64, _task_count: f64) -> LearningMemory {
        LearningMemory {
            holder_count: agent_count,
            shared_copy_count: agent_count,
            message_count: 2.0 * agent_count,
        }
    }
}

impl Gossip {
    /// Adds a packet to the news of `agent`, dropping the oldest packet if the buffer is full.
    fn add_news<P: Ports>(&mut self, agent: AgentId, packet: Packet, fabric: &mut Fabric<P>) {
        if fabric.agent_count() == 1 || self.parameters.fanout == 0 {
            return;
        }
        let round_count = match self.parameters.forward {
            Forward::Rounds(count) => count.get(),
            Forward::WhileKept => u32::MAX,
        };
        let news = &mut self.outboxes[agent.index()].news;
        // The packet can already be in the news if local memory evicted it, or if this copy has a newer reuse record.
        if let Some(known) = news.iter_mut().find(|known| known.packet.number() == packet.number()) {
            if packet.record() != known.packet.record() {
                *known = News { packet, round_count };
            }
            return;
        }
        if news.len() == self.parameters.packets.get() as usize {
            fabric.discard(news.remove(0).packet.bytes());
        }
        news.push(News { packet, round_count });
        fabric.retain(packet.bytes());
        self.schedule_round(agent, fabric);
    }

    /// Sets the timer for the next round of `agent`, unless it is already set.
    fn schedule_round<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        let interval_ns = self.parameters.interval.as_ns();
        let outbox = &mut self.outboxes[agent.index()];
        if !std::mem::replace(&mut outbox.is_scheduled, true) {
            let (now_ns, phase_ns) = (fabric.now().as_ns(), outbox.phase.as_ns());
            let wait_ns = match now_ns.checked_sub(phase_ns) {
                None => phase_ns - now_ns,
                Some(since_ns) => interval_ns - since_ns % interval_ns,
            };
            fabric.set_timer(SimDuration::from_ns(wait_ns), timer_of(agent));
        }
    }

    /// Starts a round: copies the agent's news into a batch, and decrements each packet's remaining rounds.
    fn begin_round<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        let interval = self.parameters.interval;
        let now_ns = fabric.now().as_ns();
        let Some(policy) = fabric.knowledge_law().map(|knowledge| knowledge.policy) else { return };
        let Outbox { news, phase, is_scheduled } = &mut self.outboxes[agent.index()];
        let expired_bytes = drop_unless(news, |item| policy.is_alive(&item.packet, now_ns));
        let (batch, Batch { packets, round }) = self.batches.allocate(Batch::default);
        *round = (now_ns - phase.as_ns()) / interval.as_ns();
        packets.clear();
        for item in news.iter_mut() {
            packets.push(item.packet);
            item.round_count -= u32::from(item.round_count != u32::MAX);
        }
        let finished_bytes = drop_unless(news, |item| item.round_count > 0);
        *is_scheduled = !news.is_empty();
        if *is_scheduled {
            fabric.set_timer(interval, timer_of(agent));
        }
        fabric.discard(expired_bytes + finished_bytes);
        self.send_batch(agent, batch, fabric);
    }

    /// Queues the job that sends a batch to all receivers of its round.
    fn send_batch<P: Ports>(&mut self, agent: AgentId, batch: u32, fabric: &mut Fabric<P>) {
        let packets = &self.batches.get(batch).packets;
        if packets.is_empty() {
            return self.batches.release(batch);
        }
        let bytes = self.header_bytes.saturating_add(packets.iter().map(Packet::bytes).sum());
        let inbox = agent.inbox();
        let job = Message::new(Party::Station(inbox), inbox, TaskId::NONE, bytes, NEWS);
        let job = Message { tag: Tag(batch), ..job };
        let demand = sending(bytes, self.peer_count(fabric.agent_count()) as usize, fabric);
        if demand.is_zero() {
            self.send_to_peers(job, fabric);
        } else {
            fabric.serve(job, demand);
        }
    }

    /// Sends a batch to all receivers of its round.
    fn send_to_peers<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        self.draw_peers(agent_at(&job), self.batches.get(job.tag.0).round, fabric);
        self.batches.add_references(job.tag.0, self.peers.len() as u32);
        let is_expendable = self.parameters.delivery.is_at_most_once();
        for peer in &self.peers {
            fabric.prefetch_memory(AgentId(*peer));
            prefetch_whole(&self.outboxes[*peer as usize]);
            fabric.reply(Message { to: AgentId(*peer).inbox(), is_expendable, ..job });
        }
        self.batches.release(job.tag.0);
    }

    fn peer_count(&self, agent_count: u32) -> u32 {
        self.parameters.fanout.min(agent_count - 1)
    }

    /// Draws the receivers for a round of `agent`, uniformly from the other agents and without replacement.
    fn draw_peers<P: Ports>(&mut self, agent: AgentId, round: u64, fabric: &Fabric<P>) {
        let entity = agent.0.into();
        let address = Address { seed: fabric.seed(), purpose: Purpose::Gossip, entity, index: round };
        let key = address.block().draw(0);
        let other_count = fabric.agent_count() - 1;
        choose(key, other_count, self.peer_count(fabric.agent_count()), &mut self.peers);
        // Skip the agent itself by shifting all IDs from its own upward.
        self.peers.iter_mut().for_each(|number| *number += u32::from(*number >= agent.0));
    }
}

/// Drops the packets that do not satisfy `is_kept`. Returns their total size in bytes.
fn drop_unless(news: &mut Vec<News>, is_kept: impl Fn(&News) -> bool) -> u32 {
    let dropped = news.iter().filter(|item| !is_kept(item));
    let bytes = dropped.map(|item| item.packet.bytes()).sum();
    news.retain(is_kept);
    bytes
}

fn timer_of(agent: AgentId) -> Timer {
    Timer { owner: Owner::Learning, purpose: 0, entity: agent.0 }
}

impl Learning for Gossip {
    const KINDS: &'static [&'static str] = &["news"];

    #[inline]
    fn duties(&self) -> &Self {
        self
    }

    #[inline]
    fn duties_mut(&mut self) -> &mut Self {
        self
    }

    fn start<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let phase = |agent| match self.parameters.synchronised {
            true => SimDuration::ZERO,
            false => fabric.phase(self.parameters.interval, agent),
        };
        let outbox = |agent| Outbox { phase: phase(agent), ..Outbox::default() };
        self.outboxes = (0..fabric.agent_count()).map(outbox).collect();
    }

    fn on_concluded<P: Ports>(
        &mut self,
        agent: AgentId,
        _problem: Problem,
        packet: Option<Packet>,
        fabric: &mut Fabric<P>,
    ) {
        if let Some(packet) = packet {
            self.add_news(agent, packet, fabric);
        }
    }

    #[inline(never)]
    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        let agent = agent_at(message);
        prefetch_whole(self.outboxes[agent.index()].news.as_slice());
        if let Some(memories) = fabric.memories() {
            memories.prefetch_end(agent.index());
            memories.prefetch_hashes(agent.index());
        }
        fabric.inbox_handling(message.bytes)
    }

    #[inline(never)]
    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let agent = agent_at(&message);
        for index in 0..self.batches.get(message.tag.0).packets.len() {
            let packet = self.batches.get(message.tag.0).packets[index];
            if fabric.learn(agent, &packet) {
                self.add_news(agent, packet, fabric);
            }
        }
        self.batches.release(message.tag.0);
    }

    fn on_served<P: Ports>(&mut self, job: Message, fabric: &mut Fabric<P>) {
        self.send_to_peers(job, fabric);
    }

    fn on_lost<P: Ports>(&mut self, message: Message, _fabric: &mut Fabric<P>) {
        self.batches.release(message.tag.0);
    }

    fn on_timer_fired<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        self.begin_round(AgentId(timer.entity), fabric);
    }

    /// Every agent can receive the outcomes of every other agent, directly or by forwarding.
    fn synthesis_paths(&self, agent_count: u32) -> u64 {
        super::pairs(agent_count)
    }
}

impl LearningDuties for Gossip {
    /// The receivers do not depend on which agents are present.
    fn on_presence_changed<P: Ports>(&mut self, _agent: AgentId, _is_gone: bool, _fabric: &mut Fabric<P>) {}

    fn asks_agents(&self) -> bool {
        false
    }

    fn reads_signatures(&self) -> bool {
        true
    }
}
