//! Removes the waits for a limit whose size is known.

use std::collections::BTreeMap;

use ceiling_core::random::mixed;

use super::calls::{Calls, Server, token_fits};
use super::queue;
use super::step;
use crate::common::{Occupancy, Sample, grouped, quantile_of};
use crate::limits::thresholds;
use crate::requests::{Label, Node, Recording, Requests};

/// In a sampled recording, the gaps at this quantile are taken to contain no wait.
const UNDELAYED_QUANTILE: f64 = 0.1;
/// Sampled calls keep their own durations if they were served for this fraction of their time.
const SERVED_RATIO_MIN: f64 = 0.9;
/// Sampled spans have waited before their start if the gaps exceed the usual one by this fraction of their duration.
const GAP_WAIT_RATIO_MIN: f64 = 0.01;
/// Sampled spans may seem to occupy this many times their slots, besides chance.
const BUSY_FACTOR_MAX: f64 = 1.1;
/// Chance adds up to this many standard errors.
const BUSY_ERRORS_MAX: f64 = 4.0;
/// No call waits if the slots exceed this many times the calls that are present, plus `AMPLE_SLOTS_MARGIN`.
const AMPLE_SLOTS_FACTOR: f64 = 4.0;
/// The further slots that cover the bursts of a low load.
const AMPLE_SLOTS_MARGIN: f64 = 20.0;
/// The steps of the search for the number of busy slots.
const BISECTION_COUNT: usize = 30;

/// The gaps that directly precede the start of a node.
pub(super) fn before_ns(requests: &Requests, node: u32) -> i64 {
    requests.entry(node).map(|node| requests.node(node).gap_ns).sum()
}

/// Takes `excess_ns` from the longest of those gaps.
pub(super) fn shorten(requests: &mut Requests, node: u32, excess_ns: i64) {
    let longest = requests.entry(node).max_by_key(|node| requests.node(*node).gap_ns).unwrap_or(node);
    let longest = requests.node_mut(longest);
    longest.gap_ns = (longest.gap_ns - excess_ns.max(0)).max(0);
    longest.may_wait = true;
}

/// Moves time from the gap before each of `nodes` into it, because a unit is not free during that time.
pub(super) fn add_overhead(requests: &mut Requests, nodes: &[u32], overhead_ns: i64) {
    for node in nodes.iter().filter(|_| overhead_ns > 0) {
        shorten(requests, *node, overhead_ns);
        requests.node_mut(*node).own_ns += overhead_ns;
    }
}

/// For a name: the median gap of those nodes with that name that are `free` of waits, or else of all of them.
pub(super) fn usual_gaps(requests: &Requests, free: &[(u32, i64)]) -> impl Fn(Label) -> i64 + use<> {
    let by_label = grouped(free.iter().map(|(node, gap_ns)| (requests.node(*node).label, *gap_ns as f64)));
    let of_all = quantile_of(free.iter().map(|(_, gap_ns)| *gap_ns as f64), 0.5);
    let medians: BTreeMap<Label, f64> =
        by_label.into_iter().map(|(label, gaps)| (label, quantile_of(gaps.into_iter(), 0.5))).collect();
    move |label| medians.get(&label).copied().unwrap_or(of_all) as i64
}

/// Shortens each gap before one of `nodes` in which at least `level` of them were running, to the median of the other gaps.
pub(super) fn remove_before(requests: &mut Requests, nodes: &[u32], level: f64) {
    let occupancy = requests.occupancy(nodes);
    let has_waited = |(node, wait_ns): &(u32, i64)| {
        let at = |quarters: i64| occupancy.at(requests.node(*node).start_ns - wait_ns * quarters / 4 - 1);
        (1..=3).any(|quarters| f64::from(at(quarters)) >= level)
    };
    let (waited, free): (Vec<_>, Vec<_>) =
        nodes.iter().map(|node| (*node, before_ns(requests, *node))).partition(has_waited);
    let is_always_full = free.len() as f64 <= thresholds::FREE_RATIO_MIN * nodes.len() as f64;
    let usual_ns = usual_gaps(requests, &free);
    for (node, wait_ns) in waited.into_iter().chain(free.into_iter().filter(|_| is_always_full)) {
        let kept_ns = if is_always_full { 0 } else { usual_ns(requests.node(node).label) };
        shorten(requests, node, wait_ns - kept_ns);
    }
}

/// Removes the waits of the `nodes` of one recording for a `server`. Returns `false` if more of them ran at once.
pub(super) fn remove(requests: &mut Requests, nodes: &[u32], server: Server) -> bool {
    let calls = Calls::collect(requests, nodes);
    if calls.occupancy.peak() <= server.slots {
        remove_before(requests, nodes, server.slots.into());
    } else if nodes.iter().any(|node| !requests.is_leaf(*node) || requests.node(*node).is_queued) {
        // The wait is over when the first innermost span starts.
        let held =
            |node: &u32| (requests.node(first_leaf(requests, *node)).start_ns, requests.node(*node).end_ns);
        let times: Vec<(i64, i64)> = nodes.iter().map(held).collect();
        let running = Occupancy::new(times.iter().copied());
        let above_count = times.iter().filter(|one| running.at(one.0) > server.slots + 1).count();
        if above_count as f64 > thresholds::EARLY_RATIO_MAX * nodes.len() as f64 {
            return false;
        }
        for ((node, begins_ns), own) in nodes.iter().zip(calls.service_starts(server.slots)).zip(times) {
            requests.remove_start(*node, begins_ns.min(own.0));
        }
        remove_before(requests, nodes, server.slots.into());
        return true;
    } else if !calls.is_feasible(server.slots) {
        return step::remove_waits(requests, nodes, server.slots);
    }
    queue::remove_waits(requests, nodes, &calls, server);
    true
}

