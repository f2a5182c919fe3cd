//! Projects an answer to the ends of a preset's range from the ledger, without a run.
//!
//! A key's share of a resource's demand says by how much it scales that resource's curve.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::judged_estimate;
use ceiling_model::workload::ArrivalPlan;
use ceiling_search::judge::outlook::cpu_fractions;
use ceiling_search::judge::{Headline, Support, Usage, allowed_utilization};
use ceiling_search::search::Criterion;
use ceiling_search::search::what_if::Searched;

use super::ranges::PresetTimes;
use super::subject::Subject;

/// Below this utilization, a preset's CPU time changes no ceiling and no latency.
const UTILIZATION_MIN: f64 = 0.1;

impl Subject<'_> {
    /// The answer with a preset's CPU times at the `end` of their range. Returns `None` if only runs can tell.
    pub(super) fn by_shares(&self, central: Headline, end: usize) -> Option<Headline> {
        // The loads of the curves are multiples of the simulated one.
        let usage = Usage::of(1.0, self.nearest.runs);

        // Where curves do not give the answer, they can still show that the preset does not matter.
        let is_saturated = usage.resources.iter().any(|one| one.utilization >= SATURATED_RATIO);
        if !self.follows_utilization() || (is_saturated && self.ceiling.is_none()) {
            let mut changes = usage.resources.iter().map(|one| one.utilization * self.added_ratio(one, end));
            return changes.all(|change| change.abs() < UTILIZATION_MIN).then_some(central);
        }

        // The answer moves with the load at which the first resource reaches its requirement.
        let Some(old) = self.first_limit(&usage, |_| 1.0) else { return Some(central) };
        let new = self.first_limit(&usage, |resource| 1.0 + self.added_ratio(resource, end))?;
        let factor = new / old;
        let ceiling = central
            .ceiling
            .map(|ceiling| ceiling * factor * (1.0 + self.station_fraction() * (1.0 / factor - 1.0)));
        let holds = ceiling.map_or(new >= 1.0, |ceiling| self.reported.value <= ceiling);
        let held = central.ceiling.map_or(old >= 1.0, |ceiling| self.reported.value <= ceiling);
        let support = match (held, holds) {
            (true, false) => Support::Unsupported,
            (false, true) => Support::Supported,
            _ => central.support,
        };
        Some(Headline {
            support,
            ceiling,
            throughput_hz: central.throughput_hz.map(|hz| hz * factor),
            ..central
        })
    }

    /// The lowest load at which a resource reaches its requirement, with `factor` times its demand.
    fn first_limit(&self, usage: &Usage, factor: impl Fn(&ResourceLoad) -> f64) -> Option<f64> {
        let scenario = self.sample(self.nearest).scenario;
        let limits = usage.resources.iter().filter_map(|resource| {
            usage
                .proportional(resource)
                .scaled(factor(resource))
                .reaches(allowed_utilization(scenario, resource))
        });
        limits.reduce(f64::min)
    }

    /// The relative change of the demand on `resource` if the preset's CPU times are at the `end` of their range.
    pub(super) fn added_ratio(&self, resource: &ResourceLoad, end: usize) -> f64 {
        let Some(times) = PresetTimes::of(self.loaded, self.topology) else { return 0.0 };
        let added = |(key, fraction): (String, f64)| {
            let (_, factors) = match key.as_str() {
                "workload.result.cpu" => times.cpu,
                "workload.result.database_cpu" => times.database,
                _ => None,
            }?;
            Some(fraction * (factors[end] - 1.0))
        };
        cpu_fractions(self.sample(self.nearest), resource).into_iter().filter_map(added).sum()
    }

    /// Whether only utilization limits a load that the searched variable multiplies.
    fn follows_utilization(&self) -> bool {
        let scenario = &self.loaded.scenario;
        let is_of_load = match self.searched {
            Searched::Agents => scenario.grows_with_agents() && !scenario.cascades().has_growing_posts(),
            Searched::Load(key) => key.is_total_rate(),
            Searched::Need(..) => false,
        };
        let is_by_utilization = match self.found.and_then(|found| found.broke_first.as_ref()) {
            Some(Criterion::Limit(limit)) => {
                limit.limited.is_utilization() && scenario.ceiling.is_of_utilizations()
            }
            _ => scenario.ceiling.is_of_utilizations(),
        };
        is_of_load && is_by_utilization && scenario.workload.backlog.is_none()
    }

    /// The fraction of a closed-loop client's cycle that it spends at stations. That part grows with their demand.
    fn station_fraction(&self) -> f64 {
        let arrivals = &self.loaded.scenario.workload.arrivals;
        let mean = |metric| judged_estimate(self.nearest.runs, metric).map_or(0.0, |estimate| estimate.mean);
        let station_s = mean(MetricKey::StationWaitMean) + mean(MetricKey::StationServiceMean);
        match arrivals {
            ArrivalPlan::Closed { .. } => (station_s * mean(MetricKey::Throughput)
                / arrivals.client_count(self.nearest.agent_count) as f64)
                .min(1.0),
            _ => 0.0,
        }
    }
}
