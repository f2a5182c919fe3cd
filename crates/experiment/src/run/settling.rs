//! Decides from their readings whether runs of a chosen length have settled.
//!
//! - **Floor.** The window lasts for many relaxation times of the slowest queue. That time is measured, as Σw² ÷ Σw ÷ spare
//!   for the waits w, which ignores the tasks that do not wait. So it finds a pool that few tasks visit.
//! - **No drift.** Latencies, failures, reuse and utilizations are the same in both halves.
//! - **Nothing unseen.** No store fills, no autoscaler drifts and no call times out, as long as a longer look is cheap.

use ceiling_core::metrics::{Half, MetricKey, Readings, RunStatus, TimeSums};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{DEFAULT_REPLICATE_COUNT, Limit, Scenario};

use super::{FailedWork, RunResult};
use crate::analysis::Estimate;
use crate::analysis::utilization::{ALWAYS_BUSY_RATIO, OVERLOADED_RATIO};

/// The events of all rounds of a cell that has settled and has a verdict. They take a fraction of a second.
pub(super) const SOFT_EVENT_COUNT: f64 = 2e6;

/// A window lasts for this many relaxation times of a queue.
const RELAXATION_COUNT: f64 = 30.0;

/// Fewer suffice under a closed load, whose clients bound the queue.
const CLOSED_RELAXATION_COUNT: f64 = 5.0;

/// A window also lasts for this multiple of Σl² ÷ Σl, for the latencies l.
const MEMORY_COUNT: f64 = 2.0;

/// The least spare capacity in the relaxation time.
const SPARE_RATIO_MIN: f64 = 0.01;

/// Short runs of an overloaded resource show at least this utilization.
const NEARLY_SATURATED_RATIO: f64 = 0.96;

/// Runs have not settled if their unfinished tasks make up more than this fraction of all tasks, or of all latency.
const UNFINISHED_RATIO_MAX: f64 = 0.02;

/// A difference between the halves is a drift if it exceeds these many half-widths, and this fraction of the value.
const DRIFT_WIDTH_COUNT: f64 = 1.5;
const DRIFT_RATIO_MIN: f64 = 0.01;

/// The interval of fewer runs than a round hides any drift, so this fraction of the value counts as one anyway.
const PLAIN_DRIFT_RATIO: f64 = 0.15;

/// The factor by which runs with a drift are lengthened.
pub(super) const DRIFT_FACTOR: f64 = 4.0;

/// How far runs are from their steady state.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Settling {
    /// They have reached it, or their length is stated.
    Settled,
    /// They have none, because a queue without a bound gets more work than it can serve.
    Overloaded,
    /// They are too short by `factor`.
    Unsettled {
        /// What their values will do.
        trend: Trend,
        /// The multiple of their length that they need, as far as they show.
        factor: f64,
    },
}

/// What longer runs will show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Trend {
    /// The values are lower bounds.
    Rising,
    /// They are lower bounds, and a resource is hardly ever idle, so that longer runs may show an overload.
    Saturated,
    /// They are lower bounds, and a queue grows that may have a bound.
    Filling,
    /// A value falls.
    Falling,
    /// Something changes that no value shows yet.
    Unseen,
}

impl Settling {
    /// Assesses the runs of one cell, whose statuses must be set.
    pub fn of(scenario: &Scenario, runs: &[RunResult]) -> Settling {
        let Some(all) = AllReadings::of(runs) else { return Settling::Settled };
        let is_closed = scenario.workload.is_closed();
        let drifts = all.drifts(&scenario.ceiling.limits);
        let is_unfinished = all.unfinished_ratio() > UNFINISHED_RATIO_MAX;
        let utilization = mean(runs, MetricKey::BusiestResource);
        let is_bounded = scenario.service_limits().bounds_queues();
        // The queue of a resource that is never idle has reached its bound, where it sheds a fraction of its own work.
        let shed_ratio = if is_bounded && utilization > ALWAYS_BUSY_RATIO { all.shed_ratio() } else { 0.0 };
        let spare_ratio = spare_ratio(runs).max(shed_ratio);
        let queue_s = match &scenario.workload.arrivals {
            ArrivalPlan::Closed { think, .. } => {
                let clearing_s = if is_unfinished { clearing_s(runs) } else { 0.0 };
                (CLOSED_RELAXATION_COUNT * all.closed_relaxation_s(think.mean(), spare_ratio))
                    .max(MEMORY_COUNT * clearing_s)
            }
            _ => RELAXATION_COUNT * all.waits().weighted_mean_s() / spare_ratio,
        };
        let floor_s = queue_s.max(MEMORY_COUNT * all.latencies().weighted_mean_s());
        let factor = (floor_s / all.0[0].span.as_s()).max(if drifts.is_empty() && !is_unfinished {
            0.0
        } else {
            DRIFT_FACTOR
        });
        let unsettled = |trend, least: f64| Settling::Unsettled { trend, factor: factor.max(least) };

        // Retries may collapse a system, unless they already have. A slower start may undo that, if a cache is to blame.
        let may_collapse = all.0.iter().any(|one| one.has_timeouts)
            && (FailedWork::of(runs).is_none() || scenario.length().may_collapse_cold());
        let is_cheap = DRIFT_FACTOR * round_event_count(runs) <= SOFT_EVENT_COUNT;
        let is_growing = 2 * runs.iter().filter(|run| run.judged().is_growing).count() > runs.len();
        let is_overdrawn = !is_closed && overdraws_quota(runs);
        let may_shed =
            is_bounded && (shed_ratio > 0.0 || scenario.ceiling.limits.iter().any(Limit::allows_shedding));
        match () {
            () if is_cheap && (may_collapse || all.has_changing_state()) => {
                unsettled(Trend::Unseen, DRIFT_FACTOR)
            }
            () if drifts.contains(&Trend::Falling) => unsettled(Trend::Falling, 0.0),
            () if (is_growing || is_overdrawn) && is_bounded => {
                Settling::Unsettled { trend: Trend::Filling, factor: DRIFT_FACTOR }
            }
            () if is_growing && utilization > ALWAYS_BUSY_RATIO
                || is_overdrawn && FailedWork::of(runs).is_none() =>
            {
                Settling::Overloaded
            }
            () if is_growing => unsettled(Trend::Rising, DRIFT_FACTOR),
            // Without spare capacity, the floor says little about the length that is needed.
            () if factor > 1.0 && utilization > NEARLY_SATURATED_RATIO && !is_closed && !may_shed => {
                Settling::Unsettled { trend: Trend::Saturated, factor: factor.min(DRIFT_FACTOR) }
            }
            () if factor > 1.0 => unsettled(Trend::Rising, 0.0),
            () => Settling::Settled,
        }
    }

