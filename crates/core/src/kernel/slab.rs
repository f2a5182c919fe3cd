//! The payloads of pending events, each in a stable slot.
//!
//! Heaps then move only 16-byte keys.

use super::Pool;
use super::key::PENDING_COUNT_MAX;
use super::prefetch::prefetch_read;

/// Payloads by slot.
#[derive(Debug)]
pub struct Slab<E> {
    payloads: Pool<E>,
}

impl<E> Default for Slab<E> {
    fn default() -> Self {
        Slab { payloads: Pool::default() }
    }
}

impl<E: Copy> Slab<E> {
    /// Reserves memory for a total of `pending_count` payloads.
    pub fn reserve(&mut self, pending_count: usize) {
        self.payloads.reserve(pending_count);
    }

    /// Stores `payload` and returns its slot.
    ///
    /// # Panics
    /// If [`PENDING_COUNT_MAX`] payloads are stored already.
    #[inline(always)]
    pub fn insert(&mut self, payload: E) -> u32 {
        let slot = self.payloads.insert(payload);
        assert!((slot as usize) < PENDING_COUNT_MAX, "more than 16,777,215 events are pending at once");
        slot
    }

    /// Frees `slot` and returns its payload.
    #[inline]
    pub fn remove(&mut self, slot: u32) -> E {
        self.payloads.release(slot);
        self.payloads[slot as usize]
    }

    /// The payload in `slot`.
    #[inline]
    pub fn get(&self, slot: u32) -> &E {
        &self.payloads[slot as usize]
    }

    /// Prefetches the payload in `slot`.
    #[inline]
    pub fn prefetch(&self, slot: u32) {
        prefetch_read(&self.payloads[slot as usize]);
    }

    /// All stored payloads, by slot. It is slow and allocates, since it must find the free slots.
    pub fn iter(&self) -> impl Iterator<Item = &E> {
        self.payloads.in_use()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_freed_slot_is_reused_and_other_payloads_stay() {
        let mut slab = Slab::default();
        let slots = ['a', 'b', 'c', 'd'].map(|payload| slab.insert(payload));
        slab.remove(slots[1]);
        slab.remove(slots[2]);
        assert_eq!(slab.insert('e'), slots[2]);
        assert_eq!(slab.iter().collect::<String>(), "aed");
    }
}
