//! Searches for the load at which a self-hosted model's throughput peaks, before its KV cache collapses.
//!
//! Throughput is not monotonic there, so a bisection cannot find it, and utilization gives no warning. The search scans the
//! load by factors of two, and then narrows the gaps next to the highest throughput.
//!
//! If throughput falls by 5 % while the cache thrashes, its *peak* is the capacity, and a requirement of 80 %
//! utilization allows 80 % of that load. The interval covers the loads within 2 % of the highest throughput or within
//! its noise, but not the error of the model. `run` can support a count above the ceiling of `find`.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{Execution, ExperimentError};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{CeilingQuestion, Limit};

use super::collapse::{fullest_cache, highest};
use super::ending::Ending;
use super::evaluations::{Evaluations, Halt};
use super::found::{Criterion, FoundCeiling};
use super::replicates::{BLOCK_REPLICATES, BRIEF_REPLICATES};
use super::variable::{Range, Variable};
use crate::judge::Violation;
use crate::search::{Level, Peak};

/// The most loads that are measured in each direction, and next to the peak.
const STEP_COUNT_MAX: usize = 16;
/// The scan ends at this multiple of the first load with `PLATEAU_RATIO` of the highest throughput.
const BEYOND_FACTOR: f64 = 2.9;
const PLATEAU_RATIO: f64 = 0.9;
/// The scan starts where the utilization of the KV cache is below this.
const LIGHT_RATIO: f64 = 0.3;
/// The loads next to the peak differ by at most this factor.
const GAP_FACTOR_MAX: f64 = 1.06;
/// The least relative error of the load at which the first of several runs with open arrivals collapses.
const OPEN_ERROR_RATIO: f64 = 0.1;
/// A throughput within this fraction of the highest, or within its interval, may be the peak.
const NEAR_RATIO: f64 = 0.02;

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
        let mut peak = scan.peak(scanned.nearest(self.start))?;
        let event_count = scan.evaluations.event_count.get();
        let mut found = match &mut peak {
            Some(peak) => self.ceiling(peak, range, search)?,
            None => search(range)?,
        };
        if peak.is_some() || Level::first_thrashing(&scan.levels).is_some() {
            let mut scanned = scan.evaluations.into_all();
            scanned.retain(|one| found.evaluations.iter().all(|known| known.value != one.value));
            found.evaluations.append(&mut scanned);
            found.evaluations.sort_by(|one, other| one.value.total_cmp(&other.value));
        }
        found.peak = peak.map(Box::new);
        found.event_count += event_count;
        Ok(found)
    }

    /// The part of `range` in which each doubling adds load, and the replicates per load. Returns `None` if there is no
    /// such part, or if the scenario cannot forecast a collapse.
    fn scanned(&self, range: Range) -> Option<(Range, u32)> {
        let start = range.nearest(self.start);
        let (scenario, _) = self.variable.at(start)?;
        let is_known = scenario.hosted().all(|(_, hosting)| !hosting.is_prefill_guessed);
        if !scenario.named_models()?.has_kv_limit() || !is_known || scenario.lasts_until_done() {
            return None;
        }
        let adds_load = |value: &f64| self.variable.adds_load_at(*value);
        // Several agents may share one client.
        let mut lowest =
            std::iter::successors(Some(range.min), |value| Some(2.0 * value)).take(STEP_COUNT_MAX);
        let min =
            if range.is_whole { lowest.find(adds_load)? } else { adds_load(&start).then_some(range.min)? };
        let replicate_count = scenario.replicate_count.clamp(BRIEF_REPLICATES, BLOCK_REPLICATES);
        Some((Range { min: min.min(range.max), ..range }, replicate_count))
    }

    fn ceiling(
        &self,
        peak: &mut Peak,
        range: Range,
        search: impl Fn(Range) -> Result<FoundCeiling, ExperimentError>,
    ) -> Result<FoundCeiling, ExperimentError> {
        let limits = self.question.limits.iter();
        let covers_cache = |limit: &&Limit| {
            limit.relation.is_upper()
                && matches!(limit.figure(), Some(MetricKey::BusiestResource | MetricKey::HottestStation))
        };
        let limit = limits.filter(covers_cache).min_by(|one, other| one.level.total_cmp(&other.level));
        // With open arrivals, there is no steady state beyond the peak.
        let Some(ratio) = limit
            .map(|limit| limit.level.min(1.0))
            .or((peak.top.is_open && self.question.is_stability_asked).then_some(1.0))
        else {
            return search(range);
        };
        let mean = (ratio * peak.top.value).max(range.min);
        let found =
            search(Range { max: range.nearest(if range.is_whole { mean.floor() } else { mean }), ..range })?;
        peak.sets_ceiling = found.ending == Ending::HoldsThroughout;
        if !peak.sets_ceiling {
            return Ok(found);
        }
        let half_width = Some(ratio * peak.half_width);
        Ok(FoundCeiling {
            estimate: Some(Estimate { mean, half_width, ..peak.top.throughput_hz }),
            broke_first: Some(
                limit.cloned().map_or_else(
                    || Criterion::Violation(Box::new(Violation::NoSteadyState)),
                    Criterion::Limit,
                ),
            ),
            bottleneck: Some(peak.cache.clone()),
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
        let healthy = &self.levels[..Level::first_thrashing(&self.levels).unwrap_or(self.levels.len())];
        let ends = [healthy.iter().position(is_near), healthy.iter().rposition(is_near)]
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
            half_width: ((upper - lower) / 2.0).max(if top.is_open {
                OPEN_ERROR_RATIO * top.value
            } else {
                0.0
            }),
            beyond,
            cache,
            sets_ceiling: false,
        }))
    }

    /// Half the lowest load, unless throughput clearly rises from there. In a collapse it is flat.
    fn lower(&self, top: usize) -> Option<f64> {
        let lowest = self.levels[0];
        (lowest.hz() >= PLATEAU_RATIO * self.levels[top].hz() || lowest.kv_ratio >= LIGHT_RATIO)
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
        let has_collapsed = Level::collapse(&self.levels).is_some();
        if !is_full && !has_collapsed {
            return None;
        }
        // With open arrivals, the peak is where the first run collapses.
        let first = if has_collapsed && self.levels[top].is_open { top } else { top.saturating_sub(1) };
        let around = &self.levels[first..self.levels.len().min(top + 2)];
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
        let is_open =
            self.evaluations.variable.at(value).is_some_and(|(scenario, _)| {
                !matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. })
            });
        // A collapse under open arrivals is a rare event, so it takes more runs to see.
        let replicate_count = if is_open { BLOCK_REPLICATES } else { self.replicate_count };
        let level = match self.evaluations.runs(value, replicate_count) {
            Ok(runs) => Level::of(value, runs, is_open),
            Err(Halt::Failed(error)) => return Err(error),
            Err(Halt::BudgetSpent | Halt::OutOfRange | Halt::Overruled) => None,
        };
        Ok(level.inspect(|level| self.levels.insert(index, *level)).is_some())
    }
}
