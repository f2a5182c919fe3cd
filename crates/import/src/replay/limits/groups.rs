//! The groups of spans that may share a limit.

use std::cmp::Reverse;

use ceiling_model::internal::RowKind;

use super::limit::{Evidence, Limit, Subject};
use crate::replay::labels::Label;
use crate::replay::requests::Requests;

/// The most names that are tested by themselves. Those with the most time are chosen.
const NAME_COUNT_MAX: usize = 48;
/// Any two or more of this many models or tools are tested together.
const COMBINED_COUNT_MAX: usize = 4;

/// The spans with some names.
#[derive(Clone, Debug)]
pub(super) struct Group {
    pub(super) labels: Vec<Label>,
    pub(super) is_of_models: bool,
    is_of_all_models: bool,
}

/// The spans of each name, and which of them a limit explains.
pub(super) struct Groups {
    /// By label: its nodes that are not inside another with that label.
    nodes: Vec<Vec<u32>>,
    /// The labels in use with their kinds, in descending order of total time.
    ranked: Vec<(Label, RowKind)>,
    is_explained: Vec<bool>,
}

impl Group {
    pub(super) fn subject(&self) -> Subject {
        match self.is_of_models {
            true => Subject::Models { labels: self.labels.clone(), are_all: self.is_of_all_models },
            false => Subject::Spans(self.labels.clone()),
        }
    }
}

impl Groups {
    pub(super) fn of(requests: &Requests) -> Groups {
        let mut nodes = vec![Vec::new(); requests.labels.texts().len()];
        for (index, node) in (0..).zip(&requests.nodes) {
            let own: &mut Vec<u32> = &mut nodes[node.label.index()];
            let is_nested = own.last().is_some_and(|last| requests.node(*last).subtree_end > index);
            if !is_nested && requests.request_of(index).recording.is_some() {
                own.push(index);
            }
        }
        let kind = |(label, own): (u16, &Vec<u32>)| Some((Label(label), requests.node(*own.first()?).kind));
        let mut ranked: Vec<(Label, RowKind)> = (0..).zip(&nodes).filter_map(kind).collect();
        let total_ns = |label: Label| -> i128 {
            nodes[label.index()].iter().map(|node| i128::from(requests.node(*node).recorded_ns())).sum()
        };
        ranked.sort_by_cached_key(|(label, _)| Reverse(total_ns(*label)));
        Groups { is_explained: vec![false; nodes.len()], nodes, ranked }
    }

    /// The groups that are not explained yet: each name, all models, all tools, and combinations of the main ones.
    pub(super) fn candidates(&self) -> Vec<Group> {
        let mut sets: Vec<Vec<Label>> =
            self.ranked.iter().take(NAME_COUNT_MAX).map(|(label, _)| vec![*label]).collect();
        for kind in [RowKind::Model, RowKind::Tool] {
            let all = self.labels(kind);
            let main = &all[..all.len().min(COMBINED_COUNT_MAX)];
            // A scenario has one provider, so only all models can share a limit.
            for mask in (1_u32..1 << main.len()).filter(|mask| mask.count_ones() > 1 && kind == RowKind::Tool)
            {
                sets.push(
                    (0..)
                        .zip(main)
                        .filter(|(bit, _)| mask >> bit & 1 == 1)
                        .map(|(_, label)| *label)
                        .collect(),
                );
            }
            if !all.is_empty() && !sets.contains(&all) {
                sets.push(all);
            }
        }
        sets.into_iter().map(|labels| self.group(labels)).filter(|group| !self.is_explained(group)).collect()
    }

    /// The group of all model calls, if there are any.
    pub(super) fn all_models(&self) -> Option<Group> {
        Some(self.labels(RowKind::Model)).filter(|labels| !labels.is_empty()).map(|labels| self.group(labels))
    }

    fn labels(&self, kind: RowKind) -> Vec<Label> {
        self.ranked.iter().filter(|(_, other)| *other == kind).map(|(label, _)| *label).collect()
    }

    fn group(&self, labels: Vec<Label>) -> Group {
        let models = self.labels(RowKind::Model);
        Group { is_of_models: models.contains(&labels[0]), is_of_all_models: labels == models, labels }
    }

    /// By recording: the nodes of a group, in the order of their starts.
    pub(super) fn members(&self, requests: &Requests, group: &Group) -> Vec<Vec<u32>> {
        let mut members = vec![Vec::new(); requests.recording_count];
        for node in group.labels.iter().flat_map(|label| &self.nodes[label.index()]) {
            requests
                .request_of(*node)
                .recording
                .inspect(|recording| members[usize::from(*recording)].push(*node));
        }
        members.iter_mut().for_each(|nodes| nodes.sort_by_cached_key(|node| requests.node(*node).start_ns));
        members
    }

    pub(super) fn is_explained(&self, group: &Group) -> bool {
        group.labels.iter().any(|label| self.is_explained[label.index()])
    }

    /// Marks a group as explained by `limit`, together with the spans that show the same limit: those that only wrap
    /// it and, for a plateau, those that run while a unit is held.
    pub(super) fn explain(&mut self, requests: &Requests, group: &Group, limit: &Limit) {
        let mut is_related = vec![false; requests.nodes.len()];
        for node in group.labels.iter().flat_map(|label| &self.nodes[label.index()]) {
            let holder =
                if matches!(limit.subject, Subject::Opened(_)) { requests.node(*node).parent } else { *node };
            let end = if limit.evidence == Evidence::Plateau {
                requests.node(holder).subtree_end
            } else {
                node + 1
            };
            is_related[*node as usize..end as usize].fill(true);
            let wrappers =
                requests.ancestors(holder).take_while(|above| requests.children(*above).nth(1).is_none());
            wrappers.chain([holder]).for_each(|above| is_related[above as usize] = true);
        }
        for (nodes, is_explained) in self.nodes.iter().zip(&mut self.is_explained) {
            *is_explained |=
                10 * nodes.iter().filter(|node| is_related[**node as usize]).count() > 9 * nodes.len();
        }
    }
}
