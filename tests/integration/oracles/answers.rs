//! Answers: what `ceiling find` says of systems in which something else is full each time, beside closed forms.
//!
//! Loads follow from rates and mean demands, so that no queueing theory is needed: rate × demand ÷ what there is.

use std::process::Command;

use coordination_ceiling::metrics::Metric;

use crate::sweep::Sweep;

/// What was found of the only topology.
pub(super) struct Answer {
    /// The first sentence that is printed.
    pub(super) sentence: String,
    /// Where the limit is met, and how far off that may be.
    pub(super) found: f64,
    pub(super) half_width: f64,
    /// What is full there.
    station: String,
    /// Where it would be busy all the time.
    capacity: f64,
}

/// What `ceiling find` says of a scenario, with more arguments.
pub(super) fn answer(text: &str, arguments: &[&str]) -> Answer {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let scenario = folder.path().join("scenario.toml");
    std::fs::write(&scenario, text).expect("it can be written");
    let find = |format: &str| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_ceiling"));
        command.arg("find").arg(&scenario).args(arguments).args(["--quiet", "--format", format, "--out"]);
        let output = command.arg(folder.path().join("out")).output().expect("the program starts");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        output.stdout
    };
    let table = String::from_utf8(find("table")).expect("it is text");
    let bytes = find("csv");
    let mut reader = csv::Reader::from_reader(bytes.as_slice());
    let names = reader.headers().expect("it has a header").clone();
    let row = reader.records().next().expect("it has a row").expect("it is a table");
    let field = |name: &str| {
        let place = names.iter().position(|known| known == name);
        row[place.unwrap_or_else(|| panic!("there is no column {name}"))].to_owned()
    };
    let number = |name: &str| field(name).parse().unwrap_or(f64::NAN);
    Answer {
        sentence: table.lines().next().unwrap_or_default().to_owned(),
        found: number("ceiling"),
        half_width: number("half_width"),
        station: field("station"),
        capacity: number("capacity"),
    }
}

/// Holds an answer to what is full first, and to where theory has it 80 % busy.
pub(super) fn assert_is_full(answer: &Answer, station: &str, theory: f64) {
    let Answer { sentence, found, half_width, .. } = answer;
    println!("{sentence}: theory {theory}");
    assert_eq!(answer.station, station, "{sentence}");
    assert!((found / theory - 1.0).abs() <= 0.02, "{found} ± {half_width}, where theory says {theory}");
}

#[test]
fn agents_are_needed_for_a_total_rate() {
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
    assert_is_full(&answer, "agents", 8.0 * 3.0 / 0.8);
    assert!(answer.sentence.starts_with("hub: this work needs 3"), "{}", answer.sentence);
}

#[test]
fn editors_keep_up_with_so_many_writers() {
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
    assert_is_full(&answer, "gate (editors)", 0.8 * 2.0 / (0.002 * 10.0));
    assert!(answer.sentence.contains("gate (editors) (80 % utilization"), "{}", answer.sentence);
}

#[test]
fn tokens_feed_so_many_agents() {
    let text = r#"
question = "How many agents do 600,000 tokens a minute feed?"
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
    assert_is_full(&answer(text, &[]), "provider (tokens)", 0.8 * 600_000.0 / (60.0 * 0.1 * 1200.0));
}

/// With p points each, the larger of two shards has the share (1 + |d|) ÷ 2 of N agents, where d is about normal with
/// the variance 1/(2p + 1) of a Beta(p, p) and 1/N of the agents' own places; the mean of |d| is √(2/π) deviations.
#[test]
fn the_larger_shard_is_full_first() {
    let text = r#"
question = "How many agents do two shards carry?"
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
    let theory = (1..).map(f64::from).find(|agents| load(*agents) >= 0.8).expect("it fills");
    assert_is_full(&answer(text, &[]), "shard", theory);
}

#[test]
fn a_log_orders_so_many_events() {
    let text = r#"
question = "How many agents does a log of one partition carry?"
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
    // A workflow is published when it comes and after each of its steps.
    assert_is_full(&answer(text, &[]), "partition", 0.8 / (0.5 * 3.0 * 0.002));
}

/// In the smallest swarms the only writer has too much to do, which says nothing of the gate.
#[test]
fn a_small_team_does_not_move_the_capacity() {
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
    assert_is_full(&answer, "gate (desk)", 0.8 * 2.0 / (0.01 * 4.0));
    assert!((answer.capacity / 50.0 - 1.0).abs() <= 0.03, "full at {}, and 50 is right", answer.capacity);
}

/// Work that waits and work that goes on coming: a search is about the latter.
#[test]
fn a_backlog_does_not_hide_what_is_needed_for_new_work() {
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
    assert_is_full(&answer(text, &[]), "agents", 3.0 * 9.0 / 0.8);
}

/// Two people have work for thirteen: it is said so at once, and no larger swarms are tried.
#[test]
fn more_agents_do_not_relieve_people() {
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
    assert!(sentence.starts_with("workers: no number of agents is enough for this work"), "{sentence}");
    assert!(found.is_nan() && station == "gate (reviewers)", "{found}, {station}");
}

/// A night and a day of a hub that takes 1 s for a task: 0.01 /s × N × 1 s is 80 % at 80 agents.
const NIGHT_AND_DAY: &str = r#"
    agents = [70]
    duration = "2 h"
    workload.task.solve = { exponential = { mean = "10 s" } }
    workload.arrivals.poisson.rate_per_agent = "0.01 /s"
    workload.phase = [{ name = "night", lasts = "1 h", load = 0.8 }, { name = "day", lasts = "1 h", load = 1.2 }]
    topology = [{ name = "hub", coordination.hub = { cores = 1, result = "1 s" } }]
"#;

#[test]
fn the_peak_of_a_day_is_carried() {
    let answer = answer(NIGHT_AND_DAY, &[]);
    assert_is_full(&answer, "hub", 80.0 / 1.2);
    assert!(answer.sentence.ends_with("This holds if the peak of the phases lasts."), "{}", answer.sentence);
}

#[test]
fn a_quiet_phase_is_no_warm_up() {
    for run in Sweep::of_text(NIGHT_AND_DAY, &["replicates=1"]).summaries() {
        assert_eq!(run.warm_up_s, 0.0);
    }
}

/// The hub does one task a second, however many more arrive by day.
#[test]
fn the_throughput_of_a_phase_is_what_is_completed_in_it() {
    for run in Sweep::of_text(NIGHT_AND_DAY, &["agents=[100]", "duration=3 h", "replicates=1"]).summaries() {
        let found_hz = run.groups[1].get(Metric::Throughput).expect("work is done");
        assert!((found_hz - 1.0).abs() < 0.03, "{found_hz} /s");
    }
}

#[test]
fn the_throughput_of_a_phase_is_that_of_its_own_time() {
    for run in Sweep::of_text(NIGHT_AND_DAY, &["duration=11 h", "replicates=1"]).summaries() {
        for (phase, expected_hz) in [0.56, 0.84].into_iter().enumerate() {
            let found_hz = run.groups[phase].get(Metric::Throughput).expect("work is done");
            assert!((found_hz / expected_hz - 1.0).abs() < 0.03, "{found_hz} /s in phase {phase}");
        }
    }
}
