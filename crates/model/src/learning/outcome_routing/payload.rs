//! Payload: what a routed message carries, and the tag by which it refers to it.

use ceiling_outcome::Signature;

use crate::swarm::{AgentId, Packet, Tag};

/// An outcome that is published, or an interest that is subscribed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Payload {
    /// The problem that it is about.
    pub(super) signature: Signature,
    /// Who publishes or subscribes.
    pub(super) agent: AgentId,
    /// The outcome; `None` for an interest.
    pub(super) packet: Option<Packet>,
}

const BAND_BITS: u32 = 6;
/// Set in messages from one holder of a bucket to another. Bands take the bits below it.
const AMONG_HOLDERS: u32 = 1 << (BAND_BITS - 1);

/// A tag with the index of a payload and a band.
pub(super) fn tag(payload: u32, band: u32) -> Tag {
    assert!(payload < 1 << (32 - BAND_BITS), "67 million payloads are on their way at the same time");
    Tag((payload << BAND_BITS) | band)
}

/// The same tag, marked for a message from one holder of the bucket to another.
pub(super) fn among_holders(tag: Tag) -> Tag {
    Tag(tag.0 | AMONG_HOLDERS)
}

/// Whether a message goes from one holder of a bucket to another.
pub(super) fn is_among_holders(tag: Tag) -> bool {
    tag.0 & AMONG_HOLDERS != 0
}

/// The index of the payload, and the band.
pub(super) fn payload_and_band(tag: Tag) -> (u32, u32) {
    (tag.0 >> BAND_BITS, tag.0 & (AMONG_HOLDERS - 1))
}
