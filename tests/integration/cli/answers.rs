//! Tests the `answers` of `run`, `find` and `plan` against loads that are known by arithmetic.
//!
//! Each scenario in `tests/data/periods` starts with a comment on its load.

use std::fs;

use ceiling_testing::{first_or_all, in_repository, two_forms};
use serde_json::Value;

use super::{NO_SEARCH, Sandbox};

fn json(case: &str, command: &str, options: &[&str]) -> Value {
    let text =
        fs::read(in_repository(&format!("tests/data/periods/{case}.toml"))).expect("the scenario exists");
    json_of(&Sandbox::with(text), command, options)
}

fn json_of(sandbox: &Sandbox, command: &str, options: &[&str]) -> Value {
    let search: &[&str] = if command == "run" { &NO_SEARCH } else { &[] };
    let arguments =
        [&[command, "scenario.toml", "--quiet", "--format", "json", "--out", "out"], search, options]
            .concat();
    let output = sandbox.ceiling(&arguments);
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

fn answer(case: &str, command: &str, options: &[&str]) -> Value {
    json(case, command, options)["answers"][0].clone()
}

#[track_caller]
fn assert_near(value: &Value, expected: f64, ratio: f64) {
    assert!(
        value.as_f64().is_some_and(|value| (value / expected - 1.0).abs() <= ratio),
        "{value} is not {expected}"
    );
}

/// A verdict is on the scenario's own load, so it needs no long search for the ceiling.
const SHORT_SEARCH: &str = "--set=ceiling.events_max=200000";

#[test]
fn one_slow_agent_decides_for_every_command() {
    for command in ["run", "find", "plan"] {
        let answer =
            answer("pooled_slow_agent", command, &[SHORT_SEARCH, "--set=duration=900 s", "--replicates=3"]);
        assert_eq!(answer["verdict"], "no", "{command}: {answer}");
    }
}

#[test]
fn a_spike_is_measured_in_its_own_phase() {
    let answer = answer("spike_at_hub", "run", &[]);
    assert_eq!([&answer["verdict"], &answer["bottleneck"]["queue"]], ["no", "hub CPU"]);
    assert!(
        answer["bottleneck"]["period"].as_str().is_some_and(|period| period.contains("spike")),
        "{answer}"
    );
    assert_near(&answer["bottleneck"]["utilization"], 5.0, 0.05);
}

#[test]
fn a_latency_limit_holds_in_each_phase() {
    let options = ["--limit", "p95 latency < 20 s", SHORT_SEARCH, "--set=duration=1 h"];
    let answer = answer("phases_pooled_latency", "plan", &options);
    assert_eq!(answer["verdict"], "no", "{answer}");
}

#[test]
fn an_exhausted_budget_is_no_overload() {
    let answer = answer("budget_small", "run", &["--agents", "50"]);
    assert_eq!(answer["verdict"], "unknown");
    assert!(answer["reason"].as_str().is_some_and(|reason| reason.contains("budget")), "{answer}");
}

#[test]
fn a_constant_latency_is_a_steady_state() {
    let cells = json("constant_latency", "run", &[])["cells"].as_array().expect("a list").clone();
    assert!(!cells.is_empty() && cells.iter().all(|cell| cell["status"] == "complete"), "{cells:?}");
}

#[test]
fn a_quota_of_a_model_does_not_lift_the_concurrency_of_the_provider() {
    let answer = answer("provider_and_model", "run", &[]);
    assert_eq!([&answer["verdict"], &answer["bottleneck"]["queue"]], ["no", "provider (calls)"]);
}

/// Each agent is busy half of the time.
const HUB: &str = "agents = [8]\nreplicates = 3\nduration = '400 s'\nwarm_up = '40 s'\n\
    workload.arrivals.closed.think = { exponential = { mean = '1 s' } }\nworkload.task.solve = '1 s'\n\
    topology = [{ name = 'hub', coordination.hub = { result = '50 ms', submit = '100 ms' } }]\n";

fn mean(document: &Value, metric: &str) -> Value {
    document["cells"][0]["metrics"][metric]["mean"].clone()
}

#[test]
fn a_limit_that_is_never_reached_changes_no_latency() {
    two_forms!();
    let limits: [&[&str]; 3] = [
        &["--set", "provider.concurrency=1000"],
        &["--set", "admission.max_in_progress=1000"],
        &["--set", "admission.max_in_progress=1000", "--set", "admission.max_wait=1 s"],
    ];
    for effect in first_or_all(["speed = 0.3", "keeps_work = true"]) {
        let fault = format!("fault = [{{ of = 'agents', mtbf = '5 s', mttr = '2 s', {effect} }}]\n");
        let sandbox = Sandbox::with(HUB.to_owned() + &fault);
        let latency = |options| mean(&json_of(&sandbox, "run", options), "task_latency_s_mean");
        let unlimited_s = latency(&[]).as_f64().expect("tasks complete");
        assert!(unlimited_s > 1.2, "the fault has an effect: {unlimited_s}");
        limits.iter().for_each(|limit| assert_near(&latency(limit), unlimited_s, 1e-6));
    }
}

/// By Engset's formula, 1 ÷ (1 + 2 + 1) of the requests of 3 clients find 2 places taken, if tasks take as long as pauses.
#[test]
fn a_hub_serves_the_next_task_of_a_rejected_client() {
    let options = [
        "agents=[3]",
        "duration=8000 s",
        "admission={ max_in_progress = 2, queue_capacity = 0 }",
        "topology.hub.coordination.hub.result=1 ms",
    ];
    let run = json_of(&Sandbox::with(HUB), "run", &options.map(|one| ["--set", one]).concat());
    assert_near(&mean(&run, "rejected_ratio"), 0.25, 0.05);
}

const PARENTS: &str = "agents = [3]\nduration = '3000 s'\nwarm_up = '300 s'\nworkload.arrivals.poisson.rate = '1 /s'\n\
    body = [{ name = 'lead', do = [{ spawn = 'child' }] }, { name = 'child', do = [{ tool = 'work', time = '5 s' }] }]\n";

#[test]
fn a_deadlock_is_found_under_scaling_and_batches() {
    for queue in ["scaling = { jobs_per_agent = 4 }", "batch = 4"] {
        let sandbox =
            Sandbox::with(format!("{PARENTS}topology = [{{ name = 'q', coordination.work_queue.{queue} }}]"));
        let answer = &json_of(&sandbox, "run", &[])["answers"][0];
        assert!(answer["verdict"] == "no" && answer["reason"].to_string().contains("deadlock"), "{answer}");
    }
}

#[test]
fn a_plan_names_the_cause_if_nothing_completes() {
    let sandbox = Sandbox::with(format!("{HUB}fault = [{{ of = 'coordinator', at = '0 s' }}]"));
    let plan = json_of(&sandbox, "plan", &[]);
    assert!(plan["verdict"] == "no" && plan["answer"].to_string().contains("is down"), "{plan}");
    assert!(!plan.to_string().contains("NaN"), "{plan}");
}

#[test]
fn a_record_limits_only_if_agents_share_it() {
    let sandbox = Sandbox::with(
        "duration = '300 s'\nwarm_up = '30 s'\nworkload.task = { solve = '1 s', updates = 'list' }\n\
         record = [{ name = 'list', on_conflict = 'retry' }]\ntopology = [{ name = 'i', coordination.independent = {} }]",
    );
    let verdict = |count| json_of(&sandbox, "run", &["--agents", count])["answers"][0]["verdict"].clone();
    assert_eq!([verdict("1"), verdict("2")], ["yes", "no"]);
}

#[test]
fn the_scenario_alone_has_the_doubts_of_its_import() {
    let sandbox = Sandbox::with(HUB);
    let verdict =
        |origin: &str| json_of(&sandbox, "run", &["--set", origin])["answers"][0]["verdict"].clone();
    let origin =
        |agents, key| format!("origin={{ agents = {agents}, caveat = [{{ text = 'W.', {key} = true }}] }}");
    let origins = [origin(8, "overestimates"), origin(4, "overestimates"), origin(8, "has_failures")];
    assert_eq!(origins.map(|origin| verdict(&origin)), ["yes", "unknown", "unknown"]);
}

fn answer_with(text: &str, settings: &[&str]) -> Value {
    let options: Vec<&str> = settings.iter().flat_map(|one| ["--set", one]).collect();
    json_of(&Sandbox::with(text), "run", &options)["answers"][0].clone()
}

/// The hub is 30 % busy.
const OPEN: &str = "agents = [40]\nreplicates = 4\nduration = '3000 s'\nwarm_up = '300 s'\n\
    workload.arrivals.poisson.rate = '1 /s'\nworkload.task.solve = '10 s'\n\
    topology = [{ name = 'hub', coordination.hub = { cores = 1, submit = '300 ms', result = '0 s' } }]\n";

#[test]
fn a_slowdown_divides_the_capacity_in_its_period() {
    let faults = [
        ("of = 'hub', at = '1000 s', speed = 0.33", 0.91),
        ("of = 'hub', mtbf = '500 s', mttr = '60 s', speed = 0.1", 3.0),
        ("of = 'agents', at = '1000 s', speed = 0.28", 0.89),
    ];
    for (fault, load) in faults {
        let answer = answer_with(OPEN, &[&format!("fault=[{{ {fault} }}]")]);
        assert_eq!(answer["verdict"], "no", "{answer}");
        assert_near(&answer["bottleneck"]["utilization"], load, 0.1);
    }
}

#[test]
fn a_latency_limit_holds_during_recurring_outages() {
    let fault = "fault=[{ of = 'hub', mtbf = '1000 s', mttr = '30 s', keeps_work = true }]";
    let answer = answer_with(OPEN, &[fault, "replicates=20", "ceiling.limits=['p50 latency < 15 s']"]);
    assert_eq!(answer["verdict"], "no", "{answer}");
}

#[test]
fn a_phase_or_a_fault_that_the_runs_miss_leaves_the_verdict_unknown() {
    let phases = "workload.phase=[{ duration = '1000 s', load = 1 }, { duration = '1 s', load = 4 }, \
                  { duration = '2500 s', load = 1 }, { duration = '900 s', load = 3 }]";
    let missed = [phases, "fault=[{ of = 'hub', at = '3600 s', speed = 0.1 }]"];
    assert_eq!(missed.map(|one| answer_with(OPEN, &[one])["verdict"].clone()), ["unknown"; 2]);
}

/// A task holds one of the two places for its work and for its result.
#[test]
fn an_instruction_that_is_sent_ahead_waits_for_admission() {
    let options = ["--set", "admission.max_in_progress=2", "--set", "workload.arrivals.closed.think=0 s"];
    let run = json_of(&Sandbox::with(HUB), "run", &options);
    assert_near(&mean(&run, "throughput_hz"), 2.0 / 1.05, 0.03);
}

/// One agent uses 0.05 % of the hub, so 1,600 use 80 %.
#[test]
fn a_hub_that_is_almost_idle_at_the_start_still_sets_the_ceiling() {
    let sandbox = Sandbox::with(
        "agents = [1]\nduration = '60 s'\nwarm_up = '30 s'\nworkload.task.solve = { exponential = { mean = '10 s' } }\n\
         fault = [{ of = 'agent 0', at = '0 s', speed = 0.9 }]\nagent = { send = '0 s', handle = '0 s' }\n\
         topology = [{ name = 'hub', coordination.hub = { cores = 1, result = '5 ms' } }]",
    );
    assert_near(&json_of(&sandbox, "find", &["--precision", "10%"])["answers"][0]["ceiling"], 1_600.0, 0.1);
}
