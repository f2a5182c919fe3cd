//! Reads a whole trace once, before any run: checks its rows, summarizes them, and sorts them if necessary.

use super::sorted::SortedRows;
use super::stream::Stream;
use super::{ColumnUse, Density, Rows, TraceDefect, TraceError, TraceFormat, TraceReader, TraceSummary};

/// What is known about a trace after all its rows have been read.
#[derive(Debug)]
pub struct ScannedTrace {
    /// The statistics of the rows.
    pub summary: TraceSummary,
    /// Its load over time.
    pub density: Density,
    /// The number of failed calls. They are skipped and create no tasks.
    pub failed_count: u64,
    /// The columns of a `csv` trace.
    pub columns: ColumnUse,
    name: String,
    format: TraceFormat,
    /// The rows, if the file does not have them in order of arrival.
    sorted: Option<SortedRows>,
}

impl ScannedTrace {
    /// Reads the file that `open` opens.
    ///
    /// # Errors
    /// If the file cannot be read or is invalid, or if its rows are out of order because a clock was wrong.
    pub fn read(open: &dyn Fn() -> Result<TraceReader, TraceError>) -> Result<ScannedTrace, TraceError> {
        let mut reader = open()?;
        let ((summary, density), sorted) = match summarized(&mut reader) {
            Err(TraceError { defect: TraceDefect::OutOfOrder { .. }, name, .. }) => {
                reader = open()?;
                let origin = reader.format.origin();
                let rows = SortedRows::read(stream_of(&mut reader), origin)
                    .map_err(|(line, defect)| TraceError { name, line, defect })?;
                let mut in_order = TraceReader {
                    name: reader.name.clone(),
                    format: reader.format,
                    rows: Rows::Sorted(rows.clone()),
                };
                (summarized(&mut in_order)?, Some(rows))
            }
            scanned => (scanned?, None),
        };
        let syntax = &stream_of(&mut reader).syntax;
        let failed_count = syntax.failed_count();
        let columns = syntax.columns();
        Ok(ScannedTrace {
            summary,
            density,
            failed_count,
            columns,
            name: reader.name,
            format: reader.format,
            sorted,
        })
    }

    /// A reader of the rows in order of arrival, unless the file has that order. Simultaneous rows keep their order.
    pub fn sorted(&self) -> Option<TraceReader> {
        let rows = Rows::Sorted(self.sorted.clone()?);
        Some(TraceReader { name: self.name.clone(), format: self.format, rows })
    }
}

fn summarized(reader: &mut TraceReader) -> Result<(TraceSummary, Density), TraceError> {
    let mut density = Density::default();
    let rows = std::iter::from_fn(|| Some(reader.next()?.inspect(|row| density.add(row, reader.kind()))));
    Ok((TraceSummary::scan(rows)?, density))
}

fn stream_of(reader: &mut TraceReader) -> &mut Stream {
    let Rows::File(stream) = &mut reader.rows else { panic!("only a file is scanned") };
    stream
}
