//! Warm-up: detects the initial transient of a run, which must not be measured (MSER-5).
//!
//! MSER-5 (White, Cobb and Spratt, "A comparison of five steady-state truncation heuristics for
//! simulation", WSC 2000): average the output in batches of five, then cut the d batches that make
//! the squared standard error of the mean of the rest the smallest: Σ(Y − Ȳ)² ÷ (n − d)².

use crate::kernel::SimTime;

/// Observations in a batch, at first.
const BATCH: u32 = 5;
/// At this number of batches, neighbours are joined, which bounds the memory of long runs.
const BATCH_COUNT_MAX: usize = 65_536;
/// Smallest number of batches after the cut.
const BATCH_COUNT_LEFT_MIN: usize = 5;
/// Latencies are constant if their batches differ by at most this fraction of their mean.
const CONSTANT_RATIO_MAX: f64 = 0.02;
/// A slope counts as a trend from this many standard errors upward.
const TREND_ERRORS_MIN: f64 = 3.0;

/// Latencies in the order of their completion, in batches.
#[derive(Clone, Debug)]
pub struct LatencyBatches {
    /// The sum of the latencies in each batch, in ns, and the time of its last completion.
    batches: Vec<(u128, SimTime)>,
    /// Observations in a full batch: five, doubled each time that neighbours are joined.
    batch: u32,
    /// The shortest and the longest latency.
    range_ns: (u64, u64),
    open_sum_ns: u128,
    open_count: u32,
}

/// The end of the warm-up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Truncation {
    /// Everything before this instant is warm-up.
    At(SimTime),
    /// The latencies still change after half of the run, or are too few: no steady state was found.
    NoSteadyState,
}

impl Default for LatencyBatches {
    fn default() -> Self {
        LatencyBatches {
            batches: Vec::with_capacity(BATCH_COUNT_MAX),
            batch: BATCH,
            range_ns: (u64::MAX, 0),
            open_sum_ns: 0,
            open_count: 0,
        }
    }
}

impl LatencyBatches {
    /// Adds the latency of a task that completed at `now`.
    pub fn record(&mut self, now: SimTime, latency_ns: u64) {
        self.open_sum_ns += u128::from(latency_ns);
        self.open_count += 1;
        self.range_ns = (self.range_ns.0.min(latency_ns), self.range_ns.1.max(latency_ns));
        if self.open_count == self.batch {
            self.batches.push((self.open_sum_ns, now));
            (self.open_sum_ns, self.open_count) = (0, 0);
            if self.batches.len() == BATCH_COUNT_MAX {
                self.join_neighbours();
            }
        }
    }

    fn join_neighbours(&mut self) {
        let joined = self.batches.len() / 2;
        for index in 0..joined {
            let (first, second) = (self.batches[2 * index], self.batches[2 * index + 1]);
            self.batches[index] = (first.0 + second.0, second.1);
        }
        self.batches.truncate(joined);
        self.batch *= 2;
    }
}

/// MSER-5 on the latencies of all replicates of a cell, pooled: the mean over replicates of each
/// batch is taken, and the cut is the latest instant at which any replicate has left the batches
/// that are cut. With too few completions, no steady state is found, unless their latency is constant.
pub fn truncation_by_mser5(mut replicates: Vec<LatencyBatches>) -> Truncation {
    let batch = replicates.iter().map(|replicate| replicate.batch).max().unwrap_or(BATCH);
    for replicate in &mut replicates {
        while replicate.batch < batch {
            replicate.join_neighbours();
        }
    }
    let count = replicates.iter().map(|replicate| replicate.batches.len()).min().unwrap_or(0);
    let pooled: Vec<f64> = (0..count)
        .map(|index| replicates.iter().map(|replicate| replicate.batches[index].0 as f64).sum())
        .collect();
    let ends = replicates.iter().flat_map(|one| {
        [one.range_ns.0, one.range_ns.1].into_iter().filter(|_| one.range_ns.0 <= one.range_ns.1)
    });
    let ends: Vec<f64> = ends.map(|ns| ns as f64).collect();
    match cut(&pooled).or_else(|| is_constant(&ends).then_some(0)) {
        None => Truncation::NoSteadyState,
        Some(0) => Truncation::At(SimTime::ZERO),
        Some(cut) => {
            let ends = replicates.iter().map(|replicate| replicate.batches[cut - 1].1);
            Truncation::At(ends.max().unwrap_or(SimTime::ZERO))
        }
    }
}

