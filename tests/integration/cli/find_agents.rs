//! Tests `ceiling find` with named models, quotas, sessions, admission control and subagents.

use ceiling_testing::{sized, two_forms};

use super::Sandbox;

const NESTED_SLOTS: &str =
    include_str!("../../../crates/answer/tests/simulation/systems/reported/nested_slots.toml");

/// Each client makes one call of 1,000 tokens every 10 s, which costs 0.01. That is 86.4 per day.
const CALLS: &str = r#"
    agents = [4]
    duration = "2000 s"
    warm_up = "100 s"
    topology = [{ name = "app", coordination.independent = {} }]
    model = [{ name = "gpt", prices_per_million = { input = 10, output = 10 } }]
    body = [{ name = "turn", do = [{ call = "gpt", input = 900, output = 100, time = "10 s" }] }]
"#;

/// Each parent holds an agent while its subagent needs another.
const PARENTS: &str = r#"
    agents = [3]
    duration = "300 s"
    warm_up = "30 s"
    topology = [{ name = "app", coordination.hub = { result = "1 ms" } }]
    body = [
      { name = "lead", do = [{ tool = "plan", time = "2 s" }, { spawn = "helper", count = 1 }] },
      { name = "helper", do = [{ tool = "work", time = "2 s" }] },
    ]
"#;

fn find(scenario: &str, options: &[&str]) -> String {
    let arguments =
        [&["find", "scenario.toml", "--quiet", "--verbose", "--precision", "5%"], options].concat();
    Sandbox::with(scenario).ceiling(&arguments).data().split("\n\n").next().unwrap_or_default().to_owned()
}

/// Asserts that the number after `prefix` is within 3 % of `expected`.
fn assert_number(answer: &str, prefix: &str, expected: f64) {
    let word = answer.split_once(prefix).and_then(|(_, rest)| rest.split(' ').next());
    let number: Option<f64> = word.and_then(|word| word.replace(',', "").parse().ok());
    assert!(number.is_some_and(|number| (number / expected - 1.0).abs() < 0.03), "{expected}: {answer}");
}

#[test]
fn five_parents_that_hold_a_slot_need_six() {
    let answer = find(NESTED_SLOTS, &[]);
    assert!(answer.contains("every run deadlocks") && !answer.contains("budget"), "{answer}");
    assert!(answer.contains("set `resource.slot.units = 6`"), "{answer}");
    let answer = find(NESTED_SLOTS, &["--knob", "resource.slot.units=1..20"]);
    assert!(answer.starts_with("app: resource.slot.units = 6 is enough."), "{answer}");
}

#[test]
fn the_agents_that_a_backlog_needs_include_those_of_subagents() {
    let answer =
        find(NESTED_SLOTS, &["--set", "resource.slot.units=99", "--agents", "2", "--agents-max", "50"]);
    assert!(answer.starts_with("app: needs 6 agents. At 5 agents, every run deadlocks"), "{answer}");
}

#[test]
fn a_search_for_a_ceiling_starts_above_the_agent_counts_that_deadlock() {
    let options =
        ["--set", "admission.max_in_progress=5", "--limit", "hub cpu <= 80 %", "--agents-max", "40"];
    let answer = find(PARENTS, &options);
    assert!(answer.contains("up to the search limit of 40 agents"), "{answer}");
    assert!(
        answer.contains("With 3 agents, every run deadlocks") && answer.contains("`agents = [6]`"),
        "{answer}"
    );
}

#[test]
fn more_agents_are_no_remedy_if_each_brings_a_parent() {
    let answer = find(PARENTS, &["--agents-max", "40"]);
    assert!(
        answer.contains("With `in_process = true` in every `spawn`") && !answer.contains("`agents = "),
        "{answer}"
    );
}

#[test]
fn cost_per_day_is_a_limit() {
    assert_number(&find(CALLS, &["--limit", "cost per day <= $1080"]), "supports ", 12.5);
}

