//! Tests `ceiling record` as a process: its command, its signals, its file and its messages.

pub(super) mod client;
mod forwarding;
mod privacy;
mod protocol;
mod sampling;

use std::io::Write;
use std::net::TcpListener;
use std::process::Command;

use insta::assert_snapshot;

use self::client::{JSON, Recorder, export, request, span_count};
use super::{Sandbox, kill};

const CEILING: &str = env!("CARGO_BIN_EXE_ceiling");

#[test]
fn a_recording_says_when_it_is_enough_and_what_to_run_next() {
    let sandbox = Sandbox::with("");
    let mut recorder = Recorder::start(&sandbox, &["--out", "my traces.jsonl.gz"]);
    recorder.send(&export(0..99));
    recorder
        .wait_for("recorded 198 spans, 99 requests, 99 model calls; for a forecast, it needs 100 requests");
    recorder.send(&export(99..100));
    recorder.wait_for("recorded 200 spans, 100 requests, 100 model calls; enough for a forecast");
    assert_snapshot!(recorder.stop(), @"
    exit code: 0
    wrote 200 spans, 100 requests, 100 model calls to my traces.jsonl.gz; enough for a forecast
    next: ceiling plan 'my traces.jsonl.gz' --scale 10
    ");
    let imported = sandbox.ceiling(&["import", "my traces.jsonl.gz", "--out", "mine.toml"]);
    let report = format!("{}{}", imported.data(), imported.stderr);
    assert!(report.contains("100 requests") && !report.contains("too short"), "{report}");
}

#[test]
fn only_the_variables_for_traces_change() {
    let sandbox = Sandbox::with("");
    let mut command = sandbox.command(&["record", "--no-forward", "--", "sh", "-c", "export -p"]);
    command.envs([
        ("OTEL_EXPORTER_OTLP_ENDPOINT", "BACKEND"),
        ("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc"),
        ("OTEL_EXPORTER_OTLP_HEADERS", "key=BACKEND"),
        ("OTEL_TRACES_EXPORTER", "none"),
        ("OTEL_TRACES_SAMPLER", "always_off"),
        ("OTEL_BSP_SCHEDULE_DELAY", "77"),
    ]);
    let output = sandbox.capture(&command.output().expect("the program starts"));
    let (variables, url) =
        (output.stdout.replace(['"', '\''], ""), output.stderr.split(' ').nth(2).expect("a URL"));
    for variable in [
        "OTEL_EXPORTER_OTLP_ENDPOINT=BACKEND\n",
        "OTEL_EXPORTER_OTLP_PROTOCOL=grpc\n",
        "OTEL_EXPORTER_OTLP_HEADERS=key=BACKEND\n",
        "OTEL_TRACES_SAMPLER=always_off\n",
        &format!("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT={url}/v1/traces\n"),
        "OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=http/protobuf\n",
        "OTEL_TRACES_EXPORTER=otlp\n",
        "OTEL_BSP_SCHEDULE_DELAY=77\n",
    ] {
        assert!(variables.contains(variable), "{variable}");
    }
    assert!(url.starts_with("http://127.0.0.1:") && !url.ends_with(":4318"));
    assert_snapshot!(output.code_and_stderr().replace(url, "[URL]"), @"
    exit code: 65
    recording from [URL] to traces.jsonl.gz, without prompts and answers
    note: the sampler keeps an unknown fraction of the traces, so a plan needs `--sampled`; to see queueing too, use the sampler always_on
    error: no span arrived; traces.jsonl.gz was not created
      = help: the application needs an OpenTelemetry SDK with an OTLP/HTTP exporter that takes its endpoint from the environment, and must flush it before it exits; see docs/how-to/record-traces.md
    ");
    assert_eq!(sandbox.names(""), ["scenario.toml"]);
}

#[test]
fn the_exit_code_of_a_failed_command_is_passed_on() {
    let sandbox = Sandbox::with("");
    let code = |script: &str| sandbox.ceiling(&["record", "--", "sh", "-c", script]).code;
    assert_eq!([code("exit 3"), code("kill -9 $$")], [Some(3), Some(137)]);
}

#[test]
fn a_signal_reaches_the_command_and_spans_are_received_until_it_exits() {
    for signal in ["-INT", "-TERM"] {
        let sandbox = Sandbox::with("");
        let script = "trap 'echo flushing >&2; read line; exit 7' INT TERM; echo ready >&2; while sleep 0.05; do :; done";
        let mut recorder = Recorder::start(&sandbox, &["--", "sh", "-c", script]);
        recorder.wait_for("ready");
        kill(signal, &recorder.process.id().to_string());
        recorder.wait_for("flushing");
        recorder.send(&export(0..1));
        recorder.process.stdin.take().expect("a pipe").write_all(b"\n").expect("the command reads");
        let output = recorder.wait();
        assert!(
            output.starts_with("exit code: 7\n") && output.contains("wrote 2 spans, 1 request,"),
            "{output}"
        );
    }
}

#[test]
fn a_recording_that_cannot_start_changes_no_file() {
    let sandbox = Sandbox::with("mine");
    let record = |arguments: &[&str]| sandbox.ceiling(&[&["record", "-q"], arguments].concat()).failure();
    sandbox.write("old.jsonl", "mine");
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let port = taken.local_addr().expect("an address").port().to_string();
    let outputs = [
        record(&["--out", "scenario.toml", "--", "true"]),
        record(&["--out", "old.jsonl", "--force", "--", "./missing"]),
        record(&["--out", "old.jsonl", "--force", "--port", &port]).replace(&port, "[PORT]"),
        record(&["--", "./scenario.toml"]),
        record(&["--out", ".", "--force", "--", "true"]),
        record(&["--out", "scenario.toml/traces.jsonl", "--", "true"]),
    ];
    assert_snapshot!(outputs.concat(), @"
    exit code: 2
    error: scenario.toml already exists
      = help: choose another name with `--out FILE`, or overwrite it with `--force`
    exit code: 127
    error: cannot start `./missing`: no such file or directory
      = help: check the name and PATH; pass each argument as its own word after `--`
    exit code: 74
    error: cannot listen on 127.0.0.1:[PORT]: address already in use
      = help: stop the program that uses the port, or choose another with `--port PORT`
    exit code: 126
    error: cannot start `./scenario.toml`: permission denied
      = help: check that the file is executable, or name its interpreter, as in `-- python app.py`
    exit code: 2
    error: . is not a regular file
      = help: name a file, as in `--out traces.jsonl.gz`
    exit code: 74
    error: cannot write scenario.toml/traces.jsonl: not a directory
      = help: choose a writable path with `--out FILE`
    ");
    assert_eq!(
        sandbox.contents("").into_iter().collect::<Vec<_>>(),
        ["old.jsonl", "scenario.toml"].map(|name| (name.to_owned(), b"mine".to_vec()))
    );
}

#[test]
fn force_replaces_an_old_file_but_not_a_running_recording() {
    let sandbox = Sandbox::with("");
    sandbox.write("traces.jsonl.gz", "old".repeat(10_000));
    let recorder = Recorder::start(&sandbox, &["--force"]);
    recorder.send(&export(0..1));
    let second = sandbox.ceiling(&["record", "--force", "--", "true"]).failure();
    assert!(second.starts_with("exit code: 74\nerror: another recording is writing"), "{second}");
    recorder.stop();
    assert_eq!(span_count(&sandbox.path("traces.jsonl.gz")), 2);
}

#[test]
fn a_kill_loses_no_acknowledged_span() {
    for name in ["traces.jsonl", "traces.jsonl.gz"] {
        let sandbox = Sandbox::with("");
        let mut recorder = Recorder::start(&sandbox, &["--out", name]);
        std::thread::scope(|scope| {
            for first in [0, 10, 20, 30] {
                let recorder = &recorder;
                scope.spawn(move || {
                    (first..first + 10).for_each(|index| recorder.send(&export(index..index + 1)));
                });
            }
        });
        recorder.process.kill().expect("the recorder runs");
        assert!(recorder.wait().starts_with("exit code: a signal"));
        assert_eq!(span_count(&sandbox.path(name)), 80);
        assert!(sandbox.ceiling(&["import", name, "--out", "mine.toml"]).data().contains("40 requests"));
    }
}

/// Sends an export that does not fit between two that do, and returns it.
fn overflow(recorder: &Recorder) -> Vec<u8> {
    let large = request("POST /v1/traces", JSON, export(2..300).to_string().as_bytes());
    recorder.send(&export(0..1));
    let response = recorder.connect().exchange(&large);
    assert!(response.status == 503 && response.head.contains("Retry-After: 1\r\n"), "{}", response.head);
    recorder.send(&export(1..2));
    large
}

#[test]
fn a_partial_write_is_undone_and_reported() {
    let sandbox = Sandbox::with("");
    let mut command = Command::new("sh");
    command.args(["-c", "ulimit -f 16; exec \"$0\" record --port 0 --out traces.jsonl", CEILING]);
    let recorder = Recorder::of(sandbox.isolate(command));
    overflow(&recorder);
    let output = recorder.stop();
    assert!(output.starts_with("exit code: 74\n"), "{output}");
    assert!(output.contains("error: cannot write 596 spans to traces.jsonl: file too large\n"), "{output}");
    assert_eq!(span_count(&sandbox.path("traces.jsonl")), 4);
}

#[test]
fn force_leaves_the_old_file_if_the_first_write_fails() {
    let sandbox = Sandbox::with("mine");
    sandbox.write("old.jsonl", "mine");
    let mut command = Command::new("sh");
    command.args(["-c", "ulimit -f 16; exec \"$0\" record --port 0 --force --out old.jsonl", CEILING]);
    let recorder = Recorder::of(sandbox.isolate(command));
    let large = request("POST /v1/traces", JSON, export(0..300).to_string().as_bytes());
    assert_eq!(recorder.connect().exchange(&large).status, 503);
    recorder.stop();
    let files: Vec<_> = sandbox.contents("").into_iter().collect();
    assert_eq!(files, ["old.jsonl", "scenario.toml"].map(|name| (name.to_owned(), b"mine".to_vec())));
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs unshare, mount, and the right to create namespaces"]
fn a_full_disk_loses_no_span_if_the_client_retries_with_namespaces() {
    let sandbox = Sandbox::with("");
    std::fs::create_dir(sandbox.path("disk")).expect("the sandbox is writable");
    let script = "mount -t tmpfs -o size=512k tmpfs disk && head -c 480k /dev/zero > disk/ballast &&
        \"$0\" record --out disk/traces.jsonl -- sh -c 'read line; rm disk/ballast; echo freed >&2; read line; true' &&
        cp disk/traces.jsonl .";
    let mut command = Command::new("unshare");
    command.args(["--mount", "sh", "-c", script, CEILING]);
    let mut recorder = Recorder::of(sandbox.isolate(command));
    let large = overflow(&recorder);
    recorder.wait_for("warning: cannot write spans: no space left on device");
    let mut stdin = recorder.process.stdin.take().expect("a pipe");
    stdin.write_all(b"\n").expect("the command reads");
    recorder.wait_for("freed");
    assert_eq!(recorder.connect().exchange(&large).status, 200);
    drop(stdin);
    let output = recorder.wait();
    assert!(output.starts_with("exit code: 0\n"), "{output}");
    assert_eq!(span_count(&sandbox.path("traces.jsonl")), 600);
}
