//! A ladder queue with one rung, for large numbers of pending events.
//!
//! A key is appended, unsorted, to the bucket for its time, and a bucket is sorted when it reaches the front. That
//! takes two sequential passes, whereas a heap larger than the cache needs random accesses. The next events are in a
//! sorted array (`sorted`), so they are known in advance and their memory can be prefetched.
//!
//! A key that falls outside the buckets is inserted into `sorted` if it is due within the next few pops. Otherwise it
//! goes into a heap: `late` if its bucket has already been taken, `far` if its time is beyond the window. Entries are
//! always popped in key order, and the worst case is as fast as a heap.

use super::entry::Entry;
use super::entry_heap::EntryHeap;
use super::key::Key;
use super::rung::{Place, Rung};
use super::split::Splitter;
use super::width::{Shape, Watch};

/// `sorted` is refilled when it has fewer keys than this, so that this many events are known in advance.
pub const FORESIGHT: usize = 24;
/// A key that is due within this many pops is inserted into `sorted`, which is cheaper than a heap.
const NEAR: usize = 16;
/// Minimum number of keys in `late` for a merge into `sorted`.
const MERGED_MIN: usize = 32;
/// A merge moves all of `sorted`, so it is postponed until it costs at most this many moves per merged key.
const MOVES_PER_KEY_MAX: usize = 4;
/// Initial capacity of `sorted` and `buffer`.
const USUAL_SORTED_LEN: usize = 512;
const BUILT_FOR_MIN: usize = 1_024;

/// A min-priority queue of bare keys, or of keys with payloads.
///
/// Invariant: unless the queue is empty, the smallest key is the first of `sorted` or of `late`.
#[derive(Debug)]
pub struct BucketQueue<T: Entry = Key> {
    /// The next entries, sorted. Those before `sorted_head` have been popped.
    sorted: Vec<T>,
    sorted_head: usize,
    /// Whether the last pop took an entry of `sorted` that was not inserted after a refill.
    has_advanced: bool,
    /// Number of inserted keys by which `sorted_head` has moved back.
    stepped_back_count: usize,
    late: EntryHeap<T>,
    /// Scratch space for merges and rebuilds; empty otherwise.
    buffer: Vec<T>,
    rung: Rung<T>,
    far: EntryHeap<T>,
    splitter: Splitter<T>,
    len: usize,
    /// Number of keys when the shape of the rung was chosen.
    built_for: usize,
    watch: Watch,
}

impl<T: Entry> Default for BucketQueue<T> {
    fn default() -> Self {
        BucketQueue {
            sorted: Vec::with_capacity(USUAL_SORTED_LEN),
            sorted_head: 0,
            has_advanced: false,
            stepped_back_count: 0,
            late: EntryHeap::default(),
            buffer: Vec::with_capacity(USUAL_SORTED_LEN),
            rung: Rung::default(),
            far: EntryHeap::default(),
            splitter: Splitter::default(),
            len: 0,
            built_for: 0,
            watch: Watch::default(),
        }
    }
}

impl<T: Entry> BucketQueue<T> {
    /// Reserves memory for a total of `pending_count` keys.
    pub fn reserve(&mut self, pending_count: usize) {
        self.rung.reserve(pending_count);
        self.late.reserve(pending_count / 4);
        self.far.reserve(pending_count / 4);
    }

    /// Number of pending keys.
    #[inline]
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether no key is pending.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// The smallest key, or [`Key::LAST`] if the queue is empty.
    #[inline]
    pub fn first(&self) -> Key {
        self.sorted_first().min(self.late.first())
    }

    /// The entry that is due `distance` pops after the next, if it is known and no other key is inserted before it.
    /// Each entry is returned once for each distance.
    #[inline]
    pub fn foreseen(&self, distance: usize) -> Option<T> {
        if self.has_advanced { self.sorted.get(self.sorted_head + distance).copied() } else { None }
    }

