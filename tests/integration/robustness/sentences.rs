//! Finds the published statements, and checks that their sentences name the conditions in `results/conditions`.
//!
//! Every claim is published. A section of a page publishes the expectations of the scenario that it reproduces, or only those
//! whose indices follow `<!-- expect: `. A statement ends with its condition, as `(if ...)`, and the section repeats that.
//! A chart's title rests on the first published expectation.

use std::fs;

use ceiling_experiment::run::Study;
use ceiling_scenario::{CheckKind, ScenarioCheck};
use ceiling_testing::in_repository;

use super::SCENARIOS;
use crate::committed_results::DIRECTORIES;
use crate::shipped::open;

const PAGES: [&str; 2] = ["results/findings.md", "docs/gallery.md"];
const COMMAND: &str = "`ceiling reproduce results/";

fn text(path: &str) -> String {
    fs::read_to_string(in_repository(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Each section on one line, with its scenario.
fn sections() -> Vec<(String, String)> {
    let pages = PAGES.map(text);
    let with_name = |section: &str| {
        let (_, rest) = section.split_once(COMMAND).unwrap_or_else(|| panic!("no scenario in: {section}"));
        (rest.split('`').next().unwrap().to_owned(), section.replace('\n', " "))
    };
    pages.iter().flat_map(|page| page.split("\n## ").skip(1)).map(with_name).collect()
}

fn publishes(section: &str, check: &ScenarioCheck) -> bool {
    let indices = section.split_once("<!-- expect: ").and_then(|(_, rest)| rest.split(" -->").next());
    check.kind == CheckKind::Expectation
        && indices.is_none_or(|all| all.split(", ").any(|index| check.path == format!("expect[{index}]")))
}

pub(super) fn published<'a>(name: &str, study: &'a Study) -> Vec<&'a ScenarioCheck> {
    let sections = sections();
    // `claims.md` also lists the expectations that have a `why`.
    let is_published = |one: &&ScenarioCheck| {
        one.kind == CheckKind::Claim
            || one.why.is_some()
            || sections.iter().any(|(own, section)| own == name && publishes(section, one))
    };
    study.base().checks.iter().filter(is_published).collect()
}

fn condition(check: &ScenarioCheck) -> &str {
    check.says.split_once(" (if ").map_or("", |(_, rest)| rest.trim_end_matches(')'))
}

#[test]
fn everything_published_has_a_long_test() {
    for (name, _) in sections() {
        assert!(SCENARIOS.contains(&name.as_str()), "{name}");
    }
    for name in crate::shipped::names().iter().filter(|name| DIRECTORIES.contains(&name.as_str())) {
        assert!(SCENARIOS.contains(&name.as_str()), "{name}");
    }
}

#[test]
fn a_statement_names_each_input_that_overturns_it() {
    let words: toml::Table = text("tests/integration/robustness/words.toml").parse().unwrap();
    let mut unnamed = Vec::new();
    for name in SCENARIOS {
        let study = open(name);
        for row in text(&format!("results/conditions/{name}.csv")).lines().skip(1) {
            let [path, key, _] = row.split(',').collect::<Vec<_>>()[..] else { panic!("{row}") };
            let check = study.base().checks.iter().find(|one| one.path == path).unwrap();
            let mut parts = words
                .iter()
                .filter(|(word, _)| condition(check).contains(*word))
                .flat_map(|(_, parts)| parts.as_array().unwrap());
            if !parts.any(|part| key.contains(part.as_str().unwrap())) {
                unnamed.push(format!("{name}: {}: {row}", check.says));
            }
        }
    }
    assert!(unnamed.is_empty(), "{}", unnamed.join("\n"));
}

#[test]
fn sections_and_titles_repeat_the_conditions() {
    for (name, section) in sections() {
        let study = open(&name);
        let own = study.base().checks.iter().filter(|one| publishes(&section, one));
        let conditions: Vec<&str> = own.map(condition).collect();
        assert!(conditions.iter().all(|condition| section.contains(condition)), "{name}: {conditions:?}");
        assert!(study.base().file.title.as_ref().is_none_or(|title| title.contains(conditions[0])), "{name}");
    }
}
