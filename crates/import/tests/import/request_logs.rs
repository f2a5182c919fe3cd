//! Tests logs with one timestamp and a latency, and latencies without a unit.

use std::num::NonZeroU32;

use ceiling_core::random::{below, mixed};
use ceiling_import::{Import, told};
use serde_json::json;

use crate::helpers::{Files, imported};

const EPOCH_MS: u64 = 1_780_000_000_000;

/// The start and the duration in milliseconds of 2,000 requests at 5 /s, each up to twice `mean_ms` long. A request waits
/// for one of `worker_count` workers before it starts.
fn requests(mean_ms: u64, worker_count: usize) -> Vec<(u64, u64)> {
    let mut free_ms = vec![0; worker_count];
    let mut arrival_ms = EPOCH_MS;
    let request = |index: u64| {
        arrival_ms += below(mixed(1, index), 400);
        let duration_ms = 1 + below(mixed(2, index), 2 * mean_ms);
        let free_ms = free_ms.iter_mut().min().unwrap();
        let start_ms = arrival_ms.max(*free_ms);
        *free_ms = start_ms + duration_ms;
        (start_ms, duration_ms)
    };
    (0..2_000).map(request).collect()
}

fn table(header: &str, rows: &[(u64, u64)]) -> String {
    rows.iter().fold(format!("{header}\n"), |text, (stamp, number)| text + &format!("{stamp},{number}\n"))
}

/// The start and the duration in milliseconds of each job, in ascending order; or the error with its help.
fn read(text: &str, import: &Import) -> Result<Vec<(u64, u64)>, String> {
    let record = import.record(&Files::of(&[("log", text.as_bytes())]).paths);
    let spans = record.map_err(|error| format!("{error} | {}", error.help().unwrap()))?.spans;
    let in_ms = |ns: i64| ns.unsigned_abs() / 1_000_000;
    Ok(sorted(spans.iter().map(|span| (in_ms(span.start_ns), in_ms(span.end_ns - span.start_ns))).collect()))
}

fn sorted(mut rows: Vec<(u64, u64)>) -> Vec<(u64, u64)> {
    rows.sort_unstable();
    rows
}

fn with_end_times(rows: &[(u64, u64)]) -> Vec<(u64, u64)> {
    sorted(rows.iter().map(|(start_ms, duration_ms)| (start_ms + duration_ms, *duration_ms)).collect())
}

#[test]
fn common_names_open_in_tables_and_in_json() {
    let rows = &requests(800, 100)[..50];
    let ends = with_end_times(rows);
    for (stamp, latency) in [
        ("timestamp", "latency_ms"),
        ("@timestamp", "Latency (ms)"),
        ("ts", "responseTimeMs"),
        ("DATETIME", "LATENCYMS"),
        ("date", "took_ms"),
        ("time", "request_time_ms"),
    ] {
        let objects: Vec<String> =
            ends.iter().map(|(at, ms)| json!({ stamp: at, latency: ms, "path": "/" }).to_string()).collect();
        for text in [table(&format!("{stamp},{latency}"), &ends), objects.join("\n")] {
            assert_eq!(read(&text, &Import::default()), Ok(sorted(rows.to_vec())), "{stamp},{latency}");
        }
    }
    assert_eq!(read(&table("created_at,latency_ms", rows), &Import::default()), Ok(sorted(rows.to_vec())));
    assert!(told(&imported(table("timestamp,latency_ms", &ends))).contains("is read as its end; if"));
}

#[test]
fn the_order_of_the_rows_or_a_limit_shows_the_side_and_the_unit() {
    let mut by_end = requests(3_000, 100);
    by_end.sort_by_key(|(start_ms, duration_ms)| start_ms + duration_ms);
    let limited = requests(3_000, 16);
    for header in ["timestamp,latency_ms", "timestamp,latency", "created_at,latency"] {
        for (rows, truth) in [(&by_end, &by_end), (&limited, &limited), (&with_end_times(&limited), &limited)]
        {
            assert_eq!(read(&table(header, rows), &Import::default()), Ok(sorted(truth.clone())), "{header}");
        }
    }
}

fn with_workers(count: u32) -> Import {
    Import::default().with_workers(NonZeroU32::new(count).unwrap())
}

#[test]
fn a_log_without_evidence_of_the_requests_in_progress_is_refused() {
    for mean_ms in [2, 80, 800, 3_000, 50_000] {
        let error = read(&table("start,latency", &requests(mean_ms, 2_000)), &Import::default()).unwrap_err();
        assert!(error.contains("in seconds, or") && error.contains("--column 'duration=latency'"), "{error}");
    }
}