    /// Adds `entry`.
    // Always inlined, and the functions called here get key and payload separately, so that an entry is written from
    // registers. A copy through memory would have to wait for all earlier writes (store forwarding).
    #[inline(always)]
    pub fn push(&mut self, entry: T) {
        if self.len >= self.built_for.saturating_mul(2).max(BUILT_FOR_MIN) {
            self.rebuild();
        }
        self.len += 1;
        match self.rung.place_of(entry.key()) {
            Place::Within if self.len > 1 => self.rung.push(entry),
            Place::Beyond if self.len > 1 => self.push_far(entry.key(), *entry.payload()),
            _ => match self.open_gap_in_sorted(entry.key()) {
                Some(index) => self.sorted[index] = entry,
                None => self.push_late(entry.key(), *entry.payload()),
            },
        }
    }

    /// Removes and returns the entry with the smallest key.
    #[inline(always)]
    pub fn pop(&mut self) -> Option<T> {
        if self.len == 0 {
            return None;
        }
        self.len -= 1;
        let is_in_sorted = self.sorted_first() < self.late.first();
        self.has_advanced = is_in_sorted && self.stepped_back_count == 0;
        let popped = if is_in_sorted {
            self.stepped_back_count = self.stepped_back_count.saturating_sub(1);
            self.sorted_head += 1;
            Some(self.sorted[self.sorted_head - 1])
        } else {
            self.pop_late()
        };
        if self.sorted.len() - self.sorted_head < FORESIGHT && self.has_more() {
            self.refill();
        }
        popped
    }

    /// The payloads of all pending entries, in no particular order.
    pub fn payloads(&self) -> impl Iterator<Item = &T::Payload> {
        let in_heaps = self.late.payloads().chain(self.far.payloads());
        self.sorted[self.sorted_head..].iter().chain(self.rung.iter()).map(T::payload).chain(in_heaps)
    }

    /// The keys of all pending entries, in no particular order.
    pub(super) fn keys(&self) -> impl Iterator<Item = Key> {
        let in_heaps = self.late.keys().chain(self.far.keys());
        self.sorted[self.sorted_head..].iter().chain(self.rung.iter()).map(T::key).chain(in_heaps)
    }

    #[inline]
    fn sorted_first(&self) -> Key {
        self.sorted.get(self.sorted_head).map_or(Key::LAST, T::key)
    }

    #[inline]
    fn has_more(&self) -> bool {
        !self.rung.is_empty() || !self.far.is_empty()
    }

    /// Opens a gap in `sorted` for a key that is due within the next few pops, and returns its index. The smaller keys
    /// move back one position, over an entry that has been popped. Returns `None` if the key is due later.
    #[inline(never)]
    fn open_gap_in_sorted(&mut self, key: Key) -> Option<usize> {
        let mut index = self.sorted_head.checked_sub(1)?;
        let is_near = self.sorted.get(self.sorted_head + NEAR).is_none_or(|entry| key < entry.key());
        if !is_near || self.len == 1 {
            return None;
        }
        self.sorted_head = index;
        self.stepped_back_count += 1;
        while let Some(next) = self.sorted.get(index + 1).filter(|next| next.key() < key) {
            self.sorted[index] = *next;
            index += 1;
        }
        Some(index)
    }

    /// Adds a key for a bucket that has been taken already. The first key of an empty queue is added here too, and the
    /// window then begins after it.
    #[inline(never)]
    fn push_late(&mut self, key: Key, payload: T::Payload) {
        if self.len == 1 {
            self.rung.begin_at(self.rung.number_of(key) + 1);
        }
        self.watch.on_late();
        self.late.push(key, payload);
    }

    /// Pops from `late`. A burst of keys there, as from a broadcast, is merged into `sorted`, where they are known in advance.
    #[inline(never)]
    fn pop_late(&mut self) -> Option<T> {
        let popped = self.late.pop();
        if self.late.len() >= MERGED_MIN.max((self.sorted.len() - self.sorted_head) / MOVES_PER_KEY_MAX) {
            self.merge_late();
            // While merges keep `sorted` filled, no refill runs, so check here whether the buckets are too wide.
            let is_crowded = self.sorted.len() > (self.len / 2).max(4 * USUAL_SORTED_LEN);
            if is_crowded && self.watch.is_shape_doubtful(self.len, self.sorted.len(), self.far.len()) {
                self.rebuild();
            }
        }
        popped
    }

