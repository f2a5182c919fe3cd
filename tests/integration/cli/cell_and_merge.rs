//! Tests `ceiling cell` and `ceiling merge`. Merged shards must match the output of `ceiling run` byte for byte, or be
//! rejected with a reason.
#![cfg(unix)]

use std::fs;
use std::process::{Child, Command, Stdio};

use insta::assert_snapshot;

use super::{GOOD, Sandbox, read_results, repo_path};

/// Returns a scenario with eight cells: 2 topologies × 2 agent counts × 2 swept values.
fn eight_cell_scenario() -> String {
    let independent = "[[topology]]\nname = \"alone\"\n[topology.coordination.independent]\n";
    let sweep = "[[sweep.axis]]\nkey = \"agent.send\"\nvalues = [\"1 ms\", \"2 ms\"]\n";
    format!("{GOOD}\n{independent}\n{sweep}").replace("warm_up = \"10 s\"\n", "")
}

fn spawn_cell(sandbox: &Sandbox, index: usize, out: &str) -> Child {
    let index = index.to_string();
    let arguments = ["cell", "--plan", "scenario.toml", "--index", &index, "--out", out, "--quiet"];
    sandbox.command(&arguments).stdout(Stdio::null()).spawn().expect("the program starts")
}

/// Creates a sandbox with the scenario `text`, and computes its first `count` cells into `parts`.
fn with_cells(text: &str, count: usize) -> Sandbox {
    let sandbox = Sandbox::with(text);
    for index in 0..count {
        assert!(spawn_cell(&sandbox, index, "parts").wait().expect("the process exits").success());
    }
    sandbox
}

fn merge_error(sandbox: &Sandbox, arguments: &[&str]) -> String {
    sandbox.ceiling(&[&["merge", "parts", "--out", "merged", "--quiet"], arguments].concat()).failure()
}

/// Flips a bit of the byte at `offset` in the first shard.
fn corrupt_shard(sandbox: &Sandbox, offset: usize) {
    let path = sandbox.path("parts/cell-0-0001.segment");
    let mut bytes = fs::read(&path).expect("the file exists");
    bytes[offset] ^= 1;
    fs::write(&path, bytes).expect("the sandbox is writable");
}

#[test]
fn cells_computed_concurrently_in_any_order_merge_to_the_output_of_run() {
    let sandbox = Sandbox::with(eight_cell_scenario());
    let order = [(5, 2), (0, 7), (3, 6), (1, 4)];
    for (one, other) in order {
        for mut child in [spawn_cell(&sandbox, one, "parts"), spawn_cell(&sandbox, other, "parts")] {
            assert!(child.wait().expect("the process exits").success());
        }
    }
    assert_eq!(sandbox.names("parts").len(), 8, "each process writes one file");
    let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "whole", "--quiet"]);
    let merge = sandbox.ceiling(&["merge", "parts", "--out", "merged"]);
    assert_eq!(merge.data(), run.data());
    assert!(!merge.stderr.contains("note: recomputed "), "{}", merge.stderr);
    assert!(read_results(&sandbox, "merged") == read_results(&sandbox, "whole"));
}

#[test]
fn a_cached_cell_is_not_recomputed() {
    let sandbox = with_cells(GOOD, 1);
    let before = sandbox.contents("parts");
    let output = sandbox.ceiling(&["cell", "--plan", "scenario.toml", "--index", "0", "--out", "parts"]);
    assert_eq!(output.stderr, "cell 0 of 2 (hub, 5 agents): 2 runs saved in parts\n");
    assert!(sandbox.contents("parts") == before);
}

#[test]
fn shards_can_be_merged_from_several_directories() {
    let sandbox = with_cells(GOOD, 1);
    assert!(spawn_cell(&sandbox, 1, "more").wait().expect("the process exits").success());
    let merge = sandbox.ceiling(&["merge", "parts", "more", "--out", "merged", "--quiet"]);
    let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "whole", "--quiet"]);
    assert_eq!(merge.data(), run.data());
    assert!(read_results(&sandbox, "merged") == read_results(&sandbox, "whole"));
}

