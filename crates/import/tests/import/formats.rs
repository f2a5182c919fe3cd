//! Tests each input format on exports with known durations.

use std::fmt::Write;

use ceiling_import::{Import, Imported, System};

use crate::helpers::{Files, found, imported};

/// Formats the time `ms` milliseconds after noon.
fn date(ms: i64) -> String {
    let (minute, second) = (ms / 60_000, ms % 60_000 / 1_000);
    format!("2026-05-29T12:{minute:02}:{second:02}.{:03}", ms % 1_000)
}

/// Returns the mean duration of the first job, or of a replayed request, in seconds.
fn solve_s(imported: &Imported) -> f64 {
    let (_, seconds) = imported.system.times().next().expect("a step was timed");
    seconds.mean().expect("it has times").mean
}

#[test]
fn github_jobs_are_imported_as_a_queue() {
    let job = |number: u32| {
        let at = |second: u32| format!("2026-06-02T10:{:02}:{:02}Z", second / 60, second % 60);
        let began = 40 * number + 10;
        // Two jobs of a matrix may have the same name, times and runner, but not the same ID.
        format!(
            r#"{{"id":{number},"name":"test","status":"completed","conclusion":"success","created_at":"{}","started_at":"{}","completed_at":"{}","runner_name":"one"}}"#,
            at(40 * number),
            at(began),
            at(began + 20 + number % 2 * 10)
        )
    };
    let jobs: Vec<String> = (0..40).map(job).collect();
    let imported = imported(format!(r#"{{"total_count":40,"jobs":[{}]}}"#, jobs.join(",")));
    assert!((solve_s(&imported) - 25.0).abs() < 0.5, "{}", imported.system.sentence());
    assert!(imported.system.sentence().starts_with("40 jobs, served from a queue by 1 worker"));
    assert!((found(&imported, "workload.arrivals.rate").mean - 0.025).abs() < 1e-3);
}

fn load_test(text: &str) -> System {
    imported(text).system
}

#[test]
fn load_tests_give_user_counts_and_response_times() {
    let mut k6 = String::from("metric_name,timestamp,metric_value,name\n");
    for second in 0..100 {
        writeln!(k6, "vus,{},4,", 1_595_325_560 + second).expect("writing to a string cannot fail");
        for value in [100, 300] {
            writeln!(k6, "http_req_duration,{},{value},x", 1_595_325_560 + second)
                .expect("writing to a string cannot fail");
        }
    }
    // The last row is truncated.
    k6 += "http_req_dur";
    let locust = "Type,Name,Request Count,Failure Count,Average Response Time,Requests/s,50%,95%,100%\n\
                  GET,/a,480,0,200,8.0,190,260,310\n,Aggregated,480,0,200,8.0,190,260,310\n";
    let vllm = r#"{"completed":100,"max_concurrency":8,"request_throughput":4.0,"mean_e2el_ms":1900.0,"median_e2el_ms":1800.0,"p99_e2el_ms":4000.0}"#;
    for (text, users, mean_s) in [(&*k6, 4, 0.2), (locust, 2, 0.2), (vllm, 8, 1.9)] {
        let system = load_test(text);
        let (_, seconds) = system.times().next().expect("requests were timed");
        let mean = seconds.mean().expect("they have times").mean;
        assert!((mean - mean_s).abs() < 1e-3 * mean_s, "{text}: {mean}");
        assert_eq!(system.agent_counts(), [users], "{text}");
    }
}

#[test]
fn codex_and_atif_transcripts_give_turn_and_think_times() {
    // Each minute has one prompt, and a response ten seconds later.
    let codex = |minute: u32| {
        let at = |second: u32| format!("2026-05-21T08:{minute:02}:{second:02}Z");
        format!(
            r#"{{"timestamp":"{}","type":"event_msg","payload":{{"type":"user_message"}}}}
{{"timestamp":"{}","type":"response_item","payload":{{"type":"message","role":"assistant"}}}}
"#,
            at(0),
            at(10)
        )
    };
    let atif = |minute: u32| {
        let at = |second: u32| format!("2026-05-21T08:{minute:02}:{second:02}Z");
        format!(
            r#"{{"source":"user","timestamp":"{}"}},{{"source":"agent","timestamp":"{}","metrics":{{"completion_tokens":9}}}}"#,
            at(0),
            at(10)
        )
    };
    let codex: String = (0..5).map(codex).collect();
    let atif: Vec<String> = (0..5).map(atif).collect();
    let atif = format!(r#"{{"schema_version":"ATIF-v1.4","session_id":"s","steps":[{}]}}"#, atif.join(","));
    for text in [codex, atif] {
        let imported = imported(&text);
        assert!((solve_s(&imported) - 10.0).abs() < 1e-9, "{text}");
        assert!((found(&imported, "workload.arrivals.closed.think").mean - 50.0).abs() < 1e-9, "{text}");
    }
}

/// One log has a single worker that is always busy, and a later log has three.
#[test]
fn recordings_with_different_agent_counts_stay_separate() {
    let log = |name: &'static str, clients: u32| {
        let mut text = String::from("started,ended,worker\n");
        for (turn, client) in (0..60).flat_map(|turn| (0..clients).map(move |client| (turn, client))) {
            let at = 1_780_000_000 + 10_000 * clients + turn * 10 + client;
            writeln!(text, "{at},{},worker {client}", at + 10).expect("writing to a string cannot fail");
        }
        (name, text)
    };
    let logs = [log("one.csv", 1), log("three.csv", 3)];
    let files: Vec<(&str, &[u8])> = logs.iter().map(|(name, text)| (*name, text.as_bytes())).collect();
    let imported = Files::of(&files).imported(Import::default());
    assert_eq!(imported.system.agent_counts(), [1, 3], "{}", imported.system.sentence());
}

/// Three workers that are always busy are logged in one file, or in one file each.
#[test]
fn per_worker_logs_are_merged_into_one_recording() {
    let row = |turn: u32, worker: u32| {
        let at = 1_780_000_000 + turn * 10 + worker;
        format!("{at},{},worker {worker}\n", at + 10)
    };
    let log = |workers: std::ops::Range<u32>| -> String {
        let rows = (0..60).flat_map(|turn| workers.clone().map(move |worker| row(turn, worker)));
        "started,ended,worker\n".chars().chain(rows.collect::<String>().chars()).collect()
    };
    let apart = [("a.csv", log(0..1)), ("b.csv", log(1..2)), ("c.csv", log(2..3))];
    for logs in [&apart[..], &[("all.csv", log(0..3))]] {
        let files: Vec<(&str, &[u8])> = logs.iter().map(|(name, text)| (*name, text.as_bytes())).collect();
        let imported = Files::of(&files).imported(Import::default());
        assert_eq!(imported.system.agent_counts(), [3], "{}", imported.system.sentence());
    }
}

/// Generates four users who each send a new request a few seconds after each response. `span` formats a span from the
/// turn, the user, and the start and end in milliseconds.
fn closed_loop_spans(span: impl Fn(u32, u32, (i64, i64)) -> String) -> String {
    let turns = (0..40_u32).flat_map(|turn| (0..4_u32).map(move |person| (turn, person)));
    let at_ms = |turn: u32, person: u32| {
        i64::from(turn * 12_000 + person * 2_900 + (turn * 7 + person * 3) % 5 * 400)
    };
    turns
        .map(|(turn, person)| span(turn, person, (at_ms(turn, person), at_ms(turn, person) + 6_000)) + "\n")
        .collect()
}

#[test]
fn clients_are_identified_by_session_or_user_id() {
    let mlflow = closed_loop_spans(|turn, person, (from_ms, until_ms)| {
        let at_ns = |ms: i64| (1_780_000_000_000 + ms) * 1_000_000;
        format!(
            r#"{{"info":{{"trace_metadata":{{"mlflow.trace.session":"s{person}"}}}},"data":{{"spans":[{{"trace_id":"{turn}-{person}","span_id":"1","parent_span_id":null,"name":"bot","start_time_unix_nano":{},"end_time_unix_nano":{},"attributes":{{"mlflow.spanType":"\"AGENT\""}}}}]}}}}"#,
            at_ns(from_ms),
            at_ns(until_ms)
        )
    });
    // Five turns in each session.
    let langfuse = closed_loop_spans(|turn, person, (from_ms, until_ms)| {
        format!(
            r#"{{"id":"{turn}-{person}","trace_id":"{turn}-{person}","session_id":"{person}-{}","user_id":"u{person}","parent_observation_id":null,"type":"AGENT","name":"bot","start_time":"{}Z","end_time":"{}Z"}}"#,
            turn / 5,
            date(from_ms),
            date(until_ms)
        )
    });
    for text in [mlflow, langfuse] {
        let imported = imported(text);
        let how = &found(&imported, "workload.arrivals.closed.think").how;
        assert_eq!(how, "time between the requests of one conversation or client");
        assert!(
            imported.system.sentence().contains("4 users send requests"),
            "{}",
            imported.system.sentence()
        );
    }
}
