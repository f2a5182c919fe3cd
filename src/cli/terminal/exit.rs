//! Exit codes, and the failures that cause them. Scripts rely on the codes, so they never change.

use std::fmt::Display;
use std::io::IsTerminal;

use anstyle::{AnsiColor, Style};
use ceiling_scenario::document::{ErrorRecord, Mistakes};
use ceiling_wording::document::width;

use super::output::{column_count, eprint, eprint_text};

/// The meaning of each code, as `ceiling exit-codes` prints it.
pub(in crate::cli) const CODES: &str = concat!(
    "   0  success\n",
    "   1  `ceiling fuzz` found a scenario that violates a property (a bug in ceiling)\n",
    "   2  invalid command line\n",
    "  65  invalid scenario or data\n",
    "  70  results are not reproducible, or an internal check failed\n",
    "  74  I/O error\n",
    "  75  interrupted with finished runs cached; repeat the command to resume\n",
    "  97  no comparable baseline, or the new results lack some of its cells or have other requirements\n",
    "  98  regression against the baseline\n",
    "  99  a requirement or an expectation failed or has no data, or the verdict of a plan is not yes\n",
    " 126  `ceiling record` cannot start its command (127 if it is not found)\n",
    " 130  interrupted by Ctrl-C with no runs cached (143 for SIGTERM)",
);

/// The exit code of an interrupted command that can resume from cached runs.
pub(in crate::cli) const RESUMABLE: i32 = 75;

/// An error that ends the command, with its exit code.
#[derive(Debug)]
pub(in crate::cli) struct Failure {
    kind: FailureKind,
    code: u8,
    message: String,
    help: Option<String>,
    /// Whether the message already includes locations, carets and hints.
    is_rendered: bool,
    /// Whether a user's change may be the cause. Suppresses the note about a bug that this exit code normally gets.
    may_be_intended: bool,
    /// The errors of a scenario that the message renders.
    records: Vec<ErrorRecord>,
}

/// The kinds of failure. Each discriminant is an exit code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FailureKind {
    Property = 1,
    Usage = 2,
    Invalid = 65,
    Internal = 70,
    InputOutput = 74,
    NoBaseline = 97,
    Regression = 98,
    Expectation = 99,
}

/// The result of a command.
pub(in crate::cli) type Outcome = Result<(), Failure>;

impl Failure {
    /// A run violated a property, which is a bug in this program.
    pub(in crate::cli) fn property(message: impl Display) -> Self {
        Self::new(FailureKind::Property, message)
    }

    /// The command line is invalid, or names something that does not exist.
    pub(in crate::cli) fn usage(message: impl Display) -> Self {
        Self::new(FailureKind::Usage, message)
    }

    /// A scenario or its data is invalid.
    pub(in crate::cli) fn invalid(message: impl Display) -> Self {
        Self::new(FailureKind::Invalid, message)
    }

    /// A bug in this program.
    pub(in crate::cli) fn internal(message: impl Display) -> Self {
        Self::new(FailureKind::Internal, message)
    }

    /// Results differ from the saved ones. The change may be intended, so it is not reported as a bug.
    pub(in crate::cli) fn not_reproduced(message: impl Display) -> Self {
        Failure { may_be_intended: true, ..Self::new(FailureKind::Internal, message) }
    }

    /// Input or output failed.
    pub(in crate::cli) fn input_output(message: impl Display) -> Self {
        Self::new(FailureKind::InputOutput, message)
    }

    /// There is no comparable baseline.
    pub(in crate::cli) fn no_baseline(message: impl Display) -> Self {
        Self::new(FailureKind::NoBaseline, message)
    }

    /// A metric regressed against its baseline.
    pub(in crate::cli) fn regression(message: impl Display) -> Self {
        Self::new(FailureKind::Regression, message)
    }

    /// An expectation in a scenario failed or has no data, or a plan does not confirm its target.
    pub(in crate::cli) fn expectation(message: impl Display) -> Self {
        Self::new(FailureKind::Expectation, message)
    }

    /// The command that `ceiling record` ran has failed with `code`, and has reported that itself.
    #[cfg(all(unix, feature = "traces"))]
    pub(in crate::cli) fn of_command(code: u8) -> Self {
        Self::invalid("").rendered().with_code(code)
    }

    /// Replaces the exit code with that of another program.
    #[cfg(all(unix, feature = "traces"))]
    pub(in crate::cli) fn with_code(self, code: u8) -> Self {
        Failure { code, ..self }
    }

    /// Marks the message as complete: it already includes locations, carets and hints.
    pub(in crate::cli) fn rendered(self) -> Self {
        Failure { is_rendered: true, ..self }
    }

    /// Replaces the message with the errors of a scenario.
    pub(in crate::cli) fn with_errors(self, errors: &Mistakes) -> Self {
        Failure { message: errors.render(true), records: errors.records(), ..self.rendered() }
    }

    /// The errors for JSON, and the failure without a message.
    pub(in crate::cli) fn into_records(mut self) -> (Vec<ErrorRecord>, Failure) {
        let plain = anstream::adapter::strip_str(&std::mem::take(&mut self.message)).to_string();
        let whole = ErrorRecord::new(plain, self.help.take());
        let records = std::mem::take(&mut self.records);
        (if records.is_empty() { vec![whole] } else { records }, self.rendered())
    }

    /// Adds a hint that says what to do.
    pub(in crate::cli) fn help(self, help: impl Display) -> Self {
        Failure { help: Some(help.to_string()), ..self }
    }

    /// The error message, without the hint.
    pub(in crate::cli) fn message(&self) -> &str {
        &self.message
    }

    fn new(kind: FailureKind, message: impl Display) -> Self {
        let (code, message) = (kind as u8, message.to_string());
        Failure {
            kind,
            code,
            message,
            help: None,
            is_rendered: false,
            may_be_intended: false,
            records: Vec::new(),
        }
    }

    /// Prints the message on stderr and returns the exit code.
    pub(in crate::cli) fn report(&self) -> u8 {
        if self.is_rendered {
            self.message.trim_end().lines().for_each(eprint_part);
        } else {
            let style = Style::new().bold().fg_color(Some(AnsiColor::BrightRed.into()));
            format!("{style}error:{style:#} {}", self.message).lines().for_each(eprint_part);
        }
        if let Some(help) = &self.help {
            format!("  = help: {help}").lines().for_each(eprint_part);
        }
        if matches!(self.kind, FailureKind::Internal | FailureKind::Property) && !self.may_be_intended {
            eprint(BUG);
        }
        self.code
    }
}

/// Prints a line of an error. On a terminal, a long message or hint is wrapped. In a log it stays on one line, where a
/// search finds it.
fn eprint_part(line: &str) {
    let plain = anstream::adapter::strip_str(line).to_string();
    let is_sentence = ["error", "= help", "= note"].iter().any(|start| plain.trim_start().starts_with(start));
    if is_sentence && width(&plain) > column_count() && std::io::stderr().is_terminal() {
        eprint_text(line);
    } else {
        eprint(line);
    }
}

/// The note that follows every internal error.
const BUG: &str = "  = note: this is a bug in ceiling; please report it with the scenario and this message";

/// Reports a panic as a bug, and returns the exit code. The panic hook has already printed the message.
pub(in crate::cli) fn report_panic() -> u8 {
    eprint(BUG);
    FailureKind::Internal as u8
}
