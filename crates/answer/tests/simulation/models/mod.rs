//! Small cases of models and bodies whose results can be computed by hand.

mod bad_input;
mod billing;
mod bodies;
mod cache;
mod hosted;
mod offered_load;
mod quotas;
mod routes;
mod stalls;

use ceiling_core::metrics::{MetricKey, RunSummary};

use crate::sweep::Sweep;

/// One job, and a hub and messages that take no time.
const BASE: &str = r#"
    agents = [10]
    replicates = 1
    agent = { send = "0 s", handle = "0 s" }
    workload.backlog.jobs = 1
    topology = [{ name = "app", transport.latency = "0 s", coordination.hub.result = "0 s" }]
"#;

/// A call takes 1 s, and a rejection 50 ms.
const MODEL: &str = "time_to_first_token = '1 s', time_per_output_token = '0 s', time_per_input_token = '0 s', \
                     prices_per_million = { input = 1, output = 10 }";

/// One call of 1,000 input and 100 output tokens, which costs 0.002.
const ONE_CALL: &str = "body = [{ name = 'agent', prompt = 1000, do = [{ call = 'first', output = 100 }] }]";

/// The scenario with the models `names` and the keys of `text`.
fn scenario(names: &[&str], text: &str) -> String {
    let models: Vec<String> = names.iter().map(|name| format!("{{ name = '{name}', {MODEL} }}")).collect();
    format!("{BASE}model = [{}]\n{text}", models.join(", "))
}

fn run(text: &str, overrides: &[&str]) -> RunSummary {
    Sweep::of_text(text, overrides).cells.remove(0).runs.remove(0).summary
}

/// Runs a scenario with the model `first`.
fn with_one_model(text: &str, overrides: &[&str]) -> RunSummary {
    run(&scenario(&["first"], text), overrides)
}

/// Runs a scenario with the models `first` and `second`.
fn with_two_models(text: &str, overrides: &[&str]) -> RunSummary {
    run(&scenario(&["first", "second"], text), overrides)
}

#[track_caller]
fn assert_metrics(summary: &RunSummary, expected: &[(MetricKey, f64)]) {
    for (metric, expected) in expected {
        let found = summary.figures.value(*metric);
        let is_close = found.is_some_and(|found| (found - expected).abs() <= 1e-9 * expected);
        assert!(is_close, "{}: expected {expected}, found {found:?}", metric.name());
    }
}

/// The answered calls per request of each model.
fn answered(summary: &RunSummary) -> Vec<u32> {
    summary
        .figures
        .models()
        .iter()
        .map(|model| model.calls.expect("calls are counted").round() as u32)
        .collect()
}
