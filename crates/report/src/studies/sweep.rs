//! Combines the studies of all combinations of a sweep into one report.
//!
//! Each study is formatted by the functions for a single study, preceded by its axis values. Without a sweep there is
//! one study and no axis values.

use ceiling_answer::answer::{FollowUp, FollowUps};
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
    /// The results of the searches that expectations and claims required, if any.
    pub searched: Option<&'a FollowUps>,
}

impl<'a> SweepStudy<'a> {
    /// What a session has run of `loaded`.
    pub fn new(loaded: &'a LoadedSweep, runs: &'a Runs) -> Self {
        SweepStudy { loaded, results: &runs.cells, searched: runs.searched.as_ref() }
    }

    /// The study at the first combination. The name, seed and agent counts cannot be swept, so they apply to all
    /// combinations.
    pub fn first(&self) -> RunStudy<'a> {
        RunStudy { loaded: self.loaded.base(), cells: &self.results[0], found: self.found() }
    }

    /// The narrowed ceilings. A sweep has none.
    fn found(&self) -> &'a [FollowUp] {
        self.searched.map_or(&[], |searched| &searched.follow_ups)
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
            visit(&values, &RunStudy { loaded: &variant, cells, found: self.found() });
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
