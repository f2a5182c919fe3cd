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

#[test]
fn a_unit_is_inferred_only_if_no_other_is_plausible() {
    let plain = requests(800, 100);
    assert_eq!(read(&table("start,latency", &plain), &Import::default()), Ok(sorted(plain)));
    let slow = requests(3_000, 100);
    let text = table("start,latency", &slow);
    let error = read(&text, &Import::default()).unwrap_err();
    assert!(
        error.contains("in milliseconds, or") && error.contains("--column 'duration=latency'"),
        "{error}"
    );
    assert_eq!(read(&text, &Import::default().with_workers(NonZeroU32::new(30).unwrap())), Ok(sorted(slow)));
    let batch: Vec<(u64, u64)> = (0..100).map(|index| (EPOCH_MS + 20 * index, 90 + index % 13)).collect();
    assert!(read(&table("start,latency", &batch), &Import::default()).is_err());
}

#[test]
fn the_rows_of_several_files_decide_together() {
    let rows = requests(300, 100);
    let [most, few] = [&rows[..1_995], &rows[1_995..]].map(|rows| table("start,latency", rows));
    let files = Files::of(&[("a.csv", most.as_bytes()), ("b.csv", few.as_bytes())]);
    let spans = Import::default().record(&[files.directory.path().to_owned()]).unwrap().spans;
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
        ("users,throughput,latency\n1,1.25,800\n10,11,900\n40,16,2500\n", Some("ms")),
        ("users,throughput,latency\n1,1.25,0.8\n10,11,0.9\n40,16,2.5\n", Some("s")),
        ("users,rps,latency\n10,0.9,800\n100,9,900\n400,32,2500\n", Some("ms")),
        ("users,rps,latency\n1,1.25,800000\n10,11,900000\n40,16,2500000\n", Some("µs")),
        // These may be 1,000 tokens in 20 s.
        ("users,throughput,latency\n1,50,20\n10,400,25\n40,1000,40\n", None),
    ];
    for (text, unit) in cases {
        let found = Import::default().run(&Files::of(&[("table", text.as_bytes())]).paths, &[], "times.csv");
        let report = found.map_or_else(|error| error.to_string(), |imported| imported.scenario.text);
        let expected = unit.map_or("has no unit".to_owned(), |unit| format!("in {unit} (assumed)"));
        assert!(report.contains(&expected), "{report}");
    }
}
