//! Reads the spans of Phoenix: its download, the pages of its API, and its data frame as a table.

use serde_json::Value;

use super::otel::plain_span;
use super::{ReadOptions, Reader, Tables};
use crate::read::fields::entries;
use crate::read::record::Record;

pub(super) const READER: &Reader = &Reader {
    lists: &["data", "spans"],
    tables: Tables::AsObjects,
    layouts: &[&["context.span_id", "span_kind", "start_time"]],
    ..Reader::new("phoenix", "Phoenix spans", |_| Box::new(read))
};

fn read(document: &Value, options: &ReadOptions, record: &mut Record) {
    for span in entries(document, READER.lists) {
        plain_span(span, options, record).add_entry(record);
    }
}
