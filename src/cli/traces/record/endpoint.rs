//! Finds the URL to which an application would export its traces without the recorder.
//!
//! See <https://opentelemetry.io/docs/specs/otel/protocol/exporter/>. A URL may contain a key, so no message has it in full.

use std::net::{SocketAddr, ToSocketAddrs};

use ureq::http::Uri;

use super::collector::GRPC_PORT;
use super::launch::{LateSetting, Launch};
use crate::cli::terminal::exit::Failure;

const GENERAL: &str = "OTEL_EXPORTER_OTLP_ENDPOINT";
const OF_TRACES: &str = "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT";
pub(super) const USE_HTTP: &str = "set OTEL_EXPORTER_OTLP_TRACES_ENDPOINT to the backend's URL for OTLP/HTTP, and \
    OTEL_EXPORTER_OTLP_TRACES_PROTOCOL to http/protobuf";

/// The refusal to start a recording that would cut the application off from its backend.
pub(super) fn cannot_forward(cause: &str, remedy: &str) -> Failure {
    Failure::usage(format!("cannot forward the traces to their backend: {cause}")).help(format!(
        "{remedy}; or pass `--no-forward`, so that the backend gets no traces while you record"
    ))
}

/// The URL for OTLP/HTTP. `None` if the traces have no backend, or if that is `receiver`.
pub(super) fn find(launch: &Launch, receiver: SocketAddr) -> Result<Option<Uri>, Failure> {
    let exporters = launch.exporters();
    if !exporters.is_empty() && !exporters.iter().any(|name| name.starts_with("otlp")) {
        return Ok(None);
    }
    check_late_settings(launch, receiver)?;
    let Some((name, text)) = launch.option("ENDPOINT") else {
        let Some(sign) = sign_of_default(launch, receiver) else { return Ok(None) };
        return Err(cannot_forward(&format!("{sign}, but no variable has the endpoint"), USE_HTTP));
    };
    let url = if name == GENERAL { with_path_of_traces(text) } else { text.to_owned() };
    let is_http = |url: &Uri| matches!(url.scheme_str(), Some("http" | "https")) && !host(url).is_empty();
    let Some(url) = url.parse().ok().filter(is_http) else {
        return Err(cannot_forward(&format!("{name} is not an http:// or https:// URL"), USE_HTTP));
    };
    if is_at(&url, receiver) {
        return Ok(None);
    }
    other_protocol(launch, &url).map_or(Ok(Some(url)), |cause| Err(cannot_forward(&cause, USE_HTTP)))
}

/// Fails if the application gets an endpoint that is not in its environment at the start.
fn check_late_settings(launch: &Launch, receiver: SocketAddr) -> Result<(), Failure> {
    let overriding = if launch.value(OF_TRACES).is_some() { &[OF_TRACES][..] } else { &[OF_TRACES, GENERAL] };
    for name in overriding {
        let is_ours = |value: &str| value.parse().is_ok_and(|url: Uri| is_at(&url, receiver));
        // The recorder's endpoint for traces takes precedence over a general one, to which it forwards them.
        let is_forwarded = |setting: &LateSetting| *name == GENERAL && launch.repeats(name, setting);
        let settings = launch.late_settings(name);
        if let Some(setting) = settings.iter().find(|one| !is_ours(&one.value) && !is_forwarded(one)) {
            let remedy = "set it in the environment of `ceiling record` instead";
            return Err(cannot_forward(&format!("{} sets {name}", setting.source), remedy));
        }
    }
    Ok(())
}

/// A clause which says why the traces seem to go to the exporter's default address.
fn sign_of_default(launch: &Launch, receiver: SocketAddr) -> Option<String> {
    let is = |name: &str, values: &[&str]| launch.choice(name).is_some_and(|value| values.contains(&&*value));
    // In these modes, LangSmith exports to its own service unless an OTLP endpoint replaces that.
    let of_langsmith = ["LANGSMITH", "LANGCHAIN"].into_iter().flat_map(|prefix| {
        [
            (format!("{prefix}_OTEL_ENABLED"), &["true", "1"]),
            (format!("{prefix}_TRACING_MODE"), &["otel", "hybrid"]),
        ]
    });
    let mut of_langsmith = of_langsmith.filter(|(name, values)| is(name, *values)).map(|(name, _)| name);
    let option =
        ["HEADERS", "CERTIFICATE", "CLIENT_KEY"].into_iter().find_map(|option| launch.option(option));
    let variable = of_langsmith.next().or(option.map(|(name, _)| name)).map(|name| format!("{name} is set"));
    let collector = launch.collector_port(receiver);
    variable.or(collector.map(|port| format!("a program listens at the default address localhost:{port}")))
}

fn with_path_of_traces(base: &str) -> String {
    let (path, query) = base.split_at(base.find('?').unwrap_or(base.len()));
    // LangSmith takes such a URL as it is, and no backend has the path twice.
    let path = path.trim_end_matches('/').trim_end_matches("/v1/traces");
    format!("{path}/v1/traces{query}")
}

fn is_at(url: &Uri, receiver: SocketAddr) -> bool {
    let is_same = |address: SocketAddr| address.ip() == receiver.ip() || address.ip().is_unspecified();
    port(url) == receiver.port()
        && (host(url), port(url)).to_socket_addrs().is_ok_and(|mut addresses| addresses.any(is_same))
}

