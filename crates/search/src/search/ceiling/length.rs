//! Chooses the length of the runs in a search.
//!
//! Utilization is precise to about 1 % after some ten thousand tasks, which a large swarm completes in a fraction of
//! the scenario's duration. It is only unbiased once the system has filled up, which may take longer than that
//! duration. So if all limits are on utilization and the load is constant, the search chooses its own warm-up and
//! window. Latency limits need full-length runs to observe the tail, and so do agents that learn from each other, whose
//! behavior depends on history.

use std::borrow::Cow;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad, RunSummary};
use ceiling_experiment::analysis::StartUp;
use ceiling_experiment::analysis::utilization::LEVELING_RATIO;
use ceiling_model::swarm::{Estimate, FaultConfig, FaultSchedule};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{
    CYCLE_COUNT_MIN, Horizon, LONGER_FACTOR_MAX, Scenario, SessionStart, Topology, WARM_UP_STEP,
    WORKFLOW_COUNT_MIN,
};

use super::replicates::COARSE_PRECISION_MIN;
use super::steadiness::has_constant_work;
use crate::judge::LongQuotas;

/// The target number of events in a window, per coordinator.
const EVENT_COUNT: f64 = 200_000.0;

/// The maximum target number of workflows in a window, per coordinator.
const WORKFLOW_COUNT_MAX: f64 = 15_000.0;

/// The target for the initialization bias of utilization when a length is chosen.
pub(super) const BIAS_MAX: f64 = 0.001;

/// The target for the bias in the long runs of a coarse search, whose interval is at least three times as wide.
const COARSE_BIAS_MAX: f64 = 0.003;

/// Up to this many events, a run takes so little time that a search need not save on it.
pub(super) const CHEAP_EVENT_COUNT_MAX: f64 = 50_000.0;

/// A length whose initialization bias exceeds this value is replaced.
const TOLERATED_BIAS_MAX: f64 = 0.005;

/// A shortened run is only used if it takes at most this fraction of the scenario's duration.
const SHORTER_RATIO_MAX: f64 = 0.8;

/// The maximum number of events in a lengthened run.
const LONGER_EVENT_COUNT_MAX: f64 = 10_000_000.0;

/// Before the first run, the latency is assumed to be this multiple of the longest step.
const GUESSED_STEP_COUNT: f64 = 4.0;

/// Before the first run, each step is assumed to take this many events.
const GUESSED_EVENTS_PER_STEP: f64 = 8.0;

/// Before the first run, each action of a body is assumed to take this many events.
const GUESSED_EVENTS_PER_ACTION: f64 = 1.0;

/// A run with more events than this counts as long. It uses one pilot run, and is worth probing first.
/// With enough workflows, it is [large](RunSize::Large).
pub(super) const LONG_EVENT_COUNT: f64 = 1_000_000.0;

/// At or above this utilization, an inbox may be near the limit.
const BUSY_INBOX_RATIO: f64 = 0.3;

/// Above this number of provider rejections per task, work counts as [throttled](is_throttled).
const THROTTLED_REJECTION_COUNT: f64 = 0.1;

/// The latencies of a run are trusted if at most one task in this many was censored.
const CENSORED_ONE_IN: u64 = 50;

/// How precisely a single run measures utilization.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RunSize {
    /// Only the mean of several runs is usable.
    Small,
    /// One run is enough to step toward the crossing, and two give the slope there.
    Medium,
    /// One run gives the slope, and a few give the crossing.
    Large,
}

/// The number of events and workflows in a run.
#[derive(Clone, Copy, Debug)]
pub(super) struct Volume {
    pub(super) event_count: f64,
    pub(super) workflow_count: f64,
}

impl Volume {
    /// Estimates the volume of a full-length run from the scenario, assuming no queueing.
    pub(super) fn guessed(scenario: &Scenario, agent_count: u32) -> Volume {
        let workload = &scenario.workload;
        let step_count = workload.steps.len().max(1) as f64;
        let rate_hz = match &workload.arrivals {
            ArrivalPlan::Closed { think, .. } => {
                workload.arrivals.client_count(agent_count) as f64
                    / (think.mean() + step_count * workload.step_s_max())
            }
            arrivals => arrivals.rate_hz(agent_count).unwrap_or(0.0),
        };
        let workflow_count = rate_hz * scenario.length().duration_min().unwrap_or_default().as_s();
        let workflow_count = if workflow_count.is_finite() { workflow_count } else { 0.0 };
        let event_count = workflow_count * step_count * GUESSED_EVENTS_PER_STEP;
        Volume { event_count: event_count + workflow_count * Volume::of_bodies(scenario), workflow_count }
    }

