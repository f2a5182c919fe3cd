//! LRU cache: values by key, in the order of their last use.
//!
//! Entries lie in a vector without gaps and form a linked list in the order of use; a removed entry is replaced by the
//! last one of the vector. So every operation takes constant time, and a cache that has been full allocates no more.

use super::slots::Slots;

/// Values by key, in the order in which they were inserted or last used.
#[derive(Clone, Debug)]
pub struct LruCache<T> {
    entries: Vec<Entry<T>>,
    /// The place of each key in `entries`.
    places: Slots,
    /// The place of the least recently used entry.
    oldest: u32,
    /// The place of the most recently used entry.
    newest: u32,
}

#[derive(Clone, Debug)]
struct Entry<T> {
    key: u64,
    /// The place of the next older one.
    older: u32,
    /// The place of the next newer one.
    newer: u32,
    value: T,
}

/// No place.
const NOWHERE: u32 = u32::MAX;

impl<T> Default for LruCache<T> {
    fn default() -> Self {
        LruCache { entries: Vec::new(), places: Slots::default(), oldest: NOWHERE, newest: NOWHERE }
    }
}

impl<T> LruCache<T> {
    /// An empty cache.
    pub fn new() -> Self {
        Self::default()
    }

    /// The value of a key. It does not count as used: see [`LruCache::touch`].
    pub fn get(&self, key: u64) -> Option<&T> {
        self.places.get(key).map(|place| &self.entries[place as usize].value)
    }

    /// The value of a key, to be changed. It does not count as used.
    pub fn get_mut(&mut self, key: u64) -> Option<&mut T> {
        self.places.get(key).map(|place| &mut self.entries[place as usize].value)
    }

    /// Inserts a value as the most recently used. Returns the one that it replaces.
    pub fn put(&mut self, key: u64, value: T) -> Option<T> {
        let replaced = self.remove(key);
        let place = u32::try_from(self.entries.len()).expect("fewer than 2³² values");
        self.entries.push(Entry { key, older: NOWHERE, newer: NOWHERE, value });
        self.places.set(key, place);
        self.link_newest(place);
        replaced
    }

    /// Makes the value of a key, if there is one, the most recently used.
    pub fn touch(&mut self, key: u64) {
        if let Some(place) = self.places.get(key) {
            self.unlink(place);
            self.link_newest(place);
        }
    }

    /// Removes the value of a key.
    pub fn remove(&mut self, key: u64) -> Option<T> {
        let place = self.places.get(key)?;
        Some(self.take(place))
    }

    /// Removes the least recently used value.
    pub fn remove_oldest(&mut self) -> Option<T> {
        (self.oldest != NOWHERE).then(|| self.take(self.oldest))
    }

    /// All values, the least recently used first.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &T> {
        let mut place = self.oldest;
        (0..self.entries.len()).map(move |_| {
            let entry = &self.entries[place as usize];
            place = entry.newer;
            &entry.value
        })
    }

    /// How many there are.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Is there none?
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Removes the entry at `place`; the last one moves there.
    fn take(&mut self, place: u32) -> T {
        self.unlink(place);
        let Entry { key, value, .. } = self.entries.swap_remove(place as usize);
        self.places.remove(key);
        if let Some(moved) = self.entries.get(place as usize) {
            let (key, older, newer) = (moved.key, moved.older, moved.newer);
            self.places.set(key, place);
            self.join(older, place);
            self.join(place, newer);
        }
        value
    }

    fn unlink(&mut self, place: u32) {
        let Entry { older, newer, .. } = self.entries[place as usize];
        self.join(older, newer);
    }

    fn link_newest(&mut self, place: u32) {
        self.join(self.newest, place);
        self.join(place, NOWHERE);
    }

    /// Makes two places neighbours in the order of use. `NOWHERE` stands before the oldest and behind the newest.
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
        fn it_is_a_list_in_the_order_of_use(steps in prop::collection::vec(any_step(), 0..200)) {
            let mut cache = LruCache::new();
            let mut model: Vec<(u64, usize)> = Vec::new();
            for (age, step) in steps.into_iter().enumerate() {
                let taken = |model: &mut Vec<(u64, usize)>, key: u64| {
                    let place = model.iter().position(|(known, _)| *known == key);
                    place.map(|place| model.remove(place))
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
