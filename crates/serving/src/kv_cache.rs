//! The KV cache of a replica.
//!
//! An entry is one prefix, however many blocks it has. Running calls *pin* their entries, which count once. The other
//! entries are in least-recently-used order, and lose tokens from their end when memory is needed.

use ceiling_core::kernel::{NumberTable, Pool};

use crate::call::{Prefix, Prompt};
use crate::list::List;

/// The most unpinned entries. It bounds the simulator's memory if the capacity is unlimited.
const ENTRY_COUNT_MAX: u32 = 1 << 18;

#[derive(Clone, Copy, Debug)]
struct Entry {
    /// `None` if no call can hit the entry any more. It still takes memory until it is evicted.
    key: Option<u64>,
    tokens: u32,
    pin_count: u32,
}

/// The cached prefixes, and the memory of the running calls.
#[derive(Clone, Debug, Default)]
pub(crate) struct KvCache {
    entries: Pool<Entry>,
    slots: NumberTable,
    /// The unpinned entries, least recently used first.
    unpinned: List,
    unpinned_tokens: u64,
    pinned_tokens: u64,
}

/// What a cache has of a call's tokens, and what the call needs.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Lookup {
    /// The leading tokens that need no prefill.
    pub(crate) hit_tokens: u32,
    /// The memory that the call would pin in addition to the other calls.
    pub(crate) needed_tokens: u32,
    /// The part of the context that the call can keep in the context's entry. If a running call has other text there,
    /// the rest is private.
    pub(crate) context_tokens: u32,
}

impl KvCache {
    /// The tokens of the prefixes that running calls use.
    pub(crate) fn pinned_tokens(&self) -> u64 {
        self.pinned_tokens
    }

    /// Looks up the chain of a call: the prefixes of its `prompt`, and then the entry `own_key` for the rest of its
    /// `tokens`. A hit ends in the first incomplete entry.
    pub(crate) fn look_up(&self, prompt: &Prompt, own_key: Option<u64>, tokens: u32) -> Lookup {
        let [shared, context] = [prompt.shared, prompt.context].map(|prefix| self.entry(prefix));
        let unchanged = context.tokens.min(prompt.context.tokens.saturating_sub(prompt.changed_tokens));
        let has_diverged = context.pin_count > 0 && unchanged < context.tokens;
        let context_tokens = if has_diverged { unchanged } else { prompt.context.tokens };
        let own = own_key.map_or(0, |key| self.entry(Prefix { key, tokens: 1 }).tokens);
        let mut hit_tokens = shared.tokens.min(prompt.shared.tokens);
        if hit_tokens == prompt.shared.tokens {
            hit_tokens += unchanged + if unchanged == prompt.context.tokens { own } else { 0 };
        }
        let pinned =
            |entry: Entry, tokens: u32| if entry.pin_count > 0 { entry.tokens.min(tokens) } else { 0 };
        let needed_tokens = tokens - pinned(shared, prompt.shared.tokens) - pinned(context, context_tokens);
        Lookup { hit_tokens, needed_tokens, context_tokens }
    }

    fn entry(&self, prefix: Prefix) -> Entry {
        let slot = (prefix.tokens > 0).then(|| self.slots.get(table_key(prefix.key))).flatten();
        slot.map_or(Entry { key: None, tokens: 0, pin_count: 0 }, |slot| self.entries[slot as usize])
    }

    /// Pins a prefix, of which the first `unchanged_tokens` may be cached.
    pub(crate) fn pin(&mut self, prefix: Prefix, unchanged_tokens: u32) {
        if prefix.tokens == 0 {
            return;
        }
        let key = table_key(prefix.key);
        match self.slots.get(key).map(|slot| &mut self.entries[slot as usize]).filter(|one| one.pin_count > 0)
        {
            Some(entry) => {
                self.pinned_tokens += u64::from(prefix.tokens.saturating_sub(entry.tokens));
                (entry.tokens, entry.pin_count) = (entry.tokens.max(prefix.tokens), entry.pin_count + 1);
            }
            None => {
                self.take(prefix.key, unchanged_tokens);
                let slot = self.entries.insert(Entry { key: Some(key), tokens: prefix.tokens, pin_count: 1 });
                self.slots.insert(key, slot);
                self.pinned_tokens += u64::from(prefix.tokens);
            }
        }
    }

