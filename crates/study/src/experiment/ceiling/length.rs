//! Length: how long the runs of a search are.
//!
//! A busy share is precise to a hundredth after some ten thousand tasks, which a large swarm does in a small part of the
//! scenario's duration, and it is right once the swarm has filled, which may take longer than that duration. So if only busy
//! shares are limited and the load is constant, the search chooses warm-up and window. Latencies need whole runs for their
//! tails, and agents that learn from others for their past.

use std::borrow::Cow;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad, RunSummary};
use ceiling_model::learning::LearningPlane;
use ceiling_model::swarm::{FaultLaw, FaultSchedule, FaultTarget};
use ceiling_model::workload::{ArrivalPlan, WorkloadPlan};
use ceiling_scenario::{Horizon, Model, Topology};

use crate::analysis::{StartUp, work_bias};

/// Events that a window aims at, for each coordinator.
const EVENT_COUNT: f64 = 200_000.0;

/// The fewest and the most workflows that it aims at, for each coordinator.
const WORKFLOW_COUNT_MIN: f64 = 3_000.0;
const WORKFLOW_COUNT_MAX: f64 = 15_000.0;

/// The start-up error of busy shares that a chosen length may have.
pub(super) const BIAS_MAX: f64 = 0.001;

/// A length with a larger start-up error than this is replaced.
const TOLERATED_BIAS_MAX: f64 = 0.005;

/// A shorter run is taken if it lasts no more than this share of the scenario's duration.
const SHORTER_RATIO_MAX: f64 = 0.8;

/// No run is lengthened beyond so many events.
const LONGER_EVENT_COUNT_MAX: f64 = 10_000_000.0;

/// Nor does its warm-up or its window grow by more than this factor.
const LONGER_FACTOR_MAX: f64 = 200.0;

/// The factor by which a warm-up grows until it is long enough.
const WARM_UP_STEP: f64 = 1.25;

/// The shortest warm-up and window, in cycles of a client or latencies.
const CYCLE_COUNT_MIN: f64 = 2.0;

/// Before any run, a latency is taken to be so many times the longest step.
const GUESSED_STEP_COUNT: f64 = 4.0;

/// Before any run, a step is taken to be so many events.
const GUESSED_EVENTS_PER_STEP: f64 = 8.0;

/// The time in which a provider's allowance for bursts is used up.
const PROVIDER_WARM_UP_S: f64 = 120.0;

/// Long-tailed pauses of clients count as at most so many mean ones.
const PAUSE_COUNT_MAX: f64 = 20.0;

/// Repairs after which the share of failed agents is steady.
const REPAIR_COUNT: f64 = 5.0;

/// A run with more events than this is long: it ends with its window, needs one pilot run, and is worth a glance first.
pub(super) const LONG_EVENT_COUNT: f64 = 1_000_000.0;

/// A run with more events than this, and enough workflows, is [large](RunSize::Large).
const LARGE_EVENT_COUNT: f64 = 2_000_000.0;

/// From this busy share on, latencies tell of overload and not of the start-up.
const SATURATED_RATIO: f64 = 0.93;

/// From this busy share on, the busiest inbox may be near the limit.
const BUSY_INBOX_RATIO: f64 = 0.3;

/// From so many refusals per task on, work counts as [held up](is_held_up).
const HELD_UP_REFUSAL_COUNT: f64 = 0.1;

/// Latencies count as known if no more than one task in so many was left unfinished.
const CENSORED_ONE_IN: u64 = 50;

/// How much one run says about a busy share.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RunSize {
    /// Little: only the mean of several counts.
    Small,
    /// One is enough to step towards the crossing, and two give the slope there.
    Medium,
    /// One gives the slope, and a few the crossing.
    Large,
}

/// How much there is in a run.
#[derive(Clone, Copy, Debug)]
pub(super) struct Volume {
    pub(super) event_count: f64,
    pub(super) workflow_count: f64,
}

