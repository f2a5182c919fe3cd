//! The regression gate, which sets how much each metric may worsen.

use ceiling_core::metrics::MetricKey;

use super::ComparisonVerdict;

/// The metrics that are compared with the baseline, and by how much they may get worse.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Gate {
    /// The metrics that are compared. A metric without a better direction is shown, but never a regression.
    pub metrics: Vec<MetricKey>,
    /// The largest relative change for the worse: 0.03 for 3 %.
    pub increase_max: f64,
    /// The smallest absolute worsening that counts, per metric and in its unit. Later entries override earlier ones.
    pub deltas_min: Vec<(MetricKey, f64)>,
    /// Whether the new results may lack cells of the baseline.
    pub allows_missing: bool,
}

impl Gate {
    /// The headline metrics, which are compared by default.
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

    /// Additional default metrics for quotas and pools, late starts, backlogs, failures and reuse. They are compared if the scenario produces
    /// them.
    const SERVICE_LEVEL: [MetricKey; 8] = [
        MetricKey::BusiestResource,
        MetricKey::LateStarts,
        MetricKey::BacklogDoneMax,
        MetricKey::CaughtUp,
        MetricKey::GivenUp,
        MetricKey::Lost,
        MetricKey::Availability,
        MetricKey::WrongByReuse,
    ];

    /// Returns the metrics that are compared unless the user selects others.
    pub fn usual_metrics() -> Vec<MetricKey> {
        [&Gate::HEADLINE[..], &Gate::SERVICE_LEVEL].concat()
    }

    /// Returns the default metrics between two topologies: those that their users notice. Utilization and coordination
    /// work differ by design.
    pub fn metrics_of_topologies() -> Vec<MetricKey> {
        let speed =
            [MetricKey::Throughput, MetricKey::TaskLatencyMean, MetricKey::TaskLatencyP99, MetricKey::Cost];
        let service = Gate::SERVICE_LEVEL.into_iter().filter(|metric| *metric != MetricKey::BusiestResource);
        speed.into_iter().chain(service).collect()
    }

    /// Returns the verdict for new results that lack a cell of the baseline. It is never `Identical`.
    pub(super) fn verdict_of_missing(&self) -> ComparisonVerdict {
        if self.allows_missing { ComparisonVerdict::Within } else { ComparisonVerdict::Incomplete }
    }

    /// Returns the smallest absolute change of `metric` that counts, in its unit. The default is zero.
    pub fn delta_min(&self, metric: MetricKey) -> f64 {
        let asked = self.deltas_min.iter().rev().find(|(asked, _)| *asked == metric);
        asked.map_or(0.0, |(_, delta)| *delta)
    }
}
