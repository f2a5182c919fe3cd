//! The times for which spans may hold the units of a limit, and the lanes that have these units.

use std::collections::BTreeSet;

use super::waits;
use crate::common::Occupancy;
use crate::limits::thresholds;
use crate::requests::Requests;

/// The time for which a unit may be held.
#[derive(Clone, Copy, Debug)]
pub(super) struct Hold {
    /// Each lane has its own units, as the instances of a service do.
    pub(super) lane: u32,
    pub(super) from_ns: i64,
    pub(super) until_ns: i64,
    /// The session, or else the request. Its own next span is no handover.
    pub(super) owner: u64,
    pub(super) request: u32,
    /// The node in or before which the wait lies.
    pub(super) node: u32,
}

/// Which part of a span holds the unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// All of it, and each instance of its service has its own units.
    PerHost,
    Whole,
    /// From the start of its first child.
    Children,
    /// From its end to the end of its parent, as with a `connect` span.
    RestOfParent,
}

impl Hold {
    pub(super) fn length_ns(&self) -> i64 {
        self.until_ns - self.from_ns
    }
}

impl Shape {
    /// The time in which `hold` may have waited for its unit.
    pub(super) fn wait_ns(self, requests: &Requests, hold: &Hold) -> i64 {
        match self {
            Shape::RestOfParent => requests.node(hold.node).own_ns,
            _ => waits::before_ns(requests, hold.node),
        }
    }
}

/// The holds of the nodes, sorted by lane and start.
pub(super) fn holds(requests: &Requests, nodes: &[u32], shape: Shape) -> Vec<Hold> {
    let hold = |index: &u32| {
        let node = requests.node(*index);
        let is_leaf = requests.is_leaf(*index);
        let lane = if shape == Shape::PerHost { node.host } else { 0 };
        let (from_ns, until_ns, waiting) = match shape {
            Shape::PerHost | Shape::Whole => (node.start_ns, node.end_ns, *index),
            Shape::Children if !is_leaf => (requests.node(index + 1).start_ns, node.end_ns, index + 1),
            Shape::RestOfParent if is_leaf => (node.end_ns, requests.node(node.parent).end_ns, *index),
            _ => return None,
        };
        let request = node.request;
        Some(Hold { lane, from_ns, until_ns, owner: owner(requests, request), request, node: waiting })
    };
    let mut holds: Vec<Hold> = nodes.iter().filter_map(hold).collect();
    holds.sort_by_key(|hold| (hold.lane, hold.from_ns));
    holds
}

pub(super) fn owner(requests: &Requests, request: u32) -> u64 {
    let session = requests.list[request as usize].session;
    if session == 0 { request.into() } else { session }
}

pub(super) fn lanes(holds: &[Hold]) -> impl Iterator<Item = &[Hold]> {
    holds.chunk_by(|one, other| one.lane == other.lane)
}

/// The most lanes that exist at once for some time. An instance that restarts has a new lane, which overlaps its old one briefly.
pub(super) fn lane_count(holds: &[Hold]) -> u32 {
    if holds.first().map(|hold| hold.lane) == holds.last().map(|hold| hold.lane) {
        return 1;
    }
    let period = |lane: &[Hold]| {
        // A busy instance that has got no requests for the lesser part of its life is draining, and its successor may already run.
        let mut seen = BTreeSet::new();
        let firsts: Vec<&Hold> = lane.iter().filter(|hold| seen.insert(hold.request)).collect();
        let from_ns = lane[0].from_ns;
        let until_ns = lane[lane.len() - 1].until_ns;
        let last_ns = firsts[firsts.len() - 1].until_ns;
        let drains = firsts.len() >= thresholds::SPAN_COUNT_MIN && until_ns - last_ns < last_ns - from_ns;
        (from_ns, if drains { last_ns } else { until_ns })
    };
    let present = Occupancy::new(lanes(holds).map(period));
    let least_s = thresholds::REPLICA_TIME_RATIO_MIN * present.seconds_from(1);
    let counts: Vec<u32> = (1..=present.peak()).collect();
    counts.partition_point(|count| present.seconds_from(*count) >= least_s).max(1) as u32
}

pub(super) fn occupancy(lane: &[Hold], shortened_ns: i64) -> Occupancy {
    Occupancy::new(lane.iter().map(|hold| (hold.from_ns, hold.until_ns - shortened_ns)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_instance_that_drains_beside_its_successor_is_no_further_replica() {
        let hold = |lane, request: u32, at: u32| {
            let from_ns = 10 * i64::from(at);
            Hold { lane, from_ns, until_ns: from_ns + 5, owner: request.into(), request, node: 0 }
        };
        // The first instance works on its 500 requests until time 900, and the second gets all from time 500.
        let draining = (0..900).map(|at| hold(0, at % 500, at));
        let holds: Vec<Hold> = draining.chain((500..1000).map(|at| hold(1, at, at))).collect();
        assert_eq!(lane_count(&holds), 1);
        let busy: Vec<Hold> = (0..).zip(&holds).map(|(request, one)| Hold { request, ..*one }).collect();
        assert_eq!(lane_count(&busy), 2);
    }
}
