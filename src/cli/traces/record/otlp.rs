//! Decodes the requests of OTLP/HTTP, and encodes its responses. See <https://opentelemetry.io/docs/specs/otlp/>.

use std::io::Read;

use ceiling_import::{BoundedError, decode_bounded, has_more_values, repaired_json};
use flate2::read::MultiGzDecoder;
use opentelemetry_proto::tonic::collector::trace::v1::{
    ExportTracePartialSuccess, ExportTraceServiceRequest, ExportTraceServiceResponse,
};
use opentelemetry_proto::tonic::trace::v1::span::SpanKind;
use opentelemetry_proto::tonic::trace::v1::status::StatusCode;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, Span};
use prost::Message;
use serde_json::{Map, Value, json};

use super::size::{
    BODY_BYTES_MAX, JSON_VALUE_COUNT_MAX, READ_COUNT_MAX, check_outline, too_large, too_many_values,
};

pub(super) const INVALID_IDS: &str = "a span needs a trace ID of 16 bytes and a span ID of 8 bytes";

/// The encoding of a request and its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Encoding {
    Protobuf,
    Json,
}

/// Why a request is not accepted. The message never quotes the request.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Rejection {
    pub(super) status: u16,
    pub(super) message: String,
}

/// `google.rpc.Status`, the body of every failure. OTLP uses only its message.
#[derive(Message)]
struct RpcStatus {
    #[prost(string, tag = "2")]
    message: String,
}

impl Rejection {
    pub(super) fn new(status: u16, message: impl Into<String>) -> Self {
        Rejection { status, message: message.into() }
    }
}

impl Encoding {
    pub(super) fn of(content_type: &str) -> Option<Encoding> {
        let media_type = content_type.split(';').next()?.trim();
        [Encoding::Protobuf, Encoding::Json]
            .into_iter()
            .find(|encoding| encoding.content_type() == media_type)
    }

    pub(super) fn content_type(self) -> &'static str {
        match self {
            Encoding::Protobuf => "application/x-protobuf",
            Encoding::Json => "application/json",
        }
    }

    pub(super) fn decode(self, body: Vec<u8>) -> Result<Vec<ResourceSpans>, Rejection> {
        let request = match self {
            Encoding::Protobuf => match check_outline(&body)
                .and_then(|()| decode_bounded::<ExportTraceServiceRequest>(&body, READ_COUNT_MAX))
            {
                Err(BoundedError::TooLarge) => return Err(too_many_values()),
                decoded => {
                    decoded.map_err(|_| "the body is not an ExportTraceServiceRequest in protobuf".to_owned())
                }
            },
            Encoding::Json if has_more_values(&body, JSON_VALUE_COUNT_MAX) => return Err(too_many_values()),
            Encoding::Json => decode_json(body),
        };
        request.map(|request| request.resource_spans).map_err(|message| Rejection::new(400, message))
    }

    /// The body of a success. Without invalid spans it is empty, and therefore valid for metrics and logs too.
    pub(super) fn success(self, invalid_count: usize) -> Vec<u8> {
        let partial_success = (invalid_count > 0).then(|| ExportTracePartialSuccess {
            rejected_spans: invalid_count as i64,
            error_message: INVALID_IDS.to_owned(),
        });
        match (self, partial_success) {
            (Encoding::Protobuf, partial_success) => {
                ExportTraceServiceResponse { partial_success }.encode_to_vec()
            }
            (Encoding::Json, None) => b"{}".to_vec(),
            (Encoding::Json, Some(_)) => {
                let partial =
                    json!({ "rejectedSpans": invalid_count.to_string(), "errorMessage": INVALID_IDS });
                json!({ "partialSuccess": partial }).to_string().into_bytes()
            }
        }
    }

    pub(super) fn failure(self, message: &str) -> Vec<u8> {
        match self {
            Encoding::Protobuf => RpcStatus { message: message.to_owned() }.encode_to_vec(),
            Encoding::Json => json!({ "message": message }).to_string().into_bytes(),
        }
    }
}

