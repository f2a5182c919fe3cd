//! Tests that load tests give a server's response time, its limit and the pacing of its clients.

use std::fmt::Write;
use std::path::{Path, PathBuf};

use ceiling_import::{Import, Imported, told, told_to_programs};
use serde_json::json;

use crate::generator::Rng;
use crate::helpers::{Files, assert_lacks, assert_near, found, imported};

const TIME: &str = "workload.task.solve";
const THINK: &str = "workload.arrivals.closed.think";
const RATE: &str = "workload.arrivals.rate";
const SLOTS: &str = "provider.concurrency";
const START_MS: u64 = 1_767_261_600_000;

fn path(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data").join(name)
}

/// Imports files of `tests/data`. Those of k6 1.2.3 are runs against a server with 4 slots of 200 ms.
fn saved(names: &[&str]) -> Imported {
    let paths: Vec<PathBuf> = names.iter().map(|name| path(name)).collect();
    Import::default().run(&paths, &[], "times.csv").expect("the import succeeds")
}

fn together(texts: &[&str]) -> Imported {
    let names: Vec<String> = (0..texts.len()).map(|index| index.to_string()).collect();
    let files: Vec<(&str, &[u8])> =
        names.iter().zip(texts).map(|(name, text)| (&**name, text.as_bytes())).collect();
    Files::of(&files).imported(Import::default())
}

fn error(text: &str) -> String {
    let files = Files::of(&[("results", text.as_bytes())]);
    Import::default().run(&files.paths, &[], "times.csv").expect_err("the file is refused").to_string()
}

#[track_caller]
fn assert_says(imported: &Imported, text: &str) {
    assert!(told(imported).contains(text), "{}", told(imported));
}

fn unexplained(imported: &Imported) -> f64 {
    told_to_programs(imported)["unexplained_failure_ratio"].as_f64().expect("it is a number")
}

struct Request {
    user: usize,
    start_ms: u64,
    ms: u64,
    status: u16,
}

/// Simulates users who join at `joins_ms` and think for about 200 ms, and a server with 4 slots of 200 ms that queues
/// or rejects the excess.
fn closed_loop(joins_ms: &[u64], length_s: u64, rejects: bool) -> Vec<Request> {
    let (mut next_ms, mut free_ms, mut requests, mut rng) = (joins_ms.to_vec(), [0; 4], Vec::new(), Rng(3));
    loop {
        let user = (0..next_ms.len()).min_by_key(|user| next_ms[*user]).expect("there are users");
        let (start_ms, slot) = (next_ms[user], free_ms.iter_mut().min().expect("there are slots"));
        if start_ms > 1_000 * length_s {
            requests.sort_by_key(|one: &Request| one.start_ms + one.ms);
            return requests;
        }
        let (ms, status) = if rejects && *slot > start_ms {
            (2, 429)
        } else {
            *slot = start_ms.max(*slot) + 200;
            (*slot - start_ms, 200)
        };
        next_ms[user] = start_ms + ms + 150 + (100.0 * rng.uniform()) as u64;
        requests.push(Request { user, start_ms: START_MS + start_ms, ms, status });
    }
}

fn users(count: u64, rejects: bool) -> Vec<Request> {
    closed_loop(&(0..count).map(|user| 7 * user).collect::<Vec<u64>>(), 15, rejects)
}

const JMETER_HEADER: &str =
    "timeStamp,elapsed,label,responseCode,responseMessage,threadName,dataType,success\n";

fn jmeter(requests: &[Request], stamp: impl Fn(u64) -> String) -> String {
    requests.iter().fold(String::new(), |text, &Request { user, start_ms, ms, status }| {
        text + &format!("{},{ms},ask,{status},-,Users 1-{user},text,{}\n", stamp(start_ms), status == 200)
    })
}

/// Formats a time with the `strftime` pattern.
fn dated(pattern: &str) -> impl Fn(u64) -> String {
    move |ms| {
        jiff::Timestamp::from_millisecond(ms.cast_signed()).expect("a time").strftime(pattern).to_string()
    }
}

fn k6_csv(requests: &[Request], user_count: u64, stamp: &dyn Fn(u64) -> String) -> String {
    let mut text = "METRIC_NAME;TIMESTAMP;METRIC_VALUE;STATUS\n".to_owned();
    for Request { start_ms, ms, status, .. } in requests {
        let at = stamp(start_ms + ms);
        write!(text, "vus;{at};{user_count},0;\nhttp_req_duration;{at};{ms},0;{status}\n")
            .expect("it is a string");
    }
    text
}

