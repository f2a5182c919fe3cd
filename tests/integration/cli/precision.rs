//! Tests the replicates that `run` adds until the confidence intervals are narrow enough, by default or for `--precision`.
//! The results must not depend on scheduling.

use super::{GOOD, NO_SEARCH, Sandbox, read_results};

/// An M/M/10 queue at 90 % utilization, and an M/M/40 queue in which nothing waits.
const QUEUES: &str = r#"agents = [10, 40]
workload.arrivals.poisson.rate = "9 /min"
workload.task.solve.exponential.mean = "1 min"
"#;

/// Returns the number of replicates of each cell, identified by topology and agent count.
fn replicate_counts(sandbox: &Sandbox, directory: &str) -> Vec<(String, usize)> {
    let runs = String::from_utf8(sandbox.contents(directory)["runs.csv"].clone()).expect("the file is UTF-8");
    let mut replicate_counts: Vec<(String, usize)> = Vec::new();
    for row in runs.lines().skip(1) {
        let cell = row.split(',').take(2).collect::<Vec<_>>().join(",");
        match replicate_counts.last_mut().filter(|(last, _)| *last == cell) {
            Some((_, count)) => *count += 1,
            None => replicate_counts.push((cell, 1)),
        }
    }
    replicate_counts
}

fn run(sandbox: &Sandbox, out: &str, arguments: &[&str]) -> String {
    let output = sandbox.ceiling(&[&["run", "scenario.toml", "--out", out], arguments].concat());
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let is_progress = |line: &&str| line.contains(" runs done") || line.contains("wrote the page ");
    output.stderr.lines().filter(|line| !is_progress(line)).collect::<Vec<_>>().join("\n")
}

#[test]
fn replicates_are_added_in_blocks_where_intervals_are_wide() {
    let sandbox = Sandbox::with(GOOD.replace("[5, 10]", "[2, 200]"));
    run(&sandbox, "out", &["--precision", "20%"]);
    let replicate_counts = replicate_counts(&sandbox, "out");
    let [(_, small), (_, large)] = replicate_counts.as_slice() else {
        panic!("expected two cells: {replicate_counts:?}")
    };
    assert!(large < small, "more agents need fewer replicates: {replicate_counts:?}");
    assert!(
        [small, large].into_iter().all(|count| (count - 2) % 4 == 0),
        "expected two replicates plus blocks of four: {replicate_counts:?}"
    );
}

#[test]
fn a_busy_queue_gets_enough_replicates_by_default() {
    let sandbox = Sandbox::with(QUEUES);
    let arguments = [&["run", "scenario.toml", "--out", "one", "--format", "json"], &NO_SEARCH[..]].concat();
    let output: serde_json::Value = serde_json::from_str(&sandbox.ceiling(&arguments).stdout).unwrap();
    // Erlang's C formula gives 40.1 s.
    let wait_s = output["cells"][0]["metrics"]["wait_for_agent_s_mean"]["mean"].as_f64().unwrap();
    assert!((wait_s / 40.1 - 1.0).abs() < 0.1, "{wait_s}");
    let counts = replicate_counts(&sandbox, "one");
    assert!(counts[0].1 >= 40 && counts[1].1 == 5, "{counts:?}");

    run(&sandbox, "two", &[&NO_SEARCH[..], &["--jobs", "1"]].concat());
    assert!(read_results(&sandbox, "one") == read_results(&sandbox, "two"));
}

#[test]
fn a_stated_duration_or_count_adds_no_replicates_and_only_a_duration_leaves_a_wide_interval() {
    let sandbox = Sandbox::with(QUEUES);
    for (setting, count, is_wide) in
        [("replicates=3", 3, false), ("replicates=5", 5, false), ("duration=2 h", 5, true)]
    {
        let arguments =
            [&["run", "scenario.toml", "--out", "out", "--set", setting], &NO_SEARCH[..]].concat();
        let text = sandbox.ceiling(&arguments).stdout;
        assert!(replicate_counts(&sandbox, "out").iter().all(|cell| cell.1 == count), "{setting}");
        let row = text.lines().find(|line| line.ends_with("unsupported")).unwrap();
        assert_eq!(row.contains(" s ± "), is_wide, "{text}");
    }
}

#[test]
fn results_with_added_replicates_are_reproduced() {
    let sandbox = Sandbox::with(format!("{QUEUES}ceiling.events_max = 1\n"));
    sandbox.ceiling(&["run", "scenario.toml", "--quiet"]).data();
    let row_count: usize = replicate_counts(&sandbox, "results/scenario").iter().map(|cell| cell.1).sum();
    let checked =
        sandbox.ceiling(&["reproduce", "results/scenario", "--scenarios", ".", "--check", "--quiet"]);
    assert!(
        row_count > 10 && checked.data().contains(&format!("{row_count} of {row_count} rows")),
        "{checked:?}"
    );
}

#[test]
fn the_results_do_not_depend_on_the_thread_count_or_the_cache() {
    let sandbox = Sandbox::with(GOOD);
    let precision = ["--precision", "10%", "--replicates-max", "17"];
    run(&sandbox, "one", &[&precision[..], &["--jobs", "1"]].concat());
    run(&sandbox, "two", &[&precision[..], &["--jobs", "2"]].concat());
    let first = read_results(&sandbox, "one");
    assert!(first == read_results(&sandbox, "two"));
    run(&sandbox, "three", &["--replicates", "9"]);
    run(&sandbox, "three", &precision);
    assert!(first == read_results(&sandbox, "three"));
}

#[test]
fn cells_that_miss_the_precision_are_reported() {
    let notes = run(&Sandbox::with(GOOD), "out", &["--precision", "0.1%", "--replicates-max", "3"]);
    insta::assert_snapshot!(notes, @"
    note: topology `hub` with 5 agents did not reach ± 0.1 % in 3 replicates
    note: topology `hub` with 10 agents did not reach ± 0.1 % in 3 replicates
      = help: allow more replicates with `--replicates-max N`; finished runs are cached
    ");
}

#[test]
fn a_precision_of_zero_is_rejected() {
    let sandbox = Sandbox::with(GOOD);
    insta::assert_snapshot!(sandbox.ceiling(&["run", "scenario.toml", "--precision", "0"]).failure(), @"
    exit code: 2
    error: invalid value '0' for '--precision <FRACTION>': expected a fraction above 0 and at most 1, such as 2%

    For more information, try '--help'.
    ");
}
