//! Tests errors in `[[expect]]` and `[[claim]]`, including their source locations and help.

use insta::assert_snapshot;

use super::{GOOD, Sandbox};

/// Returns the error that `ceiling check` reports for [`GOOD`] with `tables` appended.
fn error_with(tables: &str) -> String {
    Sandbox::with(format!("{GOOD}{tables}")).ceiling(&["check", "scenario.toml"]).failure()
}

#[test]
fn unknown_metrics_topologies_and_agent_counts_are_rejected() {
    let tables = r#"[[expect]]
metric = "task latensy"
topology = "hubb"
agents = 7
at_most = "1 s"
[[expect]]
metric = "task_latency_s_meen"
topology = "hub"
agents = [5, 6]
at_most = "1 s""#;
    assert_snapshot!(error_with(tables), @r#"
    exit code: 65
    error: unknown metric `task latensy`
      --> scenario.toml:15:10
       |
    15 | metric = "task latensy"
       |          ^^^^^^^^^^^^^^
       |
       = help: did you mean `task latency`?

    error: the scenario has no topology `hubb`
      --> scenario.toml:16:12
       |
    16 | topology = "hubb"
       |            ^^^^^^
       |
       = help: did you mean `hub`?

    error: the scenario does not run with 7 agents
      --> scenario.toml:17:10
       |
    17 | agents = 7
       |          ^
       |
       = help: use the scenario's agent counts: `5` and `10`

    error: unknown metric `task_latency_s_meen`
      --> scenario.toml:20:10
       |
    20 | metric = "task_latency_s_meen"
       |          ^^^^^^^^^^^^^^^^^^^^^
       |
       = help: did you mean `task_latency_s_mean`?

    error: the scenario does not run with 6 agents
      --> scenario.toml:22:14
       |
    22 | agents = [5, 6]
       |              ^
       |
       = help: use the scenario's agent counts: `5` and `10`
    "#);
}

#[test]
fn an_aggregation_that_the_metric_lacks_is_rejected() {
    let tables = r#"[[expect]]
metric = "hub CPU"
aggregation = "p99"
topology = "hub"
at_most = "80 %"
[[expect]]
metric = "propagation"
aggregation = "max"
topology = "hub"
at_most = "1 s""#;
    assert_snapshot!(error_with(tables), @r#"
    exit code: 65
    error: the statistic `p99` is not available for `hub CPU`
      --> scenario.toml:16:15
       |
    16 | aggregation = "p99"
       |               ^^^^^
       |
       = help: remove `aggregation`: this metric has no choice of statistic

    error: the statistic `max` is not available for `propagation`
      --> scenario.toml:21:15
       |
    21 | aggregation = "max"
       |               ^^^^^
       |
       = help: use `mean`, `p50`, `p90` or `p99`
    "#);
}

#[test]
fn missing_or_contradictory_bounds_and_wrong_units_are_rejected() {
    let tables = r#"[[expect]]
metric = "task latency"
topology = "hub"
[[expect]]
metric = "task latency"
topology = "hub"
at_most = "80 %"
[[expect]]
metric = "task latency"
topology = "hub"
above = "2 s"
below = "1 s"
[[expect]]
metric = "task latency"
aggregation = "slope"
topology = "hub"
at_most = "1 s""#;
    assert_snapshot!(error_with(tables), @r#"
    exit code: 65
    error: no bound is set
      --> scenario.toml:14:1
       |
    14 | [[expect]]
       | ^^^^^^^^^^
       |
       = help: set `at_least`, `above`, `at_most` or `below`, such as `at_most = "30 s"`

    error: expected a duration, but `80 %` is a fraction
      --> scenario.toml:20:11
       |
    20 | at_most = "80 %"
       |           ^^^^^^
       |
       = help: write "80 s", "80 ms" or "80 us"

    error: no value can meet both bounds
      --> scenario.toml:25:9
       |
    24 | above = "2 s"
       |         ----- lower bound
    25 | below = "1 s"
       |         ^^^^^ upper bound
       |
       = help: swap the bounds, or remove one

    error: unexpected unit `s`: this number takes no unit
      --> scenario.toml:30:11
       |
    30 | at_most = "1 s"
       |           ^^^^^
       |
       = help: write only the number, such as 1.5
    "#);
}

#[test]
fn a_check_needs_one_topology_or_a_pair_of_different_ones() {
    let tables = r#"[[expect]]
metric = "task latency"
ratio = ["hub"]
at_most = 2
[[expect]]
metric = "task latency"
difference = ["hub", "hub"]
at_most = "-1 s"
[[expect]]
metric = "task latency"
topology = "hub"
ratio = ["hub", "hub"]
below = 1
[[expect]]
metric = "task latency"
above = "2 s""#;
    assert_snapshot!(error_with(tables), @r#"
    exit code: 65
    error: `ratio` needs exactly two topologies, but has 1
      --> scenario.toml:16:9
       |
    16 | ratio = ["hub"]
       |         ^^^^^^^
       |
       = help: list two names, such as `ratio = ["hub", "independent"]`

    error: `difference` compares a topology with itself
      --> scenario.toml:20:14
       |
    20 | difference = ["hub", "hub"]
       |              ^^^^^^^^^^^^^^
       |
       = help: name two different topologies

    error: only one of `topology`, `ratio` and `difference` can be set
      --> scenario.toml:22:1
       |
    22 | [[expect]]
       | ^^^^^^^^^^
       |
       = help: remove all but one

    error: no topology is selected
      --> scenario.toml:27:1
       |
    27 | [[expect]]
       | ^^^^^^^^^^
       |
       = help: set `topology = "hub"`, or compare two topologies with `ratio` or `difference`
    "#);
}

#[test]
fn a_claim_requires_a_source() {
    let tables = r#"[[claim]]
metric = "hub CPU"
topology = "hub"
at_least = 0.8
[[claim]]
source = ""
says = " "
metric = "hub CPU"
topology = "hub"
at_least = 0.8"#;
    assert_snapshot!(error_with(tables), @r#"
    exit code: 65
    error: the claim has no `source`
      --> scenario.toml:14:1
       |
    14 | [[claim]]
       | ^^^^^^^^^
       |
       = help: name the author or publication, such as `source = "The Coordination Ceiling, dev.to, 2026"`; for a check of your own, use [[expect]]

    error: `source` is empty
      --> scenario.toml:19:10
       |
    19 | source = ""
       |          ^^
       |
       = help: name the author or publication, such as `source = "The Coordination Ceiling, dev.to, 2026"`

    error: `says` is empty
      --> scenario.toml:20:8
       |
    20 | says = " "
       |        ^^^
       |
       = help: remove it to get a generated description
    "#);
}

#[test]
fn agent_counts_must_be_in_the_scenario_and_a_slope_needs_two() {
    let tables = r#"[[expect]]
metric = "hub CPU"
topology = "hub"
agents = 10
aggregation = "slope"
at_least = -0.5
[[expect]]
metric = "hub CPU"
topology = "hub"
agents = { from = 20 }
at_least = "80 %"
[[expect]]
metric = "hub CPU"
topology = "hub"
agents = { from = "x", until = 0 }
at_least = "80 %"
[[expect]]
metric = "hub CPU"
topology = "hub"
agents = 0
at_least = "80 %""#;
    assert_snapshot!(error_with(tables), @r#"
    exit code: 65
    error: a slope needs at least two agent counts
      --> scenario.toml:17:10
       |
    17 | agents = 10
       |          ^^
       |
       = help: use the scenario's agent counts: `5` and `10`

    error: none of the scenario's agent counts is selected
      --> scenario.toml:23:10
       |
    23 | agents = { from = 20 }
       |          ^^^^^^^^^^^^^
       |
       = help: use the scenario's agent counts: `5` and `10`

    error: wrong type for `from`
      --> scenario.toml:28:19
       |
    28 | agents = { from = "x", until = 0 }
       |                   ^^^ expected a whole number, 1 or more, found a string

    error: unknown key `until`
      --> scenario.toml:28:24
       |
    28 | agents = { from = "x", until = 0 }
       |                        ^^^^^
       |
       = help: expected one of `from` or `to`

    error: `agents` cannot be 0
      --> scenario.toml:33:10
       |
    33 | agents = 0
       |          ^ expected a whole number, 1 or more
    "#);
}

#[test]
fn at_must_name_a_swept_key_and_value() {
    let tables = r#"[[sweep.axis]]
key = "topology.coordination.hub.cores"
values = [1, 2]
[[expect]]
metric = "hub CPU"
topology = "hub"
at_most = "80 %"
at = { "agent.send" = "5 ms", "topology.coordination.hub.cores" = 3 }"#;
    assert_snapshot!(error_with(tables), @r#"
    exit code: 65
    error: `agent.send` is not swept
      --> scenario.toml:21:23
       |
    21 | at = { "agent.send" = "5 ms", "topology.coordination.hub.cores" = 3 }
       |                       ^^^^^^
       |
       = help: expected `topology.coordination.hub.cores`

    error: the sweep of `topology.coordination.hub.cores` does not include the value 3
      --> scenario.toml:21:67
       |
    21 | at = { "agent.send" = "5 ms", "topology.coordination.hub.cores" = 3 }
       |                                                                   ^
       |
       = help: expected one of `1` or `2`
    "#);
}

#[test]
fn at_is_rejected_without_a_sweep() {
    let tables = r#"[[expect]]
metric = "hub CPU"
topology = "hub"
at_most = "80 %"
at = { "agent.send" = "5 ms" }"#;
    assert_snapshot!(error_with(tables), @r#"
    exit code: 65
    error: `at` has no effect: the scenario has no sweep
      --> scenario.toml:18:23
       |
    18 | at = { "agent.send" = "5 ms" }
       |                       ^^^^^^
       |
       = help: remove `at`, or add a [[sweep.axis]]
    "#);
}

#[test]
fn errors_caused_by_an_earlier_error_are_suppressed() {
    let tables = r#"[[topology]]
name = "peers"
[topology.coordination.pier]
[[expect]]
metric = "hub CPU"
topology = "nobody"
at_most = "80 %""#;
    assert_snapshot!(error_with(tables), @r#"
    exit code: 65
    error: unknown coordination `pier`
      --> scenario.toml:16:24
       |
    16 | [topology.coordination.pier]
       |                        ^^^^
       |
       = help: did you mean `peer`?
    "#);
}

#[test]
fn a_check_stays_valid_when_the_agents_flag_omits_its_agent_count() {
    let expectation = "[[expect]]\nmetric = \"hub CPU\"\ntopology = \"hub\"\nagents = 10\nat_most = 1\n";
    let sandbox = Sandbox::with(format!("{GOOD}{expectation}"));
    let output = sandbox.ceiling(&["check", "scenario.toml", "--agents", "5"]);
    assert!(output.data().contains("1 expectation"), "{}", output.stdout);
}
