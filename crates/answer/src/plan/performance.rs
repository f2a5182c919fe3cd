//! The latency, the failures, the tokens and the cost at one load.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::Estimate;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Scenario;
use serde::Serialize;

use super::observations::Observations;
use super::point::{Point, peak_to_mean, peak_to_window};
use crate::answer::{Interval, mean_bill};

const DAY_S: f64 = 86_400.0;

/// The performance of the system at one load. If it is overloaded or too large to simulate, the rates and the costs are
/// those that the load would need, and latencies and failures are missing.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Performance {
    /// The load.
    pub load: f64,
    /// Whether queues grow without bound.
    pub is_overloaded: bool,
    /// The requests that succeed per second, in the peak phase.
    pub throughput_hz: f64,
    /// The median latency in the worst period.
    pub p50_s: Option<Interval>,
    /// Its 95th percentile.
    pub p95_s: Option<Interval>,
    /// The fraction of the requests that are lost, abandoned or rejected.
    pub failure_ratio: Option<f64>,
    /// The mean number of model calls in progress, in the peak phase.
    pub calls_at_once: Option<f64>,
    /// The model calls per minute there.
    pub calls_per_minute: Option<f64>,
    /// Their input and output tokens.
    pub tokens_per_minute: Option<f64>,
    /// The mean cost of a request, also of one that fails, but not of one that is rejected.
    pub cost_per_request: Option<f64>,
    /// The cost of a day with all its phases.
    pub cost_per_day: Option<f64>,
}

impl Performance {
    /// The performance of the unchanged system.
    pub(super) fn at(seen: &Observations<'_>, load: f64) -> Performance {
        let loads = &seen.loads;
        let table = Table { scenario: loads.scenario, points: &loads.points };
        let offered_hz = loads.offered_hz(load);
        if let Some(point) = seen.steady(load) {
            return table.measured(point, offered_hz);
        }
        let capacity = seen.headroom.saturation().filter(|_| loads.is_closed());
        let hz = capacity.map_or(offered_hz, |capacity| offered_hz.min(capacity.value * loads.hz_per_load));
        Performance {
            is_overloaded: seen.is_overloaded(load),
            ..table.work(loads.reference(), load, [hz; 2])
        }
    }

    /// Only the rates and the costs, which follow from the work.
    pub(super) fn without_runs(&self) -> Performance {
        Performance { is_overloaded: false, p50_s: None, p95_s: None, failure_ratio: None, ..*self }
    }
}

/// The simulated loads of a scenario.
pub(super) struct Table<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) points: &'a [Point],
}

impl Table<'_> {
    /// The performance in steady runs, whose load offers `offered_hz` if nothing waits.
    pub(super) fn measured(&self, point: &Point, offered_hz: f64) -> Performance {
        let failure_ratio = point.failure_ratio();
        let rates_hz = match self.scenario.workload.arrivals {
            ArrivalPlan::Closed { .. } | ArrivalPlan::Streams { .. } => {
                [point.offered_hz(), point.throughput_hz]
            }
            _ => [offered_hz, offered_hz * (1.0 - failure_ratio)],
        };
        let latency = |metric| Some(Interval::of(point.done.sample().worst_estimate(metric)?.0));
        Performance {
            p50_s: latency(MetricKey::TaskLatencyP50),
            p95_s: latency(MetricKey::TaskLatencyP95),
            failure_ratio: Some(failure_ratio),
            ..self.work(point, point.load, rates_hz)
        }
    }

    /// The rates and the costs at `load`, if its requests are like those of `source`.
    fn work(&self, source: &Point, load: f64, [request_hz, throughput_hz]: [f64; 2]) -> Performance {
        // With posts to all agents, a request takes other amounts at another load.
        let is_known = source.load == load || !self.scenario.cascades().has_growing_posts();
        if self.scenario.has_streams() || self.scenario.pools().vary() && source.load != load {
            // The kinds have no common peak, and the machines at one load do not show those at another.
            let [cost_per_request, cost_per_day] = [MetricKey::CostPerRequest, MetricKey::CostPerDay]
                .map(|metric| source.mean(metric).filter(|_| source.load == load));
            return Performance {
                load,
                throughput_hz,
                cost_per_request,
                cost_per_day,
                ..Performance::default()
            };
        }
        let amount = |metric| self.mean_per_request(source, metric).filter(|_| is_known);
        let per_minute = |metrics: &[MetricKey]| {
            let each: f64 = metrics.iter().filter_map(|metric| amount(*metric)).sum();
            (each > 0.0).then_some(60.0 * throughput_hz * each)
        };
        let calls_at_once = source.mean(MetricKey::CallsInService).filter(|calls| is_known && *calls > 0.0);
        let growth = throughput_hz * peak_to_window(&source.done) / source.throughput_hz;
        let bill = mean_bill(&source.done.runs).unwrap_or_default();
        let of_machines = bill.cost_of_machines();
        let token_ratio =
            1.0 - bill.cost_per_day().filter(|all| *all > 0.0).map_or(0.0, |all| of_machines / all);
        let token_cost = amount(MetricKey::CostPerRequest).map(|cost| token_ratio * cost);
        let admitted_ratio = 1.0 - source.mean(MetricKey::Rejected).unwrap_or(0.0);
        let daily_count = DAY_S * admitted_ratio * request_hz / peak_to_mean(self.scenario);
        Performance {
            load,
            throughput_hz,
            calls_at_once: calls_at_once.map(|calls| calls * growth),
            calls_per_minute: per_minute(&[MetricKey::ModelCalls]),
            tokens_per_minute: per_minute(&[MetricKey::InputTokens, MetricKey::OutputTokens]),
            cost_per_request: token_cost
                .map(|cost| if of_machines > 0.0 { cost + of_machines / daily_count } else { cost }),
            cost_per_day: token_cost.map(|cost| cost * daily_count + of_machines),
            ..Performance::default()
        }
    }

    /// What a request takes of the models. A replay does the same work at any load, so the runs of all loads are averaged. Their
    /// random differences would otherwise look like an effect of the load.
    fn mean_per_request(&self, source: &Point, metric: MetricKey) -> Option<f64> {
        let is_as_recorded = |point: &&Point| {
            let scenario = &point.done.scenario;
            scenario.recording.is_some()
                && scenario.knowledge.is_none()
                && point.is_steady()
                && !point.sheds_load()
        };
        let runs = self.points.iter().filter(is_as_recorded).flat_map(|point| &point.done.runs);
        let weighted = runs.filter_map(|run| {
            let count = run.judged().counts.completed as f64;
            Some((count * run.judged().figures.value(metric)?, count))
        });
        let pooled = Estimate::of_ratio(&weighted.collect::<Vec<_>>()).filter(|_| is_as_recorded(&source));
        pooled.map(|estimate| estimate.mean).or_else(|| source.mean(metric))
    }
}
