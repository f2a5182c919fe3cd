//! Tests `--precision`, which adds replicates until the confidence intervals are narrow enough. The results must not
//! depend on scheduling.

use super::{GOOD, Sandbox, read_results};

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