    fn merge_late(&mut self) {
        self.late.drain_into(&mut self.buffer);
        if !self.buffer.is_sorted_by_key(T::key) {
            self.splitter.sort(&mut self.buffer);
        }
        self.sorted.drain(..self.sorted_head);
        (self.sorted_head, self.stepped_back_count) = (0, 0);
        let mut unmoved_count = self.sorted.len();
        self.sorted.extend_from_slice(&self.buffer);
        while let Some(entry) = self.buffer.pop() {
            while unmoved_count > 0 && self.sorted[unmoved_count - 1].key() > entry.key() {
                self.sorted[unmoved_count + self.buffer.len()] = self.sorted[unmoved_count - 1];
                unmoved_count -= 1;
            }
            self.sorted[unmoved_count + self.buffer.len()] = entry;
        }
    }

    #[inline(never)]
    fn push_far(&mut self, key: Key, payload: T::Payload) {
        self.far.push(key, payload);
    }

    #[inline(never)]
    fn refill(&mut self) {
        if self.watch.is_shape_doubtful(self.len, self.late.len(), self.far.len()) {
            self.rebuild();
        }
        self.fill_sorted();
    }

    /// Sorts buckets into `sorted` until it has enough keys.
    fn fill_sorted(&mut self) {
        self.sorted.copy_within(self.sorted_head.., 0);
        self.sorted.truncate(self.sorted.len() - self.sorted_head);
        self.sorted_head = 0;
        while self.sorted.len() < FORESIGHT && self.has_more() {
            self.take_bucket();
        }
    }

    fn take_bucket(&mut self) {
        let far_number = (!self.far.is_empty()).then(|| self.rung.number_of(self.far.first()));
        let number = self.rung.first_number().into_iter().chain(far_number).min();
        self.rung.begin_at(number.expect("the rung or the far heap has a key"));
        while !self.far.is_empty() && self.rung.place_of(self.far.first()) == Place::Within {
            self.far.pop().into_iter().for_each(|entry| self.rung.push(entry));
        }
        let start = self.sorted.len();
        self.rung.take_first(&mut self.sorted);
        self.splitter.sort(&mut self.sorted[start..]);
        self.watch.on_taken(self.sorted.len() - start);
    }

    /// Chooses a new shape of the rung and distributes all keys over it.
    #[cold]
    fn rebuild(&mut self) {
        let mut entries = std::mem::take(&mut self.buffer);
        entries.reserve_exact(self.len);
        entries.extend(self.sorted.drain(..).skip(self.sorted_head));
        (self.sorted_head, self.stepped_back_count) = (0, 0);
        self.late.drain_into(&mut entries);
        self.rung.drain_into(&mut entries);
        self.far.drain_into(&mut entries);
        assert!(entries.len() == self.len, "a rebuild must not change the number of keys");

        let shape_before = Shape { shift: self.rung.shift(), bucket_count: self.rung.bucket_count() };
        let shape = Shape::fitting(&mut entries, shape_before.shift);
        self.watch.on_judged(shape != shape_before);
        self.rung.reshape(shape.shift, shape.bucket_count);
        // The queue may double before the next rebuild, and some keys go to the heaps.
        self.reserve(2 * entries.len());
        self.built_for = entries.len();
        self.spread(&entries);
        // Shrink the buffer, which would otherwise hold memory for all keys until the end of the run.
        entries.clear();
        entries.shrink_to(USUAL_SORTED_LEN);
        self.buffer = entries;
        self.fill_sorted();
    }

    fn spread(&mut self, entries: &[T]) {
        let first = entries.iter().map(T::key).min().unwrap_or(Key::LAST);
        self.rung.begin_at(self.rung.number_of(first));
        for &entry in entries {
            match self.rung.place_of(entry.key()) {
                Place::Within => self.rung.push(entry),
                _ => self.far.push(entry.key(), *entry.payload()),
            }
        }
    }
}
