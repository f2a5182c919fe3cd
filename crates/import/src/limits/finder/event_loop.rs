//! Distinguishes a lock from an event loop. While a span blocks an event loop, no other span of its process can end.

use std::collections::BTreeSet;

use super::Finder;
use crate::common::{Caveat, Occupancy};
use crate::limits::{Limit, Subject, Supply, thresholds};

impl Finder<'_> {
    pub(super) fn mark_event_loops(&mut self) {
        for index in 0..self.limits.len() {
            if self.blocks_process(&self.limits[index]) == Some(true) {
                let what = "a span stops all other work of its process, so it uses the CPU or makes a blocking call; each unit is one process";
                self.limits[index].is_event_loop = true;
                self.limits[index].remarks.push(Caveat::warning(what, "check that each process has a core"));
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
        let is_member = |node: u32| labels.contains(&requests.node(node).label);
        let held = members.iter().map(|node| requests.node(*node));
        let held = Occupancy::new(
            held.map(|node| (node.start_ns + requests.tick_ns + 1, node.end_ns - requests.tick_ns)),
        );
        let half_ns = (5e8 * held.total_s() / members.len() as f64) as i64;
        let others = (0..requests.nodes.len() as u32).filter(|node| {
            requests.is_leaf(*node)
                && own.contains(&process(*node))
                && !is_member(*node)
                && !requests.ancestors(*node).any(is_member)
        });
        let ends_ns: Vec<i64> = others.map(|node| requests.node(node).end_ns).collect();
        // Chance would let as many ends fall into the spans as it does of the earlier instants.
        let [count, chance_count] =
            [0, half_ns].map(|ns| ends_ns.iter().filter(|end_ns| held.at(*end_ns - ns) > 0).count());
        Some(
            chance_count >= thresholds::SPAN_COUNT_MIN.count()
                && count as f64 <= thresholds::BLOCKING_END_RATIO_MAX.get() * chance_count as f64,
        )
    }
}
