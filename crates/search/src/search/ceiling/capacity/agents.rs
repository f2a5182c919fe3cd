//! The capacity in agents that each send work at a constant pace.

use ceiling_core::metrics::{MetricKey, ResourceLoad};

use super::runs::BottleneckRuns;
use crate::judge::Trend;
use crate::search::Evaluation;
use crate::search::ceiling::outlook::LIGHT_RATIO;

/// Waiting clients may seem this much faster than those of a light load by chance.
const PACE_FACTOR_MAX: f64 = 1.03;

/// Tasks count as slowed from this multiple of their time at a light load. Less may be chance.
const SLOWED_FACTOR_MIN: f64 = 1.1;

/// The number of agents that would send the saturating throughput if they never waited.
pub(super) fn saturating_count(runs: BottleneckRuns<'_>) -> Option<f64> {
    let near = runs.pooled(|one| runs.is_near(one));
    let is_slowed = is_slowed_by_load(runs);

    // Slower clients hold a resource for longer, but also send less, so their demand has no trend.
    let has_trend = !(is_slowed && runs.are_closed());
    let rising = runs.bent_curve(Trend::Rising, Evaluation::throughput_hz).filter(|_| has_trend);
    let capacity_hz = rising.or_else(|| near.over_throughput())?.reaches(1.0)?;

    // In an open system, queueing does not reduce arrivals, so the more numerous runs near the ceiling give the pace.
    let light_hz = if is_slowed { None } else { light_pace_hz(runs, near.pace_hz()) };
    let near_hz = near.pace_hz().filter(|_| !runs.are_clients_throttled());
    let pace_hz = light_hz.or(near_hz).filter(|hz| *hz > 0.0)?;
    Some(capacity_hz / pace_hz)
}

/// The tasks per second of an agent whose closed-loop clients hardly wait. `near_hz` is its pace near the ceiling.
fn light_pace_hz(runs: BottleneckRuns<'_>, near_hz: Option<f64>) -> Option<f64> {
    // A ceiling may lie so far beyond the capacity that a fraction of it is no light load.
    let is_free = |one: &Evaluation| {
        !runs.are_clients_throttled()
            || runs.queue_in(one).is_some_and(|queue| queue.resource.utilization <= LIGHT_RATIO)
    };
    let light_hz = runs.pooled(|one| runs.is_light(one) && one.is_closed() && is_free(one)).pace_hz()?;
    // A few agents may be no whole number of clients, which then seem slower than those at the ceiling.
    Some(near_hz.filter(|hz| *hz > PACE_FACTOR_MAX * light_hz).unwrap_or(light_hz))
}

/// Whether model calls take longer at the ceiling than at a light load. Those of a self-hosted model always do, but that
/// is a wait if the model is the bottleneck.
fn is_slowed_by_load(BottleneckRuns { found, bottleneck, ceiling }: BottleneckRuns<'_>) -> bool {
    let is_hosted = |resource: &ResourceLoad| resource.hosting_server().is_some();
    if is_hosted(bottleneck) {
        return false;
    }
    if found.nearest_evaluation().is_some_and(|one| one.first().figures.loads().iter().any(is_hosted)) {
        return true;
    }
    let light = found.lighter_than(ceiling / 2.0).or_else(|| found.lighter_than(ceiling));
    let light_s = light.and_then(|one| one.mean(MetricKey::DecideMean));
    let near_s = found.best_near(ceiling).and_then(|one| one.mean(MetricKey::DecideMean));
    light_s.zip(near_s).is_some_and(|(light_s, near_s)| near_s > SLOWED_FACTOR_MIN * light_s)
}
