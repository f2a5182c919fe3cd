//! Turns the tree of a request into its nodes: decides which spans are agents, and derives the order of siblings from their times.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use ceiling_core::metrics::ByToken;
use ceiling_model::workload::RowKind;

use super::labels::{Label, Noun};
use super::request::{Node, Requests};
use super::tree::Branch;
use crate::read::record::{Name, Names, Outcome, SpanKind};

/// Consecutive spans may overlap by this, and by the duration of the first one ÷ `OVERLAP_DIVISOR`.
const OVERLAP_NS: i64 = 20_000_000;
const OVERLAP_DIVISOR: i64 = 20;

/// Where a branch stands in its tree.
#[derive(Clone, Copy, Default)]
struct Place {
    /// The index of its parent's node.
    parent: u32,
    service: Name,
    /// Whether it is the root, or the only child of a span that is on top itself.
    is_top: bool,
    /// The label of the nearest agent above it.
    agent: Label,
    is_only_child: bool,
    /// Whether it is one of several named phases of the request, such as the nodes of a graph.
    is_phase: bool,
}

/// Adds the nodes of the latest request, whose `root` is `branch`.
pub(super) fn add_request(branch: &Branch, root: u32, names: &Names, requests: &mut Requests) {
    let span = branch.span;
    let place = Place { parent: root, service: span.service, is_top: true, ..Place::default() };
    add_nodes(branch, place, names, requests);
    let wait_ns = span.queued_ns.map_or(0, |queued_ns| (span.start_ns - queued_ns).max(0));
    let root = requests.node_mut(root);
    root.gap_ns = wait_ns;
    root.wait_ns = wait_ns;
    requests.end();
}

/// Adds the node of a branch and those of its descendants.
fn add_nodes(branch: &Branch, place: Place, names: &Names, requests: &mut Requests) {
    let Branch { span, detail, children, .. } = branch;
    let index = requests.nodes.len() as u32;
    let (kind, label, agent) = classify(branch, place, names, requests);
    let only_waits = span.kind == SpanKind::Tool
        || branch.is_extended
        || matches!(&children[..], [only] if only.span.service != span.service && (detail.is_client || index > place.parent));
    let (input, output) = if kind == RowKind::Model { span.tokens } else { (0, 0) };
    let cache_write = detail.cache_write_tokens.min(input);
    let process = if only_waits || children.is_empty() {
        Label::NONE
    } else {
        requests.labels.intern(Noun::Service, span.service, names)
    };
    let node = requests.push(place.parent, label, span.start_ns..span.end_ns);
    let cache_read = detail.cache_read_tokens;
    node.tokens = ByToken { input: input - cache_write, cache_write, cache_read, output };
    node.outcome = Outcome::new(span.has_failed, detail.is_rate_limited);
    node.host = detail.host ^ span.service.0;
    node.cost = detail.cost;
    node.process = process;
    node.kind = kind;
    node.is_queued = detail.is_queued;
    if kind == RowKind::Model && !span.has_failed {
        requests.models.entry(label).or_default().add(detail, output);
    }
    let is_only_child = children.len() == 1;
    let phases = || children.iter().filter(|child| child.has_calls && child.span.kind == SpanKind::Other);
    let has_phases =
        place.is_top && phases().zip(phases().skip(1)).any(|(one, next)| one.span.name != next.span.name);
    for child in children {
        let is_top = place.is_top && is_only_child;
        let is_phase = has_phases && child.has_calls;
        let below = Place { parent: index, service: span.service, is_top, agent, is_only_child, is_phase };
        add_nodes(child, below, names, requests);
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
    let is_new = agent.is_some_and(|agent| !(place.is_top || place.is_only_child && agent == place.agent));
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
pub(super) fn order_children(requests: &mut Requests, parent: u32) {
    let Node { start_ns, end_ns, .. } = *requests.node(parent);
    let mut running: BinaryHeap<Reverse<(i64, u32)>> = BinaryHeap::new();
    let mut stage = 0;
    let mut predecessor = parent;
    let mut since_ns = start_ns;
    let mut last_ns = start_ns;
    for index in requests.children(parent).collect::<Vec<u32>>() {
        let child = *requests.node(index);
        while let Some(&Reverse((_, ended))) = running.peek().filter(|first| first.0.0 <= child.start_ns) {
            running.pop();
            predecessor = ended;
            since_ns = requests.node(ended).end_ns;
        }
        let is_background = child.end_ns > end_ns;
        if !is_background {
            stage += u32::from(running.is_empty() && predecessor != parent);
            running
                .push(Reverse((child.end_ns - OVERLAP_NS.min(child.recorded_ns() / OVERLAP_DIVISOR), index)));
            last_ns = last_ns.max(child.end_ns);
        }
        let gap_ns = (child.start_ns - since_ns).max(0);
        let wait_ns = if child.is_queued { gap_ns } else { 0 };
        *requests.node_mut(index) = Node { gap_ns, wait_ns, predecessor, stage, is_background, ..child };
    }
    requests.node_mut(parent).own_ns = end_ns - last_ns;
}