impl Volume {
    /// That of a whole run by the scenario alone, if nothing waits.
    pub(super) fn guessed(scenario: &Model, agent_count: u32) -> Volume {
        let workload = &scenario.workload;
        let step_count = workload.steps.len().max(1) as f64;
        let rate_hz = match &workload.arrivals {
            ArrivalPlan::Closed { think, .. } => {
                workload.arrivals.client_count(agent_count) as f64
                    / (think.mean() + step_count * workload.step_s_max())
            }
            arrivals => arrivals.rate_hz(agent_count).unwrap_or(0.0),
        };
        let workflow_count = rate_hz * scenario.horizon.duration.unwrap_or_default().as_s();
        let workflow_count = if workflow_count.is_finite() { workflow_count } else { 0.0 };
        Volume { event_count: workflow_count * step_count * GUESSED_EVENTS_PER_STEP, workflow_count }
    }

    /// That of a run which is so many times as long.
    pub(super) fn scaled(self, factor: f64) -> Volume {
        Volume { event_count: factor * self.event_count, workflow_count: factor * self.workflow_count }
    }

    pub(super) fn size(self) -> RunSize {
        match self.workflow_count >= WORKFLOW_COUNT_MIN {
            true if self.event_count >= LARGE_EVENT_COUNT => RunSize::Large,
            true => RunSize::Medium,
            false => RunSize::Small,
        }
    }
}

/// How the runs at one value differ from those of the scenario.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Length {
    /// In place of the scenario's.
    pub(super) horizon: Option<Horizon>,
    /// Their duration ÷ the scenario's.
    pub(super) share: f64,
    /// The most pilot runs, if a warm-up has to be found.
    pilot_count_max: u32,
}

impl Length {
    /// Whole runs of this volume.
    pub(super) fn whole(volume: Volume) -> Length {
        let pilot_count_max = ((LONG_EVENT_COUNT / volume.event_count) as u32).max(1);
        Length { horizon: None, share: 1.0, pilot_count_max }
    }

    /// Runs with this warm-up, window and drain, of a scenario whose own last `whole_s`.
    pub(super) fn of_window(warm_up_s: f64, window_s: f64, drain_s: f64, whole_s: f64) -> Length {
        let [duration, warm_up, drain] =
            [warm_up_s + window_s, warm_up_s, drain_s].map(SimDuration::from_s).map(Some);
        let share = (warm_up_s + window_s) / whole_s;
        Length { horizon: Some(Horizon { duration, warm_up, drain }), share, pilot_count_max: u32::MAX }
    }

    /// The scenario at this length.
    pub(super) fn applied(self, mut scenario: Cow<'_, Model>) -> Cow<'_, Model> {
        if let Some(horizon) = self.horizon {
            scenario.to_mut().horizon = horizon;
        }
        // A search names its replicates, so the scenario's number is only that of the pilot runs.
        if self.pilot_count_max < scenario.replicate_count {
            scenario.to_mut().replicate_count = self.pilot_count_max;
        }
        scenario
    }

    /// Whether its own run shows that it is too short, so that `better` should be taken.
    pub(super) fn is_refuted(self, scenario: &Model, run: &RunSummary, better: Length) -> bool {
        let closes_s = self.share * scenario.horizon.duration.unwrap_or_default().as_s();
        let bias = start_up(run).map_or(0.0, |start_up| start_up.bias(scenario, run.warm_up_s, closes_s));
        let warm_up_s = better.horizon.unwrap_or(scenario.horizon).warm_up.unwrap_or_default().as_s();
        let is_longer = better.share > WARM_UP_STEP * self.share || warm_up_s > WARM_UP_STEP * run.warm_up_s;
        bias > TOLERATED_BIAS_MAX && is_longer
    }
}

/// What is known when the length of runs for busy shares is chosen.
pub(super) struct LengthChoice<'a> {
    pub(super) scenario: &'a Model,
    pub(super) topology: &'a Topology,
    pub(super) agent_count: u32,
    /// Of a whole run.
    pub(super) volume: Volume,
    /// Earlier runs that tell of the [`start_up`].
    pub(super) references: Vec<&'a RunSummary>,
}

