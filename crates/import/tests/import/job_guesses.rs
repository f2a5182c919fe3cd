//! Tests the units and the runs of job logs, and that the report states what was guessed.

use ceiling_import::{Import, told};
use serde_json::json;

use crate::helpers::{Files, assert_lacks, assert_near, imported};

const SOLVE: &str = "workload.workflow.step.worker.solve";

fn rows(header: &str, row: impl Fn(u64) -> String) -> String {
    (0..30).fold(format!("{header}\n"), |text, index| text + &row(index) + "\n")
}

#[test]
fn a_duration_has_the_unit_of_its_name_or_of_its_text() {
    for (name, value, is_guess) in [
        ("durationMs", "24500", false),
        ("DURATIONMS", "24500", false),
        ("runTimeMillis", "24500", false),
        ("Duration in ms", "24500", false),
        ("elapsedS", "24.5", false),
        ("duration", "PT24.500S", false),
        ("duration", "24.5", true),
    ] {
        let at_s = |index: u64| 1_780_000_000 + 60 * index;
        let table =
            rows(&format!("queuedAt,startedAt,{name}"), |index| format!("{0},{0},{value}", at_s(index)));
        let objects = rows("", |index| {
            json!({"queuedAt": at_s(index), "startedAt": at_s(index), name: value}).to_string()
        });
        for text in [table, objects] {
            let imported = imported(&text);
            assert_near(&imported, SOLVE, 24.5, 1e-6);
            assert_eq!(told(&imported).contains("read as seconds"), is_guess, "{text}");
        }
    }
}

#[test]
fn a_category_of_jobs_is_no_run() {
    let row = |index: u64| {
        let at_s = 1_780_000_000 + 600 * index;
        format!("{index}|lab{}|{at_s}|{at_s}|{}", index % 10, at_s + 60)
    };
    for header in ["JobID|Group|Submit|Start|End", "number|workflow|queued|started|ended"] {
        let imported = imported(rows(header, row));
        assert!(imported.system.sentence().starts_with("30 jobs"), "{header}");
        assert_near(&imported, SOLVE, 60.0, 0.0);
    }
    let files = Files::of(&[("log", rows("JobID|Group|Submit|Start|End", row).as_bytes())]);
    let named = files.imported(Import::default().with_column("parent", "Group").expect("it is a column"));
    assert!(named.system.sentence().starts_with("10 runs of 3 jobs"));
}

#[test]
fn each_attempt_of_a_run_is_a_run_without_the_jobs_that_it_carries_over() {
    for has_first_attempts in [true, false] {
        let run = |run: u64| {
            let job = |attempt: u64, name: &str, offsets_s: [u64; 3]| {
                let [created, started, completed] =
                    offsets_s.map(|offset_s| 1_780_000_000 + 500 * run + offset_s);
                json!({
                    "run_id": run + 1, "run_attempt": attempt, "name": name, "conclusion": "success",
                    "created_at": created, "started_at": started, "completed_at": completed,
                })
            };
            let first = [job(1, "build", [0, 1, 121]), job(1, "test", [121, 122, 422])];
            let second = [job(2, "build", [3_600, 1, 121]), job(2, "test", [3_600, 3_601, 3_901])];
            let jobs = match (run % 3, has_first_attempts) {
                (0, true) => [first, second].concat(),
                (0, false) => second.to_vec(),
                _ => first.to_vec(),
            };
            json!({ "jobs": jobs }).to_string()
        };
        let imported = imported(rows("", run));
        let counts = if has_first_attempts { "80 read, 70 used" } else { "60 read, 50 used" };
        assert!(imported.record.counts().starts_with(counts), "{}", imported.record.counts());
        assert_lacks(&imported, "scheduler");
        assert_lacks(&imported, "build 2");
    }
}

#[test]
fn an_unclear_order_of_day_and_month_is_reported() {
    let text =
        rows("started,duration_s", |index| format!("{:02}/03/2026 10:{index:02}:00,20", 1 + index / 10));
    assert!(told(&imported(text)).contains("read as day/month/year"));
}

#[test]
fn a_wait_gives_the_queue_time_in_a_table_and_in_json() {
    let at_s = |index: u64| 1_780_000_000 + 60 * index;
    let table = rows("started,wait_s,duration_s", |index| format!("{},5,20", at_s(index)));
    let objects =
        rows("", |index| json!({"started": at_s(index), "wait_s": 5, "duration_s": 20}).to_string());
    for text in [table, objects] {
        let files = Files::of(&[("jobs", text.as_bytes())]);
        let job = Import::default().record(&files.paths).unwrap().spans[0];
        assert_eq!(job.queued_ns, Some(job.start_ns - 5_000_000_000), "{text}");
    }
}
