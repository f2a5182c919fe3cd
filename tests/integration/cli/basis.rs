//! Tests what an answer says about its basis: the ranges of its inputs, the defaults that decide, and keys without an effect.

use ceiling_testing::{first_or_all, sized, two_forms};
use serde_json::Value;

use super::Sandbox;

/// One core needs 40 ms for each result, so 80 % of it serve 20 tasks per second. That is 200 agents.
const HUB: &str = r#"
agents = [100, 300]
replicates = 2
duration = "300 s"
warm_up = "50 s"
workload = { task.solve = { exponential = { mean = "10 s" } }, arrivals.closed.think = "0 s", result.cpu = "40 ms" }
topology = [{ name = "hub", coordination.hub.cores = 1 }]
"#;

fn ceiling(scenario: &str, command: &[&str], settings: &[&str]) -> super::CommandOutput {
    let settings: Vec<&str> = settings.iter().flat_map(|setting| ["--set", setting]).collect();
    Sandbox::with(scenario).ceiling(&[command, &["scenario.toml"], &settings].concat())
}

fn text(scenario: &str, command: &str, settings: &[&str]) -> String {
    ceiling(scenario, &[command, "--quiet"], settings).stdout.replace("\n    ", " ")
}

fn answer(scenario: &str, command: &str, settings: &[&str]) -> Value {
    let output = ceiling(scenario, &[command, "--quiet", "--format", "json"], settings);
    let document: Value =
        serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr));
    document["answers"][0].clone()
}

#[track_caller]
fn assert_ends(ends: &Value, expected: [f64; 2]) {
    let is_near =
        |index: usize| ends[index].as_f64().is_some_and(|end| (end / expected[index] - 1.0).abs() < 0.06);
    assert!(is_near(0) && is_near(1), "{ends} is not {expected:?}");
}

#[track_caller]
fn assert_says(text: &str, part: &str) {
    assert!(text.contains(part), "{text}");
}

#[test]
fn a_ceiling_has_the_range_of_its_inputs_in_every_command() {
    two_forms!();
    let range = ["range=[{ key = 'workload.result.cpu', from = '20 ms', to = '80 ms' }]"];
    for command in first_or_all(["run", "find", "plan"]) {
        assert_ends(&answer(HUB, command, &range)["range"]["ceiling"], [100.0, 400.0]);
    }
    if sized(false, true) {
        let printed = text(HUB, "run", &range);
        assert!(printed.starts_with("hub: supports about 200 agents ("), "{printed}");
        assert_says(&printed, "The range follows from `workload.result.cpu` (20 ms to 80 ms).");
        assert_ends(
            &answer(HUB, "run", &[range[0], "workload.result.cpu=50ms"])["range"]["ceiling"],
            [100.0, 400.0],
        );
    }
}

#[test]
fn two_ranges_go_together_to_their_worst_and_their_best_ends() {
    let ranges = "range=[{ key = 'workload.result.cpu', from = '20 ms', to = '80 ms' }, \
                  { key = 'workload.task.solve.exponential.mean', from = '5 s', to = '15 s' }]";
    assert_ends(&answer(HUB, "find", &[ranges])["range"]["ceiling"], [51.0, 600.0]);
}

/// The shares of the ledger give the range of a preset, and searches that of a stated range.
#[test]
fn the_range_of_a_preset_agrees_with_searches_at_its_ends() {
    let preset = ["workload.result={ preset = 'langgraph', history = 200 }"];
    let stated = [preset[0], "range=[{ key = 'workload.result.cpu', from = '24.525 ms', to = '84.039 ms' }]"];
    let searched = answer(HUB, "find", &stated)["range"]["ceiling"].clone();
    assert_ends(
        &answer(HUB, "find", &preset)["range"]["ceiling"],
        [0, 1].map(|end| searched[end].as_f64().unwrap()),
    );
}