    /// Estimates the events of the largest body.
    fn of_bodies(scenario: &Scenario) -> f64 {
        let Some((bodies, models)) = scenario.bodies.as_ref().zip(scenario.named_models()) else {
            return 0.0;
        };
        let estimates = (0..bodies.list.len() as u16).map(|body| Estimate::of(bodies, models, body));
        let event_count = |body: Estimate| {
            body.action_count * GUESSED_EVENTS_PER_ACTION + body.subagent_count * GUESSED_EVENTS_PER_STEP
        };
        estimates.map(event_count).fold(0.0, f64::max)
    }

    /// Returns the volume of a run that is `factor` times as long.
    pub(super) fn scaled(self, factor: f64) -> Volume {
        Volume { event_count: factor * self.event_count, workflow_count: factor * self.workflow_count }
    }

    pub(super) fn size(self) -> RunSize {
        match self.workflow_count >= WORKFLOW_COUNT_MIN {
            true if self.event_count >= LONG_EVENT_COUNT => RunSize::Large,
            true => RunSize::Medium,
            false => RunSize::Small,
        }
    }
}

/// The length of the runs at one value, relative to the scenario's.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Length {
    /// The horizon that overrides the scenario's, if any.
    pub(super) horizon: Option<Horizon>,
    /// The run duration divided by the scenario's duration or, if it has none, by the shortest that it may get.
    pub(super) duration_ratio: f64,
    /// The maximum number of pilot runs for warm-up detection.
    pilot_count_max: u32,
}

impl Length {
    /// Returns the length of the scenario's own runs with `agent_count` agents, if a full-length run has this volume.
    pub(super) fn whole(scenario: &Scenario, agent_count: u32, volume: Volume) -> Length {
        let pilot_count_max = ((LONG_EVENT_COUNT / volume.event_count) as u32).max(1);
        let Some(shortest) = scenario.length().duration_min().filter(|_| scenario.length().is_chosen())
        else {
            return Length { horizon: None, duration_ratio: 1.0, pilot_count_max };
        };
        // A crossing needs more tasks than a verdict, so longer runs spend less on their warm-ups.
        let horizon = scenario.length().first_with(agent_count, WORKFLOW_COUNT_MIN);
        let duration_ratio = horizon.duration.unwrap_or(shortest).as_s() / shortest.as_s();
        Length { horizon: Some(horizon), duration_ratio, pilot_count_max }
    }

    /// Returns this length with the `longer` horizon of further rounds.
    pub(super) fn lengthened(self, longer: Horizon) -> Length {
        let durations = longer.duration.zip(self.horizon.and_then(|own| own.duration));
        let factor = durations.map_or(1.0, |(longer, own)| longer.as_s() / own.as_s());
        Length { horizon: Some(longer), duration_ratio: factor * self.duration_ratio, ..self }
    }

    /// Returns the length with the given warm-up, window and drain. `whole_s` is the scenario's own duration.
    pub(super) fn of_window(warm_up_s: f64, window_s: f64, drain_s: f64, whole_s: f64) -> Length {
        let duration_s = warm_up_s + window_s;
        Length {
            horizon: Some(Horizon::exactly(warm_up_s, duration_s, drain_s)),
            duration_ratio: duration_s / whole_s,
            pilot_count_max: u32::MAX,
        }
    }

    /// Applies this length to a scenario.
    pub(super) fn applied(self, mut scenario: Cow<'_, Scenario>) -> Cow<'_, Scenario> {
        if let Some(horizon) = self.horizon {
            scenario.to_mut().horizon = horizon;
        }
        // A search selects its replicates explicitly, so `replicate_count` only affects the pilot runs.
        if self.pilot_count_max < scenario.replicate_count {
            scenario.to_mut().replicate_count = self.pilot_count_max;
        }
        scenario
    }

    /// Returns `true` if a `run` of this length shows too much initialization bias, and `better` is substantially
    /// longer.
    pub(super) fn is_too_short_for(self, scenario: &Scenario, run: &RunSummary, better: Length) -> bool {
        let closes_s = self.duration_ratio * scenario.length().duration_min().unwrap_or_default().as_s();
        let bias = start_up(run).map_or(0.0, |start_up| start_up.bias(scenario, run.warm_up_s, closes_s));
        let bias = bias.max(SessionStart::bias_of_run(scenario, run, closes_s));
        let warm_up_s = better.horizon.unwrap_or(scenario.horizon).warm_up.unwrap_or_default().as_s();
        let is_longer = better.duration_ratio > WARM_UP_STEP * self.duration_ratio
            || warm_up_s > WARM_UP_STEP * run.warm_up_s;
        bias > TOLERATED_BIAS_MAX && is_longer
    }
}

/// The inputs for choosing the length of runs that measure utilization.
pub(super) struct LengthChoice<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) topology: &'a Topology,
    pub(super) agent_count: u32,
    /// The volume of a full-length run.
    pub(super) volume: Volume,
    /// Earlier runs from which to estimate the [`start_up`] behavior.
    pub(super) references: Vec<&'a RunSummary>,
    /// The precision of the search.
    pub(super) precision: f64,
}

