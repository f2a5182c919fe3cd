//! Chooses the headline metric, which the answer and the first chart of a scenario report.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Limited, Loaded};
use ceiling_study::run::{CellResult, utilizations, worst_period};
use ceiling_wording::metrics::phrase;
use ceiling_wording::phrases::period;

/// The metric of the first chart, with its limits.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct HeadlineMetric {
    pub(super) metric: MetricKey,
    /// The index of the kind of work or phase to report, or `None` for all work.
    pub(super) group: Option<usize>,
    /// Whether `[ceiling]` limits the metric.
    pub(super) is_limited: bool,
    #[cfg(feature = "charts")]
    pub(super) limits: Vec<super::charts::Guide>,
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
    pub(super) fn of(loaded: &Loaded, has_values: impl Fn(MetricKey) -> bool) -> Option<Self> {
        let limited = loaded.scenario.ceiling.limits.iter().filter_map(|limit| match limit.limited {
            Limited::Metric(metric) => Some(metric),
            Limited::Efficiency => None,
        });
        let limited: Vec<MetricKey> = limited.collect();
        let written = limited.iter().filter(|_| loaded.file.ceiling.is_some());
        let stated: Vec<MetricKey> =
            loaded.statements.iter().filter_map(|one| one.measure.metric()).collect();
        // A scenario with misleading agents is about their effect on the answers.
        let misled: &[MetricKey] =
            if loaded.file.knowledge.misleading.is_some() { &[MetricKey::WrongAnswers] } else { &[] };
        let of_job: &[MetricKey] =
            if loaded.scenario.is_one_job() { &[MetricKey::BacklogDoneMax] } else { &[] };
        let others = misled.iter().chain(of_job).chain(&[MetricKey::BusiestResource, MetricKey::Throughput]);
        let all = written.chain(&stated).chain(others);
        let metric = all.copied().find(|metric| has_values(*metric))?;
        let is_limited = loaded.file.ceiling.is_some() && limited.contains(&metric);
        let about = loaded.statements.iter().find(|statement| statement.measure.metric() == Some(metric));
        let group = about.and_then(|statement| statement.group).filter(|_| !is_limited);
        Some(Self {
            metric,
            group,
            is_limited,
            #[cfg(feature = "charts")]
            limits: super::headline_chart::limits(loaded, metric),
        })
    }

    /// Restricts `cells` to the headline's kind of work or phase. As in verdicts, a utilization or a limited latency is
    /// that of the worst queue and period.
    pub(super) fn cells(&self, cells: &[CellResult]) -> Vec<CellResult> {
        let as_judged = |cell: &CellResult| {
            let mut cell = self.group.map_or_else(|| cell.clone(), |group| cell.of_group(group));
            if Limited::Metric(self.metric).is_busy_share() {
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

    /// Names the period to which [`cells`](Self::cells) restricts `cell`, after a space. Empty for the whole window.
    pub(super) fn period_of(&self, cell: &CellResult) -> String {
        let worst = match Limited::Metric(self.metric).is_busy_share() {
            true => utilizations(&cell.runs, self.metric).and_then(|(_, queue)| queue?.period),
            false => {
                worst_period(&cell.runs, self.metric).filter(|_| self.is_limited).map(|worst| worst.period)
            }
        };
        period(worst.filter(|_| self.group.is_none()).as_ref())
    }

    /// The metric's label, for the start of a sentence.
    pub(super) fn capitalized_label(&self) -> String {
        let phrase = phrase(self.metric);
        let first = phrase.chars().next().map(|character| character.to_uppercase().to_string());
        first.unwrap_or_default() + &phrase[phrase.chars().next().map_or(0, char::len_utf8)..]
    }

    /// Names the kind of work or phase, such as ` for "urgent"`. Empty for all work.
    pub(super) fn group_suffix(&self, loaded: &Loaded) -> String {
        let name = self.group.and_then(|group| loaded.scenario.workload.groups().into_iter().nth(group));
        name.map_or_else(String::new, |name| format!(" for \"{name}\""))
    }
}
