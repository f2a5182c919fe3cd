//! Formats: reads what people hold of their systems into one record of spans. A format is recognised by its content.

mod askers;
mod documents;
mod event_log;
mod fields;
mod format;
mod job_columns;
mod job_names;
mod job_numbers;
mod jobs;
mod json_jobs;
mod lifecycle;
mod load_tests;
mod portions;
mod spans;
mod transcripts;

use std::collections::BTreeMap;

use ceiling_tables::internal::Lines;
use ceiling_tables::internal::Table;
use ceiling_tables::internal::TableDefect;
use ceiling_tables::source::{Source, decompressed};
use serde_json::{Map, Value};

use self::askers::add_askers;
pub(crate) use self::documents::DOCUMENT_BYTES_MAX;
use self::documents::{Documents, Next};
pub use self::format::Format;
pub(crate) use self::job_columns::{NamedColumn, job_column, job_column_names};
pub(crate) use self::job_numbers::DecimalMarks;
use self::job_numbers::decimal_marks;
use self::jobs::{Dates, advance, is_job_log, read_jobs};
use self::json_jobs::{JobKeys, add_jobs};
use self::load_tests::{Requests, add_k6, add_vllm, read_k6, read_locust};
use self::spans::add_spans;
use self::transcripts::Transcripts;
pub(crate) use self::transcripts::join_subagents;
use super::ImportError;
use super::clock::Clock;
use super::record::{LeftOut, Record, Span};

/// How a file is to be read.
#[derive(Clone, Debug)]
pub(crate) struct Reading {
    /// The format, if it is not to be recognised.
    pub(crate) format: Option<Format>,
    /// Columns of a job log that were named.
    pub(crate) columns: Vec<NamedColumn>,
    pub(crate) clock: Clock,
    /// The decimal marks of the durations in the present file.
    pub(crate) decimal_marks: DecimalMarks,
}

/// Reads a file into the record; `open` opens it at its beginning, since it may have to be read again.
pub(crate) fn read_file<'s>(
    name: &str,
    open: &dyn Fn() -> Result<Source<'s>, ImportError>,
    reading: &Reading,
    record: &mut Record,
) -> Result<(), ImportError> {
    let refused = |message: String, help: String| ImportError::File { file: name.to_owned(), message, help };
    let source = decompressed(open()?).map_err(|error| refused(error.to_string(), error.help()))?;
    let mut lines = Lines::new(source);
    let is_empty = !lines.advance().map_err(|error| ImportError::of_line(name, error))?;
    if is_empty {
        return Err(refused(
            "the file is empty".to_owned(),
            "give a log with at least one job or span".to_owned(),
        ));
    }
    let is_json = lines.text().trim_start().starts_with(['{', '[']);
    lines.unread();
    if is_json {
        return read_documents(name, &mut lines, reading, record);
    }
    let source = decompressed(open()?).map_err(|error| refused(error.to_string(), error.help()))?;
    let reading = &with_decimal_marks(Lines::new(source), reading, record);
    let before = Mark::of(record);
    let dates = match read_table(name, lines, reading, record) {
        // Spans among the lines of a log.
        Err(refusal) => {
            let source = decompressed(open()?).map_err(|error| refused(error.to_string(), error.help()))?;
            before.restore(record);
            let read = read_documents(name, &mut Lines::new(source), reading, record);
            return if read.is_ok() && record.spans.len() > before.span_count {
                Ok(())
            } else {
                Err(refusal)
            };
        }
        Ok(dates) => dates,
    };
    if dates == Dates::AsRead {
        return Ok(());
    }
    let month_first = Mark::length_ns(&record.spans[before.span_count..]);
    let source = decompressed(open()?).map_err(|error| refused(error.to_string(), error.help()))?;
    let clock = reading.clock.clone().with_day_first();
    before.restore(record);
    read_table(name, Lines::new(source), &Reading { clock, ..reading.clone() }, record)?;
    // Days that are taken for months lie far apart.
    if dates == Dates::Unclear && month_first < Mark::length_ns(&record.spans[before.span_count..]) {
        let source = decompressed(open()?).map_err(|error| refused(error.to_string(), error.help()))?;
        before.restore(record);
        read_table(name, Lines::new(source), reading, record)?;
    }
    Ok(())
}

/// How far a record had come before a file.
struct Mark {
    span_count: usize,
    read_count: u64,
    left_out: BTreeMap<LeftOut, u64>,
}

impl Mark {
    fn of(record: &Record) -> Mark {
        let (span_count, read_count) = (record.spans.len(), record.read_count);
        Mark { span_count, read_count, left_out: record.left_out.clone() }
    }

    fn restore(&self, record: &mut Record) {
        record.spans.truncate(self.span_count);
        (record.read_count, record.left_out) = (self.read_count, self.left_out.clone());
    }

    /// From the first beginning to the last end.
    fn length_ns(spans: &[Span]) -> i64 {
        let first_ns = spans.iter().map(|span| span.start_ns).min().unwrap_or(0);
        spans.iter().map(|span| span.end_ns).max().unwrap_or(0) - first_ns
    }
}

