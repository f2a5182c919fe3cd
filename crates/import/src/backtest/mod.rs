//! The sixth stage: simulates an imported scenario at a recorded load, and compares the results with the recording.
//!
//! A backtest needs 30 requests, and simulates at most a million spans in a run. Load tests need a separate holdout with the same pacing. Each `±` is a 99 % prediction
//! interval, but an error above 25 % never counts as a match.

mod forecast;
mod hosted;
mod load;
mod metrics;
mod reproduction;
mod result;
mod suspicion;

use std::collections::BTreeSet;

use self::load::HoldoutLoad;
use self::metrics::HoldoutMetrics;
pub use self::result::{Backtest, Comparison};
use crate::common::{highest, rate};
use crate::error::ImportError;
use crate::limits::Given;
use crate::read::record::{FAILURE_RATIO_MIN, KnownServer, Load, LoadTest, Pacing, Record};
use crate::requests::Workload;
use crate::scenario::ImportedScenario;
use crate::system::{Deck, System, table};

/// The number of replicates in a forecast. Each is as long as the holdout.
const RUN_COUNT: usize = 16;
/// A backtest simulates its holdout many times, so the holdout has at most this many spans.
const HOLDOUT_SPAN_COUNT_MAX: usize = 50_000;

/// An imported scenario, and what it was made from.
pub(crate) struct BacktestRun<'a> {
    workload: &'a Workload,
    deck: Deck,
    pub(crate) system: System,
    scenario: ImportedScenario,
    table_name: &'a str,
}

impl<'a> BacktestRun<'a> {
    /// Finds the limits of `workload`, writes its scenario, and checks that it reproduces the recording.
    pub(crate) fn fit(
        workload: &'a mut Workload,
        given: &Given,
        record: &mut Record,
        timeline: Vec<u8>,
        table_name: &'a str,
    ) -> Result<Self, ImportError> {
        let (limits, load) = crate::limits::find(workload, given, record)?;
        if record.known_server != KnownServer::default() && limits.servers.is_empty() {
            record.warn("no model server was fitted, so the `server` keys of `--set` have no effect");
        }
        record.is_unsampled |= given.sampled_ratio.is_some();
        let (mut system, deck) = System::new(workload, load, limits, record);
        system.origin.timeline = timeline;
        let scenario = ImportedScenario::of(&system, &record.source(), table_name);
        let mut trial = BacktestRun { workload, deck, system, scenario, table_name };
        if let Some(caveat) = trial.reproduction()?.or(trial.reproduction_of_tests()?) {
            trial.system.withdraw_tests();
            trial.system.caveats.insert(0, caveat.unexplained());
        }
        Ok(trial)
    }

    /// The system and its scenario, with what the checks and the `backtest` have shown.
    pub(crate) fn concluded(
        self,
        backtest: Option<&Backtest>,
        record: &Record,
    ) -> (System, ImportedScenario) {
        let mut system = self.system;
        system.doubt_limits_by_caveats();
        if let Some(backtest) = backtest {
            system.doubt_limits_by_backtest(backtest);
        }
        let scenario = ImportedScenario::of(&system, &record.source(), self.table_name);
        (system, scenario)
    }

    /// Tests the scenario on the last `fraction` of the recording with the highest load. It replays the tokens of those
    /// requests, but not their durations.
    pub(crate) fn against_end(&self, fraction: f64) -> Result<Option<Backtest>, ImportError> {
        let BacktestRun { workload, system, .. } = self;
        if !workload.tests.is_empty() {
            let server = system.limits.servers.first();
            return Ok(server.and_then(|server| hosted::backtest(server, &workload.tests, fraction)));
        }
        let recording = &workload.recordings[system.origin.peak_index];
        // The two parts of a batch are not comparable.
        if !recording.is_long() || fraction == 0.0 || system.batches().is_some() {
            return Ok(None);
        }
        let fraction_max = HOLDOUT_SPAN_COUNT_MAX as f64 / recording.span_count() as f64;
        let (training, holdout) = recording.split(fraction.min(fraction_max));
        let mut is_held_out = vec![false; self.workload.requests.list.len()];
        holdout.workflows.iter().for_each(|workflow| is_held_out[workflow.request as usize] = true);
        let training_part = |deck: Deck| deck.without(|request| is_held_out[request as usize]);
        let mut deck = training_part(self.deck.of_period(&holdout));
        if deck.cards.is_empty() {
            deck = training_part(self.deck.as_one_window());
        }
        if deck.cards.is_empty() {
            return Ok(None);
        }
        let own = self.deck.as_one_window().without(|request| !is_held_out[request as usize]);
        let deck = match self.is_timed_by_server(&own) {
            _ if own.cards.is_empty() => deck,
            true => own,
            false => own.with_requests_of(&deck, &workload.requests).unwrap_or(deck),
        };
        let load = HoldoutLoad::choose(system, &[training], &holdout);
        self.tested(HoldoutMetrics::measure(system, workload, &holdout, load), &deck)
    }