#[test]
fn missing_cells_are_listed_with_the_command_that_computes_them() {
    assert_snapshot!(merge_error(&with_cells(&eight_cell_scenario(), 5), &[]), @"
    exit code: 65
    error: 3 of 8 cells are missing: 5, 6, 7
      = help: compute each one, starting with `ceiling cell --plan scenario.toml --index 5 --out parts`
    ");
}

#[test]
fn merging_an_empty_or_missing_directory_fails() {
    let sandbox = Sandbox::with(GOOD);
    fs::create_dir(sandbox.path("parts")).expect("the sandbox is writable");
    assert_snapshot!(merge_error(&sandbox, &[]), @"
    exit code: 65
    error: there are no finished cells in parts
      = help: compute them with `ceiling cell --plan SCENARIO --index I --out DIR`
    ");
    assert_snapshot!(sandbox.ceiling(&["merge", "gone"]).failure(), @"
    exit code: 74
    error: gone: finished runs cannot be read: no such file or directory
      = help: pass the directory that `ceiling cell --out DIR` wrote to
    ");
}

#[test]
fn a_cell_index_outside_the_plan_is_rejected() {
    let arguments = ["cell", "--plan", "scenario.toml", "--index", "2", "--out", "parts"];
    let sandbox = Sandbox::with(GOOD);
    assert_snapshot!(sandbox.ceiling(&arguments).failure(), @"
    exit code: 2
    error: there is no cell 2
      = help: the plan has 2 cells, numbered from 0 to 1
    ");
    assert_eq!(sandbox.names(""), ["scenario.toml"], "no file may be written");
}

#[test]
fn a_shard_from_another_version_is_recomputed() {
    let sandbox = with_cells(GOOD, 2);
    corrupt_shard(&sandbox, 16);
    let merge = sandbox.ceiling(&["merge", "parts", "--out", "merged"]);
    let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "whole", "--quiet"]);
    assert_eq!(merge.data(), run.data());
    let note =
        "note: parts/cell-0-0001.segment is from another version of ceiling, so its runs will be recomputed";
    assert_eq!(merge.stderr.lines().next(), Some(note));
    assert!(read_results(&sandbox, "merged") == read_results(&sandbox, "whole"));
}

#[test]
fn many_concurrent_processes_lose_no_cells() {
    let sandbox = Sandbox::with(eight_cell_scenario());
    let arguments = ["--set", "agents=[2, 3, 4, 5, 6, 7]", "--set", "duration=20 s"];
    let compute = |index: usize| {
        let index = index.to_string();
        let spawn_cell =
            ["cell", "--plan", "scenario.toml", "--index", &index, "--out", "parts", "--jobs", "1", "-q"];
        sandbox.command(&[&spawn_cell, &arguments[..]].concat()).spawn().expect("the program starts")
    };
    for first in (0..24).step_by(8) {
        let processes: Vec<Child> = (first..first + 8).map(compute).collect();
        for mut process in processes {
            assert!(process.wait().expect("the process exits").success());
        }
    }
    let run = [&["run", "scenario.toml", "--out", "whole", "--quiet"], &arguments[..]].concat();
    let merge = sandbox.ceiling(&["merge", "parts", "--out", "merged"]);
    assert_eq!(merge.data(), sandbox.ceiling(&run).data());
    assert!(!merge.stderr.contains("note: recomputed "), "{}", merge.stderr);
}

#[test]
fn shards_can_be_merged_after_moving_them_with_their_inputs() {
    let distribution = "result = { empirical = { file = \"times.csv\", column = \"s\", unit = \"s\" } }";
    let text = GOOD.replace("result = { exponential = { mean = \"150 ms\" } }", distribution);
    let sandbox = Sandbox::with("");
    for directory in ["here", "there"] {
        fs::create_dir(sandbox.path(directory)).expect("the sandbox is writable");
    }
    sandbox.write("here/scenario.toml", text);
    sandbox.write("here/times.csv", "s\n0.1\n0.2\n");
    for index in ["0", "1"] {
        let spawn_cell =
            ["cell", "--plan", "here/scenario.toml", "--index", index, "--out", "here/parts", "-q"];
        sandbox.ceiling(&spawn_cell).data();
    }
    let root = sandbox.path("").display().to_string().into_bytes();
    let contains_root = |bytes: &Vec<u8>| bytes.windows(root.len()).any(|window| window == root);
    assert!(
        !sandbox.contents("here/parts").values().any(contains_root),
        "a shard must not contain an absolute path"
    );
    fs::rename(sandbox.path("here"), sandbox.path("there/here")).expect("the sandbox is writable");
    sandbox.ceiling(&["merge", "there/here/parts", "--out", "merged", "-q"]).data();
}

/// PID 1 of a container receives only the signals for which it has a handler.
#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs unshare, and the right to create namespaces"]
fn sigterm_stops_the_program_as_pid_1_with_namespaces() {
    let sandbox = Sandbox::with(GOOD);
    let long = "exec \"$1\" cell --plan scenario.toml --index 1 --out parts --set duration=1e7s --set agents=[9,999]";
    let mut command = Command::new("unshare");
    command.args(["--pid", "--fork", "--mount-proc", "sh", "-c", long, "sh", env!("CARGO_BIN_EXE_ceiling")]);
    let child = sandbox.isolate(command).stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
    let mut child = child.expect("unshare is installed");
    while !sandbox.path("parts").exists() {
        assert_eq!(
            child.try_wait().expect("the process can be polled"),
            None,
            "unshare cannot create a PID namespace here"
        );
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    let children = format!("/proc/{0}/task/{0}/children", child.id());
    let first = fs::read_to_string(children).expect("/proc lists the child processes");
    // The directory exists before the runs are counted. The 14th field is the CPU time, in hundredths of a second.
    let cpu_ticks = || -> u64 {
        let status = fs::read_to_string(format!("/proc/{}/stat", first.trim())).expect("the process runs");
        status.split(' ').nth(13).and_then(|field| field.parse().ok()).expect("the status has a CPU time")
    };
    while cpu_ticks() < 20 {
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    super::kill("-TERM", first.trim());
    let output = sandbox.capture(&child.wait_with_output().expect("the process exits"));
    assert!(output.stderr.contains("interrupted after 0 of 2 runs"), "{}", output.stderr);
}

#[test]
fn a_shard_from_a_machine_with_different_arithmetic_is_rejected() {
    let sandbox = with_cells(GOOD, 2);
    corrupt_shard(&sandbox, 16 + 32);
    let error = merge_error(&sandbox, &[]);
    let expected =
        "exit code: 65\nerror: parts/cell-0-0001.segment is from a machine that computes different results: ";
    assert!(error.starts_with(expected), "{error}");
}

#[test]
fn a_damaged_shard_is_rejected() {
    let sandbox = with_cells(GOOD, 2);
    corrupt_shard(&sandbox, 200);
    assert_snapshot!(merge_error(&sandbox, &[]), @"
    exit code: 65
    error: parts/cell-0-0001.segment is corrupt, and its cells cannot be read
      = help: delete it and merge again to see the missing cells and the command that computes them
    ");
}

#[test]
fn cells_from_different_plans_are_rejected() {
    let sandbox = with_cells(GOOD, 1);
    sandbox.write("other.toml", GOOD.replace("seed = 1", "seed = 2"));
    sandbox.ceiling(&["cell", "--plan", "other.toml", "--index", "1", "--out", "parts"]).data();
    let error = merge_error(&sandbox, &[]);
    assert!(error.starts_with("exit code: 65\nerror: the cells belong to two different plans: "), "{error}");
}

#[test]
fn a_plan_that_changed_after_its_cells_were_computed_is_rejected() {
    let sandbox = with_cells(GOOD, 2);
    sandbox.write("scenario.toml", GOOD.replace("seed = 1", "seed = 2"));
    assert_snapshot!(merge_error(&sandbox, &["--plan", "scenario.toml"]), @"
    exit code: 65
    error: the cells do not match the current contents of scenario.toml
      = help: restore the original file, or recompute the cells
    ");
    let output = sandbox.ceiling(&["merge", "parts", "--out", "merged", "--quiet"]);
    assert_eq!(output.code, Some(0), "the shards contain their own copy of the scenario: {}", output.stderr);
}

/// Creates a sandbox with a trace, a scenario that replays it, and the shard of the scenario's first cell.
fn with_trace() -> Sandbox {
    let sandbox = with_cells("", 0);
    sandbox.write("calls.csv", "arrival_s,work_s\n0,1\n20,1\n40,1\n");
    let trace = "[workload.arrivals.trace]\nformat = \"csv\"\nfile = \"calls.csv\"\n";
    sandbox.write("scenario.toml", format!("{GOOD}\n{trace}"));
    assert!(spawn_cell(&sandbox, 0, "parts").wait().expect("the process exits").success());
    sandbox
}

#[test]
fn shards_computed_before_a_trace_changed_are_rejected() {
    let sandbox = with_trace();
    assert!(spawn_cell(&sandbox, 1, "parts").wait().expect("the process exits").success());
    sandbox.write("calls.csv", "arrival_s,work_s\n0,2\n20,2\n40,2\n");
    assert_snapshot!(merge_error(&sandbox, &[]), @"
    exit code: 65
    error: calls.csv has changed since the cells were computed
      = help: restore the original file, or recompute the cells
    ");
}

#[test]
fn a_trace_change_between_two_shards_invalidates_the_older_shard() {
    let sandbox = with_trace();
    sandbox.write("calls.csv", "arrival_s,work_s\n0,2\n20,2\n40,2\n");
    assert!(spawn_cell(&sandbox, 1, "parts").wait().expect("the process exits").success());
    assert_snapshot!(sandbox.ceiling(&["merge", "parts", "--out", "merged"]).failure(), @"
    exit code: 65
    note: skipping the cells in parts that were computed before calls.csv changed
    error: 1 of 2 cells is missing: 0
      = help: compute each one, starting with `ceiling cell --plan scenario.toml --index 0 --out parts`
    ");
    assert!(spawn_cell(&sandbox, 0, "parts").wait().expect("the process exits").success());
    let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "whole", "--quiet"]);
    assert_eq!(sandbox.ceiling(&["merge", "parts", "--out", "merged", "--quiet"]).data(), run.data());
}

#[test]
fn the_command_for_a_missing_cell_can_be_pasted() {
    let sandbox = Sandbox::with("");
    sandbox.write("my plan.toml", GOOD);
    let set = "duration=\"30 s\"";
    let spawn_cell =
        ["cell", "--plan", "my plan.toml", "--index", "0", "--out", "its parts", "--set", set, "-q"];
    sandbox.ceiling(&spawn_cell).data();
    let output = sandbox.ceiling(&["merge", "its parts", "--out", "merged"]);
    let command =
        output.stderr.split('`').nth(1).expect("the help contains a command").replace("ceiling", "\"$0\"");
    let mut shell = Command::new("sh");
    shell.args(["-c", &command, env!("CARGO_BIN_EXE_ceiling")]);
    let pasted = sandbox.capture(&sandbox.isolate(shell).output().expect("a shell starts"));
    assert_eq!(pasted.code, Some(0), "{command}: {}", pasted.stderr);
    sandbox.ceiling(&["merge", "its parts", "--out", "merged"]).data();
}

/// Extracts the Slurm script and the Kubernetes command from the cluster guide. Returns the shell, the name of the
/// index variable, the script and the highest index for each.
fn scripts(document: &str) -> [(&'static str, &'static str, String, u32); 2] {
    let number = |prefix: &str| {
        let (_, rest) =
            document.split_once(prefix).unwrap_or_else(|| panic!("the guide does not contain {prefix}"));
        let digits: String = rest.chars().take_while(char::is_ascii_digit).collect();
        digits.parse::<u32>().expect("a number follows")
    };
    let (_, rest) = document.split_once("```bash\n").expect("the guide has a Slurm script");
    let (slurm, _) = rest.split_once("```").expect("the code block is closed");
    let is_cell_command =
        |line: &&str| line.trim().starts_with("ceiling cell") && line.contains("JOB_COMPLETION_INDEX");
    let kubernetes = document.lines().find(is_cell_command).expect("the guide has a Kubernetes command");
    [
        ("bash", "SLURM_ARRAY_TASK_ID", slurm.to_owned(), number("--array=0-")),
        ("sh", "JOB_COMPLETION_INDEX", kubernetes.trim().to_owned(), number("completions: ") - 1),
    ]
}

#[test]
#[ignore = "needs bash"]
fn the_commands_in_the_cluster_guide_compute_all_cells_with_tools() {
    let document = fs::read_to_string(repo_path("docs/how-to/run-on-a-cluster.md")).expect("the file exists");
    for (shell, variable, script, last) in scripts(&document) {
        let sandbox = Sandbox::with("");
        sandbox.ceiling(&["init", "--force"]).data();
        let binary = repo_path(env!("CARGO_BIN_EXE_ceiling"));
        let directory = binary.parent().expect("the binary has a parent directory").display().to_string();
        let path = format!("{directory}:{}", std::env::var("PATH").unwrap_or_default());
        for index in (0..=last).rev() {
            let mut command = Command::new(shell);
            command.args(["-c", &script]).env("PATH", &path).env(variable, index.to_string());
            let output = sandbox.capture(&sandbox.isolate(command).output().expect("a shell starts"));
            assert_eq!(output.code, Some(0), "{}", output.stderr);
        }
        let merge = sandbox.ceiling(&["merge", "parts", "--out", "results/scenario", "--quiet"]);
        let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "whole", "--quiet"]);
        assert_eq!(merge.data(), run.data());
        assert!(read_results(&sandbox, "results/scenario") == read_results(&sandbox, "whole"));
    }
}
