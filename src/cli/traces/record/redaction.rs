//! Removes prompts, answers and all other text that the import does not read.
//!
//! This is an allowlist: each message is rebuilt from the fields that are known to be safe, so an attribute of an unknown
//! instrumentation, or a field of a later protocol version, is dropped.

use std::mem::take;

use ceiling_import::{
    SIGNATURE_ATTRIBUTE, has_more_values, has_read_members, input_signature, is_rate_limit,
    is_read_attribute, without_free_text,
};
use opentelemetry_proto::tonic::common::v1::any_value::Value as Typed;
use opentelemetry_proto::tonic::common::v1::{
    AnyValue, ArrayValue, InstrumentationScope, KeyValue, KeyValueList,
};
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::span::{Event, Link};
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span, Status};
use prost::Message;
use serde_json::{Map, Value, json};

use super::credentials::hash_credentials;
use super::size::{VALUE_COUNT_MAX, span_value_count};

/// What replaces an error message that names a rate limit.
const RATE_LIMIT: &str = "rate limit";
/// The numbers and booleans under these names measure a call. Any others may be the application's data.
const MEASUREMENTS: [&str; 5] =
    ["gen_ai.usage.", "gen_ai.request.", "gen_ai.response.", "gen_ai.server.", "llm.token_count."];
/// A larger span gets no signature, which bounds the memory.
const SIGNED_BYTES_MAX: usize = 4 << 20;

/// What happens to the text in a span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::cli) enum Privacy {
    DropText,
    /// Drops the text, and adds a signature of the input.
    Signatures,
    KeepText,
}

pub(super) fn redact(resources: &mut Vec<ResourceSpans>, privacy: Privacy) {
    if privacy == Privacy::KeepText {
        return hash_credentials(resources);
    }
    let scope = |scope: ScopeSpans| ScopeSpans {
        scope: scope.scope.map(|library| InstrumentationScope {
            name: without_free_text(&library.name),
            version: without_free_text(&library.version),
            attributes: attributes(library.attributes),
            ..InstrumentationScope::default()
        }),
        spans: scope.spans.into_iter().map(|one| span(one, privacy)).collect(),
        ..ScopeSpans::default()
    };
    let resource = |one: ResourceSpans| ResourceSpans {
        resource: one
            .resource
            .map(|own| Resource { attributes: attributes(own.attributes), ..Resource::default() }),
        scope_spans: one.scope_spans.into_iter().map(scope).collect(),
        ..ResourceSpans::default()
    };
    *resources = take(resources).into_iter().map(resource).collect();
}

fn span(span: Span, privacy: Privacy) -> Span {
    let is_signed = privacy == Privacy::Signatures
        && span.encoded_len() <= SIGNED_BYTES_MAX
        && span_value_count(&span) <= VALUE_COUNT_MAX;
    let signature = is_signed.then(|| input_signature(&json!(span))).flatten();
    let mut retained = attributes(span.attributes);
    retained
        .extend(signature.map(|text| attribute(SIGNATURE_ATTRIBUTE.to_owned(), Typed::StringValue(text))));
    let link = |link: Link| Link {
        trace_id: link.trace_id,
        span_id: link.span_id,
        trace_state: sampling_state(&link.trace_state),
        flags: link.flags,
        attributes: attributes(link.attributes),
        ..Link::default()
    };
    Span {
        trace_id: span.trace_id,
        span_id: span.span_id,
        parent_span_id: span.parent_span_id,
        trace_state: sampling_state(&span.trace_state),
        flags: span.flags,
        name: without_free_text(&span.name),
        kind: span.kind,
        start_time_unix_nano: span.start_time_unix_nano,
        end_time_unix_nano: span.end_time_unix_nano,
        attributes: retained,
        events: span.events.into_iter().map(event).collect(),
        links: span.links.into_iter().map(link).collect(),
        status: span.status.map(|status| Status {
            code: status.code,
            message: if is_rate_limit(&status.message) { RATE_LIMIT.to_owned() } else { String::new() },
        }),
        ..Span::default()
    }
}

