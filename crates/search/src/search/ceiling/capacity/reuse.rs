//! The capacity in agents that reuse each other's outcomes.
//!
//! Tasks get shorter as the swarm grows, and their demand changes. So both are taken near the ceiling, and follow their
//! trend in the throughput from there.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::log_log_slope;

use super::runs::{BottleneckRuns, is_one_of_several};
use crate::judge::{Trend, Usage};
use crate::search::Evaluation;

/// The trends are followed up to this multiple of the throughput at the ceiling.
const FACTOR_MAX: f64 = 2.0;

/// The number of agents that saturate the bottleneck.
pub(super) fn saturating_count(runs: BottleneckRuns<'_>) -> Option<f64> {
    let evaluation =
        runs.found.evaluations.iter().filter(|one| runs.is_near(one)).max_by_key(|one| one.runs.len())?;
    let near = OperatingPoint::of(evaluation)?;
    let light = runs.found.lighter_than(runs.ceiling).and_then(OperatingPoint::of).unwrap_or_default();

    let bottleneck = runs.queue_in(evaluation)?.resource;
    let mut capacity_hz = near.usage.curve(&bottleneck, &light.usage, Trend::Power).reaches(1.0)?;
    if is_one_of_several(evaluation, &bottleneck) {
        capacity_hz = capacity_hz.min(near.usage.proportional(&bottleneck).reaches(1.0)?);
    }
    let factor = Some(capacity_hz / near.usage.load).filter(|factor| *factor <= FACTOR_MAX)?;
    if !evaluation.is_closed() {
        return Some(factor * evaluation.value);
    }

    // By Little's law, the clients are that throughput times their cycle without waits. Reuse can only shorten the
    // processing time, and at most in inverse proportion to the throughput.
    let points = [&light, &near].map(|one| (one.usage.load, one.processing_s));
    let exponent = log_log_slope(&points).unwrap_or(0.0).clamp(-1.0, 0.0);
    let other_s = evaluation.value / near.usage.load - near.processing_s - near.wait_s;
    Some(capacity_hz * (near.processing_s * libm::pow(factor, exponent) + other_s))
}

/// The means of the runs at one agent count.
#[derive(Default)]
struct OperatingPoint {
    /// The utilizations, at the throughput in tasks per second.
    usage: Usage,
    /// The time per task in which agents work on it.
    processing_s: f64,
    /// The time per task in the queues of stations and of the provider.
    wait_s: f64,
}

impl OperatingPoint {
    fn of(evaluation: &Evaluation) -> Option<OperatingPoint> {
        Some(OperatingPoint {
            usage: Usage::of(evaluation.throughput_hz()?, &evaluation.runs),
            processing_s: evaluation.mean(MetricKey::DecideMean)?,
            wait_s: evaluation.mean(MetricKey::StationWaitMean)?
                + evaluation.mean(MetricKey::ProviderMean).unwrap_or(0.0),
        })
    }
}
