//! A deterministic hash map from 64-bit keys to 32-bit values.
//!
//! The standard hash map is randomly seeded and therefore banned in this project, and an ordered map is slower. This
//! table uses linear probing at a load factor of at most one half. A removal closes its gap, so a search ends at the
//! first empty slot. The table cannot be iterated, so the order of its slots cannot affect results.
//!
//! Measured on 1,000 to 3 million keys (sequential, random, and packed edges of a star, a ring, a grid and a complete
//! graph):
//! - A hash with one multiplication needs 1 probe for most of these patterns and 3.5 for some. With two
//!   multiplications, it needs 1.3 to 1.6 for all of them.
//! - A load factor of three quarters triples the cost of searching for a missing key.
//! - Separate arrays for keys and values are as fast as one array of pairs, take three quarters of the memory, and grow
//!   twice as fast.

/// Marks an empty slot.
const EMPTY: u64 = u64::MAX;

/// Minimum number of slots. An empty table takes 96 bytes.
const SLOT_COUNT_MIN: usize = 8;

/// A map from `u64` keys to `u32` values.
#[derive(Clone, Debug)]
pub struct NumberTable {
    /// The keys by slot, or `EMPTY`. The number of slots is a power of two.
    keys: Vec<u64>,
    /// The values by slot.
    values: Vec<u32>,
    len: usize,
}

impl Default for NumberTable {
    fn default() -> Self {
        NumberTable::with_room(0)
    }
}

impl NumberTable {
    /// An empty table with capacity for `count` keys.
    pub fn with_room(count: usize) -> Self {
        let slot_count = (count * 2).next_power_of_two().max(SLOT_COUNT_MIN);
        NumberTable { keys: vec![EMPTY; slot_count], values: vec![0; slot_count], len: 0 }
    }

    /// Number of keys.
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether the table is empty.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// The value of `key`.
    ///
    /// # Panics
    /// Like all methods that take a key, this panics if `key` is `u64::MAX`, which marks empty slots.
    #[inline]
    pub fn get(&self, key: u64) -> Option<u32> {
        let slot = self.slot_of(key);
        (self.keys[slot] == key).then(|| self.values[slot])
    }

    /// Sets the value of `key`.
    #[inline]
    pub fn insert(&mut self, key: u64, value: u32) {
        let slot = self.slot_of(key);
        if self.keys[slot] == key {
            self.values[slot] = value;
        } else {
            self.fill(slot, key, value);
        }
    }

    /// Returns the value of `key`, inserting `value()` first if the key is missing.
    #[inline]
    pub fn get_or_insert_with(&mut self, key: u64, value: impl FnOnce() -> u32) -> u32 {
        let slot = self.slot_of(key);
        if self.keys[slot] == key {
            return self.values[slot];
        }
        let value = value();
        self.fill(slot, key, value);
        value
    }

    /// Removes `key`, and returns its value.
    #[inline]
    pub fn remove(&mut self, key: u64) -> Option<u32> {
        let mut gap = Some(self.slot_of(key)).filter(|slot| self.keys[*slot] == key)?;
        let (value, mask) = (self.values[gap], self.keys.len() - 1);
        let mut slot = (gap + 1) & mask;
        while self.keys[slot] != EMPTY {
            // A key moves into the gap if its search passes there.
            if slot.wrapping_sub(self.home(self.keys[slot])) & mask >= slot.wrapping_sub(gap) & mask {
                (self.keys[gap], self.values[gap]) = (self.keys[slot], self.values[slot]);
                gap = slot;
            }
            slot = (slot + 1) & mask;
        }
        self.keys[gap] = EMPTY;
        self.len -= 1;
        Some(value)
    }

    /// The slot at which the search for `key` starts. It is given by the upper bits of the hash.
    #[inline]
    fn home(&self, key: u64) -> usize {
        (hash(key) >> (u64::BITS - self.keys.len().ilog2())) as usize
    }

    /// The slot of `key`, or the empty slot where it would be inserted.
    #[inline]
    fn slot_of(&self, key: u64) -> usize {
        assert!(key != EMPTY, "u64::MAX is not a valid key");
        let mask = self.keys.len() - 1;
        let mut slot = self.home(key);
        while self.keys[slot] != EMPTY && self.keys[slot] != key {
            slot = (slot + 1) & mask;
        }
        slot
    }

    /// Inserts a new key into its empty slot.
    fn fill(&mut self, slot: usize, key: u64, value: u32) {
        assert!(self.keys[slot] == EMPTY, "the slot must be empty");
        self.keys[slot] = key;
        self.values[slot] = value;
        self.len += 1;
        if self.len * 2 > self.keys.len() {
            self.grow();
        }
    }

    #[cold]
    fn grow(&mut self) {
        let slot_count = self.keys.len() * 2;
        let keys = std::mem::replace(&mut self.keys, vec![EMPTY; slot_count]);
        let values = std::mem::replace(&mut self.values, vec![0; slot_count]);
        for (key, value) in keys.into_iter().zip(values).filter(|(key, _)| *key != EMPTY) {
            let slot = self.slot_of(key);
            self.keys[slot] = key;
            self.values[slot] = value;
        }
    }
}

