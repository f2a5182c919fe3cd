//! The current estimate of a search, and whether it is precise enough.

use ceiling_experiment::analysis::Estimate;

use super::ending::Ending;

/// The criterion that is violated first, and its crossing.
pub(super) struct Crossed {
    /// The index of the limit, or `None` for a violation that has no score.
    pub(super) limit: Option<usize>,
    /// Where each replicate crosses it; empty if that could not be measured.
    pub(super) per_replicate: Vec<f64>,
    /// Whether any run near the crossing had unfinished tasks.
    pub(super) is_censored: bool,
    /// The error of the mean from an estimated slope, which the variance between replicates does not capture.
    pub(super) resolution: f64,
    /// For a single replicate: the half-width of its interval, if smaller runs have shown it.
    pub(super) noise: Option<f64>,
}

impl Crossed {
    /// Creates the result for a violated criterion whose crossing could not be measured.
    pub(super) fn without_values(limit: Option<usize>) -> Crossed {
        Crossed { limit, per_replicate: Vec::new(), is_censored: false, resolution: 0.0, noise: None }
    }

    /// Where the crossing is, with an interval that is widened by the resolution.
    pub(super) fn estimate(&self) -> Option<Estimate> {
        let estimate = Estimate::of(&self.per_replicate)?;
        let half_width = estimate.half_width.or(self.noise).map(|half_width| half_width + self.resolution);
        Some(Estimate { half_width, ..estimate })
    }

    /// Whether all values in the interval round up to the same whole number.
    pub(super) fn has_settled_whole(&self) -> bool {
        self.estimate().is_some_and(|Estimate { mean, half_width, .. }| {
            half_width.is_some_and(|half_width| (mean - half_width).ceil() == (mean + half_width).ceil())
        })
    }

    /// Returns the ending if the search can stop, or `None` if more replicates can still narrow the interval.
    pub(super) fn ending(&self, precision: f64) -> Option<Ending> {
        let Estimate { mean, half_width, .. } = self.estimate()?;
        (half_width? <= precision * mean.abs()).then_some(Ending::Precise)
    }
}
