//! Bucket replication in outcome routing: which holder answers a pull, and what survives the loss of a holder.

use ceiling_core::metrics::Manner::{Reused, Solved};
use ceiling_core::metrics::MetricKey::{HottestStation, Reuse, RoutingHops};
use ceiling_core::metrics::RunSummary;
use ceiling_testing::{every, two_forms};

use super::ring::{Ring, keys};
use super::{
    FREE_HUB, HANDLE, REUSE, S, SEND, Tiny, WIRE, assert_close, decided_at, decision, manners, per_task,
};
use crate::sweep::Sweep;

const AGENTS: u32 = 6;
/// Time from a task's arrival until its agent starts a lookup: the trip to the zero-cost hub, and the instruction back.
const UNTIL_CONSULT: u64 = 2 * WIRE + HANDLE;
/// A pull and its answer. Each is sent, crosses the network and is handled.
const PULL_ROUND_TRIP: u64 = 2 * (SEND + WIRE + HANDLE);

/// Finds a problem whose only bucket has three holders that satisfy `is_wanted`, on a ring of six agents.
fn problem_with_holders(is_wanted: impl Fn(&[u32]) -> bool) -> u64 {
    let ring = Ring::of(AGENTS);
    (1..).find(|problem| is_wanted(&ring.holders(keys(*problem, 1)[0], 3))).expect("some problem matches")
}

/// Gives `problem` to agent 0, and then to agent 1.
fn run_twice(problem: u64, route: &str, mode: &str) -> RunSummary {
    let rows = format!("0,5,{problem}\n20,5,{problem}");
    let planes = format!(
        "{FREE_HUB}\nlearning.outcome_routing = {{ {route}, mode = \"{mode}\", bands = \"1x64\", holders = 3 }}"
    );
    let summary = Tiny { agent_count: AGENTS, rows: &rows, planes: &planes, settings: &[] }.run();
    assert_eq!([0, 1].map(|number| decision(&summary, number).agent), [0, 1]);
    assert_eq!(manners(&summary), [Solved, Reused]);
    summary
}

/// Both tasks pull, and one publishes. The publish goes to the owner, which copies it to the other two holders.
#[test]
fn a_packet_is_copied_to_the_other_holders() {
    let problem = problem_with_holders(|holders| holders.iter().all(|holder| *holder > 1));
    let summary = run_twice(problem, "route = \"index\"", "pull");
    assert_close(&summary, RoutingHops, 1.0);
    assert!((per_task(&summary, "publish") - 3.0 / 2.0).abs() < 1e-12);
    assert!((per_task(&summary, "pull") - 2.0 / 2.0).abs() < 1e-12);
    assert!((per_task(&summary, "subscribe")).abs() < 1e-12);
    assert_eq!(decided_at(&summary, 0), UNTIL_CONSULT + PULL_ROUND_TRIP + 5 * S);
    assert_eq!(decided_at(&summary, 1), 20 * S + UNTIL_CONSULT + PULL_ROUND_TRIP + REUSE);
}

/// Agent 1 is a successor of the owner, so it holds a replica and sends no pull.
#[test]
fn a_holder_answers_its_own_pull_locally() {
    let problem = problem_with_holders(|holders| holders[1..].contains(&1) && !holders.contains(&0));
    for route in ["route = \"index\"", "route = \"dht\""] {
        let summary = run_twice(problem, route, "pull");
        assert_eq!(decided_at(&summary, 1), 20 * S + UNTIL_CONSULT + REUSE);
    }
}

/// If pushes are enabled, the holder that answers a pull forwards the subscription to the owner.
#[test]
fn a_replica_holder_forwards_the_subscription_to_the_owner() {
    let problem = problem_with_holders(|holders| holders[1..].contains(&1) && !holders.contains(&0));
    let summary = run_twice(problem, "route = \"index\"", "both");
    let from_others = 1.0 / 2.0;
    // Agent 0 may have pulled from a holder other than the owner.
    let subscribed = per_task(&summary, "subscribe");
    let is_forwarded_twice = (subscribed - 2.0 * from_others).abs() < 1e-12;
    assert!(is_forwarded_twice || (subscribed - from_others).abs() < 1e-12, "{subscribed}");
    // Forwarding subscriptions between holders does not add publish messages.
    assert!((per_task(&summary, "publish") - 3.0 / 2.0).abs() < 1e-12);
}

