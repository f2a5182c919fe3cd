//! Pairs: counts distinct unordered pairs of parties, exactly up to four million and by an estimate beyond.
//!
//! The exact count uses a hash set with open addressing. The standard set has a random seed in every run and is banned
//! here, and an ordered set is slower. Only the count is ever read, so the order of the slots cannot affect results.
//!
//! A slot takes 8 bytes, and at most three quarters are filled: four million pairs need 44 MB, and up to 10 MB more
//! while the set grows. A million parties begin with 16 bytes each. A matrix of bits replaces the set once it is smaller.

use super::hyper_log_log::HyperLogLog;
use super::pair_matrix::PairMatrix;
use crate::kernel::prefetch_read;

/// The largest number of distinct pairs that is counted exactly.
pub const EXACT_PAIRS_MAX: usize = 4_000_000;

/// Counts distinct unordered pairs of party numbers.
#[derive(Clone, Debug)]
pub struct PairCounter {
    pairs: Pairs,
    /// Each party's last partner among the parties with larger numbers. Most messages go to the same partner as the
    /// previous one, which saves the lookup in the set.
    last_partner: Vec<u32>,
}

/// The exact set of pairs, or a sketch of it.
#[derive(Clone, Debug)]
enum Pairs {
    Exact(PairSet),
    Dense(PairMatrix),
    Estimated(HyperLogLog),
}

/// Marks a party that has no partner yet.
const NO_PARTY: u32 = u32::MAX;

/// The bytes per pair in a hash set that is half full.
const BYTES_PER_PAIR: u64 = 16;

impl PairCounter {
    /// No pairs yet, with capacity for one pair per party. Parties are numbers below `party_count`.
    pub fn with_room(party_count: usize) -> Self {
        PairCounter {
            pairs: Pairs::Exact(PairSet::with_room(party_count)),
            last_partner: vec![NO_PARTY; party_count],
        }
    }

    /// Prefetches the entry of `party` ahead of an insertion.
    #[inline]
    pub fn prefetch(&self, party: u32) {
        self.last_partner.get(party as usize).into_iter().for_each(prefetch_read);
    }

    /// Prefetches the slot of a pair ahead of its insertion.
    #[inline]
    pub fn prefetch_pair(&self, one: u32, other: u32) {
        let (lower, upper) = (one.min(other), one.max(other));
        match &self.pairs {
            Pairs::Exact(set) => {
                let pair = packed(lower, upper);
                let segment = &set.segments[PairSet::segment_of(pair)];
                prefetch_read(&segment.slots[segment.home_of(pair)]);
            }
            Pairs::Dense(matrix) => matrix.prefetch(lower, upper),
            Pairs::Estimated(_) => (),
        }
    }

    /// Adds the pair of `one` and `other`.
    #[inline]
    pub fn insert(&mut self, one: u32, other: u32) {
        let (lower, upper) = (one.min(other), one.max(other));
        let last_partner = &mut self.last_partner[lower as usize];
        if *last_partner != upper {
            *last_partner = upper;
            self.insert_pair(lower, upper);
        }
    }

    fn insert_pair(&mut self, lower: u32, upper: u32) {
        let party_count = self.last_partner.len() as u32;
        match &mut self.pairs {
            Pairs::Exact(set) => {
                set.insert(packed(lower, upper));
                if set.count > EXACT_PAIRS_MAX {
                    self.pairs = Pairs::Estimated(sketch(set.iter()));
                } else if set.count as u64 * BYTES_PER_PAIR > PairMatrix::bytes(party_count) {
                    self.pairs = Pairs::Dense(set.matrix(party_count));
                }
            }
            Pairs::Dense(matrix) => {
                matrix.insert(lower, upper);
                if matrix.count > EXACT_PAIRS_MAX {
                    self.pairs =
                        Pairs::Estimated(sketch(matrix.iter().map(|(lower, upper)| packed(lower, upper))));
                }
            }
            Pairs::Estimated(sketch) => sketch.insert(packed(lower, upper)),
        }
    }

    /// The number of distinct pairs, or an estimate of it.
    pub fn count(&self) -> u64 {
        match &self.pairs {
            Pairs::Exact(set) => set.count as u64,
            Pairs::Dense(matrix) => matrix.count as u64,
            Pairs::Estimated(sketch) => sketch.count(),
        }
    }

