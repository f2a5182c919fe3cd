//! Tests `ceiling compare` on results that `ceiling run` wrote.

use std::fs;

use super::{CommandOutput, Sandbox};

/// A scenario with a loaded hub, and with independent agents as a control.
pub(super) const HUB: &str = r#"name = "hub"
seed = 1
replicates = 5
agents = [20, 80]
duration = "300 s"
warm_up = "60 s"

[[topology]]
name = "hub"
[topology.coordination.hub]
cores = 2
result = { exponential = { mean = "150 ms" } }

[[topology]]
name = "independent"
[topology.coordination.independent]
"#;

/// An override that raises the hub's service time of 150 ms by 5 %.
pub(super) const HIGHER_DEMAND: &str =
    "topology.hub.coordination.hub.result={ exponential = { mean = \"157.5 ms\" } }";

/// Creates a sandbox with [`HUB`] as its scenario and baseline results in `base`.
pub(super) fn with_baseline() -> Sandbox {
    let sandbox = Sandbox::with(HUB);
    shared_run(&sandbox, "base", &["--jobs", "1"]);
    sandbox
}

/// Like [`run`], for results that several tests read.
pub(super) fn shared_run(sandbox: &Sandbox, out: &str, changes: &[&str]) {
    sandbox.shared_results(out, &[&["run", "scenario.toml", "--quiet"], changes].concat()).data();
}

pub(super) fn run(sandbox: &Sandbox, out: &str, changes: &[&str]) {
    let output = sandbox.ceiling(&[&["run", "scenario.toml", "--quiet", "--out", out], changes].concat());
    assert_eq!(output.code, Some(0), "{}", output.stderr);
}

pub(super) fn compare(sandbox: &Sandbox, new: &str, options: &[&str]) -> CommandOutput {
    sandbox.ceiling(&[&["compare", "base", new, "--quiet"], options].concat())
}

/// Replaces `runs.csv` in a results directory with `text`, and updates its hash in the manifest.
fn replace_runs(sandbox: &Sandbox, directory: &str, text: &str) {
    let hash = |bytes: &[u8]| blake3::hash(bytes).to_hex().to_string();
    let (runs, manifest) = (format!("{directory}/runs.csv"), format!("{directory}/manifest.json"));
    let manifest_text = fs::read_to_string(sandbox.path(&manifest)).expect("the result file exists");
    let before = hash(&fs::read(sandbox.path(&runs)).expect("the result file exists"));
    sandbox.write(&manifest, manifest_text.replace(&before, &hash(text.as_bytes())));
    sandbox.write(&runs, text);
}

/// The line that follows those of the ceilings.
fn verdict_line(output: &CommandOutput) -> &str {
    let is_of_ceiling = |line: &&str| line.starts_with("hub: ") || line.starts_with("independent: ");
    output.stdout.lines().find(|line| !is_of_ceiling(line)).unwrap_or_default()
}

