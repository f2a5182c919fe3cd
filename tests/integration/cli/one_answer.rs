//! Tests that `run`, `find` and `plan` give a scenario the same notes. `tests/audit/agreement.py` tries many more.

use serde_json::Value;

use super::Sandbox;

/// Peers that choose at random need three times the agents of a hub, only because they pass no work on.
const RANDOM_PEERS: &str = r#"
agents = [100]
replicates = 2
duration = "5 min"
warm_up = "1 min"
workload = { arrivals.poisson.rate = "7 /s", task.solve = { exponential = { mean = "10 s" } } }
ceiling = { limits = ["mean task latency <= 15 s"], precision = "20 %" }
topology = [
  { name = "hub", coordination.hub = { cores = 1, result = "5 ms" } },
  { name = "peers", coordination.peer = {} },
]
"#;

const ONE_PRICE: &str = r#"
agents = [20]
replicates = 2
duration = "200 s"
warm_up = "20 s"
workload.arrivals.poisson.rate = "1 /s"
ceiling.precision = "20 %"
topology = [{ name = "app", coordination.independent = {} }]
model = [{ name = "small" }, { name = "large", prices_per_million = { input = 10, output = 50 } }]

[[body]]
name = "agent"
do = [
  { call = "small", input = 2000, output = 200, time = "1 s" },
  { call = "large", input = 1000, output = 400, time = "1 s" },
]
"#;

/// The text of the note of this `kind` in the answer of each command on a `topology`.
fn texts(scenario: &str, topology: &str, kind: &str) -> [String; 3] {
    let sandbox = Sandbox::with(scenario);
    ["run", "find", "plan"].map(|command| {
        let options = ["--topology", topology, "--quiet", "--format", "json", "--out", command];
        let output = sandbox.ceiling(&[&[command, "scenario.toml"], &options[..]].concat());
        let document: Value = serde_json::from_str(&output.stdout).expect("the output is JSON");
        let notes = document["answers"][0]["notes"].as_array().expect("an answer has notes");
        let note = notes.iter().find(|note| note["kind"] == kind);
        let text = note.and_then(|note| note["text"].as_str());
        text.unwrap_or_else(|| panic!("`{command}` has no note {kind}: {notes:?}")).to_owned()
    })
}

#[test]
fn every_command_names_the_key_that_makes_peers_wait() {
    for text in texts(RANDOM_PEERS, "peers", "random_choice") {
        assert!(text.contains("forwards"), "{text}");
    }
}

#[test]
fn every_command_names_the_model_without_prices() {
    for text in texts(ONE_PRICE, "app", "missing_cost") {
        assert!(text.contains("`small`") && !text.contains("`large`"), "{text}");
    }
}

/// The answer of a `command` on the only topology of `scenario`.
fn answer(scenario: &str, command: &str) -> Value {
    let output = Sandbox::with(scenario).ceiling(&[command, "scenario.toml", "--quiet", "--format", "json"]);
    serde_json::from_str::<Value>(&output.stdout).expect("the output is JSON")["answers"][0].take()
}

fn has_note(answer: &Value, kind: &str) -> bool {
    answer["notes"].as_array().expect("an answer has notes").iter().any(|note| note["kind"] == kind)
}

#[test]
fn a_plan_states_the_effect_of_a_fault_on_an_overloaded_target() {
    let scenario = r#"
agents = [20]
replicates = 2
duration = "5 min"
warm_up = "1 min"
workload = { arrivals.poisson.rate = "3 /s", task.solve = "2 s" }
provider.requests_per_minute = 120
fault = [{ of = "agents", mtbf = "200 s", mttr = "2 s", keeps_work = true }]
ceiling.precision = "20 %"
topology = [{ name = "app", coordination.independent = {} }]
"#;
    for command in ["run", "plan"] {
        let answer = answer(scenario, command);
        assert!(answer["verdict"] == "no" && has_note(&answer, "after_faults"), "{command}: {answer}");
    }
}

#[test]
fn posts_to_all_agents_bound_the_next_limit_without_a_lighter_load() {
    // Each of n agents causes n calls of 1 s in 500 s. So 40 slots are 80 % full with 126 agents, which ask 0.25 times a second.
    let scenario = r#"
agents = [18, 20]
replicates = 2
duration = "20000 s"
workload.arrivals.poisson.rate_per_agent = "0.002 /s"
provider.concurrency = 40
topology = [{ name = "chat", coordination.independent = {} }]
body = [
  { name = "ask", do = [{ call = "provider", time = "1 s" }, { post = "read", to = "all" }] },
  { name = "read", do = [{ call = "provider", time = "1 s" }] },
]
"#;
    let answer = answer(scenario, "run");
    let next = &answer["next_limits"][0];
    assert_eq!(next["grounds"], "lower_bound", "{answer}");
    assert!((0.22..0.28).contains(&next["throughput_hz"].as_f64().unwrap()), "{answer}");
}

#[test]
fn an_overloaded_end_of_a_range_gives_no_range_of_the_cost() {
    // A request costs the same however long it takes. Those that pile up at 8 s are paid in part, but never complete.
    let scenario = r#"
agents = [10]
replicates = 2
duration = "20 min"
warm_up = "2 min"
ceiling.precision = "20 %"
range = [{ key = "workload.task.solve", from = "1 s", to = "8 s" }]
topology = [{ name = "app", coordination.hub = {} }]

[workload]
arrivals.poisson.rate = "1 /s"
task.solve = "2 s"
tokens = { input = 800, output = 300 }
prices = { input_per_million = 3, output_per_million = 15 }
workflow.step = [{ name = "draft" }, { name = "check", after = ["draft"] }]
"#;
    let answer = answer(scenario, "find");
    assert!(has_note(&answer, "ranged_keys") && !has_note(&answer, "range_of_cost_and_time"), "{answer}");
}
