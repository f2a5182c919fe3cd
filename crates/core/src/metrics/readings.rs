//! The readings of a run from which follows whether it has settled.

use serde::{Deserialize, Serialize};

use super::Deadlock;
use crate::kernel::{Nanoseconds, SimDuration};

/// What a run of a chosen length has measured in the part of its window that must be steady.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Readings {
    /// The time from the start of the run to the end of its window.
    #[serde(with = "Nanoseconds")]
    pub duration: SimDuration,
    /// The time before its window.
    #[serde(with = "Nanoseconds")]
    pub warm_up: SimDuration,
    /// The time in which its load has risen.
    #[serde(with = "Nanoseconds")]
    pub ramp: SimDuration,
    /// The length of both halves together.
    #[serde(with = "Nanoseconds")]
    pub span: SimDuration,
    /// The first and the second half.
    pub halves: [Half; 2],
    /// The total time that each task has waited in queues, and each wait at a gate.
    pub waits: TimeSums,
    /// The ages of the tasks that were unfinished at the end of the drain. `None` if the run has no drain.
    pub unfinished: Option<TimeSums>,
    /// Whether a call has timed out, so that its retry may add to the load.
    pub has_timeouts: bool,
    /// The deadlock of the same run with less headroom, if its waits can form a cycle.
    pub near_deadlock: Option<Deadlock>,
}

/// The readings of one half. A task belongs to the half in which it arrives.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Half {
    /// The latencies of all tasks, and then those of each group. An unfinished task counts with its age.
    pub latencies: Vec<TimeSums>,
    /// The tasks that have failed.
    pub failed_count: u64,
    /// The tasks that have missed their `deadline` or `start_within`.
    pub late_count: u64,
    /// The problems that were answered.
    pub answer_count: u64,
    /// The problems that were answered by a reuse.
    pub reuse_count: u64,
    /// The utilization of all agents together, and then of their inboxes and of each other station with a limit.
    pub utilizations: Vec<f32>,
    /// The mean size of the stored outcomes and histories.
    pub stored_bytes: f64,
    /// The mean number of agents that an autoscaler has running.
    pub agents_up: f64,
}

/// The sums of some times and of their squares.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimeSums {
    /// The number of times.
    pub count: u64,
    sum_us: u128,
    squares_us: u128,
}

impl TimeSums {
    /// Adds a time.
    #[inline]
    pub fn record(&mut self, time_ns: u64) {
        let time_us = u128::from(time_ns / 1_000);
        self.count += 1;
        self.sum_us += time_us;
        self.squares_us = self.squares_us.saturating_add(time_us * time_us);
    }

    /// The times of both.
    #[must_use]
    pub fn merged(self, other: TimeSums) -> TimeSums {
        TimeSums {
            count: self.count + other.count,
            sum_us: self.sum_us + other.sum_us,
            squares_us: self.squares_us.saturating_add(other.squares_us),
        }
    }

    /// Their fraction of the number or of the sum of `all` times, whichever is larger.
    pub fn ratio_of(self, all: TimeSums) -> f64 {
        (self.count as f64 / all.count.max(1) as f64).max(self.sum_us as f64 / all.sum_us.max(1) as f64)
    }

    /// The mean, or `None` without a time.
    pub fn mean_s(self) -> Option<f64> {
        (self.count > 0).then(|| self.sum_us as f64 / self.count as f64 / 1e6)
    }

    /// The mean in which each time is its own weight, Σt² ÷ Σt. Times of zero do not lower it.
    pub fn weighted_mean_s(self) -> f64 {
        self.squares_us as f64 / self.sum_us.max(1) as f64 / 1e6
    }
}
