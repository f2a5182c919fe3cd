//! Tells which metrics the release that wrote a result could measure.
//!
//! A table of runs omits a metric that cannot occur in them, such as lost work without faults, and a comparison counts
//! that as zero. It also lacks every metric that was added after its release, and those are unknown.

use ceiling_core::metrics::MetricKey;

use crate::recorded::RecordedStudy;

/// A metric that is not compared, because the release that wrote one side did not have it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnknownMetric {
    /// The metric.
    pub metric: MetricKey,
    /// `true` if the baseline lacks it, and `false` if only the new results do.
    pub is_of_baseline: bool,
}

impl UnknownMetric {
    /// Returns `None` if both sides could measure `metric`.
    pub(super) fn of(metric: MetricKey, base: &RecordedStudy, new: &RecordedStudy) -> Option<UnknownMetric> {
        let is_of_baseline = !could_measure(base, metric);
        (is_of_baseline || !could_measure(new, metric)).then_some(UnknownMetric { metric, is_of_baseline })
    }
}

fn could_measure(study: &RecordedStudy, metric: MetricKey) -> bool {
    study.has(metric) || Some(metric) <= last_metric(study)
}

/// The last metric of the release that wrote `study`. Releases only append metrics, so it had all earlier ones too.
fn last_metric(study: &RecordedStudy) -> Option<MetricKey> {
    // The number in a manifest is not always that of the release.
    match study.version.as_str() {
        // 0.2.0 wrote this column whenever a task completed.
        "0.1.0" if study.has(MetricKey::TaskLatencyP95) => Some(MetricKey::AdmissionWaitMean),
        // 0.1.0 always wrote this one.
        "0.1.0" if study.has(MetricKey::BusiestResource) => Some(MetricKey::DoneAgain),
        // Before 0.1.0, a table had a column for every metric.
        "0.1.0" => None,
        // 0.3.0
        "0.2.0" => Some(MetricKey::CutCascades),
        // 0.4.0
        "0.4.0-dev" => Some(MetricKey::StaleAnswers),
        "0.5.0" => Some(MetricKey::NormalAfter),
        // Results that the release left unchanged have the number of its development version.
        "0.6.0" | "0.6.0-dev" => Some(MetricKey::WastedTime),
        _ => MetricKey::ALL.last().copied(),
    }
}
