//! Derives the steady load, a cheaper stand-in with which a search finds its candidate if all limits are on utilization.
//!
//! The stand-in sustains the peak phase and the lasting faults throughout a run. It is only used where that gives each
//! queue the load of its worst period.

use std::borrow::Cow;

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::{FaultConfig, FaultSchedule, FaultTarget};
use ceiling_model::workload::{ArrivalPlan, OpenRate, Phases};

use crate::{CeilingQuestion, Limit, Scenario};

/// A peak phase that lasts this many workflows loads each queue within about 5 % of its steady load.
const PEAK_WORKFLOW_COUNT_MIN: f64 = 10.0;

/// The duration of a body is only estimated, and may be longer by this factor.
const BODY_MARGIN: f64 = 3.0;

/// A shorter peak is over before a test of recovery is, so the test does not sustain it.
const LASTING_PEAK_S_MIN: f64 = 3_600.0;

/// How the steady load treats a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persistence {
    /// An event. It is no part of the load.
    Brief,
    /// A fault that reduces capacity until the end of the run. It applies from the start instead.
    Lasting,
    /// Any other fault. It stays as it is.
    Averaged,
}

/// Derives the steady load of a scenario.
#[derive(Clone, Copy, Debug)]
pub struct SteadyLoad<'a> {
    pub(crate) scenario: &'a Scenario,
}

