//! The payloads of routed messages, and the message tags that refer to them.

use ceiling_outcome::Signature;

use crate::swarm::{AgentId, Packet, Tag};

/// A published outcome or a subscription.
#[derive(Clone, Copy, Debug)]
pub(super) struct Payload {
    /// The signature of the problem.
    pub(super) signature: Signature,
    /// The bits that select the problem's buckets.
    pub(super) address: Signature,
    /// The publisher or subscriber.
    pub(super) agent: AgentId,
    /// The outcome, or `None` for a subscription.
    pub(super) packet: Option<Packet>,
}

const BAND_BITS: u32 = 6;
/// The tag bit that marks a message between holders of a bucket. The lower bits hold the band.
const AMONG_HOLDERS: u32 = 1 << (BAND_BITS - 1);

/// Packs a payload index and a band into a tag.
pub(super) fn tag(payload: u32, band: u32) -> Tag {
    assert!(payload < 1 << (32 - BAND_BITS), "more than 67 million payloads are in flight");
    Tag((payload << BAND_BITS) | band)
}

/// Marks `tag` as belonging to a message between holders of a bucket.
pub(super) fn among_holders(tag: Tag) -> Tag {
    Tag(tag.0 | AMONG_HOLDERS)
}

/// Whether a message goes from one holder of a bucket to another.
pub(super) fn is_among_holders(tag: Tag) -> bool {
    tag.0 & AMONG_HOLDERS != 0
}

/// Unpacks a tag into its payload index and band.
pub(super) fn payload_and_band(tag: Tag) -> (u32, u32) {
    (tag.0 >> BAND_BITS, tag.0 & (AMONG_HOLDERS - 1))
}
