//! The groups of spans that may share a limit.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use ceiling_model::workload::RowKind;

use crate::common::sorted;
use crate::limits::{Evidence, Limit, Subject};
use crate::requests::{Label, Node, RECEIPT_NS_MAX, Requests};

/// The most names that are tested by themselves. Those with the most time are chosen.
const NAME_COUNT_MAX: usize = 48;
/// Any two or more of this many models or tools are tested together.
const COMBINED_COUNT_MAX: usize = 4;
/// What holds for more than this percentage of the spans of a name holds for the name.
const MOST_PCT: usize = 90;
/// A plateau inside or around a known one repeats it from this fraction of its size upward.
const ECHO_FACTOR_MIN: f64 = 0.9;
/// A plateau around a known one repeats it up to this multiple of its size.
const ECHO_FACTOR_MAX: f64 = 1.1;

/// The spans with some names.
#[derive(Clone, Debug)]
pub(super) struct Group {
    pub(super) labels: Vec<Label>,
    pub(super) is_of_models: bool,
    is_of_all_models: bool,
    /// Whether workers take its spans from a queue.
    pub(super) is_queued: bool,
}

/// The spans of each name, and which of them a limit explains.
pub(super) struct Groups {
    /// By label: its nodes that are not inside another with that label.
    nodes: Vec<Vec<u32>>,
    /// By label: the starts of those nodes, sorted, so that a group only has to merge them.
    starts: Vec<Vec<Start>>,
    /// The labels in use with their kinds, in descending order of total time.
    ranked: Vec<(Label, RowKind)>,
    /// The labels of the spans that workers take from a queue, in the same order.
    queued: Vec<Label>,
    is_explained: Vec<bool>,
    /// By label: the sizes at which a plateau of its spans would only repeat a known one, inside or around them.
    echoes: Vec<Vec<RangeInclusive<f64>>>,
}

/// The start of a node. Starts are ordered by recording, and then by time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Start {
    recording: u16,
    at_ns: i64,
    node: u32,
}

impl Group {
    pub(super) fn subject(&self) -> Subject {
        if self.is_of_models {
            Subject::Models { labels: self.labels.clone(), are_all: self.is_of_all_models }
        } else {
            Subject::Spans(self.labels.clone())
        }
    }
}

impl Groups {
    pub(super) fn new(requests: &Requests) -> Groups {
        let mut nodes = vec![Vec::new(); requests.labels.texts().len()];
        for (index, node) in requests.indexed() {
            let own: &mut Vec<u32> = &mut nodes[node.label.index()];
            let is_nested = own.last().is_some_and(|last| requests.node(*last).subtree_end > index);
            if !is_nested && requests.request_of(index).recording.is_some() {
                own.push(index);
            }
        }
        let kind = |(label, own): (u16, &Vec<u32>)| Some((Label(label), requests.node(*own.first()?).kind));
        let mut ranked: Vec<(Label, RowKind)> = (0..).zip(&nodes).filter_map(kind).collect();
        ranked.sort_by_cached_key(|(label, _)| Reverse(requests.recorded_ns(&nodes[label.index()])));
        let is_queued = |label: &Label| requests.select(&nodes[label.index()]).any(|node| node.is_queued);
        let queued = ranked.iter().map(|(label, _)| *label).filter(is_queued).collect();
        let start = |&node: &u32| {
            let recording = requests.request_of(node).recording?;
            Some(Start { recording, at_ns: requests.node(node).start_ns, node })
        };
        let starts = nodes.iter().map(|own| sorted(own.iter().filter_map(start))).collect();
        let is_explained = vec![false; nodes.len()];
        let echoes = vec![Vec::new(); nodes.len()];
        Groups { nodes, starts, ranked, queued, is_explained, echoes }
    }

    /// The groups that are not explained yet: each name, all models, all tools, all queued spans, and combinations
    /// of the main ones.
    pub(super) fn candidates(&self) -> Vec<Group> {
        let mut sets: Vec<Vec<Label>> =
            self.ranked.iter().take(NAME_COUNT_MAX).map(|(label, _)| vec![*label]).collect();
        let models = self.labels(RowKind::Model);
        let tools = self.labels(RowKind::Tool);
        let main = &tools[..tools.len().min(COMBINED_COUNT_MAX)];
        // A scenario has one provider, so only all models can share a limit.
        sets.push(models.clone());
        for mask in (1_u32..1 << main.len()).filter(|mask| mask.count_ones() > 1) {
            sets.push((0..main.len()).filter(|bit| mask >> bit & 1 == 1).map(|bit| main[bit]).collect());
        }
        sets.push(tools.clone());
        if !models.is_empty() {
            sets.extend(main.chunks(1).chain([&tools[..]]).map(|tools| [&models, tools].concat()));
        }
        sets.push(self.queued.clone());
        let mut seen = BTreeSet::new();
        sets.retain(|labels| !labels.is_empty() && seen.insert(labels.clone()));
        sets.into_iter().map(|labels| self.group(labels)).filter(|group| !self.is_explained(group)).collect()
    }

