//! Reads traces, transcripts, job logs and load tests into one [`Record`]. The format of a file is detected from its
//! content.

mod documents;
mod event_log;
mod fields;
mod format;
mod input_text;
mod jmeter;
mod job_columns;
mod job_names;
mod job_numbers;
mod job_units;
mod jobs;
mod json_jobs;
mod k6;
mod lifecycle;
mod load_timeline;
mod load_totals;
mod locust;
mod otlp_line;
mod portions;
mod spans;
mod transcripts;
mod user_ids;
mod vllm;

use std::collections::BTreeMap;

use ceiling_tables::internal::Lines;
use ceiling_tables::internal::Table;
use ceiling_tables::internal::TableDefect;
use ceiling_tables::source::{Source, decompressed};
use serde_json::{Map, Value};

pub(crate) use self::documents::DOCUMENT_BYTES_MAX;
use self::documents::{Documents, Next};
pub use self::format::Format;
pub(crate) use self::job_columns::{NamedColumn, job_column, job_column_names};
pub(crate) use self::job_numbers::DecimalMarks;
use self::job_numbers::decimal_marks;
use self::jobs::{Dates, advance, is_job_log, read_jobs};
use self::json_jobs::{JobKeys, add_jobs};
use self::spans::add_spans;
pub use self::spans::{SIGNATURE_ATTRIBUTE, input_signature, is_rate_limit, is_read_attribute};
use self::transcripts::Transcripts;
pub(crate) use self::transcripts::join_subagents;
use self::user_ids::add_user_ids;
use super::ImportError;
use super::clock::Clock;
use super::record::{LeftOut, Record, Span};

/// The options for reading a file.
#[derive(Clone, Debug)]
pub(crate) struct ReadOptions {
    /// The format to use, or `None` to detect it.
    pub(crate) format: Option<Format>,
    /// The job-log columns that were mapped explicitly.
    pub(crate) columns: Vec<NamedColumn>,
    pub(crate) clock: Clock,
    /// The decimal marks of the duration columns in the current file.
    pub(crate) decimal_marks: DecimalMarks,
}

/// Reads a file into `record`. `open` must return a new reader on each call, because some files need several passes.
pub(crate) fn read_file<'s>(
    name: &str,
    open: &dyn Fn() -> Result<Source<'s>, ImportError>,
    options: &ReadOptions,
    record: &mut Record,
) -> Result<(), ImportError> {
    let file_error =
        |message: String, help: String| ImportError::File { file: name.to_owned(), message, help };
    let source = decompressed(open()?).map_err(|error| file_error(error.to_string(), error.help()))?;
    let mut lines = Lines::new(source);
    let is_empty = !lines.advance().map_err(|error| ImportError::of_line(name, error))?;
    if is_empty {
        return Err(file_error(
            "the file is empty".to_owned(),
            "use a file with at least one job or span".to_owned(),
        ));
    }
    let is_json = lines.text().trim_start().starts_with(['{', '[']);
    let is_xml = lines.text().trim_start().starts_with('<');
    lines.unread();
    if is_xml {
        let mut head = String::new();
        let _ = std::io::Read::read_to_string(&mut std::io::Read::take(open()?, 1_000), &mut head);
        if jmeter::is_xml(&head) {
            note_words(JMETER, record);
            return jmeter::read_xml(&mut lines, options, record)
                .map_err(|error| ImportError::of_line(name, error));
        }
    }
    if is_json {
        return read_documents(name, &mut lines, options, record);
    }
    let source = decompressed(open()?).map_err(|error| file_error(error.to_string(), error.help()))?;
    let options = &with_decimal_marks(Lines::new(source), options, record);
    let before = Checkpoint::of(record);
    let dates = match read_table(name, lines, options, record) {
        // The file is not a table, but it may be a text log with JSON spans on some lines.
        Err(table_error) => {
            let source =
                decompressed(open()?).map_err(|error| file_error(error.to_string(), error.help()))?;
            before.restore(record);
            let read = read_documents(name, &mut Lines::new(source), options, record);
            return if read.is_ok() && record.spans.len() > before.span_count {
                Ok(())
            } else {
                Err(table_error)
            };
        }
        Ok(dates) => dates,
    };
    if dates == Dates::AsRead {
        return Ok(());
    }
    let month_first = Checkpoint::length_ns(&record.spans[before.span_count..]);
    let source = decompressed(open()?).map_err(|error| file_error(error.to_string(), error.help()))?;
    let clock = options.clock.clone().with_day_first();
    before.restore(record);
    read_table(name, Lines::new(source), &ReadOptions { clock, ..options.clone() }, record)?;
    let day_first = Checkpoint::length_ns(&record.spans[before.span_count..]);
    // Reading days as months spreads the dates out, so choose the order that gives the shorter time range.
    if dates == Dates::Unclear && month_first < day_first {
        let source = decompressed(open()?).map_err(|error| file_error(error.to_string(), error.help()))?;
        before.restore(record);
        read_table(name, Lines::new(source), options, record)?;
    }
    if dates == Dates::Unclear && month_first != day_first {
        let order = if month_first < day_first { "month/day/year" } else { "day/month/year" };
        record
            .warn(format!("the dates fit both orders, and are read as {order}, which gives the shorter log"));
    }
    Ok(())
}

/// The state of a record before a file is read, so that the read can be undone.
struct Checkpoint {
    span_count: usize,
    read_count: u64,
    left_out: BTreeMap<LeftOut, u64>,
}

impl Checkpoint {
    fn of(record: &Record) -> Checkpoint {
        let (span_count, read_count) = (record.spans.len(), record.read_count);
        Checkpoint { span_count, read_count, left_out: record.left_out.clone() }
    }

