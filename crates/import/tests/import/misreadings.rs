//! Tests that no fact of a file is dropped, doubled or taken for another.

use std::num::NonZeroU32;

use ceiling_import::{Import, Imported, LeftOut, told};
use serde_json::{Value, json};

use crate::helpers::{Files, assert_part, imported, structure};
use crate::known_system::json_lines;
use crate::samples;

fn span(
    trace: u32,
    id: u32,
    parent: u32,
    name: &str,
    (start_s, end_s): (f64, f64),
    attributes: &Value,
) -> Value {
    let ns = |seconds: f64| 1_790_000_000_000_000_000 + ((100.0 * f64::from(trace) + seconds) * 1e9) as i64;
    json!({ "trace_id": format!("t{trace}"), "span_id": id, "parent_span_id": parent, "name": name,
        "start_time": ns(start_s), "end_time": ns(end_s), "attributes": attributes })
}

fn usage(input: u32) -> Value {
    json!({ "gen_ai.request.model": "m", "gen_ai.usage.input_tokens": input, "gen_ai.usage.output_tokens": 10 })
}

fn of_files(texts: &[&str]) -> Imported {
    let files: Vec<(&str, &[u8])> =
        ["a", "b", "c"].into_iter().zip(texts.iter().map(|text| text.as_bytes())).collect();
    Files::of(&files).imported(Import::default())
}

#[track_caller]
fn assert_says(imported: &Imported, expected: &str) {
    assert!(told(imported).contains(expected), "{}", told(imported));
}

#[test]
fn a_prompt_never_decides_the_format() {
    let call = span(
        1,
        1,
        0,
        "chat m",
        (0.0, 3.0),
        &json!({ "input.value": "the date, time, start, end, and place" }),
    );
    for text in
        [format!("{:#}", json!([call])), format!("Server started\n{call:#}"), format!("[INFO] up\n{call}")]
    {
        assert_eq!(imported(text).record.formats, ["OpenTelemetry spans"]);
    }
    let rows = "trace_id;span_id;name;start_time;end_time;input\nt;a;chat m;1780000000;1780000009;a, start, end, b\n";
    assert_eq!(imported(rows).record.formats, ["OpenTelemetry spans"]);
    let mustard = format!("{{\"input\":\"{}mustard\",{}", " ".repeat(246), &call.to_string()[1..]);
    assert_eq!(imported(mustard).record.used_count(), 1);
}

