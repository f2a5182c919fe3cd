//! A hierarchy compared with theory: each leaf is a closed hub, and the root handles one request per quota of tasks.

use ceiling_core::metrics::MetricKey::{HottestStation, HubCpu, Throughput};
use ceiling_experiment::analysis::saturation;
use ceiling_testing::{tolerance, two_forms};

use super::assert_agrees;
use super::theory::ClosedHub;
use crate::sweep::{Sweep, load_file};

const TREES: &str = "oracles/hierarchy.toml";

const LEAF: ClosedHub = ClosedHub { cores: 2, demand_s: 0.195, think_s: 6.078 };
/// The root's demand per task: the cost of a request divided by the quota.
const ROOT_DEMAND_S: f64 = 2.440 / 100.0;

fn capacity(topology: &str) -> f64 {
    let scenario = load_file(TREES, &[]).scenario;
    let found = scenario.topologies.iter().find(|found| found.name == topology);
    saturation(&scenario, found.expect("the topology exists")).expect("a tree saturates")
}

#[test]
fn leaves_behave_like_independent_closed_hubs() {
    two_forms!(25);
    let sweep = Sweep::of_topology(TREES, "leaves", &[]);
    for agent_count in [180, 336] {
        let (utilization, time_s) = LEAF.solve(agent_count / 4);
        let throughput_hz = f64::from(agent_count) / (LEAF.think_s + time_s);
        assert_agrees(&sweep, "leaves", agent_count, &[(Throughput, throughput_hz)]);
        // The maximum over four identical leaves is slightly above their mean utilization.
        let busy = sweep.mean("leaves", agent_count, HubCpu);
        assert!(
            (utilization..utilization * (1.0 + tolerance(0.03))).contains(&(busy + 1e-3)),
            "expected about {utilization}, found {busy}"
        );
    }
    assert!((capacity("leaves") - 257.35).abs() < 4.0, "{}", capacity("leaves"));
    assert!(sweep.mean("leaves", 336, HottestStation) > 0.98);
}

#[test]
fn the_root_handles_one_request_per_quota() {
    two_forms!(25);
    let sweep = Sweep::of_topology(TREES, "root", &[]);
    let throughput_hz = 180.0 / (6.078 + 0.001);
    let utilization = throughput_hz * ROOT_DEMAND_S;
    assert_agrees(&sweep, "root", 180, &[(HubCpu, utilization), (Throughput, throughput_hz)]);
    assert!((capacity("root") - (6.078 + ROOT_DEMAND_S) / ROOT_DEMAND_S).abs() < 1.0, "{}", capacity("root"));
    assert!(sweep.mean("root", 336, HubCpu) > 0.98);
    assert!((sweep.mean("root", 336, Throughput) / (1.0 / ROOT_DEMAND_S) - 1.0).abs() < tolerance(0.01));
}
