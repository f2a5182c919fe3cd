//! Gate: which metrics may get worse, and by how much.

use ceiling_core::metrics::MetricKey;

use super::ComparisonVerdict;

/// The metrics that are compared with the baseline, and by how much they may get worse.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Gate {
    /// The metrics that are compared. A metric without a better direction is shown, but never a regression.
    pub metrics: Vec<MetricKey>,
    /// The largest relative change for the worse: 0.03 for 3 %.
    pub increase_max: f64,
    /// The smallest absolute change for the worse that counts, in the unit of the metric; a later entry wins.
    pub deltas_min: Vec<(MetricKey, f64)>,
    /// Whether the new results may lack cells of the baseline.
    pub allows_missing: bool,
}

impl Gate {
    /// The metrics that are compared by default.
    pub const HEADLINE: [MetricKey; 10] = [
        MetricKey::Throughput,
        MetricKey::TaskLatencyMean,
        MetricKey::TaskLatencyP99,
        MetricKey::CoordinationLatencyMean,
        MetricKey::CoordinationLatencyP99,
        MetricKey::HubCpu,
        MetricKey::HottestStation,
        MetricKey::CoordinationCpu,
        MetricKey::RedundantSolves,
        MetricKey::Cost,
    ];

    /// Those that are compared as well where a scenario has them: work that starts late, waits as a backlog, or fails.
    const OF_SERVICE: [MetricKey; 6] = [
        MetricKey::LateStarts,
        MetricKey::BacklogDoneMax,
        MetricKey::CaughtUp,
        MetricKey::GivenUp,
        MetricKey::Lost,
        MetricKey::Availability,
    ];

    /// What is compared unless metrics are named.
    pub fn usual_metrics() -> Vec<MetricKey> {
        [&Gate::HEADLINE[..], &Gate::OF_SERVICE].concat()
    }

    /// The verdict if the new results lack a cell of the baseline: at best a change.
    pub(super) fn verdict_of_missing(&self) -> ComparisonVerdict {
        if self.allows_missing { ComparisonVerdict::Within } else { ComparisonVerdict::Incomplete }
    }

    /// The change of a metric below which nothing counts, in its unit; zero if none was asked for.
    pub fn delta_min(&self, metric: MetricKey) -> f64 {
        let asked = self.deltas_min.iter().rev().find(|(asked, _)| *asked == metric);
        asked.map_or(0.0, |(_, delta)| *delta)
    }
}
