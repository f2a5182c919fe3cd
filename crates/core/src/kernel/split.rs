//! Sorts the entries of a bucket.
//!
//! Sorting 64-bit keys, each made of an entry's time and its index in the bucket, takes half as long as sorting the
//! entries. A large bucket is first split into narrower partitions by a counting sort: agents with synchronized timers
//! put nearly all of their events into one bucket, and a comparison sort of that bucket would cost as much as a heap.

use super::entry::Entry;
use super::key::Key;

/// A bucket with more entries than this is split.
const SMALL_LEN: usize = 1 << INDEX_BITS;
/// Mean number of entries in a partition of a split bucket.
const PART_LEN: usize = 64;
/// Number of low bits of a sort key that hold the entry's index.
const INDEX_BITS: u32 = 11;

/// Sorts entries. It reuses its working memory, so it allocates only for the largest bucket so far.
#[derive(Debug)]
pub struct Splitter<T = Key> {
    /// Buffer for the sorted entries.
    moved: Vec<T>,
    sort_keys: Vec<u64>,
    /// For each partition, the position of its next entry. Once all entries are distributed, this is its end.
    ends: Vec<usize>,
}

impl<T> Default for Splitter<T> {
    fn default() -> Self {
        Splitter { moved: Vec::new(), sort_keys: Vec::new(), ends: Vec::new() }
    }
}

impl<T: Entry> Splitter<T> {
    /// Sorts `entries` by their keys.
    #[inline]
    pub fn sort(&mut self, entries: &mut [T]) {
        if entries.len() <= SMALL_LEN {
            self.sort_small(entries);
        } else if !entries.is_sorted_by_key(T::key) {
            self.split(entries);
        }
    }

    /// Sorts up to `SMALL_LEN` entries. Simultaneous ones stay in order of insertion, which is nearly always that of
    /// their keys.
    fn sort_small(&mut self, entries: &mut [T]) {
        if entries.len() < 2 {
            return;
        }
        let (lower_ns, upper_ns) = span_ns(entries);
        let coarseness = (bits_of(upper_ns - lower_ns) + INDEX_BITS).saturating_sub(u64::BITS);
        let time = |entry: &T| (entry.key().at().as_ns() - lower_ns) >> coarseness;
        self.sort_keys.clear();
        self.sort_keys
            .extend(entries.iter().zip(0..).map(|(entry, index)| time(entry) << INDEX_BITS | index));
        self.sort_keys.sort_unstable();
        self.moved.clear();
        self.moved.extend(self.sort_keys.iter().map(|sort_key| entries[*sort_key as usize % SMALL_LEN]));
        entries.copy_from_slice(&self.moved);
        if !entries.is_sorted_by_key(T::key) {
            entries.sort_unstable_by_key(T::key);
        }
    }

    /// Partitions `entries` by time, and sorts each partition.
    fn split(&mut self, entries: &mut [T]) {
        let (lower_ns, upper_ns) = span_ns(entries);
        let part_count_max = (entries.len() / PART_LEN) as u64;
        let shift = bits_of(upper_ns - lower_ns).saturating_sub(bits_of(part_count_max) - 1);
        let part_of = |entry: &T| ((entry.key().at().as_ns() - lower_ns) >> shift) as usize;

        self.ends.clear();
        self.ends.resize(part_count_max as usize + 1, 0);
        entries.iter().for_each(|entry| self.ends[part_of(entry) + 1] += 1);
        (1..self.ends.len()).for_each(|part| self.ends[part] += self.ends[part - 1]);

        self.moved.clear();
        self.moved.resize(entries.len(), entries[0]);
        for entry in entries.iter() {
            let end = &mut self.ends[part_of(entry)];
            self.moved[*end] = *entry;
            *end += 1;
        }
        entries.copy_from_slice(&self.moved);
        let mut rest = entries;
        let mut start = 0;
        for &end in &self.ends[..part_count_max as usize] {
            let (part, after) = rest.split_at_mut(end - start);
            part.sort_unstable_by_key(T::key);
            (rest, start) = (after, end);
        }
    }
}

/// The earliest and the latest time of `entries`.
fn span_ns<T: Entry>(entries: &[T]) -> (u64, u64) {
    let times_ns = entries.iter().map(|entry| entry.key().at().as_ns());
    times_ns.fold((u64::MAX, 0), |(lower, upper), ns| (lower.min(ns), upper.max(ns)))
}

/// Number of significant bits of `value`.
fn bits_of(value: u64) -> u32 {
    u64::BITS - value.leading_zeros()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::SimTime;

    fn is_sorted_by_splitting(times_ns: impl Iterator<Item = u64>) -> bool {
        let keys: Vec<Key> =
            times_ns.zip(0..).map(|(ns, sequence)| Key::new(SimTime::from_ns(ns), sequence, 0)).collect();
        let mut split = keys.clone();
        Splitter::default().sort(&mut split);
        let mut sorted = keys;
        sorted.sort_unstable();
        split == sorted
    }

    #[test]
    fn buckets_of_any_size_and_time_span_are_sorted() {
        for count in [0, 1, 2, 2_047, 2_048, 2_049, 4_095, 4_096, 4_097, 50_000] {
            for spread_ns in [1, 2, 3, 63, 64, 65, 1_000, 1 << 40, u64::MAX] {
                let scramble = |index: u64| index.wrapping_mul(0x9E37_79B9_7F4A_7C15) % spread_ns;
                assert!(is_sorted_by_splitting((0..count).map(scramble)), "{count} keys over {spread_ns} ns");
            }
        }
    }
}
