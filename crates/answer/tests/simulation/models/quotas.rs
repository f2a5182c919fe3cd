//! Checks what quotas count, and when they are restored.

use ceiling_core::metrics::MetricKey::*;

use super::{ONE_CALL, answered, assert_metrics, run, with_one_model, with_two_models};

/// The mean recorded call of a coding agent, from agents that saturate the quota: 121,764 input tokens, of which 10,793
/// are not cached, and 446 output tokens.
const SATURATED: &str = r#"
    agents = [10]
    replicates = 1
    duration = "70 min"
    warm_up = "10 min"
    topology = [{ name = "app", coordination.independent = {} }]
    model = [{ name = "large", cache = {}, max_tokens = 32000 }]
    body = [{ name = "agent", shared_prompt = 110971, prompt = 10793, do = [
        { call = "large", output = 446, time = "1 s" },
    ] }]
"#;

/// Checks the calls per minute that 2 million tokens per minute allow, to within 3 calls in the hour.
#[track_caller]
fn assert_calls_per_minute(preset: &str, quota: &str, expected: f64) {
    let summary =
        run(SATURATED, &[&format!("model.large.preset={preset}"), &format!("model.large.{quota}=2000000")]);
    let found = 60.0 * summary.figures.value(Throughput).expect("calls are answered");
    assert!((found - expected).abs() <= 0.05, "expected {expected}, found {found}");
}

#[test]
fn anthropic_counts_the_input_that_is_not_cached() {
    assert_calls_per_minute("anthropic", "input_tokens_per_minute", 2e6 / 10_793.0);
}

#[test]
fn bedrock_adds_five_times_the_output() {
    assert_calls_per_minute("bedrock", "tokens_per_minute", 2e6 / (10_793.0 + 5.0 * 446.0));
}

#[test]
fn openai_and_gemini_count_the_whole_prompt() {
    assert_calls_per_minute("openai", "tokens_per_minute", 2e6 / 121_764.0);
    assert_calls_per_minute("gemini", "tokens_per_minute", 2e6 / 121_764.0);
}

#[test]
fn azure_adds_max_tokens_and_resets_each_minute() {
    assert_calls_per_minute("azure_openai", "tokens_per_minute", f64::floor(2e6 / (121_764.0 + 32_000.0)));
}

/// The quota has room for two reservations of 5,000 tokens.
#[test]
fn a_reservation_of_max_tokens_is_returned_when_the_call_ends() {
    let failed = |preset: &str, agents: &str, ratio: f64| {
        let quota = [
            "model.first.tokens_per_minute=10000",
            "model.first.requests_per_minute=600",
            "model.first.max_tokens=4000",
        ];
        let jobs = ["workload.backlog.jobs=3", "model.first.retry.max_attempts=1", preset, agents];
        assert_metrics(&with_one_model(ONE_CALL, &[&quota[..], &jobs].concat()), &[(GivenUp, ratio)]);
    };
    failed("model.first.preset=bedrock", "agents=[3]", 1.0 / 3.0);
    failed("model.first.preset=bedrock", "agents=[1]", 0.0);
    failed("model.first.preset=azure_openai", "agents=[1]", 1.0 / 3.0);
    failed("model.first.preset=anthropic", "agents=[3]", 0.0);
}

#[test]
fn models_that_share_a_quota_use_it_up_together() {
    let text = "quota = [{ name = 'team', counts = 'requests', limit = 5 }]\n\
                body = [{ name = 'agent', do = [{ count = 10, loop = [
                    { call = 'first', output = 0 }, { call = 'second', output = 0 },
                ] }] }]";
    let summary = with_two_models(text, &["model.first.quotas=['team']", "model.second.quotas=['team']"]);
    assert_eq!(answered(&summary), [3, 2]);
    assert_metrics(&summary, &[(GivenUp, 1.0)]);
}

#[test]
fn a_rejected_call_waits_for_the_refill_or_for_the_next_window() {
    let text =
        format!("{ONE_CALL}\nquota = [{{ name = 'plan', counts = 'requests', limit = 2, per = '100 s' }}]");
    for (resets, wait_s) in [("quota.plan.resets=false", 50.0), ("quota.plan.resets=true", 100.0)] {
        let summary =
            with_one_model(&text, &["workload.backlog.jobs=3", "model.first.quotas=['plan']", resets]);
        assert_metrics(&summary, &[(TaskLatencyMax, wait_s + 1.05), (ModelCalls, 1.0)]);
    }
}

#[test]
fn a_budget_stops_calls_until_the_next_day() {
    let budget = "model.first.budget_per_day=0.007";
    let summary =
        with_one_model(ONE_CALL, &[budget, "workload.backlog.jobs=10", "model.first.retry.max_attempts=1"]);
    assert_metrics(&summary, &[(GivenUp, 0.7), (CostPerRequest, 3.0 * 0.002 / 10.0)]);
    let summary = with_one_model(ONE_CALL, &[budget, "workload.backlog.jobs=4"]);
    assert_metrics(&summary, &[(GivenUp, 0.0), (TaskLatencyMax, 86_400.0 + 1.05)]);
}
