//! The numbers of replicates that a search runs at a value, and the narrowest interval that few of them can give.

/// The number of replicates in a brief measurement.
pub(super) const BRIEF_REPLICATES: u32 = 4;

/// The number of replicates added at a time. It is fixed, so that results do not depend on the thread count.
pub(super) const BLOCK_REPLICATES: u32 = 10;

/// The number of large runs added at a time.
pub(super) const LARGE_REPLICATES: u32 = 3;

/// The number of replicates that follows a brief measurement in a coarse search. So few may still agree by chance.
pub(super) const FEW_REPLICATES_MAX: u32 = 6;

/// From this many replicates, their number grows by half at a time. Each step analyzes all runs again, so equal steps would
/// take quadratic time.
pub(super) const MANY_REPLICATES: u32 = 200;

/// A run with fewer tasks than this is sparse: it has at most ten latencies beyond its 95th percentile.
pub(super) const SPARSE_WORKFLOW_COUNT: f64 = 200.0;

/// Sparse runs need this many tasks in total, which puts ten latencies beyond the 99th percentile.
pub(super) const POOLED_WORKFLOW_COUNT_MIN: u64 = 1_000;

/// The most replicates of a sparse run. Such runs have so few events that the event budget limits neither time nor memory.
pub const SPARSE_REPLICATES_MAX: u32 = 2_000;

/// The number of replicates that follows `count` in a search that adds a `block` at a time.
pub(super) fn next_replicate_count(count: u32, block: u32) -> u32 {
    count + if count < MANY_REPLICATES { block } else { count / 2 }
}

/// From this precision upward, a search is coarse: a few long runs may measure a utilization.
pub(super) const COARSE_PRECISION_MIN: f64 = 0.015;

/// From this precision upward, a few long runs may also measure a latency, or a utilization during a fault.
pub(super) const ROUGH_PRECISION_MIN: f64 = 0.03;

/// The fewest replicates can agree by chance, so their interval has at least this fraction of the requested width.
const FEWEST_WIDTH_RATIO: f64 = 0.75;
/// Large runs meet a coarser precision without luck, so the fraction is at most that of this one.
const FEWEST_PRECISION_MAX: f64 = 0.02;

/// The smallest half-width of a crossing that rests on the fewest runs, as a fraction of the crossing.
pub(super) fn fewest_width_ratio(precision: f64) -> f64 {
    FEWEST_WIDTH_RATIO * precision.min(FEWEST_PRECISION_MAX)
}
