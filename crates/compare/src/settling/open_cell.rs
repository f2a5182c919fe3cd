//! A cell whose comparison needs more pairs of runs.

use super::variant_pair::VariantPair;
use crate::CellKey;

/// A pair of runs counts as at least this many events, for the time and memory that any run takes.
const PAIR_EVENT_COUNT_MIN: f64 = 5e3;

/// A cell that needs more pairs.
pub(super) struct OpenCell<'a> {
    pub(super) key: CellKey,
    /// Its index among the compared cells, once it has runs.
    pub(super) index: Option<usize>,
    /// The index of the baseline's ceiling whose common load it is.
    pub(super) ceiling_index: Option<usize>,
    /// Whether both results have runs of it.
    pub(super) is_stored: bool,
    /// Both sides. A stored cell gets them when it first runs.
    pub(super) variants: Option<VariantPair<'a>>,
    /// The pairs that the comparison has simulated.
    pair_count: u32,
    /// The expected events of one pair.
    pair_event_count: f64,
}

impl<'a> OpenCell<'a> {
    /// The common load of the baseline's ceiling with this index, which has no runs yet.
    pub(super) fn of_common_load(key: CellKey, ceiling_index: usize, variants: VariantPair<'a>) -> Self {
        OpenCell {
            key,
            index: None,
            ceiling_index: Some(ceiling_index),
            is_stored: false,
            variants: Some(variants),
            pair_count: 0,
            pair_event_count: 0.0,
        }
    }

    /// The stored cell with this `index`, of which one pair has taken `pair_event_count` events.
    pub(super) fn of_stored(
        key: CellKey,
        index: usize,
        ceiling_index: Option<usize>,
        pair_event_count: f64,
    ) -> Self {
        OpenCell {
            key,
            index: Some(index),
            ceiling_index,
            is_stored: true,
            variants: None,
            pair_count: 0,
            pair_event_count: pair_event_count.max(PAIR_EVENT_COUNT_MIN),
        }
    }

    /// The expected events of `pair_count` pairs.
    pub(super) fn event_count_of(&self, pair_count: u32) -> f64 {
        f64::from(pair_count) * self.pair_event_count
    }

    /// The pairs that the cell can have after `event_count` further events.
    pub(super) fn affordable_count(&self, event_count: f64) -> u32 {
        (f64::from(self.pair_count) + event_count / self.pair_event_count) as u32
    }

    /// Records that `event_count` events have brought the cell to `pair_count` pairs. Returns the number of new pairs.
    pub(super) fn grow_to(&mut self, pair_count: u32, event_count: u64) -> u32 {
        let added_count = pair_count - self.pair_count;
        self.pair_count = pair_count;
        self.pair_event_count = (event_count as f64 / f64::from(added_count)).max(PAIR_EVENT_COUNT_MIN);
        added_count
    }
}
