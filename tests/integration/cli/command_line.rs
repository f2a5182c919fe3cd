//! Tests invalid subcommands, flags and `--set` overrides.

use insta::assert_snapshot;

use super::{GOOD, Sandbox};

/// Returns the error of `ceiling run scenario.toml` with additional `arguments`. Asserts that no file was written.
fn run_error(arguments: &[&str]) -> String {
    let sandbox = Sandbox::with(GOOD);
    let output = sandbox.ceiling(&[&["run", "scenario.toml"], arguments].concat());
    assert_eq!(sandbox.names(""), ["scenario.toml"], "no file may be written");
    output.failure()
}

#[test]
fn running_without_a_subcommand_lists_the_subcommands() {
    let error = Sandbox::with("").ceiling(&[]).failure();
    let is_shown = |subcommand| error.contains(&format!("\n  {subcommand} "));
    assert!(
        ["init", "run", "compare", "reproduce", "record", "probe", "plan"].into_iter().all(is_shown),
        "{error}"
    );
    assert!(
        !is_shown("check") && Sandbox::with("").ceiling(&["help", "--all"]).data().contains("\n  check ")
    );
    assert!(error.starts_with("exit code: 2\n"), "{error}");
}

#[test]
fn an_unknown_subcommand_suggests_similar_ones() {
    assert_snapshot!(Sandbox::with("").ceiling(&["chekc"]).failure(), @"
    exit code: 2
    error: unrecognized subcommand 'chekc'

      tip: some similar subcommands exist: 'schema', 'check'

    Usage: ceiling <COMMAND>

    For more information, try '--help'.
    ");
}

#[test]
fn an_unknown_flag_suggests_a_similar_one() {
    assert_snapshot!(run_error(&["--jbos", "2"]), @"
    exit code: 2
    error: unexpected argument '--jbos' found

      tip: a similar argument exists: '--jobs'

    Usage: ceiling run --jobs <N> <SCENARIO>...

    For more information, try '--help'.
    ");
}

#[test]
fn a_run_needs_a_scenario() {
    assert_snapshot!(Sandbox::with("").ceiling(&["run"]).failure(), @"
    exit code: 2
    error: the following required arguments were not provided:
      <SCENARIO>...

    Usage: ceiling run <SCENARIO>...

    For more information, try '--help'.
    ");
}

#[test]
fn an_unknown_format_lists_the_valid_formats() {
    assert_snapshot!(run_error(&["--format", "xml"]), @"
    exit code: 2
    error: invalid value 'xml' for '--format <FORMAT>'
      [possible values: table, csv, json]

    For more information, try '--help'.
    ");
}

#[test]
fn an_unknown_topology_suggests_a_similar_name() {
    assert_snapshot!(run_error(&["--topology", "hbu"]), @"
    exit code: 2
    error: the scenario has no topology `hbu`
      = help: did you mean `hub`? valid names: `hub`
    ");
}

#[test]
fn the_topology_flag_does_not_consume_the_scenario_argument() {
    let output = Sandbox::with(GOOD).ceiling(&["run", "--topology", "hub", "scenario.toml", "--quiet"]);
    assert_eq!(output.code, Some(0), "{}", output.stderr);
}

#[test]
fn zero_agents_are_rejected() {
    assert_snapshot!(run_error(&["--agents", "10,0"]), @"
    exit code: 2
    error: invalid value '0' for '--agents <N,…>': expected a whole number, 1 or more

    For more information, try '--help'.
    ");
}

#[test]
fn an_agent_count_with_a_thousands_separator_is_rejected() {
    assert_snapshot!(run_error(&["--agents", "12,000"]), @"
    exit code: 2
    error: `--agents 12,000` looks like one number, but commas separate agent counts
      = help: write `--agents 12000` for a single count
    ");
}

#[test]
fn an_agent_list_that_looks_like_one_number_gives_a_warning() {
    let output = Sandbox::with(GOOD).ceiling(&["run", "scenario.toml", "--agents=2,500", "--quiet"]);
    let warning =
        "warning: `--agents 2,500` means 2 agent counts, 2 and 500; for a single count, write 2500\n";
    assert_eq!((output.code, output.stderr.as_str()), (Some(0), warning));
}

#[test]
fn a_non_numeric_agent_count_is_rejected() {
    assert_snapshot!(run_error(&["--agents", "ten"]), @"
    exit code: 2
    error: invalid value 'ten' for '--agents <N,…>': expected a whole number, 1 or more

    For more information, try '--help'.
    ");
}

#[test]
fn a_negative_agent_count_is_rejected() {
    assert_snapshot!(run_error(&["--agents", "-5"]), @"
    exit code: 2
    error: invalid value '-5' for '--agents <N,…>': expected a whole number, 1 or more

    For more information, try '--help'.
    ");
}

#[test]
fn an_agent_count_above_the_maximum_is_reported_at_the_flag() {
    assert_snapshot!(run_error(&["--agents", "10,5000000"]), @"
    exit code: 65
    error: 5000000 agents are too many
     |
     | --agents=[10, 5000000]
     |               ^^^^^^^
     |
     = help: a run supports at most 4000000 agents
    ");
}

#[test]
fn zero_jobs_are_rejected() {
    assert_snapshot!(run_error(&["--jobs", "0"]), @"
    exit code: 2
    error: invalid value '0' for '--jobs <N>': expected a whole number, 1 or more

    For more information, try '--help'.
    ");
}

#[test]
fn a_job_count_above_the_maximum_is_rejected() {
    assert_snapshot!(run_error(&["--jobs", "1000000"]), @"
    exit code: 2
    error: invalid value '1000000' for '--jobs <N>': the maximum is 1024 threads; more than one per core does not help

    For more information, try '--help'.
    ");
}

#[test]
fn zero_replicates_are_rejected() {
    assert_snapshot!(run_error(&["--replicates", "0"]), @"
    exit code: 2
    error: invalid value '0' for '--replicates <N>': expected a whole number, 1 or more

    For more information, try '--help'.
    ");
}

#[test]
fn a_negative_seed_is_rejected() {
    assert_snapshot!(run_error(&["--seed", "-1"]), @"
    exit code: 2
    error: invalid value '-1' for '--seed <SEED>': expected a whole number, 0 or more

    For more information, try '--help'.
    ");
}

#[test]
fn a_seed_beyond_64_bits_is_rejected() {
    assert_snapshot!(run_error(&["--seed", "99999999999999999999"]), @"
    exit code: 2
    error: invalid value '99999999999999999999' for '--seed <SEED>': the maximum is 18446744073709551615

    For more information, try '--help'.
    ");
}

#[test]
fn an_override_without_a_value_is_rejected() {
    assert_snapshot!(run_error(&["--set", "seed"]), @"
    exit code: 65
    error: the override has no value
     |
     | --set seed
     |       ^^^^ expected `=`
     |
     = help: write `path.to.key=value`, such as `topology.coordination.hub.cores=16`
    ");
}

#[test]
fn an_override_of_an_unknown_key_suggests_a_similar_key() {
    assert_snapshot!(run_error(&["--set", "topology.coordination.hub.core=3"]), @"
    exit code: 65
    error: unknown key `core`
     |
     | --set topology.coordination.hub.core=3
     |                                 ^^^^
     |
     = help: did you mean `cores`?
    ");
}

#[test]
fn an_override_of_a_misspelled_strategy_suggests_a_similar_name() {
    assert_snapshot!(run_error(&["--set", "topology.coordination.hbu.cores=3"]), @"
    exit code: 65
    error: no `topology` has `coordination.hbu`
     |
     | --set topology.coordination.hbu.cores=3
     |                             ^^^
     |
     = help: did you mean `hub`?
    ");
}

#[test]
fn an_override_without_a_unit_suggests_units() {
    assert_snapshot!(run_error(&["--set", "duration=60"]), @r#"
    exit code: 65
    error: `60` has no unit, but a duration needs one
     |
     | --set duration=60
     |                ^^
     |
     = help: write "60 s", "60 ms" or "60 us"
    "#);
}

#[test]
fn all_errors_on_a_command_line_are_reported_at_once() {
    let arguments = ["--set", "sede=1", "--set", "topology.coordination.hub.cores=0", "--agents", "7,7"];
    assert_snapshot!(run_error(&arguments), @"
    exit code: 65
    error: the agent count 7 is listed twice
     |
     | --agents=[7, 7]
     |           -  ^
     |           |
     |           first listed here
     |
     = help: remove the duplicate

    error: unknown key `sede`
     |
     | --set sede=1
     |       ^^^^
     |
     = help: did you mean `seed`?

    error: `cores` cannot be 0
     |
     | --set topology.coordination.hub.cores=0
     |                                       ^ expected a whole number, 1 or more
    ");
}

#[test]
fn the_same_scenario_given_twice_is_rejected() {
    assert_snapshot!(run_error(&["scenario.toml"]), @"
    exit code: 2
    error: scenario.toml is listed twice
      = help: remove the duplicate
    ");
}

#[test]
fn two_scenarios_with_the_same_name_are_rejected() {
    let sandbox = Sandbox::with(GOOD);
    sandbox.write("other.toml", format!("name = \"scenario\"\n{GOOD}"));
    assert_snapshot!(sandbox.ceiling(&["run", "scenario.toml", "other.toml"]).failure(), @"
    exit code: 2
    error: the results of scenario.toml and other.toml would both go to results/scenario
      = help: give one of the scenarios a different `name`
    ");
}
