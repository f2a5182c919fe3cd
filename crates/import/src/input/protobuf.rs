//! Reads OTLP protobuf: export requests one after the other, with or without the length prefix of the collector's file
//! exporter. Each span is converted to OTLP JSON, so that one reader maps both.

use std::io::{BufRead, Read};

use ceiling_tables::source::{Source, SourceError};
use opentelemetry_proto::tonic::common::v1::InstrumentationScope;
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::Span;
use prost::Message;
use serde_json::{Value, json};

use super::file_error::FileError;
use crate::formats::{ReadOptions, add_otlp_span, otlp_origin};
use crate::record::{LeftOut, Record};

/// The key of field 1 with a length, which `resource_spans` is.
const FIRST_FIELD: u8 = 0x0a;
/// The size limits of the spans of one resource in one request, and of one span.
const RESOURCE_BYTES_MAX: usize = 64 << 20;
const SPAN_BYTES_MAX: usize = 8 << 20;

/// `ResourceSpans` or `ScopeSpans`, whose parts are not decoded yet. That limits the memory in use.
#[derive(Clone, PartialEq, Message)]
struct Group {
    #[prost(bytes = "vec", tag = "1")]
    owner: Vec<u8>,
    #[prost(bytes = "vec", repeated, tag = "2")]
    members: Vec<Vec<u8>>,
}

/// Whether `head` starts with three nested messages, as an export request does. Text may also start with 0x0a.
pub(super) fn is_otlp(head: &[u8]) -> bool {
    let mut rest =
        if head.first().is_some_and(|first| *first < 4) { head.get(4..).unwrap_or(&[]) } else { head };
    let mut enter = |keys: &[u8]| {
        let (_, tail) = rest.split_first().filter(|(key, _)| keys.contains(key))?;
        rest = tail;
        prost::decode_length_delimiter(&mut rest).ok()
    };
    let lengths = enter(&[FIRST_FIELD]).zip(enter(&[FIRST_FIELD, 0x12]));
    let is_binary = head.iter().any(|byte| matches!(byte, 0x12 | ..b'\t'));
    is_binary && lengths.is_some_and(|(outer, inner)| inner < outer)
}

pub(super) fn read(
    mut source: Source<'_>,
    options: &ReadOptions,
    record: &mut Record,
) -> Result<(), FileError> {
    let read_count = record.read_count;
    while let Some(first) = source.fill_buf().map_err(SourceError::from)?.first().copied() {
        if first != FIRST_FIELD {
            take(&mut source, 4)?;
        }
        let added = next_message(&mut source)?.and_then(|bytes| add_resource(&bytes, options, record));
        if added.is_none() && record.read_count == read_count {
            return Err(FileError::damaged("the OTLP protobuf"));
        }
        if added.is_none() {
            record.warn("a protobuf file is truncated or damaged, and was read up to that point");
        }
        if added.is_none() || record.refusal.is_some() {
            break;
        }
    }
    Ok(())
}

/// The bytes of the next `ResourceSpans`, or `None` if something else follows.
fn next_message(source: &mut Source<'_>) -> Result<Option<Vec<u8>>, FileError> {
    let mut header = take(source, 2)?;
    while header.len() < 6 && header.last().is_some_and(|byte| *byte >= 0x80) {
        header.push(take(source, 1)?.pop().unwrap_or(0xff));
    }
    let length =
        header.strip_prefix(&[FIRST_FIELD]).and_then(|rest| prost::decode_length_delimiter(rest).ok());
    let Some(length) = length else { return Ok(None) };
    if length > RESOURCE_BYTES_MAX {
        let message = format!("a batch of spans is larger than {} MiB", RESOURCE_BYTES_MAX >> 20);
        return Err(FileError::new(message, "export smaller batches, or OTLP JSON"));
    }
    Ok(Some(take(source, length)?).filter(|bytes| bytes.len() == length))
}

/// Up to `count` bytes.
fn take(source: &mut Source<'_>, count: usize) -> Result<Vec<u8>, SourceError> {
    let mut bytes = Vec::new();
    source.by_ref().take(count as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn add_resource(bytes: &[u8], options: &ReadOptions, record: &mut Record) -> Option<()> {
    let resource = Group::decode(bytes).ok()?;
    let of_resource = json_of::<Resource>(&resource.owner)?;
    for scope in resource.members {
        let scope = Group::decode(&scope[..]).ok()?;
        let origin = otlp_origin(&of_resource, &json_of::<InstrumentationScope>(&scope.owner)?, record);
        for span in scope.members {
            match json_of::<Span>(&span) {
                Some(span) => add_otlp_span(&span, origin, options, record),
                None => record.skip_entry(LeftOut::Unreadable),
            }
        }
    }
    Some(())
}

fn json_of<Part: Message + Default + serde::Serialize>(bytes: &[u8]) -> Option<Value> {
    let part = (bytes.len() <= SPAN_BYTES_MAX).then(|| Part::decode(bytes).ok())??;
    Some(json!(part))
}
