//! Removes all personal details from spans, and all that the import does not read.
//!
//! This is an allowlist: each message is rebuilt from the fields that are known to be safe, so an attribute of an unknown
//! instrumentation, or a field of a later protocol version, is dropped. Every name first gets an alias. A resource then
//! states the texts of the aliases that may be read, so that the import can replace them in earlier lines too.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;

use ceiling_import::{
    Alias, NAMES_ATTRIBUTE, PROBE_SPAN, Redaction, SIGNATURE_ATTRIBUTE, error_cause, has_more_values,
    input_signature, revealed, sampling_state,
};
use opentelemetry_proto::tonic::common::v1::any_value::Value as Typed;
use opentelemetry_proto::tonic::common::v1::{AnyValue, InstrumentationScope, KeyValue};
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::span::{Event, Link, SpanKind};
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span, SpanFlags, Status};
use prost::Message;
use serde_json::{Value, json};

use super::credentials::hash_credentials;
use super::key::Key;
use super::known_names::{KnownNames, Position};
use super::size::{VALUE_COUNT_MAX, span_value_count};
use crate::cli::machine::clock::wall_ns;

/// A larger span gets no signature, which bounds the memory.
const SIGNED_BYTES_MAX: usize = 4 << 20;
/// Only this many names and identities of a resource count for each of its traces.
const SHARED_COUNT_MAX: usize = 32;
/// The members of a map inherit this much of its key, which bounds the work.
const KEY_BYTES_MAX: usize = 100;
const EXCEPTION_TYPE: &str = "exception.type";

/// What happens to the text in a span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::cli) enum Privacy {
    DropText,
    /// Drops the text, and adds a signature of the input.
    Signatures,
    KeepText,
}

/// Redacts the exports of one recording.
pub(super) struct Redactor {
    privacy: Privacy,
    key: Key,
    known: KnownNames,
}

impl Redactor {
    pub(super) fn new(privacy: Privacy) -> Redactor {
        Redactor { privacy, key: Key::random(), known: KnownNames::new() }
    }

    pub(super) fn redact(&mut self, resources: &mut Vec<ResourceSpans>) {
        if self.privacy == Privacy::KeepText {
            return hash_credentials(resources);
        }
        *resources = take(resources).into_iter().map(|one| self.resource(one)).collect();
        let mut recurring = self.known.count(wall_ns());
        for resource in resources {
            self.reveal(resource, take(&mut recurring));
        }
    }

    fn resource(&mut self, one: ResourceSpans) -> ResourceSpans {
        let key = self.key;
        let hash = |text: &str| key.hash(text);
        let mut shared = Redaction::new(&hash);
        let resource = one.resource.map(|own| Resource {
            attributes: attributes(own.attributes, &mut shared),
            ..Resource::default()
        });
        let mut traces = BTreeSet::new();
        let mut scope_spans = Vec::new();
        for ScopeSpans { scope, spans, .. } in one.scope_spans {
            traces.extend(spans.iter().map(trace_of));
            scope_spans.push(ScopeSpans {
                scope: scope.map(|library| instrumentation(library, &mut shared)),
                spans: spans.into_iter().map(|span| self.counted_span(span)).collect(),
                ..ScopeSpans::default()
            });
        }
        shared.names.truncate(SHARED_COUNT_MAX);
        shared.identities.truncate(SHARED_COUNT_MAX);
        for trace in traces {
            self.known.add(trace, &shared.names, &shared.identities);
        }
        ResourceSpans { resource, scope_spans, ..ResourceSpans::default() }
    }

    /// Redacts a span, and counts its names.
    fn counted_span(&mut self, span: Span) -> Span {
        let key = self.key;
        let hash = |text: &str| key.hash(text);
        let mut redaction = Redaction::new(&hash);
        let trace = trace_of(&span);
        self.known.add_position(trace, position(&span), wall_ns());
        let span = self.span(span, &mut redaction);
        self.known.add(trace, &redaction.names, &redaction.identities);
        span
    }

    fn span(&self, span: Span, redaction: &mut Redaction<'_>) -> Span {
        let is_signed = self.privacy == Privacy::Signatures
            && span.encoded_len() <= SIGNED_BYTES_MAX
            && span_value_count(&span) <= VALUE_COUNT_MAX;
        let signature = is_signed.then(|| input_signature(&json!(span))).flatten();
        let mut retained = attributes(span.attributes, redaction);
        retained.extend(
            signature.map(|text| attribute(SIGNATURE_ATTRIBUTE.to_owned(), Typed::StringValue(text))),
        );
        let link = |link: &Link| Link {
            trace_id: self.key.trace_id(&link.trace_id),
            span_id: self.key.id(&link.trace_id, &link.span_id),
            ..Link::default()
        };
        Span {
            trace_id: self.key.trace_id(&span.trace_id),
            span_id: self.key.id(&span.trace_id, &span.span_id),
            parent_span_id: self.key.id(&span.trace_id, &span.parent_span_id),
            trace_state: sampling_state(&span.trace_state),
            flags: span.flags,
            name: redaction.span_name(&span.name),
            kind: span.kind,
            start_time_unix_nano: span.start_time_unix_nano,
            end_time_unix_nano: span.end_time_unix_nano,
            attributes: retained,
            events: span.events.into_iter().filter_map(|event| exception(event, redaction)).collect(),
            links: span.links.iter().map(link).collect(),
            status: span.status.map(|status| Status {
                code: status.code,
                message: error_cause(&status.message).unwrap_or_default(),
            }),
            ..Span::default()
        }
    }

