//! Scales measured utilizations to the load that resources have to sustain.
//!
//! A run measures means over its window. A search instead simulates the peak phase throughout, with lasting faults
//! active from the start ([`Scenario::as_searched`](ceiling_scenario::Scenario::as_searched)). This module scales the
//! measured means to that load, so that runs and searches reach the same verdict.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_model::swarm::{Assignment, FaultEffect, FaultLaw, FaultSchedule, FaultTarget};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Persistence;

use super::Sample;
use crate::analysis::Estimate;
use crate::experiment::RunResult;
use crate::experiment::results::mean_resources;

/// The timer-driven message kinds, whose CPU time does not grow with the arrival rate.
const PERIODIC_KINDS: [&str; 6] = ["heartbeat", "summary", "fetch", "empty", "poll", "news"];

/// The relative error up to which a scaled utilization counts as exact.
const ERROR_MAX: f64 = 0.05;

/// Returns a run's peak utilization over the resources that can limit the agent count.
pub fn busiest_limit(run: &RunResult) -> Option<f64> {
    let limits = run.summary.figures.resources().iter().filter(|load| load.is_limit());
    limits.map(|load| load.busy_ratio).reduce(f64::max)
}

/// Returns the value of a limited metric in a run. The utilization of a named model includes the calls that are
/// abandoned or go to a fallback, so that shed load does not count as capacity.
pub(crate) fn limited_value(run: &RunResult, metric: MetricKey) -> Option<f64> {
    let figures = &run.summary.figures;
    let kind = match metric {
        MetricKey::BusiestResource => return busiest_limit(run),
        _ if figures.value(MetricKey::CallsInService).is_none() => return figures.value(metric),
        MetricKey::ProviderBusy | MetricKey::HottestStation => ResourceKind::ProviderCalls,
        MetricKey::ProviderTokens => ResourceKind::ProviderTokens,
        MetricKey::ProviderRequests => ResourceKind::ProviderRequests,
        _ => return figures.value(metric),
    };
    let offered = figures.resources().iter().filter(|load| load.kind == kind).map(|load| load.busy_ratio);
    Some(offered.fold(figures.value(metric)?, f64::max))
}

/// Returns `true` if a resource is the agents of a role. Admission control has the same kind.
pub(crate) fn is_of_agents(load: &ResourceLoad) -> bool {
    load.kind == ResourceKind::Agents && load.name != ResourceLoad::ADMISSION
}

/// Scales the utilizations of a sample to the load that has to be sustained.
pub(super) struct SteadyLoad<'a> {
    sample: Sample<'a>,
    /// The ratio of the peak phase's load to the mean load in the window. It is 1 without phases.
    peak_ratio: f64,
}

impl<'a> SteadyLoad<'a> {
    pub(super) fn of(sample: Sample<'a>) -> Self {
        let scenario = sample.scenario;
        let peak = scenario.peak_load().filter(|_| !scenario.lasts_until_done());
        let peak_ratio = peak.map(|peak| {
            let (from, until) = sample.window_s();
            let [from, until] = [from, until].map(|at_s| SimTime::ZERO + SimDuration::from_s(at_s));
            peak / scenario.workload.phases.mean_load(from, until)
        });
        SteadyLoad {
            sample,
            peak_ratio: peak_ratio.filter(|ratio| ratio.is_finite()).unwrap_or(1.0).max(1.0),
        }
    }

    /// Whether the arrivals have a peak.
    pub(super) fn has_peak(&self) -> bool {
        self.peak_ratio > 1.0
    }

    /// Returns a utilization metric as measured, without scaling.
    pub(super) fn measured(&self, metric: MetricKey) -> Option<Estimate> {
        let measured = |run: &RunResult| limited_value(run, metric);
        let values: Vec<f64> = self.sample.runs.iter().map(measured).collect::<Option<_>>()?;
        Estimate::of(&values)
    }

    /// Returns a utilization metric scaled to the sustained load. A value above 1 means overload.
    pub(super) fn utilization(&self, metric: MetricKey) -> Option<Estimate> {
        let Estimate { mean, half_width, count } = self.measured(metric)?;
        let resources = self.covered(metric);
        let highest = |factor: &dyn Fn(&ResourceLoad) -> f64| {
            resources.iter().map(|load| load.busy_ratio * factor(load)).fold(0.0, f64::max)
        };
        let factor = Some(highest(&|load| self.factor(load)) / highest(&|_| 1.0));
        let factor = factor.filter(|factor| factor.is_finite()).unwrap_or(self.peak_ratio);
        Some(Estimate { mean: factor * mean, half_width: half_width.map(|half| factor * half), count })
    }

    /// Returns the most utilized resource that a metric covers, after scaling.
    pub(super) fn bottleneck(&self, metric: MetricKey) -> Option<ResourceLoad> {
        let scaled =
            |load: ResourceLoad| ResourceLoad { busy_ratio: load.busy_ratio * self.factor(&load), ..load };
        let loads: Vec<ResourceLoad> = self.covered(metric).into_iter().map(scaled).collect();
        ResourceLoad::fullest(&loads).cloned()
    }

