//! Situations from public reports about agent systems.

use ceiling_core::metrics::MetricKey::{self, *};
use ceiling_core::metrics::RunStatus;

use super::{assert_within, mean, simulate};
use crate::sweep::Sweep;

fn once(name: &str, overrides: &[&str]) -> Sweep {
    simulate(&format!("reported/{name}"), &[&["replicates=1"], overrides].concat())
}

fn value(name: &str, overrides: &[&str], metric: MetricKey) -> f64 {
    mean(&once(name, overrides), metric)
}

#[test]
fn a_tool_call_uses_no_quota_and_costs_nothing() {
    let sweep = once("tool_step", &[]);
    assert_within(mean(&sweep, Throughput), 1.0, 0.001);
    assert_within(mean(&sweep, CostPerRequest), (21_187.0 * 3.0 + 150.0 * 15.0) / 1e6, 0.001);
}

#[test]
fn a_fallback_answers_during_an_outage_and_a_cooldown_saves_the_retries() {
    // Three rejections of 50 ms, delays of 1.5 s and 3 s, and the answer.
    let sweep = once("fallback", &[]);
    assert_within(mean(&sweep, GivenUp), 0.0, 0.0);
    assert_within(mean(&sweep, Fallbacks), 1.0, 0.0);
    assert_within(mean(&sweep, TaskLatencyP50), 5.65, 0.001);
    let sweep = once("fallback", &["model.primary.breaker={ cooldown = '30 s' }"]);
    assert_within(mean(&sweep, GivenUp), 0.0, 0.0);
    assert_within(mean(&sweep, TaskLatencyP50), 1.0, 0.001);
}

/// The reference values have two or three digits.
#[test]
fn pauses_that_outlast_the_cache_cause_much_of_the_cost() {
    let sweep = once("cache_expiry", &[]);
    assert_within(mean(&sweep, CostPerRequest), 0.120, 0.03);
    assert_within(mean(&sweep, CacheExpiryCost) / mean(&sweep, CostPerRequest), 0.39, 0.05);
    let cost = sweep.cells[0].runs[0].summary.figures.models()[0].cost.expect("the model has prices");
    assert_within(cost.cache_write, 0.054, 0.05);
    assert_within(cost.cache_read, 0.049, 0.05);
    assert_within(cost.output, 0.0175, 0.001);
}

#[test]
fn a_quota_that_counts_cached_tokens_supports_a_tenth_of_the_agents() {
    // The number of agents at a utilization of 80 %. The scenario has 10.
    let ceiling = |overrides| 10.0 * 0.8 / value("cached_tokens_count", overrides, ProviderTokens);
    assert_within(ceiling(&[]), 11.6, 0.02);
    assert!(ceiling(&["model.gpt.accounting.counts_cached_tokens=false"]) > 100.0);
}

/// The values are from a separate simulation of a token bucket and 200 clients. The SDK shortens each delay by up to
/// 25 %. A client that lengthens it by up to 50 % fails less, because it makes fewer attempts per second.
#[test]
fn an_sdk_gives_up_after_three_attempts() {
    let failed = |retry: &str| value("sdk_retries", &[&format!("model.gpt.retry={{ {retry} }}")], GivenUp);
    assert_within(failed(""), 0.470, 0.02);
    assert_within(failed("heeds_retry_after = false"), 0.552, 0.02);
    assert_within(failed("jitter = 0.5, negative_jitter = 0"), 0.380, 0.02);
    assert_within(failed("jitter = 0.5, negative_jitter = 0, heeds_retry_after = false"), 0.443, 0.02);
}

/// 74 jobs of 115,000 tokens fit in 8,527,469 tokens.
#[test]
fn a_fixed_window_does_not_refill() {
    assert_within(value("quota_window", &[], GivenUp), 34.0 / 108.0, 1e-9);
}

#[test]
fn subagents_start_subagents_within_the_limits_on_depth_and_width() {
    let sweep = once("recursive_spawn", &[]);
    assert_within(mean(&sweep, Subagents), 242.0, 0.0);
    assert_within(mean(&sweep, TaskLatencyMax), 5.0 * 90.0, 0.01);
    let narrow = "body.helper.do=[{ call = 'provider', time = '90 s' }, \
                  { spawn = 'helper', count = 3, max_depth = 2, max_running = 6 }]";
    let sweep = once("recursive_spawn", &[narrow]);
    assert_within(mean(&sweep, Subagents), 6.0, 0.0);
    assert_within(mean(&sweep, RefusedSubagents), 2.0, 0.0);
}

#[test]
fn five_parents_that_hold_slots_deadlock_with_fewer_than_six() {
    for name in ["nested_slots", "nested_slots_as_steps"] {
        for unit_count in 1..=7 {
            let sweep = once(name, &[&format!("resource.slot.units={unit_count}")]);
            let summary = &sweep.cells[0].runs[0].summary;
            if unit_count <= 5 {
                let deadlock = summary.figures.deadlock().expect("the run reports the deadlock");
                assert_eq!(summary.status, RunStatus::Unstable);
                assert_eq!(deadlock.resource.as_deref(), Some("slot"));
                assert_eq!(deadlock.unit_count, unit_count);
            } else {
                assert_eq!(summary.status, RunStatus::Complete, "{name}, {unit_count}");
                assert_eq!(summary.figures.deadlock(), None);
            }
        }
    }
}

#[test]
fn abandoned_calls_stay_in_service_and_are_billed() {
    let sweep = once("abandoned_calls", &[]);
    assert_within(mean(&sweep, CallsInService), 0.67, 0.01);
    assert_within(mean(&sweep, CostPerRequest), 3.0 * (5_000.0 * 3.0 + 1_000.0 * 15.0) / 1e6, 0.005);
}

/// The values are from a separate simulation of at least 1,500 hours. Late starts come in groups, so the second result
/// has a relative standard error of about 7 %.
#[test]
fn an_autoscaler_that_ignores_running_jobs_stops_busy_workers() {
    let late = |replicates, counts_running: bool| {
        let signal = format!("topology.coordination.work_queue.scaling.counts_running={counts_running}");
        value("scaler_signal", &[replicates, &signal], LateStarts)
    };
    assert_within(late("replicates=4", false), 0.144, 0.05);
    assert_within(late("replicates=10", true), 0.0081, 0.2);
}