#[test]
fn a_slower_hub_is_a_regression_and_a_different_thread_count_is_identical() {
    let sandbox = with_baseline();
    shared_run(&sandbox, "threads", &["--jobs", "2"]);
    let output = compare(&sandbox, "threads", &["--max-increase", "3%"]);
    assert!(output.data().starts_with("hub: 107 agents, unchanged\n"), "{output:?}");
    assert_eq!(verdict_line(&output), "identical: no metric changed in 4 cells (20 pairs of runs)");
    shared_run(&sandbox, "slower", &["--set", HIGHER_DEMAND]);
    let output = compare(&sandbox, "slower", &["--max-increase", "3%"]);
    assert_eq!(output.code, Some(98), "{}", output.stdout);
    insta::assert_snapshot!(verdict_line(&output), @"regressed: 5 changes worse than the 3 % threshold in 4 cells (20 pairs of runs)");
    assert!(
        !output.stdout.contains("independent ("),
        "the independent topology is unchanged: {}",
        output.stdout
    );
    insta::assert_snapshot!(output.code_and_stderr(), @"
    exit code: 98
    error: slower regressed against base
      = help: if the change is intended, update the baseline by replacing base with slower
    ");
    // With the two sides swapped, every change is an improvement.
    let output = sandbox.ceiling(&["compare", "slower", "base", "--max-increase", "3%"]);
    assert_eq!(output.code, Some(0), "{}", output.stdout);
    // A 5 % increase passes a 10 % threshold. It also passes if the change is below `--min-delta` for that metric.
    let options = ["--max-increase", "10%"];
    assert_eq!(compare(&sandbox, "slower", &options).code, Some(0));
    let options = ["--max-increase", "3%", "--metric", "hub CPU", "--min-delta", "hub CPU=5 %"];
    assert_eq!(compare(&sandbox, "slower", &options).code, Some(0));
    let options = ["--max-increase", "3%", "--metric", "hub CPU", "--min-delta", "p99 task latency=5 s"];
    assert_eq!(compare(&sandbox, "slower", &options).code, Some(98));
}

#[test]
fn p95_is_compared_unless_the_baseline_is_older_than_the_metric() {
    let sandbox = with_baseline();
    shared_run(&sandbox, "slower", &["--set", HIGHER_DEMAND]);
    let options = ["--max-increase", "1%", "--metric", "p95 coordination latency"];
    assert_eq!(compare(&sandbox, "slower", &options).code, Some(98));

    // Version 0.1.0 wrote the columns before the first p95.
    let runs = fs::read_to_string(sandbox.path("base/runs.csv")).expect("the result file exists");
    let header = runs.lines().next().expect("a header");
    let (_, newer) = header.split_once(",task_latency_s_p95").expect("the table has the column");
    let piece_count = newer.matches(',').count() + 2;
    let older = runs.lines().map(|line| {
        format!(
            "{}
",
            line.rsplitn(piece_count, ',').last().expect("the row has columns")
        )
    });
    replace_runs(&sandbox, "base", &older.collect::<String>());
    let output = compare(&sandbox, "slower", &options);
    assert_eq!(output.code, Some(97), "{}", output.stderr);
    assert!(output.stderr.contains("coordination_latency_s_p95"), "{}", output.stderr);
}

#[test]
fn an_unusable_baseline_is_reported_with_the_reason_and_a_fix() {
    let sandbox = with_baseline();
    run(&sandbox, "seed", &["--seed", "2"]);
    let output = compare(&sandbox, "seed", &[]);
    insta::assert_snapshot!(output.code_and_stderr(), @"
    exit code: 97
    error: base is not a comparable baseline for seed: the baseline has seed 1, but the new results have seed 2
      = help: runs can only be paired if they use the same random numbers; rerun one side with the `--seed` of the other
    ");
    run(&sandbox, "sizes", &["--agents", "10"]);
    assert_eq!(compare(&sandbox, "sizes", &[]).code, Some(0));
    insta::assert_snapshot!(compare(&sandbox, "sizes", &["--no-simulate"]).code_and_stderr(), @"
    exit code: 97
    error: base is not a comparable baseline for sizes: the baseline and the new results have no run with the same topology, agent count and replicate
      = help: run the same `--topology`, `--agents` and `--replicates` on both sides, or make a new baseline
    ");
    insta::assert_snapshot!(sandbox.ceiling(&["compare", "nothing", "base"]).code_and_stderr(), @"
    exit code: 97
    error: nothing does not exist as a baseline for base: the baseline has no results for this study
      = help: save these results as the study's baseline
    ");
    insta::assert_snapshot!(compare(&sandbox, "nothing", &[]).failure(), @"
    exit code: 74
    error: nothing contains no results of `ceiling run`
      = help: pass the directory that `ceiling run … --out nothing` writes
    ");
}

#[test]
fn missing_cells_are_listed_first_and_fail_without_allow_missing() {
    let sandbox = with_baseline();
    run(&sandbox, "sizes", &["--agents", "20,40"]);
    let output = compare(&sandbox, "sizes", &[]);
    insta::assert_snapshot!(output.stdout, @"
    hub: 107 agents, unchanged; no major change for users at 20 agents
    independent: 80 or more → 40 or more agents; no major change for users at 20 agents
    incomplete: the new results are missing 2 cells of the baseline; no metric worsened by more than 5 % in 2 cells (10 pairs of runs)

    missing: hub: hub (80 agents)
    missing: hub: independent (80 agents)

    not compared: hub: hub (40 agents) exists only in the new results
    not compared: hub: independent (40 agents) exists only in the new results
    ");
    insta::assert_snapshot!(output.code_and_stderr(), @"
    exit code: 97
    error: the new results are missing 2 cells of the baseline
      = help: if you removed them on purpose, make these results the new baseline, or pass `--allow-missing`
    ");
    let output = compare(&sandbox, "sizes", &["--allow-missing"]);
    let verdict = "no regression: no metric worsened by more than 5 % in 2 cells (10 pairs of runs)";
    assert_eq!((output.code, verdict_line(&output)), (Some(0), verdict));
    assert!(output.stdout.contains("missing: hub: hub (80 agents)"), "{}", output.stdout);
    // Cells that exist only in the new results do not fail the comparison.
    run(&sandbox, "more", &["--agents", "20,40,80", "--jobs", "2"]);
    let json: serde_json::Value =
        serde_json::from_str(compare(&sandbox, "more", &["--json"]).data()).expect("valid JSON");
    assert_eq!(json["studies"][0]["verdict"], "identical");
}

#[test]
fn a_metric_that_loses_its_value_is_a_regression() {
    let sandbox = Sandbox::with(HUB);
    let one = ["--agents", "20", "--topology", "hub", "--replicates", "1"];
    shared_run(&sandbox, "base", &one);
    shared_run(&sandbox, "new", &one);
    let text = fs::read_to_string(sandbox.path("new/runs.csv")).expect("the result file exists");
    let mut rows: Vec<Vec<&str>> = text.lines().map(|line| line.split(',').collect()).collect();
    let column = rows[0].iter().position(|name| *name == "task_latency_s_mean").expect("the column exists");
    rows[1][column] = "";
    let text: String = rows.iter().map(|row| row.join(",") + "\n").collect();
    replace_runs(&sandbox, "new", &text);
    let output = compare(&sandbox, "new", &["--metric", "latency"]);
    assert_eq!(output.code, Some(98), "{}", output.stdout);
    assert!(
        output.stdout.contains("no value  ") && output.stdout.contains("regressed: no longer has a value"),
        "{}",
        output.stdout
    );
    // A metric that gains a value is listed, but is not a regression.
    let output = sandbox.ceiling(&["compare", "new", "base", "--metric", "latency"]);
    assert_eq!(output.code, Some(0), "{}", output.stdout);
    assert!(output.stdout.contains("no value"), "{}", output.stdout);
}

#[test]
fn a_worse_status_is_a_regression() {
    let sandbox = Sandbox::with(HUB);
    shared_run(&sandbox, "base", &["--agents", "20", "--replicates", "1"]);
    run(&sandbox, "short", &["--agents", "20", "--replicates", "1", "--set", "budget.events=100"]);
    let output = compare(&sandbox, "short", &["--metric", "p99 task latency"]);
    assert_eq!(output.code, Some(98), "{}", output.stderr);
    insta::assert_snapshot!(output.stdout, @"
    regressed: 2 cells with a worse status and 2 metrics with missing values in 2 cells (2 pairs of runs)

    cell                     metric            baseline       new  change
    hub (20 agents)          status            complete  unstable          regressed
    hub (20 agents)          p99 task latency   60.27 s  no value          regressed: no longer has a value
    independent (20 agents)  status            complete  unstable          regressed
    independent (20 agents)  p99 task latency   59.78 s  no value          regressed: no longer has a value
    ");
}

#[test]
fn result_directories_are_matched_by_name() {
    let sandbox = Sandbox::with(HUB);
    let few = ["--agents", "20", "--replicates", "2"];
    for out in ["base/one", "base/two", "new/two", "new/three"] {
        shared_run(&sandbox, out, &few);
    }
    let output = compare(&sandbox, "new", &[]);
    assert_eq!(output.code, Some(97), "{}", output.stdout);
    insta::assert_snapshot!(output.stdout, @"
    hub: 107 agents, unchanged
    independent: 20 or more agents in both
    incomplete: the new results are missing 2 cells of the baseline; no metric worsened by more than 5 % in 2 cells (4 pairs of runs)

    missing: one: 2 cells: only the baseline has results for this study; run the study again, or remove it from the baseline

    not compared: three: the baseline has no results for this study; save these results as the study's baseline
    ");
}

#[test]
fn json_has_every_metric_of_every_cell() {
    let sandbox = with_baseline();
    shared_run(&sandbox, "slower", &["--set", HIGHER_DEMAND]);
    let output = compare(&sandbox, "slower", &["--json", "--metric", "hub CPU", "--metric", "throughput"]);
    let json: serde_json::Value = serde_json::from_str(&output.stdout).expect("valid JSON");
    let cells = json["studies"][0]["cells"].as_array().expect("a list of cells");
    let verdicts: Vec<(&str, usize)> = cells
        .iter()
        .map(|cell| (cell["verdict"].as_str().unwrap_or(""), cell["metrics"].as_array().map_or(0, Vec::len)))
        .collect();
    // The independent topology has no hub, so it lacks the metric `hub CPU`.
    assert_eq!(verdicts, [("changed", 2), ("changed", 2), ("identical", 1), ("identical", 1)]);
    assert_eq!(json["verdict"], "changed");
}

#[test]
fn an_invalid_value_in_the_results_is_reported_with_its_line() {
    let sandbox = Sandbox::with(HUB);
    shared_run(&sandbox, "base", &["--agents", "20", "--replicates", "1"]);
    let runs = fs::read_to_string(sandbox.path("base/runs.csv")).expect("the result file exists");
    replace_runs(&sandbox, "base", &runs.replacen(",complete,", ",asleep,", 1));
    insta::assert_snapshot!(compare(&sandbox, "base", &[]).failure(), @"
    exit code: 65
    error: base/runs.csv: line 2: invalid value `asleep` in column `status`
      = help: pass the directory that `ceiling run … --out base` writes
    ");
}

#[test]
fn invalid_options_are_rejected() {
    let sandbox = Sandbox::with(HUB);
    let error = |options: &[&str]| {
        let error = compare(&sandbox, "new", options).failure();
        error.lines().take(2).collect::<Vec<&str>>().join("\n")
    };
    insta::assert_snapshot!(error(&["--metric", "p99 task latncy"]), @"
    exit code: 2
    error: invalid value 'p99 task latncy' for '--metric <METRIC>': unknown metric; did you mean `p99 task latency`?
    ");
    insta::assert_snapshot!(error(&["--min-delta", "p99 task latency=1 kg"]), @"
    exit code: 2
    error: invalid value 'p99 task latency=1 kg' for '--min-delta <[METRIC=]CHANGE>': `kg` is not a valid unit for a duration; the units are `ns`, `us`, `ms`, `s`, `min`, `h` and `d`
    ");
    insta::assert_snapshot!(error(&["--min-delta", "much"]), @r#"
    exit code: 2
    error: invalid value 'much' for '--min-delta <[METRIC=]CHANGE>': no metric has this unit; expected a value such as "1 ms"
    "#);
    insta::assert_snapshot!(error(&["--max-increase", "3"]), @r#"
    exit code: 2
    error: invalid value '3' for '--max-increase <FRACTION>': `3` is out of range: a fraction must be between 0 and 1; write 0.03 or "3 %"
    "#);
    insta::assert_snapshot!(error(&["--scenario", "nowhere.toml"]), @"
    exit code: 74
    error: there is no such file
    ");
}

#[test]
fn unwritable_report_files_are_reported() {
    let sandbox = Sandbox::with(HUB);
    shared_run(&sandbox, "base", &["--agents", "20", "--replicates", "1"]);
    let output = compare(&sandbox, "base", &["--markdown", "scenario.toml/compare.md"]);
    insta::assert_snapshot!(output.code_and_stderr(), @"
    exit code: 74
    error: cannot write scenario.toml/compare.md: not a directory
      = help: choose a writable path with `--markdown FILE`
    ");
    let output = compare(&sandbox, "base", &["--junit", "base"]);
    insta::assert_snapshot!(output.code_and_stderr(), @"
    exit code: 74
    error: cannot write base: is a directory
      = help: choose a writable path with `--junit FILE`
    ");
}

/// Version control, editors and PowerShell's `>` can change the encoding and line endings of a file.
#[test]
fn a_baseline_may_have_different_line_endings_and_encoding() {
    let sandbox = with_baseline();
    shared_run(&sandbox, "new", &["--jobs", "2"]);
    let utf_16 = |text: &str| -> Vec<u8> {
        format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
    };
    let manifest = fs::read_to_string(sandbox.path("base/manifest.json")).expect("the file exists");
    sandbox.write("base/manifest.json", utf_16(&manifest));
    let runs = fs::read_to_string(sandbox.path("base/runs.csv")).expect("the file exists");
    let windows = runs.replace('\n', "\r\n");
    let saved =
        [utf_16(&windows), format!("\u{feff}{runs}\n").into(), runs.trim_end().into(), windows.into()];
    for bytes in saved {
        sandbox.write("base/runs.csv", bytes);
        assert!(compare(&sandbox, "new", &[]).data().contains("\nidentical"));
    }
    sandbox.write("base/runs.csv", runs.replace(',', ";"));
    assert!(compare(&sandbox, "new", &[]).stderr.contains("was saved by a spreadsheet"));
}

/// Damages the baseline as a truncated copy, a careless edit or a bad disk would.
#[test]
fn a_damaged_baseline_is_never_identical() {
    let sandbox = with_baseline();
    shared_run(&sandbox, "new", &["--jobs", "2"]);
    let runs = fs::read_to_string(sandbox.path("base/runs.csv")).expect("the file exists");
    let truncated = runs.lines().take(12).map(|line| format!("{line}\n")).collect::<String>();
    let manifest = fs::read_to_string(sandbox.path("base/manifest.json")).expect("the file exists");
    let half = manifest[..manifest.len() / 2].to_owned();
    for (file, text) in [
        ("runs.csv", truncated),
        ("runs.csv", runs.replacen(",complete,", ",censored,", 1)),
        ("manifest.json", half),
    ] {
        let before = fs::read(sandbox.path("base").join(file)).expect("the file exists");
        fs::write(sandbox.path("base").join(file), text).expect("the sandbox is writable");
        let output = compare(&sandbox, "new", &[]);
        assert_eq!((output.code, output.stdout.as_str()), (Some(65), ""), "{file}: {}", output.stderr);
        fs::write(sandbox.path("base").join(file), before).expect("the sandbox is writable");
    }
    fs::remove_file(sandbox.path("base/manifest.json")).expect("the sandbox is writable");
    assert_eq!(compare(&sandbox, "new", &[]).code, Some(65));
}
