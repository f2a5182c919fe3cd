//! The recorded requests, each a tree of nodes whose times can be shortened by the waits in them.

use std::collections::BTreeMap;
use std::ops::Range;

use ceiling_core::metrics::ByToken;
use ceiling_model::swarm::Counted;
use ceiling_model::workload::RowKind;
use serde::{Deserialize, Serialize};

use super::labels::{Label, Labels};
use super::model_use::ModelUse;
use super::recording::Recording;
use super::workflow::Workflow;
use crate::common::{Occupancy, quantile_of};
use crate::read::record::{Outcome, Span};

/// A span that starts at most this long before another belongs to its start.
pub(crate) const RECEIPT_NS_MAX: i64 = 1_000_000;
/// The most nodes that belong to one start.
const ENTRY_COUNT_MAX: usize = 80;
/// The margin at the end of a recording is at most its length divided by this.
const END_MARGIN_DIVISOR: i64 = 3;

/// A span of a request. The nodes of a request are in depth-first order, and siblings are sorted by their start.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct Node {
    /// The recorded start and end.
    pub(crate) start_ns: i64,
    pub(crate) end_ns: i64,
    /// The time since the predecessor has ended or the parent has started, without the waits that were removed. For a
    /// root, it is the time since the request was queued.
    pub(crate) gap_ns: i64,
    /// The recorded part of the gap that it spent in a queue.
    pub(crate) wait_ns: i64,
    /// The duration of a leaf, or the time after the last child, without the waits that were removed.
    pub(crate) own_ns: i64,
    pub(crate) tokens: ByToken<u32>,
    /// The cost that the span reports, or 0.
    pub(crate) cost: f32,
    pub(crate) request: u32,
    /// The root of a request is its own parent.
    pub(crate) parent: u32,
    /// The index after the last descendant.
    pub(crate) subtree_end: u32,
    /// The sibling that ended last before the node started, or else the parent.
    pub(crate) predecessor: u32,
    pub(crate) stage: u32,
    /// Distinguishes the instances of a service.
    pub(crate) host: u32,
    pub(crate) label: Label,
    /// The service that runs the gaps between the children; empty if the span only waits for something else.
    pub(crate) process: Label,
    #[serde(with = "StoredKind")]
    pub(crate) kind: RowKind,
    pub(crate) outcome: Outcome,
    /// Whether its gap may contain a wait for a unit, so that it is no evidence of CPU time.
    pub(crate) may_wait: bool,
    /// Whether the span outlasts its parent.
    pub(crate) is_background: bool,
    /// Whether a worker has taken it from a queue.
    pub(crate) is_queued: bool,
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "RowKind")]
enum StoredKind {
    Agent,
    Model,
    Tool,
    Span,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Request {
    pub(crate) nodes: Range<u32>,
    /// The ID of its session, or 0.
    pub(crate) session: u64,
    /// The index of its recording; `None` if the request is skipped.
    pub(crate) recording: Option<u16>,
    /// Whether it is far enough from both ends of its recording that the work around it was recorded.
    pub(crate) is_inner: bool,
    /// Whether a sampler has dropped other requests of its recording.
    pub(crate) is_sampled: bool,
    /// Whether a probe has sent it, so that its model is a mock.
    pub(crate) is_probe: bool,
    /// The agent that runs the request itself, if it has a name.
    pub(crate) lead: Label,
}

/// All requests of an import.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Requests {
    pub(crate) nodes: Vec<Node>,
    pub(crate) list: Vec<Request>,
    pub(crate) labels: Labels,
    pub(crate) models: BTreeMap<Label, ModelUse>,
    pub(crate) recording_count: usize,
    /// The resolution of the timestamps.
    pub(crate) tick_ns: i64,
    /// See [`crate::Record::session_starts_ns`].
    pub(crate) session_starts_ns: Vec<i64>,
}

