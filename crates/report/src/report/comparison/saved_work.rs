//! The work that a topology does at its ceiling and at the scenario's own load, as saved for a comparison.

use std::collections::BTreeMap;

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Model;
use ceiling_study::analysis::{Change, Gate};
use ceiling_study::judge::{Basis, Support};
use ceiling_study::run::{RunResult, pooled_estimate};
use ceiling_study::search::{Evaluation, FoundCeiling, SupportedSizes};
use ceiling_wording::recovery::RecoveryRecord;
use serde::{Deserialize, Serialize};

use crate::report::latency_difference::closed_loop_latency_s;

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
    pub(super) recovery: Option<RecoveryRecord>,
}

/// What users notice at one load.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct OwnLoad {
    load: f64,
    /// The value of each replicate, by column name.
    metrics: BTreeMap<String, Vec<f64>>,
}

impl SavedWork {
    /// Has no values unless the search has estimated a largest load.
    pub fn at_ceiling(found: &FoundCeiling, scenario: &Model) -> SavedWork {
        let found = Some(found).filter(|found| found.estimate.is_some() && !found.is_need);
        SavedWork {
            throughput_hz: found.and_then(|found| Some(found.outlook()?.throughput_hz)),
            latency_s: found.and_then(|found| latency_s(found.best_near(found.estimate?.mean)?, scenario)),
            ..SavedWork::default()
        }
    }

    /// The work at the ceiling that `run` states. An interpolated one has the latency of the nearest supported count.
    pub(super) fn of_sizes(sizes: &SupportedSizes<'_>, scenario: &Model) -> SavedWork {
        let work = match (sizes.found, sizes.ceiling().and(sizes.largest())) {
            (Some(found), _) => SavedWork::at_ceiling(found, scenario),
            (None, Some(size)) => SavedWork {
                throughput_hz: sizes.outlook().map(|outlook| outlook.throughput_hz),
                latency_s: size.cell.estimate_of(MetricKey::TaskLatencyMean).map(|latency| latency.mean),
                ..SavedWork::default()
            },
            (None, None) => SavedWork::default(),
        };
        work.with_recovery(sizes.basis)
    }

    /// Also has the metrics at the load that the answer is about, if the search has simulated it.
    pub(crate) fn of_search(found: &FoundCeiling, scenario: &Model) -> SavedWork {
        let load = found.answer().load;
        let own = found.evaluations.iter().find(|one| Some(one.value) == load);
        SavedWork::at_ceiling(found, scenario)
            .with_own_load(own.map(|one| (one.value, &one.runs[..])))
            .with_recovery(found.basis())
    }

    /// Adds the test of recovery that an answer has, unless it has no result and no collapse is suspected.
    #[must_use]
    pub fn with_recovery(self, basis: Option<&Basis>) -> SavedWork {
        let recovery = basis.and_then(|basis| basis.recovery.as_ref());
        let recovery = recovery.filter(|one| one.is_suspected || one.support() != Support::Unknown);
        SavedWork { recovery: recovery.map(RecoveryRecord::of), ..self }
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
fn latency_s(evaluation: &Evaluation, scenario: &Model) -> Option<f64> {
    let mean = |metric| Some(pooled_estimate(&evaluation.runs, metric)?.mean);
    closed_loop_latency_s(scenario, evaluation.agent_count.into(), mean(MetricKey::Throughput)?)
        .or_else(|| mean(MetricKey::TaskLatencyMean))
}
