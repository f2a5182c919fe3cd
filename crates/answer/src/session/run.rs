//! The steps of a run of a scenario, whole or in portions for other machines.

use std::sync::Once;

use ceiling_experiment::analysis::Precision;
use ceiling_experiment::run::{
    CellResult, Execution, ExperimentError, Key, MemoryCache, Observer, OnPreliminary, Piece, PlanError,
    Portion, StudyError, SweepPlan, execute_cell, execute_portion, execute_sweep_with, missing_portions,
    search_each,
};
use ceiling_search::search::Purpose;
use ceiling_search::search::what_if::Searched;

use super::fixes::examine_grid;
use super::narrow::narrow;
use super::search::search_for;
use super::{Session, Stage};
use crate::answer::{Bounds, FollowUp, FollowUps};
use crate::basis::{Depth, add_bases, keys_without_effect, rule_on_recovery};

/// What to run of a scenario, and what to record.
#[derive(Clone, Debug, Default)]
pub struct RunSettings {
    /// The names of the topologies to run; empty for all.
    pub topologies: Vec<String>,
    /// Whether to log every decision about a problem.
    pub logs_decisions: bool,
    /// If set, replicates are added until the intervals are this narrow.
    pub precision: Option<Precision>,
    /// Whether to run only the cells. Ceilings then lie between two agent counts, and checks of them have no data.
    pub skips_searches: bool,
}

impl RunSettings {
    /// Only the cells of the topologies with these names, or of all if `names` is empty.
    pub fn cells_of(names: &[String]) -> RunSettings {
        RunSettings { topologies: names.to_vec(), skips_searches: true, ..RunSettings::default() }
    }
}

/// The results of a run of a scenario.
#[derive(Clone, Debug)]
pub struct Runs {
    /// The cells of each combination. A scenario without a sweep has one combination.
    pub cells: Vec<Vec<CellResult>>,
    /// The narrowed ceilings, and the searches that expectations and claims refer to, unless the settings skip them.
    pub searched: Option<FollowUps>,
    /// The precision that was requested.
    pub precision: Option<Precision>,
}

impl<'a> Session<'a> {
    /// The cells to run: every topology and agent count, at every combination of swept values.
    ///
    /// # Errors
    /// Fails if there is no such topology.
    pub fn plan(&self, settings: &RunSettings) -> Result<SweepPlan, PlanError> {
        SweepPlan::new(&self.study.loaded, &settings.topologies)
    }

    /// Runs the cells, and then the searches that follow from them.
    ///
    /// # Errors
    /// Fails if there is no such topology, or a run fails.
    pub fn run(&self, settings: &RunSettings) -> Result<Runs, StudyError> {
        let plan = self.plan(settings)?;
        let cells = self.run_cells(&plan, settings)?;
        let searched = if settings.skips_searches { None } else { Some(self.search_after(&plan, &cells)?) };
        Ok(Runs { cells, searched, precision: settings.precision })
    }