#[test]
fn the_range_of_a_preset_names_the_database_that_is_the_bottleneck() {
    let settings = [
        "workload.result={ preset = 'langgraph_postgres' }",
        "topology=[{ name = 'hub', coordination.hub.cores = 8, database.cores = 0.1 }]",
    ];
    let printed = text(HUB, "find", &settings);
    assert_says(&printed, "Bottleneck: database CPU");
    assert_says(&printed, "and its database's.");
}

#[test]
fn an_answer_says_if_its_verdict_or_its_ranking_differs_within_the_range() {
    let range = "range=[{ key = 'topology.a.coordination.hub.result', from = '20 ms', to = '80 ms' }]";
    let pair = "topology=[{ name = 'a', coordination.hub = { cores = 1, result = '40 ms' } }, \
                { name = 'b', coordination.hub = { cores = 1, result = '50 ms' } }]";
    assert_says(&text(HUB, "run", &[pair, range]), "The order differs within the range.");
    let slow = [
        "agents=[2]",
        "ceiling.events_max=1",
        "range=[{ key = 'workload.result.cpu', from = '1 ms', to = '60 s' }]",
    ];
    assert_says(&text(HUB, "run", &slow), "At one end of the inputs' range, this load is not supported.");
}

#[test]
fn a_cost_has_the_range_of_a_price() {
    let settings = [
        "agents=[10]",
        "workload.tokens.output=1000",
        "workload.prices={ input_per_million = 0, output_per_million = 10 }",
        "range=[{ key = 'workload.prices.output_per_million', from = 5, to = 30 }]",
    ];
    assert_ends(&answer(HUB, "run", &settings)["range"]["cost"], [0.005, 0.03]);
}

#[test]
fn a_bad_range_is_an_error() {
    let cases = [
        ("{ key = 'workload.reslt.cpu', from = '1 ms', to = '2 ms' }", "reslt"),
        ("{ key = 'workload.result.cpu', from = 1, to = '2 ms' }", "two numbers of the same kind"),
        ("{ key = 'topology.coordination.hub.cores', from = 0, to = 2 }", "error"),
        ("{ key = 'seed', from = 1, to = 2 }", "a setting of the runs"),
    ];
    for (range, message) in cases {
        let output = ceiling(&format!("{HUB}range = [{range}]"), &["check"], &[]);
        assert_eq!(output.code, Some(65), "{range}");
        assert_says(&output.stderr, message);
    }
}

/// Hatchet's manual ("Benchmarking Hatchet") has these two measurements, and 83 % utilization at 2,000 runs per second.
#[test]
fn an_overload_that_rests_on_an_extrapolated_cpu_time_is_undecided() {
    let scenario = r#"
        agents = [400]
        replicates = 2
        duration = "6 s"
        warm_up = "1 s"
        workload = { arrivals.poisson.rate = "2000 /s", task.solve = "10 ms" }
        topology = [{ name = "database", coordination.hub = { cores = 8, handle = "0 s", send = "0 s" } }]
        measured = [{ key = "topology.coordination.hub.result", rates = ["100 /s", "500 /s"], cpu = ["12 ms", "9.6 ms"] }]
    "#;
    assert_eq!(answer(scenario, "run", &[])["verdict"], "unknown");
    assert_says(&text(scenario, "run", &[]), "it may be 2.4 to 16 ms");
}

#[test]
fn a_default_that_keeps_a_cache_from_hitting_is_named() {
    two_forms!();
    let cached = ["agents=[10]", "workload.problems.count=20", "topology.learning.shared_store.kind=cache"];
    for solve in first_or_all(["workload.task.solve=2s", "workload.task.solve=1s"]) {
        let defaults = answer(HUB, "run", &[&cached[..], &[solve]].concat())["deciding_defaults"].clone();
        assert_eq!(defaults[0]["key"], "knowledge.reuse", "{defaults}");
    }
    assert_eq!(answer(HUB, "run", &[])["deciding_defaults"], Value::Array(Vec::new()));
}

