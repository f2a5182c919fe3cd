//! Reads a line of OTLP JSON in its usual shape, twice as fast as the general reader in `otel.rs` does.

use std::borrow::Cow;

use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;

use super::ReadOptions;
use super::otel::{otlp_origin, span_key};
use crate::read::clock::parse_in_unit;
use crate::read::fields::{plain_text, text};
use crate::read::record::{Record, id_of};
use crate::read::vocabulary::{Attributes, Facts, Field, Origin, SourceSpan};

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Export<'l> {
    #[serde(borrow)]
    resource_spans: Vec<Resource<'l>>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Resource<'l> {
    #[serde(default)]
    resource: Value,
    #[serde(borrow)]
    scope_spans: Vec<Scope<'l>>,
}

#[derive(Deserialize)]
struct Scope<'l> {
    #[serde(default)]
    scope: Value,
    #[serde(borrow)]
    spans: Vec<Span<'l>>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
struct Span<'l> {
    trace_id: &'l str,
    span_id: &'l str,
    parent_span_id: &'l str,
    trace_state: &'l str,
    #[serde(borrow)]
    name: Cow<'l, str>,
    kind: Value,
    start_time_unix_nano: Value,
    end_time_unix_nano: Value,
    attributes: Vec<Attribute<'l>>,
    status: Value,
    events: Vec<Value>,
    links: Vec<Value>,
    #[serde(rename = "flags")]
    _flags: IgnoredAny,
    #[serde(rename = "droppedAttributesCount")]
    _dropped_attributes: IgnoredAny,
    #[serde(rename = "droppedEventsCount")]
    _dropped_events: IgnoredAny,
    #[serde(rename = "droppedLinksCount")]
    _dropped_links: IgnoredAny,
}

#[derive(Deserialize)]
struct Attribute<'l> {
    key: &'l str,
    value: Typed,
}

#[derive(Deserialize)]
enum Typed {
    #[serde(rename = "stringValue", alias = "intValue", alias = "doubleValue", alias = "boolValue")]
    #[serde(alias = "arrayValue", alias = "kvlistValue", alias = "bytesValue")]
    Any(Value),
}

/// Adds the spans of a line. Returns `false`, and adds nothing, if the line has any other shape.
pub(crate) fn add_otlp_line(line: &[u8], options: &ReadOptions, record: &mut Record) -> bool {
    let line = std::str::from_utf8(line).ok().filter(|line| line.starts_with("{\"resourceSpans\""));
    let Some(export) = line.and_then(|line| serde_json::from_str::<Export<'_>>(line).ok()) else {
        return false;
    };
    for Resource { resource, scope_spans } in &export.resource_spans {
        for Scope { scope, spans } in scope_spans {
            let origin = otlp_origin(resource, scope, record);
            spans.iter().for_each(|span| span.add(origin, options, record));
        }
    }
    true
}

impl Span<'_> {
    fn add(&self, origin: Origin, options: &ReadOptions, record: &mut Record) {
        let time = |value: &Value| {
            let ns = plain_text(value)?;
            parse_in_unit(&ns, 1).or_else(|| Some(options.clock.read(&ns)?.ns))
        };
        let pairs = self.attributes.iter().map(|Attribute { key, value: Typed::Any(value) }| (*key, value));
        let mut facts = Facts::from_attributes(Attributes(pairs.collect()));
        facts.set(Field::Status, text(&self.status, &["code", "status_code"]).or(plain_text(&self.status)));
        facts.add_message(text(&self.status, &["message", "description"]));
        self.events.iter().for_each(|event| facts.add_event(&Attributes::read(event.get("attributes"))));
        facts.set(Field::TraceState, Some(self.trace_state));
        let hash = |id: &str| id_of(id).max((!id.is_empty()).into());
        let trace = hash(self.trace_id);
        let id = hash(self.span_id);
        let parent = id_of(self.parent_span_id);
        if parent == 0 {
            origin.add_trace(self.trace_id, record);
        }
        SourceSpan {
            trace,
            id,
            parent,
            links: self.links.iter().filter(|_| parent == 0).map(span_key).collect(),
            start_ns: time(&self.start_time_unix_nano),
            end_ns: time(&self.end_time_unix_nano),
            name: Cow::Borrowed(&self.name),
            transport: plain_text(&self.kind).unwrap_or_default(),
            origin,
            input: None,
            facts,
        }
        .add_entry(record);
    }
}
