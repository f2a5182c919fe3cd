//! Sets the variables that make an application export its spans to the receiver.

use std::net::SocketAddr;
use std::process::Command;

use super::launch::{Launch, OTLP};

/// Settings of the SDK that apply unless the user has set them.
const DEFAULTS: [(&str, &str); 3] = [
    // With the SDK's 5 s, the counts lag, and an application that is killed loses more spans.
    ("OTEL_BSP_SCHEDULE_DELAY", "1000"),
    // The SDK drops the spans that do not fit in its queue of 2,048.
    ("OTEL_BSP_MAX_QUEUE_SIZE", "16384"),
    // Some instrumentations write attributes for each message, which displace the token counts at the SDK's 128.
    ("OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT", "4096"),
];
/// The exporters of traces that `otlp` replaces. All others remain.
const REPLACED_EXPORTERS: [&str; 4] = ["none", "otlp", "otlp_proto_grpc", "otlp_proto_http"];
/// The compressions that every receiver of OTLP must support.
const COMPRESSIONS: [&str; 2] = ["none", "gzip"];
const PROTOBUF: &str = "http/protobuf";

/// The command of `launch`, which sends its traces to `receiver`. Its logs and metrics go where the environment says.
pub(super) fn of_traces(launch: &Launch, receiver: SocketAddr) -> Command {
    let mut command = launch.command();
    // The receiver has no TLS.
    for option in ["CERTIFICATE", "CLIENT_CERTIFICATE", "CLIENT_KEY"] {
        command.env_remove(format!("{OTLP}TRACES_{option}"));
    }
    command.envs(trace_variables(launch, receiver)).envs(proxy_variables(launch, receiver));
    let is_exported = |name: &&str| launch.choice(name).is_some_and(|exporters| exporters.contains("otlp"));
    let has_backend = backend_variables(launch).any(|name| launch.value(name).is_some())
        || ["OTEL_LOGS_EXPORTER", "OTEL_METRICS_EXPORTER"].iter().any(is_exported)
        || launch.collector_port(receiver).is_some()
        || !launch.late_settings("OTEL_EXPORTER_OTLP_ENDPOINT").is_empty();
    if !has_backend {
        // Some exporters read only these, and those of logs and metrics would report that nothing listens.
        command.envs(general_variables(receiver));
    }
    command
}

/// The command of `launch`, which sends all its signals to `receiver`, and none to the user's OTLP backend.
pub(super) fn of_all_signals(launch: &Launch, receiver: SocketAddr) -> Command {
    let mut command = launch.command();
    for name in backend_variables(launch) {
        command.env_remove(name);
    }
    command.envs(trace_variables(launch, receiver)).envs(proxy_variables(launch, receiver));
    command.envs(general_variables(receiver)).env("OTEL_TRACES_EXPORTER", "otlp");
    command
}

/// The names of the endpoints, protocols, headers and certificates in the environment.
fn backend_variables(launch: &Launch) -> impl Iterator<Item = &String> {
    let names = launch.environment.keys().filter(|name| name.starts_with(OTLP));
    names.filter(|name| !name.ends_with("_COMPRESSION") && !name.ends_with("_TIMEOUT"))
}

fn general_variables(receiver: SocketAddr) -> [(&'static str, String); 2] {
    [
        ("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{receiver}")),
        ("OTEL_EXPORTER_OTLP_PROTOCOL", PROTOBUF.to_owned()),
    ]
}