#[test]
fn rejections_in_a_k6_summary_reveal_the_limit() {
    let imported = saved(&["k6_refuse_light.summary.json", "k6_refuse_heavy.summary.json"]);
    assert_near(&imported, SLOTS, 4.0, 0.0);
    assert_near(&imported, TIME, 0.205, 0.01);
    assert_near(&imported, THINK, 0.2, 0.02);
    assert_says(&imported, "1640 of the 1920 requests of a load test failed (85 %)");
    assert!(unexplained(&imported) < 0.01);
    // One summary does not show why its requests have failed.
    let alone = saved(&["k6_refuse_heavy.summary.json"]);
    assert_near(&alone, TIME, 0.205, 0.01);
    assert_lacks(&alone, "[provider]");
    assert!(unexplained(&alone) > 0.85);
}

#[test]
fn an_arrival_rate_executor_gives_open_arrivals() {
    let imported = saved(&["k6_open_light.summary.json", "k6_open_heavy.summary.json"]);
    assert_near(&imported, SLOTS, 4.0, 0.0);
    assert_near(&imported, RATE, 30.0, 0.02);
    assert_near(&saved(&["k6_open_light.summary.json"]), RATE, 5.0, 0.02);
}

#[test]
fn every_time_format_of_k6_gives_the_same_server() {
    let real = saved(&["k6_rfc_light.csv.gz", "k6_rfc_heavy.csv.gz"]);
    assert_near(&real, SLOTS, 4.0, 0.0);
    assert_near(&real, THINK, 0.2, 0.02);
    let stamps: [&dyn Fn(u64) -> String; 6] = [
        &|ms| (ms / 1_000).to_string(),
        &|ms| ms.to_string(),
        &|ms| format!("{ms}000"),
        &|ms| format!("{ms}000000"),
        &dated("%FT%TZ"),
        &dated("%FT%T%.f+00:00"),
    ];
    for (stamp, rejects) in stamps.into_iter().zip([true, false].into_iter().cycle()) {
        let imported =
            together(&[&k6_csv(&users(2, rejects), 2, stamp), &k6_csv(&users(12, rejects), 12, stamp)]);
        assert_near(&imported, SLOTS, 4.0, 0.0);
        assert_near(&imported, TIME, 0.2, 0.03);
        assert_near(&imported, THINK, 0.2, 0.1);
        assert_says(&imported, "assumed to be closed loops");
    }
}

#[test]
fn the_summary_and_the_samples_of_a_test_are_one_test() {
    let requests = users(2, false);
    let point = |metric: &str, one: &Request, value: u64| {
        let time = dated("%FT%T%.fZ")(one.start_ms + one.ms);
        json!({"type": "Point", "metric": metric, "data": {"time": time, "value": value}}).to_string() + "\n"
    };
    // Every tenth request fails, which only the metric `http_req_failed` shows.
    let lines = requests.iter().zip(1..).fold(String::new(), |text, (one, number)| {
        text + &point("http_req_duration", one, one.ms)
            + &point("http_req_failed", one, (number % 10 == 0).into())
    });
    let summary = json!({"metrics": {
        "http_req_duration": {"values": {"avg": 200}}, "http_reqs": {"values": {"count": requests.len(), "rate": 5}},
    }});
    let imported = together(&[&summary.to_string(), &lines]);
    let counts: Vec<u64> = imported.record.loads.iter().map(|load| load.count).collect();
    assert_eq!(counts, [(requests.len() - requests.len() / 10) as u64]);
}

#[test]
fn the_machine_readable_summary_of_k6_is_read() {
    let imported = saved(&["k6_machine_readable.json"]);
    assert_near(&imported, TIME, 0.2, 0.001);
    assert_eq!(imported.system.agent_counts(), [2]);
}

#[test]
fn a_request_rate_of_vllm_gives_open_arrivals_and_the_saturated_throughput() {
    let texts = ["vllm_rate1_cap256.json", "vllm_rate20_cap256.json"]
        .map(|name| std::fs::read_to_string(path(name)).expect("the file exists"));
    let appended = imported(texts.join("\n"));
    assert_near(&appended, RATE, 20.0, 0.0);
    assert!((found(&appended, SLOTS).mean / found(&appended, TIME).mean - 9.31).abs() < 0.01);
    // One test does not show whether the server or `max_concurrency` was the limit.
    let alone = imported(&texts[1]);
    assert_near(&alone, RATE, 9.31, 0.01);
    assert_lacks(&alone, "[provider]");
}

