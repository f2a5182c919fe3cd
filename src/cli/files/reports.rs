//! Makes the files of `--junit` and `--markdown` fail whenever their command does.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use ceiling_report::report::{
    CaseOutcome, FileType, Suite, byte_count, failure_markdown, is_stream, junit_report,
};

use super::writing::{check_file, write_to};
use crate::cli::terminal::exit::{Failure, Outcome};

/// A file with a command's verdict, which CI shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::cli) enum Report {
    Junit,
    Markdown,
}

/// Fails the reports that an invalid command line names, so that an earlier success does not stay.
pub(in crate::cli) fn fail_unparsed(args: &[OsString]) {
    for report in [Report::Junit, Report::Markdown] {
        let flag = report.flag();
        let after_flag = args.windows(2).find(|pair| pair[0] == flag).and_then(|pair| pair[1].to_str());
        let attached = || args.iter().find_map(|arg| arg.to_str()?.strip_prefix(flag)?.strip_prefix('='));
        let path = after_flag.or_else(attached).filter(|path| !path.starts_with('-'));
        // Not every command has `--markdown`, so no such file is created.
        let path = path.map(Path::new).filter(|path| report == Report::Junit || path.exists());
        _ = report.guard(path, || Err(Failure::usage("the command line is invalid")));
    }
}

impl Report {
    /// Runs a `command` that writes this report to `path`. Until it does, the file has a failure, so that a command that is
    /// killed leaves no earlier verdict.
    pub(in crate::cli) fn guard(self, path: Option<&Path>, command: impl FnOnce() -> Outcome) -> Outcome {
        let Some(path) = path.filter(|path| self.is_replaceable(path)) else { return command() };
        // The command reports a path that cannot be written.
        let write = |text: &str| _ = write_to(path, text, self.file_type(), self.flag());
        let unfinished = self.with_failure("the command did not finish");
        write(&unfinished);
        command().inspect_err(|failure| {
            let written = std::fs::read_to_string(path).unwrap_or_default();
            if written == unfinished || self.is_success(&written) {
                write(&self.with_failure(failure.message()));
            }
        })
    }

    /// Checks `path` before the work starts. It must not be one of the `inputs`.
    pub(in crate::cli) fn check(self, path: Option<&Path>, inputs: &[PathBuf]) -> Outcome {
        check_file(path, self.file_type(), self.flag(), inputs)
    }

    /// Other Markdown may be the user's own text, which only a verdict replaces.
    fn is_replaceable(self, path: &Path) -> bool {
        let is_own = || byte_count(path) == 0 || FileType::Markdown.is_recognized_at(path);
        !is_stream(path) && (!path.exists() || path.is_file() && (self == Report::Junit || is_own()))
    }

    fn flag(self) -> &'static str {
        match self {
            Report::Junit => "--junit",
            Report::Markdown => "--markdown",
        }
    }

    fn file_type(self) -> FileType {
        match self {
            Report::Junit => FileType::Junit,
            Report::Markdown => FileType::Markdown,
        }
    }

    fn is_success(self, text: &str) -> bool {
        match self {
            Report::Junit => !text.contains("<failure"),
            Report::Markdown => text.starts_with("### ✅"),
        }
    }

    fn with_failure(self, message: &str) -> String {
        let message = anstream::adapter::strip_str(message).to_string();
        match self {
            Report::Junit => {
                junit_report("ceiling", &[Suite::of_command(CaseOutcome::Failed("error", vec![message]))])
            }
            Report::Markdown => failure_markdown(&message),
        }
    }
}
