//! Tests that formats are recognized by evidence, that errors quote nothing, and that losses are reported first.

use ceiling_import::{Import, told};
use ceiling_testing::{sized, two_forms};
use flate2::{Compression, write::GzEncoder};

use crate::conformance::{protobuf, zipped, zstd};
use crate::helpers::{Files, imported};
use crate::known_system::{documents, json_lines};

fn error_of(bytes: &[u8]) -> String {
    let files = Files::of(&[("file", bytes)]);
    let error = Import::default().run(&files.paths, &[], "times.csv").expect_err("the file is rejected");
    format!("{error}; {}", error.help().unwrap_or_default())
}

fn spans() -> String {
    json_lines(&documents(2, 4)[2].1)
}

#[test]
fn an_error_names_the_line_and_the_cause_but_quotes_nothing() {
    let both = r#"{"id":"secret","trace_id":"t","type":"SPAN","run_type":"llm","start_time":1}"#;
    let tar = [b"secret".to_vec(), vec![0; 251], b"ustar".to_vec()].concat();
    for (bytes, expected) in [
        (&b"\n{\"secret\":\"secret\"}"[..], "line 2: a JSON object with 1 key fits no known format"),
        (br#"{"id":"secret","run_type":"llm","trace_id":"t"}"#, "but LangSmith runs also need `start_time`"),
        (br#"{"sessionId":"secret","payload":"secret"}"#, "fits no known format"),
        (both.as_bytes(), "choose one with `--as langfuse` or `--as langsmith`"),
        (b"my secret,is secret\n1,2\n", "line 1: a row with 2 columns fits no known format"),
        (b"{\n\"secret\": secret\n}", "line 2: invalid JSON"),
        (b"{\n\"secret\": [1,\n", "line 1: the JSON document that starts here has no end"),
        (
            br#"{"id":"secret","timestamp":1,"bookmarked":false,"sessionId":"s"}"#,
            "export the table of observations",
        ),
        (b"PAR1\x15secret", "only the Python package reads"),
        (b"\0\x01\x02\x03secret", "binary, but not OTLP"),
        (&tar, "tar archive"),
        (&zstd(&spans())[..200], "the zstd stream is truncated or damaged"),
        (&zipped(&[("a", spans().as_bytes())])[..200], "the zip archive is truncated or damaged"),
    ] {
        let error = error_of(bytes);
        assert!(error.contains(expected) && !error.contains("secret"), "{error}");
    }
}

#[test]
fn spans_are_never_taken_for_a_job_log() {
    let rows = "Trace ID,Span ID,Parent Span ID,Name,Start Time,End Time\nt,a,,invoke_agent bot,1780000000,1780000009\n\
                t,b,a,chat m,1780000001,1780000005\n";
    assert_eq!(imported(rows).record.formats, ["OpenTelemetry spans"]);
}

#[test]
fn a_job_log_with_the_ids_of_traces_stays_a_job_log() {
    for ids in ["job,trace_id,span_id", "id,trace_id,type"] {
        let rows = format!("{ids},queued,started,ended\n1,t,a,1780000000,1780000001,1780000009\n");
        assert_eq!(imported(rows).record.formats, ["job log"]);
    }
}

#[test]
fn a_span_with_too_many_fields_is_skipped_before_it_fills_the_memory() {
    let field = |key: u8, bytes: &[u8]| {
        let mut all = vec![key];
        prost::encode_length_delimiter(bytes.len(), &mut all).expect("the buffer grows");
        [all, bytes.to_vec()].concat()
    };
    let empty_events = [0x5a, 0].repeat(600_000);
    let large = field(0x0a, &field(0x12, &field(0x12, &empty_events)));
    let record = imported([protobuf(&documents(2, 4)[0].1, false), large].concat()).record;
    assert_eq!(record.counts(), "33 read, 32 used, 1 unreadable");
}

#[test]
fn failures_and_losses_follow_the_first_line() {
    let health = r#"{"name":"GET /health","trace_id":"h","span_id":"h","start_time":1780056001,"end_time":1780056002}"#;
    let failed = spans().replacen(r#""name":"lead""#, r#""name":"lead","status":{"status_code":"ERROR"}"#, 1);
    let archive =
        zipped(&[("a.jsonl", format!("{health}\n{{\"cut\n{failed}").as_bytes()), ("b.txt", b"notes")]);
    let text = told(&imported(archive));
    let expected = [
        "Input: 1 of 8 requests failed.",
        "Input: skipped 2 of 34 entries: 1 unreadable (first: line 2 of a.jsonl), 1 outside any request.",
        "Input: a JSON document is truncated, so the requests around it may be incomplete.",
        "Input: skipped 1 file without a known format.",
    ];
    assert_eq!(text.lines().skip(1).take(4).collect::<Vec<&str>>(), expected);
}

#[test]
fn a_file_whose_writer_was_killed_is_read_up_to_its_end() {
    let member = |text: &str| {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
        std::io::Write::write_all(&mut encoder, text.as_bytes()).expect("the buffer is in memory");
        encoder.finish().expect("the buffer is in memory")
    };
    let otlp = &documents(2, 4)[0].1;
    let gzipped = [member(&spans()), member(&spans())[..30].to_vec()].concat();
    for bytes in [gzipped, [protobuf(otlp, false), protobuf(otlp, false)[..30].to_vec()].concat()] {
        let text = told(&imported(bytes));
        assert!(text.contains("is truncated") && text.contains("8 requests, of which 0 failed"), "{text}");
    }
}

/// The line of the quick form is long, but within the limit.
#[test]
fn a_document_on_one_line_may_exceed_the_limit_of_a_line() {
    two_forms!();
    let padding = format!(r#""events":[],"note":"{}","name""#, "x".repeat(sized(10_000, 600_000)));
    let line = format!(
        r#"{{"spans":[{}]}}"#,
        spans().trim_end().replace('\n', ",").replace(r#"{"name""#, &format!("{{{padding}"))
    );
    assert_eq!(line.len() > 16 << 20, sized(false, true));
    assert_eq!(imported(line).record.counts(), "32 read, 32 used");
}

#[test]
fn jobs_that_take_no_time_give_no_scenario() {
    assert!(error_of(b"started,ended\n5,5\n5,5\n").contains("no finished work with a duration"));
}
