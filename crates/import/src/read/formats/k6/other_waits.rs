//! Finds the time in the iterations of k6 that is neither a response time nor a pause.

use std::collections::BTreeMap;

use crate::read::record::{Record, refuse_empty};

/// The starts of the names of the metrics of other protocols, each with what they measure.
const PROTOCOLS: [(&str, &str); 4] = [
    ("ws_", "WebSocket sessions"),
    ("grpc_streams", "gRPC streams"),
    ("browser_", "a browser"),
    ("sse_", "server-sent events"),
];
/// The words of a script's own metric of a time, and those of a time that is no wait.
const TIME_WORDS: [&str; 5] = ["duration", "time", "latency", "wait", "_ms"];
const OTHER_WORDS: [&str; 8] =
    ["http_req", "grpc_req", "iteration", "group", "think", "sleep", "pause", "pacing"];
/// A shorter mean wait is negligible.
const WAIT_MS_MIN: f64 = 100.0;
/// Connecting is a wait of its own from this fraction of the response time upward.
const BLOCKED_RATIO_MIN: f64 = 0.2;
/// A script's own time is no response time from this multiple of that upward.
const OWN_FACTOR_MIN: f64 = 2.0;
/// Further metrics of a script are ignored.
const METRIC_COUNT_MAX: usize = 1_000;

const REMEDY: &str =
    "time each whole answer in the script, and pass the users and those latencies as a table";

/// The sum and the number of the values of each metric.
#[derive(Debug, Default)]
pub(super) struct OtherWaits(BTreeMap<String, (f64, f64)>);

impl OtherWaits {
    pub(super) fn add(&mut self, metric: &str, value: f64) {
        if let Some((sum, count)) = self.0.get_mut(metric) {
            (*sum, *count) = (*sum + value, *count + 1.0);
        } else if self.0.len() < METRIC_COUNT_MAX {
            self.0.insert(metric.to_owned(), (value, 1.0));
        }
    }

    /// Confirms no load if the users have such waits.
    pub(super) fn check(&self, record: &mut Record) {
        if let Some(what) = self.protocol().or_else(|| self.beside_responses()) {
            let what =
                format!("the users of a k6 test also spend time on {what}, which is not known to be a pause");
            record.leave_open(what, REMEDY);
        }
    }

    /// Refuses a test that has no requests.
    pub(super) fn refuse(&self, record: &mut Record) {
        match self.protocol() {
            Some(what) => {
                record.refuse(format!("the test times only {what}, and no request of HTTP or gRPC"), REMEDY);
            }
            None => refuse_empty(record),
        }
    }

    fn protocol(&self) -> Option<&'static str> {
        let is_used = |start: &str| self.0.keys().any(|name| name.starts_with(start));
        PROTOCOLS.iter().find(|(start, _)| is_used(start)).map(|(_, what)| *what)
    }

    fn beside_responses(&self) -> Option<&'static str> {
        let mean_ms = |name: &str| self.0.get(name).map(|(sum, count)| sum / count);
        let (http_ms, grpc_ms) = (mean_ms("http_req_duration"), mean_ms("grpc_req_duration"));
        let response_ms = http_ms.or(grpc_ms)?;
        let exceeds = |name: &str, factor: f64| mean_ms(name) >= Some(WAIT_MS_MIN.max(factor * response_ms));
        let is_own_time = |name: &&String| {
            TIME_WORDS.iter().any(|word| name.contains(word))
                && !OTHER_WORDS.iter().any(|word| name.contains(word))
        };
        match () {
            () if http_ms.is_some() && grpc_ms.is_some() => Some("gRPC calls"),
            // A server whose queue of connections is full delays a request before its duration starts.
            () if exceeds("http_req_blocked", BLOCKED_RATIO_MIN) => Some("opening connections"),
            () => self
                .0
                .keys()
                .filter(is_own_time)
                .any(|name| exceeds(name, OWN_FACTOR_MIN))
                .then_some("work that the script times itself"),
        }
    }
}
