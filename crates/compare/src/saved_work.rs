//! The work that a topology does at its ceiling and at the scenario's own load, as saved for a comparison.

use std::collections::BTreeMap;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::closed_loop_latency_s;
use ceiling_experiment::run::{CellResult, RunResult, pooled_estimate};
use ceiling_scenario::Scenario;
use ceiling_search::judge::{Basis, Recovery, Support};
use ceiling_search::search::{Answer, Evaluation, FoundCeiling};
use serde::{Deserialize, Serialize};

use crate::{Change, Gate};

/// Results of version 0.3.0 and earlier lack all of it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SavedWork {
    /// The throughput and the mean latency at the ceiling.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) throughput_hz: Option<f64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) latency_s: Option<f64>,
    /// Only `find` and `plan` have it, because they save no runs. A comparison reads it if it cannot simulate.
    #[serde(skip_serializing_if = "Option::is_none")]
    own_load: Option<OwnLoad>,
    /// The test of recovery, if there was one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recovery: Option<RecoveryRecord>,
}

/// A [`Recovery`] in the JSON of an answer, and in saved results.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct RecoveryRecord {
    /// Whether the load in question recovers.
    pub verdict: String,
    /// The load in question.
    pub load: f64,
    /// The unit of the loads.
    pub unit: String,
    /// The part that stalls.
    pub stalled: String,
    /// The duration of the stall.
    pub stall_s: f64,
    /// If that load recovers: the time from the end of the stall until the system is back to normal.
    pub normal_after_s: Option<f64>,
    /// The fraction of the requests that fail in that time.
    pub failed_ratio: Option<f64>,
    /// The recovery ceiling.
    pub ceiling: Option<f64>,
    /// The largest load that was seen to recover.
    pub recovers_at: Option<f64>,
    /// The smallest load that was seen not to.
    pub fails_at: Option<f64>,
    /// The names of the causes of a collapse.
    pub causes: Vec<String>,
    /// The settings that cure it.
    pub cure: Vec<String>,
    /// The load that recovers with them.
    pub cured_load: Option<f64>,
    /// Whether a longer stall lowers the recovery ceiling.
    pub falls_with_longer_stall: bool,
    /// The result in sentences.
    pub text: String,
}

/// Words a test of recovery.
type Recorder = fn(&Recovery) -> RecoveryRecord;

/// What users notice at one load.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct OwnLoad {
    load: f64,
    /// The value of each replicate, by column name.
    metrics: BTreeMap<String, Vec<f64>>,
}

impl SavedWork {
    /// Has no values unless the search has estimated a largest load.
    pub fn at_ceiling(found: &FoundCeiling, scenario: &Scenario) -> SavedWork {
        let found = Some(found).filter(|found| found.estimate.is_some() && !found.is_need);
        SavedWork {
            throughput_hz: found.and_then(|found| Some(found.outlook()?.throughput_hz)),
            latency_s: found.and_then(|found| latency_s(found.best_near(found.estimate?.mean)?, scenario)),
            ..SavedWork::default()
        }
    }

