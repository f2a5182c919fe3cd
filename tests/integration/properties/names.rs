//! Tests that the names of resources are only printed: names that look alike change no number of an answer.

use ceiling_answer::plan::{PlanRequest, Target};
use ceiling_answer::session::{FindRequest, RunSettings, Session};
use ceiling_experiment::run::Study;
use ceiling_report::outputs::plan_json;
use ceiling_report::report::{CeilingStudy, SweepStudy, ceiling_table, run_answers};
use ceiling_testing::{record, sized, two_forms};
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};

/// Names that differ only by a number, or that another resource of the generated scenarios prints. Each row names the
/// three locks, the two roles, the two models, the gate, the record and the shared quota.
const LOOKALIKES: [[&str; 10]; 6] = [
    ["table 1", "table 2", "table 3", "team 1", "team 2", "gpt 1", "gpt 2", "desk 1", "row 1", "plan 1"],
    ["hub", "database", "admission", "hub", "admission", "hub", "database", "hub", "hub", "hub"],
    ["agents (a)", "gate (a)", "record (a)", "a", "b", "a", "b", "a", "a", "a"],
    ["model a (calls)", "model a (requests)", "quota a", "a", "a 1", "a", "a (calls)", "a", "a", "a"],
    [
        "shard 1",
        "inbox 0",
        "hub (serial part)",
        "agents",
        "host",
        "a (KV cache)",
        "a (slots)",
        "shard 1",
        "shard 2",
        "shard 3",
    ],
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

/// A name that resembles no other, and has the digits of `lookalike`. It has a space if that has one, because a fix then
/// names its table by the index, as in `resource.1.units`. It keeps the first letter, because a fix sorts its keys.
fn distinct_name(index: usize, lookalike: &str) -> String {
    let digits: String = lookalike.chars().filter(char::is_ascii_digit).collect();
    let space = if lookalike.contains(' ') { " " } else { "" };
    format!("{}{}{space}{digits}x", &lookalike[..1], char::from(b'k' + index as u8))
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
        let designs = ["hub.cores = 1", "sharded_hub = { shards = 2, hub.cores = 1 }"];
        let design = designs.choose(&mut self.random).expect("there are designs");
        self.lines.push(format!(
            r#"topology = [{{ name = "system", database.cores = 1, coordination.{design} }}]"#
        ));
    }
}

/// Lists each number of a document with its place, also those within sentences.
fn add_numbers(value: &Value, place: &str, numbers: &mut Vec<String>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| add_numbers(item, place, numbers)),
        // The keys of some objects are names.
        Value::Object(fields) => fields.iter().for_each(|(key, field)| add_numbers(field, key, numbers)),
        Value::String(text) => {
            let digits = text.split(|character: char| !character.is_ascii_digit());
            let mut digits: Vec<&str> = digits.filter(|digits| !digits.is_empty()).collect();
            // A plan repeats its scenario, whose tables are sorted by name.
            if place == "resolved_scenario" {
                digits.sort_unstable();
            }
            numbers.extend(digits.iter().map(|digits| format!("{place}: {digits}")));
        }
        other => numbers.push(other.to_string()),
    }
}

/// The numbers in the answers of `run`, `find` and `plan`.
fn numbers_of_answers(scenario: &str) -> Vec<String> {
    let study = Study::from_text(scenario, ".").unwrap_or_else(|error| panic!("{error}\n{scenario}"));
    let session = Session::new(&study).with_jobs(1);
    let loaded = study.base();
    let runs = session.run(&RunSettings::default()).unwrap();
    let runs = SweepStudy::new(study.loaded(), &runs);
    let ceilings = CeilingStudy::new(loaded, session.find(loaded, &FindRequest::all(loaded)).unwrap());
    let request = PlanRequest { target: Target::Scale(2.0), ..PlanRequest::default() };
    let plan = session.plan_capacity(&request, &|_| ()).unwrap();
    let answers = json!({
        "run": [runs.first().answers(), run_answers(&runs).to_string()],
        "find": [ceilings.answers(), ceiling_table(&ceilings).to_string()],
        "plan": serde_json::from_str::<serde_json::Value>(&plan_json(&plan)).unwrap(),
    });
    let mut numbers = Vec::new();
    add_numbers(&answers, "", &mut numbers);
    numbers
}

#[test]
fn names_that_look_alike_change_no_number_of_any_answer() {
    two_forms!();
    let mut changed_seeds = Vec::new();
    for seed in 0..sized(2, 300) {
        let lookalikes = LOOKALIKES[seed % LOOKALIKES.len()];
        let distinct = std::array::from_fn(|index| distinct_name(index, lookalikes[index]));
        let alike = Draft::scenario(seed as u64, &lookalikes.map(str::to_owned));
        let plain = Draft::scenario(seed as u64, &distinct);
        let [one, other] = [&alike, &plain].map(|scenario| numbers_of_answers(scenario));
        if one != other {
            let first = one.iter().zip(&other).find(|(one, other)| one != other);
            eprintln!("# These two scenarios have different answers, first {first:?}.\n{alike}\n\n{plain}\n");
            changed_seeds.push(seed);
        }
        // The property holds whatever the answers are, so only new scenarios need the full form again.
        record(&alike);
    }
    assert!(changed_seeds.is_empty(), "names change the answers of the seeds {changed_seeds:?}");
}
