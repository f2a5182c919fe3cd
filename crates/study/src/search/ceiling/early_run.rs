//! A run that was executed before a search requested it.

use ceiling_scenario::{Horizon, Model};

use crate::run::start::Start;
use crate::run::{Cell, RunResult};

/// A run that the search has not requested yet.
pub(super) struct EarlyRun {
    pub(super) setting: Setting,
    pub(super) start: Start,
    pub(super) run: RunResult,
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
    pub(super) fn of(scenario: &Model, value: f64, cell: Cell) -> Setting {
        let pilot_count = if scenario.horizon.warm_up.is_some() { 0 } else { scenario.replicate_count };
        Setting { value, cell, horizon: scenario.horizon, pilot_count }
    }
}
