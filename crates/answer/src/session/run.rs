//! The steps of a run of a scenario, whole or in portions for other machines.

use std::sync::Once;

use ceiling_experiment::analysis::Precision;
use ceiling_experiment::run::{
    CellResult, Enough, Execution, Key, MemoryCache, Observer, OnPreliminary, Piece, PlanError, Portion,
    StudyError, SweepPlan, execute_cell, execute_portion, execute_sweep, missing_portions,
};
use ceiling_search::judge::assess;

use super::grid::parts_of_run;
use super::{Session, Stage};
use crate::answer::{Answers, Bounds, Parts, Rulings, Sweep, SweepFindings};
use crate::basis::{Depth, keys_without_effect, rule_on_recovery};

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
    /// The finding on each topology at each combination, and the answer on all.
    pub findings: SweepFindings,
    /// The results of the searches that expectations and claims refer to, unless the settings skip them.
    pub rulings: Option<Rulings>,
    /// The keys that the scenario sets without an effect.
    pub unused_keys: Vec<String>,
    /// The precision that was requested.
    pub precision: Option<Precision>,
}

/// What the finished cells show while a run of a scenario goes on.
#[derive(Clone, Debug)]
pub struct Preliminary {
    /// The finished cells of each combination.
    pub cells: Vec<Vec<CellResult>>,
    /// Whether larger agent counts are still being simulated. Otherwise only searches are left.
    pub awaits_larger: bool,
    /// The verdicts so far.
    pub answers: Answers,
}

/// What follows the cells of a run.
#[derive(Default)]
struct Sequel {
    /// By combination.
    parts: Vec<Vec<Parts>>,
    rulings: Option<Rulings>,
    unused_keys: Vec<String>,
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
        let sequel =
            if settings.skips_searches { Sequel::default() } else { self.search_after(&plan, &cells)? };
        Ok(self.finished(cells, sequel, settings))
    }

    /// Runs only what the checks at `path` need. `ceilings` has those that are already known, by topology.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn run_checks(&self, path: &str, ceilings: &[(usize, Bounds)]) -> Result<Runs, StudyError> {
        let loaded = self.study.base();
        let checked =
            loaded.checks.iter().filter(|one| one.path == path).flat_map(|one| one.subject.topologies());
        let names: Vec<String> =
            checked.map(|index| loaded.scenario.topologies[index].name.clone()).collect();
        let settings = RunSettings::cells_of(&names);
        let plan = self.plan(&settings)?;
        let cells = self.run_cells(&plan, &settings)?;
        let mut rulings = self.search_for_checks(&plan, &self.execution)?;
        for (topology, ceiling) in ceilings {
            rulings.rule_by(loaded, *topology, *ceiling);
        }
        Ok(self.finished(cells, Sequel { rulings: Some(rulings), ..Sequel::default() }, &settings))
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
        let enough = Enough { assess, precision: settings.precision.as_ref() };
        execute_sweep(&self.study.loaded, plan, &self.execution_for(settings), enough, on_small_cells)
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
        execute_cell(&self.study.loaded, plan, index, &self.execution_for(settings), assess)
            .map_err(StudyError::Run)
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
    fn search_after(&self, plan: &SweepPlan, cells: &[Vec<CellResult>]) -> Result<Sequel, StudyError> {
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
        let mut rulings = self.search_for_checks(plan, &execution)?;
        let parts = parts_of_run(self.study, cells, depth, &execution).map_err(StudyError::Search)?;
        rulings.decide_by_answers(&self.study.loaded, cells, &parts);
        rulings.rule_by_searches(self.study.base(), &parts);
        let has_one_grid =
            self.study.loaded.axes().is_empty() && !self.study.base().scenario.agents.are_searched();
        let unused_keys = match has_one_grid && depth == Depth::Full {
            true => keys_without_effect(self.study, &cells[0], &parts[0], &execution)
                .map_err(StudyError::Search)?,
            false => Vec::new(),
        };
        Ok(Sequel { parts, rulings: Some(rulings), unused_keys })
    }

    fn search_for_checks(&self, plan: &SweepPlan, execution: &Execution<'_>) -> Result<Rulings, StudyError> {
        let mut rulings = Rulings::for_checks(self.study, plan, execution).map_err(StudyError::Run)?;
        rule_on_recovery(self.study, plan, &mut rulings, execution).map_err(StudyError::Search)?;
        Ok(rulings)
    }

    /// Builds the findings.
    fn finished(&self, cells: Vec<Vec<CellResult>>, sequel: Sequel, settings: &RunSettings) -> Runs {
        let Sequel { parts, rulings, unused_keys } = sequel;
        let findings = Sweep { loaded: &self.study.loaded, results: &cells, parts: &parts }.findings();
        Runs { cells, findings, rulings, unused_keys, precision: settings.precision }
    }

    fn report_preliminary(&self, cells: Vec<Vec<CellResult>>) {
        let agents = &self.study.base().scenario.agents;
        // The conditions of a sweep can leave a combination without small cells.
        let has_answer = !cells.iter().any(Vec::is_empty) && !agents.are_searched();
        let Some(receive) = self.on_preliminary.filter(|_| has_answer) else { return };
        let largest = cells.iter().flatten().map(|cell| cell.cell.agent_count).max();
        let awaits_larger = Some(agents.of_last_cell()) > largest;
        let sweep = Sweep { loaded: &self.study.loaded, results: &cells, parts: &[] };
        let answers = sweep.preliminary_answers(awaits_larger);
        receive(&Preliminary { cells, awaits_larger, answers });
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
