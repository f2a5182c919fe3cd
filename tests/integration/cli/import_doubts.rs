//! Tests that what an import has seen, or cannot see, decides the verdict.

use std::fmt::Write;

use serde_json::{Value, json};

use super::Sandbox;

/// A trace file of `count` requests at 0.5 /s, each with one call of 2 s. Every `period`-th call fails.
fn traces(count: u64, period: u64) -> String {
    let mut text = String::new();
    for number in 1..=count {
        let start_ns =
            1_700_000_000_000_000_000 + number * 2_000_000_000 + number * 7_919 % 1_000 * 1_000_000;
        let attribute = |key: &str, value: &str| json!({ "key": key, "value": { "stringValue": value } });
        let span = json!({
            "traceId": format!("{number:032x}"),
            "spanId": format!("{number:016x}"),
            "name": "chat m",
            "startTimeUnixNano": start_ns.to_string(),
            "endTimeUnixNano": (start_ns + 2_000_000_000).to_string(),
            "status": { "code": if number % period == 0 { 2 } else { 0 } },
            "attributes": [attribute("gen_ai.operation.name", "chat"), attribute("gen_ai.request.model", "m")],
        });
        writeln!(text, "{}", json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": [span] }] }] })).unwrap();
    }
    text
}

fn plan(traces: &str, options: &[&str]) -> Value {
    let sandbox = Sandbox::with("");
    sandbox.write("traces.jsonl", traces);
    let fixed =
        ["plan", "traces.jsonl", "--set", "provider.concurrency=20", "--no-other-limits", "--format", "json"];
    serde_json::from_str(&sandbox.ceiling(&[&fixed, options].concat()).stdout).unwrap()
}

#[test]
fn recorded_failures_count_toward_those_that_may_fail() {
    let report = plan(&traces(400, 10), &[]);
    let ratio = report["at_target"]["failure_ratio"].as_f64().unwrap();
    assert!(report["verdict"] == "no" && (0.08..0.12).contains(&ratio), "{report}");
    assert_eq!(plan(&traces(400, 10), &["--require", "abandoned <= 20 %"])["verdict"], "yes");
}

#[test]
fn failures_near_the_tolerance_leave_the_verdict_unknown() {
    let report = plan(&traces(400, 70), &[]);
    assert!(report["verdict"] == "unknown" && report.to_string().contains("ten times as many"), "{report}");
    assert_eq!(plan(&traces(400, 399), &[])["verdict"], "yes");
}

#[test]
fn a_backlog_whose_durations_may_include_waits_gets_no_size() {
    let sandbox = Sandbox::with("");
    let mut log = "started_s,ended_s\n".to_owned();
    // Five calls of 2 s run at once.
    (0..100).for_each(|number| writeln!(log, "0.{number:03},{}", 2 * (number / 5 + 1)).unwrap());
    sandbox.write("calls.csv", log);
    sandbox.ceiling(&["import", "calls.csv", "--out", "mine.toml"]).data();
    let text = sandbox.ceiling(&["find", "mine.toml", "--set", "workload.backlog.deadline=1 min"]).stdout;
    assert!(
        text.contains("undecided") && text.contains("Record when each call") && !text.contains("needs"),
        "{text}"
    );
}

#[test]
fn a_search_does_not_look_for_a_load_without_the_recorded_failures() {
    let sandbox = Sandbox::with("");
    sandbox.write("traces.jsonl", traces(400, 10));
    sandbox.ceiling(&["import", "traces.jsonl", "--out", "app.toml", "--set", "provider.concurrency=20"]);
    let answer = sandbox.ceiling(&["find", "app.toml", "--out", "out"]).stdout;
    let evaluations = std::fs::read_to_string(sandbox.path("out/evaluations.csv")).unwrap();
    assert!(answer.contains("No load meets") && evaluations.lines().count() < 12, "{answer}{evaluations}");
}
