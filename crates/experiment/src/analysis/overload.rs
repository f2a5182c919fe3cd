//! Detects whether an open system receives more work than it can process.
//!
//! A single run is inconclusive: near capacity, a stable system has long transient queues, and looks like a slightly
//! overloaded one. The check therefore uses the analytical load if it is known. Otherwise it compares arrivals with
//! completions over all runs of a cell.
//!
//! Without an analytical load, any condition suffices:
//!
//! - The whole 95 % interval of the bottleneck's offered load is above 1, and the backlog grows significantly.
//! - In runs of a chosen length, a resource is saturated, and the backlog grows beyond chance.
//! - In every run, the backlog grows by more than 5 % of the arrivals, not counting work that would be in progress
//!   without queueing.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Scenario, Topology};

use super::prediction::is_surely_steady;
use super::utilization::ALWAYS_BUSY_RATIO;
use super::{Estimate, KnownLoad, known_loads};

/// In a single run, backlog growth counts as noise up to this fraction of the arrivals, or up to
/// `GROWTH_DEVIATIONS_MAX` standard deviations of a Poisson count.
const GROWTH_RATIO_MAX: f64 = 0.05;
const GROWTH_DEVIATIONS_MAX: f64 = 5.0;
/// The noise threshold for the backlog growth summed over all runs, in standard deviations.
const TOTAL_GROWTH_DEVIATIONS_MAX: f64 = 3.0;
/// The growth at a saturated resource counts from these many half-widths.
const GROWTH_WIDTH_COUNT: f64 = 1.5;
/// Slow agents and slow epochs may stretch the work of a workflow by this factor without any queue.
const SLOWNESS_MAX: f64 = 3.0;

/// Returns `true` if queueing theory or the `runs` show that `topology` is overloaded at `agent_count` agents. A closed
/// system is never overloaded. The status of the runs is ignored.
pub fn is_overloaded<'r>(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    runs: impl IntoIterator<Item = &'r RunSummary>,
) -> bool {
    if scenario.workload.is_closed() {
        return false;
    }
    is_known_overloaded(scenario, topology, agent_count)
        .unwrap_or_else(|| is_observed_overloaded(scenario, agent_count, runs))
}

/// Returns `true` if the `runs` of an open system show that it is overloaded.
pub(crate) fn is_observed_overloaded<'r>(
    scenario: &Scenario,
    agent_count: u32,
    runs: impl IntoIterator<Item = &'r RunSummary>,
) -> bool {
    let runs: Vec<&RunSummary> = runs.into_iter().collect();
    let chosen = runs.first().and_then(|run| run.figures.readings()).map(|one| SimTime::ZERO + one.duration);
    let closes_at = chosen.unwrap_or_else(|| scenario.length().closes_at(agent_count));
    let work_s = scenario.workload.workflow_s_max();
    let observed: Vec<ObservedLoad> =
        runs.iter().filter_map(|run| ObservedLoad::of(run, closes_at, work_s)).collect();
    is_significantly_over_capacity(&observed)
        || chosen.is_some() && is_saturated_and_growing(&runs)
        || (!observed.is_empty() && observed.iter().all(ObservedLoad::is_growing))
}

/// Returns `true` if the offered load significantly exceeds the capacity of the bottleneck: its entire 95 % confidence
/// interval is above 1, and the total backlog growth is also significant.
fn is_significantly_over_capacity(observed: &[ObservedLoad]) -> bool {
    let loads: Vec<f64> = observed.iter().map(|run| run.load).collect();
    let is_surely_above = Estimate::of(&loads)
        .is_some_and(|load| load.half_width.is_some_and(|half_width| load.mean - half_width > 1.0));
    let growth: f64 = observed.iter().map(|run| run.growth).sum();
    let released_count: f64 = observed.iter().map(|run| run.released_count).sum();
    is_surely_above && growth > TOTAL_GROWTH_DEVIATIONS_MAX * (2.0 * released_count).sqrt()
}

/// Returns `true` if a resource is always busy, and the backlog grows beyond chance. That growth may be a tiny fraction of
/// the arrivals, if few of them visit the resource.
fn is_saturated_and_growing(runs: &[&RunSummary]) -> bool {
    let estimate = |metric| {
        Estimate::of(&runs.iter().map(|run| run.figures.value(metric)).collect::<Option<Vec<f64>>>()?)
    };
    estimate(MetricKey::BusiestResource).is_some_and(|busy| busy.mean > ALWAYS_BUSY_RATIO)
        && estimate(MetricKey::BacklogGrowth).is_some_and(|growth| {
            growth.half_width.is_some_and(|half| growth.mean > GROWTH_WIDTH_COUNT * half)
        })
}

