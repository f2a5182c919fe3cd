//! Evaluates the expectations and claims of the shipped scenarios against the committed results.
//!
//! The verdicts are those of `verdicts.csv`. Where the runs are committed too, they are judged again.

use std::collections::BTreeMap;
use std::fs;

use ceiling_core::metrics::{Figures, MetricKey, RunCounts, RunStatus, RunSummary};
use ceiling_experiment::analysis::Verdict;
use ceiling_experiment::run::{Cell, CellResult, RunResult};
use ceiling_report::report::{Judged, SweepStudy};
use ceiling_scenario::{CheckKind, LoadedSweep};
use ceiling_testing::in_repository;

use crate::committed_results::DIRECTORIES;
use crate::shipped::{names, open};

/// Rebuilds a run from its row in `runs.csv`. Fields that the file lacks do not affect verdicts.
fn run(fields: &BTreeMap<&str, &str>) -> RunResult {
    let mut figures = Figures::default();
    for metric in MetricKey::ALL {
        let field = fields.get(metric.name()).unwrap_or_else(|| {
            assert!(!metric.is_always_written(), "{metric:?} has no column");
            &""
        });
        figures.set(*metric, field.parse::<f64>().ok());
    }
    let statuses = [RunStatus::Complete, RunStatus::Censored, RunStatus::NoSteadyState, RunStatus::Unstable];
    let status = statuses.into_iter().find(|status| status.name() == fields["status"]);
    let number = |name: &str| fields[name].parse().unwrap_or_else(|_| panic!("{name} is a number"));
    RunResult {
        replicate: fields["replicate"].parse().expect("the replicate is a number"),
        wall_ns: 0,
        summary: RunSummary {
            status: status.expect("the status is a known one"),
            is_growing: false,
            figures,
            traffic: Vec::new(),
            hottest_station: String::new(),
            counts: RunCounts { censored: number("censored_count"), ..RunCounts::default() },
            warm_up_s: 0.0,
            digest: 0,
            spread: None,
            decisions: Vec::new(),
            timeline: Vec::new(),
            groups: Vec::new(),
            without_events: None,
        },
    }
}

/// Returns a table of a scenario's results, if it exists and has the manifest's hash. An ignored table may be left over
/// from an earlier commit.
fn current_table(name: &str, table: &str) -> Option<Vec<u8>> {
    let read = |file: &str| fs::read(in_repository(&format!("results/{name}/{file}"))).ok();
    let manifest: serde_json::Value = serde_json::from_slice(&read("manifest.json")?).expect("it is JSON");
    read(table).filter(|bytes| manifest["files_blake3"][table] == blake3::hash(bytes).to_hex().as_str())
}

/// Returns the runs of a scenario for each sweep combination, or `None` if they are not committed.
fn results(name: &str, loaded: &LoadedSweep) -> Option<Vec<Vec<CellResult>>> {
    let runs = current_table(name, "runs.csv")?;
    let mut reader = csv::Reader::from_reader(runs.as_slice());
    let header = reader.headers().expect("the CSV has a header").clone();
    let matches_combination = |combination: &usize, fields: &BTreeMap<&str, &str>| {
        let mut values = loaded.axes().iter().zip(loaded.values(*combination));
        values.all(|(axis, value)| fields[axis.name().as_str()] == value.text())
    };
    let topologies = &loaded.base().scenario.topologies;
    let mut results: Vec<Vec<CellResult>> = vec![Vec::new(); loaded.combination_count()];
    for record in reader.records() {
        let record = record.expect("the row is valid CSV");
        let fields: BTreeMap<&str, &str> = header.iter().zip(record.iter()).collect();
        let combination = (0..results.len()).find(|combination| matches_combination(combination, &fields));
        let cells = &mut results[combination.expect("the row matches a sweep combination of the scenario")];
        let topology = topologies.iter().position(|topology| topology.name == fields["topology"]);
        let cell = Cell {
            topology: topology.expect("the row names a topology of the scenario"),
            agent_count: fields["agents"].parse().expect("the agent count is a number"),
        };
        match cells.last_mut().filter(|last| last.cell == cell) {
            Some(last) => last.runs.push(run(&fields)),
            None => cells.push(CellResult::new(cell, vec![run(&fields)])),
        }
    }
    Some(results)
}

