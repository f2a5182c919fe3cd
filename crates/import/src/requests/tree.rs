//! Turns the spans of a trace into the tree of a request.
//!
//! Instrumentations describe the same work with different spans. This module drops the spans that only repeat others,
//! decides which are agents, and derives the order of siblings from their times.

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

use ceiling_core::internal::ByToken;
use ceiling_model::internal::RowKind;

use super::call_spans::{end_streams, resolve_call};
use super::labels::{Label, Noun};
use super::request::{Node, Outcome, Request, Requests};
use crate::read::record::{Detail, Name, Names, Span, SpanKind};

/// Spans at this depth become leaves.
const DEPTH_MAX: usize = 64;
/// An unclassified span is part of a gap if nine in ten spans of its name are shorter than this.
const MINOR_NS: i64 = 20_000_000;
/// A span that ends later than its parent by more than this, and by a tenth of its duration, is background work.
const LATE_NS: i64 = 50_000_000;
/// Consecutive spans may overlap by this, and by a twentieth of the first one.
const OVERLAP_NS: i64 = 20_000_000;

/// Builds the trees of all traces.
pub(crate) struct TreeBuilder<'a> {
    details: &'a [Detail],
    /// The names of the spans that are usually very short.
    minor: BTreeSet<Name>,
    duplicate_count: Cell<u64>,
}

/// A span with its children.
pub(crate) struct Branch {
    pub(crate) span: Span,
    pub(crate) detail: Detail,
    pub(crate) children: Vec<Branch>,
    /// Whether it is or contains a model call.
    pub(crate) has_calls: bool,
}

/// Where a branch stands in its tree.
#[derive(Clone, Copy)]
struct Place {
    /// The index of its parent's node.
    parent: u32,
    service: Name,
    /// Whether it is the root, or the only child of a span that is on top itself.
    is_top: bool,
    /// The label of the nearest agent above it.
    agent: Label,
    /// Whether it is the only child of its parent.
    is_only: bool,
    /// Whether it is one of several named phases of the request, such as the nodes of a graph.
    is_phase: bool,
}

impl<'a> TreeBuilder<'a> {
    /// `details` are sorted by trace and ID.
    pub(crate) fn new(spans: &[Span], details: &'a [Detail]) -> Self {
        let mut counts: BTreeMap<Name, (usize, usize)> = BTreeMap::new();
        for span in spans.iter().filter(|span| span.kind == SpanKind::Other) {
            let (all, long) = counts.entry(span.name).or_default();
            (*all, *long) = (*all + 1, *long + usize::from(span.end_ns - span.start_ns >= MINOR_NS));
        }
        let minor = counts.into_iter().filter(|(_, (all, long))| 10 * long < *all).map(|(name, _)| name);
        TreeBuilder { details, minor: minor.collect(), duplicate_count: Cell::new(0) }
    }

    /// The number of spans that were a second report of a model call.
    pub(crate) fn duplicate_count(&self) -> u64 {
        self.duplicate_count.get()
    }

    /// Adds the request of a trace, which is sorted by span ID and has a span without a known parent.
    pub(crate) fn add(&self, trace: &[Span], names: &Names, requests: &mut Requests) {
        let parent_of = |span: &Span| super::workflow::parent_of(trace, span).map(|parent| parent.id);
        let mut by_parent: Vec<(Option<u64>, &Span)> =
            trace.iter().map(|span| (parent_of(span), span)).collect();
        by_parent.sort_by_key(|(parent, span)| (*parent, span.start_ns, span.end_ns));
        let mut roots = self.branches(&by_parent, None, 0);
        let root = if roots.len() == 1 { roots.remove(0) } else { Branch::around(roots) };
        let mut sessions = std::iter::once(&root.span).chain(trace).map(|span| span.session);
        let first = requests.nodes.len() as u32;
        requests.list.push(Request {
            nodes: first..first,
            session: sessions.find(|session| *session != 0).unwrap_or(0),
            recording: None,
            is_inner: false,
            lead: Label::NONE,
        });
        let service = root.span.service;
        let place = Place {
            parent: first,
            service,
            is_top: true,
            agent: Label::NONE,
            is_only: true,
            is_phase: false,
        };
        add_nodes(&root, place, names, requests);
        let end = requests.nodes.len() as u32;
        requests.list.last_mut().expect("the request was added").nodes.end = end;
    }

