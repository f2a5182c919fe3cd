//! Tests that the names of resources are only printed: names that look alike change no number of an answer.

use ceiling_testing::{sized, two_forms};
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::Value;

use super::Sandbox;

/// Names that differ only by a number, or that another resource of the generated scenarios prints. Each row names the
/// three locks, the two roles, the two models, the gate, the record and the shared quota.
const LOOKALIKES: [[&str; 10]; 6] = [
    ["table 1", "table 2", "table 3", "team 1", "team 2", "gpt 1", "gpt 2", "desk 1", "row 1", "plan 1"],
    ["hub", "database", "admission", "hub", "admission", "hub", "database", "hub", "hub", "hub"],
    ["agents (a)", "gate (a)", "record (a)", "a", "b", "a", "b", "a", "a", "a"],
    ["model a (calls)", "model a (requests)", "quota a", "a", "a 1", "a", "a (calls)", "a", "a", "a"],
    ["shard 1", "inbox 0", "hub (serial part)", "agents", "host", "a (KV cache)", "a (slots)", "1", "2", "3"],
    [
        "pool",
        "pool (replica 1)",
        "b (one per partition)",
        "a.b",
        "a",
        "a.b",
        "a",
        "a.staff",
        "a.b",
        "a.limit",
    ],
];

/// A name that resembles no other, and has the digits of `lookalike`.
fn distinct_name(index: usize, lookalike: &str) -> String {
    let digits: String = lookalike.chars().filter(char::is_ascii_digit).collect();
    format!("{}{digits}x", char::from(b'k' + index as u8))
}

/// A scenario of 20 agents and about two tasks per second, in which any named resource can be the bottleneck.
struct Draft {
    random: ChaCha8Rng,
    lines: Vec<String>,
}

impl Draft {
    fn scenario(seed: u64, names: &[String; 10]) -> String {
        let mut draft = Draft { random: ChaCha8Rng::seed_from_u64(seed), lines: Vec::new() };
        draft.add_load(seed);
        draft.add_workflow(names);
        draft.add_models(names);
        draft.add_topology();
        draft.lines.join("\n")
    }

    /// Adds `line` to a fraction of the scenarios.
    fn maybe(&mut self, probability: f64, line: String) {
        if self.random.random_bool(probability) {
            self.lines.push(line);
        }
    }

    /// A service time that utilizes one unit by 5 to 60 %.
    fn service(&mut self) -> String {
        format!("\"{} ms\"", self.random.random_range(25..300))
    }

    fn add_load(&mut self, seed: u64) {
        self.lines.push(format!("seed = {seed}\nreplicates = 2\nagents = [20]"));
        self.lines.push("duration = \"100 s\"\nwarm_up = \"20 s\"".to_owned());
        self.lines.push("ceiling = { precision = 0.2, agents_max = 100, events_max = 100000 }".to_owned());
        if self.random.random_bool(0.5) {
            self.lines
                .push("workload.arrivals.closed.think = { exponential = { mean = \"8 s\" } }".to_owned());
        } else {
            self.lines.push("workload.arrivals.poisson.rate_per_agent = \"0.1 /s\"".to_owned());
            let phases = r#"{ name = "calm", duration = "30 s", load = 0.7 }, { name = "rush", duration = "10 s", load = 1.5 }"#;
            self.maybe(0.3, format!("workload.phase = [{phases}]"));
        }
        let limit = self.random.random_range(6..20);
        self.maybe(0.3, format!("admission.max_in_progress = {limit}"));
    }

