//! The packets that the queues refer to.

use super::hash_of;
use crate::swarm::Packet;

/// The slot of a packet in the lower bits, and the position of its length in `PacketTable::lengths` in the upper ones.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct PacketId(u32);

const SLOT_BITS: u32 = 28;

/// The number of lengths that an id can refer to. One more position stands for any other length.
const LENGTH_COUNT_MAX: usize = (1 << (u32::BITS - SLOT_BITS)) - 1;

impl PacketId {
    #[inline(always)]
    fn slot(self) -> usize {
        self.0 as usize % (1 << SLOT_BITS)
    }
}

/// Stores the copies of a packet once, if they are added within a short time. Reference counts would cost a cache miss
/// at each insertion and eviction, so unused packets are found by occasional garbage collections instead.
#[derive(Clone, Debug)]
pub(super) struct PacketTable {
    packets: Vec<Packet>,
    /// The first distinct lengths of packets. An eviction needs only the length, and so rarely reads the packet.
    lengths: Vec<u32>,
    /// By hash of a packet's number: the packet that was last added with that hash, with the upper 32 bits of the
    /// hash, which avoid reading a different packet.
    recent: Box<[(u32, PacketId); RECENT_COUNT]>,
    /// The slots that the last collection found unused.
    free: Vec<u32>,
    /// The number of slots at which a collection is due, once none is free.
    len_max: usize,
    /// By slot: whether the current collection has found a reference.
    marks: Vec<bool>,
}

const RECENT_BITS: u32 = 12;
const RECENT_COUNT: usize = 1 << RECENT_BITS;
const NONE: PacketId = PacketId(u32::MAX);

/// A collection leaves room for one new packet per this many references, which bounds its cost per packet.
const REFERENCES_PER_NEW_PACKET: usize = 32;
const LEN_MIN: usize = 1_024;

impl Default for PacketTable {
    fn default() -> Self {
        PacketTable {
            packets: Vec::new(),
            lengths: Vec::new(),
            recent: Box::new([(0, NONE); RECENT_COUNT]),
            free: Vec::new(),
            len_max: LEN_MIN,
            marks: Vec::new(),
        }
    }
}

impl PacketTable {
    #[inline(always)]
    pub(super) fn get(&self, id: PacketId) -> &Packet {
        &self.packets[id.slot()]
    }

    #[inline(always)]
    pub(super) fn bytes(&self, id: PacketId) -> u32 {
        self.lengths.get((id.0 >> SLOT_BITS) as usize).map_or_else(|| self.get(id).bytes(), |bytes| *bytes)
    }

    /// Returns the id of `packet`, and adds it unless it was added recently. Returns `None` if a collection is due.
    #[inline(always)]
    pub(super) fn add(&mut self, packet: &Packet) -> Option<PacketId> {
        let hash = (hash_of(packet) >> u32::BITS) as u32;
        let index = (hash >> (u32::BITS - RECENT_BITS)) as usize;
        let (known_hash, known) = self.recent[index];
        if known_hash != hash || self.packets.get(known.slot()) != Some(packet) {
            self.recent[index] = (hash, self.add_new(packet)?);
        }
        Some(self.recent[index].1)
    }

    fn add_new(&mut self, packet: &Packet) -> Option<PacketId> {
        let slot = self.free.pop().unwrap_or(self.packets.len() as u32);
        match self.packets.get_mut(slot as usize) {
            Some(free) => *free = *packet,
            None if slot as usize >= self.len_max => return None,
            None => {
                // Doubling would waste too much memory in a large swarm.
                if self.packets.len() == self.packets.capacity() {
                    self.packets.reserve_exact(self.len_max - self.packets.len());
                }
                self.packets.push(*packet);
            }
        }
        let length =
            self.lengths.iter().position(|bytes| *bytes == packet.bytes()).unwrap_or(self.lengths.len());
        if length == self.lengths.len() && length < LENGTH_COUNT_MAX {
            self.lengths.push(packet.bytes());
        }
        Some(PacketId((length as u32) << SLOT_BITS | slot))
    }

    /// Frees all packets except those in `references`, which come from `queue_count` queues.
    #[cold]
    pub(super) fn collect<'a>(
        &mut self,
        references: impl Iterator<Item = &'a [PacketId]>,
        queue_count: usize,
    ) {
        self.marks.clear();
        self.marks.resize(self.packets.len(), false);
        let (marks, mut reference_count) = (&mut self.marks[..], 0);
        for ids in references {
            ids.iter().for_each(|id| marks[id.slot()] = true);
            reference_count += ids.len();
        }
        let unused = (0..self.marks.len() as u32).rev().filter(|slot| !self.marks[*slot as usize]);
        self.free.extend(unused);
        self.recent.fill((0, NONE));
        let used_count = self.packets.len() - self.free.len();
        let room = (reference_count / REFERENCES_PER_NEW_PACKET).max(used_count / 4).max(queue_count / 4);
        self.len_max = (used_count + room.max(LEN_MIN)).min(NONE.slot());
    }

    #[cfg(test)]
    pub(super) fn slot_count(&self) -> usize {
        self.packets.len()
    }
}
