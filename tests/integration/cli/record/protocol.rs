//! Tests the receiver of `ceiling record` against the specification of OTLP/HTTP.

use std::io::{Read, Write};

use flate2::Compression;
use flate2::write::GzEncoder;
use insta::assert_snapshot;
use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use prost::Message;
use serde_json::{Value, json};

use super::client::{JSON, PROTOBUF, Recorder, export, of_spans, request, span, span_count, text_of};
use crate::cli::Sandbox;

const TRACES: &str = "POST /v1/traces";
const GZIP: &str = "Content-Encoding: gzip\r\n";
const MIB: usize = 1 << 20;

fn protobuf(export: &Value) -> Vec<u8> {
    let text = export.to_string().replace("\"parentSpanId\":null,", "");
    serde_json::from_str::<ExportTraceServiceRequest>(&text).expect("the export is valid").encode_to_vec()
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).expect("a vector is writable");
    encoder.finish().expect("a vector is writable")
}

fn chunked(headers: &str, body: &[u8], chunk_bytes: usize) -> Vec<u8> {
    let mut bytes = format!("{TRACES} HTTP/1.1\r\n{headers}Transfer-Encoding: chunked\r\n\r\n").into_bytes();
    for chunk in body.chunks(chunk_bytes).chain([&[][..]]) {
        bytes.extend([format!("{:x}\r\n", chunk.len()).as_bytes(), chunk, b"\r\n"].concat());
    }
    bytes
}

#[test]
fn every_encoding_gives_the_same_line_on_one_connection() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    let (mut connection, export) = (recorder.connect(), export(0..3));
    for (content_type, body, answer) in
        [(JSON, export.to_string().into_bytes(), "{}"), (PROTOBUF, protobuf(&export), "")]
    {
        for bytes in [
            request(TRACES, content_type, &body),
            request(TRACES, &content_type.replace("\r", "; charset=UTF-8\r").to_uppercase(), &body),
            request(TRACES, &format!("{content_type}{GZIP}"), &gzip(&body)),
            chunked(content_type, &body, 100),
            chunked(&format!("{content_type}{GZIP}"), &gzip(&body), 7),
            request(TRACES, content_type, answer.as_bytes()),
        ] {
            let response = connection.exchange(&bytes);
            assert_eq!((response.status, &response.body[..]), (200, answer.as_bytes()));
            assert!(response.head.contains(content_type), "{}", response.head);
        }
        let waiting = request(TRACES, &format!("{content_type}Expect: 100-continue\r\n"), &body);
        assert_eq!(connection.exchange(&waiting[..waiting.len() - body.len()]).status, 100);
        assert_eq!(connection.exchange(&body).status, 200);
    }
    let text = text_of(&sandbox.path("traces.jsonl.gz"));
    assert_eq!(text, format!("{}\n", text.lines().next().expect("a line")).repeat(12));
    assert_eq!(span_count(&sandbox.path("traces.jsonl.gz")), 12 * 6);
}