fn trace_variables(launch: &Launch, receiver: SocketAddr) -> Vec<(&'static str, String)> {
    let option = |name: &str| launch.option(name).map(|(_, value)| value.to_lowercase());
    // Exports are forwarded as they are, so they must have the encoding that the backend expects.
    let protocol = option("PROTOCOL").filter(|protocol| protocol == "http/json");
    let mut exporters = launch.exporters();
    exporters.retain(|name| !REPLACED_EXPORTERS.contains(&name.as_str()));
    exporters.push("otlp".to_owned());
    let mut variables = vec![
        ("OTEL_TRACES_EXPORTER", exporters.join(",")),
        ("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", format!("http://{receiver}/v1/traces")),
        ("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", protocol.unwrap_or_else(|| PROTOBUF.to_owned())),
    ];
    if option("COMPRESSION").is_some_and(|compression| !COMPRESSIONS.contains(&compression.as_str())) {
        variables.push(("OTEL_EXPORTER_OTLP_TRACES_COMPRESSION", "gzip".to_owned()));
    }
    let unset = DEFAULTS.into_iter().filter(|(name, _)| launch.value(name).is_none());
    variables.extend(unset.map(|(name, value)| (name, value.to_owned())));
    variables
}

/// Exempts the receiver from a proxy, which would see the prompts and could not reach it.
fn proxy_variables(launch: &Launch, receiver: SocketAddr) -> Vec<(&'static str, String)> {
    let is_proxy =
        |name: &String| matches!(&*name.to_lowercase(), "http_proxy" | "https_proxy" | "all_proxy");
    if !launch.environment.keys().any(is_proxy) {
        return Vec::new();
    }
    let exempt = |(name, other)| match launch.value(name).or(launch.value(other)) {
        Some("*") => (name, "*".to_owned()),
        Some(hosts) => (name, format!("{hosts},{}", receiver.ip())),
        None => (name, receiver.ip().to_string()),
    };
    [("no_proxy", "NO_PROXY"), ("NO_PROXY", "no_proxy")].map(exempt).to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The value that the recorder gives to `name`, if the user has set `variables`.
    fn changed(variables: &str, name: &str) -> Option<String> {
        let command = of_traces(&Launch::of(variables, "app"), SocketAddr::from(([127, 0, 0, 1], 1)));
        let (_, value) = command.get_envs().find(|(key, _)| *key == name)?;
        Some(value.unwrap_or_default().to_string_lossy().into_owned())
    }

    #[test]
    fn the_receiver_is_exempt_from_a_proxy() {
        for name in ["no_proxy", "NO_PROXY"] {
            assert_eq!(changed("", name), None);
            assert_eq!(changed("HTTP_PROXY=p", name).as_deref(), Some("127.0.0.1"));
            assert_eq!(changed("all_proxy=p NO_PROXY=db", name).as_deref(), Some("db,127.0.0.1"));
            assert_eq!(changed("http_proxy=p no_proxy=*", name).as_deref(), Some("*"));
        }
    }

    #[test]
    fn other_exporters_of_traces_remain() {
        for (list, expected) in
            [("", "otlp"), ("None", "otlp"), ("otlp,console", "console,otlp"), ("zipkin", "zipkin,otlp")]
        {
            let exporters = changed(&format!("OTEL_TRACES_EXPORTER={list}"), "OTEL_TRACES_EXPORTER");
            assert_eq!(exporters.as_deref(), Some(expected));
        }
    }

    #[test]
    fn the_general_endpoint_is_set_only_if_no_signal_has_a_backend() {
        let endpoint = |variables: &str| changed(variables, "OTEL_EXPORTER_OTLP_ENDPOINT");
        assert_eq!(endpoint("OTEL_EXPORTER_OTLP_ENDPOINT=").as_deref(), Some("http://127.0.0.1:1"));
        for variables in [
            "OTEL_EXPORTER_OTLP_ENDPOINT=a",
            "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=a",
            "OTEL_LOGS_EXPORTER=otlp",
        ] {
            assert_eq!(endpoint(variables), None, "{variables}");
        }
        let launch = Launch::of("", "app").with_collector_ports(vec![4317]);
        let command = of_traces(&launch, SocketAddr::from(([127, 0, 0, 1], 1)));
        assert!(command.get_envs().all(|(name, _)| name != "OTEL_EXPORTER_OTLP_ENDPOINT"));
    }
}
