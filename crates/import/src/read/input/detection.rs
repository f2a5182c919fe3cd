//! Recognizes the format of a file by the fields that each format requires.
//!
//! A message names only fields that a format expects. Any other key or column may be private text.

use ceiling_numbers::counted_ungrouped;
use ceiling_tables::{Lines, Table, excerpt};
use serde_json::Value;

use super::cells;
use super::containers::{self, Content};
use super::definitions;
use super::documents::{Broken, Documents, Flaw, Next};
use super::file_error::{FileError, FileResult};
use super::protobuf;
use super::rows::nested;
use crate::read::fields::{at, entries};
use crate::read::formats::{
    JOBS, Layout, OTLP, READERS, ReadLines, ReadOptions, Reader, Tables, is_job_column, is_job_log,
    is_request, is_request_log, job_column_names, scaling_table,
};

/// The search gives up after this many documents or lines that fit no format.
const ATTEMPT_COUNT_MAX: usize = 10_000;
const HEADER_LINE_MAX: u64 = 100;
/// The help of a request log that is skipped.
pub(super) const REQUEST_LOG_HELP: &str = "import it separately";

/// How the entries of a file are encoded.
#[derive(Clone, Copy, Debug)]
pub(super) enum Syntax {
    Json,
    Table,
    Protobuf,
    Xml(ReadLines),
}

pub(super) type Detected = (Syntax, &'static Reader);

/// Like [`content_format`]. If the content is a table without a separator, also returns it as CSV.
pub(super) fn format_and_cells(
    content: &mut dyn Content,
    options: &ReadOptions,
) -> FileResult<(Detected, Option<Vec<u8>>)> {
    let own = content_format(content, options);
    // The rows of a table of measurements may also have the fields of a job.
    let is_open = match &own {
        Ok((syntax, reader)) => matches!(syntax, Syntax::Json) && reader.is_generic,
        Err(error) => error.is_skippable,
    };
    let Some(mut csv) = is_open.then(|| cells::as_csv(content)).flatten() else { return Ok((own?, None)) };
    let is_json = matches!(first_byte(content.lines()?)?, b'{' | b'[');
    match content_format(&mut csv, options) {
        Ok(format) if !is_json || matches!(format.1.tables, Tables::Measurements) => Ok((format, Some(csv))),
        Err(error) if own.is_err() && error.help == scaling_table::COLUMN_HELP => Err(error),
        Err(error) if !is_json && own.as_ref().is_err_and(|own| own.help == error.help) => Err(error),
        _ => Ok((own?, None)),
    }
}

/// Detects the format of a content. JSON and tables may follow other lines, such as a title or a program's messages.
pub(super) fn content_format(content: &mut dyn Content, options: &ReadOptions) -> FileResult<Detected> {
    let head = containers::head(content.open()?)?;
    if protobuf::is_otlp(&head) {
        return Ok((Syntax::Protobuf, OTLP));
    }
    let text = containers::head_text(&head)?;
    let first_byte = first_byte(content.lines()?)?;
    if let Some(error) = definitions::diagram_error(&text) {
        return Err(error);
    }
    let of_xml = |reader: &&'static Reader| {
        Some((Syntax::Xml(reader.xml.filter(|(root, _)| text.contains(root))?.1), *reader))
    };
    if let Some(found) = READERS.iter().find_map(of_xml).filter(|_| first_byte == b'<') {
        return Ok(found);
    }
    // The words of a prompt may look like a header, so a table must start before any JSON.
    let json_line = first_json_line(content.lines()?);
    let mut table_error = None;
    if first_byte != b'{' {
        match table_format(content.lines()?, json_line, options) {
            Ok(reader) => return Ok((Syntax::Table, reader)),
            Err(error) => table_error = Some(error).filter(|_| first_byte != b'['),
        }
    }
    match (document_format(content.lines()?, options), table_error) {
        (of_json, Some(error)) if of_json.is_err() || !error.is_skippable => Err(error),
        (of_json, _) => Ok((Syntax::Json, of_json?)),
    }
}

/// The first byte of a text that is not whitespace.
pub(super) fn first_byte(mut lines: Lines<'_>) -> FileResult<u8> {
    while lines.advance_in_parts()? {
        if let Some(byte) = lines.bytes().trim_ascii_start().first() {
            return Ok(*byte);
        }
    }
    Err(FileError::foreign("the file is empty", "use a file with at least one job or span"))
}

/// The number of the first line that starts a JSON object, if it is among those that may be a header.
fn first_json_line(mut lines: Lines<'_>) -> u64 {
    while lines.line() < HEADER_LINE_MAX && lines.advance_in_parts().unwrap_or(false) {
        let mut bytes = lines.bytes().iter().filter(|byte| !byte.is_ascii_whitespace() && **byte != b'[');
        if matches!((bytes.next(), bytes.next()), (Some(b'{'), None | Some(b'"'))) {
            return lines.line();
        }
    }
    u64::MAX
}

