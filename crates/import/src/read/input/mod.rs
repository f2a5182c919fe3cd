//! Reads files, directories and archives into one [`Record`].
//!
//! ```text
//! path ──▶ contents ──▶ JSON documents, protobuf messages or rows ──▶ the reader of a format
//!          (containers) (documents, protobuf, cells, rows)            (detection, formats/)
//! ```

mod cells;
mod containers;
mod definitions;
mod detection;
mod documents;
mod file_error;
mod judgements;
mod portions;
mod protobuf;
mod queries;
mod query_fields;
mod query_syntax;
mod rows;
mod workbook;

use std::path::PathBuf;

use ceiling_numbers::counted_ungrouped;
use ceiling_tables::source::SourceError;
use ceiling_tables::{LineError, excerpt};

use self::containers::Content;
use self::detection::{Detected, Syntax};
pub use self::documents::has_more_values;
use self::documents::{Documents, Flaw, Next, PORTION_BYTES_MAX};
use self::file_error::{FileError, FileResult};
pub(crate) use self::judgements::{Judgements, PAIR_COLUMNS, read_judgements};
pub use self::protobuf::{BoundedError, decode_bounded};
pub(crate) use self::queries::{QueryRows, are_only_queries, has_queries, read_queries};
pub(crate) use self::query_fields::QueryColumns;
use super::formats::{OTLP, Parser, ReadOptions, Reader, add_otlp_line};
use super::record::{LeftOut, Record};
use crate::error::ImportError;

/// Reads `paths` into `record`. A file inside a directory or an archive is skipped if it has no known format, or if it is a
/// request log and there are other recordings.
pub(crate) fn read(paths: &[PathBuf], options: &ReadOptions, record: &mut Record) -> Result<(), ImportError> {
    let of_parts = ReadOptions {
        skips_request_logs: options.columns.is_empty() && options.reader.is_none(),
        ..options.clone()
    };
    let mut skipped = read_contents(paths, options, &of_parts, record)?;
    if record.file_count == 0 && skipped.iter().any(|(_, error)| error.help == detection::REQUEST_LOG_HELP) {
        skipped = read_contents(paths, options, options, record)?;
    }
    // Files that may have data come first, and then the definitions in a project's directory.
    skipped.sort_by_key(|(_, error)| (error.is_foreign, error.help != definitions::HELP));
    if record.file_count > 0 {
        report_skipped(&skipped, record);
        return Ok(());
    }
    let name = paths.first().map(|path| path.display().to_string()).unwrap_or_default();
    let count = skipped.len();
    Err(match skipped.into_iter().next() {
        None => FileError::new("there is no file in it", "pass the files of a recording").at(name),
        Some((file, error)) if count == 1 || !error.is_foreign => error.at(file),
        Some((file, error)) => {
            error.after(&format!("none of {count} files has a known format; {}", base_name(&file))).at(name)
        }
    })
}

/// Returns the files that are skipped. `of_parts` are the options for detecting a file inside a directory or an archive.
fn read_contents(
    paths: &[PathBuf],
    options: &ReadOptions,
    of_parts: &ReadOptions,
    record: &mut Record,
) -> Result<Vec<(String, FileError)>, ImportError> {
    let mut reading = Reading { options, record, current: None };
    let mut skipped = Vec::new();
    containers::each_content_below(paths, &mut |name, content, is_part| {
        let options = if is_part { of_parts } else { options };
        let detected = definitions::check_name(name).and_then(|()| {
            let format = detection::format_and_cells(content, options);
            format.map_err(|error| query_syntax::explained(error, content, options))
        });
        match detected {
            Err(error) if error.is_skippable && is_part => skipped.push((name.to_owned(), error)),
            Err(error) => return Err(error.at(name)),
            Ok((format, Some(mut csv))) => reading.read(name, format, &mut csv)?,
            Ok((format, None)) => reading.read(name, format, content)?,
        }
        Ok(())
    })?;
    reading.finish()?;
    Ok(skipped)
}

const NAMED_COUNT_MAX: usize = 3;

