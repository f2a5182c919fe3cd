//! Collects the durations of spans and gaps, to test whether they grow with the load.

use std::collections::BTreeMap;

use super::contention::{self, Timed};
use super::token_fit::{TokenFit, terms};
use crate::common::Sample;
use crate::limits::thresholds;
use crate::requests::{Label, Outcome, Requests};

/// The factor by which the calls of a model take longer under load, if they do.
pub(crate) fn slowdown_of_calls(requests: &Requests, label: Label) -> Option<f64> {
    contention::slowdown(
        without_token_effects(requests, leaves_and_gaps(requests).0.get(&label)?),
        thresholds::BATCH_SLOWDOWN_MIN.get(),
    )
}

/// By label: the first leaf of each complete request. By recording: the mean gap of each such request.
pub(crate) fn leaves_and_gaps(requests: &Requests) -> (BTreeMap<Label, Vec<u32>>, Vec<Vec<Timed>>) {
    let mut leaves: BTreeMap<Label, Vec<u32>> = BTreeMap::new();
    let mut gaps: Vec<Vec<Timed>> = vec![Vec::new(); requests.recording_count];
    for request in requests.list.iter().filter(|request| request.is_inner && !request.is_probe) {
        let Some(recording) = request.recording else { continue };
        let (mut total_ns, mut count) = (0, 0);
        for (index, node) in request.nodes.clone().map(|index| (index, requests.node(index))) {
            let is_leaf = requests.is_leaf(index);
            (total_ns, count) = (total_ns + node.gap_ns + if is_leaf { 0 } else { node.own_ns }, count + 1);
            // The calls of one request are not independent, so only its first counts.
            let own = leaves.entry(node.label).or_default();
            if is_leaf
                && node.outcome == Outcome::Done
                && own.last().is_none_or(|last| *last < request.nodes.start)
            {
                own.push(index);
            }
        }
        gaps[usize::from(recording)].push((requests.node(request.nodes.start).start_ns, total_ns / count));
    }
    (leaves, gaps)
}

/// By recording: the starts of the nodes, and the durations that they would have with the mean tokens.
pub(crate) fn without_token_effects(requests: &Requests, nodes: &[u32]) -> Vec<Vec<Timed>> {
    let calls = nodes.iter().map(|node| requests.node(*node));
    let token_fit = TokenFit::fit(calls.clone().map(|call| (terms(call), call.own_ns as f64 / 1e9)));
    let mean_s = calls.map(|call| call.own_ns as f64 / 1e9).collect::<Sample>().mean_s();
    let mut times = vec![Vec::new(); requests.recording_count];
    for node in nodes {
        let (call, recording) = (requests.node(*node), requests.request_of(*node).recording.unwrap_or(0));
        times[usize::from(recording)]
            .push((call.start_ns, (call.own_ns as f64 * mean_s / token_fit.seconds(terms(call))) as i64));
    }
    times
}
