//! Out folder: results are left behind whole, or those of before are kept.

use std::fs;
use std::process::Command;

use insta::assert_snapshot;

use super::{GOOD, Sandbox, Told};

const OLD: &str = "the results of before\n";

#[test]
fn a_file_in_the_place_of_the_folder_is_found_before_the_run() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("taken", OLD);
    assert_snapshot!(sandbox.ceiling(&["run", "scenario.toml", "--out", "taken"]).refusal(), @"
    exit code: 74
    error: taken: cannot make the folder: not a directory
      = help: a file stands where a folder is needed: choose another with `--out DIR`
    ");
    assert_eq!(fs::read_to_string(sandbox.path("taken")).expect("it is kept"), OLD);
}

#[test]
fn a_file_on_the_way_to_the_folder_is_found_before_the_run() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("taken", OLD);
    assert_snapshot!(sandbox.ceiling(&["run", "scenario.toml", "--out", "taken/deep/results"]).refusal(), @"
    exit code: 74
    error: taken/deep/results: cannot make the folder: not a directory
      = help: a file stands where a folder is needed: choose another with `--out DIR`
    ");
}

#[cfg(target_os = "linux")]
#[test]
fn a_folder_that_no_one_can_make_is_found_before_the_run() {
    let told = Sandbox::with(GOOD).ceiling(&["run", "scenario.toml", "--out", "/proc/results"]);
    assert_eq!(told.code, Some(74));
    assert!(told.stderr.starts_with("error: /proc/results: cannot make the folder: "), "{}", told.stderr);
    assert!(told.stderr.contains("  = help: choose "), "{}", told.stderr);
}

#[test]
fn a_run_that_is_refused_leaves_no_folder() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.ceiling(&["run", "scenario.toml", "--out", "deep/results", "--topology", "hbu"]);
    assert_eq!(sandbox.names(""), ["scenario.toml"]);
}

#[test]
fn what_is_nobody_elses_stays_in_the_folder() {
    let sandbox = Sandbox::with(GOOD);
    fs::create_dir_all(sandbox.path("results/mine")).expect("the folder is ours");
    sandbox.write("results/notes.txt", "mine");
    let told = sandbox.ceiling(&["run", "scenario.toml", "--out", "results", "--quiet"]);
    assert_eq!(told.code, Some(0), "{}", told.stderr);
    let names = sandbox.names("results");
    assert!(["mine", "notes.txt", "runs.csv"].iter().all(|name| names.contains(&(*name).to_owned())));
    assert!(!names.iter().any(|name| name.starts_with('.')), "{names:?}");
}