fn read_documents(
    name: &str,
    lines: &mut Lines<'_>,
    reading: &Reading,
    record: &mut Record,
) -> Result<(), ImportError> {
    let mut documents = Documents::new(lines);
    let (mut transcripts, mut requests) = (Transcripts::of_file(name), Requests::default());
    let (mut format, mut has_document) = (reading.format, false);
    let (clock, mut keys) = (&reading.clock, JobKeys::default());
    loop {
        let document = match documents.advance().map_err(|error| ImportError::of_line(name, error))? {
            Next::End => break,
            Next::Broken => {
                record.read_count += 1;
                record.leave_out(LeftOut::Unreadable);
                continue;
            }
            Next::Document(document) => document,
        };
        has_document = true;
        format = format.or_else(|| Format::of_document(&document));
        match format {
            Some(Format::Otel | Format::Mlflow | Format::Langfuse | Format::Langsmith | Format::Phoenix) => {
                let span_count = record.spans.len();
                add_spans(&document, clock, record);
                add_askers(&document, span_count, record);
            }
            Some(Format::Claude) => {
                record.read_count += 1;
                transcripts.claude(&document, clock, record);
            }
            Some(Format::Codex) => {
                record.read_count += 1;
                transcripts.codex(&document, clock, record);
            }
            Some(Format::Atif) => transcripts.atif(&document, clock, record),
            Some(Format::Github | Format::Jobs) => {
                add_jobs(&document, &reading.columns, clock, &mut keys, record);
            }
            Some(Format::K6) => add_k6(&document, clock, &mut requests, record),
            Some(Format::Vllm) => add_vllm(&document, record),
            Some(Format::Locust) | None => {
                record.read_count += 1;
                record.leave_out(LeftOut::Unreadable);
            }
        }
    }
    transcripts.finish(record);
    requests.finish(record);
    let Some(format) = format else {
        let message = match has_document {
            true => "the file is JSON, but of no format that is known".to_owned(),
            false => "the file begins like JSON, but has no whole record: it is empty, cut off or damaged"
                .to_owned(),
        };
        return Err(ImportError::File { file: name.to_owned(), message, help: known_formats() });
    };
    note_format(format, record);
    Ok(())
}

/// The same reading, with what the whole file tells of the durations in it.
fn with_decimal_marks(mut lines: Lines<'_>, reading: &Reading, record: &mut Record) -> Reading {
    let is_header = |names: &[String]| is_table(names, reading).then(|| (0..names.len()).collect());
    let table = Table::open(&mut lines, is_header).ok();
    let is_log =
        |table: &Table| reading.format.unwrap_or_else(|| Format::of_columns(table.names())) == Format::Jobs;
    let Some(table) = table.filter(is_log) else { return reading.clone() };
    let (decimal_marks, notes) = decimal_marks(table, &mut lines, &reading.columns, &reading.clock);
    if !record.is_anonymous {
        record.notes.extend(notes);
    }
    Reading { decimal_marks, ..reading.clone() }
}

/// Whether these can be the names of the columns.
fn is_table(names: &[String], reading: &Reading) -> bool {
    let format = reading.format.unwrap_or_else(|| Format::of_columns(names));
    match format {
        Format::Jobs => is_job_log(names, &reading.columns),
        format => Format::of_columns(names) == format,
    }
}

/// Reads a table, and tells how its dates were to be read.
fn read_table(
    name: &str,
    mut lines: Lines<'_>,
    reading: &Reading,
    record: &mut Record,
) -> Result<Dates, ImportError> {
    let is_header = |names: &[String]| is_table(names, reading).then(|| (0..names.len()).collect());
    let defect = |defect: TableDefect| ImportError::of_table(name, defect, &reading.columns);
    let table = Table::open(&mut lines, is_header).map_err(defect)?;
    let format = reading.format.unwrap_or_else(|| Format::of_columns(table.names()));
    let mut dates = Dates::AsRead;
    match format {
        Format::K6 => read_k6(table, &mut lines, record).map_err(defect)?,
        Format::Locust => read_locust(table, &mut lines, record).map_err(defect)?,
        Format::Jobs => {
            let Reading { columns, clock, decimal_marks, .. } = reading;
            dates = read_jobs(table, &mut lines, columns, clock, decimal_marks, record).map_err(defect)?;
        }
        _ => read_span_rows(table, &mut lines, &reading.clock, record).map_err(defect)?,
    }
    note_format(format, record);
    Ok(dates)
}

/// Spans as rows of a table: each is read as the object that it would be.
fn read_span_rows(
    mut table: Table,
    lines: &mut Lines<'_>,
    clock: &Clock,
    record: &mut Record,
) -> Result<(), TableDefect> {
    let names = table.names().to_vec();
    while advance(&mut table, lines, record)? {
        let value = |text: &str| match text {
            "" => Value::Null,
            _ if text.starts_with(['{', '[']) => serde_json::from_str(text).unwrap_or_else(|_| text.into()),
            _ => text.into(),
        };
        let fields = names.iter().enumerate().map(|(place, name)| (name.clone(), value(table.field(place))));
        let (document, span_count) = (Value::Object(fields.collect::<Map<_, _>>()), record.spans.len());
        add_spans(&document, clock, record);
        add_askers(&document, span_count, record);
    }
    Ok(())
}

fn note_format(format: Format, record: &mut Record) {
    if !record.formats.contains(&format.words()) {
        record.formats.push(format.words());
    }
}

/// The formats, as help.
pub(crate) fn known_formats() -> String {
    let names: Vec<&str> = Format::ALL.iter().map(|format| format.name()).collect();
    format!("name its format with `--as`: {}", names.join(", "))
}
