//! Scenarios at random, with everything that can be written: what holds of all of them, and what is found if not.

use std::num::NonZeroU64;

use coordination_ceiling::coordination::CoordinationChoice;
use coordination_ceiling::experiment::Observer;
use coordination_ceiling::fuzz::{
    Extent, Finding, Fuzzed, Fuzzing, Property, Trial, complaint_about, drawn_scenario, fuzz,
};
use coordination_ceiling::learning::LearningChoice;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;

use super::the_same_cases;
use crate::sweep::{Sweep, load, of_package};

struct Unobserved;

impl Observer for Unobserved {}

fn fuzzed(count: u64, job_count: usize, properties: &[Property]) -> Fuzzed {
    let fuzzing = Fuzzing {
        seed: 1,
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
fn every_property_holds_of_scenarios_at_random() {
    let fuzzed = fuzzed(150, 2, Property::ALL);
    assert_eq!(fuzzed.findings, []);
    assert!(fuzzed.event_count >= 150 * 10_000, "{} events", fuzzed.event_count);
    assert!(fuzzed.full_count >= 50, "{} have steps, resources and faults", fuzzed.full_count);
}

/// Each is the smallest form of a drawn scenario that is too rare for the test above.
#[test]
fn every_property_holds_of_rare_scenarios() {
    for entry in std::fs::read_dir(of_package("tests/data/regressions")).expect("the folder is there") {
        let path = entry.expect("it can be read").path();
        let text = std::fs::read_to_string(&path).expect("it is text");
        assert_eq!(complaint_about(&text), None, "{}", path.display());
    }
}

/// A message that is lost is a fault that was planted: most scenarios lose none.
fn no_message_is_lost(trial: &Trial<'_>) -> Result<(), String> {
    match NonZeroU64::new(trial.summary.counts.dropped) {
        Some(count) => Err(format!("{count} messages are lost")),
        None => Ok(()),
    }
}

#[test]
fn what_does_not_hold_is_found_and_made_small() {
    let planted = [Property { name: "no message is lost", check: no_message_is_lost }];
    let found = fuzzed(12, 2, &planted);
    assert_eq!(found, fuzzed(12, 1, &planted), "it does not depend on the threads");
    let is_planted = |finding: &&Finding| finding.complaint.property == planted[0].name;
    let finding = found.findings.iter().find(is_planted).expect("some scenario loses a message");
    assert!((1..12).contains(&finding.scenarios.len()), "{finding:?}");
    // It repeats what was found, and nothing else is left in it.
    let dropped: u64 = Sweep::of_text(&finding.text, &[]).summaries().map(|run| run.counts.dropped).sum();
    assert!(dropped > 0, "{}", finding.text);
    for part in ["[provider]", "[[resource]]", "[[workload.workflow.step]]", "problems", "agent_class"] {
        assert!(!finding.text.contains(part), "{}", finding.text);
    }
    assert!(finding.text.lines().count() < 25, "{}", finding.text);
}

#[test]
fn everything_that_can_be_written_is_drawn() {
    let mut runner = TestRunner::new(the_same_cases());
    let drawn = (0..2_000).map(|_| {
        let tree = drawn_scenario(Extent::Any).new_tree(&mut runner).expect("nothing is filtered");
        tree.current().text(1)
    });
    let sound: Vec<String> = drawn.filter(|text| load(text, &[]).is_ok()).collect();
    assert!(sound.len() > 1_000, "{} make sense", sound.len());
    let planes =
        CoordinationChoice::PLANES.iter().map(|plane| format!("[topology.coordination.{}]", plane.name));
    let learning = LearningChoice::PLANES.iter().map(|plane| format!("[topology.learning.{}]", plane.name));
    let of_work = [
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
    let of_calls = ["tokens_per_minute", "requests_per_minute", "failures", "hangs", "timeout", "retry = "];
    let of_resources =
        ["\nholds = ", "holds_for", "workload.workflow.holds", "workload.task.holds", "asks_again"];
    let of_faults = [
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
    let words = of_work.iter().chain(&of_calls).chain(&of_resources).chain(&of_faults);
    let wanted = planes.chain(learning).chain(words.map(|word| (*word).to_owned()));
    let missing: Vec<String> = wanted.filter(|word| !sound.iter().any(|text| text.contains(word))).collect();
    assert_eq!(missing, Vec::<String>::new());
}
