//! Maintenance traffic that keeps subscriptions, the overlay and the index up to date.
//!
//! An agent that rejoins the overlay fills its routing table through routed lookups: one per Chord finger, or one per
//! Kademlia prefix, whose reply lists the contacts for that prefix. Index changes are batched and sent down a tree
//! rooted at agent 0, which takes N − 1 messages per batch. Without churn and splits, the overlay and the index need no
//! maintenance.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Rate;
use ceiling_core::random::{Address, Purpose, below, uniform};

use super::{FINGER, INDEX_UPDATE, JOIN, OutcomeRouting, Route, SUBSCRIBE, agent_at};
use crate::swarm::{AgentId, Fabric, Message, Owner, Party, Ports, Tag, Timer};

/// The state of the churn process, and of takeovers.
#[derive(Clone, Debug, Default)]
pub(super) struct Upkeep {
    /// The number of departures so far, which addresses the random draws of the next one.
    departure_count: u64,
    /// The agents that are gone or back since the buckets last moved.
    presences: Vec<(AgentId, bool)>,
}

impl Upkeep {
    /// Records that `agent` is gone or back. The buckets move once for all agents of an instant.
    pub(super) fn note_presence<P: Ports>(&mut self, agent: AgentId, is_gone: bool, fabric: &mut Fabric<P>) {
        if self.presences.is_empty() {
            fabric.set_timer(SimDuration::from_ns(1), timer(TAKEOVER, 0));
        }
        self.presences.push((agent, is_gone));
    }
}

/// Timer purposes: renew subscriptions, remove and re-add an agent, send index changes, and move buckets after faults.
const LEASE: u8 = 0;
const CHURN: u8 = 1;
const INDEX: u8 = 2;
const TAKEOVER: u8 = 3;

/// The number of times that a subscription is renewed per lease period.
const RENEWALS_PER_LEASE: f64 = 2.0;

impl OutcomeRouting {
    /// CPU time for the messages that a subscription, a join or an index update causes.
    #[inline(never)]
    pub(super) fn upkeep_demand<P: Ports>(
        &mut self,
        message: &Message,
        fabric: &mut Fabric<P>,
    ) -> SimDuration {
        match message.kind {
            SUBSCRIBE => {
                let bucket = self.bucket_of(message);
                Self::sending(message.bytes, usize::from(!self.is_at_owner(message, bucket)), fabric)
            }
            JOIN => self.join_demand(message, fabric),
            INDEX_UPDATE if message.tag.get().is_some() => {
                let count = self.children(agent_at(message), fabric.agent_count()).count();
                Self::sending(message.bytes, count, fabric)
            }
            _ => SimDuration::ZERO,
        }
    }

