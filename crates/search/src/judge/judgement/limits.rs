//! Compares each limit with its metric in the worst queue and period.

use ceiling_core::metrics::{MetricKey, Period};
use ceiling_experiment::analysis::{Estimate, SamplingError};

use ceiling_experiment::run::results::judged_estimate;
use ceiling_experiment::run::{
    Part, QueueLoad, RunResult, fullest_resource, queue_loads, utilizations, worst_part, worst_period,
};
use ceiling_scenario::{Group, Lack, Limit, Limited, Scenario};

use super::length;
use crate::judge::{Bottleneck, Extrapolation, Sample};

/// The position of a metric's 95 % interval relative to its limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// The whole interval meets the limit.
    Holds,
    /// The interval includes the limit.
    Borderline,
    /// The whole interval violates the limit.
    Broken,
}

/// One limit with the value of its metric.
#[derive(Clone, Debug)]
pub struct LimitCheck {
    /// The limit that was checked.
    pub limit: Limit,
    /// The value of the metric. Its interval includes the errors of a recording and of a fitted server.
    pub value: Estimate,
    /// Whether the true value may be higher, because the runs have not settled.
    pub is_lower_bound: bool,
    /// The outcome.
    pub standing: Standing,
    /// For a limit on utilization: the fullest queue that it covers.
    pub queue: Option<QueueLoad>,
    /// The period that has this value, unless it is that of the whole window.
    pub period: Option<Period>,
    /// The kind of work that has it, unless the limit names that itself.
    pub kind: Option<String>,
    /// The resource that brings the metric to this value, if any does.
    pub bottleneck: Option<Bottleneck>,
}

impl LimitCheck {
    /// The bottleneck, if the queue with this utilization only waits for it.
    pub fn behind(&self) -> Option<&Bottleneck> {
        let own = &self.queue.as_ref()?.resource;
        self.bottleneck.as_ref().filter(|bottleneck| bottleneck.queue.resource.id != own.id)
    }
}

/// Whether `limit` is judged by the work of an event, if its value is that of this `period`.
pub fn is_in_event(scenario: &Scenario, limit: &Limit, period: Option<&Period>) -> bool {
    let is_of_faults = limit.of.as_ref().is_some_and(Group::is_of_faults)
        || matches!(limit.figure(), Some(MetricKey::Recovery | MetricKey::NormalAfter));
    period.is_some_and(Period::is_of_event) || is_of_faults && scenario.has_events()
}

/// Returns `true` for a limit on the cost per request or per day, which has no value without prices.
pub fn is_of_cost(limit: &Limit) -> bool {
    matches!(limit.figure(), Some(MetricKey::CostPerRequest | MetricKey::CostPerDay))
}

/// Returns `None` if the runs neither have nor imply a value for the limit's metric.
pub(super) fn check(sample: Sample<'_>, limit: &Limit) -> Option<LimitCheck> {
    if Lack::of(sample.scenario, limit).is_some() {
        return None;
    }
    let (value, queue, Part { kind, period }) =
        measured(sample, limit).or_else(|| Some((implied(sample, limit)?, None, Part::default())))?;
    let half_width = value.half_width.unwrap_or(0.0).max(length::error_of_start(sample) * value.mean);
    let standing = match (
        limit.holds(sample.lower_end(limit, value.mean, half_width)),
        limit.holds(value.mean + half_width),
    ) {
        (true, true) => Standing::Holds,
        (false, false) => Standing::Broken,
        _ => Standing::Borderline,
    };
    Some(LimitCheck {
        limit: limit.clone(),
        value,
        is_lower_bound: false,
        standing,
        queue,
        period,
        kind: kind.map(|(_, name)| name),
        bottleneck: None,
    })
}