/// The format of the first JSON document that fits any. A program's messages may look like a request log, so that is the
/// last choice.
fn document_format(lines: Lines<'_>, options: &ReadOptions) -> FileResult<&'static Reader> {
    let mut documents = Documents::new(lines);
    let mut unknown: Option<FileError> = None;
    let mut broken: Option<Broken> = None;
    let mut has_requests = false;
    for _ in 0..ATTEMPT_COUNT_MAX {
        match documents.advance()? {
            Next::End => break,
            Next::Broken(one) if one.is_fatal() => return Err(one.into()),
            Next::Broken(one) => broken = broken.or(Some(one)),
            Next::Document(document) => {
                let fits = |reader: &Reader| {
                    (reader.fits)(&document, options)
                        || probes(reader, &document)
                            .any(|probe| reader.layouts.iter().any(|one| fits(one, probe)))
                };
                if let Some(reader) = only(&fits, documents.line(), options)? {
                    return Ok(reader);
                }
                // The given format applies, unless the document plainly has another. Job logs fit too easily to say that.
                if let Some(given) = options.reader {
                    let other =
                        only(&fits, documents.line(), &ReadOptions { reader: None, ..options.clone() });
                    let is_plain = |other: &&Reader| {
                        [given, *other].iter().all(|one| !["jobs", "github"].contains(&one.name))
                    };
                    return Ok(other.ok().flatten().filter(is_plain).unwrap_or(given));
                }
                has_requests = has_requests || is_request(&document, &options.columns);
                unknown = unknown.or_else(|| Some(unknown_document(&document, documents.line())));
            }
        }
    }
    if has_requests {
        return request_log(options);
    }
    // The parts of a document that follow its syntax error are documents too, but of no format.
    let broken = broken.filter(|one| unknown.is_none() || !matches!(one.flaw, Flaw::NotJson));
    let broken = broken.map(|one| FileError::from(one).skippable());
    let empty =
        || FileError::foreign("the list in the file is empty", "use a file with at least one job or span");
    Err(broken.or(unknown).unwrap_or_else(empty))
}

/// The format of the first row that is the header of any, and precedes the line `end`.
fn table_format(mut lines: Lines<'_>, end: u64, options: &ReadOptions) -> FileResult<&'static Reader> {
    let mut headers = Table::headers(&mut lines);
    // Under another separator, a later row may look like a header too.
    let mut candidates: Vec<_> = headers.iter().filter(|(line, _)| *line < end).collect();
    candidates.sort_by_key(|(line, _)| *line);
    for (line, names) in candidates {
        if let Some(reader) = only(&|reader| is_header(reader, names, options), *line, options)? {
            let has_requests = reader.name == JOBS.name && is_request_log(names, &options.columns);
            return if has_requests { request_log(options) } else { Ok(reader) };
        }
    }
    headers.reverse();
    let widest =
        headers.into_iter().max_by_key(|(_, names)| names.iter().filter(|name| !name.is_empty()).count());
    let (line, names) = widest.unwrap_or((1, Vec::new()));
    Err(unknown_table(&names, line, options))
}

fn request_log(options: &ReadOptions) -> FileResult<&'static Reader> {
    if options.skips_request_logs {
        return Err(FileError::foreign("it is a request log beside other recordings", REQUEST_LOG_HELP));
    }
    Ok(JOBS)
}

/// Whether `names` are the columns of a table of this format.
pub(super) fn is_header(reader: &Reader, names: &[String], options: &ReadOptions) -> bool {
    match reader.tables {
        Tables::Measurements => scaling_table::is_header(names, &options.table),
        _ if !options.table.is_empty() => false,
        Tables::Never => false,
        Tables::AsObjects => reader.layouts.iter().any(|layout| fits(layout, &object_of(names))),
        Tables::Jobs => is_job_log(names, &options.columns),
        Tables::Own(is_header, _) => is_header(names),
    }
}

fn object_of(names: &[String]) -> Value {
    nested(names.iter().map(|name| (name.trim(), Value::Null)))
}

/// The one format that fits. A generic format yields to a specific one, and to the generic ones before it.
fn only(
    fits: &dyn Fn(&Reader) -> bool,
    line: u64,
    options: &ReadOptions,
) -> FileResult<Option<&'static Reader>> {
    let is_allowed = |reader: &&Reader| options.reader.is_none_or(|given| given.name == reader.name);
    let all: Vec<&Reader> =
        READERS.iter().copied().filter(is_allowed).filter(|reader| fits(reader)).collect();
    let of_columns = all.iter().find(|reader| reader.name == "jobs" && !options.columns.is_empty());
    match all.iter().filter(|reader| !reader.is_generic).collect::<Vec<_>>()[..] {
        _ if of_columns.is_some() => Ok(of_columns.copied()),
        [] => Ok(all.first().copied()),
        [one] => Ok(Some(one)),
        [one, other, ..] => {
            let help = format!("choose one with `--as {}` or `--as {}`", one.name, other.name);
            let one = described(one);
            let other = described(other);
            let message = format!("line {line} has the fields of two formats: {one}, and {other}");
            Err(FileError::new(message, help))
        }
    }
}