/// If every agent holds every bucket, each outcome is copied to all agents.
#[test]
fn no_pulls_are_sent_if_every_agent_is_a_holder() {
    let problem = problem_with_holders(|holders| holders[0] > 1);
    for dht in ["chord", "kademlia"] {
        let route = format!("dht = \"{dht}\", route = \"dht\"");
        let rows = format!("0,5,{problem}\n20,5,{problem}");
        let planes = format!(
            "{FREE_HUB}\nlearning.outcome_routing = {{ {route}, mode = \"pull\", bands = \"1x64\", holders = 9 }}"
        );
        let summary = Tiny { agent_count: AGENTS, rows: &rows, planes: &planes, settings: &[] }.run();
        assert_eq!(manners(&summary), [Solved, Reused]);
        assert_eq!(decided_at(&summary, 1), 20 * S + UNTIL_CONSULT + REUSE);
        assert!(per_task(&summary, "pull").abs() < 1e-12);
    }
}

/// Forty agents without memory, which pull the same problem again and again.
const HOT: &str = r#"
    agents = [40]
    replicates = 3
    duration = "450 s"
    warm_up = "50 s"
    agent = { send = "5 ms", handle = "5 ms" }
    workload.arrivals.closed = { think = "1 s" }
    workload.task.solve = { exponential = { mean = "4 s" } }
    workload.problems = { count = 1, families = 1 }
    knowledge.memory = 0
    [[topology]]
    name = "hot"
    coordination.independent = {}
    learning.outcome_routing = { mode = "pull", bands = "1x64" }
"#;

fn swarm(dht: &str, route: &str, holders: u32, more: &[&str]) -> Sweep {
    let routing = [format!("dht={dht}"), format!("route={route}"), format!("holders={holders}")];
    let routing = routing.map(|setting| format!("topology.hot.learning.outcome_routing.{setting}"));
    let settings: Vec<&str> = routing.iter().map(String::as_str).chain(more.iter().copied()).collect();
    Sweep::of_text(HOT, &settings)
}

/// Each of three holders gets a third of the pulls of the other 37 agents. A single holder gets all pulls of 39 agents.
#[test]
fn holders_share_the_pulls_of_a_hot_bucket() {
    for (dht, route) in [("chord", "index"), ("kademlia", "index"), ("kademlia", "dht")] {
        let [single, replicated] =
            [1, 3].map(|holders| swarm(dht, route, holders, &[]).mean("hot", 40, HottestStation));
        let ratio = replicated / single;
        println!("{dht}, {route}: {single} with one holder, {replicated} with three");
        assert!((ratio / (37.0 / 3.0 / 39.0) - 1.0).abs() < 0.1, "{ratio}");
    }
}

/// With Chord, every pull passes through the owner's predecessor, which picks the holder. The predecessor is then
/// nearly as busy as a single owner.
#[test]
fn with_chord_the_predecessor_remains_a_hot_spot() {
    let [single, replicated] =
        [1, 3].map(|holders| swarm("chord", "dht", holders, &[]).mean("hot", 40, HottestStation));
    assert!(replicated > 0.85 * single, "{single} with one holder, {replicated} with three");
}

/// Agents leave and rejoin. When a holder is replaced, the remaining holders send the bucket to the new one.
#[test]
fn a_bucket_survives_the_loss_of_a_holder() {
    two_forms!();
    let churn = [
        "topology.hot.learning.outcome_routing.churn=0.02 /s",
        "topology.hot.learning.outcome_routing.bands=8x8",
        "workload.problems={ count = 30, families = 30, popularity = 0 }",
    ];
    let routes = [("chord", "dht"), ("chord", "index"), ("kademlia", "dht"), ("kademlia", "index")];
    for (dht, route) in every(3, routes) {
        let [single, replicated] =
            [1, 3].map(|holders| 1.0 - swarm(dht, route, holders, &churn).mean("hot", 40, Reuse));
        println!("{dht}, {route}: {single} solved from scratch with one holder, {replicated} with three");
        assert!(replicated < single / 2.0, "{dht}, {route}: {single} with one, {replicated} with three");
    }
}
