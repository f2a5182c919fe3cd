//! Steady work: the load that a swarm has to keep up with, which is what limits on busy shares are about.
//!
//! A mean over a night and a day, or over the time before and after a lasting fault, would call a swarm carried that is
//! overloaded for hours.

use std::borrow::Cow;

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::{FaultEffect, FaultLaw, FaultSchedule, FaultTarget};
use ceiling_model::workload::{ArrivalPlan, OpenRate, Phases};

use super::{CeilingQuestion, Scenario};

/// Outages are brief if together they last no more than this share of a run.
const BRIEF_RATIO_MAX: f64 = 0.1;

/// What a fault means for the steady load.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Persistence {
    /// A short outage or a new form, which only delays work: it is left out.
    Brief,
    /// It takes capacity away to the end of the run: it holds from the start.
    Lasting,
    /// Any other: busy shares are means over times with and without it.
    Averaged,
}

impl Scenario {
    /// The scenario that is searched for `question`. If only busy shares are limited, it has no backlog beside other work,
    /// the rate of its peak all the time, lasting faults from the start, and no brief outages.
    pub(crate) fn for_search(&self, question: &CeilingQuestion) -> Cow<'_, Scenario> {
        let mut scenario = Cow::Borrowed(self);
        if self.leaves_backlog_out(question) {
            scenario.to_mut().workload.backlog = None;
        }
        if !question.is_of_busy_shares() || self.lasts_until_done() {
            return scenario;
        }
        if let Some(load) = self.peak_load()
            && let ArrivalPlan::Open { rate, .. } = &mut scenario.to_mut().workload.arrivals
        {
            let (OpenRate::Total(hz) | OpenRate::PerAgent(hz)) = rate;
            *hz *= load;
            scenario.to_mut().workload.phases = Phases::default();
        }
        if !self.faults.is_empty() && !self.is_steady_load {
            let steady = scenario.to_mut();
            steady.faults = self.faults.iter().filter_map(|fault| self.steady_fault(fault)).collect();
            steady.is_steady_load = true;
        }
        scenario
    }

    /// The highest load of its phases; `None` without any. A spike that is shorter than every step counts by its mean over the
    /// time of the shortest, since no more work is under way than that.
    pub fn peak_load(&self) -> Option<f64> {
        self.workload.phases.load_max(SimDuration::from_s(self.workload.step_s_min()))
    }

    /// What one of its faults means for the steady load.
    pub fn persistence(&self, fault: &FaultLaw) -> Persistence {
        let (FaultSchedule::Once { at, lasts }, Some(duration)) = (&fault.schedule, self.horizon.duration)
        else {
            return Persistence::Averaged;
        };
        let is_outage = fault.effect.is_outage();
        let takes_capacity = match fault.target {
            // Clients that wait for failed agents bring less work.
            FaultTarget::Agent(_) | FaultTarget::Agents(_) => self.workload.arrivals.rate_hz(1).is_some(),
            _ => !is_outage,
        };
        match lasts {
            _ if matches!(fault.effect, FaultEffect::NewForm(_)) => Persistence::Brief,
            Some(_) if is_outage && self.single_outages_s() <= BRIEF_RATIO_MAX * duration.as_s() => {
                Persistence::Brief
            }
            Some(lasts) if at.as_s() + lasts.mean() < duration.as_s() => Persistence::Averaged,
            _ if takes_capacity && *at < duration => Persistence::Lasting,
            _ => Persistence::Averaged,
        }
    }

    /// The share of its capacity that outages leave a resource, in the long run. `share_of` says how much of it a fault hits.
    /// Outages that come once count only in the steady load.
    pub fn up_ratio(&self, share_of: impl Fn(&FaultTarget) -> f64) -> f64 {
        let duration_s = self.horizon.duration.map_or(f64::INFINITY, SimDuration::as_s);
        let down_ratio = |fault: &FaultLaw| match &fault.schedule {
            FaultSchedule::Repeated { between, lasts } => 1.0 / (1.0 + between.mean() / lasts.mean()),
            FaultSchedule::Once { .. } if !self.is_steady_load => 0.0,
            FaultSchedule::Once { at, lasts } => {
                let left_ratio = (1.0 - at.as_s() / duration_s).max(0.0);
                lasts.as_ref().map_or(left_ratio, |lasts| left_ratio.min(lasts.mean() / duration_s))
            }
        };
        self.outages().map(|fault| 1.0 - share_of(&fault.target) * down_ratio(fault)).product()
    }

    fn outages(&self) -> impl Iterator<Item = &FaultLaw> {
        self.faults.iter().filter(|fault| fault.effect.is_outage())
    }

    /// How long the outages that come once and end last in all.
    fn single_outages_s(&self) -> f64 {
        let lasts_s = |fault: &FaultLaw| match &fault.schedule {
            FaultSchedule::Once { lasts: Some(lasts), .. } => lasts.mean(),
            _ => 0.0,
        };
        self.outages().map(lasts_s).sum()
    }

    /// Whether work waits at the beginning that may take any time while more comes.
    pub(crate) fn leaves_backlog_out(&self, question: &CeilingQuestion) -> bool {
        let is_timed = question.limits.iter().any(|limit| !limit.limited.is_busy_share());
        self.workload.backlog.is_some() && !self.lasts_until_done() && !is_timed
    }

    fn steady_fault(&self, fault: &FaultLaw) -> Option<FaultLaw> {
        let schedule = match self.persistence(fault) {
            Persistence::Brief => return None,
            Persistence::Lasting => FaultSchedule::Once { at: SimDuration::ZERO, lasts: None },
            Persistence::Averaged => fault.schedule.clone(),
        };
        Some(FaultLaw { schedule, ..fault.clone() })
    }
}

impl CeilingQuestion {
    /// Whether it has limits, and all are on busy shares.
    pub fn is_of_busy_shares(&self) -> bool {
        !self.limits.is_empty() && self.limits.iter().all(|limit| limit.limited.is_busy_share())
    }
}
