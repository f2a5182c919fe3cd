//! Errors in traces, with line numbers and hints.

use ceiling_tables::source::SourceError;
use ceiling_tables::{LINE_BYTES_MAX, LineError, NumberDoubt, TableDefect, fields};
use thiserror::Error;

use super::TraceFormat;

/// An error in a trace, with its location.
#[derive(Debug, Error)]
#[error("{name}{}: {defect}", if *.line == 0 { String::new() } else { format!(", line {}", .line) })]
pub struct TraceError {
    /// The name of the trace, as given by the caller.
    pub name: String,
    /// The line, counted from 1; 0 if the error concerns the whole file.
    pub line: u64,
    /// The kind of error.
    pub defect: TraceDefect,
}

impl TraceError {
    /// A hint on how to fix the error.
    pub fn help(&self) -> String {
        self.defect.help()
    }
}

/// The kind of a [`TraceError`]. Its strings are excerpts of the input that are safe to print.
#[derive(Debug, Error)]
pub enum TraceDefect {
    /// The file could not be read.
    #[error(transparent)]
    Source(#[from] SourceError),
    /// The file is empty or has only blank lines.
    #[error("the trace is empty")]
    EmptyFile,
    /// The file has only a header.
    #[error("the trace has a header but no rows")]
    NoRows,
    /// Every row is a failed call.
    #[error("the trace has only failed calls: no row has response tokens")]
    OnlyFailures,
    /// The first line does not match the format.
    #[error("expected a trace that begins with `{}`, found `{found}`", .format.first_line())]
    WrongFirstLine {
        /// The expected format.
        format: TraceFormat,
        /// The first line.
        found: String,
        /// The format that the first line matches, if any.
        looks_like: Option<TraceFormat>,
    },
    /// The header has an unknown column that probably stands for a missing one.
    #[error("unknown column `{column}`")]
    UnknownColumn {
        /// The name in the header.
        column: String,
        /// The name that was probably meant.
        nearest: &'static str,
    },
    /// The header names a column twice, perhaps under two names.
    #[error("the column `{column}` appears twice")]
    RepeatedColumn {
        /// The name of the second occurrence.
        column: String,
    },
    /// The header lacks a column.
    #[error("the column `{column}` is missing")]
    MissingColumn {
        /// The name of the missing column.
        column: &'static str,
    },
    /// A row has too many fields or too few.
    #[error("expected {}, found {found}", fields(*.expected))]
    WrongFieldCount {
        /// Fields in this row.
        found: usize,
        /// Fields in the header.
        expected: usize,
    },
    /// The last row has too few fields and no line ending, so the file is probably truncated.
    #[error("the trace ends in the middle of this line: expected {}, found {found}", fields(*.expected))]
    LineCut {
        /// Fields in this row.
        found: usize,
        /// Fields in the header.
        expected: usize,
    },
    /// A quoted field is never closed.
    #[error("a double quote is opened and never closed")]
    OpenQuote,
    /// A line that is not a valid JSON object.
    #[error("invalid JSON object at byte {byte}: `{text}`")]
    BrokenJson {
        /// The position in the line, in bytes from 1.
        byte: usize,
        /// The rest of the line from that position.
        text: String,
    },
    /// A JSON object that is not closed on its line.
    #[error("the JSON object is not closed on this line: `{text}`")]
    OpenObject {
        /// The end of the line.
        text: String,
    },
    /// An unclosed JSON object on a last line without a line ending, so the file is probably truncated.
    #[error("the trace ends in the middle of this JSON object: `{text}`")]
    ObjectCut {
        /// The end of the line.
        text: String,
    },
    /// A JSON object that lacks a key.
    #[error("the key `{key}` is missing")]
    MissingKey {
        /// The key.
        key: &'static str,
    },
    /// A JSON object that has a key twice.
    #[error("the key `{key}` appears twice")]
    RepeatedKey {
        /// The key.
        key: &'static str,
    },
    /// An empty list.
    #[error("the list in column `{column}` is empty")]
    EmptyList {
        /// The column's name.
        column: &'static str,
    },
    /// A field that does not have the expected form.
    #[error("`{text}` in column `{column}` is not {wanted}")]
    BrokenField {
        /// The column's name.
        column: &'static str,
        /// The field as written.
        text: String,
        /// The expected form, with an example.
        wanted: &'static str,
    },
    /// A field that is not a valid date and time.
    #[error("`{text}` in column `{column}` is not a date and time such as 2023-11-16 18:17:03.9799600")]
    BrokenStamp {
        /// The column's name.
        column: &'static str,
        /// The field as written.
        text: String,
    },
    /// An ambiguous number, such as `1,234`.
    #[error("`{text}` in column `{column}` {doubt}")]
    DoubtfulNumber {
        /// The column's name.
        column: &'static str,
        /// The field as written.
        text: String,
        /// The reason why it is ambiguous.
        doubt: NumberDoubt,
    },
    /// An empty field.
    #[error("the field in column `{column}` is empty")]
    EmptyField {
        /// The column's name.
        column: &'static str,
    },
    /// A number below zero.
    #[error("`{text}` in column `{column}` is negative")]
    NegativeNumber {
        /// The column's name.
        column: &'static str,
        /// The field as written.
        text: String,
    },
    /// A field that is infinity or NaN.
    #[error("`{text}` in column `{column}` is not finite")]
    NotFinite {
        /// The column's name.
        column: &'static str,
        /// The field as written.
        text: String,
    },
    /// A whole number above the limit.
    #[error("`{text}` in column `{column}` exceeds the maximum of {limit}")]
    TooLarge {
        /// The column's name.
        column: &'static str,
        /// The field as written.
        text: String,
        /// The maximum allowed value.
        limit: u64,
    },
    /// A time or duration beyond the end of simulated time.
    #[error("`{text}` in column `{column}` exceeds the simulated time limit of 292 years")]
    BeyondClock {
        /// The column's name.
        column: &'static str,
        /// The field as written.
        text: String,
    },
    /// A row that has neither work nor tokens.
    #[error("the row has neither a work duration nor token counts")]
    NothingToDo,
    /// A row that arrives before the row above it.
    #[error("the arrival `{stamp}` is earlier than `{stamp_before}` on line {line_before}")]
    OutOfOrder {
        /// This row's arrival as written.
        stamp: String,
        /// The line number of the previous row.
        line_before: u64,
        /// The previous row's arrival as written.
        stamp_before: String,
    },
    /// An arrival that is far from most others, in a file that is not sorted.
    #[error("the arrival is {gap} {side} the rest of the trace")]
    Outlier {
        /// The distance, with its unit.
        gap: String,
        /// `before` or `after`.
        side: &'static str,
    },
    /// A file that is not sorted, and too large to sort in memory.
    #[error("the rows are not sorted, and there are more than {row_count_max}")]
    TooManyUnsorted {
        /// The maximum number of rows.
        row_count_max: usize,
    },
    /// Times of day that pass midnight.
    #[error("the arrivals jump by almost a day, like a time of day at midnight")]
    WrappedClock,
    /// Local times at the end of daylight saving time.
    #[error("the arrivals go back by an hour, like a local time when daylight saving time ends")]
    RepeatedHour,
    /// Bytes that are not UTF-8.
    #[error("byte {byte} of the line is not valid UTF-8")]
    NotUtf8 {
        /// The position in the line, in bytes from 1.
        byte: usize,
    },
    /// A line longer than the limit.
    #[error("the line is longer than {bytes_max} bytes")]
    LineTooLong {
        /// The maximum line length in bytes.
        bytes_max: usize,
    },
}

impl From<LineError> for TraceDefect {
    fn from(error: LineError) -> Self {
        match error {
            LineError::Source(error) => TraceDefect::Source(error),
            LineError::TooLong => TraceDefect::LineTooLong { bytes_max: LINE_BYTES_MAX },
        }
    }
}

impl From<TableDefect> for TraceDefect {
    fn from(defect: TableDefect) -> Self {
        match defect {
            TableDefect::Line(error) => error.into(),
            TableDefect::Empty | TableDefect::NoHeader { .. } => TraceDefect::EmptyFile,
            TableDefect::OpenQuote => TraceDefect::OpenQuote,
            TableDefect::WrongFieldCount { found, expected, is_cut: false } => {
                TraceDefect::WrongFieldCount { found, expected }
            }
            TableDefect::WrongFieldCount { found, expected, .. } => TraceDefect::LineCut { found, expected },
        }
    }
}

impl TraceDefect {
    /// A hint on how to fix the error.
    pub fn help(&self) -> String {
        match self {
            TraceDefect::Source(error) => error.help(),
            TraceDefect::WrongFirstLine { looks_like: Some(format), .. } => {
                format!("the file looks like the `{0}` format: did you mean format = \"{0}\"?", format.name())
            }
            TraceDefect::WrongFirstLine { format: TraceFormat::Mooncake, found, .. }
                if found.starts_with('[') =>
            {
                "convert the JSON array to one object per line: `jq -c '.[]' FILE > NEW_FILE`".to_owned()
            }
            TraceDefect::DoubtfulNumber { doubt, .. } => doubt.help(),
            TraceDefect::UnknownColumn { nearest, .. } => {
                let unit = if nearest.ends_with("_s") { ", and give it in seconds" } else { "" };
                format!(
                    "did you mean `{nearest}`? rename the column{unit}; if it is something else, remove it"
                )
            }
            TraceDefect::MissingKey { .. } | TraceDefect::BrokenJson { .. } => {
                format!("a row looks like {}", TraceFormat::Mooncake.first_line())
            }
            other => other.fixed_help().to_string(),
        }
    }