/// Why the application seems to use another protocol than OTLP/HTTP.
fn other_protocol(launch: &Launch, url: &Uri) -> Option<String> {
    let has_exporter = |name: &str| launch.exporters().iter().any(|exporter| exporter == name);
    if has_exporter("otlp_proto_grpc") {
        return Some("OTEL_TRACES_EXPORTER selects gRPC".to_owned());
    }
    match launch.option("PROTOCOL").map(|(name, protocol)| (name, protocol.to_lowercase())) {
        _ if has_exporter("otlp_proto_http") => None,
        Some((_, protocol)) if protocol == "http/protobuf" || protocol == "http/json" => None,
        Some((name, protocol)) if protocol == "grpc" => Some(format!("{name} selects gRPC")),
        Some((name, _)) => Some(format!("{name} is neither http/protobuf nor http/json")),
        None if port(url) == GRPC_PORT => Some(format!("port {GRPC_PORT} is that of gRPC")),
        None if launch.runs("opentelemetry-instrument") && !launch.runs("otlp_proto_http") => {
            Some("opentelemetry-instrument uses gRPC unless a variable selects the protocol".to_owned())
        }
        None => None,
    }
}

/// The host, without the brackets of an IPv6 address.
pub(super) fn host(url: &Uri) -> &str {
    url.host().unwrap_or_default().trim_matches(['[', ']'])
}

pub(super) fn port(url: &Uri) -> u16 {
    url.port_u16().unwrap_or(if url.scheme_str() == Some("https") { 443 } else { 80 })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The URL or the cause of the refusal. `*` in `variables` stands for the prefix of the exporter's variables.
    fn found(variables: &str, command: &str) -> String {
        let launch = Launch::of(&variables.replace('*', "OTEL_EXPORTER_OTLP_"), command);
        match find(&launch, SocketAddr::from(([127, 0, 0, 1], 9))) {
            Ok(url) => url.map(|url| url.to_string()).unwrap_or_default(),
            Err(failure) => {
                failure.message().split_once(": ").expect("a cause").1.replace("OTEL_EXPORTER_OTLP_", "*")
            }
        }
    }

    #[test]
    fn only_the_general_endpoint_gets_the_path_of_traces() {
        for (variables, expected) in [
            ("*ENDPOINT=http://a.test", "http://a.test/v1/traces"),
            ("*ENDPOINT=https://a.test/otlp/ *TRACES_ENDPOINT=", "https://a.test/otlp/v1/traces"),
            ("*ENDPOINT=http://a.test *TRACES_ENDPOINT=http://b.test", "http://b.test/"),
            ("*TRACES_ENDPOINT=http://b.test/in?key=1", "http://b.test/in?key=1"),
            (
                "*ENDPOINT=http://a.test:4317 *PROTOCOL=grpc *TRACES_PROTOCOL=HTTP/JSON",
                "http://a.test:4317/v1/traces",
            ),
            (
                "*ENDPOINT=http://a.test A=-Dotel.exporter.otlp.endpoint=http://a.test",
                "http://a.test/v1/traces",
            ),
            ("*ENDPOINT=http://a.test OTEL_TRACES_EXPORTER=console,otlp", "http://a.test/v1/traces"),
        ] {
            assert_eq!(found(variables, "app"), expected);
        }
    }

    #[test]
    fn traces_have_no_backend_without_an_otlp_exporter_or_at_the_receiver() {
        for variables in [
            "*ENDPOINT= *LOGS_ENDPOINT=http://a.test",
            "*ENDPOINT=http://a.test OTEL_TRACES_EXPORTER=none",
            "*ENDPOINT=http://a.test:4317 OTEL_TRACES_EXPORTER=zipkin",
            "*ENDPOINT=http://localhost:9",
            "OTEL_TRACES_EXPORTER=otlp *PROTOCOL=grpc",
        ] {
            assert_eq!(found(variables, "app"), "", "{variables}");
        }
    }

    #[test]
    fn a_collector_at_the_default_address_is_a_backend_unless_it_is_the_receiver() {
        let launch = Launch::of("", "app").with_collector_ports(vec![4318]);
        let found = |port: u16| find(&launch, SocketAddr::from(([127, 0, 0, 1], port)));
        assert!(found(9).is_err_and(|failure| failure.message().contains("localhost:4318")));
        assert!(matches!(found(4318), Ok(None)));
    }

    #[test]
    fn grpc_and_an_endpoint_outside_the_environment_cannot_be_forwarded() {
        for (variables, command, expected) in [
            ("*ENDPOINT=http://a.test *PROTOCOL=GRPC", "app", "*PROTOCOL selects gRPC"),
            ("*ENDPOINT=http://a.test:4317", "app", "port 4317 is that of gRPC"),
            ("*ENDPOINT=a.test:443", "app", "*ENDPOINT is not an http"),
            (
                "*ENDPOINT=https://a.test",
                "opentelemetry-instrument app",
                "opentelemetry-instrument uses gRPC",
            ),
            ("JAVA_OPTS=-Dotel.exporter.otlp.endpoint=http://a.test", "app", "JAVA_OPTS sets *ENDPOINT"),
            ("*HEADERS=key=1", "app", "*HEADERS is set, but no variable"),
            ("LANGSMITH_OTEL_ENABLED=true", "app", "LANGSMITH_OTEL_ENABLED is set, but no variable"),
            ("", "sh -c OTEL_EXPORTER_OTLP_ENDPOINT=http://a.test app", "the command sets *ENDPOINT"),
            ("", "sh -c OTEL_EXPORTER_OTLP_ENDPOINT=http://192.0.2.1:9 app", "the command sets *ENDPOINT"),
        ] {
            let cause = found(variables, command);
            assert!(cause.starts_with(expected), "{cause}");
        }
    }
}
