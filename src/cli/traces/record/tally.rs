//! Counts what has arrived, and decides whether it is enough for a forecast.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_import::{LATENCY_COUNT_MIN, REQUEST_COUNT_MIN};
use ceiling_numbers::counted;
use opentelemetry_proto::tonic::trace::v1::{Span, SpanFlags};

use super::batch::Batch;
use super::otlp::spans;

/// Warnings beyond this many different ones are not printed.
const WARNING_COUNT_MAX: usize = 10;
const DEFERRED_COUNT_MAX: usize = 10_000;

/// The counts of a recording. They need memory for each request, but not for each span.
#[derive(Clone, Debug, Default)]
pub(in crate::cli) struct Tally {
    pub(in crate::cli) span_count: u64,
    pub(in crate::cli) call_count: u64,
    /// The exports that were rejected for good, in whole or in part.
    pub(super) rejected_count: u64,
    /// The signals other than traces that have arrived.
    pub(super) other_signals: BTreeSet<&'static str>,
    /// Each warning once, in the order of their first occurrence.
    pub(in crate::cli) warnings: Vec<String>,
    /// The latency of each trace whose outermost span has ended.
    latencies_ns: BTreeMap<u128, u64>,
    traces_with_calls: BTreeSet<u128>,
    /// The totals of all these traces, and of those with a model call.
    all: Requests,
    with_calls: Requests,
    /// The first start and the last end of a request.
    period_ns: Option<(u64, u64)>,
    /// The span count of each export that could not be written, by the ID of its first span. A retry removes it.
    unwritten: BTreeMap<Vec<u8>, u64>,
    write_error: String,
    /// The declared lengths of the exports for which there was no memory. A retry has the same length, and removes it.
    pub(super) deferred: BTreeSet<Option<u64>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Requests {
    count: usize,
    latency_sum_ns: u128,
}

impl Requests {
    fn add(&mut self, is_new: bool, increase_ns: u64) {
        self.count += usize::from(is_new);
        self.latency_sum_ns += u128::from(increase_ns);
    }
}

impl Tally {
    pub(super) fn add(&mut self, batch: &Batch<'_>) {
        self.unwritten.remove(&first_id(batch));
        self.call_count += batch.calls.len() as u64;
        for trace in &batch.calls {
            if self.traces_with_calls.insert(*trace)
                && let Some(latency_ns) = self.latencies_ns.get(trace)
            {
                self.with_calls.add(true, *latency_ns);
            }
        }
        for span in spans(batch.resources) {
            self.span_count += 1;
            let has_remote_parent = span.flags & SpanFlags::ContextIsRemoteMask as u32 != 0;
            if has_remote_parent || span.parent_span_id.iter().all(|byte| *byte == 0) {
                self.add_request(span);
            }
        }
    }

    /// Adds the outermost span of a process. The longest one in a trace is the request.
    fn add_request(&mut self, span: &Span) {
        let (start_ns, end_ns) = (span.start_time_unix_nano, span.end_time_unix_nano);
        let trace = span.trace_id.iter().fold(0, |id, byte| (id << 8) | u128::from(*byte));
        let is_new = !self.latencies_ns.contains_key(&trace);
        let latency_ns = self.latencies_ns.entry(trace).or_default();
        let increase_ns = end_ns.saturating_sub(start_ns).saturating_sub(*latency_ns);
        *latency_ns += increase_ns;
        self.all.add(is_new, increase_ns);
        if self.traces_with_calls.contains(&trace) {
            self.with_calls.add(is_new, increase_ns);
        }
        let (first_ns, last_ns) = self.period_ns.unwrap_or((start_ns, end_ns));
        self.period_ns = Some((first_ns.min(start_ns), last_ns.max(end_ns)));
    }

    pub(super) fn add_unwritten(&mut self, batch: &Batch<'_>, cause: String, is_retried: bool) {
        self.unwritten.insert(first_id(batch), spans(batch.resources).count() as u64);
        let effect = if is_retried {
            "the application is asked to send them again"
        } else {
            "they are only forwarded"
        };
        self.warn(format!("cannot write spans: {cause}; {effect}"));
        self.write_error = cause;
    }

    pub(super) fn defer(&mut self, length: Option<u64>) {
        if self.deferred.len() < DEFERRED_COUNT_MAX {
            self.deferred.insert(length);
        }
        self.warn(
            "too many exports arrive at once; their spans are lost unless the application retries".to_owned(),
        );
    }

    pub(super) fn reject(&mut self, cause: &str) {
        self.rejected_count += 1;
        self.warn(format!("rejected an export: {cause}"));
    }

    pub(super) fn warn(&mut self, warning: String) {
        if self.warnings.len() < WARNING_COUNT_MAX && !self.warnings.contains(&warning) {
            self.warnings.push(warning);
        }
    }

    /// The number of spans that could not be written and were not sent again, with the last error.
    pub(super) fn unwritten(&self) -> Option<(u64, &str)> {
        (!self.unwritten.is_empty()).then(|| (self.unwritten.values().sum(), self.write_error.as_str()))
    }

    /// If any trace has a model call, the others are no requests, but health checks or the creation of agents.
    fn requests(&self) -> Requests {
        if self.call_count > 0 { self.with_calls } else { self.all }
    }

    pub(super) fn counts(&self) -> String {
        let spans = counted(self.span_count, "span");
        let requests = counted(self.requests().count, "request");
        format!("{spans}, {requests}, {}", counted(self.call_count, "model call"))
    }

    /// What a forecast still needs, by the rule of the import's warning. `None` if there is enough.
    pub(super) fn shortage(&self) -> Option<String> {
        let Requests { count: request_count, latency_sum_ns } = self.requests();
        if request_count < REQUEST_COUNT_MIN {
            return Some(format!("it needs {REQUEST_COUNT_MIN} requests"));
        }
        let needed_ns = LATENCY_COUNT_MIN * latency_sum_ns as f64 / request_count as f64;
        let recorded_ns = self.period_ns.map_or(0, |(first_ns, last_ns)| last_ns.saturating_sub(first_ns));
        ((recorded_ns as f64) < needed_ns)
            .then(|| format!("it needs {} s ({LATENCY_COUNT_MIN} mean latencies)", (needed_ns / 1e9).ceil()))
    }
}

fn first_id(batch: &Batch<'_>) -> Vec<u8> {
    spans(batch.resources).next().map(|span| span.span_id.clone()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Requests of 2 s, which start `gap_ms` apart. Each passes through two processes.
    fn tally(count: u64, gap_ms: u64) -> Tally {
        let mut tally = Tally::default();
        for (index, latency_ms) in (0..count).flat_map(|index| [(index, 500), (index, 2000)]) {
            tally.add_request(&Span {
                trace_id: u128::from(index).to_be_bytes().to_vec(),
                start_time_unix_nano: index * gap_ms * 1_000_000,
                end_time_unix_nano: (index * gap_ms + latency_ms) * 1_000_000,
                ..Span::default()
            });
        }
        tally
    }

    #[test]
    fn a_forecast_needs_100_requests_and_10_mean_latencies() {
        assert_eq!(tally(99, 1000).shortage().as_deref(), Some("it needs 100 requests"));
        assert_eq!(tally(100, 100).shortage().as_deref(), Some("it needs 20 s (10 mean latencies)"));
        assert_eq!(tally(100, 200).shortage(), None);
    }
}
