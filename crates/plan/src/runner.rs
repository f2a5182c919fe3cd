//! Runs a scenario at one load, for about as long as a plan needs.

use ceiling_answer::session::RequestError;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Exhausted, MetricKey};
use ceiling_experiment::analysis::SamplingError;
use ceiling_experiment::run::{Cell, Execution, Plan, Study, StudyError};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Horizon, Limit, Scenario};
use ceiling_search::judge::{Doubt, LongQuotas};
use ceiling_search::search::is_steady_replay;
use ceiling_search::search::what_if::{
    Budget, Edit, Effort, Part, Traffic, Variant, VariantRuns, WARM_UP_CYCLE_COUNT, WINDOW_CYCLE_COUNT,
    Window,
};

use crate::PlanRequest;
use crate::load::{LoadAxis, Target};
use crate::point::Point;

/// The requests that one run measures, if its length can be chosen.
const REQUEST_COUNT: f64 = 2_000.0;
/// A run that measures more requests counts as several replicates.
const LONG_REQUEST_COUNT: f64 = 2.0 * REQUEST_COUNT;
/// A window is not shortened below this, so that a quota per minute takes effect.
const WINDOW_S_MIN: f64 = 300.0;
/// The replicates of a quick plan.
const QUICK_REPLICATE_COUNT: u32 = 3;
/// The replicates of a replay that run first. The sampling error of a typical recording is larger than theirs.
const FIRST_REPLICATE_COUNT: u32 = 3;
/// The fraction of the window that a quick plan simulates, and that a search by latency does.
const QUICK_WINDOW_RATIO: f64 = 0.25;
const SEARCH_WINDOW_RATIO: f64 = 0.5;
/// With more users, such a search shortens its window in proportion.
const SEARCH_USER_COUNT: f64 = 15.0;

/// Runs a scenario and its variants.
pub(crate) struct Runner<'a> {
    /// The scenario at today's load, without its checks, and with the replicates that run first.
    pub(crate) study: &'a Study,
    /// The topology of that scenario, from which all variants derive.
    pub(crate) original: Variant<'a>,
    /// That topology as the user has written it.
    written: Variant<'a>,
    pub(crate) axis: LoadAxis,
    /// The load that needs a verdict.
    pub(crate) target: f64,
    pub(crate) topology: usize,
    pub(crate) replicate_count: u32,
    /// Whether the scenario lists other agent counts than today's.
    pub(crate) has_several_counts: bool,
    /// The timing of the runs as the scenario has it, unless that is too short to judge.
    horizon: Horizon,
    /// The replicates of `ceiling run`.
    written_replicate_count: u32,
    pub(crate) is_quick: bool,
}

/// A change to the scenario, which becomes a [`Variant`] at each load.
#[derive(Clone, Debug, Default)]
pub(crate) struct Proposal {
    /// Overrides in the syntax of `--set`.
    pub(crate) settings: Vec<String>,
    /// Another topology.
    pub(crate) topology: Option<usize>,
    /// The fewest requests that the warm-up needs.
    pub(crate) warm_up_count: f64,
}

/// What a run at a light load has shown, from which the length and the cost of other runs follow.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pace {
    /// The requests per second that one unit of load offers if nothing waits.
    pub(crate) hz_per_load: f64,
    /// The highest throughput.
    pub(crate) capacity_hz: f64,
    pub(crate) events_per_request: f64,
}

/// A scenario that asks for its users gets those of the target.
pub(crate) fn with_stated_users(study: &Study, request: &PlanRequest) -> Result<Option<Study>, RequestError> {
    let scenario = &study.base().scenario;
    if !scenario.agents.are_searched() || scenario.is_one_job() {
        return Ok(None);
    }
    let Target::Users(count) = request.target else {
        let help = "state them with `--users`, or use `ceiling find` for the most";
        return Err(RequestError::usage("a plan needs a number of users, but `agents` is missing", help));
    };
    Ok(Some(study.with_sources(study.sources().clone().with_override(&format!("agents=[{count}]")))?))
}

