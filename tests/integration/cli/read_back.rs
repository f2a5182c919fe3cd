//! Tests what `ceiling check` says back about a scenario, and its JSON.

use insta::assert_snapshot;
use serde_json::Value;

use super::Sandbox;

/// The calls have 1,000 and 2,100 input tokens, and take 5 s with the tool.
const AGENT: &str = "agents = [50]
workload.arrivals.poisson.rate = '30 /min'
topology = [{ name = 'app', coordination.independent = {}, assignment = 'fixed' }]
model = [{ name = 'llm', input_tokens_per_minute = 310_000, prices_per_million = { input = 10, output = 10 } }]
[[body]]
name = 'agent'
prompt = 1000
do = [{ call = 'llm', output = 100, time = '2 s' }, { tool = 'search', time = '1 s', result = 1000 }, { call = 'llm', output = 300, time = '2 s' }]
";

/// The exit code and the JSON.
fn checked(sandbox: &Sandbox, arguments: &[&str]) -> (Option<i32>, Value) {
    let output = sandbox.ceiling(&[&["check", "--format", "json"], arguments].concat());
    (output.code, serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{output:?}")))
}

#[test]
fn check_says_back_the_load_a_request_and_the_use_of_each_limit() {
    assert_snapshot!(Sandbox::with(AGENT).ceiling(&["check", "scenario.toml"]).data(), @"
    scenario.toml: valid, 1 topology × 1 agent count × 5 replicates = 5 runs
      Load     30 requests/min, for 50 agents. Each request waits for a random agent, even if others are idle.
      Request  Alone, about 5 s, with 1 tool call. It costs 0.035.
               `llm`: 2 calls, with 3,100 input and 400 output tokens.
      Uses     Model llm (input tokens): 93,000 of 310,000 /min, or 30 %.
               Agents: 2.5 of 50 agents, or 5 %.
    ");
}

#[test]
fn quiet_and_several_files_only_validate() {
    let sandbox = Sandbox::with(AGENT);
    assert_eq!(sandbox.ceiling(&["check", "scenario.toml", "--quiet"]).data().lines().count(), 1);
    assert_eq!(sandbox.ceiling(&["check", "scenario.toml", "scenario.toml"]).data().lines().count(), 2);
}

/// Half of the attempts fail, so each of the two calls has one more on average.
#[test]
fn the_json_counts_failed_attempts_toward_a_quota() {
    let (code, json) = checked(&Sandbox::with(AGENT), &["scenario.toml", "--set", "model.llm.failures=0.5"]);
    let read = &json["scenarios"][0]["topologies"][0];
    assert!(
        code == Some(0) && json["valid"] == true && read["load"]["waits_for_busy_agents"] == true,
        "{json}"
    );
    let quota = read["uses"].as_array().unwrap().iter().find(|one| one["size"] == 310_000.0).unwrap();
    for (value, expected) in [(&read["request"]["failed_attempts"], 2.0), (&quota["utilization"], 0.6)] {
        assert!((value.as_f64().unwrap() / expected - 1.0).abs() < 0.1, "{json}");
    }
}

#[test]
fn an_error_in_json_has_its_place_its_hint_and_the_exit_code_of_the_text() {
    let sandbox = Sandbox::with(format!("{AGENT}input_tokens_per_minute = 5\n"));
    let (code, json) = checked(&sandbox, &["scenario.toml"]);
    let error = &json["scenarios"][0]["errors"][0];
    assert!(
        code == Some(65) && json["valid"] == false && error["line"] == 9 && error["column"] == 1,
        "{json}"
    );
    assert!(error["help"].as_str().unwrap().contains("belongs in a `[[model]]`"), "{error}");

    let (code, json) = checked(&sandbox, &["missing.toml"]);
    assert_eq!(code, sandbox.ceiling(&["check", "missing.toml"]).code);
    assert!(
        json["scenarios"][0]["errors"][0]["message"].as_str().unwrap().contains("no such file"),
        "{json}"
    );
}

#[test]
fn a_request_that_never_ends_changes_no_exit_code() {
    let output = Sandbox::with(AGENT).ceiling(&["check", "scenario.toml", "--set", "model.llm.timeout=1 s"]);
    assert!(output.data().contains("No request has ended"), "{output:?}");
}

#[test]
fn a_backlog_takes_at_least_as_long_as_one_job() {
    let sandbox =
        Sandbox::with("agents = [1000000]\nworkload = { backlog.jobs = 5000, task.solve = '30 s' }");
    let output = sandbox.ceiling(&["check", "scenario.toml"]);
    assert!(output.data().contains("all jobs take at least 30 s"), "{output:?}");
}

#[test]
fn the_queue_behind_a_burst_in_a_log_is_no_part_of_a_request_alone() {
    let sandbox =
        Sandbox::with("agents = [20]\nworkload.arrivals.trace = { file = 'log.csv', format = 'csv' }");
    sandbox.write("log.csv", format!("arrival_s,work_s\n0.5,4\n{}600.25,4\n", "10.125,4\n".repeat(100)));
    let output = sandbox.ceiling(&["check", "scenario.toml"]);
    assert!(output.data().contains("Alone, about 4 s."), "{output:?}");
}
