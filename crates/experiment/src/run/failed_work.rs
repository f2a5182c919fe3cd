//! Measures lost and abandoned work. Such work leaves the queues, so utilization and latency do not reveal it.

use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_scenario::Limit;

use super::RunResult;
use super::parts::{Coverage, Part, is_of_failures};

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
        FailedWork::of_values(mean).unless_negligible()
    }

    fn of_values(value: impl Fn(MetricKey) -> f64) -> FailedWork {
        let rejected_ratio = value(MetricKey::Rejected);
        let given_up_ratio = (value(MetricKey::GivenUp) - rejected_ratio).max(0.0);
        let is_oversized =
            given_up_ratio >= Self::RATIO_MIN && value(MetricKey::OversizedCalls) > given_up_ratio / 2.0;
        FailedWork { lost_ratio: value(MetricKey::Lost), given_up_ratio, rejected_ratio, is_oversized }
    }

    /// The failed work that none of `limits` covers, with the part of the load that has it. That is the whole, unless only a
    /// smaller part fails too often, or it would blend streams.
    pub fn beyond(runs: &[RunResult], limits: &[Limit]) -> Option<(FailedWork, Part)> {
        FailedWork::of_part(runs, limits, runs.iter().any(|run| run.judged().figures.queues().has_streams))
    }

    /// Like [`FailedWork::beyond`]. If it `prefers_part`, it has the whole only if no part fails more.
    pub fn of_part(runs: &[RunResult], limits: &[Limit], prefers_part: bool) -> Option<(FailedWork, Part)> {
        use MetricKey::{GivenUp, Lost, Rejected};
        // A part's own requirement on one sort of failure does not excuse the other sorts.
        let has_own = limits.iter().any(|limit| limit.of.is_some() && is_of_failures(limit));
        let each: [&[MetricKey]; 3] = [&[Lost], &[GivenUp], &[Rejected]];
        FailedWork::of_sorts(runs, limits, &[GivenUp, Lost, Rejected], prefers_part).or_else(|| {
            each.into_iter()
                .filter(|_| has_own)
                .find_map(|sorts| FailedWork::of_sorts(runs, limits, sorts, prefers_part))
        })
    }

    /// Like [`FailedWork::of_part`], for these `sorts` of failures. Here, abandoned work does not include rejected work.
    fn of_sorts(
        runs: &[RunResult],
        limits: &[Limit],
        sorts: &[MetricKey],
        prefers_part: bool,
    ) -> Option<(FailedWork, Part)> {
        use MetricKey::{GivenUp, Lost, Rejected};
        // A requirement on abandoned work covers rejected requests too.
        let covering = |sort| [sort, if sort == Rejected { GivenUp } else { sort }];
        let counts = |sort| {
            sorts.contains(&sort)
                && !limits.iter().any(|limit| covering(sort).iter().any(|one| limit.covers(*one)))
        };
        let metrics: Vec<MetricKey> = sorts.iter().copied().flat_map(covering).collect();
        let coverage = Coverage::of(runs, limits, &metrics);
        let unlimited = |runs| FailedWork::of(runs)?.only(counts).unless_negligible();
        let of_whole =
            unlimited(runs).filter(|_| !coverage.excludes_whole()).map(|failed| (failed, Part::default()));
        if of_whole.is_some() && !prefers_part {
            return of_whole;
        }
        let ratio = |own: &Figures| {
            let failed = FailedWork::of_values(|metric| own.value(metric).unwrap_or(0.0));
            own.value(GivenUp).or(own.value(Lost)).and(Some(failed.only(counts).ratio()))
        };
        let worst = coverage.most_failing(runs, Self::RATIO_MIN, ratio);
        worst
            .and_then(|worst| {
                Some((FailedWork::of(&worst.runs)?.only(counts).unless_negligible()?, worst.part))
            })
            .or(of_whole)
    }

    /// The runs of the part that abandons the most work, unless that is the whole.
    pub(super) fn worst_runs(runs: &[RunResult], limits: &[Limit]) -> Option<Vec<RunResult>> {
        let coverage = Coverage::of(runs, limits, &[MetricKey::GivenUp]);
        Some(coverage.most_failing(runs, Self::RATIO_MIN, |own| own.value(MetricKey::GivenUp))?.runs)
    }

    /// Keeps the sorts of failures that `counts` selects.
    fn only(self, counts: impl Fn(MetricKey) -> bool) -> FailedWork {
        let kept = |sort, ratio| if counts(sort) { ratio } else { 0.0 };
        FailedWork {
            lost_ratio: kept(MetricKey::Lost, self.lost_ratio),
            given_up_ratio: kept(MetricKey::GivenUp, self.given_up_ratio),
            rejected_ratio: kept(MetricKey::Rejected, self.rejected_ratio),
            is_oversized: self.is_oversized && counts(MetricKey::GivenUp),
        }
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
