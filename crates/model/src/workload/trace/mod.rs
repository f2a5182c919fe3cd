//! Trace: a recorded workload, read row by row in constant memory.
//!
//! A row has the arrival and the cost of a task, in seconds or in tokens. Rows are never collected: a week of arrivals
//! is replayed from one reused line. Each [`TraceFormat`] has one file beside this one, and one line in `format.rs`.
//! What is common to all formats is here: the order of arrivals, and errors that name the line.

mod arrival_unit;
mod azure_llm;
mod burstgpt;
mod columns;
mod csv;
mod defect;
mod format;
mod mooncake;
mod number;
mod order;
mod spread;
mod summary;

#[cfg(test)]
mod tests;

use std::io::BufRead;
use std::path::Path;
use std::sync::Arc;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_outcome::Signature;
use ceiling_tables::internal::Lines;
use ceiling_tables::internal::reopen;
use ceiling_tables::source::decompressed;
pub use defect::{TraceDefect, TraceError};
pub use format::TraceFormat;
pub use spread::Spread;
pub use summary::TraceSummary;

use self::format::{Expected, Fields, Origin, Syntax};
use self::order::Order;

/// One recorded task. Where the scenario does not say what work is, at least one of `tokens` and `work` is there.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceRow {
    /// When it arrives, in the time of the trace. For formats with dates, the first row is at zero.
    pub arrival: SimTime,
    /// Input and output tokens.
    pub tokens: Option<(u32, u32)>,
    /// How long it takes to solve.
    pub work: Option<SimDuration>,
    /// The ID of its problem, if the trace has one: equal numbers are the same problem.
    pub problem: Option<u64>,
    /// The signature of its problem, if the trace has one: near signatures are similar problems.
    pub signature: Option<Signature>,
    /// The line of the file, counted from 1.
    pub line: u64,
}

/// Reads a trace: an iterator over its rows that ends at the last row or at the first error.
pub struct TraceReader {
    name: String,
    format: TraceFormat,
    syntax: Syntax,
    lines: Lines<'static>,
    order: Order,
    is_finished: bool,
}

impl TraceReader {
    /// Opens the file at `path`, plain or gzip, and checks its first line.
    ///
    /// # Errors
    /// If the file cannot be read, is empty, or does not begin as `format` does.
    pub fn open(path: impl AsRef<Path>, format: TraceFormat) -> Result<TraceReader, TraceError> {
        let path = path.as_ref();
        let name = path.display().to_string();
        match reopen(path) {
            Ok(file) => Self::from_reader(name, file, format),
            Err(error) => Err(TraceError { name, line: 0, defect: error.into() }),
        }
    }

    /// Reads a plain or gzipped trace from any reader. `name` is its name in errors.
    ///
    /// # Errors
    /// If `reader` fails, is empty, or does not begin as `format` does.
    pub fn from_reader(
        name: impl Into<String>,
        reader: impl BufRead + Send + 'static,
        format: TraceFormat,
    ) -> Result<TraceReader, TraceError> {
        let name = name.into();
        let mut lines = match decompressed(reader) {
            Ok(source) => Lines::new(source),
            Err(error) => return Err(TraceError { name, line: 0, defect: error.into() }),
        };
        match Syntax::open(format, &mut lines) {
            Ok(syntax) => {
                let order = Order::new(format.origin());
                Ok(TraceReader { name, format, syntax, lines, order, is_finished: false })
            }
            Err(defect) => Err(TraceError { name, line: lines.line(), defect }),
        }
    }

    /// The name of this trace in errors.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The format it is read as.
    pub fn format(&self) -> TraceFormat {
        self.format
    }

    /// Shifts all arrivals so that the first row is at zero. Must be called before any row is read.
    pub fn counted_from_first_row(self) -> Self {
        TraceReader { order: Order::new(Origin::FirstRow), ..self }
    }

    /// Its rows may name one of these kinds of work, and need no work of their own if the scenario says what it is.
    pub fn expecting(mut self, kinds: Arc<[String]>, needs_work: bool) -> Self {
        self.syntax.expect(Expected { kinds, needs_work });
        self
    }

    /// The kind of work that the last row names, as a place among those that are expected.
    pub fn kind(&self) -> Option<u8> {
        self.syntax.kind()
    }

    /// Number of failed calls among the rows so far. They are left out and make no tasks.
    pub fn failed_count(&self) -> u64 {
        self.syntax.failed_count()
    }

    /// The next row, `None` after the last.
    fn read_row(&mut self) -> Result<Option<TraceRow>, TraceDefect> {
        let Some(fields) = self.syntax.read(&mut self.lines)? else {
            return match self.syntax.failed_count() {
                _ if !self.order.is_empty() => Ok(None),
                0 => Err(TraceDefect::NoRows),
                _ => Err(TraceDefect::OnlyFailures),
            };
        };
        let arrival = self.order.admit(&fields)?;
        let Fields { line, tokens, work, problem, signature, .. } = fields;
        Ok(Some(TraceRow { arrival, tokens, work, problem, signature, line }))
    }
}

impl Iterator for TraceReader {
    type Item = Result<TraceRow, TraceError>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.is_finished {
            return None;
        }
        let row = self.read_row();
        self.is_finished = !matches!(row, Ok(Some(_)));
        let line = self.lines.line();
        row.map_err(|defect| TraceError { name: self.name.clone(), line, defect }).transpose()
    }
}
