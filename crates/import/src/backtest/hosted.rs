//! Tests a fitted server on the later requests of a single load test.

use super::{Backtest, Comparison};
use crate::common::Sample;
use crate::limits::hosted::{CALL_COUNT_MIN, Evidence, FittedServer, REPLAYED_COUNT_MAX, window};
use crate::read::record::LoadTest;
use ceiling_serving::fit::forecast_factor;

/// One duration of the same calls, in the test and in its replay.
#[derive(Default)]
struct Paired {
    measured: Sample,
    forecast: Sample,
}

/// Fits a server to a single test without its last fraction `holdout`, and compares the calls in that fraction. All
/// arrivals are replayed.
pub(crate) fn backtest(server: &FittedServer, tests: &[LoadTest], holdout: f64) -> Option<Backtest> {
    let [test] = tests else { return None };
    let calls = &test.generation.as_ref()?.calls;
    let first = (calls.len() as f64 * (1.0 - holdout)).round() as usize;
    if first < CALL_COUNT_MIN || calls.len() - first < CALL_COUNT_MIN {
        return None;
    }
    let mut training = Evidence::default();
    let mut all = Evidence::default();
    let (fitted, measured) = if first <= REPLAYED_COUNT_MAX / 2 {
        (&calls[..calls.len().min(REPLAYED_COUNT_MAX)], 0..first)
    } else {
        window(&calls[..first], REPLAYED_COUNT_MAX)
    };
    training.add_calls(fitted, measured);
    all.add_calls(calls, 0..0);
    let config = training.fit(server.known)?.config;
    if !all.fits_into(config.kv_tokens) {
        return None;
    }
    let replayed = all.experiments[0].replay(&config);
    let mut latencies_s = Paired::default();
    let mut first_tokens_s = Paired::default();
    for (call, simulated) in calls.iter().zip(&replayed).skip(first) {
        let Some((latency_s, first_token_s)) = call.latency_s.zip(call.first_token_s) else { continue };
        latencies_s.measured.push(latency_s);
        latencies_s.forecast.push(simulated.latency_s);
        first_tokens_s.measured.push(first_token_s);
        first_tokens_s.forecast.push(simulated.first_token_s);
    }
    let work_count = latencies_s.measured.count();
    if work_count == 0 {
        return None;
    }
    let compare = |what, Paired { measured, forecast }: &Paired, statistic: fn(&Sample) -> f64| {
        let measured = statistic(measured);
        let forecast = statistic(forecast);
        let half_width = forecast * (forecast_factor(1.0) - 1.0);
        Comparison { what, unit: "s", measured, forecast, half_width, negligible: 0.0 }
    };
    let comparisons = vec![
        compare("latency, mean", &latencies_s, Sample::mean_s),
        compare("latency, p99", &latencies_s, |all| all.quantile(0.99)),
        compare("time to first token, mean", &first_tokens_s, Sample::mean_s),
    ];
    let cause = "the later requests reached a limit that the earlier ones did not. The scenario is fitted to all requests";
    let likely_cause = comparisons.iter().any(|one| !one.is_covered()).then(|| cause.to_owned());
    let agent_count = test.whole.user_count();
    let length_s = calls.last()?.start_s - calls[first].start_s;
    Some(Backtest { agent_count, work_count, length_s, is_load_given: true, comparisons, likely_cause })
}