/// The scenario at today's load, without its checks, and with the length and the replicates of a plan's first runs.
pub(crate) fn prepared(study: &Study, request: &PlanRequest) -> Result<Study, RequestError> {
    if study.loaded.combination_count() > 1 {
        return Err(RequestError::of_sweep(
            study,
            "a plan needs a single system, but this scenario has a sweep",
        ));
    }
    let scenario = &study.base().scenario;
    let axis = LoadAxis::of(study.base(), request.report.as_ref())?;
    let mut sources = study.sources().clone().with_overrides(["expect=[]", "claim=[]"]);
    if !scenario.agents.are_as_needed() {
        sources = sources.with_override(&format!("agents=[{}]", axis.agent_count));
    }

    // A replay's duration suits its recorded rate, but a search by latency spends its runs near the capacity.
    let is_oversized = scenario.recording.is_some() && !scenario.ceiling.is_of_utilizations();
    let ratio = match axis.key {
        _ if request.is_quick => QUICK_WINDOW_RATIO,
        Some(_) => SEARCH_WINDOW_RATIO,
        None => (SEARCH_USER_COUNT / f64::from(axis.agent_count)).min(1.0),
    };
    let is_shortened = (request.is_quick || is_oversized)
        && is_stationary(scenario)
        && scenario.peak_load().is_none()
        && !scenario.length().is_chosen();
    if let Some(warm_up_s) = scenario.horizon.warm_up.filter(|_| is_shortened).map(SimDuration::as_s) {
        let window_s = scenario.length().closes_at(axis.agent_count).as_s() - warm_up_s;
        let window_s = (ratio * window_s).max(shortest_window_s(window_s, warm_up_s));
        sources = sources.with_override(&format!("duration={}ms", (1e3 * (warm_up_s + window_s)).ceil()));
    }

    let is_chosen =
        study.sources().changes().any(|(_, change)| change.trim_start().starts_with("replicates"));
    let first_count = match is_steady_replay(scenario) && !is_chosen {
        true => written_replicate_count(scenario).min(FIRST_REPLICATE_COUNT),
        false => written_replicate_count(scenario),
    };
    Ok(study.with_sources(sources.with_override(&format!("replicates={first_count}")))?)
}

impl<'a> Runner<'a> {
    /// `study` must be the result of [`prepared`] for `written`.
    pub(crate) fn new(
        written: &'a Study,
        study: &'a Study,
        request: &PlanRequest,
        execution: &Execution<'a>,
    ) -> Result<Self, RequestError> {
        let scenario = &written.base().scenario;
        let selected = Plan::new(scenario, request.topology.as_slice()).map_err(StudyError::Plan)?;
        let topology = selected.cells[0].topology;
        let axis = LoadAxis::of(written.base(), request.report.as_ref())?;
        Ok(Runner {
            study,
            original: Variant::new(study, study.base(), topology, execution).edited(Edit::LongEnough),
            written: Variant::new(written, written.base(), topology, execution),
            target: axis.load(request.target)?,
            axis,
            topology,
            replicate_count: if request.is_quick {
                QUICK_REPLICATE_COUNT
            } else {
                scenario.replicate_count.max(2)
            },
            has_several_counts: scenario.agents.has_several_counts(),
            horizon: scenario.length().long_enough().horizon,
            written_replicate_count: written_replicate_count(scenario),
            is_quick: request.is_quick,
        })
    }

