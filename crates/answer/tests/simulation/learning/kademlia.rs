//! Compares Kademlia routing with a slow reference implementation of its definition.

use ceiling_core::metrics::MetricKey::{RoutingHops, TaskLatencyMean};
use ceiling_core::random::mixed;

use super::ring::{Ring, keys};
use super::{MS, S, Tiny, assert_close, assert_ns, decision, per_task};

const HOP: u64 = 10 * MS;

/// Returns all agents, ordered by their XOR distance from `key`.
fn by_distance(positions: &[u64], key: u64) -> Vec<u32> {
    let mut agents: Vec<u32> = (0..positions.len() as u32).collect();
    agents.sort_by_key(|agent| positions[*agent as usize] ^ key);
    agents
}

/// Returns the number of hops from `from` to the owner of `key`, if each agent has one contact per prefix. The contact
/// is drawn from the agents with that prefix, sorted by position.
fn hops_by_one_contact(positions: &[u64], from: u32, key: u64) -> u64 {
    let (mut at, mut hop_count) = (from, 0);
    while at != by_distance(positions, key)[0] {
        at = next_by_one_contact(positions, at, key);
        hop_count += 1;
    }
    hop_count
}

fn next_by_one_contact(positions: &[u64], at: u32, key: u64) -> u32 {
    let position = positions[at as usize];
    for bit in (0..64).rev().filter(|bit| (position ^ key) >> bit & 1 == 1) {
        let mut all: Vec<u64> = positions
            .iter()
            .copied()
            .filter(|other| (other ^ position).checked_ilog2() == Some(bit))
            .collect();
        all.sort_unstable();
        if !all.is_empty() {
            let draw = mixed(mixed(position, bit.into()), all.len() as u64 - 1);
            let contact = all[((u128::from(draw) * all.len() as u128) >> 64) as usize];
            return positions.iter().position(|other| *other == contact).expect("the contact is an agent")
                as u32;
        }
    }
    unreachable!("only the owner has no closer contact")
}

/// Network latency is the only cost, so a pull takes one latency per hop and one for the answer.
fn check_hops(agent_count: u32, prefix_contacts: u32, hops: impl Fn(&[u64], u32, u64) -> u64) {
    let planes = format!(
        "coordination.independent = {{}}\ntransport.latency = \"10 ms\"\n\
         learning.outcome_routing = {{ dht = \"kademlia\", prefix_contacts = {prefix_contacts}, mode = \"pull\" }}"
    );
    for problem in [7, 8, 9] {
        let settings = ["agent.send=0 s", "agent.handle=0 s"];
        let rows = format!("0,1,{problem}\n900,1,77");
        let summary = Tiny { agent_count, rows: &rows, planes: &planes, settings: &settings }.run();
        let ring = Ring::of(agent_count);
        let each: Vec<Vec<u64>> = [(0, problem), (1, 77)]
            .map(|(number, problem)| {
                let agent = decision(&summary, number).agent;
                keys(problem, 8).iter().map(|key| hops(ring.positions(), agent, *key)).collect()
            })
            .to_vec();
        println!("{agent_count} agents, {prefix_contacts} contacts: {each:?}");
        // A pull from the agent's own bucket takes no time.
        let pull_ns = |hops: &Vec<u64>| match hops.iter().max() {
            Some(0) | None => 0,
            Some(most) => (most + 1) * HOP,
        };
        assert_ns(&summary, TaskLatencyMean, (pull_ns(&each[0]) + pull_ns(&each[1])) as f64 / 2.0 + S as f64);
        // In each band, the pull and the publish take the same route.
        let all: u64 = each.iter().flatten().sum();
        assert_close(&summary, RoutingHops, all as f64 / 16.0);
        assert!((per_task(&summary, "pull") - all as f64 / 2.0).abs() < 1e-9);
    }
}

#[test]
fn hop_counts_with_one_contact_per_prefix_match_the_reference() {
    for agent_count in [2, 50, 700] {
        check_hops(agent_count, 1, hops_by_one_contact);
    }
}

/// With 21 agents and 20 contacts per prefix, every agent knows the owner of every key.
#[test]
fn an_agent_that_knows_all_others_needs_one_hop() {
    check_hops(21, 20, |positions, from, key| u64::from(by_distance(positions, key)[0] != from));
}
