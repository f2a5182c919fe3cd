//! The event queue: a heap or a bucket queue, depending on the number of pending events.

use super::SimTime;
use super::buckets::BucketQueue;
use super::entry::Entry;
use super::entry_heap::EntryHeap;
use super::key::Key;

/// Up to this many pending events the heap is faster: in the PHOLD benchmark it is 12 % faster at 64, 6 % slower at
/// 128, and 40 % slower at 500.
pub const HEAP_LEN_MAX: usize = 96;

/// The kind of queue. The order of events is the same with each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum QueueKind {
    /// Uses the heap until there are more than [`HEAP_LEN_MAX`] pending events, then switches permanently to the bucket
    /// queue.
    #[default]
    Auto,
    /// Always the heap.
    Heap,
    /// Always the bucket queue.
    Buckets,
}

/// A min-priority queue of entries.
#[derive(Debug)]
pub(super) enum Queue<T: Entry> {
    Heap { heap: EntryHeap<T>, len_max: usize, reserved_count: usize },
    Buckets(Box<BucketQueue<T>>),
}

impl<T: Entry> Queue<T> {
    pub(super) fn with_kind(kind: QueueKind) -> Self {
        let len_max = match kind {
            QueueKind::Buckets => return Queue::Buckets(Box::default()),
            QueueKind::Auto => HEAP_LEN_MAX,
            QueueKind::Heap => usize::MAX,
        };
        Queue::Heap { heap: EntryHeap::default(), len_max, reserved_count: 0 }
    }

    pub(super) fn reserve(&mut self, pending_count: usize) {
        match self {
            Queue::Heap { heap, len_max, reserved_count } => {
                *reserved_count = pending_count;
                heap.reserve(pending_count.min(*len_max));
            }
            Queue::Buckets(buckets) => buckets.reserve(pending_count),
        }
    }

    #[inline]
    pub(super) fn len(&self) -> usize {
        match self {
            Queue::Heap { heap, .. } => heap.len(),
            Queue::Buckets(buckets) => buckets.len(),
        }
    }

    #[inline]
    pub(super) fn first(&self) -> Key {
        match self {
            Queue::Heap { heap, .. } => heap.first(),
            Queue::Buckets(buckets) => buckets.first(),
        }
    }

    /// Whether an entry is due at `now`. No entry may be due earlier.
    #[inline(always)]
    pub(super) fn is_due(&self, now: SimTime) -> bool {
        self.first().at() == now && self.len() > 0
    }

    /// The entry that is due `distance` pops after the next, if it is known.
    #[inline]
    pub(super) fn foreseen(&self, distance: usize) -> Option<T> {
        match self {
            Queue::Heap { .. } => None,
            Queue::Buckets(buckets) => buckets.foreseen(distance),
        }
    }

    #[inline(always)]
    pub(super) fn push(&mut self, entry: T) {
        match self {
            Queue::Heap { heap, len_max, .. } => {
                heap.push(entry.key(), *entry.payload());
                if heap.len() > *len_max {
                    self.move_to_buckets();
                }
            }
            Queue::Buckets(buckets) => buckets.push(entry),
        }
    }

    #[inline(always)]
    pub(super) fn pop(&mut self) -> Option<T> {
        match self {
            Queue::Heap { heap, .. } => heap.pop(),
            Queue::Buckets(buckets) => buckets.pop(),
        }
    }

    /// The payloads of all pending entries, in no particular order.
    pub(super) fn payloads(&self) -> impl Iterator<Item = &T::Payload> {
        let (heap, buckets) = match self {
            Queue::Heap { heap, .. } => (Some(heap), None),
            Queue::Buckets(buckets) => (None, Some(buckets)),
        };
        let in_heap = heap.into_iter().flat_map(EntryHeap::payloads);
        in_heap.chain(buckets.into_iter().flat_map(|buckets| buckets.payloads()))
    }

    /// The largest key that is due before `limit`.
    pub(super) fn last_before(&self, limit: SimTime) -> Option<Key> {
        let is_before = |key: &Key| key.at() < limit;
        match self {
            Queue::Heap { heap, .. } => heap.keys().filter(is_before).max(),
            Queue::Buckets(buckets) => buckets.keys().filter(is_before).max(),
        }
    }

    #[cold]
    fn move_to_buckets(&mut self) {
        let Queue::Heap { heap, reserved_count, .. } = self else { return };
        let mut entries = Vec::with_capacity(heap.len());
        heap.drain_into(&mut entries);
        let mut buckets = Box::<BucketQueue<T>>::default();
        buckets.reserve(*reserved_count);
        entries.into_iter().for_each(|entry| buckets.push(entry));
        *self = Queue::Buckets(buckets);
    }
}