/// The values in which a format's fields may be: the document, and the first entry of its list.
fn probes<'v>(reader: &Reader, document: &'v Value) -> impl Iterator<Item = &'v Value> + use<'v> {
    std::iter::once(document).chain(entries(document, reader.lists).first())
}

fn fits(layout: Layout, value: &Value) -> bool {
    layout.iter().all(|requirement| matching(requirement, value).is_some())
}

/// The first alternative of `requirement` that `value` has.
fn matching(requirement: &'static str, value: &Value) -> Option<&'static str> {
    requirement.split('|').find(|alternative| match alternative.split_once('=') {
        Some((key, text)) => at(value, key).is_some_and(|found| found == text),
        None => at(value, alternative).is_some(),
    })
}

fn described(reader: &Reader) -> String {
    match reader.layouts.first() {
        Some(layout) => format!("{} ({})", reader.title, listed(layout.iter().copied())),
        None => reader.title.to_owned(),
    }
}

/// The first alternative of each requirement, in backticks.
fn listed(requirements: impl Iterator<Item = &'static str>) -> String {
    let name = |requirement: &str| format!("`{}`", requirement.split('|').next().unwrap_or_default());
    requirements.map(name).collect::<Vec<String>>().join(", ")
}

/// Says which fields of the closest format are present, and which are missing.
fn closest<'v>(candidates: impl Iterator<Item = (&'static Reader, &'v Value)>) -> Option<String> {
    let all = candidates
        .flat_map(|(reader, value)| reader.layouts.iter().map(move |layout| (reader, *layout, value)));
    let found = |layout: Layout, value: &'v Value| layout.iter().filter_map(move |one| matching(one, value));
    let (reader, layout, value) = all.min_by_key(|(_, layout, value)| {
        let count = found(layout, value).count();
        (std::cmp::Reverse(count), layout.len() - count)
    })?;
    let missing = layout.iter().copied().filter(|one| matching(one, value).is_none());
    found(layout, value).next().map(|_| {
        format!("it has {}, but {} also need {}", listed(found(layout, value)), reader.title, listed(missing))
    })
}

fn unknown_document(document: &Value, line: u64) -> FileError {
    if let Some(error) = definitions::document_error(document) {
        return error;
    }
    let candidates =
        READERS.iter().copied().flat_map(|reader| probes(reader, document).map(move |one| (reader, one)));
    let expected = closest(candidates)
        .unwrap_or_else(|| "it has neither the IDs of a span nor the start and end of a job".to_owned());
    let keys = counted_ungrouped(document.as_object().map_or(0, serde_json::Map::len), "key");
    let help = format!("the formats are {}; `--as FORMAT` skips the detection", Reader::names().join(", "));
    let message = format!("line {line}: a JSON object with {keys} fits no known format; {expected}");
    FileError::foreign(message, help)
}

fn unknown_table(names: &[String], line: u64, options: &ReadOptions) -> FileError {
    let exists = |wanted: &str| names.iter().any(|name| name.trim().eq_ignore_ascii_case(wanted.trim()));
    let columns = counted_ungrouped(names.len(), "column");
    let mut named = options.columns.iter().map(|(_, name)| name).chain(options.table.headers());
    if let Some(missing) = named.find(|name| !exists(name)) {
        let message = format!("there is no column `{}` among the {columns} of line {line}", excerpt(missing));
        return FileError::foreign(message, "spell the name as in the header of the file");
    }
    if let Some(lack) = scaling_table::lack(names, &options.table) {
        return FileError::foreign(
            format!("line {line}: the closest format is a table of measurements, but {lack}"),
            scaling_table::COLUMN_HELP,
        );
    }
    let object = object_of(names);
    let is_candidate =
        |reader: &&Reader| matches!(reader.tables, Tables::AsObjects) && options.reader.is_none();
    let of_spans = closest(READERS.iter().copied().filter(is_candidate).map(|reader| (reader, &object)));
    if let Some(given) = options.reader.filter(|given| given.name != "jobs") {
        let message = format!("line {line}: a row with {columns} is no header of {}", described(given));
        return FileError::foreign(message, "remove `--as`, so that the format is detected");
    }
    let of_jobs = "a job log needs a start or queue time, and an end time or a duration";
    let expected = match names.iter().any(|name| is_job_column(name)) {
        true => format!("fits no known format; the closest is a job log, but {of_jobs}"),
        false => format!(
            "fits no known format; a table of measurements needs the users of each test, and {of_jobs}"
        ),
    };
    let of_spans = of_spans.map_or_else(String::new, |text| format!("; {text}"));
    let help = "for a job log, map the columns, such as `--column started=BEGAN --column ended=DONE`";
    let of_table = "A table of measurements needs a column such as `users`, and one such as `requests/s` or `p95 (ms)`, which `--column users=NAME` and `--column p95=NAME` can name";
    let help = format!("{help}; you can map {}. {of_table}", job_column_names().join(", "));
    FileError::foreign(format!("line {line}: a row with {columns} {expected}{of_spans}"), help)
}
