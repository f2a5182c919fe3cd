//! Turns the spans of a trace into the tree of a request.
//!
//! Instrumentations describe the same work with different spans. This module drops the spans that only repeat others, and
//! extends those whose work continues behind a queue.

use std::cell::Cell;
use std::collections::BTreeSet;

use super::awaited::{Awaited, outlasts};
use super::call_spans::{Reported, end_streams, resolve_call};
use super::nodes::add_request;
use super::request::Requests;
use crate::common::elected;
use crate::read::record::{Detail, Name, Names, Record, Span, SpanKind};

/// Spans at this depth become leaves.
const DEPTH_MAX: usize = 64;
/// An unclassified span is part of a gap if fewer than one in `LONG_DIVISOR` spans of its name last this long.
const MINOR_NS: i64 = 20_000_000;
const LONG_DIVISOR: f64 = 10.0;

pub(crate) struct TreeBuilder<'a> {
    details: &'a [Detail],
    /// The names of the spans that are usually very short.
    minor: BTreeSet<Name>,
    pub(super) awaited: Awaited,
    /// The number of spans that were a second report of a model call.
    pub(super) duplicate_count: Cell<usize>,
    /// The number of those whose tokens differ from the first report.
    pub(super) differing_count: Cell<usize>,
}

pub(crate) struct Branch {
    pub(crate) span: Span,
    pub(crate) detail: Detail,
    pub(crate) children: Vec<Branch>,
    /// Whether it is or contains a model call.
    pub(crate) has_calls: bool,
    /// Whether it was extended, because the request waits for work that the span has only sent off.
    pub(crate) is_extended: bool,
}

/// The spans of a trace with their parents, sorted by parent and start.
type ByParent<'t> = [(Option<u64>, &'t Span)];

/// What the ancestors of a span were recorded with.
#[derive(Clone, Copy)]
struct Above {
    depth: usize,
    /// Their latest end.
    horizon_ns: i64,
    /// The end of the nearest that a worker has taken from a queue.
    worker_end_ns: i64,
}

impl<'a> TreeBuilder<'a> {
    /// `details` are sorted by trace and ID.
    pub(crate) fn new(spans: &[Span], details: &'a [Detail], record: &mut Record) -> Self {
        let plain = spans.iter().filter(|span| span.kind == SpanKind::Other);
        let votes = plain.map(|span| (span.name, span.end_ns - span.start_ns >= MINOR_NS));
        let minor = elected(votes, |long_count, count| LONG_DIVISOR * long_count < count);
        let awaited = Awaited::infer(spans, details, record);
        TreeBuilder { details, minor, awaited, duplicate_count: Cell::new(0), differing_count: Cell::new(0) }
    }

    /// Adds the request of a trace, which is sorted by span ID and has a span without a known parent.
    pub(crate) fn add(&self, trace: &[Span], names: &Names, requests: &mut Requests) {
        let parent_of = |span: &Span| super::workflow::parent_of(trace, span).map(|parent| parent.id);
        let mut by_parent: Vec<_> = trace.iter().map(|span| (parent_of(span), span)).collect();
        by_parent.sort_by_key(|(parent, span)| (*parent, span.start_ns, span.end_ns));
        let details = &self.details[self.details.partition_point(|detail| detail.trace < trace[0].trace)..];
        let count = details.iter().take_while(|detail| detail.trace == trace[0].trace).count();
        let above = Above { depth: 0, horizon_ns: i64::MIN, worker_end_ns: i64::MAX };
        let mut roots = self.branches(&by_parent, &details[..count], None, above, &mut Vec::new());
        let root = if roots.len() == 1 { roots.remove(0) } else { Branch::around(roots) };
        let index = requests.begin([&root.span].into_iter().chain(trace));
        add_request(&root, index, names, requests);
    }

    /// The children of `parent`, in the order of their starts. A task that a worker has sent off is added to `lifted`, because
    /// it does not keep that worker busy.
    fn branches(
        &self,
        by_parent: &ByParent<'_>,
        details: &[Detail],
        parent: Option<u64>,
        above: Above,
        lifted: &mut Vec<Branch>,
    ) -> Vec<Branch> {
        let from = by_parent.partition_point(|(id, _)| *id < parent);
        let later = &by_parent[from..];
        let mut branches = Vec::new();
        for (_, span) in later.iter().take_while(|(id, _)| *id == parent && above.depth < DEPTH_MAX) {
            let detail = Detail::find(span, details);
            let mut sent = Vec::new();
            let is_trigger = parent.is_none() && self.awaited.is_trigger(span);
            let below = Above {
                depth: above.depth + 1,
                horizon_ns: if is_trigger { i64::MAX } else { above.horizon_ns.max(span.end_ns) },
                worker_end_ns: if detail.is_queued { span.end_ns } else { above.worker_end_ns },
            };
            let sent_off = if detail.is_queued { &mut sent } else { &mut *lifted };
            let children = self.branches(by_parent, details, Some(span.id), below, sent_off);
            let branch = self.branch(**span, detail, children, below.horizon_ns);
            let is_sent_off = detail.is_queued
                && outlasts(&branch.span, above.worker_end_ns)
                && self.awaited.includes(&branch.span, above.horizon_ns);
            let sent = sent.into_iter().map(|task| Branch { is_extended: true, ..task });
            let siblings = if is_sent_off { &mut *lifted } else { &mut branches };
            siblings.push(branch);
            siblings.extend(sent);
        }
        branches.sort_by_key(|branch| branch.span.start_ns);
        branches
    }

