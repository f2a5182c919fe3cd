//! Projects an answer to the ends of a preset's range from the ledger, without a run.
//!
//! A key's share of a resource's demand is its effect on that resource's utilization.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::internal::{HubPresets, ResultFile};

use super::{Searched, Subject};
use crate::experiment::basis::Headline;
use crate::experiment::judgement::Support;
use crate::experiment::outlook::{allowed_utilization, cpu_fractions};
use crate::experiment::queues::{SATURATED_RATIO, queue_loads};
use crate::experiment::{Criterion, pooled_estimate};

/// Below this utilization, a preset's CPU time changes no ceiling and no latency.
const UTILIZATION_MIN: f64 = 0.1;

impl Subject<'_> {
    /// The answer with a preset's CPU times at the `end` of their range. Returns `None` if only runs can tell.
    pub(super) fn by_shares(&self, central: Headline, end: usize) -> Option<Headline> {
        let (sample, presets) = (self.sample(self.nearest), HubPresets::all());
        let scenario = sample.scenario;
        let has_database =
            self.loaded.file.result_of(self.topology).is_some_and(ResultFile::has_preset_database);
        // For the resource nearest to its limit: its utilization as a multiple of the allowed one.
        let (mut old, mut new, mut own_ratio, mut is_saturated) = (0.0_f64, 0.0_f64, 0.0_f64, false);
        for resource in
            queue_loads(sample.runs).into_iter().map(|queue| queue.resource).filter(ResourceLoad::is_limit)
        {
            let added = |(key, fraction): (String, f64)| match key.as_str() {
                "workload.result.cpu" => fraction * (presets.cpu_factors[end] - 1.0),
                "workload.result.database_cpu" if has_database => {
                    fraction * (presets.database_factors[end] - 1.0)
                }
                _ => 0.0,
            };
            let added_ratio: f64 = cpu_fractions(sample, &resource).into_iter().map(added).sum();
            let closeness = resource.busy_ratio / allowed_utilization(scenario, &resource);
            (old, new) = (old.max(closeness), new.max(closeness * (1.0 + added_ratio)));
            own_ratio = own_ratio.max(resource.busy_ratio * added_ratio.abs());
            is_saturated |= resource.busy_ratio >= SATURATED_RATIO;
        }
        if !self.follows_utilization() || (is_saturated && self.ceiling.is_none()) {
            return (own_ratio < UTILIZATION_MIN).then_some(central);
        }
        if old == 0.0 {
            return Some(central);
        }
        let factor = old / new;
        let ceiling = central
            .ceiling
            .map(|ceiling| ceiling * factor * (1.0 + self.station_fraction() * (1.0 / factor - 1.0)));
        let holds = ceiling.map_or(new <= 1.0, |ceiling| self.reported.value <= ceiling);
        let held = central.ceiling.map_or(old <= 1.0, |ceiling| self.reported.value <= ceiling);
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

    /// Whether only utilization limits a load that the searched variable multiplies.
    fn follows_utilization(&self) -> bool {
        let scenario = &self.loaded.scenario;
        let is_of_load = match self.searched {
            Searched::Agents => scenario.grows_with_agents() && !scenario.has_growing_posts(),
            Searched::Load(key) => key.is_total_rate(),
            Searched::Need(..) => false,
        };
        let is_by_utilization = match self.found.and_then(|found| found.broke_first.as_ref()) {
            Some(Criterion::Limit(limit)) => {
                limit.limited.is_busy_share() && scenario.ceiling.is_of_busy_shares()
            }
            _ => scenario.ceiling.is_of_busy_shares(),
        };
        is_of_load && is_by_utilization && scenario.workload.backlog.is_none()
    }

    /// The fraction of a closed-loop client's cycle that it spends at stations. That part grows with their demand.
    fn station_fraction(&self) -> f64 {
        let arrivals = &self.loaded.scenario.workload.arrivals;
        let mean = |metric| pooled_estimate(self.nearest.runs, metric).map_or(0.0, |estimate| estimate.mean);
        let station_s = mean(MetricKey::StationWaitMean) + mean(MetricKey::StationServiceMean);
        match arrivals {
            ArrivalPlan::Closed { .. } => (station_s * mean(MetricKey::Throughput)
                / arrivals.client_count(self.nearest.agent_count) as f64)
                .min(1.0),
            _ => 0.0,
        }
    }
}