#[test]
fn the_failed_requests_of_a_detailed_vllm_result_are_no_answers() {
    let result = json!({
        "completed": 2, "failed": 1, "request_throughput": 1.0, "request_rate": "inf", "max_concurrency": 2,
        "ttfts": [0.5, 0.1, 0.5], "itls": [[0.75, 0.75], [0.1], [1.5]], "errors": ["", "connection reset", ""],
    });
    let imported = imported(result.to_string());
    assert_near(&imported, TIME, 2.0, 0.001);
    assert_says(&imported, "1 of the 3 requests");
}

#[test]
fn a_server_that_only_slows_down_has_no_limit() {
    let test = |rate: f64, ms: f64| {
        json!({"completed": 2000, "request_rate": rate, "request_throughput": 0.98 * rate, "mean_e2el_ms": ms}).to_string()
    };
    let imported = together(&[&test(1.0, 2_000.0), &test(8.0, 3_000.0)]);
    assert_lacks(&imported, "[provider]");
    assert_near(&imported, TIME, 3.0, 0.001);
    assert_says(&imported, "its capacity is unknown");
}

#[test]
fn the_answers_of_locust_are_separated_from_its_failures() {
    let mostly_failed = saved(&["locust_mostly_failed_stats.csv"]);
    assert_near(&mostly_failed, TIME, 2.0, 0.01);
    assert_says(&mostly_failed, "failed (90 %)");
    assert!(unexplained(&mostly_failed) > 0.89);
    let entry = |times: serde_json::Value, total_ms: u32| {
        let entry = json!([{
            "start_time": 100.0, "last_request_timestamp": 150.0, "num_requests": 100, "num_failures": 20,
            "total_response_time": total_ms, "response_times": times,
        }]);
        imported(entry.to_string())
    };
    assert_near(&entry(json!({"5": 20, "200": 80}), 16_100), TIME, 0.2, 0.01);
    assert_near(&entry(json!({"200": 80, "30000": 20}), 616_000), TIME, 0.2, 0.01);
    assert_near(&saved(&["locust_decimal_comma.csv"]), TIME, 0.009_854, 0.001);
}

#[test]
fn the_failures_table_of_locust_shows_rejections() {
    let statistics =
        std::fs::read_to_string(path("locust_mostly_failed_stats.csv")).expect("the file exists");
    let failures = "Method,Name,Error,Occurrences\nPOST,/ask,HTTPError('429 Client Error'),900\n";
    assert_near(&together(&[failures, &statistics]), SLOTS, 4.0, 0.0);
}

#[test]
fn the_stages_of_one_test_reveal_the_limit() {
    let joins_ms: Vec<u64> = (0..20).map(|user| if user < 2 { 0 } else { 20_000 }).collect();
    let requests = closed_loop(&joins_ms, 40, false);
    let mut history =
        "Timestamp,User Count,Name,Total Request Count,Total Average Response Time\n".to_owned();
    for second in 0..=40 {
        let done = || requests.iter().filter(|one| one.start_ms + one.ms <= START_MS + 1_000 * second);
        let (count, user_count) = (done().count() as u64, if second <= 20 { 2 } else { 20 });
        let mean_ms = done().map(|one| one.ms).sum::<u64>() as f64 / count.max(1) as f64;
        writeln!(history, "{},{user_count},Aggregated,{count},{mean_ms:.4}", START_MS / 1_000 + second)
            .expect("it is a string");
    }
    for text in [history, jmeter(&requests, |ms| ms.to_string())] {
        let imported = imported(text);
        assert_near(&imported, SLOTS, 4.0, 0.0);
        assert_near(&imported, TIME, 0.2, 0.03);
        assert_eq!(imported.system.agent_counts(), [20]);
    }
}

