//! The limits that bound the memory of one export. Its length does not: an empty span has two bytes on the wire, and
//! thousands as a JSON value.

use ceiling_import::{BoundedError, decode_bounded};
use opentelemetry_proto::tonic::common::v1::any_value::Value as Typed;
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue};
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span};
use prost::Message;

use super::otlp::Rejection;

/// The largest request body, before and after decompression.
pub(super) const BODY_BYTES_MAX: u64 = 64 << 20;
/// The reads that decode an export in protobuf, and the values of one in JSON. Both allow about 300,000 attributes.
pub(super) const READ_COUNT_MAX: usize = 3_000_000;
pub(super) const JSON_VALUE_COUNT_MAX: usize = 4_190_000;
/// The values that are converted to JSON at once.
pub(super) const VALUE_COUNT_MAX: usize = 50_000;
/// The resources, scopes and spans of an export in protobuf.
const MESSAGE_COUNT_MAX: usize = 100_000;
/// A span's own fields take the memory of this many attributes.
const SPAN_VALUE_COUNT: usize = 4;

/// An export without the contents of its spans.
#[derive(Message)]
struct Outline {
    #[prost(message, repeated, tag = "1")]
    resources: Vec<ResourceOutline>,
}

#[derive(Message)]
struct ResourceOutline {
    #[prost(message, repeated, tag = "2")]
    scopes: Vec<ScopeOutline>,
}

#[derive(Message)]
struct ScopeOutline {
    #[prost(message, repeated, tag = "2")]
    spans: Vec<()>,
}

pub(super) fn too_large() -> Rejection {
    let mib = BODY_BYTES_MAX >> 20;
    Rejection::new(413, format!("the body exceeds {mib} MiB; lower OTEL_BSP_MAX_EXPORT_BATCH_SIZE"))
}

pub(super) fn too_many_values() -> Rejection {
    Rejection::new(413, "the export has too many spans or attributes; send smaller batches")
}

/// Checks that an export in protobuf has few enough spans to be decoded.
pub(super) fn check_outline(protobuf: &[u8]) -> Result<(), BoundedError> {
    let Outline { resources } = decode_bounded(protobuf, READ_COUNT_MAX)?;
    let scopes = resources.iter().flat_map(|resource| &resource.scopes);
    let count = resources.len() + scopes.map(|scope| 1 + scope.spans.len()).sum::<usize>();
    if count > MESSAGE_COUNT_MAX { Err(BoundedError::TooLarge) } else { Ok(()) }
}

/// The values of an export, counted until they exceed [`VALUE_COUNT_MAX`].
pub(super) fn value_count(resources: &[ResourceSpans]) -> usize {
    let of_scope = |resource, scope: &ScopeSpans| {
        origin_value_count(resource, scope) + scope.spans.iter().map(span_value_count).sum::<usize>()
    };
    let scopes = resources.iter().flat_map(|one| one.scope_spans.iter().map(move |scope| (one, scope)));
    let mut count = 0;
    for (resource, scope) in scopes {
        count += of_scope(resource, scope);
        if count > VALUE_COUNT_MAX {
            break;
        }
    }
    count
}

/// The values that each line repeats.
pub(super) fn origin_value_count(resource: &ResourceSpans, scope: &ScopeSpans) -> usize {
    let of_entities = |own: &Resource| -> usize {
        own.entity_refs.iter().map(|entity| 1 + entity.id_keys.len() + entity.description_keys.len()).sum()
    };
    let of_resource = resource.resource.as_ref().map_or(0, |own| pairs(&own.attributes) + of_entities(own));
    SPAN_VALUE_COUNT + of_resource + scope.scope.as_ref().map_or(0, |own| pairs(&own.attributes))
}

pub(super) fn span_value_count(span: &Span) -> usize {
    let of_events = span.events.iter().map(|event| 1 + pairs(&event.attributes));
    let of_links = span.links.iter().map(|link| 2 + pairs(&link.attributes));
    SPAN_VALUE_COUNT + pairs(&span.attributes) + of_events.chain(of_links).sum::<usize>()
}

fn pairs(attributes: &[KeyValue]) -> usize {
    attributes.iter().map(|pair| pair.value.as_ref().map_or(1, values)).sum()
}

fn values(value: &AnyValue) -> usize {
    1 + match &value.value {
        Some(Typed::ArrayValue(array)) => array.values.iter().map(values).sum(),
        Some(Typed::KvlistValue(list)) => pairs(&list.values),
        _ => 0,
    }
}