    /// The children of `parent`, in the order of their starts.
    fn branches(&self, by_parent: &[(Option<u64>, &Span)], parent: Option<u64>, depth: usize) -> Vec<Branch> {
        let from = by_parent.partition_point(|(id, _)| *id < parent);
        let own = by_parent[from..].iter().take_while(|(id, _)| *id == parent && depth < DEPTH_MAX);
        let branch = |(_, span): &(Option<u64>, &Span)| {
            let mut children = self.branches(by_parent, Some(span.id), depth + 1);
            children.retain(|child| !self.is_part_of_gap(child, span));
            end_streams(&mut children);
            let (mut span, mut detail, mut children) =
                (**span, Detail::find(span, self.details), without_wrappers(children));
            if span.kind == SpanKind::Model && resolve_call(&mut span, &mut detail, &mut children) {
                self.duplicate_count.set(self.duplicate_count.get() + 1);
            }
            Branch::new(span, detail, children)
        };
        own.map(branch).collect()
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
        for child in &children {
            span.start_ns = span.start_ns.min(child.span.start_ns);
        }
        let allowed_ns = |child: &Span| span.end_ns + LATE_NS.max((child.end_ns - child.start_ns) / 10);
        let awaited =
            children.iter().map(|child| &child.span).filter(|child| child.end_ns <= allowed_ns(child));
        span.end_ns = awaited.map(|child| child.end_ns).fold(span.end_ns, i64::max);
        children.sort_by_key(|child| (child.span.start_ns, child.span.end_ns));
        let has_calls = span.kind == SpanKind::Model || children.iter().any(|child| child.has_calls);
        Branch { span, detail, children, has_calls }
    }

    /// A root for the spans of a trace that has none.
    fn around(children: Vec<Branch>) -> Branch {
        let end_ns = children.iter().map(|child| child.span.end_ns).max().unwrap_or(0);
        let (name, agent, kind) = (Name::NONE, Name::NONE, SpanKind::Workflow);
        let span = Span { name, agent, kind, end_ns, has_failed: false, ..children[0].span };
        Branch::new(span, Detail::default(), without_wrappers(children))
    }

