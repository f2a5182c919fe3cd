//! What an import returns.

use crate::backtest::Backtest;
use crate::read::record::Record;
use crate::scenario::ImportedScenario;
use crate::system::System;

/// The result of an import.
#[derive(Clone, Debug)]
pub struct Imported {
    /// The input statistics and notes, without the spans.
    #[doc(hidden)]
    pub record: Record,
    /// The fitted system.
    #[doc(hidden)]
    pub system: System,
    /// The generated scenario.
    pub scenario: ImportedScenario,
    /// The forecast for the holdout, or `None` if the holdout is too small.
    pub backtest: Option<Backtest>,
}
