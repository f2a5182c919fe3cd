//! Fingerprints: a few bits of each packet in each memory, which are searched in place of the packets.
//!
//! The memories of a large swarm do not fit into any cache. A search reads 2 or 4 bytes for each packet here instead of 40,
//! and then only the packets that may be the ones it looks for.

use ceiling_core::kernel::prefetch_whole;
use ceiling_core::random::mixed;
use ceiling_outcome::{Outcome, Signature};
use multiversion::multiversion;

use crate::swarm::{AgentId, Packet};

/// By agent and slot. The slots of an agent are a ring buffer, filled as its memory is: first in, first out.
pub(super) struct Fingerprints {
    /// A hash of the packet's number.
    hashes: Vec<u16>,
    /// The lower half of its signature.
    halves: Vec<u32>,
    /// By agent, the slot that is filled next.
    next_slots: Vec<u32>,
    /// Packets that a memory holds.
    capacity: usize,
}

/// Slots that are compared without a branch, so that the compiler compares several at once.
const BLOCK: usize = 32;

impl Fingerprints {
    pub(super) fn new(agent_count: usize, capacity: usize) -> Self {
        let slot_count = agent_count * capacity;
        Fingerprints {
            hashes: vec![0; slot_count],
            halves: vec![0; slot_count],
            next_slots: vec![0; agent_count],
            capacity,
        }
    }

    /// `agent` keeps one more packet.
    pub(super) fn note(&mut self, agent: AgentId, packet: &Packet) {
        let next = &mut self.next_slots[agent.index()];
        let slot = agent.index() * self.capacity + *next as usize;
        (self.hashes[slot], self.halves[slot]) = (hash(packet.number()), packet.signature().bits() as u32);
        *next = if *next as usize + 1 == self.capacity { 0 } else { *next + 1 };
    }

    /// The places, counted from the oldest of the `count` packets of `agent`, at which one with this number may be.
    #[inline]
    pub(super) fn places_of(&self, agent: AgentId, count: usize, number: u64) -> impl Iterator<Item = usize> {
        let hashes = &self.hashes[agent.index() * self.capacity..][..count];
        self.places(agent, count, move |from| first_equal(hashes, from, hash(number)))
    }

    /// The same for packets whose signatures may differ from this one in at most `distance_max` bits.
    #[inline]
    pub(super) fn places_near(
        &self,
        agent: AgentId,
        count: usize,
        signature: Signature,
        distance_max: u32,
    ) -> impl Iterator<Item = usize> {
        let halves = &self.halves[agent.index() * self.capacity..][..count];
        self.places(agent, count, move |from| first_near(halves, from, signature.bits() as u32, distance_max))
    }

    /// Hints that a packet will be looked for and noted soon.
    pub(super) fn prefetch(&self, agent: AgentId) {
        let start = agent.index() * self.capacity;
        prefetch_whole(&self.hashes[start..][..self.capacity.min(8 * BLOCK)]);
        prefetch_whole(&self.halves[start + self.next_slots[agent.index()] as usize]);
    }

    /// The places of the slots that `first_from` finds one after the other.
    #[inline]
    fn places(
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
fn first_near(halves: &[u32], from: usize, half: u32, distance_max: u32) -> Option<usize> {
    Some(from + halves[from..].iter().position(|other| (other ^ half).count_ones() <= distance_max)?)
}
