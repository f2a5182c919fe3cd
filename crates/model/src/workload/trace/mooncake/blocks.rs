//! Computes a prompt's problem ID and signature from its list of blocks.

use std::fmt;

use ceiling_core::kernel::Digest;
use ceiling_outcome::Signature;
use serde::de::{DeserializeSeed, Deserializer, SeqAccess, Visitor};

use super::whole_number::WholeNumber;

/// The result of reading a list of blocks.
#[derive(Clone, Copy)]
pub(super) struct BlockSummary {
    pub(super) problem: u64,
    pub(super) signature: Signature,
}

/// Deserializes a list of blocks, and appends their IDs to a vector.
pub(super) struct BlockList<'row>(pub(super) &'row mut Vec<u64>);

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
        while let Some(WholeNumber(block)) = list.next_element()? {
            digest.absorb(block);
            self.0.push(block);
        }
        Ok(BlockSummary { problem: digest.value(), signature: Signature::of_numbers(self.0.iter().copied()) })
    }
}
