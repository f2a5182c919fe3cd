//! Failed work: what is lost or given up in some runs. It leaves every queue, so busy shares and latencies do not show it.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Limit;

use super::RunResult;

/// Below this share, failed work changes no answer.
const RATIO_MIN: f64 = 0.01;

/// The workflows that were not completed.
#[derive(Clone, Copy, Debug)]
pub struct FailedWork {
    /// The fraction that was lost in crashes.
    pub lost_ratio: f64,
    /// The fraction that was abandoned.
    pub given_up_ratio: f64,
}

impl FailedWork {
    /// The mean shares in `runs`; `None` if they are too small to matter.
    pub(crate) fn of(runs: &[RunResult]) -> Option<FailedWork> {
        let mean = |metric| {
            runs.iter().filter_map(|run| run.summary.figures.value(metric)).sum::<f64>() / runs.len() as f64
        };
        FailedWork { lost_ratio: mean(MetricKey::Lost), given_up_ratio: mean(MetricKey::GivenUp) }
            .if_it_matters()
    }

    /// The part of it that none of `limits` is about.
    pub(crate) fn beside(self, limits: &[Limit]) -> Option<FailedWork> {
        let unlimited = |metric, ratio| {
            if limits.iter().any(|limit| limit.figure() == Some(metric)) { 0.0 } else { ratio }
        };
        let (lost_ratio, given_up_ratio) =
            (unlimited(MetricKey::Lost, self.lost_ratio), unlimited(MetricKey::GivenUp, self.given_up_ratio));
        FailedWork { lost_ratio, given_up_ratio }.if_it_matters()
    }

    fn if_it_matters(self) -> Option<FailedWork> {
        (self.lost_ratio + self.given_up_ratio >= RATIO_MIN).then_some(self)
    }
}