    /// Returns `true` if a resource's utilization is proportional to the load, so that the scaled value is exact.
    /// Otherwise the true value lies between the measured mean and the scaled value.
    pub(super) fn is_linear(&self, load: &ResourceLoad) -> bool {
        let (scenario, workload) = (self.sample.scenario, &self.sample.scenario.workload);
        let has_fault = self.lasting_faults().any(|fault| self.fault_factor(fault, load) > 1.0);
        if !self.has_peak() && !has_fault {
            return true;
        }
        // Closed-loop clients slow down as a resource saturates, and a peak may occur before a fault starts.
        if matches!(workload.arrivals, ArrivalPlan::Closed { .. }) || (self.has_peak() && has_fault) {
            return false;
        }
        let is_cpu =
            matches!(load.kind, ResourceKind::Coordinator | ResourceKind::Store | ResourceKind::Inbox);
        // A spike that is shorter than a step adds little load to the resources that steps hold.
        let sustained = workload.phases.load_max(SimDuration::from_s(workload.step_s_max()));
        let is_short =
            sustained.zip(scenario.peak_load()).is_some_and(|(low, peak)| low < (1.0 - ERROR_MAX) * peak);
        has_fault || if is_cpu { self.periodic_ratio() <= ERROR_MAX } else { !is_short }
    }

    /// Returns `true` if a lasting fault adds load that scaling cannot model, such as retries of failing calls.
    pub(super) fn has_hidden_load(&self) -> bool {
        let scenario = self.sample.scenario;
        let are_agents_pooled = scenario.roles.len() == 1
            && scenario.topologies[self.sample.topology].assignment == Assignment::AnyIdle;
        self.lasting_faults().any(|fault| match (&fault.target, &fault.effect) {
            (FaultTarget::Agent(_) | FaultTarget::Agents(_), _) => !are_agents_pooled,
            (_, FaultEffect::Slow(_)) => false,
            _ => self.ratio_before(fault) > ERROR_MAX,
        })
    }

    /// The fraction of all CPU that periodic messages take.
    fn periodic_ratio(&self) -> f64 {
        let traffic = || self.sample.runs.iter().flat_map(|run| &run.summary.traffic);
        let periodic = traffic().filter(|kind| PERIODIC_KINDS.contains(&kind.kind));
        let periodic_s: f64 = periodic.filter_map(|kind| kind.cpu_s_per_task).sum();
        let all_s: f64 = traffic().filter_map(|kind| kind.cpu_s_per_task).sum();
        if all_s > 0.0 { periodic_s / all_s } else { 0.0 }
    }

    /// The mean utilizations of the resources that a metric covers.
    fn covered(&self, metric: MetricKey) -> Vec<ResourceLoad> {
        use ResourceKind as Kind;
        let is_covered = |load: &ResourceLoad| match metric {
            MetricKey::HubCpu => load.kind == Kind::Coordinator,
            MetricKey::HottestStation => {
                matches!(load.kind, Kind::Coordinator | Kind::Store | Kind::Inbox | Kind::ProviderCalls)
            }
            MetricKey::AgentsBusy => is_of_agents(load),
            MetricKey::GateBusy => load.kind == Kind::Gate,
            MetricKey::ProviderBusy => load.kind == Kind::ProviderCalls,
            MetricKey::ProviderTokens => load.kind == Kind::ProviderTokens,
            MetricKey::ProviderRequests => load.kind == Kind::ProviderRequests,
            _ => load.is_limit(),
        };
        mean_resources(self.sample.runs).into_iter().filter(is_covered).collect()
    }

    /// Returns the factor that scales a resource's measured utilization to the sustained load.
    fn factor(&self, load: &ResourceLoad) -> f64 {
        let peak_ratio = (self.peak_ratio * self.sample.scenario.peak_ratio_of(&load.name)).max(1.0);
        peak_ratio * self.lasting_faults().map(|fault| self.fault_factor(fault, load)).product::<f64>()
    }

    /// The faults that begin within a run and last to its end.
    fn lasting_faults(&self) -> impl Iterator<Item = &FaultLaw> {
        let scenario = self.sample.scenario;
        let faults = scenario.faults.iter();
        faults.filter(|fault| !scenario.is_steady_load && scenario.persistence(fault) == Persistence::Lasting)
    }

    /// The fraction of the window that passes before a fault begins.
    fn ratio_before(&self, fault: &FaultLaw) -> f64 {
        let FaultSchedule::Once { at, .. } = fault.schedule else { return 0.0 };
        let (opens_s, closes_s) = self.sample.window_s();
        ((at.as_s() - opens_s) / (closes_s - opens_s)).clamp(0.0, 1.0)
    }

    /// The part of [`Self::factor`] that one lasting fault causes.
    fn fault_factor(&self, fault: &FaultLaw, load: &ResourceLoad) -> f64 {
        let hit_ratio = match (&fault.target, load.kind) {
            (FaultTarget::Agents(ratio), _) if is_of_agents(load) => *ratio,
            (FaultTarget::Agent(_), _) if is_of_agents(load) => 1.0 / f64::from(self.sample.agent_count),
            (FaultTarget::Coordinator(name), ResourceKind::Coordinator) => {
                name.as_ref().is_none_or(|name| name.starts_with(load.sort())).into()
            }
            (FaultTarget::Store, ResourceKind::Store) | (FaultTarget::Gate(_), ResourceKind::Gate) => 1.0,
            (target, ResourceKind::ProviderCalls) => load
                .server()
                .or(load.hosting_server())
                .is_some_and(|server| target.covers_server(server))
                .into(),
            _ => 0.0,
        };
        match fault.effect {
            // The measured mean already includes the longer service times after the fault.
            FaultEffect::Slow(speed) => 1.0 / (1.0 - self.ratio_before(fault) * hit_ratio * (1.0 - speed)),
            _ if fault.effect.is_outage() && hit_ratio < 1.0 => 1.0 / (1.0 - hit_ratio),
            _ => 1.0,
        }
    }
}
