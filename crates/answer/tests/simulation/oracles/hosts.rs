//! Agents that share the cores of hosts, compared with the machine repairman model and with the total of their work.

use ceiling_core::metrics::MetricKey::{
    BacklogDoneMax, BusiestResource, ClusterCpu, CoordinationLatencyMean, HubCpu, Throughput,
};
use ceiling_testing::two_forms;

use super::assert_agrees;
use super::theory::ClosedHub;
use crate::sweep::Sweep;

const AGENTS: &str = r#"
agents = [40]
replicates = 16
duration = "20000 s"
warm_up = "200 s"
agent = { send = "0 s", handle = "0 s" }
hosts = { count = 2, cores = 2 }
workload.arrivals.closed.think = "0 s"
workload.task.solve = { exponential = { mean = "10 s" } }
topology = [{ name = "only", coordination.independent = {}, transport.latency = "0 s" }]
"#;

/// Each host has 20 agents, which alternate between a pause and exponential work on its two cores: M/M/2//20.
#[test]
fn agents_that_compute_on_a_host_match_the_machine_repairman_model() {
    two_forms!(16);
    let body = "body=[{ name = 'a', do = [{ tool = 't', time = '10 s' }, { cpu = { exponential = { mean = '1 s' } } }] }]";
    let (utilization, _) = ClosedHub { cores: 2, demand_s: 1.0, think_s: 10.0 }.solve(20);
    let sweep = Sweep::of_text(&AGENTS.replace("workload.task", "# "), &[body]);
    assert_agrees(&sweep, "only", 40, &[(Throughput, 4.0 * utilization)]);
}

fn short(overrides: &[&str]) -> Sweep {
    Sweep::of_text(AGENTS, &[&["replicates=1", "duration='2200 s'"], overrides].concat())
}

fn assert_near(value: f64, expected: f64) {
    assert!((value / expected - 1.0).abs() < 0.005, "{value} is not {expected}");
}

#[test]
fn saturated_hosts_complete_as_much_as_their_cores_can() {
    for (hosts, core_count) in [("hosts.count=2", 4.0), ("hosts={ cores = 1, agents_each = 15 }", 3.0)] {
        let sweep = short(&["workload.result.cpu='5 s'", "workload.task.solve='1 s'", hosts]);
        assert_near(sweep.mean("only", 40, Throughput), core_count / 5.0);
        assert_near(sweep.mean("only", 40, BusiestResource), 1.0);
    }
}

#[test]
fn a_hub_on_the_hosts_has_only_the_cores_that_the_agents_leave() {
    let hub = [
        "topology[0].coordination={ hub = { cores = 8, result = '3 s' } }",
        "agent.step_cpu='1 s'",
        "hosts.count=1",
    ];
    assert_near(
        short(&[&hub[..], &["hosts.runs=everything"]].concat()).mean("only", 40, Throughput),
        2.0 / 4.0,
    );
    assert!(short(&hub).mean("only", 40, Throughput) > 1.8);
}

#[test]
fn the_work_for_each_result_is_the_same_with_and_without_a_hub() {
    let strategies =
        ["independent", "hub", "sharded_hub", "peer", "event_spine", "work_queue", "point_to_point"];
    for strategy in strategies {
        let topology = format!("topology[0].coordination={{ {strategy} = {{}} }}");
        let steps = "workload.workflow.step=[{ name = 'a' }, { name = 'b', after = ['a'] }]";
        let cpu_s =
            |result: &str| short(&[&topology, steps, "hosts.cores=99", result]).mean("only", 40, ClusterCpu);
        let added_s = cpu_s("workload.result={ cpu = '100 ms', database_cpu = '50 ms' }")
            - cpu_s("workload.result.cpu='0 s'");
        assert!((added_s - 0.3).abs() < 0.003, "{strategy}: {added_s}");
    }
}

/// 3,000 tasks each send 8 pulls, get 8 answers and publish 8 times, at 1 ms for each end: 144 s on two cores.
#[test]
fn routing_pays_for_its_messages_on_shared_cores() {
    let scenario = r#"
        agents = [3000]
        replicates = 1
        agent = { send = "1 ms", handle = "1 ms" }
        hosts.cores = 2
        workload = { backlog.jobs = 3000, task.solve = "1 s", problems.new = 1, workflow.step = [{ name = "task" }] }
        [[topology]]
        name = "routing"
        assignment = "any_idle"
        coordination.independent = {}
        learning.outcome_routing = { route = "index", mode = "pull" }
    "#;
    // The last tasks are complete before their outcomes are published, which is a third of the work.
    let done_s = Sweep::of_text(scenario, &[]).mean("routing", 3_000, BacklogDoneMax);
    assert!((48.0..=73.0).contains(&done_s), "{done_s}");
}

/// With a constant time for reuse, a single queue at each host would gather the agents in convoys.
#[test]
fn messages_do_not_wait_behind_long_jobs() {
    let sweep = short(&[
        "agents=[1500]",
        "duration='400 s'",
        "hosts={ cores = 8, count = 2 }",
        "agent={ step_cpu = '35 ms' }",
        "workload.queries.preset=search_log",
        "topology[0].learning={ shared_store = {} }",
    ]);
    assert!(sweep.mean("only", 1_500, CoordinationLatencyMean) < 0.1);
}

#[test]
fn a_measured_cost_is_interpolated_and_held_beyond_its_loads() {
    let measured = "measured=[{ key = 'workload.result.cpu', agents = [10, 160], cpu = ['8 ms', '2 ms'] }]";
    let sweep =
        short(&["agents=[10, 40, 640]", "topology[0].coordination={ hub = { cores = 1 } }", measured]);
    for (agent_count, cpu_s) in [(10, 0.008), (40, 0.004), (640, 0.002)] {
        assert_near(
            sweep.mean("only", agent_count, HubCpu) / sweep.mean("only", agent_count, Throughput),
            cpu_s,
        );
    }
}

#[test]
fn an_exact_search_costs_in_proportion_to_the_stored_outcomes() {
    let store = "topology[0].learning={ shared_store = { capacity = 50, query = '0 s' } }";
    let memory = "topology[0]={ name = 'only', coordination.hub.result = '0 s', learning.hub_memory = { capacity = 50, look_up = '0 s' } }";
    for topology in [store, memory] {
        let sweep = short(&[topology, "workload.problems.new=1", "knowledge.scan='10 us'"]);
        assert_near(sweep.mean("only", 40, ClusterCpu), 50.0 * 10e-6);
    }
}