fn deciding_keys(settings: &[&str]) -> Vec<String> {
    let defaults =
        answer(HUB, "find", &[settings, &["ceiling.precision=5 %"]].concat())["deciding_defaults"].take();
    defaults.as_array().unwrap().iter().map(|one| one["key"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn without_sharing_the_history_is_named_and_not_the_threshold() {
    let keys = deciding_keys(&[
        "workload.result={ preset = 'langgraph_postgres' }",
        "workload.queries.preset=support_desk",
        "knowledge.time_to_live=1 min",
    ]);
    assert_eq!(keys, ["workload.result.history"]);
}

#[test]
fn the_size_of_a_lock_is_not_named() {
    let keys =
        deciding_keys(&["resource=[{ name = 'lock' }]", "workload.task.holds_for={ lock = '200 ms' }"]);
    assert_eq!(keys, [""; 0]);
}

#[test]
fn the_published_prices_of_a_cache_are_not_named() {
    let keys = deciding_keys(&[
        "workload.task={}",
        "model=[{ name = 'llm', preset = 'anthropic', cache = {}, prices_per_million = { input = 3, output = 15 } }]",
        "body=[{ name = 'agent', prompt = 20000, do = [{ call = 'llm', output = 10 }, { call = 'llm', output = 10 }] }]",
    ]);
    assert!(keys.iter().all(|key| !key.contains("cache")), "{keys:?}");
}

const JOB: &str = r#"
agents = [10]
replicates = 2
workload = { backlog.jobs = 400, task.solve = "500 ms" }
topology = [{ name = "list", coordination.shared_list = {} }]
"#;

#[test]
fn agents_that_constant_durations_keep_in_step_are_named() {
    let racing = ["topology.coordination.shared_list={ claim_delay = '3 ms', choices = 1 }"];
    assert_says(&text(JOB, "run", &racing), "A spread of 1 % in `workload.task.solve` overturns");
    assert!(!text(JOB, "run", &[]).contains("in step"));
}

#[test]
fn a_speed_up_refers_to_a_healthy_agent_of_average_speed() {
    for speeds in [[0.5, 2.0], [2.0, 0.5]] {
        let classes = format!(
            "agent_class=[{{ share = 1, speed = {:?} }}, {{ share = 1, speed = {:?} }}]",
            speeds[0], speeds[1]
        );
        assert_says(&text(JOB, "run", &[&classes]), "10 agents are 10.0 times as fast as 1");
    }
}

#[test]
fn a_key_without_an_effect_gets_a_warning_and_a_limit_that_is_not_reached_gets_none() {
    let warnings = |command: &[&str], setting: &str| ceiling(JOB, command, &[setting]).stderr;
    for command in [&["check"][..], &["run", "--quiet"]] {
        assert_says(&warnings(command, "knowledge.threshold=0.9"), "`knowledge.threshold` has no effect");
        assert_eq!(warnings(command, "provider.concurrency=1000"), "");
    }
    // A shared list sends no messages, which only a run shows.
    assert_says(&warnings(&["run", "--quiet"], "agent.send=1ms"), "`agent.send` has no effect");
    assert_eq!(warnings(&["run", "--quiet"], "agent.step_cpu=1ms"), "");
}

/// The fast class has no agent at the listed counts, but has one at the ceiling.
#[test]
fn a_key_that_acts_only_at_the_ceiling_gets_no_warning() {
    let settings = [
        "agents=[4, 8]",
        "workload.result.cpu=200ms",
        "agent_class=[{ share = 30, speed = 1 }, { share = 1, speed = 10 }]",
    ];
    let output = ceiling(HUB, &["run", "--quiet"], &settings);
    assert_eq!((output.code, output.stderr.as_str()), (Some(0), ""));
}

#[test]
fn a_database_keeps_the_work_of_its_preset_beside_another_cpu_time() {
    let settings = ["workload.result.preset=langgraph_postgres", "topology.database.cores=0.5"];
    assert_eq!(answer(HUB, "run", &settings)["bottleneck"]["queue"], "database CPU");
}
