//! Tests recordings that do not show what a yes needs: an arrival rate, all of a user's wait, or all traces.

use serde_json::{Value, json};

use super::Sandbox;

const EPOCH_S: f64 = 1.79e9;

/// OTLP JSON with a trace of one span for each start and duration.
fn traces(times_s: impl Iterator<Item = (f64, f64)>, attributes: &Value) -> String {
    let span = |(index, (start_s, length_s)): (usize, (f64, f64))| {
        let ns = |at_s: f64| format!("{:.0}", 1e9 * at_s);
        json!({ "traceId": format!("{:032x}", index + 1), "spanId": format!("{:016x}", index + 1), "name": "answer",
            "startTimeUnixNano": ns(start_s), "endTimeUnixNano": ns(start_s + length_s) })
    };
    let spans: Vec<Value> = times_s.enumerate().map(span).collect();
    json!({ "resourceSpans": [{ "resource": { "attributes": attributes }, "scopeSpans": [{ "spans": spans }] }] }).to_string()
}

fn run(text: &str, command: &str, options: &[&str]) -> (Sandbox, String) {
    let sandbox = Sandbox::with("");
    sandbox.write("input.json", text);
    let output = sandbox.ceiling(&[&[command, "input.json"], options].concat());
    let words = (output.stdout + &output.stderr).split_whitespace().collect::<Vec<_>>().join(" ");
    (sandbox, words)
}

#[test]
fn calls_that_start_together_are_a_backlog() {
    // In the second case, the first call fails before the others have started.
    for first_s in [5.0, 1e-4] {
        let times_s = (0..40).map(|index| {
            (EPOCH_S + 1e-3 * f64::from(index), if index == 0 { first_s } else { 5.0 + f64::from(index) })
        });
        let text = traces(times_s, &json!([]));
        let (sandbox, report) = run(&text, "import", &["--out", "batch.toml"]);
        assert!(report.contains("they are a backlog"), "{report}");
        let deadline = "workload.backlog.deadline=10 min";
        let done = sandbox.ceiling(&["run", "batch.toml", "--quiet", "--agents", "1", "--set", deadline]);
        // The durations may include waits, so one agent might be enough.
        assert!(
            done.data().contains("undecided for 1 agent") && done.data().contains("--agents 2"),
            "{done:?}"
        );
        assert!(run(&text, "plan", &[]).1.contains("a backlog without an arrival rate"));
    }
}

#[test]
fn traces_with_their_own_clocks_confirm_no_load() {
    for step_s in [0.0, 0.01] {
        let text = traces((0..40).map(|index| (step_s * f64::from(index), 3.0)), &json!([]));
        let (_, answer) = run(&text, "plan", &[]);
        assert!(answer.starts_with("Unknown") && answer.contains("no arrival rate"), "{answer}");
    }
}

#[test]
fn a_yes_names_its_assumption_about_sampling_unless_that_is_known() {
    let times_s = || (0..400).map(|index| (EPOCH_S + f64::from(index), 20.0 + f64::from(index * 7 % 10)));
    let recorded = json!([{ "key": "ceiling.recorded", "value": { "stringValue": "true" } }]);
    for (attributes, options, is_named) in
        [(json!([]), &[][..], true), (json!([]), &["--sampled", "100%"], false), (recorded, &[], false)]
    {
        let (_, answer) =
            run(&traces(times_s(), &attributes), "plan", &[&["--scale", "0.5"], options].concat());
        assert!(answer.starts_with("Yes"), "{answer}");
        assert_eq!(answer.contains("no trace was dropped by sampling"), is_named, "{answer}");
    }
}

#[test]
fn time_in_another_protocol_of_k6_is_no_pause() {
    let trend = |ms: f64| json!({ "values": { "avg": ms, "med": ms, "p(95)": 1.2 * ms } });
    let counter = json!({ "values": { "count": 1_000, "rate": 8.79 } });
    let cases = [
        ("think_time", "Yes"),
        ("answer_duration", "Unknown"),
        ("ws_session_duration", "Unknown"),
        ("grpc_req_duration", "Unknown"),
        ("http_req_blocked", "Unknown"),
    ];
    for (metric, verdict) in cases {
        let summary = json!({ "metrics": { "http_reqs": counter, "iterations": counter, "vus": { "values": { "max": 80 } },
            "http_req_duration": trend(100.0), "iteration_duration": trend(9_100.0), metric: trend(9_000.0) } });
        let (_, answer) =
            run(&summary.to_string(), "plan", &["--users", "30", "--require", "p95 latency < 1 s"]);
        assert!(answer.starts_with(verdict), "{metric}: {answer}");
    }
}

#[test]
fn a_polling_loop_is_no_request_even_if_no_trace_has_a_root() {
    let span = |trace: u32, id: u32, name: &str, start_s: u32| {
        json!({ "traceId": format!("{trace:016x}"), "id": format!("{id:016x}"), "parentId": "ffff", "name": name,
            "timestamp": 1e6 * (EPOCH_S + f64::from(start_s)), "duration": 500_000 })
    };
    let requests = (1..20).map(|index| span(index, index, "route", 60 * index));
    let polls = (0..60).map(|index| span(100 + index % 2, 100 + index, "read", 40 * (index / 2) + index % 2));
    let (_, report) =
        run(&Value::from_iter(requests.chain(polls)).to_string(), "import", &["--out", "routes.toml"]);
    assert!(report.contains("60 periodic spans") && report.contains("19 requests"), "{report}");
}
