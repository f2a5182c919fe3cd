//! Tests of the scenario fuzzer: all properties hold, a violation is found and minimized, and every feature is
//! generated.

use std::num::NonZeroU64;

use ceiling_experiment::run::Observer;
use ceiling_fuzz::{
    DrawnFiles, Extent, Finding, Fuzzed, Fuzzing, Property, Trial, complaint_about, drawn_scenario, fuzz,
    scenario_texts,
};
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_scenario::Loaded;
use ceiling_scenario::document::Sources;
use ceiling_testing::{in_repository, record, sized, two_forms};
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

use super::fixed_seed_config;
use crate::sweep::{Sweep, load};

struct Unobserved;

impl Observer for Unobserved {}

fn fuzzed(seed: u64, count: u64, job_count: usize, properties: &[Property]) -> Fuzzed {
    let fuzzing = Fuzzing {
        seed,
        count,
        event_count_min: 10_000,
        job_count,
        properties,
        clock: || 0,
        observer: &Unobserved,
    };
    fuzz(&fuzzing).expect("threads can be started")
}

#[test]
fn every_property_holds_for_random_scenarios() {
    two_forms!();
    let count = sized(9, 150);
    let fuzzed = fuzzed(1, count, 2, Property::ALL);
    assert_eq!(fuzzed.findings, []);
    assert!(fuzzed.event_count >= count * 10_000, "{} events", fuzzed.event_count);
    assert!(
        fuzzed.full_count >= count / 3,
        "only {} scenarios have steps, resources and faults",
        fuzzed.full_count
    );
    record(fuzzed.event_count);
}

/// Few scenarios have a recording, so the test above rarely combines its keys.
#[test]
fn every_property_holds_for_random_recordings() {
    two_forms!();
    let is_valid = |text: &String| {
        Loaded::from_sources(Sources::from_text("drawn", text), "drawn", &mut DrawnFiles).is_ok()
    };
    let texts = scenario_texts(3).filter(|text| text.contains("requests.csv")).filter(is_valid);
    for text in texts.take(sized(3, 20)) {
        assert_eq!(complaint_about(&text), None, "{text}");
        record(text);
    }
}

/// Each file is a regression case that the fuzzer generates too rarely for the test above to cover.
#[test]
fn every_property_holds_for_the_regression_scenarios() {
    for entry in std::fs::read_dir(in_repository("tests/data/regressions")).expect("the directory exists") {
        let path = entry.expect("the entry can be read").path();
        let text = std::fs::read_to_string(&path).expect("the scenario can be read");
        assert_eq!(complaint_about(&text), None, "{}", path.display());
    }
}

/// A deliberately false property. Most scenarios satisfy it, so the fuzzer has to search for a counterexample.
fn no_message_is_lost(trial: &Trial<'_>) -> Result<(), String> {
    match NonZeroU64::new(trial.summary.counts.dropped) {
        Some(count) => Err(format!("{count} messages are lost")),
        None => Ok(()),
    }
}

#[test]
fn a_violated_property_is_found_and_minimized() {
    two_forms!();
    let injected = [Property { name: "no message is lost", check: no_message_is_lost }];
    let found = fuzzed(4, 12, 2, &injected);
    if sized(false, true) {
        assert_eq!(found, fuzzed(4, 12, 1, &injected), "the result must not depend on the number of threads");
    }
    let is_injected = |finding: &&Finding| finding.complaint.property == injected[0].name;
    let finding = found.findings.iter().find(is_injected).expect("some scenario loses a message");
    assert!((1..12).contains(&finding.scenarios.len()), "{finding:?}");
    // The minimized scenario reproduces the violation, and contains no unrelated features.
    let dropped: u64 = Sweep::of_text(&finding.text, &[]).summaries().map(|run| run.counts.dropped).sum();
    assert!(dropped > 0, "{}", finding.text);
    for section in ["[provider]", "[[resource]]", "[[workload.workflow.step]]", "problems", "agent_class"] {
        assert!(!finding.text.contains(section), "{}", finding.text);
    }
    assert!(finding.text.lines().count() < 25, "{}", finding.text);
}

#[test]
fn the_fuzzer_generates_every_feature() {
    two_forms!();
    let mut runner = TestRunner::new(fixed_seed_config());
    let count = sized(400, 2_000);
    let drawn = (0..count).map(|_| {
        let tree = drawn_scenario(Extent::Any).new_tree(&mut runner).expect("nothing is filtered");
        tree.current().text(1)
    });
    let valid: Vec<String> = drawn.filter(|text| load(text, &[]).is_ok()).collect();
    record(valid.len());
    assert!(valid.len() > count / 2, "only {} scenarios are valid", valid.len());
    let planes =
        CoordinationChoice::PLANES.iter().map(|plane| format!("[topology.coordination.{}]", plane.name));
    let learning = LearningChoice::PLANES.iter().map(|plane| format!("[topology.learning.{}]", plane.name));
    let workflow_keys = [
        "quorum",
        "choose",
        "rework",
        "deadline",
        "gate = ",
        "look_back",
        "assignment",
        "context = ",
        "changes",
        "updates",
        "on_conflict",
        "newest_only",
    ];
    let provider_keys =
        ["tokens_per_minute", "requests_per_minute", "failures", "hangs", "timeout", "retry = "];
    let resource_keys =
        ["\nholds = ", "holds_for", "workload.workflow.holds", "workload.task.holds", "asks_again"];
    let fault_keys = [
        "\"agent ",
        "\"agents\"",
        "\"coordinator\"",
        "\"wire\"",
        "\"provider\"",
        "\"gate people\"",
        "\"store\"",
        "keeps_work",
        "speed = 0.3",
        "cut_off",
        "new_form",
        "mtbf",
        "lasts",
    ];
    let fragments = workflow_keys.iter().chain(&provider_keys).chain(&resource_keys).chain(&fault_keys);
    let wanted = planes.chain(learning).chain(fragments.map(|fragment| (*fragment).to_owned()));
    let missing: Vec<String> =
        wanted.filter(|fragment| !valid.iter().any(|text| text.contains(fragment))).collect();
    assert_eq!(missing, Vec::<String>::new());
}
