//! Hashes the credentials in spans whose text is retained.

use std::borrow::Cow;

use ceiling_import::without_credentials;
use opentelemetry_proto::tonic::common::v1::any_value::Value as Typed;
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue};
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, Span};

pub(super) fn hash_credentials(resources: &mut [ResourceSpans]) {
    for resource in resources {
        text("", &mut resource.schema_url);
        resource.resource.iter_mut().for_each(|own| attributes(&mut own.attributes));
        for scope in &mut resource.scope_spans {
            text("", &mut scope.schema_url);
            if let Some(library) = &mut scope.scope {
                text("", &mut library.name);
                text("", &mut library.version);
                attributes(&mut library.attributes);
            }
            scope.spans.iter_mut().for_each(span);
        }
    }
}

fn span(span: &mut Span) {
    text("", &mut span.name);
    text("", &mut span.trace_state);
    attributes(&mut span.attributes);
    span.status.iter_mut().for_each(|status| text("", &mut status.message));
    for event in &mut span.events {
        text("", &mut event.name);
        attributes(&mut event.attributes);
    }
    for link in &mut span.links {
        text("", &mut link.trace_state);
        attributes(&mut link.attributes);
    }
}

fn attributes(all: &mut [KeyValue]) {
    for pair in all {
        pair.value.iter_mut().for_each(|own| value(&pair.key, own));
        text("", &mut pair.key);
    }
}

fn value(key: &str, any: &mut AnyValue) {
    match &mut any.value {
        Some(Typed::StringValue(own)) => text(key, own),
        Some(Typed::ArrayValue(array)) => array.values.iter_mut().for_each(|item| value(key, item)),
        Some(Typed::KvlistValue(list)) => attributes(&mut list.values),
        _ => (),
    }
}

fn text(key: &str, text: &mut String) {
    if let Cow::Owned(public) = without_credentials(key, text) {
        *text = public;
    }
}
