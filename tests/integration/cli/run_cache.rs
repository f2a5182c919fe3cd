//! Tests the run cache. Finished runs are not repeated, and cached results are identical to fresh ones.
#![cfg(unix)]

use std::fs;
use std::process::Stdio;
use std::time::Duration;

use ceiling_testing::{every, record_numbers, sized, two_forms};

use super::{GOOD, Sandbox, read_results};

/// Runs the scenario, and returns its stderr without progress lines and the warning about replaced results.
fn run_notes(sandbox: &Sandbox, arguments: &[&str]) -> String {
    let output = sandbox.ceiling(&[&["run", "scenario.toml", "--out", "out"], arguments].concat());
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let ignored = [" runs done, ", " files to ", "wrote the page ", "overwriting the results"];
    let lines = output.stderr.lines().filter(|line| !ignored.iter().any(|text| line.contains(text)));
    lines.collect::<Vec<_>>().join("\n")
}

#[test]
fn a_rerun_uses_the_cache_and_gives_identical_results() {
    let sandbox = Sandbox::with(GOOD);
    assert_eq!(run_notes(&sandbox, &[]), "");
    let before = read_results(&sandbox, "out");
    let cache_note = "reused 4 of 4 runs from the cache in out.cells; use --fresh to rerun them";
    assert_eq!(run_notes(&sandbox, &[]), cache_note);
    assert!(read_results(&sandbox, "out") == before);
    assert_eq!(run_notes(&sandbox, &["--fresh"]), "");
    assert!(read_results(&sandbox, "out") == before);
}

#[test]
fn adding_replicates_and_agent_counts_reuses_cached_runs() {
    let sandbox = Sandbox::with(GOOD);
    run_notes(&sandbox, &[]);
    // Only the largest agent count records a timeline. The runs with 10 agents lose theirs, so they cannot be reused.
    let cache_note = "reused 2 of 9 runs from the cache in out.cells; use --fresh to rerun them";
    assert_eq!(run_notes(&sandbox, &["--agents", "5,10,20", "--replicates", "3"]), cache_note);
    let resumed = read_results(&sandbox, "out");
    run_notes(&sandbox, &["--agents", "5,10,20", "--replicates", "3", "--fresh"]);
    assert!(read_results(&sandbox, "out") == resumed);
}

#[test]
fn runs_with_a_detected_warm_up_are_cached_too() {
    let sandbox = Sandbox::with(GOOD.replace("warm_up = \"10 s\"\n", ""));
    run_notes(&sandbox, &[]);
    let before = read_results(&sandbox, "out");
    assert!(run_notes(&sandbox, &[]).starts_with("reused 4 of 4 runs"));
    assert!(read_results(&sandbox, "out") == before);
}

#[test]
fn a_change_that_affects_results_invalidates_the_cache() {
    two_forms!();
    let sandbox = Sandbox::with(GOOD);
    run_notes(&sandbox, &[]);
    let changes =
        ["seed=2", "duration=61 s", "warm_up=11 s", "topology.transport.loss=0.02", "agent.send=1 ms"];
    for change in every(3, changes) {
        assert_eq!(run_notes(&sandbox, &["--set", change]), "", "{change}");
    }
    assert!(
        run_notes(&sandbox, &["--set", "question=why?"]).starts_with("reused 4 of 4"),
        "the question does not affect results"
    );
}

#[test]
fn changing_a_data_file_invalidates_the_cache() {
    let distribution = "result = { empirical = { file = \"times.csv\", column = \"s\", unit = \"s\" } }";
    let sandbox =
        Sandbox::with(GOOD.replace("result = { exponential = { mean = \"150 ms\" } }", distribution));
    sandbox.write("times.csv", "s\n0.1\n0.2\n");
    run_notes(&sandbox, &[]);
    assert!(run_notes(&sandbox, &[]).starts_with("reused 4 of 4"));
    sandbox.write("times.csv", "s\n0.1\n0.3\n");
    assert_eq!(run_notes(&sandbox, &[]), "");
}

#[test]
fn a_truncated_cache_file_loses_only_its_last_run() {
    let sandbox = Sandbox::with(GOOD);
    run_notes(&sandbox, &["--jobs", "1"]);
    let before = read_results(&sandbox, "out");
    let file = sandbox.path("out.cells/0001.segment");
    let bytes = fs::read(&file).expect("the file exists");
    fs::write(&file, &bytes[..bytes.len() - 1]).expect("the sandbox is writable");
    assert!(run_notes(&sandbox, &[]).starts_with("reused 3 of 4 runs"));
    assert!(read_results(&sandbox, "out") == before);
    assert_eq!(sandbox.names("out.cells"), ["0001.segment", "0002.segment"]);
}

