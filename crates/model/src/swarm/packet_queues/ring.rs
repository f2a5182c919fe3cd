//! A ring buffer of references to packets, with a fingerprint of each packet for searches.

use std::ops::Range;

use ceiling_core::kernel::{SimTime, prefetch_read, prefetch_whole};
use wide::i16x8;

use super::hash_of;
use super::table::PacketId;
use crate::swarm::Packet;

/// The packets of one queue. A search reads 2 or 4 bytes per packet, and then only the packets that may match.
#[derive(Clone, Debug, Default)]
#[repr(align(32))]
pub(super) struct Ring {
    blocks: Box<[Block]>,
    len: u32,
    /// The slot that is written next. If the ring is full, that slot has the oldest packet.
    next: u32,
    /// No packet in the ring was emitted later than this.
    latest: SimTime,
}

/// The number of slots that are compared at once.
pub(super) const BLOCK_LEN: usize = 32;

#[derive(Clone, Copy, Debug, Default)]
#[repr(C, align(64))]
pub(super) struct Block {
    /// A hash of each packet's number.
    hashes: [i16; BLOCK_LEN],
    /// The fingerprint of each packet's problem.
    pub(super) fingerprints: [u32; BLOCK_LEN],
    pub(super) ids: [PacketId; BLOCK_LEN],
}

impl Ring {
    pub(super) fn len(&self) -> usize {
        self.len as usize
    }

    pub(super) fn is_empty(&self) -> bool {
        self.len == 0
    }

    #[inline(always)]
    pub(super) fn id(&self, slot: usize) -> PacketId {
        self.blocks[slot / BLOCK_LEN].ids[slot % BLOCK_LEN]
    }

    /// Replaces the packet in `slot` with one that has the same number and signature.
    pub(super) fn set_id(&mut self, slot: usize, id: PacketId) {
        self.blocks[slot / BLOCK_LEN].ids[slot % BLOCK_LEN] = id;
    }

    /// All packets, oldest first.
    pub(super) fn ids(&self) -> impl Iterator<Item = PacketId> {
        (self.next..self.len).chain(0..self.next).map(|slot| self.id(slot as usize))
    }

    /// Adds a packet. If the ring has `capacity` packets, returns the oldest, which it evicts.
    #[inline(always)]
    pub(super) fn push(
        &mut self,
        id: PacketId,
        packet: &Packet,
        fingerprint: u32,
        capacity: u32,
    ) -> Option<PacketId> {
        let slot = self.next as usize;
        if slot == self.blocks.len() * BLOCK_LEN {
            self.grow(capacity);
        }
        let (block, index) = (&mut self.blocks[slot / BLOCK_LEN], slot % BLOCK_LEN);
        (block.hashes[index], block.fingerprints[index]) = (hash(packet), fingerprint);
        let evicted = Some(std::mem::replace(&mut block.ids[index], id)).filter(|_| self.len == capacity);
        self.len += u32::from(self.len < capacity);
        self.next = if self.next + 1 == capacity { 0 } else { self.next + 1 };
        self.latest = self.latest.max(packet.emitted_at());
        evicted
    }

    /// The slot of a copy of `packet`. `is_copy` checks the packets whose fingerprint matches.
    #[inline(always)]
    pub(super) fn find(&self, packet: &Packet, is_copy: impl Fn(PacketId) -> bool) -> Option<usize> {
        if packet.emitted_at() > self.latest || self.is_empty() {
            return None;
        }
        // Copies tend to arrive close together, so the search begins with the newest block.
        let newest = self.next.checked_sub(1).unwrap_or(self.len - 1) as usize / BLOCK_LEN;
        let (hash, used_count) = (hash(packet), (self.len as usize).div_ceil(BLOCK_LEN));
        let mut index = newest;
        for _ in 0..used_count {
            let block = &self.blocks[index];
            let mut equal = equal_slots(&block.hashes, hash);
            while equal != 0 {
                let slot = index * BLOCK_LEN + equal.trailing_zeros() as usize;
                if slot < self.len as usize && is_copy(block.ids[slot % BLOCK_LEN]) {
                    return Some(slot);
                }
                equal &= equal - 1;
            }
            index = index.checked_sub(1).unwrap_or(used_count - 1);
        }
        None
    }

