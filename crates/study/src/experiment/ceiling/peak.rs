//! Searches for the load at which a self-hosted model's throughput peaks, before its KV cache collapses.
//!
//! Throughput is not monotonic there, so a bisection cannot find it, and utilization gives no warning. The search scans the
//! load by factors of two, and then narrows the gaps next to the highest throughput.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_scenario::{CeilingQuestion, Limit};

use super::evaluations::{Evaluations, Halt};
use super::found::{Criterion, Ending, FoundCeiling};
use super::variable::{Range, Variable};
use crate::analysis::Estimate;
use crate::experiment::results::mean_resources;
use crate::experiment::{Execution, ExperimentError, RunResult, pooled_estimate};

/// The fewest and the most replicates at each load.
const REPLICATE_COUNTS: (u32, u32) = (4, 10);
/// The most loads that are measured in each direction, and next to the peak.
const STEP_COUNT_MAX: usize = 16;
/// The scan ends at this multiple of the first load with `PLATEAU_RATIO` of the highest throughput.
const BEYOND_FACTOR: f64 = 2.9;
const PLATEAU_RATIO: f64 = 0.9;
/// The loads next to the peak differ by at most this factor.
const GAP_FACTOR_MAX: f64 = 1.06;
/// A throughput within this fraction of the highest, or within its interval, may be the peak.
const NEAR_RATIO: f64 = 0.02;
/// A collapse lowers the throughput by this fraction. It also lowers the cache hits, or raises the preemptions per call, by
/// `CAUSE_MIN`.
const FALL_RATIO_MIN: f64 = 0.05;
const CAUSE_MIN: f64 = 0.02;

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
    /// The preemptions per call.
    pub preemption_count: f64,
    kv_ratio: f64,
}

impl Level {
    /// Returns `None` if the runs have no metrics.
    pub fn of(value: f64, runs: &[RunResult]) -> Option<Level> {
        let mean = |metric| pooled_estimate(runs, metric).map_or(0.0, |estimate| estimate.mean);
        Some(Level {
            value,
            throughput_hz: pooled_estimate(runs, MetricKey::Throughput)?,
            hit_ratio: mean(MetricKey::CacheHits),
            preemption_count: mean(MetricKey::Preemptions),
            kv_ratio: fullest_cache(runs)?.busy_ratio,
        })
    }

    /// Among `levels` in ascending order: the highest throughput, and the lowest beyond it if that is a collapse.
    pub fn collapse(levels: &[Level]) -> Option<(Level, Level)> {
        let (top, later) = levels[highest(levels)?..].split_first()?;
        let beyond = later.iter().min_by(|one, other| one.hz().total_cmp(&other.hz()))?;
        let has_fallen = top.hz() - beyond.hz()
            > (FALL_RATIO_MIN * top.hz()).max(libm::hypot(top.error(), beyond.error()));
        let has_cause = top.hit_ratio - beyond.hit_ratio >= CAUSE_MIN
            || beyond.preemption_count - top.preemption_count >= CAUSE_MIN;
        (has_fallen && has_cause).then_some((*top, *beyond))
    }

    fn hz(&self) -> f64 {
        self.throughput_hz.mean
    }

    fn error(&self) -> f64 {
        self.throughput_hz.half_width.unwrap_or(0.0)
    }
}

impl FoundCeiling {
    /// The peak of the throughput, if a KV cache collapses beyond it. Like the check, it is stored in the first evaluation.
    pub fn peak(&self) -> Option<&Peak> {
        self.evaluations.first()?.peak.as_deref()
    }

    /// Whether the peak has set the ceiling.
    pub fn is_set_by_peak(&self) -> bool {
        self.peak().is_some_and(|peak| peak.sets_ceiling)
    }
}

/// A search over a variable that may add load.
pub(super) struct PeakSearch<'a> {
    pub(super) variable: &'a dyn Variable,
    pub(super) topology: usize,
    pub(super) question: &'a CeilingQuestion,
    pub(super) execution: &'a Execution<'a>,
    /// The scenario's own value.
    pub(super) start: f64,
}