    #[inline(never)]
    pub(super) fn on_upkeep_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        match message.kind {
            SUBSCRIBE => self.on_subscribe_handled(message, fabric),
            JOIN => self.on_join_handled(message, fabric),
            INDEX_UPDATE => self.on_index_update_handled(message, fabric),
            _ => (),
        }
    }

    /// Starts the timers for churn and index updates.
    pub(super) fn start_upkeep<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        if self.parameters.churn.is_some() {
            self.schedule_departure(fabric);
        }
        if self.parameters.route != Route::Dht && self.can_index_change() {
            self.directory.track_versions(fabric.agent_count());
            fabric.set_timer(self.parameters.index_interval, timer(INDEX, 0));
        }
    }

    fn can_index_change(&self) -> bool {
        self.parameters.churn.is_some() || self.parameters.split
    }

    /// Subscribes every agent to its clients' interests, and starts the timers that renew those subscriptions.
    pub(super) fn start_leases<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        for agent in (0..fabric.agent_count()).map(AgentId) {
            if fabric.interest(agent, 0).is_some() {
                // Agents that renewed in step would send all their subscriptions in one burst.
                let first = fabric.phase(self.renewal_interval(), agent.0);
                self.renew(agent, first, fabric);
            }
        }
    }

    fn renewal_interval(&self) -> SimDuration {
        self.parameters.lease.scaled(1.0 / RENEWALS_PER_LEASE)
    }

    /// Subscribes `agent` to its interests, now and again `after` a time.
    fn renew<P: Ports>(&mut self, agent: AgentId, after: SimDuration, fabric: &mut Fabric<P>) {
        for index in 0.. {
            let Some(center) = fabric.interest(agent, index) else { break };
            let address = self.address_of(center, || fabric.interest_topic(agent, index));
            self.subscribe(agent, center, address, fabric);
        }
        if !self.renewal_interval().is_zero() {
            fabric.set_timer(after, timer(LEASE, agent.0));
        }
    }

    pub(super) fn on_upkeep_due<P: Ports>(&mut self, timer: Timer, fabric: &mut Fabric<P>) {
        match timer.purpose {
            LEASE => self.renew(AgentId(timer.entity), self.renewal_interval(), fabric),
            CHURN => {
                self.depart(fabric);
                self.schedule_departure(fabric);
            }
            TAKEOVER => {
                for (agent, is_gone) in std::mem::take(&mut self.upkeep.presences) {
                    self.directory.overlay.set_gone(agent, is_gone);
                }
                self.move_buckets(fabric);
                self.directory.publish_unless_tracked();
            }
            _ => {
                self.send_index(fabric);
                fabric.set_timer(self.parameters.index_interval, timer);
            }
        }
    }

    /// Schedules the next departure. The departures of all agents together form a Poisson process.
    fn schedule_departure<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let rate_hz = self.parameters.churn.map_or(0.0, Rate::as_hz) * f64::from(fabric.agent_count());
        if rate_hz > 0.0 {
            let u = uniform(self.departure(fabric).block().draw(0));
            fabric.set_timer(SimDuration::from_s(-libm::log(u) / rate_hz), timer(CHURN, 0));
        }
    }

    fn departure<P: Ports>(&self, fabric: &Fabric<P>) -> Address {
        let (seed, index) = (fabric.seed(), self.upkeep.departure_count);
        Address { seed, purpose: Purpose::Churn, entity: 0, index }
    }

    /// Makes a random agent leave the overlay and rejoin with a new ID.
    fn depart<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let draw = self.departure(fabric).block().draw(1);
        self.upkeep.departure_count += 1;
        let agent = AgentId(below(draw, fabric.agent_count().into()) as u32);
        self.directory.overlay.ids.rejoin(fabric.seed(), agent, self.upkeep.departure_count);
        self.move_buckets(fabric);
        match self.parameters.route {
            Route::Dht => self.begin_join(agent, fabric),
            // The agent gets the whole current index from agent 0.
            Route::Index | Route::Topic => {
                let entry_count = self.directory.buckets.len();
                self.send_whole_index(agent, entry_count, fabric);
            }
        }
    }

    /// The number of fingers or prefixes that a joining agent looks up: log₂ of the number of agents.
    fn finger_count<P: Ports>(fabric: &Fabric<P>) -> u32 {
        fabric.agent_count().ilog2()
    }

    fn begin_join<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        let count = Self::finger_count(fabric) as usize;
        let job = self.message(agent, agent, self.request_bytes, JOIN);
        let demand = Self::sending(self.request_bytes, count, fabric);
        if demand.is_zero() {
            self.look_up_contacts(agent, fabric);
        } else {
            fabric.serve(job, demand);
        }
    }

    /// Sends a joining agent's lookups for its fingers or contacts. Each tag holds the agent and the exponent.
    pub(super) fn look_up_contacts<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>) {
        for exponent in 0..Self::finger_count(fabric) {
            let key = self.directory.overlay.contact_key(agent, exponent);
            let owner = self.directory.overlay.owner(key);
            if owner == agent {
                continue;
            }
            let next = self.directory.overlay.next_hop(agent, key, owner);
            let look_up = self.message(agent, next, self.request_bytes, JOIN);
            fabric.reply(Message { tag: look_up_tag(agent, exponent), ..look_up });
        }
    }

    /// The next hop of a joining agent's lookup, or `None` if it has reached the key's owner.
    fn join_hop(&mut self, message: &Message) -> Option<AgentId> {
        let (agent, exponent) = unpack_look_up_tag(message.tag);
        let (at, key) = (agent_at(message), self.directory.overlay.contact_key(agent, exponent));
        let owner = self.directory.overlay.owner(key);
        (owner != at).then(|| self.directory.overlay.next_hop(at, key, owner))
    }

    /// The size of the reply to a joining agent's lookup. A contact has the size of an index entry.
    fn finger_bytes(&self) -> u32 {
        self.index_bytes(self.directory.overlay.contacts_per_answer())
    }

    /// CPU time to forward or answer a joining agent's lookup.
    pub(super) fn join_demand<P: Ports>(&mut self, message: &Message, fabric: &Fabric<P>) -> SimDuration {
        let bytes = if self.join_hop(message).is_some() { message.bytes } else { self.finger_bytes() };
        Self::sending(bytes, 1, fabric)
    }

    pub(super) fn on_join_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        if let Some(next) = self.join_hop(&message) {
            return self.forward(message, next, fabric);
        }
        let (agent, _) = unpack_look_up_tag(message.tag);
        let answer = self.message(agent_at(&message), agent, self.finger_bytes(), FINGER);
        fabric.reply(answer);
    }

    /// Splits hot buckets, and sends the changes since the last batch to all agents.
    fn send_index<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        if self.parameters.split {
            let lost_bytes = self.directory.split_buckets(self.parameters.split_above.get());
            fabric.discard(lost_bytes);
        }
        if self.directory.change_count == 0 {
            return;
        }
        self.directory.batch += 1;
        let bytes = self.index_bytes(self.directory.change_count as usize);
        self.directory.change_count = 0;
        let root = AgentId(0);
        self.directory.update(root, self.directory.batch);
        let tag = Tag(self.directory.batch);
        let count = self.children(root, fabric.agent_count()).count();
        let demand = Self::sending(bytes, count, fabric);
        if demand.is_zero() {
            self.forward_index_update(root, bytes, tag, fabric);
        } else {
            fabric.serve(Message { tag, ..self.message(root, root, bytes, INDEX_UPDATE) }, demand);
        }
    }

    fn send_whole_index<P: Ports>(&mut self, agent: AgentId, entry_count: usize, fabric: &mut Fabric<P>) {
        let root = AgentId(0);
        if agent != root {
            let update = self.message(root, agent, self.index_bytes(entry_count), INDEX_UPDATE);
            fabric.send(Message { tag: Tag::NONE, ..update }, SimDuration::ZERO);
        }
    }

    fn index_bytes(&self, entry_count: usize) -> u32 {
        let entries = entry_count as u64 * self.parameters.index_entry_bytes.get();
        u32::try_from(u64::from(self.request_bytes) + entries).unwrap_or(u32::MAX)
    }

    /// The agents to which an agent forwards a batch.
    pub(super) fn children(&self, agent: AgentId, agent_count: u32) -> impl Iterator<Item = AgentId> + use<> {
        let fanout = u64::from(self.parameters.index_fanout.get());
        let first = u64::from(agent.0) * fanout + 1;
        let children = (first..first + fanout).take_while(move |child| *child < u64::from(agent_count));
        children.map(|child| AgentId(child as u32))
    }

    pub(super) fn on_index_update_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let agent = agent_at(&message);
        match message.tag.get() {
            // A rejoining agent gets the whole index, and does not forward it.
            None => self.directory.update(agent, self.directory.batch),
            Some(batch) => {
                self.directory.update(agent, batch);
                self.forward_index_update(agent, message.bytes, message.tag, fabric);
            }
        }
    }

    pub(super) fn forward_index_update<P: Ports>(
        &mut self,
        agent: AgentId,
        bytes: u32,
        tag: Tag,
        fabric: &mut Fabric<P>,
    ) {
        for child in self.children(agent, fabric.agent_count()) {
            let from = Party::Station(agent.inbox());
            let update = self.message(agent, child, bytes, INDEX_UPDATE);
            fabric.reply(Message { from, tag, ..update });
        }
    }
}

fn timer(purpose: u8, entity: u32) -> Timer {
    Timer { owner: Owner::Learning, purpose, entity }
}

const EXPONENT_BITS: u32 = 6;

/// Packs the joining agent and the exponent of its finger or prefix into a lookup's tag.
fn look_up_tag(agent: AgentId, exponent: u32) -> Tag {
    Tag((agent.0 << EXPONENT_BITS) | exponent)
}

fn unpack_look_up_tag(tag: Tag) -> (AgentId, u32) {
    (AgentId(tag.0 >> EXPONENT_BITS), tag.0 & ((1 << EXPONENT_BITS) - 1))
}