    /// The blocks that have packets, and a bit mask of the used slots in the last of them.
    #[inline(always)]
    pub(super) fn used_blocks(&self) -> (&[Block], u32) {
        (&self.blocks[..self.len().div_ceil(BLOCK_LEN)], u32::MAX >> (self.len().wrapping_neg() % BLOCK_LEN))
    }

    /// The number of packets before the oldest that `is_wanted`. The `known_count` oldest are not tested.
    pub(super) fn count_until(&self, known_count: u32, is_wanted: impl Fn(PacketId) -> bool) -> u32 {
        let slot = |age: u32| (self.next as usize + age as usize) % self.len();
        (known_count..self.len).find(|age| is_wanted(self.id(slot(*age)))).unwrap_or(self.len)
    }

    /// The indices of the blocks with all packets except the `skipped_count` oldest. No block occurs twice.
    #[inline(always)]
    pub(super) fn blocks_after(&self, skipped_count: u32) -> [Range<usize>; 2] {
        let (first, next) = (self.next as usize + skipped_count as usize, self.next as usize);
        let newest_end = next.div_ceil(BLOCK_LEN);
        match first.checked_sub(self.len()) {
            Some(wrapped) => [wrapped / BLOCK_LEN..newest_end, 0..0],
            None => [0..newest_end, (first / BLOCK_LEN).max(newest_end)..self.len().div_ceil(BLOCK_LEN)],
        }
    }

    /// All packets, in no particular order.
    pub(super) fn id_blocks(&self) -> impl Iterator<Item = &[PacketId]> {
        let starts = (0..self.len()).step_by(BLOCK_LEN);
        starts.zip(&self.blocks).map(|(start, block)| &block.ids[..BLOCK_LEN.min(self.len() - start)])
    }

    /// Hints that a packet will be added soon.
    #[inline(always)]
    pub(super) fn prefetch_end(&self) {
        if let Some(block) = self.blocks.get(self.next as usize / BLOCK_LEN) {
            let index = self.next as usize % BLOCK_LEN;
            prefetch_read(&block.ids[index]);
            prefetch_read(&block.fingerprints[index]);
            prefetch_read(&block.hashes);
        }
    }

    /// Hints that the ring will be searched for a copy of an older packet soon.
    #[inline]
    pub(super) fn prefetch_hashes(&self) {
        for block in self.blocks.iter().take(PREFETCHED_BLOCK_COUNT) {
            prefetch_read(&block.hashes);
        }
    }

    /// Hints that the ring will be searched for similar packets soon.
    #[inline]
    pub(super) fn prefetch_signatures(&self) {
        for block in self.blocks.iter().take(PREFETCHED_BLOCK_COUNT) {
            prefetch_read(&block.fingerprints[0]);
            prefetch_read(&block.fingerprints[BLOCK_LEN / 2]);
        }
        // In a short ring, such as a bucket, most blocks have a similar packet.
        if let blocks @ ([_] | [_, _]) = &self.blocks[..] {
            blocks.iter().for_each(|block| prefetch_whole(&block.ids));
        }
    }

    #[cold]
    fn grow(&mut self, capacity: u32) {
        let count = (2 * self.blocks.len()).clamp(1, (capacity as usize).div_ceil(BLOCK_LEN));
        let mut blocks = Vec::with_capacity(count);
        blocks.extend_from_slice(&self.blocks);
        blocks.resize(count, Block::default());
        self.blocks = blocks.into();
    }
}

const PREFETCHED_BLOCK_COUNT: usize = 8;

#[inline(always)]
fn hash(packet: &Packet) -> i16 {
    (hash_of(packet) >> 48) as i16
}

/// A bit mask of the slots that have this hash.
#[inline(always)]
fn equal_slots(hashes: &[i16; BLOCK_LEN], hash: i16) -> u32 {
    let (parts, _) = hashes.as_chunks::<8>();
    let [a, b, c, d] = [0, 1, 2, 3].map(|part| i16x8::from(parts[part]).simd_eq(i16x8::splat(hash)));
    if (a | b | c | d).none() {
        return 0;
    }
    a.to_bitmask() | b.to_bitmask() << 8 | c.to_bitmask() << 16 | d.to_bitmask() << 24
}
