//! Tests the output directory of `ceiling run` and the files of `ceiling init`. A failed write keeps the previous
//! results.

use std::fs;

use insta::assert_snapshot;

use super::{GOOD, Sandbox};

const OLD: &str = "the results of before\n";

#[test]
fn an_output_path_that_is_a_file_is_rejected_before_the_run() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("taken", OLD);
    assert_snapshot!(sandbox.ceiling(&["run", "scenario.toml", "--out", "taken"]).failure(), @"
    exit code: 74
    error: taken: cannot create the directory: not a directory
      = help: part of the path is a file, not a directory; choose another path with `--out DIR`
    ");
    assert_eq!(fs::read_to_string(sandbox.path("taken")).expect("the file still exists"), OLD);
}

#[test]
fn an_output_path_below_a_file_is_rejected_before_the_run() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("taken", OLD);
    assert_snapshot!(sandbox.ceiling(&["run", "scenario.toml", "--out", "taken/deep/results"]).failure(), @"
    exit code: 74
    error: taken/deep/results: cannot create the directory: not a directory
      = help: part of the path is a file, not a directory; choose another path with `--out DIR`
    ");
}

#[cfg(target_os = "linux")]
#[test]
fn an_output_directory_that_cannot_be_created_is_rejected_before_the_run() {
    let output = Sandbox::with(GOOD).ceiling(&["run", "scenario.toml", "--out", "/proc/results"]);
    assert_eq!(output.code, Some(74));
    assert!(
        output.stderr.starts_with("error: /proc/results: cannot create the directory: "),
        "{}",
        output.stderr
    );
    assert!(output.stderr.contains("  = help: choose "), "{}", output.stderr);
}

#[test]
fn a_rejected_run_creates_no_directory() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.ceiling(&["run", "scenario.toml", "--out", "deep/results", "--topology", "hbu"]);
    assert_eq!(sandbox.names(""), ["scenario.toml"]);
}

#[test]
fn unrelated_files_in_the_output_directory_are_preserved() {
    let sandbox = Sandbox::with(GOOD);
    fs::create_dir_all(sandbox.path("results/mine")).expect("the sandbox is writable");
    sandbox.write("results/notes.txt", "mine");
    let output = sandbox.ceiling(&["run", "scenario.toml", "--out", "results", "--quiet"]);
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    let names = sandbox.names("results");
    assert!(["mine", "notes.txt", "runs.csv"].iter().all(|name| names.contains(&(*name).to_owned())));
    assert!(!names.iter().any(|name| name.starts_with('.')), "{names:?}");
}

