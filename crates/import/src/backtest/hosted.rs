//! Tests a fitted server on the later requests of a single load test.

use super::{Backtest, Comparison};
use crate::common::Sample;
use crate::limits::hosted::{CALL_COUNT_MIN, Evidence, FittedServer, REPLAYED_COUNT_MAX, window};
use crate::read::record::LoadTest;
use ceiling_serving::fit::forecast_factor;

/// Fits a server to a single test without its last fraction `holdout`, and compares the calls in that fraction. All
/// arrivals are replayed.
pub(crate) fn backtest(server: &FittedServer, tests: &[LoadTest], holdout: f64) -> Option<Backtest> {
    let [test] = tests else { return None };
    let calls = &test.generation.as_ref()?.calls;
    let first = (calls.len() as f64 * (1.0 - holdout)).round() as usize;
    (first >= CALL_COUNT_MIN && calls.len() - first >= CALL_COUNT_MIN).then_some(())?;
    let (mut training, mut all) = (Evidence::default(), Evidence::default());
    let (fitted, measured) = match first <= REPLAYED_COUNT_MAX / 2 {
        true => (&calls[..calls.len().min(REPLAYED_COUNT_MAX)], 0..first),
        false => window(&calls[..first], REPLAYED_COUNT_MAX),
    };
    training.add_calls(fitted, measured);
    all.add_calls(calls, 0..0);
    let config = training.fit(server.known)?.config;
    config.kv_tokens.is_none_or(|tokens| tokens >= all.tokens_max()).then_some(())?;
    let replayed = all.experiments[0].replay(&config);
    let [mut latencies_s, mut first_tokens_s] = [(); 2].map(|()| [Sample::default(), Sample::default()]);
    for (call, simulated) in calls.iter().zip(&replayed).skip(first) {
        let Some((latency_s, first_token_s)) = call.latency_s.zip(call.first_token_s) else { continue };
        latencies_s.iter_mut().zip([latency_s, simulated.latency_s]).for_each(|(all, one)| all.push(one));
        first_tokens_s
            .iter_mut()
            .zip([first_token_s, simulated.first_token_s])
            .for_each(|(all, one)| all.push(one));
    }
    let work_count = Some(latencies_s[0].count()).filter(|count| *count > 0)?;
    let compare = |what, [measured, forecast]: [f64; 2]| {
        let half_width = forecast * (forecast_factor(1.0) - 1.0);
        Comparison { what, unit: "s", measured, forecast, half_width, negligible: 0.0 }
    };
    let comparisons = vec![
        compare("latency, mean", latencies_s.each_ref().map(Sample::mean_s)),
        compare("latency, p99", latencies_s.each_ref().map(|all| all.quantile(0.99))),
        compare("time to first token, mean", first_tokens_s.each_ref().map(Sample::mean_s)),
    ];
    let likely_cause = comparisons.iter().any(|one| !one.is_covered()).then(|| {
        "the later requests reached a limit that the earlier ones did not. The scenario is fitted to all requests"
            .to_owned()
    });
    let length_s = calls[calls.len() - 1].start_s - calls[first].start_s;
    Some(Backtest {
        agent_count: test.whole.user_count(),
        work_count,
        length_s,
        is_load_given: true,
        comparisons,
        likely_cause,
    })
}
