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