    /// Help that is the same for all errors of one kind.
    fn fixed_help(&self) -> &'static str {
        match self {
            TraceDefect::EmptyFile | TraceDefect::NoRows => "a trace needs at least one row",
            TraceDefect::OnlyFailures => {
                "check the response token column: calls without response tokens are skipped"
            }
            TraceDefect::WrongFirstLine { .. } => "check that the trace's `format` matches the file",
            TraceDefect::RepeatedColumn { .. } => {
                "remove one of them; `work` and `work_s` are the same column"
            }
            TraceDefect::MissingColumn { .. } => {
                "a row needs `arrival_s`, and `work_s` or both `input_tokens` and `output_tokens`"
            }
            TraceDefect::WrongFieldCount { .. } => {
                "put double quotes around a field that contains the separator, such as a decimal comma"
            }
            TraceDefect::OpenQuote => "close or remove the quote, and check whether the file is truncated",
            TraceDefect::BrokenStamp { .. } => {
                "write the full date and time, year first; a spreadsheet saves dates as displayed, so \
                     format the column as yyyy-mm-dd hh:mm:ss.000, or use the original file"
            }
            TraceDefect::OpenObject { .. } => "put each JSON object on a single line",
            TraceDefect::RepeatedKey { .. } => "remove one of them",
            TraceDefect::EmptyList { .. } => "a row needs at least one block",
            TraceDefect::LineCut { .. } | TraceDefect::ObjectCut { .. } => {
                "the file looks truncated: download it again"
            }
            TraceDefect::NegativeNumber { .. } => "times and counts must be zero or more",
            TraceDefect::TooLarge { .. } => "check the number, and the order of the columns",
            TraceDefect::BeyondClock { .. } => {
                "check the unit: `csv` traces use seconds, and `mooncake` traces use milliseconds"
            }
            TraceDefect::NothingToDo => "fill in `work_s`, or `input_tokens` and `output_tokens`",
            TraceDefect::OutOfOrder { .. } | TraceDefect::TooManyUnsorted { .. } => {
                "sort the rows by arrival"
            }
            TraceDefect::Outlier { .. } => {
                "correct or remove the row; if its time is right, sort the rows by arrival"
            }
            TraceDefect::WrappedClock | TraceDefect::RepeatedHour => {
                "write Unix times, or full dates in UTC; if the times are right, sort the rows by arrival"
            }
            TraceDefect::NotUtf8 { .. } => "save the file as UTF-8 text",
            TraceDefect::LineTooLong { .. } => "check that the file is a trace with one row per line",
            _ => "correct the field or remove the row",
        }
    }
}