    fn add_workflow(&mut self, names: &[String; 10]) {
        let [first, second, third, writer, reviewer, _, _, gate, record, _] = names;
        let [first_time, second_time, third_time, gate_time, review_time] = [(); 5].map(|()| self.service());
        self.lines.push(format!(
            r#"resource = [{{ name = {first:?} }}, {{ name = {second:?} }}, {{ name = {third:?} }}]
role = [{{ name = {writer:?}, share = 1 }}, {{ name = {reviewer:?}, count = 3 }}]
record = [{{ name = {record:?}, count = 4, on_conflict = "retry" }}]
workload.workflow.gate = [{{ name = {gate:?}, staff = 1, service = {gate_time} }}]
workload.workflow.step = [
  {{ name = "write", role = {writer:?}, solve = "1 s", holds_for = {{ {first:?} = {first_time}, {second:?} = {second_time} }} }},
  {{ name = "review", role = {reviewer:?}, after = ["write"], solve = {review_time}, updates = {record:?}, holds_for = {{ {third:?} = {third_time} }} }},
  {{ name = "approve", gate = {gate:?}, after = ["review"] }},
]"#
        ));
        let targets = [format!("resource {first}"), format!("resource {third}"), format!("gate {gate}")];
        let target = targets.choose(&mut self.random).expect("there are targets");
        self.maybe(
            0.25,
            format!(r#"fault = [{{ of = {target:?}, at = "50 s", duration = "5 s", keeps_work = true }}]"#),
        );
    }

    fn add_models(&mut self, names: &[String; 10]) {
        let [.., first, second, _, _, quota] = names;
        let [first_count, second_count] = [(); 2].map(|()| self.random.random_range(2..8));
        let [own_limit, shared_limit] = [(); 2].map(|()| self.random.random_range(300..1_500));
        let models = format!(
            r#"quota = [{{ name = {quota:?}, counts = "requests", limit = {shared_limit}, per = "1 min" }}]
model = [
  {{ name = {first:?}, concurrency = {first_count}, requests_per_minute = {own_limit}, quotas = [{quota:?}] }},
  {{ name = {second:?}, concurrency = {second_count}, quotas = [{quota:?}] }},
]
route = [{{ name = "either", models = [{first:?}, {second:?}] }}]"#
        );
        self.maybe(0.5, models);
    }

    fn add_topology(&mut self) {
        let [result_time, database_time] = [(); 2].map(|()| self.random.random_range(10..120));
        self.lines.push(format!(
            r#"workload.result = {{ cpu = "{result_time} ms", database_cpu = "{database_time} ms" }}"#
        ));
        let mut designs = ["hub.cores = 1", "sharded_hub = { shards = 2, hub.cores = 1 }"];
        designs.shuffle(&mut self.random);
        self.lines.push(format!(
            r#"topology = [{{ name = "system", database.cores = 1, coordination.{} }}]"#,
            designs[0]
        ));
    }
}

/// Lists each number of a document with its place, also those within sentences.
fn add_numbers(value: &Value, place: &str, numbers: &mut Vec<String>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| add_numbers(item, place, numbers)),
        // The keys of some objects are names.
        Value::Object(fields) => fields.iter().for_each(|(key, field)| add_numbers(field, key, numbers)),
        Value::String(_) if place.ends_with("blake3") => (),
        Value::String(text) => {
            let digits = text.split(|character: char| !character.is_ascii_digit());
            numbers.extend(
                digits.filter(|digits| !digits.is_empty()).map(|digits| format!("{place}: {digits}")),
            );
        }
        other => numbers.push(other.to_string()),
    }
}

/// The exit code and the numbers of a command's answer.
fn answer(scenario: &str, command: &[&str]) -> (Option<i32>, Vec<String>) {
    let arguments = [command, &["scenario.toml", "--format", "json", "--quiet", "--jobs", "1"]].concat();
    let output = Sandbox::with(scenario).ceiling(&arguments);
    let document =
        serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}\n{scenario}", output.stderr));
    let mut numbers = Vec::new();
    add_numbers(&document, "", &mut numbers);
    (output.code, numbers)
}

#[test]
fn names_that_look_alike_change_no_number_of_any_answer() {
    two_forms!();
    for seed in 0..sized(2, 300) {
        let lookalikes = LOOKALIKES[seed % LOOKALIKES.len()];
        let distinct = std::array::from_fn(|index| distinct_name(index, lookalikes[index]));
        let alike = Draft::scenario(seed as u64, &lookalikes.map(str::to_owned));
        let plain = Draft::scenario(seed as u64, &distinct);
        for command in [&["run"][..], &["find"], &["plan", "--scale", "2"]] {
            assert_eq!(answer(&alike, command), answer(&plain, command), "{command:?} of\n{alike}");
        }
    }
}

const TWO_TABLES: &str = r#"
agents = [100]
replicates = 3
duration = "200 s"
warm_up = "40 s"
workload.arrivals.closed.think = { exponential = { mean = "1 s" } }
workload.task.solve = { exponential = { mean = "4 s" } }
workload.task.holds_for = { "table 1" = "2 ms", "table 2" = "45 ms" }
resource = [{ name = "table 1" }, { name = "table 2" }]
topology = [{ name = "agents", coordination.independent = {} }]
"#;

#[test]
fn the_capacity_of_numbered_locks_is_that_of_the_slower_one() {
    let output = Sandbox::with(TWO_TABLES).ceiling(&["find", "scenario.toml", "--format", "json", "--quiet"]);
    let document: Value = serde_json::from_str(output.data()).unwrap();
    let ceiling = &document["ceilings"][0];
    assert_eq!(ceiling["station"], "table 2");
    // An agent's cycle takes 5.047 s, and holds the lock for 45 ms.
    let capacity = ceiling["capacity"].as_f64().unwrap();
    assert!((capacity / (5.047 / 0.045) - 1.0).abs() < 0.06, "{capacity}");
}
