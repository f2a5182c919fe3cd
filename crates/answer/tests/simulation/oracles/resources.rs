//! Shared resources: a pool compared with M/M/c, and a lock compared with the machine repairman model.

use ceiling_core::metrics::MetricKey::{DecideMean, Overtaken, ResourceWait, TaskLatencyMean, Throughput};
use ceiling_testing::two_forms;

use super::theory::{ClosedHub, Mmc};
use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// Runs a scenario without coordination costs, so that latency comes only from the steps and the resource.
fn simulate(resource: &str, task: &str, overrides: &[&str]) -> Sweep {
    let text = format!(
        r#"
        agents = [100]
        replicates = 16
        duration = "20000 s"
        warm_up = "200 s"
        agent = {{ send = "0 s", handle = "0 s" }}
        [workload.task]
        {task}
        [[resource]]
        {resource}
        [[topology]]
        name = "only"
        coordination.hub = {{ result = "0 s" }}
        transport.latency = "0 s"
        "#
    );
    Sweep::of_text(&text, overrides)
}

#[test]
fn a_pool_of_connections_is_m_m_c() {
    two_forms!(64);
    let task = "solve = { exponential = { mean = '140 ms' } }\nholds = ['pool']";
    let theory = Mmc { cores: 4, demand_s: 0.14, rate_hz: 20.0 };
    let claims =
        [(ResourceWait, theory.wait_s()), (TaskLatencyMean, theory.wait_s() + 0.14), (DecideMean, 0.14)];
    let open = ["workload.arrivals.poisson.rate=20 /s"];
    assert_agrees(&simulate("name = 'pool'\nunits = 4", task, &open), "only", 100, &claims);
    let other = [open[0], "replicates=5", "duration=2000 s"];
    assert_disagrees(&simulate("name = 'pool'\nunits = 5", task, &other), "only", 100, &claims[..2]);
}

/// Two hosts that each have memory for two busy agents act as a pool of four.
#[test]
fn host_memory_limits_the_number_of_busy_agents() {
    two_forms!(64);
    let task = "solve = { exponential = { mean = '140 ms' } }\nholds = ['host']";
    let host = "name = 'host'\nunits = 2\nmemory = '7 GB'\nmemory_per_agent = '3 GB'";
    let theory = Mmc { cores: 4, demand_s: 0.14, rate_hz: 20.0 };
    let claims = [(ResourceWait, theory.wait_s()), (TaskLatencyMean, theory.wait_s() + 0.14)];
    assert_agrees(&simulate(host, task, &["workload.arrivals.poisson.rate=20 /s"]), "only", 100, &claims);
}

#[test]
fn a_lock_matches_the_machine_repairman_model() {
    two_forms!(25);
    let task = "solve = '0 s'\nholds_for = { lock = { exponential = { mean = '100 ms' } } }";
    let closed = ["agents=[28]", "workload.arrivals.closed.think={ exponential = { mean = '3 s' } }"];
    let (utilization, time_s) = ClosedHub { cores: 1, demand_s: 0.1, think_s: 3.0 }.solve(28);
    let claims = [(Throughput, utilization / 0.1), (TaskLatencyMean, time_s), (ResourceWait, time_s - 0.1)];
    assert_agrees(&simulate("name = 'lock'", task, &closed), "only", 28, &claims);
}

/// A third of the work runs under a lock, so four workers achieve less than three times the throughput of one.
#[test]
fn a_serial_fraction_limits_the_speedup() {
    two_forms!(16);
    let task = "solve = { exponential = { mean = '660 ms' } }\nholds_for = { lock = { exponential = { mean = '340 ms' } } }";
    let closed = [
        "agents=[1, 4, 40]",
        "workload.arrivals.closed.think=0 s",
        "topology.coordination={ independent = {} }",
    ];
    let sweep = simulate("name = 'lock'", task, &closed);
    for agent_count in [1, 4, 40] {
        let (utilization, _) = ClosedHub { cores: 1, demand_s: 0.34, think_s: 0.66 }.solve(agent_count);
        assert_agrees(&sweep, "only", agent_count, &[(Throughput, utilization / 0.34)]);
    }
    let gain = sweep.mean("only", 4, Throughput) / sweep.mean("only", 1, Throughput);
    assert!((gain - 2.66).abs() < 0.04, "{gain}");
}

/// The agent drops to half speed during a step of 10 s, either halfway through or at the start.
#[test]
fn work_under_a_lock_slows_down_with_its_agent() {
    for (at, latency_s) in [("5 s", 15.0), ("0 s", 20.0)] {
        let fault = format!("fault=[{{ of = 'agent 0', at = '{at}', speed = 0.5 }}]");
        let once = ["agents=[1]", "replicates=1", "duration=14 s", "warm_up=0 s", &fault];
        let task = "solve = '10 s'\nholds = ['lock']";
        let sweep = simulate("name = 'lock'\nunits = 1", task, &once);
        let found_s = sweep.mean("only", 1, TaskLatencyMean);
        assert!((found_s - latency_s).abs() < 1e-6, "{at}: {found_s}");
    }
}

/// Newer work cancels an update that is waiting for the lock, and the update's agent then slows down.
#[test]
fn a_slowdown_is_handled_while_canceled_work_waits_for_a_lock() {
    let task = "solve = { exponential = { mean = '1 s' } }\nholds = ['lock']\nupdates = 'order'";
    let overrides = [
        "agents=[30]",
        "replicates=2",
        "duration=50 s",
        "warm_up=10 s",
        "workload.arrivals.closed={ think = '500 ms', clients_per_agent = 3 }",
        "record=[{ name = 'order', count = 1, newest_only = true }]",
        "fault=[{ of = 'agents', at = '23 s', speed = 0.3 }]",
    ];
    let sweep = simulate("name = 'lock'\nunits = 1", task, &overrides);
    assert!(sweep.mean("only", 30, Overtaken) > 0.0);
}
