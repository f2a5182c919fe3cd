//! Tests that Ctrl-C, SIGTERM and SIGKILL leave either the old or the new results, and that finished runs stay cached.
#![cfg(unix)]

use std::fs;
use std::io::{BufRead, BufReader, Read};
use std::process::{Child, Stdio};
use std::time::Duration;

use super::{GOOD, Sandbox};

/// Several seconds of work in runs of a few tenths of a second, which leaves time to interrupt it.
const LONG: &[&str] =
    &["--agents", "20000", "--replicates", "100", "--jobs", "1", "--set", "duration=1000 s"];

/// Starts the program, waits for a line on stderr that contains `marker`, and sends `signal`. Returns the exit code and
/// the rest of stderr, without progress lines.
fn interrupt(sandbox: &Sandbox, arguments: &[&str], marker: &str, signal: &str) -> (Option<i32>, String) {
    let mut command = sandbox.command(arguments);
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().expect("the program starts");
    let mut stderr = BufReader::new(child.stderr.take().expect("the stream is piped"));
    let mut line = String::new();
    while !line.contains(marker) {
        line.clear();
        assert_ne!(
            stderr.read_line(&mut line).expect("the output is UTF-8"),
            0,
            "the program exited before it printed `{marker}`"
        );
    }
    send(&child, signal);
    let mut rest = String::new();
    stderr.read_to_string(&mut rest).expect("the output is UTF-8");
    let code = child.wait().expect("the process exits").code();
    (code, rest.lines().filter(|line| !line.contains("events/s")).collect::<Vec<_>>().join("\n"))
}

fn send(child: &Child, signal: &str) {
    super::kill(signal, &child.id().to_string());
}

/// Replaces each number in `text` with `N`, because the counts depend on when the signal arrived.
fn without_counts(text: &str) -> String {
    let words = text.split(' ').map(|word| match word.parse::<u64>() {
        Ok(_) => "N",
        Err(_) => word,
    });
    words.collect::<Vec<_>>().join(" ")
}

#[test]
fn ctrl_c_preserves_the_previous_results_and_reports_progress() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]).data();
    let before = sandbox.contents("out");
    let run = [&["run", "scenario.toml", "--out", "out"], LONG].concat();
    let (code, stderr) = interrupt(&sandbox, &run, " runs done", "-INT");
    assert_eq!(code, Some(75), "{stderr}");
    insta::assert_snapshot!(without_counts(&stderr), @"
    interrupted after N of N runs; out is unchanged
      = help: finished runs are cached; repeat the command to resume
    ");
    assert_eq!(sandbox.contents("out"), before);
    assert_eq!(sandbox.names(""), ["out", "out.cells", "scenario.toml"], "no temporary files may remain");
}

#[test]
fn sigterm_before_the_first_run_finishes_leaves_no_files() {
    let sandbox = Sandbox::with(GOOD);
    let run = ["run", "scenario.toml", "--out", "out", "--agents", "1000000", "--set", "duration=1000 s"];
    let child = sandbox.command(&run).stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
    let child = child.expect("the program starts");
    // Once the cache directory exists, the first run takes several seconds. A smaller agent count would run first.
    while !sandbox.path("out.cells").exists() {
        std::thread::sleep(Duration::from_millis(10));
    }
    std::thread::sleep(Duration::from_millis(200));
    send(&child, "-TERM");
    let output = sandbox.capture(&child.wait_with_output().expect("the process exits"));
    insta::assert_snapshot!(without_counts(&output.code_and_stderr()), @"
    exit code: 143
    interrupted after N of N runs; out was not created
    ");
    assert_eq!(output.code, Some(143));
    assert_eq!(sandbox.names(""), ["scenario.toml"]);
}

#[test]
fn an_interrupt_preserves_the_results_of_completed_scenarios() {
    let sandbox = Sandbox::with(GOOD);
    let long = GOOD.replace("[5, 10]", "[5000]").replace("\"60 s\"", "\"1000 s\"");
    sandbox.write("long.toml", long.replace("replicates = 2", "replicates = 100"));
    let run = ["run", "scenario.toml", "long.toml", "--jobs", "1"];
    let (code, stderr) = interrupt(&sandbox, &run, "10 of 100 runs done", "-INT");
    assert_eq!(code, Some(75), "{stderr}");
    insta::assert_snapshot!(without_counts(&stderr), @"
    the results in results/scenario are complete
    interrupted after N of N runs; results/long was not created
      = help: finished runs are cached; repeat the command to resume
    ");
    assert!(!sandbox.names("results").contains(&"long".to_owned()));
}

#[test]
fn a_kill_at_any_moment_leaves_the_old_results_or_the_new_ones() {
    let sandbox = Sandbox::with(GOOD);
    let run = |seed: &str| {
        let mut command =
            sandbox.command(&["run", "scenario.toml", "--quiet", "--out", "out", "--seed", seed]);
        command.stdout(Stdio::null()).spawn().expect("the program starts")
    };
    assert!(run("0").wait().expect("the process exits").success());
    for (delay_ms, seed) in (0..6).map(|step| 150 * step).zip(["1", "2"].into_iter().cycle()) {
        let mut child = run(seed);
        std::thread::sleep(Duration::from_millis(delay_ms));
        child.kill().expect("the process can be killed");
        child.wait().expect("the process exits");
        // Files are renamed one by one. A kill during the renames leaves results that `compare` rejects as damaged.
        if sandbox.ceiling(&["compare", "out", "out"]).code != Some(65) {
            assert_matches_manifest(&sandbox);
        }
    }
}

/// Asserts that every file in `out` matches its hash in the manifest.
fn assert_matches_manifest(sandbox: &Sandbox) {
    let contents = |name: &str| fs::read(sandbox.path("out").join(name)).expect("the file exists");
    let manifest: serde_json::Value = serde_json::from_slice(&contents("manifest.json")).expect("valid JSON");
    for (name, hash) in manifest["files_blake3"].as_object().expect("the manifest has hashes") {
        let found = blake3::hash(&contents(name)).to_hex().to_string();
        assert_eq!(hash.as_str(), Some(found.as_str()), "{name}");
    }
}

/// The test holds the lock of the directory, so the signal arrives while the command is about to replace its files.
#[test]
fn a_signal_waits_until_a_group_of_files_is_replaced() {
    let sandbox = Sandbox::with("old");
    let directory = fs::File::open(sandbox.path("")).expect("the sandbox exists");
    directory.lock().expect("the directory has no writer");
    let child = sandbox.command(&["init", "--force"]).stderr(Stdio::null()).spawn();
    let mut child = child.expect("the program starts");
    std::thread::sleep(Duration::from_millis(500));
    assert_eq!(sandbox.names(""), ["scenario.toml"], "a second writer waits");
    send(&child, "-TERM");
    drop(directory);
    child.wait().expect("the process exits");
    let files = sandbox.contents("");
    let is_old = files["scenario.toml"] == b"old";
    assert_eq!(files.len(), if is_old { 1 } else { 2 }, "{:?}", files.keys());
}