#[test]
fn init_does_not_replace_a_file_unasked() {
    let sandbox = Sandbox::with(OLD);
    assert_snapshot!(sandbox.ceiling(&["init"]).refusal(), @"
    exit code: 74
    error: scenario.toml is there already
      = help: give another name, or replace it with `--force`
    ");
    assert_eq!(fs::read_to_string(sandbox.path("scenario.toml")).expect("it is kept"), OLD);
}

#[test]
fn init_replaces_a_file_when_told_to_and_leaves_nothing_else() {
    let sandbox = Sandbox::with(OLD);
    assert_eq!(sandbox.ceiling(&["init", "--force"]).code, Some(0));
    assert_eq!(sandbox.ceiling(&["check", "scenario.toml"]).code, Some(0));
    assert_eq!(sandbox.names(""), ["scenario.toml"]);
}

#[test]
fn init_tells_of_the_example_that_may_have_been_meant() {
    assert_snapshot!(Sandbox::with("").ceiling(&["init", "hub_ceiling.toml"]).on_stderr(), @"
    exit code: 0
    wrote hub_ceiling.toml; now: ceiling run hub_ceiling.toml
    note: it is the scenario to start from, whatever it is called
      = help: `ceiling init --example hub_ceiling --force` writes the example of that name
    ");
}

#[test]
fn init_does_not_write_over_a_folder() {
    let sandbox = Sandbox::with(OLD);
    fs::create_dir(sandbox.path("scenarios")).expect("the folder is ours");
    assert_snapshot!(sandbox.ceiling(&["init", "scenarios", "--force"]).refusal(), @"
    exit code: 74
    error: scenarios is a folder
      = help: name a file in it: `ceiling init scenarios/scenario.toml`
    ");
}

#[test]
fn init_needs_a_folder_that_is_there() {
    assert_snapshot!(Sandbox::with(OLD).ceiling(&["init", "gone/scenario.toml"]).refusal(), @"
    exit code: 74
    error: cannot write gone/scenario.toml: no such file or directory
      = help: choose a place that you may write to: `ceiling init FILE`
    ");
}

/// Runs the good scenario with its results on a disk of its own, mounted with `options`, on which
/// there are results of before; then shows what is there, on stderr.
fn on_a_disk(options: &str, remount: &str) -> Told {
    let sandbox = Sandbox::with(GOOD);
    fs::create_dir(sandbox.path("disk")).expect("the folder is ours");
    let script = format!(
        "mount -t tmpfs -o {options} tmpfs disk || exit 125
        mkdir disk/results && printf '{OLD}' > disk/results/runs.csv
        {remount}
        \"$1\" run scenario.toml --quiet --out disk/results
        code=$?
        {{ echo; ls -A disk disk/results; cat disk/results/runs.csv; }} >&2
        exit $code"
    );
    let mut command = Command::new("unshare");
    command.args(["--mount", "sh", "-c", &script, "sh", env!("CARGO_BIN_EXE_ceiling")]);
    let output = sandbox.at_home(command).output().expect("unshare is installed");
    let told = sandbox.told(&output);
    let is_permitted = matches!(told.code, Some(0..125)) && !told.stderr.contains("unshare");
    assert!(is_permitted, "no file system can be mounted here: {}", told.stderr.trim());
    told
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs unshare, mount, and the right to create namespaces"]
fn a_full_disk_keeps_the_results_of_before_with_namespaces() {
    let told = on_a_disk("size=64k", "");
    assert_snapshot!(told.refusal(), @"
    exit code: 74
    error: disk/results: cannot write the results: no space left on device
      = help: make room, or choose a folder on another disk with `--out DIR`; the files from before are kept

    disk:
    results
    results.cells

    disk/results:
    runs.csv
    the results of before
    ");
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs unshare, mount, and the right to create namespaces"]
fn a_disk_that_may_only_be_read_is_found_before_the_run_with_namespaces() {
    let told = on_a_disk("size=64k", "mount -o remount,ro disk");
    assert_snapshot!(told.refusal(), @"
    exit code: 74
    error: disk/results: cannot write to the folder: read-only file system
      = help: choose a folder that you may write to with `--out DIR`

    disk:
    results

    disk/results:
    runs.csv
    the results of before
    ");
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs unshare, mount, and the right to create namespaces"]
fn a_folder_that_is_a_disk_of_its_own_is_written_to_with_namespaces() {
    let told = on_a_disk("size=16m", "mount -t tmpfs -o size=16m tmpfs disk/results");
    assert_eq!(told.code, Some(0), "{}", told.stderr);
    assert!(!told.stderr.contains(".ceiling-"), "{}", told.stderr);
    assert!(told.stderr.contains("scenario,") || told.stderr.contains("topology,"), "{}", told.stderr);
}

#[test]
fn what_a_changed_scenario_does_not_make_any_more_is_gone() {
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
fn what_memory_cannot_hold_is_refused_before_it_begins() {
    let sandbox = Sandbox::with(GOOD);
    let told = sandbox.ceiling(&["run", "scenario.toml", "--replicates", "1000000000"]);
    assert_eq!(told.code, Some(65));
    assert!(told.stderr.starts_with("error: the results of 2000000000 runs take "), "{}", told.stderr);
    assert_eq!(sandbox.names(""), ["scenario.toml"]);
}

#[test]
fn an_example_is_written_with_the_table_that_it_reads() {
    let sandbox = Sandbox::with("");
    let listed = sandbox.ceiling(&["init", "--example"]);
    assert!(listed.data().contains("identical_problem "), "{}", listed.stdout);
    assert_eq!(sandbox.ceiling(&["init", "--example", "identical_problem"]).code, Some(0));
    assert_eq!(sandbox.ceiling(&["check", "identical_problem.toml"]).code, Some(0));
    assert_snapshot!(sandbox.ceiling(&["init", "--example", "hub_celing"]).refusal(), @"
    exit code: 2
    error: there is no example `hub_celing`
      = help: did you mean `hub_ceiling`?
    ");
}

#[test]
fn runs_keep_their_manifest_when_a_search_writes_beside_them() {
    let sandbox = Sandbox::with(GOOD);
    for out in ["before", "out"] {
        sandbox.ceiling(&["run", "scenario.toml", "--out", out, "--quiet"]).data();
    }
    let compared = || sandbox.ceiling(&["compare", "before", "out", "--json"]).stdout;
    let alone = compared();
    sandbox
        .ceiling(&["find", "scenario.toml", "--seed", "7", "--agents-max", "20", "--out", "out", "--quiet"])
        .data();
    assert!(alone.contains("seed"), "{alone}");
    assert_eq!(compared(), alone);
}

#[test]
fn a_swarm_beyond_a_cap_on_memory_is_refused() {
    let sandbox = Sandbox::with(GOOD);
    let mut capped = sandbox.at_home(Command::new("sh"));
    capped.args([
        "-c",
        "ulimit -v 300000 && exec \"$0\" run scenario.toml --agents 1000000",
        env!("CARGO_BIN_EXE_ceiling"),
    ]);
    let told = sandbox.told(&capped.output().expect("a shell starts"));
    assert!(
        told.code == Some(65) && told.stderr.contains("a run of 1000000 agents takes more than"),
        "{told:?}"
    );
}
