//! An in-memory run cache.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use super::{Key, RunCache};

/// A run cache that lasts only as long as the process.
#[derive(Debug, Default)]
pub struct MemoryCache(Mutex<BTreeMap<Key, Vec<u8>>>);

impl MemoryCache {
    /// Removes and returns all entries, sorted by key.
    pub fn take(&self) -> Vec<(Key, Vec<u8>)> {
        std::mem::take(&mut *self.lock()).into_iter().collect()
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<Key, Vec<u8>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl RunCache for MemoryCache {
    fn kept(&self, key: &Key) -> Option<Vec<u8>> {
        self.lock().get(key).cloned()
    }

    fn keep(&self, key: &Key, bytes: &[u8]) {
        self.lock().insert(*key, bytes.to_vec());
    }
}