impl PeakSearch<'_> {
    /// Finds the peak, if there is one, and then lets `search` find the ceiling in the part of `range` that can hold it.
    ///
    /// The peak is the capacity of the KV cache. A limit of 80 % utilization therefore allows 80 % of its load.
    pub(super) fn then(
        &self,
        range: Range,
        search: impl Fn(Range) -> Result<FoundCeiling, ExperimentError>,
    ) -> Result<FoundCeiling, ExperimentError> {
        let Some((scanned, replicate_count)) = self.scanned(range) else { return search(range) };
        let evaluations =
            Evaluations::new(self.variable, self.topology, self.execution, self.question.event_count_max / 2);
        let mut scan = Scan { evaluations, range: scanned, replicate_count, levels: Vec::new() };
        let peak = scan.peak(scanned.nearest(self.start))?;
        let event_count = scan.evaluations.event_count.get();
        let mut found = match peak {
            Some(mut peak) => {
                let mut found = self.ceiling(&mut peak, range, search)?;
                let check = found.evaluations.first_mut().and_then(|first| first.check.take());
                let mut scanned = scan.evaluations.into_all();
                scanned.retain(|one| found.evaluations.iter().all(|known| known.value != one.value));
                found.evaluations.append(&mut scanned);
                found.evaluations.sort_by(|one, other| one.value.total_cmp(&other.value));
                (found.evaluations[0].check, found.evaluations[0].peak) = (check, Some(Box::new(peak)));
                found
            }
            None => search(range)?,
        };
        found.event_count += event_count;
        Ok(found)
    }

    /// The part of `range` in which each doubling adds load, and the replicates per load. Returns `None` if there is no
    /// such part, or if the scenario cannot forecast a collapse.
    fn scanned(&self, range: Range) -> Option<(Range, u32)> {
        let start = range.nearest(self.start);
        let (scenario, _) = self.variable.at(start)?;
        let is_known = scenario.hosted().all(|(_, hosting)| !hosting.is_prefill_guessed);
        (scenario.behavior.models.as_ref()?.has_kv_limit() && is_known && !scenario.lasts_until_done())
            .then_some(())?;
        let load = |value: f64| {
            let (scenario, agent_count) = self.variable.at(value)?;
            let arrivals = &scenario.workload.arrivals;
            Some(arrivals.rate_hz(agent_count).unwrap_or_else(|| arrivals.client_count(agent_count) as f64))
        };
        let adds_load =
            |value: &f64| load(*value).zip(load(2.0 * value)).is_some_and(|(one, other)| other > one);
        // Several agents may share one client.
        let mut lowest =
            std::iter::successors(Some(range.min), |value| Some(2.0 * value)).take(STEP_COUNT_MAX);
        let min =
            if range.is_whole { lowest.find(adds_load)? } else { adds_load(&start).then_some(range.min)? };
        let replicate_count = scenario.replicate_count.clamp(REPLICATE_COUNTS.0, REPLICATE_COUNTS.1);
        Some((Range { min: min.min(range.max), ..range }, replicate_count))
    }

    fn ceiling(
        &self,
        peak: &mut Peak,
        range: Range,
        search: impl Fn(Range) -> Result<FoundCeiling, ExperimentError>,
    ) -> Result<FoundCeiling, ExperimentError> {
        let limits = || self.question.limits.iter();
        let covers_cache = |limit: &&Limit| {
            limit.relation.is_upper()
                && matches!(limit.figure(), Some(MetricKey::BusiestResource | MetricKey::HottestStation))
        };
        let Some(limit) =
            limits().filter(covers_cache).min_by(|one, other| one.level.total_cmp(&other.level))
        else {
            // A minimum throughput is missed on both sides of the peak.
            let is_minimum = |limit: &Limit| {
                !limit.relation.is_upper()
                    && matches!(limit.figure(), Some(MetricKey::Throughput | MetricKey::OutputRate))
            };
            let above = limits()
                .any(is_minimum)
                .then(|| search(Range { min: peak.top.value, ..range }))
                .transpose()?;
            return above.filter(|found| found.holds_at.is_some()).map_or_else(|| search(range), Ok);
        };
        let mean = (limit.level.min(1.0) * peak.top.value).max(range.min);
        let found =
            search(Range { max: range.nearest(if range.is_whole { mean.floor() } else { mean }), ..range })?;
        peak.sets_ceiling = found.ending == Ending::HoldsThroughout;
        if !peak.sets_ceiling {
            return Ok(found);
        }
        let half_width = Some(limit.level.min(1.0) * peak.half_width);
        Ok(FoundCeiling {
            estimate: Some(Estimate { mean, half_width, ..peak.top.throughput_hz }),
            broke_first: Some(Criterion::Limit(limit.clone())),
            station: Some(peak.cache.name.clone()),
            ending: Ending::NoCurve,
            breaks_at: Some(peak.top.value),
            ..found
        })
    }
}

/// The loads that have been measured.
struct Scan<'a> {
    evaluations: Evaluations<'a>,
    range: Range,
    replicate_count: u32,
    /// In ascending order.
    levels: Vec<Level>,
}

