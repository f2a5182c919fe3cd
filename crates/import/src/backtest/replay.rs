//! Tests a replay on the end of its own recording.

use super::{Backtest, backtest};
use crate::error::ImportError;
use crate::read::record::Record;
use crate::requests::{HOLDOUT_WORKFLOWS_MIN, Recording, Requests};
use crate::scenario::ImportedScenario;
use crate::system::System;
use crate::system::replay::{Deck, table};

/// A backtest simulates its holdout many times, so the holdout has at most this many spans.
const HOLDOUT_SPAN_COUNT_MAX: f64 = 50_000.0;

/// A backtest at the end of a recording, which replays only the other requests.
pub(crate) struct EndTest<'a> {
    pub(crate) requests: &'a Requests,
    pub(crate) deck: &'a Deck,
    pub(crate) system: &'a System,
    pub(crate) scenario: &'a ImportedScenario,
}

impl EndTest<'_> {
    pub(crate) fn run(
        &self,
        recording: Recording,
        fraction: f64,
        record: &Record,
        table_name: &str,
    ) -> Result<Option<Backtest>, ImportError> {
        if recording.workflows.len() < HOLDOUT_WORKFLOWS_MIN || fraction == 0.0 {
            return Ok(None);
        }
        let span_count: usize = recording.workflows.iter().map(|workflow| workflow.span_count).sum();
        let (training, holdout) = recording.split(fraction.min(HOLDOUT_SPAN_COUNT_MAX / span_count as f64));
        let mut is_held_out = vec![false; self.requests.list.len()];
        holdout.workflows.iter().for_each(|workflow| is_held_out[workflow.request as usize] = true);
        let deck = self.deck.without(|request| is_held_out[request as usize]);
        if deck.sessions().next().is_none() {
            return Ok(None);
        }
        // The training requests may lack a span that a limit names, so one request with each name is kept.
        let deck = deck.with_all_names(self.deck, self.requests);
        let scenario =
            ImportedScenario { table: table::csv(self.requests, deck.sessions()), ..self.scenario.clone() };
        backtest(self.system, &scenario, &[training], &[holdout], &record.names, table_name)
    }
}
