//! Recognizes the collapse of a KV cache in the results at several loads.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{RunResult, judged_estimate, queue_loads};

/// A collapse lowers the throughput by this fraction. It also lowers the cache hits, or raises the preemptions per call, by
/// `CAUSE_MIN`.
const FALL_RATIO_MIN: f64 = 0.05;
const CAUSE_MIN: f64 = 0.02;
/// A cache is thrashing if it has at least this utilization, and has lost most of the hits of a lower load. With open
/// arrivals it suffices that one run has lost a quarter, because that run does not recover.
const THRASHING_USE_RATIO_MIN: f64 = 0.5;
const CLOSED_HIT_FACTOR_MAX: f64 = 0.5;
const OPEN_HIT_FACTOR_MAX: f64 = 0.75;
/// Fewer hits are no reuse that could be lost.
const HIT_RATIO_MIN: f64 = 0.2;

/// The highest throughput, and the collapse beyond it.
#[derive(Clone, Debug)]
pub struct Peak {
    /// The load with the highest throughput.
    pub top: Level,
    /// Half the width of the loads whose throughput is about as high.
    pub half_width: f64,
    /// The higher load with the lowest throughput.
    pub beyond: Level,
    /// The KV cache that is fullest there.
    pub cache: ResourceLoad,
    /// Whether the ceiling is the fraction of the peak's load that a limit on utilization allows.
    pub sets_ceiling: bool,
}

/// The results at one load.
#[derive(Clone, Copy, Debug)]
pub struct Level {
    /// The agent count, or the value of the searched key.
    pub value: f64,
    /// The completed tasks per second.
    pub throughput_hz: Estimate,
    /// The fraction of the input tokens that were cached.
    pub hit_ratio: f64,
    /// The same in the run with the fewest hits, among those with a busy cache.
    pub worst_hit_ratio: Option<f64>,
    /// The preemptions per call.
    pub preemption_count: f64,
    /// Whether work arrives regardless of the work in progress.
    pub is_open: bool,
    pub(super) kv_ratio: f64,
    has_evictions: bool,
}

impl Level {
    /// Returns `None` if the runs have no metrics, or no KV cache with a size.
    pub fn of(value: f64, runs: &[RunResult], is_open: bool) -> Option<Level> {
        let mean = |metric| judged_estimate(runs, metric).map_or(0.0, |estimate| estimate.mean);
        let is_busy = |run: &&RunResult| {
            fullest_cache(std::slice::from_ref(run))
                .is_some_and(|cache| cache.utilization >= THRASHING_USE_RATIO_MIN)
        };
        let hits =
            runs.iter().filter(is_busy).filter_map(|run| run.judged().figures.value(MetricKey::CacheHits));
        Some(Level {
            value,
            throughput_hz: judged_estimate(runs, MetricKey::Throughput)?,
            hit_ratio: mean(MetricKey::CacheHits),
            worst_hit_ratio: hits.reduce(f64::min),
            preemption_count: mean(MetricKey::Preemptions),
            is_open,
            kv_ratio: fullest_cache(runs)?.utilization,
            has_evictions: mean(MetricKey::Evictions) > 0.0,
        })
    }

    /// Among `levels` in ascending order: the highest throughput before the cache thrashes, and the lowest beyond it, if
    /// that is a collapse.
    pub fn collapse(levels: &[Level]) -> Option<(Level, Level)> {
        let (top, later) = levels[highest(levels)?..].split_first()?;
        let thrashing = Level::first_thrashing(levels).filter(|_| top.is_open);
        let later = thrashing.map_or(later, |index| &levels[index..]);
        let beyond = later.iter().min_by(|one, other| one.hz().total_cmp(&other.hz()))?;
        let has_fallen = top.hz() - beyond.hz()
            > (FALL_RATIO_MIN * top.hz()).max(libm::hypot(top.error(), beyond.error()));
        let has_cause = top.hit_ratio - beyond.hit_ratio >= CAUSE_MIN
            || beyond.preemption_count - top.preemption_count >= CAUSE_MIN;
        // Retries also change the hits, and a cache with much room also evicts prefixes that no call needs again.
        let is_short = beyond.has_evictions && beyond.kv_ratio >= THRASHING_USE_RATIO_MIN;
        (thrashing.is_some() || has_fallen && has_cause && is_short).then_some((*top, *beyond))
    }

    /// The index of the lowest of the ascending `levels` at which the cache thrashes.
    pub fn first_thrashing(levels: &[Level]) -> Option<usize> {
        let mut best_ratio = 0.0_f64;
        levels.iter().position(|level| {
            best_ratio = best_ratio.max(level.hit_ratio);
            let has_lost = match level.is_open {
                true => level.worst_hit_ratio.is_some_and(|ratio| ratio < OPEN_HIT_FACTOR_MAX * best_ratio),
                false => {
                    level.kv_ratio >= THRASHING_USE_RATIO_MIN
                        && level.hit_ratio < CLOSED_HIT_FACTOR_MAX * best_ratio
                }
            };
            has_lost && level.has_evictions && best_ratio >= HIT_RATIO_MIN && best_ratio > level.hit_ratio
        })
    }

    pub(super) fn hz(&self) -> f64 {
        self.throughput_hz.mean
    }

    pub(super) fn error(&self) -> f64 {
        self.throughput_hz.half_width.unwrap_or(0.0)
    }
}

/// The index of the highest throughput before the cache thrashes. Far beyond that, a run can end before its contexts have
/// grown, and then has a higher one. With open arrivals, throughput follows the load until the cache thrashes.
pub(super) fn highest(levels: &[Level]) -> Option<usize> {
    match Level::first_thrashing(levels) {
        Some(index) if levels[index].is_open => index.checked_sub(1),
        end => (0..end.unwrap_or(levels.len()))
            .rev()
            .max_by(|one, other| levels[*one].hz().total_cmp(&levels[*other].hz())),
    }
}

pub(crate) fn fullest_cache(runs: &[RunResult]) -> Option<ResourceLoad> {
    let caches = queue_loads(runs).into_iter().map(|queue| queue.resource).filter(ResourceLoad::is_kv_cache);
    caches.max_by(|one, other| one.utilization.total_cmp(&other.utilization))
}
