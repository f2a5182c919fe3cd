//! The agent count at which broadcasts saturate every inbox.

use ceiling_core::metrics::MetricKey::{
    CoordinationCpu, InboxBusyP50, Links, LinksError, Messages, Throughput,
};
use ceiling_core::metrics::RunStatus;
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

const HANDLE_S: f64 = 0.2;
const SEND_S: f64 = 0.05;
/// The mean step duration. It is the whole cycle, because agents do not wait for their broadcasts.
const CYCLE_S: f64 = 10.0;

const FASTER: &str = "workload.task.solve={ exponential = { mean = '8 s' } }";

/// The offered load on an inbox, which equals its utilization below saturation.
fn utilization(agent_count: u32) -> f64 {
    f64::from(agent_count - 1) * (HANDLE_S + SEND_S) / CYCLE_S
}

#[test]
fn inbox_utilization_below_capacity_matches_the_message_costs() {
    two_forms!(9);
    let sweep = Sweep::of_file("oracles/broadcast_bound.toml", &["agents=[29]"]);
    assert!((utilization(29) - 0.7).abs() < 1e-9);
    let claims = [
        (InboxBusyP50, utilization(29)),
        (CoordinationCpu, 28.0 * (HANDLE_S + SEND_S)),
        (Messages, 28.0),
        (Throughput, 29.0 / CYCLE_S),
    ];
    assert_agrees(&sweep, "broadcast", 29, &claims);
}

#[test]
fn saturated_inboxes_do_not_reduce_throughput() {
    two_forms!(25);
    let sweep = Sweep::of_file("oracles/broadcast_bound.toml", &["agents=[53]"]);
    assert!((utilization(53) - 1.3).abs() < 1e-9);
    let busy = sweep.cell("broadcast", 53).values_of(InboxBusyP50);
    assert!(busy.iter().all(|busy| *busy > 0.98), "{busy:?}");
    assert_agrees(&sweep, "broadcast", 53, &[(Throughput, 53.0 / CYCLE_S)]);
}

#[test]
fn ten_broadcasting_agents_have_45_links() {
    let sweep = Sweep::of_file("oracles/broadcast_bound.toml", &["agents=[10]", "replicates=2"]);
    assert_eq!(sweep.cell("broadcast", 10).values_of(Links), [45.0; 2]);
    assert_eq!(sweep.cell("broadcast", 10).values_of(LinksError), [0.0; 2]);
}

#[test]
fn the_comparison_detects_a_change_in_each_broadcast_cost() {
    two_forms!(9);
    for demand in ["agent.send=80 ms", "agent.handle=240 ms", FASTER] {
        let overrides = ["agents=[29]", "replicates=6", demand];
        let sweep = Sweep::of_file("oracles/broadcast_bound.toml", &overrides);
        assert_disagrees(&sweep, "broadcast", 29, &[(InboxBusyP50, utilization(29))]);
    }
}

/// With 10,000 broadcasting agents, the run ends when it exceeds its budget of messages in flight or of events.
#[test]
fn an_oversized_broadcast_stops_at_its_budget() {
    let large = ["agents=[10000]", "replicates=1", "duration=601 s"];
    let piled_up = ["budget.in_flight=300000"];
    let handled = ["budget.events=3000000", "agent.send=0 s", "agent.handle=0 s"];
    for budget in [&piled_up[..], &handled] {
        let sweep = Sweep::of_file("oracles/broadcast_bound.toml", &[&large, budget].concat());
        assert_eq!(sweep.cells[0].status(), RunStatus::Unstable, "{budget:?}");
    }
}
