//! Reads Jaeger's JSON, as its API returns it and its UI downloads it. Times are in microseconds.

use serde_json::Value;

use super::{ReadOptions, Reader};
use crate::read::fields::{entries, field, items, list, scaled, string, text};
use crate::read::record::{LeftOut, Record, id_of};
use crate::read::vocabulary::{Attributes, Facts, Field, Origin, SourceSpan};

pub(super) const READER: &Reader = &Reader {
    lists: &["data"],
    layouts: &[&["spans.0.spanID", "spans.0.operationName", "spans.0.startTime", "spans.0.duration"]],
    ..Reader::new("jaeger", "Jaeger traces", |_| Box::new(read))
};

fn read(document: &Value, _: &ReadOptions, record: &mut Record) {
    for trace in entries(document, READER.lists) {
        match list(trace, &["spans"]) {
            Some(spans) => spans.iter().for_each(|span| add(span, trace, record)),
            None => record.skip_entry(LeftOut::Unreadable),
        }
    }
}

fn add(span: &Value, trace: &Value, record: &mut Record) {
    let process = field(span, &["process"]).or_else(|| trace["processes"].get(&*text(span, &["processID"])?));
    let process = process.unwrap_or(&Value::Null);
    let tags = Attributes::read(field(span, &["tags"]));
    let scope = tags.text(&["otel.scope.name", "otel.library.name"]).unwrap_or_default();
    let resource = Attributes::read(field(process, &["tags"]));
    let origin = Origin::from_resource(&resource, &string(process, "serviceName"), &scope, record);
    let mut facts = Facts::from_attributes(tags.clone());
    facts.set(Field::Error, tags.text(&["error"]).filter(|error| error != "false"));
    facts.add_message(tags.text(&["otel.status_description"]));
    for log in items(span, &["logs"]) {
        facts.add_event(&Attributes::read(field(log, &["fields"])));
    }
    // A link to another trace is a reference too, but no parent.
    let references = items(span, &["references"]).iter();
    let (inside, links): (Vec<&Value>, Vec<&Value>) =
        references.partition(|one| [0, hex_id(span, "traceID")].contains(&hex_id(one, "traceID")));
    let parent = inside.iter().min_by_key(|one| one["refType"] != "CHILD_OF");
    let links = links.iter().filter(|_| parent.is_none());
    let start_ns = scaled(span, &["startTime"], 1_000);
    SourceSpan {
        trace: hex_id(span, "traceID").max(1),
        id: hex_id(span, "spanID"),
        parent: parent.map_or_else(|| hex_id(span, "parentSpanID"), |parent| hex_id(parent, "spanID")),
        start_ns,
        end_ns: scaled(span, &["duration"], 1_000).and_then(|ns| Some(start_ns?.saturating_add(ns))),
        name: string(span, "operationName"),
        transport: tags.text(&["span.kind"]).unwrap_or_default(),
        links: links.map(|one| (hex_id(one, "traceID"), hex_id(one, "spanID"))).collect(),
        origin,
        input: None,
        facts,
    }
    .add_entry(record);
}

/// Jaeger may omit the leading zeros of an ID.
fn hex_id(object: &Value, name: &str) -> u64 {
    text(object, &[name]).map_or(0, |id| id_of(id.trim_start_matches('0')))
}