pub(super) fn decompressed(body: &[u8]) -> Result<Vec<u8>, Rejection> {
    let (mut plain, mut decoder) = (Vec::new(), MultiGzDecoder::new(body));
    let read = decoder.by_ref().take(BODY_BYTES_MAX).read_to_end(&mut plain);
    match read.and_then(|_| decoder.read(&mut [0])) {
        Ok(1..) => Err(too_large()),
        Ok(_) => Ok(plain),
        Err(_) => Err(Rejection::new(400, "the body is not valid gzip")),
    }
}

/// Removes the spans without valid IDs, and returns their number.
pub(super) fn remove_invalid(resources: &mut Vec<ResourceSpans>) -> usize {
    let is_id = |id: &[u8], length: usize| id.len() == length && id.iter().any(|byte| *byte != 0);
    let is_valid = |span: &Span| is_id(&span.trace_id, 16) && is_id(&span.span_id, 8);
    let mut count = 0;
    for resource in resources.iter_mut() {
        for scope in &mut resource.scope_spans {
            count += scope.spans.extract_if(.., |span| !is_valid(span)).count();
        }
        resource.scope_spans.retain(|scope| !scope.spans.is_empty());
    }
    resources.retain(|resource| !resource.scope_spans.is_empty());
    count
}

pub(super) fn spans(resources: &[ResourceSpans]) -> impl Iterator<Item = &Span> {
    resources.iter().flat_map(|resource| &resource.scope_spans).flat_map(|scope| &scope.spans)
}

/// The messages of serde quote values, which may be prompts, so they are not passed on.
fn decode_json(body: Vec<u8>) -> Result<ExportTraceServiceRequest, String> {
    let parsed = serde_json::from_slice::<Value>(&body).or_else(|error| {
        repaired_json(&body).map_or(Err(error), |repaired| serde_json::from_slice(&repaired))
    });
    drop(body);
    let value = parsed.map_err(|error| {
        format!("the body is not valid JSON (line {}, column {})", error.line(), error.column())
    })?;
    let request = value.is_object().then(|| serde_json::from_value(normalized("", value)).ok());
    request
        .flatten()
        .ok_or_else(|| "the body is not an ExportTraceServiceRequest in JSON, with IDs in hex".to_owned())
}

/// Rewrites the value of the field `name` in the only form that the generated types accept. Protobuf's JSON mapping also
/// allows null or omitted fields, numbers as strings, and the names of enum values.
fn normalized(name: &str, value: Value) -> Value {
    match value {
        Value::Array(items) => items.into_iter().map(|item| normalized(name, item)).collect(),
        Value::Object(fields) => {
            let fields = fields.into_iter().map(|(name, value)| {
                let name = camel_case(name);
                let value = normalized(&name, value);
                (name, value)
            });
            let mut fields: Map<String, Value> = fields.filter(|(_, value)| !value.is_null()).collect();
            let required = match name {
                "" => Some(("resourceSpans", json!([]))),
                "arrayValue" | "kvlistValue" => Some(("values", json!([]))),
                "attributes" => Some(("key", json!(""))),
                _ => None,
            };
            if let Some((name, default)) = required {
                fields.entry(name).or_insert(default);
            }
            // JavaScript sends every whole number as an integer, even beyond 64 bits.
            if let Some(number) =
                fields.get("intValue").filter(|number| number.is_number() && !number.is_i64())
            {
                return json!({ "doubleValue": number });
            }
            Value::Object(fields)
        }
        Value::String(text) => match name {
            // JSON has no NaN or infinity, so these become null.
            "doubleValue" => text.parse::<f64>().ok().map(Value::from),
            "kind" => SpanKind::from_str_name(&text).map(|kind| Value::from(kind as i32)),
            "code" => StatusCode::from_str_name(&text).map(|code| Value::from(code as i32)),
            _ if name == "flags" || name.ends_with("Count") => text.parse::<u32>().ok().map(Value::from),
            _ => None,
        }
        .unwrap_or(Value::String(text)),
        Value::Number(time) if time.is_f64() && name.ends_with("UnixNano") => {
            time.as_f64().map_or(Value::Null, |ns| Value::from(ns as u64))
        }
        other => other,
    }
}

