//! A map that orders its values by last use.
//!
//! Entries are stored in a vector and form a linked list in order of use. The slot of a removed entry is reused. So
//! every operation takes constant time, and the cache stops allocating once it has reached its peak size.

use super::slots::Slots;

/// A map that orders its values by when they were inserted or last used. It has no size limit; call
/// [`LruCache::remove_oldest`] to evict.
#[derive(Clone, Debug)]
pub struct LruCache<T> {
    entries: Vec<Entry<T>>,
    /// The indices of the entries without a value.
    free: Vec<u32>,
    /// The index of each key in `entries`.
    indices: Slots,
    /// The index of the least recently used entry.
    oldest: u32,
    /// The index of the most recently used entry.
    newest: u32,
}

#[derive(Clone, Debug)]
struct Entry<T> {
    key: u64,
    /// The index of the next older entry.
    older: u32,
    /// The index of the next newer entry.
    newer: u32,
    value: Option<T>,
}

/// Marks either end of the linked list.
const NO_INDEX: u32 = u32::MAX;

impl<T> Default for LruCache<T> {
    fn default() -> Self {
        LruCache {
            entries: Vec::new(),
            free: Vec::new(),
            indices: Slots::default(),
            oldest: NO_INDEX,
            newest: NO_INDEX,
        }
    }
}

impl<T> LruCache<T> {
    /// An empty cache.
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the value of `key` without marking it as used. See [`LruCache::touch`].
    pub fn get(&self, key: u64) -> Option<&T> {
        self.indices.get(key).map(|index| self.at(index))
    }

    pub(crate) fn contains(&self, key: u64) -> bool {
        self.indices.get(key).is_some()
    }

    /// Returns the value of `key` mutably, without marking it as used.
    pub fn get_mut(&mut self, key: u64) -> Option<&mut T> {
        self.indices.get(key).and_then(|index| self.entries[index as usize].value.as_mut())
    }

    /// Inserts a value as the most recently used. Returns the previous value of `key`.
    pub fn put(&mut self, key: u64, value: T) -> Option<T> {
        let replaced = self.remove(key);
        self.add(key, value);
        replaced
    }

    /// Inserts the value of a missing key. Returns its index, which stays the same until the value is removed.
    pub(crate) fn add(&mut self, key: u64, value: T) -> u32 {
        let index = self.free.pop().unwrap_or_else(|| {
            self.entries.push(Entry { key, older: NO_INDEX, newer: NO_INDEX, value: None });
            u32::try_from(self.entries.len() - 1).expect("fewer than 2³² values")
        });
        let entry = &mut self.entries[index as usize];
        (entry.key, entry.value) = (key, Some(value));
        self.indices.set(key, index);
        self.link_newest(index);
        index
    }

    /// The value at an index from [`LruCache::add`].
    pub(crate) fn at(&self, index: u32) -> &T {
        self.entries[index as usize].value.as_ref().expect("the value has not been removed")
    }

    /// Marks `key` as the most recently used, if it is present.
    pub fn touch(&mut self, key: u64) {
        if let Some(index) = self.indices.get(key) {
            self.unlink(index);
            self.link_newest(index);
        }
    }

    /// Removes the value of a key.
    pub fn remove(&mut self, key: u64) -> Option<T> {
        let index = self.indices.get(key)?;
        Some(self.take(index))
    }

    /// Removes the least recently used value.
    pub fn remove_oldest(&mut self) -> Option<T> {
        (self.oldest != NO_INDEX).then(|| self.take(self.oldest))
    }

    /// All values, the least recently used first.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &T> {
        let mut index = self.oldest;
        (0..self.len()).map(move |_| {
            let newer = self.entries[index as usize].newer;
            self.at(std::mem::replace(&mut index, newer))
        })
    }

    /// The number of entries.
    pub fn len(&self) -> usize {
        self.entries.len() - self.free.len()
    }

    /// Returns `true` if the cache is empty.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn take(&mut self, index: u32) -> T {
        self.unlink(index);
        self.free.push(index);
        let entry = &mut self.entries[index as usize];
        self.indices.remove(entry.key);
        entry.value.take().expect("a linked entry has a value")
    }

    fn unlink(&mut self, index: u32) {
        let Entry { older, newer, .. } = self.entries[index as usize];
        self.join(older, newer);
    }

    fn link_newest(&mut self, index: u32) {
        self.join(self.newest, index);
        self.join(index, NO_INDEX);
    }

    /// Links two entries as neighbors in the order of use. Pass `NO_INDEX` for either end of the list.
    fn join(&mut self, older: u32, newer: u32) {
        match self.entries.get_mut(older as usize) {
            Some(entry) => entry.newer = newer,
            None => self.oldest = newer,
        }
        match self.entries.get_mut(newer as usize) {
            Some(entry) => entry.older = older,
            None => self.newest = older,
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[derive(Clone, Copy, Debug)]
    enum Step {
        Put(u64),
        Touch(u64),
        Remove(u64),
        RemoveOldest,
    }

    fn any_step() -> impl Strategy<Value = Step> {
        prop_oneof![
            4 => (0..20_u64).prop_map(Step::Put),
            3 => (0..20_u64).prop_map(Step::Touch),
            1 => (0..20_u64).prop_map(Step::Remove),
            1 => Just(Step::RemoveOldest),
        ]
    }

    proptest! {
        #[test]
        fn the_cache_behaves_like_a_list_in_order_of_use(steps in prop::collection::vec(any_step(), 0..200)) {
            let mut cache = LruCache::new();
            let mut model: Vec<(u64, usize)> = Vec::new();
            for (age, step) in steps.into_iter().enumerate() {
                let taken = |model: &mut Vec<(u64, usize)>, key: u64| {
                    let index = model.iter().position(|(known, _)| *known == key);
                    index.map(|index| model.remove(index))
                };
                match step {
                    Step::Put(key) => {
                        let replaced = taken(&mut model, key).map(|(_, age)| age);
                        prop_assert_eq!(cache.put(key, age), replaced);
                        model.push((key, age));
                    }
                    Step::Touch(key) => {
                        cache.touch(key);
                        let used = taken(&mut model, key);
                        model.extend(used);
                    }
                    Step::Remove(key) => {
                        prop_assert_eq!(cache.remove(key), taken(&mut model, key).map(|(_, age)| age));
                    }
                    Step::RemoveOldest => {
                        let oldest = (!model.is_empty()).then(|| model.remove(0).1);
                        prop_assert_eq!(cache.remove_oldest(), oldest);
                    }
                }
                prop_assert_eq!(cache.len(), model.len());
                prop_assert!(cache.iter().eq(model.iter().map(|(_, age)| age)));
                for key in 0..20 {
                    let known = model.iter().find(|(known, _)| *known == key);
                    prop_assert_eq!(cache.get(key), known.map(|(_, age)| age));
                }
            }
        }
    }
}