    /// The work at the ceiling that `run` states in its `answer` on these `cells`, after any search has `narrowed` it. An
    /// interpolated one has the latency of the nearest supported count.
    pub fn of_cells<'a>(
        mut cells: impl Iterator<Item = &'a CellResult>,
        narrowed: Option<&FoundCeiling>,
        answer: &Answer,
        scenario: &Scenario,
    ) -> SavedWork {
        if let Some(found) = narrowed {
            return SavedWork::at_ceiling(found, scenario);
        }
        let supported = answer.ceiling.value.and(answer.ceiling.holds_at);
        let Some(cell) = cells.find(|cell| Some(cell.cell.agent_count.into()) == supported) else {
            return SavedWork::default();
        };
        SavedWork {
            throughput_hz: answer.outlook.as_ref().map(|outlook| outlook.throughput_hz),
            latency_s: cell.estimate_of(MetricKey::TaskLatencyMean).map(|latency| latency.mean),
            ..SavedWork::default()
        }
    }

    /// Also has the metrics at the load that the `answer` is about, if the search has simulated it.
    pub fn of_search(found: &FoundCeiling, answer: &Answer, scenario: &Scenario) -> SavedWork {
        let own = found.evaluations.iter().find(|one| Some(one.value) == answer.load);
        SavedWork::at_ceiling(found, scenario).with_own_load(own.map(|one| (one.value, &one.runs[..])))
    }

    /// Adds the test of recovery that an answer has, unless it has no result and no collapse is suspected.
    #[must_use]
    pub fn with_recovery(self, basis: Option<&Basis>, record: Recorder) -> SavedWork {
        let recovery = basis.and_then(|basis| basis.recovery.as_ref());
        let recovery = recovery.filter(|one| one.is_suspected || one.support() != Support::Unknown);
        SavedWork { recovery: recovery.map(record), ..self }
    }

    /// Adds the metrics of the runs at one load.
    #[must_use]
    pub fn with_own_load(self, own: Option<(f64, &[RunResult])>) -> SavedWork {
        let own_load = own.map(|(load, runs)| {
            let column = |metric: MetricKey| {
                let value = |run: &RunResult| saved_value(run, metric).filter(|one| one.is_finite());
                Some((metric.name().to_owned(), runs.iter().map(value).collect::<Option<Vec<f64>>>()?))
            };
            // A percentile of a few short runs is too noisy for a gate.
            let metrics = Gate::metrics_of_topologies().into_iter().filter(|metric| !metric.is_percentile());
            OwnLoad { load, metrics: metrics.filter_map(column).collect() }
        });
        SavedWork { own_load, ..self }
    }

    /// Has only the values that were measured at a `load`.
    pub fn of_measurements(load: f64, values: impl Iterator<Item = (MetricKey, f64)>) -> SavedWork {
        let metrics = values.map(|(metric, value)| (metric.name().to_owned(), vec![value])).collect();
        SavedWork { own_load: Some(OwnLoad { load, metrics }), ..SavedWork::default() }
    }

    /// The changes since `base`, with their load. Both sides must be about the same load.
    pub(super) fn changes_since(
        &self,
        base: &SavedWork,
        gate: &Gate,
        is_measured: bool,
    ) -> Option<(f64, Vec<Change>)> {
        let (before, after) = (base.own_load.as_ref()?, self.own_load.as_ref()?);
        let of_metric = |metric: MetricKey| {
            let new = after.metrics.get(metric.name())?;
            let implied = is_omitted_as_zero(metric).then(|| vec![0.0; new.len()]);
            let base = before.metrics.get(metric.name()).or(implied.as_ref())?;
            let count = base.len().min(new.len());
            gate.judged(metric, [&base[..count], &new[..count]], is_measured)
        };
        let changes = Gate::metrics_of_topologies().into_iter().filter_map(of_metric);
        (before.load == after.load).then(|| (after.load, changes.collect()))
    }
}

/// Whether an absent value of `metric` means zero. That holds for the losses of 0.4.0, the first release to save any.
/// The absence of a later loss must mean "unknown", because an older release may have written the results.
fn is_omitted_as_zero(metric: MetricKey) -> bool {
    metric.is_loss() && metric <= MetricKey::StaleAnswers
}

/// The value to save. A loss that cannot happen is an explicit zero, unless its absence says that.
fn saved_value(run: &RunResult, metric: MetricKey) -> Option<f64> {
    let figures = &run.summary.figures;
    if metric.is_loss() && !is_omitted_as_zero(metric) {
        metric.value_or_implied(|own| figures.value(own))
    } else {
        figures.value(metric)
    }
}

/// The mean task latency.
fn latency_s(evaluation: &Evaluation, scenario: &Scenario) -> Option<f64> {
    let mean = |metric| Some(pooled_estimate(&evaluation.runs, metric)?.mean);
    closed_loop_latency_s(scenario, evaluation.agent_count.into(), mean(MetricKey::Throughput)?)
        .or_else(|| mean(MetricKey::TaskLatencyMean))
}