/// The value that a limit constrains, with its queue and its part of the load.
fn measured(sample: Sample<'_>, limit: &Limit) -> Option<(Estimate, Option<QueueLoad>, Part)> {
    let Limited::Metric(metric) = limit.limited else {
        let ideal_hz = sample.solo_throughput_hz? * f64::from(sample.agent_count);
        let Estimate { mean, half_width, count } = sample.estimate(MetricKey::Throughput)?;
        let half_width = half_width.map(|half| half / ideal_hz);
        return Some((Estimate { mean: mean / ideal_hz, half_width, count }, None, Part::default()));
    };
    if !limit.is_of_utilization() || !limit.relation.is_upper() {
        let worst = worst_part(sample.runs, limit, &sample.scenario.ceiling.limits);
        let estimate = judged_estimate(worst.as_ref().map_or(sample.runs, |worst| &worst.runs), metric)?;
        return Some((
            sample.widened(metric, estimate),
            None,
            worst.map(|worst| worst.part).unwrap_or_default(),
        ));
    }
    if metric == MetricKey::BusiestResource && sample.spares_agents(limit) {
        let others = queue_loads(sample.runs).into_iter().filter(|queue| !queue.resource.is_of_agents());
        let queue = QueueLoad::fullest(&others.collect::<Vec<_>>()).cloned();
        let estimate = queue.as_ref().map_or_else(|| Estimate::of(&[0.0]), QueueLoad::estimate)?;
        return Some((estimate, queue, Part::default()));
    }
    let (values, queue) = utilizations(sample.runs, metric)?;
    let period = queue.as_ref().and_then(|queue| queue.period.clone());
    Some((sample.widened(metric, Estimate::of(&values)?), queue, Part { kind: None, period }))
}

/// The value of a metric that the runs lack because it cannot occur.
fn implied(sample: Sample<'_>, limit: &Limit) -> Option<Estimate> {
    let metric = limit.figure()?;
    // What the whole run has, a group lacks only because it has no work.
    let of_run = |run: &RunResult| {
        let figures = &run.judged().figures;
        metric
            .value_or_implied(|own| figures.value(own))
            .filter(|_| limit.of.is_none() || figures.value(metric).is_none())
    };
    Estimate::of(&sample.runs.iter().map(of_run).collect::<Option<Vec<f64>>>()?)
}

impl Sample<'_> {
    /// The estimate of a metric in the period where it is highest, with that period if the metric is a latency that varies.
    pub fn worst_estimate(&self, metric: MetricKey) -> Option<(Estimate, Option<Period>)> {
        let worst = worst_period(self.runs, metric);
        let estimate = judged_estimate(worst.as_ref().map_or(self.runs, |worst| &worst.runs), metric)?;
        Some((self.widened(metric, estimate), worst.and_then(|worst| worst.part.period)))
    }

    /// Whether `limit` is judged during a backlog, which keeps any number of agents busy.
    fn spares_agents(&self, limit: &Limit) -> bool {
        self.has_large_backlog() && limit.applies_to_backlog(self.scenario)
    }

    /// The lower end of an interval. The waits of a replay are uncertain by a factor, because they grow like 1 ÷ (1 − utilization).
    fn lower_end(&self, limit: &Limit, mean: f64, half_width: f64) -> f64 {
        let recorded = SamplingError::of(self.scenario).filter(|_| self.scenario.knowledge.is_none());
        let least = recorded
            .zip(limit.figure())
            .and_then(|(recorded, metric)| recorded.latency_without_waits(metric));
        let of_waits = least.filter(|least| least.mean < mean).map(|least| {
            let wait_s = mean - least.mean;
            least.mean - least.half_width.unwrap_or(0.0) + wait_s / (1.0 + half_width / wait_s)
        });
        of_waits.map_or(mean - half_width, |end| end.max(mean - half_width))
    }

    /// Adds the errors of the scenario's recording and of its fitted servers to the interval of a metric.
    fn widened(&self, metric: MetricKey, estimate: Estimate) -> Estimate {
        let (sampling, fitted) = (SamplingError::of(self.scenario), Extrapolation::of(self.runs));
        if sampling.is_none() && fitted.is_none() {
            return estimate;
        }
        let bottleneck = fullest_resource(self.runs);
        let of_recording = sampling.map(|one| one.of_metric(metric, estimate.mean, bottleneck.as_ref()));
        let of_server =
            fitted.map(|one| match bottleneck.filter(|_| Limited::Metric(metric).is_utilization()) {
                Some(resource) => estimate.mean * one.of_utilization(&resource),
                None => one.of_metric(metric, estimate.mean),
            });
        SamplingError::widened(estimate, libm::hypot(of_recording.unwrap_or(0.0), of_server.unwrap_or(0.0)))
    }
}
