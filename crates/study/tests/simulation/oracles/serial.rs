//! Serial work: four cores of a hub that take turns for a third of their work bring less than three times one.

use ceiling_core::metrics::MetricKey::{HubCpu, TaskLatencyMean, Throughput};
use ceiling_study::experiment::Execution;

use super::assert_agrees;
use super::theory::ClosedHub;
use crate::sweep::{PLAINLY, Sweep, load};

/// A hub that always has enough to do.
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

fn swept(overrides: &[&str]) -> Sweep {
    let loaded = load(HUB, overrides).unwrap_or_else(|report| panic!("{report}"));
    Sweep::of(loaded, &Execution { job_count: 2, ..PLAINLY })
}

/// A core that waits for its turn is taken: the cores are the clients of a machine repairman.
#[test]
fn cores_that_take_turns_are_a_machine_repairman() {
    for cores in [1, 4, 40] {
        let (busy_ratio, _) = ClosedHub { cores: 1, demand_s: 0.34, think_s: 0.66 }.solve(cores);
        let sweep = swept(&[&format!("topology.coordination.hub.cores={cores}")]);
        assert_agrees(&sweep, "only", 60, &[(Throughput, busy_ratio / 0.34), (HubCpu, 1.0)]);
    }
}

#[test]
fn a_slow_hub_is_slow_under_its_lock() {
    let slow = "fault=[{ of = 'hub', speed = 0.5, at = '100 s' }]";
    let (busy_ratio, _) = ClosedHub { cores: 1, demand_s: 0.68, think_s: 1.32 }.solve(4);
    assert_agrees(&swept(&[slow]), "only", 60, &[(Throughput, busy_ratio / 0.68)]);
}

/// Nine tenths of the time it is up, and goes on where it was.
#[test]
fn turns_outlast_a_stop() {
    let stops = "fault=[{ of = 'hub', keeps_work = true, mtbf = '18 s', mttr = '2 s' }]";
    let (busy_ratio, _) = ClosedHub { cores: 1, demand_s: 0.34, think_s: 0.66 }.solve(4);
    assert_agrees(&swept(&[stops]), "only", 60, &[(Throughput, 0.9 * busy_ratio / 0.34)]);
}

/// A result comes after 10 s, and takes 2 s and then 2 s under the lock at half speed. At 11 s the hub crashes for a second.
#[test]
fn a_crash_repeats_the_work_of_a_slow_hub_once() {
    let sweep = swept(&[
        "agents=[1]",
        "replicates=1",
        "duration='15 s'",
        "warm_up='0 s'",
        "workload.task.solve='10 s'",
        "topology.coordination.hub.result='1 s'",
        "topology.coordination.hub.serial='1 s'",
        "fault=[{ of = 'hub', speed = 0.5, at = '1 s' }, { of = 'hub', at = '11 s', lasts = '1 s' }]",
    ]);
    let latency_s = sweep.mean("only", 1, TaskLatencyMean);
    assert!((latency_s - 16.0).abs() < 1e-6, "{latency_s}");
}
