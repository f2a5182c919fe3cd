//! Hubs whose cores share a lock for a third of their work, compared with the machine repairman model.

use ceiling_core::metrics::MetricKey::{HubCpu, TaskLatencyMean, Throughput};
use ceiling_testing::two_forms;

use super::assert_agrees;
use super::theory::ClosedHub;
use crate::sweep::Sweep;

/// A saturated hub.
const HUB: &str = r#"
agents = [60]
replicates = 16
duration = "20000 s"
warm_up = "200 s"
agent = { send = "0 s", handle = "0 s" }
workload.arrivals.closed.think = "0 s"
workload.task.solve = "1 ms"
[[topology]]
name = "only"
coordination.hub = { cores = 4, result = { exponential = { mean = "660 ms" } }, serial = { exponential = { mean = "340 ms" } } }
transport.latency = "0 s"
"#;

fn simulate(overrides: &[&str]) -> Sweep {
    Sweep::of_text(HUB, overrides)
}

/// A core stays occupied while it waits for the lock. The cores are the machines, and the lock is the repairman.
#[test]
fn cores_that_share_a_lock_match_the_machine_repairman_model() {
    two_forms!(16);
    for cores in [1, 4, 40] {
        let (utilization, _) = ClosedHub { cores: 1, demand_s: 0.34, think_s: 0.66 }.solve(cores);
        let sweep = simulate(&[&format!("topology.coordination.hub.cores={cores}")]);
        assert_agrees(&sweep, "only", 60, &[(Throughput, utilization / 0.34), (HubCpu, 1.0)]);
    }
}

#[test]
fn a_slowdown_also_applies_to_serial_work() {
    two_forms!(9);
    let slow = "fault=[{ of = 'hub', speed = 0.5, at = '100 s' }]";
    let (utilization, _) = ClosedHub { cores: 1, demand_s: 0.68, think_s: 1.32 }.solve(4);
    assert_agrees(&simulate(&[slow]), "only", 60, &[(Throughput, utilization / 0.68)]);
}

/// The hub is up 90 % of the time, and resumes its work after each outage.
#[test]
fn serial_work_resumes_after_an_outage() {
    two_forms!(16);
    let stops = "fault=[{ of = 'hub', keeps_work = true, mtbf = '18 s', mttr = '2 s' }]";
    let (utilization, _) = ClosedHub { cores: 1, demand_s: 0.34, think_s: 0.66 }.solve(4);
    assert_agrees(&simulate(&[stops]), "only", 60, &[(Throughput, 0.9 * utilization / 0.34)]);
}

/// A result arrives at 10 s. At half speed, it takes 2 s of parallel and 2 s of serial work. The hub crashes at 11 s,
/// and restarts the job at 12 s.
#[test]
fn a_crash_repeats_the_work_of_a_slow_hub_once() {
    let sweep = simulate(&[
        "agents=[1]",
        "replicates=1",
        "duration='15 s'",
        "warm_up='0 s'",
        "workload.task.solve='10 s'",
        "topology.coordination.hub.result='1 s'",
        "topology.coordination.hub.serial='1 s'",
        "fault=[{ of = 'hub', speed = 0.5, at = '1 s' }, { of = 'hub', at = '11 s', duration = '1 s' }]",
    ]);
    let latency_s = sweep.mean("only", 1, TaskLatencyMean);
    assert!((latency_s - 16.0).abs() < 1e-6, "{latency_s}");
}
