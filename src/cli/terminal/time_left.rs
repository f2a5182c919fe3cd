//! Estimates the remaining time from the durations of finished runs.
//!
//! Runs differ in cost by orders of magnitude, and the largest start first, so the fraction of finished runs is a poor
//! guide. A remaining run is estimated by the mean of finished runs with the same topology and agent count. If there
//! are none, the nearest agent count is scaled linearly, preferably from the same topology. Early estimates are the
//! roughest, because only some topologies have finished runs.

use std::collections::BTreeMap;

use ceiling_study::experiment::Piece;

/// The planned runs, and the times of the finished ones.
#[derive(Clone, Debug)]
pub(in crate::cli) struct TimeLeft {
    job_count: u64,
    stats: BTreeMap<Piece, KindStats>,
}

/// Counts and total time of the runs that have the same topology, agent count and pilot flag.
#[derive(Clone, Copy, Debug, Default)]
struct KindStats {
    planned_count: u64,
    done_count: u64,
    /// Total time of the finished ones.
    done_ns: u64,
}

impl KindStats {
    fn mean_ns(self) -> f64 {
        self.done_ns as f64 / self.done_count as f64
    }
}

impl TimeLeft {
    /// No runs yet, on `job_count` threads.
    pub(in crate::cli) fn new(job_count: usize) -> Self {
        TimeLeft { job_count: job_count as u64, stats: BTreeMap::new() }
    }

    /// Adds planned runs.
    pub(in crate::cli) fn plan(&mut self, pieces: &[Piece]) {
        for piece in pieces {
            self.stats.entry(*piece).or_default().planned_count += 1;
        }
    }

    /// Removes a planned run that was found in the cache.
    pub(in crate::cli) fn forget(&mut self, piece: Piece) {
        let stats = self.stats.entry(piece).or_default();
        stats.planned_count = stats.planned_count.saturating_sub(1);
    }

    /// Records a finished run and its time.
    pub(in crate::cli) fn note_done(&mut self, piece: Piece, wall_ns: u64) {
        let stats = self.stats.entry(piece).or_default();
        stats.done_count += 1;
        stats.done_ns += wall_ns;
    }

    /// The estimated time left in nanoseconds, `elapsed_ns` after the start. `None` before the first run has finished.
    pub(in crate::cli) fn estimate_ns(&self, elapsed_ns: u64) -> Option<u64> {
        let (mut all_ns, mut longest_ns) = (0.0, 0.0_f64);
        for (piece, stats) in self.stats.iter().filter(|(_, stats)| stats.planned_count > 0) {
            let cost_ns = self.cost_ns(*piece)?;
            let left_count = stats.planned_count.saturating_sub(stats.done_count);
            all_ns += stats.done_ns as f64 + cost_ns * left_count as f64;
            longest_ns = if left_count > 0 { longest_ns.max(cost_ns) } else { longest_ns };
        }
        let left_count: u64 =
            self.stats.values().map(|stats| stats.planned_count.saturating_sub(stats.done_count)).sum();
        if left_count == 0 {
            return Some(0);
        }
        // Assume that all threads were busy throughout, which accounts for the progress of unfinished runs.
        let jobs = self.job_count.min(left_count).max(1) as f64;
        let done_ns = elapsed_ns as f64 * self.job_count as f64;
        let rest_ns = (all_ns - done_ns) / jobs;
        // If runs overrun their estimates, fall back to half the cost of the longest remaining kind.
        Some(rest_ns.max(longest_ns / (2.0 * jobs)) as u64)
    }

    /// The estimated time of a run.
    fn cost_ns(&self, piece: Piece) -> Option<f64> {
        let done = || self.stats.iter().filter(|(_, stats)| stats.done_count > 0);
        let nearest = |is_similar: &dyn Fn(&Piece) -> bool| {
            let similar = done().filter(|(other, _)| is_similar(other));
            let distance = |other: &Piece| ratio(other.agent_count, piece.agent_count);
            let nearest = similar.min_by(|(one, _), (other, _)| distance(one).total_cmp(&distance(other)));
            nearest.map(|(other, stats)| {
                stats.mean_ns() * f64::from(piece.agent_count) / f64::from(other.agent_count)
            })
        };
        nearest(&|other| other.topology == piece.topology && other.is_pilot == piece.is_pilot)
            .or_else(|| nearest(&|other| other.topology == piece.topology))
            .or_else(|| nearest(&|_| true))
    }
}

/// The larger of two agent counts divided by the smaller.
fn ratio(one: u32, other: u32) -> f64 {
    f64::from(one.max(other)) / f64::from(one.min(other))
}

#[cfg(test)]
mod tests {
    use super::*;

    const S: u64 = 1_000_000_000;

    fn piece(topology: usize, agent_count: u32) -> Piece {
        Piece { topology, agent_count, is_pilot: false }
    }

    #[test]
    fn cost_is_assumed_proportional_to_the_agent_count() {
        let mut left = TimeLeft::new(1);
        left.plan(&[piece(0, 1000), piece(0, 100), piece(0, 10)]);
        assert_eq!(left.estimate_ns(0), None);
        left.note_done(piece(0, 1000), 100 * S);
        assert_eq!(left.estimate_ns(100 * S), Some(11 * S));
    }

    #[test]
    fn measured_times_take_precedence_over_extrapolation() {
        let mut left = TimeLeft::new(1);
        left.plan(&[piece(0, 1000), piece(0, 10), piece(0, 10), piece(1, 10), piece(1, 10)]);
        for (done, took_s) in [(piece(0, 1000), 100), (piece(0, 10), 7), (piece(1, 10), 30)] {
            left.note_done(done, took_s * S);
        }
        assert_eq!(left.estimate_ns(137 * S), Some(37 * S));
    }

    #[test]
    fn remaining_work_is_split_across_threads_and_counts_partial_runs() {
        let mut left = TimeLeft::new(2);
        left.plan(&[piece(0, 10); 4]);
        left.note_done(piece(0, 10), 10 * S);
        // The total is 40 s, and each thread has worked for 12 s.
        assert_eq!(left.estimate_ns(12 * S), Some(8 * S));
        for _ in 0..3 {
            left.note_done(piece(0, 10), 10 * S);
        }
        assert_eq!(left.estimate_ns(20 * S), Some(0));
    }
}
