//! The projections at the value that a search reports, from the runs that it has made.

use ceiling_core::metrics::ResourceKind;
use ceiling_experiment::analysis::utilization::ALWAYS_BUSY_RATIO;
use ceiling_experiment::run::{fullest_resource, queue_loads};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{CeilingQuestion, Scenario};

use super::check::OriginalScenario;
use super::evaluation::Evaluation;
use super::found::{Criterion, FoundCeiling};
use crate::judge::{Outlook, Plateau, Sample, Trend};

/// Runs within this relative distance of the reported value stand for it.
const NEAR_RATIO: f64 = 0.1;

/// Within this relative distance, the throughput is proportional to the agents.
const STRAIGHT_RATIO_MAX: f64 = 0.02;

/// Waiting explains a deviation from that proportion up to this fraction.
const BEND_RATIO_MAX: f64 = 0.01;

/// Up to this fraction of the ceiling, queueing is negligible: under the default requirement, the bottleneck is idle more
/// than half of the time. Such a load is also far enough from the ceiling to show the trend of a demand.
pub(super) const LIGHT_RATIO: f64 = 0.6;

impl FoundCeiling {
    /// The throughput, the next limits and the needs at the ceiling or, without one, at the last value that was simulated.
    pub fn outlook(&self) -> Option<&Outlook> {
        self.check()?.judgement.outlook.as_ref()
    }

    pub(super) fn outlook_at(
        &self,
        value: f64,
        topology: usize,
        question: &CeilingQuestion,
        original: OriginalScenario<'_>,
    ) -> Option<Outlook> {
        let is_by_utilization =
            matches!(&self.broke_first, Some(Criterion::Limit(limit)) if limit.limited.is_utilization());
        let value = self.estimate.map(|estimate| estimate.mean).or(self.projected_from()).unwrap_or(value);
        // The throughput may collapse right beyond a floor.
        let is_by_floor = self.misses_floor();
        let holding = self.evaluations.iter().rfind(|one| is_by_floor && !self.is_need && one.value <= value);
        let nearest = holding.or_else(|| self.best_near(value))?;
        let scenario_at = |value: f64| Some(Scenario { ceiling: question.clone(), ..original(value)?.0 });
        let outlook_of = |one: &Evaluation, scenario: &Scenario| {
            let sample = Sample {
                scenario,
                topology,
                agent_count: one.agent_count,
                runs: &one.runs,
                solo_throughput_hz: None,
            };
            Outlook::of(sample, &queue_loads(&one.runs))
        };
        let scenario = scenario_at(nearest.value)?;
        let mut outlook = outlook_of(nearest, &scenario)?;
        let is_of_agents = self.is_over_agents();
        if is_of_agents && scenario.grows_with_agents() {
            self.lighter_than(nearest.value)
                .and_then(|one| outlook_of(one, &scenario))
                .inspect(|lighter| outlook.follow_trend(lighter, Trend::Rising));
            let loads: Vec<_> = self.evaluations.iter().map(|one| (one.agent_count, &one.runs[..])).collect();
            // Beyond a ceiling by utilization, the bottleneck itself ends the growth.
            outlook.plateau = Plateau::first(&scenario, &loads)
                .filter(|one| !is_by_utilization || f64::from(one.from) <= value);
            outlook.throughput_hz *= self.throughput_factor(nearest, value);
        } else if let Some((at_value, at_nearest)) =
            scenario_at(value).and_then(|own| rate_hz(&own, nearest)).zip(rate_hz(&scenario, nearest))
        {
            outlook.throughput_hz *= at_value / at_nearest;
        }
        if is_of_agents {
            outlook.exclude_needed_agents(&scenario);
        }
        let is_of_bottleneck = match &self.broke_first {
            Some(Criterion::Limit(limit)) => limit.limited.is_utilization(),
            criterion => criterion.is_some(),
        };
        // One step of a parameter can move the bottleneck, so the answer may name another than that of `nearest`.
        let named = self.bottleneck.clone().filter(|_| !is_of_agents);
        named
            .or_else(|| fullest_resource(&nearest.runs))
            .filter(|_| is_of_bottleneck)
            .inspect(|one| outlook.set_reached(one));
        Some(outlook)
    }

    /// The throughput with `value` agents, relative to that of `nearest`. Agents wait longer as a hub fills, so its
    /// utilization gives a large step more exactly than their number, unless it also has work that no task causes.
    fn throughput_factor(&self, nearest: &Evaluation, value: f64) -> f64 {
        // Further closed-loop clients only wait once a resource is saturated.
        let spare_factor = fullest_resource(&nearest.runs).map_or(f64::INFINITY, |one| 1.0 / one.utilization);
        // Fewer of them complete no less, as long as they still saturate it.
        let is_saturated = spare_factor * ALWAYS_BUSY_RATIO <= 1.0 && nearest.is_closed();
        let is_near = (value / nearest.value - 1.0).abs() <= STRAIGHT_RATIO_MAX;
        let by_agents =
            if is_saturated && is_near { 1.0 } else { (value / nearest.value).min(spare_factor.max(1.0)) };
        let Some(Criterion::Limit(limit)) = &self.broke_first else { return by_agents };
        let is_far = limit.limited.is_utilization() && (by_agents - 1.0).abs() > STRAIGHT_RATIO_MAX;
        let hub =
            fullest_resource(&nearest.runs).filter(|one| is_far && one.kind == ResourceKind::Coordinator);
        let by_hub = hub.map(|hub| limit.level / hub.utilization);
        by_hub.filter(|factor| (factor / by_agents - 1.0).abs() <= BEND_RATIO_MAX).unwrap_or(by_agents)
    }

    /// Whether the searched value is the number of agents.
    pub(super) fn is_over_agents(&self) -> bool {
        self.evaluations.iter().all(|one| one.value == f64::from(one.agent_count))
    }

    /// The evaluation from which a demand at `value` takes its trend.
    pub(super) fn lighter_than(&self, value: f64) -> Option<&Evaluation> {
        self.evaluations.iter().rfind(|one| one.value <= LIGHT_RATIO * value)
    }

    /// The evaluation with the most runs among those near `value`, or else the nearest one.
    pub fn best_near(&self, value: f64) -> Option<&Evaluation> {
        let distance = |one: &Evaluation| (one.value / value - 1.0).abs();
        let near = self.evaluations.iter().filter(|one| distance(one) <= NEAR_RATIO);
        let best = near.max_by(|one, other| {
            one.runs.len().cmp(&other.runs.len()).then(distance(other).total_cmp(&distance(one)))
        });
        best.or_else(|| self.nearest_to(value))
    }
}

/// The rate of open arrivals with the agents of `evaluation`.
fn rate_hz(scenario: &Scenario, evaluation: &Evaluation) -> Option<f64> {
    let arrivals =
        Some(&scenario.workload.arrivals).filter(|one| !matches!(one, ArrivalPlan::Closed { .. }))?;
    arrivals.rate_hz(evaluation.agent_count).filter(|hz| *hz > 0.0)
}
