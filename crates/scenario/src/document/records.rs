//! The errors of a scenario for programs.

use serde::Serialize;

use super::error::{Mistake, Mistakes, Place};

/// An error in JSON. Lines and columns start at 1, and count characters.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ErrorRecord {
    message: String,
    line: Option<usize>,
    column: Option<usize>,
    /// The line of the file, or the flag.
    source: Option<String>,
    label: Option<String>,
    help: Option<String>,
}

impl ErrorRecord {
    /// An error without a location.
    pub fn new(message: String, help: Option<String>) -> ErrorRecord {
        ErrorRecord { message, help, ..ErrorRecord::default() }
    }
}

impl Mistakes {
    /// The errors for JSON.
    pub fn records(&self) -> Vec<ErrorRecord> {
        self.iter().map(|error| self.record(error)).collect()
    }

    fn record(&self, error: &Mistake) -> ErrorRecord {
        let mut record = ErrorRecord::new(error.message.clone(), error.help_text().map(str::to_owned));
        record.label = error.label.as_deref().map(str::to_owned);
        if let Place::Span(span) = &error.location {
            let source = self.sources.source_at(span.start);
            let before = &source.text[..source.local(span).start];
            let line_start = before.rfind('\n').map_or(0, |newline| newline + 1);
            record.source = source.text[line_start..].lines().next().map(str::to_owned);
            record.line = source.is_file.then(|| 1 + before.matches('\n').count());
            record.column = Some(1 + before[line_start..].chars().count());
        }
        record
    }
}
