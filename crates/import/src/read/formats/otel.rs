//! Reads OpenTelemetry spans: OTLP JSON, and the plain objects that SDKs and other tools write for each span.

use serde_json::Value;

use super::{ReadOptions, Reader, Tables};
use crate::read::clock::parse_in_unit;
use crate::read::fields::{entries, field, id, items, list, parent_id, string, text};
use crate::read::record::{LeftOut, Record};
use crate::read::vocabulary::{Attributes, Facts, Field, Origin, SourceSpan};

const RESOURCES: &[&str] = &["resource_spans", "batches", "result.resource_spans", "trace.resource_spans"];

pub(crate) const READER: &Reader = &Reader {
    lists: &["spans", "data"],
    fits: |document, _| list(document, RESOURCES).is_some() || is_other_signal(document),
    is_generic: true,
    tables: Tables::AsObjects,
    layouts: &[
        &[
            "trace_id|context.trace_id",
            "span_id|context.span_id",
            "start_time|start_time_unix_nano|start_timestamp|start_time_ns",
        ],
        &["trace_id", "span_id", "parent_span_id|parent_id"],
        &["trace_id", "spans.0.span_id"],
    ],
    ..Reader::new("otel", "OpenTelemetry spans", |_| Box::new(read))
};

fn is_other_signal(document: &Value) -> bool {
    list(document, &["resource_logs", "resource_metrics"]).is_some()
}

fn read(document: &Value, options: &ReadOptions, record: &mut Record) {
    let Some(resources) = list(document, RESOURCES) else {
        if is_other_signal(document) {
            return record.skip_entry(LeftOut::Aside);
        }
        for value in entries(document, READER.lists) {
            let span = plain_span(value, options, record);
            let trace = if span.trace == 0 { id(document, &["trace_id"]) } else { span.trace };
            SourceSpan { trace, ..span }.add_entry(record);
        }
        return;
    };
    for resource in resources {
        for scope in items(resource, &["scope_spans", "instrumentation_library_spans"]) {
            let origin = otlp_origin(&resource["resource"], &scope["scope"], record);
            for span in items(scope, &["spans"]) {
                add_otlp_span(span, origin, options, record);
            }
        }
    }
}

pub(crate) fn otlp_origin(resource: &Value, scope: &Value, record: &mut Record) -> Origin {
    let own = resource.get("attributes");
    let of_scope = scope.get("attributes");
    let origin = Origin::from_resource(&Attributes::read(own), "", &string(scope, "name"), record);
    origin.sampled(own, record).sampled(of_scope, record)
}

pub(crate) fn add_otlp_span(span: &Value, origin: Origin, options: &ReadOptions, record: &mut Record) {
    let source = SourceSpan { origin, ..span_of(span, Attributes::read(span.get("attributes")), options) };
    if source.parent == 0 {
        origin.add_trace(&string(span, "trace_id"), record);
    }
    source.add_entry(record);
}

/// A span that contains its own resource. In a table, each attribute may have a column.
pub(super) fn plain_span<'v>(value: &'v Value, options: &ReadOptions, record: &mut Record) -> SourceSpan<'v> {
    let resource = Attributes::read(field(value, &["resource_attributes", "resource.attributes"]))
        .with_columns(value, "resource.attributes.");
    let scope = text(value, &["instrumentation_scope.name", "scope.name", "scope_name"]).unwrap_or_default();
    let attributes =
        Attributes::read(field(value, &["attributes", "span_attributes"])).with_columns(value, "attributes.");
    let mut span = span_of(value, attributes, options);
    span.facts.add_all("", field(value, &["metadata"]));
    span.facts
        .set(Field::Kind, text(value, &["span_kind", "span_type"]).filter(|kind| !is_transport_kind(kind)));
    span.facts.set(Field::Session, text(value, &["session_id"]));
    span.facts.set(Field::User, text(value, &["user_id"]));
    let origin = Origin::from_resource(&resource, &string(value, "service_name"), &scope, record);
    SourceSpan { origin, input: field(value, &["input", "inputs"]), ..span }
}

/// Whether a kind is one of OpenTelemetry's own, which say nothing about agents.
fn is_transport_kind(kind: &str) -> bool {
    let kind = kind.to_lowercase();
    ["client", "server", "internal", "consumer", "producer"].iter().any(|word| kind.ends_with(word))
}

fn span_of<'v>(value: &'v Value, attributes: Attributes<'v>, options: &ReadOptions) -> SourceSpan<'v> {
    let time = |in_ns: &str, dated: &[&str]| match text(value, &[in_ns]) {
        Some(ns) => parse_in_unit(&ns, 1).or_else(|| options.time(value, &[in_ns])),
        None => options.time(value, dated),
    };
    let mut facts = Facts::from_attributes(attributes);
    facts.set(Field::Status, text(value, &["status.code", "status.status_code", "status_code", "status"]));
    facts.add_message(text(value, &["status.message", "status.description", "status_message"]));
    for event in items(value, &["events"]) {
        facts.add_event(&Attributes::read(event.get("attributes")));
    }
    facts.set(Field::TraceState, text(value, &["trace_state", "context.trace_state"]));
    let parent =
        parent_id(value, &["parent_span_id", "parent_id", "parent.span_id", "parent_span_context.span_id"]);
    let links = if parent == 0 { items(value, &["links"]) } else { &[] };
    let (trace, id) = span_key(value);
    SourceSpan {
        trace,
        id,
        parent,
        links: links.iter().map(span_key).collect(),
        start_ns: time("start_time_unix_nano", &["start_time", "start_timestamp", "start_time_ns"]),
        end_ns: time("end_time_unix_nano", &["end_time", "end_timestamp", "end_time_ns"]),
        name: text(value, &["name", "span_name"]).unwrap_or_default(),
        transport: text(value, &["kind", "span_kind"]).unwrap_or_default(),
        facts,
        ..SourceSpan::default()
    }
}

/// The trace and the ID of a span, or of a link to one.
pub(super) fn span_key(span: &Value) -> (u64, u64) {
    (id(span, &["trace_id", "context.trace_id"]), id(span, &["span_id", "context.span_id", "id"]))
}
