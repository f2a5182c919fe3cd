//! Parts: cells that were computed one by one are merged to the bytes of a run, or refused with a reason.
#![cfg(unix)]

use std::fs;
use std::process::{Child, Command, Stdio};

use insta::assert_snapshot;

use super::resumed::results;
use super::{GOOD, Sandbox, shipped};

/// Two topologies at two sizes and two values: eight cells.
fn swept() -> String {
    let independent = "[[topology]]\nname = \"alone\"\n[topology.coordination.independent]\n";
    let sweep = "[[sweep.axis]]\nkey = \"agent.send\"\nvalues = [\"1 ms\", \"2 ms\"]\n";
    format!("{GOOD}\n{independent}\n{sweep}").replace("warm_up = \"10 s\"\n", "")
}

fn cell(sandbox: &Sandbox, index: usize, out: &str) -> Child {
    let index = index.to_string();
    let arguments = ["cell", "--plan", "scenario.toml", "--index", &index, "--out", out, "--quiet"];
    sandbox.command(&arguments).stdout(Stdio::null()).spawn().expect("the program starts")
}

/// A folder with the first cells of the scenario.
fn with_cells(text: &str, count: usize) -> Sandbox {
    let sandbox = Sandbox::with(text);
    for index in 0..count {
        assert!(cell(&sandbox, index, "parts").wait().expect("it ends").success());
    }
    sandbox
}

fn merged(sandbox: &Sandbox, arguments: &[&str]) -> String {
    sandbox.ceiling(&[&["merge", "parts", "--out", "merged", "--quiet"], arguments].concat()).refusal()
}

/// Changes a byte of the first cache file.
fn spoil(sandbox: &Sandbox, at: usize) {
    let path = sandbox.path("parts/cell-0-0001.segment");
    let mut bytes = fs::read(&path).expect("it is there");
    bytes[at] ^= 1;
    fs::write(&path, bytes).expect("it is ours");
}

#[test]
fn cells_in_any_order_by_two_processes_are_merged_to_the_bytes_of_a_run() {
    let sandbox = Sandbox::with(swept());
    let order = [(5, 2), (0, 7), (3, 6), (1, 4)];
    for (one, other) in order {
        for mut child in [cell(&sandbox, one, "parts"), cell(&sandbox, other, "parts")] {
            assert!(child.wait().expect("it ends").success());
        }
    }
    assert_eq!(sandbox.names("parts").len(), 8, "a file for each process");
    let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "whole", "--quiet"]);
    let merge = sandbox.ceiling(&["merge", "parts", "--out", "merged"]);
    assert_eq!(merge.data(), run.data());
    assert!(!merge.stderr.contains("computed here"), "{}", merge.stderr);
    assert!(results(&sandbox, "merged") == results(&sandbox, "whole"));
}

#[test]
fn a_cell_that_is_there_is_not_computed_again() {
    let sandbox = with_cells(GOOD, 1);
    let before = sandbox.contents("parts");
    let told = sandbox.ceiling(&["cell", "--plan", "scenario.toml", "--index", "0", "--out", "parts"]);
    assert_eq!(told.stderr, "cell 0 of 2, hub with 5 agents: 2 runs are in parts\n");
    assert!(sandbox.contents("parts") == before);
}

#[test]
fn parts_may_come_from_several_folders() {
    let sandbox = with_cells(GOOD, 1);
    assert!(cell(&sandbox, 1, "more").wait().expect("it ends").success());
    let merge = sandbox.ceiling(&["merge", "parts", "more", "--out", "merged", "--quiet"]);
    let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "whole", "--quiet"]);
    assert_eq!(merge.data(), run.data());
    assert!(results(&sandbox, "merged") == results(&sandbox, "whole"));
}