    /// Whether each request of `deck` is one call to a server, whose model takes the duration from the tokens alone.
    fn is_timed_by_server(&self, deck: &Deck) -> bool {
        let requests = &self.workload.requests;
        let calls = deck.cards.iter().map(|card| match requests.spans_of(card.request) {
            [call] => Some(call.label),
            _ => None,
        });
        let labels: Option<BTreeSet<_>> = calls.collect();
        labels.is_some_and(|labels| labels.len() <= self.system.limits.servers.len())
    }

    /// Tests the scenario on another input.
    pub(crate) fn against(&self, other: &Workload) -> Result<Option<Backtest>, ImportError> {
        if !self.workload.tests.is_empty() {
            return self.against_load_tests(&other.tests);
        }
        // A backtest simulates a single agent count, so it uses only one recording.
        let measured = other.real().iter().max_by_key(|one| one.workflows.len()).and_then(|holdout| {
            let load = HoldoutLoad::choose(&self.system, self.workload.real(), holdout);
            HoldoutMetrics::measure(&self.system, other, holdout, load)
        });
        self.tested(measured, &self.deck.as_one_window())
    }

    fn tested(&self, measured: Option<HoldoutMetrics>, deck: &Deck) -> Result<Option<Backtest>, ImportError> {
        measured.map_or(Ok(None), |measured| self.forecast(&measured, &self.table_of(deck), RUN_COUNT))
    }

    /// The table of a part of the deck. That may lack a span that a limit names, so it gets one request with each name.
    fn table_of(&self, deck: &Deck) -> String {
        let requests = &self.workload.requests;
        let deck = deck.sampled(requests, HOLDOUT_SPAN_COUNT_MAX).with_all_names(&self.deck, requests);
        table::csv(requests, &deck, &self.system.limits.list)
    }

    /// Tests the scenario on the highest load of `holdout` that it can state.
    fn against_load_tests(&self, holdout: &[LoadTest]) -> Result<Option<Backtest>, ImportError> {
        let tested = highest(self.comparable_loads(holdout), |load| load.pressure());
        tested.map_or(Ok(None), |load| self.forecast(&self.metrics_of(load), &self.scenario.table, RUN_COUNT))
    }

    /// The loads of `tests` that the scenario can state.
    fn comparable_loads<'t>(&self, tests: &'t [LoadTest]) -> Vec<&'t Load> {
        let is_comparable = |test: &&LoadTest| match test.pacing {
            // An overloaded server has no steady state.
            Pacing::Open(_) => self.system.is_open() && test.has_kept_rate(),
            Pacing::Closed | Pacing::Unclear => !self.system.is_open(),
        };
        let loads = tests.iter().filter(is_comparable).flat_map(LoadTest::loads);
        loads.filter(|load| load.answers.count > 0).collect()
    }

    fn metrics_of(&self, tested: &Load) -> HoldoutMetrics {
        let (system, load) = (&self.system, &tested.answers);
        let quantile_s = |ratio: f64| load.quantiles_s.iter().find(|one| one.0 == ratio).map(|one| one.1);
        let change = format!("workload.arrivals.poisson.rate={}", rate(tested.request_hz));
        HoldoutMetrics {
            agent_count: if system.is_open() { system.agent_counts()[0] } else { tested.user_count() },
            work_count: load.count as usize,
            length_s: load.count as f64 / load.rate_hz,
            throughput_hz: load.rate_hz,
            // The scenario queues the requests that the server has rejected, so that their latency differs.
            has_latencies: tested.failure_ratio() < FAILURE_RATIO_MIN,
            latency_s: load.mean_s,
            median_s: quantile_s(0.5),
            p95_s: quantile_s(0.95),
            change: system.is_open().then_some(change),
            ..HoldoutMetrics::default()
        }
    }
}
