//! Released: what worked with a released version goes on working: command lines, scenarios, columns and programs.
//!
//! `tests/released` holds small scenarios, command lines with what the released program made of them, and programs
//! written against the released library. Nothing in there is ever changed to make a test pass; more may be added.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use serde_json::Value;
use tempfile::TempDir;

#[path = "../released/programs/before_release.rs"]
mod before_release;
#[path = "../released/programs/experiment.rs"]
mod experiment;
#[path = "../released/programs/fabric_signatures.rs"]
mod fabric_signatures;
#[path = "../released/programs/import.rs"]
mod import;
#[path = "../released/programs/planes.rs"]
mod planes;
#[path = "../released/programs/recorder.rs"]
mod recorder;
#[path = "../released/programs/router.rs"]
mod router;
#[path = "../released/programs/search.rs"]
mod search;
#[path = "../released/programs/signatures.rs"]
mod signatures;
#[path = "../released/programs/study.rs"]
mod study;
#[path = "../released/programs/traits.rs"]
mod traits;
// Names the whole public API of d83aa13. The test is that it compiles.
#[path = "../released/surface.rs"]
#[rustfmt::skip]
mod surface;

const COMMANDS: &str = include_str!("../released/commands.txt");

#[test]
fn a_program_that_runs_experiments_still_does() {
    experiment::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_program_that_searches_still_does() {
    search::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_program_with_routers_still_works() {
    router::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn planes_written_outside_the_crate_still_run() {
    planes::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_recorder_written_outside_the_crate_still_records() {
    recorder::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_plane_written_before_the_release_still_runs() {
    before_release::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_program_that_imports_still_does() {
    import::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_study_still_runs() {
    study::runs().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_study_still_judges_statements() {
    study::statements().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_study_still_finds_ceilings() {
    study::ceilings().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn recorded_studies_are_still_compared() {
    study::comparison().unwrap_or_else(|error| panic!("{error}"));
}

/// All lines are run one after the other in one folder, since some need what others leave.
#[test]
fn command_lines_still_do_what_they_did() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let scenarios = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released/scenarios");
    for entry in fs::read_dir(scenarios).expect("the scenarios are there") {
        let path = entry.expect("it can be read").path();
        fs::copy(&path, folder.path().join(path.file_name().expect("a name"))).expect("the folder is ours");
    }
    let lines = COMMANDS.lines().filter(|line| !line.starts_with('#') && !line.is_empty());
    let mut output = None;
    for line in lines {
        match line.strip_prefix("    ") {
            None => output = Some((line, run(line, &folder))),
            Some(recorded) => {
                let (command, output) = output.as_ref().expect("a command line comes first");
                check(recorded, output, &folder).unwrap_or_else(|told| panic!("{command}\n{told}"));
            }
        }
    }
}

/// Words are parted by blanks, but for those in quotes.
fn run(line: &str, folder: &TempDir) -> Output {
    let parts = line.split('"').enumerate();
    let words = parts.flat_map(|(place, part)| match place % 2 {
        0 => part.split_whitespace().collect(),
        _ => vec![part],
    });
    let mut command = Command::new(env!("CARGO_BIN_EXE_ceiling"));
    command.args(words.skip(1)).current_dir(folder.path());
    command.env_remove("GITHUB_ACTIONS").env_remove("GITHUB_STEP_SUMMARY");
    command.output().expect("the program starts")
}

/// Holds a result against its record: `exit 0`, or `summary.csv: topology,agents`, where `stdout` is a file as well.
fn check(recorded: &str, output: &Output, folder: &TempDir) -> Result<(), String> {
    if let Some(code) = recorded.strip_prefix("exit ") {
        let found = output.status.code().map(|code| code.to_string());
        let told = || format!("{recorded}, not {found:?}: {}", String::from_utf8_lossy(&output.stderr));
        return if found.as_deref() == Some(code) { Ok(()) } else { Err(told()) };
    }
    let (name, names) = recorded.split_once(": ").expect("a file and its names");
    let bytes = match name {
        "stdout" => output.stdout.clone(),
        file => fs::read(folder.path().join(file)).map_err(|error| format!("{file}: {error}"))?,
    };
    let found = names_in(&String::from_utf8_lossy(&bytes));
    // Others may have come between them.
    let mut rest = found.iter();
    let gone = names.split(',').find(|name| !rest.any(|found| found == name));
    gone.map_or(Ok(()), |gone| Err(format!("{name} has no `{gone}` in its place: {}", found.join(","))))
}

/// The columns of a table, or every key of a JSON document, sorted.
fn names_in(text: &str) -> Vec<String> {
    match serde_json::from_str(text) {
        Ok(document @ (Value::Object(_) | Value::Array(_))) => {
            let mut keys = BTreeSet::new();
            add_keys(&document, &mut keys);
            keys.into_iter().collect()
        }
        _ => text.lines().next().unwrap_or("").split(',').map(str::to_owned).collect(),
    }
}

fn add_keys(value: &Value, keys: &mut BTreeSet<String>) {
    match value {
        Value::Object(fields) => {
            for (key, value) in fields {
                keys.insert(key.clone());
                add_keys(value, keys);
            }
        }
        Value::Array(values) => values.iter().for_each(|value| add_keys(value, keys)),
        _ => (),
    }
}
