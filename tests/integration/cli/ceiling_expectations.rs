//! Tests expectations and claims about ceilings and crossovers, which `ceiling run` evaluates with a search.

use insta::assert_snapshot;

use super::{GOOD, Sandbox};

/// A second hub with three cores, and settings for a quick search.
const SECOND_HUB: &str = r#"
[ceiling]
limits = ["hub CPU <= 80 %"]
precision = "10 %"
agents_max = 1000
[[topology]]
name = "larger hub"
[topology.coordination.hub]
cores = 3
result = { exponential = { mean = "150 ms" } }
"#;

/// With 150 ms per result and 9.75 s per step, a hub with 2 cores reaches 80 % utilization at about 100 agents. A hub
/// with 3 cores supports 50 % more.
const CEILINGS: &str = r#"
[[expect]]
says = "two cores support about 100 agents"
aggregation = "ceiling"
topology = "hub"
at_least = 80
at_most = 130

[[expect]]
says = "three cores support 50 % more agents"
aggregation = "ceiling"
ratio = ["larger hub", "hub"]
at_least = 1.2
at_most = 1.8

[[expect]]
says = "the ceiling is above the search range"
aggregation = "ceiling"
topology = "hub"
agents = { to = 20 }
at_least = 20
"#;

/// Returns the verdict in each row of `verdicts.csv`.
fn verdicts(sandbox: &Sandbox) -> Vec<String> {
    let csv = std::fs::read_to_string(sandbox.path("out/verdicts.csv")).expect("verdicts.csv was written");
    let known = ["holds", "does_not_hold", "undecided", "no_data", "not_run"];
    let verdict = |row: &str| known.into_iter().find(|verdict| row.contains(&format!(",{verdict},")));
    csv.lines().skip(1).map(|row| verdict(row).unwrap_or("none").to_owned()).collect()
}

fn run(checks: &str, arguments: &[&str]) -> (Sandbox, super::CommandOutput) {
    let sandbox = Sandbox::with(format!("{GOOD}{SECOND_HUB}{checks}"));
    let output = sandbox.ceiling(&[&["run", "scenario.toml", "--out", "out", "-q"], arguments].concat());
    (sandbox, output)
}

fn check_error(check: &str) -> String {
    let sandbox = Sandbox::with(format!("{GOOD}{SECOND_HUB}{check}"));
    sandbox.ceiling(&["check", "scenario.toml"]).failure()
}

#[test]
fn expectations_on_ceilings_are_evaluated_by_a_search() {
    let (sandbox, output) = run(CEILINGS, &[]);
    assert_eq!(verdicts(&sandbox), ["holds"; 3], "{}", output.data());
}

#[test]
fn ceilings_do_not_depend_on_the_thread_count() {
    let verdicts_with = |jobs: &str| {
        let (sandbox, _) = run(CEILINGS, &["--jobs", jobs]);
        std::fs::read(sandbox.path("out/verdicts.csv")).expect("verdicts.csv was written")
    };
    assert_eq!(verdicts_with("1"), verdicts_with("2"));
}

#[test]
fn a_crossover_above_the_search_range_satisfies_a_lower_bound() {
    // The smaller hub is never clearly faster: with few agents, both hubs have about the same latency.
    let check = r#"
[[claim]]
source = "nobody"
metric = "task latency"
aggregation = "crossover"
difference = ["hub", "larger hub"]
agents = { from = 50, to = 400 }
at_least = 400
"#;
    let (sandbox, output) = run(check, &[]);
    assert_eq!(verdicts(&sandbox), ["holds"], "{}", output.data());
}

#[test]
fn searches_are_skipped_when_flags_select_agent_counts_or_topologies() {
    let (sandbox, _) = run(CEILINGS, &["--agents", "5"]);
    assert_eq!(verdicts(&sandbox), ["not_run"; 3]);
    let output = sandbox.ceiling(&["run", "scenario.toml", "--out", "out", "--agents", "5"]);
    assert!(output.stderr.contains(" not evaluated, because `--agents` or "), "{}", output.stderr);
    let (sandbox, _) = run(CEILINGS, &["--topology", "larger hub"]);
    assert_eq!(verdicts(&sandbox), ["not_run"; 3]);
}

#[test]
fn a_ceiling_check_rejects_a_metric_and_a_single_agent_count() {
    let check = "[[expect]]\nmetric = \"hub CPU\"\naggregation = \"ceiling\"\ntopology = \"hub\"\nagents = 10\nat_least = 5";
    assert_snapshot!(check_error(check), @r#"
    exit code: 65
    error: `metric` cannot be combined with `aggregation = "ceiling"`
      --> scenario.toml:25:10
       |
    25 | metric = "hub CPU"
       |          ^^^^^^^^^
       |
       = help: remove `metric`, and set the limits of the ceiling in [ceiling]

    error: a search needs a range of agent counts
      --> scenario.toml:28:10
       |
    28 | agents = 10
       |          ^^
       |
       = help: use a range such as `agents = { to = 1000 }`, or remove `agents`
    "#);
}

#[test]
fn a_crossover_needs_two_topologies_and_a_check_needs_a_metric() {
    let checks = "[[expect]]\nmetric = \"task latency\"\naggregation = \"crossover\"\ntopology = \"hub\"\nat_least = 5\n\
                      [[expect]]\ntopology = \"hub\"\nat_least = 5";
    assert_snapshot!(check_error(checks), @r#"
    exit code: 65
    error: a crossover requires two topologies in `difference`
      --> scenario.toml:24:1
       |
    24 | [[expect]]
       | ^^^^^^^^^^
       |
       = help: name them, such as `difference = ["hub", "independent"]`

    error: `metric` is missing
      --> scenario.toml:29:1
       |
    29 | [[expect]]
       | ^^^^^^^^^^
       |
       = help: set a metric, such as `metric = "p99 coordination latency"`, or set `aggregation = "ceiling"`
    "#);
}
