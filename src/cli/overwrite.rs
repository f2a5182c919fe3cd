//! Overwrite: refuses output paths that would replace an input, or a file of another type.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use super::exit::{Failure, Outcome};
use super::input::Input;

/// The tables of all commands that write a folder of results.
const RESULT_TABLES: [&str; 15] = [
    "ceilings.csv",
    "coverage.csv",
    "crossings.csv",
    "crossovers.csv",
    "decisions.csv",
    "evaluations.csv",
    "explain.csv",
    "groups.csv",
    "propagation.csv",
    "runs.csv",
    "sensitivity.csv",
    "summary.csv",
    "timeline.csv",
    "timing.csv",
    "verdicts.csv",
];

/// The type of a file that a command writes.
#[derive(Clone, Copy, Debug)]
pub(super) enum FileType {
    Html,
    Markdown,
    Junit,
    Perfetto,
    Spans,
    ImportSummary,
    Manifest,
}

impl FileType {
    fn name(self) -> &'static str {
        match self {
            FileType::Html => "an HTML page",
            FileType::Markdown => "a Markdown file",
            FileType::Junit => "a JUnit report",
            FileType::Perfetto => "a Perfetto trace",
            FileType::Spans => "a file of OTLP spans",
            FileType::ImportSummary => "the summary of an import",
            FileType::Manifest => "a manifest of results",
        }
    }

    /// Whether a file with this extension and beginning has this type. `.json` and `.xml` say too little to decide it.
    fn matches(self, extension: &str, head: &str) -> bool {
        let is_object_with = |key: &str| head.starts_with('{') && head.contains(key);
        match self {
            FileType::Html => matches!(extension, "html" | "htm") || head.starts_with("<!doctype html"),
            FileType::Markdown => {
                matches!(extension, "md" | "markdown")
                    || head.starts_with("### ") && head.contains(" ceiling: ")
            }
            FileType::Junit => head.starts_with('<') && head.contains("<testsuite"),
            FileType::Perfetto => is_object_with("\"traceEvents\""),
            FileType::Spans => is_object_with("\"resourceSpans\""),
            FileType::ImportSummary => is_object_with("\"left_out\""),
            FileType::Manifest => is_object_with("\"coordination-ceiling\""),
        }
    }

    /// Refuses `path`, which `flag` chooses, if it is a regular file with content of another type.
    pub(super) fn check(self, path: &Path, flag: &str) -> Outcome {
        let Some(head) = head(path).filter(|head| !head.is_empty()) else { return Ok(()) };
        let extension = path.extension().unwrap_or_default().to_string_lossy().to_lowercase();
        if self.matches(&extension, &head) {
            return Ok(());
        }
        let message = format!("{} exists and is not {}: it is not overwritten", path.display(), self.name());
        Err(Failure::input_output(message)
            .help(format!("choose another path with `{flag}`, or remove the file")))
    }
}

/// The beginning of a regular file. `None` for pipes and devices, and for `/dev/stdout` wherever that leads.
fn head(path: &Path) -> Option<String> {
    if is_stream(path) || !path.is_file() {
        return None;
    }
    let mut bytes = Vec::new();
    File::open(path).ok()?.take(64 * 1024).read_to_end(&mut bytes).ok()?;
    Some(String::from_utf8_lossy(&bytes).trim_start().to_owned())
}

/// Whether `path` names an open stream of this process.
pub(super) fn is_stream(path: &Path) -> bool {
    ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"].iter().any(|name| path.starts_with(name))
}

/// Whether both paths lead to the same existing file.
pub(super) fn is_same_file(path: &Path, other: &Path) -> bool {
    path.canonicalize().is_ok_and(|path| other.canonicalize().is_ok_and(|other| other == path))
}

/// Refuses a folder in which the results would replace a file that the scenario reads, or another program's manifest.
pub(super) fn check_folder(input: &Input, folder: &Path) -> Outcome {
    for read in input.files.iter().map(|file| input.place(&file.name)) {
        if RESULT_TABLES.iter().any(|name| is_same_file(&folder.join(name), &read)) {
            let message =
                format!("the scenario reads {}, and the results could overwrite it", read.display());
            return Err(
                Failure::usage(message).help("choose another folder with `--out DIR`, or rename the file")
            );
        }
    }
    FileType::Manifest.check(&folder.join("manifest.json"), "--out")
}