#[test]
fn a_damaged_cache_file_is_reported_and_its_lost_runs_are_repeated() {
    let sandbox = Sandbox::with(GOOD);
    run_notes(&sandbox, &["--jobs", "1"]);
    let before = read_results(&sandbox, "out");
    let file = sandbox.path("out.cells/0001.segment");
    let mut bytes = fs::read(&file).expect("the file exists");
    bytes[100] ^= 1;
    fs::write(&file, bytes).expect("the sandbox is writable");
    let warning = "warning: out.cells/0001.segment is corrupt; the affected runs will be recomputed";
    assert_eq!(run_notes(&sandbox, &[]), warning);
    assert!(read_results(&sandbox, "out") == before);
}

#[test]
fn a_cache_from_another_version_is_removed_with_a_note() {
    let sandbox = Sandbox::with(GOOD);
    run_notes(&sandbox, &[]);
    let file = sandbox.path("out.cells/0001.segment");
    let mut bytes = fs::read(&file).expect("the file exists");
    bytes[20] ^= 1;
    fs::write(&file, bytes).expect("the sandbox is writable");
    let note = "note: out.cells: removed runs that were cached by another version of ceiling";
    assert_eq!(run_notes(&sandbox, &[]), note);
}

#[test]
fn a_file_at_the_cache_path_is_detected_before_the_run() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("out.cells", "mine");
    insta::assert_snapshot!(sandbox.ceiling(&["run", "scenario.toml", "--out", "out"]).failure(), @"
    exit code: 74
    error: out.cells: finished runs cannot be cached: file exists
      = help: part of the path is a file, not a directory; move it, or choose another path with `--out DIR`
    ");
    assert_eq!(sandbox.names(""), ["out.cells", "scenario.toml"]);
}

/// A few tenths of a second of work, divided into many runs.
const MANY: &[&str] =
    &["--agents", "50,100,200,300", "--replicates", "12", "--set", "duration=600 s", "--quiet"];

#[test]
fn a_repeatedly_killed_sweep_ends_with_identical_results() {
    two_forms!();
    let swept =
        format!("{GOOD}\n[[sweep.axis]]\nkey = \"topology.coordination.hub.cores\"\nvalues = [2, 4]\n");
    let sandbox = Sandbox::with(swept);
    let (kill_count, fewer) = sized((3, &["--set", "duration=150 s"][..]), (8, &[]));
    let arguments = |out| [&["run", "scenario.toml", "--out", out], MANY, fewer].concat();
    let run = |out| {
        let mut command = sandbox.command(&arguments(out));
        command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("the program starts")
    };
    assert!(run("whole").wait().expect("the process exits").success());
    let (mut cached_bytes, mut step) = (0, 0);
    while step < kill_count || cached_bytes == 0 {
        step += 1;
        assert!(step < 100, "no run finished in 100 attempts");
        let mut child = run("out");
        // The delays look random but are deterministic. They grow in later steps, so that a slow machine also finishes
        // a run.
        std::thread::sleep(Duration::from_millis(40 + step * 7919 % 160 * (1 + step / 9)));
        child.kill().expect("the process can be killed");
        child.wait().expect("the process exits");
        let bytes: usize = sandbox.contents("out.cells").values().map(Vec::len).sum();
        assert!(bytes + 100_000 > cached_bytes, "finished runs must stay in the cache");
        cached_bytes = bytes;
    }
    assert!(run("out").wait().expect("the process exits").success());
    // A kill while results are being written leaves hidden drafts, which are removed only after a day.
    for hidden in sandbox.names("out").iter().filter(|name| name.starts_with(".ceiling-")) {
        fs::remove_file(sandbox.path("out").join(hidden)).expect("the entry is a file");
    }
    record_numbers(&String::from_utf8_lossy(&sandbox.contents("out")["runs.csv"]));
    assert!(read_results(&sandbox, "out") == read_results(&sandbox, "whole"));
    assert!(
        sandbox.names("out.cells").len() as u64 <= step + 1,
        "each process writes at most one cache file"
    );
}

#[test]
fn a_search_gives_no_topology_the_runs_of_one_with_another_memory() {
    let sandbox = Sandbox::with(
        r#"
        agents = [10]
        duration = "400 s"
        warm_up = "100 s"
        workload = { task.solve = "5 s", problems.count = 30 }
        knowledge.reuse = "0.5 s"
        provider.concurrency = 8
        ceiling = { requirements = ["mean latency < 6 s"], precision = 0.1 }
        topology = [
            { name = "forgets", coordination.hub.cores = 1, memory = 0 },
            { name = "remembers", coordination.hub.cores = 1, memory = 100 },
        ]"#,
    );
    let ceiling = |options: &[&str]| {
        let find = ["find", "scenario.toml", "--format", "csv", "--jobs", "1", "--quiet"];
        let table = sandbox.ceiling(&[&find[..], options].concat());
        let row = table.data().lines().find(|row| row.starts_with("remembers,")).expect("it has a row");
        row.split(',').nth(3).expect("it has a ceiling").to_owned()
    };
    assert_eq!(ceiling(&["--out", "both"]), ceiling(&["--out", "one", "--topology", "remembers"]));
}
