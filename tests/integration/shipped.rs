//! Opens the shipped scenarios by name, and judges one of their statements with only the runs that it needs.

use std::fs;
use std::path::PathBuf;

use ceiling_answer::answer::Ruling;
use ceiling_experiment::analysis::Judgement;
use ceiling_experiment::run::{Cell, CellResult, Study};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Scenario, ScenarioCheck, Sizes};
use ceiling_search::search::what_if::{Effort, Variant};
use ceiling_testing::in_repository;

const DIRECTORIES: [&str; 3] = ["scenarios", "scenarios/claims", "scenarios/examples"];

/// Synthetic substitutes for the real traces, which are not in the repository. They only let the scenario load.
const SYNTHETIC_TRACES: [(&str, &str); 2] = [
    ("azure_replay", "tests/data/azure_llm_synthetic.csv"),
    ("mooncake_replay", "tests/data/mooncake_synthetic.jsonl"),
];

/// The names of the scenarios, sorted.
pub(crate) fn names() -> Vec<String> {
    let entries =
        DIRECTORIES.iter().flat_map(|directory| fs::read_dir(in_repository(directory)).unwrap()).flatten();
    let mut names: Vec<String> = entries
        .filter_map(|entry| Some(entry.file_name().to_str()?.strip_suffix(".toml")?.to_owned()))
        .collect();
    names.sort();
    names
}

pub(crate) fn path(name: &str) -> PathBuf {
    let mut paths = DIRECTORIES.iter().map(|directory| in_repository(&format!("{directory}/{name}.toml")));
    paths.find(|path| path.exists()).unwrap_or_else(|| panic!("there is no scenario {name}"))
}

pub(crate) fn open(name: &str) -> Study {
    let mut sources = Sources::read(&path(name)).unwrap_or_else(|errors| panic!("{errors}"));
    if let Some((_, trace)) = SYNTHETIC_TRACES.into_iter().find(|(replay, _)| *replay == name) {
        let file = format!("workload.arrivals.trace.file={:?}", in_repository(trace).to_string_lossy());
        // The synthetic traces are shorter than the real ones, so the scenario's own warm-up does not fit.
        sources = sources.with_overrides([file.as_str(), "warm_up=auto"]);
    }
    Study::from_sources(sources, &path(name)).unwrap_or_else(|error| panic!("{error}"))
}

/// The cells that `check` is about.
fn cells(check: &ScenarioCheck, scenario: &Scenario) -> Vec<Cell> {
    let is_stated = |count: &u32| match &check.sizes {
        Sizes::Each(counts) => counts.contains(count),
        Sizes::Between(from, to) => (from..=to).contains(&count),
        Sizes::None => false,
    };
    let counts = || scenario.agents.of_cells().iter().copied().filter(is_stated);
    let topologies = check.subject.topologies().into_iter();
    topologies.flat_map(|topology| counts().map(move |agent_count| Cell { topology, agent_count })).collect()
}

/// The runs of those cells. Returns `None` if the variant is invalid.
pub(crate) fn results(
    check: &ScenarioCheck,
    variant: &Variant<'_>,
    effort: &Effort,
) -> Option<Vec<CellResult>> {
    let run = |cell| Some(CellResult::new(cell, variant.in_cell(cell).run(effort).unwrap()?.runs));
    cells(check, &variant.scenario()?).into_iter().map(run).collect()
}

/// The worst judgement among them.
pub(crate) fn judged(check: &ScenarioCheck, variant: &Variant<'_>, effort: &Effort) -> Option<Judgement> {
    let rulings = Ruling::of_cells(check, &[], &variant.scenario()?, &results(check, variant, effort)?);
    rulings.into_iter().map(|ruling| ruling.judgement).reduce(Judgement::worse)
}
