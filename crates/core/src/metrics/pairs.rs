//! Pairs: counts distinct unordered pairs of parties, exactly up to four million and by an estimate beyond.
//!
//! The exact count uses a hash set. A matrix of bits replaces the set once it is smaller.

use super::hyper_log_log::HyperLogLog;
use super::pair_matrix::PairMatrix;
use super::pair_set::PairSet;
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
    /// The bytes of a matrix that the pairs would occupy.
    matrix_bytes: u64,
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
            matrix_bytes: PairMatrix::bytes(party_count as u32),
        }
    }

    /// Like [`PairCounter::with_room`], but takes less memory if nearly all parties that meet have even numbers.
    pub fn of_mostly_even(party_count: usize) -> Self {
        let matrix_bytes = PairMatrix::bytes(party_count.div_ceil(2) as u32);
        PairCounter { matrix_bytes, ..PairCounter::with_room(party_count) }
    }

    /// Prefetches the entry of `party` ahead of an insertion.
    #[inline]
    pub fn prefetch(&self, party: u32) {
        self.last_partner.get(party as usize).into_iter().for_each(prefetch_read);
    }

    /// Adds several pairs, and overwrites `pairs`. This is faster than adding them one at a time, because their cache
    /// misses overlap.
    pub fn insert_all(&mut self, pairs: &mut [(u32, u32)]) {
        match &mut self.pairs {
            Pairs::Exact(set) => {
                // Without these hints, each write to `pairs` would wait for a cache miss.
                pairs
                    .iter()
                    .for_each(|(one, other)| prefetch_read(&self.last_partner[*one.min(other) as usize]));
                let mut count = 0;
                for index in 0..pairs.len() {
                    let (one, other) = pairs[index];
                    let (lower, upper) = (one.min(other), one.max(other));
                    pairs[count] = (lower, upper);
                    count += usize::from(
                        std::mem::replace(&mut self.last_partner[lower as usize], upper) != upper,
                    );
                }
                let new = pairs[..count].iter().map(|(lower, upper)| packed(*lower, *upper));
                new.clone().for_each(|pair| set.prefetch(pair));
                new.for_each(|pair| set.insert(pair));
            }
            Pairs::Dense(matrix) => matrix.insert_all(pairs),
            Pairs::Estimated(sketch) => {
                pairs.iter().for_each(|(one, other)| sketch.insert(packed(*one.min(other), *one.max(other))));
            }
        }
        self.convert_if_large();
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
        match &mut self.pairs {
            Pairs::Exact(set) => set.insert(packed(lower, upper)),
            Pairs::Dense(matrix) => matrix.insert_all(&mut [(lower, upper)]),
            Pairs::Estimated(sketch) => sketch.insert(packed(lower, upper)),
        }
        self.convert_if_large();
    }

    #[inline]
    fn convert_if_large(&mut self) {
        self.pairs = match &self.pairs {
            Pairs::Exact(set) if set.count > EXACT_PAIRS_MAX => Pairs::Estimated(sketch(set.iter())),
            Pairs::Exact(set) if set.count as u64 * BYTES_PER_PAIR > self.matrix_bytes => {
                Pairs::Dense(set.matrix(self.last_partner.len() as u32))
            }
            Pairs::Dense(matrix) if matrix.count > EXACT_PAIRS_MAX => {
                Pairs::Estimated(sketch(matrix.iter().map(|(lower, upper)| packed(lower, upper))))
            }
            _ => return,
        };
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

    #[test]
    fn batches_of_mostly_even_parties_give_the_same_count_as_single_pairs() {
        let pair = |meeting| {
            [1, 2].map(|key| (mixed(key, meeting) % 3_000) as u32 * 2 + u32::from(meeting % 7 == key))
        };
        let (mut batched, mut single) =
            (PairCounter::of_mostly_even(6_001), PairCounter::with_room(1_000_000));
        for start in (0..9_000_000).step_by(60) {
            let mut batch: Vec<(u32, u32)> =
                (start..start + 60).map(|meeting| pair(meeting).into()).collect();
            batch.iter().for_each(|(one, other)| single.insert(*one, *other));
            batched.insert_all(&mut batch);
            if start % 1_500_000 == 0 {
                assert_eq!(batched.count(), single.count(), "after {start} meetings");
            }
        }
        assert_eq!((batched.count(), batched.is_estimate()), (single.count(), true));
    }
}