    fn overlap_ns(&self, other: &Branch) -> i64 {
        self.span.end_ns.min(other.span.end_ns) - self.span.start_ns.max(other.span.start_ns)
    }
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
            let is_empty = outer.children.is_empty() && !outer.detail.is_client;
            let is_plain = matches!(outer.span.kind, SpanKind::Other | SpanKind::Workflow);
            let is_work = !inner.children.is_empty() || (is_plain && inner.span.kind == SpanKind::Model);
            let is_twin = outer.span.kind == SpanKind::Agent && inner.span.kind == SpanKind::Other;
            (is_empty && is_work && (is_plain || is_twin) && outer.span.service == inner.span.service)
                && 2 * outer.overlap_ns(inner) > length_ns(outer).max(length_ns(inner))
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

/// Adds the node of a branch and those of its descendants.
fn add_nodes(branch: &Branch, place: Place, names: &Names, requests: &mut Requests) {
    let (Branch { span, detail, children, .. }, index) = (branch, requests.nodes.len() as u32);
    let (kind, label, agent) = classify(branch, place, names, requests);
    let only_waits = span.kind == SpanKind::Tool
        || matches!(&children[..], [only] if only.span.service != span.service && (detail.is_client || index > place.parent));
    let (input, output) = if kind == RowKind::Model { span.tokens } else { (0, 0) };
    let cache_write = detail.cache_write_tokens.min(input);
    requests.nodes.push(Node {
        start_ns: span.start_ns,
        end_ns: span.end_ns,
        gap_ns: 0,
        may_wait: false,
        own_ns: 0,
        tokens: ByToken {
            input: input - cache_write,
            cache_write,
            cache_read: detail.cache_read_tokens,
            output,
        },
        cost: detail.cost,
        request: requests.list.len() as u32 - 1,
        parent: place.parent,
        subtree_end: 0,
        predecessor: place.parent,
        stage: 0,
        host: detail.host ^ span.service.0,
        label,
        process: match only_waits || children.is_empty() {
            true => Label::NONE,
            false => requests.labels.intern(Noun::Service, span.service, names),
        },
        kind,
        outcome: match (span.has_failed, detail.is_rate_limited) {
            (_, true) => Outcome::Rejected,
            (true, false) => Outcome::Failed,
            (false, false) => Outcome::Done,
        },
        is_background: false,
    });
    let is_only = children.len() == 1;
    let phases = || children.iter().filter(|child| child.has_calls && child.span.kind == SpanKind::Other);
    let has_phases =
        place.is_top && phases().zip(phases().skip(1)).any(|(one, next)| one.span.name != next.span.name);
    for child in children {
        let (is_top, is_phase) = (place.is_top && is_only, has_phases && child.has_calls);
        add_nodes(
            child,
            Place { parent: index, service: span.service, is_top, agent, is_only, is_phase },
            names,
            requests,
        );
    }
    requests.node_mut(index).subtree_end = requests.nodes.len() as u32;
    order_children(requests, index);
}

/// Returns the kind and the label of a branch, and the label of the agent that runs its children.
fn classify(
    branch: &Branch,
    place: Place,
    names: &Names,
    requests: &mut Requests,
) -> (RowKind, Label, Label) {
    let Branch { span, detail, .. } = branch;
    let mut label = |noun, name| requests.labels.intern(noun, name, names);
    let or_own = |name: Name| if name == Name::NONE { span.name } else { name };
    let is_remote = span.service != place.service;
    // LangGraph calls the model node of every agent `agent`.
    let is_model_node = place.agent != Label::NONE && !place.is_top && names.text(span.name) == "agent";
    let is_graph_agent = detail.is_graph_node
        && branch.has_calls
        && place.agent == Label::NONE
        && !["agent", "model", "tools"].contains(&names.text(span.name));
    let agent = match span.kind {
        SpanKind::Model => return (RowKind::Model, label(Noun::Model, or_own(detail.model)), place.agent),
        SpanKind::Tool => return (RowKind::Tool, label(Noun::Tool, or_own(span.tool)), place.agent),
        SpanKind::Agent if !is_model_node => Some(label(Noun::Agent, or_own(span.agent))),
        SpanKind::Workflow if span.agent != Name::NONE => Some(label(Noun::Agent, span.agent)),
        SpanKind::Other if place.is_phase || is_graph_agent => Some(label(Noun::Agent, span.name)),
        _ => None,
    };
    let is_new = agent.is_some_and(|agent| !(place.is_top || place.is_only && agent == place.agent));
    let own = match agent {
        Some(agent) if is_new || !is_remote => agent,
        _ if is_remote => label(Noun::Service, span.service),
        _ => label(Noun::Span, span.name),
    };
    if let Some((request, agent)) = requests.list.last_mut().zip(agent).filter(|_| place.is_top) {
        request.lead = agent;
    }
    (if is_new { RowKind::Agent } else { RowKind::Span }, own, agent.unwrap_or(place.agent))
}

/// Derives the stage, the predecessor and the gap of each child of `parent`, and the parent's own time.
fn order_children(requests: &mut Requests, parent: u32) {
    let Node { start_ns, end_ns, .. } = *requests.node(parent);
    let mut running: BinaryHeap<Reverse<(i64, u32)>> = BinaryHeap::new();
    let (mut stage, mut predecessor, mut since_ns, mut last_ns) = (0, parent, start_ns, start_ns);
    for index in requests.children(parent).collect::<Vec<u32>>() {
        let child = *requests.node(index);
        while let Some(Reverse((_, ended))) =
            running.peek().copied().filter(|first| first.0.0 <= child.start_ns)
        {
            running.pop();
            (predecessor, since_ns) = (ended, requests.node(ended).end_ns);
        }
        let is_background = child.end_ns > end_ns;
        if !is_background {
            stage += u32::from(running.is_empty() && predecessor != parent);
            running.push(Reverse((child.end_ns - OVERLAP_NS.min(child.recorded_ns() / 20), index)));
            last_ns = last_ns.max(child.end_ns);
        }
        let gap_ns = (child.start_ns - since_ns).max(0);
        *requests.node_mut(index) = Node { gap_ns, predecessor, stage, is_background, ..child };
    }
    requests.node_mut(parent).own_ns = end_ns - last_ns;
}
