//! The latency, the failures, the tokens and the cost at one load.

use ceiling_answer::answer::Interval;
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::Estimate;
use ceiling_search::search::what_if::JudgedRuns;
use serde::Serialize;

use crate::point::Point;
use crate::runner::peak_to_mean;
use crate::survey::Survey;

const DAY_S: f64 = 86_400.0;

/// The performance of the system at one load. If it is overloaded or too large to simulate, the rates and the costs are
/// those that the load would need, and latencies and failures are missing.
#[derive(Clone, Debug, Default, Serialize)]
pub(crate) struct Performance {
    pub(crate) load: f64,
    pub(crate) is_overloaded: bool,
    pub(crate) throughput_hz: f64,
    pub(crate) p50_s: Option<Interval>,
    pub(crate) p95_s: Option<Interval>,
    pub(crate) failure_ratio: Option<f64>,
    pub(crate) calls_at_once: Option<f64>,
    pub(crate) calls_per_minute: Option<f64>,
    pub(crate) tokens_per_minute: Option<f64>,
    pub(crate) cost_per_request: Option<f64>,
    pub(crate) cost_per_day: Option<f64>,
}

impl Performance {
    /// The performance of a change or a design.
    pub(crate) fn at_target(survey: &Survey<'_>, done: &JudgedRuns) -> Performance {
        let point = Point::of(survey.target, done.scenario.clone(), done.cell, done.runs.clone());
        Performance::of(survey, survey.target, Some(&point))
    }

    /// `point` has the runs at `load`, if they are steady.
    pub(crate) fn of(survey: &Survey<'_>, load: f64, point: Option<&Point>) -> Performance {
        let (offered_hz, source) = (survey.offered_hz(load), point.unwrap_or(survey.reference()));
        let throughput_hz = match (point, survey.runner.is_closed()) {
            (Some(point), true) => point.throughput_hz,
            (None, true) => offered_hz.min(survey.pace.capacity_hz),
            (_, false) => offered_hz * (1.0 - point.map_or(0.0, Point::failure_ratio)),
        };
        // With posts to all agents, a request takes other amounts at another load.
        let is_known = source.load == load || !survey.runner.scenario().cascades().has_growing_posts();
        let amount = |metric| mean_per_request(survey, source, metric).filter(|_| is_known);
        let per_request = |metrics: &[MetricKey]| {
            Some(metrics.iter().filter_map(|metric| amount(*metric)).sum::<f64>()).filter(|sum| *sum > 0.0)
        };
        let per_minute = |metrics: &[MetricKey]| per_request(metrics).map(|each| 60.0 * throughput_hz * each);
        let latency = |metric| point?.estimate(metric).map(Interval::of);
        let cost_per_request = amount(MetricKey::CostPerRequest);
        // The cost per request is an average over the failed requests too.
        let request_hz = if survey.runner.is_closed() {
            throughput_hz / (1.0 - point.map_or(0.0, Point::failure_ratio)).max(0.01)
        } else {
            offered_hz
        };
        let daily_count = DAY_S * request_hz / peak_to_mean(survey.runner.scenario());
        let growth = throughput_hz * peak_to_mean(&source.scenario) / source.throughput_hz;
        Performance {
            load,
            is_overloaded: point.is_none() && survey.is_overloaded(load),
            throughput_hz,
            p50_s: latency(MetricKey::TaskLatencyP50),
            p95_s: latency(MetricKey::TaskLatencyP95),
            failure_ratio: point.map(Point::failure_ratio),
            calls_at_once: source
                .mean(MetricKey::CallsInService)
                .filter(|calls| is_known && *calls > 0.0)
                .map(|calls| calls * growth),
            calls_per_minute: per_minute(&[MetricKey::ModelCalls]),
            tokens_per_minute: per_minute(&[MetricKey::InputTokens, MetricKey::OutputTokens]),
            cost_per_request,
            cost_per_day: cost_per_request.map(|cost| cost * daily_count),
        }
    }
}

/// What a request takes of the models. A replay does the same work at any load, so all its runs are averaged. Their
/// random differences would otherwise look like an effect of the load.
fn mean_per_request(survey: &Survey<'_>, source: &Point, metric: MetricKey) -> Option<f64> {
    let is_as_recorded = |point: &&Point| {
        point.scenario.recording.is_some()
            && point.scenario.knowledge.is_none()
            && point.is_steady()
            && !point.sheds_load()
    };
    let runs = survey.points.iter().filter(is_as_recorded).flat_map(|point| &point.runs);
    let weighted = runs.filter_map(|run| {
        let count = run.summary.counts.completed as f64;
        Some((count * run.summary.figures.value(metric)?, count))
    });
    let pooled = Estimate::of_ratio(&weighted.collect::<Vec<_>>()).filter(|_| is_as_recorded(&source));
    pooled.map(|estimate| estimate.mean).or_else(|| source.mean(metric))
}
