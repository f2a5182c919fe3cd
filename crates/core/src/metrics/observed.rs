//! Observed: the metrics that are percentiles of durations, and the distributions that a run stores for them.
//!
//! Percentiles over the agents of a swarm are not among them: each run includes all agents, so nothing has to be
//! pooled.

use super::{Figures, Metric, Observations, Percentiles};

impl Metric {
    /// The median, the 90th and the 99th percentile of each kind of duration.
    pub const PERCENTILES: [[Metric; 3]; 6] = [
        [Metric::TaskLatencyP50, Metric::TaskLatencyP90, Metric::TaskLatencyP99],
        [Metric::CoordinationLatencyP50, Metric::CoordinationLatencyP90, Metric::CoordinationLatencyP99],
        [Metric::HubWaitP50, Metric::HubWaitP90, Metric::HubWaitP99],
        [Metric::PropagationP50, Metric::PropagationP90, Metric::PropagationP99],
        [Metric::BacklogDoneP50, Metric::BacklogDoneP90, Metric::BacklogDoneP99],
        [Metric::StartWaitP50, Metric::StartWaitP90, Metric::StartWaitP99],
    ];

    /// The shares of these percentiles.
    const RATIOS: [f64; 3] = [0.5, 0.9, 0.99];

    /// Whether it is one of these. Over several replicates it is the percentile of their pooled durations.
    pub fn is_percentile(self) -> bool {
        self.percentile().is_some()
    }

    /// The row of its duration and its share; `None` for any other metric.
    fn percentile(self) -> Option<(usize, f64)> {
        let places = (0..Metric::PERCENTILES.len()).flat_map(|row| (0..3).map(move |column| (row, column)));
        let mut places = places.filter(|(row, column)| Metric::PERCENTILES[*row][*column] == self);
        places.next().map(|(row, column)| (row, Metric::RATIOS[column]))
    }
}

impl Figures {
    /// Sets the percentiles of durations, which are a row of [`Metric::PERCENTILES`], and stores their distribution.
    pub fn observe(&mut self, metrics: [Metric; 3], durations: &mut Percentiles) {
        self.set_all(metrics, durations.quantiles_s(Metric::RATIOS));
        if let Some((row, _)) = metrics[0].percentile() {
            self.observations[row] = Some(durations.observations());
        }
    }

    /// The distribution of which `metric` is a percentile, and its share; `None` for any other metric, or without a
    /// stored distribution.
    pub fn observed(&self, metric: Metric) -> Option<(&Observations, f64)> {
        let (row, ratio) = metric.percentile()?;
        Some((self.observations[row].as_ref()?, ratio))
    }

    /// The stored distributions, by the rows of [`Metric::PERCENTILES`].
    pub fn observations(&self) -> &[Option<Observations>; Metric::PERCENTILES.len()] {
        &self.observations
    }

    /// The same figures with these distributions, such as those read from the run cache.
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
        for metric in Metric::ALL {
            let name = metric.name();
            let ratio = [("_s_p50", 0.5), ("_s_p90", 0.9), ("_s_p99", 0.99)];
            let ratio = ratio.into_iter().find(|(end, _)| name.ends_with(end)).map(|(_, ratio)| ratio);
            assert_eq!(metric.percentile().map(|(_, ratio)| ratio), ratio, "{name}");
        }
    }

    #[test]
    fn a_distribution_is_kept_beside_its_percentiles() {
        let mut durations = Percentiles::with_room();
        (1..=10).for_each(|second| durations.record(second * 1_000_000_000));
        let mut figures = Figures::default();
        figures.observe(Metric::PERCENTILES[2], &mut durations);
        assert_eq!(figures.get(Metric::HubWaitP90), Some(9.0));
        let (observed, ratio) = figures.observed(Metric::HubWaitP90).expect("it is kept");
        assert_eq!((observed.count(), ratio), (10, 0.9));
        assert_eq!(figures.observed(Metric::TaskLatencyP90), None);
        assert_eq!(figures.observed(Metric::HubWaitMean), None);
    }
}
