//! Tests that the notes of an answer reach programs and the page by their kinds.

use ceiling_answer::answer::Note;
use ceiling_testing::in_repository;
use serde_json::Value;

use super::Sandbox;

/// The hub's 20 to 80 ms for each result give 400 to 100 agents, a range of a factor of 4.
const RANGED: &str = r#"
agents = [100, 300]
replicates = 2
duration = "100 s"
warm_up = "20 s"
workload = { task.solve = { exponential = { mean = "10 s" } }, arrivals.closed.think = "0 s", result.cpu = "40 ms" }
range = [{ key = "workload.result.cpu", from = "20 ms", to = "80 ms" }]
ceiling.precision = "20 %"
topology = [{ name = "hub", coordination.hub.cores = 1 }]
"#;

#[test]
fn a_note_has_its_kind_and_effect_in_the_json_and_its_line_in_the_manifest() {
    let sandbox = Sandbox::with(RANGED);
    let output = sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--format", "json", "--out", "out"]);
    let document: Value = serde_json::from_str(&output.stdout).expect("the output is JSON");
    let notes = document["answers"][0]["notes"].as_array().expect("an answer has notes");
    let note = notes.iter().find(|note| note["kind"] == "ranged_keys").expect("the range has a note");
    assert_eq!(note["effect"], "ratio");
    assert!(note["effect_ratio"].as_f64().is_some_and(|ratio| (2.0..4.5).contains(&ratio)), "{note}");

    let manifest = std::fs::read(sandbox.path("out/manifest.json")).expect("the run has a manifest");
    let manifest: Value = serde_json::from_slice(&manifest).expect("a manifest is JSON");
    let lines = manifest["answer_lines"].as_array().expect("the manifest has the lines of the answer");
    assert!(lines[0]["kind"] == "verdict" && lines[0]["topology"] == "hub" && lines[0]["is_support"] == true);
    assert!(lines.iter().any(|line| line["kind"] == note["kind"] && line["text"] == note["text"]));
    let printed = manifest["answer"].as_str().expect("it has the answer").split_whitespace();
    let texts = lines.iter().flat_map(|line| match line["row"].as_array() {
        Some(row) => row.iter().collect(),
        None => vec![&line["text"]],
    });
    let words = texts.filter_map(Value::as_str).flat_map(str::split_whitespace);
    assert_eq!(words.collect::<Vec<_>>(), printed.collect::<Vec<_>>());
}

#[test]
fn a_note_has_its_numbers_as_values_in_the_json_and_in_the_manifest() {
    let sandbox = Sandbox::with(
        r#"
agents = [20]
replicates = 2
duration = "300 s"
warm_up = "50 s"
ceiling.events_max = 1
workload = { task.solve = "5 s", arrivals.poisson.rate = "1 /s" }
fault = [{ of = "coordinator", at = "100 s", duration = "10 s" }]
topology = [{ name = "hub", coordination.hub = {} }]
"#,
    );
    let output = sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--format", "json", "--out", "out"]);
    let document: Value = serde_json::from_str(&output.stdout).expect("the output is JSON");
    let manifest = std::fs::read(sandbox.path("out/manifest.json")).expect("the run has a manifest");
    let manifest: Value = serde_json::from_slice(&manifest).expect("a manifest is JSON");
    let delayed_ratio = document["cells"][0]["metrics"]["delayed_ratio"]["mean"].as_f64().unwrap();
    for notes in [&document["answers"][0]["notes"], &manifest["answer_lines"]] {
        let of_kind =
            |kind: &str| notes.as_array().unwrap().iter().find(|note| note["kind"] == kind).unwrap();
        let values = &of_kind("after_faults")["values"];
        assert!((values["delayed_ratio"].as_f64().unwrap() / delayed_ratio - 1.0).abs() < 0.001, "{values}");
        assert_eq!(values.get("false_death_count"), Some(&Value::Null));
        assert_eq!(of_kind("fault_assumption").get("values"), None);
    }
}

#[test]
fn every_kind_of_note_that_states_a_number_has_a_law_in_the_audit() {
    let read = |name: &str| std::fs::read_to_string(in_repository("tests/audit").join(name)).unwrap();
    let mut groups: toml::Table = read("notes.toml").parse().unwrap();
    let laws = groups.remove("laws").unwrap();
    let lists = groups.values().chain(laws.as_table().unwrap().values());
    let mut listed: Vec<&str> =
        lists.flat_map(|list| list.as_array().unwrap()).filter_map(toml::Value::as_str).collect();
    let mut kinds: Vec<&str> =
        Note::kinds().chain(ceiling_wording::plan::note_kinds().iter().copied()).collect();
    listed.sort_unstable();
    kinds.sort_unstable();
    assert_eq!(listed, kinds, "list each kind once in tests/audit/notes.toml");
    assert!(groups.keys().eq(["quoting", "without_numbers"]), "a note with a number needs a law");

    let documented = read("README.md");
    assert!(laws.as_table().unwrap().keys().all(|law| documented.contains(&format!("| `{law}` |"))));
    for (law, file) in
        [("notes", "claims.py"), ("recordings", "laws_of_imports.py"), ("tables", "laws_of_imports.py")]
    {
        let claims = read(file) + &read("laws_of_notes.py");
        for kind in laws[law].as_array().unwrap() {
            assert!(claims.contains(&kind.to_string()), "{kind} has no claim in {file}");
        }
    }
}
