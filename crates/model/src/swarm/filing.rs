//! Filing: what becomes of an outcome that comes to a place where many are kept.

use ceiling_outcome::{Absorbed, Outcome, OutcomeIndex, Policy};

use super::Packet;

/// How many bytes more and fewer are kept.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Filed {
    /// Bytes that have come.
    pub retained: u32,
    /// Bytes that have left.
    pub discarded: u32,
}

impl Filed {
    /// `packet` has come, and another has made room for it, if any.
    pub fn of(packet: &Packet, displaced: Option<&Packet>) -> Self {
        Filed { retained: packet.bytes(), discarded: displaced.map_or(0, Packet::bytes) }
    }

    /// Files an outcome, or takes over what a copy of a known one says of its reuses.
    pub fn into_index(index: &mut OutcomeIndex<Packet>, packet: Packet, policy: &Policy) -> Self {
        index.update(packet.number(), packet.record());
        match index.absorb(packet, policy) {
            Absorbed::Kept => Filed::of(&packet, None),
            Absorbed::Displaced(oldest) => Filed::of(&packet, Some(&oldest)),
            Absorbed::Copy | Absorbed::Refused => Filed::default(),
        }
    }
}
