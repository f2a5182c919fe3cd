//! An implicit 4-ary heap of keys, with each group of four siblings on one cache line.
//!
//! It has half the depth of a binary heap, and a level costs one memory access. It is the fastest queue for up to a
//! hundred pending events. The bucket queue also uses heaps, for keys outside its buckets.

use std::hint::select_unpredictable;

use super::key::Key;

/// Four siblings on one cache line.
#[derive(Clone, Copy, Debug)]
#[repr(align(64))]
struct Family([Key; 4]);

/// The root's position. The three positions before it are unused, so that the children of the key at position `p` are
/// exactly the family `p − 2`, and the parent of family `f` is at `f + 2`.
const ROOT: usize = 3;

/// A min-priority queue of keys.
#[derive(Debug)]
pub struct Heap {
    /// Padded with [`Key::LAST`] to whole families, so that the minimum of a family is always a real key.
    families: Vec<Family>,
    len: usize,
}

impl Default for Heap {
    fn default() -> Self {
        Heap { families: vec![Family([Key::LAST; 4])], len: 0 }
    }
}

impl Heap {
    /// Reserves memory for a total of `pending_count` keys.
    pub fn reserve(&mut self, pending_count: usize) {
        let family_count = (pending_count + ROOT).div_ceil(4);
        self.families.reserve(family_count.saturating_sub(self.families.len()));
    }

    /// The pending keys, in no particular order.
    pub(super) fn keys(&self) -> impl Iterator<Item = Key> {
        self.families.iter().flat_map(|family| family.0).skip(ROOT).take(self.len)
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

    /// The smallest key, or [`Key::LAST`] if the heap is empty.
    #[inline]
    pub fn first(&self) -> Key {
        self.families[0].0[ROOT]
    }

    /// Adds `key`.
    #[inline]
    pub fn push(&mut self, key: Key) {
        let position = ROOT + self.len;
        if position / 4 == self.families.len() {
            self.families.push(Family([Key::LAST; 4]));
        }
        self.len += 1;
        self.sift_up(position, key);
    }

    /// Removes and returns the smallest key.
    #[inline]
    pub fn pop(&mut self) -> Option<Key> {
        if self.len == 0 {
            return None;
        }
        let first = self.first();
        self.len -= 1;
        let end = ROOT + self.len;
        let last = std::mem::replace(self.at_mut(end), Key::LAST);
        if end.is_multiple_of(4) {
            self.families.pop();
        }
        if self.len > 0 {
            let hole = self.sift_hole_down();
            self.sift_up(hole, last);
        }
        Some(first)
    }

    /// Moves all keys to the end of `keys`, in no particular order.
    pub fn drain_into(&mut self, keys: &mut Vec<Key>) {
        self.drain(|key| keys.push(key));
    }

    /// Removes all keys and passes them to `take`, in no particular order.
    pub(super) fn drain(&mut self, take: impl FnMut(Key)) {
        let all = self.families.iter().flat_map(|family| family.0);
        all.filter(|&key| key != Key::LAST).for_each(take);
        self.families.truncate(1);
        self.families[0] = Family([Key::LAST; 4]);
        self.len = 0;
    }

    /// Moves the hole at the root down to a leaf, and returns its position. The key that will fill it came from a leaf
    /// and belongs near one, so it is not compared on the way down.
    #[inline]
    fn sift_hole_down(&mut self) -> usize {
        let mut hole = ROOT;
        while let Some(family) = self.families.get(hole - 2) {
            // The first family holds only the root and has no parent, so it is never visited here.
            let (index, least) = min_of(family);
            *self.at_mut(hole) = least;
            hole = (hole - 2) * 4 + index;
        }
        hole
    }

    /// Inserts `key` at `position` and moves it up until its parent is not greater.
    #[inline]
    fn sift_up(&mut self, mut position: usize, key: Key) {
        while position > ROOT {
            let parent_position = position / 4 + 2;
            let parent = *self.at_mut(parent_position);
            if parent <= key {
                break;
            }
            *self.at_mut(position) = parent;
            position = parent_position;
        }
        *self.at_mut(position) = key;
    }

    #[inline]
    fn at_mut(&mut self, position: usize) -> &mut Key {
        &mut self.families[position / 4].0[position % 4]
    }
}

/// The smallest of four keys and its index. The code is branch-free, since these comparisons are unpredictable.
#[inline]
fn min_of(Family([a, b, c, d]): &Family) -> (usize, Key) {
    let left = select_unpredictable(b < a, (1, *b), (0, *a));
    let right = select_unpredictable(d < c, (3, *d), (2, *c));
    select_unpredictable(right.1 < left.1, right, left)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kernel::SimTime;

    fn scrambled_keys(count: u64) -> Vec<Key> {
        let scramble = |index: u64| SimTime::from_ns(index.wrapping_mul(0x9E37_79B9_7F4A_7C15) % 1_000);
        (0..count).map(|index| Key::new(scramble(index), index, 0)).collect()
    }

    #[test]
    fn the_heap_sorts_any_number_of_keys() {
        for count in 0..200 {
            let mut heap = Heap::default();
            let mut keys = scrambled_keys(count);
            keys.iter().for_each(|&key| heap.push(key));
            keys.sort_unstable();
            let popped: Vec<Key> = std::iter::from_fn(|| heap.pop()).collect();
            assert_eq!(popped, keys);
        }
    }

    #[test]
    fn draining_returns_every_key_and_leaves_a_usable_heap() {
        let mut heap = Heap::default();
        let mut keys = scrambled_keys(50);
        let mut drained = Vec::new();
        keys.iter().for_each(|&key| heap.push(key));
        heap.drain_into(&mut drained);
        drained.sort_unstable();
        keys.sort_unstable();
        heap.push(keys[7]);
        assert_eq!((drained, heap.pop(), heap.pop()), (keys.clone(), Some(keys[7]), None));
    }

    #[test]
    fn a_family_fills_one_cache_line() {
        assert_eq!((size_of::<Family>(), align_of::<Family>()), (64, 64));
    }
}
