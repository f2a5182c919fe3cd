//! Adds an outcome to a store, and reports how the size of the store changes.

use ceiling_outcome::{Absorbed, Outcome, OutcomeIndex, Policy};

use super::Packet;

/// The change in the size of a store after an outcome was added.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Filed {
    /// The bytes added.
    pub retained: u32,
    /// The bytes evicted.
    pub discarded: u32,
}

impl Filed {
    /// The change when `packet` is added and `displaced`, if any, is evicted.
    pub fn of(packet: &Packet, displaced: Option<&Packet>) -> Self {
        Filed { retained: packet.bytes(), discarded: displaced.map_or(0, Packet::bytes) }
    }

    /// Adds an outcome to `index`. If the index already has it, only merges the copy's reuse feedback.
    pub fn into_index(index: &mut OutcomeIndex<Packet>, packet: Packet, policy: &Policy) -> Self {
        index.update(packet.number(), packet.record());
        match index.absorb(packet, policy) {
            Absorbed::Kept => Filed::of(&packet, None),
            Absorbed::Displaced(oldest) => Filed::of(&packet, Some(&oldest)),
            Absorbed::Copy | Absorbed::Refused => Filed::default(),
        }
    }
}
