//! Chooses the headline metric, which the answer and the first chart of a scenario report.

use ceiling_core::metrics::{MetricKey, Period};
use ceiling_experiment::run::{CellResult, utilizations, worst_period};
use ceiling_scenario::{Limited, Loaded};

use super::Observed;

/// The metric that a scenario asks about.
#[derive(Clone, Debug, PartialEq)]
pub struct HeadlineMetric {
    /// The metric.
    pub metric: MetricKey,
    /// The index of the kind of work or phase to report, or `None` for all work.
    pub group: Option<usize>,
    /// Whether `[ceiling]` limits the metric.
    pub is_limited: bool,
}

impl HeadlineMetric {
    /// Chooses the first of these metrics for which `has_values` returns `true`:
    ///
    /// 1. a metric that `[ceiling]` limits
    /// 2. the metric of an expectation, or else of a claim
    /// 3. wrong answers, if some agents mislead others
    /// 4. the time for one job
    /// 5. peak utilization
    /// 6. throughput
    pub fn of(loaded: &Loaded, has_values: impl Fn(MetricKey) -> bool) -> Option<Self> {
        let limited = loaded.scenario.ceiling.limits.iter().filter_map(|limit| match limit.limited {
            Limited::Metric(metric) => Some(metric),
            Limited::Efficiency => None,
        });
        let limited: Vec<MetricKey> = limited.collect();
        let written = limited.iter().filter(|_| loaded.file.ceiling.is_some());
        let stated: Vec<MetricKey> = loaded.checks.iter().filter_map(|one| one.measure.metric()).collect();
        // A scenario with misleading agents is about their effect on the answers.
        let misled: &[MetricKey] =
            if loaded.file.knowledge.misleading.is_some() { &[MetricKey::WrongAnswers] } else { &[] };
        let of_job: &[MetricKey] =
            if loaded.scenario.is_one_job() { &[MetricKey::BacklogDoneMax] } else { &[] };
        let others = misled.iter().chain(of_job).chain(&[MetricKey::BusiestResource, MetricKey::Throughput]);
        let all = written.chain(&stated).chain(others);
        let metric = all.copied().find(|metric| has_values(*metric))?;
        let is_limited = loaded.file.ceiling.is_some() && limited.contains(&metric);
        let about = loaded.checks.iter().find(|check| check.measure.metric() == Some(metric));
        let group = about.and_then(|check| check.group).filter(|_| !is_limited);
        Some(Self { metric, group, is_limited })
    }

    /// The first of those metrics that the runs of a topology have.
    pub(super) fn of_observed(observed: &Observed<'_>) -> Option<Self> {
        Self::of(observed.loaded, |metric| observed.stated.iter().any(|one| one.estimate(metric).is_some()))
    }

    /// Restricts `cells` to the headline's kind of work or phase. As in verdicts, a utilization or a limited latency is
    /// that of the worst queue and period.
    pub fn cells(&self, cells: &[CellResult]) -> Vec<CellResult> {
        let as_judged = |cell: &CellResult| {
            let mut cell = self.group.map_or_else(|| cell.clone(), |group| cell.of_group(group));
            if Limited::Metric(self.metric).is_utilization() {
                let values =
                    utilizations(&cell.runs, self.metric).map_or_else(Vec::new, |(values, _)| values);
                cell.runs
                    .iter_mut()
                    .zip(values)
                    .for_each(|(run, value)| run.summary.figures.set(self.metric, value));
            } else if let Some(worst) = worst_period(&cell.runs, self.metric).filter(|_| self.is_limited) {
                cell.runs = worst.runs;
            }
            cell
        };
        cells.iter().map(as_judged).collect()
    }

    /// The period to which [`cells`](Self::cells) restricts `cell`, unless that is the whole window.
    pub(super) fn period_of(&self, cell: &CellResult) -> Option<Period> {
        let worst = match Limited::Metric(self.metric).is_utilization() {
            true => utilizations(&cell.runs, self.metric).and_then(|(_, queue)| queue?.period),
            false => worst_period(&cell.runs, self.metric)
                .filter(|_| self.is_limited)
                .and_then(|worst| worst.part.period),
        };
        worst.filter(|_| self.group.is_none())
    }

    /// Whether it is only the utilization that every scenario has.
    pub(super) fn is_default(&self) -> bool {
        matches!(self.metric, MetricKey::BusiestResource | MetricKey::GateBusy)
    }

    /// The name of its kind of work or phase, unless it is about all work.
    pub fn group_name(&self, loaded: &Loaded) -> Option<String> {
        loaded.scenario.group_names().into_iter().nth(self.group?)
    }
}
