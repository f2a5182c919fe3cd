//! A compact search index over the packets in the agents' memories.
//!
//! The memories of many agents do not fit into a CPU cache. A search reads a fingerprint of 2 or 4 bytes for each
//! packet instead of all 40 bytes, and then reads only the packets that may match.

use ceiling_core::kernel::prefetch_whole;
use ceiling_core::random::mixed;
use ceiling_outcome::{Outcome, Signature};
use multiversion::multiversion;

use crate::swarm::{AgentId, Packet};

/// The fingerprints, by agent and slot. An agent's slots are a ring buffer that evicts in FIFO order, as its memory
/// does.
pub(super) struct Fingerprints {
    /// A hash of the packet's number.
    hashes: Vec<u16>,
    /// The lower 32 bits of the packet's signature.
    signature_bits: Vec<u32>,
    /// By agent: the slot that is written next.
    next_slots: Vec<u32>,
    /// The number of packets that one memory holds.
    capacity: usize,
}

/// The number of slots that are compared without branching, so that the compiler can vectorize the comparison.
const BLOCK: usize = 32;

impl Fingerprints {
    pub(super) fn new(agent_count: usize, capacity: usize) -> Self {
        let slot_count = agent_count * capacity;
        Fingerprints {
            hashes: vec![0; slot_count],
            signature_bits: vec![0; slot_count],
            next_slots: vec![0; agent_count],
            capacity,
        }
    }

    /// Adds the fingerprint of a packet that `agent` stores.
    pub(super) fn note(&mut self, agent: AgentId, packet: &Packet) {
        let next = &mut self.next_slots[agent.index()];
        let slot = agent.index() * self.capacity + *next as usize;
        (self.hashes[slot], self.signature_bits[slot]) =
            (hash(packet.number()), packet.signature().bits() as u32);
        *next = if *next as usize + 1 == self.capacity { 0 } else { *next + 1 };
    }

    /// The positions at which the packet with this `number` may be, among the `count` packets of `agent`. Position 0 is
    /// the oldest.
    #[inline]
    pub(super) fn positions_of(
        &self,
        agent: AgentId,
        count: usize,
        number: u64,
    ) -> impl Iterator<Item = usize> {
        let hashes = &self.hashes[agent.index() * self.capacity..][..count];
        self.positions(agent, count, move |from| first_equal(hashes, from, hash(number)))
    }

    /// The positions of the packets whose signatures may be within `distance_max` bits of `signature`.
    #[inline]
    pub(super) fn positions_near(
        &self,
        agent: AgentId,
        count: usize,
        signature: Signature,
        distance_max: u32,
    ) -> impl Iterator<Item = usize> {
        let signature_bits = &self.signature_bits[agent.index() * self.capacity..][..count];
        self.positions(agent, count, move |from| {
            first_near(signature_bits, from, signature.bits() as u32, distance_max)
        })
    }

    /// Hints that the fingerprints of `agent` will be searched and written soon.
    pub(super) fn prefetch(&self, agent: AgentId) {
        let start = agent.index() * self.capacity;
        prefetch_whole(&self.hashes[start..][..self.capacity.min(8 * BLOCK)]);
        prefetch_whole(&self.signature_bits[start + self.next_slots[agent.index()] as usize]);
    }

    /// Calls `first_from` repeatedly to find all matching slots, and converts each slot to a position in order of age.
    #[inline]
    fn positions(
        &self,
        agent: AgentId,
        count: usize,
        first_from: impl Fn(usize) -> Option<usize>,
    ) -> impl Iterator<Item = usize> {
        let (next, mut from) = (self.next_slots[agent.index()] as usize, 0);
        std::iter::from_fn(move || {
            let slot = first_from(from)?;
            from = slot + 1;
            Some(if slot < next { slot + count - next } else { slot - next })
        })
    }
}

fn hash(number: u64) -> u16 {
    mixed(number, 0) as u16
}

#[multiversion(targets("x86_64+avx2+popcnt"))]
fn first_equal(hashes: &[u16], from: usize, hash: u16) -> Option<usize> {
    let (blocks, _) = hashes[from..].as_chunks::<BLOCK>();
    let mut start = from;
    for block in blocks {
        if block.iter().fold(false, |is_there, other| is_there | (*other == hash)) {
            break;
        }
        start += BLOCK;
    }
    Some(start + hashes[start..].iter().position(|other| *other == hash)?)
}

#[multiversion(targets("x86_64+avx2+popcnt"))]
fn first_near(signature_bits: &[u32], from: usize, bits: u32, distance_max: u32) -> Option<usize> {
    Some(from + signature_bits[from..].iter().position(|other| (other ^ bits).count_ones() <= distance_max)?)
}
