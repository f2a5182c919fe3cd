//! Counts synthesis paths: the pairs of agents in which one has reused an outcome of the other.

use ceiling_core::metrics::PairCounter;

/// Pairs are added in batches of this length, so that their cache misses overlap.
const BATCH_LEN: usize = 64;

/// Distinct pairs of agents.
pub(super) struct Paths {
    counter: PairCounter,
    batch: Vec<(u32, u32)>,
}

impl Paths {
    pub(super) fn new(agent_count: u32) -> Self {
        Paths { counter: PairCounter::with_room(agent_count as usize), batch: Vec::with_capacity(BATCH_LEN) }
    }

    #[inline]
    pub(super) fn insert(&mut self, one: u32, other: u32) {
        self.batch.push((one, other));
        if self.batch.len() == BATCH_LEN {
            self.flush();
        }
    }

    /// The counter, with all pairs so far.
    pub(super) fn counter(&mut self) -> &PairCounter {
        self.flush();
        &self.counter
    }

    fn flush(&mut self) {
        self.counter.insert_all(&mut self.batch);
        self.batch.clear();
    }
}