    fn restore(&self, record: &mut Record) {
        record.spans.truncate(self.span_count);
        (record.read_count, record.left_out) = (self.read_count, self.left_out.clone());
    }

    /// Returns the time from the first start to the last end.
    fn length_ns(spans: &[Span]) -> i64 {
        let first_ns = spans.iter().map(|span| span.start_ns).min().unwrap_or(0);
        spans.iter().map(|span| span.end_ns).max().unwrap_or(0) - first_ns
    }
}

fn read_documents(
    name: &str,
    lines: &mut Lines<'_>,
    options: &ReadOptions,
    record: &mut Record,
) -> Result<(), ImportError> {
    let mut documents = Documents::new(lines);
    let mut transcripts = Transcripts::of_file(name);
    let (mut k6, mut locust, mut vllm) = (k6::K6::default(), locust::Locust::default(), vllm::Vllm);
    let (mut format, mut has_document) = (options.format, false);
    let (clock, mut keys) = (&options.clock, JobKeys::default());
    while record.refusal.is_none() {
        let document = match documents.advance().map_err(|error| ImportError::of_line(name, error))? {
            Next::End => break,
            Next::Broken => {
                record.read_count += 1;
                record.skip(LeftOut::Unreadable);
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
                add_user_ids(&document, span_count, record);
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
                add_jobs(&document, &options.columns, clock, &mut keys, record);
            }
            Some(Format::K6) => k6.read(&document, options, record),
            Some(Format::Vllm) => vllm.read(&document, options, record),
            Some(Format::Locust) => locust.read(&document, options, record),
            None => {
                record.read_count += 1;
                record.skip(LeftOut::Unreadable);
            }
        }
    }
    transcripts.finish(record);
    k6.finish(record);
    locust.finish(record);
    vllm.finish(record);
    let Some(format) = format else {
        let message = match has_document {
            true => "the file is JSON, but its format is not recognized".to_owned(),
            false => {
                "the file starts like JSON but contains no complete object; it may be empty, truncated or \
                 corrupt"
                    .to_owned()
            }
        };
        return Err(ImportError::File { file: name.to_owned(), message, help: known_formats() });
    };
    note_format(format, record);
    Ok(())
}

/// Scans the whole file for the decimal marks of its duration columns, and returns `reading` with those marks.
fn with_decimal_marks(mut lines: Lines<'_>, options: &ReadOptions, record: &mut Record) -> ReadOptions {
    let is_header = |names: &[String]| is_table(names, options).then(|| (0..names.len()).collect());
    let table = Table::open(&mut lines, is_header).ok();
    let is_log =
        |table: &Table| options.format.unwrap_or_else(|| Format::of_columns(table.names())) == Format::Jobs;
    let Some(table) = table.filter(is_log) else { return options.clone() };
    let decimal_marks = decimal_marks(table, &mut lines, options, record);
    ReadOptions { decimal_marks, ..options.clone() }
}

/// Returns `true` if `names` is a valid header for the selected or detected format.
fn is_table(names: &[String], options: &ReadOptions) -> bool {
    let format = options.format.unwrap_or_else(|| Format::of_columns(names));
    match format {
        Format::Jobs => is_job_log(names, &options.columns) || is_jmeter(names, options),
        format => Format::of_columns(names) == format,
    }
}

const JMETER: &str = "JMeter results";

fn is_jmeter(names: &[String], options: &ReadOptions) -> bool {
    options.format.is_none() && options.columns.is_empty() && jmeter::is_header(names)
}

/// Reads a table, and returns whether its dates were read in the correct order.
fn read_table(
    name: &str,
    mut lines: Lines<'_>,
    options: &ReadOptions,
    record: &mut Record,
) -> Result<Dates, ImportError> {
    let is_header = |names: &[String]| is_table(names, options).then(|| (0..names.len()).collect());
    let defect = |defect: TableDefect| ImportError::of_table(name, defect, &options.columns);
    let table = Table::open(&mut lines, is_header).map_err(defect)?;
    let format = options.format.unwrap_or_else(|| Format::of_columns(table.names()));
    let mut dates = Dates::AsRead;
    if is_jmeter(table.names(), options) {
        jmeter::read_table(table, &mut lines, options, record).map_err(defect)?;
        note_words(JMETER, record);
        return Ok(dates);
    }
    match format {
        Format::K6 => k6::read_table(table, &mut lines, options, record).map_err(defect)?,
        Format::Locust => locust::read_table(table, &mut lines, options, record).map_err(defect)?,
        Format::Jobs => {
            let ReadOptions { columns, clock, decimal_marks, .. } = options;
            dates = read_jobs(table, &mut lines, columns, clock, decimal_marks, record).map_err(defect)?;
        }
        _ => read_span_rows(table, &mut lines, &options.clock, record).map_err(defect)?,
    }
    note_format(format, record);
    Ok(dates)
}

/// Reads a table with one span per row, by converting each row to a JSON object.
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
        let fields = names.iter().enumerate().map(|(index, name)| (name.clone(), value(table.field(index))));
        let (document, span_count) = (Value::Object(fields.collect::<Map<_, _>>()), record.spans.len());
        add_spans(&document, clock, record);
        add_user_ids(&document, span_count, record);
    }
    Ok(())
}

fn note_format(format: Format, record: &mut Record) {
    note_words(format.words(), record);
}

fn note_words(words: &'static str, record: &mut Record) {
    if !record.formats.contains(&words) {
        record.formats.push(words);
    }
}

/// Returns a help text that lists the formats.
pub(crate) fn known_formats() -> String {
    let names: Vec<&str> = Format::ALL.iter().map(|format| format.name()).collect();
    format!("specify the format with `--as`: {}", names.join(", "))
}
