//! Tests `ceiling probe` against a small server on 127.0.0.1.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Condvar, Mutex, OnceLock};
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};

use super::record::client::{JSON, export, of_spans, request, text_of};
use super::{Sandbox, kill};

/// A server that sends the probe one model call for each request.
struct Service {
    url: String,
    /// The head and the body of each request.
    requests: Mutex<Vec<String>>,
    receiver: OnceLock<String>,
}

impl Service {
    /// `respond` does the work, and returns the status with any further headers.
    fn start(
        model_host: &'static str,
        respond: impl Fn() -> &'static str + Send + Sync + 'static,
    ) -> Arc<Service> {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let url = format!("http://{}/ask", listener.local_addr().expect("an address"));
        let service = Arc::new(Service { url, requests: Mutex::default(), receiver: OnceLock::new() });
        let (shared, respond) = (Arc::clone(&service), Arc::new(respond));
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let (service, respond) = (Arc::clone(&shared), Arc::clone(&respond));
                thread::spawn(move || service.answer(&stream, model_host, &*respond));
            }
        });
        service
    }

    fn answer(
        &self,
        mut stream: &TcpStream,
        model_host: &str,
        respond: &dyn Fn() -> &'static str,
    ) -> Option<()> {
        let (mut reader, mut text) = (BufReader::new(stream), String::new());
        while !text.ends_with("\r\n\r\n") {
            reader.read_line(&mut text).ok().filter(|length| *length > 0)?;
        }
        let header = |name: &str| text.lines().find_map(|line| line.strip_prefix(name)).map(str::to_owned);
        let (parent, length) = (header("traceparent: ")?, header("content-length: "));
        reader.take(length.map_or(0, |length| length.parse().unwrap_or(0))).read_to_string(&mut text).ok()?;
        self.requests.lock().ok()?.push(text);
        #[expect(clippy::disallowed_methods, reason = "the spans of a mock service have real times")]
        let now_ns = || std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_nanos().to_string();
        let (start_ns, status) = (now_ns(), respond());
        let attributes = [("gen_ai.request.model", "small"), ("server.address", model_host)]
            .map(|(key, value)| json!({ "key": key, "value": { "stringValue": value } }));
        let span = json!({
            "traceId": parent[3..35], "spanId": parent[3..19], "parentSpanId": parent[36..52], "name": "chat small",
            "startTimeUnixNano": start_ns, "endTimeUnixNano": now_ns(), "attributes": attributes,
        });
        write!(stream, "HTTP/1.1 {status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n").ok()?;
        let mut receiver = TcpStream::connect(self.receiver.wait()).ok()?;
        let export = of_spans(&json!([span])).to_string();
        receiver.write_all(&request("POST /v1/traces", JSON, export.as_bytes())).ok()?;
        receiver.read_exact(&mut [0; 12]).ok()
    }

    fn request_count(&self) -> usize {
        self.requests.lock().expect("no thread has panicked").len()
    }

    /// Probes the server, and returns the exit code and all output. `meanwhile` gets the ID of the process.
    fn probe(
        &self,
        sandbox: &Sandbox,
        arguments: &[&str],
        meanwhile: impl FnOnce(u32),
    ) -> (Option<i32>, String) {
        let mut command = probe(sandbox, &[&["--url", &self.url], arguments].concat());
        // Requests must not go to a proxy.
        command.env("http_proxy", "http://127.0.0.1:0").stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut process = command.spawn().expect("the program starts");
        let mut text = String::new();
        let mut lines = BufReader::new(process.stderr.take().expect("a pipe")).lines().map_while(Result::ok);
        for line in lines.by_ref() {
            text += &format!("{line}\n");
            if let Some(rest) = line.strip_prefix("recording from http://") {
                self.receiver.get_or_init(|| rest.split(' ').next().unwrap_or_default().to_owned());
                break;
            }
        }
        meanwhile(process.id());
        text += &lines.collect::<Vec<_>>().join("\n");
        let output = process.wait_with_output().expect("the probe ends");
        (output.status.code(), text + "\n" + &String::from_utf8_lossy(&output.stdout))
    }
}

/// The command, without the keys that the environment of the tests may have.
fn probe(sandbox: &Sandbox, arguments: &[&str]) -> Command {
    let mut command = sandbox.command(&[&["probe", "--port", "0"], arguments].concat());
    command.env_clear().env("PATH", std::env::var_os("PATH").unwrap_or_default());
    command
}

