//! Compares `ceiling find` with closed-form results, for scenarios that each have a different bottleneck.
//!
//! The expected values need only the utilization law: utilization = arrival rate × mean demand ÷ number of servers.

use ceiling_core::metrics::MetricKey;
use ceiling_testing::record;

use crate::sweep::Sweep;

/// The result of `ceiling find` for a scenario with one topology.
pub(super) struct Answer {
    /// The first line of the output.
    pub(super) sentence: String,
    /// The ceiling. `half_width` is the half-width of its confidence interval.
    pub(super) found: f64,
    pub(super) half_width: f64,
    /// The bottleneck at the ceiling.
    station: String,
    /// The load at which the bottleneck saturates.
    capacity: f64,
}

/// Runs `ceiling find` on the scenario `text`, with additional `arguments`.
pub(super) fn answer(text: &str, arguments: &[&str]) -> Answer {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let scenario = directory.path().join("scenario.toml");
    std::fs::write(&scenario, text).expect("the scenario can be written");
    let out = directory.path().join("out");
    let mut command = crate::program();
    command.arg("find").arg(&scenario).args(arguments).args(["--quiet", "--verbose", "--out"]).arg(&out);
    let output = command.output().expect("the program starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let table = String::from_utf8(output.stdout).expect("the output is UTF-8");
    let bytes = std::fs::read(out.join("ceilings.csv")).expect("the search writes its table");
    let mut reader = csv::Reader::from_reader(bytes.as_slice());
    let names = reader.headers().expect("the CSV has a header").clone();
    let row = reader.records().next().expect("the CSV has a row").expect("the row is valid CSV");
    let field = |name: &str| {
        let index = names.iter().position(|known| known == name);
        row[index.unwrap_or_else(|| panic!("there is no column {name}"))].to_owned()
    };
    let number = |name: &str| field(name).parse().unwrap_or(f64::NAN);
    record(["ceiling", "half_width", "capacity"].map(number));
    Answer {
        sentence: table.split("\n\n").next().unwrap_or_default().to_owned(),
        found: number("ceiling"),
        half_width: number("half_width"),
        station: field("station"),
        capacity: number("capacity"),
    }
}

/// Asserts that `station` is the bottleneck, and that the ceiling is within 2 % of `theory`, the load at which the
/// station reaches 80 % utilization.
pub(super) fn assert_bottleneck(answer: &Answer, station: &str, theory: f64) {
    let Answer { sentence, found, half_width, .. } = answer;
    println!("{sentence}: theory {theory}");
    assert_eq!(answer.station, station, "{sentence}");
    assert!(
        (found / theory - 1.0).abs() <= 0.02,
        "found {found} ± {half_width}, but theory predicts {theory}"
    );
}

#[test]
fn a_fixed_arrival_rate_gives_the_number_of_agents_needed() {
    let text = r#"
question = "How many agents do eight requests a second need?"
agents = [40]
duration = "4000 s"
workload.task.solve = { uniform = { lower = "1 s", upper = "5 s" } }
workload.arrivals.poisson.rate = "8 /s"
[[topology]]
name = "hub"
coordination.hub = { cores = 8, result = "5 ms" }
"#;
    let answer = answer(text, &[]);
    assert_bottleneck(&answer, "agents", 8.0 * 3.0 / 0.8);
    assert!(answer.sentence.starts_with("hub: needs 3"), "{}", answer.sentence);
}

#[test]
fn the_staff_of_a_gate_limits_the_agent_count() {
    let text = r#"
question = "How many writers do two editors keep up with?"
agents = [40]
duration = "20000 s"
workload.arrivals.poisson.rate_per_agent = "0.002 /s"
workload.task.solve = { exponential = { mean = "10 s" } }
[[workload.workflow.step]]
name = "draft"
gate = "editors"
[[workload.workflow.gate]]
name = "editors"
staff = 2
service = { exponential = { mean = "10 s" } }
[[topology]]
name = "hub"
coordination.hub = { cores = 2, result = "5 ms" }
"#;
    let answer = answer(text, &[]);
    assert_bottleneck(&answer, "gate (editors)", 0.8 * 2.0 / (0.002 * 10.0));
    assert!(answer.sentence.contains("gate (editors) (80 % utilization"), "{}", answer.sentence);
}

#[test]
fn the_token_rate_limit_limits_the_agent_count() {
    let text = r#"
question = "How many agents do 600,000 tokens a minute support?"
agents = [40]
duration = "2000 s"
workload.arrivals.poisson.rate_per_agent = "0.1 /s"
workload.task.solve = { exponential = { mean = "2 s" } }
workload.tokens = { input = 1000, output = 200 }
provider = { tokens_per_minute = 600000 }
[[topology]]
name = "hub"
coordination.hub = { cores = 8, result = "5 ms" }
"#;
    assert_bottleneck(&answer(text, &[]), "provider (tokens)", 0.8 * 600_000.0 / (60.0 * 0.1 * 1200.0));
}

/// With p ring points per shard, the larger of two shards gets the fraction (1 + |d|) ÷ 2 of the N agents. d is roughly
/// normal, with variance 1/(2p + 1) from the Beta(p, p) split of the ring plus 1/N from the agents' positions on it.
/// The mean of |d| is √(2/π) standard deviations.
#[test]
fn the_larger_of_two_shards_is_the_bottleneck() {
    let text = r#"
question = "How many agents do two shards support?"
agents = [40]
duration = "1000 s"
workload.arrivals.poisson.rate_per_agent = "0.1 /s"
workload.task.solve = { exponential = { mean = "2 s" } }
[[topology]]
name = "shards"
[topology.coordination.sharded_hub]
shards = 2
points = 160
hub = { cores = 1, submit = "0 s", result = { exponential = { mean = "50 ms" } }, send = "0 s", handle = "0 s" }
"#;
    let load = |agents: f64| {
        let deviation = (1.0 / 321.0 + 1.0 / agents).sqrt();
        let larger = agents / 2.0 * (1.0 + (2.0 / std::f64::consts::PI).sqrt() * deviation);
        larger * 0.1 * 0.05
    };
    let theory =
        (1..).map(f64::from).find(|agents| load(*agents) >= 0.8).expect("the shard reaches 80 % utilization");
    assert_bottleneck(&answer(text, &[]), "shard", theory);
}

#[test]
fn the_append_rate_of_a_partition_limits_the_agent_count() {
    let text = r#"
question = "How many agents does a log of one partition support?"
agents = [40]
duration = "1000 s"
workload.arrivals.poisson.rate_per_agent = "0.5 /s"
workload.task.solve = { exponential = { mean = "100 ms" } }
[[workload.workflow.step]]
name = "one"
[[workload.workflow.step]]
name = "two"
after = ["one"]
[[topology]]
name = "spine"
coordination.event_spine = { append = "2 ms", handle = "0 s", send = "0 s" }
"#;
    // A workflow publishes three events: one on arrival, and one after each step.
    assert_bottleneck(&answer(text, &[]), "partition", 0.8 / (0.5 * 3.0 * 0.002));
}

/// At the smallest agent counts, the only writer is overloaded. That must not distort the estimated capacity of the
/// gate.
#[test]
fn overload_at_small_agent_counts_does_not_bias_the_capacity() {
    let text = r#"
agents = [30]
duration = "10000 s"
workload.arrivals.poisson.rate_per_agent = "0.01 /s"
[[role]]
name = "writer"
share = 1
[[role]]
name = "checker"
count = 8
[[workload.workflow.gate]]
name = "desk"
staff = 2
service = { exponential = { mean = "4 s" } }
[[workload.workflow.step]]
name = "draft"
role = "writer"
solve = { exponential = { mean = "30 s" } }
[[workload.workflow.step]]
name = "check"
role = "checker"
after = ["draft"]
solve = { exponential = { mean = "3 s" } }
[[workload.workflow.step]]
name = "sign"
gate = "desk"
after = ["check"]
[[topology]]
name = "hub"
coordination.hub = {}
"#;
    let answer = answer(text, &[]);
    assert_bottleneck(&answer, "gate (desk)", 0.8 * 2.0 / (0.01 * 4.0));
    assert!(
        (answer.capacity / 50.0 - 1.0).abs() <= 0.03,
        "the capacity is {}, but should be 50",
        answer.capacity
    );
}

/// A small backlog adds to the utilization in a run, so the search needs agents for it too.
#[test]
fn a_small_backlog_counts_in_the_agents_needed() {
    let text = r#"
agents = [40]
duration = "2 h"
workload.backlog.jobs = 500
workload.arrivals.poisson.rate = "3 /s"
workload.task.solve = { uniform = { lower = "6 s", upper = "12 s" } }
[[topology]]
name = "workers"
coordination.work_queue = {}
"#;
    assert_bottleneck(&answer(text, &[]), "agents", (3.0 + 500.0 / 7200.0) * 9.0 / 0.8);
}

/// The gate has two reviewers, but its load needs 13.5. Adding agents cannot help, so the search stops and reports the
/// gate as the bottleneck.
#[test]
fn no_agent_count_is_enough_if_a_gate_is_overloaded() {
    let text = r#"
agents = [40]
duration = "1 h"
workload.arrivals.poisson.rate = "0.3 /s"
workload.task.solve = "9 s"
[[workload.workflow.step]]
name = "do"
[[workload.workflow.step]]
name = "approve"
after = ["do"]
gate = "reviewers"
[[workload.workflow.gate]]
name = "reviewers"
staff = 2
service = "45 s"
[[topology]]
name = "workers"
coordination.work_queue = {}
"#;
    let Answer { sentence, found, station, .. } = answer(text, &[]);
    assert!(sentence.starts_with("workers: no number of agents meets the requirements"), "{sentence}");
    assert!(found.is_nan() && station == "gate (reviewers)", "{found}, {station}");
}

/// A hub that takes 1 s per task, with a night phase and a day phase. At the mean load, its utilization of 0.01 /s × N
/// × 1 s reaches 80 % at N = 80 agents.
const NIGHT_AND_DAY: &str = r#"
    agents = [70]
    duration = "2 h"
    workload.task.solve = { exponential = { mean = "10 s" } }
    workload.arrivals.poisson.rate_per_agent = "0.01 /s"
    workload.phase = [{ name = "night", lasts = "1 h", load = 0.8 }, { name = "day", lasts = "1 h", load = 1.2 }]
    topology = [{ name = "hub", coordination.hub = { cores = 1, result = "1 s" } }]
"#;

#[test]
fn the_search_sizes_for_the_peak_phase() {
    let answer = answer(NIGHT_AND_DAY, &[]);
    assert_bottleneck(&answer, "hub", 80.0 / 1.2);
    assert!(answer.sentence.contains("hub CPU in phase `day`"), "{}", answer.sentence);
}

#[test]
fn a_low_load_phase_is_not_mistaken_for_warm_up() {
    for run in Sweep::of_text(NIGHT_AND_DAY, &["replicates=1"]).summaries() {
        assert_eq!(run.warm_up_s, 0.0);
    }
}

/// The hub completes one task per second, even though more arrive during the day.
#[test]
fn the_throughput_of_a_phase_counts_completions_not_arrivals() {
    for run in Sweep::of_text(NIGHT_AND_DAY, &["agents=[100]", "duration=3 h", "replicates=1"]).summaries() {
        let found_hz = run.groups[1].value(MetricKey::Throughput).expect("tasks complete in the phase");
        assert!((found_hz - 1.0).abs() < 0.03, "{found_hz} /s");
    }
}

#[test]
fn the_throughput_of_a_phase_is_divided_by_the_time_in_that_phase() {
    for run in Sweep::of_text(NIGHT_AND_DAY, &["duration=11 h", "replicates=1"]).summaries() {
        for (phase, expected_hz) in [0.56, 0.84].into_iter().enumerate() {
            let found_hz =
                run.groups[phase].value(MetricKey::Throughput).expect("tasks complete in the phase");
            assert!((found_hz / expected_hz - 1.0).abs() < 0.03, "{found_hz} /s in phase {phase}");
        }
    }
}
