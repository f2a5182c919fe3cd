//! Simulates the table of a plan's loads: today's, the target, and a few fractions of the capacity.
//!
//! Today's load and the target run as in `ceiling run`, if the budget allows. The others get runs of about 2,000 requests.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Exhausted, MetricKey, ResourceKind};
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::{Aim, ExperimentError, LONGEST_RUN_EVENT_COUNT, StudyError};
use ceiling_scenario::Scenario;
use ceiling_search::judge::Doubt;
use ceiling_search::search::what_if::{Budget, Edit, Effort, JudgedRuns, Part, Variant};

use super::LoadAxis;
use super::point::{Point, peak_to_mean};
use crate::session::RequestError;

/// Up to this utilization, requests hardly wait.
const LIGHT_RATIO: f64 = 0.35;
/// The load is lowered at most this often to find a light one.
const LOWERING_COUNT_MAX: usize = 6;
/// A system works normally up to this utilization.
pub(super) const NORMAL_RATIO_MAX: f64 = 0.82;
/// The further loads, as fractions of the capacity. Only closed-loop clients have a steady state above 1.
const CURVE_RATIOS: [f64; 9] = [0.1, 0.3, 0.55, 0.75, 0.87, 0.95, 1.1, 1.4, 2.0];
const NORMAL_RATIO: f64 = 0.55;
const CURVE_REPLICATE_COUNT: u32 = 3;
/// The requests that a short run measures.
const REQUEST_COUNT: f64 = 2_000.0;
const QUICK_REQUEST_COUNT: f64 = 500.0;

/// The simulated loads of one topology.
pub(super) struct Loads<'a> {
    /// The topology at today's load, with runs that are long enough to judge.
    pub(super) original: Variant<'a>,
    pub(super) scenario: &'a Scenario,
    pub(super) axis: LoadAxis,
    is_quick: bool,
    /// In ascending order of load. There is at least one.
    pub(super) points: Vec<Point>,
    /// The requests per second that one unit of load offers if nothing waits.
    pub(super) hz_per_load: f64,
    events_per_request: f64,
    /// The load at which the bottleneck is expected to saturate.
    capacity: f64,
}

/// The size of short runs at one load.
pub(super) struct Short<'a> {
    variant: Variant<'a>,
    load: f64,
    effort: Effort,
    /// The expected events of one run.
    pub(super) event_count: f64,
}

impl<'a> Loads<'a> {
    /// Starts with a light load, which it seeks below `ceiling`.
    pub(super) fn of(
        original: Variant<'a>,
        scenario: &'a Scenario,
        axis: LoadAxis,
        ceiling: Option<f64>,
        is_quick: bool,
    ) -> Result<Self, RequestError> {
        let today = axis.today;
        let start = ceiling.map_or(today, |ceiling| (LIGHT_RATIO * ceiling).clamp(today / 30.0, today));
        let light = light_point(&original, scenario, &axis, start).map_err(StudyError::Search)?;
        let light = light.ok_or_else(|| {
            RequestError::usage("this scenario cannot run at its own load", "use `ceiling run` to see why")
        })?;
        let agent_count = light.done.cell.agent_count;
        let hz_per_load = match scenario.workload.arrivals.rate_hz(agent_count) {
            _ if scenario.has_streams() => {
                scenario.unqueued().rate_hz(axis.agent_count) * peak_to_mean(scenario)
            }
            _ if axis.is_rate() => 1.0,
            Some(hz) => hz * scenario.peak_load().unwrap_or(1.0) / light.load,
            None if light.throughput_hz == 0.0 => 1.0 / scenario.steady().workflow_s_max(),
            None => light.offered_hz() / light.load,
        };
        let request_count =
            hz_per_load * light.load * light.done.scenario.length().closes_at(agent_count).as_s();
        let counts = light.done.runs[0].summary.counts;
        // A stream that is not scaled keeps its load.
        let events_per_request = counts.events as f64
            / if scenario.has_streams() { counts.released.max(1) as f64 } else { request_count };
        let (points, capacity) = (vec![light], f64::INFINITY);
        Ok(Loads { original, scenario, axis, is_quick, points, hz_per_load, events_per_request, capacity })
    }

