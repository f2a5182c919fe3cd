//! Outside changes to the context of a workflow in progress.
//!
//! Changes follow a Poisson process for each workflow, at the same instants under every topology. A coordinator learns
//! of them at once, and refreshes the context of a step whenever it serves or assigns that step. Without a coordinator,
//! a step has the context from the release of its workflow, or from the moment at which its questions were answered.
//! The messages that announce a change are not modelled.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{mixed, uniform};

use crate::swarm::TaskId;

/// The chance that a mean gap passes without a change: e⁻¹.
const CALM: f64 = 0.367_879_441_171_442_33;

/// What is known of changes in a run.
pub(in crate::swarm) struct Changes {
    /// The mean time between two changes of the same workflow, in nanoseconds.
    gap_ns: u64,
    /// The instant as of which each task knows its context, by the task's place.
    informed_at: Vec<SimTime>,
}

/// The context on which a decision rests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ContextAge {
    /// Since it became what was read.
    pub age: SimDuration,
    /// Since it became something else, if it has by now.
    pub superseded: Option<SimDuration>,
}

impl Changes {
    pub(in crate::swarm) fn new(rate_hz: f64) -> Option<Self> {
        (rate_hz > 0.0).then(|| Changes { gap_ns: (1e9 / rate_hz).max(1.0) as u64, informed_at: Vec::new() })
    }

    /// Records that `task` has the context as of `at`.
    pub(in crate::swarm) fn set(&mut self, task: TaskId, at: SimTime) {
        if self.informed_at.len() <= task.index() {
            self.informed_at.resize(task.index() + 1, SimTime::ZERO);
        }
        self.informed_at[task.index()] = at;
    }

    /// Gives `to` the context of `from`.
    pub(in crate::swarm) fn copy(&mut self, from: TaskId, to: TaskId) {
        self.set(to, self.informed_at.get(from.index()).copied().unwrap_or_default());
    }

    /// The age of the context of `task`, whose workflow has the random key `key`.
    pub(in crate::swarm) fn age(
        &self,
        task: TaskId,
        key: u64,
        released_at: SimTime,
        now: SimTime,
    ) -> ContextAge {
        let known_at = self.informed_at[task.index()].max(released_at);
        let (known, present) = ((known_at - released_at).as_ns(), (now - released_at).as_ns());
        ContextAge {
            age: SimDuration::from_ns(present - self.last(key, known).unwrap_or(0)),
            superseded: self.first(key, known, present).map(|at| SimDuration::from_ns(present - at)),
        }
    }

    /// The instants of the changes in one mean gap, counted from the release of a workflow with the word `key`.
    fn within(&self, key: u64, gap: u64) -> impl Iterator<Item = u64> {
        let word = Stream::CONTEXT_CHANGE.draw_at(key, gap);
        let gap_ns = self.gap_ns;
        let place = move |number| (uniform(mixed(word, number)) * gap_ns as f64) as u64;
        (0..poisson(uniform(word))).map(move |number| gap * gap_ns + place(number))
    }

    /// The last change up to `until`, in nanoseconds since the release.
    fn last(&self, key: u64, until: u64) -> Option<u64> {
        let gaps = (0..=until / self.gap_ns).rev();
        gaps.into_iter().find_map(|gap| self.within(key, gap).filter(|at| *at <= until).max())
    }

    /// The first change behind `from` and up to `until`.
    fn first(&self, key: u64, from: u64, until: u64) -> Option<u64> {
        let is_next = |at: &u64| *at > from && *at <= until;
        (from / self.gap_ns..=until / self.gap_ns).find_map(|gap| self.within(key, gap).filter(is_next).min())
    }
}

/// How many changes a mean gap has whose chance is `chance`.
fn poisson(chance: f64) -> u64 {
    let (mut count, mut share, mut sum) = (0, CALM, CALM);
    while chance > sum && share > 0.0 {
        count += 1;
        share /= count as f64;
        sum += share;
    }
    count
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_come_at_their_rate() {
        let changes = Changes::new(0.5).expect("there is a rate");
        let count: usize = (0..100_000).map(|gap| changes.within(7, gap).count()).sum();
        assert!((99_000..101_000).contains(&count), "{count}");
        assert_eq!([0.3, 0.5, 0.8].map(poisson), [0, 1, 2]);
    }

    #[test]
    fn the_last_change_before_and_the_first_behind_are_neighbours() {
        let changes = Changes::new(10.0).expect("there is a rate");
        let mut all: Vec<u64> = (0..1000).flat_map(|gap| changes.within(3, gap)).collect();
        all.sort_unstable();
        for pair in all.windows(2).filter(|pair| pair[0] < pair[1]) {
            let between = pair[0].midpoint(pair[1]);
            assert_eq!(changes.last(3, between), Some(pair[0]));
            assert_eq!(changes.first(3, pair[0], u64::MAX / 2), Some(pair[1]));
            assert_eq!(changes.first(3, pair[0], pair[1] - 1), None);
        }
        assert_eq!(changes.last(3, all[0] - 1), None);
    }
}