    /// Whether the count is an estimate: there are more than [`EXACT_PAIRS_MAX`] pairs.
    pub fn is_estimate(&self) -> bool {
        matches!(self.pairs, Pairs::Estimated(_))
    }

    /// The standard error of the count relative to it; zero if it is exact.
    pub fn error_ratio(&self) -> f64 {
        if self.is_estimate() { HyperLogLog::ERROR_RATIO } else { 0.0 }
    }
}

fn packed(lower: u32, upper: u32) -> u64 {
    (u64::from(lower) << 32) | u64::from(upper)
}

#[cold]
fn sketch(pairs: impl Iterator<Item = u64>) -> HyperLogLog {
    let mut sketch = HyperLogLog::default();
    pairs.for_each(|pair| sketch.insert(pair));
    sketch
}

/// A set of up to [`EXACT_PAIRS_MAX`] + 1 pairs, without removal.
///
/// It consists of segments that grow one at a time, which limits the extra memory while they are copied.
#[derive(Clone, Debug)]
struct PairSet {
    segments: Vec<Segment>,
    count: usize,
}

#[derive(Clone, Debug)]
struct Segment {
    /// The pairs by slot, or `EMPTY`.
    slots: Vec<u64>,
    count: usize,
}

/// Marks an empty slot.
const EMPTY: u64 = u64::MAX;

/// The factor of the hash. A pair (a, b) is hashed to the fractional part of a/p² + b/p, where p is the plastic number,
/// the root of p³ = p + 1. That fills the slots most evenly (Roberts's R₂ sequence): stars, rings, grids and complete
/// graphs have fewer collisions than with a random hash. The upper half of the factor is 2³² ÷ p, the lower one 2³² ÷
/// p². Measured with a thousand patterns and loads, half of them need up to 1.3 probes in the mean; the worst, a long
/// ring with 16 neighbours each, needs 9. A second multiplication makes that 2.2 and at most 4.4, but a plain ring
/// twice as slow.
const FACTOR: u64 = 0xC13F_A9A9_91E1_0DA5;

/// Upper bits of the hash that choose the segment.
const SEGMENT_BITS: u32 = 2;
const SEGMENT_COUNT: usize = 1 << SEGMENT_BITS;
/// Smallest size of a segment: enough for small swarms without growing.
const SLOT_COUNT_MIN: usize = 512;
/// The number of slots that a segment needs when the set holds [`EXACT_PAIRS_MAX`] pairs, with some reserve.
const SLOT_COUNT_USUAL_MAX: usize = EXACT_PAIRS_MAX / SEGMENT_COUNT / 3 * 4 / 32 * 33;

impl PairSet {
    /// An empty set with one and a half slots for each party.
    fn with_room(party_count: usize) -> Self {
        let slot_count = (party_count + party_count / 2) / SEGMENT_COUNT;
        let slot_count = slot_count.clamp(SLOT_COUNT_MIN, SLOT_COUNT_USUAL_MAX);
        let segment = Segment { slots: vec![EMPTY; slot_count], count: 0 };
        PairSet { segments: vec![segment; SEGMENT_COUNT], count: 0 }
    }

    #[inline]
    fn insert(&mut self, pair: u64) {
        self.count += usize::from(self.segments[Self::segment_of(pair)].insert(pair));
    }

    #[inline]
    fn segment_of(pair: u64) -> usize {
        (pair.wrapping_mul(FACTOR) >> (u64::BITS - SEGMENT_BITS)) as usize
    }

    fn iter(&self) -> impl Iterator<Item = u64> {
        self.segments.iter().flat_map(|segment| &segment.slots).copied().filter(|pair| *pair != EMPTY)
    }

    #[cold]
    fn matrix(&self, party_count: u32) -> PairMatrix {
        let mut matrix = PairMatrix::new(party_count);
        self.iter().for_each(|pair| matrix.insert((pair >> 32) as u32, pair as u32));
        matrix
    }
}

impl Segment {
    /// Returns whether the pair is new.
    #[inline]
    fn insert(&mut self, pair: u64) -> bool {
        let slot = self.slot_of(pair);
        let is_new = self.slots[slot] != pair;
        if is_new {
            self.slots[slot] = pair;
            self.count += 1;
            if self.count * 4 > self.slots.len() * 3 {
                self.grow();
            }
        }
        is_new
    }

