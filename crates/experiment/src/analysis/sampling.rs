//! The sampling error of a recording: how much a result would differ with other requests of the same system.
//!
//! More replicates do not reduce this error, because they all replay the same requests. It is estimated with the delta
//! method. Sessions are the independent units if there are enough of them, and otherwise requests.

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_model::swarm::{Counted, ModelConfig, Models, Replay, ReplayOp, ReplayedRequest};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Scenario;

use super::Estimate;
use super::utilization::SATURATED_RATIO;

/// The fewest sessions from whose differences an error is estimated.
const SESSION_COUNT_MIN: usize = 10;

/// Batch means replace the error of independent requests if they give this many times as much. Chance does so once in 500.
const BATCH_FACTOR_MIN: f64 = 1.6;
const BATCH_COUNT: usize = 20;
/// The wait in a queue changes by about this ÷ (1 − utilization) times as much as its load. The factor is 1 for one
/// server, and about 2 for some tens.
const WAIT_ELASTICITY: f64 = 2.0;

/// The half-widths of the 95 % intervals that the recorded requests of a scenario cause.
#[derive(Clone, Copy, Debug)]
pub struct SamplingError<'a> {
    scenario: &'a Scenario,
    replay: &'a Replay,
    models: &'a Models,
}

impl<'a> SamplingError<'a> {
    /// Returns `None` if the scenario replays no recording.
    pub fn of(scenario: &'a Scenario) -> Option<Self> {
        let replay = &scenario.recording.as_ref()?.replay;
        Some(SamplingError { scenario, replay, models: scenario.named_models()? })
    }

    /// Widens the interval of `estimate` by an independent error.
    pub fn widened(estimate: Estimate, error: f64) -> Estimate {
        let half_width = estimate.half_width.map(|half| (half * half + error * error).sqrt());
        Estimate { half_width, ..estimate }
    }

    /// The relative error of a resource's utilization at a given load, and so of the load at which it saturates.
    pub fn of_utilization(self, resource: &ResourceLoad) -> f64 {
        let demand = |request: &ReplayedRequest| self.demand(resource, request);
        // Closed-loop users whose requests take longer also send fewer.
        self.of_ratio_in(self.busiest_phase(demand), demand, |request| self.cycle_s(request).unwrap_or(1.0))
    }

    /// The phase with the highest demand, if the phases replay different requests.
    fn busiest_phase(self, demand: impl Fn(&ReplayedRequest) -> f64) -> Option<usize> {
        let phases = self.scenario.workload.phases.spans_ns().take(self.replay.schedule.1.len()).enumerate();
        let loads = phases.map(|(index, (phase, _))| {
            let requests = self.replay.requests_of_phase(Some(index));
            (index, phase.load * requests.iter().map(&demand).sum::<f64>() / requests.len() as f64)
        });
        Some(loads.max_by(|one, other| one.1.total_cmp(&other.1))?.0)
    }

    /// The error of a metric whose mean is `value`, in the metric's unit.
    pub fn of_metric(self, metric: MetricKey, value: f64, bottleneck: Option<&ResourceLoad>) -> f64 {
        use MetricKey::*;
        let of_load = || bottleneck.map_or(0.0, |load| self.of_utilization(load));
        let utilization = bottleneck.map_or(0.0, |load| load.utilization.min(SATURATED_RATIO));
        let per_request = |counts| self.of_total(|op| self.charge(op, counts, |_| true));
        if let Some(Estimate { mean, half_width, .. }) = self.latency_without_waits(metric) {
            let of_waits = (value - mean).max(0.0) * WAIT_ELASTICITY / (1.0 - utilization);
            // The latency of closed-loop users grows at most in proportion to their whole cycle.
            let of_waits = self.think_s().map_or(of_waits, |think_s| of_waits.min(value + think_s));
            return libm::hypot(half_width.unwrap_or(0.0), of_waits * of_load());
        }
        value
            * match metric {
                Throughput if self.think_s().is_some() => {
                    let of_cycle = self.of_ratio(|request| self.cycle_s(request).unwrap_or(1.0), |_| 1.0);
                    of_cycle.max(utilization * of_load())
                }
                // Closed-loop users keep a saturated resource busy, whatever their requests need.
                BusiestResource | HottestStation | OfferedLoad | HubCpu | ProviderBusy | ProviderTokens
                | ProviderRequests => {
                    self.think_s().map_or(of_load(), |_| of_load().min((1.0 / value - 1.0).abs()))
                }
                ModelCalls => self.of_total(|op| op.is_call().into()),
                ToolCalls => self.of_total(|op| op.is_tool().into()),
                Subagents => self.of_total(|op| op.is_subagent().into()),
                InputTokens => per_request(Counted::InputTokens),
                OutputTokens => per_request(Counted::OutputTokens),
                Cost | CostPerRequest => per_request(Counted::Cost),
                CostPerDay => self.of_ratio(
                    |request| self.replay.total(request, |op| self.charge(op, Counted::Cost, |_| true)),
                    |request| self.cycle_s(request).unwrap_or(1.0),
                ),
                _ => 0.0,
            }
    }