impl Node {
    pub(crate) fn recorded_ns(&self) -> i64 {
        self.end_ns - self.start_ns
    }

    pub(crate) fn recorded_s(&self) -> f64 {
        self.recorded_ns() as f64 / 1e9
    }

    pub(crate) fn own_s(&self) -> f64 {
        self.own_ns as f64 / 1e9
    }

    pub(crate) fn times(&self) -> (i64, i64) {
        (self.start_ns, self.end_ns)
    }

    /// Whether it is a model call that has succeeded.
    pub(crate) fn is_answer(&self) -> bool {
        self.kind == RowKind::Model && self.outcome == Outcome::Done
    }

    pub(crate) fn all_tokens(&self) -> f64 {
        self.tokens.values().map(f64::from).iter().sum()
    }

    /// The input tokens that take time to read.
    pub(crate) fn new_tokens(&self) -> f64 {
        f64::from(self.tokens.input) + f64::from(self.tokens.cache_write)
    }
}

impl Requests {
    /// Starts a request in the first session that its `spans` name. Returns the index that its root will have.
    pub(super) fn begin<'s>(&mut self, spans: impl Iterator<Item = &'s Span>) -> u32 {
        let session = spans.map(|span| span.session).find(|session| *session != 0).unwrap_or(0);
        let root = self.nodes.len() as u32;
        self.list.push(Request { nodes: root..root, session, ..Request::default() });
        root
    }

    /// Adds a plain span without children to the latest request.
    pub(super) fn push(&mut self, parent: u32, label: Label, time_ns: Range<i64>) -> &mut Node {
        let index = self.nodes.len() as u32;
        self.nodes.push(Node {
            start_ns: time_ns.start,
            end_ns: time_ns.end,
            gap_ns: 0,
            wait_ns: 0,
            own_ns: time_ns.end - time_ns.start,
            tokens: ByToken::default(),
            cost: 0.0,
            request: self.list.len() as u32 - 1,
            parent,
            subtree_end: index + 1,
            predecessor: parent,
            stage: 0,
            host: 0,
            label,
            process: Label::NONE,
            kind: RowKind::Span,
            outcome: Outcome::Done,
            may_wait: false,
            is_background: false,
            is_queued: false,
        });
        self.node_mut(index)
    }

    pub(super) fn end(&mut self) {
        self.list.last_mut().expect("a request has begun").nodes.end = self.nodes.len() as u32;
    }

    /// What each call takes of a quota that `counts`, by the rules of its provider.
    pub(crate) fn charges(&self, counts: Counted) -> impl Fn(&Node) -> f64 + use<> {
        let of_models: BTreeMap<Label, _> =
            self.models.iter().map(|(label, model)| (*label, model.charges(counts))).collect();
        let plain = ModelUse::default().charges(counts);
        move |call| of_models.get(&call.label).unwrap_or(&plain)(call)
    }

    /// The times of the latest request.
    pub(super) fn last_workflow(&self, span_count: usize, probe_clients: Option<u32>) -> Workflow {
        let request = self.list.len() as u32 - 1;
        let root = self.root(request);
        let queued =
            self.spans_of(request).iter().filter(|node| node.is_queued && root.process == Label::NONE);
        Workflow {
            session: self.list[request as usize].session,
            start_ns: root.start_ns - root.wait_ns,
            began_ns: queued.map(|node| node.start_ns).min().unwrap_or(root.start_ns),
            end_ns: root.end_ns,
            span_count: span_count as u32,
            request,
            probe_clients: probe_clients.unwrap_or(0),
            is_carried_over: false,
            is_abandoned: self.is_abandoned(request),
        }
    }

    /// Sets the recording of each request. Long requests are missing near the end of a recording. They have delayed the
    /// requests before them, and missing requests have filled the queues near its start.
    pub(super) fn assign(&mut self, recordings: &[Recording]) {
        self.recording_count = recordings.len();
        for (index, recording) in (0..=u16::MAX).zip(recordings) {
            let margin_ns = recording.margin_ns();
            let last = &recording.workflows[recording.workflows.len() * 3 / 4..];
            let median_ns = quantile_of(last.iter().map(|one| one.latency_ns() as f64), 0.5) as i64;
            let end_margin_ns = (margin_ns + median_ns).min(recording.length_ns() / END_MARGIN_DIVISOR);
            let inner_ns = recording.from_ns + margin_ns..=recording.until_ns - end_margin_ns;
            for workflow in &recording.workflows {
                let request = &mut self.list[workflow.request as usize];
                request.recording = Some(index);
                request.is_inner = inner_ns.contains(&workflow.start_ns);
                request.is_sampled = recording.is_sampled();
                request.is_probe = recording.is_test && recording.is_probe();
                let root = &mut self.nodes[request.nodes.start as usize];
                if workflow.is_carried_over {
                    root.gap_ns = 0;
                    root.wait_ns = 0;
                }
            }
        }
    }

    pub(crate) fn node(&self, index: u32) -> &Node {
        &self.nodes[index as usize]
    }

    pub(crate) fn node_mut(&mut self, index: u32) -> &mut Node {
        &mut self.nodes[index as usize]
    }

    pub(crate) fn request_of(&self, node: u32) -> &Request {
        &self.list[self.node(node).request as usize]
    }

    /// Whether a sampler has dropped requests of any recording.
    pub(crate) fn is_sampled(&self) -> bool {
        self.list.iter().any(|request| request.is_sampled)
    }

    pub(crate) fn root(&self, request: u32) -> &Node {
        self.node(self.list[request as usize].nodes.start)
    }

    pub(crate) fn roots(&self) -> impl Iterator<Item = &Node> {
        self.list.iter().map(|request| self.node(request.nodes.start))
    }

    /// The indices of the nodes of a request.
    pub(crate) fn nodes_of(&self, request: u32) -> Range<u32> {
        self.list[request as usize].nodes.clone()
    }

    pub(crate) fn spans_of(&self, request: u32) -> &[Node] {
        let Range { start, end } = self.nodes_of(request);
        &self.nodes[start as usize..end as usize]
    }

    pub(crate) fn select(&self, nodes: &[u32]) -> impl Iterator<Item = &Node> + Clone {
        nodes.iter().map(|node| self.node(*node))
    }

    /// The total recorded duration of `nodes`.
    pub(crate) fn recorded_ns(&self, nodes: &[u32]) -> i128 {
        self.select(nodes).map(|node| i128::from(node.recorded_ns())).sum()
    }

    pub(crate) fn occupancy(&self, nodes: &[u32]) -> Occupancy {
        Occupancy::new(self.select(nodes).map(Node::times))
    }

    pub(crate) fn indexed(&self) -> impl Iterator<Item = (u32, &Node)> + Clone {
        (0..).zip(&self.nodes)
    }

    /// Whether a limit has rejected the node itself. A span with children has only passed on the rejection of one of them.
    pub(crate) fn is_rejection(&self, node: u32) -> bool {
        self.node(node).outcome == Outcome::Rejected && self.is_leaf(node)
    }

    pub(crate) fn is_leaf(&self, node: u32) -> bool {
        self.node(node).subtree_end == node + 1
    }

    pub(crate) fn children(&self, node: u32) -> impl Iterator<Item = u32> {
        let inside = move |child: u32| (child < self.node(node).subtree_end).then_some(child);
        std::iter::successors(inside(node + 1), move |child| inside(self.node(*child).subtree_end))
    }

    /// The parent of a node, its parent, and so on.
    pub(crate) fn ancestors(&self, node: u32) -> impl Iterator<Item = u32> {
        let above = |node: &u32| Some(self.node(*node).parent).filter(|parent| parent != node);
        std::iter::successors(above(&node), above)
    }

    /// Whether a node or one of its ancestors has one of the `labels`.
    pub(crate) fn is_within(&self, node: u32, labels: &[Label]) -> bool {
        [node].into_iter().chain(self.ancestors(node)).any(|one| labels.contains(&self.node(one).label))
    }

    /// The nodes with which a request ends, from its root downward.
    fn last_nodes(&self, request: u32) -> impl Iterator<Item = &Node> {
        let last_child = |node: &u32| {
            let awaited = self.children(*node).filter(|child| !self.node(*child).is_background);
            awaited.max_by_key(|child| self.node(*child).end_ns)
        };
        std::iter::successors(Some(self.nodes_of(request).start), last_child).map(|node| self.node(node))
    }

    /// Whether a request has ended with an error.
    pub(crate) fn has_failed(&self, request: u32) -> bool {
        self.last_nodes(request).any(|node| node.outcome != Outcome::Done)
    }

    /// Whether a request has ended early because a limit has rejected a call.
    pub(crate) fn is_abandoned(&self, request: u32) -> bool {
        self.last_nodes(request).last().is_some_and(|node| node.outcome == Outcome::Rejected)
    }

    /// Removes the time from the start of a node until `until_ns` from the node and its descendants.
    pub(crate) fn remove_start(&mut self, node: u32, until_ns: i64) {
        let Node { start_ns: from_ns, subtree_end, .. } = *self.node(node);
        let overlap =
            |end_ns: i64, length_ns: i64| (until_ns.min(end_ns) - from_ns.max(end_ns - length_ns)).max(0);
        for inner in &mut self.nodes[node as usize..subtree_end as usize] {
            inner.gap_ns -= overlap(inner.start_ns, inner.gap_ns);
            inner.own_ns -= overlap(inner.end_ns, inner.own_ns);
        }
    }

    /// The nodes whose gaps directly precede the start of `node`: itself, the ancestors that begin with it, and a sibling
    /// just before them, such as the receipt of a message.
    pub(crate) fn entry(&self, node: u32) -> impl Iterator<Item = u32> {
        let start_ns = self.node(node).start_ns;
        let before = move |node: &u32| {
            let Node { parent, predecessor, .. } = *self.node(*node);
            let is_receipt = start_ns - self.node(predecessor).start_ns <= RECEIPT_NS_MAX;
            (predecessor != *node && (predecessor == parent || is_receipt)).then_some(predecessor)
        };
        std::iter::successors(Some(node), before).take(ENTRY_COUNT_MAX)
    }

    /// For each node, its duration without the waits that were removed.
    pub(crate) fn lengths_ns(&self) -> Vec<i64> {
        let mut lengths = vec![0; self.nodes.len()];
        let mut ends = vec![0; self.nodes.len()];
        for node in (0..self.nodes.len() as u32).rev() {
            let mut stage = 0;
            let mut stage_start = 0;
            let mut end = 0;
            for index in self.children(node).filter(|child| !self.node(*child).is_background) {
                let child = self.node(index);
                if child.stage != stage {
                    stage = child.stage;
                    stage_start = end;
                }
                let start = self.follows(index).map_or(stage_start, |sibling| ends[sibling as usize]);
                ends[index as usize] = start + child.gap_ns + lengths[index as usize];
                end = end.max(ends[index as usize]);
            }
            lengths[node as usize] = end + self.node(node).own_ns;
        }
        lengths
    }

    /// The latency of a request without the waits that were removed. `lengths_ns` has the duration of each node.
    pub(crate) fn latency_ns(&self, request: u32, lengths_ns: &[i64]) -> i64 {
        self.root(request).gap_ns + lengths_ns[self.nodes_of(request).start as usize]
    }

    /// The sibling of the same stage after which a node starts.
    pub(crate) fn follows(&self, node: u32) -> Option<u32> {
        let Node { parent, predecessor, stage, .. } = *self.node(node);
        (predecessor != parent && self.node(predecessor).stage == stage).then_some(predecessor)
    }
}