    /// The slot of `pair`, or the empty slot where it would be inserted.
    #[inline]
    fn slot_of(&self, pair: u64) -> usize {
        let slot_count = self.slots.len();
        let mut slot = self.home_of(pair);
        while self.slots[slot] != EMPTY && self.slots[slot] != pair {
            slot += 1;
            if slot == slot_count {
                slot = 0;
            }
        }
        slot
    }

    /// The first slot that is tried: the rest of the hash, scaled to the number of slots, which need not be a power of two.
    #[inline]
    fn home_of(&self, pair: u64) -> usize {
        ((u128::from(pair.wrapping_mul(FACTOR) << SEGMENT_BITS) * self.slots.len() as u128) >> 64) as usize
    }

    #[cold]
    fn grow(&mut self) {
        let (small_step, large_step) = (self.slots.len() * 9 / 8 + 1, self.slots.len() * 2);
        let slot_count = large_step.min(SLOT_COUNT_USUAL_MAX.max(small_step));
        let slots = std::mem::replace(&mut self.slots, vec![EMPTY; slot_count]);
        for pair in slots.into_iter().filter(|pair| *pair != EMPTY) {
            let slot = self.slot_of(pair);
            self.slots[slot] = pair;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::random::mixed;

    /// Every pair of `party_count` parties, in order.
    fn all_pairs(party_count: u32) -> impl Iterator<Item = (u32, u32)> {
        (0..party_count).flat_map(move |one| (one + 1..party_count).map(move |other| (one, other)))
    }

    /// Enough parties for 20 million pairs.
    const PARTY_COUNT: u32 = 6_400;

    fn counter_of(pairs: impl Iterator<Item = (u32, u32)>) -> PairCounter {
        let mut pair_counter = PairCounter::with_room(PARTY_COUNT as usize);
        pairs.for_each(|(one, other)| pair_counter.insert(one, other));
        pair_counter
    }

    #[test]
    fn ten_parties_that_all_meet_make_45_pairs() {
        let both_ways = all_pairs(10).flat_map(|(one, other)| [(one, other), (other, one)]);
        assert_eq!(counter_of(both_ways).count(), 45);
    }

    #[test]
    fn it_counts_as_an_ordered_set_does() {
        for party_count in [1_u64, 2, 7, 60, 1_000] {
            let mut pair_counter = PairCounter::with_room(party_count as usize);
            let mut reference = BTreeSet::new();
            for meeting in 0..20_000 {
                let party = |key| (mixed(key, meeting) % party_count) as u32;
                let (one, other) = (party(1), party(2));
                pair_counter.insert(one, other);
                reference.insert((one.min(other), one.max(other)));
            }
            assert_eq!(pair_counter.count(), reference.len() as u64, "{party_count} parties");
        }
    }

    #[test]
    fn the_count_is_exact_up_to_the_limit_and_estimated_beyond() {
        let mut pairs = all_pairs(PARTY_COUNT);
        let mut pair_counter = counter_of(pairs.by_ref().take(EXACT_PAIRS_MAX));
        // Inserting every pair again must not change the count.
        all_pairs(PARTY_COUNT).take(EXACT_PAIRS_MAX).for_each(|(one, other)| pair_counter.insert(other, one));
        assert_eq!((pair_counter.count(), pair_counter.is_estimate()), (EXACT_PAIRS_MAX as u64, false));
        assert_eq!(pair_counter.error_ratio(), 0.0);
        let (one, other) = pairs.next().unwrap();
        pair_counter.insert(one, other);
        assert!(pair_counter.is_estimate());
        assert_eq!(pair_counter.error_ratio(), HyperLogLog::ERROR_RATIO);
        assert_near(&pair_counter, EXACT_PAIRS_MAX + 1);
    }

    #[test]
    fn millions_of_pairs_are_estimated_within_three_standard_errors() {
        let mut pairs = all_pairs(PARTY_COUNT);
        let mut pair_counter = counter_of(pairs.by_ref().take(5_000_000));
        assert_near(&pair_counter, 5_000_000);
        pairs.take(15_000_000).for_each(|(one, other)| pair_counter.insert(one, other));
        assert_near(&pair_counter, 20_000_000);
    }

    #[test]
    fn a_set_and_a_matrix_lead_to_the_same_estimate() {
        let pairs = || all_pairs(PARTY_COUNT).take(EXACT_PAIRS_MAX + 1);
        let mut sparse = PairCounter::with_room(1_000_000);
        pairs().for_each(|(one, other)| sparse.insert(one, other));
        assert_eq!(sparse.count(), counter_of(pairs()).count());
    }

    #[track_caller]
    fn assert_near(pair_counter: &PairCounter, count: usize) {
        let error = pair_counter.count() as f64 / count as f64 - 1.0;
        println!("{count} pairs: {:+.2} standard errors", error / HyperLogLog::ERROR_RATIO);
        assert!(error.abs() < 3.0 * pair_counter.error_ratio(), "{count} pairs: {error}");
    }

    #[test]
    fn the_order_of_insertion_does_not_change_the_estimate() {
        const COUNT: usize = 4_200_000;
        let forward: Vec<(u32, u32)> = all_pairs(PARTY_COUNT).take(COUNT).collect();
        // 1,000,003 is a prime that does not divide `COUNT`, so each pair occurs once.
        let jumping = (0..COUNT).map(|index| forward[index * 1_000_003 % COUNT]);
        let backward = forward.iter().rev().map(|(one, other)| (*other, *one));
        let count = counter_of(forward.iter().copied()).count();
        assert_eq!([counter_of(jumping).count(), counter_of(backward).count()], [count; 2]);
    }

    /// At a load factor of 3/4, a successful search takes 2.5 probes on average with a random hash (Knuth). Only the
    /// pattern with eight neighbors takes more.
    #[test]
    fn no_pattern_of_pairs_crowds_the_slots() {
        const COUNT: u64 = 100_000;
        let patterns: [fn(u64) -> (u64, u64); 8] = [
            |index| (index, COUNT),
            |index| (0, index),
            |index| (index, index + 1),
            |index| (index / 8, index / 8 + 1 + index % 8),
            |index| (index / 300, index % 300),
            |index| (index << 10, 1 << 30),
            |index| (index & !1023, index),
            |index| (mixed(1, index) >> 44, mixed(2, index) >> 44),
        ];
        for (number, pattern) in patterns.into_iter().enumerate() {
            let mut set = PairSet::with_room(0);
            let pair = |index| (pattern(index).0 << 32) | pattern(index).1;
            (0..COUNT).for_each(|index| set.insert(pair(index)));
            let probe_count = |index| {
                let product = pair(index).wrapping_mul(FACTOR);
                let segment = &set.segments[(product >> (u64::BITS - SEGMENT_BITS)) as usize];
                let slot_count = segment.slots.len();
                let home = (u128::from(product << SEGMENT_BITS) * slot_count as u128) >> 64;
                (segment.slot_of(pair(index)) + slot_count - home as usize) % slot_count + 1
            };
            let mean = (0..COUNT).map(probe_count).sum::<usize>() as f64 / COUNT as f64;
            println!("pattern {number}: {mean:.2} probes");
            assert!(mean < 4.5, "pattern {number}: {mean} probes");
        }
    }

    /// A party takes 4 bytes for its last partner and 12 for 1.5 slots. Four million pairs take 44 MB, plus a copy of
    /// the segment that is growing.
    #[test]
    fn a_million_parties_begin_at_16_bytes_each_and_stay_below_56() {
        let slot_counts =
            |set: &PairSet| set.segments.iter().map(|segment| segment.slots.len()).collect::<Vec<_>>();
        let bytes = |slot_count: usize| slot_count * size_of::<u64>() + 1_000_000 * size_of::<u32>();
        let mut set = PairSet::with_room(1_000_000);
        assert_eq!(bytes(slot_counts(&set).iter().sum()), 16_000_000);
        let mut bytes_max = 0;
        for pair in 0..=EXACT_PAIRS_MAX as u64 {
            let segment = (((pair << 32).wrapping_mul(FACTOR)) >> (u64::BITS - SEGMENT_BITS)) as usize;
            let before = set.segments[segment].slots.len();
            set.insert(pair << 32);
            if set.segments[segment].slots.len() > before {
                bytes_max = bytes_max.max(bytes(before + slot_counts(&set).iter().sum::<usize>()));
            }
        }
        println!("{bytes_max} bytes at most");
        assert!(bytes_max < 56_000_000, "{bytes_max} bytes while it grew");
    }
}
