//! Measures lost and abandoned work. Such work leaves the queues, so utilization and latency do not reveal it.

use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_scenario::Limit;

use super::RunResult;
use super::parts::{Coverage, Part};

/// The fractions of workflows that failed to complete.
#[derive(Clone, Copy, Debug)]
pub struct FailedWork {
    /// The fraction that was lost in crashes.
    pub lost_ratio: f64,
    /// The fraction that was abandoned after it was admitted.
    pub given_up_ratio: f64,
    /// The fraction that admission control rejected.
    pub rejected_ratio: f64,
    /// Whether attempts that a quota can never admit explain most of the abandoned work.
    pub is_oversized: bool,
}

impl FailedWork {
    /// Failed work below this fraction is ignored.
    pub(super) const RATIO_MIN: f64 = 0.01;

    /// Returns the mean fractions over `runs`, or `None` if they are negligible.
    pub fn of(runs: &[RunResult]) -> Option<FailedWork> {
        let mean = |metric| {
            runs.iter().filter_map(|run| run.judged().figures.value(metric)).sum::<f64>() / runs.len() as f64
        };
        let (lost_ratio, rejected_ratio) = (mean(MetricKey::Lost), mean(MetricKey::Rejected));
        let given_up_ratio = (mean(MetricKey::GivenUp) - rejected_ratio).max(0.0);
        let is_oversized =
            given_up_ratio >= Self::RATIO_MIN && mean(MetricKey::OversizedCalls) > given_up_ratio / 2.0;
        FailedWork { lost_ratio, given_up_ratio, rejected_ratio, is_oversized }.unless_negligible()
    }

    /// The failed work that none of `limits` covers, with the part of the load that has it. That is the whole, unless only a
    /// smaller part fails too often.
    pub fn beyond(runs: &[RunResult], limits: &[Limit]) -> Option<(FailedWork, Part)> {
        use MetricKey::{GivenUp, Lost, Rejected};
        let coverage = Coverage::of(limits, &[GivenUp, Lost, Rejected]);
        let unlimited = |runs| FailedWork::of(runs)?.not_covered_by(limits);
        if let Some(failed) = unlimited(runs).filter(|_| !coverage.excludes_whole()) {
            return Some((failed, Part::default()));
        }
        let is_free = |metric| !limits.iter().any(|limit| limit.covers(metric));
        let ratio = |own: &Figures| {
            let value = |metric, counts: bool| own.value(metric).filter(|_| counts).unwrap_or(0.0);
            let given_up_ratio = value(GivenUp, is_free(GivenUp)) - value(Rejected, !is_free(Rejected));
            own.value(GivenUp)
                .or(own.value(Lost))
                .and(Some(given_up_ratio.max(0.0) + value(Lost, is_free(Lost))))
        };
        let worst = coverage.most_failing(runs, Self::RATIO_MIN, ratio)?;
        Some((unlimited(&worst.runs)?, worst.part))
    }

    /// The runs of the part that abandons the most work, unless that is the whole.
    pub(super) fn worst_runs(runs: &[RunResult], limits: &[Limit]) -> Option<Vec<RunResult>> {
        let coverage = Coverage::of(limits, &[MetricKey::GivenUp]);
        Some(coverage.most_failing(runs, Self::RATIO_MIN, |own| own.value(MetricKey::GivenUp))?.runs)
    }

    /// Returns the failed work that none of `limits` covers, or `None` if it is negligible.
    fn not_covered_by(self, limits: &[Limit]) -> Option<FailedWork> {
        let unlimited = |metric, ratio| {
            if limits.iter().any(|limit| limit.covers(metric)) { 0.0 } else { ratio }
        };
        let (lost_ratio, given_up_ratio) =
            (unlimited(MetricKey::Lost, self.lost_ratio), unlimited(MetricKey::GivenUp, self.given_up_ratio));
        // The metric of abandoned work includes rejected requests.
        let rejected_ratio =
            unlimited(MetricKey::GivenUp, unlimited(MetricKey::Rejected, self.rejected_ratio));
        let is_oversized = self.is_oversized && given_up_ratio > 0.0;
        FailedWork { lost_ratio, given_up_ratio, rejected_ratio, is_oversized }.unless_negligible()
    }

    /// The fraction that failed in any way.
    pub fn ratio(self) -> f64 {
        self.lost_ratio + self.given_up_ratio + self.rejected_ratio
    }

    /// The metric that measures most of the failed work.
    pub fn metric(self) -> MetricKey {
        match () {
            () if self.lost_ratio > self.given_up_ratio + self.rejected_ratio => MetricKey::Lost,
            () if self.rejected_ratio > 0.0 && self.given_up_ratio < Self::RATIO_MIN => MetricKey::Rejected,
            () => MetricKey::GivenUp,
        }
    }

    fn unless_negligible(self) -> Option<FailedWork> {
        (self.ratio() >= Self::RATIO_MIN).then_some(self)
    }
}