    /// Appends `tokens` to a pinned prefix. Returns `false` if another call uses its entry, and may continue it otherwise.
    pub(crate) fn extend(&mut self, prefix: Prefix, tokens: u32) -> bool {
        let slot = (prefix.tokens > 0).then(|| self.slots.get(table_key(prefix.key))).flatten();
        let entry = slot.map(|slot| &mut self.entries[slot as usize]);
        let Some(entry) = entry.filter(|entry| entry.pin_count == 1 && entry.tokens == prefix.tokens) else {
            return false;
        };
        entry.tokens += tokens;
        self.pinned_tokens += u64::from(tokens);
        true
    }

    /// Takes the first `tokens` out of an unpinned entry, if it exists. No call can hit the rest.
    pub(crate) fn take(&mut self, key: u64, tokens: u32) {
        if let Some(slot) = self.slots.remove(table_key(key)) {
            self.entries[slot as usize].key = None;
            self.shorten(slot, tokens.into());
        }
    }

    pub(crate) fn unpin(&mut self, prefix: Prefix) {
        if prefix.tokens == 0 {
            return;
        }
        let slot = self.slots.get(table_key(prefix.key)).expect("a pinned entry is not evicted");
        let entry = &mut self.entries[slot as usize];
        entry.pin_count -= 1;
        if entry.pin_count == 0 {
            self.pinned_tokens -= u64::from(entry.tokens);
            self.unpinned_tokens += u64::from(entry.tokens);
            self.unpinned.push_last(slot);
        }
    }

    /// Adds the private tokens of a call that stops running. It can find them again under `key`.
    pub(crate) fn store(&mut self, key: Option<u64>, tokens: u32) {
        self.unpinned_tokens += u64::from(tokens);
        let key = key.map(table_key);
        let slot = self.entries.insert(Entry { key, tokens, pin_count: 0 });
        key.into_iter().for_each(|key| self.slots.insert(key, slot));
        self.unpinned.push_last(slot);
    }

    /// Evicts until the unpinned entries have at most `free_tokens`. Returns the evicted tokens.
    pub(crate) fn trim(&mut self, free_tokens: u64) -> u64 {
        let evicted_tokens = self.unpinned_tokens.saturating_sub(free_tokens);
        while let Some(oldest) = self.unpinned.first() {
            match self.unpinned_tokens.saturating_sub(free_tokens) {
                _ if self.unpinned.len() > ENTRY_COUNT_MAX => self.shorten(oldest, u64::MAX),
                0 => break,
                excess => self.shorten(oldest, excess),
            }
        }
        evicted_tokens
    }

    /// Removes up to `tokens` from an unpinned entry.
    fn shorten(&mut self, slot: u32, tokens: u64) {
        let entry = &mut self.entries[slot as usize];
        let removed = tokens.min(entry.tokens.into());
        entry.tokens -= removed as u32;
        self.unpinned_tokens -= removed;
        if entry.tokens == 0 {
            entry.key.and_then(|key| self.slots.remove(key));
            self.unpinned.remove(slot);
            self.entries.release(slot);
        }
    }

    /// # Panics
    /// Unless the entries add up to the totals, and have `pin_count` pins.
    pub(crate) fn check(&self, pin_count: u64) {
        let mut counted = [0_u64; 3];
        for (_, entry) in self.entries.entries() {
            counted[usize::from(entry.pin_count > 0)] += u64::from(entry.tokens);
            counted[2] += u64::from(entry.pin_count);
        }
        assert_eq!(
            counted,
            [self.unpinned_tokens, self.pinned_tokens, pin_count],
            "the KV tokens are conserved"
        );
    }
}

/// The table reserves the largest key.
fn table_key(key: u64) -> u64 {
    key.min(u64::MAX - 1)
}
