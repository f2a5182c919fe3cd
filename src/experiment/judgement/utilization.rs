//! Utilization: how busy resources are under the load that they have to sustain.
//!
//! A run measures means over its window. A search simulates the peak of the phases all the time, and lasting faults
//! from the start ([`Scenario::as_searched`](crate::scenario::Scenario::as_searched)). The measured means are scaled
//! to that same load here, so that both judge the same thing.

use super::Sample;
use crate::analysis::Estimate;
use crate::experiment::RunResult;
use crate::experiment::results::mean_resources;
use crate::kernel::{SimDuration, SimTime};
use crate::metrics::{Metric, ResourceKind, ResourceLoad};
use crate::scenario::Persistence;
use crate::swarm::{FaultEffect, FaultLaw, FaultSchedule, FaultTarget};

/// Kinds of messages that timers cause, so that their CPU does not grow with the arrivals.
const PERIODIC_KINDS: [&str; 6] = ["heartbeat", "summary", "fetch", "empty", "poll", "news"];

/// The utilization of the busiest resource that limits the size of the swarm, in one run.
pub(in crate::experiment) fn busiest_limit(run: &RunResult) -> Option<f64> {
    let limits = run.summary.figures.resources().iter().filter(|load| load.is_limit());
    limits.map(|load| load.busy_ratio).reduce(f64::max)
}

/// Scales the utilizations of a sample to the load that has to be sustained.
pub(super) struct SteadyLoad<'a> {
    sample: Sample<'a>,
    /// The load at the peak of the phases ÷ the mean load in the window; 1 without phases.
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

    /// A utilization metric with its interval. Above 1, more work arrives than the resource can do.
    pub(super) fn utilization(&self, metric: Metric) -> Option<Estimate> {
        let measured = |run: &RunResult| match metric {
            Metric::BusiestResource => busiest_limit(run),
            _ => run.summary.figures.get(metric),
        };
        let values: Vec<f64> = self.sample.runs.iter().map(measured).collect::<Option<_>>()?;
        let Estimate { mean, half_width, count } = Estimate::of(&values)?;
        let resources = self.covered(metric);
        let highest = |factor: &dyn Fn(&ResourceLoad) -> f64| {
            resources.iter().map(|load| load.busy_ratio * factor(load)).fold(0.0, f64::max)
        };
        let factor = Some(highest(&|load| self.factor(load)) / highest(&|_| 1.0));
        let factor = factor.filter(|factor| factor.is_finite()).unwrap_or(self.peak_ratio);
        Some(Estimate { mean: factor * mean, half_width: half_width.map(|half| factor * half), count })
    }

    /// The busiest of the resources that a utilization metric covers.
    pub(super) fn bottleneck(&self, metric: Metric) -> Option<ResourceLoad> {
        let scaled =
            |load: ResourceLoad| ResourceLoad { busy_ratio: load.busy_ratio * self.factor(&load), ..load };
        let loads: Vec<ResourceLoad> = self.covered(metric).into_iter().map(scaled).collect();
        ResourceLoad::fullest(&loads).cloned()
    }

    /// Whether the true utilization of a scaled resource may be as low as `level`. Periodic messages are scaled to the
    /// peak with the rest, although they do not grow with the arrivals.
    pub(super) fn may_be_as_low_as(&self, load: &ResourceLoad, level: f64) -> bool {
        let traffic = self.sample.runs.iter().flat_map(|run| &run.summary.traffic);
        let (mut periodic_s, mut all_s) = (0.0, 0.0);
        for kind in traffic {
            let cpu_s = kind.cpu_s_per_task.unwrap_or(0.0);
            all_s += cpu_s;
            periodic_s += if PERIODIC_KINDS.contains(&kind.kind) { cpu_s } else { 0.0 };
        }
        let is_cpu =
            matches!(load.kind, ResourceKind::Coordinator | ResourceKind::Store | ResourceKind::Inbox);
        let periodic_ratio = if is_cpu && all_s > 0.0 { periodic_s / all_s } else { 0.0 };
        let lowest = load.busy_ratio * (1.0 - periodic_ratio + periodic_ratio / self.peak_ratio);
        lowest < load.busy_ratio && lowest <= level
    }

    /// The mean utilizations of the resources that a metric covers.
    fn covered(&self, metric: Metric) -> Vec<ResourceLoad> {
        use ResourceKind as Kind;
        let is_covered = |load: &ResourceLoad| match metric {
            Metric::HubCpu => load.kind == Kind::Coordinator,
            Metric::HottestStation => {
                matches!(load.kind, Kind::Coordinator | Kind::Store | Kind::Inbox | Kind::ProviderCalls)
            }
            Metric::AgentsBusy => load.kind == Kind::Agents,
            Metric::GateBusy => load.kind == Kind::Gate,
            Metric::ProviderBusy => load.kind == Kind::ProviderCalls,
            Metric::ProviderTokens => load.kind == Kind::ProviderTokens,
            Metric::ProviderRequests => load.kind == Kind::ProviderRequests,
            _ => load.is_limit(),
        };
        mean_resources(self.sample.runs).into_iter().filter(is_covered).collect()
    }

    /// The utilization of a resource at the steady load ÷ its measured mean.
    fn factor(&self, load: &ResourceLoad) -> f64 {
        let scenario = self.sample.scenario;
        let is_lasting = |fault: &&FaultLaw| {
            !scenario.is_steady_load && scenario.persistence(fault) == Persistence::Lasting
        };
        let of_faults = scenario.faults.iter().filter(is_lasting).map(|fault| self.fault_factor(fault, load));
        self.peak_ratio * of_faults.product::<f64>()
    }

    /// The same for one fault that lasts to the end of the run.
    fn fault_factor(&self, fault: &FaultLaw, load: &ResourceLoad) -> f64 {
        let hit_ratio = match (&fault.target, load.kind) {
            (FaultTarget::Agents(ratio), ResourceKind::Agents) => *ratio,
            (FaultTarget::Agent(_), ResourceKind::Agents) => 1.0 / f64::from(self.sample.agent_count),
            (FaultTarget::Coordinator(name), ResourceKind::Coordinator) => {
                name.as_ref().is_none_or(|name| name.starts_with(load.sort())).into()
            }
            (FaultTarget::Store, ResourceKind::Store)
            | (FaultTarget::Gate(_), ResourceKind::Gate)
            | (FaultTarget::Provider, ResourceKind::ProviderCalls) => 1.0,
            _ => 0.0,
        };
        let FaultSchedule::Once { at, .. } = fault.schedule else { return 1.0 };
        let (opens_s, closes_s) = self.sample.window_s();
        let before_ratio = ((at.as_s() - opens_s) / (closes_s - opens_s)).clamp(0.0, 1.0);
        match fault.effect {
            // The measured mean already has the longer service times after the fault.
            FaultEffect::Slow(speed) => 1.0 / (1.0 - before_ratio * hit_ratio * (1.0 - speed)),
            _ if fault.effect.is_outage() && hit_ratio < 1.0 => 1.0 / (1.0 - hit_ratio),
            _ => 1.0,
        }
    }
}
