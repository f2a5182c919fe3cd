//! Gives every coordination strategy the same small scenarios, so that a new one cannot lack a rule of the model.
//! `priorities` does that for the order of queues.

use ceiling_core::metrics::MetricKey::{self, ClusterCpu, GivenUp, Reuse, TaskLatencyMean, Throughput};
use ceiling_model::coordination::CoordinationChoice;

use crate::sweep::{Sweep, load, loaded};

const RUN: &str =
    "replicates = 1\nduration = '30 min'\nwarm_up = '5 min'\nagent = { send = '0 s', handle = '0 s' }";

/// Runs `text` with the strategy `plane`, whose table has these `keys`. Each task is one step of 10 s.
fn run(text: &str, plane: &str, keys: &str) -> Sweep {
    let whole = |work: &str| {
        format!("{RUN}\n{text}\n{work}\ntopology = [{{ name = 'app', coordination.{plane} = {{}}{keys} }}]")
    };
    let of_step = || loaded(&whole("workload.workflow.step = [{ name = 'only', solve = '10 s' }]"), &[]);
    Sweep::unreduced(load(&whole("workload.task.solve = '10 s'"), &[]).unwrap_or_else(|_| of_step()))
}

fn value(sweep: &Sweep, metric: MetricKey) -> f64 {
    sweep.summaries().next().expect("there is one run").figures.value(metric).unwrap_or(0.0)
}

#[test]
fn every_strategy_pays_the_framework_for_the_calls_that_a_task_makes() {
    // The preset was measured with two calls, which take 19.6 ms.
    for (hit, reuse_call_count) in [("return", 0.0), ("adapt", 1.0)] {
        for plane in CoordinationChoice::PLANES {
            let text = |result: &str| {
                format!(
                    "agents = [20]\nworkload.problems = {{ count = 20, families = 20 }}\nworkload.result = {{ preset = 'langgraph'{result} }}
                    knowledge = {{ hit = '{hit}', works_right = '100 %', error_rate = 0, time_to_live = '30 s' }}"
                )
            };
            let store = ", learning.shared_store = {}";
            let [by_calls, fixed] = ["", ", calls = 2"].map(|result| run(&text(result), plane.name, store));
            let result_s = |sweep: &Sweep| {
                let demands = &sweep.summaries().next().expect("there is one run").figures.cpu().demands;
                demands
                    .iter()
                    .filter(|one| one.key == "workload.result.cpu")
                    .map(|one| one.cpu_s)
                    .sum::<f64>()
            };
            let reuse_ratio = value(&by_calls, Reuse);
            let expected_s = 0.0098 * (2.0 * (1.0 - reuse_ratio) + reuse_call_count * reuse_ratio);
            let label = format!("{}, {hit}, with a reuse of {reuse_ratio}", plane.name);
            assert!(reuse_ratio > 0.2 && (result_s(&by_calls) / expected_s - 1.0).abs() < 0.05, "{label}");
            let saved_s = value(&fixed, ClusterCpu) - value(&by_calls, ClusterCpu);
            assert!((saved_s / (0.0196 - expected_s) - 1.0).abs() < 0.1, "{label}: {saved_s} s");
        }
    }
}

#[test]
fn every_strategy_is_limited_by_the_threads_of_its_processes() {
    for plane in CoordinationChoice::PLANES {
        let text = "agents = [400]\nworkload.result.preset = 'crewai'\nhosts.cores = 1\nlimits.steps = 2";
        let sweep = run(text, plane.name, "");
        let scenario = &sweep.scenario;
        let processes = scenario.processes(&scenario.topologies[0]);
        let has_hubs = scenario.topologies[0].processes_per_hub.is_some();
        let count = processes.working_hub_count(400).filter(|_| has_hubs).unwrap_or(1);
        let ratio = value(&sweep, Throughput) / (f64::from(count) * 2.0 / 10.0);
        assert!((ratio - 1.0).abs() < 0.03, "{}: {ratio}", plane.name);
    }
}

#[test]
fn the_supervisor_of_every_hub_passes_the_limits_of_the_model() {
    let tables =
        ["hub = { HUB }", "sharded_hub = { shards = 2, hub = { HUB } }", "hierarchy = { hub = { HUB } }"];
    for table in tables {
        let table = table.replace(
            "HUB",
            "cores = 50, supervisor = { base = '2 s', per_output = '0 s', per_input = '0 s' }",
        );
        let run = |model: &str, fault: &str| {
            let text = format!(
                "{RUN}\nagents = [40]\n{model}\n{fault}\ntopology = [{{ name = 'app', coordination.{table} }}]
                workload.task.solve = '1 s'"
            );
            Sweep::unreduced(loaded(&text, &[]))
        };
        for model in ["provider = { KEYS }", "model = [{ name = 'llm', KEYS }]"] {
            // A task needs 1 s and 2 s of the three slots.
            let slots = model.replace("KEYS", "concurrency = 3");
            assert!((value(&run(&slots, ""), Throughput) - 1.0).abs() < 0.01, "{table}, {model}");
            for effect in ["", ", keeps_work = true", ", speed = 0.3"] {
                let fault =
                    format!("fault = [{{ of = 'coordinator', mtbf = '200 s', mttr = '5 s'{effect} }}]");
                assert!((0.85..1.01).contains(&value(&run(&slots, &fault), Throughput)), "{table}, {fault}");
            }
            // Either of its two calls fails a task.
            let failing = run(&model.replace("KEYS", "failures = 0.1, retry.max_attempts = 1"), "");
            assert!((value(&failing, GivenUp) - 0.19).abs() < 0.02, "{table}, {model}");
        }
    }
}

#[test]
fn a_hub_that_only_dispatches_is_an_m_d_1_queue() {
    for work in ["task.solve = '1 s'", "workflow.step = [{ name = 'only', solve = '1 s' }]"] {
        let text = format!(
            "agents = [200]\nreplicates = 1\nduration = '4 h'\nworkload.arrivals.poisson.rate = '7 /s'\nworkload.{work}
            topology = [{{ name = 'app', coordination.hub = {{ cores = 1, submit = '100 ms', result = '0 s' }} }}]"
        );
        let latency_s = value(&Sweep::unreduced(loaded(&text, &[])), TaskLatencyMean);
        assert!((latency_s - (1.1 + 0.7 * 0.1 / (2.0 * 0.3))).abs() < 0.01, "{work}: {latency_s} s");
    }
}

#[test]
fn a_written_independent_topology_has_the_runs_of_the_implied_one() {
    let text = format!(
        "{RUN}\nagents = [15]\nworkload.arrivals.poisson.rate = '1 /s'\nworkload.task.solve = '10 s'"
    );
    let written = format!("{text}\ntopology = [{{ name = 'other', coordination.independent = {{}} }}]");
    let [implied, written] =
        [text, written].map(|text| value(&Sweep::unreduced(loaded(&text, &[])), TaskLatencyMean));
    assert!(implied < 10.5 && implied.to_bits() == written.to_bits(), "{implied} s and {written} s");
}
