//! TraceError: errors in traces, with their line and how to fix them.

use ceiling_tables::NumberDoubt;
use ceiling_tables::internal::LINE_BYTES_MAX;
use ceiling_tables::internal::LineError;
use ceiling_tables::internal::TableDefect;
use ceiling_tables::internal::fields;
use ceiling_tables::source::SourceError;
use thiserror::Error;

use super::TraceFormat;

/// A trace that could not be read, and where.
#[derive(Debug, Error)]
#[error("{name}{}: {defect}", if *.line == 0 { String::new() } else { format!(", line {}", .line) })]
pub struct TraceError {
    /// The name of the trace, as given by the caller.
    pub name: String,
    /// The line, counted from 1; 0 if the error concerns the whole file.
    pub line: u64,
    /// What is wrong there.
    pub defect: TraceDefect,
}

impl TraceError {
    /// How to fix it.
    pub fn help(&self) -> String {
        self.defect.help()
    }
}

/// What is wrong with a trace. Texts are excerpts, safe to print.
#[derive(Debug, Error)]
pub enum TraceDefect {
    /// The file could not be read.
    #[error(transparent)]
    Source(#[from] SourceError),
    /// There is no line, or there are only blank ones.
    #[error("the trace is empty")]
    EmptyFile,
    /// There is a header and nothing else.
    #[error("the trace has a header and no row")]
    NoRows,
    /// There are rows, but all are calls that failed.
    #[error("no call of the trace has response tokens: all have failed")]
    OnlyFailures,
    /// The first line is not that of the format.
    #[error("expected a trace that begins `{}`, found `{found}`", .format.first_line())]
    WrongFirstLine {
        /// The expected format.
        format: TraceFormat,
        /// The first line.
        found: String,
        /// The format that the first line fits.
        looks_like: Option<TraceFormat>,
    },
    /// The header has an unknown column.
    #[error("the column `{column}` is not known")]
    UnknownColumn {
        /// The name in the header.
        column: String,
        /// The name that was probably meant.
        nearest: Option<&'static str>,
    },
    /// The header names a column twice, perhaps under two names.
    #[error("the column `{column}` appears twice")]
    RepeatedColumn {
        /// The second one.
        column: String,
    },
    /// The header lacks a column.
    #[error("the column `{column}` is missing")]
    MissingColumn {
        /// Its name.
        column: &'static str,
    },
    /// A row has too many fields or too few.
    #[error("{} where {expected} belong", fields(*.found))]
    WrongFieldCount {
        /// Fields in this row.
        found: usize,
        /// Fields in the header.
        expected: usize,
    },
    /// The last row has too few fields and no line end.
    #[error("the trace ends in the middle of this line: {} where {expected} belong", fields(*.found))]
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
    #[error("the line is no JSON object from byte {byte} on: `{text}`")]
    BrokenJson {
        /// The position in the line, in bytes from 1.
        byte: usize,
        /// The line from there on.
        text: String,
    },
    /// A JSON object that is still open where its line ends.
    #[error("the JSON object does not end on its line: `{text}`")]
    OpenObject {
        /// The end of the line.
        text: String,
    },
    /// The same on the last line, which has no line end.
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
    #[error("the list of column `{column}` is empty")]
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
    /// A field that should be a date and time.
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
        /// Why it is ambiguous.
        doubt: NumberDoubt,
    },
    /// An empty field.
    #[error("the field of column `{column}` is empty")]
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
    /// A field that says infinity or NaN.
    #[error("`{text}` in column `{column}` is not finite")]
    NotFinite {
        /// The column's name.
        column: &'static str,
        /// The field as written.
        text: String,
    },
    /// A whole number above the limit.
    #[error("`{text}` in column `{column}` is above {limit}")]
    TooLarge {
        /// The column's name.
        column: &'static str,
        /// The field as written.
        text: String,
        /// The largest that fits.
        limit: u64,
    },
    /// A time or duration beyond the end of simulated time.
    #[error("`{text}` in column `{column}` is beyond the clock, which ends after 292 years")]
    BeyondClock {
        /// The column's name.
        column: &'static str,
        /// The field as written.
        text: String,
    },
    /// A row that has neither work nor tokens.
    #[error("the row has neither work nor tokens")]
    NothingToDo,
    /// A row that arrives before the row above it.
    #[error("`{stamp}` is before `{stamp_before}` of line {line_before}")]
    OutOfOrder {
        /// This row's arrival as written.
        stamp: String,
        /// The line of the row before.
        line_before: u64,
        /// The arrival of the row before, as written.
        stamp_before: String,
    },
    /// Bytes that are not UTF-8.
    #[error("byte {byte} of the line is not UTF-8 text")]
    NotUtf8 {
        /// The position in the line, in bytes from 1.
        byte: usize,
    },
    /// A line longer than the limit.
    #[error("the line is longer than {bytes_max} bytes")]
    LineTooLong {
        /// The longest line that is read.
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
    /// How to fix it.
    pub fn help(&self) -> String {
        match self {
            TraceDefect::Source(error) => error.help(),
            TraceDefect::WrongFirstLine { looks_like: Some(format), .. } => {
                format!("this is how the format `{0}` begins: did you mean format = \"{0}\"?", format.name())
            }
            TraceDefect::WrongFirstLine { format: TraceFormat::Mooncake, found, .. }
                if found.starts_with('[') =>
            {
                "a JSON array has to become one object a line: `jq -c '.[]' FILE > NEW_FILE`".to_owned()
            }
            TraceDefect::DoubtfulNumber { doubt, .. } => doubt.help(),
            TraceDefect::UnknownColumn { nearest: Some(near), .. } => format!("did you mean `{near}`?"),
            TraceDefect::UnknownColumn { .. } => {
                format!("remove it; a trace of our own begins {}", TraceFormat::Csv.first_line())
            }
            TraceDefect::MissingKey { .. } | TraceDefect::BrokenJson { .. } => {
                format!("a row is {}", TraceFormat::Mooncake.first_line())
            }
            other => other.fixed_help().to_string(),
        }
    }

    /// Help that is the same for all errors of one kind.
    fn fixed_help(&self) -> &'static str {
        match self {
            TraceDefect::EmptyFile | TraceDefect::NoRows => "a trace needs at least one row",
            TraceDefect::OnlyFailures => "check the columns: calls without response tokens are left out",
            TraceDefect::WrongFirstLine { .. } => "check the file, and the format that the scenario names",
            TraceDefect::RepeatedColumn { .. } => {
                "keep one of the two; `work` and `work_s` are the same column"
            }
            TraceDefect::MissingColumn { .. } => {
                "a row needs `arrival_s`, and `work_s` or both `input_tokens` and `output_tokens`"
            }
            TraceDefect::WrongFieldCount { .. } => {
                "a field that holds a separator, such as a number with a decimal comma, stands in double quotes"
            }
            TraceDefect::OpenQuote => "close it, or remove it; the file may also have been cut",
            TraceDefect::BrokenStamp { .. } => {
                "write all of it, the year first; a spreadsheet saves what it shows: format the column as \
                 yyyy-mm-dd hh:mm:ss.000 there, or use the file as it was"
            }
            TraceDefect::OpenObject { .. } => "each row stands on a line of its own, from `{` to `}`",
            TraceDefect::RepeatedKey { .. } => "keep one of the two",
            TraceDefect::EmptyList { .. } => "a row has at least one block",
            TraceDefect::LineCut { .. } | TraceDefect::ObjectCut { .. } => {
                "fetch the file again: a download that stopped early looks like this"
            }
            TraceDefect::NegativeNumber { .. } => "times and counts begin at zero",
            TraceDefect::TooLarge { .. } => "check the number, and the order of the columns",
            TraceDefect::BeyondClock { .. } => {
                "check the unit: our own traces count seconds, those of Mooncake milliseconds"
            }
            TraceDefect::NothingToDo => "fill `work_s`, or `input_tokens` and `output_tokens`",
            TraceDefect::OutOfOrder { .. } => "sort the rows by arrival",
            TraceDefect::NotUtf8 { .. } => "save the file as UTF-8 text",
            TraceDefect::LineTooLong { .. } => "is this a trace? each row stands on a line of its own",
            _ => "correct the field or remove the row",
        }
    }
}
