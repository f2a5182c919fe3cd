//! A set of unordered pairs, stored as one bit for each possible pair.
//!
//! If most parties communicate, the matrix is a hundredth of the size of a hash set and fits in the CPU cache.

use crate::kernel::prefetch_read;

/// The lower triangle of an adjacency matrix, row by row.
#[derive(Clone, Debug)]
pub(super) struct PairMatrix {
    words: Vec<u64>,
    party_count: u32,
    pub(super) count: usize,
}

impl PairMatrix {
    /// The size in bytes of a matrix for `party_count` parties.
    pub(super) fn bytes(party_count: u32) -> u64 {
        Self::bit(0, party_count).div_ceil(8)
    }

    pub(super) fn new(party_count: u32) -> Self {
        PairMatrix { words: vec![0; Self::bytes(party_count).div_ceil(8) as usize], party_count, count: 0 }
    }

    #[inline]
    pub(super) fn insert(&mut self, lower: u32, upper: u32) {
        self.count += usize::from(!self.contains(lower, upper));
        let bit = Self::bit(lower, upper);
        self.words[(bit / 64) as usize] |= 1 << (bit % 64);
    }

    #[inline]
    pub(super) fn prefetch(&self, lower: u32, upper: u32) {
        if let Some(word) = self.words.get((Self::bit(lower, upper) / 64) as usize) {
            prefetch_read(word);
        }
    }

    /// All pairs, each with the lower party first.
    pub(super) fn iter(&self) -> impl Iterator<Item = (u32, u32)> {
        let possible = (0..self.party_count).flat_map(|upper| (0..=upper).map(move |lower| (lower, upper)));
        possible.filter(|(lower, upper)| self.contains(*lower, *upper))
    }

    #[inline]
    fn contains(&self, lower: u32, upper: u32) -> bool {
        let bit = Self::bit(lower, upper);
        self.words[(bit / 64) as usize] >> (bit % 64) & 1 == 1
    }

    #[inline]
    fn bit(lower: u32, upper: u32) -> u64 {
        u64::from(upper) * (u64::from(upper) + 1) / 2 + u64::from(lower)
    }
}
