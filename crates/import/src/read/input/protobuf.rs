//! Reads OTLP protobuf: export requests one after the other, with or without the length prefix of the collector's file
//! exporter. Each span is converted to OTLP JSON, so that one reader maps both.

use std::io::{BufRead, Read};

use ceiling_tables::source::{Source, SourceError};
use opentelemetry_proto::tonic::common::v1::InstrumentationScope;
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::Span;
use prost::Message;
use prost::bytes::Buf;
use serde_json::{Value, json};

use super::file_error::{FileError, FileResult};
use crate::read::formats::{ReadOptions, add_otlp_span, otlp_origin};
use crate::read::record::{LeftOut, Record};

/// The key of field 1 with a length, which `resource_spans` is.
const FIRST_FIELD: u8 = 0x0a;
/// The size limit of the spans of one resource in one request.
const RESOURCE_BYTES_MAX: usize = 64 << 20;
/// The most reads with which one message is decoded. An attribute takes about ten.
const READ_COUNT_MAX: usize = 1_000_000;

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

pub(super) fn read(mut source: Source<'_>, options: &ReadOptions, record: &mut Record) -> FileResult {
    let read_count = record.read_count;
    while let Some(first) = source.fill_buf().map_err(SourceError::from)?.first().copied() {
        if first != FIRST_FIELD {
            take(&mut source, 4)?;
        }
        match next_message(&mut source)?.and_then(|bytes| add_resource(&bytes, options, record)) {
            None if record.read_count == read_count => return Err(FileError::damaged("the OTLP protobuf")),
            None => record.warn("a protobuf file is truncated or damaged, and was read up to that point"),
            Some(()) if record.refusal.is_none() => continue,
            Some(()) => (),
        }
        break;
    }
    Ok(())
}

/// The bytes of the next `ResourceSpans`, or `None` if something else follows.
fn next_message(source: &mut Source<'_>) -> FileResult<Option<Vec<u8>>> {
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
    let resource = decode_bounded::<Group>(bytes, READ_COUNT_MAX).ok()?;
    let of_resource = json_of::<Resource>(&resource.owner)?;
    for scope in resource.members {
        let scope = decode_bounded::<Group>(&scope, READ_COUNT_MAX).ok()?;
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
    Some(json!(decode_bounded::<Part>(bytes, READ_COUNT_MAX).ok()?))
}

/// The reason why a message was not decoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BoundedError {
    /// The bytes are no such message.
    Invalid,
    /// The message has too many fields.
    TooLarge,
}

/// Decodes a message with at most `read_count_max` reads. That bounds its memory, which its length does not: an empty
/// span has two bytes on the wire, and hundreds in memory.
///
/// # Errors
/// If the message is invalid, or needs more reads.
pub fn decode_bounded<Part: Message + Default>(
    bytes: &[u8],
    read_count_max: usize,
) -> Result<Part, BoundedError> {
    let mut buffer = Bounded { bytes, reads_left: read_count_max };
    match Part::decode(&mut buffer) {
        _ if buffer.reads_left == 0 => Err(BoundedError::TooLarge),
        decoded => decoded.map_err(|_| BoundedError::Invalid),
    }
}

/// A buffer that ends after a number of reads.
struct Bounded<'b> {
    bytes: &'b [u8],
    reads_left: usize,
}

impl Buf for Bounded<'_> {
    fn remaining(&self) -> usize {
        self.bytes.len()
    }

    fn chunk(&self) -> &[u8] {
        self.bytes
    }

    fn advance(&mut self, count: usize) {
        self.reads_left = self.reads_left.saturating_sub(1);
        self.bytes = if self.reads_left == 0 { &[] } else { &self.bytes[count..] };
    }
}
