//! A heap of keys, with the payloads of their events in a slab.

use std::fmt;

use super::entry::Entry;
use super::heap::Heap;
use super::key::Key;
use super::slab::Slab;

/// A min-priority queue of entries.
pub struct EntryHeap<T: Entry> {
    keys: Heap,
    payloads: Slab<T::Payload>,
}

impl<T: Entry> Default for EntryHeap<T> {
    fn default() -> Self {
        EntryHeap { keys: Heap::default(), payloads: Slab::default() }
    }
}

impl<T: Entry> fmt::Debug for EntryHeap<T> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("EntryHeap").field("keys", &self.keys).finish_non_exhaustive()
    }
}

impl<T: Entry> EntryHeap<T> {
    /// Reserves memory for a total of `pending_count` entries.
    pub fn reserve(&mut self, pending_count: usize) {
        self.keys.reserve(pending_count);
        self.payloads.reserve(pending_count);
    }

    /// Number of pending entries.
    #[inline]
    pub fn len(&self) -> usize {
        self.keys.len()
    }

    /// Whether no entry is pending.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    /// The smallest key, or [`Key::LAST`] if the heap is empty.
    #[inline]
    pub fn first(&self) -> Key {
        self.keys.first()
    }

    /// Adds an entry.
    #[inline]
    pub fn push(&mut self, key: Key, payload: T::Payload) {
        let key = T::lay_down(key, payload, &mut self.payloads);
        self.keys.push(key);
    }

    /// Removes and returns the entry with the smallest key.
    #[inline]
    pub fn pop(&mut self) -> Option<T> {
        let key = self.keys.pop()?;
        Some(T::take_up(key, &mut self.payloads))
    }

    /// Moves all entries to the end of `entries`, in no particular order.
    pub fn drain_into(&mut self, entries: &mut Vec<T>) {
        self.keys.drain(|key| entries.push(T::take_up(key, &mut self.payloads)));
    }

    /// The keys of all entries, in no particular order.
    pub(super) fn keys(&self) -> impl Iterator<Item = Key> {
        self.keys.keys()
    }

    /// The payloads of all entries, in no particular order.
    pub fn payloads(&self) -> impl Iterator<Item = &T::Payload> {
        self.payloads.iter()
    }
}