#[test]
fn a_limit_on_cost_needs_prices() {
    let sandbox = Sandbox::with(CALLS.replace(", prices_per_million = { input = 10, output = 10 }", ""));
    let output = sandbox.ceiling(&["find", "scenario.toml", "--limit", "cost per request <= 1"]);
    assert_eq!(output.code, Some(2));
    assert!(output.stderr.contains("needs prices, but model `gpt` has none"), "{}", output.stderr);
}

/// A client uses 8.64 million tokens per day. No call waits before the first day's allowance is used up.
#[test]
fn a_full_daily_quota_does_not_hide_an_overload_from_a_latency_limit() {
    let options = ["--set", "model.gpt.tokens_per_day=172800000", "--limit", "p99 latency < 60 s"];
    let answer = find(CALLS, &options);
    assert_number(&answer, "supports ", 20.0);
    assert!(answer.contains("Bottleneck: model gpt (tokens"), "{answer}");
}

#[test]
fn a_quota_that_is_never_restored_has_no_steady_ceiling() {
    let scenario = CALLS.replace("name = \"gpt\",", "name = \"gpt\", quotas = [\"credit\"],")
        + "quota = [{ name = \"credit\", counts = \"tokens\", limit = 2_500_000 }]";
    let answer = find(&scenario, &["--set", "warm_up=\"0 s\""]);
    assert_number(&answer, "supports ", 10.0);
    assert!(answer.contains("no steady ceiling, because quota credit is never restored"), "{answer}");
}

/// The prompts of a session have 100 to 2,000 tokens, so a client uses 6,300 per minute on average. In the scenario's
/// own window it uses a third of that.
#[test]
fn a_search_outlasts_the_sessions() {
    two_forms!();
    let scenario = r#"
        agents = [4]
        duration = "60 s"
        warm_up = "10 s"
        session.turns = 20
        topology = [{ name = "app", coordination.independent = {} }]
        model = [{ name = "gpt", tokens_per_minute = 1_000_000 }]
        workload.arrivals.closed.think = { exponential = { mean = "5 s" } }
        [[body]]
        name = "turn"
        continues_session = true
        prompt = 100
        do = [{ call = "gpt", output = 0, time = "5 s" }]
    "#;
    let tokens = sized(250e3, 1e6);
    let quota = format!("model.gpt.tokens_per_minute={tokens}");
    assert_number(
        &find(scenario, &["--agents", "100", "--set", &quota]),
        "supports ",
        0.8 * tokens / 6_300.0,
    );
}

/// A session lasts 7,000 s, so the run has a quarter of the stated load, which would overload the model.
#[test]
fn a_run_that_is_shorter_than_its_open_sessions_is_undecided() {
    let scenario = CALLS.replace("name = \"gpt\",", "name = \"gpt\", concurrency = 8,")
        + "workload.arrivals.poisson.rate = \"1 /s\"\nsession = { turns = 100, think = \"60 s\" }";
    let output = Sandbox::with(scenario).ceiling(&["run", "scenario.toml", "--quiet", "--agents", "100"]);
    assert!(output.data().starts_with("app: undecided for 100 agents: the sessions"), "{}", output.stdout);
}

#[test]
fn rejected_requests_are_not_capacity_unless_a_limit_allows_them() {
    let scenario = CALLS.to_owned()
        + "workload.arrivals.poisson.rate = \"0.2 /s\"\nadmission = { max_in_progress = 4, queue_capacity = 0 }";
    let over = ["--over", "workload.arrivals.rate", "--agents", "50"];
    let precise = [&["find", "scenario.toml", "--quiet", "--precision", "2%"], &over[..]].concat();
    let answer = Sandbox::with(&scenario).ceiling(&precise).data().to_owned();
    // By the Erlang B formula, four slots reject 1 % of an offered load of 0.87, and 10 % of one of 2.045.
    assert_number(&answer, "app: supports workload.arrivals.poisson.rate = ", 0.087);
    assert!(answer.contains("abandoned <= 1 %") && answer.contains("Bottleneck: admission"), "{answer}");
    let answer = find(&scenario, &[&over[..], &["--limit", "rejected <= 10 %"]].concat());
    assert!(answer.starts_with("app: supports workload.arrivals.poisson.rate = 0.2"), "{answer}");
}

