//! Reads recorded workloads row by row.
//!
//! A row has a task's arrival time and its cost in seconds or tokens. A sorted file is streamed through one reused line
//! buffer, so even a week of arrivals is never held in memory. [`ScannedTrace`] sorts any other file once, and all runs
//! share its rows. Each [`TraceFormat`] has its own module and one line in `format.rs`.

mod arrival_unit;
mod azure_llm;
mod burstgpt;
mod clock_faults;
mod columns;
mod csv;
mod csv_names;
mod density;
mod error;
mod format;
mod mooncake;
mod number;
mod order;
mod peaks;
mod prefix_cache;
mod scan;
mod sorted;
mod spread;
mod stream;
mod summary;

#[cfg(test)]
mod tests;

use std::io::BufRead;
use std::path::Path;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_outcome::Signature;
use ceiling_tables::source::decompressed;
use ceiling_tables::{Lines, reopen};
pub use csv_names::ColumnUse;
pub use density::Density;
pub use error::{TraceDefect, TraceError};
pub use format::{Expected, TraceFormat};
pub use peaks::Peak;
pub use scan::ScannedTrace;
pub use spread::Spread;
pub use summary::TraceSummary;

use self::sorted::SortedRows;
use self::stream::Stream;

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

/// Reads a trace: an iterator over its rows that ends at the last row or at the first error. In a file, a row that is out
/// of order is an error; [`ScannedTrace::sorted`] has the reader for such a file.
pub struct TraceReader {
    name: String,
    format: TraceFormat,
    rows: Rows,
}

/// Where the rows of a [`TraceReader`] come from.
enum Rows {
    File(Box<Stream>),
    Sorted(SortedRows),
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
        let lines = match decompressed(reader) {
            Ok(source) => Lines::new(source),
            Err(error) => return Err(TraceError { name, line: 0, defect: error.into() }),
        };
        match Stream::open(format, lines) {
            Ok(stream) => Ok(TraceReader { name, format, rows: Rows::File(Box::new(stream)) }),
            Err((line, defect)) => Err(TraceError { name, line, defect }),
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
    pub fn counted_from_first_row(mut self) -> Self {
        match &mut self.rows {
            Rows::File(stream) => stream.count_from_first_row(),
            Rows::Sorted(rows) => rows.count_from_first_row(),
        }
        self
    }

    /// Sets the scenario's requirements for the rows of a file.
    pub fn expecting(mut self, expected: Expected) -> Self {
        if let Rows::File(stream) = &mut self.rows {
            stream.syntax.expect(expected);
        }
        self
    }

    /// The most recent row's kind of work, as an index into [`Expected::kinds`].
    pub fn kind(&self) -> Option<u8> {
        match &self.rows {
            Rows::File(stream) => stream.syntax.kind(),
            Rows::Sorted(rows) => rows.kind(),
        }
    }
}

impl Iterator for TraceReader {
    type Item = Result<TraceRow, TraceError>;

    fn next(&mut self) -> Option<Self::Item> {
        match &mut self.rows {
            Rows::File(stream) => {
                let row = stream.next_row();
                row.map_err(|defect| TraceError {
                    name: self.name.clone(),
                    line: stream.lines.line(),
                    defect,
                })
                .transpose()
            }
            Rows::Sorted(rows) => rows.next().map(Ok),
        }
    }
}