    /// Runs only what the scenario's checks need. `ceilings` has those that are already known, by topology.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_checks(&self, ceilings: &[(usize, Bounds)]) -> Result<Runs, StudyError> {
        let loaded = self.study.base();
        let checked = loaded.checks.iter().flat_map(|one| one.subject.topologies());
        let names: Vec<String> =
            checked.map(|index| loaded.scenario.topologies[index].name.clone()).collect();
        let settings = RunSettings::cells_of(&names);
        let plan = self.plan(&settings)?;
        let cells = self.run_cells(&plan, &settings)?;
        let mut searched = self.search_for_checks(&plan, &self.execution)?;
        for (topology, ceiling) in ceilings {
            searched.rule_by(loaded, *topology, *ceiling);
        }
        Ok(Runs { cells, searched: Some(searched), precision: None })
    }

    /// Runs only the cells of `plan`, which may be a sample of all.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_cells(
        &self,
        plan: &SweepPlan,
        settings: &RunSettings,
    ) -> Result<Vec<Vec<CellResult>>, StudyError> {
        let on_small_cells = |cells| self.report_preliminary(cells);
        let on_small_cells = self.on_preliminary.map(|_| &on_small_cells as OnPreliminary<'_>);
        let (execution, precision) = (self.execution_for(settings), settings.precision.as_ref());
        execute_sweep_with(&self.study.loaded, plan, &execution, precision, on_small_cells)
            .map_err(StudyError::Run)
    }

    /// Runs the cell with this index in `plan`. Returns `None` if there is no such cell.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_cell(
        &self,
        plan: &SweepPlan,
        index: usize,
        settings: &RunSettings,
    ) -> Result<Option<CellResult>, StudyError> {
        execute_cell(&self.study.loaded, plan, index, &self.execution_for(settings)).map_err(StudyError::Run)
    }

    /// The portions of `plan` that the session's cache lacks.
    pub fn missing_portions(&self, plan: &SweepPlan, settings: &RunSettings) -> Vec<Portion> {
        missing_portions(&self.study.loaded, plan, &self.execution_for(settings))
    }

    /// Runs a portion of `plan`, and returns the entries for the cache of the session that has asked for it.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_portion(
        &self,
        plan: &SweepPlan,
        portion: &Portion,
        settings: &RunSettings,
    ) -> Result<Vec<(Key, Vec<u8>)>, StudyError> {
        let entries = MemoryCache::default();
        let execution = self.with_cache(Some(&entries)).execution_for(settings);
        execute_portion(&self.study.loaded, plan, portion, &execution).map_err(StudyError::Run)?;
        Ok(entries.take())
    }

    fn execution_for(&self, settings: &RunSettings) -> Execution<'a> {
        Execution { logs_decisions: settings.logs_decisions, ..self.execution }
    }

    /// Runs the searches that expectations and claims refer to, narrows the ceilings that `cells` bracket, and finds what
    /// the answers rest on.
    fn search_after(&self, plan: &SweepPlan, cells: &[Vec<CellResult>]) -> Result<FollowUps, StudyError> {
        let on_first_run = || {
            self.watcher.on_stage(Stage::FollowUpStarted);
            if self.on_preliminary.is_some() {
                self.report_preliminary(cells.to_vec());
            }
        };
        let uncounted = Uncounted {
            observer: self.execution.observer,
            on_first_run: &on_first_run,
            first_run: Once::new(),
        };
        let keeping = self.execution.keeping.filter(|_| self.stage_depth.is_some());
        let execution = Execution { observer: &uncounted, keeping, ..self.execution };
        let depth = self.stage_depth.unwrap_or(Depth::Full);
        let mut searched = self.search_for_checks(plan, &execution)?;
        if self.study.base().scenario.agents.are_searched() {
            searched.follow_ups = self.search_counts(&cells[0], &execution).map_err(StudyError::Search)?;
        } else if self.study.loaded.axes().is_empty() {
            searched.follow_ups = narrow(self.study, &cells[0], &execution).map_err(StudyError::Search)?;
            add_bases(self.study, &cells[0], &mut searched.follow_ups, depth, &execution)
                .map_err(StudyError::Search)?;
            if depth == Depth::Full {
                searched.unused_keys =
                    keys_without_effect(self.study, &cells[0], &searched.follow_ups, &execution)
                        .map_err(StudyError::Search)?;
            }
        }
        if depth > Depth::Ceilings {
            examine_grid(self.study, &cells[0], &mut searched.follow_ups, &execution)
                .map_err(StudyError::Search)?;
        }
        searched.decide_by_answers(&self.study.loaded, cells);
        Ok(searched)
    }

    /// Searches for the agent count of each topology among `cells`, as `find` does.
    fn search_counts(
        &self,
        cells: &[CellResult],
        execution: &Execution<'_>,
    ) -> Result<Vec<FollowUp>, ExperimentError> {
        search_each(execution, cells.len(), |index| {
            let topology = cells[index].cell.topology;
            let subject = (self.study.base(), topology);
            let found = search_for(self.study, Purpose::Answer, subject, &Searched::Agents, execution)?.found;
            Ok(FollowUp { topology, basis: found.basis.clone(), found: Some(found) })
        })
    }

    fn search_for_checks(
        &self,
        plan: &SweepPlan,
        execution: &Execution<'_>,
    ) -> Result<FollowUps, StudyError> {
        let mut searched =
            FollowUps::for_checks(&self.study.loaded, plan, execution).map_err(StudyError::Run)?;
        rule_on_recovery(self.study, plan, &mut searched, execution).map_err(StudyError::Search)?;
        Ok(searched)
    }

    fn report_preliminary(&self, cells: Vec<Vec<CellResult>>) {
        // The conditions of a sweep can leave a combination without small cells.
        let has_answer =
            !cells.iter().any(Vec::is_empty) && !self.study.base().scenario.agents.are_searched();
        if let Some(receive) = self.on_preliminary.filter(|_| has_answer) {
            receive(&Runs { cells, searched: None, precision: None });
        }
    }
}

/// Observes the searches that follow the cells. It lets `observer` cancel their runs, but not count them as progress.
struct Uncounted<'a> {
    observer: &'a dyn Observer,
    on_first_run: &'a (dyn Fn() + Sync),
    first_run: Once,
}

impl Observer for Uncounted<'_> {
    fn on_piece_started(&self, piece: Piece) {
        self.observer.on_piece_started(piece);
        self.first_run.call_once(self.on_first_run);
    }
}
