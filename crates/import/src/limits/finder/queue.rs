//! Finds the limits whose wait lies inside the span, such as the slots of a model server or the connections of a process.

use ceiling_model::workload::RowKind;

use super::calls::{Calls, Server};
use super::cpu::is_lagging;
use super::groups::Group;
use super::holds::{Shape, holds, lane_count};
use super::{Finder, Finding};
use crate::common::highest;
use crate::limits::{Evidence, Limit, Subject, Supply, thresholds};
use crate::requests::{Label, Requests};

/// The score of a queue in spans with children is divided by this.
const WRAPPER_SCORE_DIVISOR: f64 = 2.0;

impl Finder<'_> {
    /// The groups whose spans make no model calls inside them. The duration of other spans has no simple distribution.
    pub(super) fn groups_of_calls(&self) -> Vec<Group> {
        let requests = &*self.requests;
        let mut has_calls = vec![false; requests.labels.texts().len()];
        for (index, _) in requests.indexed().filter(|(_, node)| node.kind == RowKind::Model) {
            requests.ancestors(index).for_each(|above| has_calls[requests.node(above).label.index()] = true);
        }
        let mut groups = self.groups.candidates();
        // A server that queues calls inside their spans serves either models or tools.
        let is_model = |label: &Label| requests.models.contains_key(label);
        let is_mixed = |group: &Group| !group.is_of_models && group.labels.iter().any(is_model);
        groups.retain(|group| !is_mixed(group) && group.labels.iter().all(|label| !has_calls[label.index()]));
        groups
    }

    pub(super) fn find_queues(&mut self) {
        let all = self.test(self.groups_of_calls(), |group, nodes, _| {
            let calls = Calls::peak_period(self.requests, nodes);
            let shared = calls.find_server(group.is_of_models, u32::MAX).map(|one| with_replicas(&one, 1));
            let replica_count = lane_count(&holds(self.requests, nodes, Shape::PerHost));
            let own = (replica_count > 1).then(|| calls.per_host().find_server(false, u32::MAX)).flatten();
            let own = own.map(|one| with_replicas(&one, replica_count));
            let finding = highest(shared.into_iter().chain(own), |one| one.score)?;
            if finding.score < thresholds::LAGGING_GAIN_MIN && is_lagging(self.requests, nodes) {
                return None;
            }
            // A span around the limited one shows the same queue, plus its own time.
            let is_leaf = self.requests.is_leaf(nodes[0]);
            Some(Finding {
                score: if is_leaf { finding.score } else { finding.score / WRAPPER_SCORE_DIVISOR },
                ..finding
            })
        });
        let remove = |all: &mut Requests, nodes: &[u32], found: &Finding<(Server, u32)>| {
            let (calls, (server, replica_count)) = (Calls::collect(all, nodes), found.detail);
            remove_waits(all, nodes, &if replica_count > 1 { calls.per_host() } else { calls }, server);
        };
        self.accept(all, Evidence::Queue, remove, describe);
    }
}

/// The finding for `replica_count` replicas that each have the server of `own`.
fn with_replicas(own: &Finding<Server>, replica_count: u32) -> Finding<(Server, u32)> {
    let Finding { score, count, detail: server, .. } = *own;
    Finding {
        supply: Supply::Slots(server.slots * replica_count),
        score,
        count,
        detail: (server, replica_count),
    }
}

fn describe(limit: &mut Limit, &(server, replica_count): &(Server, u32)) {
    (limit.slowdown, limit.replica_count) = (server.slowdown, replica_count);
    if replica_count > 1 {
        limit.subject = Subject::Spans(limit.subject.labels().to_vec());
    }
}

pub(super) fn remove_waits(requests: &mut Requests, nodes: &[u32], calls: &Calls, server: Server) {
    let progress = calls.occupancy.progress(|count| server.speed(count));
    for (node, begins_ns) in nodes.iter().zip(calls.service_starts(server.slots)) {
        requests.remove_start(*node, begins_ns);
        if server.slowdown > 0.0 {
            let call = requests.node_mut(*node);
            call.own_ns = progress(begins_ns, call.end_ns).max(0.0) as i64;
        }
    }
}
