//! Tests errors in the structure and top-level keys of a scenario, including their source locations and help.

use insta::assert_snapshot;

use super::{GOOD, Sandbox, check_error};

#[test]
fn an_unknown_key_suggests_a_similar_key() {
    assert_snapshot!(check_error("seed = 1", "sede = 1"), @"
    exit code: 65
    error: unknown key `sede`
     --> scenario.toml:1:1
      |
    1 | sede = 1
      | ^^^^
      |
      = help: did you mean `seed`?
    ");
}

#[test]
fn a_key_in_the_wrong_table_names_the_likely_one() {
    let rate = "workload.arrivals.poisson.rate = \"1 /s\"\n";
    let model = "model = [{ name = \"llm\" }]\n";
    for (text, path) in [
        (format!("{rate}{model}requests_per_minute = 5"), "model.requests_per_minute"),
        (
            format!("{rate}[[topology]]\nname = \"a\"\ncores = 4\ncoordination.hub = {{}}"),
            "topology.coordination.hub.cores",
        ),
        ("[workload]\narrivals.poisson = {}\nrate = \"1 /s\"".to_owned(), "workload.arrivals.poisson.rate"),
        (format!("{rate}workload.solve = \"5 s\""), "workload.task.solve"),
    ] {
        let output = Sandbox::with(text).ceiling(&["check", "scenario.toml"]);
        let errors = output.failure();
        let hint = errors.lines().find(|line| line.contains("did you mean"));
        assert!(hint.is_some_and(|hint| hint.contains(&format!("`{path}`"))), "{output:?}");
    }
}

#[test]
fn an_unknown_coordination_strategy_suggests_a_similar_name() {
    assert_snapshot!(check_error("coordination.hub", "coordination.hubb"), @"
    exit code: 65
    error: unknown coordination `hubb`
     --> scenario.toml:9:24
      |
    9 | [topology.coordination.hubb]
      |                        ^^^^
      |
      = help: did you mean `hub`?
    ");
}

#[test]
fn an_unknown_coordination_strategy_without_a_similar_name_lists_all_strategies() {
    assert_snapshot!(check_error("coordination.hub", "coordination.kanban"), @"
    exit code: 65
    error: unknown coordination `kanban`
     --> scenario.toml:9:24
      |
    9 | [topology.coordination.kanban]
      |                        ^^^^^^
      |
      = help: expected one of `independent`, `hub`, `sharded_hub`, `hierarchy`, `point_to_point`, `peer`, `event_spine`, `work_queue` or `shared_list`
    ");
}

#[test]
fn a_warm_up_longer_than_the_run_is_rejected() {
    assert_snapshot!(check_error("\"10 s\"", "\"100 s\""), @r#"
    exit code: 65
    error: the warm-up is longer than the run
     --> scenario.toml:5:11
      |
    4 | duration = "60 s"
      |            ------ the run ends here
    5 | warm_up = "100 s"
      |           ^^^^^^^ must be below `duration`
      |
      = help: shorten `warm_up`, or remove it to detect the warm-up automatically
    "#);
}

#[test]
fn a_warm_up_as_long_as_the_run_is_rejected() {
    assert_snapshot!(check_error("\"10 s\"", "\"1 min\""), @r#"
    exit code: 65
    error: the warm-up is as long as the run
     --> scenario.toml:5:11
      |
    4 | duration = "60 s"
      |            ------ the run ends here
    5 | warm_up = "1 min"
      |           ^^^^^^^ must be below `duration`
      |
      = help: shorten `warm_up`, or remove it to detect the warm-up automatically
    "#);
}

#[test]
fn a_zero_duration_is_rejected() {
    assert_snapshot!(check_error("\"60 s\"", "\"0 s\""), @r#"
    exit code: 65
    error: `duration` must be above zero
     --> scenario.toml:4:12
      |
    4 | duration = "0 s"
      |            ^^^^^
      |
      = help: use a value such as "600 s"
    "#);
}

#[test]
fn an_empty_list_of_agent_counts_is_rejected() {
    assert_snapshot!(check_error("[5, 10]", "[]"), @"
    exit code: 65
    error: the `agents` list is empty
     --> scenario.toml:3:10
      |
    3 | agents = []
      |          ^^
      |
      = help: list the agent counts to simulate, such as `agents = [10, 100, 1000]`
    ");
}

#[test]
fn zero_agents_are_rejected() {
    assert_snapshot!(check_error("[5, 10]", "[0, 10]"), @"
    exit code: 65
    error: `agents[0]` cannot be 0
     --> scenario.toml:3:11
      |
    3 | agents = [0, 10]
      |           ^ expected a whole number, 1 or more
    ");
}

#[test]
fn an_agent_count_above_the_maximum_is_rejected() {
    assert_snapshot!(check_error("[5, 10]", "[5, 5_000_000]"), @"
    exit code: 65
    error: 5000000 agents are too many
     --> scenario.toml:3:14
      |
    3 | agents = [5, 5_000_000]
      |              ^^^^^^^^^
      |
      = help: a run supports at most 4000000 agents
    ");
}

#[test]
fn a_total_client_count_above_the_maximum_is_rejected() {
    let text =
        GOOD.replace("[5, 10]", "[5, 100_000]") + "[workload.arrivals.closed]\nclients_per_agent = 50\n";
    assert_snapshot!(Sandbox::with(text).ceiling(&["check", "scenario.toml"]).failure(), @"
    exit code: 65
    error: too many clients: 50 for each of 100000 agents
      --> scenario.toml:15:21
       |
     3 | agents = [5, 100_000]
       |          ------------ the agent counts
    ...
    15 | clients_per_agent = 50
       |                     ^^
       |
       = help: a run supports at most 4000000 clients
    ");
}

#[test]
fn a_duplicate_agent_count_is_rejected() {
    assert_snapshot!(check_error("[5, 10]", "[5, 10, 5]"), @"
    exit code: 65
    error: the agent count 5 is listed twice
     --> scenario.toml:3:18
      |
    3 | agents = [5, 10, 5]
      |           -      ^
      |           |
      |           first listed here
      |
      = help: remove the duplicate
    ");
}

#[test]
fn without_agents_a_load_is_required() {
    assert_snapshot!(check_error("agents = [5, 10]\n", ""), @"
    exit code: 65
    error: `agents` is missing, and the scenario has no users, rate, log or deadline in its place
    --> scenario.toml
     = help: list the agent counts to simulate, such as `agents = [10, 100, 1000]`
    ");
}

#[test]
fn duplicate_topology_names_are_rejected() {
    let topology = GOOD.find("[[topology]]").expect("the scenario has a topology");
    let text = format!("{GOOD}\n{}", &GOOD[topology..]);
    assert_snapshot!(Sandbox::with(text).ceiling(&["check", "scenario.toml"]).failure(), @r#"
    exit code: 65
    error: two topologies are named `hub`
      --> scenario.toml:16:8
       |
     8 | name = "hub"
       |        ----- first defined here
    ...
    16 | name = "hub"
       |        ^^^^^
       |
       = help: give each topology a unique name
    "#);
}

#[test]
fn a_duration_that_overflows_the_clock_is_reported_with_the_maximum() {
    assert_snapshot!(check_error("\"60 s\"", "\"9999999999999 s\""), @r#"
    exit code: 65
    error: `9999999999999 s` is too large for a duration
     --> scenario.toml:4:12
      |
    4 | duration = "9999999999999 s"
      |            ^^^^^^^^^^^^^^^^^
      |
      = help: the maximum is 2^63 ns, about 292 years
    "#);
}

#[test]
fn a_core_count_that_overflows_the_busy_time_is_rejected() {
    let text = GOOD.replace("\"60 s\"", "\"200000 h\"").replace("cores = 2", "cores = 4_000_000_000");
    assert_snapshot!(Sandbox::with(text).ceiling(&["check", "scenario.toml"]).failure(), @"
    exit code: 65
    error: 4000000000 cores for 200000 h would overflow the CPU time counter
     --> scenario.toml:9:11
      |
    9 | [topology.coordination.hub]
      |           ^^^^^^^^^^^^
      |
      = help: reduce the cores or `duration`: their product can be at most 584 core-years
    ");
}

#[test]
fn a_scenario_name_cannot_escape_the_results_directory() {
    assert_snapshot!(check_error("seed = 1", "name = \"../../etc\""), @r#"
    exit code: 65
    error: "../../etc" is not a valid directory name
     --> scenario.toml:1:8
      |
    1 | name = "../../etc"
      |        ^^^^^^^^^^^
      |
      = help: use a short name such as "hub_ceiling"; it becomes the name of the result directory
    "#);
}

#[test]
fn an_empty_scenario_name_is_rejected() {
    assert_snapshot!(check_error("seed = 1", "name = \"\""), @r#"
    exit code: 65
    error: the scenario name is empty
     --> scenario.toml:1:8
      |
    1 | name = ""
      |        ^^
      |
      = help: use a short name such as "hub_ceiling"; it becomes the name of the result directory
    "#);
}

#[test]
fn all_errors_in_a_file_are_reported_at_once() {
    let text = GOOD.replace("seed = 1", "sede = 1").replace("\"10 s\"", "10");
    let text = text.replace("cores = 2", "cores = 0").replace("loss = 0.01", "loss = 7");
    assert_snapshot!(Sandbox::with(text).ceiling(&["run", "scenario.toml"]).failure(), @r#"
    exit code: 65
    error: unknown key `sede`
     --> scenario.toml:1:1
      |
    1 | sede = 1
      | ^^^^
      |
      = help: did you mean `seed`?

    error: `10` has no unit, but a duration needs one
     --> scenario.toml:5:11
      |
    5 | warm_up = 10
      |           ^^
      |
      = help: write "10 s", "10 ms" or "10 us"

    error: `cores` cannot be 0
      --> scenario.toml:10:9
       |
    10 | cores = 0
       |         ^ expected a whole number, 1 or more

    error: `7` is out of range: a fraction must be between 0 and 1
      --> scenario.toml:13:8
       |
    13 | loss = 7
       |        ^
       |
       = help: write 0.07 or "7 %"
    "#);
}

#[test]
fn errors_in_all_files_are_reported_at_once() {
    let sandbox = Sandbox::with(GOOD.replace("cores = 2", "cores = 0"));
    sandbox.write("other.toml", GOOD.replace("seed = 1", "sede = 1"));
    let output = sandbox.ceiling(&["run", "scenario.toml", "other.toml"]);
    assert_snapshot!(output.failure(), @"
    exit code: 65
    error: `cores` cannot be 0
      --> scenario.toml:10:9
       |
    10 | cores = 0
       |         ^ expected a whole number, 1 or more

    error: unknown key `sede`
     --> other.toml:1:1
      |
    1 | sede = 1
      | ^^^^
      |
      = help: did you mean `seed`?
    ");
    assert_eq!(sandbox.names(""), ["other.toml", "scenario.toml"], "no file may be written");
}

#[test]
fn a_truncated_scenario_never_causes_a_panic() {
    let starter = include_str!("../../../crates/report/src/outputs/starter.toml");
    for cut in (0..starter.len()).step_by(41).filter(|cut| starter.is_char_boundary(*cut)) {
        let output = Sandbox::with(&starter[..cut]).ceiling(&["check", "scenario.toml"]);
        let is_accepted = output.code == Some(0) && output.stderr.is_empty();
        let is_rejected = output.code == Some(65) && output.stderr.starts_with("error: ");
        assert!(is_accepted || is_rejected, "cut at {cut}: {output:?}");
    }
}