    /// What longer runs will show, unless the runs have settled or are overloaded.
    pub fn trend(self) -> Option<Trend> {
        match self {
            Settling::Unsettled { trend, .. } => Some(trend),
            _ => None,
        }
    }
}

impl Trend {
    /// Whether the values of the runs are no lower bounds.
    pub fn may_fall(self) -> bool {
        matches!(self, Trend::Falling | Trend::Unseen)
    }
}

/// Whether a value of the runs falls from the first half to the second, so that it is no lower bound.
pub fn has_falling_value(runs: &[RunResult]) -> bool {
    AllReadings::of(runs).is_some_and(|all| all.drifts(&[]).contains(&Trend::Falling))
}

/// Whether `limits` may tolerate the work that a growing queue will shed once it has reached its bound.
pub fn may_tolerate_shedding(runs: &[RunResult], limits: &[Limit]) -> bool {
    let excess = [MetricKey::BacklogGrowth, MetricKey::GivenUp].map(|metric| mean(runs, metric));
    limits.iter().any(Limit::allows_shedding) || excess.iter().sum::<f64>() < FailedWork::RATIO_MIN
}

/// The events of these runs, or of a whole round if they are fewer.
pub(super) fn round_event_count(runs: &[RunResult]) -> f64 {
    event_count(runs) * (f64::from(DEFAULT_REPLICATE_COUNT) / runs.len() as f64).max(1.0)
}

pub(super) fn event_count(runs: &[RunResult]) -> f64 {
    runs.iter().map(|run| run.summary.counts.events).sum::<u64>() as f64
}

/// The fraction of the capacity that is left to empty a queue. Work that is shed empties it too.
fn spare_ratio(runs: &[RunResult]) -> f64 {
    let utilization = mean(runs, MetricKey::BusiestResource);
    let failed_ratio = FailedWork::of(runs).map_or(0.0, FailedWork::ratio);
    (1.0 - utilization).max(1.0 - 1.0 / utilization).max(failed_ratio).max(SPARE_RATIO_MIN)
}

/// The time that the unfinished tasks would take at the measured throughput. By Little's law, the latency is no shorter.
fn clearing_s(runs: &[RunResult]) -> f64 {
    let unfinished_count: u64 = runs.iter().map(|run| run.judged().counts.censored).sum();
    let throughput_hz = mean(runs, MetricKey::Throughput);
    if throughput_hz > 0.0 { unfinished_count as f64 / runs.len() as f64 / throughput_hz } else { 0.0 }
}

/// Whether the runs still live on the initial allowance of a quota.
fn overdraws_quota(runs: &[RunResult]) -> bool {
    runs.iter().all(|run| {
        let mut uses = run.judged().figures.demands().into_iter().flat_map(|report| &report.resources);
        uses.any(|used| used.served_ratio > OVERLOADED_RATIO)
    })
}

fn mean(runs: &[RunResult], metric: MetricKey) -> f64 {
    runs.iter().filter_map(|run| run.judged().figures.value(metric)).sum::<f64>() / runs.len() as f64
}

/// The readings of all runs of a cell.
struct AllReadings<'a>(Vec<&'a Readings>);

