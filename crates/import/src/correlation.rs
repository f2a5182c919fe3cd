//! Correlation: what the times of steps have in common, within a workflow and within a stretch of time.

use ceiling_core::random::normal_quantile;
use ceiling_study::analysis::Estimate;

use super::recording::Recording;
use super::sample::Sample;
use super::shape::Shape;
use super::work::Piece;

/// The intraclass correlation of the times within workflows, of their normal scores: whatever their distribution, that is
/// the correlation with which a scenario draws them. `None` unless the times of two steps vary.
pub(super) fn within_workflows(of_shape: &[Vec<Piece>]) -> Option<Estimate> {
    let lengths_ns = |step: usize| of_shape.iter().map(|pieces| pieces[step].work_ns()).collect::<Vec<i64>>();
    let steps = (0..of_shape.first()?.len()).map(lengths_ns).filter(|own| own.iter().any(|ns| *ns != own[0]));
    let scores: Vec<Vec<f64>> = steps.map(|own| normal_scores(&own)).collect();
    if scores.len() < 2 {
        return None;
    }
    let (count, size) = (of_shape.len(), scores.len() as f64);
    let (mut between, mut within) = (0.0, 0.0);
    for work in 0..count {
        let mean = scores.iter().map(|step| step[work]).sum::<f64>() / size;
        between += size * mean * mean;
        within += scores.iter().map(|step| (step[work] - mean) * (step[work] - mean)).sum::<f64>();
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

/// Equal values share a score: in the order of the record they would seem to go together.
pub(super) fn normal_scores(values: &[i64]) -> Vec<f64> {
    let mut sorted = values.to_vec();
    sorted.sort_unstable();
    let score = |value: &i64| {
        let ranks =
            sorted.partition_point(|other| other < value) + sorted.partition_point(|other| other <= value);
        normal_quantile(ranks as f64 / (2 * values.len()) as f64)
    };
    values.iter().map(score).collect()
}

/// Stretches of time in which all steps are slower or faster by one lognormal factor.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Epochs {
    pub(super) length_s: f64,
    /// Variance of the logarithm of the factor.
    variance: f64,
    /// Its share of the variance of the logarithms of times.
    pub(super) share: f64,
    /// How many the record has.
    pub(super) count: usize,
}

/// Fewer epochs are a change of the system, and fewer workflows in each cannot show them.
const EPOCHS_MIN: usize = 10;
const WORKS_PER_EPOCH_MIN: usize = 8;
/// A factor that varies less changes nothing.
const CV_MIN: f64 = 0.1;

impl Epochs {
    /// Those of a recording, by the longest step of its workflows. The covariance of two that begin τ apart is
    /// variance × (1 − τ ÷ length): neighbours tell the variance, and it has fallen to half at half of the length.
    pub(super) fn of(recording: &Recording, shape: &Shape, step: usize) -> Option<Epochs> {
        let pieces = recording.settled().filter_map(|work| Some(shape.pieces(work)?[step]));
        let pieces = pieces.filter(|piece| piece.work_ns() > 0);
        let mut times: Vec<_> =
            pieces.map(|piece| (piece.start_ns, piece.tie_breaker, piece.work_ns())).collect();
        times.sort_unstable();
        let logs: Vec<f64> = times.iter().map(|(.., work_ns)| libm::log(*work_ns as f64)).collect();
        let mean = Estimate::of(&logs).filter(|all| all.count >= EPOCHS_MIN * WORKS_PER_EPOCH_MIN)?.mean;
        let covariance = |lag: usize| {
            let products = logs.iter().zip(&logs[lag..]).map(|(one, other)| (one - mean) * (other - mean));
            products.sum::<f64>() / (logs.len() - lag) as f64
        };
        let variance = f64::midpoint(covariance(1), covariance(2));
        let share = variance / covariance(0);
        if variance < CV_MIN * CV_MIN || share * (logs.len() as f64).sqrt() < 4.0 {
            return None;
        }
        let lags = std::iter::successors(Some(1), |lag| Some(lag + 1 + lag / 10));
        let half = lags
            .take_while(|lag| 2 * lag * EPOCHS_MIN <= logs.len())
            .find(|lag| covariance(*lag) < variance / 2.0)?;
        let apart = times.iter().zip(&times[half..]).map(|(one, other)| (other.0 - one.0) as f64 / 1e9);
        let length_s = 2.0 * apart.collect::<Sample>().quantile(0.5);
        let count = logs.len() / (2 * half);
        (2 * half >= WORKS_PER_EPOCH_MIN && length_s > 0.0).then_some(Epochs {
            length_s,
            variance,
            share,
            count,
        })
    }

    /// Standard deviation ÷ mean of the factor.
    pub(super) fn cv(&self) -> Estimate {
        let mean = libm::expm1(self.variance).sqrt();
        Estimate { mean, half_width: Some(1.96 * mean / (2.0 * self.count as f64).sqrt()), count: self.count }
    }

    /// By what share the mean time of a step is uncertain with 95 %, since the record has only so many epochs.
    pub(super) fn uncertain_ratio(&self) -> f64 {
        1.96 * self.cv().mean / (self.count as f64).sqrt()
    }

    /// Times that, multiplied by the factor, vary as the observed ones do. Clients that spend `waiting_ratio` of their time
    /// waiting for answers ask more often in fast epochs: what they saw is shorter than the mean over time.
    pub(super) fn without(&self, observed: &Sample, waiting_ratio: f64) -> Sample {
        let logs: Vec<f64> = observed.values().iter().filter(|s| **s > 0.0).map(|s| libm::log(*s)).collect();
        let Some(Estimate { mean, .. }) = Estimate::of(&logs) else { return observed.clone() };
        let variance = logs.iter().map(|log| (log - mean) * (log - mean)).sum::<f64>() / logs.len() as f64;
        let power = (1.0 - self.variance / variance).max(0.0).sqrt();
        let narrow: Sample = observed.values().iter().map(|seconds| libm::pow(*seconds, power)).collect();
        let scale = observed.mean_s() / narrow.mean_s() * libm::exp(self.variance * waiting_ratio);
        narrow.values().iter().map(|seconds| seconds * scale).collect()
    }
}
