//! The metrics that are percentiles of durations.
//!
//! Percentiles across agents are not included: each run covers all agents, so they need no pooling.

use super::MetricKey;

/// The percentiles of each kind of duration. The statistic in the name of a metric gives its rank.
pub(super) const PERCENTILES: [&[MetricKey]; 8] = {
    use MetricKey::*;
    [
        &[TaskLatencyP50, TaskLatencyP90, TaskLatencyP95, TaskLatencyP99],
        &[CoordinationLatencyP50, CoordinationLatencyP90, CoordinationLatencyP95, CoordinationLatencyP99],
        &[HubWaitP50, HubWaitP90, HubWaitP99],
        &[PropagationP50, PropagationP90, PropagationP99],
        &[BacklogDoneP50, BacklogDoneP90, BacklogDoneP99],
        &[StartWaitP50, StartWaitP90, StartWaitP99],
        &[FirstTokenP50, FirstTokenP90, FirstTokenP95, FirstTokenP99],
        &[OutputTokenP50, OutputTokenP90, OutputTokenP95, OutputTokenP99],
    ]
};

impl MetricKey {
    /// Whether it is a percentile of durations. Over several replicates it is the percentile of their pooled durations.
    pub fn is_percentile(self) -> bool {
        self.duration_index().is_some()
    }

    pub(super) fn duration_index(self) -> Option<usize> {
        PERCENTILES.iter().position(|percentiles| percentiles.contains(&self))
    }

    /// The fraction of the durations that do not exceed this percentile.
    pub(super) fn rank_ratio(self) -> f64 {
        let percent = self.name().rsplit_once("_p").and_then(|(_, percent)| percent.parse::<f64>().ok());
        percent.expect("the name of a percentile ends with its rank") / 100.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::metrics::{Figures, Percentiles};

    #[test]
    fn every_percentile_of_durations_is_known_by_its_name() {
        for metric in MetricKey::ALL {
            let name = metric.name();
            let ratio = [("_s_p50", 0.5), ("_s_p90", 0.9), ("_s_p95", 0.95), ("_s_p99", 0.99)];
            let ratio = ratio.into_iter().find(|(end, _)| name.ends_with(end)).map(|(_, ratio)| ratio);
            assert_eq!(metric.is_percentile().then(|| metric.rank_ratio()), ratio, "{name}");
        }
    }

    #[test]
    fn a_distribution_is_stored_with_its_percentiles() {
        let mut durations = Percentiles::with_room();
        (1..=10).for_each(|second| durations.record(second * 1_000_000_000));
        let mut figures = Figures::default();
        figures.set_distribution(MetricKey::HubWaitP50, &mut durations);
        assert_eq!(figures.value(MetricKey::HubWaitP90), Some(9.0));
        let (observed, ratio) = figures.distribution(MetricKey::HubWaitP90).expect("it is kept");
        assert_eq!((observed.count(), ratio), (10, 0.9));
        assert_eq!(figures.distribution(MetricKey::TaskLatencyP90), None);
        assert_eq!(figures.distribution(MetricKey::HubWaitMean), None);
    }
}
