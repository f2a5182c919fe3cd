//! Computes a prompt's problem ID, signature and cached tokens from its list of blocks.

use std::collections::BTreeMap;
use std::{fmt, iter};

use ceiling_core::kernel::Digest;
use ceiling_outcome::Signature;
use serde::de::{DeserializeSeed, Deserializer, SeqAccess, Visitor};

use super::whole_number::WholeNumber;

/// Tokens per block. The last block of a prompt may have fewer.
const BLOCK_TOKENS: u64 = 512;

/// The result of reading a list of blocks.
#[derive(Clone, Copy)]
pub(super) struct BlockSummary {
    pub(super) problem: u64,
    pub(super) signature: Signature,
    /// The tokens in the leading blocks that occurred in earlier prompts.
    pub(super) cached_tokens: u64,
}

/// The set of all blocks seen so far, as bitmaps of 64 consecutive IDs. Published traces number blocks sequentially, so
/// the bitmaps are dense.
#[derive(Default)]
pub(super) struct Cache(BTreeMap<u64, u64>);

impl Cache {
    /// Inserts a block, and returns `true` if it was already present.
    fn contains_or_inserts(&mut self, block: u64) -> bool {
        let (bitmap, bit) = (self.0.entry(block / 64).or_default(), 1 << (block % 64));
        let was_present = *bitmap & bit != 0;
        *bitmap |= bit;
        was_present
    }
}

/// Deserializes a list of blocks, and counts them.
pub(super) struct BlockList<'row> {
    pub(super) count: &'row mut usize,
    pub(super) cache: &'row mut Cache,
}

impl<'line> DeserializeSeed<'line> for BlockList<'_> {
    type Value = BlockSummary;

    fn deserialize<D: Deserializer<'line>>(self, deserializer: D) -> Result<BlockSummary, D::Error> {
        deserializer.deserialize_seq(self)
    }
}

impl<'line> Visitor<'line> for BlockList<'_> {
    type Value = BlockSummary;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a list of blocks")
    }

    fn visit_seq<A: SeqAccess<'line>>(self, mut list: A) -> Result<BlockSummary, A::Error> {
        let mut digest = Digest::default();
        let mut failure = None;
        let (mut cached_tokens, mut is_cached) = (0, true);
        let signature = Signature::of_numbers(iter::from_fn(|| match list.next_element() {
            Ok(block) => {
                let WholeNumber(block) = block?;
                digest.absorb(block);
                *self.count += 1;
                is_cached &= self.cache.contains_or_inserts(block);
                cached_tokens += if is_cached { BLOCK_TOKENS } else { 0 };
                Some(block)
            }
            Err(error) => {
                failure = Some(error);
                None
            }
        }));
        failure.map_or_else(|| Ok(BlockSummary { problem: digest.value(), signature, cached_tokens }), Err)
    }
}
