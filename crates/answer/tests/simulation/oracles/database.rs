//! A database behind each coordination strategy, compared with mean value analysis and with the utilization law.

use ceiling_core::metrics::MetricKey::{self, TaskLatencyMean, Throughput};
use ceiling_core::metrics::{Payer, RunStatus};
use ceiling_testing::two_forms;

use super::queueing_networks::response_s;
use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

const IN_SERIES: &str = r#"
agents = [10, 40]
replicates = 16
duration = "20000 s"
warm_up = "200 s"
agent = { send = "0 s", handle = "0 s" }
workload.arrivals.closed.think = "0 s"
workload.task.solve = { exponential = { mean = "4 s" } }
workload.result.cpu = { exponential = { mean = "100 ms" } }
workload.result.database_cpu = { exponential = { mean = "60 ms" } }
topology = [{ name = "only", coordination.hub.cores = 1, database.cores = 0.5, transport.latency = "0 s" }]
"#;

fn theory(stations: &[(f64, f64)], agent_count: u32) -> [(MetricKey, f64); 2] {
    let latency_s = 4.0 + response_s(stations, 4.0, agent_count);
    [(TaskLatencyMean, latency_s), (Throughput, f64::from(agent_count) / latency_s)]
}

#[test]
fn a_hub_and_a_database_in_series_match_mean_value_analysis() {
    two_forms!(16);
    let sweep = Sweep::of_text(IN_SERIES, &[]);
    for agent_count in [10, 40] {
        assert_agrees(&sweep, "only", agent_count, &theory(&[(0.1, 1.0), (0.12, 1.0)], agent_count));
    }
    assert_disagrees(&sweep, "only", 40, &theory(&[(0.1, 1.0)], 40));
}

#[test]
fn a_hub_and_a_divided_database_match_mean_value_analysis() {
    two_forms!(16);
    let sweep =
        Sweep::of_text(IN_SERIES, &["agents=[40]", "topology[0].database={ cores = 0.25, count = 2 }"]);
    assert_agrees(&sweep, "only", 40, &theory(&[(0.1, 1.0), (0.24, 0.5), (0.24, 0.5)], 40));
}

fn short(overrides: &[&str]) -> Sweep {
    let constant = "workload.result={ cpu = '1 ms', database_cpu = '500 ms' }";
    Sweep::of_text(
        IN_SERIES,
        &[&["agents=[40]", "replicates=1", "duration='2200 s'", constant], overrides].concat(),
    )
}

#[track_caller]
fn assert_near(value: f64, expected: f64) {
    assert!((value / expected - 1.0).abs() < 0.02, "{value} is not {expected}");
}

#[test]
fn a_saturated_database_limits_every_strategy_to_its_cores() {
    let strategies = ceiling_model::coordination::CoordinationChoice::PLANES.iter().map(|plane| plane.name);
    for strategy in strategies {
        let topology = format!("topology[0].coordination={{ {strategy} = {{}} }}");
        let steps = "workload.workflow.step=[{ name = 'a' }, { name = 'b', after = ['a'] }]";
        let sweep = short(&[&topology, steps, "topology[0].database.cores=0.6"]);
        assert_near(sweep.mean("only", 40, Throughput), 0.6);
    }
}

#[test]
fn a_database_on_each_host_uses_the_cores_of_that_host() {
    let local = ["hosts={ count = 3, cores = 1 }", "topology[0].database={ cores = 4, per_host = true }"];
    assert_near(short(&[&local[..], &["agents=[120]"]].concat()).mean("only", 120, Throughput), 3.0 / 0.5);
}

#[test]
fn a_saturated_database_does_the_work_of_a_fraction_of_a_core() {
    let sweep = short(&["topology[0].database.cores=2.2"]);
    assert_near(sweep.mean("only", 40, Throughput), 2.2 / 0.5);
    assert_near(sweep.mean("only", 40, MetricKey::BusiestResource), 1.0);
    let light = short(&["topology[0].database.cores=2.2", "agents=[10]"]);
    assert_near(
        light.mean("only", 10, MetricKey::BusiestResource),
        light.mean("only", 10, Throughput) * 0.5 / 2.2,
    );
}

#[test]
fn with_an_asynchronous_database_a_request_waits_only_for_its_last_write() {
    let steps = "workload.workflow.step=[{ name = 'a' }, { name = 'b', after = ['a'] }, { name = 'c', after = ['b'] }]";
    let with = |durability: &str, agents: &str| {
        let database = format!("topology[0].database={{ cores = 4, durability = '{durability}' }}");
        short(&[&database, steps, agents, "workload.task.solve='2 s'"])
    };
    assert_near(with("sync", "agents=[1]").mean("only", 1, TaskLatencyMean), 6.0 + 3.0 * 0.5);
    assert_near(with("async", "agents=[1]").mean("only", 1, TaskLatencyMean), 6.0 + 0.5);
    for durability in ["sync", "async"] {
        let overloaded = with(durability, "agents=[40]");
        assert_near(overloaded.mean("only", 40, Throughput), 4.0 / 1.5);
        assert_eq!(overloaded.cell("only", 40).status(), RunStatus::Complete);
    }
}

#[test]
fn a_database_that_is_down_completes_nothing() {
    let fault = "fault=[{ of = 'database', at = '700 s', duration = '500 s' }]";
    assert_near(short(&[fault]).mean("only", 40, Throughput), 0.75);
}

/// A conversation of n results takes n × 20 ms + n (n − 1) ÷ 2 × 15 ms.
#[test]
fn the_work_for_a_result_grows_with_its_conversation() {
    let result = "workload.result={ cpu = '20 ms', cpu_growth = '15 ms', database_cpu = '2 ms', database_cpu_growth = '1 ms' }";
    for (strategy, payer) in [("hub", Payer::Coordinators), ("independent", Payer::Inboxes)] {
        let topology = format!("topology[0].coordination={{ {strategy} = {{}} }}");
        let sweep = short(&[result, &topology, "session.turns=40"]);
        let ledger = sweep.summaries().next().expect("there is one run").figures.cpu();
        assert_near(ledger.cpu_s(&[payer]), 0.02 + 19.5 * 0.015);
        assert_near(ledger.cpu_s(&[Payer::Database]), 0.002 + 19.5 * 0.001);
    }
}
