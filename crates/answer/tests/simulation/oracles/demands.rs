//! Checks that every configurable service demand affects the results, by the amount that theory predicts.

use ceiling_core::metrics::MetricKey::{
    self, CoordinationCpu, CoordinationLatencyMean, DecideMean, HubCpu, HubTimeMean, HubWaitMean,
    StationServiceMean, StationWaitMean, TaskLatencyMax, TaskLatencyMean, Throughput, WireMean,
};
use ceiling_testing::{every, sized, two_forms};

use super::theory::{ClosedHub, m_g_1_wait_s};
use super::{Comparison, assert_agrees, assert_disagrees};
use crate::sweep::{Sweep, load_file};

/// Runs a shipped oracle with one demand changed, and checks that every metric departs from the unchanged `theory`.
fn assert_changes_result(
    file: &str,
    topology: &str,
    agent_count: u32,
    demand: &str,
    theory: &[(MetricKey, f64)],
) {
    let brief = ["replicates=5", "duration=2000 s", &format!("agents=[{agent_count}]"), demand];
    let sweep = Sweep::of_topology(file, topology, &[&brief[..], sized(&["warm_up=80 s"], &[])].concat());
    println!("{demand}");
    assert_disagrees(&sweep, topology, agent_count, theory);
}

#[test]
fn every_demand_of_an_open_hub_changes_the_result() {
    two_forms!(4);
    let demands = [
        "topology.hub.coordination.hub.submit={ exponential = { mean = '110 ms' } }",
        "topology.hub.coordination.hub.submit={ lognormal = { mean = '110 ms', cv = 1 } }",
        "topology.hub.coordination.hub.result=10 ms",
        "topology.hub.coordination.hub.instruction=10 ms",
        "topology.hub.coordination.hub.handle=5 ms",
        "topology.hub.coordination.hub.send=10 ms",
        "topology.hub.coordination.hub.per_agent=500 us",
        "topology.hub.coordination.hub={ cores = 1, submit = { exponential = { mean = '100 ms' } }, \
         result = '0 s', heartbeat_interval = '1 s', heartbeat = '3 ms' }",
        "topology.hub.coordination.hub.cores=2",
        "agent.handle=5 ms",
        "agent.send=10 ms",
        "agent.cpu_per_kib=10 ms",
        "workload.arrivals.poisson.rate=6.6 /s",
    ];
    for demand in demands {
        assert_changes_result("oracles/mm1.toml", "hub", 20, demand, &[(HubCpu, 0.6)]);
    }
}

#[test]
fn every_demand_of_a_closed_hub_changes_the_result() {
    two_forms!();
    let (utilization, time_s) = ClosedHub { cores: 8, demand_s: 0.195, think_s: 6.078 }.solve(200);
    let demands = [
        "topology.with_result.coordination.hub.result={ exponential = { mean = '210 ms' } }",
        "topology.with_result.coordination.hub.instruction=15 ms",
        "topology.with_result.coordination.hub.handle=15 ms",
        "topology.with_result.coordination.hub.send=15 ms",
        "topology.with_result.coordination.hub.per_agent=75 us",
        "topology.with_result.coordination.hub.cores=7",
        "agent.handle=15 ms",
        "agent.send=15 ms",
        "agent.cpu_per_kib=30 ms",
        "workload.task.solve={ lognormal = { mean = '5.6 s', cv = 1.25 } }",
    ];
    for demand in every(4, demands) {
        let claims = [(HubCpu, utilization), (HubTimeMean, time_s)];
        assert_changes_result("oracles/closed_hub.toml", "with_result", 200, demand, &claims);
    }
}

#[test]
fn the_submit_demand_changes_the_result_of_the_other_queueing_oracles() {
    two_forms!(4);
    let submit =
        |topology: &str, demand: &str| format!("topology.{topology}.coordination.hub.submit={demand}");
    let exponential = |ms: u32| format!("{{ exponential = {{ mean = '{ms} ms' }} }}");
    for topology in ["deterministic", "lognormal", "hyperexponential"] {
        let demand = submit(topology, &exponential(115));
        assert_changes_result("oracles/mg1.toml", topology, 20, &demand, &[(HubCpu, 0.5)]);
        assert_changes_result("oracles/processor_sharing.toml", topology, 20, &demand, &[(HubCpu, 0.5)]);
    }
    for (topology, demand_ms, utilization) in [("two", 66, 0.6), ("eight", 330, 0.75), ("many", 1_496, 0.85)]
    {
        let demand = submit(topology, &exponential(demand_ms));
        assert_changes_result("oracles/mmc.toml", topology, 100, &demand, &[(HubCpu, utilization)]);
    }
    assert_changes_result(
        "oracles/gi_m1.toml",
        "hub",
        30,
        &submit("hub", &exponential(125)),
        &[(HubCpu, 0.4)],
    );
}

