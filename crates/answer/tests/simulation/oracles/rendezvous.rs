//! The agent count at which the owner of the hottest bucket saturates.

use ceiling_core::metrics::MetricKey::{HottestStation, Messages, Solves, Throughput};
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

const HANDLE_S: f64 = 0.05;
const SEND_S: f64 = 0.02;
const FANOUT: f64 = 4.0;
/// The mean step duration. It is the whole cycle, because agents do not wait for their publish messages.
const CYCLE_S: f64 = 10.0;

/// The rendezvous agent's CPU time for each outcome that another agent publishes.
const OUTCOME_S: f64 = HANDLE_S + FANOUT * SEND_S;

/// The offered load on the rendezvous agent, from the outcomes and subscriptions of the other agents. Pushing its own
/// outcomes costs as much as it saves by not pushing to itself.
fn utilization(agent_count: u32) -> f64 {
    f64::from(agent_count - 1) * (OUTCOME_S + HANDLE_S) / CYCLE_S
}

/// The agent count at which the rendezvous agent saturates.
fn capacity() -> f64 {
    CYCLE_S / (OUTCOME_S + HANDLE_S)
}

#[test]
fn rendezvous_utilization_below_capacity_matches_the_message_costs() {
    two_forms!(9);
    let sweep = Sweep::of_file("oracles/rendezvous.toml", &["agents=[40]"]);
    println!("N* = {:.1} with subscriptions, {:.1} without", capacity(), CYCLE_S / OUTCOME_S);
    assert!((39.0 / capacity() - 0.7).abs() < 0.005, "the other 39 agents should be 70 % of the capacity");
    let claims = [
        (HottestStation, utilization(40)),
        (Throughput, 40.0 / CYCLE_S),
        (Solves, 1.0),
        // Each task causes a publish, a subscription and the pushes. The rendezvous agent sends none of these to
        // itself.
        (Messages, (2.0 + FANOUT) * (1.0 - 1.0 / 40.0)),
    ];
    assert_agrees(&sweep, "push", 40, &claims);
}

#[test]
fn a_saturated_rendezvous_agent_does_not_reduce_throughput() {
    let sweep = Sweep::of_file("oracles/rendezvous.toml", &["agents=[73]", "duration=1100 s"]);
    assert!((73.0 / capacity() - 1.3).abs() < 0.015);
    let busiest = sweep.cell("push", 73).values_of(HottestStation);
    println!("at {:.3} × capacity: {busiest:?}", 73.0 / capacity());
    assert!(busiest.iter().all(|busy| *busy > 0.98), "{busiest:?}");
    assert_agrees(&sweep, "push", 73, &[(Throughput, 73.0 / CYCLE_S)]);
}

#[test]
fn the_comparison_detects_a_change_in_each_rendezvous_cost() {
    two_forms!(9);
    let demands = [
        "agent.send=25 ms",
        "agent.handle=57 ms",
        "agent.cpu_per_kib=20 ms",
        "topology.push.learning.outcome_routing.fanout=5",
        "workload.task.solve={ exponential = { mean = '9 s' } }",
    ];
    for demand in demands {
        let sweep = Sweep::of_file("oracles/rendezvous.toml", &["agents=[40]", "replicates=6", demand]);
        assert_disagrees(&sweep, "push", 40, &[(HottestStation, utilization(40))]);
    }
}
