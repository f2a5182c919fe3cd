//! Reads the files from which many applications add variables to their environment.

use std::{env, fs};

use super::launch::Environment;

/// The files of dotenv loaders. The first takes precedence.
const DOTENV_NAMES: [&str; 2] = [".env.local", ".env"];

/// The variables that a dotenv loader may find in the working directory or above it.
pub(in crate::cli) fn dotenv_variables() -> Environment {
    let directory = env::current_dir().unwrap_or_default();
    let paths = directory.ancestors().flat_map(|directory| DOTENV_NAMES.map(|name| directory.join(name)));
    let mut variables = Environment::new();
    for bytes in paths.filter(|path| path.is_file()).filter_map(|path| fs::read(path).ok()) {
        let text = String::from_utf8_lossy(&bytes);
        // The last assignment of a file counts.
        for (name, value) in text.trim_start_matches('\u{feff}').lines().rev().filter_map(assignment) {
            variables.entry(name.to_owned()).or_insert_with(|| value.to_owned());
        }
    }
    variables
}

fn assignment(line: &str) -> Option<(&str, &str)> {
    let (name, value) = line.split_once('=').filter(|_| !line.contains('\0'))?;
    let name = name.trim().trim_start_matches("export ").trim();
    let value = value.split(" #").next()?.trim().trim_matches(['"', '\'']);
    let is_name = !name.is_empty() && name.chars().all(|one| one.is_alphanumeric() || "_.-".contains(one));
    is_name.then_some((name, value))
}
