//! The sixth stage: simulates an imported scenario at a recorded load, and compares the results with the recording.

mod forecast;
pub(crate) mod hosted;
mod load;
mod metrics;
mod reproduction;
mod result;

use self::load::HoldoutLoad;
use self::metrics::{HoldoutMetrics, QUANTILES};
pub use self::result::{Backtest, Comparison};
use crate::common::rate;
use crate::error::ImportError;
use crate::read::record::{FAILURE_RATIO_MIN, LoadTest, Pacing};
use crate::requests::{HOLDOUT_WORKFLOWS_MIN, Workload};
use crate::scenario::ImportedScenario;
use crate::system::{Deck, System, table};

/// The number of replicates in a forecast. Each is as long as the holdout.
const RUN_COUNT: usize = 16;
/// A backtest simulates its holdout many times, so the holdout has at most this many spans.
const HOLDOUT_SPAN_COUNT_MAX: usize = 50_000;

/// An imported scenario, and what it was made from.
pub(crate) struct Trial<'a> {
    pub(crate) workload: &'a Workload,
    pub(crate) deck: &'a Deck,
    pub(crate) system: &'a System,
    pub(crate) scenario: &'a ImportedScenario,
    pub(crate) table_name: &'a str,
}

impl Trial<'_> {
    /// Tests the scenario on the last `fraction` of the recording with the highest load. It replays only the other requests.
    pub(crate) fn against_end(&self, fraction: f64) -> Result<Option<Backtest>, ImportError> {
        if !self.workload.tests.is_empty() {
            return Ok(self
                .system
                .limits
                .servers
                .first()
                .and_then(|server| hosted::backtest(server, &self.workload.tests, fraction)));
        }
        let recording = &self.workload.recordings[self.system.origin.peak_index];
        // The two parts of a batch are not comparable.
        if recording.workflows.len() < HOLDOUT_WORKFLOWS_MIN
            || fraction == 0.0
            || self.system.batches().is_some()
        {
            return Ok(None);
        }
        let (training, holdout) =
            recording.split(fraction.min(HOLDOUT_SPAN_COUNT_MAX as f64 / recording.span_count() as f64));
        let mut is_held_out = vec![false; self.workload.requests.list.len()];
        holdout.workflows.iter().for_each(|workflow| is_held_out[workflow.request as usize] = true);
        let decks = [&self.deck.of_period(&holdout), &self.deck.as_one_window()]
            .map(|deck| deck.without(|request| is_held_out[request as usize]));
        let Some(deck) = decks.into_iter().find(|deck| !deck.cards.is_empty()) else { return Ok(None) };
        let load = HoldoutLoad::choose(self.system, &[training], &holdout);
        self.tested(HoldoutMetrics::measure(self.system, self.workload, &holdout, load), &deck)
    }

    /// Tests the scenario on another input.
    pub(crate) fn against(&self, other: &Workload) -> Result<Option<Backtest>, ImportError> {
        if !self.workload.tests.is_empty() {
            return self.against_load_tests(&other.tests);
        }
        // A backtest simulates a single agent count, so it uses only one recording.
        let Some(holdout) = other.real().iter().max_by_key(|recording| recording.workflows.len()) else {
            return Ok(None);
        };

        let load = HoldoutLoad::choose(self.system, self.workload.real(), holdout);
        self.tested(HoldoutMetrics::measure(self.system, other, holdout, load), &self.deck.as_one_window())
    }

    fn tested(&self, measured: Option<HoldoutMetrics>, deck: &Deck) -> Result<Option<Backtest>, ImportError> {
        measured.map(|measured| self.forecast(&measured, &self.table_of(deck), RUN_COUNT)).transpose()
    }

    /// The table of a part of the deck. That may lack a span that a limit names, so it gets one request with each name.
    fn table_of(&self, deck: &Deck) -> String {
        let requests = &self.workload.requests;
        let deck = deck.sampled(requests, HOLDOUT_SPAN_COUNT_MAX).with_all_names(self.deck, requests);
        table::csv(requests, &deck, &self.system.limits.list)
    }

    /// Tests the scenario on the highest load of `holdout` that it can state.
    fn against_load_tests(&self, holdout: &[LoadTest]) -> Result<Option<Backtest>, ImportError> {
        let system = self.system;
        let is_comparable = |test: &&LoadTest| match test.pacing {
            // An overloaded server has no steady state.
            Pacing::Open(_) => system.is_open() && test.has_kept_rate(),
            Pacing::Closed | Pacing::Unclear => !system.is_open(),
        };
        let loads = holdout.iter().filter(is_comparable).flat_map(LoadTest::loads);
        let loads = loads.filter(|load| load.answers.count > 0);
        let Some(tested) = loads.max_by(|one, other| one.pressure().total_cmp(&other.pressure())) else {
            return Ok(None);
        };
        let load = &tested.answers;
        let quantile = |ratio: f64| {
            load.quantiles_s
                .iter()
                .find(|(quantile_ratio, _)| *quantile_ratio == ratio)
                .map(|(_, seconds)| *seconds)
        };

        let measured = HoldoutMetrics {
            agent_count: if system.is_open() { system.agent_counts()[0] } else { tested.user_count() },
            work_count: load.count as usize,
            length_s: load.count as f64 / load.rate_hz,
            throughput_hz: load.rate_hz,
            // The scenario queues the requests that the server has rejected, so that their latency differs.
            has_latencies: tested.failure_ratio() < FAILURE_RATIO_MIN,
            latency_s: load.mean_s,
            quantiles_s: QUANTILES.map(|(_, ratio)| quantile(ratio)),
            change: system
                .is_open()
                .then(|| format!("workload.arrivals.poisson.rate={}", rate(tested.request_hz))),
            ..HoldoutMetrics::default()
        };
        self.forecast(&measured, &self.scenario.table, RUN_COUNT).map(Some)
    }
}
