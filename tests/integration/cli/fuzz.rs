//! Fuzz: scenarios at random, through the command.

use super::Sandbox;

#[test]
fn what_is_told_does_not_depend_on_the_threads() {
    let sandbox = Sandbox::with("");
    let told =
        |jobs: &str| sandbox.ceiling(&["fuzz", "--seed", "2", "--count", "4", "--jobs", jobs, "--quiet"]);
    let (one, other) = (told("1"), told("3"));
    assert!(one.data().starts_with("4 scenarios with "), "{one:?}");
    assert_eq!(one.stdout, other.stdout);
}

#[test]
fn short_runs_are_checked_too() {
    let told = Sandbox::with("")
        .ceiling(&["fuzz", "--seed", "1002", "--count", "300", "--events", "100", "--quiet"]);
    assert!(told.data().ends_with("every property holds\n"), "{told:?}");
}
