//! Failed work: what is lost or given up in some runs. It leaves every queue, so busy shares and latencies do not show it.

use super::RunResult;
use crate::metrics::Metric;

/// Below this share, failed work changes no answer.
const RATIO_MIN: f64 = 0.01;

/// The workflows that were not completed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FailedWork {
    pub(crate) lost_ratio: f64,
    pub(crate) given_up_ratio: f64,
}

impl FailedWork {
    /// The mean shares in `runs`; `None` if they are too small to matter.
    pub(crate) fn of(runs: &[RunResult]) -> Option<FailedWork> {
        let mean = |metric| {
            runs.iter().filter_map(|run| run.summary.figures.get(metric)).sum::<f64>() / runs.len() as f64
        };
        let failed = FailedWork { lost_ratio: mean(Metric::Lost), given_up_ratio: mean(Metric::GivenUp) };
        (failed.lost_ratio + failed.given_up_ratio >= RATIO_MIN).then_some(failed)
    }
}