/// A bijective hash of `key`. Its upper bits are mixed best.
///
/// A multiplication propagates bits only upward, so the upper half is combined with the lower half by xor, and the
/// result is multiplied again. One multiplication is not enough for keys that are packed pairs: some of their patterns
/// cluster in adjacent slots.
#[inline]
const fn hash(key: u64) -> u64 {
    // 2⁶⁴ ÷ the golden ratio, and an odd factor without a pattern.
    let product = key.wrapping_mul(0x9E37_79B9_7F4A_7C15);
    (product ^ (product >> 32)).wrapping_mul(0xD6E8_FEB8_6659_FD93)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;

    use super::*;

    /// Any valid key, with a bias toward small numbers and packed pairs so that some keys repeat.
    fn any_key() -> impl Strategy<Value = u64> {
        let pair = (0..20_u64, 0..20_u64).prop_map(|(one, other)| one << 32 | other);
        prop_oneof![0..50_u64, pair, 0..EMPTY]
    }

    proptest! {
        #[test]
        fn removals_match_an_ordered_map(changes in prop::collection::vec((0..40_u64, any::<Option<u32>>()), 0..300)) {
            let (mut table, mut map) = (NumberTable::default(), BTreeMap::new());
            for (key, value) in changes {
                if let Some(value) = value {
                    table.insert(key, value);
                    map.insert(key, value);
                } else {
                    prop_assert_eq!(table.remove(key), map.remove(&key));
                }
                prop_assert!((0..40).all(|key| table.get(key) == map.get(&key).copied()) && table.len() == map.len());
            }
        }

        #[test]
        fn the_table_behaves_like_an_ordered_map(
            capacity in 0..100_usize,
            steps in prop::collection::vec((any_key(), any::<u32>(), 0..3_u8), 0..600),
        ) {
            let mut table = NumberTable::with_room(capacity);
            let mut reference = BTreeMap::new();
            for (key, value, step) in steps {
                match step {
                    0 => prop_assert_eq!(table.get(key), reference.get(&key).copied()),
                    1 => {
                        table.insert(key, value);
                        reference.insert(key, value);
                    }
                    _ => {
                        let known = *reference.entry(key).or_insert(value);
                        prop_assert_eq!(table.get_or_insert_with(key, || value), known);
                    }
                }
                prop_assert_eq!((table.len(), table.is_empty()), (reference.len(), reference.is_empty()));
            }
            prop_assert!(reference.iter().all(|(key, value)| table.get(*key) == Some(*value)));
        }
    }

    #[test]
    fn a_table_does_not_grow_within_its_initial_capacity() {
        for count in 0..100 {
            let mut table = NumberTable::with_room(count);
            let slot_count = table.keys.len();
            (0..count as u64).for_each(|key| table.insert(key, 7));
            assert_eq!(table.keys.len(), slot_count, "capacity {count}");
        }
    }

    #[test]
    fn get_or_insert_with_does_not_recompute_an_existing_value() {
        let mut table = NumberTable::default();
        table.insert(5, u32::MAX);
        assert_eq!(table.get_or_insert_with(5, || unreachable!("key 5 has a value")), u32::MAX);
    }

    #[test]
    #[should_panic(expected = "u64::MAX is not a valid key")]
    fn the_empty_slot_marker_is_rejected_as_a_key() {
        NumberTable::default().insert(u64::MAX, 0);
    }

    /// At a load factor of one half, a successful search with a random hash needs 1.5 probes on average (Knuth). The
    /// test uses 2¹⁶ keys in 2¹⁷ slots, enough to be close to that limit.
    #[test]
    fn no_key_pattern_causes_clustering() {
        const COUNT: u64 = 1 << 16;
        let patterns: [fn(u64) -> u64; 8] = [
            |index| index,
            |index| index << 32,
            |index| index << 20,
            |index| index << 32 | COUNT,
            |index| index << 32 | (index + 1),
            |index| (index >> 8) << 32 | (index & 0xff),
            |index| index.reverse_bits() >> 1,
            |index| index * 0x1_0000_0001,
        ];
        for (number, pattern) in patterns.into_iter().enumerate() {
            let mut table = NumberTable::with_room(COUNT as usize);
            (0..COUNT).for_each(|index| table.insert(pattern(index), 0));
            let mask = table.keys.len() - 1;
            let probe_count = |index| {
                let key = pattern(index);
                let home = (hash(key) >> (64 - 17)) as usize;
                (table.slot_of(key).wrapping_sub(home) & mask) + 1
            };
            let mean = (0..COUNT).map(probe_count).sum::<usize>() as f64 / COUNT as f64;
            assert!(mean < 1.6, "pattern {number}: {mean} probes");
        }
    }
}
