//! Tests that `ceiling record` drops all text that may be private, and nothing that the import needs.

use std::collections::BTreeMap;

use ceiling_testing::{first_or_all, two_forms};
use serde_json::{Value, json};

use super::client::{Recorder, of_spans, span, text_of};
use crate::cli::{Sandbox, repo_path};

const CANARY: &str = "CANARY";

/// OTLP attributes with the keys and values of a JSON object.
fn attributes(object: &Value) -> Value {
    let pairs = object.as_object().into_iter().flatten();
    pairs.map(|(key, value)| json!({ "key": key, "value": typed(value) })).collect()
}

fn typed(value: &Value) -> Value {
    match value {
        Value::Bool(_) => json!({ "boolValue": value }),
        Value::Number(number) if number.is_i64() => json!({ "intValue": value }),
        Value::Number(_) => json!({ "doubleValue": value }),
        Value::Array(items) => {
            json!({ "arrayValue": { "values": items.iter().map(typed).collect::<Value>() } })
        }
        Value::Object(_) => json!({ "kvlistValue": { "values": attributes(value) } }),
        _ => json!({ "stringValue": value }),
    }
}

/// 120 requests with private text in every place that can have it. Each of 30 questions is asked four times, and every
/// tenth request is rate-limited.
fn private_export() -> Value {
    let text = attributes(&json!({
        "note": CANARY, "list": [CANARY], "map": { "inner": { "a": CANARY } }, "about CANARY": 1,
        "process.command_args": ["app.py", CANARY], "exception.stacktrace": CANARY,
        "host.name": "CANARY@a.example",
    }));
    let spans = (0..120_u64).flat_map(|index| {
        let question = format!("{CANARY} {:x} {:o}", (index % 30 + 7).pow(11), (index % 30 + 3).pow(9));
        let root = json!({ "input.value": question, "output.value": CANARY, "user.id": format!("user-{}", index % 8) });
        let call = json!({
            "gen_ai.request.model": "openai/small", "gen_ai.usage.input_tokens": 100 + index, "gen_ai.request.is_streaming": true,
"tool.parameters": json!({ "user_id": CANARY }).to_string(), "tool.arguments.CANARY": 41,
            "gen_ai.input.messages": json!([{ "role": "user", "content": CANARY }]).to_string(),
            "metadata": json!({ "langgraph_node": "writer", "patient": CANARY }).to_string(),
        });
        let task = json!({ "gen_ai.agent.name": "请总结张三的病历并告诉我CANARY" });
        let mut spans = [
            span(index, 1, "invoke_agent writer", &attributes(&root)),
            span(index, 2, "chat about CANARY", &attributes(&call)),
            span(index, 3, "execute_tool search CANARY", &text),
            span(index, 4, "invoke_agent sk-CANARY", &json!([{ "key": "raw", "value": { "bytesValue": "Q0FOQVJZ" } }])),
            span(index, 5, "Summarize the file of CANARY in five short lines", &attributes(&task)),
        ];
        spans[2]["traceState"] = json!("vendor=CANARY");
        spans[2]["events"] = json!([{ "name": "asked CANARY", "attributes": text }]);
        spans[2]["links"] = json!([{ "traceState": CANARY, "attributes": text }]);
        if index % 10 == 0 {
            spans[0]["status"] = json!({ "code": 2, "message": CANARY });
            spans[1]["status"] = json!({ "code": 2, "message": "Error code: 429 for CANARY" });
        }
        spans
    });
    let mut export = of_spans(&spans.collect());
    export["resourceSpans"][0]["resource"] = json!({ "attributes": text });
    export["resourceSpans"][0]["scopeSpans"][0]["scope"] = json!({ "name": "library", "attributes": text });
    export
}

/// Records `export`. Returns the text of the recording, and the report and files of its import.
fn record_and_import(export: &Value, options: &[&str]) -> (String, BTreeMap<String, String>) {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[&["--out", "traces.jsonl"], options].concat());
    recorder.send(export);
    recorder.stop();
    let output = sandbox.ceiling(&["import", "traces.jsonl", "--out", "mine.toml"]);
    let files = ["mine.toml", "mine.csv"].map(|name| (name.to_owned(), text_of(&sandbox.path(name))));
    let report = ("report".to_owned(), format!("{}{}", output.data(), output.stderr));
    (text_of(&sandbox.path("traces.jsonl")), files.into_iter().chain([report]).collect())
}

