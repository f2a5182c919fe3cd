//! What has been simulated before a search requests it: the runs of a grid, runs ahead of the search, and pilot runs.

use ceiling_experiment::run::start::Start;
use ceiling_experiment::run::{Cell, CellResult, RunResult, horizon_of};
use ceiling_scenario::{Horizon, Scenario};

/// The runs that the search has not requested yet, and the warm-ups that pilot runs have detected.
#[derive(Default)]
pub(super) struct EarlyRuns(Vec<EarlyCell>);

struct EarlyCell {
    setting: Setting,
    start: Start,
    runs: Vec<RunResult>,
}

/// The inputs that identify a run within a search, apart from its replicate.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Setting {
    pub(super) value: f64,
    pub(super) cell: Cell,
    horizon: Horizon,
    pilot_count: u32,
}

impl Setting {
    pub(super) fn of(scenario: &Scenario, value: f64, cell: Cell) -> Setting {
        let pilot_count = if scenario.horizon.warm_up.is_some() { 0 } else { scenario.replicate_count };
        Setting { value, cell, horizon: scenario.horizon, pilot_count }
    }
}

impl EarlyRuns {
    /// The runs of `scenario` in `grid`, for a search over the agent count.
    pub(super) fn of_grid(scenario: &Scenario, grid: &[CellResult]) -> EarlyRuns {
        let of_cell = |CellResult { cell, runs, .. }: &CellResult| {
            let setting = Setting {
                horizon: horizon_of(scenario, runs),
                ..Setting::of(scenario, cell.agent_count.into(), *cell)
            };
            Some(EarlyCell { setting, start: Start::of_steady(runs)?, runs: runs.clone() })
        };
        EarlyRuns(grid.iter().filter_map(of_cell).collect())
    }

    pub(super) fn start(&self, setting: Setting) -> Option<Start> {
        self.0.iter().find(|one| one.setting == setting).map(|one| one.start)
    }

    pub(super) fn count(&self, setting: Setting) -> u32 {
        self.0.iter().find(|one| one.setting == setting).map_or(0, |one| one.runs.len() as u32)
    }

    pub(super) fn take(&mut self, setting: Setting, replicate: u32) -> Option<RunResult> {
        let runs = &mut self.0.iter_mut().find(|one| one.setting == setting)?.runs;
        let index = runs.iter().position(|run| run.replicate == replicate)?;
        Some(runs.swap_remove(index))
    }

    pub(super) fn add(&mut self, setting: Setting, start: Start, runs: Vec<RunResult>) {
        match self.0.iter_mut().find(|one| one.setting == setting) {
            Some(one) => one.runs.extend(runs),
            None => self.0.push(EarlyCell { setting, start, runs }),
        }
    }
}