fn report_skipped(skipped: &[(String, FileError)], record: &mut Record) {
    let (unreadable, foreign) = skipped.split_at(skipped.partition_point(|(_, error)| !error.is_foreign));
    for (all, clause) in [(unreadable, "that cannot be read"), (foreign, "without a known format")] {
        if !all.is_empty() {
            record.warn(format!("skipped {} {clause}", counted_ungrouped(all.len(), "file")));
        }
        if record.is_anonymous {
            continue;
        }
        for (file, error) in all.iter().take(NAMED_COUNT_MAX) {
            record.notes.push(format!("skipped {}: {}", base_name(file), error.message));
        }
    }
}

struct Reading<'a> {
    options: &'a ReadOptions,
    record: &'a mut Record,
    /// The latest file. Its parser stays open, because some tools write a file for each event.
    current: Option<(String, &'static Reader, Box<dyn Parser>)>,
}

impl Reading<'_> {
    fn read(&mut self, name: &str, format: Detected, content: &mut dyn Content) -> Result<(), ImportError> {
        let (syntax, reader) = format;
        let current = self.current.as_ref();
        if !current.is_some_and(|(_, own, parser)| own.name == reader.name && parser.continues(name)) {
            self.finish()?;
        }
        let Reading { options, record, current } = self;
        if let Some(given) = options.reader.filter(|given| given.name != reader.name) {
            let found = reader.title;
            let given = given.title;
            record.warn(format!("a file is read as {found}, because it lacks the fields of {given}"));
        }
        current.get_or_insert_with(|| (name.to_owned(), reader, (reader.parser)(name)));
        let read = match syntax {
            Syntax::Json => self.read_documents(name, content),
            Syntax::Table => rows::read(reader, content, options, record),
            Syntax::Xml(read) => content.lines().and_then(|mut lines| Ok(read(&mut lines, options, record)?)),
            Syntax::Protobuf => content.open().and_then(|source| protobuf::read(source, options, record)),
        };
        read.map_err(|error| error.at(name))
    }

    fn finish(&mut self) -> Result<(), ImportError> {
        let Some((name, reader, mut parser)) = self.current.take() else { return Ok(()) };
        let record = &mut *self.record;
        parser.finish(record);
        if let Some((message, help)) = record.refusal.take() {
            return Err(FileError::new(message, help).at(name));
        }
        if !record.formats.contains(&reader.title) {
            record.formats.push(reader.title);
        }
        record.file_count = record.file_count.checked_add(1).ok_or_else(|| {
            let message = "there are too many input files (the limit is 65,535)";
            FileError::new(message, "concatenate them: `cat *.jsonl > all.jsonl`").at(name)
        })?;
        Ok(())
    }

    fn read_documents(&mut self, name: &str, content: &mut dyn Content) -> FileResult {
        let Reading { options, record, current: Some((_, reader, parser)) } = self else { return Ok(()) };
        let mut documents = Documents::new(content.lines()?);
        let is_otlp = reader.name == OTLP.name;
        while record.refusal.is_none() {
            let unreadable_count = record.count_of(LeftOut::Unreadable);
            let add = |line: &[u8]| {
                is_otlp && line.len() <= PORTION_BYTES_MAX && add_otlp_line(line, options, record)
            };
            let next = match documents.take_line(add) {
                Ok(true) => Ok(None),
                Ok(false) => documents.advance().map(Some),
                Err(error) => Err(error),
            };
            match next {
                Ok(None) => (),
                Ok(Some(Next::End)) => break,
                Ok(Some(Next::Document(document))) => parser.read(&document, options, record),
                Ok(Some(Next::Broken(broken))) if broken.is_fatal() => return Err(broken.into()),
                Ok(Some(Next::Broken(broken))) => {
                    if matches!(broken.flaw, Flaw::Truncated) {
                        record.warn(
                            "a JSON document is truncated, so the requests around it may be incomplete",
                        );
                    }
                    record.skip_entry(LeftOut::Unreadable);
                }
                // A program that is killed while it writes leaves such a file.
                Err(LineError::Source(SourceError::GzipCut)) => {
                    record.warn("a compressed file is truncated, and was read up to its end");
                    break;
                }
                Err(error) => return Err(error.into()),
            }
            if unreadable_count == 0 && record.count_of(LeftOut::Unreadable) > 0 {
                let file =
                    if record.is_anonymous { String::new() } else { format!(" of {}", base_name(name)) };
                record.first_unreadable = Some(format!("line {}{file}", documents.line()));
            }
        }
        Ok(())
    }
}

fn base_name(path: &str) -> String {
    excerpt(path.rsplit(['/', '\\']).next().unwrap_or_default())
}
