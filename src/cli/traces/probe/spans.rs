//! The spans of a probe: its own for each request, and what it does with those of the application.

use std::ffi::OsStr;
use std::net::SocketAddr;
use std::os::unix::process::CommandExt;
use std::process::{Command, Stdio};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::time::UNIX_EPOCH;

use ceiling_import::{PROBE_SERVICE, PROBE_SPAN};
use opentelemetry_proto::tonic::common::v1::any_value::Value as Typed;
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::span::SpanKind;
use opentelemetry_proto::tonic::trace::v1::status::StatusCode;
use opentelemetry_proto::tonic::trace::v1::{ResourceSpans, ScopeSpans, Span, SpanFlags, Status};

use super::provider::paid_host;
use super::request::Reply;
use crate::cli::machine::clock::wall_ns;
use crate::cli::traces::record::{Application, Observer, attribute};

/// The attribute of each resource that marks a probe, and has its number of clients so far.
const CLIENTS_ATTRIBUTE: &str = "ceiling.probe.clients";

/// The settings of the SDK. Spans must arrive before the load rises, and none may be dropped.
const SETTINGS: [(&str, &str); 3] = [
    ("OTEL_BSP_SCHEDULE_DELAY", "200"),
    ("OTEL_BSP_MAX_QUEUE_SIZE", "65536"),
    ("OTEL_TRACES_SAMPLER", "always_on"),
];

/// Sees the application's spans before they are written.
pub(super) struct Watcher {
    stops_if_paid: bool,
    paid_host: OnceLock<String>,
    /// The time of the last export, or 0 before the first.
    last_export_ns: AtomicU64,
    /// The Unix time at which the load began. Earlier spans are of the warm-up, and are not written.
    load_start_ns: OnceLock<u64>,
    client_count: AtomicUsize,
}

impl Watcher {
    pub(super) fn new(stops_if_paid: bool) -> Watcher {
        Watcher {
            stops_if_paid,
            paid_host: OnceLock::new(),
            last_export_ns: 0.into(),
            load_start_ns: OnceLock::new(),
            client_count: 0.into(),
        }
    }

    pub(super) fn paid_host(&self) -> Option<&str> {
        self.paid_host.get().map(String::as_str)
    }

    pub(super) fn last_export_ns(&self) -> Option<u64> {
        Some(self.last_export_ns.load(Ordering::SeqCst)).filter(|at_ns| *at_ns > 0)
    }

    /// The first call begins the load.
    pub(super) fn set_client_count(&self, count: usize) {
        self.client_count.store(count, Ordering::SeqCst);
        self.load_start_ns.get_or_init(|| unix_ns(wall_ns()));
    }
}

impl Observer for Watcher {
    fn on_received(&self, resources: &mut [ResourceSpans]) {
        self.last_export_ns.store(wall_ns().max(1), Ordering::SeqCst);
        let start_ns = self.load_start_ns.get().copied().unwrap_or(u64::MAX);
        for scope in resources.iter_mut().flat_map(|resource| &mut resource.scope_spans) {
            if let Some(host) = scope.spans.iter().filter(|_| self.stops_if_paid).find_map(paid_host) {
                let _ = self.paid_host.set(host);
            }
            scope.spans.retain(|span| span.end_time_unix_nano >= start_ns);
        }
    }

    fn on_redacted(&self, resources: &mut [ResourceSpans]) {
        let count = self.client_count.load(Ordering::SeqCst) as i64;
        for resource in resources {
            let attributes = &mut resource.resource.get_or_insert_default().attributes;
            attributes.retain(|pair| pair.key != CLIENTS_ATTRIBUTE);
            attributes.push(attribute(CLIENTS_ATTRIBUTE.to_owned(), Typed::IntValue(count)));
        }
    }
}

/// A command that exports all its spans to `receiver`, and nothing to the user's backend, which a synthetic load would flood.
/// It gets a process group, so that its children can be stopped.
pub(super) fn traced_command(program: &OsStr, receiver: SocketAddr) -> Command {
    let mut command = Application::command(program, receiver);
    command.envs(SETTINGS).stdin(Stdio::null()).process_group(0);
    command
}

/// The W3C `traceparent` of the request `number`, with the flag "sampled".
pub(super) fn traceparent(number: u64) -> String {
    let hex = |bytes: Vec<u8>| bytes.iter().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().concat();
    let (trace_id, span_id) = ids(number);
    format!("00-{}-{}-01", hex(trace_id), hex(span_id))
}

/// The trace ID and the span ID, which differ between probes.
fn ids(number: u64) -> (Vec<u8>, Vec<u8>) {
    let seed = [unix_ns(0), u64::from(std::process::id()), number].map(u64::to_le_bytes);
    let hash = blake3::hash(seed.as_flattened());
    (hash.as_bytes()[..16].to_vec(), hash.as_bytes()[16..24].to_vec())
}

/// The probe's own span of a request. It includes the waits before the application's first span.
pub(super) fn request_span(number: u64, start_ns: u64, end_ns: u64, answer: &Reply) -> Span {
    let (trace_id, span_id) = ids(number);
    let status = answer.status.map(|status| ("http.response.status_code", Typed::IntValue(status.into())));
    let error = answer.error.clone().map(|error| ("error.type", Typed::StringValue(error)));
    Span {
        trace_id,
        span_id,
        flags: 1 | SpanFlags::ContextHasIsRemoteMask as u32,
        name: PROBE_SPAN.to_owned(),
        kind: SpanKind::Client as i32,
        start_time_unix_nano: unix_ns(start_ns),
        end_time_unix_nano: unix_ns(end_ns),
        status: error.is_some().then(|| Status { code: StatusCode::Error as i32, ..Status::default() }),
        attributes: status
            .into_iter()
            .chain(error)
            .map(|(key, value)| attribute(key.into(), value))
            .collect(),
        ..Span::default()
    }
}

pub(super) fn own_resource(spans: Vec<Span>) -> ResourceSpans {
    let attributes = vec![attribute("service.name".to_owned(), Typed::StringValue(PROBE_SERVICE.to_owned()))];
    ResourceSpans {
        resource: Some(Resource { attributes, ..Resource::default() }),
        scope_spans: vec![ScopeSpans { spans, ..ScopeSpans::default() }],
        ..ResourceSpans::default()
    }
}

/// Converts a time of [`wall_ns`] to nanoseconds since 1970.
#[expect(clippy::disallowed_methods, reason = "the spans of a probe have real times")]
fn unix_ns(at_ns: u64) -> u64 {
    static OFFSET_NS: OnceLock<u64> = OnceLock::new();
    let offset_ns = || {
        let now_ns = UNIX_EPOCH.elapsed().map_or(0, |elapsed| elapsed.as_nanos() as u64);
        now_ns.saturating_sub(wall_ns())
    };
    OFFSET_NS.get_or_init(offset_ns) + at_ns
}
