//! The number of hops that Kademlia routing needs to reach the agent closest to a key by XOR distance.

use ceiling_core::metrics::MetricKey::{self, Messages, RoutingHops};
use ceiling_testing::{sized, two_forms};

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

const CONTACTS: &str = "oracles/kademlia_hops.toml";

/// Agent counts, and the mean number of hops with 20 contacts per prefix: first the published value, then a more
/// precise one computed from the definition.
const HOPS: [(u32, f64, f64); 2] = [(1_000, 1.93, 1.929), (10_000, 2.52, 2.525)];

/// Each task sends one outcome and one subscription to the rendezvous agent of each of two bands.
const ROUTED_PER_TASK: f64 = 4.0;

#[test]
fn hop_counts_match_kademlia() {
    two_forms!(6);
    let contacts = Sweep::of_file(CONTACTS, sized(&["agents=[1000]"], &[]));
    for (agent_count, published, hops) in HOPS.into_iter().take(contacts.cells.len()) {
        let found = contacts.mean("contacts", agent_count, RoutingHops);
        assert!(
            (found / published - 1.0).abs() < 0.03,
            "found {found}, but the published value is {published}"
        );
        let claims = [(RoutingHops, hops), (Messages, ROUTED_PER_TASK * hops)];
        assert_agrees(&contacts, "contacts", agent_count, &claims);
    }
}

/// The two counts are independent. The strategy counts hops when a message reaches its rendezvous agent, and the
/// simulation counts messages when an inbox has handled them.
#[test]
fn every_hop_is_a_message_that_an_inbox_handles() {
    two_forms!();
    let contacts = Sweep::of_file(CONTACTS, sized(&["replicates=1"], &[]));
    for summary in contacts.summaries() {
        let of = |metric: MetricKey| summary.figures.value(metric).expect("tasks were completed");
        let (hops, counts) = (of(RoutingHops), summary.counts);
        assert!((ROUTED_PER_TASK * hops - of(Messages)).abs() < 1e-9);
        assert_eq!((counts.in_flight, counts.dropped), (0, 0));
        assert_eq!(counts.delivered, (ROUTED_PER_TASK * hops * counts.completed as f64).round() as u64);
    }
}

#[test]
fn the_comparison_detects_fewer_contacts_and_more_agents() {
    for change in ["topology.learning.outcome_routing.prefix_contacts=10", "agents=[1500]"] {
        let settings = ["agents=[1000]", "replicates=20", change];
        let sweep = Sweep::of_file(CONTACTS, &settings);
        let agent_count = sweep.scenario.agents.of_first_cell();
        assert_disagrees(&sweep, "contacts", agent_count, &[(RoutingHops, HOPS[0].2)]);
    }
}
