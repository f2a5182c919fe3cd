//! Tests that `ceiling record` drops all text that may be private, and nothing that the import needs.

use std::collections::{BTreeMap, BTreeSet};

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

/// The rows of an import's table, without the numbers of requests and sessions, whose order follows their hashes.
fn rows(import: &BTreeMap<String, String>) -> Vec<&str> {
    let mut rows: Vec<&str> =
        import["mine.csv"].lines().filter_map(|row| row.splitn(3, ',').last()).collect();
    rows.sort_unstable();
    rows
}

fn assert_same_import(one: &BTreeMap<String, String>, other: &BTreeMap<String, String>) {
    assert_eq!(rows(one), rows(other));
    assert_eq!(one["mine.toml"], other["mine.toml"]);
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
    assert_same_import(&of_signed, &of_whole);
    assert_eq!(rows(&of_bare), rows(&of_whole));
    assert!(of_bare["report"].contains("rate-limited"), "{}", of_bare["report"]);
    assert!(of_signed["mine.toml"].contains("repetition") && !of_bare["mine.toml"].contains("repetition"));
}

/// A request of `user`, with an agent, a model and a tool of the application, and a step with the name `step`.
fn request_of(user: &str, index: u64, step: &str) -> [Value; 4] {
    let call = json!({ "gen_ai.request.model": "house", "gen_ai.usage.input_tokens": 100 });
    [
        span(index, 1, "invoke_agent clerk", &attributes(&json!({ "user.id": user }))),
        span(index, 2, "chat house", &attributes(&call)),
        span(index, 3, "execute_tool lookup", &json!([])),
        span(index, 4, step, &json!([])),
    ]
}

/// The distinct names in the table of the import of `files`, each after its kind.
fn imported_names(sandbox: &Sandbox, files: &[&str]) -> Vec<String> {
    sandbox.ceiling(&[&["import", "--force", "--out", "mine.toml"], files].concat()).data();
    let table = text_of(&sandbox.path("mine.csv"));
    let mut lines =
        table.lines().filter(|line| !line.starts_with('#')).map(|line| line.split(',').collect::<Vec<_>>());
    let header = lines.next().expect("a header");
    let [kind, name] =
        ["kind", "name"].map(|own| header.iter().position(|column| *column == own).expect(own));
    let names: BTreeSet<String> = lines.map(|row| format!("{}: {}", row[kind], row[name])).collect();
    names.into_iter().filter(|name| name.starts_with("model") || name.starts_with("tool")).collect()
}

#[test]
fn a_detail_that_one_user_repeats_stays_hidden() {
    let steps = [
        "greet quill",
        "GET /users/quill@a.example/orders",
        "open /home/quill/x",
        "quill",
        "invoke_agent quill",
    ];
    let request = |index: u64| match index % 2 {
        0 => request_of("4815162342", index, steps[index as usize / 2 % steps.len()]),
        _ => request_of(&format!("u{index}"), index, "notify 4815162342"),
    };
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    // The roots, which alone state the user, arrive last. Each export arrives twice.
    for part in [1..4, 1..4, 0..1, 0..1] {
        recorder.send(&of_spans(&(0..100).flat_map(|index| request(index)[part.clone()].to_vec()).collect()));
    }
    let text = text_of(&sandbox.path("traces.jsonl.gz"));
    assert!(!text.contains("quill") && !text.contains("4815162342"), "{text}");
    assert_eq!(imported_names(&sandbox, &["traces.jsonl.gz"]), ["model: house", "tool: lookup"]);
}

#[test]
fn a_developer_who_tests_alone_can_name_models_tools_and_tables_but_no_text() {
    let sandbox = Sandbox::with("");
    let step = |index: u64| if index.is_multiple_of(2) { "SELECT documents" } else { "greet quill" };
    let spans = (0..40).flat_map(|index| request_of("ann", index, step(index)));
    Recorder::start(&sandbox, &["--out", "a.jsonl"]).send(&of_spans(&spans.collect()));
    assert!(!text_of(&sandbox.path("a.jsonl")).contains("quill"));
    assert_eq!(imported_names(&sandbox, &["a.jsonl"]), ["model: house", "tool: lookup"]);
    let import =
        |pool| sandbox.ceiling(&["import", "a.jsonl", "--force", "--out", "mine.toml", "--pool", pool]);
    import("SELECT documents=8").data();
    assert!(text_of(&sandbox.path("mine.toml")).contains("SELECT documents"));
    let error = import("greet quill=8").stderr;
    assert!(error.contains("--keep-text"), "{error}");
}

#[test]
fn a_name_is_one_name_before_and_after_it_is_readable_also_after_a_kill() {
    let sandbox = Sandbox::with("");
    let mut recorder = Recorder::start(&sandbox, &[]);
    for index in 0..8 {
        let export = of_spans(&json!(request_of(&format!("u{index}"), index, "check")));
        recorder.send(&export);
        recorder.send(&export);
        assert_eq!(text_of(&sandbox.path("traces.jsonl.gz")).contains("lookup"), index >= 4, "{index}");
    }
    recorder.process.kill().expect("the recorder runs");
    recorder.wait();
    assert_eq!(imported_names(&sandbox, &["traces.jsonl.gz"]), ["model: house", "tool: lookup"]);
}

#[test]
fn a_hidden_name_is_one_name_in_several_files_but_a_user_has_a_hash_for_each() {
    let sandbox = Sandbox::with("");
    let export = |first: u64| {
        of_spans(&(first..first + 2).flat_map(|index| request_of("ann", index, "check")).collect())
    };
    let user_hashes = [("a.jsonl", 0), ("b.jsonl", 2)].map(|(name, first)| {
        Recorder::start(&sandbox, &["--out", name]).send(&export(first));
        let line: Value = serde_json::from_str(&text_of(&sandbox.path(name))).expect("a line is JSON");
        line["resourceSpans"][0]["scopeSpans"][0]["spans"][0]["attributes"][0]["value"].clone()
    });
    assert_ne!(user_hashes[0], user_hashes[1]);
    assert_eq!(imported_names(&sandbox, &["a.jsonl", "b.jsonl"]), ["model: model 1", "tool: tool 1"]);
    sandbox.write("raw.jsonl", export(4).to_string());
    assert_eq!(imported_names(&sandbox, &["a.jsonl", "raw.jsonl"]), ["model: house", "tool: lookup"]);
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
        assert!(text.contains("spanId") && !text.contains("Fake"), "{text}");
    }
}

/// Converts the first spans of a file from Python's `ConsoleSpanExporter` to an export.
/// Each name occurs in enough of their traces to become readable.
fn exported(name: &str) -> Value {
    let text = text_of(&repo_path(&format!("tests/data/recordings/{name}.jsonl.gz")));
    let resources = text.lines().take(900).map(|line| {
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
        assert_same_import(&signed.1, &whole.1);
        ceiling_testing::record(&whole.1["mine.csv"]);
    }
}
