//! Unsorted lists of queue entries that share one pool of small chunks.
//!
//! Buckets fill and empty constantly; with a `Vec` each, a run would never stop allocating. The chunks of emptied
//! buckets are reused, the most recently freed first, since they are still in the cache.

use super::entry::Entry;
use super::key::Key;
use super::prefetch::prefetch_read;

const CHUNK_KEYS: usize = 8;
const LINE_BYTES: usize = 64;
const NO_CHUNK: u32 = u32::MAX;

#[derive(Clone, Copy, Debug)]
#[repr(align(128))]
struct Chunk<T>([T; CHUNK_KEYS]);

/// A list of keys in order of insertion. Its data is in a [`ChunkPool`].
#[derive(Clone, Copy, Debug)]
pub struct ChunkList {
    /// The last chunk. The others are full and linked from it, the latest first.
    head: u32,
    len: u32,
}

impl ChunkList {
    /// An empty list.
    pub const EMPTY: ChunkList = ChunkList { head: NO_CHUNK, len: 0 };

    /// Number of keys in the list.
    #[inline]
    pub fn len(&self) -> usize {
        self.len as usize
    }

    /// Whether the list has no key.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }
}

/// The chunks of all lists, and the free ones.
#[derive(Debug)]
pub struct ChunkPool<T = Key> {
    chunks: Vec<Chunk<T>>,
    /// For each chunk, the next chunk in its list or in the free list.
    next: Vec<u32>,
    free: u32,
}

impl<T> Default for ChunkPool<T> {
    fn default() -> Self {
        ChunkPool { chunks: Vec::new(), next: Vec::new(), free: NO_CHUNK }
    }
}

impl<T: Entry> ChunkPool<T> {
    /// Reserves memory for `key_count` keys in `list_count` lists.
    pub fn reserve(&mut self, key_count: usize, list_count: usize) {
        // Every list may have one partly filled chunk.
        let chunk_count = key_count / CHUNK_KEYS + list_count.min(key_count);
        self.chunks.reserve(chunk_count.saturating_sub(self.chunks.len()));
        self.next.reserve(chunk_count.saturating_sub(self.next.len()));
    }

    /// Adds `key` to the end of `list`.
    #[inline(always)]
    pub fn append(&mut self, list: &mut ChunkList, key: T) {
        let index = list.len() % CHUNK_KEYS;
        if index == 0 {
            list.head = self.take_chunk(list.head, *key.payload());
        }
        self.chunks[list.head as usize].0[index] = key;
        list.len += 1;
    }

    /// Moves the keys of `list` to the end of `keys`, in order of insertion. So keys that were inserted in order, such
    /// as a burst of simultaneous events, are already sorted.
    pub fn drain_into(&mut self, list: &mut ChunkList, keys: &mut Vec<T>) {
        let Some(Chunk(latest)) = self.chunks.get(list.head as usize) else { return };
        let start = keys.len();
        keys.resize(start + list.len(), latest[0]);
        let mut rest = &mut keys[start..];
        let mut chunk = list.head;
        while !rest.is_empty() {
            let chunk_len = (rest.len() - 1) % CHUNK_KEYS + 1;
            let (before, part) = rest.split_at_mut(rest.len() - chunk_len);
            part.copy_from_slice(&self.chunks[chunk as usize].0[..chunk_len]);
            rest = before;
            chunk = self.free_chunk(chunk);
        }
        *list = ChunkList::EMPTY;
    }

    /// The keys of `list`, in no particular order.
    pub fn iter(&self, list: &ChunkList) -> impl Iterator<Item = &T> {
        let linked = |chunk: &u32| Some(self.next[*chunk as usize]);
        let chunks = std::iter::successors((!list.is_empty()).then_some(list.head), linked);
        let chunk_count = list.len().div_ceil(CHUNK_KEYS);
        // The unused part of the last chunk comes first.
        let keys = chunks.take(chunk_count).flat_map(|chunk| self.chunks[chunk as usize].0.iter().rev());
        keys.skip(chunk_count * CHUNK_KEYS - list.len())
    }

    /// Prefetches the keys of `list` into the cache.
    #[inline]
    pub fn prefetch(&self, list: &ChunkList) {
        let mut chunk = list.head;
        while let Some(Chunk(keys)) = self.chunks.get(chunk as usize) {
            keys.iter().step_by((LINE_BYTES / size_of::<T>()).max(1)).for_each(prefetch_read);
            chunk = self.next[chunk as usize];
        }
    }

    /// Takes a free chunk or allocates a new one, and links it to `linked`.
    #[inline]
    fn take_chunk(&mut self, linked: u32, payload: T::Payload) -> u32 {
        if self.free == NO_CHUNK {
            return self.add_chunk(linked, payload);
        }
        let taken = self.free;
        self.free = std::mem::replace(&mut self.next[taken as usize], linked);
        taken
    }

    #[cold]
    fn add_chunk(&mut self, linked: u32, payload: T::Payload) -> u32 {
        self.chunks.push(Chunk([T::new(Key::LAST, payload); CHUNK_KEYS]));
        self.next.push(linked);
        (self.chunks.len() - 1) as u32
    }

    /// Frees `chunk` and returns the next chunk of its list.
    #[inline]
    fn free_chunk(&mut self, chunk: u32) -> u32 {
        let linked = std::mem::replace(&mut self.next[chunk as usize], self.free);
        self.free = chunk;
        linked
    }
}
