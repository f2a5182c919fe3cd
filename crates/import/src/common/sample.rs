//! The statistics of a sample of observed durations.

use ceiling_core::random::normal_quantile;
use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::nearest_rank;

use super::{ascending, sorted};

/// Values with a lower coefficient of variation count as constant.
const CONSTANT_CV_MAX: f64 = 1e-3;

/// Observed durations, in seconds.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Sample {
    seconds: Vec<f64>,
}

/// See [`Sample::mean_s`].
pub(crate) fn mean_of(values: impl Iterator<Item = f64>) -> f64 {
    Sample::from_iter(values).mean_s()
}

/// See [`Sample::quantile`].
pub(crate) fn quantile_of(values: impl Iterator<Item = f64>, ratio: f64) -> f64 {
    Sample::from_iter(values).quantile(ratio)
}

/// The normal quantiles of the ranks of `values`. Ties get the same score, because breaking them in input order would create a
/// false correlation.
pub(crate) fn normal_scores(values: &[i64]) -> Vec<f64> {
    let all = sorted(values.iter().copied());
    let ranks = |own: &i64| all.partition_point(|one| one < own) + all.partition_point(|one| one <= own);
    values.iter().map(|value| normal_quantile(ranks(value) as f64 / (2 * values.len()) as f64)).collect()
}

impl Sample {
    pub(crate) fn push(&mut self, seconds: f64) {
        self.seconds.push(seconds.max(0.0));
    }

    /// Returns the values in the order of observation.
    pub(crate) fn values(&self) -> &[f64] {
        &self.seconds
    }

    /// Returns the number of values.
    pub fn count(&self) -> usize {
        self.seconds.len()
    }

    /// Returns the mean with its 95 % confidence interval, or `None` if the sample is empty.
    pub fn mean(&self) -> Option<Estimate> {
        Estimate::of(&self.seconds)
    }

    /// Returns the mean, or zero if the sample is empty.
    pub(crate) fn mean_s(&self) -> f64 {
        self.seconds.iter().sum::<f64>() / self.seconds.len().max(1) as f64
    }

    /// Returns the coefficient of variation (standard deviation ÷ mean).
    pub fn cv(&self) -> f64 {
        let Some(Estimate { mean, .. }) = self.mean().filter(|one| one.mean > 0.0) else { return 0.0 };
        let squares: f64 = self.seconds.iter().map(|seconds| (seconds - mean) * (seconds - mean)).sum();
        (squares / self.seconds.len() as f64).sqrt() / mean
    }

    /// Returns the `ratio` quantile, or zero if the sample is empty.
    pub fn quantile(&self, ratio: f64) -> f64 {
        nearest_rank(&ascending(self.seconds.clone()), ratio).unwrap_or(0.0)
    }

    /// Returns `true` if the coefficient of variation is below 0.001.
    pub fn is_constant(&self) -> bool {
        self.cv() < CONSTANT_CV_MAX
    }
}

impl FromIterator<f64> for Sample {
    fn from_iter<I: IntoIterator<Item = f64>>(values: I) -> Self {
        Sample { seconds: values.into_iter().map(|seconds| seconds.max(0.0)).collect() }
    }
}
