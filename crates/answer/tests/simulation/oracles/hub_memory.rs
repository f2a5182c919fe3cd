//! The cost of hub memory, compared with M/M/c//N.

use ceiling_core::metrics::MetricKey::{HubCpu, HubTimeMean, Solves, TaskLatencyMean, Throughput};
use ceiling_testing::{every, sized, two_forms};

use super::theory::ClosedHub;
use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

fn simulate(topology: &str, agent_count: u32) -> Sweep {
    let overrides = [&*format!("agents=[{agent_count}]"), sized("warm_up=80 s", "warm_up=300 s")];
    Sweep::of_topology("oracles/hub_memory.toml", topology, &overrides)
}

const HUB: ClosedHub = ClosedHub { cores: 8, demand_s: 0.195, think_s: 6.078 };

/// The components of the hub's demand: D = handle + result + filing + lookup + send.
const DEMANDS_S: [f64; 5] = [0.015, 0.057, 0.057, 0.057, 0.009];

/// The agent count N at which the hub saturates: N D ÷ (Z + D) = c.
fn capacity() -> f64 {
    f64::from(HUB.cores) * (HUB.think_s + HUB.demand_s) / HUB.demand_s
}

/// Looking up and filing outcomes add to the hub's demand like any other cost.
#[test]
fn a_hub_with_memory_is_m_m_c_with_a_finite_source() {
    two_forms!(16);
    let cells = [("look_up", 100), ("look_up", 200), ("look_up", 400), ("look_up", 1_000), ("filing", 200)];
    for (topology, agent_count) in cells {
        let (utilization, time_s) = HUB.solve(agent_count);
        let claims = [
            (HubCpu, utilization),
            (HubTimeMean, time_s),
            (Throughput, f64::from(agent_count) / (HUB.think_s + time_s)),
            (Solves, 1.0),
        ];
        assert_agrees(&simulate(topology, agent_count), topology, agent_count, &claims);
    }
}

#[test]
fn the_sum_of_all_demands_determines_the_capacity() {
    two_forms!(9);
    assert!((DEMANDS_S.iter().sum::<f64>() - HUB.demand_s).abs() < 1e-12);
    for (agent_count, multiple) in [(180, 0.7), (335, 1.3)] {
        assert!((f64::from(agent_count) / capacity() - multiple).abs() < 0.005);
    }
    let per_core_s = HUB.demand_s / f64::from(HUB.cores);
    let sweep = simulate("all", 180);
    let below = sweep.mean("all", 180, Throughput) * per_core_s;
    assert_agrees(&sweep, "all", 180, &[(HubCpu, below)]);
    assert!((0.68..0.71).contains(&below), "{below}");
    let claims = [(HubCpu, 1.0), (Throughput, 1.0 / per_core_s), (TaskLatencyMean, 335.0 * per_core_s)];
    assert_agrees(&simulate("all", 335), "all", 335, &claims);
}

#[test]
fn the_comparison_detects_a_change_in_each_memory_cost() {
    two_forms!(9);
    let (utilization, time_s) = HUB.solve(200);
    let demands = [
        ("look_up", "learning.hub_memory.look_up={ exponential = { mean = '210 ms' } }"),
        ("look_up", "learning.hub_memory.filing=15 ms"),
        ("look_up", "coordination.hub.result=15 ms"),
        ("filing", "learning.hub_memory.filing={ exponential = { mean = '210 ms' } }"),
        ("filing", "learning.hub_memory.look_up=15 ms"),
        ("filing", "coordination.hub.send=15 ms"),
    ];
    for (topology, demand) in every(2, demands) {
        let demand = format!("topology.{topology}.{demand}");
        let overrides = [
            "agents=[200]",
            "replicates=5",
            "duration=2000 s",
            sized("warm_up=80 s", "warm_up=300 s"),
            &demand,
        ];
        let sweep = Sweep::of_topology("oracles/hub_memory.toml", topology, &overrides);
        assert_disagrees(&sweep, topology, 200, &[(HubCpu, utilization), (HubTimeMean, time_s)]);
    }
}