    pub(crate) fn execution(&self) -> &Execution<'a> {
        self.original.execution()
    }

    pub(crate) fn scenario(&self) -> &Scenario {
        &self.study.base().scenario
    }

    pub(crate) fn topology_name(&self) -> &str {
        &self.scenario().topologies[self.topology].name
    }

    pub(crate) fn is_closed(&self) -> bool {
        matches!(self.scenario().workload.arrivals, ArrivalPlan::Closed { .. })
    }

    /// The factor by which the peak phase raises a rate.
    pub(crate) fn peak_factor(&self) -> Option<f64> {
        self.scenario().peak_load().filter(|factor| *factor != 1.0 && self.axis.key.is_some())
    }

    /// The highest utilization that the limits allow any resource.
    pub(crate) fn utilization_max(&self) -> Option<f64> {
        let limits = self.scenario().ceiling.limits.iter();
        let of_all =
            limits.filter(|limit| limit.covers(MetricKey::BusiestResource) && limit.relation.is_upper());
        of_all.map(|limit| limit.level).reduce(f64::min)
    }

    /// Runs a variant at a load. Returns `None` if the variant or the load is invalid, or would take too long.
    pub(crate) fn run(
        &self,
        proposal: &Proposal,
        load: f64,
        pace: Option<Pace>,
        replicate_count: u32,
    ) -> Result<Option<Point>, StudyError> {
        let variant = self.variant(proposal, load).edited(Edit::AsSearched);
        let Some(mut model) = variant.runnable() else { return Ok(None) };
        let event_count = pace.map(|pace| self.resize(&mut model, proposal, load, pace));
        let affordable_count =
            event_count.map_or(f64::MAX, |count| Budget::INITIAL.of(Part::PlanLoad) / count);
        if affordable_count < 2.0 {
            return Ok(None);
        }

        // Fewer long runs measure as many requests, but the target needs all for its verdict.
        let warm_up_s = model.horizon.warm_up.unwrap_or_default().as_s();
        let window_ratio = 1.0 - warm_up_s / model.length().closes_at(variant.cell().agent_count).as_s();
        let measured = pace.zip(event_count).filter(|_| load != self.target);
        let request_count =
            measured.map_or(0.0, |(pace, count)| window_ratio * count / pace.events_per_request);
        let enough_count = (f64::from(replicate_count) * LONG_REQUEST_COUNT / request_count) as u32;
        let enough_count = enough_count.max(model.replicate_count).max(FIRST_REPLICATE_COUNT);
        model.replicate_count = replicate_count.min(affordable_count as u32).min(enough_count);
        point(&variant, &model, load, event_count)
    }

    /// Runs the scenario at a load as `ceiling run` does, but a steady replay only until the verdict at the target is clear. Returns `None` if
    /// that would take too long.
    pub(crate) fn run_as_written(
        &self,
        proposal: &Proposal,
        load: f64,
        pace: Pace,
    ) -> Result<Option<Point>, StudyError> {
        let variant = self.variant(proposal, load);
        let Some(mut model) = variant.runnable() else { return Ok(None) };
        let agent_count = variant.cell().agent_count;
        model.horizon = self.horizon;
        let offered_hz = load * pace.hz_per_load / peak_to_mean(&model);
        let hz = if self.is_closed() { offered_hz.min(pace.capacity_hz) } else { offered_hz };
        let event_count = (hz * model.length().closes_at(agent_count).as_s() + f64::from(agent_count))
            * pace.events_per_request;
        let part = if self.is_quick { Part::QuickWrittenLoad } else { Part::WrittenLoad };
        if event_count * f64::from(self.written_replicate_count) > Budget::INITIAL.of(part) {
            return Ok(None);
        }

        let first = point(&variant, &model, load, Some(event_count))?;
        let has_more = load == self.target && model.replicate_count < self.written_replicate_count;
        if !has_more || first.as_ref().is_none_or(Point::is_clear) {
            return Ok(first);
        }
        model.replicate_count = self.written_replicate_count;
        point(&variant, &model, load, Some(event_count))
    }

    /// The expected events of one run of the unchanged scenario.
    pub(crate) fn event_count(&self, load: f64, pace: Pace) -> f64 {
        self.resize(
            &mut self.scenario().length().long_enough().into_owned(),
            &Proposal::default(),
            load,
            pace,
        )
    }

    /// The first limit that the recorded requests violate even if nothing waits, with their latency in seconds.
    pub(crate) fn unreachable_limit(&self) -> Option<(&Limit, f64)> {
        let recorded = SamplingError::of(self.scenario())?;
        let mut upper = self.scenario().ceiling.limits.iter().filter(|limit| limit.relation.is_upper());
        upper.find_map(|limit| {
            let least_s = recorded.latency_without_waits(limit.figure()?)?.mean;
            (!limit.holds(least_s) && self.scenario().knowledge.is_none()).then_some((limit, least_s))
        })
    }

    /// The scenario at a load, with its own length and replicates.
    pub(crate) fn as_written_at(&self, load: f64) -> Variant<'a> {
        match self.axis.assignment(load) {
            Some(rate) => self
                .written
                .with((load != self.axis.today).then_some(rate))
                .with_agents(self.axis.agent_count),
            None => self.written.with_agents(load as u32),
        }
    }

    fn variant(&self, proposal: &Proposal, load: f64) -> Variant<'a> {
        let variant = self.at_load(&self.original.with(&proposal.settings), load);
        variant.in_cell(Cell { topology: proposal.topology.unwrap_or(self.topology), ..variant.cell() })
    }

    pub(crate) fn at_load(&self, variant: &Variant<'a>, load: f64) -> Variant<'a> {
        let variant = variant.with(self.axis.assignment(load));
        // If the load is a rate, the variant may set the agents.
        let agent_count = match variant.loaded() {
            Some(loaded) if self.axis.key.is_some() => loaded.scenario.agents.of_first_cell(),
            _ => load as u32,
        };
        variant.with_agents(agent_count)
    }

    /// Whether a fixed number of agents serves the load, and polls for work while it is idle.
    pub(crate) fn has_polling_agents(&self) -> bool {
        self.axis.key.is_some()
            && self.scenario().topologies[self.topology].coordination.is_asked_by_idle_agents()
    }

    /// Fits the length of a run to the load, and returns the expected number of its events.
    pub(crate) fn resize(&self, scenario: &mut Scenario, proposal: &Proposal, load: f64, pace: Pace) -> f64 {
        let offered_hz = load * pace.hz_per_load;
        let hz = if self.is_closed() { offered_hz.min(pace.capacity_hz) } else { offered_hz };
        let written_warm_up_s = scenario.horizon.warm_up.map_or(0.0, SimDuration::as_s);
        let is_by_count = scenario.length().is_chosen() && self.axis.key.is_none();
        let agent_count = if is_by_count { load as u32 } else { self.axis.agent_count };
        let written_s = scenario.length().closes_at(agent_count).as_s() - written_warm_up_s;

        // Beyond the capacity, each closed-loop client waits for all others.
        let is_saturated = hz < offered_hz;
        let cycle_s =
            if is_saturated { scenario.workload.arrivals.client_count(load as u32) as f64 / hz } else { 0.0 };
        let warm_up_s = written_warm_up_s.max(WARM_UP_CYCLE_COUNT * cycle_s).max(proposal.warm_up_count / hz);

        let is_resizable = is_stationary(self.scenario()) && scenario.workload.phases.is_empty();
        let window_s = Traffic { throughput_hz: hz, cycle_s }.window_s(Window {
            task_count: if self.is_quick { QUICK_WINDOW_RATIO * REQUEST_COUNT } else { REQUEST_COUNT },
            min_s: if is_resizable { shortest_window_s(written_s, written_warm_up_s) } else { written_s },
            max_s: if is_resizable && scenario.recording.is_some() { 10.0 * written_s } else { written_s },
            cycle_count: WINDOW_CYCLE_COUNT,
        });

        let event_count = hz * (warm_up_s + window_s) * pace.events_per_request;
        if (is_resizable || is_saturated || proposal.warm_up_count > 0.0)
            && event_count < Budget::INITIAL.of(Part::PlanLoad)
        {
            scenario.horizon.warm_up = Some(SimDuration::from_s(warm_up_s));
            scenario.horizon.duration = Some(SimDuration::from_s(warm_up_s + window_s));
        }
        event_count
    }
}

