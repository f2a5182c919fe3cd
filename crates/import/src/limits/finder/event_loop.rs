//! Distinguishes a lock from an event loop. While a span blocks an event loop, no other span of its process can end.

use std::collections::BTreeSet;

use super::Finder;
use crate::common::Occupancy;
use crate::limits::{Limit, Subject, Supply, thresholds};
use crate::requests::Node;

impl Finder<'_> {
    pub(super) fn mark_event_loops(&mut self) {
        for index in 0..self.limits.len() {
            if self.blocks_process(&self.limits[index]) == Some(true) {
                let what = "a span stops all other work of its process, so it uses the CPU or makes a blocking call; each unit is one process";
                self.limits[index].is_event_loop = true;
                self.limits[index].remark(what, "check that each process has a core");
            }
        }
    }

    fn blocks_process(&self, limit: &Limit) -> Option<bool> {
        let (Subject::Spans(labels), Supply::Slots(1)) = (&limit.subject, limit.supply) else { return None };
        let requests = &*self.requests;
        let members = self.groups.members(requests, &self.groups.group(labels.clone())).concat();
        let process =
            |node: u32| (requests.node(requests.node(node).parent).process, requests.node(node).host);
        let own: BTreeSet<_> = members.iter().map(|node| process(*node)).collect();
        let inner = |node: &Node| (node.start_ns + requests.tick_ns + 1, node.end_ns - requests.tick_ns);
        let held = Occupancy::new(requests.select(&members).map(inner));
        let half_ns = (5e8 * held.total_s() / members.len() as f64) as i64;
        let leaves = (0..requests.nodes.len() as u32).filter(|node| requests.is_leaf(*node));
        let others =
            leaves.filter(|node| own.contains(&process(*node)) && !requests.is_within(*node, labels));
        let ends_ns: Vec<i64> = others.map(|node| requests.node(node).end_ns).collect();
        // Chance would let as many ends fall into the spans as it does of the earlier instants.
        let count_within = |ns: i64| ends_ns.iter().filter(|end_ns| held.at(*end_ns - ns) > 0).count();
        let count = count_within(0);
        let chance_count = count_within(half_ns);
        let are_rare = count as f64 <= thresholds::BLOCKING_END_RATIO_MAX * chance_count as f64;
        Some(chance_count >= thresholds::SPAN_COUNT_MIN && are_rare)
    }
}