fn work(ms: u64) -> &'static str {
    thread::sleep(Duration::from_millis(ms));
    "200 OK"
}

/// The resources in the probe's file.
fn resources(sandbox: &Sandbox) -> Vec<Value> {
    let of_line = |line: &str| {
        let export: Value = serde_json::from_str(line).expect("a line is JSON");
        export["resourceSpans"].as_array().expect("a list").clone()
    };
    text_of(&sandbox.path("probe.jsonl.gz")).lines().flat_map(of_line).collect()
}

#[test]
fn a_service_without_a_limit_supports_the_target_of_a_recording() {
    let (sandbox, service) = (Sandbox::with(""), Service::start("127.0.0.1", || work(200)));
    sandbox.write("real.jsonl", export(0..120).to_string());
    let arguments =
        ["real.jsonl", "--rate", "9", "--duration", "2s", "--body", r#"{"q": {i}}"#, "--", "sleep", "60"];
    let (code, output) = service.probe(&sandbox, &arguments, drop);
    assert_eq!(code, Some(0), "{output}");
    // 9 /s × 0.5 s ÷ 0.8, and 15 % more.
    for text in ["tools will really run", "supports 7 clients", "plan real.jsonl probe.jsonl.gz --rate 9\n"] {
        assert!(output.contains(text), "{text}: {output}");
    }
    let second = service.requests.lock().expect("no thread has panicked")[1].clone();
    assert!(second.starts_with("POST /ask ") && second.ends_with(r#"{"q": 2}"#), "{second}");
    assert!(second.contains("application/json") && second.contains("-01\r\n"), "{second}");
    let clients = |resource: &Value| {
        let last = resource["resource"]["attributes"].as_array()?.last()?.clone();
        last["value"]["intValue"]
            .as_str()
            .filter(|_| last["key"] == "ceiling.probe.clients")?
            .parse::<u32>()
            .ok()
    };
    let counts: Option<Vec<u32>> = resources(&sandbox).iter().map(clients).collect();
    assert_eq!(counts.and_then(|counts| counts.into_iter().max()), Some(7));
    let text = text_of(&sandbox.path("probe.jsonl.gz"));
    // The warm-up is not written.
    assert_eq!(
        ["\"probe request", "\"chat "].map(|name| text.matches(name).count()),
        [service.request_count() - 1; 2]
    );
}

/// The first step has a single client and time for 24 requests. If even its requests waited, one fast slot would look like two
/// slow ones. The lock is fair, because requests that overtake each other look like several slots that slow each other.
#[test]
fn a_lock_is_a_limit() {
    let (ticket_count, turn, turn_changed) = (AtomicUsize::new(0), Mutex::new(0), Condvar::new());
    let service = Service::start("localhost", move || {
        let ticket = ticket_count.fetch_add(1, Ordering::SeqCst);
        let wait = |held| turn_changed.wait_while(held, |turn| *turn != ticket);
        drop(turn.lock().and_then(wait).expect("no thread has panicked"));
        let status = work(20);
        *turn.lock().expect("no thread has panicked") += 1;
        turn_changed.notify_all();
        status
    });
    let (code, output) =
        service.probe(&Sandbox::with(""), &["--clients", "8", "--duration", "4", "--", "sleep", "60"], drop);
    assert!(code == Some(0) && output.contains("Found a limit: provider.concurrency = 1."), "{output}");
}

#[test]
fn rejections_are_a_limit_and_are_recorded() {
    let (sandbox, lock) = (Sandbox::with(""), Mutex::new(()));
    let service = Service::start("localhost", move || lock.try_lock().map_or("429 Busy", |_held| work(30)));
    let (code, output) =
        service.probe(&sandbox, &["--clients", "16", "--duration", "2", "--", "sleep", "60"], drop);
    assert!(code == Some(0) && output.contains("% of the requests are rejected"), "{output}");
    let status = r#"{"key":"http.response.status_code","value":{"intValue":"429"}}"#;
    assert!(text_of(&sandbox.path("probe.jsonl.gz")).contains(status));
}

#[test]
fn a_remote_model_or_a_redirect_stops_the_probe_after_one_request() {
    for (host, status, message) in [
        ("llm.example.com", "200 OK", "paid provider: llm.example.com"),
        ("localhost", "307 Moved\r\nLocation: /other", "the first request has failed: status 307"),
    ] {
        let (sandbox, service) = (Sandbox::with("mine"), Service::start(host, move || status));
        sandbox.write("old.jsonl", "mine");
        let (code, output) =
            service.probe(&sandbox, &["--clients", "8", "--force", "--out", "old.jsonl"], drop);
        assert!(code == Some(65) && output.contains(message), "{output}");
        assert_eq!((service.request_count(), &*text_of(&sandbox.path("old.jsonl"))), (1, "mine"));
    }
}

#[test]
fn the_number_of_requests_is_bounded() {
    let service = Service::start("llm.example.com", || work(10));
    let arguments = ["--clients", "8", "--max-requests", "20", "--allow-paid", "--", "sleep", "60"];
    let (code, output) = service.probe(&Sandbox::with(""), &arguments, drop);
    assert_eq!((code, service.request_count()), (Some(0), 20), "{output}");
}

/// The addresses are reserved for documentation. The missing recording would end the probe if a guard did not.
#[test]
fn remote_addresses_and_provider_keys_are_rejected_before_anything_starts() {
    let sandbox = Sandbox::with("");
    let error = |request: [&str; 2], variables: &[(&str, &str)]| {
        let mut command =
            probe(&sandbox, &[&request[..], &["missing.jsonl", "--", "touch", "started"]].concat());
        sandbox
            .capture(&command.envs(variables.iter().copied()).output().expect("the program starts"))
            .failure()
    };
    for request in [
        ["--url", "http://192.0.2.1/ask"],
        ["--url", "https://[2001:db8::1]:8000"],
        ["--command", "echo 'http://example.com/{i}'"],
    ] {
        assert!(error(request, &[]).contains("is not a loopback address"), "{request:?}");
    }
    assert!(error(["--url", "http://127.0.0.1:1@192.0.2.1/"], &[]).contains("has a user"));
    // The URL is that of an application which the probe does not start.
    let error = |variables: &[(&str, &str)]| {
        let mut command =
            probe(&sandbox, &["--command", "touch started http://127.0.0.1:0", "missing.jsonl"]);
        command.envs(variables.iter().copied());
        sandbox.capture(&command.output().expect("the program starts")).failure()
    };
    let key = ("OPENAI_API_KEY", "an invented key of some length");
    let mock = ("OPENAI_BASE_URL", "http://localhost:4010/v1");
    assert!(error(&[key]).contains("paid provider: OPENAI_API_KEY is set"));
    assert!(error(&[mock, ("aws_bearer_token_bedrock", key.1)]).contains("aws_bearer_token_bedrock is set"));
    assert!(error(&[key, mock]).contains("missing.jsonl"));
    assert_eq!(sandbox.names(""), ["scenario.toml"]);
}

#[test]
fn a_program_that_already_listens_gets_no_request_while_the_shell_has_a_key() {
    let (sandbox, service) = (Sandbox::with(""), Service::start("localhost", || "200 OK"));
    let mut command = probe(&sandbox, &["--clients", "1", "--url", &service.url, "--", "sleep", "60"]);
    command.env("GROQ_API_KEY", "an invented key of some length");
    let error = sandbox.capture(&command.output().expect("the program starts")).stderr;
    assert!(error.contains("paid provider: GROQ_API_KEY is set"), "{error}");
    assert_eq!(service.request_count(), 0);
}

/// Returns the environments of the application and of a command, and the messages of the probe.
fn environments(arguments: &[&str]) -> ([String; 2], String) {
    let sandbox = Sandbox::with("");
    sandbox.write(".env", "# Keys\nexport NOVEL_TOKEN='paid-in-a-file' # new\nSESSION_SECRET=mine\n");
    let script = "until test -e application; do sleep 0.05; done; env > command # own-bearer";
    let application = ["--", "sh", "-c", "env > draft; mv draft application; exec sleep 60"];
    let options = ["--clients", "1", "--max-requests", "1", "--command", script];
    let mut command = probe(&sandbox, &[&options, arguments, &application].concat());
    command.envs(PAID.map(|name| (name, "paid-and-invented")));
    command.envs([
        ("DB_PASSWORD", "mine"),
        ("SHOP_TOKEN", "own-bearer"),
        ("OPENAI_BASE_URL", "http://127.0.0.1:0"),
    ]);
    let output = sandbox.capture(&command.output().expect("the program starts"));
    assert_eq!(output.code, Some(0), "{}", output.stderr);
    (["application", "command"].map(|name| text_of(&sandbox.path(name))), output.stderr)
}

const PAID: [&str; 7] = [
    "OPENAI_API_KEY",
    "ANTHROPIC_AUTH_TOKEN",
    "GOOGLE_APPLICATION_CREDENTIALS",
    "AWS_PROFILE",
    "AWS_SHARED_CREDENTIALS_FILE",
    "mistral_api_key",
    "ACME_SECRET",
];

#[test]
fn the_application_and_the_commands_get_placeholders_but_keep_their_own_secrets() {
    let (environments, messages) = environments(&[]);
    for environment in environments {
        assert!(!environment.contains("paid-") && !environment.contains("SESSION_SECRET"), "{environment}");
        for name in ["OPENAI_API_KEY", "mistral_api_key", "ACME_SECRET", "NOVEL_TOKEN", "TAVILY_API_KEY"] {
            assert!(environment.contains(&format!("{name}=ceiling-probe-placeholder")), "{environment}");
        }
        for kept in ["DB_PASSWORD=mine", "SHOP_TOKEN=own-bearer", "OPENAI_BASE_URL=http://127.0.0.1:0"] {
            assert!(environment.contains(kept), "{environment}");
        }
    }
    assert!(PAID.iter().chain(&["NOVEL_TOKEN"]).all(|name| messages.contains(name)), "{messages}");
    assert!(!messages.contains("paid-") && !messages.contains("TAVILY"), "{messages}");
}

#[test]
fn allow_paid_leaves_the_environment_as_it_is() {
    let (environments, messages) = environments(&["--allow-paid"]);
    for environment in environments {
        assert_eq!(environment.matches("=paid-and-invented").count(), PAID.len(), "{environment}");
        assert!(!environment.contains("placeholder"), "{environment}");
    }
    assert!(!messages.contains("withholds"), "{messages}");
}

#[test]
fn ctrl_c_ends_the_application_with_its_children_and_leaves_a_valid_file() {
    let (sandbox, service) = (Sandbox::with(""), Service::start("localhost", || work(50)));
    let interrupt = |process: u32| {
        (0..3000)
            .take_while(|_| service.request_count() < 5)
            .for_each(|_| thread::sleep(Duration::from_millis(10)));
        kill("-INT", &process.to_string());
    };
    // The output ends only when the child, which shares it, has ended.
    let application = "(sleep 20; echo survived) & sleep 20";
    let (code, output) =
        service.probe(&sandbox, &["--clients", "8", "--", "sh", "-c", application], interrupt);
    assert!(code == Some(130) && !output.contains("survived"), "{output}");
    assert!(!resources(&sandbox).is_empty());
}

#[test]
fn a_command_gets_its_number_and_its_parent() {
    let sandbox = Sandbox::with("");
    let script = "echo ${i} $TRACEPARENT $OTEL_TRACES_SAMPLER >> log";
    let output = probe(&sandbox, &["--clients", "1", "--max-requests", "3", "--command", script]).output();
    assert_eq!(output.expect("the program starts").status.code(), Some(0));
    let log = text_of(&sandbox.path("log"));
    let last: Vec<&str> = log.lines().last().expect("a line").split([' ', '-']).collect();
    assert_eq!([last[0], last[5]], ["3", "always_on"]);
    // The file has the hash of the IDs of the trace and the span.
    let trace = u128::from_str_radix(last[2], 16).expect("a trace ID").to_be_bytes();
    let span = u64::from_str_radix(last[3], 16).expect("a span ID").to_be_bytes();
    let hash = blake3::keyed_hash(&[0; 32], &[&trace[..], &span].concat()).to_hex();
    assert!(text_of(&sandbox.path("probe.jsonl.gz")).contains(&hash[..16]));
}

#[test]
fn an_application_that_only_accepts_the_work_is_not_probed() {
    let (sandbox, service) = (Sandbox::with(""), Service::start("localhost", || "202 Accepted"));
    let (code, output) = service.probe(&sandbox, &["--clients", "4"], drop);
    assert!(code == Some(65) && output.contains("status 202"), "{output}");
}