pub(super) fn first_leaf(requests: &Requests, node: u32) -> u32 {
    (node..).find(|inner| requests.is_leaf(*inner)).expect("every subtree has a leaf")
}

/// Estimates the waits of the `nodes` of a sampled recording, which does not show what they waited for. Returns `false` if the
/// `slots` cannot have served them.
pub(super) fn remove_sampled(requests: &mut Requests, nodes: &[u32], slots: u32, sample: &Recording) -> bool {
    let leaves: Vec<u32> = nodes.iter().map(|node| first_leaf(requests, *node)).collect();
    let gaps_ns = |(node, leaf): (&u32, &u32)| {
        before_ns(requests, *node) + (node + 1..=*leaf).map(|inner| requests.node(inner).gap_ns).sum::<i64>()
    };
    let gaps: Sample = nodes.iter().zip(&leaves).map(|pair| gaps_ns(pair) as f64).collect();
    let durations: Sample = requests.select(nodes).map(Node::recorded_s).collect();
    let usual_ns = gaps.quantile(UNDELAYED_QUANTILE);
    let are_queued = requests.select(nodes).any(|node| node.is_queued);
    if are_queued
        || leaves != nodes
        || gaps.mean_s() - usual_ns > GAP_WAIT_RATIO_MIN * 1e9 * durations.mean_s()
    {
        let held_ns =
            |(node, leaf): (&u32, &u32)| (requests.node(*node).end_ns - requests.node(*leaf).start_ns) as f64;
        let busy =
            sample.weight * nodes.iter().zip(&leaves).map(held_ns).sum::<f64>() / 1e9 / sample.seconds();
        let is_possible =
            busy <= f64::from(slots) * (BUSY_FACTOR_MAX + BUSY_ERRORS_MAX / (nodes.len() as f64).sqrt());
        for ((node, leaf), gap_ns) in nodes.iter().zip(leaves).zip(gaps.values()) {
            let longest = (*node..=leaf).max_by_key(|inner| before_ns(requests, *inner)).unwrap_or(leaf);
            shorten(requests, longest, (gap_ns - usual_ns) as i64);
        }
        return is_possible;
    }
    let offered = sample.weight * nodes.len() as f64 / sample.seconds() * durations.mean_s();
    keep_service(requests, nodes, service_ratio(offered, slots, durations.cv()));
    true
}

/// Shortens calls to the fraction `ratio` of their total time. If much of it was a wait, the long calls are those of congested
/// periods. Each call then gets a part of the deviation of a random other one, so that no period seems to have slow calls.
fn keep_service(requests: &mut Requests, nodes: &[u32], ratio: f64) {
    let calls = Calls::collect(requests, nodes).list;
    let own_ns: Vec<f64> = requests.select(nodes).map(|node| node.own_ns as f64).collect();
    let token_fits = token_fits(calls.iter().zip(own_ns.iter().map(|own_ns| own_ns / 1e9)));
    let expected_ns = |index: usize| 1e9 * calls[index].expected_s(&token_fits);
    let service_ns = |index: usize| {
        let other = (mixed(1, index as u64) % nodes.len() as u64) as usize;
        if ratio < SERVED_RATIO_MIN {
            expected_ns(index) * libm::pow(own_ns[other] / expected_ns(other), ratio)
        } else {
            own_ns[index]
        }
    };
    let factor = ratio * own_ns.iter().sum::<f64>() / (0..nodes.len()).map(service_ns).sum::<f64>();
    for (index, node) in nodes.iter().enumerate() {
        requests.node_mut(*node).own_ns = (factor * service_ns(index)) as i64;
    }
}

/// The fraction of their time that calls are served, if `present` are in a queue with `slots` on average. It follows from the
/// approximation of Allen and Cunneen.
fn service_ratio(present: f64, slots: u32, cv: f64) -> f64 {
    if f64::from(slots) > AMPLE_SLOTS_FACTOR * present + AMPLE_SLOTS_MARGIN {
        return 1.0;
    }
    let mut low = 0.0;
    let mut high = present.min(slots.into());
    for _ in 0..BISECTION_COUNT {
        let busy = f64::midpoint(low, high);
        let count = f64::from(slots);
        let loss = (1..=slots).fold(1.0, |loss, slot| busy * loss / (f64::from(slot) + busy * loss));
        let waits_ratio = loss / (1.0 - busy / count * (1.0 - loss));
        let waiting = waits_ratio * busy / (count - busy) * f64::midpoint(1.0, cv * cv);
        if busy + waiting > present {
            high = busy;
        } else {
            low = busy;
        }
    }
    if present > 0.0 { high / present } else { 1.0 }
}
