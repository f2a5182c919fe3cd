//! Reference-counted message payloads, stored once for all messages with the same content.
//!
//! A message's tag holds the index of its payload. Once no message refers to a slot, the slot and its allocation are
//! reused.

use ceiling_core::kernel::Pool;
use ceiling_outcome::Ranking;

use crate::swarm::{Fabric, Packet, Ports, TaskId};

/// The payloads of all messages in flight.
#[derive(Clone, Debug)]
pub(super) struct SharedPayloads<T> {
    table: Pool<Payload<T>>,
}

#[derive(Clone, Debug)]
struct Payload<T> {
    content: T,
    /// The number of messages and jobs that refer to the payload.
    reference_count: u32,
}

/// The answers in flight.
#[derive(Clone, Debug, Default)]
pub(super) struct Answers {
    table: Pool<Ranking<Packet>>,
    /// The empty ranking that the next search fills.
    blank: Ranking<Packet>,
}

impl<T> Default for SharedPayloads<T> {
    fn default() -> Self {
        SharedPayloads { table: Pool::default() }
    }
}

impl<T> SharedPayloads<T> {
    /// Allocates a slot with one reference, for the caller to fill. A reused slot still has its old content, and a new
    /// one has the result of `make`.
    pub(super) fn allocate(&mut self, make: impl FnOnce() -> T) -> (u32, &mut T) {
        let index = self.table.reuse_or(|| Payload { content: make(), reference_count: 0 });
        let payload = &mut self.table[index as usize];
        payload.reference_count = 1;
        (index, &mut payload.content)
    }

    #[inline]
    pub(super) fn get(&self, payload: u32) -> &T {
        &self.table[payload as usize].content
    }

    #[inline]
    pub(super) fn add_references(&mut self, payload: u32, count: u32) {
        self.table[payload as usize].reference_count += count;
    }

    /// Drops the reference of a message that was handled or lost, and frees the slot if it was the last.
    #[inline]
    pub(super) fn release(&mut self, payload: u32) {
        let reference_count = &mut self.table[payload as usize].reference_count;
        assert!(*reference_count > 0, "a payload is released once by each message that refers to it");
        *reference_count -= 1;
        if *reference_count == 0 {
            self.table.release(payload);
        }
    }
}

impl<T: Copy> SharedPayloads<T> {
    /// Stores a payload with one reference, and returns its index.
    pub(super) fn insert(&mut self, content: T) -> u32 {
        let (index, slot) = self.allocate(|| content);
        *slot = content;
        index
    }
}

impl Answers {
    /// Stores the answer that `search` fills, and returns its index. Returns `None` if the search finds nothing.
    #[inline(always)]
    pub(super) fn insert(&mut self, top_k: usize, search: impl FnOnce(&mut Ranking<Packet>)) -> Option<u32> {
        search(&mut self.blank);
        if self.blank.is_empty() {
            return None;
        }
        let index = self.table.reuse_or(|| Ranking::with_room(top_k));
        std::mem::swap(&mut self.table[index as usize], &mut self.blank);
        Some(index)
    }

    /// Offers the outcomes of an answer for `task`, and removes the answer.
    #[inline(always)]
    pub(super) fn offer<P: Ports>(&mut self, answer: Option<u32>, task: TaskId, fabric: &mut Fabric<P>) {
        if let Some(answer) = answer {
            fabric.offer_all(task, &self.table[answer as usize]);
            self.remove(answer);
        }
    }

    /// The total size of an answer's packets, in bytes.
    #[inline]
    pub(super) fn bytes(&self, answer: u32) -> u32 {
        self.table[answer as usize].iter().map(|(_, packet)| packet.bytes()).sum()
    }

    #[inline]
    pub(super) fn remove(&mut self, answer: u32) {
        self.table[answer as usize].clear();
        self.table.release(answer);
    }
}
