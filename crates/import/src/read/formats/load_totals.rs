//! Reads the totals of a load test, and separates the answers from the failures in them.

use serde_json::Value;

use crate::read::fields::field;
use crate::read::record::{Load, MeasuredLoad, id_of, interpolated};

/// Above fast failures, the fastest answer is taken as this fraction of the lowest known quantile, or of the mean.
const FASTEST_ANSWER_RATIO: f64 = 0.9;

/// The labels of a test: those of the fields in `names` that `document` has.
pub(super) fn labels(document: &Value, names: &[&'static str]) -> Vec<(&'static str, u64)> {
    let label = |name| Some((name, id_of(&field(document, &[name])?.to_string())));
    names.iter().copied().filter_map(label).collect()
}

/// The quantiles that benchmarks of model servers report. `seconds` looks one up by a name such as `p90`, or `median`.
pub(super) fn usual_quantiles(median: &str, seconds: &dyn Fn(&str) -> Option<f64>) -> Vec<(f64, f64)> {
    let named = [(0.25, "p25"), (0.5, median), (0.75, "p75"), (0.9, "p90"), (0.95, "p95"), (0.99, "p99")];
    named.into_iter().filter_map(|(ratio, name)| Some((ratio, seconds(name)?))).collect()
}

/// The durations of some requests.
#[derive(Clone, Debug, Default)]
pub(super) struct Times {
    pub(super) mean_s: f64,
    /// Pairs of a fraction and seconds, in ascending order.
    pub(super) quantiles_s: Vec<(f64, f64)>,
}

/// The totals of all requests of a test, whether they have failed or not.
#[derive(Clone, Debug, Default)]
pub(super) struct Totals {
    pub(super) count: u64,
    pub(super) failed_count: u64,
    pub(super) request_hz: f64,
    pub(super) times: Times,
}

/// Failures are apart from the answers if the quantiles rise by this factor between them.
const GAP_FACTOR: f64 = 3.0;
/// A quantile this close to the fraction of failures may belong to either side.
const MARGIN_RATIO: f64 = 0.005;

impl Totals {
    /// Returns the load if the failures took as long as the answers.
    pub(super) fn load(&self) -> Load {
        self.with_answers(self.times.clone())
    }

    /// Returns the load whose successful requests took `answers`.
    pub(super) fn with_answers(&self, answers: Times) -> Load {
        let failed_count = self.failed_count.min(self.count);
        let ratio = self.failure_ratio();
        let failure_s =
            if ratio > 0.0 { (self.times.mean_s - (1.0 - ratio) * answers.mean_s) / ratio } else { 0.0 };
        let rate_hz = self.request_hz * (1.0 - ratio);
        let count = self.count - failed_count;
        let Times { mean_s, quantiles_s } = answers;
        let answers = MeasuredLoad { rate_hz, quantiles_s, mean_s, count, ..MeasuredLoad::default() };
        let request_hz = self.request_hz;
        let failure_s = failure_s.max(0.0);
        Load { answers, request_hz, failed_count, failure_s, ..Load::default() }
    }

    /// Returns the load of a test that has not timed its answers separately, and the guess that this takes.
    ///
    /// Rejections are the fastest requests and timeouts the slowest, so either leaves a gap in the quantiles.
    pub(super) fn separated(&self) -> (Load, Option<&'static str>) {
        let ratio = self.failure_ratio();
        let Times { mean_s, quantiles_s } = &self.times;
        if ratio == 0.0 || ratio == 1.0 {
            return (self.load(), None);
        }
        let split = |at: f64| {
            let margin = MARGIN_RATIO.min(at / 2.0).min((1.0 - at) / 2.0);
            let below = &quantiles_s[..quantiles_s.partition_point(|(other, _)| *other < at - margin)];
            let above = &quantiles_s[quantiles_s.partition_point(|(other, _)| *other <= at + margin)..];
            let gap = below.last().zip(above.first()).map_or(0.0, |(low, high)| high.1 / low.1.max(1e-3));
            (below, above, gap)
        };
        let (fastest, slow_answers, fast_gap) = split(ratio);
        let (fast_answers, _, slow_gap) = split(1.0 - ratio);
        let rescaled = |quantiles: &[(f64, f64)], from: f64| -> Vec<(f64, f64)> {
            quantiles.iter().map(|(at, seconds)| (((at - from) / (1.0 - ratio)).min(1.0), *seconds)).collect()
        };
        let (answers, guess) = if fast_gap >= GAP_FACTOR && fast_gap >= slow_gap {
            let failure_s = fastest[fastest.len() / 2].1.min(*mean_s);
            let longest_s = quantiles_s.last().filter(|last| last.0 == 1.0).map_or(f64::MAX, |last| last.1);
            let mean_s = ((mean_s - ratio * failure_s) / (1.0 - ratio)).min(longest_s);
            let mut quantiles_s = rescaled(slow_answers, ratio);
            quantiles_s.insert(
                0,
                (0.0, (FASTEST_ANSWER_RATIO * slow_answers[0].1).min(FASTEST_ANSWER_RATIO * mean_s)),
            );
            (Times { mean_s, quantiles_s }, FAST_FAILURES)
        } else if slow_gap >= GAP_FACTOR {
            let quantiles_s = rescaled(fast_answers, 0.0);
            let mean_s = (interpolated(&quantiles_s, 100).iter().sum::<f64>() / 100.0).min(*mean_s);
            (Times { mean_s, quantiles_s }, SLOW_FAILURES)
        } else {
            (self.times.clone(), MIXED_FAILURES)
        };
        (self.with_answers(answers), Some(guess))
    }

    fn failure_ratio(&self) -> f64 {
        self.failed_count.min(self.count) as f64 / self.count.max(1) as f64
    }
}

const FAST_FAILURES: &str = "a test times failures and answers together; by a gap in its percentiles, the failures are the fastest requests";
const SLOW_FAILURES: &str = "a test times failures and answers together; by a gap in its percentiles, the failures are the slowest requests";
const MIXED_FAILURES: &str = "a test times failures and answers together; the failures are assumed to have taken as long as the answers";