#[test]
fn missing_cells_are_named_with_the_command_that_computes_them() {
    assert_snapshot!(merged(&with_cells(&swept(), 5), &[]), @"
    exit code: 65
    error: 3 of 8 cells are missing: 5, 6, 7
      = help: compute each: `ceiling cell --plan scenario.toml --index 5 --out parts`
    ");
}

#[test]
fn no_cells_are_no_results() {
    let sandbox = Sandbox::with(GOOD);
    fs::create_dir(sandbox.path("parts")).expect("the folder is ours");
    assert_snapshot!(merged(&sandbox, &[]), @"
    exit code: 65
    error: there are no finished cells in parts
      = help: compute them with `ceiling cell --plan SCENARIO --index I --out DIR`
    ");
    assert_snapshot!(sandbox.ceiling(&["merge", "gone"]).refusal(), @"
    exit code: 74
    error: gone: finished runs cannot be read: no such file or directory
      = help: name the folder that `ceiling cell --out DIR` has written to
    ");
}

#[test]
fn a_cell_that_the_plan_does_not_have_is_refused() {
    let arguments = ["cell", "--plan", "scenario.toml", "--index", "2", "--out", "parts"];
    let sandbox = Sandbox::with(GOOD);
    assert_snapshot!(sandbox.ceiling(&arguments).refusal(), @"
    exit code: 2
    error: there is no cell 2
      = help: the plan has 2 cells, counted from 0 to 1
    ");
    assert_eq!(sandbox.names(""), ["scenario.toml"], "nothing is left");
}

#[test]
fn a_part_of_another_version_is_computed_again() {
    let sandbox = with_cells(GOOD, 2);
    spoil(&sandbox, 16);
    let merge = sandbox.ceiling(&["merge", "parts", "--out", "merged"]);
    let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "whole", "--quiet"]);
    assert_eq!(merge.data(), run.data());
    let told =
        "note: parts/cell-0-0001.segment was made by another version of the program: its runs are done again";
    assert_eq!(merge.stderr.lines().next(), Some(told));
    assert!(results(&sandbox, "merged") == results(&sandbox, "whole"));
}

#[test]
fn many_processes_at_once_lose_nothing() {
    let sandbox = Sandbox::with(swept());
    let arguments = ["--set", "agents=[2, 3, 4, 5, 6, 7]", "--set", "duration=20 s"];
    let compute = |index: usize| {
        let index = index.to_string();
        let cell =
            ["cell", "--plan", "scenario.toml", "--index", &index, "--out", "parts", "--jobs", "1", "-q"];
        sandbox.command(&[&cell, &arguments[..]].concat()).spawn().expect("the program starts")
    };
    for first in (0..24).step_by(8) {
        let processes: Vec<Child> = (first..first + 8).map(compute).collect();
        for mut process in processes {
            assert!(process.wait().expect("it ends").success());
        }
    }
    let run = [&["run", "scenario.toml", "--out", "whole", "--quiet"], &arguments[..]].concat();
    let merge = sandbox.ceiling(&["merge", "parts", "--out", "merged"]);
    assert_eq!(merge.data(), sandbox.ceiling(&run).data());
    assert!(!merge.stderr.contains("computed here"), "{}", merge.stderr);
}

#[test]
fn parts_are_merged_where_they_were_moved_with_what_they_read() {
    let law = "result = { empirical = { file = \"times.csv\", column = \"s\", unit = \"s\" } }";
    let text = GOOD.replace("result = { exponential = { mean = \"150 ms\" } }", law);
    let sandbox = Sandbox::with("");
    for folder in ["here", "there"] {
        fs::create_dir(sandbox.path(folder)).expect("the folder is ours");
    }
    sandbox.write("here/scenario.toml", text);
    sandbox.write("here/times.csv", "s\n0.1\n0.2\n");
    for index in ["0", "1"] {
        let cell = ["cell", "--plan", "here/scenario.toml", "--index", index, "--out", "here/parts", "-q"];
        sandbox.ceiling(&cell).data();
    }
    let home = sandbox.path("").display().to_string().into_bytes();
    let is_home = |bytes: &Vec<u8>| bytes.windows(home.len()).any(|window| window == home);
    assert!(!sandbox.contents("here/parts").values().any(is_home), "a part holds no path from the root");
    fs::rename(sandbox.path("here"), sandbox.path("there/here")).expect("it is ours");
    sandbox.ceiling(&["merge", "there/here/parts", "--out", "merged", "-q"]).data();
}

/// The first process of a container gets only the signals for which it has a handler.
#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs unshare, and the right to create namespaces"]
fn the_first_process_of_a_container_ends_when_it_is_told_to_with_namespaces() {
    let sandbox = Sandbox::with(GOOD);
    let long = "exec \"$1\" cell --plan scenario.toml --index 1 --out parts --set duration=1e7s --set agents=[9,999]";
    let mut command = Command::new("unshare");
    command.args(["--pid", "--fork", "--mount-proc", "sh", "-c", long, "sh", env!("CARGO_BIN_EXE_ceiling")]);
    let child = sandbox.at_home(command).stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
    let mut child = child.expect("unshare is installed");
    while !sandbox.path("parts").exists() {
        assert_eq!(child.try_wait().expect("it is ours"), None, "unshare cannot create a PID namespace here");
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    let children = format!("/proc/{0}/task/{0}/children", child.id());
    let first = fs::read_to_string(children).expect("the system tells of them");
    super::kill("-TERM", first.trim());
    let told = sandbox.told(&child.wait_with_output().expect("it ends"));
    assert!(told.stderr.contains("interrupted: 0 of 2 runs were done"), "{}", told.stderr);
}

#[test]
fn a_part_of_a_machine_that_computes_other_figures_is_refused() {
    let sandbox = with_cells(GOOD, 2);
    spoil(&sandbox, 16 + 32);
    let told = merged(&sandbox, &[]);
    let expected =
        "exit code: 65\nerror: parts/cell-0-0001.segment was made on a machine that computes other figures: ";
    assert!(told.starts_with(expected), "{told}");
}

#[test]
fn a_damaged_part_is_refused() {
    let sandbox = with_cells(GOOD, 2);
    spoil(&sandbox, 200);
    assert_snapshot!(merged(&sandbox, &[]), @"
    exit code: 65
    error: parts/cell-0-0001.segment is damaged: cells in it cannot be read
      = help: remove it and merge again: what is missing then is told, with the command that computes it
    ");
}

#[test]
fn cells_of_two_plans_are_refused() {
    let sandbox = with_cells(GOOD, 1);
    sandbox.write("other.toml", GOOD.replace("seed = 1", "seed = 2"));
    sandbox.ceiling(&["cell", "--plan", "other.toml", "--index", "1", "--out", "parts"]).data();
    let told = merged(&sandbox, &[]);
    assert!(told.starts_with("exit code: 65\nerror: there are cells of two plans: of "), "{told}");
}

#[test]
fn a_plan_that_has_changed_since_is_refused() {
    let sandbox = with_cells(GOOD, 2);
    sandbox.write("scenario.toml", GOOD.replace("seed = 1", "seed = 2"));
    assert_snapshot!(merged(&sandbox, &["--plan", "scenario.toml"]), @"
    exit code: 65
    error: the cells are not of scenario.toml as it is now
      = help: put back what they were computed from, or compute them again
    ");
    let told = sandbox.ceiling(&["merge", "parts", "--out", "merged", "--quiet"]);
    assert_eq!(told.code, Some(0), "the parts carry what they are of: {}", told.stderr);
}

/// A folder with a trace, a scenario that replays it, and a cell of the scenario.
fn with_trace() -> Sandbox {
    let sandbox = with_cells("", 0);
    sandbox.write("calls.csv", "arrival_s,work_s\n0,1\n20,1\n40,1\n");
    let trace = "[workload.arrivals.trace]\nformat = \"csv\"\nfile = \"calls.csv\"\n";
    sandbox.write("scenario.toml", format!("{GOOD}\n{trace}"));
    assert!(cell(&sandbox, 0, "parts").wait().expect("it ends").success());
    sandbox
}

#[test]
fn parts_from_before_a_trace_was_changed_are_refused() {
    let sandbox = with_trace();
    assert!(cell(&sandbox, 1, "parts").wait().expect("it ends").success());
    sandbox.write("calls.csv", "arrival_s,work_s\n0,2\n20,2\n40,2\n");
    assert_snapshot!(merged(&sandbox, &[]), @"
    exit code: 65
    error: calls.csv has changed since the cells were computed
      = help: put back what they were computed from, or compute them again
    ");
}

#[test]
fn a_trace_that_was_changed_between_two_parts_is_noticed() {
    let sandbox = with_trace();
    sandbox.write("calls.csv", "arrival_s,work_s\n0,2\n20,2\n40,2\n");
    assert!(cell(&sandbox, 1, "parts").wait().expect("it ends").success());
    assert_snapshot!(sandbox.ceiling(&["merge", "parts", "--out", "merged"]).refusal(), @"
    exit code: 65
    note: parts has cells from before calls.csv was changed: they are left out
    error: 1 of 2 cells is missing: 0
      = help: compute each: `ceiling cell --plan scenario.toml --index 0 --out parts`
    ");
    assert!(cell(&sandbox, 0, "parts").wait().expect("it ends").success());
    let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "whole", "--quiet"]);
    assert_eq!(sandbox.ceiling(&["merge", "parts", "--out", "merged", "--quiet"]).data(), run.data());
}

#[test]
fn the_command_for_a_missing_cell_can_be_pasted() {
    let sandbox = Sandbox::with("");
    sandbox.write("my plan.toml", GOOD);
    let set = "duration=\"30 s\"";
    let cell = ["cell", "--plan", "my plan.toml", "--index", "0", "--out", "its parts", "--set", set, "-q"];
    sandbox.ceiling(&cell).data();
    let told = sandbox.ceiling(&["merge", "its parts", "--out", "merged"]);
    let command = told.stderr.split('`').nth(1).expect("a command is told").replace("ceiling", "\"$0\"");
    let mut shell = Command::new("sh");
    shell.args(["-c", &command, env!("CARGO_BIN_EXE_ceiling")]);
    let pasted = sandbox.told(&sandbox.at_home(shell).output().expect("there is a shell"));
    assert_eq!(pasted.code, Some(0), "{command}: {}", pasted.stderr);
    sandbox.ceiling(&["merge", "its parts", "--out", "merged"]).data();
}

/// What of the document computes cells: the shell, the variable with the index, the script and the highest index. For
/// Slurm it is the whole script, for Kubernetes one command.
fn scripts(document: &str) -> [(&'static str, &'static str, String, u32); 2] {
    let number = |words: &str| {
        let (_, rest) =
            document.split_once(words).unwrap_or_else(|| panic!("{words} stands in the document"));
        let digits: String = rest.chars().take_while(char::is_ascii_digit).collect();
        digits.parse::<u32>().expect("a number follows")
    };
    let (_, rest) = document.split_once("```bash\n").expect("there is a script for Slurm");
    let (slurm, _) = rest.split_once("```").expect("it ends");
    let is_one =
        |line: &&str| line.trim().starts_with("ceiling cell") && line.contains("JOB_COMPLETION_INDEX");
    let kubernetes = document.lines().find(is_one).expect("there is a command for Kubernetes");
    [
        ("bash", "SLURM_ARRAY_TASK_ID", slurm.to_owned(), number("--array=0-")),
        ("sh", "JOB_COMPLETION_INDEX", kubernetes.trim().to_owned(), number("completions: ") - 1),
    ]
}

#[test]
#[ignore = "needs bash"]
fn the_commands_of_the_document_compute_all_cells_with_tools() {
    let document = fs::read_to_string(shipped("docs/how-to/run-on-a-cluster.md")).expect("it is there");
    for (shell, variable, script, last) in scripts(&document) {
        let sandbox = Sandbox::with("");
        sandbox.ceiling(&["init", "--force"]).data();
        let here = shipped(env!("CARGO_BIN_EXE_ceiling"));
        let folder = here.parent().expect("it lies in a folder").display().to_string();
        let path = format!("{folder}:{}", std::env::var("PATH").unwrap_or_default());
        for index in (0..=last).rev() {
            let mut command = Command::new(shell);
            command.args(["-c", &script]).env("PATH", &path).env(variable, index.to_string());
            let told = sandbox.told(&sandbox.at_home(command).output().expect("there is a shell"));
            assert_eq!(told.code, Some(0), "{}", told.stderr);
        }
        let merge = sandbox.ceiling(&["merge", "parts", "--out", "results/scenario", "--quiet"]);
        let run = sandbox.ceiling(&["run", "scenario.toml", "--out", "whole", "--quiet"]);
        assert_eq!(merge.data(), run.data());
        assert!(results(&sandbox, "results/scenario") == results(&sandbox, "whole"));
    }
}
