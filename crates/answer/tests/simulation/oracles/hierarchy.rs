//! A hierarchy compared with theory: each leaf is a closed hub, and the root handles one request per quota of tasks.

use ceiling_core::metrics::MetricKey::{HottestStation, HubCpu, Throughput};
use ceiling_experiment::analysis::saturation;
use ceiling_testing::{tolerance, two_forms};

use super::assert_agrees;
use super::theory::ClosedHub;
use crate::sweep::{Sweep, load_file, loaded};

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

/// The mean number of tasks that a crash of the `target` loses, among 8 runs.
fn lost_count(work: &str, tree: &str, target: &str) -> f64 {
    let text = format!(
        "replicates = 8\n{work}\nfault = [{{ of = '{target}', at = '5 min', duration = '10 s' }}]
        topology = [{{ name = 'tree', coordination.hierarchy = {{ {tree} }} }}]"
    );
    Sweep::unreduced(loaded(&text, &[])).summaries().map(|run| run.counts.lost as f64).sum::<f64>() / 8.0
}

#[test]
fn a_crashed_leaf_loses_its_workflows_in_progress() {
    // By Little's law, 4 /s × 40 s = 160 are in progress. A mean of 8 Poisson counts of 40 has a standard error of 6 %.
    let work = "agents = [400]\nduration = '10 min'\nwarm_up = '2 min'\nworkload.arrivals.poisson.rate = '4 /s'
        workload.workflow.step = [{ name = 'draft', solve = '20 s' }, { name = 'review', after = ['draft'], solve = '20 s' }]";
    for (tree, target, expected) in
        [("levels = 1", "root", 160.0), ("levels = 2, fan_out = 4", "leaf 2", 40.0)]
    {
        let found = lost_count(work, tree, target);
        assert!((found / expected - 1.0).abs() < 0.2, "{target}: {found}");
    }
}

#[test]
fn the_root_and_each_leaf_lose_the_single_tasks_that_wait_there() {
    // No job ends before the crash, so 4 of the 100 have an agent, and the others wait at the root or at one of two leaves.
    let work = "agents = [4]\nworkload.backlog.jobs = 100\nworkload.task.solve = '10 min'";
    let [root, first, second] = ["root", "leaf 0", "leaf 1"]
        .map(|target| lost_count(work, "levels = 2, fan_out = 2, quota = 8, low_water = 2", target));
    assert!(
        root > 70.0 && first > 0.0 && (root + first + second - 96.0).abs() < 1e-9,
        "{root}, {first}, {second}"
    );
}
