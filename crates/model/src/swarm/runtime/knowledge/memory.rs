//! The outcomes that each agent stores. Large memories are searched through their fingerprints.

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
    /// The maximum number of bits in which a packet's signature may differ from that of a problem to which it applies.
    distance_max: u32,
    /// By agent: the reputations of the authors that it knows. Empty unless outcomes are weighted by reputation.
    reputations: Vec<Reputations<u32>>,
}

/// The maximum number of authors whose reputation an agent stores, at 8 bytes each.
const AUTHOR_COUNT_MAX: usize = 32;
/// Memories with a smaller capacity are scanned directly, without fingerprints.
const CAPACITY_MIN: usize = 32;
/// If all memories together hold more packets than this, they are scanned directly, without fingerprints.
const SLOT_COUNT_MAX: usize = 1 << 25;

impl Memories {
    /// Creates empty memories.
    pub(in crate::swarm) fn new(agent_count: usize, policy: &Policy, aggregation: Aggregation) -> Self {
        let routers = (0..agent_count).map(|_| OutcomeRouter::default()).collect();
        let is_large =
            policy.capacity >= CAPACITY_MIN && policy.capacity.saturating_mul(agent_count) <= SLOT_COUNT_MAX;
        let uses_reputation = aggregation == Aggregation::Reputation;
        Memories {
            routers,
            distance_max: policy.distance_max().unwrap_or(0),
            fingerprints: is_large.then(|| Fingerprints::new(agent_count, policy.capacity)),
            reputations: vec![
                Reputations::new(AUTHOR_COUNT_MAX);
                if uses_reputation { agent_count } else { 0 }
            ],
        }
    }

    /// The memory of `agent`.
    pub(in crate::swarm) fn of(&self, agent: AgentId) -> &OutcomeRouter<Packet> {
        &self.routers[agent.index()]
    }

    /// The packet with this number, if `agent` remembers it.
    pub(super) fn find(&self, agent: AgentId, number: u64) -> Option<&Packet> {
        let (router, matches) = (self.of(agent), |packet: &&Packet| packet.number() == number);
        let Some(fingerprints) = &self.fingerprints else { return router.packets().find(matches) };
        fingerprints
            .positions_of(agent, router.len(), number)
            .filter_map(|position| router.get(position))
            .find(matches)
    }

    /// Visits all packets of `agent` that are similar enough to apply to a problem, and perhaps others, in any order.
    pub(super) fn for_each_near(&self, agent: AgentId, signature: Signature, visit: impl FnMut(&Packet)) {
        let router = self.of(agent);
        let Some(fingerprints) = &self.fingerprints else { return router.packets().for_each(visit) };
        let positions = fingerprints.positions_near(agent, router.len(), signature, self.distance_max);
        positions.filter_map(|position| router.get(position)).for_each(visit);
    }

    /// Hints that a packet will reach `agent` soon.
    pub(in crate::swarm) fn prefetch(&self, agent: AgentId) {
        let router = self.of(agent);
        if let Some(oldest) = router.get(0) {
            prefetch_whole(oldest);
        }
        self.fingerprints.iter().for_each(|fingerprints| fingerprints.prefetch(agent));
    }

    /// Hints that `agent` is about to store these packets. Prefetches its existing copies, and the packets that will be
    /// evicted.
    pub(in crate::swarm) fn prefetch_copies(&self, agent: AgentId, packets: &[Packet]) {
        let (router, Some(fingerprints)) = (self.of(agent), &self.fingerprints) else { return };
        let mut displaced = 1..;
        for packet in packets {
            let position = fingerprints
                .positions_of(agent, router.len(), packet.number())
                .next()
                .or_else(|| displaced.next());
            position.and_then(|position| router.get(position)).into_iter().for_each(prefetch_whole);
        }
    }

    /// Adds the reuse results in `seen` to the reputation of the packet's author, as `agent` knows it.
    fn note_reputation(&mut self, agent: AgentId, packet: &Packet, seen: Record) {
        if let Some(reputations) = self.reputations.get_mut(agent.index()) {
            reputations.add(packet.originator().0, seen);
        }
    }

    /// The reputation of `author`, as `agent` knows it.
    pub(super) fn reputation(&self, agent: AgentId, author: AgentId) -> Record {
        let reputations = self.reputations.get(agent.index());
        reputations.map_or_else(Record::default, |reputations| reputations.of(author.0))
    }

    /// Merges the reuse feedback of `packet` into the copy that `agent` has. Returns whether any feedback was new.
    pub(in crate::swarm) fn update(&mut self, agent: AgentId, packet: &Packet) -> bool {
        if self.find(agent, packet.number()).is_none_or(|known| known.record() == packet.record()) {
            return false;
        }
        let new_feedback = self.routers[agent.index()].update(packet.number(), packet.record());
        self.note_reputation(agent, packet, new_feedback);
        !new_feedback.is_empty()
    }

    /// Stores a packet in the memory of `agent`, unless it is already there. A full memory evicts its oldest packet.
    pub(in crate::swarm) fn absorb(
        &mut self,
        agent: AgentId,
        packet: Packet,
        policy: &Policy,
    ) -> Absorbed<Packet> {
        let absorbed = self.insert(agent, packet, policy);
        if absorbed != Absorbed::Copy {
            self.note_reputation(agent, &packet, packet.record());
        }
        absorbed
    }

    fn insert(&mut self, agent: AgentId, packet: Packet, policy: &Policy) -> Absorbed<Packet> {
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
    fn fingerprint_search_finds_the_same_packets_as_a_full_scan() {
        let policy = Policy { capacity: 40, ..Policy::default() };
        let mut memories = Memories::new(3, &policy, Aggregation::Confidence);
        let mut reference = OutcomeRouter::default();
        for round in 0..5_000 {
            let draw = mixed(7, round);
            let problem =
                Problem { id: 1, signature: Signature::from_bits(draw & mixed(8, round) & mixed(9, round)) };
            let emitted_at = SimTime::from_ns(round.saturating_sub(draw % 70));
            let packet = Packet::new(AgentId(0), problem, emitted_at, 0.5, true, 100);
            let absorbed = memories.absorb(AgentId(1), packet, &policy);
            assert_eq!(absorbed, reference.absorb(packet, &policy), "round {round}");
            let applies = |known: &&Packet| policy.score(*known, problem.signature, 0).is_some();
            let mut near_count = 0;
            memories.for_each_near(AgentId(1), problem.signature, |known| {
                near_count += usize::from(applies(&known));
            });
            assert_eq!(near_count, reference.packets().filter(applies).count(), "round {round}");
        }
        assert!(memories.of(AgentId(0)).is_empty() && memories.of(AgentId(2)).is_empty());
    }
}
