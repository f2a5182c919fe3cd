//! A deterministic hash map from 64-bit keys to vector indices, with linear probing.
//!
//! The standard hash map is banned in this project because its order is random, and an ordered map allocates on
//! insertion. This map is never iterated.

use crate::hash::keyed_hash;

/// A map from 64-bit keys to indices below 2³² − 1.
#[derive(Clone, Debug, Default)]
pub(super) struct Slots {
    /// The length is zero or a power of two. At most half of the slots are occupied.
    slots: Vec<Slot>,
    count: usize,
}

#[derive(Clone, Copy, Debug)]
struct Slot {
    key: u64,
    /// `EMPTY` in a free slot.
    value: u32,
}

const EMPTY: u32 = u32::MAX;
const SLOT_COUNT_MIN: usize = 16;
/// Keys come from untrusted packets and could be chosen to collide. Hashing them makes that harder, but not impossible.
const HASH_SEED: u64 = 0x736c_6f74_7321_2121;

impl Slots {
    #[inline]
    pub(super) fn get(&self, key: u64) -> Option<u32> {
        let value = self.slots.get(self.slot_of(key)?)?.value;
        (value != EMPTY).then_some(value)
    }

    /// Inserts or replaces the value of `key`.
    pub(super) fn set(&mut self, key: u64, value: u32) {
        assert!(value != EMPTY, "u32::MAX is reserved for empty slots");
        if (self.count + 1) * 2 > self.slots.len() {
            self.grow();
        }
        let index = self.slot_of(key).expect("there are slots");
        self.count += usize::from(self.slots[index].value == EMPTY);
        self.slots[index] = Slot { key, value };
    }

    /// Removes `key`, and shifts later entries back so that no probe sequence has a gap.
    pub(super) fn remove(&mut self, key: u64) {
        let Some(mut gap) = self.slot_of(key).filter(|index| self.slots[*index].value != EMPTY) else {
            return;
        };
        let mask = self.slots.len() - 1;
        let mut index = gap;
        loop {
            index = (index + 1) & mask;
            let slot = self.slots[index];
            if slot.value == EMPTY {
                break;
            }
            // An entry may move back if the gap lies between its home slot and its current slot.
            let home = self.home(slot.key);
            if index.wrapping_sub(home) & mask >= index.wrapping_sub(gap) & mask {
                self.slots[gap] = slot;
                gap = index;
            }
        }
        self.slots[gap].value = EMPTY;
        self.count -= 1;
    }

    /// The slot that holds `key`, or the empty slot where it belongs. `None` if no slots are allocated.
    #[inline]
    fn slot_of(&self, key: u64) -> Option<usize> {
        let mask = self.slots.len().checked_sub(1)?;
        let mut index = self.home(key);
        while self.slots[index].value != EMPTY && self.slots[index].key != key {
            index = (index + 1) & mask;
        }
        Some(index)
    }

    /// The slot at which the search for `key` begins.
    #[inline]
    fn home(&self, key: u64) -> usize {
        keyed_hash(HASH_SEED, key) as usize & (self.slots.len() - 1)
    }

    fn grow(&mut self) {
        let count = (self.slots.len() * 2).max(SLOT_COUNT_MIN);
        let emptied = vec![Slot { key: 0, value: EMPTY }; count];
        for slot in std::mem::replace(&mut self.slots, emptied) {
            if slot.value != EMPTY {
                let index = self.slot_of(slot.key).expect("there are slots");
                self.slots[index] = slot;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_map_behaves_like_an_ordered_map(steps in prop::collection::vec((0_u64..40, prop::option::of(0_u32..9)), 0..300)) {
            let mut slots = Slots::default();
            let mut reference = BTreeMap::new();
            for (key, value) in steps {
                if let Some(value) = value {
                    slots.set(key, value);
                    reference.insert(key, value);
                } else {
                    slots.remove(key);
                    reference.remove(&key);
                }
                for key in 0..40 {
                    prop_assert_eq!(slots.get(key), reference.get(&key).copied());
                }
            }
        }
    }
}