fn camel_case(name: String) -> String {
    let Some((first, rest)) = name.split_once('_') else { return name };
    let capitalized = rest.split('_').flat_map(|word| {
        let mut characters = word.chars();
        characters.next().map(|first| first.to_ascii_uppercase()).into_iter().chain(characters)
    });
    first.chars().chain(capitalized).collect()
}

#[cfg(test)]
mod tests {
    use ceiling_tables::mutations;

    use super::super::batch::Batch;
    use super::super::redaction::{Privacy, Redactor};
    use super::*;

    /// Uses the alternative forms of the JSON mapping, and fields of a future version.
    const LENIENT: &str = r#"{"future": 1, "resource_spans": [{"resource": null, "scopeSpans": [{"spans": [{
        "traceId": "5B8EFFF798038103D269B633813FC60C", "spanId": "eee19b7ec3c1b174", "parentSpanId": null,
        "name": "chat", "kind": "SPAN_KIND_CLIENT", "flags": "256", "droppedEventsCount": "2", "links": null,
        "startTimeUnixNano": 1544712660000000001, "endTimeUnixNano": 1.544712661e18, "future": {"a": [null]},
        "status": {"code": "STATUS_CODE_ERROR", "message": null},
        "attributes": [
            {"key": "a", "value": {"intValue": 7}}, {"key": "b", "value": {"intValue": "-7", "future": []}},
            {"key": "c", "value": {"intValue": 1e21}}, {"key": "d", "value": {"doubleValue": "NaN"}},
            {"key": "e", "value": {"doubleValue": "0.5"}}, {"key": "f", "value": {"arrayValue": {}}},
            {"key": "g", "value": {}}, {"key": "h"}, {"value": {"bytesValue": "AQI="}},
            {"key": "metadata", "value": {"stringValue": "{\"langgraph_node\": \"a\"}"}}
        ]}]}]}]}"#;

    #[test]
    fn every_form_of_the_json_mapping_is_accepted() {
        let resources = Encoding::Json.decode(LENIENT.into()).expect("the request is valid");
        let span = json!(spans(&resources).next());
        assert_eq!(span["traceId"], "5b8efff798038103d269b633813fc60c");
        assert_eq!([&span["kind"], &span["flags"], &span["status"]["code"]], [3, 256, 2]);
        assert_eq!(
            [&span["startTimeUnixNano"], &span["endTimeUnixNano"]],
            ["1544712660000000001", "1544712661000000000"]
        );
        let values: Vec<String> =
            (0..6).map(|index| span["attributes"][index]["value"].to_string()).collect();
        let expected = r#"{"intValue":"7"} {"intValue":"-7"} {"doubleValue":1e+21} {} {"doubleValue":0.5} {"arrayValue":{"values":[]}}"#;
        assert_eq!(values.join(" "), expected);
        assert_eq!(Encoding::Json.decode("{}".into()), Ok(Vec::new()));
    }

    #[test]
    fn an_error_does_not_quote_the_body() {
        for body in [r#"{"resourceSpans": "SECRET"}"#, r#"{"SECRET"#, r#"["SECRET"]"#] {
            let rejection = Encoding::Json.decode(body.into()).expect_err("the request is invalid");
            assert!(rejection.status == 400 && !rejection.message.contains("SECRET"), "{rejection:?}");
        }
    }

    #[test]
    fn a_damaged_body_is_rejected_or_written_as_valid_otlp() {
        let resource_spans = Encoding::Json.decode(LENIENT.into()).expect("the request is valid");
        let protobuf = ExportTraceServiceRequest { resource_spans }.encode_to_vec();
        for (encoding, sample) in [(Encoding::Json, LENIENT.as_bytes()), (Encoding::Protobuf, &protobuf)] {
            let mut accepted_count = 0;
            for mut resources in mutations(sample, 1, 2000).filter_map(|body| encoding.decode(body).ok()) {
                remove_invalid(&mut resources);
                Redactor::new(Privacy::Signatures).redact(&mut resources);
                let written =
                    Encoding::Json.decode(Batch::of(&resources).expect("the export is small").lines);
                assert_eq!(spans(&written.expect("the line is valid")).count(), spans(&resources).count());
                accepted_count += 1;
            }
            assert!((10..1990).contains(&accepted_count), "{accepted_count}");
        }
    }
}