#[test]
fn each_failure_has_its_status_and_a_message() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    let answer = |bytes: Vec<u8>| {
        let response = recorder.connect().exchange(&bytes);
        // In protobuf, the message is field 2 of `google.rpc.Status`.
        let message = match &response.body[..] {
            [0x12, length, text @ ..]
                if usize::from(*length) == text.len() && response.head.contains(PROTOBUF) =>
            {
                text
            }
            json => json,
        };
        assert_eq!(response.status == 405, response.head.contains("Allow: POST\r\n"));
        format!("{} {}\n", response.status, String::from_utf8_lossy(message))
    };
    let mut without_id = export(0..1);
    without_id["resourceSpans"][0]["scopeSpans"][0]["spans"][1]["spanId"] = json!("");
    let requests = [
        request(TRACES, PROTOBUF, b"\x0a\x7fSECRET"),
        request(TRACES, JSON, b"{\"SECRET"),
        request(TRACES, &format!("{JSON}{GZIP}"), b"{}"),
        request("POST /", JSON, b"{}"),
        request("GET /v1/traces", "", b""),
        request(TRACES, "Content-Type: text/plain\r\n", b"{}"),
        request(TRACES, &format!("{JSON}Content-Encoding: zstd\r\n"), b"{}"),
        format!("{TRACES} HTTP/1.1\r\n{PROTOBUF}Transfer-Encoding: chunked\r\n\r\nSECRET\r\n").into_bytes(),
        request(TRACES, JSON, without_id.to_string().as_bytes()),
    ];
    assert_snapshot!(requests.map(answer).concat(), @r#"
    400 the body is not an ExportTraceServiceRequest in protobuf
    400 {"message":"the body is not valid JSON (line 1, column 8)"}
    400 {"message":"the body is not valid gzip"}
    404 {"message":"the path is unknown; send spans to /v1/traces"}
    405 the method must be POST
    415 Content-Type must be application/x-protobuf or application/json
    415 {"message":"the only compression is gzip"}
    400 the chunked encoding is invalid
    200 {"partialSuccess":{"rejectedSpans":"1","errorMessage":"a span needs a trace ID of 16 bytes and a span ID of 8 bytes"}}
    "#);
    let output = recorder.stop();
    assert!(output.starts_with("exit code: 65\n") && !output.contains("SECRET"), "{output}");
    assert_eq!(output.matches("warning: rejected an export: ").count(), 8, "{output}");
    assert!(output.contains("error: the recording is incomplete: 8 exports were rejected"), "{output}");
    assert_eq!(span_count(&sandbox.path("traces.jsonl.gz")), 1);
}

#[test]
fn grpc_tls_and_long_headers_are_named_in_the_warnings() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    let mut grpc = recorder.connect();
    grpc.write(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    grpc.0.read_to_end(&mut Vec::new()).expect("the recorder closes the connection");
    assert_eq!(recorder.connect().exchange(b"\x16\x03\x01\x02\x00\x01").status, 400);
    let long = request(TRACES, &format!("{JSON}Cookie: {}\r\n", "a".repeat(64 << 10)), b"{}");
    assert_eq!(recorder.connect().exchange(&long).status, 431);
    let output = recorder.stop();
    for cause in ["uses gRPC or HTTP/2", "uses TLS", "the headers are too long"] {
        assert!(output.contains(cause), "{cause}: {output}");
    }
}

#[test]
fn a_client_that_has_closed_its_side_still_gets_the_answer() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    let mut connection = recorder.connect();
    connection.write(&request(TRACES, JSON, export(0..1).to_string().as_bytes()));
    connection.0.get_ref().shutdown(std::net::Shutdown::Write).expect("the connection is open");
    assert_eq!(connection.exchange(b"").status, 200);
}

#[test]
fn a_body_above_64_mib_is_rejected_however_it_is_sent() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    let large = vec![0; 64 * MIB + 1];
    for bytes in [
        format!("{TRACES} HTTP/1.1\r\n{PROTOBUF}Content-Length: {}\r\n\r\n", i64::MAX).into_bytes(),
        request(TRACES, PROTOBUF, &large),
        chunked(PROTOBUF, &large, MIB),
        request(TRACES, &format!("{PROTOBUF}{GZIP}"), &gzip(&large[..MIB]).repeat(2000)),
    ] {
        assert_eq!(recorder.connect().exchange(&bytes).status, 413);
    }
    if let Ok(status) = std::fs::read_to_string(format!("/proc/{}/status", recorder.process.id())) {
        let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")?.split_whitespace().next());
        assert!(
            peak.and_then(|kib| kib.parse::<usize>().ok()).is_some_and(|kib| kib < 300 * 1024),
            "{peak:?}"
        );
    }
    recorder.send(&export(0..1));
}

