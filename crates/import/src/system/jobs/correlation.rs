//! Estimates the correlation of step durations within a workflow and within a period of time.

use ceiling_study::analysis::Estimate;

use crate::common::{Sample, normal_scores};
use crate::requests::{Recording, Segment, Shape};

/// Returns the intraclass correlation of the step durations within workflows, or `None` unless at least two steps vary.
///
/// It is computed on normal scores, which is how a scenario applies the correlation to any distribution.
pub(crate) fn within_workflows(workflows: &[Vec<Segment>]) -> Option<Estimate> {
    let lengths_ns =
        |step: usize| workflows.iter().map(|segments| segments[step].work_ns()).collect::<Vec<i64>>();
    let steps = (0..workflows.first()?.len())
        .map(lengths_ns)
        .filter(|durations_ns| durations_ns.iter().any(|ns| *ns != durations_ns[0]));
    let scores: Vec<Vec<f64>> = steps.map(|durations_ns| normal_scores(&durations_ns)).collect();
    if scores.len() < 2 {
        return None;
    }
    let (count, size) = (workflows.len(), scores.len() as f64);
    let (mut between, mut within) = (0.0, 0.0);
    for row in 0..count {
        let mean = scores.iter().map(|step| step[row]).sum::<f64>() / size;
        between += size * mean * mean;
        within += scores.iter().map(|step| (step[row] - mean) * (step[row] - mean)).sum::<f64>();
    }
    between /= (count - 1) as f64;
    within /= count as f64 * (size - 1.0);
    let mean = ((between - within) / (between + (size - 1.0) * within)).clamp(0.0, 1.0);
    // Fisher's standard error for large samples.
    let error = (1.0 - mean)
        * (1.0 + (size - 1.0) * mean)
        * (2.0 / (size * (size - 1.0) * (count - 1) as f64)).sqrt();
    Some(Estimate { mean, half_width: Some(1.96 * error), count })
}

/// Periods of time in which one lognormal factor makes all steps slower or faster.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Epochs {
    pub(crate) length_s: f64,
    /// Variance of the logarithm of the factor.
    variance: f64,
    /// `variance` as a fraction of the total variance of the log durations.
    pub(crate) variance_fraction: f64,
    /// The number of epochs in the recording.
    pub(crate) count: usize,
}

/// The minimum number of epochs in a recording. Fewer suggest a change in the system rather than random variation.
const EPOCHS_MIN: usize = 10;
/// The minimum number of workflows per epoch. Shorter epochs cannot be detected.
const WORKFLOWS_PER_EPOCH_MIN: usize = 8;
/// A factor with a smaller coefficient of variation is negligible.
const CV_MIN: f64 = 0.1;

impl Epochs {
    /// Fits epochs to the durations of `step`, which should be the longest step.
    ///
    /// The covariance of two log durations that start τ apart is variance × (1 − τ ÷ length). Adjacent steps therefore
    /// give the variance, and the lag at which the covariance halves is half the epoch length.
    pub(crate) fn fit(recording: &Recording, shape: &Shape, step: usize) -> Option<Epochs> {
        let segments = recording.settled().filter_map(|workflow| Some(shape.segments(workflow)?[step]));
        let segments = segments.filter(|segment| segment.work_ns() > 0);
        let mut times: Vec<_> =
            segments.map(|segment| (segment.start_ns, segment.tie_breaker, segment.work_ns())).collect();
        times.sort_unstable();
        let logs: Vec<f64> = times.iter().map(|(.., work_ns)| libm::log(*work_ns as f64)).collect();
        let mean = Estimate::of(&logs).filter(|all| all.count >= EPOCHS_MIN * WORKFLOWS_PER_EPOCH_MIN)?.mean;
        let covariance = |lag: usize| {
            let products = logs.iter().zip(&logs[lag..]).map(|(one, other)| (one - mean) * (other - mean));
            products.sum::<f64>() / (logs.len() - lag) as f64
        };
        let variance = f64::midpoint(covariance(1), covariance(2));
        let variance_fraction = variance / covariance(0);
        if variance < CV_MIN * CV_MIN || variance_fraction * (logs.len() as f64).sqrt() < 4.0 {
            return None;
        }
        let lags = std::iter::successors(Some(1), |lag| Some(lag + 1 + lag / 10));
        let half = lags
            .take_while(|lag| 2 * lag * EPOCHS_MIN <= logs.len())
            .find(|lag| covariance(*lag) < variance / 2.0)?;
        let apart = times.iter().zip(&times[half..]).map(|(one, other)| (other.0 - one.0) as f64 / 1e9);
        let length_s = 2.0 * apart.collect::<Sample>().quantile(0.5);
        let count = logs.len() / (2 * half);
        (2 * half >= WORKFLOWS_PER_EPOCH_MIN && length_s > 0.0).then_some(Epochs {
            length_s,
            variance,
            variance_fraction,
            count,
        })
    }

    /// Returns the coefficient of variation of the factor.
    pub(crate) fn cv(&self) -> Estimate {
        let mean = libm::expm1(self.variance).sqrt();
        Estimate { mean, half_width: Some(1.96 * mean / (2.0 * self.count as f64).sqrt()), count: self.count }
    }

    /// Returns the relative half-width (95 %) that the limited number of epochs adds to a mean step duration.
    pub(crate) fn uncertain_ratio(&self) -> f64 {
        1.96 * self.cv().mean / (self.count as f64).sqrt()
    }

    /// Removes the epoch factor from `observed`, so that the result times the factor varies as much as the
    /// observations.
    ///
    /// `waiting_ratio` is the fraction of time that clients wait for responses. Such clients send more requests in fast
    /// epochs, so the observed mean is below the time average. This corrects for that bias.
    pub(crate) fn without(&self, observed: &Sample, waiting_ratio: f64) -> Sample {
        let logs: Vec<f64> = observed.values().iter().filter(|s| **s > 0.0).map(|s| libm::log(*s)).collect();
        let Some(Estimate { mean, .. }) = Estimate::of(&logs) else { return observed.clone() };
        let variance = logs.iter().map(|log| (log - mean) * (log - mean)).sum::<f64>() / logs.len() as f64;
        let power = (1.0 - self.variance / variance).max(0.0).sqrt();
        let narrow: Sample = observed.values().iter().map(|seconds| libm::pow(*seconds, power)).collect();
        let scale = observed.mean_s() / narrow.mean_s() * libm::exp(self.variance * waiting_ratio);
        narrow.values().iter().map(|seconds| seconds * scale).collect()
    }
}
