//! Tests errors in `[knowledge]`: too few alternatives to choose from, an unreachable quorum, and missing problems.

use insta::assert_snapshot;

use super::{CommandOutput, GOOD, Sandbox};

/// Runs `ceiling check` on a scenario with the given keys in `[knowledge]`.
fn check_knowledge(knowledge: &str) -> CommandOutput {
    let text = format!("{GOOD}[workload.problems]\n[knowledge]\n{knowledge}\n");
    Sandbox::with(text).ceiling(&["check", "scenario.toml"])
}

#[test]
fn a_single_similarity_definition_or_network_is_rejected() {
    assert_snapshot!(check_knowledge("similarity.definition = [{ noise = \"60 %\" }]").failure(), @r#"
    exit code: 65
    error: `similarity.definition` needs at least 2 entries, but has 1
      --> scenario.toml:16:25
       |
    16 | similarity.definition = [{ noise = "60 %" }]
       |                         ^^^^^^^^^^^^^^^^^^^^
       |
       = help: list 2 to 64 entries, or remove the table

    error: `noise` is above 50 %, so similar problems would look less alike than unrelated ones
      --> scenario.toml:16:36
       |
    16 | similarity.definition = [{ noise = "60 %" }]
       |                                    ^^^^^^
       |
       = help: use a probability of at most 50 %
    "#);
    assert_snapshot!(check_knowledge("networks = { interval = \"0 s\", network = [{}] }").failure(), @r#"
    exit code: 65
    error: `interval` must be above zero, or simulated time would never advance
      --> scenario.toml:16:25
       |
    16 | networks = { interval = "0 s", network = [{}] }
       |                         ^^^^^
       |
       = help: use a duration such as "1 min"

    error: `networks.network` needs at least 2 entries, but has 1
      --> scenario.toml:16:42
       |
    16 | networks = { interval = "0 s", network = [{}] }
       |                                          ^^^^
       |
       = help: list 2 to 64 entries, or remove the table
    "#);
}

#[test]
fn a_quorum_above_top_k_is_rejected() {
    assert_snapshot!(check_knowledge("quorum = 9\ntop_k = 5").failure(), @"
    exit code: 65
    error: a quorum of 9 can never be reached with `top_k = 5`
      --> scenario.toml:16:10
       |
    16 | quorum = 9
       |          ^
       |
       = help: set `top_k = 9` or more
    ");
    assert!(check_knowledge("quorum = 5").code == Some(0));
}

#[test]
fn misleading_agents_require_workload_problems() {
    let text = format!("{GOOD}[knowledge.misleading]\nshare = \"10 %\"\n");
    assert_snapshot!(Sandbox::with(text).ceiling(&["check", "scenario.toml"]).failure(), @"
    exit code: 65
    error: `misleading` has no effect: the workload defines no problems
      --> scenario.toml:14:1
       |
    14 | [knowledge.misleading]
       | ^^^^^^^^^^^^^^^^^^^^^^
       |
       = help: add `[workload.problems]`
    ");
}
