//! A first-in, first-out store for the outcomes of one agent.
//!
//! A simulation may hold a million routers, so a router is only a queue, and its methods take the policy as an argument. A
//! query scans all stored outcomes. For more than a few hundred, use [`super::OutcomeIndex`], which gives the same
//! results.

use std::collections::VecDeque;

use super::packet::OutcomePacket;
use super::policy::{Outcome, Policy};
use super::ranking::Ranking;
use super::record::Record;
use super::signature::Signature;

/// A first-in, first-out store for the outcomes of one agent.
#[derive(Clone, Debug)]
pub struct OutcomeRouter<P = OutcomePacket> {
    packets: VecDeque<P>,
}

/// The result of inserting an outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Absorbed<P> {
    /// The outcome was stored.
    Kept,
    /// The outcome was stored, and the oldest outcome was evicted and is returned here. If a lowered capacity evicts
    /// several, this is the last of them.
    Displaced(P),
    /// An outcome with the same number was already stored, so this one was not inserted.
    Copy,
    /// The outcome was rejected, because the capacity is zero.
    Refused,
}

impl<P> Default for OutcomeRouter<P> {
    fn default() -> Self {
        OutcomeRouter { packets: VecDeque::new() }
    }
}

impl<P: Outcome + Clone> OutcomeRouter<P> {
    /// Creates an empty router, without allocating.
    pub fn new() -> Self {
        Self::default()
    }

    /// Stores the outcome unless it is a duplicate. If the router holds `policy.capacity` outcomes, the oldest is
    /// evicted. A lowered capacity takes effect at the next insertion.
    pub fn absorb(&mut self, packet: P, policy: &Policy) -> Absorbed<P> {
        let number = packet.number();
        if policy.capacity == 0 {
            return Absorbed::Refused;
        }
        // Duplicates tend to arrive close together, so search from the newest.
        if self.packets.iter().rev().any(|known| known.number() == number) {
            return Absorbed::Copy;
        }
        self.absorb_new(packet, policy)
    }

    /// Merges reuse counts from another source into the outcome with this number. Returns the increase, which is empty
    /// if the counts add nothing or the outcome is not stored.
    pub fn update(&mut self, number: u64, record: Record) -> Record {
        if record.is_empty() {
            return record;
        }
        let known = self.packets.iter_mut().rev().find(|known| known.number() == number);
        known.map_or_else(Record::default, |known| {
            let (before, merged) = (known.record(), known.record().merged(record));
            if merged != before {
                *known = known.clone().recording(merged);
            }
            merged.since(before)
        })
    }

    /// Stores an outcome without checking for duplicates. The caller must ensure that it is new.
    pub fn absorb_new(&mut self, packet: P, policy: &Policy) -> Absorbed<P> {
        if policy.capacity == 0 {
            return Absorbed::Refused;
        }
        let mut displaced = None;
        while self.packets.len() >= policy.capacity {
            displaced = self.packets.pop_front();
        }
        self.reserve_one(policy.capacity);
        self.packets.push_back(packet);
        displaced.map_or(Absorbed::Kept, Absorbed::Displaced)
    }

    /// Offers `ranking` every outcome that applies to `signature`. Outcomes already in the ranking compete with the new
    /// ones, so one ranking can cover several routers.
    pub fn rank(&self, signature: Signature, now_ns: u64, policy: &Policy, ranking: &mut Ranking<P>) {
        for packet in &self.packets {
            ranking.consider(packet, signature, now_ns, policy);
        }
    }

    /// Removes all expired outcomes.
    pub fn forget_expired(&mut self, now_ns: u64, policy: &Policy) {
        self.packets.retain(|packet| policy.is_alive(packet, now_ns));
    }

    /// All stored outcomes, oldest first.
    pub fn packets(&self) -> impl ExactSizeIterator<Item = &P> {
        self.packets.iter()
    }

    /// The stored outcome at `index`, where 0 is the oldest.
    pub fn get(&self, index: usize) -> Option<&P> {
        self.packets.get(index)
    }

    /// The number of stored outcomes.
    pub fn len(&self) -> usize {
        self.packets.len()
    }

    /// Returns `true` if the router is empty.
    pub fn is_empty(&self) -> bool {
        self.packets.is_empty()
    }

    /// Reserves memory for one more outcome, growing by a quarter and never beyond `capacity`. Doubling would waste up
    /// to half of the memory of a million routers.
    fn reserve_one(&mut self, capacity: usize) {
        let count = self.packets.len();
        if count == self.packets.capacity() {
            let step = (count / 4).max(GROWTH_MIN).min(capacity - count);
            self.packets.reserve_exact(step);
        }
    }
}

/// The minimum growth step. Smaller steps would fragment the heap.
const GROWTH_MIN: usize = 8;

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Clone)]
    struct Number(u64);

    impl Outcome for Number {
        fn number(&self) -> u64 {
            self.0
        }

        fn signature(&self) -> Signature {
            Signature::default()
        }

        fn confidence(&self) -> f64 {
            1.0
        }

        fn emitted_at_ns(&self) -> u64 {
            0
        }
    }

    #[test]
    fn a_full_router_has_no_excess_capacity() {
        for capacity in [1, 2, 3, 4, 5, 7, 8, 9, 100, 256] {
            let policy = Policy { capacity, ..Policy::default() };
            let mut router = OutcomeRouter::new();
            for number in 0..1_000 {
                router.absorb(Number(number), &policy);
                let allocated = router.packets.capacity();
                assert!(allocated <= capacity.min(router.len() + router.len() / 4 + GROWTH_MIN));
            }
            assert_eq!(router.packets.capacity(), capacity);
        }
    }
}
