//! Queue elements: a key with the payload of its event, or a bare key.
//!
//! Buckets store a payload next to its key, so that the next events are contiguous in memory. A heap moves each key
//! many times, so it stores the payloads in a slab.

use super::key::Key;
use super::slab::Slab;

/// An element of a queue.
pub trait Entry: Copy {
    /// The data stored with the key.
    type Payload: Copy;

    /// Creates an entry from a key and its payload.
    fn new(key: Key, payload: Self::Payload) -> Self;

    /// The sort key.
    fn key(&self) -> Key;

    /// The data stored with the key.
    fn payload(&self) -> &Self::Payload;

    /// Stores the payload, if there is one, in `slab`. Returns the key with the payload's slot.
    fn lay_down(key: Key, payload: Self::Payload, slab: &mut Slab<Self::Payload>) -> Key;

    /// Removes the payload from the slab and returns the whole entry.
    fn take_up(key: Key, slab: &mut Slab<Self::Payload>) -> Self;
}

/// An event with its key.
#[derive(Clone, Copy, Debug)]
pub struct Scheduled<E> {
    key: Key,
    event: E,
}

impl<E: Copy> Entry for Scheduled<E> {
    type Payload = E;

    #[inline(always)]
    fn new(key: Key, event: E) -> Self {
        Scheduled { key, event }
    }

    #[inline]
    fn key(&self) -> Key {
        self.key
    }

    #[inline]
    fn payload(&self) -> &E {
        &self.event
    }

    #[inline]
    fn lay_down(key: Key, event: E, slab: &mut Slab<E>) -> Key {
        key.with_slot(slab.insert(event))
    }

    #[inline]
    fn take_up(key: Key, slab: &mut Slab<E>) -> Self {
        Scheduled { key, event: slab.remove(key.slot()) }
    }
}

/// A key without a payload. The caller may use its slot field freely.
impl Entry for Key {
    type Payload = ();

    #[inline(always)]
    fn new(key: Key, _event: ()) -> Self {
        key
    }

    #[inline]
    fn key(&self) -> Key {
        *self
    }

    #[inline]
    fn payload(&self) -> &() {
        &()
    }

    #[inline]
    fn lay_down(key: Key, _event: (), _slab: &mut Slab<()>) -> Key {
        key
    }

    #[inline]
    fn take_up(key: Key, _slab: &mut Slab<()>) -> Self {
        key
    }
}
