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

/// Results without the files that a repository may leave out.
fn partial() -> Sandbox {
    let sandbox = reproduced();
    let is_kept = |name: &String| ["manifest.json", "runs.csv", "verdicts.csv"].contains(&name.as_str());
    for name in sandbox.names("results/small").iter().filter(|name| !is_kept(name)) {
        fs::remove_file(sandbox.path(&format!("results/small/{name}"))).expect("the folder is ours");
    }
    sandbox
}

#[test]
fn a_file_that_is_left_out_is_checked_by_its_hash() {
    let sandbox = partial();
    let check = ["reproduce", "results/small", "--check", "--quiet"];
    assert!(sandbox.ceiling(&check).data().starts_with("compared 4 of 4 rows"));
    let text = fs::read_to_string(sandbox.path("results/small/manifest.json")).expect("it is written");
    let manifest: serde_json::Value = serde_json::from_str(&text).expect("it is JSON");
    for (key, name) in [("files_blake3", "timeline.csv"), ("charts_blake3", "latency.svg")] {
        let hash = manifest[key][name].as_str().expect("the file has a hash");
        sandbox.write("results/small/manifest.json", text.replace(hash, &"0".repeat(64)));
        let told = sandbox.ceiling(&check);
        assert_eq!(told.code, Some(70));
        assert!(told.stderr.contains(&format!("{name}: it differs from its hash")), "{}", told.stderr);
    }
}

#[test]
fn a_partial_folder_with_a_wrong_file_or_without_verdicts_is_rejected() {
    let sandbox = partial();
    let check = ["reproduce", "results/small", "--check", "--quiet"];
    for (name, bytes) in [("summary.csv", &b""[..]), ("timeline.csv", b"\xff"), ("latency.svg", b"<svg/>")] {
        let path = format!("results/small/{name}");
        sandbox.write(&path, bytes);
        let told = sandbox.ceiling(&check);
        assert_eq!(told.code, Some(70));
        assert!(told.stderr.contains(&format!("{name}: it is damaged")), "{}", told.stderr);
        fs::remove_file(sandbox.path(&path)).expect("the folder is ours");
    }
    fs::remove_file(sandbox.path("results/small/verdicts.csv")).expect("the folder is ours");
    let told = sandbox.ceiling(&check);
    assert!(told.code != Some(0) && told.stderr.contains("verdicts.csv"), "{}", told.stderr);
}

#[test]
fn a_partial_folder_is_compared_and_completed_and_report_names_what_it_lacks() {
    let sandbox = partial();
    assert_eq!(sandbox.ceiling(&["compare", "results/small", "results/small"]).code, Some(0));
    let report = ["report", "results/small"];
    let told = sandbox.ceiling(&report);
    assert_eq!(told.code, Some(74));
    for words in ["results/small/summary.csv is missing", "`ceiling reproduce results/small`"] {
        assert!(told.stderr.contains(words), "{}", told.stderr);
    }
    let told = sandbox.ceiling(&["report", "results"]);
    assert_eq!(told.code, Some(0), "the ceilings can be shown: {}", told.stderr);
    assert!(told.stderr.contains("note: results/small/summary.csv is missing"), "{}", told.stderr);

    let manifest = || fs::read(sandbox.path("results/small/manifest.json")).expect("it is written");
    let before = manifest();
    sandbox.ceiling(&["reproduce", "results/small", "--quiet"]).data();
    assert!(manifest() == before && sandbox.path("results/small/latency.svg").is_file());
    assert_eq!(sandbox.ceiling(&report).code, Some(0));
    sandbox.write("results/small/summary.csv", "topology\n");
    assert!(sandbox.ceiling(&["report", "results"]).refusal().contains("damaged"));
}

#[test]
fn a_page_omits_a_missing_chart_and_rejects_a_wrong_one() {
    let topologies =
        r#"[{ name = "hub", coordination.hub = {} }, { name = "peer", coordination.peer = {} }]"#;
    let sandbox = Sandbox::with(format!("agents = [2, 4]\nduration = \"60 s\"\ntopology = {topologies}\n"));
    sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--out", "out"]).data();
    sandbox.write("out/ceiling.svg", "<svg/>");
    assert!(sandbox.ceiling(&["report", "out"]).refusal().contains("ceiling.svg: it is not as the run"));
    fs::remove_file(sandbox.path("out/ceiling.svg")).expect("the folder is ours");
    let told = sandbox.ceiling(&["report", "out"]);
    assert_eq!(told.code, Some(0));
    assert!(told.stderr.contains("note: out/ceiling.svg is missing"), "{}", told.stderr);
}