/// Returns the committed verdict of each check, or `None` if the scenario has no results.
fn recorded<'a>(name: &str, loaded: &'a LoadedSweep) -> Option<Vec<Judged<'a>>> {
    if !in_repository(&format!("results/{name}/manifest.json")).exists() {
        return None;
    }
    let verdicts = current_table(name, "verdicts.csv").unwrap_or_else(|| panic!("{name} has no verdicts"));
    let judged = Judged::recorded(&loaded.base().checks, &verdicts);
    Some(judged.unwrap_or_else(|| panic!("the verdicts of {name} are those of other checks")))
}

/// The verdict on one check, with a one-line description for failure messages.
struct Evaluation {
    kind: CheckKind,
    verdict: Verdict,
    line: String,
}

fn evaluation(name: &str, judged: &Judged<'_>) -> Evaluation {
    let (check, judgement) = (judged.check, &judged.judgement);
    let estimate = judgement.estimate.map(|estimate| (estimate.mean, estimate.half_width));
    let location = format!("{} {}", judged.sizes(), judged.combination);
    let line = format!(
        "{name}: {} {}: {:?} {estimate:?} {} at {location}",
        check.kind.name(),
        check.says,
        judgement.verdict,
        check.bounds
    );
    Evaluation { kind: check.kind, verdict: judgement.verdict, line }
}

/// Evaluates the checks of all shipped scenarios against the committed results.
fn evaluate_all() -> Vec<Evaluation> {
    let evaluate_scenario = |name: String| {
        let loaded = open(&name).loaded;
        let judged = recorded(&name, &loaded).unwrap_or_default();
        let (searched, read): (Vec<_>, Vec<_>) =
            judged.iter().partition(|judged| judged.check.measure.is_searched());
        for Judged { check, judgement, .. } in searched {
            assert_eq!(judgement.verdict, Verdict::Holds, "{name}: {}", check.says);
        }
        read.into_iter().map(|judged| evaluation(&name, judged)).collect::<Vec<Evaluation>>()
    };
    names()
        .into_iter()
        .filter(|name| DIRECTORIES.contains(&name.as_str()))
        .flat_map(evaluate_scenario)
        .collect()
}

#[test]
fn every_shipped_scenario_has_an_expectation() {
    let expects =
        |name: &String| open(name).base().checks.iter().any(|check| check.kind == CheckKind::Expectation);
    let unchecked: Vec<String> = names().into_iter().filter(|name| !expects(name)).collect();
    assert_eq!(unchecked, [""; 0]);
}

/// Checks that need a search cannot be recomputed from `runs.csv`.
#[test]
fn the_committed_runs_give_the_committed_verdicts() {
    let mut count = 0;
    for name in names() {
        let loaded = open(&name).loaded;
        let Some(results) = results(&name, &loaded) else { continue };
        let study = SweepStudy::of_cells(&loaded, &results);
        let recorded = recorded(&name, &loaded).expect("runs have a manifest");
        for (new, old) in study.judged().iter().zip(&recorded) {
            if !new.check.measure.is_searched() {
                let says = &new.check.says;
                assert_eq!(new.judgement.verdict.name(), old.judgement.verdict.name(), "{name}: {says}");
                count += 1;
            }
        }
    }
    assert!(count > 20, "only {count} checks were judged again");
}

#[test]
fn no_expectation_fails_on_the_committed_results() {
    let all = evaluate_all();
    let failures = all
        .iter()
        .filter(|evaluation| evaluation.kind == CheckKind::Expectation && evaluation.verdict.fails());
    let lines: Vec<&str> = failures.map(|evaluation| evaluation.line.as_str()).collect();
    assert!(lines.is_empty(), "{}", lines.join("\n"));
}

#[test]
fn every_check_has_results_and_at_most_a_tenth_are_undecided() {
    let all = evaluate_all();
    assert!(all.len() > 50, "only {} checks were evaluated", all.len());
    let is_open =
        |evaluation: &&Evaluation| matches!(evaluation.verdict, Verdict::Undecided { .. } | Verdict::NotRun);
    let open: Vec<&str> = all.iter().filter(is_open).map(|evaluation| evaluation.line.as_str()).collect();
    assert!(open.len() * 10 <= all.len(), "{} of {}:\n{}", open.len(), all.len(), open.join("\n"));
    assert!(!all.iter().any(|evaluation| evaluation.verdict == Verdict::NotRun), "{}", open.join("\n"));
}