    /// The value of a metric of task latency if nothing waits. Returns `None` for other metrics, and if a self-hosted model
    /// replaces the recorded durations.
    pub fn latency_without_waits(self, metric: MetricKey) -> Option<Estimate> {
        let metric = Some(metric).filter(|_| self.models.hosted().next().is_none())?;
        let count = self.replay.requests.len();
        let ratio = match metric {
            MetricKey::TaskLatencyP50 => 0.5,
            MetricKey::TaskLatencyP95 => 0.95,
            MetricKey::TaskLatencyP99 => 0.99,
            MetricKey::TaskLatencyMean => {
                let latency_s = |request: &ReplayedRequest| request.latency.as_s();
                let mean = self.replay.mean(latency_s);
                return Some(Estimate {
                    mean,
                    half_width: Some(mean * self.of_ratio(latency_s, |_| 1.0)),
                    count,
                });
            }
            _ => return None,
        };
        let mut sorted: Vec<_> = self.replay.requests.iter().map(|request| request.latency).collect();
        sorted.sort_unstable();
        let at = |ratio: f64| sorted[((ratio * count as f64) as usize).min(count - 1)].as_s();
        // The interval between two order statistics needs no assumption about the distribution.
        let spread = 1.96 * (ratio * (1.0 - ratio) / count as f64).sqrt();
        Some(Estimate {
            mean: at(ratio),
            half_width: Some((at(ratio + spread) - at(ratio - spread)) / 2.0),
            count,
        })
    }

    /// What a request takes of a resource, in any unit.
    fn demand(self, resource: &ResourceLoad, request: &ReplayedRequest) -> f64 {
        let Models { servers, quotas, .. } = self.models;
        if let Some(index) = quotas.iter().position(|quota| quota.id == resource.id) {
            let uses = |model: &ModelConfig| model.quotas.contains(&(index as u16));
            return self.replay.total(request, |op| self.charge(op, quotas[index].counts, uses));
        }
        let total = |amount: &dyn Fn(&ReplayOp) -> f64| self.replay.total(request, amount);
        match resource.kind {
            ResourceKind::ProviderCalls => total(&|op| match op {
                ReplayOp::Call { route, time, .. }
                    if resource.id.server()
                        == Some(&servers[usize::from(self.models.first_of(*route).server)].id) =>
                {
                    time.as_s()
                }
                _ => 0.0,
            }),
            ResourceKind::Held => total(&|op| match op {
                ReplayOp::Acquire { resource: index, held }
                    if self.scenario.pool_id(usize::from(*index)) == resource.id =>
                {
                    held.as_s()
                }
                _ => 0.0,
            }),
            ResourceKind::Agents => request.latency.as_s(),
            _ => 1.0 + total(&|op| op.is_subagent().into()),
        }
    }

