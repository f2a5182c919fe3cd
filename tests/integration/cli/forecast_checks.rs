//! Tests what a plan from a recording needs before it says "yes".

use std::fmt::Write;

use serde_json::Value;

use super::Sandbox;

/// Plans a recording in which three users each make a call of about 1 s every 4 s, with a quota of 90 calls per minute.
fn plan(options: &[&str]) -> Value {
    let mut spans = String::new();
    for number in 0..240_u64 {
        let start_ns = 1_790_000_000_000_000_000 + number * 1_333_333_333 + number % 7 * 10_000_000;
        let (end_ns, user) = (start_ns + 900_000_000 + number % 5 * 50_000_000, number % 3);
        let _ = writeln!(
            spans,
            r#"{{"trace_id":"t{number}","span_id":"c","name":"chat m","start_time_unix_nano":{start_ns},"end_time_unix_nano":{end_ns},"attributes":{{"gen_ai.conversation.id":"u{user}"}}}}"#
        );
    }
    let sandbox = Sandbox::with("");
    std::fs::write(sandbox.path("spans.jsonl"), spans).unwrap();
    let common = ["plan", "spans.jsonl", "--format", "json", "--replicates", "2"];
    let output =
        sandbox.ceiling(&[&common, &["--set", "provider.requests_per_minute=90"][..], options].concat());
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

#[test]
fn a_load_that_was_not_seen_needs_the_statement_that_there_is_no_other_limit() {
    let options = ["--users", "12", "--set", "provider.requests_per_minute=900"];
    let unknown = plan(&options);
    let failed = unknown["checks"].as_array().unwrap().iter().filter(|check| check["passes"] == false);
    assert_eq!(failed.map(|check| &check["name"]).collect::<Vec<_>>(), ["reached"], "{unknown}");
    assert_eq!(unknown["verdict"], "unknown");
    assert_eq!(plan(&[&options[..], &["--no-other-limits"]].concat())["verdict"], "yes");
}

#[test]
fn a_saturated_quota_gives_no_yes_unless_the_retries_are_known() {
    let planned = plan(&[
        "--users",
        "9",
        "--require",
        "p95 latency < 20 s",
        "--no-other-limits",
        "--set",
        "duration=600s",
    ]);
    assert_eq!(planned["verdict"], "unknown");
    assert!(planned["answer"].as_str().unwrap().contains("retried until they succeed"), "{planned}");
}

/// By Little's law, and with one call for each request.
#[test]
fn a_need_follows_the_latency_at_the_target() {
    let planned = plan(&[
        "--users",
        "12",
        "--set",
        "provider.requests_per_minute=900",
        "--set",
        "provider.slowdown=0.2",
        "--set",
        "provider.concurrency=50",
        "--set",
        "duration=600s",
    ]);
    let in_service = planned["at_target"]["calls_at_once"].as_f64().unwrap();
    let idle = planned["at_target"]["throughput_hz"].as_f64().unwrap();
    assert!(in_service > 1.5 * idle, "{planned}");
    for index in [0, 1] {
        let at_once = planned["needs"][index]["at_once"].as_f64().unwrap();
        assert!((at_once / in_service - 1.0).abs() < 0.05, "{planned}");
    }
}