#[test]
fn every_layout_of_jmeter_gives_the_same_server() {
    let two_threads = saved(&["jmeter.jtl"]);
    assert_near(&two_threads, TIME, 0.2, 0.001);
    assert_near(&two_threads, THINK, 0.05, 0.001);
    assert_eq!(two_threads.system.agent_counts(), [2]);
    let requests = users(30, true);
    let samples = requests.iter().fold(String::new(), |text, Request { user, start_ms, ms, status }| {
        let attributes =
            format!(r#"t="{ms}" ts="{start_ms}" s="{}" rc="{status}" tn="U 1-{user}""#, *status == 200);
        text + &format!("<httpSample {attributes}>\n  <httpSample {attributes}/>\n</httpSample>\n")
    });
    let patterns = ["%Y/%m/%d %T%.3f", "%F %T%.3f", "%m/%d/%y %T", "%T%.3f"];
    let others = [
        JMETER_HEADER.to_owned() + &jmeter(&requests, |ms| ms.to_string()),
        jmeter(&requests, |ms| ms.to_string()).replace(',', "\t"),
        format!("<?xml version=\"1.0\"?>\n<testResults version=\"1.2\">\n{samples}</testResults>\n"),
    ];
    for text in patterns.map(|pattern| jmeter(&requests, dated(pattern))).iter().chain(&others) {
        let imported = imported(text);
        assert_near(&imported, SLOTS, 4.0, 0.0);
        assert_near(&imported, TIME, 0.2, 0.001);
        assert_near(&imported, THINK, 0.2, 0.1);
        assert_says(&imported, &format!("{} requests; 30 users", requests.len()));
    }
}

#[test]
fn appended_runs_of_jmeter_are_separate_tests_without_transactions_and_redirects() {
    let with_parts = |line: &str| {
        let (redirect, transaction) =
            (line.replace("ask", "ask-0"), line.replace(",-,", ",Number of samples in transaction,"));
        format!("{line}\n{redirect}\n{transaction}\n")
    };
    let (light, heavy) = (users(2, false), users(12, false));
    let text = jmeter(&light, |ms| ms.to_string()) + &jmeter(&heavy, |ms| (ms + 60_000).to_string());
    let imported = imported(text.lines().map(with_parts).collect::<String>());
    assert_near(&imported, SLOTS, 4.0, 0.0);
    assert_says(&imported, &format!("{} requests; 2 and 12 users", light.len() + heavy.len()));
}

#[test]
fn few_rejections_of_random_arrivals_reveal_the_limit() {
    let (mut rng, mut free_ms, mut start_ms) = (Rng(5), [0; 4], START_MS);
    let arrive = |user: usize| {
        start_ms += (-100.0 * libm::log(1.0 - rng.uniform())) as u64;
        let slot = free_ms.iter_mut().find(|free_ms| **free_ms <= start_ms);
        let (ms, status) = if slot.is_some() { (200, 200) } else { (2, 503) };
        slot.into_iter().for_each(|free_ms| *free_ms = start_ms + 200);
        Request { user, start_ms, ms, status }
    };
    let imported = imported(jmeter(&(0..600).map(arrive).collect::<Vec<Request>>(), |ms| ms.to_string()));
    assert_near(&imported, RATE, 10.0, 0.1);
    assert_near(&imported, SLOTS, 4.0, 0.0);
}

#[test]
fn failures_that_do_not_depend_on_the_load_are_no_limit() {
    let [light, heavy] = [1, 4].map(|count| {
        let mut requests = closed_loop(&vec![0; count], 60, false);
        requests.iter_mut().step_by(5).for_each(|one| (one.ms, one.status) = (2, 500));
        jmeter(&requests, |ms| ms.to_string())
    });
    let imported = together(&[&light, &heavy]);
    assert_lacks(&imported, "[provider]");
    assert!(unexplained(&imported) > 0.19);
}

#[test]
fn a_test_without_answers_is_refused_with_the_cause() {
    let empty = std::fs::read_to_string(path("locust_empty_stats.csv")).expect("the file exists");
    for text in [&empty, JMETER_HEADER, "metric_name,timestamp,metric_value\nvus,1767261600,2\n"] {
        assert!(error(text).ends_with("the test made no request"), "{text}");
    }
    assert!(
        error("1767261600000,2,ask,500,-,Users 1-1,text,false\n")
            .ends_with("all requests of the test failed")
    );
    let rounded = format!("{JMETER_HEADER}1.76726E+12,2,ask,200,-,Users 1-1,text,true\n");
    assert!(error(&rounded).contains("valid timestamp"));
}
