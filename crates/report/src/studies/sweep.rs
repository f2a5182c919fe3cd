//! Combines the studies of all combinations of a sweep into one report.
//!
//! Each study is formatted by the functions for a single study, preceded by its axis values. Without a sweep there is
//! one study and no axis values.

use ceiling_answer::answer::{Findings, Rulings, SweepFindings};
use ceiling_answer::session::Runs;
use ceiling_experiment::run::CellResult;
use ceiling_scenario::{LoadedSweep, SweptValue};

use super::RunStudy;

/// A scenario at every combination of its sweep, with the results of its cells.
#[derive(Clone, Copy)]
pub struct SweepStudy<'a> {
    /// The scenario.
    pub loaded: &'a LoadedSweep,
    /// The results of each combination.
    pub results: &'a [Vec<CellResult>],
    /// What a session has found in them.
    pub(crate) findings: Option<&'a SweepFindings>,
    /// The results of the searches that expectations and claims required, if any.
    pub(crate) rulings: Option<&'a Rulings>,
}

impl<'a> SweepStudy<'a> {
    /// What a session has run of `loaded`.
    pub fn new(loaded: &'a LoadedSweep, runs: &'a Runs) -> Self {
        SweepStudy {
            loaded,
            results: &runs.cells,
            findings: Some(&runs.findings),
            rulings: runs.rulings.as_ref(),
        }
    }

    /// Only the `results` of each combination, for tables that state no verdict on a load.
    pub fn of_cells(loaded: &'a LoadedSweep, results: &'a [Vec<CellResult>]) -> Self {
        SweepStudy { loaded, results, findings: None, rulings: None }
    }

    /// The study at the first combination. The name, seed and agent counts cannot be swept, so they apply to all
    /// combinations.
    pub fn first(&self) -> RunStudy<'a> {
        RunStudy { loaded: self.loaded.base(), cells: &self.results[0], findings: self.findings_at(0) }
    }

    /// The findings at a combination.
    pub(crate) fn findings_at(&self, combination: usize) -> &'a Findings {
        self.findings.map_or(Findings::none(), |all| &all.combinations[combination])
    }

    /// Whether anything is swept.
    pub fn is_swept(&self) -> bool {
        !self.loaded.axes().is_empty()
    }

    /// Calls `visit` with the axis values and the study of each combination.
    pub fn visit(&self, mut visit: impl FnMut(&[String], &RunStudy<'_>)) {
        for (combination, cells) in self.results.iter().enumerate() {
            let variant = self.loaded.shared(combination);
            let values: Vec<String> =
                self.loaded.values(combination).into_iter().map(SweptValue::text).collect();
            visit(&values, &RunStudy { loaded: &variant, cells, findings: self.findings_at(combination) });
        }
    }

    /// The message types sent in any combination, without duplicates.
    pub fn kinds(&self) -> Vec<&'static str> {
        let mut kinds: Vec<&str> = Vec::new();
        self.visit(|_, study| {
            for kind in study.kinds() {
                if !kinds.contains(&kind) {
                    kinds.push(kind);
                }
            }
        });
        kinds
    }
}
