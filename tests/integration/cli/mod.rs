//! End-to-end tests of the `ceiling` binary. Each test runs it in a temporary directory.
//!
//! Snapshots pin the error messages, because users depend on them to fix their input.

mod answers;
mod bad_axes;
mod bad_expectations;
mod bad_files;
mod bad_knowledge;
mod bad_maps;
mod bad_providers;
mod bad_scenarios;
mod bad_sweeps;
mod bad_traces;
mod bad_values;
mod basis;
mod bottlenecks;
mod ceiling_expectations;
mod ceiling_gate;
mod cell_and_merge;
mod ci_output;
mod command_line;
mod compare;
mod contradictions;
mod cost;
mod counted_once;
mod defaults;
mod designs;
mod dry_run;
mod effort;
mod estimates;
mod evidence;
mod expectations;
mod explain;
mod failed_work;
mod fair_comparison;
mod find;
mod find_agents;
mod forecast_checks;
mod form;
mod fuzz;
mod gates;
mod harmless_changes;
mod help_and_schema;
mod idle_agents;
mod import_doubts;
mod import_queries;
mod judged_search;
#[cfg(target_os = "linux")]
mod large_scenarios;
mod leases;
mod list_search;
#[cfg(target_os = "linux")]
mod memory;
mod model_server;
mod named_systems;
mod names;
mod notes;
mod one_answer;
mod one_judge;
mod other_version;
mod output_directory;
mod overwriting;
mod parts;
mod percentiles;
mod pipes;
mod plain_table;
mod plan;
#[path = "../../../crates/queries/tests/queries/population.rs"]
mod population;
mod precision;
mod printed_tables;
#[cfg(unix)]
mod probe;
mod product;
mod read_back;
mod readme_command;
#[cfg(unix)]
mod record;
mod recovery;
mod reproduce;
mod require;
mod resources;
mod run;
mod run_cache;
mod run_lengths;
mod semantic_cache;
mod sentences;
mod servers;
mod settings;
mod settling;
mod shared;
mod sharing;
mod signals;
mod spellings;
mod sweep_axes;
mod sweeps;
mod table_spellings;
mod teams;
mod trace_command;
mod trace_formats;
mod unseen_loads;
mod verdicts;
mod wait_cycles;
mod watch;
mod why;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use ceiling_testing::record_numbers;
use tempfile::TempDir;

/// A small valid scenario. Tests of invalid input replace a piece of it.
const GOOD: &str = r#"seed = 1
replicates = 2
agents = [5, 10]
duration = "60 s"
warm_up = "10 s"

[[topology]]
name = "hub"
[topology.coordination.hub]
cores = 2
result = { exponential = { mean = "150 ms" } }
[topology.transport]
loss = 0.01
"#;

/// Ends each search early, for a test that needs no precise ceiling.
const ROUGH: [&str; 2] = ["--set", "ceiling.precision=10 %"];

/// Leaves no events to the search that follows a run, for a test that reads only the results of the listed agent counts.
const NO_SEARCH: [&str; 2] = ["--set", "ceiling.events_max=1"];

/// A temporary working directory for the program.
struct Sandbox {
    directory: TempDir,
}

/// The exit code and output of a command. `code` is `None` if a signal killed the process.
#[derive(Debug)]
struct CommandOutput {
    code: Option<i32>,
    stdout: String,
    stderr: String,
}

impl Sandbox {
    /// Creates a directory with `text` in `scenario.toml`.
    fn with(text: impl AsRef<[u8]>) -> Self {
        let sandbox =
            Sandbox { directory: tempfile::tempdir().expect("a temporary directory can be created") };
        sandbox.write("scenario.toml", text);
        sandbox
    }

    fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        fs::write(self.path(name), bytes).expect("the sandbox is writable");
    }

    /// Builds a `ceiling` command that runs in the sandbox.
    fn command(&self, arguments: &[&str]) -> Command {
        let mut command = crate::program();
        command.args(arguments);
        self.isolate(command)
    }

    /// Makes `command` run in the sandbox, without the environment variables that affect color, line width, backtraces
    /// and CI output.
    fn isolate(&self, mut command: Command) -> Command {
        command.current_dir(self.directory.path());
        let terminal_variables = ["NO_COLOR", "CLICOLOR", "CLICOLOR_FORCE", "COLUMNS", "RUST_BACKTRACE"];
        let ci_variables = ["GITHUB_ACTIONS", "GITHUB_STEP_SUMMARY"];
        for variable in terminal_variables.into_iter().chain(ci_variables) {
            command.env_remove(variable);
        }
        // A recorder would forward the tests' spans to the developer's backend.
        let is_of_tracing = |name: &std::ffi::OsString| {
            ["OTEL_", "LANGSMITH_", "LANGCHAIN_"]
                .iter()
                .any(|prefix| name.to_string_lossy().starts_with(prefix))
        };
        for name in std::env::vars_os().map(|(name, _)| name).filter(is_of_tracing) {
            command.env_remove(name);
        }
        command.env("CEILING_STRICT", "1");
        // `form.rs` tests the default width. The other tests look for phrases and rows, which must stay on one line.
        if !command.get_args().any(|argument| ["help", "--help", "-h"].iter().any(|one| argument == *one)) {
            command.env("COLUMNS", "10000");
        }
        command
    }

    fn ceiling(&self, arguments: &[&str]) -> CommandOutput {
        self.capture(&self.command(arguments).output().expect("the program starts"))
    }

    /// Runs `ceiling` with its default line width.
    fn narrow(&self, arguments: &[&str]) -> CommandOutput {
        self.capture(&self.command(arguments).env_remove("COLUMNS").output().expect("the program starts"))
    }

    /// Decodes a process's output, and replaces the sandbox's path with `[FOLDER]`. The numbers on stdout count toward
    /// the fingerprint of the test.
    fn capture(&self, output: &Output) -> CommandOutput {
        let text = |bytes: &[u8]| {
            let text = String::from_utf8(bytes.to_vec()).expect("the output is UTF-8");
            text.replace(&*self.directory.path().to_string_lossy(), "[FOLDER]")
        };
        let (stdout, stderr) = (text(&output.stdout), text(&output.stderr));
        // The JSON of a plan ends with its scenario and the program's version, which are no results.
        record_numbers(stdout.split("\n  \"inputs\": {").next().unwrap_or_default());
        CommandOutput { code: output.status.code(), stdout, stderr }
    }

    /// Reads all files in the directory `name`, and returns their contents by file name.
    fn contents(&self, name: &str) -> BTreeMap<String, Vec<u8>> {
        let names = self.names(name).into_iter();
        names
            .map(|file| {
                (file.clone(), fs::read(self.path(name).join(file)).expect("the entry is a readable file"))
            })
            .collect()
    }

    /// Lists the directory `name` in sorted order, including hidden entries.
    fn names(&self, name: &str) -> Vec<String> {
        names_in(&self.path(name))
    }
}

/// Reads all files in a results directory except `timing.csv`, which depends on the machine.
fn read_results(sandbox: &Sandbox, directory: &str) -> BTreeMap<String, Vec<u8>> {
    let mut files = sandbox.contents(directory);
    assert!(files.remove("timing.csv").is_some(), "{directory} has no results");
    files
}

fn names_in(directory: &Path) -> Vec<String> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let mut names: Vec<String> =
        entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}

impl CommandOutput {
    /// Formats the exit code and stderr of a failed command. Asserts that stdout is empty and that stderr has no color.
    fn failure(&self) -> String {
        assert_eq!(self.stdout, "", "a failed command must not write to stdout");
        assert!(!self.stderr.contains('\x1b'), "stderr must have no color when it is not a terminal");
        self.code_and_stderr()
    }

    fn code_and_stderr(&self) -> String {
        let code = self.code.map_or_else(|| "a signal".to_owned(), |code| code.to_string());
        format!("exit code: {code}\n{}", self.stderr)
    }

    /// Asserts that the command succeeded, and returns its stdout.
    fn data(&self) -> &str {
        assert_eq!(self.code, Some(0), "{}", self.stderr);
        &self.stdout
    }
}

/// Returns the error that `ceiling check` reports for [`GOOD`] with the first `from` replaced by `to`.
fn check_error(from: &str, to: &str) -> String {
    assert!(GOOD.contains(from), "the scenario does not contain {from}");
    Sandbox::with(GOOD.replacen(from, to, 1)).ceiling(&["check", "scenario.toml"]).failure()
}

/// Resolves a path relative to the repository root.
fn repo_path(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

/// Sends a signal to a process with the shell's builtin `kill`. Minimal systems have no `kill` program.
#[cfg(unix)]
fn kill(signal: &str, process: &str) {
    let sent = Command::new("sh").args(["-c", "kill \"$0\" \"$1\"", signal, process]).status();
    assert!(sent.expect("a shell starts").success());
}
