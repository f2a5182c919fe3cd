//! What a format consists of: the fields by which it is recognized, and the code that reads it.

use ceiling_core::quantities::did_you_mean;
use ceiling_tables::{LineError, Lines, TableDefect};
use serde_json::Value;

use super::{NamedColumn, READERS, Rows};
use crate::read::clock::Clock;
use crate::read::fields::{list, text};
use crate::read::record::Record;

#[derive(Clone, Debug, Default)]
pub(crate) struct ReadOptions {
    /// The format to use, or `None` to detect it.
    pub(crate) reader: Option<&'static Reader>,
    /// The job-log columns that were mapped explicitly.
    pub(crate) columns: Vec<NamedColumn>,
    /// The columns and rows of a table of measurements that were chosen explicitly.
    pub(crate) table: super::scaling_table::Choices,
    pub(crate) clock: Clock,
    /// The name of the spans that are requests, if their roots are not.
    pub(crate) request: Option<String>,
    /// Whether request logs are rejected, because a directory may have a better recording of the same requests.
    pub(crate) skips_request_logs: bool,
}

/// The fields that together identify a format. `a|b` requires either field, and `a=text` that value.
pub(crate) type Layout = &'static [&'static str];

#[derive(Debug)]
pub(crate) struct Reader {
    /// The name on the command line.
    pub(crate) name: &'static str,
    /// The name in reports.
    pub(crate) title: &'static str,
    /// A JSON document is of this format if it, or the first entry of one of its `lists`, has one of the `layouts`.
    pub(crate) layouts: &'static [Layout],
    pub(crate) lists: &'static [&'static str],
    /// Recognizes the documents that no layout can describe.
    pub(crate) fits: fn(&Value, &ReadOptions) -> bool,
    /// Whether other formats have these fields too, and take precedence.
    pub(crate) is_generic: bool,
    pub(crate) parser: NewParser,
    pub(crate) tables: Tables,
    /// The start of the root element, if the format may be XML, and the code that reads it.
    pub(crate) xml: Option<(&'static str, ReadLines)>,
}

/// Creates the parser for the file with this name.
type NewParser = fn(&str) -> Box<dyn Parser>;
pub(crate) type ReadLines = fn(&mut Lines<'_>, &ReadOptions, &mut Record) -> Result<(), LineError>;

/// How a format is read from a table.
#[derive(Debug)]
pub(crate) enum Tables {
    Never,
    /// The columns are the fields of a layout, and each row is parsed like a JSON object.
    AsObjects,
    /// The columns have any common names of a job log, or are mapped by the user.
    Jobs,
    /// The columns have clear names of measurements, or are mapped by the user.
    Measurements,
    /// The functions that recognize the header, and that read the rows.
    Own(fn(&[String]) -> bool, ReadTable),
}

type ReadTable = fn(&mut Rows<'_>, &ReadOptions, &mut Record) -> Result<(), TableDefect>;

/// Reads the JSON documents of a file.
pub(crate) trait Parser {
    fn read(&mut self, document: &Value, options: &ReadOptions, record: &mut Record);

    /// Whether the file with this name belongs to the same data as the previous one.
    fn continues(&self, _name: &str) -> bool {
        false
    }

    fn finish(&mut self, _record: &mut Record) {}
}

impl<Read: Fn(&Value, &ReadOptions, &mut Record)> Parser for Read {
    fn read(&mut self, document: &Value, options: &ReadOptions, record: &mut Record) {
        self(document, options, record);
    }
}

impl Reader {
    /// A format of JSON documents that nothing identifies yet.
    pub(super) const fn new(name: &'static str, title: &'static str, parser: NewParser) -> Reader {
        Reader {
            name,
            title,
            layouts: &[],
            lists: &[],
            fits: |_, _| false,
            is_generic: false,
            parser,
            tables: Tables::Never,
            xml: None,
        }
    }

    /// The format with this command-line name. The error suggests a valid name.
    pub(crate) fn named(name: &str) -> Result<&'static Reader, String> {
        let name = if name == "otlp" { "otel" } else { name };
        let named = READERS.iter().copied().find(|reader| reader.name.eq_ignore_ascii_case(name));
        named.ok_or_else(|| format!("there is no format `{name}`; {}", did_you_mean(name, &Reader::names())))
    }

    pub(crate) fn names() -> Vec<&'static str> {
        READERS.iter().map(|reader| reader.name).collect()
    }
}

impl ReadOptions {
    /// The timestamp in the first of `names` that is present, in nanoseconds since 1970.
    pub(super) fn time(&self, object: &Value, names: &[&str]) -> Option<i64> {
        // The JavaScript SDK holds a time as `[seconds, nanoseconds]`.
        if let Some([seconds, ns]) = list(object, names) {
            return seconds.as_i64()?.checked_mul(1_000_000_000)?.checked_add(ns.as_i64()?);
        }
        Some(self.clock.read(&text(object, names)?)?.ns)
    }
}
