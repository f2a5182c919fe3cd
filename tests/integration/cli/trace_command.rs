//! Tests `ceiling trace`: the timeline of one task, and the Perfetto and OpenTelemetry exports.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use insta::assert_snapshot;
use serde_json::Value;

use super::{GOOD, Sandbox};

const TRACE_COMMAND: [&str; 4] = ["trace", "scenario.toml", "--agents", "20"];

#[test]
fn a_task_is_traced_from_arrival_to_completion() {
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.ceiling(&[&TRACE_COMMAND[..], &["--task", "3/5"]].concat());
    assert_snapshot!(output.data(), @"
    task 5 of client 3 arrived at 50.358 s, took 5.14 s

        start  duration  component        station  job          waiting for
    0.00000 s    250 µs  network          inbox 3  instruction
    0.00025 s   50.0 µs  station service  inbox 3  instruction
    0.00030 s    5.02 s  execution        agent 3  step
    5.02013 s   50.0 µs  station service  inbox 3  send result
    5.02018 s    250 µs  network          hub      result
    5.02043 s    115 ms  station service  hub      result
                 5.14 s  total
    ");
}

#[test]
fn invalid_trace_arguments_are_rejected() {
    let sandbox = Sandbox::with(GOOD);
    let error = |arguments: &[&str]| sandbox.ceiling(&[&TRACE_COMMAND[..], arguments].concat()).failure();
    assert_snapshot!(error(&["--task", "3/4000"]), @"
    exit code: 65
    error: task 4000 of client 3 does not exist or did not complete in this run
      = help: clients, tasks and arrivals are numbered from 0; omit `--task` to trace the slowest task
    ");
    let first_line = |arguments: &[&str]| error(arguments).lines().nth(1).unwrap_or_default().to_owned();
    assert_snapshot!(first_line(&["--task", "three"]), @"error: invalid value 'three' for '--task <TASK>': `three` is not a whole number, 0 or more");
    assert_snapshot!(first_line(&["--topology", "hbu"]), @"error: the scenario has no topology `hbu`");
    assert_snapshot!(first_line(&["--agents", "30"]), @"error: `trace` takes a single agent count");
}

/// Returns the numeric field `key` of a trace event.
fn number(event: &Value, key: &str) -> f64 {
    event[key].as_f64().unwrap_or_else(|| panic!("{event} has no numeric {key}"))
}

#[test]
fn perfetto_slices_do_not_overlap_and_flow_events_lie_within_slices() {
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.ceiling(
        &[&TRACE_COMMAND[..], &["--perfetto", "run.json", "--from", "20 s", "--until", "40 s"]].concat(),
    );
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let text = fs::read_to_string(sandbox.path("run.json")).expect("the file exists");
    let document: Value = serde_json::from_str(&text).expect("valid JSON");
    let events = document["traceEvents"].as_array().expect("the trace has events");
    let with_phase = |phase: &str| events.iter().filter(|event| event["ph"] == phase).collect::<Vec<_>>();
    let mut tracks: BTreeMap<(u64, u64), Vec<(f64, f64)>> = BTreeMap::new();
    for slice in with_phase("X") {
        let track = (number(slice, "pid") as u64, number(slice, "tid") as u64);
        let start = number(slice, "ts");
        tracks.entry(track).or_default().push((start, start + number(slice, "dur")));
    }
    for slices in tracks.values_mut() {
        slices.sort_by(|one, other| one.0.total_cmp(&other.0));
        assert!(slices.windows(2).all(|pair| pair[0].1 <= pair[1].0 + 1e-3));
    }
    let (flow_starts, flow_ends) = (with_phase("s"), with_phase("f"));
    assert!(!flow_starts.is_empty() && flow_starts.len() == flow_ends.len() && !with_phase("C").is_empty());
    for flow in flow_starts.iter().chain(&flow_ends) {
        let track = (number(flow, "pid") as u64, number(flow, "tid") as u64);
        let at = number(flow, "ts");
        assert!(tracks[&track].iter().any(|(from, until)| (*from..=*until).contains(&at)), "{flow}");
    }
}

#[test]
fn each_span_lies_within_the_root_span_of_its_trace() {
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.ceiling(
        &[&TRACE_COMMAND[..], &["--spans", "spans.jsonl", "--from", "20 s", "--until", "50 s"]].concat(),
    );
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let text = fs::read_to_string(sandbox.path("spans.jsonl")).expect("the file exists");
    let mut traces = BTreeSet::new();
    for line in text.lines() {
        let line: Value = serde_json::from_str(line).expect("each line is JSON");
        let resources = line["resourceSpans"].as_array().expect("the line has resource spans");
        let spans = resources
            .iter()
            .flat_map(|one| one["scopeSpans"][0]["spans"].as_array().expect("an array of spans"));
        let time = |span: &Value, key: &str| {
            span[key].as_str().and_then(|ns| ns.parse::<u64>().ok()).expect("a timestamp in nanoseconds")
        };
        let spans: Vec<&Value> = spans.collect();
        let root = spans.iter().find(|span| span["parentSpanId"].is_null()).expect("a trace has a root");
        let (from, until) = (time(root, "startTimeUnixNano"), time(root, "endTimeUnixNano"));
        for span in &spans {
            assert_eq!(span["traceId"], root["traceId"]);
            assert!(
                time(span, "startTimeUnixNano") >= from && time(span, "endTimeUnixNano") <= until,
                "{span}"
            );
        }
        assert!(spans.iter().any(|span| span["name"] == "chat"), "each trace has a model call");
        assert!(traces.insert(root["traceId"].to_string()), "trace IDs must be unique");
    }
    assert!(traces.len() > 10, "{}", traces.len());
}
