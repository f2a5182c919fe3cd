//! Reads the traces of MLflow 2 and 3: `Trace.to_json()`, and the data frame of `search_traces`.

use serde_json::Value;

use super::otel::plain_span;
use super::{ReadOptions, Reader, Tables};
use crate::read::fields::{entries, field, id, list};
use crate::read::record::{LeftOut, Record};
use crate::read::vocabulary::SourceSpan;

pub(super) const READER: &Reader = &Reader {
    lists: &["traces"],
    tables: Tables::AsObjects,
    layouts: &[&["info", "data.spans"], &["trace_id|request_id", "spans", "trace_metadata|request_metadata"]],
    ..Reader::new("mlflow", "MLflow traces", |_| Box::new(read))
};

fn read(document: &Value, options: &ReadOptions, record: &mut Record) {
    for row in entries(document, READER.lists) {
        let trace = field(row, &["trace"]).filter(|trace| trace.is_object()).unwrap_or(row);
        let Some(spans) = list(trace, &["data.spans", "spans"]) else {
            record.skip_entry(LeftOut::Unreadable);
            continue;
        };
        let info = field(trace, &["info"]).unwrap_or(trace);
        for value in spans {
            let mut span = plain_span(value, options, record);
            for section in ["trace_metadata", "request_metadata", "tags"] {
                span.facts.add_all("", field(info, &[section]));
            }
            let trace = if span.trace == 0 { id(info, &["trace_id", "request_id"]) } else { span.trace };
            SourceSpan { trace, ..span }.add_entry(record);
        }
    }
}
