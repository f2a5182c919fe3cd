//! Reproduced: results in a folder are made again from their scenarios, or held against them.

use std::fs;

use super::{GOOD, Sandbox};

const CLAIM: &str = r#"
[[claim]]
says = "the hub is full with ten agents"
source = "Somebody"
why = "Ten agents bring one result a second."
metric = "hub CPU"
topology = "hub"
agents = 10
above = "80 %"
"#;

/// Results of a scenario in `scenarios/`, made by `ceiling reproduce` itself.
fn reproduced() -> Sandbox {
    let sandbox = Sandbox::with("");
    fs::create_dir(sandbox.path("scenarios")).expect("the folder is ours");
    sandbox.write("scenarios/small.toml", format!("{GOOD}{CLAIM}"));
    sandbox.ceiling(&["run", "scenarios/small.toml", "--quiet"]).data();
    sandbox.ceiling(&["find", "scenarios/small.toml", "--quiet", "--agents-max", "40"]).data();
    sandbox.ceiling(&["reproduce", "results/small", "--quiet"]).data();
    sandbox
}

#[test]
fn results_are_checked_and_a_difference_is_named() {
    let sandbox = reproduced();
    let check = ["reproduce", "results/small", "--check", "--quiet"];
    assert_eq!(
        sandbox.ceiling(&check).data(),
        "compared 4 of 4 rows (100 %), runs of every topology among them\n"
    );
    let runs = fs::read_to_string(sandbox.path("results/small/runs.csv")).expect("it is written");
    let edited = runs.replacen(",complete,", ",censored,", 1);
    assert_ne!(runs, edited);
    sandbox.write("results/small/runs.csv", edited);
    let told = sandbox.ceiling(&check);
    assert_eq!(told.code, Some(70));
    let difference = "results/small/runs.csv: it is damaged, or of another run";
    assert!(told.stderr.contains(difference), "{}", told.stderr);
}

#[test]
fn claims_are_listed_beside_the_results_and_kept_up_to_date() {
    let sandbox = reproduced();
    let claims = fs::read_to_string(sandbox.path("results/claims.md")).expect("somebody claims something");
    assert!(claims.contains("\n✓ 0 · ✗ 1 · ? 0\n"), "{claims}");
    assert!(claims.contains("Ten agents bring one result a second."), "{claims}");
    sandbox.write("results/claims.md", claims.replace("one result", "two results"));
    let told = sandbox.ceiling(&["reproduce", "results/small", "--check", "--quiet"]);
    assert_eq!(told.code, Some(70));
    assert!(told.stderr.contains("results/claims.md is not what the scenarios say today"), "{}", told.stderr);
}

#[test]
fn a_scenario_that_is_not_there_is_asked_for() {
    let sandbox = reproduced();
    fs::remove_file(sandbox.path("scenarios/small.toml")).expect("the folder is ours");
    let told = sandbox.ceiling(&["reproduce", "--check"]);
    assert_eq!(told.code, Some(74));
    assert!(
        told.stderr.contains("results/small stays as it is: there is no scenario `small`"),
        "{}",
        told.stderr
    );
}

#[test]
fn a_run_that_comes_out_differently_is_found() {
    let sandbox = reproduced();
    // Another seed, and a manifest that says so: only running it tells.
    let manifest = fs::read_to_string(sandbox.path("results/small/manifest.json")).expect("it is written");
    let scenario = fs::read_to_string(sandbox.path("scenarios/small.toml")).expect("it is ours");
    sandbox.write("scenarios/small.toml", scenario.replacen("seed = 1", "seed = 2", 1));
    let told = sandbox.ceiling(&["reproduce", "results/small", "--check"]);
    assert!(told.stderr.contains("manifest.json: the scenario has changed since"), "{}", told.stderr);
    sandbox.write("results/small/manifest.json", manifest.replacen("seed = 1", "seed = 2", 1));
    let told = sandbox.ceiling(&["reproduce", "results/small", "--check"]);
    assert_eq!(told.code, Some(70));
    assert!(told.stderr.contains("results/small/runs.csv: row 1: digest is "), "{}", told.stderr);
}

#[test]
fn what_was_made_with_options_or_by_hand_is_left_alone() {
    let sandbox = reproduced();
    sandbox
        .ceiling(&["run", "scenarios/small.toml", "--quiet", "--seed", "9", "--out", "results/other"])
        .data();
    sandbox.write("results/claims.md", "My own notes\n");
    let before = sandbox.contents("results/other");
    let told = sandbox.ceiling(&["reproduce"]);
    assert_eq!(told.code, Some(0), "{}", told.stderr);
    assert_eq!(sandbox.contents("results/other"), before);
    for note in
        ["results/other stays as it is: it was made with further options", "results/claims.md stays as it is"]
    {
        assert!(told.stderr.contains(note), "{}", told.stderr);
    }
    assert_eq!(fs::read(sandbox.path("results/claims.md")).expect("it is there"), b"My own notes\n");
}

#[test]
fn results_are_checked_without_a_list_of_claims() {
    let sandbox = reproduced();
    fs::remove_file(sandbox.path("results/claims.md")).expect("it is there");
    let told = sandbox.ceiling(&["reproduce", "results/small", "--check", "--quiet"]);
    assert!(told.data().starts_with("compared 4 of 4 rows"), "{told:?}");
}

#[test]
fn results_that_were_not_asked_about_fail_nothing() {
    let sandbox = reproduced();
    fs::copy(sandbox.path("scenarios/small.toml"), sandbox.path("scenarios/mine.toml")).expect("it is there");
    sandbox.ceiling(&["run", "scenarios/mine.toml", "--quiet", "--seed", "9"]).data();
    let told = sandbox.ceiling(&["reproduce", "results/small", "--check"]);
    assert_eq!(told.code, Some(0), "{}", told.stderr);
    assert!(told.stderr.contains("results/mine is out of date"), "{}", told.stderr);
}