#[test]
fn no_private_text_is_written_and_the_import_is_the_same() {
    let export = private_export();
    let (whole, of_whole) = record_and_import(&export, &["--keep-text"]);
    let (signed, of_signed) = record_and_import(&export, &["--signatures"]);
    let (bare, of_bare) = record_and_import(&export, &[]);
    assert_eq!(
        whole.matches(CANARY).count(),
        export.to_string().replace("sk-CANARY", "").matches(CANARY).count()
    );
    for text in [&signed, &bare] {
        assert_eq!(
            text.find(CANARY).map(|at| &text[text.floor_char_boundary(at.saturating_sub(80))..at]),
            None
        );
        assert!(
            !text.contains("Q0FOQVJZ") && text.contains("is_streaming") && text.contains("langgraph_node")
        );
    }
    assert!(signed.contains("signature") && !bare.contains("signature"));
    assert_eq!(of_signed, of_whole);
    assert_eq!(of_bare["mine.csv"], of_whole["mine.csv"]);
    assert!(of_bare["report"].contains("rate-limited"), "{}", of_bare["report"]);
    assert!(of_signed["mine.toml"].contains("repetition") && !of_bare["mine.toml"].contains("repetition"));
}

#[test]
fn no_field_retains_a_credential() {
    let key = ["h", "f_FakeExampleTokenNotReal"].concat();
    let url = ["postgres://app:", "Fake@db/main"].concat();
    let values = attributes(&json!({
        "service.name": key, "gen_ai.tool.name": url, "session.id": "Bearer Fake", "db.password": "Fake",
        format!("gen_ai.request.{key}"): 1, "metadata": json!({ "user_id": key }).to_string(),
    }));
    let mut one = span(0, 1, &format!("login {key}"), &values);
    one["events"] = json!([{ "name": url, "attributes": values }]);
    one["links"] = json!([{ "traceState": format!("a={key}"), "attributes": values }]);
    one["status"] = json!({ "code": 2, "message": url });
    let mut export = of_spans(&json!([one]));
    export["resourceSpans"][0]["resource"] = json!({ "attributes": values });
    export["resourceSpans"][0]["scopeSpans"][0]["scope"] = json!({ "name": key, "version": url });
    for options in [&[][..], &["--keep-text"]] {
        let sandbox = Sandbox::with("");
        Recorder::start(&sandbox, options).send(&export);
        let text = text_of(&sandbox.path("traces.jsonl.gz"));
        assert!(text.contains("login") && !text.contains("Fake"), "{text}");
    }
}

/// Converts the first spans of a file from Python's `ConsoleSpanExporter` to an export.
fn exported(name: &str) -> Value {
    let text = text_of(&repo_path(&format!("tests/data/recordings/{name}.jsonl.gz")));
    let resources = text.lines().take(600).map(|line| {
        let span: Value = serde_json::from_str(line).expect("a line is a span");
        let id = |id: &Value| id.as_str().map(|id| id.trim_start_matches("0x").to_owned());
        let event = |event: &Value| json!({ "name": event["name"], "attributes": attributes(&event["attributes"]) });
        let converted = json!({
            "traceId": id(&span["context"]["trace_id"]), "spanId": id(&span["context"]["span_id"]),
            "parentSpanId": id(&span["parent_id"]), "name": span["name"], "attributes": attributes(&span["attributes"]),
            "startTimeUnixNano": time_of_day_ns(&span["start_time"]), "endTimeUnixNano": time_of_day_ns(&span["end_time"]),
            "status": { "code": 2 * u8::from(span["status"]["status_code"] == "ERROR"), "message": span["status"]["description"] },
            "events": span["events"].as_array().into_iter().flatten().map(event).collect::<Value>(),
        });
        json!({ "resource": { "attributes": attributes(&span["resource"]["attributes"]) }, "scopeSpans": [{ "spans": [converted] }] })
    });
    json!({ "resourceSpans": resources.collect::<Value>() })
}

fn time_of_day_ns(timestamp: &Value) -> u64 {
    let time = timestamp.as_str().and_then(|text| text.split(['T', 'Z']).nth(1)).expect("a timestamp");
    let seconds = time.split(':').fold(0.0, |sum, part| 60.0 * sum + part.parse::<f64>().expect("a number"));
    1_700_000_000_000_000_000 + (seconds * 1e9) as u64
}

#[test]
fn recordings_of_real_frameworks_import_the_same_without_their_text() {
    two_forms!();
    let names = [
        "agents_sdk_429",
        "autogen_semaphore8",
        "langgraph_openinference_6users",
        "langgraph_openllmetry_6users",
        "pydantic_ai_limit6",
    ];
    for name in first_or_all(names) {
        let export = exported(name);
        let (signed, whole) =
            (record_and_import(&export, &["--signatures"]), record_and_import(&export, &["--keep-text"]));
        assert_eq!(signed.1, whole.1, "{name}");
        ceiling_testing::record(&signed.1["mine.csv"]);
    }
}
