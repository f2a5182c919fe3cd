//! The metrics that are percentiles of durations, and the distributions that a run stores for them.
//!
//! Percentiles across agents are not included: each run covers all agents, so they need no pooling.

use super::{Figures, Metric, MetricKey, Observations, Percentiles};

/// The percentiles of each kind of duration. The statistic in the name of a metric gives its rank.
const PERCENTILES: [&[MetricKey]; Metric::PERCENTILES.len() + 2] = {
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

    fn duration_index(self) -> Option<usize> {
        PERCENTILES.iter().position(|percentiles| percentiles.contains(&self))
    }

    /// The fraction of the durations that do not exceed this percentile.
    fn rank_ratio(self) -> f64 {
        let percent = self.name().rsplit_once("_p").and_then(|(_, percent)| percent.parse::<f64>().ok());
        percent.expect("the name of a percentile ends with its rank") / 100.0
    }
}

impl Figures {
    /// Sets all percentiles of the duration that `percentile` belongs to, and stores its distribution.
    ///
    /// # Panics
    /// If the metric is not a percentile of durations.
    #[doc(hidden)]
    pub fn set_distribution(&mut self, percentile: MetricKey, durations: &mut Percentiles) {
        let index = percentile.duration_index().expect("the metric is a percentile of durations");
        let stored = self.observations.iter_mut().chain(&mut self.newer_observations).nth(index);
        *stored.expect("each kind of duration has a distribution") = Some(durations.observations());
        for metric in PERCENTILES[index] {
            self.set(*metric, durations.quantiles_s([metric.rank_ratio()])[0]);
        }
    }

    /// The stored distribution of which `metric` is a percentile, and the rank of that percentile as a fraction.
    #[doc(hidden)]
    pub fn distribution(&self, metric: MetricKey) -> Option<(&Observations, f64)> {
        let stored =
            self.observations.iter().chain(&self.newer_observations).nth(metric.duration_index()?)?;
        Some((stored.as_ref()?, metric.rank_ratio()))
    }

    /// The stored distributions, by the rows of [`Metric::PERCENTILES`].
    #[doc(hidden)]
    pub fn observations(&self) -> &[Option<Observations>; Metric::PERCENTILES.len()] {
        &self.observations
    }

    /// Replaces the stored distributions, for example with those read from the run cache.
    #[doc(hidden)]
    pub fn with_observations(
        mut self,
        observations: [Option<Observations>; Metric::PERCENTILES.len()],
    ) -> Self {
        self.observations = observations;
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