#[test]
fn a_small_body_that_would_fill_the_memory_is_rejected() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    let empty_resources = gzip(&[0x0a, 0].repeat(2_000_000));
    let bytes = request(TRACES, &format!("{PROTOBUF}{GZIP}"), &empty_resources);
    assert_eq!(recorder.connect().exchange(&bytes).status, 413);
    recorder.send(&export(0..1));
}

#[test]
fn large_exports_beyond_the_budget_get_503_while_small_ones_pass() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    let head =
        format!("{TRACES} HTTP/1.1\r\n{JSON}Expect: 100-continue\r\nContent-Length: {}\r\n\r\n", 60 * MIB);
    let mut connections = [(); 3].map(|()| recorder.connect());
    let responses = connections.each_mut().map(|connection| connection.exchange(head.as_bytes()));
    assert_eq!(responses.each_ref().map(|response| response.status), [100, 100, 503]);
    assert!(responses[2].head.contains("Retry-After: 1\r\n"));
    recorder.send(&export(0..1));
    drop(connections);
    let output = recorder.stop();
    assert!(output.starts_with("exit code: 65\n") && output.contains("too many exports"), "{output}");
}

#[test]
fn half_an_emoji_and_numbers_that_json_lacks_lose_only_their_value() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    for value in [r#"{"stringValue":"a\ud83d"}"#, r#"{"doubleValue":NaN}"#, r#"{"doubleValue":-Infinity}"#] {
        let body = export(0..1).to_string().replace(r#"{"intValue":100}"#, value);
        assert!(body.contains(value));
        assert_eq!(recorder.connect().exchange(&request(TRACES, JSON, body.as_bytes())).status, 200);
    }
    assert_eq!(span_count(&sandbox.path("traces.jsonl.gz")), 6);
}

#[test]
fn an_export_above_the_line_limit_of_the_import_is_split() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &["--keep-text", "--out", "traces.jsonl"]);
    let answer = json!([{ "key": "output.value", "value": { "stringValue": "a".repeat(9 * MIB) } }]);
    recorder.send(&of_spans(&(0..2).map(|index| span(index, 1, "chat", &answer)).collect()));
    let lengths: Vec<usize> =
        text_of(&sandbox.path("traces.jsonl")).lines().map(|line| line.len() / MIB).collect();
    assert_eq!(lengths, [9, 9]);
}

#[test]
fn metrics_and_logs_are_acknowledged_and_named_if_no_span_arrives() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    let mut connection = recorder.connect();
    assert_eq!(connection.exchange(&request("POST /v1/metrics", PROTOBUF, b"\x0a\x00")).status, 200);
    assert_eq!(connection.exchange(&request("POST /v1/logs", JSON, b"{\"resourceLogs\":[]}")).body, b"{}");
    assert_snapshot!(recorder.stop(), @"
    exit code: 65
    error: only logs and metrics arrived, but no span; traces.jsonl.gz was not created
      = help: turn on the application's traces; see docs/how-to/record-traces.md
    ");
}

#[test]
fn stalled_clients_block_neither_the_others_nor_the_exit() {
    let sandbox = Sandbox::with("");
    let recorder = Recorder::start(&sandbox, &[]);
    let bytes = request(TRACES, JSON, export(0..1).to_string().as_bytes());
    let stall = |length: usize| {
        let mut connection = recorder.connect();
        connection.write(&bytes[..length]);
        connection
    };
    let mut stalled: Vec<_> = (0..20).map(|index| stall(20 * index)).collect();
    recorder.send(&export(1..2));
    assert_eq!(stalled[10].exchange(&bytes[200..]).status, 200);
    assert_snapshot!(recorder.stop(), @"
    exit code: 0
    warning: the recording ended in the middle of an export
    wrote 4 spans, 2 requests, 2 model calls to traces.jsonl.gz
    note: the recording is too short for a reliable forecast: it needs 100 requests
    next: ceiling plan traces.jsonl.gz --scale 10
    ");
}