impl<'a> AllReadings<'a> {
    /// Returns `None` if the runs need not settle, or one has no metrics.
    fn of(runs: &'a [RunResult]) -> Option<Self> {
        let of_run = |run: &'a RunResult| {
            run.judged().figures.readings().filter(|_| run.judged().status != RunStatus::Unstable)
        };
        runs.iter().map(of_run).collect::<Option<Vec<_>>>().filter(|all| !all.is_empty()).map(AllReadings)
    }

    fn latencies(&self) -> TimeSums {
        let halves = self.0.iter().flat_map(|one| &one.halves);
        halves.map(|half| half.latencies[0]).fold(TimeSums::default(), TimeSums::merged)
    }

    fn waits(&self) -> TimeSums {
        self.0.iter().map(|one| one.waits).fold(TimeSums::default(), TimeSums::merged)
    }

    /// The failed tasks, as a fraction of themselves and of the tasks that wait. Those are (Σw)² ÷ Σw² for the waits w.
    fn shed_ratio(&self) -> f64 {
        let failed_count =
            self.0.iter().flat_map(|one| &one.halves).map(|half| half.failed_count).sum::<u64>() as f64;
        let waits = self.waits();
        let waiting_count = waits.count as f64 * waits.mean_s().unwrap_or(0.0)
            / waits.weighted_mean_s().max(f64::MIN_POSITIVE);
        failed_count / (failed_count + waiting_count).max(1.0)
    }

    fn unfinished_ratio(&self) -> f64 {
        let ages = self.0.iter().filter_map(|one| one.unfinished).fold(TimeSums::default(), TimeSums::merged);
        ages.ratio_of(self.latencies())
    }

    /// The relaxation time under clients that think for `think_s`. Those that wait send nothing, which empties a queue as
    /// spare capacity does. The time is at most a client's interval between its visits to that queue.
    fn closed_relaxation_s(&self, think_s: f64, spare_ratio: f64) -> f64 {
        let (waits, cycle_s) = (self.waits(), think_s + self.latencies().mean_s().unwrap_or(0.0));
        let waiting_ratio = (waits.mean_s().unwrap_or(0.0) / cycle_s).min(1.0);
        waits.weighted_mean_s() * (1.0 - waiting_ratio) / waiting_ratio.max(spare_ratio)
    }

    /// The trend of each value that drifts. The latency of a kind or a phase counts if one of `limits` is on it.
    fn drifts(&self, limits: &[Limit]) -> Vec<Trend> {
        let per_task = |count: u64, half: &Half| ratio(count, half.latencies[0].count + half.failed_count);
        let solved = self.drift(1.0, |half| Some(1.0 - ratio(half.reuse_count, half.answer_count)?));
        let utilizations = [0, self.busiest_station()]
            .map(|index| self.drift(1.0, |half| half.utilizations.get(index).copied().map(f64::from)));
        let mut all = Vec::from_iter(utilizations.into_iter().chain([solved]));
        // Tasks that are cut off make the second half look better than it is.
        if self.0[0].unfinished.is_some() && self.unfinished_ratio() <= UNFINISHED_RATIO_MAX {
            let groups = limits.iter().filter_map(|limit| Some(1 + limit.of.as_ref()?.index));
            let of_group = |index: usize| self.drift(0.0, |half| half.latencies.get(index)?.mean_s());
            all.extend(groups.chain([0]).map(of_group));
            all.push(self.drift(1.0, |half| per_task(half.failed_count, half)));
            all.push(self.drift(1.0, |half| per_task(half.late_count, half)));
        }
        all.into_iter().flatten().collect()
    }

    /// The index of the highest utilization, other than that of the agents.
    fn busiest_station(&self) -> usize {
        let halves = || self.0.iter().flat_map(|one| &one.halves);
        let total = |index: &usize| halves().filter_map(|half| half.utilizations.get(*index)).sum::<f32>();
        let count = self.0[0].halves[0].utilizations.len();
        (1..count).max_by(|one, other| total(one).total_cmp(&total(other))).unwrap_or(0)
    }

    fn has_changing_state(&self) -> bool {
        self.drift(0.0, |half| Some(half.stored_bytes))
            .or(self.drift(0.0, |half| Some(half.agents_up)))
            .is_some()
    }

    /// The direction in which a value moves from the first half to the second, beyond chance and beyond a small fraction
    /// of itself or of `scale_min`.
    fn drift(&self, scale_min: f64, value: impl Fn(&Half) -> Option<f64>) -> Option<Trend> {
        let pairs = self.0.iter().filter_map(|one| value(&one.halves[0]).zip(value(&one.halves[1])));
        let (differences, levels): (Vec<f64>, Vec<f64>) =
            pairs.map(|(first, second)| (second - first, first.max(second))).unzip();
        let difference = Estimate::of(&differences)?;
        let scale = Estimate::of(&levels)?.mean.max(scale_min);
        let mut noise = DRIFT_WIDTH_COUNT * difference.half_width.unwrap_or(f64::INFINITY);
        if self.0.len() < DEFAULT_REPLICATE_COUNT as usize {
            noise = noise.min(PLAIN_DRIFT_RATIO * scale);
        }
        let trend = if difference.mean > 0.0 { Trend::Rising } else { Trend::Falling };
        (difference.mean.abs() > noise.max(DRIFT_RATIO_MIN * scale)).then_some(trend)
    }
}

fn ratio(count: u64, all_count: u64) -> Option<f64> {
    (all_count > 0).then(|| count as f64 / all_count as f64)
}
