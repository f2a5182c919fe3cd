//! Finds the segments of a workflow in traces of ordinary services, whose spans name no agents.
//!
//! The root service calls the others, and the gaps between its calls are its own processing time. A client span and its
//! server span form one segment, which is attributed to the server.

use std::collections::BTreeMap;

use super::enclosing::enclosing;
use super::record::{Name, Span, SpanKind};
use super::workflow::{DEPTH_MAX, Segment, own_call, parent_of, segment_of, tokens_below};

/// The spans of a workflow as a tree, with the relation between its services.
pub(super) struct Tree<'t> {
    pub(super) children: BTreeMap<u64, Vec<&'t Span>>,
    /// The spans whose parent is not in the trace.
    pub(super) roots: Vec<&'t Span>,
    /// Whether the trace has no agent, model, tool or queue spans.
    pub(super) is_plain: bool,
    /// The span that coordinates the workflow, if there is exactly one. It is the root, or the server span under a
    /// client root.
    pub(super) leader: Option<&'t Span>,
    layout: ServiceLayout,
}

/// The relation between the services of a trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ServiceLayout {
    /// All spans belong to one service.
    One,
    /// The leader's service calls the other services.
    Caller(Name),
    /// The root service only waits for another service to coordinate, or there is no leader.
    Client,
}

impl<'t> Tree<'t> {
    pub(super) fn of(trace: &'t [Span]) -> Tree<'t> {
        let mut children: BTreeMap<u64, Vec<&Span>> = BTreeMap::new();
        let mut roots: Vec<&Span> = Vec::new();
        for span in trace {
            match parent_of(trace, span) {
                Some(parent) => children.entry(parent.id).or_default().push(span),
                None => roots.push(span),
            }
        }
        children.values_mut().for_each(|below| below.sort_by_key(|span| (span.start_ns, span.id)));
        let is_plain = trace.iter().all(|span| is_other(span) && span.queued_ns.is_none());
        let below = |span: &Span| children.get(&span.id).map_or(&[][..], Vec::as_slice);
        let leader = match roots[..] {
            // An external client, such as a load generator, is not part of the system, so the server span under it is
            // the leader.
            [root] if root.kind == SpanKind::Other && root.agent != Name::NONE => match below(root) {
                [server_span] if server_span.service != root.service && !below(server_span).is_empty() => {
                    Some(*server_span)
                }
                _ => Some(root),
            },
            [root] => Some(root),
            _ => None,
        };
        let leader = leader.filter(|leader| !below(leader).is_empty());
        let layout = match leader {
            Some(leader) if trace.iter().all(|span| span.service == leader.service) => ServiceLayout::One,
            Some(leader) if is_plain || has_own_calls(trace, leader) => ServiceLayout::Caller(leader.service),
            _ => ServiceLayout::Client,
        };
        Tree { children, roots, is_plain, leader, layout }
    }

    /// Returns the children of a span, sorted by start time.
    pub(super) fn below(&self, span: &Span) -> &[&'t Span] {
        self.children.get(&span.id).map_or(&[], Vec::as_slice)
    }

    /// Returns `true` if the spans of other services are calls made by the leader, rather than the work of a
    /// coordinator.
    pub(super) fn calls_services(&self) -> bool {
        matches!(self.layout, ServiceLayout::Caller(_))
    }

    /// Returns `true` if the span belongs to the leader's service, or if the leader calls no other services.
    pub(super) fn is_own(&self, span: &Span) -> bool {
        !matches!(self.layout, ServiceLayout::Caller(caller) if caller != span.service)
    }

    /// Returns the segment for a span that represents a call. Returns `None` if the span is the leader's own work, or
    /// contains agent spans.
    pub(super) fn service_segment(&self, span: &Span) -> Option<Segment> {
        if span.queued_ns.is_some() || self.contains_agents(span, 0) {
            return None;
        }
        let tokens = tokens_below(span, self, 0);
        let below = self.below(span);
        match (self.layout, below) {
            (ServiceLayout::Client, _) => None,
            (ServiceLayout::Caller(caller), _) if span.service != caller => {
                Some(Segment { agent: span.service, tokens, ..segment_of(span, None) })
            }
            (ServiceLayout::Caller(caller), [server_span]) if server_span.service != caller => {
                Some(Segment { agent: server_span.service, tokens, ..segment_of(span, Some(server_span)) })
            }
            // A call to a service that records no spans, such as a database.
            (ServiceLayout::Caller(_), []) if self.is_plain && span.agent != Name::NONE => {
                Some(segment_of(span, None))
            }
            (ServiceLayout::Caller(_), _) => None,
            // An only child with children of its own is a wrapper around the service's work.
            (ServiceLayout::One, [_, ..]) if self.children[&span.parent].len() == 1 => None,
            (ServiceLayout::One, _) => self.is_plain.then(|| own_call(span)),
        }
    }

    fn contains_agents(&self, span: &Span, depth: u32) -> bool {
        let is_named = !is_other(span) && span.agent != Name::NONE;
        span.kind == SpanKind::Agent
            || is_named
            || depth < DEPTH_MAX
                && self.below(span).iter().any(|below| self.contains_agents(below, depth + 1))
    }
}

fn is_other(span: &Span) -> bool {
    matches!(span.kind, SpanKind::Other | SpanKind::Workflow)
}

/// Returns `true` if the leader's service recorded any span other than `leader`.
fn has_own_calls(trace: &[Span], leader: &Span) -> bool {
    trace.iter().any(|span| span.id != leader.id && span.service == leader.service)
}

/// Attaches each span with a missing parent to the shortest enclosing span of another service, if the trace has exactly
/// one root. This repairs traces in which servers record spans but their callers do not.
pub(super) fn attach_orphans(spans: &mut [Span]) {
    for trace in spans.chunk_by_mut(|one, other| one.trace == other.trace) {
        if trace.iter().filter(|span| span.parent == 0).count() != 1 || !trace.iter().all(is_other) {
            continue;
        }
        let is_orphan = |span: &&Span| span.parent != 0 && parent_of(trace, span).is_none();
        let found = enclosing(trace, trace.iter().filter(is_orphan).collect());
        for span in trace.iter_mut() {
            span.parent = found.get(&span.id).copied().unwrap_or(span.parent);
        }
    }
}