impl LengthChoice<'_> {
    pub(super) fn length(&self) -> Length {
        let LengthChoice { scenario, volume, .. } = *self;
        self.of_own_window().unwrap_or_else(|| {
            // Following tasks beyond the window changes no busy share.
            let is_long = volume.event_count >= LONG_EVENT_COUNT && scenario.workload.backlog.is_none();
            let horizon = is_long.then_some(Horizon { drain: Some(SimDuration::ZERO), ..scenario.horizon });
            Length { horizon, ..Length::whole(volume) }
        })
    }

    /// A length that is much shorter than the scenario's, or one that is long enough if that is not.
    fn of_own_window(&self) -> Option<Length> {
        let scenario = self.scenario;
        let whole_s = scenario.horizon.duration.filter(|_| self.has_steady_state())?.as_s();
        let given_s = scenario.horizon.warm_up.unwrap_or_default().as_s();
        // Work that waits for what never comes back takes as long as any run.
        let is_endless = |fault: &FaultLaw| {
            fault.effect.is_outage() && matches!(fault.schedule, FaultSchedule::Once { .. })
        };
        let references = if scenario.faults.iter().any(is_endless) { &[] } else { &self.references[..] };
        let start_ups: Vec<StartUp> = references.iter().filter_map(|run| start_up(run)).collect();
        let bias = |opens_s: f64, window_s: f64| {
            let closes_s = opens_s + window_s;
            start_ups
                .iter()
                .map(|one| one.bias(scenario, opens_s, closes_s))
                .fold(work_bias(scenario, opens_s, closes_s), f64::max)
        };
        let step_s = scenario.workload.step_s_max();
        let latency_s = start_ups.iter().map(|one| one.latency_s.max(step_s)).reduce(f64::max);
        let latency_s = latency_s.unwrap_or(GUESSED_STEP_COUNT * step_s);
        let event_count_max = LONGER_EVENT_COUNT_MAX.min(scenario.budget.events as f64 / 2.0);
        let affordable_s = whole_s * event_count_max / self.volume.event_count.max(1.0);
        let least_s = self.warm_up_s_min(latency_s);
        let longest_s = affordable_s.max(whole_s);

        let own_s = whole_s - given_s;
        let window_s_max = if self.has_equal_stations() {
            own_s.max(longest_s / 2.0).min(LONGER_FACTOR_MAX * own_s)
        } else {
            own_s
        };
        let precise_s = (whole_s * self.precise_share()).min(window_s_max);
        let window_s = |warm_up_s: f64| precise_s.max(warm_up_s / 2.0).max(CYCLE_COUNT_MIN * latency_s);
        let fits = |warm_up_s: f64| {
            warm_up_s > 0.0
                && warm_up_s <= (LONGER_FACTOR_MAX * least_s).max(whole_s)
                && warm_up_s + window_s(warm_up_s) <= longest_s
        };
        let mut warm_up_s = fits(least_s).then_some(least_s)?;
        while bias(warm_up_s, window_s(warm_up_s)) > BIAS_MAX && fits(WARM_UP_STEP * warm_up_s) {
            warm_up_s *= WARM_UP_STEP;
        }
        let window_s = window_s(warm_up_s);
        let knows_tail = self.references.iter().any(|run| is_followed(run));
        let length = Length::of_window(warm_up_s, window_s, if knows_tail { 0.0 } else { window_s }, whole_s);
        let is_too_short = precise_s > 2.0 * own_s
            || bias(given_s, own_s) > TOLERATED_BIAS_MAX.max(bias(warm_up_s, window_s));
        (length.share <= SHORTER_RATIO_MAX || is_too_short).then_some(length)
    }

    /// Whether busy shares are the same at any time after a warm-up of known length.
    fn has_steady_state(&self) -> bool {
        let LengthChoice { scenario, topology, .. } = *self;
        let learns_alone =
            matches!(topology.learning, LearningPlane::None(_)) && scenario.horizon.warm_up.is_some();
        let has_history = scenario.workload.history.is_some() || topology.coordination.has_history();
        has_constant_work(scenario) && !has_history && (scenario.knowledge.is_none() || learns_alone)
    }

    /// Whether several coordinators may have equal loads, so that chance decides which is busiest, and a longer run shows the same.
    fn has_equal_stations(&self) -> bool {
        let plane = &self.topology.coordination;
        let is_divided_evenly =
            plane.coordinator_count(self.agent_count) > 1 && plane.draws_of_placement(self.agent_count) == 0;
        is_divided_evenly && self.scenario.knowledge.is_none()
    }

    /// The window in which busy shares are precise enough ÷ the scenario's duration. The busiest of several stations is too busy
    /// by chance unless each has done enough.
    fn precise_share(&self) -> f64 {
        let is_busy_inbox =
            |load: &ResourceLoad| load.kind == ResourceKind::Inbox && load.busy_ratio >= BUSY_INBOX_RATIO;
        if self.references.iter().flat_map(|run| run.figures.resources()).any(is_busy_inbox) {
            return 1.0;
        }
        let Volume { event_count, workflow_count } = self.volume;
        let share = (EVENT_COUNT / event_count).min(WORKFLOW_COUNT_MAX / workflow_count);
        let station_count = self.topology.coordination.coordinator_count(self.agent_count).max(1);
        station_count as f64 * share.max(WORKFLOW_COUNT_MIN / workflow_count)
    }

    /// The warm-up for what latencies do not show: pauses, repairs, a provider's allowance, and what agents remember.
    fn warm_up_s_min(&self, latency_s: f64) -> f64 {
        let scenario = self.scenario;
        let think_s = match &scenario.workload.arrivals {
            ArrivalPlan::Closed { think, .. } => {
                think.mean() * libm::pow(think.cv(), 4.0).clamp(1.0, PAUSE_COUNT_MAX)
            }
            _ => 0.0,
        };
        let repairs_s = scenario.faults.iter().map(|fault| match &fault.schedule {
            FaultSchedule::Repeated { lasts, .. } => REPAIR_COUNT * lasts.mean(),
            FaultSchedule::Once { .. } => 0.0,
        });
        let of_provider_s = scenario.provider.as_ref().map(|_| PROVIDER_WARM_UP_S);
        let of_memory_s = scenario.knowledge.as_ref().and(scenario.horizon.warm_up).map(SimDuration::as_s);
        repairs_s
            .chain(of_provider_s)
            .chain(of_memory_s)
            .fold(CYCLE_COUNT_MIN * (latency_s + think_s), f64::max)
    }
}