    /// Adds the loads around `capacity` or, without one, below `target`.
    pub(super) fn add_curve(&mut self, capacity: Option<f64>, target: f64) -> Result<(), ExperimentError> {
        self.capacity = capacity.unwrap_or(f64::INFINITY);
        let scale = capacity.unwrap_or(self.axis.today.max(target));
        let is_closed = self.is_closed();
        // A curve would blend the kinds that have streams. They need only one load at which the system works normally.
        let ratios: &[f64] = if self.scenario.has_streams() { &[NORMAL_RATIO] } else { &CURVE_RATIOS };
        for ratio in ratios.iter().copied().filter(|ratio| is_closed || *ratio < 1.0) {
            let load = self.axis.unit.nearest(ratio * scale);
            let Some(short) = self.short(&self.original, load, 0.0) else { continue };
            let expected_count = short.event_count;
            let is_new = load != self.axis.today && load != target && self.at(load).is_none();
            if is_new && expected_count <= Budget::INITIAL.of(Part::CurveRun) {
                self.insert(short.run(if self.is_quick { 2 } else { CURVE_REPLICATE_COUNT })?);
            }
            let event_count =
                self.at(load).map_or(0, |point| point.done.runs[0].summary.counts.events) as f64;
            if ratio > 1.0 && event_count > Budget::INITIAL.of(Part::RetryingRun).max(2.0 * expected_count) {
                break;
            }
        }
        self.refine_pace();
        Ok(())
    }

    /// Lets the loads at which the system works normally correct what the lightest has shown.
    fn refine_pace(&mut self) {
        // At a light load, idle work such as polls makes each request seem costly.
        let counts = self.reference().done.runs[0].judged().counts;
        if counts.released > 0 {
            self.events_per_request =
                self.events_per_request.min(counts.events as f64 / counts.released as f64);
        }
        if let Some(hz) = self.client_hz().filter(|_| self.is_closed()) {
            self.hz_per_load = hz;
        }
    }

    /// The requests per second that one closed-loop client sends if it never waits.
    fn client_hz(&self) -> Option<f64> {
        if self.scenario.knowledge.is_none() {
            let light =
                self.points.iter().filter(|one| is_normal(one) && one.peak_utilization() <= LIGHT_RATIO);
            let paces: Vec<f64> = light.map(|point| point.throughput_hz / point.load).collect();
            return (!paces.is_empty()).then(|| paces.iter().sum::<f64>() / paces.len() as f64);
        }
        // With reuse, clients get faster as their number grows, so the highest normal load is nearest to the capacity.
        let reference = self.reference();
        let waits =
            [MetricKey::StationWaitMean, MetricKey::ProviderMean].map(|metric| reference.mean(metric));
        let cycle_s = reference.load / reference.throughput_hz - waits.into_iter().flatten().sum::<f64>();
        Some(1.0 / cycle_s).filter(|hz| *hz > 0.0 && hz.is_finite())
    }

    /// Adds the runs of `ceiling run` at `load`, or else short ones.
    pub(super) fn add_as_written(&mut self, load: f64) -> Result<(), ExperimentError> {
        let variant = self.axis.variant_at(&self.original, load);
        let Some(scenario) = variant.runnable() else { return Ok(()) };
        let agent_count = variant.cell().agent_count;
        let hz = self.served_hz(load) / peak_to_mean(&scenario);
        let request_count = hz * scenario.length().closes_at(agent_count).as_s() + f64::from(agent_count);
        let event_count = request_count * self.events_per_request;

        // A single run has no interval, to which the error of a recording could be added.
        let count = scenario.replicate_count.max(if scenario.recording.is_some() { 2 } else { 1 });
        let part = if self.is_quick { Part::QuickWrittenLoad } else { Part::WrittenLoad };
        let affordable_count = (Budget::INITIAL.of(part) / event_count) as u32;
        let fewest_count = if self.is_quick { count.min(CURVE_REPLICATE_COUNT) } else { count };
        let count = count.min(affordable_count).max(fewest_count);
        if count > affordable_count {
            return self.add_short(load, count.max(2));
        }
        let mut effort = bounded(Effort::of_count(count), event_count);
        if scenario.length().is_chosen() {
            effort.event_count_max = effort.event_count_max.max(LONGEST_RUN_EVENT_COUNT as u64);
        }
        let done = variant.run_for(&effort, if self.is_quick { Aim::Verdict } else { Aim::Values(None) })?;
        self.insert(done.map(|done| point_of(load, done, &effort)));
        Ok(())
    }

