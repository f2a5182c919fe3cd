//! An ordered map and set for IDs, which all share the code of one B-tree.
//!
//! A `BTreeMap` is compiled again for each type of key and value. That would be a quarter of the code of the event loop.

use std::collections::BTreeMap;
use std::ops::{Index, Range};

use ceiling_core::stations::JobId;

use super::{AgentId, StationId, TaskId};

/// A key whose order is that of a number.
pub(crate) trait Id: Copy {
    fn number(self) -> u64;
}

/// Has the methods of `BTreeMap` that the simulator needs, and the same order.
#[derive(Clone, Debug)]
pub(crate) struct IdMap<K, V> {
    slots: Slots,
    entries: Vec<Option<(K, V)>>,
}

/// Has the methods of `BTreeSet` that the simulator needs, and the same order.
#[derive(Clone, Debug)]
pub(crate) struct IdSet<K>(IdMap<K, ()>);

impl<K, V> Default for IdMap<K, V> {
    fn default() -> Self {
        IdMap { slots: Slots::default(), entries: Vec::new() }
    }
}

impl<K: Id, V> IdMap<K, V> {
    pub(crate) fn len(&self) -> usize {
        self.slots.by_number.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(crate) fn contains_key(&self, key: &K) -> bool {
        self.slots.find(key.number()).is_some()
    }

    pub(crate) fn get(&self, key: &K) -> Option<&V> {
        Some(&self.entries[self.slots.find(key.number())?].as_ref()?.1)
    }

    pub(crate) fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        Some(&mut self.entries[self.slots.find(key.number())?].as_mut()?.1)
    }

    pub(crate) fn insert(&mut self, key: K, value: V) -> Option<V> {
        Some(self.entry(key).replace((key, value))?.1)
    }

    pub(crate) fn get_or_insert_with(&mut self, key: K, value: impl FnOnce() -> V) -> &mut V {
        &mut self.entry(key).get_or_insert_with(|| (key, value())).1
    }

    pub(crate) fn get_or_default(&mut self, key: K) -> &mut V
    where
        V: Default,
    {
        self.get_or_insert_with(key, V::default)
    }

    pub(crate) fn remove(&mut self, key: &K) -> Option<V> {
        if self.is_empty() {
            return None;
        }
        Some(self.entries[self.slots.release(key.number())?].take()?.1)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&K, &V)> {
        self.slots
            .by_number
            .values()
            .filter_map(|slot| self.entries[*slot as usize].as_ref().map(|(key, value)| (key, value)))
    }

    pub(crate) fn keys(&self) -> impl Iterator<Item = &K> {
        self.iter().map(|(key, _)| key)
    }

    /// The entry of `key`, which the caller must fill.
    fn entry(&mut self, key: K) -> &mut Option<(K, V)> {
        let slot = self.slots.claim(key.number());
        if slot == self.entries.len() {
            self.entries.push(None);
        }
        &mut self.entries[slot]
    }
}

impl<K: Id, V> Index<&K> for IdMap<K, V> {
    type Output = V;

    fn index(&self, key: &K) -> &V {
        self.get(key).expect("the map has the key")
    }
}

impl<K> Default for IdSet<K> {
    fn default() -> Self {
        IdSet(IdMap::default())
    }
}

impl<K: Id> IdSet<K> {
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn contains(&self, key: &K) -> bool {
        self.0.contains_key(key)
    }

    pub(crate) fn insert(&mut self, key: K) -> bool {
        self.0.insert(key, ()).is_none()
    }

    pub(crate) fn remove(&mut self, key: &K) -> bool {
        self.0.remove(key).is_some()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &K> {
        self.0.keys()
    }

    pub(crate) fn count_within(&self, keys: Range<K>) -> usize {
        self.0.slots.by_number.range(keys.start.number()..keys.end.number()).count()
    }
}

impl<K: Id> Extend<K> for IdSet<K> {
    fn extend<I: IntoIterator<Item = K>>(&mut self, keys: I) {
        for key in keys {
            self.insert(key);
        }
    }
}

impl<K: Id> FromIterator<K> for IdSet<K> {
    fn from_iter<I: IntoIterator<Item = K>>(keys: I) -> Self {
        let mut set = IdSet::default();
        set.extend(keys);
        set
    }
}

/// The index of each number's entry.
#[derive(Clone, Debug, Default)]
struct Slots {
    by_number: BTreeMap<u64, u32>,
    free: Vec<u32>,
}

impl Slots {
    #[inline]
    fn find(&self, number: u64) -> Option<usize> {
        self.by_number.get(&number).map(|slot| *slot as usize)
    }

    #[inline(never)]
    fn claim(&mut self, number: u64) -> usize {
        let next = self.by_number.len() as u32;
        *self.by_number.entry(number).or_insert_with(|| self.free.pop().unwrap_or(next)) as usize
    }

    #[inline(never)]
    fn release(&mut self, number: u64) -> Option<usize> {
        let slot = self.by_number.remove(&number)?;
        self.free.push(slot);
        Some(slot as usize)
    }
}

macro_rules! ids {
    ($($type:ty: |$id:pat_param| $number:expr;)*) => {
        $(impl Id for $type {
            #[inline]
            fn number(self) -> u64 {
                let $id = self;
                $number
            }
        })*
    };
}

ids! {
    u32: |id| id.into();
    usize: |id| id as u64;
    JobId: |id| id.index() as u64;
    AgentId: |id| id.0.into();
    StationId: |id| id.0.into();
    TaskId: |id| id.0.into();
    (StationId, u8): |(station, level)| station.number() << 32 | u64::from(level);
    (StationId, AgentId): |(station, agent)| station.number() << 32 | agent.number();
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn it_behaves_as_the_standard_map(steps in proptest::collection::vec((0..3, 0_u32..40, 0_u32..9), 0..300)) {
            let mut map = IdMap::default();
            let mut expected = BTreeMap::new();
            for (action, key, value) in steps {
                match action {
                    0 => assert_eq!(map.insert(key, value), expected.insert(key, value)),
                    1 => assert_eq!(map.get_or_default(key), expected.entry(key).or_default()),
                    _ => assert_eq!(map.remove(&key), expected.remove(&key)),
                }
                assert_eq!(map.get(&value), expected.get(&value));
                assert!(map.iter().eq(&expected) && map.len() == expected.len());
            }
            assert!(map.entries.len() <= 40, "slots are used again");
        }
    }
}
