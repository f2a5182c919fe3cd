//! Memory: what each agent remembers. Large memories are searched by their fingerprints.

use ceiling_core::kernel::prefetch_whole;
use ceiling_outcome::{
    Absorbed, Aggregation, Outcome, OutcomeRouter, Policy, Record, Reputations, Signature,
};

use super::fingerprints::Fingerprints;
use crate::swarm::{AgentId, Packet};

/// The memories of all agents.
pub(in crate::swarm) struct Memories {
    routers: Vec<OutcomeRouter<Packet>>,
    fingerprints: Option<Fingerprints>,
    /// In how many bits the signature of a packet may differ from that of a problem to which it applies.
    distance_max: u32,
    /// By agent, what it knows of others; empty if nobody goes by that.
    reputations: Vec<Reputations<u32>>,
}

/// Authors whose reputation an agent remembers, in 8 bytes each.
const AUTHOR_COUNT_MAX: usize = 32;
/// Smaller memories are looked through as they are.
const CAPACITY_MIN: usize = 32;
/// Packets of all memories together: beyond, they are looked through as they are, too.
const SLOT_COUNT_MAX: usize = 1 << 25;

impl Memories {
    /// Memories without anything in them.
    pub(in crate::swarm) fn new(agent_count: usize, policy: &Policy, aggregation: Aggregation) -> Self {
        let routers = (0..agent_count).map(|_| OutcomeRouter::default()).collect();
        let is_large =
            policy.capacity >= CAPACITY_MIN && policy.capacity.saturating_mul(agent_count) <= SLOT_COUNT_MAX;
        let go_by_reputation = aggregation == Aggregation::Reputation;
        Memories {
            routers,
            distance_max: policy.distance_max().unwrap_or(0),
            fingerprints: is_large.then(|| Fingerprints::new(agent_count, policy.capacity)),
            reputations: vec![
                Reputations::new(AUTHOR_COUNT_MAX);
                if go_by_reputation { agent_count } else { 0 }
            ],
        }
    }

    /// What `agent` remembers.
    pub(in crate::swarm) fn of(&self, agent: AgentId) -> &OutcomeRouter<Packet> {
        &self.routers[agent.index()]
    }

    /// The packet with this number, if `agent` remembers it.
    pub(super) fn find(&self, agent: AgentId, number: u64) -> Option<&Packet> {
        let (router, is_it) = (self.of(agent), |packet: &&Packet| packet.number() == number);
        let Some(fingerprints) = &self.fingerprints else { return router.packets().find(is_it) };
        fingerprints.places_of(agent, router.len(), number).filter_map(|place| router.get(place)).find(is_it)
    }

    /// Visits all packets of `agent` that are similar enough to apply to a problem, and perhaps others, in any order.
    pub(super) fn for_each_near(&self, agent: AgentId, signature: Signature, visit: impl FnMut(&Packet)) {
        let router = self.of(agent);
        let Some(fingerprints) = &self.fingerprints else { return router.packets().for_each(visit) };
        let places = fingerprints.places_near(agent, router.len(), signature, self.distance_max);
        places.filter_map(|place| router.get(place)).for_each(visit);
    }

    /// Hints that a packet will reach `agent` soon.
    pub(in crate::swarm) fn prefetch(&self, agent: AgentId) {
        let router = self.of(agent);
        if let Some(oldest) = router.get(0) {
            prefetch_whole(oldest);
        }
        self.fingerprints.iter().for_each(|fingerprints| fingerprints.prefetch(agent));
    }

    /// Hints that `agent` is about to absorb these packets: the copies that it has and those that make room are fetched at once.
    pub(in crate::swarm) fn prefetch_copies(&self, agent: AgentId, packets: &[Packet]) {
        let (router, Some(fingerprints)) = (self.of(agent), &self.fingerprints) else { return };
        let mut displaced = 1..;
        for packet in packets {
            let place = fingerprints
                .places_of(agent, router.len(), packet.number())
                .next()
                .or_else(|| displaced.next());
            place.and_then(|place| router.get(place)).into_iter().for_each(prefetch_whole);
        }
    }

    /// `agent` has seen what became of reuses of a packet: that says something of its author, too.
    fn note_reputation(&mut self, agent: AgentId, packet: &Packet, seen: Record) {
        if let Some(reputations) = self.reputations.get_mut(agent.index()) {
            reputations.add(packet.originator().0, seen);
        }
    }

    /// What `agent` knows of another.
    pub(super) fn reputation(&self, agent: AgentId, author: AgentId) -> Record {
        let reputations = self.reputations.get(agent.index());
        reputations.map_or_else(Record::default, |reputations| reputations.of(author.0))
    }

    /// `agent` takes over what a copy says of a packet's reuses. Returns whether any of it is new.
    pub(in crate::swarm) fn update(&mut self, agent: AgentId, packet: &Packet) -> bool {
        if self.find(agent, packet.number()).is_none_or(|known| known.record() == packet.record()) {
            return false;
        }
        let news = self.routers[agent.index()].update(packet.number(), packet.record());
        self.note_reputation(agent, packet, news);
        !news.is_empty()
    }

    /// `agent` keeps a packet, if it does not have it already; the oldest one makes room.
    pub(in crate::swarm) fn absorb(
        &mut self,
        agent: AgentId,
        packet: Packet,
        policy: &Policy,
    ) -> Absorbed<Packet> {
        let absorbed = self.keep(agent, packet, policy);
        if absorbed != Absorbed::Copy {
            self.note_reputation(agent, &packet, packet.record());
        }
        absorbed
    }

    fn keep(&mut self, agent: AgentId, packet: Packet, policy: &Policy) -> Absorbed<Packet> {
        if self.find(agent, packet.number()).is_some() {
            return Absorbed::Copy;
        }
        self.fingerprints.iter_mut().for_each(|fingerprints| fingerprints.note(agent, &packet));
        self.routers[agent.index()].absorb_new(packet, policy)
    }
}

#[cfg(test)]
mod tests {
    use ceiling_core::kernel::SimTime;
    use ceiling_core::random::mixed;

    use super::*;
    use crate::swarm::Problem;

    #[test]
    fn a_large_memory_finds_copies_and_similar_problems_as_a_small_one_does() {
        let policy = Policy { capacity: 40, ..Policy::default() };
        let mut memories = Memories::new(3, &policy, Aggregation::Confidence);
        let mut twin = OutcomeRouter::default();
        for round in 0..5_000 {
            let word = mixed(7, round);
            let problem =
                Problem { id: 1, signature: Signature::from_bits(word & mixed(8, round) & mixed(9, round)) };
            let emitted_at = SimTime::from_ns(round.saturating_sub(word % 70));
            let packet = Packet::new(AgentId(0), problem, emitted_at, 0.5, true, 100);
            let absorbed = memories.absorb(AgentId(1), packet, &policy);
            assert_eq!(absorbed, twin.absorb(packet, &policy), "round {round}");
            let applies = |known: &&Packet| policy.score(*known, problem.signature, 0).is_some();
            let mut near_count = 0;
            memories.for_each_near(AgentId(1), problem.signature, |known| {
                near_count += usize::from(applies(&known));
            });
            assert_eq!(near_count, twin.packets().filter(applies).count(), "round {round}");
        }
        assert!(memories.of(AgentId(0)).is_empty() && memories.of(AgentId(2)).is_empty());
    }
}