/// A single agent never queues, so with constant demands its latency is their exact sum.
#[test]
fn an_uncontended_task_takes_the_sum_of_its_demands() {
    let scenario = r#"
        agents = [1]
        replicates = 1
        duration = "1000 s"
        warm_up = "10 s"
        workload.task.solve = "1 s"
        agent = { send = "1 ms", handle = "2 ms", cpu_per_kib = "4 ms", step_cpu = "30 ms" }
        [[topology]]
        name = "hub"
        transport = { latency = "5 ms", jitter = "3 ms", bandwidth = "512 kB/s" }
        [topology.coordination.hub]
        cores = 1
        result = "100 ms"
        instruction = "40 ms"
        per_agent = "7 ms"
        handle = "200 us"
        send = "100 us"
        result_bytes = "512 B"
        instruction_bytes = "256 B"
    "#;
    let sweep = Sweep::of_text(scenario, &[]);
    let wire_s = 2.0 * 0.008 + 768.0 / 512e3;
    let result_s = 0.030 + 0.001 + 0.002;
    let hub_s = 0.0002 + 0.002 + 0.100 + 0.007 + 0.040 + 0.0001 + 0.001;
    let instruction_s = 0.002 + 0.001;
    let service_s = result_s + hub_s + instruction_s;
    let latency_s = 1.0 + wire_s + service_s;
    let claims = [
        (DecideMean, 1.0),
        (WireMean, wire_s),
        (StationServiceMean, service_s),
        (StationWaitMean, 0.0),
        (CoordinationLatencyMean, wire_s + service_s),
        (TaskLatencyMean, latency_s),
        (TaskLatencyMax, latency_s),
        (HubTimeMean, hub_s),
    ];
    for (metric, theory) in claims {
        let found = sweep.mean("hub", 1, metric);
        assert!((found - theory).abs() < 2e-9, "{}: expected {theory}, found {found}", metric.name());
    }
    // These metrics are approximate, because the window ends in the middle of a cycle.
    for (metric, theory) in [(Throughput, 1.0 / latency_s), (CoordinationCpu, service_s)] {
        let found = sweep.mean("hub", 1, metric);
        assert!((found / theory - 1.0).abs() < 2e-3, "{}: expected {theory}, found {found}", metric.name());
    }
}

/// `per_agent` adds a cost for each agent to every result. The hub is then M/D/1 with a demand proportional to N.
#[test]
fn a_per_agent_demand_grows_with_the_agent_count() {
    two_forms!(25);
    let scenario = r#"
        agents = [25, 50]
        replicates = 20
        duration = "12000 s"
        warm_up = "100 s"
        agent = { send = "0 s", handle = "0 s" }
        workload.arrivals.poisson.rate = "5 /s"
        workload.task.solve = { exponential = { mean = "500 ms" } }
        [[topology]]
        name = "hub"
        coordination.hub = { cores = 1, result = "0 s", per_agent = "2 ms" }
        transport.latency = "0 s"
    "#;
    let sweep = Sweep::of_text(scenario, &[]);
    for (agent_count, demand_s) in [(25, 0.05), (50, 0.1)] {
        let load = 5.0 * demand_s;
        let claims = [(HubCpu, load), (HubWaitMean, m_g_1_wait_s(load, demand_s, 0.0))];
        assert_agrees(&sweep, "hub", agent_count, &claims);
    }
}

/// Heartbeats with demand h and interval T add N·h ÷ T to the hub's load, independently of its other work.
#[test]
fn heartbeats_add_to_the_hub_utilization() {
    two_forms!(16);
    let scenario = r#"
        agents = [50]
        replicates = 10
        duration = "20000 s"
        warm_up = "100 s"
        agent = { send = "0 s", handle = "0 s" }
        workload.arrivals.poisson.rate = "3 /s"
        workload.task.solve = "100 ms"
        [[topology]]
        name = "hub"
        transport.latency = "0 s"
        [topology.coordination.hub]
        cores = 2
        submit = { exponential = { mean = "100 ms" } }
        result = "0 s"
        heartbeat_interval = "5 s"
        heartbeat = { exponential = { mean = "40 ms" } }
    "#;
    let theory = (3.0 * 0.1 + 50.0 * 0.04 / 5.0) / 2.0;
    assert_agrees(&Sweep::of_text(scenario, &[]), "hub", 50, &[(HubCpu, theory)]);
}

/// The mean network time of a closed-loop task is two latencies, two jitters and the transmission time of its bytes.
#[test]
fn network_time_is_the_sum_of_latency_jitter_and_transmission() {
    two_forms!(9);
    let scenario = r#"
        agents = [20]
        replicates = 10
        duration = "5000 s"
        warm_up = "100 s"
        workload.task.solve = { exponential = { mean = "1 s" } }
        [[topology]]
        name = "hub"
        coordination.hub = { result = "0 s", result_bytes = "1 kB", instruction_bytes = "3 kB" }
        [topology.transport]
        latency = "10 ms"
        jitter = { exponential = { mean = "20 ms" } }
        bandwidth = "100 kB/s"
    "#;
    let theory_s = 2.0 * (0.010 + 0.020) + 4_000.0 / 100e3;
    assert_agrees(&Sweep::of_text(scenario, &[]), "hub", 20, &[(WireMean, theory_s)]);
}

/// A control for the tests above: without a change, the same short runs agree with theory.
#[test]
fn short_runs_with_unchanged_demands_agree_with_theory() {
    let brief = ["replicates=5", "duration=2000 s"];
    let sweep = Sweep::of(load_file("oracles/mm1.toml", &brief), &crate::sweep::PLAINLY);
    assert!(Comparison::of(&sweep, "hub", 20, (HubCpu, 0.6)).is_in_interval());
}