/// Runs `variant` with the timing and the replicates of `sized`. One run is expected to take `event_count` events.
fn point(
    variant: &Variant<'_>,
    sized: &Scenario,
    load: f64,
    event_count: Option<f64>,
) -> Result<Option<Point>, StudyError> {
    // An overloaded run may retry calls without end.
    let overrun = event_count.map_or(f64::INFINITY, |count| Budget::overrun(count, Part::PlanOverrun));
    let event_count_max = overrun.min(Budget::INITIAL.of(Part::PlanLoad)) as u64;
    let effort =
        Effort { horizon: Some(sized.horizon), event_count_max, ..Effort::of_count(sized.replicate_count) };
    let Some(VariantRuns { scenario, cell, runs }) = variant.run(&effort).map_err(StudyError::Search)? else {
        return Ok(None);
    };

    let point = Point::of(load, scenario, cell, runs);
    let has_own_budget = event_count_max < sized.budget.events;
    let is_over_budget = point.judgement.doubt == Some(Doubt::OverBudget(Exhausted::Events));
    Ok(Some(Point {
        is_cut_off: has_own_budget && is_over_budget && point.judgement.violations.is_empty(),
        ..point
    }))
}

/// The replicates of `ceiling run`. A single run has no interval, to which the error of a recording could be added.
fn written_replicate_count(scenario: &Scenario) -> u32 {
    scenario.replicate_count.max(if scenario.recording.is_some() { 2 } else { 1 })
}

/// The length to which a window may be shortened.
fn shortest_window_s(window_s: f64, warm_up_s: f64) -> f64 {
    window_s.min(WINDOW_S_MIN.max(2.0 * warm_up_s))
}

/// Whether a longer or a shorter window measures the same system.
fn is_stationary(scenario: &Scenario) -> bool {
    let has_history = scenario.knowledge.is_some()
        || scenario.workload.sessions.is_some()
            && (scenario.recording.is_none() || scenario.hosted().next().is_some());
    matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. } | ArrivalPlan::Open { .. })
        && scenario.horizon.warm_up.is_some()
        && scenario.faults.is_empty()
        && scenario.workload.backlog.is_none()
        && !has_history
        && LongQuotas::of(scenario).is_empty()
}

/// The load of the peak phase as a multiple of the mean load.
pub(crate) fn peak_to_mean(scenario: &Scenario) -> f64 {
    let Some(peak) = scenario.peak_load() else { return 1.0 };
    peak / scenario.workload.phases.mean_load(SimTime::ZERO, SimTime::MAX)
}
