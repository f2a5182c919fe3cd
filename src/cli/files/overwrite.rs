//! Rejects output paths that would overwrite an input, or a file of another type.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use super::input::Input;
use crate::cli::terminal::exit::{Failure, Outcome};

/// The CSV files that any command may write to a result directory.
const RESULT_TABLES: [&str; 16] = [
    "ceilings.csv",
    "coverage.csv",
    "crossings.csv",
    "crossovers.csv",
    "decisions.csv",
    "evaluations.csv",
    "explain.csv",
    "groups.csv",
    "models.csv",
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
pub(in crate::cli) enum FileType {
    Html,
    Markdown,
    Junit,
    Perfetto,
    Spans,
    #[cfg_attr(not(feature = "traces"), expect(dead_code, reason = "only an import writes one"))]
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
            FileType::ImportSummary => "an import summary",
            FileType::Manifest => "a result manifest",
        }
    }

    /// Whether a file with this extension and first bytes has this type. The extensions `.json` and `.xml` are too
    /// generic to go by.
    fn matches(self, extension: &str, head: &str) -> bool {
        let is_object_with = |key: &str| head.starts_with('{') && head.contains(key);
        match self {
            FileType::Html => matches!(extension, "html" | "htm") || head.starts_with("<!doctype html"),
            FileType::Markdown => matches!(extension, "md" | "markdown") || is_summary(head),
            FileType::Junit => head.starts_with('<') && head.contains("<testsuite"),
            FileType::Perfetto => is_object_with("\"traceEvents\""),
            FileType::Spans => is_object_with("\"resourceSpans\""),
            FileType::ImportSummary => is_object_with("\"left_out\""),
            FileType::Manifest => is_object_with("\"coordination-ceiling\""),
        }
    }

    /// Rejects `path`, the value of `flag`, if it is a regular file with contents of another type.
    pub(in crate::cli) fn check(self, path: &Path, flag: &str) -> Outcome {
        let Some(head) = head(path).filter(|head| !head.is_empty()) else { return Ok(()) };
        let extension = path.extension().unwrap_or_default().to_string_lossy().to_lowercase();
        if self.matches(&extension, &head) {
            return Ok(());
        }
        let message = format!("refusing to overwrite {}, which is not {}", path.display(), self.name());
        Err(Failure::input_output(message)
            .help(format!("choose another path with `{flag}`, or remove the file")))
    }
}

/// Whether `text` is the Markdown of one of our commands.
pub(super) fn is_summary(text: &str) -> bool {
    text.starts_with("### ") && text.contains(" ceiling: ")
}

/// The first 64 KiB of a regular file. `None` for pipes and devices, and for `/dev/stdout` even if it is redirected to
/// a file.
fn head(path: &Path) -> Option<String> {
    if is_stream(path) || !path.is_file() {
        return None;
    }
    let mut bytes = Vec::new();
    File::open(path).ok()?.take(64 * 1024).read_to_end(&mut bytes).ok()?;
    Some(String::from_utf8_lossy(&bytes).trim_start().to_owned())
}

/// Whether `path` names an open stream of this process.
pub(in crate::cli) fn is_stream(path: &Path) -> bool {
    ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"].iter().any(|name| path.starts_with(name))
}

/// Whether both paths lead to the same existing file.
pub(in crate::cli) fn is_same_file(path: &Path, other: &Path) -> bool {
    path.canonicalize().is_ok_and(|path| other.canonicalize().is_ok_and(|other| other == path))
}

/// Rejects a directory in which the results would overwrite an input of the scenario, or another program's manifest.
pub(in crate::cli) fn check_directory(input: &Input, directory: &Path) -> Outcome {
    for read in input.files.iter().map(|file| input.place(&file.name)) {
        if RESULT_TABLES.iter().any(|name| is_same_file(&directory.join(name), &read)) {
            let message =
                format!("the scenario reads {}, and the results could overwrite it", read.display());
            return Err(
                Failure::usage(message).help("choose another directory with `--out DIR`, or rename the file")
            );
        }
    }
    FileType::Manifest.check(&directory.join("manifest.json"), "--out")
}
