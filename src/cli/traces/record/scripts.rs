//! Finds the files that a command may run, and that may change the application's environment.

use std::ffi::{OsStr, OsString};
use std::path::{Path, PathBuf};
use std::{env, fs};

const SCRIPT_BYTES_MAX: u64 = 1 << 20;
/// The number of scripts in a chain of which each names the next.
const DEPTH_MAX: usize = 4;
/// Task runners, and the files that they read without being told.
const RUNNERS: [(&[&str], &[&str]); 5] = [
    (&["make", "gmake"], &["GNUmakefile", "makefile", "Makefile"]),
    (&["npm", "pnpm", "yarn", "bun"], &["package.json"]),
    (&["just"], &["justfile", "Justfile", ".justfile"]),
    (&["task"], &["Taskfile.yml", "Taskfile.yaml"]),
    (&["foreman", "honcho", "overmind", "hivemind", "heroku"], &["Procfile"]),
];
const SOURCE_EXTENSIONS: [&str; 12] =
    ["py", "js", "mjs", "cjs", "ts", "mts", "tsx", "rb", "go", "java", "cs", "php"];
const INTERPRETERS: [&str; 7] = ["python", "uv ", "node", "deno", "bun", "ruby", "php"];

/// A small text file.
pub(super) struct Script {
    pub(super) path: PathBuf,
    pub(super) text: String,
}

impl Script {
    fn read(path: PathBuf) -> Option<Script> {
        // Reading `/dev/stdin` could consume the application's input.
        let is_small = !path.starts_with("/dev")
            && fs::metadata(&path).is_ok_and(|file| file.is_file() && file.len() <= SCRIPT_BYTES_MAX);
        let bytes = is_small.then(|| fs::read(&path).ok())?.filter(|bytes| !bytes.contains(&0))?;
        Some(Script { path, text: String::from_utf8_lossy(&bytes).into_owned() })
    }

    /// Whether it is in a language in which `NAME = value` does not change the environment.
    pub(super) fn is_source(&self) -> bool {
        let interpreter = self.text.lines().next().filter(|line| line.starts_with("#!")).unwrap_or_default();
        self.path.extension().is_some_and(|extension| SOURCE_EXTENSIONS.iter().any(|one| extension == *one))
            || INTERPRETERS.iter().any(|name| interpreter.contains(name))
    }

    /// Whether another script that names it is likely to run or include it.
    fn is_code(&self) -> bool {
        let name = self.path.to_string_lossy();
        self.text.starts_with("#!")
            || self.is_source()
            || [".sh", ".env", ".mk"].iter().any(|ending| name.ends_with(ending))
    }

    /// The scripts that it names, in the working directory or next to itself.
    fn named(&self) -> Vec<Script> {
        let lines = self.text.lines().filter(|line| !line.trim_start().starts_with('#'));
        let words: Vec<&Path> = lines.flat_map(words_in).collect();
        let siblings = words.iter().filter_map(|word| Some(self.path.with_file_name(word.file_name()?)));
        let files = words.iter().map(PathBuf::from).chain(siblings).filter_map(Script::read);
        files.filter(Script::is_code).chain(of_runners(&words)).collect()
    }
}

/// The files that `command` names, also through `search_path` or a task runner, and the scripts that those name.
pub(super) fn of_command(command: &[OsString], search_path: &OsStr) -> Vec<Script> {
    let inner = command.iter().filter_map(|word| word.to_str()).flat_map(words_in);
    let words: Vec<&Path> = command.iter().map(Path::new).chain(inner).collect();
    let directories: Vec<PathBuf> =
        std::iter::once(PathBuf::new()).chain(env::split_paths(search_path)).collect();
    let paths = directories.iter().flat_map(|directory| words.iter().map(|word| directory.join(word)));
    let mut found: Vec<Script> = paths.filter_map(Script::read).chain(of_runners(&words)).collect();
    let mut scripts: Vec<Script> = Vec::new();
    for _ in 0..DEPTH_MAX {
        for script in std::mem::take(&mut found) {
            if scripts.iter().any(|known| known.text == script.text) {
                continue;
            }
            if !script.is_source() {
                found.extend(script.named());
            }
            scripts.push(script);
        }
    }
    scripts
}

/// The files of the task runners among `words`, in the working directory or in one that `words` name.
fn of_runners(words: &[&Path]) -> Vec<Script> {
    let is_named =
        |program: &&str| words.iter().any(|word| word.file_stem().is_some_and(|stem| stem == *program));
    let runners = RUNNERS.into_iter().filter(|(programs, _)| programs.iter().any(is_named));
    let mut scripts = Vec::new();
    for name in runners.flat_map(|(_, names)| names) {
        let paths = std::iter::once(PathBuf::from(name)).chain(words.iter().map(|word| word.join(name)));
        scripts.extend(paths.filter_map(Script::read));
    }
    scripts
}

fn words_in(text: &str) -> impl Iterator<Item = &Path> {
    let words = text.split(|one: char| one.is_whitespace() || "\"'=;&|(),@".contains(one));
    words.filter(|word| !word.is_empty()).map(Path::new)
}
