//! Measures lost and abandoned work. Such work leaves the queues, so utilization and latency do not reveal it.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Limit;

use super::RunResult;

/// Failed work below this fraction is ignored.
const RATIO_MIN: f64 = 0.01;

/// The fractions of workflows that failed to complete.
#[derive(Clone, Copy, Debug)]
pub struct FailedWork {
    /// The fraction that was lost in crashes.
    pub lost_ratio: f64,
    /// The fraction that was abandoned.
    pub given_up_ratio: f64,
}

impl FailedWork {
    /// Returns the mean fractions over `runs`, or `None` if they are negligible.
    pub(crate) fn of(runs: &[RunResult]) -> Option<FailedWork> {
        let mean = |metric| {
            runs.iter().filter_map(|run| run.summary.figures.value(metric)).sum::<f64>() / runs.len() as f64
        };
        FailedWork { lost_ratio: mean(MetricKey::Lost), given_up_ratio: mean(MetricKey::GivenUp) }
            .unless_negligible()
    }

    /// Returns the failed work that none of `limits` covers, or `None` if it is negligible.
    pub(crate) fn not_covered_by(self, limits: &[Limit]) -> Option<FailedWork> {
        let unlimited = |metric, ratio| {
            if limits.iter().any(|limit| limit.figure() == Some(metric)) { 0.0 } else { ratio }
        };
        let (lost_ratio, given_up_ratio) =
            (unlimited(MetricKey::Lost, self.lost_ratio), unlimited(MetricKey::GivenUp, self.given_up_ratio));
        FailedWork { lost_ratio, given_up_ratio }.unless_negligible()
    }

    fn unless_negligible(self) -> Option<FailedWork> {
        (self.lost_ratio + self.given_up_ratio >= RATIO_MIN).then_some(self)
    }
}
