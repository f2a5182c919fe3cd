//! Checks that the utilization of a model includes the load that it turns away.

use ceiling_core::metrics::RunSummary;

use super::run;

/// One call per second, which takes 4 s and has 1,000 input tokens.
const CALLS: &str = r#"
    agents = [200]
    replicates = 1
    duration = "2100 s"
    warm_up = "300 s"
    workload.arrivals.poisson.rate = "1 /s"
    topology = [{ name = "app", coordination.independent = {} }]
    body = [{ name = "agent", do = [{ call = "first", time = "4 s", input = 1000, output = 10 }] }]
"#;

fn with_models(models: &str, overrides: &[&str]) -> RunSummary {
    run(&format!("{CALLS}model = [{models}]"), overrides)
}

#[track_caller]
fn assert_utilization(summary: &RunSummary, name: &str, expected: f64) {
    let load = summary.figures.loads().iter().find(|load| load.name() == name).expect("it is a resource");
    assert!((load.utilization / expected - 1.0).abs() < 0.07, "{load:?}, expected {expected}");
}

#[test]
fn abandoned_calls_are_offered_load() {
    let model = "{ name = 'first', concurrency = 2, queue_capacity = 0, retry.max_attempts = 1 }";
    assert_utilization(&with_models(model, &[]), "model first (calls)", 2.0);
}

#[test]
fn calls_that_time_out_in_the_queue_are_offered_load() {
    let models = "{ name = 'first', concurrency = 1, timeout = '5 s', fallback = 'second', \
                  accounting.finishes_abandoned_calls = true }, { name = 'second' }";
    assert_utilization(&with_models(models, &[]), "model first (calls)", 4.0);
}

/// A minute's quota has room for one call of 6,000 tokens. Waiting clients take it at once, so the quota is always
/// exhausted, although they use only 60 % of it.
#[test]
fn a_quota_that_has_no_room_for_a_call_is_saturated() {
    let text = "agents = [3]\nreplicates = 1\nduration = '1 h'\nwarm_up = '10 min'\n\
         topology = [{ name = 'app', coordination.independent = {} }]\n\
         model = [{ name = 'first', preset = 'azure_openai', max_tokens = 5000, tokens_per_minute = 10000, requests_per_minute = 600 }]\n\
         body = [{ name = 'agent', do = [{ call = 'first', time = '1 s', input = 1000, output = 10 }] }]";
    let summary = run(text, &[]);
    assert_utilization(&summary, "model first (tokens)", 1.0);
    let [quota] = summary.figures.exhausted_quotas() else { panic!("one quota rejects calls") };
    assert!(quota.time_ratio > 0.93 && quota.counts_max_tokens, "{quota:?}");
}
