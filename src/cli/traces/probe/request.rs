//! One request of a probe: an HTTP request to one address, or a shell command.

use std::fmt::Write;
use std::io::{self, ErrorKind};
use std::net::{SocketAddr, TcpStream};
use std::process::Stdio;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use ceiling_tables::reason;
use rustix::process::{Pid, Signal, kill_process_group};
use ureq::http::{self, HeaderName, HeaderValue, Method, Uri};

use super::address::{host_of, is_loopback, remote, resolve};
use super::options::ProbeOptions;
use super::placeholders::Placeholders;
use super::spans::{traced_command, traceparent};
use crate::cli::terminal::exit::Failure;
use crate::cli::traces::record::has_listener;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
const COMMAND_POLL_INTERVAL: Duration = Duration::from_millis(5);
/// The error of a request that the application did not receive.
const UNREACHABLE: &str = "connection_failed";

pub(super) enum Request {
    Http(Box<HttpRequest>),
    Command(String, Placeholders),
}

pub(super) struct HttpRequest {
    agent: ureq::Agent,
    /// The checked addresses of the host. Requests go to the first, so the name is not resolved again.
    addresses: Vec<SocketAddr>,
    method: Method,
    path: String,
    headers: Vec<(HeaderName, String)>,
    body: Option<Vec<u8>>,
}

/// How a request has ended.
#[derive(Clone, Debug, Default)]
pub(super) struct Reply {
    pub(super) status: Option<u16>,
    /// The type of the error, unless the request has succeeded.
    pub(super) error: Option<String>,
}

impl Reply {
    pub(super) fn failed(error: impl Into<String>) -> Reply {
        Reply { status: None, error: Some(error.into()) }
    }

    /// Whether the application, or a proxy in front of it, may still be starting.
    pub(super) fn is_unavailable(&self) -> bool {
        matches!(self.status, Some(502 | 503)) || self.error.as_deref() == Some(UNREACHABLE)
    }
}

impl Request {
    /// Checks the options. Sends nothing.
    pub(super) fn of(options: &ProbeOptions, placeholders: &Placeholders) -> Result<Request, Failure> {
        let Some(command) = &options.command else {
            return HttpRequest::of(options).map(|request| Request::Http(Box::new(request)));
        };
        let urls = words_in(command).filter(|word| has_url(word));
        match urls.map(host_of).find(|host| !is_loopback(host)) {
            Some(host) if !options.allow_remote => Err(remote(&host)),
            _ => Ok(Request::Command(command.clone(), placeholders.clone())),
        }
    }

    /// Whether an address accepts connections. That one is used from then on.
    pub(super) fn connects(&mut self) -> bool {
        let Request::Http(request) = self else { return true };
        let accepts = |address: &SocketAddr| TcpStream::connect_timeout(address, CONNECT_TIMEOUT).is_ok();
        let index = request.addresses.iter().position(accepts);
        index.map(|index| request.addresses.swap(0, index)).is_some()
    }

    /// Sends the request `number`, and waits for the end of its answer. A command is killed once `is_canceled`.
    pub(super) fn send(&self, number: u64, receiver: SocketAddr, is_canceled: &AtomicBool) -> Reply {
        match self {
            Request::Http(request) => request.send(number).unwrap_or_else(|error| {
                Reply::failed(match error {
                    ureq::Error::Timeout(_) => "timeout",
                    ureq::Error::Io(error) if error.kind() == ErrorKind::ConnectionRefused => UNREACHABLE,
                    ureq::Error::ConnectionFailed => UNREACHABLE,
                    _ => "connection_lost",
                })
            }),
            Request::Command(text, placeholders) => run(text, placeholders, number, receiver, is_canceled)
                .unwrap_or_else(|_| Reply::failed("not_started")),
        }
    }
}

impl HttpRequest {
    fn of(options: &ProbeOptions) -> Result<HttpRequest, Failure> {
        let url = options.url.as_deref().unwrap_or_default();
        let invalid = |what: &str| {
            Failure::usage(format!("the URL {what}")).help("write it as in `--url http://127.0.0.1:8000/ask`")
        };
        let (scheme, rest) = url.split_once("://").ok_or_else(|| invalid("does not start with http://"))?;
        let rest = rest.split('#').next().unwrap_or_default();
        let (authority, path) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
        let origin =
            format!("http://{authority}").parse::<Uri>().map_err(|_| invalid("has no valid host"))?;
        let host = origin.host().unwrap_or_default();
        let port = match authority.strip_prefix(host) {
            Some("") => Some(80),
            Some(_) if !authority.contains('@') => origin.port_u16(),
            _ => return Err(invalid("has a user").help("send credentials with `--header`")),
        };
        let addresses =
            resolve(host, port.ok_or_else(|| invalid("has no valid port"))?, options.allow_remote)?;
        if !scheme.eq_ignore_ascii_case("http") {
            return Err(invalid("does not start with http://").help("for TLS, use `--command` with curl"));
        }
        let body = options.body.as_deref().map(body).transpose()?;
        let method = options.method.as_deref().unwrap_or(if body.is_some() { "POST" } else { "GET" });
        let method = Method::from_bytes(method.to_uppercase().as_bytes())
            .map_err(|_| Failure::usage(format!("`{method}` is no HTTP method")))?;
        let mut headers: Vec<_> = options.header.iter().map(|text| header(text)).collect::<Result<_, _>>()?;
        let is_json = body.as_ref().is_some_and(|body| matches!(body.trim_ascii(), [b'{' | b'[', ..]));
        let content_type = is_json.then_some((http::header::CONTENT_TYPE, "application/json"));
        for (name, value) in content_type.into_iter().chain([(http::header::HOST, authority)]) {
            if headers.iter().all(|(given, _)| *given != name) {
                headers.push((name, value.to_owned()));
            }
        }
        let config = ureq::Agent::config_builder()
            .proxy(None)
            .max_redirects(0)
            .http_status_as_error(false)
            // A server may close an idle connection just as it is used, which would look like a rejection.
            .max_idle_connections(0)
            .input_buffer_size(64 << 10)
            .output_buffer_size(64 << 10)
            .user_agent("ceiling-probe");
        let path = if path.starts_with('/') { path.to_owned() } else { format!("/{path}") };
        Ok(HttpRequest { agent: config.build().new_agent(), addresses, method, path, headers, body })
    }

