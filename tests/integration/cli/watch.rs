//! Tests the server of `ceiling watch` on a free loopback port.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Stdio};
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};

use super::{GOOD, Sandbox};

/// Turns a hang into a failure.
const PATIENCE: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// A running `ceiling watch`.
struct Watcher {
    process: Child,
    address: String,
}

impl Watcher {
    fn start(sandbox: &Sandbox) -> Watcher {
        let mut command = sandbox.command(&["watch", "scenario.toml", "--port", "0"]);
        let process = command.stderr(Stdio::piped()).spawn().expect("the program starts");
        let (mut watcher, mut line) = (Watcher { process, address: String::new() }, String::new());
        let stderr = watcher.process.stderr.as_mut().expect("a pipe");
        BufReader::new(stderr).read_line(&mut line).expect("the program prints its address");
        watcher.address = line.split('/').nth(2).expect(&line).to_owned();
        assert!(watcher.address.starts_with("127.0.0.1:"), "{line}");
        watcher
    }

    /// Sends `requests` on a new connection, and reads until the server closes it.
    fn exchange(&self, requests: &str) -> String {
        let (mut stream, mut text) = (self.connect(), String::new());
        stream.write_all(requests.as_bytes()).expect("the server reads");
        stream.read_to_string(&mut text).expect("the server answers");
        text
    }

    fn connect(&self) -> TcpStream {
        let stream = TcpStream::connect(&self.address).expect("the server listens");
        stream.set_read_timeout(Some(PATIENCE)).expect("the timeout is valid");
        stream
    }

    /// Returns the head and the body of the response. `start` is the method and the path.
    fn request(&self, start: &str) -> (String, String) {
        let text = self
            .exchange(&format!("{start} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\n\r\n", self.address));
        let (head, body) = text.split_once("\r\n\r\n").expect("the head is complete");
        (head.to_owned(), body.to_owned())
    }

    fn update(&self, query: &str) -> Value {
        serde_json::from_str(&self.request(&format!("GET /results{query}")).1).expect("the body is JSON")
    }

    /// Waits for the update that belongs to the scenario `text`.
    fn update_for(&self, text: &str) -> Value {
        for _ in 0..PATIENCE.as_millis() / POLL_INTERVAL.as_millis() {
            let update = self.update("");
            if update["text"] == text {
                return update;
            }
            thread::sleep(POLL_INTERVAL);
        }
        panic!("no update for {text}");
    }
}

impl Drop for Watcher {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

#[test]
fn the_results_follow_the_file() {
    let sandbox = Sandbox::with(GOOD);
    let watcher = Watcher::start(&sandbox);
    let first = watcher.update_for(GOOD);
    let version = &first["version"];
    assert!(!first["results"].is_null(), "{first}");
    assert_eq!(watcher.update(&format!("?after={version}")), json!({ "version": version }));
    sandbox.write("scenario.toml", "agents = ");
    let second = watcher.update_for("agents = ");
    assert!(second["status"].is_string() && second["version"].as_u64() > version.as_u64(), "{second}");
}

#[test]
fn the_page_is_served_while_another_client_stalls() {
    let sandbox = Sandbox::with(GOOD);
    let watcher = Watcher::start(&sandbox);
    let mut stalled = watcher.connect();
    stalled.write_all(b"GET / HT").expect("the server reads");
    let (head, page) = watcher.request("GET /");
    for text in ["HTTP/1.1 200 OK", "text/html", "Cache-Control: no-store", "X-Frame-Options: DENY"] {
        assert!(head.contains(text), "{head}");
    }
    assert!(page.contains("<html") && head.contains(&format!("Content-Length: {}\r\n", page.len())));
    assert_eq!(watcher.request("HEAD /"), (head, String::new()));
}

#[test]
fn foreign_hosts_unknown_paths_and_invalid_requests_are_rejected() {
    let sandbox = Sandbox::with(GOOD);
    let watcher = Watcher::start(&sandbox);
    let localhost = watcher.address.replace("127.0.0.1", "localhost");
    let responses = watcher.exchange(&format!(
        "GET / HTTP/1.1\r\nHost: other.invalid\r\n\r\nGET / HTTP/1.1\r\n\r\n\
         GET /missing HTTP/1.1\r\nHost: {localhost}\r\n\r\nnot a request\r\n\r\n"
    ));
    let statuses: Vec<&str> = responses.split("HTTP/1.1 ").skip(1).map(|response| &response[..3]).collect();
    assert_eq!(statuses, ["403", "403", "404", "400"]);
}
