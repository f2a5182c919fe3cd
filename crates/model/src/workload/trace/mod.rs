//! Reads recorded workloads row by row, in constant memory.
//!
//! A row has a task's arrival time and its cost in seconds or tokens. Rows are streamed through one reused line buffer,
//! so even a week of arrivals is never held in memory. Each [`TraceFormat`] has its own module and one line in
//! `format.rs`. This module has the parts that all formats share: the check of the arrival order, and errors with line
//! numbers.

mod arrival_unit;
mod azure_llm;
mod burstgpt;
mod columns;
mod csv;
mod error;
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
use ceiling_tables::source::decompressed;
use ceiling_tables::{Lines, reopen};
pub use error::{TraceDefect, TraceError};
pub use format::TraceFormat;
pub use spread::Spread;
pub use summary::TraceSummary;

use self::format::{Expected, Fields, Origin, Syntax};
use self::order::Order;

/// One recorded task. Unless the scenario defines the work, at least one of `tokens` and `work` is set.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceRow {
    /// The arrival time within the trace. For formats with dates, the first row is at zero.
    pub arrival: SimTime,
    /// Input and output tokens.
    pub tokens: Option<(u32, u32)>,
    /// The step duration of the task.
    pub work: Option<SimDuration>,
    /// The ID of the task's problem, if the trace has one. Tasks with equal IDs solve the same problem.
    pub problem: Option<u64>,
    /// The signature of the task's problem, if the trace has one. Similar problems have similar signatures.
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

    /// The format of the trace.
    pub fn format(&self) -> TraceFormat {
        self.format
    }

    /// Shifts all arrivals so that the first row is at zero. Must be called before any row is read.
    pub fn counted_from_first_row(self) -> Self {
        TraceReader { order: Order::new(Origin::FirstRow), ..self }
    }

    /// Sets the names that the `kind` column may contain, and whether each row must give a work duration or token
    /// counts.
    pub fn expecting(mut self, kinds: Arc<[String]>, needs_work: bool) -> Self {
        self.syntax.expect(Expected { kinds, needs_work });
        self
    }

    /// The most recent row's kind of work, as an index into the `kinds` passed to [`TraceReader::expecting`].
    pub fn kind(&self) -> Option<u8> {
        self.syntax.kind()
    }

    /// The number of failed calls so far. They are skipped and create no tasks.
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
