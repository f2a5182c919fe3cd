//! Overload: whether an open system gets more work than it can do.
//!
//! A single run cannot show it: near its capacity a stable system has long queues that come and go, and a slightly
//! overloaded one looks the same for a while. So all runs of a cell are taken together. If theory knows the load, it
//! decides; else the released tasks are compared with the completed ones.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Scenario, Topology};

use super::prediction::is_surely_steady;
use super::{Estimate, KnownLoad, known_loads};

/// The largest growth of the tasks in progress, relative to the released ones, that counts as chance in a single run;
/// and the same in standard deviations of a Poisson count.
const GROWTH_RATIO_MAX: f64 = 0.05;
const GROWTH_DEVIATIONS_MAX: f64 = 5.0;
/// The same for all runs together, in standard deviations.
const GROWTH_OF_ALL_DEVIATIONS_MAX: f64 = 3.0;
/// Slow agents and slow epochs may stretch the work of a workflow by this factor without any queue.
const SLOWNESS_MAX: f64 = 3.0;

/// Whether `topology` with `agent_count` agents is overloaded, by theory or by its `runs`. Closed systems never are.
/// The status of the runs does not matter.
pub fn is_overloaded<'r>(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    runs: impl IntoIterator<Item = &'r RunSummary>,
) -> bool {
    if matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. }) {
        return false;
    }
    if let Some(is_overloaded) = is_known_overloaded(scenario, topology, agent_count) {
        return is_overloaded;
    }
    let closes_at = scenario.closes_at(agent_count);
    let work_s = scenario.workload.workflow_s_max();
    let observed: Vec<ObservedLoad> =
        runs.into_iter().filter_map(|run| ObservedLoad::of(run, closes_at, work_s)).collect();
    is_beyond_cores(&observed) || (!observed.is_empty() && observed.iter().all(ObservedLoad::is_growing))
}

/// Whether the runs together show significantly more load than the busiest resource can do: the whole 95 % interval of
/// the load is above 1, and the growth of all backlogs is significant, too.
fn is_beyond_cores(observed: &[ObservedLoad]) -> bool {
    let loads: Vec<f64> = observed.iter().map(|run| run.load).collect();
    let is_surely_above = Estimate::of(&loads)
        .is_some_and(|load| load.half_width.is_some_and(|half_width| load.mean - half_width > 1.0));
    let growth: f64 = observed.iter().map(|run| run.growth).sum();
    let released_count: f64 = observed.iter().map(|run| run.released_count).sum();
    is_surely_above && growth > GROWTH_OF_ALL_DEVIATIONS_MAX * (2.0 * released_count).sqrt()
}

/// Whether theory knows that the system is overloaded, or that it is not; `None` if it knows neither. Traces are left
/// out, since their rate varies.
fn is_known_overloaded(scenario: &Scenario, topology: &Topology, agent_count: u32) -> Option<bool> {
    if !matches!(scenario.workload.arrivals, ArrivalPlan::Open { .. }) {
        return None;
    }
    let is_too_much = |known: &KnownLoad| known.load >= 1.0;
    let unwrapped = without_single_step(scenario);
    let mut loads = known_loads(scenario, topology, agent_count);
    // A coordinator has more to do for a workflow than for a task, so its load is a lower bound.
    loads.extend(unwrapped.iter().flat_map(|scenario| known_loads(scenario, topology, agent_count)));
    if loads.iter().any(is_too_much) {
        return Some(true);
    }
    is_surely_steady(scenario, topology, agent_count).then_some(false)
}

/// The same scenario with tasks in the place of workflows, if these have one step that any agent can do.
fn without_single_step(scenario: &Scenario) -> Option<Scenario> {
    let ([law], [step]) = (&scenario.workload.steps[..], &scenario.workload.blueprint.steps[..]) else {
        return None;
    };
    (!step.is_human && scenario.roles.len() == 1).then(|| {
        let mut unwrapped = scenario.clone();
        unwrapped.workload.task = law.clone();
        unwrapped.workload.steps.clear();
        unwrapped.workload.blueprint.steps.clear();
        unwrapped
    })
}

/// The load of a run, from its figures.
struct ObservedLoad {
    /// The offered load of the busiest resource: its busy share × released ÷ completed.
    load: f64,
    released_count: f64,
    /// Growth of the tasks in progress, less those that would be under way without any queue.
    growth: f64,
}

impl ObservedLoad {
    /// `None` if the run was given up, or if too few tasks were completed.
    fn of(run: &RunSummary, closes_at: SimTime, work_s: f64) -> Option<ObservedLoad> {
        let figure = |metric| run.figures.value(metric);
        let window_s = (closes_at - SimTime::ZERO).as_s() - run.warm_up_s;
        let growth_ratio = figure(MetricKey::BacklogGrowth)?;
        let released_count = figure(MetricKey::Throughput)? * window_s / (1.0 - growth_ratio);
        if !released_count.is_finite() || released_count <= 0.0 {
            return None;
        }
        // Without queues this many tasks are under way. A run begins without any, so growth up to here is no queue.
        let on_way_ratio = Self::unqueued_latency_s(run, work_s) / window_s;
        let growth_ratio = growth_ratio - growth_ratio.clamp(0.0, on_way_ratio);
        let busy_ratio = figure(MetricKey::BusiestResource)?.min(1.0);
        Some(ObservedLoad {
            load: busy_ratio / (1.0 - growth_ratio),
            released_count,
            growth: growth_ratio * released_count,
        })
    }

    /// Mean time from release to completion without the waits. The time of agents and people includes waits for locks
    /// and at gates, so it is bounded by `work_s`, the time that all steps take by the scenario.
    fn unqueued_latency_s(run: &RunSummary, work_s: f64) -> f64 {
        use MetricKey::{DecideMean, HumanMean, PollGapMean, ReplicationMean, StationServiceMean, WireMean};
        let total_s =
            |parts: &[MetricKey]| parts.iter().filter_map(|part| run.figures.value(*part)).sum::<f64>();
        total_s(&[DecideMean, HumanMean]).min(SLOWNESS_MAX * work_s)
            + total_s(&[StationServiceMean, WireMean, ReplicationMean, PollGapMean])
    }

    /// Whether the backlog grows by more than chance.
    fn is_growing(&self) -> bool {
        self.growth > GROWTH_RATIO_MAX * self.released_count
            && self.growth > GROWTH_DEVIATIONS_MAX * self.released_count.sqrt()
    }
}
