//! Decides whether a request waits for work that outlasts its parent span, as a task does that is sent to a queue.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_numbers::counted;

use super::workflow::{parent_of, traces};
use crate::common::elected;
use crate::read::record::{Detail, LeftOut, Name, Record, Span, SpanKind, extent};

/// A span that ends later than another by more than this, and by its duration ÷ `LATE_DIVISOR`, outlasts it.
const LATE_NS: i64 = 50_000_000;
const LATE_DIVISOR: i64 = 10;
/// The fraction of the spans of a name that decides for all of them.
const MOST_RATIO: f64 = 0.75;
/// A root that lasts less than this fraction of its trace, and makes no call, only starts the work.
const TRIGGER_RATIO_MAX: f64 = 0.1;
/// The most traces that are examined, and the most spans of each.
const TRACE_COUNT_MAX: usize = 5_000;
const SPAN_COUNT_MAX: usize = 500;

/// The spans that a request waits for although they outlast their parent.
pub(super) struct Awaited {
    /// The names of the spans that usually end within an earlier ancestor, while the request makes no call of its own.
    names: BTreeSet<Name>,
    /// The names of the roots that only start their work, such as the poll of a consumer.
    triggers: BTreeSet<Name>,
}

/// Whether `span` ends clearly after `end_ns`.
pub(super) fn outlasts(span: &Span, end_ns: i64) -> bool {
    span.end_ns > end_ns.saturating_add(LATE_NS.max((span.end_ns - span.start_ns) / LATE_DIVISOR))
}

impl Awaited {
    /// `spans` are sorted by trace and ID.
    pub(super) fn infer(spans: &[Span], details: &[Detail], record: &mut Record) -> Awaited {
        let mut enclosed = Vec::new();
        let mut beside_calls = Vec::new();
        let mut triggers = Vec::new();
        let has_calls = spans.iter().any(|span| matches!(span.kind, SpanKind::Model | SpanKind::Tool));
        for trace in traces(spans).filter(|trace| trace.len() <= SPAN_COUNT_MAX).take(TRACE_COUNT_MAX) {
            let ancestors = |span: &Span| {
                std::iter::successors(parent_of(trace, span), |span| parent_of(trace, span)).take(trace.len())
            };
            let is_late =
                |span: &Span| parent_of(trace, span).is_some_and(|above| outlasts(span, above.end_ns));
            let is_own_call = |span: &&Span| {
                matches!(span.kind, SpanKind::Model | SpanKind::Tool)
                    && !is_late(span)
                    && !ancestors(span).any(is_late)
            };
            let has_late = trace.iter().any(is_late);
            let own_calls: Vec<&Span> = trace.iter().filter(|_| has_late).filter(is_own_call).collect();
            for span in trace.iter().filter(|span| is_late(span)) {
                enclosed.push((span.name, ancestors(span).any(|above| !outlasts(span, above.end_ns))));
                let runs_beside = |call: &&Span| {
                    (call.start_ns..call.end_ns).contains(&span.end_ns)
                        && ancestors(span).all(|above| above.id != call.id)
                };
                beside_calls.push((span.name, own_calls.iter().any(runs_beside)));
            }
            let (_, end_ns) = extent(trace);
            // The work of an overloaded queue may not have begun when the recording ends.
            let has_work = has_late || trace.iter().any(|span| is_own_call(&span));
            for root in trace.iter().filter(|span| span.parent == 0) {
                if !has_work && (has_calls || Detail::find(root, details).is_accepted) {
                    continue;
                }
                let ratio = (root.end_ns - root.start_ns) as f64 / (end_ns - root.start_ns) as f64;
                let only_starts = own_calls.is_empty() && ratio < TRIGGER_RATIO_MAX
                    || Detail::find(root, details).is_accepted;
                triggers.push((root.name, has_late && only_starts));
            }
        }
        let most = |votes: Vec<(Name, bool)>| elected(votes, |count, all| count >= MOST_RATIO * all);
        let awaited = Awaited { names: &most(enclosed) - &most(beside_calls), triggers: most(triggers) };
        if !awaited.triggers.is_empty() {
            record.warn("root spans end long before the work that they start, so a request lasts until that work ends");
        }
        awaited
    }

    /// Removes the last requests of each file, if their work had not begun when it ended. They would seem to take no time.
    pub(super) fn remove_unbegun(&self, spans: &mut Vec<Span>, record: &mut Record) {
        let mut begun_ns = BTreeMap::new();
        let mut idle = Vec::new();
        for trace in traces(spans).filter(|_| !self.triggers.is_empty()) {
            let Some(root) = trace.iter().find(|span| span.parent == 0 && self.is_trigger(span)) else {
                continue;
            };
            if trace.iter().any(|span| outlasts(span, root.end_ns)) {
                let last_ns = begun_ns.entry(root.file).or_insert(root.start_ns);
                *last_ns = root.start_ns.max(*last_ns);
            } else if !root.has_failed
                && !trace.iter().any(|span| matches!(span.kind, SpanKind::Model | SpanKind::Tool))
            {
                idle.push(root);
            }
        }
        let unbegun = idle.into_iter().filter(|root| begun_ns.get(&root.file) < Some(&root.start_ns));
        let unbegun: BTreeSet<u64> = unbegun.map(|root| root.trace).collect();
        if !unbegun.is_empty() {
            record.warn(format!(
                "the work of {} had not begun when their recording ended",
                counted(unbegun.len(), "request")
            ));
            record.unbegun_count = unbegun.len();
            let count = spans.extract_if(.., |span| unbegun.contains(&span.trace)).count();
            record.skip_all(LeftOut::Aside, count);
        }
    }

    /// Whether a request waits for all its spans.
    pub(super) fn is_trigger(&self, root: &Span) -> bool {
        self.triggers.contains(&root.name)
    }

    /// Whether the parent of `span` is extended to its end. `horizon_ns` is the latest end of its ancestors.
    pub(super) fn includes(&self, span: &Span, horizon_ns: i64) -> bool {
        horizon_ns == i64::MAX || self.names.contains(&span.name) && !outlasts(span, horizon_ns)
    }
}