#[test]
fn workers_rule_a_unit_out_but_never_in() {
    let busy = requests(3_000, 100);
    assert_eq!(read(&table("start,latency", &busy), &with_workers(30)), Ok(sorted(busy)));
    // Seconds are possible, milliseconds leave the workers idle or exceed them, and microseconds are usual.
    for (mean_ms, worker_count) in [(4, 32), (40, 32), (3_000, 2), (20_000, 200)] {
        let text = table("start,latency", &requests(mean_ms, 2_000));
        assert!(read(&text, &with_workers(worker_count)).is_err(), "{mean_ms}");
    }
}

#[test]
fn a_column_of_requests_in_progress_settles_the_unit() {
    let rows = requests(3_000, 100);
    for scale in [1, 1_000] {
        let lines =
            rows.iter().map(|(start_ms, duration_ms)| format!("{start_ms},{},16\n", scale * duration_ms));
        let text = "start,latency,in_flight\n".to_owned() + &lines.collect::<Vec<_>>().concat();
        assert_eq!(read(&text, &Import::default()), Ok(sorted(rows.clone())));
    }
}

#[test]
fn the_rows_of_several_files_decide_together() {
    let rows = requests(300, 100);
    let [most, few] = [&rows[..1_999], &rows[1_999..]].map(|rows| table("start,latency", rows));
    let files = Files::of(&[("a.csv", most.as_bytes()), ("b.csv", few.as_bytes())]);
    let spans = with_workers(4).record(&[files.directory.path().to_owned()]).unwrap().spans;
    assert!(spans.len() == 2_000 && spans.iter().all(|span| (0.001..0.7).contains(&span.seconds())));
}

#[test]
fn a_request_log_beside_another_recording_is_skipped() {
    let log = table("ts,latency_ms", &requests(800, 100));
    let files = Files::of(&[("access.csv", log.as_bytes()), ("jobs.csv", b"started,ended\n1,2\n3,5\n")]);
    assert_eq!(Import::default().record(&[files.directory.path().to_owned()]).unwrap().spans.len(), 2);
}

#[test]
fn events_and_aggregates_with_a_latency_are_no_requests() {
    let events = "timestamp,job_id,event,latency_ms\n2,17,created,\n9,17,started,\n57,17,finished,55000\n";
    assert_eq!(read(events, &Import::default()), Ok(vec![(9_000, 48_000)]));
    for name in ["requests", "rps", "p95_ms"] {
        let text = format!("timestamp,latency_ms,{name}\n1780000000,800,50\n1780000060,900,60\n");
        assert!(read(&text, &Import::default()).is_err(), "{name}");
    }
}

#[test]
fn littles_law_gives_a_table_the_unit_of_its_latency() {
    let cases = [
        ("users,throughput,latency\n1,19.6,51\n4,74,54\n8,129,62\n16,152,105\n32,152,210\n", "in ms"),
        ("clients,tps,avg latency\n1,19.6,51000\n8,129,62000\n32,152,210000\n", "in µs"),
        ("users,throughput,latency\n1,1.25,0.8\n10,11,0.9\n40,16,2.5\n", "latency in s"),
        ("users,throughput,latency\n1,1176,51\n8,7740,62\n32,9120,210\n", "per min"),
        // A constant latency without a think time, and with a stated one.
        ("users,throughput,latency\n1,20,50\n2,40,50\n4,79,50\n", "in ms"),
        ("users,throughput,latency,think (s)\n10,4.0,500,2\n20,8.0,500,2\n40,16,500,2\n", "in ms"),
        // Users think for 10 s.
        ("users,rps,latency\n100,9.99,8\n5000,499,12\n20000,1670,2000\n", "in ms"),
        ("users,rps,latency,p95\n100,9.99,8,11\n5000,499,12,15\n20000,1670,2000,2600\n", "p95 latency in ms"),
        ("users,rps,p95\n2,2,1.15\n10,5,2.3\n30,3,11.5\n", "latency in s"),
    ];
    for (text, unit) in cases {
        let report = told(&imported(text)).split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(report.contains(&format!("{unit} (assumed)")), "{text}{report}");
    }
}

#[test]
fn a_table_whose_unit_littles_law_leaves_open_is_refused() {
    for text in [
        // 8 ms with a think time of 10 s resemble 8 s without one.
        "users,throughput,latency\n100,9.992,8.9\n1000,99.91,9.5\n6000,599.4,10.4\n",
        "users,requests/s,latency\n100,9.992,8.01\n1000,99.92,8.08\n6000,599.5,8.48\n",
        // The throughput counts 300 tokens per request.
        "users,throughput,latency\n1,50,6\n10,400,7.5\n40,1000,12\n",
        "users,throughput,latency\n10,9.5,50\n20,19,50\n40,38,50\n",
    ] {
        let found = Import::default().run(&Files::of(&[("table", text.as_bytes())]).paths, &[], "times.csv");
        assert!(found.is_err_and(|error| error.to_string().contains("has no unit")), "{text}");
    }
}
