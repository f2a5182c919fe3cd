//! Bad elections: where agents would have nothing to choose between, or never enough to choose from.

use insta::assert_snapshot;

use super::{GOOD, Sandbox, Told};

/// What `ceiling check` tells of these keys of `knowledge`.
fn told_of(knowledge: &str) -> Told {
    let text = format!("{GOOD}[workload.problems]\n[knowledge]\n{knowledge}\n");
    Sandbox::with(text).ceiling(&["check", "scenario.toml"])
}

#[test]
fn one_is_no_choice() {
    assert_snapshot!(told_of("similarity.definition = [{ noise = \"60 %\" }]").refusal(), @r#"
    exit code: 65
    error: there is no choice between 1 of them
      --> scenario.toml:16:25
       |
    16 | similarity.definition = [{ noise = "60 %" }]
       |                         ^^^^^^^^^^^^^^^^^^^^
       |
       = help: write 2 to 64, or leave the table out

    error: what is alike would look less alike than what is not
      --> scenario.toml:16:36
       |
    16 | similarity.definition = [{ noise = "60 %" }]
       |                                    ^^^^^^
       |
       = help: write a probability of at most 50 %
    "#);
    assert_snapshot!(told_of("networks = { interval = \"0 s\", network = [{}] }").refusal(), @r#"
    exit code: 65
    error: agents would compare without end
      --> scenario.toml:16:25
       |
    16 | networks = { interval = "0 s", network = [{}] }
       |                         ^^^^^
       |
       = help: write a duration above zero, such as "1 min"

    error: there is no choice between 1 of them
      --> scenario.toml:16:42
       |
    16 | networks = { interval = "0 s", network = [{}] }
       |                                          ^^^^
       |
       = help: write 2 to 64, or leave the table out
    "#);
}

#[test]
fn a_quorum_can_be_reached() {
    assert_snapshot!(told_of("quorum = 9\ntop_k = 5").refusal(), @r#"
    exit code: 65
    error: an agent that takes 5 outcomes into account never has 9
      --> scenario.toml:16:10
       |
    16 | quorum = 9
       |          ^
       |
       = help: write `top_k = 9` or more
    "#);
    assert!(told_of("quorum = 5").code == Some(0));
}

#[test]
fn who_has_nothing_to_tell_misleads_nobody() {
    let text = format!("{GOOD}[knowledge.misleading]\nshare = \"10 %\"\n");
    assert_snapshot!(Sandbox::with(text).ceiling(&["check", "scenario.toml"]).refusal(), @r#"
    exit code: 65
    error: `misleading` is about outcomes, and tasks have no problems
      --> scenario.toml:14:1
       |
    14 | [knowledge.misleading]
       | ^^^^^^^^^^^^^^^^^^^^^^
       |
       = help: add `[workload.problems]`
    "#);
}
