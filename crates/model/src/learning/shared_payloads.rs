//! Shared payloads: what messages carry, stored once for all messages with the same content.
//!
//! A message refers to its payload by an index in its tag. A slot is used again once no message refers to it, with the
//! memory that it has allocated.

use ceiling_core::internal::Pool;
use ceiling_outcome::Ranking;

use crate::swarm::Packet;

/// The payloads of all messages under way.
#[derive(Clone, Debug)]
pub(super) struct SharedPayloads<T> {
    table: Pool<Payload<T>>,
}

#[derive(Clone, Debug)]
struct Payload<T> {
    content: T,
    /// Messages and jobs that refer to it.
    reference_count: u32,
}

/// The answers under way.
#[derive(Clone, Debug, Default)]
pub(super) struct Answers {
    table: Pool<Ranking<Packet>>,
}

impl<T> Default for SharedPayloads<T> {
    fn default() -> Self {
        SharedPayloads { table: Pool::default() }
    }
}

impl<T> SharedPayloads<T> {
    /// A slot with one reference, to be filled in. A used one still has its old content, a new one what `make` returns.
    pub(super) fn allocate(&mut self, make: impl FnOnce() -> T) -> (u32, &mut T) {
        let index = self.table.reuse_or(|| Payload { content: make(), reference_count: 0 });
        let payload = &mut self.table[index as usize];
        payload.reference_count = 1;
        (index, &mut payload.content)
    }

    pub(super) fn get(&self, payload: u32) -> &T {
        &self.table[payload as usize].content
    }

    /// `count` more messages refer to it.
    pub(super) fn add_references(&mut self, payload: u32, count: u32) {
        self.table[payload as usize].reference_count += count;
    }

    /// A message that referred to it has been handled or lost. The slot is free after the last one.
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
    /// An empty answer to be filled in.
    pub(super) fn insert(&mut self, top_k: usize) -> (u32, &mut Ranking<Packet>) {
        let index = self.table.reuse_or(|| Ranking::with_room(top_k));
        (index, &mut self.table[index as usize])
    }

    pub(super) fn get(&self, answer: u32) -> &Ranking<Packet> {
        &self.table[answer as usize]
    }

    /// Length of all packets in it.
    pub(super) fn bytes(&self, answer: u32) -> u32 {
        self.get(answer).iter().map(|(_, packet)| packet.bytes()).sum()
    }

    pub(super) fn remove(&mut self, answer: u32) {
        self.table[answer as usize].clear();
        self.table.release(answer);
    }
}