#[test]
fn init_does_not_overwrite_a_file_without_force() {
    let sandbox = Sandbox::with(OLD);
    assert_snapshot!(sandbox.ceiling(&["init"]).failure(), @"
    exit code: 74
    error: scenario.toml already exists
      = help: choose another name, or overwrite it with `--force`
    ");
    assert_eq!(fs::read_to_string(sandbox.path("scenario.toml")).expect("the file still exists"), OLD);
}

#[test]
fn init_with_force_overwrites_the_file_and_leaves_no_temporary_files() {
    let sandbox = Sandbox::with(OLD);
    assert_eq!(sandbox.ceiling(&["init", "--force"]).code, Some(0));
    assert_eq!(sandbox.ceiling(&["check", "scenario.toml"]).code, Some(0));
    assert_eq!(sandbox.names(""), [".ceiling.schema.json", "scenario.toml"]);
}

#[test]
fn the_first_line_of_a_new_scenario_names_a_schema_next_to_it() {
    let sandbox = Sandbox::with("");
    fs::create_dir(sandbox.path("inner")).expect("the directory is new");
    assert_eq!(sandbox.ceiling(&["init", "inner/mine.toml", "--example", "supervisor"]).code, Some(0));
    let read = |name: &str| fs::read_to_string(sandbox.path("inner").join(name)).expect("the file exists");
    let text = read("mine.toml");
    let named = text.lines().next().and_then(|line| line.strip_prefix("#:schema ")).expect("it has the line");
    assert_eq!(read(named), sandbox.ceiling(&["schema"]).stdout);
}

#[test]
fn init_suggests_the_example_that_matches_the_file_name() {
    assert_snapshot!(Sandbox::with("").ceiling(&["init", "hub_ceiling.toml"]).code_and_stderr(), @"
    exit code: 0
    wrote hub_ceiling.toml; next: ceiling run hub_ceiling.toml
    note: this is the starter scenario; the file name does not select an example
      = help: run `ceiling init --example hub_ceiling --force` to write the example
    ");
}

#[test]
fn init_does_not_overwrite_a_directory() {
    let sandbox = Sandbox::with(OLD);
    fs::create_dir(sandbox.path("scenarios")).expect("the sandbox is writable");
    assert_snapshot!(sandbox.ceiling(&["init", "scenarios", "--force"]).failure(), @"
    exit code: 74
    error: scenarios is a directory
      = help: pass a file name, as in `ceiling init scenarios/scenario.toml`
    ");
}

#[test]
fn init_creates_a_missing_directory() {
    let sandbox = Sandbox::with(OLD);
    sandbox.ceiling(&["init", "new/deep/scenario.toml"]).data();
    assert_eq!(sandbox.names("new/deep"), [".ceiling.schema.json", "scenario.toml"]);
}

/// Mounts a tmpfs with `options`, puts previous results on it, runs the shell command `remount`, and runs the scenario
/// with its output there. Appends a listing of the tmpfs and the contents of `runs.csv` to stderr.
#[cfg(target_os = "linux")]
fn run_on_tmpfs(options: &str, remount: &str) -> super::CommandOutput {
    let sandbox = Sandbox::with(GOOD);
    fs::create_dir(sandbox.path("disk")).expect("the sandbox is writable");
    let script = format!(
        "mount -t tmpfs -o {options} tmpfs disk || exit 125
        mkdir disk/results && printf '{OLD}' > disk/results/runs.csv
        echo '{{\"program\": \"coordination-ceiling\"}}' > disk/results/manifest.json
        {remount}
        \"$1\" run scenario.toml --quiet --out disk/results
        code=$?
        {{ echo; ls -A disk disk/results; cat disk/results/runs.csv; }} >&2
        exit $code"
    );
    let mut command = std::process::Command::new("unshare");
    command.args(["--mount", "sh", "-c", &script, "sh", env!("CARGO_BIN_EXE_ceiling")]);
    let output = sandbox.isolate(command).output().expect("unshare is installed");
    let output = sandbox.capture(&output);
    let is_permitted = matches!(output.code, Some(0..125)) && !output.stderr.contains("unshare");
    assert!(is_permitted, "cannot mount a file system in this environment: {}", output.stderr.trim());
    output
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs unshare, mount, and the right to create namespaces"]
fn a_full_disk_preserves_the_previous_results_with_namespaces() {
    let output = run_on_tmpfs("size=64k", "");
    assert_snapshot!(output.failure(), @"
    exit code: 74
    error: cannot write disk/results/report.html: no space left on device
      = help: free some disk space, or choose a path on another disk with `--out DIR`

    disk:
    results
    results.cells

    disk/results:
    manifest.json
    runs.csv
    the results of before
    ");
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs unshare, mount, and the right to create namespaces"]
fn a_read_only_disk_is_detected_before_the_run_with_namespaces() {
    let output = run_on_tmpfs("size=64k", "mount -o remount,ro disk");
    assert_snapshot!(output.failure(), @"
    exit code: 74
    error: disk/results: cannot write to the directory: read-only file system
      = help: choose a writable directory with `--out DIR`

    disk:
    results

    disk/results:
    manifest.json
    runs.csv
    the results of before
    ");
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs unshare, mount, and the right to create namespaces"]
fn the_output_directory_can_be_a_mount_point_with_namespaces() {
    let output = run_on_tmpfs("size=16m", "mount -t tmpfs -o size=16m tmpfs disk/results");
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    assert!(!output.stderr.contains(".ceiling-"), "{}", output.stderr);
    assert!(output.stderr.contains("scenario,") || output.stderr.contains("topology,"), "{}", output.stderr);
}

#[test]
fn a_rerun_removes_result_files_that_the_scenario_no_longer_produces() {
    let expectation = "\n[[expect]]\nmetric = \"hub CPU\"\ntopology = \"hub\"\nat_most = \"99 %\"\n";
    let sandbox = Sandbox::with(format!("{GOOD}{expectation}"));
    let run = ["run", "scenario.toml", "--out", "out", "--quiet"];
    sandbox.ceiling(&run).data();
    sandbox.write("out/notes.txt", "mine");
    assert!(sandbox.names("out").contains(&"verdicts.csv".to_owned()));
    sandbox.write("scenario.toml", GOOD);
    sandbox.ceiling(&run).data();
    let names = sandbox.names("out");
    assert!(!names.contains(&"verdicts.csv".to_owned()) && names.contains(&"notes.txt".to_owned()));
}

#[test]
fn a_run_whose_results_exceed_memory_is_rejected_before_it_starts() {
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.ceiling(&["run", "scenario.toml", "--replicates", "1000000000"]);
    assert_eq!(output.code, Some(65));
    assert!(output.stderr.starts_with("error: the results of 2000000000 runs need "), "{}", output.stderr);
    assert_eq!(sandbox.names(""), ["scenario.toml"]);
}

#[test]
fn init_writes_an_example_together_with_its_data_file() {
    let sandbox = Sandbox::with("");
    let templates = sandbox.ceiling(&["init", "--example"]).stdout;
    assert!(templates.contains("task_queue ") && !templates.contains("identical_problem"), "{templates}");
    let listed = sandbox.ceiling(&["init", "--example", "all"]);
    assert!(listed.data().contains("identical_problem "), "{}", listed.stdout);
    assert_eq!(sandbox.ceiling(&["init", "--example", "identical_problem"]).code, Some(0));
    assert_eq!(sandbox.ceiling(&["check", "identical_problem.toml"]).code, Some(0));
    assert_snapshot!(sandbox.ceiling(&["init", "--example", "hub_celing"]).failure(), @"
    exit code: 2
    error: unknown example `hub_celing`
      = help: did you mean `hub_ceiling`?
    ");
}

#[test]
fn find_preserves_the_manifest_of_a_run_in_the_same_directory() {
    let sandbox = Sandbox::with(GOOD);
    for out in ["before", "out"] {
        sandbox.ceiling(&["run", "scenario.toml", "--out", out, "--quiet"]).data();
    }
    let compare = || sandbox.ceiling(&["compare", "before", "out", "--json"]).stdout;
    let before_find = compare();
    sandbox
        .ceiling(&["find", "scenario.toml", "--seed", "7", "--agents-max", "20", "--out", "out", "--quiet"])
        .data();
    assert!(before_find.contains("seed"), "{before_find}");
    assert_eq!(compare(), before_find);
}

#[cfg(target_os = "linux")]
#[test]
fn a_run_that_exceeds_the_memory_limit_is_rejected() {
    let sandbox = Sandbox::with(GOOD);
    let mut capped = sandbox.isolate(std::process::Command::new("sh"));
    capped.args([
        "-c",
        "ulimit -v 300000 && exec \"$0\" run scenario.toml --agents 1000000",
        env!("CARGO_BIN_EXE_ceiling"),
    ]);
    let output = sandbox.capture(&capped.output().expect("a shell starts"));
    assert!(
        output.code == Some(65) && output.stderr.contains("a run with 1000000 agents exceeds the "),
        "{output:?}"
    );
}
