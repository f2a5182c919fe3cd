//! Tests what the commands answer for a replay of a real LangGraph application, whose model serves 4 calls at once.

use std::fs::File;

use ceiling_testing::{first_or_all, in_repository, two_forms};
use tempfile::TempDir;

use super::round_trip::ceiling;
use crate::sweep::load;

/// Imports the recording with this many users as `mine.toml`.
fn imported(user_count: u32, options: &[&str]) -> TempDir {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let file =
        in_repository(&format!("tests/data/recordings/langgraph_openinference_{user_count}users.jsonl.gz"));
    let command = ["import", &file.display().to_string(), "--out", "mine.toml", "--holdout", "0"];
    ceiling(directory.path(), &[&command, options].concat());
    directory
}

#[test]
fn the_capacity_is_unknown_without_a_limit() {
    two_forms!();
    let directory = imported(3, &[]);
    let cases = [&["find"][..], &["run", "--agents", "30"], &["explain", "--agents", "30"]];
    for command in first_or_all(cases) {
        let answer =
            ceiling(directory.path(), &[command, &["mine.toml", "--quiet"]].concat()).replace("\n    ", " ");
        for text in [
            "no limit seen up to 3 calls at once; capacity unknown",
            "tokens per minute",
            "provider.concurrency",
        ] {
            assert!(answer.contains(text), "{command:?}: {answer}");
        }
    }
}

#[test]
fn a_saturated_recording_gives_the_capacity_in_users_and_repeats_its_assumption() {
    let directory = imported(30, &[]);
    let answer = ceiling(directory.path(), &["find", "mine.toml", "--quiet", "--verbose"]);
    let json = ceiling(directory.path(), &["find", "mine.toml", "--quiet", "--format", "json"]);
    let capacity =
        serde_json::from_str::<serde_json::Value>(&json).unwrap()["ceilings"][0]["capacity"].as_f64();
    assert!(capacity.is_some_and(|users| (users / 7.1 - 1.0).abs() < 0.1), "{json}");
    assert!(answer.contains("Assumed: provider serves in FIFO order"), "{answer}");
}

#[test]
fn handoffs_are_the_messages_of_another_topology_at_any_number_of_jobs() {
    let directory = imported(3, &["--set", "provider.concurrency=4"]);
    let run = |jobs: &str| {
        let hub = r#"topology=[{ name = "hub", coordination.hub = {} }]"#;
        let options =
            ["--set", hub, "--agents", "3", "--jobs", jobs, "--format", "csv", "--fresh", "--quiet"];
        ceiling(directory.path(), &[&["run", "mine.toml"][..], &options].concat())
    };
    let table = run("1");
    let mean = |metric: &str| {
        let row = table.lines().find(|row| row.split(',').nth(3) == Some(metric));
        row.and_then(|row| row.split(',').nth(5)?.parse::<f64>().ok()).expect("the metric has a value")
    };
    // Each subagent gets an instruction and returns a result.
    assert!(
        mean("subagents_per_task") > 5.0 && mean("messages_per_task") > 2.0 * mean("subagents_per_task"),
        "{table}"
    );
    assert!((mean("model_calls_per_task") / 7.6 - 1.0).abs() < 0.03, "{table}");
    assert_eq!(table, run("2"));
}

#[test]
fn simultaneous_runs_with_the_same_user_ids_stay_separate() {
    let other = in_repository("tests/data/recordings/langgraph_openinference_6users.jsonl.gz");
    let directory = imported(3, &[&other.display().to_string()]);
    let scenario = std::fs::read_to_string(directory.path().join("mine.toml")).expect("it was written");
    assert!(
        scenario.contains("The recording has 3 and 6.") && scenario.contains("concurrency = 4"),
        "{scenario}"
    );
}

#[test]
fn the_quota_of_the_provider_also_counts_a_model_with_its_own_limit() {
    let directory = imported(3, &[]);
    let limits = ["--set", "model.gpt-4o-mini.concurrency=1000", "--set", "provider.requests_per_minute=500"];
    let answer = ceiling(directory.path(), &[&["find", "mine.toml", "--quiet"][..], &limits].concat());
    assert!(
        answer.replace("\n    ", " ").contains("supports 18 ") && answer.contains("provider (requests)"),
        "{answer}"
    );
}

#[test]
fn a_recording_can_come_from_standard_input() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let file = File::open(in_repository("tests/data/cases/transcripts/atif.zip")).expect("the case exists");
    let mut command = crate::program();
    command.args(["import", "-", "--holdout", "0"]).current_dir(&directory).stdin(file);
    let output = command.output().expect("the program starts");
    assert!(String::from_utf8_lossy(&output.stdout).contains("90 requests, of which 0 failed"), "{output:?}");
}

#[test]
fn a_closed_loop_of_zero_times_is_rejected() {
    let text = "agents = [1]\nduration = '60 s'\nworkload.arrivals.closed.think = '0 s'\nworkload.task.solve = '0 s'\n\
                topology = [{ name = 'a', coordination.independent = {} }]";
    assert!(load(text, &[]).is_err_and(|error| error.contains("simulated time would never advance")));
    assert!(load(text, &["workload.task.solve=1 ms"]).is_ok());
}
