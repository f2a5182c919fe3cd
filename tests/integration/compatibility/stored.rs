//! Opens the files of each release with the commands in its directory of `tests/stored`.

use std::fs;
use std::path::{Path, PathBuf};

use ceiling_testing::in_repository;

use super::commands::Script;

const COMMANDS: &str = "commands.txt";

/// The files in the directory `routers` of a release that [`super::routers`] opens.
const ROUTER_FILES: [&str; 3] =
    ["0.3.0/routers/message.bin", "0.3.0/routers/packet.bin", "0.3.0/routers/router.bin"];

/// The path of a file in `tests/stored`.
pub(super) fn stored(path: &str) -> PathBuf {
    in_repository("tests/stored").join(path)
}

/// The versions that have a directory.
pub(super) fn releases() -> Vec<String> {
    let mut names = names_in(&stored(""));
    names.retain(|name| name != "baselines");
    names
}

pub(super) fn names_in(directory: &Path) -> Vec<String> {
    let entries = fs::read_dir(directory).expect("the directory exists");
    let mut names: Vec<String> =
        entries.map(|entry| entry.expect("an entry").file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    names
}

#[test]
fn the_files_of_every_release_open() {
    for release in releases() {
        Script::read(&stored(&release).join(COMMANDS)).assert_holds(&stored(&release));
    }
}

#[test]
fn every_stored_file_has_a_command_that_opens_it() {
    let mut unused = Vec::new();
    for release in releases() {
        let root = stored(&release);
        let script = Script::read(&root.join(COMMANDS));
        let arguments = script.arguments();
        let files = files_under(&root, "").into_iter().filter(|file| file != COMMANDS);
        let unopened = files.filter(|file| !arguments.iter().any(|argument| opens(&root, argument, file)));
        unused.extend(unopened.map(|file| format!("{release}/{file}")));
    }
    assert_eq!(unused, ROUTER_FILES);
}

/// The paths, relative to `root`, of the files under `path`.
fn files_under(root: &Path, path: &str) -> Vec<String> {
    if root.join(path).is_file() {
        return vec![path.to_owned()];
    }
    let slash = if path.is_empty() { "" } else { "/" };
    let names = names_in(&root.join(path));
    names.iter().flat_map(|name| files_under(root, &format!("{path}{slash}{name}"))).collect()
}

/// Whether a command with `argument` opens `file`. A result directory brings its files and its run cache. A scenario brings
/// the files that it names, and those that its import wrote.
fn opens(root: &Path, argument: &str, file: &str) -> bool {
    if let Some(stem) = argument.strip_suffix(".toml")
        && Path::new(argument).parent() == Path::new(file).parent()
        && let Ok(scenario) = fs::read_to_string(root.join(argument))
    {
        let name = file.rsplit('/').next().unwrap_or(file);
        let is_of_import = ["_import.json", "_backtest.svg"].iter().any(|end| file == format!("{stem}{end}"));
        return file == argument || is_of_import || scenario.contains(&format!("\"{name}\""));
    }
    let is_below = |end: &str| file.starts_with(&format!("{argument}{end}"));
    // `reproduce` opens only some of the files in the directory of scenarios.
    file == argument || (argument != "scenarios" && (is_below("/") || is_below(".cells/")))
}