/// Decides analytically whether the system is overloaded. Returns `None` if theory is inconclusive, or if arrivals come
/// from a trace, whose rate varies.
fn is_known_overloaded(scenario: &Scenario, topology: &Topology, agent_count: u32) -> Option<bool> {
    if !matches!(scenario.workload.arrivals, ArrivalPlan::Open { .. }) {
        return None;
    }
    let is_saturated = |known: &KnownLoad| known.load >= 1.0;
    let unwrapped = without_single_step(scenario);
    let mut loads = known_loads(scenario, topology, agent_count);
    // A coordinator does more work for a workflow than for a plain task, so the load with plain tasks is a lower bound.
    loads.extend(unwrapped.iter().flat_map(|scenario| known_loads(scenario, topology, agent_count)));
    if loads.iter().any(is_saturated) {
        return Some(true);
    }
    is_surely_steady(scenario, topology, agent_count).then_some(false)
}

/// Converts single-step workflows to plain tasks. Returns `None` unless the workflow has exactly one step, which any
/// agent can execute.
fn without_single_step(scenario: &Scenario) -> Option<Scenario> {
    let ([task], [step]) = (&scenario.workload.steps[..], &scenario.workload.graph.steps[..]) else {
        return None;
    };
    (!step.is_human && scenario.roles.len() == 1).then(|| {
        let mut unwrapped = scenario.clone();
        unwrapped.workload.task = task.clone();
        unwrapped.workload.steps.clear();
        unwrapped.workload.graph.steps.clear();
        unwrapped
    })
}

/// The load of a run, derived from its metrics.
struct ObservedLoad {
    /// The offered load of the bottleneck: utilization × arrivals ÷ completions.
    load: f64,
    released_count: f64,
    /// The growth in tasks in progress, excluding those that would be in progress even without queueing.
    growth: f64,
}

impl ObservedLoad {
    /// Returns `None` if the run was aborted, or completed too few tasks.
    fn of(run: &RunSummary, closes_at: SimTime, work_s: f64) -> Option<ObservedLoad> {
        let value = |metric| run.figures.value(metric);
        let window_s = (closes_at - SimTime::ZERO).as_s() - run.warm_up_s;
        let growth_ratio = value(MetricKey::BacklogGrowth)?;
        let released_count = value(MetricKey::Throughput)? * window_s / (1.0 - growth_ratio);
        if !released_count.is_finite() || released_count <= 0.0 {
            return None;
        }
        // A run starts empty, and this fraction of its arrivals would be in progress even without queueing. Growth up
        // to that level is not a backlog.
        let in_progress_ratio = Self::unqueued_latency_s(run, work_s) / window_s;
        let growth_ratio = growth_ratio - growth_ratio.clamp(0.0, in_progress_ratio);
        let utilization = value(MetricKey::BusiestResource)?.min(1.0);
        Some(ObservedLoad {
            load: utilization / (1.0 - growth_ratio),
            released_count,
            growth: growth_ratio * released_count,
        })
    }

    /// Returns the mean latency without queueing. The time spent with agents and humans includes waits for locks and
    /// gates, so it is capped at a multiple of `work_s`, the nominal duration of all steps.
    fn unqueued_latency_s(run: &RunSummary, work_s: f64) -> f64 {
        use MetricKey::{DecideMean, HumanMean, PollGapMean, ReplicationMean, StationServiceMean, WireMean};
        let total_s =
            |parts: &[MetricKey]| parts.iter().filter_map(|part| run.figures.value(*part)).sum::<f64>();
        total_s(&[DecideMean, HumanMean]).min(SLOWNESS_MAX * work_s)
            + total_s(&[StationServiceMean, WireMean, ReplicationMean, PollGapMean])
    }

    /// Returns `true` if the backlog growth is too large to be noise.
    fn is_growing(&self) -> bool {
        self.growth > GROWTH_RATIO_MAX * self.released_count
            && self.growth > GROWTH_DEVIATIONS_MAX * self.released_count.sqrt()
    }
}
