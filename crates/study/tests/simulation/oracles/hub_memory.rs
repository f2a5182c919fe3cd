//! The cost of hub memory, compared with M/M/c//N.

use std::sync::LazyLock;

use ceiling_core::metrics::MetricKey::{HubCpu, HubTimeMean, Solves, TaskLatencyMean, Throughput};

use super::theory::ClosedHub;
use super::{assert_agrees, assert_disagrees};
use crate::sweep::{PLAINLY, Sweep, load_file};

/// Selects the cells that the tests need. `look_up` runs at four of the published agent counts, and `filing` at one.
fn is_wanted(topology: &str, agent_count: u32) -> bool {
    match topology {
        "look_up" => [100, 200, 400, 1_000].contains(&agent_count),
        "filing" => agent_count == 200,
        _ => [180, 335].contains(&agent_count),
    }
}

static WITH_MEMORY: LazyLock<Sweep> = LazyLock::new(|| {
    let loaded = load_file("oracles/hub_memory.toml", &[]);
    let names: Vec<String> =
        loaded.scenario.topologies.iter().map(|topology| topology.name.clone()).collect();
    Sweep::of_cells(loaded, &PLAINLY, |cell| is_wanted(&names[cell.topology], cell.agent_count))
});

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
    let cells = [("look_up", 100), ("look_up", 200), ("look_up", 400), ("look_up", 1_000), ("filing", 200)];
    for (topology, agent_count) in cells {
        let (busy_ratio, time_s) = HUB.solve(agent_count);
        let claims = [
            (HubCpu, busy_ratio),
            (HubTimeMean, time_s),
            (Throughput, f64::from(agent_count) / (HUB.think_s + time_s)),
            (Solves, 1.0),
        ];
        assert_agrees(&WITH_MEMORY, topology, agent_count, &claims);
    }
}

#[test]
fn the_sum_of_all_demands_determines_the_capacity() {
    assert!((DEMANDS_S.iter().sum::<f64>() - HUB.demand_s).abs() < 1e-12);
    for (agent_count, multiple) in [(180, 0.7), (335, 1.3)] {
        assert!((f64::from(agent_count) / capacity() - multiple).abs() < 0.005);
    }
    let per_core_s = HUB.demand_s / f64::from(HUB.cores);
    let below = WITH_MEMORY.mean("all", 180, Throughput) * per_core_s;
    assert_agrees(&WITH_MEMORY, "all", 180, &[(HubCpu, below)]);
    assert!((0.68..0.71).contains(&below), "{below}");
    let claims = [(HubCpu, 1.0), (Throughput, 1.0 / per_core_s), (TaskLatencyMean, 335.0 * per_core_s)];
    assert_agrees(&WITH_MEMORY, "all", 335, &claims);
}

#[test]
fn the_comparison_detects_a_change_in_each_memory_cost() {
    let (busy_ratio, time_s) = HUB.solve(200);
    let demands = [
        ("look_up", "learning.hub_memory.look_up={ exponential = { mean = '210 ms' } }"),
        ("look_up", "learning.hub_memory.filing=15 ms"),
        ("look_up", "coordination.hub.result=15 ms"),
        ("filing", "learning.hub_memory.filing={ exponential = { mean = '210 ms' } }"),
        ("filing", "learning.hub_memory.look_up=15 ms"),
        ("filing", "coordination.hub.send=15 ms"),
    ];
    for (topology, demand) in demands {
        let demand = format!("topology.{topology}.{demand}");
        let overrides = ["agents=[200]", "replicates=5", "duration=2000 s", demand.as_str()];
        let sweep = Sweep::of_file("oracles/hub_memory.toml", &overrides);
        assert_disagrees(&sweep, topology, 200, &[(HubCpu, busy_ratio), (HubTimeMean, time_s)]);
    }
}
