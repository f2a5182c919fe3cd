//! Tests the `answers` of `run`, `find` and `plan` against loads that are known by arithmetic.
//!
//! Each scenario in `tests/data/periods` starts with a comment on its load.

use std::fs;

use ceiling_testing::in_repository;
use serde_json::Value;

use super::Sandbox;

fn json(case: &str, command: &str, options: &[&str]) -> Value {
    let text =
        fs::read(in_repository(&format!("tests/data/periods/{case}.toml"))).expect("the scenario exists");
    let arguments =
        [&[command, "scenario.toml", "--quiet", "--format", "json", "--out", "out"], options].concat();
    let output = Sandbox::with(text).ceiling(&arguments);
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

fn answer(case: &str, command: &str, options: &[&str]) -> Value {
    json(case, command, options)["answers"][0].clone()
}

#[track_caller]
fn assert_near(value: &Value, expected: f64, ratio: f64) {
    assert!(
        value.as_f64().is_some_and(|value| (value / expected - 1.0).abs() <= ratio),
        "{value} is not {expected}"
    );
}

#[test]
fn one_slow_agent_decides_for_every_command() {
    for command in ["run", "find", "plan"] {
        let answer = answer("pooled_slow_agent", command, &[]);
        assert_eq!(answer["verdict"], "no", "{command}: {answer}");
    }
}

#[test]
fn a_spike_is_measured_in_its_own_phase() {
    let answer = answer("spike_at_hub", "run", &[]);
    assert_eq!([&answer["verdict"], &answer["bottleneck"]["queue"]], ["no", "hub CPU"]);
    assert!(
        answer["bottleneck"]["period"].as_str().is_some_and(|period| period.contains("spike")),
        "{answer}"
    );
    assert_near(&answer["bottleneck"]["utilization"], 5.0, 0.05);
}

#[test]
fn a_latency_limit_holds_in_each_phase() {
    let answer = answer("phases_pooled_latency", "plan", &["--limit", "p95 latency < 20 s"]);
    assert_eq!(answer["verdict"], "no", "{answer}");
}

#[test]
fn an_exhausted_budget_is_no_overload() {
    let answer = answer("budget_small", "run", &["--agents", "50"]);
    assert_eq!(answer["verdict"], "unknown");
    assert!(answer["reason"].as_str().is_some_and(|reason| reason.contains("budget")), "{answer}");
}

#[test]
fn a_constant_latency_is_a_steady_state() {
    let cells = json("constant_latency", "run", &[])["cells"].as_array().expect("a list").clone();
    assert!(!cells.is_empty() && cells.iter().all(|cell| cell["status"] == "complete"), "{cells:?}");
}

#[test]
fn a_quota_of_a_model_does_not_lift_the_concurrency_of_the_provider() {
    let answer = answer("provider_and_model", "run", &[]);
    assert_eq!([&answer["verdict"], &answer["bottleneck"]["queue"]], ["no", "provider (calls)"]);
}
