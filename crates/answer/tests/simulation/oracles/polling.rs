//! The delay that polling adds to a hand-off, and the inbox utilization that standing polls cause.

use ceiling_core::metrics::MetricKey::{HottestStation, PollGapMean, WireMean};
use ceiling_model::swarm::Role;
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::{Sweep, load_file};

const D_S: f64 = 0.2;

#[test]
fn a_hand_off_waits_half_a_poll_interval_at_any_agent_count() {
    two_forms!(9);
    let sweep = Sweep::of_file("oracles/poll_gap.toml", &[]);
    assert_agrees(&sweep, "polling", 3, &[(PollGapMean, 2.0 * D_S / 2.0)]);
    assert_agrees(&sweep, "polling", 300, &[(PollGapMean, 2.0 * D_S / 2.0)]);
}

#[test]
fn a_poll_in_flight_when_a_step_ends_has_no_gap() {
    const L_S: f64 = 0.05;
    let sweep = Sweep::of_file("oracles/poll_gap.toml", &["topology.transport.latency=50 ms", "agents=[3]"]);
    let gap_s = (D_S - L_S) * (D_S - L_S) / D_S;
    // A poll is in flight with probability L ÷ D, and has then already traveled for L ÷ 2 on average.
    let wire_s = 2.0 * L_S + 2.0 * (2.0 * L_S - L_S / D_S * L_S / 2.0);
    assert_agrees(&sweep, "polling", 3, &[(PollGapMean, gap_s), (WireMean, wire_s)]);
    assert_disagrees(&sweep, "polling", 3, &[(PollGapMean, D_S)]);
}

#[test]
fn the_comparison_detects_a_different_poll_interval() {
    two_forms!(4);
    let interval = "topology.coordination.point_to_point.poll_interval=210 ms";
    let sweep = Sweep::of_file("oracles/poll_gap.toml", &[interval, "agents=[3]"]);
    assert_disagrees(&sweep, "polling", 3, &[(PollGapMean, D_S)]);
}

/// Returns the expected inbox utilization of the middle role: the polling load from the strategy's closed form, plus
/// 0.1 steps per second of 10 ms each.
fn utilization(overrides: &[&str]) -> f64 {
    let scenario = load_file(STANDING, overrides).scenario;
    let teams = Role::divide(&scenario.roles, 30);
    let plane = &scenario.topologies[0].coordination;
    let load = plane.inbox_load(&scenario.costs, &scenario.workload.graph, &teams);
    load.expect("standing polls have a closed form") + 0.1 * 0.01
}

const STANDING: &str = "oracles/standing_polls.toml";

/// The amount by which the busiest of ten inboxes exceeds the mean utilization. Steps go to random agents, so each gets
/// a Poisson number of 10 ms steps, with a mean of 12 in 120 s. The expected maximum of ten is 1.54 standard deviations
/// above the mean.
const BUSIEST_EXCESS: f64 = 1.54 * 3.46 * 0.01 / 120.0;

#[test]
fn inbox_utilization_under_standing_polls_matches_the_closed_form() {
    two_forms!(9);
    assert!(
        (utilization(&[]) - 0.7).abs() < 1e-9,
        "expected 20 × 6.99 ms ÷ 200 ms + 0.1 %, found {}",
        utilization(&[])
    );
    let below = Sweep::of_file(STANDING, &[]);
    assert_agrees(&below, "polling", 30, &[(HottestStation, utilization(&[]) + BUSIEST_EXCESS)]);
    let quicker = Sweep::of_file(STANDING, &["agent.handle=3.8 ms"]);
    assert_disagrees(&quicker, "polling", 30, &[(HottestStation, utilization(&[]))]);
    let busiest = utilization(&["agent.handle=3.8 ms"]) + BUSIEST_EXCESS;
    assert_agrees(&quicker, "polling", 30, &[(HottestStation, busiest)]);
}

#[test]
fn polling_above_capacity_saturates_the_inbox() {
    two_forms!(4);
    let interval = "topology.coordination.point_to_point.poll_interval=107 ms";
    assert!((utilization(&[interval]) - 1.3).abs() < 0.01);
    let beyond = Sweep::of_file(STANDING, &[interval]).cell("polling", 30).values_of(HottestStation);
    assert!(beyond.len() == 8 && beyond.iter().all(|utilization| *utilization > 0.98), "{beyond:?}");
}
