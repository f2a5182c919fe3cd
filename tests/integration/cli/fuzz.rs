//! Tests `ceiling fuzz`, which checks properties on random scenarios.

use ceiling_testing::{sized, two_forms};

use super::Sandbox;

#[test]
fn the_output_does_not_depend_on_the_thread_count() {
    let sandbox = Sandbox::with("");
    let fuzz =
        |jobs: &str| sandbox.ceiling(&["fuzz", "--seed", "2", "--count", "4", "--jobs", jobs, "--quiet"]);
    let (one, other) = (fuzz("1"), fuzz("3"));
    assert!(one.data().starts_with("all properties hold in 4 scenarios ("), "{one:?}");
    assert_eq!(one.stdout, other.stdout);
}

#[test]
fn short_runs_are_checked_too() {
    two_forms!();
    let count = sized("5", "300");
    let output = Sandbox::with("")
        .ceiling(&["fuzz", "--seed", "1002", "--count", count, "--events", "100", "--quiet"]);
    assert!(output.data().starts_with(&format!("all properties hold in {count} scenarios (")), "{output:?}");
}

#[test]
fn the_answers_of_scenarios_near_a_limit_are_checked() {
    two_forms!();
    let count = sized("1", "40");
    let output = Sandbox::with("").ceiling(&["fuzz", "--count", "1", "--answers", count, "--quiet"]);
    let lines = output.data().matches(&format!(": violated in 0 of {count} scenarios\n")).count();
    assert_eq!(lines, 4, "{output:?}");
}
