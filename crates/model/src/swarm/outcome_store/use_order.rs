//! The outcomes of a store, in the order of their last use.
//!
//! Uses are far more frequent than evictions. So a use only notes its time, and an eviction restores the order.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::swarm::Packet;

/// Outcomes in numbered slots. A new outcome takes the slot of the one that it evicts.
#[derive(Clone, Debug, Default)]
pub(super) struct UseOrder {
    packets: Vec<Packet>,
    /// By slot: the number of its last use.
    last_uses: Vec<u64>,
    /// Each slot, after the number of one of its uses.
    queue: BinaryHeap<Reverse<(u64, u32)>>,
    use_count: u64,
}

impl UseOrder {
    pub(super) fn len(&self) -> usize {
        self.packets.len()
    }

    /// Adds an outcome, and returns its slot. With `capacity` outcomes, also returns the least recently used, which it evicts.
    pub(super) fn add(&mut self, packet: Packet, capacity: usize) -> (u32, Option<Packet>) {
        let oldest = if self.len() >= capacity { self.take_oldest() } else { None };
        let evicted = oldest.map(|slot| std::mem::replace(&mut self.packets[slot as usize], packet));
        let slot = oldest.unwrap_or_else(|| {
            self.packets.push(packet);
            self.last_uses.push(0);
            self.packets.len() as u32 - 1
        });
        self.touch(slot);
        self.queue.push(Reverse((self.use_count, slot)));
        (slot, evicted)
    }

    /// Marks a slot as the most recently used.
    #[inline]
    pub(super) fn touch(&mut self, slot: u32) {
        self.use_count += 1;
        self.last_uses[slot as usize] = self.use_count;
    }

    fn take_oldest(&mut self) -> Option<u32> {
        loop {
            let Reverse((queued_use, slot)) = self.queue.pop()?;
            match self.last_uses[slot as usize] {
                last_use if last_use == queued_use => return Some(slot),
                last_use => self.queue.push(Reverse((last_use, slot))),
            }
        }
    }
}