/// The number of leading values to cut, which is at most half of them; `None` if they do not settle.
///
/// The best cut of a steady series is often near its end by chance, so a late cut only counts if there is a trend.
fn cut(values: &[f64]) -> Option<usize> {
    let half = values.len() / 2;
    if values.len() < 2 * BATCH_COUNT_LEFT_MIN {
        return None;
    }
    Some(best_cut(values, values.len())).filter(|cut| *cut <= half).or_else(|| match is_constant(values) {
        true => Some(0),
        false => Some(best_cut(values, half)).filter(|cut| !has_trend(&values[*cut..])),
    })
}

fn is_constant(values: &[f64]) -> bool {
    let (lowest, highest) =
        values.iter().fold((f64::MAX, 0.0_f64), |ends, one| (ends.0.min(*one), ends.1.max(*one)));
    !values.is_empty() && highest - lowest <= CONSTANT_RATIO_MAX * highest
}

/// Whether the least-squares slope of the values is significant.
fn has_trend(values: &[f64]) -> bool {
    let count = values.len() as f64;
    let mean = values.iter().sum::<f64>() / count;
    let (mut products, mut index_squares, mut squares) = (0.0, 0.0, 0.0);
    for (index, value) in values.iter().enumerate() {
        let (index, value) = (index as f64 - (count - 1.0) / 2.0, value - mean);
        products += index * value;
        index_squares += index * index;
        squares += value * value;
    }
    let explained = products * products / index_squares;
    explained * (count - 2.0) > TREND_ERRORS_MIN * TREND_ERRORS_MIN * (squares - explained)
        && !is_constant(values)
}

/// The cut of at most `cut_max` values that gives the rest the smallest standard error.
fn best_cut(values: &[f64], cut_max: usize) -> usize {
    // Values are centred first, so that the sums of squares do not cancel.
    let centre = values.iter().sum::<f64>() / values.len() as f64;
    let (mut sum, mut sum_of_squares) = (0.0, 0.0);
    let mut best = (f64::INFINITY, 0);
    for index in (0..values.len()).rev() {
        let value = values[index] - centre;
        sum += value;
        sum_of_squares += value * value;
        let left = values.len() - index;
        let count = left as f64;
        let statistic = (sum_of_squares - sum * sum / count).max(0.0) / (count * count);
        if left >= BATCH_COUNT_LEFT_MIN && index <= cut_max && statistic <= best.0 {
            best = (statistic, index);
        }
    }
    best.1
}

#[cfg(test)]
mod tests {
    use super::*;

    fn replicate(latency_ns: impl Fn(u64) -> u64) -> LatencyBatches {
        let mut batches = LatencyBatches::default();
        for second in 0..1_000 {
            batches.record(SimTime::from_ns(second), latency_ns(second));
        }
        batches
    }

    #[test]
    fn a_steady_run_is_not_cut() {
        let steady = vec![replicate(|_| 100), replicate(|_| 100)];
        assert_eq!(truncation_by_mser5(steady), Truncation::At(SimTime::ZERO));
    }

    #[test]
    fn an_initial_hump_is_cut_where_it_ends() {
        let hump = |second| if second < 100 { 1_000 } else { 100 };
        assert_eq!(truncation_by_mser5(vec![replicate(hump)]), Truncation::At(SimTime::from_ns(99)));
    }

    #[test]
    fn a_run_that_grows_to_its_end_has_no_steady_state() {
        assert_eq!(truncation_by_mser5(vec![replicate(|second| second)]), Truncation::NoSteadyState);
    }

    #[test]
    fn joined_batches_lead_to_the_same_cut() {
        let hump = |second| if second < 100 { 1_000 } else { 100 };
        let mut coarse = replicate(hump);
        coarse.join_neighbours();
        let cut = truncation_by_mser5(vec![replicate(hump), coarse]);
        assert_eq!(cut, Truncation::At(SimTime::from_ns(99)));
    }
}
