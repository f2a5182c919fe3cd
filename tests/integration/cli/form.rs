//! Tests that the answers for the bundled templates and recordings are short, and say each thing once.

use std::fs;

use ceiling_testing::{in_repository, sized, two_forms};
use serde_json::Value;

use super::Sandbox;

/// The files in a directory whose names end in `suffix`. The quick form of a test takes those named `quick`.
fn files(directory: &str, suffix: &str, quick: &[&str]) -> Vec<String> {
    let paths = fs::read_dir(in_repository(directory)).unwrap().map(|entry| entry.unwrap().path());
    let mut all: Vec<String> = paths.map(|path| path.display().to_string()).collect();
    let names = sized(quick, &[""]);
    all.retain(|path| names.iter().any(|name| path.ends_with(&format!("{name}{suffix}"))));
    all.sort();
    assert!(all.len() >= names.len(), "{directory}");
    all
}

/// Options that shorten the searches of a quick form.
fn brief() -> &'static [&'static str] {
    sized(&["--replicates=2", "--set=ceiling.precision=10 %", "--set=ceiling.events_max=200000"], &[])
}

/// Asserts that no line is wider than 100 columns, and that no long sentence stands twice.
#[track_caller]
fn assert_is_tidy(text: &str) {
    assert!(text.lines().all(|line| line.chars().count() <= 100), "{text}");
    let answer = text.split("\n\n").next().unwrap_or_default().replace("\n    ", " ");
    let sentences: Vec<&str> =
        answer.lines().flat_map(|line| line.split(". ")).map(|one| one.trim_matches([' ', '.'])).collect();
    for (index, sentence) in sentences.iter().enumerate().filter(|(_, sentence)| sentence.len() > 70) {
        assert!(!sentences[..index].contains(sentence), "{text}");
    }
}

/// The kinds of notes that may add their lines to a short answer, because they are never omitted.
const REQUIRED_KINDS: [&str; 6] =
    ["deciding_defaults", "no_deadlock_seen", "imported", "of_import", "after_faults_at", "approximate_peak"];

/// The lines of a terminal.
const SCREEN_LINE_COUNT: usize = 24;

/// Whether a line belongs to a labeled row, or to the table of kinds and periods.
pub(super) fn is_row(line: &str) -> bool {
    line.starts_with(&" ".repeat(11)) || line.trim().contains("  ") || line == "All topologies:"
}

/// Runs a scenario, and asserts that its answer fits one screen. Besides its rows, it has two lines for each topology and three more.
#[track_caller]
fn assert_is_short(sandbox: &Sandbox, arguments: &[&str], topology_count: usize) {
    let output = sandbox.narrow(&[&["run", "--quiet", "--out", "short"], arguments].concat());
    assert_eq!(output.stderr, "", "{arguments:?}");
    let text = output.data();
    assert_is_tidy(text);
    let manifest: Value =
        serde_json::from_slice(&fs::read(sandbox.path("short/manifest.json")).unwrap()).unwrap();
    let lines = manifest["answer_lines"].as_array().unwrap().iter();
    let required = lines.filter(|line| REQUIRED_KINDS.iter().any(|kind| line["kind"] == *kind));
    let added_count: usize = required.map(|line| line["text"].as_str().unwrap().len().div_ceil(100)).sum();
    let answer = text.lines().take_while(|line| !line.is_empty());
    assert!(answer.clone().count() < SCREEN_LINE_COUNT, "{text}");
    let line_count = answer.filter(|line| !is_row(line)).count();
    assert!((topology_count..=2 * topology_count + 3 + added_count).contains(&line_count), "{text}");
}

#[test]
fn the_answer_for_a_template_fits_one_screen() {
    two_forms!();
    for path in files(
        "scenarios/templates",
        ".toml",
        &["debate", "model_supervisor", "orchestrator", "orchestrator_dies"],
    ) {
        let scenario: toml::Table = fs::read_to_string(&path).unwrap().parse().unwrap();
        let topology_count = scenario.get("topology").map_or(1, |all| all.as_array().unwrap().len());
        assert_is_short(&Sandbox::with(""), &[&path], topology_count);
    }
}

#[test]
fn the_plan_for_a_recording_fits_one_screen() {
    two_forms!();
    for path in files("tests/data/recordings", ".jsonl.gz", &["langgraph_openinference_3users"]) {
        let sandbox = Sandbox::with("");
        let plan = sandbox
            .narrow(&[&["plan", &path, "--scale", "3", "--quiet", "--out", "out"], brief()].concat())
            .stdout;
        assert_is_tidy(&plan);
        assert!((4..=SCREEN_LINE_COUNT).contains(&plan.lines().count()), "{plan}");
        assert!(plan.lines().next().is_some_and(|line| line.split(' ').count() <= 30), "{plan}");
        sandbox.narrow(&["import", &path, "--out", "mine.toml", "--holdout", "0"]);
        assert_is_short(&sandbox, &[&["mine.toml"], brief()].concat(), 1);
    }
}

#[test]
fn every_command_keeps_to_100_columns() {
    two_forms!();
    let recording = in_repository("tests/data/recordings/agents_sdk_429.jsonl.gz").display().to_string();
    let sandbox = Sandbox::with("");
    let short = sized("--set ceiling.events_max=100000", "");
    let one = sized("--topology hub", "");
    let small = format!("mine.toml --agents 10,30 --replicates 2 {short} {one}");
    for command in [
        "init mine.toml",
        "init --example all",
        "list",
        &format!("run {small} --out before"),
        &format!("run {small} --out after --verbose --set agent.send=9ms"),
        &format!("run {small} --out after --verbose --set agent.send=30ms"),
        "compare before after",
        &format!("find mine.toml --topology hub --verbose --precision 10% {short}"),
        "explain mine.toml --agents 10 --no-sensitivity",
        "trace mine.toml --topology hub --agents 10",
        "import RECORDING --out imported.toml --holdout 0",
        "plan RECORDING --scale 3 --verbose --out plan",
    ]
    // `the_plan_for_a_recording_fits_one_screen` checks the width of a plan in the quick form.
    .into_iter()
    .take(sized(10, usize::MAX))
    {
        let arguments =
            command.split_whitespace().map(|word| if word == "RECORDING" { &recording } else { word });
        let output = sandbox.narrow(&arguments.collect::<Vec<_>>());
        let text = output.stdout + &output.stderr;
        assert!(matches!(output.code, Some(0 | 98 | 99)) && !text.is_empty(), "{command}: {text}");
        assert!(text.lines().all(|line| line.chars().count() <= 100), "{command}: {text}");
    }
}
