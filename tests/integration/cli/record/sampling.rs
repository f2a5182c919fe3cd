//! Tests that a sampled recording does not pass as complete.

use serde_json::{Value, json};

use super::client::{Recorder, export};
use super::forwarding::{WAITING, finish};
use crate::cli::Sandbox;

const ASSUMPTION: &str = "about = \"sampling\"";
const NO_RATE: &str = "do not say at which rate";

/// Records `spans` as the file `name`, from an application with `sampler` and its `ratio`.
fn record(sandbox: &Sandbox, name: &str, (sampler, ratio): (&str, &str), spans: &Value) {
    let mut command = sandbox.command(&[&["record", "--out", name], &WAITING[1..]].concat());
    command.envs([("OTEL_TRACES_SAMPLER", sampler), ("OTEL_TRACES_SAMPLER_ARG", ratio)]);
    let recorder = Recorder::of(command);
    recorder.send(spans);
    finish(recorder);
}

/// The report of an import, and its scenario.
fn imported(sandbox: &Sandbox, arguments: &[&str]) -> String {
    let output = sandbox.ceiling(&[&["import", "--force", "--out", "mine.toml"], arguments].concat());
    output.data().to_owned()
        + &std::fs::read_to_string(sandbox.path("mine.toml")).expect("the scenario exists")
}

fn scenario_of(sampler: (&str, &str), spans: &Value, options: &[&str]) -> String {
    let sandbox = Sandbox::with("");
    record(&sandbox, "a.jsonl", sampler, spans);
    imported(&sandbox, &[&["a.jsonl"], options].concat())
}

/// 100 requests, each of whose spans is changed.
fn changed(change: impl Fn(u128, &mut Value)) -> Value {
    let mut export = export(0..100);
    let spans = export["resourceSpans"][0]["scopeSpans"][0]["spans"].as_array_mut().expect("a list");
    (0..).zip(spans).for_each(|(index, span)| change(index / 2 + 1, span));
    export
}

#[test]
fn a_recording_is_complete_only_if_its_command_has_no_sampler() {
    let spans = export(0..100);
    let complete = scenario_of(("", ""), &spans, &[]);
    assert!(!complete.contains(ASSUMPTION) && !complete.contains(NO_RATE), "{complete}");
    assert!(scenario_of(("traceidratio", "10%"), &spans, &[]).contains(ASSUMPTION));
    assert!(scenario_of(("xray", ""), &spans, &[]).contains(NO_RATE));
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    recorder.send(&spans);
    recorder.stop();
    assert!(imported(&sandbox, &["traces.jsonl.gz"]).contains(ASSUMPTION));
}

#[test]
fn the_ratio_of_a_sampler_is_applied_once() {
    let with_state = changed(|_, span| span["traceState"] = json!("ot=th:c"));
    for (spans, options) in
        [(&export(0..100), &[][..]), (&export(0..100), &["--sampled", "25%"]), (&with_state, &[])]
    {
        let scenario = scenario_of(("parentbased_traceidratio", "0.25"), spans, options);
        assert!(scenario.contains("are 25 % of all") && !scenario.contains(NO_RATE), "{scenario}");
    }
}

#[test]
fn each_recording_keeps_its_own_ratio() {
    let sandbox = Sandbox::with("");
    record(&sandbox, "long.jsonl", ("", ""), &export(0..1000));
    record(&sandbox, "half.jsonl", ("traceidratio", "0.5"), &export(9000..9050));
    record(&sandbox, "other.jsonl", ("xray", ""), &export(20_000..20_050));
    let scenario = imported(&sandbox, &["long.jsonl", "half.jsonl"]);
    assert!(scenario.contains("are 50 % of all"), "{scenario}");
    assert!(imported(&sandbox, &["half.jsonl", "other.jsonl"]).contains(NO_RATE));
}

#[test]
fn a_sampler_in_the_code_shows_in_the_trace_ids() {
    let id = |number: u128| (number * 0x9e37_79b9_7f4a_7c15) % (1 << 61);
    let mut spans = changed(|number, span| span["traceId"] = json!(format!("{:032x}", id(number))));
    assert!(scenario_of(("", ""), &spans, &[]).contains(NO_RATE));
    // Version 0.6.0 has marked such traces as complete.
    let mark = json!({ "key": "ceiling.recorded", "value": { "stringValue": "true" } });
    spans["resourceSpans"][0]["resource"] = json!({ "attributes": [mark] });
    let sandbox = Sandbox::with("");
    sandbox.write("old.jsonl", spans.to_string());
    assert!(imported(&sandbox, &["old.jsonl"]).contains(NO_RATE));
}

#[test]
fn a_ratio_that_the_trace_ids_contradict_is_unknown_until_the_user_states_it() {
    // The IDs of a sampler that keeps a quarter.
    let id = |number: u128| (number * 0x9e37_79b9_7f4a_7c15) % (1 << 62);
    let spans = changed(|number, span| span["traceId"] = json!(format!("{:032x}", id(number))));
    assert!(!scenario_of(("traceidratio", "0.25"), &spans, &[]).contains(NO_RATE));
    for claim in ["0.5", "0.1"] {
        let sandbox = Sandbox::with("");
        let mut command = sandbox.command(&[&["record", "--out", "a.jsonl"], &WAITING[1..]].concat());
        command.envs([("OTEL_TRACES_SAMPLER", "traceidratio"), ("OTEL_TRACES_SAMPLER_ARG", claim)]);
        let recorder = Recorder::of(command);
        // The first export is too short to contradict anything, so it has the claimed ratio.
        let mut first = export(100..101);
        for span in first["resourceSpans"][0]["scopeSpans"][0]["spans"].as_array_mut().expect("a list") {
            span["traceId"] = json!(format!("{:032x}", id(101)));
        }
        recorder.send(&first);
        recorder.send(&spans);
        finish(recorder);
        assert!(imported(&sandbox, &["a.jsonl"]).contains(NO_RATE), "{claim}");
        let scenario = imported(&sandbox, &["a.jsonl", "--sampled", "25%"]);
        assert!(scenario.contains("are 25 % of all") && !scenario.contains(NO_RATE), "{scenario}");
    }
}

#[test]
fn a_caller_that_is_not_recorded_overrules_the_sampler() {
    let spans = changed(|_, span| {
        if span["parentSpanId"].is_null() {
            span["parentSpanId"] = json!("ffffffffffffffff");
        }
    });
    assert!(scenario_of(("", ""), &spans, &[]).contains(ASSUMPTION));
    let sampler = ("parentbased_traceidratio", "0.25");
    assert!(scenario_of(sampler, &spans, &[]).contains(NO_RATE));
    assert!(scenario_of(sampler, &spans, &["--sampled", "50%"]).contains("are 50 % of all"));
}