    /// What an instruction takes of a quota that `counts` for the models that it `covers`.
    fn charge(self, op: &ReplayOp, counts: Counted, covers: impl Fn(&ModelConfig) -> bool) -> f64 {
        let ReplayOp::Call { route, tokens, .. } = *op else { return 0.0 };
        let model = self.models.first_of(route);
        let cached = if model.accounting.counts_cached_tokens { tokens.cache_read } else { 0 };
        let input = tokens.input.saturating_add(tokens.cache_write).saturating_add(cached);
        match counts {
            _ if !covers(model) => 0.0,
            Counted::Cost => model.cost(tokens) as f64,
            _ => model.accounting.needed(counts, input, tokens.output, model.max_tokens) as f64,
        }
    }

    /// The mean think time of closed-loop users; `None` with other arrivals.
    fn think_s(self) -> Option<f64> {
        if let ArrivalPlan::Closed { think, .. } = &self.scenario.workload.arrivals {
            Some(think.mean())
        } else {
            None
        }
    }

    /// The time that a request takes of a closed-loop user, with the think time before it.
    fn cycle_s(self, request: &ReplayedRequest) -> Option<f64> {
        let mean_s = self.think_s()?;
        // A think time that the user has set has no sampling error.
        let is_recorded = matches!(&self.scenario.workload.arrivals, ArrivalPlan::Closed { think, .. } if !think.is_constant());
        Some(
            request.latency.as_s()
                + request
                    .think
                    .filter(|_| is_recorded)
                    .map_or(mean_s, ceiling_core::kernel::SimDuration::as_s),
        )
    }

    fn of_total(self, amount: impl Fn(&ReplayOp) -> f64) -> f64 {
        self.of_ratio(|request| self.replay.total(request, &amount), |_| 1.0)
    }

    /// The relative error of the ratio of two sums over the requests. A single request gives 100 %.
    fn of_ratio(
        self,
        value: impl Fn(&ReplayedRequest) -> f64,
        reference: impl Fn(&ReplayedRequest) -> f64,
    ) -> f64 {
        self.of_ratio_in(None, value, reference)
    }

    /// The same for the requests of one phase.
    fn of_ratio_in(
        self,
        phase: Option<usize>,
        value: impl Fn(&ReplayedRequest) -> f64,
        reference: impl Fn(&ReplayedRequest) -> f64,
    ) -> f64 {
        let (requests, sessions) = (&self.replay.requests, self.replay.sessions_of_phase(phase));
        let sums =
            |unit: &[ReplayedRequest]| (unit.iter().map(&value).sum(), unit.iter().map(&reference).sum());
        let pairs: Vec<(f64, f64)> = match sessions.len() >= SESSION_COUNT_MIN {
            true => sessions
                .iter()
                .map(|range| sums(&requests[range.start as usize..range.end as usize]))
                .collect(),
            false => self.replay.requests_of_phase(phase).chunks(1).map(sums).collect(),
        };
        let ratio = Estimate::of_ratio(&pairs).filter(|ratio| ratio.mean > 0.0);
        let of_periods =
            Self::of_periods(&pairs).filter(|_| phase.is_some() || self.replay.windows.len() < 2);
        of_periods.unwrap_or_else(|| {
            ratio.map_or(0.0, |ratio| ratio.half_width.map_or(1.0, |half| half / ratio.mean))
        })
    }

    /// The relative error of a ratio of sums by batch means, if consecutive `pairs` are clearly alike, as in slow periods.
    pub fn of_periods(pairs: &[(f64, f64)]) -> Option<f64> {
        let size = Some(pairs.len() / BATCH_COUNT).filter(|size| *size > 1)?;
        let sum = |batch: &[(f64, f64)]| {
            batch.iter().fold((0.0, 0.0), |sum, pair| (sum.0 + pair.0, sum.1 + pair.1))
        };
        let batches = Estimate::of_ratio(&pairs.chunks_exact(size).map(sum).collect::<Vec<_>>())?;
        let half_width = batches.half_width?;
        (half_width > BATCH_FACTOR_MIN * Estimate::of_ratio(pairs)?.half_width? && batches.mean > 0.0)
            .then_some(half_width / batches.mean)
    }
}
