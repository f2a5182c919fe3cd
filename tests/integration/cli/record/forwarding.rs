//! Tests that the application's own backend still gets its traces.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpListener;
use std::process::Command;
use std::sync::mpsc;

use insta::assert_snapshot;

use super::CEILING;
use super::client::{JSON, PATIENCE, Recorder, export, request, span_count, text_of};
use crate::cli::Sandbox;

/// An application that runs until its input ends.
pub(super) const WAITING: [&str; 5] = ["record", "--", "sh", "-c", "read line; true"];

/// A backend on a free port.
struct Backend {
    address: String,
    /// The head and the body of each export.
    exports: mpsc::Receiver<(String, String)>,
}

impl Backend {
    /// Answers the first exports with `statuses`, and all other requests with 200.
    fn start(statuses: &'static [u16]) -> Backend {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let address = listener.local_addr().expect("an address").to_string();
        let (sender, exports) = mpsc::channel();
        std::thread::spawn(move || {
            let mut statuses = statuses.iter();
            for mut stream in listener.incoming().flatten().map(BufReader::new) {
                let mut head = String::new();
                while stream.read_line(&mut head).expect("the head is text") > 2 {}
                let length =
                    head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
                let mut body = String::new();
                stream
                    .by_ref()
                    .take(length.unwrap_or(0))
                    .read_to_string(&mut body)
                    .expect("the body is text");
                let mut status = 200;
                if head.starts_with("POST") {
                    status = *statuses.next().unwrap_or(&200);
                    let _ = sender.send((head, body));
                }
                let _ = write!(stream.get_mut(), "HTTP/1.1 {status} \r\nConnection: close\r\n\r\nSECRET");
            }
        });
        Backend { address, exports }
    }

    fn recorder(&self, mut command: Command) -> Recorder {
        command.env("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{}/SECRET/", self.address));
        command.env("OTEL_EXPORTER_OTLP_HEADERS", "Authorization=Basic%20SECRET==, team = a");
        Recorder::of(command)
    }

    fn next(&self) -> (String, String) {
        self.exports.recv_timeout(PATIENCE).expect("an export arrives")
    }
}

pub(super) fn finish(mut recorder: Recorder) -> String {
    drop(recorder.process.stdin.take());
    recorder.wait()
}

#[test]
fn the_backend_gets_each_export_unchanged_and_with_its_keys() {
    let sandbox = Sandbox::with("");
    let backend = Backend::start(&[]);
    let recorder = backend.recorder(sandbox.command(&WAITING));
    let sent = export(0..1).to_string().replace("chat small", "Is my SECRET safe?");
    let headers = format!("{JSON}Team: b\r\n");
    assert_eq!(
        recorder.connect().exchange(&request("POST /v1/traces", &headers, sent.as_bytes())).status,
        200
    );
    let output = finish(recorder);
    let (head, body) = backend.next();
    assert_eq!(body, sent);
    for line in
        ["POST /SECRET/v1/traces ", "authorization: Basic SECRET==\r", "team: b\r", "application/json"]
    {
        assert!(head.contains(line) && !head.contains("team: a"), "{head}");
    }
    assert!(output.starts_with("exit code: 0\n") && !output.contains("warning"), "{output}");
    assert!(!(output + &text_of(&sandbox.path("traces.jsonl.gz"))).contains("SECRET"));
}

#[test]
fn only_a_temporary_failure_is_retried_and_the_recording_has_each_span_once() {
    for (statuses, attempt_count, is_confirmed) in [(&[503, 429][..], 3, true), (&[401], 1, false)] {
        let sandbox = Sandbox::with("");
        let backend = Backend::start(statuses);
        let recorder = backend.recorder(sandbox.command(&WAITING));
        recorder.send(&export(0..1));
        let output = finish(recorder);
        assert_eq!(backend.exports.try_iter().count(), attempt_count);
        assert_eq!(output.contains("has confirmed only 0 of 1 export"), !is_confirmed, "{output}");
        assert!(
            output.contains(&format!("status {}", statuses[0])) && !output.contains("SECRET"),
            "{output}"
        );
        assert_eq!(span_count(&sandbox.path("traces.jsonl.gz")), 2);
    }
}

#[test]
fn spans_that_do_not_fit_on_the_disk_are_still_forwarded() {
    let sandbox = Sandbox::with("");
    let backend = Backend::start(&[]);
    let mut command = Command::new("sh");
    command.args([
        "-c",
        "ulimit -f 16; exec \"$0\" record --out traces.jsonl -- sh -c 'read line; true'",
        CEILING,
    ]);
    let recorder = backend.recorder(sandbox.isolate(command));
    recorder.send(&export(0..300));
    let output = finish(recorder);
    assert_eq!(backend.next().1, export(0..300).to_string());
    assert!(output.starts_with("exit code: 74\n") && output.contains("cannot write 600 spans"), "{output}");
}

#[test]
fn a_backend_that_cannot_be_served_prevents_the_start() {
    let sandbox = Sandbox::with("");
    let grpc = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let address = grpc.local_addr().expect("an address").to_string();
    std::thread::spawn(move || {
        for mut stream in grpc.incoming().flatten() {
            // A server of HTTP/2 starts with its settings.
            let _ = stream.write_all(b"\0\0\0\x04\0\0\0\0\0");
            let _ = stream.read_to_end(&mut Vec::new());
        }
    });
    let refusal = |scheme: &str, option: &str, value: &str| {
        let mut command = sandbox.command(&["record", "--", "touch", "started"]);
        command.env("OTEL_EXPORTER_OTLP_ENDPOINT", format!("{scheme}://{address}"));
        command.env(format!("OTEL_EXPORTER_OTLP_{option}"), value);
        sandbox
            .capture(&command.output().expect("the program starts"))
            .failure()
            .replace(&address, "[ADDRESS]")
    };
    let refusals = [
        refusal("http", "PROTOCOL", "grpc"),
        refusal("http", "PROTOCOL", ""),
        refusal("https", "CERTIFICATE", "ca.pem"),
    ];
    assert_snapshot!(refusals.concat(), @"
    exit code: 2
    error: cannot forward the traces to their backend: OTEL_EXPORTER_OTLP_PROTOCOL selects gRPC
      = help: set OTEL_EXPORTER_OTLP_TRACES_ENDPOINT to the backend's URL for OTLP/HTTP, and OTEL_EXPORTER_OTLP_TRACES_PROTOCOL to http/protobuf; or pass `--no-forward`, so that the backend gets no traces while you record
    exit code: 2
    error: cannot forward the traces to their backend: [ADDRESS] does not speak HTTP/1.1, so it may expect gRPC
      = help: set OTEL_EXPORTER_OTLP_TRACES_ENDPOINT to the backend's URL for OTLP/HTTP, and OTEL_EXPORTER_OTLP_TRACES_PROTOCOL to http/protobuf; or pass `--no-forward`, so that the backend gets no traces while you record
    exit code: 2
    error: cannot forward the traces to their backend: cannot read ca.pem: no such file or directory
      = help: set OTEL_EXPORTER_OTLP_CERTIFICATE to the path of a PEM file; or pass `--no-forward`, so that the backend gets no traces while you record
    ");
    assert_eq!(sandbox.names(""), ["scenario.toml"]);
}
