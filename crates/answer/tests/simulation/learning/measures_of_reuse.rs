//! Checks avoidable work, wrong answers by reuse, and the price of reading outcomes.

use ceiling_core::metrics::MetricKey::{
    AvoidableWork, ConcurrentDuplicates, Cost, RedundantSolves, Reuse, WrongAnswers, WrongByReuse,
};

use super::{assert_close, metric_value, run_of};

const SWARM: &str = r#"
    agents = [16]
    replicates = 1
    duration = "400 s"
    warm_up = "95 s"
    workload = { task.solve = "10 s", arrivals.closed.think = "0 s" }
    knowledge = { memory = 0, error_rate = 0 }
    topology = [{ name = "only", coordination.independent = {} }]
"#;

#[test]
fn variants_of_one_problem_are_avoidable_but_not_redundant() {
    let summary = run_of(SWARM, &["workload.problems={ count = 1, families = 1, similar = 1 }"]);
    assert_close(&summary, RedundantSolves, 0.0);
    assert_close(&summary, AvoidableWork, 1.0);
    assert_close(&run_of(SWARM, &["workload.problems.new=1"]), AvoidableWork, 0.0);
}

#[test]
fn all_but_one_of_the_simultaneous_solves_are_avoidable() {
    let text = "agents = [16]\nworkload = { task.solve = '10 min', backlog.jobs = 16, problems.count = 1 }\n\
                knowledge.error_rate = 0\ntopology = [{ name = 'only', coordination.hub = {} }]";
    let summary = run_of(text, &[]);
    assert_close(&summary, ConcurrentDuplicates, 15.0 / 16.0);
    assert_close(&summary, AvoidableWork, 15.0 / 16.0);
}

#[test]
fn an_error_that_the_agent_would_make_anyway_is_not_caused_by_reuse() {
    let settings =
        ["workload.problems.count=3", "knowledge={ error_rate = 1, works_wrong = 1, confidence_wrong = 1 }"];
    let summary = run_of(SWARM, &settings);
    assert!(metric_value(&summary, Reuse) > 0.9);
    assert_close(&summary, WrongAnswers, 1.0);
    assert_close(&summary, WrongByReuse, 0.0);
}

#[test]
fn an_agent_pays_for_each_outcome_that_it_receives() {
    let settings = [
        "workload.problems.new=1",
        "workload.tokens={ input = 10000, output = 500 }",
        "workload.prices={ input_per_million = 3, output_per_million = 15 }",
        "knowledge={ outcome_tokens = 100 }",
        "topology.learning={ broadcast = {} }",
    ];
    assert_close(&run_of(SWARM, &settings), Cost, 0.0375 + 15.0 * 100.0 * 3e-6);
}
