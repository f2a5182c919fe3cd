//! A set of unordered pairs, stored as one bit for each possible pair.
//!
//! If most parties communicate, the matrix is a hundredth of the size of a hash set and fits in the CPU cache.

use crate::kernel::prefetch_read;

/// The lower triangle of an adjacency matrix, row by row. The parties with even numbers have the first rows, so that
/// their pairs fill the first quarter.
#[derive(Clone, Debug)]
pub(super) struct PairMatrix {
    words: Vec<u64>,
    even_count: u32,
    pub(super) count: usize,
}

impl PairMatrix {
    /// The size in bytes of a matrix for `party_count` parties.
    pub(super) fn bytes(party_count: u32) -> u64 {
        row_start(party_count).div_ceil(8)
    }

    pub(super) fn new(party_count: u32) -> Self {
        let words = vec![0; Self::bytes(party_count).div_ceil(8) as usize];
        PairMatrix { words, even_count: party_count.div_ceil(2), count: 0 }
    }

    /// Adds the pairs, and overwrites each with the index of its word and of its bit. The matrix has fewer than 2³²
    /// words, since it only replaces a set that is about as large.
    #[inline]
    pub(super) fn insert_all(&mut self, pairs: &mut [(u32, u32)]) {
        for pair in pairs.iter_mut() {
            let bit = self.bit(pair.0, pair.1);
            *pair = ((bit / 64) as u32, (bit % 64) as u32);
            prefetch_read(&self.words[pair.0 as usize]);
        }
        for &mut (word, bit) in pairs {
            let word = &mut self.words[word as usize];
            self.count += usize::from(*word >> bit & 1 == 0);
            *word |= 1 << bit;
        }
    }

    /// All pairs, each with the lower party first.
    pub(super) fn iter(&self) -> impl Iterator<Item = (u32, u32)> {
        let set_bits = |(index, word): (u64, &u64)| {
            let rests = std::iter::successors(Some(*word), |rest| Some(rest & rest.wrapping_sub(1)));
            rests.take_while(|rest| *rest != 0).map(move |rest| 64 * index + u64::from(rest.trailing_zeros()))
        };
        let mut row = 0;
        (0..).zip(&self.words).flat_map(set_bits).map(move |bit| {
            while row_start(row + 1) <= bit {
                row += 1;
            }
            let (one, other) = (self.party(row), self.party((bit - row_start(row)) as u32));
            (one.min(other), one.max(other))
        })
    }

    #[inline]
    fn bit(&self, one: u32, other: u32) -> u64 {
        let row = |party: u32| party / 2 + party % 2 * self.even_count;
        let (one, other) = (row(one), row(other));
        row_start(one.max(other)) + u64::from(one.min(other))
    }

    fn party(&self, row: u32) -> u32 {
        row.checked_sub(self.even_count).map_or(2 * row, |odd| 2 * odd + 1)
    }
}

#[inline]
fn row_start(row: u32) -> u64 {
    u64::from(row) * (u64::from(row) + 1) / 2
}