    pub(super) fn all_models(&self) -> Option<Group> {
        Some(self.labels(RowKind::Model)).filter(|labels| !labels.is_empty()).map(|labels| self.group(labels))
    }

    pub(super) fn all_queued(&self) -> Option<Group> {
        (!self.queued.is_empty()).then(|| self.group(self.queued.clone()))
    }

    /// The labels in use, in descending order of total time.
    pub(super) fn all_labels(&self) -> Vec<Label> {
        self.ranked.iter().map(|(label, _)| *label).collect()
    }

    fn labels(&self, kind: RowKind) -> Vec<Label> {
        self.ranked.iter().filter(|(_, other)| *other == kind).map(|(label, _)| *label).collect()
    }

    pub(super) fn group(&self, labels: Vec<Label>) -> Group {
        let models = self.labels(RowKind::Model);
        let are_among = |all: &[Label]| labels.iter().all(|label| all.contains(label));
        let is_of_models = are_among(&models);
        let is_queued = are_among(&self.queued);
        Group { is_of_models, is_of_all_models: labels == models, is_queued, labels }
    }

    /// By recording: the nodes of a group that are not inside another, in the order of their starts.
    pub(super) fn members(&self, requests: &Requests, group: &Group) -> Vec<Vec<u32>> {
        let mut starts: Vec<Start> =
            group.labels.iter().flat_map(|label| &self.starts[label.index()]).copied().collect();
        if group.labels.len() > 1 && !group.is_of_models {
            let is_member = |above: u32| group.labels.contains(&requests.node(above).label);
            starts.retain(|start| !requests.ancestors(start.node).any(is_member));
        }
        starts.sort_by_key(|start| (start.recording, start.at_ns));
        let mut members = vec![Vec::new(); requests.recording_count];
        for start in starts {
            members[usize::from(start.recording)].push(start.node);
        }
        members
    }

    pub(super) fn is_explained(&self, group: &Group) -> bool {
        group.labels.iter().any(|label| self.is_explained[label.index()])
    }

    /// Whether `limit`, which was found for `group`, only repeats a known plateau.
    pub(super) fn is_echo(&self, group: &Group, limit: &Limit) -> bool {
        let size = limit.supply.amount();
        let repeats = |label: &Label| self.echoes[label.index()].iter().any(|sizes| sizes.contains(&size));
        limit.evidence == Evidence::Plateau && group.labels.iter().any(repeats)
    }

    /// Marks a group as explained by `limit`, together with the spans that only wrap it. A plateau also shows in the spans
    /// that run while a unit is held, and in those around them.
    pub(super) fn explain(&mut self, requests: &Requests, group: &Group, limit: &Limit) {
        let mut is_own = vec![false; requests.nodes.len()];
        let mut is_inside = is_own.clone();
        let mut is_around = is_own.clone();
        for node in group.labels.iter().flat_map(|label| &self.nodes[label.index()]) {
            let holder =
                if matches!(limit.subject, Subject::Opened(_)) { requests.node(*node).parent } else { *node };
            is_inside[*node as usize..requests.node(holder).subtree_end as usize].fill(true);
            // The receipt and the reply of a worker lie just outside its span.
            let Node { end_ns, subtree_end: next, request, .. } = *requests.node(holder);
            let is_reply = |next: &u32| {
                requests.nodes_of(request).contains(next)
                    && requests.node(*next).end_ns <= end_ns + RECEIPT_NS_MAX
            };
            let near = requests.entry(holder).chain(Some(next).filter(is_reply));
            near.chain(requests.ancestors(holder)).for_each(|near| is_around[near as usize] = true);
            let wrappers =
                requests.ancestors(holder).take_while(|above| requests.children(*above).nth(1).is_none());
            wrappers.chain([holder, *node]).for_each(|own| is_own[own as usize] = true);
        }
        let size = limit.supply.amount();
        for (label, nodes) in self.nodes.iter().enumerate() {
            let are_most = |marks: &[bool]| {
                let marked_count = nodes.iter().filter(|node| marks[**node as usize]).count();
                100 * marked_count > MOST_PCT * nodes.len()
            };
            self.is_explained[label] |= are_most(&is_own);
            if matches!(limit.evidence, Evidence::Plateau | Evidence::Backlog) {
                if are_most(&is_inside) {
                    self.echoes[label].push(ECHO_FACTOR_MIN * size..=f64::MAX);
                }
                if are_most(&is_around) {
                    self.echoes[label].push(ECHO_FACTOR_MIN * size..=ECHO_FACTOR_MAX * size);
                }
            }
        }
    }
}