impl<'a> SteadyLoad<'a> {
    /// Returns the scenario that a search for `question` simulates. If all limits are on utilization, a long peak phase
    /// and lasting faults apply throughout the run. Events are removed, and so is a backlog if other work arrives.
    pub fn as_searched(self, question: &CeilingQuestion) -> Cow<'a, Scenario> {
        let scenario = self.scenario;
        let mut searched = Cow::Borrowed(scenario);
        if self.ignores_backlog(question) {
            searched.to_mut().workload.backlog = None;
        }
        if !question.is_of_utilizations() || scenario.lasts_until_done() {
            return searched;
        }
        if let Some(load) = scenario
            .peak_load()
            .filter(|_| !scenario.has_streams() && !scenario.pools().vary() && self.has_steady_peak(question))
            && let ArrivalPlan::Open { rate, .. } = &mut searched.to_mut().workload.arrivals
        {
            let (OpenRate::Total(hz) | OpenRate::PerAgent(hz)) = rate;
            *hz *= load;
            searched.to_mut().workload.phases = Phases::default();
        }
        if !scenario.faults.is_empty() && !scenario.is_steady_load {
            let steady = searched.to_mut();
            steady.faults = scenario.faults.iter().filter_map(|fault| self.steady_fault(fault)).collect();
            steady.is_steady_load = true;
        }
        searched
    }

    /// Returns the scenario that a search with its own limits simulates, or `None` unless that search ignores a backlog.
    pub fn without_backlog(self) -> Option<Scenario> {
        self.ignores_backlog(&self.scenario.ceiling)
            .then(|| self.as_searched(&self.scenario.ceiling).into_owned())
    }

    /// Returns the scenario in which a stall is the only disturbance: the steady load with only the lasting faults.
    pub fn before_stall(self) -> Scenario {
        let scenario = self.scenario;
        let mut lasting = scenario.changed(|copy| copy.ceiling.limits.clear());
        lasting.ceiling.limits.extend(Limit::from_text("peak utilization <= 80 %"));
        lasting.faults.retain(|fault| self.persistence(fault) == Persistence::Lasting);
        let mut steady = lasting.steady().as_searched(&lasting.ceiling).into_owned();
        if scenario
            .workload
            .phases
            .peak()
            .is_some_and(|(phase, _)| phase.duration.as_s() < LASTING_PEAK_S_MIN)
        {
            steady.workload.phases = lasting.workload.phases;
            steady.workload.arrivals = lasting.workload.arrivals;
        }
        Scenario { ceiling: scenario.ceiling.clone(), ..steady }
    }

    /// Whether every queue reaches a steady state in the peak phase, no fault or timetable depends on the time of that phase, and
    /// no other phase replays other requests.
    fn has_steady_peak(self, question: &CeilingQuestion) -> bool {
        let scenario = self.scenario;
        let quotas = scenario.service_limits().quotas_in_reach(question.agent_count_max);
        let quota_s = quotas.map(|quota| quota.capacity as f64 / quota.allowed_in(1.0)).fold(0.0, f64::max);
        let is_timed = |fault: &FaultConfig| match &fault.schedule {
            FaultSchedule::Once { at, duration } => !at.is_zero() || duration.is_some(),
            FaultSchedule::Repeated { .. } => false,
        };
        let least_s = (PEAK_WORKFLOW_COUNT_MIN * self.workflow_s_max()).max(quota_s);
        scenario.workload.phases.peak().is_some_and(|(phase, _)| phase.duration.as_s() >= least_s)
            && scenario.workload.cycle.is_none()
            && !scenario.faults.iter().any(|fault| is_timed(fault) && !fault.is_event)
            && scenario.recording.as_ref().is_none_or(|recording| recording.replay.schedule.1.is_empty())
    }

    /// An upper bound on the mean duration of a workflow without waits, in seconds.
    pub fn workflow_s_max(self) -> f64 {
        let margin = if self.scenario.bodies.is_some() { BODY_MARGIN } else { 1.0 };
        margin * self.scenario.workload.workflow_s_max()
    }

    /// Returns how the steady load treats `fault`.
    pub fn persistence(self, fault: &FaultConfig) -> Persistence {
        if fault.is_event {
            return Persistence::Brief;
        }
        let (FaultSchedule::Once { at, duration }, Some(run)) =
            (&fault.schedule, self.scenario.length().duration_min())
        else {
            return Persistence::Averaged;
        };
        let is_outage = fault.effect.is_outage();
        let takes_capacity = match fault.target {
            // Closed-loop clients of failed agents stop submitting, so the load falls with the capacity.
            FaultTarget::Agent(_) | FaultTarget::Agents(_) => {
                self.scenario.workload.arrivals.rate_hz(1).is_some()
            }
            _ => !is_outage,
        };
        match duration {
            Some(duration) if at.as_s() + duration.mean() < run.as_s() => Persistence::Averaged,
            _ if takes_capacity && *at < run => Persistence::Lasting,
            _ => Persistence::Averaged,
        }
    }

    /// Returns the long-run fraction of a resource's capacity that remains after outages. `share_of` returns the
    /// fraction of the resource that a fault's target covers. A one-time outage counts only in the steady load, and only
    /// if it does not pass.
    pub fn up_ratio(self, share_of: impl Fn(&FaultTarget) -> f64) -> f64 {
        let duration_s = || self.scenario.length().duration_min().map_or(f64::INFINITY, SimDuration::as_s);
        let down_ratio = |fault: &FaultConfig| match &fault.schedule {
            FaultSchedule::Repeated { between, duration } => 1.0 / (1.0 + between.mean() / duration.mean()),
            FaultSchedule::Once { .. } if !self.scenario.is_steady_load || self.passes(fault) => 0.0,
            FaultSchedule::Once { at, .. } => (1.0 - at.as_s() / duration_s()).max(0.0),
        };
        self.outages().map(|fault| 1.0 - share_of(&fault.target) * down_ratio(fault)).product()
    }

    /// The one-time outages that end within a run.
    pub fn passing_outages(self) -> impl Iterator<Item = &'a FaultConfig> {
        self.outages().filter(move |fault| self.passes(fault))
    }

    /// Whether `fault` occurs once, and ends within a run.
    pub fn passes(self, fault: &FaultConfig) -> bool {
        let FaultSchedule::Once { at, duration: Some(duration) } = &fault.schedule else { return false };
        self.scenario.horizon.duration.is_none_or(|run| at.as_s() + duration.mean() < run.as_s())
    }

    fn outages(self) -> impl Iterator<Item = &'a FaultConfig> {
        self.scenario.faults.iter().filter(|fault| fault.effect.is_outage())
    }

    /// Returns `true` if a search for `question` ignores the backlog: other work also arrives, and no limit is on
    /// anything but utilization.
    fn ignores_backlog(self, question: &CeilingQuestion) -> bool {
        let is_timed = question.limits.iter().any(|limit| !limit.limited.is_utilization());
        self.scenario.workload.backlog.is_some() && !self.scenario.lasts_until_done() && !is_timed
    }

    fn steady_fault(self, fault: &FaultConfig) -> Option<FaultConfig> {
        let schedule = match self.persistence(fault) {
            Persistence::Brief => return None,
            Persistence::Lasting => FaultSchedule::Once { at: SimDuration::ZERO, duration: None },
            Persistence::Averaged => fault.schedule.clone(),
        };
        Some(FaultConfig { schedule, ..fault.clone() })
    }
}