    /// Adds short runs at `load`, unless they would take too long.
    pub(super) fn add_short(&mut self, load: f64, replicate_count: u32) -> Result<(), ExperimentError> {
        if let Some(short) = self.short(&self.original, load, 0.0) {
            self.insert(short.run(replicate_count)?);
        }
        Ok(())
    }

    fn insert(&mut self, point: Option<Point>) {
        let Some(point) = point else { return };
        self.points.retain(|known| known.load != point.load);
        self.points.insert(self.points.partition_point(|known| known.load < point.load), point);
    }

    /// Sizes the runs of `variant` at the steady `load` of a search, with at least `warm_up_count` requests in the warm-up.
    /// Returns `None` if the variant is invalid.
    pub(super) fn short(&self, variant: &Variant<'a>, load: f64, warm_up_count: f64) -> Option<Short<'a>> {
        let variant = self.axis.variant_at(variant, load).edited(Edit::AsSearched);
        let mut scenario = variant.runnable()?;
        let timing = variant.timing(if self.is_quick { QUICK_REQUEST_COUNT } else { REQUEST_COUNT })?;
        scenario.horizon = timing.horizon.unwrap_or(scenario.horizon);

        let hz = self.served_hz(load);
        let agent_count = variant.cell().agent_count;
        let warm_up_s = scenario.length().opens_at(agent_count).map_or(0.0, SimTime::as_s);
        let added_s = (warm_up_count / hz - warm_up_s).max(0.0);
        let length_s = scenario.length().closes_at(agent_count).as_s() + added_s;
        if added_s > 0.0 {
            scenario.horizon = scenario.length().first(agent_count);
            scenario.horizon.warm_up = Some(SimDuration::from_s(warm_up_s + added_s));
            scenario.horizon.duration = Some(SimDuration::from_s(length_s));
        }
        let event_count = (hz * length_s + self.client_count(load)) * self.events_per_request;
        let effort = bounded(Effort { horizon: Some(scenario.horizon), ..Effort::of_count(1) }, event_count);
        Some(Short { variant, load, effort, event_count })
    }

    /// The closed-loop clients at `load`. Each sends a request at the start.
    fn client_count(&self, load: f64) -> f64 {
        if self.is_closed() { self.scenario.workload.arrivals.client_count(load as u32) as f64 } else { 0.0 }
    }

    pub(super) fn at(&self, load: f64) -> Option<&Point> {
        self.points.iter().find(|point| point.load == load)
    }

    /// The highest load at which the system works normally, or else the [lightest](Loads::light).
    pub(super) fn reference(&self) -> &Point {
        self.points.iter().rfind(|point| is_normal(point)).unwrap_or(self.light())
    }

    /// The lightest load with a steady state. If polls fill a coordinator, a heavier one is more telling.
    pub(super) fn light(&self) -> &Point {
        let mut steady = self.points.iter().filter(|point| point.is_steady());
        let point = if self.is_busy_with_polls() { steady.next_back() } else { steady.next() };
        point.unwrap_or(&self.points[0])
    }

    /// Whether the polls of idle agents nearly saturate a coordinator even at the lightest load.
    pub(super) fn is_busy_with_polls(&self) -> bool {
        let first = &self.points[0];
        let bottleneck = first.done.judgement.most_utilized.as_ref().filter(|_| first.is_steady());
        has_polling_agents(self.scenario, &self.original, &self.axis)
            && bottleneck.is_some_and(|queue| {
                queue.resource.kind == ResourceKind::Coordinator
                    && queue.resource.utilization > NORMAL_RATIO_MAX
            })
    }

    pub(super) fn is_closed(&self) -> bool {
        self.scenario.workload.is_closed()
    }

    /// The requests per second that `load` offers if nothing waits.
    pub(super) fn offered_hz(&self, load: f64) -> f64 {
        self.axis.fixed_hz.unwrap_or(load * self.hz_per_load)
    }

    /// The requests per second that are sent at `load`. Closed-loop clients send no more than the capacity allows.
    fn served_hz(&self, load: f64) -> f64 {
        self.hz_per_load * if self.is_closed() { load.min(self.capacity) } else { load }
    }
}

impl Short<'_> {
    /// Returns `None` if two runs would take too long.
    pub(super) fn run(&self, replicate_count: u32) -> Result<Option<Point>, ExperimentError> {
        let count = replicate_count.min((Budget::INITIAL.of(Part::PlanLoad) / self.event_count) as u32);
        if count < 2 {
            return Ok(None);
        }
        run(
            &self.variant,
            self.load,
            &Effort { replicates: 0..count, replicate_count: Some(count), ..self.effort.clone() },
        )
    }
}