    fn branch(
        &self,
        mut span: Span,
        mut detail: Detail,
        mut children: Vec<Branch>,
        horizon_ns: i64,
    ) -> Branch {
        children.retain(|child| !self.is_part_of_gap(child, &span));
        end_streams(&mut children);
        remove_waiting_spans(&mut children);
        let mut children = without_wrappers(children);
        if span.kind == SpanKind::Model {
            let reported = resolve_call(&mut span, &mut detail, &mut children);
            self.duplicate_count.update(|count| count + usize::from(reported != Reported::Once));
            self.differing_count.update(|count| count + usize::from(reported == Reported::Differently));
        }
        let is_awaited =
            |child: &&Branch| child.is_extended || self.awaited.includes(&child.span, horizon_ns);
        let end_ns = children.iter().filter(is_awaited).map(|child| child.span.end_ns).max();
        let end_ns = end_ns.filter(|end_ns| *end_ns > span.end_ns);
        span.end_ns = end_ns.unwrap_or(span.end_ns);
        Branch { is_extended: end_ns.is_some(), ..Branch::new(span, detail, children) }
    }

    /// Whether a span is bookkeeping of its parent's process, such as the formatting of a prompt.
    fn is_part_of_gap(&self, branch: &Branch, parent: &Span) -> bool {
        let Branch { span, detail, children, .. } = branch;
        (span.kind == SpanKind::Other && children.is_empty() && !detail.is_client && !span.has_failed)
            && span.service == parent.service
            && self.minor.contains(&span.name)
    }
}

impl Branch {
    fn new(mut span: Span, detail: Detail, mut children: Vec<Branch>) -> Branch {
        span.start_ns = children.iter().map(|child| child.span.start_ns).fold(span.start_ns, i64::min);
        let awaited = children.iter().map(|child| &child.span).filter(|child| !outlasts(child, span.end_ns));
        span.end_ns = awaited.map(|child| child.end_ns).fold(span.end_ns, i64::max);
        children.sort_by_key(|child| (child.span.start_ns, child.span.end_ns));
        let has_calls = span.kind == SpanKind::Model || children.iter().any(|child| child.has_calls);
        Branch { span, detail, children, has_calls, is_extended: false }
    }

    /// A root for the spans of a trace that has none.
    fn around(children: Vec<Branch>) -> Branch {
        let end_ns = children.iter().map(|child| child.span.end_ns).max().unwrap_or(0);
        let span = Span {
            name: Name::NONE,
            agent: Name::NONE,
            kind: SpanKind::Workflow,
            end_ns,
            has_failed: false,
            ..children[0].span
        };
        Branch::new(span, Detail::default(), without_wrappers(children))
    }
}

/// Removes the spans that only wait for the result of work that a sibling has sent off, such as a blocking read. They would
/// replay the recorded wait in the queue as a fixed delay.
fn remove_waiting_spans(siblings: &mut Vec<Branch>) {
    let mut sent: Vec<Span> = siblings.iter().filter(|one| one.is_extended).map(|one| one.span).collect();
    sent.sort_by_key(|span| span.end_ns);
    siblings.retain(|Branch { span, children, .. }| {
        let last = sent[..sent.partition_point(|one| !outlasts(one, span.end_ns))].last();
        let waits =
            |one: &Span| (one.start_ns..one.end_ns).contains(&span.start_ns) && !outlasts(span, one.end_ns);
        !(span.kind == SpanKind::Other && children.is_empty() && last.is_some_and(waits))
    });
}

/// Resolves the spans without children that only enclose their siblings. They would replay the siblings' waits as a
/// fixed delay. An agent adopts the calls inside it, and any other such span is dropped.
fn without_wrappers(siblings: Vec<Branch>) -> Vec<Branch> {
    let mut kept: Vec<Branch> = Vec::with_capacity(siblings.len());
    // The latest agent that had no children.
    let mut open: Option<usize> = None;
    for branch in siblings {
        let length_ns = |one: &Branch| one.span.end_ns - one.span.start_ns;
        let wraps = |outer: &Branch, inner: &Branch| {
            let overlap_ns =
                outer.span.end_ns.min(inner.span.end_ns) - outer.span.start_ns.max(inner.span.start_ns);
            let is_empty = outer.children.is_empty() && !outer.detail.is_client;
            let is_plain = matches!(outer.span.kind, SpanKind::Other | SpanKind::Workflow);
            let is_work = !inner.children.is_empty() || (is_plain && inner.span.kind == SpanKind::Model);
            let is_twin = outer.span.kind == SpanKind::Agent && inner.span.kind == SpanKind::Other;
            (is_empty && is_work && (is_plain || is_twin) && outer.span.service == inner.span.service)
                && 2 * overlap_ns > length_ns(outer).max(length_ns(inner))
        };
        let is_call = matches!(branch.span.kind, SpanKind::Model | SpanKind::Tool);
        if let Some(agent) = open.filter(|agent| is_call && branch.span.end_ns <= kept[*agent].span.end_ns) {
            kept[agent].has_calls |= branch.has_calls;
            kept[agent].children.push(branch);
            continue;
        }
        if kept.last().is_some_and(|last| wraps(&branch, last)) {
            continue;
        }
        if kept.last().is_some_and(|last| wraps(last, &branch)) {
            kept.pop();
            open = open.filter(|agent| *agent < kept.len());
        }
        if branch.span.kind == SpanKind::Agent && branch.children.is_empty() {
            open = Some(kept.len());
        }
        kept.push(branch);
    }
    kept
}
