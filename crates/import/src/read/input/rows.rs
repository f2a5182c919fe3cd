//! Reads the rows of a table with the reader of its format.

use std::io::BufRead;

use ceiling_tables::{Table, TableDefect};
use serde_json::{Map, Value};

use super::containers::Content;
use super::detection::is_header;
use super::file_error::{FileError, FileResult};
use crate::read::clock::slash_date_prefix;
use crate::read::fields::decoded;
use crate::read::formats::{
    Dates, DecimalMarks, ReadOptions, Reader, Rows, Tables, decimal_marks, read_jobs, scaling_table,
};
use crate::read::record::{Record, extent};

/// Reads a table. If its dates have slashes, it may be read again with the day first.
pub(super) fn read(
    reader: &Reader,
    content: &mut dyn Content,
    options: &ReadOptions,
    record: &mut Record,
) -> FileResult {
    let mut marks = DecimalMarks::new();
    if matches!(reader.tables, Tables::Jobs) {
        check_length(content)?;
        marks = decimal_marks(&mut open(reader, content, options)?, options, record);
    }
    let first = record.spans.len();
    let rewind = checkpoint(record);
    let mut read = |options: &ReadOptions| -> FileResult<(Dates, i64)> {
        rewind(record);
        let rows = &mut open(reader, content, options)?;
        let dates = match reader.tables {
            Tables::Jobs => read_jobs(rows, options, &marks, record)?,
            Tables::Measurements => scaling_table::read(rows, options, record).map(|()| Dates::AsRead)?,
            Tables::Own(_, read) => read(rows, options, record).map(|()| Dates::AsRead)?,
            _ => read_objects(reader, rows, options, record)?,
        };
        let (start_ns, end_ns) = extent(&record.spans[first..]);
        Ok((dates, end_ns.saturating_sub(start_ns).max(0)))
    };
    let (dates, month_first_ns) = read(options)?;
    if dates == Dates::AsRead {
        return Ok(());
    }
    let (_, day_first_ns) = read(&ReadOptions { clock: options.clock.with_day_first(), ..options.clone() })?;
    // Reading days as months spreads the dates out, so choose the order that gives the shorter time range.
    if dates == Dates::Unclear && month_first_ns < day_first_ns {
        read(options)?;
    }
    if dates == Dates::Unclear && month_first_ns != day_first_ns {
        let order = if month_first_ns < day_first_ns { "month/day/year" } else { "day/month/year" };
        record.warn(format!(
            "the dates fit both orders, and are read as {order}, which gives the shorter recording"
        ));
    }
    Ok(())
}

/// Returns a function that removes what a reading of a table has added to the record since this call. A copy of the whole
/// record for each file would take quadratic time.
fn checkpoint(record: &Record) -> impl Fn(&mut Record) + use<> {
    let span_count = record.spans.len();
    let detail_count = record.details.len();
    let test_count = record.load_tests.len();
    let note_count = record.notes.len();
    let warning_count = record.warnings.len();
    let read_count = record.read_count;
    let left_out = record.left_out.clone();
    let refusal = record.refusal.clone();
    move |record| {
        record.spans.truncate(span_count);
        record.lone_times.truncate(span_count);
        record.details.truncate(detail_count);
        record.load_tests.truncate(test_count);
        record.notes.truncate(note_count);
        record.warnings.truncate(warning_count);
        record.read_count = read_count;
        record.left_out.clone_from(&left_out);
        record.refusal.clone_from(&refusal);
    }
}

/// The most lines of a job log. A log of events has several for each job.
const LINE_COUNT_MAX: u64 = 16_000_000;

/// Rejects a log that is far too long, which is much faster than to parse it up to the limit on jobs.
fn check_length(content: &mut dyn Content) -> FileResult {
    let mut source = content.open()?;
    let mut count = 0;
    // The reader of the rows reports any error.
    while count <= LINE_COUNT_MAX && source.skip_until(b'\n').is_ok_and(|size| size > 0) {
        count += 1;
    }
    let help = "import a shorter period, such as the busiest day";
    let error = FileError::new("the job log has more than 16,000,000 lines", help);
    if count > LINE_COUNT_MAX { Err(error) } else { Ok(()) }
}

fn open<'c>(reader: &Reader, content: &'c mut dyn Content, options: &ReadOptions) -> FileResult<Rows<'c>> {
    let mut lines = content.lines()?;
    let numbers = |names: &[String]| is_header(reader, names, options).then(|| (0..names.len()).collect());
    Ok(Rows { table: Table::open(&mut lines, numbers)?, lines })
}

/// Converts each row to the JSON object that the format's parser reads.
fn read_objects(
    reader: &Reader,
    rows: &mut Rows<'_>,
    options: &ReadOptions,
    record: &mut Record,
) -> Result<Dates, TableDefect> {
    let mut parser = (reader.parser)("");
    let mut dates = None;
    while rows.advance(record)? {
        let table = &rows.table;
        let mut value = |name: &str, text: &str| {
            match slash_date_prefix(text).filter(|_| name.to_lowercase().contains("time")) {
                Some((13.., _)) => dates = Some(Dates::DayFirst),
                Some((_, 13..)) => dates = Some(Dates::AsRead),
                Some(_) => dates = dates.or(Some(Dates::Unclear)),
                None => (),
            }
            let is_number =
                text.chars().all(|one| one.is_ascii_digit() || ",.' \u{a0}\u{202f}".contains(one));
            // In a count, a mark before three digits separates thousands.
            let groups = || text.split(|one: char| !one.is_ascii_digit());
            let is_count = ["token", "usage"].iter().any(|word| name.to_lowercase().contains(word));
            match text {
                "" | "null" | "NULL" | "None" | "nan" | "NaN" | "NaT" => Value::Null,
                _ if is_number && is_count && groups().skip(1).all(|group| group.len() == 3) => {
                    groups().collect::<String>().into()
                }
                _ if is_number && is_count => groups().take(groups().count() - 1).collect::<String>().into(),
                _ if is_number => table.decimals().number(text).unwrap_or(text.into()).into(),
                _ => decoded(text).unwrap_or_else(|| text.into()),
            }
        };
        let fields =
            table.names().iter().zip(0..).map(|(name, at)| (name.trim(), value(name, table.field(at))));
        parser.read(&nested(fields), options, record);
    }
    parser.finish(record);
    Ok(dates.unwrap_or(Dates::AsRead))
}

/// Makes an object of a row. A column such as `usage.input` is a field of the object `usage`, which was flattened.
pub(super) fn nested<'n>(fields: impl Iterator<Item = (&'n str, Value)>) -> Value {
    let mut row = Map::new();
    for (name, value) in fields {
        let mut object = &mut row;
        let mut rest = name;
        for _ in 0..DEPTH_MAX {
            let is_free = |(first, _): &(&str, &str)| {
                object.get(*first).is_none_or(|old| old.is_object() || old.is_null())
            };
            let Some((first, tail)) = rest.split_once('.').filter(is_free) else { break };
            let inner = object.entry(first).or_insert(Value::Null);
            if inner.is_null() {
                *inner = Map::new().into();
            }
            object = inner.as_object_mut().expect("the field is an object");
            rest = tail;
        }
        if !value.is_null() || !object.contains_key(rest) {
            object.insert(rest.to_owned(), value);
        }
    }
    row.into()
}

const DEPTH_MAX: usize = 8;
