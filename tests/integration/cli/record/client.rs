//! A running recorder, a minimal HTTP client, and the spans to send.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::ops::Range;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, mpsc};
use std::time::Duration;

use flate2::read::MultiGzDecoder;
use serde_json::{Value, json};

use crate::cli::{Sandbox, kill};

pub(in crate::cli) const JSON: &str = "Content-Type: application/json\r\n";
pub(super) const PROTOBUF: &str = "Content-Type: application/x-protobuf\r\n";
/// Turns a hang into a failure.
pub(super) const PATIENCE: Duration = Duration::from_secs(60);

pub(super) struct Recorder {
    pub(super) process: Child,
    address: String,
    stderr: Mutex<mpsc::Receiver<String>>,
}

pub(super) struct Connection(pub(super) BufReader<TcpStream>);

pub(super) struct Response {
    pub(super) status: u16,
    pub(super) head: String,
    pub(super) body: Vec<u8>,
}

impl Recorder {
    pub(super) fn start(sandbox: &Sandbox, arguments: &[&str]) -> Recorder {
        Recorder::of(sandbox.command(&[&["record", "--port", "0"], arguments].concat()))
    }

    /// Starts `command`, and waits until it listens.
    pub(super) fn of(mut command: Command) -> Recorder {
        let mut process =
            command.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the program starts");
        let (sender, lines) = mpsc::channel();
        let stderr = BufReader::new(process.stderr.take().expect("a pipe"));
        std::thread::spawn(move || {
            stderr.lines().map_while(Result::ok).try_for_each(|line| sender.send(line))
        });
        let first = lines.recv_timeout(PATIENCE).expect("the recorder prints its address");
        let address = first.strip_prefix("recording from http://").and_then(|rest| rest.split(' ').next());
        Recorder { process, address: address.expect(&first).to_owned(), stderr: Mutex::new(lines) }
    }

    pub(super) fn connect(&self) -> Connection {
        let stream = TcpStream::connect(&self.address).expect("the recorder listens");
        stream.set_read_timeout(Some(PATIENCE)).expect("the timeout is valid");
        Connection(BufReader::new(stream))
    }

    /// Sends an export as JSON, and asserts that it is acknowledged.
    pub(super) fn send(&self, export: &Value) {
        let response =
            self.connect().exchange(&request("POST /v1/traces", JSON, export.to_string().as_bytes()));
        assert_eq!((response.status, &*String::from_utf8_lossy(&response.body)), (200, "{}"));
    }

    /// Skips stderr up to the line that starts with `text`.
    pub(super) fn wait_for(&mut self, text: &str) {
        let lines = self.stderr.get_mut().expect("no thread has panicked");
        while !lines.recv_timeout(PATIENCE).expect(text).starts_with(text) {}
    }

    pub(super) fn stop(self) -> String {
        kill("-INT", &self.process.id().to_string());
        self.wait()
    }

    /// Returns the exit code and the rest of stderr, without the lines that depend on timing or on the port.
    pub(super) fn wait(mut self) -> String {
        let lines = self.stderr.get_mut().expect("no thread has panicked");
        let lines = std::iter::from_fn(|| lines.recv_timeout(PATIENCE).ok());
        let lines: Vec<String> =
            lines.filter(|line| !line.starts_with("recorded ") && !line.contains(&self.address)).collect();
        let code = self.process.wait().expect("the recorder ends").code();
        format!(
            "exit code: {}\n{}\n",
            code.map_or("a signal".to_owned(), |code| code.to_string()),
            lines.join("\n")
        )
    }
}

impl Drop for Recorder {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Connection {
    pub(super) fn write(&mut self, bytes: &[u8]) {
        self.0.get_mut().write_all(bytes).expect("the recorder reads");
    }

    /// Sends `bytes`, and reads one response.
    pub(super) fn exchange(&mut self, bytes: &[u8]) -> Response {
        self.write(bytes);
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            assert_ne!(self.0.read_line(&mut head).expect("the recorder answers"), 0, "{head}");
        }
        let length = head.lines().find_map(|line| line.strip_prefix("Content-Length: ")?.parse().ok());
        let mut body = vec![0; length.unwrap_or(0)];
        self.0.read_exact(&mut body).expect("the body is complete");
        Response { status: head[9..12].parse().expect("a status"), head, body }
    }
}

/// The bytes of a request. `start` is its method and path.
pub(in crate::cli) fn request(start: &str, headers: &str, body: &[u8]) -> Vec<u8> {
    [format!("{start} HTTP/1.1\r\n{headers}Content-Length: {}\r\n\r\n", body.len()).as_bytes(), body].concat()
}

/// An export of requests that start 1 s apart. Each has an agent's span and a model call.
pub(in crate::cli) fn export(requests: Range<u64>) -> Value {
    let spans = requests.flat_map(|index| {
        let tokens = json!([{ "key": "gen_ai.usage.input_tokens", "value": { "intValue": 100 } }]);
        [span(index, 1, "invoke_agent writer", &json!([])), span(index, 2, "chat small", &tokens)]
    });
    of_spans(&spans.collect())
}

pub(in crate::cli) fn of_spans(spans: &Value) -> Value {
    json!({ "resourceSpans": [{ "scopeSpans": [{ "spans": spans }] }] })
}

/// The span `number` of the request `index`. Span 1 is the parent of the others, which run one after the other.
pub(super) fn span(index: u64, number: u64, name: &str, attributes: &Value) -> Value {
    let (start_ms, end_ms) = if number == 1 { (0, 500) } else { (100 * number - 190, 100 * number - 110) };
    let at = |ms: u64| ((1_700_000_000_000 + 1000 * index + ms) * 1_000_000).to_string();
    let id = |number: u64| format!("{:016x}", 16 * index + number);
    json!({
        "traceId": format!("{:032x}", index + 1), "spanId": id(number), "parentSpanId": (number > 1).then(|| id(1)),
        "name": name, "startTimeUnixNano": at(start_ms), "endTimeUnixNano": at(end_ms), "attributes": attributes,
    })
}

/// The text of a file, which must be complete if it is compressed.
pub(in crate::cli) fn text_of(path: &Path) -> String {
    let (bytes, mut text) = (fs::read(path).expect("the file exists"), String::new());
    match path.extension().is_some_and(|extension| extension == "gz") {
        true => MultiGzDecoder::new(&bytes[..]).read_to_string(&mut text),
        false => (&bytes[..]).read_to_string(&mut text),
    }
    .expect("the file is complete");
    text
}

/// Counts the spans in a recording, and asserts that every line is whole.
pub(super) fn span_count(path: &Path) -> usize {
    let text = text_of(path);
    assert!(text.lines().all(|line| serde_json::from_str::<Value>(line).is_ok()));
    text.matches("\"spanId\"").count()
}
