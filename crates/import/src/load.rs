//! Load: a load test as a system. It tells how long the server took at its load, and nothing of a lighter or heavier one.

use super::arrivals::Arrivals;
use super::hidden_queue::Slots;
use super::provider::{Limit, Provider, Sign};
use super::record::MeasuredLoad;
use super::sample::Sample;
use super::steps::{FittedStep, NamedSample};
use super::system::{System, WorkKind};

/// Values that stand for the distribution between two quantiles.
const VALUES: usize = 400;
/// No answer takes longer, in seconds.
const LONGEST_S: f64 = 1e7;

/// The system of a server under load tests: clients that wait for its answers. Of several tests that with the fewest
/// clients tells how fast it answers alone, and that with the most how much it can do.
pub(super) fn system(loads: &[MeasuredLoad]) -> Option<System> {
    let mut loads: Vec<&MeasuredLoad> = loads.iter().collect();
    loads.sort_by(|one, other| one.concurrency.total_cmp(&other.concurrency));
    let (lightest, heaviest) = (*loads.first()?, *loads.last()?);
    let client_count = |load: &MeasuredLoad| (load.concurrency.round() as u32).max(1);
    let mut client_counts: Vec<u32> = loads.iter().map(|load| client_count(load)).collect();
    client_counts.dedup();
    // By Little's law a client is back after N ÷ X, of which the answer took a part.
    let cycle_s = f64::from(client_count(lightest)) / lightest.rate_hz.max(1e-9);
    let think_s = (cycle_s - lightest.mean_s).clamp(0.0, LONGEST_S);
    // Were it as fast as alone, so many would be answered at the highest load.
    let unlimited_hz = heaviest.concurrency / (lightest.mean_s + think_s).max(1e-9);
    let is_limited = loads.len() > 1 && heaviest.rate_hz < LIMITED_RATIO * unlimited_hz;
    let concurrency = (heaviest.rate_hz * lightest.mean_s).round().max(1.0) as u32;
    let how = match lightest.is_concurrency_told {
        true => "users ÷ rate, less the answer (Little's law)",
        false => "*assumed*: the test does not tell its users",
    };
    let arrivals = Arrivals::Closed { client_counts, think: [think_s].into_iter().collect(), how };
    let slots = Slots { count: concurrency, half_width: 0, waited_count: heaviest.count as usize };
    let limit = Limit { slots, sign: Sign::Throughput, call_ratio: 1.0 };
    Some(System {
        steps: vec![FittedStep {
            name: "request".into(),
            role: "server".into(),
            after: Vec::new(),
            sample: 0,
        }],
        roles: vec![("server".into(), 1)],
        samples: vec![NamedSample { name: "request".into(), seconds: sample(lightest), tokens: Vec::new() }],
        kinds: vec![(0..1, 1.0)],
        provider: Provider { limit: is_limited.then_some(limit), ..Provider::default() },
        busy_agent_count: client_count(heaviest),
        work_count: loads.iter().map(|load| load.count as usize).fold(0, usize::saturating_add),
        ..System::without_steps(WorkKind::Requests, arrivals)
    })
}

/// A server that answers less than this share of what it would without a limit has one.
const LIMITED_RATIO: f64 = 0.8;

/// Times with these quantiles, and the mean that was measured.
fn sample(load: &MeasuredLoad) -> Sample {
    let mut quantiles = load.quantiles_s.clone();
    quantiles.sort_by(|one, other| one.0.total_cmp(&other.0));
    let Some(first) = quantiles.first().copied() else {
        return [load.mean_s.min(LONGEST_S)].into_iter().collect();
    };
    quantiles.insert(0, (0.0, first.1 * first.0.min(0.5)));
    if quantiles.last().is_some_and(|(share, _)| *share < 1.0) {
        let last = quantiles[quantiles.len() - 1];
        quantiles.push((1.0, last.1 * 1.2));
    }
    let at = |share: f64| {
        let above =
            quantiles.iter().position(|(other, _)| *other >= share).unwrap_or(quantiles.len() - 1).max(1);
        let ((from, from_s), (to, to_s)) = (quantiles[above - 1], quantiles[above]);
        from_s + (to_s - from_s) * if to > from { (share - from) / (to - from) } else { 0.0 }
    };
    let values: Vec<f64> = (0..VALUES).map(|place| at((place as f64 + 0.5) / VALUES as f64)).collect();
    let mean_s = values.iter().sum::<f64>() / VALUES as f64;
    let scale = if mean_s > 0.0 { load.mean_s / mean_s } else { 1.0 };
    values.into_iter().map(|seconds| (seconds * scale).min(LONGEST_S)).collect()
}