/// The part of a `tracestate` that gives the sampling rate, such as `ot=th:c`. Vendors' entries may hold anything.
fn sampling_state(state: &str) -> String {
    let is_sampling = |field: &&str| {
        field.split_once(':').is_some_and(|(key, value)| {
            ["th", "rv", "p", "r"].contains(&key)
                && value.len() <= 14
                && value.bytes().all(|digit| digit.is_ascii_hexdigit())
        })
    };
    let own = state.split(',').find_map(|entry| entry.trim().strip_prefix("ot=")).unwrap_or_default();
    let fields: Vec<&str> = own.split(';').filter(is_sampling).take(4).collect();
    if fields.is_empty() { String::new() } else { format!("ot={}", fields.join(";")) }
}

fn event(event: Event) -> Event {
    // Logging libraries use the message as the name.
    let is_identifier = !event.name.contains(char::is_whitespace);
    Event {
        time_unix_nano: event.time_unix_nano,
        name: if is_identifier { without_free_text(&event.name) } else { "event".to_owned() },
        attributes: attributes(event.attributes),
        ..Event::default()
    }
}

fn attributes(all: Vec<KeyValue>) -> Vec<KeyValue> {
    let retained = |pair: KeyValue| {
        let value = typed(&pair.key, is_read_attribute(&pair.key), pair.value?.value?)?;
        is_name(&pair.key).then(|| attribute(pair.key, value))
    };
    all.into_iter().filter_map(retained).collect()
}

pub(in crate::cli) fn attribute(key: String, value: Typed) -> KeyValue {
    KeyValue { key, value: Some(AnyValue { value: Some(value) }), ..KeyValue::default() }
}

/// Whether a key is a name from the code, and not data.
fn is_name(key: &str) -> bool {
    !key.contains(char::is_whitespace) && without_free_text(key) == key
}

/// What remains of the value of the attribute `name`. `is_read` says whether the import reads it.
fn typed(name: &str, is_read: bool, value: Typed) -> Option<Typed> {
    match value {
        Typed::BoolValue(_) | Typed::IntValue(_) | Typed::DoubleValue(_) => {
            (is_read || MEASUREMENTS.iter().any(|prefix| name.starts_with(prefix))).then_some(value)
        }
        Typed::StringValue(own) => text(name, is_read, &own).map(Typed::StringValue),
        // An array of numbers may be an embedding, or the tokens of a prompt.
        Typed::ArrayValue(array) if is_read => {
            let values = array.values.into_iter().filter_map(|item| typed(name, true, item.value?));
            let values = values.map(|value| AnyValue { value: Some(value) }).collect();
            Some(Typed::ArrayValue(ArrayValue { values }))
        }
        Typed::KvlistValue(list) if may_have_members(name, is_read) => {
            let retained = |pair: KeyValue| {
                let value = pair.value?.value?;
                let is_number = matches!(value, Typed::IntValue(_) | Typed::DoubleValue(_));
                let is_object = matches!(value, Typed::KvlistValue(_));
                let (path, is_read) = member(name, is_read && (is_number || is_object), &pair.key);
                let value =
                    typed(&path, is_read, value).filter(|_| (is_read || is_object) && is_name(&pair.key));
                Some(attribute(pair.key, value?))
            };
            let values: Vec<KeyValue> = list.values.into_iter().filter_map(retained).collect();
            (!values.is_empty()).then_some(Typed::KvlistValue(KeyValueList { values }))
        }
        _ => None,
    }
}

