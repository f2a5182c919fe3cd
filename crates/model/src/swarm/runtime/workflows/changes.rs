//! Outside changes to the context of a workflow in progress.
//!
//! Changes follow a Poisson process for each workflow, at the same instants under every topology. A coordinator learns
//! of them at once, and refreshes the context of a step whenever it serves or assigns that step. Without a coordinator,
//! a step has the context from the arrival of its workflow, or from the moment at which its look-back requests were
//! answered. The messages that announce a change are not modeled.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{mixed, uniform};

use crate::swarm::TaskId;

/// The probability that an interval of the mean length contains no change: e⁻¹.
const NO_CHANGE_RATIO: f64 = 0.367_879_441_171_442_33;

/// The rate of context changes, and how current each task's context is.
pub(in crate::swarm) struct Changes {
    /// The mean time between two changes of the same workflow, in nanoseconds.
    gap_ns: u64,
    /// By task slot: the time at which the task's context was last refreshed.
    refreshed_at: Vec<SimTime>,
}

/// The age of the context that a step has used.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ContextAge {
    /// The time since the version that the step read was created.
    pub age: SimDuration,
    /// The time since a newer version replaced it, if one has.
    pub superseded: Option<SimDuration>,
}

impl Changes {
    pub(in crate::swarm) fn new(rate_hz: f64) -> Option<Self> {
        (rate_hz > 0.0).then(|| Changes { gap_ns: (1e9 / rate_hz).max(1.0) as u64, refreshed_at: Vec::new() })
    }

    /// Records that `task` has the context as of `at`.
    pub(in crate::swarm) fn set(&mut self, task: TaskId, at: SimTime) {
        if self.refreshed_at.len() <= task.index() {
            self.refreshed_at.resize(task.index() + 1, SimTime::ZERO);
        }
        self.refreshed_at[task.index()] = at;
    }

    /// Gives `to` the context of `from`.
    pub(in crate::swarm) fn copy(&mut self, from: TaskId, to: TaskId) {
        self.set(to, self.refreshed_at.get(from.index()).copied().unwrap_or_default());
    }

    /// The age of the context of `task`, whose workflow has the random key `key`.
    pub(in crate::swarm) fn age(
        &self,
        task: TaskId,
        key: u64,
        released_at: SimTime,
        now: SimTime,
    ) -> ContextAge {
        let known_at = self.refreshed_at[task.index()].max(released_at);
        let (known, present) = ((known_at - released_at).as_ns(), (now - released_at).as_ns());
        ContextAge {
            age: SimDuration::from_ns(present - self.last(key, known).unwrap_or(0)),
            superseded: self.first(key, known, present).map(|at| SimDuration::from_ns(present - at)),
        }
    }

    /// The changes in the interval number `gap`, in nanoseconds since the arrival of the workflow with the random key
    /// `key`. Each interval is `gap_ns` long.
    fn in_interval(&self, key: u64, gap: u64) -> impl Iterator<Item = u64> {
        let draw = Stream::CONTEXT_CHANGE.draw_at(key, gap);
        let gap_ns = self.gap_ns;
        let offset_ns = move |number| (uniform(mixed(draw, number)) * gap_ns as f64) as u64;
        (0..poisson(uniform(draw))).map(move |number| gap * gap_ns + offset_ns(number))
    }

    /// The last change at or before `until`, in nanoseconds since the workflow's arrival.
    fn last(&self, key: u64, until: u64) -> Option<u64> {
        let gaps = (0..=until / self.gap_ns).rev();
        gaps.into_iter().find_map(|gap| self.in_interval(key, gap).filter(|at| *at <= until).max())
    }

    /// The first change after `from` and at or before `until`.
    fn first(&self, key: u64, from: u64, until: u64) -> Option<u64> {
        let is_next = |at: &u64| *at > from && *at <= until;
        (from / self.gap_ns..=until / self.gap_ns)
            .find_map(|gap| self.in_interval(key, gap).filter(is_next).min())
    }
}

/// The quantile `chance` of a Poisson distribution with mean 1: the number of changes in one interval.
fn poisson(chance: f64) -> u64 {
    let (mut count, mut probability, mut sum) = (0, NO_CHANGE_RATIO, NO_CHANGE_RATIO);
    while chance > sum && probability > 0.0 {
        count += 1;
        probability /= count as f64;
        sum += probability;
    }
    count
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_occur_at_the_configured_rate() {
        let changes = Changes::new(0.5).expect("the rate is positive");
        let count: usize = (0..100_000).map(|gap| changes.in_interval(7, gap).count()).sum();
        assert!((99_000..101_000).contains(&count), "{count}");
        assert_eq!([0.3, 0.5, 0.8].map(poisson), [0, 1, 2]);
    }

    #[test]
    fn last_and_first_return_the_adjacent_changes() {
        let changes = Changes::new(10.0).expect("the rate is positive");
        let mut all: Vec<u64> = (0..1000).flat_map(|gap| changes.in_interval(3, gap)).collect();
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
