//! Converts the spans of an export to lines of OTLP JSON: one line, or several for a large export.

use std::io::{self, Write};

use ceiling_import::is_model_call;
use ceiling_tables::LINE_BYTES_MAX;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span};
use prost::Message;
use serde_json::{Value, json};

use super::otlp::Rejection;
use super::size::{VALUE_COUNT_MAX, origin_value_count, span_value_count, too_many_values, value_count};

/// The protobuf size of the spans in one line. Even with JSON's escapes, they fit the import's limit for a line.
const PORTION_BYTES_MAX: usize = LINE_BYTES_MAX / 8;
/// The size of all lines of an export.
const LINES_BYTES_MAX: usize = 128 << 20;

/// The spans of one export, ready to be written.
pub(super) struct Batch<'a> {
    pub(super) resources: &'a [ResourceSpans],
    pub(super) lines: Vec<u8>,
    /// The trace of each model call.
    pub(super) calls: Vec<u128>,
}

/// A buffer that holds at most [`LINES_BYTES_MAX`].
struct Bounded<'b>(&'b mut Vec<u8>);

impl<'a> Batch<'a> {
    pub(super) fn of(resources: &'a [ResourceSpans]) -> Result<Self, Rejection> {
        let mut batch = Batch { resources, lines: Vec::new(), calls: Vec::new() };
        let bytes: usize = resources.iter().map(Message::encoded_len).sum();
        if bytes <= PORTION_BYTES_MAX && value_count(resources) <= VALUE_COUNT_MAX {
            batch.add_line(json!({ "resourceSpans": resources }))?;
            return Ok(batch);
        }
        for resource in resources {
            for scope in &resource.scope_spans {
                batch.add_portions(resource, scope)?;
            }
        }
        Ok(batch)
    }

    fn add_portions(&mut self, resource: &ResourceSpans, scope: &ScopeSpans) -> Result<(), Rejection> {
        let mut rest = &scope.spans[..];
        while let Some(first) = rest.first() {
            if span_value_count(first).max(origin_value_count(resource, scope)) > VALUE_COUNT_MAX {
                return Err(too_many_values());
            }
            let (mut bytes, mut count) = (0, 0);
            let fits = |span: &&Span| {
                (bytes, count) = (bytes + span.encoded_len(), count + span_value_count(span));
                bytes <= PORTION_BYTES_MAX && count <= VALUE_COUNT_MAX
            };
            let (spans, later) = rest.split_at(rest.iter().take_while(fits).count().max(1));
            self.add_line(json!({ "resourceSpans": [{
                "resource": resource.resource,
                "scopeSpans": [{ "scope": scope.scope, "spans": spans }],
            }] }))?;
            rest = later;
        }
        Ok(())
    }

    fn add_line(&mut self, mut export: Value) -> Result<(), Rejection> {
        items_mut(&mut export, "resourceSpans").iter_mut().for_each(remove_defaults);
        let scopes =
            items(&export, "resourceSpans").iter().flat_map(|resource| items(resource, "scopeSpans"));
        let spans = scopes.flat_map(|scope| items(scope, "spans"));
        self.calls.extend(spans.filter(|span| is_model_call(span)).map(trace_of));
        serde_json::to_writer(Bounded(&mut self.lines), &export).map_err(|_| too_many_values())?;
        self.lines.push(b'\n');
        Ok(())
    }
}

impl Write for Bounded<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len() + bytes.len() >= LINES_BYTES_MAX {
            return Err(io::ErrorKind::OutOfMemory.into());
        }
        self.0.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn trace_of(span: &Value) -> u128 {
    span["traceId"].as_str().and_then(|hex| u128::from_str_radix(hex, 16).ok()).unwrap_or(0)
}

fn items<'v>(object: &'v Value, name: &str) -> &'v [Value] {
    object[name].as_array().map_or(&[], Vec::as_slice)
}

fn items_mut<'v>(object: &'v mut Value, name: &str) -> &'v mut [Value] {
    object[name].as_array_mut().map_or(&mut [], Vec::as_mut_slice)
}

/// Omits the fields that have their default value, as protobuf's JSON mapping does. Attributes are unchanged.
fn remove_defaults(message: &mut Value) {
    match message {
        Value::Array(messages) => messages.iter_mut().for_each(remove_defaults),
        Value::Object(fields) => fields.retain(|name, value| {
            if name != "attributes" {
                remove_defaults(value);
            }
            !(value.is_null() || *value == 0 || *value == "" || value.as_array().is_some_and(Vec::is_empty))
        }),
        _ => (),
    }
}