impl Scan<'_> {
    fn peak(&mut self, start: f64) -> Result<Option<Peak>, ExperimentError> {
        // The scenario's own load may be too much for its budget.
        let mut value = start;
        while !self.measure(value)? && value > self.range.min.max(start / 1e3) {
            value = self.range.nearest(value / 4.0);
        }
        for next in [Scan::lower, Scan::higher, Scan::nearer] {
            for _ in 0..STEP_COUNT_MAX {
                let Some(value) = highest(&self.levels).and_then(|top| next(self, top)) else { break };
                if !self.measure(self.range.nearest(value))? {
                    break;
                }
            }
        }
        let Some((top, beyond)) = Level::collapse(&self.levels) else { return Ok(None) };
        let is_near = |level: &Level| level.hz() >= top.hz() - top.error().max(NEAR_RATIO * top.hz());
        let ends = [self.levels.iter().position(is_near), self.levels.iter().rposition(is_near)]
            .map(Option::unwrap_or_default);
        let [lower, upper] =
            [(ends[0], ends[0].saturating_sub(1)), (ends[1], ends[1] + 1)].map(|(end, next)| {
                self.levels[end].value.midpoint(self.levels.get(next).unwrap_or(&self.levels[end]).value)
            });
        let runs =
            self.evaluations.done.iter().find(|one| one.value == beyond.value).map(|one| &one.runs[..]);
        let cache = runs.and_then(fullest_cache);
        Ok(cache.map(|cache| Peak {
            top,
            half_width: (upper - lower) / 2.0,
            beyond,
            cache,
            sets_ceiling: false,
        }))
    }

    /// Half the lowest load, unless throughput clearly rises from there. In a collapse it is flat.
    fn lower(&self, top: usize) -> Option<f64> {
        let lowest = self.levels[0];
        (lowest.hz() >= PLATEAU_RATIO * self.levels[top].hz() || lowest.kv_ratio >= PLATEAU_RATIO)
            .then_some(lowest.value / 2.0)
    }

    /// Twice the highest load, unless throughput has stopped rising long before.
    fn higher(&self, top: usize) -> Option<f64> {
        let plateau = self.levels.iter().find(|level| level.hz() >= PLATEAU_RATIO * self.levels[top].hz())?;
        let last = self.levels.last()?.value;
        (last < BEYOND_FACTOR * plateau.value && self.levels[top].hz() > 0.0).then_some(2.0 * last)
    }

    /// The middle of the wider gap next to the highest throughput, if the scan has passed a full cache or a fall.
    fn nearer(&self, top: usize) -> Option<f64> {
        let is_full = self.levels.iter().any(|level| level.kv_ratio >= PLATEAU_RATIO);
        (is_full || Level::collapse(&self.levels).is_some()).then_some(())?;
        let around = &self.levels[top.saturating_sub(1)..self.levels.len().min(top + 2)];
        let gaps = around.windows(2).map(|pair| (pair[0].value, pair[1].value));
        let open = gaps.filter(|(low, high)| {
            *high > GAP_FACTOR_MAX * low && !(self.range.is_whole && high - low <= 1.0)
        });
        open.max_by(|one, other| (one.1 / one.0).total_cmp(&(other.1 / other.0)))
            .map(|(low, high)| (low * high).sqrt())
    }

    /// Returns `false` if the load is already known, is not allowed, or takes too many events.
    fn measure(&mut self, value: f64) -> Result<bool, ExperimentError> {
        let index = self.levels.partition_point(|level| level.value < value);
        if self.levels.get(index).is_some_and(|level| level.value == value) {
            return Ok(false);
        }
        let level = match self.evaluations.runs(value, self.replicate_count) {
            Ok(runs) => Level::of(value, runs),
            Err(Halt::Failed(error)) => return Err(error),
            Err(Halt::BudgetSpent | Halt::OutOfRange) => None,
        };
        Ok(level.inspect(|level| self.levels.insert(index, *level)).is_some())
    }
}

/// The index of the highest throughput.
fn highest(levels: &[Level]) -> Option<usize> {
    (0..levels.len()).rev().max_by(|one, other| levels[*one].hz().total_cmp(&levels[*other].hz()))
}

fn fullest_cache(runs: &[RunResult]) -> Option<ResourceLoad> {
    let caches = mean_resources(runs).into_iter().filter(ResourceLoad::is_kv_cache);
    caches.max_by(|one, other| one.busy_ratio.total_cmp(&other.busy_ratio))
}
