//! Record updates: what came of records that several write, and of context that changes.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_core::stations::Window;
use ceiling_model::swarm::ContextAge;

/// What came of the records of a run.
#[derive(Clone, Debug)]
pub(super) struct RecordUpdates {
    window: Window,
    /// By record that has been written: since when its age is not counted yet, and when its newest update was released.
    newest: Vec<Option<(SimTime, SimTime)>>,
    /// Twice the ages, summed over the time of the window, in square nanoseconds.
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

    /// A record has been written by work released at `released_at`.
    pub(super) fn note_written(
        &mut self,
        now: SimTime,
        place: usize,
        released_at: SimTime,
        is_overwrite: bool,
    ) {
        if self.newest.len() <= place {
            self.newest.resize(place + 1, None);
        }
        let newest = self.count_age(place, now);
        if self.window.contains(now) {
            self.written_count += 1;
            self.lost_count += u64::from(is_overwrite);
            self.disordered_count += u64::from(newest.is_some_and(|newest| released_at < newest));
        }
        self.newest[place] = Some((now, newest.map_or(released_at, |newest| newest.max(released_at))));
    }

    pub(super) fn note_conflict(&mut self, now: SimTime) {
        self.conflict_count += u64::from(self.window.contains(now));
    }

    /// Counts the age of a record up to an instant. Returns when its newest update was released.
    fn count_age(&mut self, place: usize, until: SimTime) -> Option<SimTime> {
        let (since, newest) = self.newest[place]?;
        let (opens_at, closes_at) = (self.window.opens_at(), self.window.closes_at());
        let (from, until) = (since.clamp_to(opens_at, closes_at), until.clamp_to(opens_at, closes_at));
        let squared = |at: SimTime| u128::from((at - newest).as_ns()).pow(2);
        if until > from {
            self.double_area_ns2 += squared(until) - squared(from);
            self.known_ns += u128::from((until - from).as_ns());
        }
        Some(newest)
    }

    pub(super) fn figures(mut self, completed_count: u64, figures: &mut Figures) {
        for place in 0..self.newest.len() {
            self.count_age(place, self.window.closes_at());
        }
        let written = self.written_count as f64;
        figures.set(MetricKey::LostUpdates, self.lost_count as f64 / written);
        figures.set(MetricKey::DisorderedUpdates, self.disordered_count as f64 / written);
        figures.set(MetricKey::Conflicts, self.conflict_count as f64 / completed_count as f64);
        figures.set(MetricKey::RecordAge, self.double_area_ns2 as f64 / 2.0 / self.known_ns as f64 / 1e9);
    }
}

/// On what context steps were decided in the window.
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

    pub(super) fn figures(&self, figures: &mut Figures) {
        let (count, superseded) = (self.count as f64, self.superseded_count as f64);
        figures.set(MetricKey::ContextAge, self.age_ns as f64 / count / 1e9);
        figures.set(MetricKey::Superseded, superseded / count);
        figures.set(MetricKey::SupersededAge, self.superseded_ns as f64 / superseded / 1e9);
    }
}