#[test]
fn theory_predicts_nothing_for_bodies() {
    let sandbox = Sandbox::with(CALLS.replace("independent = {}", "hub = { cores = 1, result = \"1 s\" }"));
    let output =
        sandbox.ceiling(&["find", "scenario.toml", "--quiet", "--precision", "5%", "--format", "json"]);
    let json: serde_json::Value = serde_json::from_str(&output.stdout).expect("the output is JSON");
    let row = &json["ceilings"][0];
    assert!(row["ceiling"].is_number() && row["closed_form"].is_null() && row["knee"].is_null(), "{json}");
}

#[test]
fn default_latencies_of_a_model_are_named() {
    let scenario = CALLS.replace(", time = \"10 s\"", "");
    let options = ["--set", "model.gpt.concurrency=8", "--set", "model.gpt.time_to_first_token=\"1 s\""];
    let answer = find(&scenario, &options);
    assert!(answer.contains("Bottleneck: model gpt (calls)"), "{answer}");
    assert!(
        answer.contains("`model.gpt.time_per_output_token`") && !answer.contains("first_token"),
        "{answer}"
    );
}

/// The quota admits 60 calls per minute, which 10 clients make. It caps the cost far below the limit.
#[test]
fn a_search_by_cost_stops_where_the_work_fails() {
    two_forms!();
    let quota = ["model.gpt.tokens_per_minute=60000", "model.gpt.retry.max_attempts=1"];
    let options = [
        "--set",
        quota[0],
        "--set",
        quota[1],
        "--limit",
        "cost per day <= 5000",
        "--limit=mean latency < 1 h",
    ];
    let answer = find(CALLS, &[&options[..], sized(&["--set", "duration=900 s"][..], &[])].concat());
    assert!(answer.starts_with("app: supports 10") && answer.contains("abandoned <= 1 %"), "{answer}");
}

#[test]
fn the_short_answer_states_the_time_without_a_possible_deadlock() {
    let scenario = PARENTS.replace("hub = { result = \"1 ms\" }", "work_queue.batch = 2")
        + "workload.arrivals.poisson.rate = '1 /min'";
    let answer =
        Sandbox::with(&scenario).ceiling(&["run", "scenario.toml", "--quiet", "--agents", "20"]).stdout;
    let answer = answer.replace("\n    ", " ");
    assert!(
        answer.contains("A deadlock is possible") && answer.contains("None occurred in 25 min"),
        "{answer}"
    );
}

#[test]
fn a_search_ends_once_a_backlog_exhausts_its_quota() {
    let sandbox = Sandbox::with(
        "agents = [10]\nreplicates = 2\ntopology = [{ name = 'a', coordination.work_queue = {} }]\n\
         provider.tokens_per_minute = 10_000\n[workload]\nbacklog = { jobs = 1200, deadline = '1 h' }\n\
         tokens = { input = 900, output = 100 }\ntask.solve = '5 s'\n",
    );
    let output = sandbox.ceiling(&["find", "scenario.toml"]);
    assert!(
        output.data().contains("no number of agents")
            && output.stdout.contains("1,200 jobs × 1,000 ÷ 10,000 /min = 120 min"),
        "{output:?}"
    );
}

#[test]
fn a_budget_that_no_call_uses_does_not_limit_the_answer_to_the_duration() {
    let warns = |model: &str| {
        let scenario = CALLS
            .replace("name = \"gpt\",", "name = 'gpt', quotas = ['credit'],")
            .replace("call = \"gpt\"", &format!("call = \"{model}\""))
            .replace(
                "model = [",
                "quota = [{ name = 'credit', counts = 'tokens', limit = 1e9 }]\nmodel = [{ name = 'free' }, ",
            );
        let arguments =
            [&["run", "scenario.toml", "--quiet", "--format", "json"][..], &super::NO_SEARCH].concat();
        Sandbox::with(scenario).ceiling(&arguments).data().contains("never_restored")
    };
    assert_eq!([warns("gpt"), warns("free")], [true, false]);
}