    /// Replaces the aliases that may be read with their texts. The resource states these texts, and those of `aliases`.
    fn reveal(&self, one: &mut ResourceSpans, mut aliases: BTreeSet<Alias>) {
        aliases.extend(texts(one).flat_map(|text| Alias::all_in(text).next()));
        let readable = |alias: Alias| Some((alias, self.known.readable(alias)?.to_owned()));
        let names: BTreeMap<Alias, String> = aliases.into_iter().filter_map(readable).collect();
        if names.is_empty() {
            return;
        }
        for text in texts(one) {
            if let Some(name) = revealed(text, &names) {
                *text = name;
            }
        }
        let object: Value = names.into_iter().map(|(alias, text)| (alias.to_string(), text)).collect();
        let stated = attribute(NAMES_ATTRIBUTE.to_owned(), Typed::StringValue(object.to_string()));
        one.resource.get_or_insert_default().attributes.push(stated);
    }
}

/// A hash that distinguishes the traces of one recording.
fn trace_of(span: &Span) -> u64 {
    span.trace_id.iter().fold(0, |hash, byte| ceiling_core::random::mixed(hash, (*byte).into()))
}

fn position(span: &Span) -> Position {
    let has_remote_parent = span.flags & SpanFlags::ContextIsRemoteMask as u32 != 0;
    if span.name == PROBE_SPAN {
        Position::Caller
    } else if span.parent_span_id.iter().all(|byte| *byte == 0) {
        Position::Root
    } else if has_remote_parent || matches!(span.kind(), SpanKind::Server | SpanKind::Consumer) {
        Position::Entry
    } else {
        Position::Inner
    }
}

fn instrumentation(library: InstrumentationScope, redaction: &mut Redaction<'_>) -> InstrumentationScope {
    let is_number = |part: &&str| part.len() <= 3 && part.parse::<u16>().is_ok();
    let version: Vec<&str> = library.version.split('.').take(2).take_while(is_number).collect();
    InstrumentationScope {
        name: redaction.scope_name(&library.name),
        version: version.join("."),
        attributes: attributes(library.attributes, redaction),
        ..InstrumentationScope::default()
    }
}

/// What remains of an event: the type of its exception.
fn exception(event: Event, redaction: &mut Redaction<'_>) -> Option<Event> {
    let kind = event.attributes.into_iter().find(|pair| pair.key == EXCEPTION_TYPE)?;
    Some(Event {
        time_unix_nano: event.time_unix_nano,
        name: "exception".to_owned(),
        attributes: attributes(vec![kind], redaction),
        ..Event::default()
    })
}

fn attributes(all: Vec<KeyValue>, redaction: &mut Redaction<'_>) -> Vec<KeyValue> {
    let mut retained = Vec::new();
    for KeyValue { key, value, .. } in all {
        let value = match value.and_then(|any| any.value) {
            Some(Typed::BoolValue(truth)) => truth.into(),
            Some(Typed::IntValue(number)) => number.into(),
            Some(Typed::DoubleValue(number)) => number.into(),
            Some(Typed::StringValue(text)) if !has_more_values(text.as_bytes(), 10 * VALUE_COUNT_MAX) => {
                text.into()
            }
            // The import reads no list, map or bytes.
            other => {
                other.iter().for_each(|nested| note_identities(&key, nested, redaction));
                continue;
            }
        };
        redaction.attribute(&key, &value, &mut retained);
    }
    retained.into_iter().filter_map(|(key, value)| Some(attribute(key, typed(value)?))).collect()
}

fn note_identities(key: &str, value: &Typed, redaction: &mut Redaction<'_>) {
    match value {
        Typed::StringValue(text) => redaction.note_identity(key, text),
        Typed::IntValue(number) => redaction.note_identity(key, &number.to_string()),
        Typed::KvlistValue(list) => {
            for pair in &list.values {
                if let Some(member) = pair.value.as_ref().and_then(|any| any.value.as_ref()) {
                    let last = key.get(key.len().saturating_sub(KEY_BYTES_MAX)..).unwrap_or_default();
                    note_identities(&format!("{last}.{}", pair.key), member, redaction);
                }
            }
        }
        _ => (),
    }
}

fn typed(value: Value) -> Option<Typed> {
    match value {
        Value::Bool(truth) => Some(Typed::BoolValue(truth)),
        Value::Number(number) => {
            number.as_i64().map(Typed::IntValue).or(number.as_f64().map(Typed::DoubleValue))
        }
        Value::String(text) => Some(Typed::StringValue(text)),
        _ => None,
    }
}

pub(in crate::cli) fn attribute(key: String, value: Typed) -> KeyValue {
    KeyValue { key, value: Some(AnyValue { value: Some(value) }), ..KeyValue::default() }
}

/// The texts of a redacted resource and its spans that may have an alias.
fn texts(one: &mut ResourceSpans) -> impl Iterator<Item = &mut String> {
    let spans = one.scope_spans.iter_mut().flat_map(|scope| &mut scope.spans);
    let of_spans = spans.flat_map(|span| text_values(&mut span.attributes).chain([&mut span.name]));
    one.resource.iter_mut().flat_map(|own| text_values(&mut own.attributes)).chain(of_spans)
}

fn text_values(attributes: &mut [KeyValue]) -> impl Iterator<Item = &mut String> {
    attributes.iter_mut().filter_map(|pair| match pair.value.as_mut()?.value.as_mut()? {
        Typed::StringValue(text) => Some(text),
        _ => None,
    })
}
