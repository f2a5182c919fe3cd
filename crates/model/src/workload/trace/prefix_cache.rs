//! Subtracts from a prompt the leading blocks that an earlier prompt had too.

use std::collections::BTreeMap;

use super::TraceRow;

/// Tokens per block. The last block of a prompt may have fewer.
const BLOCK_TOKENS: u32 = 512;

/// The set of all blocks seen so far, as bitmaps of 64 consecutive IDs. Published traces number blocks sequentially, so
/// the bitmaps are dense.
#[derive(Default)]
pub(super) struct PrefixCache(BTreeMap<u64, u64>);

impl PrefixCache {
    /// Returns `row` without the input tokens that are cached, and caches its `blocks`. Rows must come in order of arrival.
    pub(super) fn uncached(&mut self, mut row: TraceRow, blocks: &[u64]) -> TraceRow {
        let mut is_cached = true;
        for block in blocks {
            is_cached &= self.contains_or_inserts(*block);
            if let Some((input, _)) = row.tokens.as_mut().filter(|_| is_cached) {
                *input = input.saturating_sub(BLOCK_TOKENS);
            }
        }
        row
    }

    /// Inserts a block, and returns `true` if it was already present.
    fn contains_or_inserts(&mut self, block: u64) -> bool {
        let bitmap = self.0.entry(block / 64).or_default();
        let bit = 1 << (block % 64);
        let was_present = *bitmap & bit != 0;
        *bitmap |= bit;
        was_present
    }
}
