//! Backward compatibility: command lines, scenarios, columns and programs that worked with a released version must
//! still work.
//!
//! `tests/released` holds small scenarios, command lines with their recorded results, and programs written against the
//! released library. Add files there as needed, but never change one to make a test pass.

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
fn a_released_program_can_run_experiments() {
    experiment::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_released_program_can_search_for_ceilings() {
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
fn a_released_program_can_import_recordings() {
    import::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_study_still_runs() {
    study::runs().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_study_still_evaluates_its_checks() {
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

/// The commands run in order in one directory, because some read the output of earlier ones.
#[test]
fn released_command_lines_keep_their_exit_codes_and_output_fields() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let scenarios = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released/scenarios");
    for entry in fs::read_dir(scenarios).expect("the directory exists") {
        let path = entry.expect("the entry can be read").path();
        fs::copy(&path, directory.path().join(path.file_name().expect("the path has a file name")))
            .expect("the directory is writable");
    }
    let lines = COMMANDS.lines().filter(|line| !line.starts_with('#') && !line.is_empty());
    let mut output = None;
    for line in lines {
        match line.strip_prefix("    ") {
            None => output = Some((line, run(line, &directory))),
            Some(recorded) => {
                let (command, output) = output.as_ref().expect("a command line comes first");
                check(recorded, output, &directory).unwrap_or_else(|message| panic!("{command}\n{message}"));
            }
        }
    }
}

/// Runs a command line. Arguments are separated by whitespace, except inside double quotes.
fn run(line: &str, directory: &TempDir) -> Output {
    let parts = line.split('"').enumerate();
    let arguments = parts.flat_map(|(index, part)| match index % 2 {
        0 => part.split_whitespace().collect(),
        _ => vec![part],
    });
    let mut command = Command::new(env!("CARGO_BIN_EXE_ceiling"));
    command.args(arguments.skip(1)).current_dir(directory.path());
    command.env_remove("GITHUB_ACTIONS").env_remove("GITHUB_STEP_SUMMARY");
    command.output().expect("the program starts")
}

/// Checks a command's result against one recorded line, such as `exit 0` or `summary.csv: topology,agents`. The file
/// name `stdout` stands for the standard output.
fn check(recorded: &str, output: &Output, directory: &TempDir) -> Result<(), String> {
    if let Some(code) = recorded.strip_prefix("exit ") {
        let found = output.status.code().map(|code| code.to_string());
        let message =
            || format!("expected {recorded}, found {found:?}: {}", String::from_utf8_lossy(&output.stderr));
        return if found.as_deref() == Some(code) { Ok(()) } else { Err(message()) };
    }
    let (name, names) = recorded.split_once(": ").expect("the line has the form `file: names`");
    let bytes = match name {
        "stdout" => output.stdout.clone(),
        file => fs::read(directory.path().join(file)).map_err(|error| format!("{file}: {error}"))?,
    };
    let found = names_in(&String::from_utf8_lossy(&bytes));
    // The recorded names must keep their order, but new names may appear between them.
    let mut rest = found.iter();
    let missing = names.split(',').find(|name| !rest.any(|found| found == name));
    missing.map_or(Ok(()), |missing| {
        Err(format!("`{missing}` is missing from {name} or out of order: {}", found.join(",")))
    })
}

/// Returns the columns of a CSV table in order, or all keys of a JSON document, sorted.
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