/// What a run says about the start-up; `None` if it is overloaded.
pub(super) fn start_up(run: &RunSummary) -> Option<StartUp> {
    let start_up = StartUp::of(run)?;
    let piles_up = run.is_growing && start_up.wait_s > start_up.latency_s / 2.0;
    (!is_saturated(run) && !piles_up).then_some(start_up)
}

/// Whether a resource that limits the swarm is busy nearly all the time.
pub(super) fn is_saturated(run: &RunSummary) -> bool {
    run.figures.resources().iter().any(|load| load.is_limit() && load.busy_ratio >= SATURATED_RATIO)
}

/// Whether work is kept out although nothing is saturated. Callers that were refused together come back together, and take
/// far longer to get in than any latency of a short run shows.
pub(super) fn is_held_up(run: &RunSummary) -> bool {
    !is_saturated(run) && run.figures.value(MetricKey::ProviderRefusals) > Some(HELD_UP_REFUSAL_COUNT)
}

/// Whether a run followed nearly all tasks to their end.
pub(super) fn is_followed(run: &RunSummary) -> bool {
    run.counts.censored <= run.counts.completed / CENSORED_ONE_IN
}

/// Whether work comes, and is done, at the same rate all the time.
pub(super) fn has_constant_work(scenario: &Model) -> bool {
    let WorkloadPlan { arrivals, backlog, phases, .. } = &scenario.workload;
    let is_uneven = matches!(arrivals, ArrivalPlan::Trace(_) | ArrivalPlan::Bursts { .. });
    backlog.is_none() && phases.is_empty() && !is_uneven && !has_common_shocks(scenario)
}

/// Whether epochs or faults move all workflows of a run together, so that many workflows do not make it precise.
pub(super) fn has_common_shocks(scenario: &Model) -> bool {
    let is_even = |fault: &FaultLaw| match &fault.schedule {
        FaultSchedule::Once { at, lasts } => at.is_zero() && lasts.is_none(),
        // With exponential times, agents fail at the same rate from the start.
        FaultSchedule::Repeated { between, .. } => {
            matches!(fault.target, FaultTarget::Agents(_)) && between.cv() == 1.0
        }
    };
    scenario.workload.epoch.is_some() || !scenario.faults.iter().all(is_even)
}