#[test]
fn an_invalid_value_loses_only_itself() {
    let call = span(1, 1, 0, "chat m", (0.0, 3.0), &usage(900)).to_string();
    for (value, padding) in [(r#""\ud83d""#, 0), ("NaN", 0), ("-Infinity", 1 << 20)] {
        let text = format!("{{\"note\":{value},\"more\":\"{}\",{}", " ".repeat(padding), &call[1..]);
        assert_says(&imported(text), "900 input");
    }
}

#[test]
fn the_tokens_of_an_agent_go_to_its_calls() {
    let agent = span(1, 1, 0, "invoke_agent a", (0.0, 20.0), &usage(4_000));
    let child = |id, name, period, attributes: Value| span(1, id, 1, name, period, &attributes);
    for (children, call_count) in [
        (vec![], 1.0),
        (vec![child(2, "execute_tool t", (5.0, 6.0), json!({}))], 2.0),
        (vec![child(2, "chat m", (0.0, 6.0), usage(4_000))], 1.0),
        (
            vec![
                child(2, "chat m", (0.0, 6.0), usage(1_000)),
                child(3, "chat m", (7.0, 9.0), json!({ "llm.model_name": "m" })),
            ],
            2.0,
        ),
    ] {
        let imported = imported(json_lines(&[children, vec![agent.clone()]].concat()));
        assert_says(&imported, "4000 input");
        assert_part(&imported, "m", "per_request", call_count, 0.0);
    }
}

/// Twenty requests with a tool from 3 s to 4 s, and the model calls that `calls` gives for each.
fn requests_with(calls: impl Fn(u32) -> [Value; 2]) -> String {
    let request = |trace| {
        let agent = span(trace, 1, 0, "invoke_agent a", (0.0, 7.0), &json!({}));
        [agent, span(trace, 2, 1, "execute_tool t", (3.0, 4.0), &json!({}))].into_iter().chain(calls(trace))
    };
    json_lines(&(1..=20).flat_map(request).collect::<Vec<Value>>())
}

#[test]
fn spans_with_two_names_are_one_call_only_if_their_usage_shows_it() {
    for (step, call_count) in [(1, 1.0), (0, 2.0)] {
        let imported = imported(requests_with(|trace| {
            let usage = usage(9 + step * trace);
            [(3, "Model.chat", 0.0), (4, "chat m", 0.001)]
                .map(|(id, name, delay_s)| span(trace, id, 1, name, (delay_s, 3.0 - delay_s), &usage))
        }));
        assert_part(&imported, "m", "per_request", call_count, 0.0);
    }
}

#[test]
fn a_call_without_a_parent_joins_a_request_only_if_it_fills_a_gap() {
    // The last call ends as the request's own begins, which has waited for its slot.
    for (own, period, request_count) in
        [((0.0, 3.0), (4.01, 6.99), 20), ((0.0, 3.0), (4.6, 6.2), 40), ((2.0, 3.0), (1.0, 1.99), 40)]
    {
        let imported = imported(requests_with(|trace| {
            let mut lone = span(trace, 4, 0, "chat m", period, &usage(9));
            lone["trace_id"] = json!(format!("lone{trace}"));
            [span(trace, 3, 1, "chat m", own, &usage(9)), lone]
        }));
        assert_eq!(structure(&imported)["requests"], request_count);
    }
}

#[test]
fn calls_without_usage_leave_a_token_quota_unchecked() {
    let text = requests_with(|trace| {
        let stream = span(trace, 4, 1, "chat m", (4.0, 7.0), &json!({ "gen_ai.request.model": "m" }));
        [span(trace, 3, 1, "chat m", (0.0, 3.0), &usage(9)), stream]
    });
    let files = Files::of(&[("record", text.as_bytes())]);
    for (key, fails) in [("tokens", true), ("requests", false)] {
        let import = Import::default().with_limit(&format!("provider.{key}_per_minute"), NonZeroU32::MAX);
        let imported = files.imported(import.expect("the key is a limit"));
        assert_eq!(
            imported.scenario.text.contains("fails = \"complete\""),
            fails,
            "{}",
            imported.scenario.text
        );
    }
}

#[test]
fn the_vercel_sdk_5_omits_the_cache_only_for_anthropic() {
    for (provider, expected) in [("anthropic.messages", "5000 input"), ("openai.chat", "3000 input")] {
        let attributes = json!({ "ai.operationId": "ai.generateText.doGenerate", "ai.model.provider": provider,
            "ai.usage": { "inputTokens": 3_000, "cachedInputTokens": 2_000, "outputTokens": 100, "totalTokens": 3_100 } });
        assert_says(&imported(span(1, 1, 0, "call", (0.0, 3.0), &attributes).to_string()), expected);
    }
}

#[test]
fn health_checks_are_no_requests_although_they_have_the_same_name() {
    let root =
        |trace, end_s, path: &str| span(trace, 1, 0, "HTTP", (0.0, end_s), &json!({ "url.path": path }));
    let call = span(1, 2, 1, "chat m", (0.0, 9.0), &usage(9));
    let cached = root(5, 0.002, "/ask");
    let spans = [
        root(1, 10.0, "/ask"),
        call,
        root(2, 1.0, "/healthz"),
        root(3, 0.002, ""),
        root(4, 0.002, "/"),
        cached,
    ];
    let imported = imported(json_lines(&spans));
    assert_eq!(structure(&imported)["requests"], 2);
    assert_says(&imported, "3 requests without a model call or tool are skipped as health checks");
}

#[test]
fn a_consumer_joins_the_trace_that_it_links_to() {
    let mut consumer = span(2, 1, 0, "run/answer", (-99.0, -92.0), &json!({}));
    consumer["links"] = json!([{ "context": { "trace_id": "t1", "span_id": 1 } }]);
    let spans = [
        span(1, 1, 0, "invoke_agent a", (0.0, 10.0), &json!({})),
        consumer,
        span(2, 2, 1, "chat m", (-98.0, -93.0), &usage(9)),
    ];
    assert_eq!(structure(&imported(json_lines(&spans)))["requests"], 1);
}

#[test]
fn the_rows_of_a_langsmith_run_are_joined_in_any_order_and_across_files() {
    let (post, patch) = samples::LANGSMITH.split_once('\n').expect("there are two rows");
    for texts in [&[samples::LANGSMITH][..], &[post, patch], &[patch, post]] {
        assert_says(&of_files(texts), "800 input");
    }
}

#[test]
fn an_inline_subagent_counts_once_with_or_without_its_own_transcript() {
    let own = r#"{"type":"user","sessionId":"s","isSidechain":true,"agentId":"g","timestamp":1790000004}
{"type":"assistant","sessionId":"s","isSidechain":true,"agentId":"g","timestamp":1790000009,"message":{"id":"n","usage":{"input_tokens":700}}}"#;
    assert_says(&imported(samples::CLAUDE_INLINE), "800 input");
    assert_says(&of_files(&[samples::CLAUDE_INLINE, own]), "800 input");
    let lead: Vec<&str> = samples::CLAUDE_INLINE.lines().filter(|line| !line.contains("progress")).collect();
    assert_says(&imported(lead.join("\n")), "1 of 1 subagents have no transcript");
}

#[test]
fn subagents_without_names_are_distinguished_by_the_chains_of_their_lines() {
    let line = |kind: &str, id: &str, parent: &str, at_s: u32| json!({ "type": kind, "sessionId": "s", "isSidechain": true, "uuid": id, "parentUuid": parent, "timestamp": at_s });
    let lines = [
        line("user", "a", "", 10),
        line("user", "b", "", 11),
        line("assistant", "c", "a", 30),
        line("assistant", "d", "b", 31),
    ];
    assert_eq!(structure(&imported(json_lines(&lines)))["requests"], 2);
}

#[test]
fn a_subagent_after_a_long_pause_starts_a_request() {
    let call = json!({ "t": 0, "in": 64, "out": 9, "api_time": 5 });
    let subagent = json!({ "t": 50_005, "type": "subagent", "duration_ms": 5_000, "requests": [call] });
    let session = json!({ "id": "s", "requests": [call, subagent] }).to_string();
    let structure = structure(&of_files(&[&session, &session]));
    assert_eq!((&structure["requests"], &structure["latency_s"]), (&json!(2), &json!(5.0)));
}

#[test]
fn jobs_that_two_files_have_count_once() {
    let log = |jobs: std::ops::Range<u32>| {
        jobs.fold("started,ended\n".to_owned(), |text, job| {
            text + &format!("{},{}\n", 1_790_000_000 + job / 2 * 10, 1_790_000_007 + job / 2 * 10)
        })
    };
    assert_eq!(of_files(&[&log(0..40)]).record.used_count(), 40);
    let record = of_files(&[&log(0..40), &log(20..60), &log(0..40)]).record;
    assert_eq!((record.used_count(), record.left_out[&LeftOut::Twice]), (60, 60));
}

#[test]
fn a_rejected_row_is_used_although_it_has_no_times() {
    for text in samples::REJECTIONS {
        let record = imported(text).record;
        assert_eq!(record.used_count(), 3, "{text}: {}", record.counts());
    }
}

#[test]
fn the_rows_of_locust_show_which_requests_have_failed() {
    let rows = "Type,Name,Request Count,Failure Count,Average Response Time,Requests/s,50%,75%,100%\n\
                POST,/ask,12,0,88000,0.04,88000,88000,88000\nPOST,/missing,12,12,3,0.04,3,3,3\n\
                POST,/ping,20,0,0,0.07,70,70,70\n,Aggregated,44,12,24001,0.15,70,88000,88000\n";
    assert!((imported(rows).record.loads[0].mean_s - 33.0).abs() < 0.1);
}

#[test]
fn a_history_that_ends_early_belongs_to_the_same_test() {
    let header = "Timestamp,User Count,Name,Total Request Count,Total Average Response Time\n".to_owned();
    let history = (0..=52).fold(header, |text, at_s| {
        text + &format!("{},5,Aggregated,{},50\n", 1_790_000_000 + at_s, 30 * at_s)
    });
    let totals = "Name,Request Count,Average Response Time,Requests/s\nAggregated,1800,47,30\n";
    let loads = of_files(&[totals, &history, totals]).record.loads;
    assert_eq!(loads.iter().map(|load| load.count).collect::<Vec<u64>>(), [1_800]);
}

fn vllm_test(settings: &str, mean_ms: f64, rate_hz: f64) -> String {
    format!("{{{settings},\"completed\":400,\"request_throughput\":{rate_hz},\"mean_e2el_ms\":{mean_ms}}}\n")
}

#[test]
fn tests_of_unlike_servers_are_not_pooled() {
    let tests = |one: &str, other: &str| {
        vllm_test(&format!("{one}\"max_concurrency\":4"), 1_000.0, 4.0)
            + &vllm_test(&format!("{other}\"max_concurrency\":4"), 2_000.0, 2.0)
    };
    let unlabeled = imported(tests("", ""));
    assert_says(&unlabeled, "tests at the same load differ by 100 %");
    assert_eq!(unlabeled.record.loads.len(), 1);
    let files = Files::of(&[("tests", tests(r#""model_id":"a","#, r#""model_id":"b","#).as_bytes())]);
    let error = Import::default().run(&files.paths, &[], "times.csv").expect_err("the tests are rejected");
    assert!(error.to_string().contains("differ in `model_id`"), "{error}");
}

#[test]
fn a_burst_is_no_point_of_a_sweep_of_rates() {
    let tests = vllm_test(r#""request_rate":2"#, 1_000.0, 2.0)
        + &vllm_test(r#""request_rate":Infinity"#, 9_000.0, 22.0);
    assert_says(&imported(tests), "in one burst is skipped");
}

#[test]
fn idle_users_have_think_time() {
    assert_says(&imported(vllm_test(r#""max_concurrency":10"#, 2_000.0, 1.0)), "read as think time");
}
