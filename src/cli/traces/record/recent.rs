//! A map of bounded size, which forgets the entries that have not been used for the longest time.

use std::collections::BTreeMap;

/// Holds at most twice `capacity` entries, and at least the `capacity` latest ones.
pub(super) struct Recent<Key, Value> {
    capacity: usize,
    young: BTreeMap<Key, Value>,
    old: BTreeMap<Key, Value>,
}

impl<Key: Ord, Value: Default> Recent<Key, Value> {
    pub(super) fn new(capacity: usize) -> Self {
        Recent { capacity, young: BTreeMap::new(), old: BTreeMap::new() }
    }

    pub(super) fn get(&self, key: &Key) -> Option<&Value> {
        self.young.get(key).or_else(|| self.old.get(key))
    }

    /// Uses the entry of `key`, which is created if there is none.
    pub(super) fn entry(&mut self, key: Key) -> &mut Value {
        let earlier = self.old.remove(&key);
        if self.young.len() >= self.capacity && !self.young.contains_key(&key) {
            self.old = std::mem::take(&mut self.young);
        }
        self.young.entry(key).or_insert_with(|| earlier.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_in_use_outlasts_any_number_of_others() {
        let mut counts = Recent::<u32, u32>::new(10);
        for key in 1..=1000 {
            *counts.entry(0) += 1;
            counts.entry(key);
        }
        assert_eq!((counts.get(&0), counts.get(&1)), (Some(&1000), None));
        assert!(counts.young.len() + counts.old.len() <= 20);
    }
}
