//! Fits a system to load test results. A single test describes the server only at the tested load.

use ceiling_study::analysis::Estimate;

use super::arrivals::Arrivals;
use super::record::MeasuredLoad;
use super::sample::Sample;
use super::steps::{FittedStep, NamedSample};
use super::system::{System, WorkKind};

/// The number of values that are interpolated between the quantiles to represent the distribution.
const VALUE_COUNT: usize = 400;
/// The upper bound on response times and think times, in seconds.
const DURATION_S_MAX: f64 = 1e7;

/// Models the tested server with a closed workload. The test with the fewest clients gives the unloaded response time,
/// and the test with the most clients gives the capacity.
pub(super) fn system(loads: &[MeasuredLoad]) -> Option<System> {
    let mut loads: Vec<&MeasuredLoad> = loads.iter().collect();
    loads.sort_by(|one, other| one.concurrency.total_cmp(&other.concurrency));
    let (lightest, heaviest) = (*loads.first()?, *loads.last()?);
    let client_count = |load: &MeasuredLoad| (load.concurrency.round() as u32).max(1);
    let mut client_counts: Vec<u32> = loads.iter().map(|load| client_count(load)).collect();
    client_counts.dedup();
    // By Little's law, a client's cycle time is N ÷ X. The think time is the cycle time minus the response time.
    let cycle_s = f64::from(client_count(lightest)) / lightest.rate_hz.max(1e-9);
    let think_s = (cycle_s - lightest.mean_s).clamp(0.0, DURATION_S_MAX);
    // The throughput that the heaviest test would reach if the response time did not grow with load.
    let unlimited_hz = heaviest.concurrency / (lightest.mean_s + think_s).max(1e-9);
    let is_limited = loads.len() > 1 && heaviest.rate_hz < LIMITED_RATIO * unlimited_hz;
    let concurrency = (heaviest.rate_hz * lightest.mean_s).round().max(1.0) as u32;
    let how = match lightest.is_concurrency_told {
        true => "users ÷ throughput − response time (Little's law)",
        false => "*assumed*: the test does not report its user count",
    };
    let arrivals = Arrivals::Closed { client_counts, think: [think_s].into_iter().collect(), how };
    let slots = Estimate { mean: concurrency.into(), half_width: None, count: heaviest.count as usize };
    Some(System {
        steps: vec![FittedStep {
            name: "request".into(),
            role: "server".into(),
            after: Vec::new(),
            sample: 0,
        }],
        roles: vec![("server".into(), 1)],
        samples: vec![NamedSample { name: "request".into(), seconds: sample(lightest) }],
        kinds: vec![(0..1, 1.0)],
        server_slots: is_limited.then_some(slots),
        busy_agent_count: client_count(heaviest),
        work_count: loads.iter().map(|load| load.count as usize).fold(0, usize::saturating_add),
        ..System::without_steps(WorkKind::Requests, arrivals)
    })
}

/// The server has a concurrency limit if it reaches less than this fraction of its unconstrained throughput.
const LIMITED_RATIO: f64 = 0.8;

/// Builds a sample that follows the reported quantiles, scaled to the reported mean.
fn sample(load: &MeasuredLoad) -> Sample {
    let mut quantiles = load.quantiles_s.clone();
    quantiles.sort_by(|one, other| one.0.total_cmp(&other.0));
    let Some(first) = quantiles.first().copied() else {
        return [load.mean_s.min(DURATION_S_MAX)].into_iter().collect();
    };
    quantiles.insert(0, (0.0, first.1 * first.0.min(0.5)));
    if quantiles.last().is_some_and(|(ratio, _)| *ratio < 1.0) {
        let last = quantiles[quantiles.len() - 1];
        quantiles.push((1.0, last.1 * 1.2));
    }
    let at = |ratio: f64| {
        let above =
            quantiles.iter().position(|(other, _)| *other >= ratio).unwrap_or(quantiles.len() - 1).max(1);
        let ((from, from_s), (to, to_s)) = (quantiles[above - 1], quantiles[above]);
        from_s + (to_s - from_s) * if to > from { (ratio - from) / (to - from) } else { 0.0 }
    };
    let values: Vec<f64> =
        (0..VALUE_COUNT).map(|index| at((index as f64 + 0.5) / VALUE_COUNT as f64)).collect();
    let mean_s = values.iter().sum::<f64>() / VALUE_COUNT as f64;
    let scale = if mean_s > 0.0 { load.mean_s / mean_s } else { 1.0 };
    values.into_iter().map(|seconds| (seconds * scale).min(DURATION_S_MAX)).collect()
}