    fn send(&self, number: u64) -> Result<Reply, ureq::Error> {
        let numbered = |text: &str| numbered(text, number);
        let uri = format!("http://{}{}", self.addresses[0], encoded(&numbered(&self.path)));
        let request = http::Request::builder().method(&self.method).uri(uri);
        let request =
            self.headers.iter().fold(request, |all, (name, value)| all.header(name, numbered(value)));
        let request = request.header("traceparent", traceparent(number));
        let mut response = match self.body.as_deref().map(|body| (body, str::from_utf8(body))) {
            Some((_, Ok(text))) => self.agent.run(request.body(numbered(text))?),
            Some((bytes, Err(_))) => self.agent.run(request.body(bytes)?),
            None if [Method::POST, Method::PUT, Method::PATCH].contains(&self.method) => {
                self.agent.run(request.body("")?)
            }
            None => self.agent.run(request.body(())?),
        }?;
        // A streamed answer ends long after its headers.
        io::copy(&mut response.body_mut().as_reader(), &mut io::sink())?;
        let status = response.status();
        Ok(Reply {
            status: Some(status.as_u16()),
            error: (!status.is_success()).then(|| status.as_str().into()),
        })
    }
}

/// Whether a shell command seems to call a server that the probe does not start, and that therefore has its keys.
pub(super) fn calls_running_server(command: &str, starts_application: bool) -> bool {
    let port_of = |word: &str| word.split('/').find_map(|part| part.rsplit_once(':')?.1.parse().ok());
    let is_served = |word: &str| is_loopback(&host_of(word)) && port_of(word).is_some_and(has_listener);
    words_in(command).any(|word| !starts_application && has_url(word) || is_served(word))
}

fn words_in(command: &str) -> impl Iterator<Item = &str> {
    command.split(|one: char| one.is_whitespace() || "\"';|&()`".contains(one))
}

fn has_url(text: &str) -> bool {
    text.contains("http://") || text.contains("https://")
}

/// Puts the number of a request in place of `{i}`, and of `${i}`, as a shell writes it.
fn numbered(text: &str, number: u64) -> String {
    text.replace("${i}", "{i}").replace("{i}", &number.to_string())
}

fn body(text: &str) -> Result<Vec<u8>, Failure> {
    let Some(path) = text.strip_prefix('@') else { return Ok(text.into()) };
    std::fs::read(path)
        .map_err(|error| Failure::input_output(format!("cannot read {path}: {}", reason(&error))))
}

/// The error does not quote the header, which may be a credential.
fn header(text: &str) -> Result<(HeaderName, String), Failure> {
    let parsed = text.split_once(':').and_then(|(name, value)| {
        HeaderValue::from_str(value.trim()).ok()?;
        Some((name.trim().parse().ok()?, value.trim().to_owned()))
    });
    parsed
        .ok_or_else(|| Failure::usage("a header is invalid").help("write it as in `--header 'Name: value'`"))
}

/// Escapes the characters that a request line cannot have, such as spaces.
fn encoded(path: &str) -> String {
    path.bytes().fold(String::new(), |mut text, byte| {
        if byte.is_ascii_graphic() && !b"\"<>\\^`{|}".contains(&byte) {
            text.push(char::from(byte));
        } else {
            let _ = write!(text, "%{byte:02X}");
        }
        text
    })
}

fn run(
    text: &str,
    placeholders: &Placeholders,
    number: u64,
    receiver: SocketAddr,
    is_canceled: &AtomicBool,
) -> io::Result<Reply> {
    let mut command = traced_command("sh".as_ref(), receiver);
    placeholders.apply(&mut command);
    command.args(["-c", &numbered(text, number)]);
    command.env("TRACEPARENT", traceparent(number)).stdout(Stdio::null());
    // The first request shows why a command does not work. The others would fill the screen.
    let mut child = command.stderr(if number == 1 { Stdio::inherit() } else { Stdio::null() }).spawn()?;
    loop {
        match child.try_wait()? {
            Some(status) if status.success() => return Ok(Reply::default()),
            Some(status) => {
                return Ok(Reply::failed(
                    status.code().map_or("killed".into(), |code| format!("exit_{code}")),
                ));
            }
            None if is_canceled.load(Ordering::SeqCst) => {
                let _ = kill_process_group(Pid::from_child(&child), Signal::KILL);
            }
            None => (),
        }
        thread::sleep(COMMAND_POLL_INTERVAL);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_calls_a_running_server_with_or_without_a_scheme() {
        let server = std::net::TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let port = server.local_addr().expect("an address").port();
        for command in [format!("curl localhost:{port}/ask"), format!("curl 'http://127.0.0.1:{port}'")] {
            assert!(
                calls_running_server(&command, true) && calls_running_server(&command, false),
                "{command}"
            );
        }
        assert!(!calls_running_server("python agent.py --at 12:30", false));
        drop(server);
        // A process that another test starts keeps the port open for a moment.
        let is_unserved = |_| {
            thread::sleep(COMMAND_POLL_INTERVAL);
            !calls_running_server(&format!("curl http://127.0.0.1:{port}"), true)
        };
        assert!((0..1_000).any(is_unserved));
    }
}
