//! The number of hops that Chord routing needs to reach the owner of a key.

use ceiling_core::metrics::MetricKey::{self, Messages, RoutingHops};
use ceiling_core::metrics::RunSummary;
use ceiling_testing::{sized, two_forms};

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

const RINGS: &str = "oracles/chord_hops.toml";

/// Agent counts, and the mean number of hops to a key's owner over random rings.
const HOPS: [(u32, f64); 3] = [(256, 4.836), (1_024, 5.856), (4_096, 6.860)];

/// Each task sends one outcome and one subscription to the rendezvous agent of each of two bands.
const ROUTED_PER_TASK: f64 = 4.0;

fn metric_value(summary: &RunSummary, metric: MetricKey) -> f64 {
    summary.figures.value(metric).unwrap_or_else(|| panic!("no {}", metric.name()))
}

/// Returns the number of routed messages (publish, subscribe and pull) per task.
fn routed_messages(summary: &RunSummary) -> f64 {
    let routed = ["publish", "subscribe", "pull"];
    let of_kind = |kind: &&str| summary.traffic.iter().find(|traffic| traffic.kind == *kind);
    routed.iter().filter_map(of_kind).filter_map(|traffic| traffic.messages_per_task).sum()
}

#[test]
fn hop_counts_match_chord() {
    two_forms!(6);
    let rings = Sweep::of_file(RINGS, &[]);
    for (agent_count, hops) in HOPS {
        let claims = [(RoutingHops, hops), (Messages, ROUTED_PER_TASK * hops)];
        assert_agrees(&rings, "ring", agent_count, &claims);
    }
}

/// The two counts are independent. The strategy counts hops when a message reaches its rendezvous agent, and the
/// simulation counts messages when they are sent.
#[test]
fn every_hop_is_a_message_that_an_inbox_handles() {
    two_forms!();
    let rings = Sweep::of_file(RINGS, sized(&["replicates=1"], &[]));
    for summary in rings.summaries() {
        let (hops, messages) = (metric_value(summary, RoutingHops), routed_messages(summary));
        assert!((ROUTED_PER_TASK * hops - messages).abs() < 1e-9, "{hops} hops, {messages} messages");
        let counts = summary.counts;
        assert_eq!((counts.in_flight, counts.dropped), (0, 0));
        assert_eq!(counts.delivered, (messages * counts.completed as f64).round() as u64);
    }
}

/// In pull mode, too, each hop is one message, while answers return directly. Every message costs CPU time at the
/// inboxes.
#[test]
fn every_hop_of_a_pull_is_a_job_at_an_inbox() {
    let overrides = [
        "agents=[200]",
        "replicates=5",
        "agent.send=3 ms",
        "agent.handle=2 ms",
        "topology.ring.learning.outcome_routing.mode=pull",
    ];
    let sweep = Sweep::of_file(RINGS, &overrides);
    for summary in sweep.summaries() {
        let (hops, messages) = (metric_value(summary, RoutingHops), routed_messages(summary));
        assert!((ROUTED_PER_TASK * hops - messages).abs() < 1e-9, "{hops} hops, {messages} messages");
        assert_eq!((summary.counts.in_flight, summary.counts.dropped), (0, 0));
        // Each message costs 3 ms to send and 2 ms to handle.
        let cpu_s = metric_value(summary, MetricKey::CoordinationCpu);
        let all_messages = metric_value(summary, Messages);
        assert!((cpu_s - 0.005 * all_messages).abs() < 1e-9, "{cpu_s} s for {all_messages} messages");
    }
}

#[test]
fn index_routing_takes_one_hop() {
    let overrides = ["agents=[256]", "replicates=10", "topology.ring.learning.outcome_routing.route=index"];
    let sweep = Sweep::of_file(RINGS, &overrides);
    // A message takes one hop, unless its sender owns the bucket.
    let claims = [(RoutingHops, 1.0 - 1.0 / 256.0), (Messages, ROUTED_PER_TASK * (1.0 - 1.0 / 256.0))];
    assert_agrees(&sweep, "ring", 256, &claims);
}

#[test]
fn the_comparison_detects_a_different_ring_size() {
    let sweep = Sweep::of_file(RINGS, &["agents=[300]", "replicates=20"]);
    assert_disagrees(&sweep, "ring", 300, &[(RoutingHops, HOPS[0].1)]);
}