/// Lowers the load from `start` until requests hardly wait. If none completes at any load, the runs at today's show why.
fn light_point(
    original: &Variant<'_>,
    scenario: &Scenario,
    axis: &LoadAxis,
    start: f64,
) -> Result<Option<Point>, ExperimentError> {
    let effort = bounded(Effort::of_count(2), f64::INFINITY);
    let run_at = |load: f64| run(&axis.variant_at(original, load).edited(Edit::AsSearched), load, &effort);
    let least = if axis.is_rate() { 0.0 } else { scenario.agent_count_min().into() };
    let mut load = axis.unit.nearest(start).max(least);
    let mut best: Option<Point> = None;
    for _ in 0..LOWERING_COUNT_MAX {
        let point = run_at(load)?.filter(|point| point.throughput_hz > 0.0);
        let utilization = point.as_ref().map_or(1.0, Point::peak_utilization);
        let last = best.as_ref().filter(|last| last.is_steady()).map(Point::peak_utilization);
        // At a lower load, more agents are idle and poll. Their events would make each request seem costly.
        if has_polling_agents(scenario, original, axis) && last.is_some_and(|last| utilization >= last) {
            break;
        }
        // The agents of a load that grows with their number are equally busy at any load.
        let is_constant = utilization < CONGESTED_RATIO && last.is_some_and(|last| utilization > 0.9 * last);
        let is_light = utilization <= LIGHT_RATIO && point.as_ref().is_some_and(Point::is_steady);
        best = point.or(best);
        if is_light || is_constant || load <= least {
            break;
        }
        load = axis.unit.nearest(load / 3.0).max(least);
    }
    if best.is_some() { Ok(best) } else { run_at(axis.today) }
}

/// Stops a run that takes far more than `event_count` events. An overloaded one may retry calls without end.
fn bounded(effort: Effort, event_count: f64) -> Effort {
    let overrun = Budget::overrun(event_count, Part::PlanOverrun);
    Effort { event_count_max: overrun.min(Budget::INITIAL.of(Part::PlanLoad)) as u64, ..effort }
}

fn run(variant: &Variant<'_>, load: f64, effort: &Effort) -> Result<Option<Point>, ExperimentError> {
    Ok(variant.run_judged(effort)?.map(|done| point_of(load, done, effort)))
}

fn point_of(load: f64, done: JudgedRuns, effort: &Effort) -> Point {
    let has_own_budget = done.scenario.budget.events == effort.event_count_max;
    let point = Point::of(load, done);
    let is_over = point.done.is_over_budget()
        && point.done.judgement.doubt == Some(Doubt::OverBudget(Exhausted::Events));
    Point { is_cut_off: has_own_budget && is_over, ..point }
}

fn is_normal(point: &Point) -> bool {
    point.is_steady() && point.peak_utilization() <= NORMAL_RATIO_MAX && !point.fails_too_often()
}

/// Whether a fixed number of agents serves the load, and polls for work while it is idle.
fn has_polling_agents(scenario: &Scenario, original: &Variant<'_>, axis: &LoadAxis) -> bool {
    axis.is_rate() && scenario.topologies[original.cell().topology].coordination.is_asked_by_idle_agents()
}