fn text(name: &str, is_read: bool, text: &str) -> Option<String> {
    if name == "w3c.tracestate" {
        return Some(sampling_state(text)).filter(|state| !state.is_empty());
    }
    let is_error = name.contains("error") || name.contains("exception");
    // A stack trace has line numbers, which are no status codes.
    let is_evidence = is_error && !name.contains("stack") && is_rate_limit(text);
    let is_message = name == "error" || name.ends_with("message") || name.ends_with("stacktrace");
    if is_error && (is_message || !is_read || text.contains(char::is_whitespace)) {
        return if is_evidence { Some(RATE_LIMIT.to_owned()) } else { is_read.then(|| "error".to_owned()) };
    }
    // MLflow writes every attribute as JSON, and OpenInference its metadata.
    let may_be_json = text.starts_with(['{', '"'])
        && may_have_members(name, is_read)
        && !has_more_values(text.as_bytes(), 10 * VALUE_COUNT_MAX);
    match may_be_json.then(|| serde_json::from_str(text).ok()).flatten() {
        Some(value) => Some(json_value(name, is_read, value)?.to_string()),
        None => is_read.then(|| without_free_text(text)),
    }
}

/// Like [`typed`], for JSON inside a string.
fn json_value(name: &str, is_read: bool, value: Value) -> Option<Value> {
    match value {
        Value::Bool(_) | Value::Number(_) if is_read => Some(value),
        Value::String(own) => text(name, is_read, &own).map(Value::String),
        Value::Array(items) if is_read => {
            Some(items.into_iter().filter_map(|item| json_value(name, true, item)).collect())
        }
        Value::Object(members) if may_have_members(name, is_read) => {
            let retained = |(key, value): (String, Value)| {
                let (path, is_read) = member(name, is_read && (value.is_number() || value.is_object()), &key);
                let value = json_value(&path, is_read, value)?;
                is_name(&key).then_some((key, value))
            };
            let members: Map<String, Value> = members.into_iter().filter_map(retained).collect();
            (!members.is_empty()).then_some(Value::Object(members))
        }
        _ => None,
    }
}

fn may_have_members(name: &str, is_read: bool) -> bool {
    is_read || has_read_members(name)
}

/// The path of the member `key` of the object `name`, and whether the import reads it. `is_inherited` holds for the
/// numbers in an object that the import reads, such as token counts.
fn member(name: &str, is_inherited: bool, key: &str) -> (String, bool) {
    let path = format!("{name}.{key}");
    let is_read = is_inherited || is_read_attribute(&path);
    (path, is_read)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn retained(name: &str, value: &str) -> Option<String> {
        text(name, is_read_attribute(name), value)
    }

    #[test]
    fn an_object_is_reduced_to_the_keys_that_the_import_reads() {
        let metadata = r#"{"langgraph_node": "writer", "patient": "Ann", "age": 41, "more": {"note": "x"}}"#;
        assert_eq!(retained("metadata", metadata).as_deref(), Some(r#"{"langgraph_node":"writer"}"#));
        assert_eq!(retained("input.value", metadata), None);
        assert_eq!(retained("metadata", r#"{"langgraph_node": "writer", "patient": "A"#), None);
    }

    #[test]
    fn of_a_trace_state_only_the_sampling_rate_remains() {
        assert_eq!(sampling_state("vendor=Ann, ot=th:e666;user:ann;p:3"), "ot=th:e666;p:3");
        assert_eq!(sampling_state("vendor=Ann"), "");
    }

    #[test]
    fn attributes_that_are_json_stay_json() {
        assert_eq!(retained("mlflow.spanType", r#""LLM""#).as_deref(), Some(r#""LLM""#));
        let usage = retained("mlflow.chat.tokenUsage", r#"{"total_tokens": 7, "note": "x"}"#);
        assert_eq!(usage.as_deref(), Some(r#"{"total_tokens":7}"#));
    }

    #[test]
    fn of_an_error_only_its_type_and_the_rate_limit_remain() {
        assert_eq!(
            retained("exception.type", "openai.RateLimitError").as_deref(),
            Some("openai.RateLimitError")
        );
        assert_eq!(retained("exception.message", "Error code: 429 for Ann").as_deref(), Some(RATE_LIMIT));
        assert_eq!(retained("error.type", "no account for Ann").as_deref(), Some("error"));
        assert_eq!(retained("exception.stacktrace", "app.py, line 429"), None);
    }
}