impl LengthChoice<'_> {
    pub(super) fn length(&self) -> Length {
        self.custom_length().unwrap_or_else(|| self.own_length())
    }

    /// The scenario's own window. A utilization needs no drain, so a coarse search omits it once a run has shown the tail.
    fn own_length(&self) -> Length {
        let omits_drain = self.precision >= COARSE_PRECISION_MIN
            && self.volume.event_count > CHEAP_EVENT_COUNT_MAX
            && has_constant_work(self.scenario)
            && self.knows_tail();
        let whole = self.whole();
        let horizon =
            Horizon { drain: Some(SimDuration::ZERO), ..whole.horizon.unwrap_or(self.scenario.horizon) };
        Length { horizon: omits_drain.then_some(horizon).or(whole.horizon), ..whole }
    }

    fn whole(&self) -> Length {
        Length::whole(self.scenario, self.agent_count, self.volume)
    }

    fn knows_tail(&self) -> bool {
        self.references.iter().any(|run| is_mostly_uncensored(run))
    }

    /// The tolerated bias, and the shortest window as a fraction of the warm-up.
    fn margins(&self) -> (f64, f64) {
        let is_coarse = self.precision >= COARSE_PRECISION_MIN && self.volume.size() == RunSize::Large;
        if is_coarse { (COARSE_BIAS_MAX, 0.25) } else { (BIAS_MAX, 0.5) }
    }

    /// Returns a custom length if the scenario's own is either much longer than needed or too short.
    fn custom_length(&self) -> Option<Length> {
        let scenario = self.scenario;
        let whole_s = scenario.length().duration_min().filter(|_| self.has_steady_state())?.as_s();
        let own_ratio = self.whole().duration_ratio;
        let given_s = self.whole().horizon.unwrap_or(scenario.horizon).warm_up.unwrap_or_default().as_s();
        // After a one-off outage, work may wait for the rest of the run, so earlier latencies are no guide.
        let is_endless = |fault: &FaultConfig| {
            fault.effect.is_outage() && matches!(fault.schedule, FaultSchedule::Once { .. })
        };
        let references = if scenario.faults.iter().any(is_endless) { &[] } else { &self.references[..] };
        let start_ups: Vec<StartUp> = references.iter().filter_map(|run| start_up(run)).collect();
        let bias = |opens_s: f64, window_s: f64| {
            let closes_s = opens_s + window_s;
            start_ups
                .iter()
                .map(|one| one.bias(scenario, opens_s, closes_s))
                .fold(scenario.unqueued().work_bias(opens_s, closes_s), f64::max)
        };
        let step_s = scenario.workload.step_s_max();
        let latency_s = start_ups.iter().map(|one| one.latency_s.max(step_s)).reduce(f64::max);
        let latency_s = latency_s.unwrap_or(GUESSED_STEP_COUNT * step_s);
        let event_count_max = LONGER_EVENT_COUNT_MAX.min(scenario.budget.events as f64 / 2.0);
        let affordable_s = whole_s * event_count_max / self.volume.event_count.max(1.0);
        let longest_s = affordable_s.max(own_ratio * whole_s);
        // If the budget does not cover the sessions, the warm-up and the window get what it allows.
        let sessions = SessionStart::of(scenario, latency_s);
        let for_sessions_s =
            |need: fn(SessionStart) -> f64, ratio: f64| sessions.map_or(0.0, need).min(ratio * longest_s);
        let least_s = scenario
            .length()
            .warm_up_s_min(latency_s, self.agent_count)
            .max(for_sessions_s(SessionStart::warm_up_s, 0.3));

        let own_s = own_ratio * whole_s - given_s;
        let window_s_max = if self.has_equal_stations() {
            own_s.max(longest_s / 2.0).min(LONGER_FACTOR_MAX * own_s)
        } else {
            own_s
        };
        let precise_s = (whole_s * self.precise_window_ratio()).min(window_s_max);
        let window_s_min = for_sessions_s(SessionStart::window_s, 0.6).max(CYCLE_COUNT_MIN * latency_s);
        let window_s_min = window_s_min.max(scenario.length().settling_s_min(self.agent_count));
        let (bias_max, window_ratio) = self.margins();
        let window_s = |warm_up_s: f64| precise_s.max(window_ratio * warm_up_s).max(window_s_min);
        let fits = |warm_up_s: f64| {
            warm_up_s > 0.0
                && warm_up_s <= (LONGER_FACTOR_MAX * least_s).max(whole_s)
                && warm_up_s + window_s(warm_up_s) <= longest_s
        };
        let mut warm_up_s = fits(least_s).then_some(least_s)?;
        while bias(warm_up_s, window_s(warm_up_s)) > bias_max && fits(WARM_UP_STEP * warm_up_s) {
            warm_up_s *= WARM_UP_STEP;
        }
        let window_s = window_s(warm_up_s);
        let drain_s = if self.knows_tail() { 0.0 } else { window_s };
        let mut length = Length::of_window(warm_up_s, window_s, drain_s, whole_s);
        length.horizon.iter_mut().for_each(|horizon| horizon.chosen = scenario.horizon.chosen);
        let bias = |opens_s: f64, window_s: f64| {
            let of_sessions = sessions.map_or(0.0, |sessions| sessions.bias(opens_s, opens_s + window_s));
            bias(opens_s, window_s).max(of_sessions)
        };
        let is_too_short = precise_s > 2.0 * own_s
            || bias(given_s, own_s) > TOLERATED_BIAS_MAX.max(bias(warm_up_s, window_s));
        (length.duration_ratio <= SHORTER_RATIO_MAX * own_ratio || is_too_short).then_some(length)
    }

    /// Returns `true` if utilization is stationary after a warm-up of predictable length.
    fn has_steady_state(&self) -> bool {
        let LengthChoice { scenario, topology, .. } = *self;
        let learns_independently =
            topology.learning.description().is_baseline && scenario.horizon.warm_up.is_some();
        let has_history = scenario.workload.history.is_some() || scenario.has_history(topology);
        // The utilization of a quota that is never restored grows with the length of the run.
        let has_history = has_history || !LongQuotas::of(scenario).never_restored.is_empty();
        // Near the threshold, cascades last far longer than those of earlier runs.
        let has_history = has_history || scenario.cascades().branching_factor(self.agent_count) > Some(0.0);
        // Only the chosen length has the ramp that keeps an empty cache from collapsing the system.
        let has_history = has_history || scenario.length().may_collapse_cold();
        has_constant_work(scenario) && !has_history && (scenario.knowledge.is_none() || learns_independently)
    }

    /// Returns `true` if several coordinators may have equal loads. Noise then inflates the peak utilization, so a
    /// longer run helps.
    fn has_equal_stations(&self) -> bool {
        let plane = &self.topology.coordination;
        let is_divided_evenly =
            plane.coordinator_count(self.agent_count) > 1 && plane.draws_of_placement(self.agent_count) == 0;
        is_divided_evenly && self.scenario.knowledge.is_none()
    }

    /// Returns the window needed for precise utilization, as a fraction of the scenario's duration. Each station needs
    /// enough work, or noise inflates the maximum over the stations.
    fn precise_window_ratio(&self) -> f64 {
        let is_busy_inbox =
            |load: &ResourceLoad| load.kind == ResourceKind::Inbox && load.utilization >= BUSY_INBOX_RATIO;
        if self.references.iter().flat_map(|run| run.figures.loads()).any(is_busy_inbox) {
            return 1.0;
        }
        let Volume { event_count, workflow_count } = self.volume;
        let duration_ratio = (EVENT_COUNT / event_count).min(WORKFLOW_COUNT_MAX / workflow_count);
        let station_count = self.topology.coordination.coordinator_count(self.agent_count).max(1);
        // The noise of a utilization falls with the square root of the work.
        let noise_factor = (self.precision / COARSE_PRECISION_MIN).max(1.0);
        station_count as f64
            * (duration_ratio / (noise_factor * noise_factor)).max(WORKFLOW_COUNT_MIN / workflow_count)
    }
}

/// Returns the start-up statistics of a run, or `None` if it is overloaded.
pub(super) fn start_up(run: &RunSummary) -> Option<StartUp> {
    let start_up = StartUp::of(run)?;
    let piles_up = run.is_growing && start_up.wait_s > start_up.latency_s / 2.0;
    (!is_saturated(run) && !piles_up).then_some(start_up)
}

/// Returns `true` if a resource that can limit the agent count is close to 100 % utilization.
pub(super) fn is_saturated(run: &RunSummary) -> bool {
    run.figures.loads().iter().any(|load| load.is_limit() && load.utilization >= LEVELING_RATIO)
}

/// Returns `true` if the provider rejects many calls although nothing is saturated. Callers that are rejected together
/// retry together, so they take far longer to get through than a short run shows.
pub(super) fn is_throttled(run: &RunSummary) -> bool {
    !is_saturated(run) && run.figures.value(MetricKey::ProviderRefusals) > Some(THROTTLED_REJECTION_COUNT)
}

/// Returns `true` if nearly all tasks of a run finished.
pub(super) fn is_mostly_uncensored(run: &RunSummary) -> bool {
    run.counts.censored <= run.counts.completed / CENSORED_ONE_IN
}
