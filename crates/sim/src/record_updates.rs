//! Measures updates to shared records, and the staleness of the context that steps use.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_core::stations::Window;
use ceiling_model::swarm::ContextAge;

/// Statistics on the shared records of a run.
#[derive(Clone, Debug)]
pub(super) struct RecordUpdates {
    window: Window,
    /// For each record that has been written: the time up to which its age is integrated, and the arrival time of its
    /// newest update.
    newest: Vec<Option<(SimTime, SimTime)>>,
    /// Twice the integral of the record ages over the window, in square nanoseconds.
    double_area_ns2: u128,
    known_ns: u128,
    written_count: u64,
    lost_count: u64,
    disordered_count: u64,
    conflict_count: u64,
}

impl RecordUpdates {
    pub(super) fn new(window: Window) -> Self {
        RecordUpdates {
            window,
            newest: Vec::new(),
            double_area_ns2: 0,
            known_ns: 0,
            written_count: 0,
            lost_count: 0,
            disordered_count: 0,
            conflict_count: 0,
        }
    }

    /// Records a write by a workflow that arrived at `released_at`.
    pub(super) fn note_written(
        &mut self,
        now: SimTime,
        index: usize,
        released_at: SimTime,
        is_overwrite: bool,
    ) {
        if self.newest.len() <= index {
            self.newest.resize(index + 1, None);
        }
        let newest = self.count_age(index, now);
        if self.window.contains(now) {
            self.written_count += 1;
            self.lost_count += u64::from(is_overwrite);
            self.disordered_count += u64::from(newest.is_some_and(|newest| released_at < newest));
        }
        self.newest[index] = Some((now, newest.map_or(released_at, |newest| newest.max(released_at))));
    }

    pub(super) fn note_conflict(&mut self, now: SimTime) {
        self.conflict_count += u64::from(self.window.contains(now));
    }

    /// Integrates the age of a record up to `until`, and returns the arrival time of its newest update.
    fn count_age(&mut self, index: usize, until: SimTime) -> Option<SimTime> {
        let (since, newest) = self.newest[index]?;
        let (opens_at, closes_at) = (self.window.opens_at(), self.window.closes_at());
        let (from, until) = (since.clamp_to(opens_at, closes_at), until.clamp_to(opens_at, closes_at));
        let squared = |at: SimTime| u128::from((at - newest).as_ns()).pow(2);
        if until > from {
            self.double_area_ns2 += squared(until) - squared(from);
            self.known_ns += u128::from((until - from).as_ns());
        }
        Some(newest)
    }

    pub(super) fn set_metrics(mut self, completed_count: u64, metrics: &mut Figures) {
        for index in 0..self.newest.len() {
            self.count_age(index, self.window.closes_at());
        }
        let written = self.written_count as f64;
        metrics.set(MetricKey::LostUpdates, self.lost_count as f64 / written);
        metrics.set(MetricKey::DisorderedUpdates, self.disordered_count as f64 / written);
        metrics.set(MetricKey::Conflicts, self.conflict_count as f64 / completed_count as f64);
        metrics.set(
            MetricKey::ConflictingWrites,
            self.conflict_count as f64 / (self.conflict_count as f64 + written),
        );
        metrics.set(MetricKey::RecordAge, self.double_area_ns2 as f64 / 2.0 / self.known_ns as f64 / 1e9);
    }
}

/// Statistics on the age of the context that steps used in the measurement window.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct ContextAges {
    count: u64,
    age_ns: u128,
    superseded_count: u64,
    superseded_ns: u128,
}

impl ContextAges {
    pub(super) fn note(&mut self, ContextAge { age, superseded }: ContextAge) {
        self.count += 1;
        self.age_ns += u128::from(age.as_ns());
        self.superseded_count += u64::from(superseded.is_some());
        self.superseded_ns += u128::from(superseded.unwrap_or(SimDuration::ZERO).as_ns());
    }

    pub(super) fn set_metrics(&self, metrics: &mut Figures) {
        let (count, superseded) = (self.count as f64, self.superseded_count as f64);
        metrics.set(MetricKey::ContextAge, self.age_ns as f64 / count / 1e9);
        metrics.set(MetricKey::Superseded, superseded / count);
        metrics.set(MetricKey::SupersededAge, self.superseded_ns as f64 / superseded / 1e9);
    }
}
