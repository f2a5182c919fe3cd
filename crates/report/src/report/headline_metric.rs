//! Headline metric: what a scenario's answer and its first chart are about.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Limited, Loaded};
use ceiling_study::experiment::CellResult;
use ceiling_study::internal::busiest_limit;

use super::metric_words::phrase;

/// The metric of the first chart, with its limits.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct HeadlineMetric {
    pub(super) metric: MetricKey,
    /// The kind of work or the phase that is asked about, by its place among them; none: all work.
    pub(super) group: Option<usize>,
    #[cfg(feature = "charts")]
    pub(super) limits: Vec<super::charts::Guide>,
}

impl HeadlineMetric {
    /// The first of these that `is_there`: the metric that `[ceiling]` limits, if the scenario has it; the metric of
    /// the first expectation, or else of the first claim; wrong answers, if agents mislead others; the utilization
    /// of the busiest resource.
    pub(super) fn of(loaded: &Loaded, is_there: impl Fn(MetricKey) -> bool) -> Option<Self> {
        let limited = loaded.scenario.ceiling.limits.iter().filter_map(|limit| match limit.limited {
            Limited::Metric(metric) => Some(metric),
            Limited::Efficiency => None,
        });
        let limited: Vec<MetricKey> = limited.collect();
        let written = limited.iter().filter(|_| loaded.file.ceiling.is_some());
        let stated: Vec<MetricKey> =
            loaded.statements.iter().filter_map(|one| one.measure.metric()).collect();
        // Who has agents that mislead others wants to know what comes of it.
        let misled: &[MetricKey] =
            if loaded.file.knowledge.misleading.is_some() { &[MetricKey::WrongAnswers] } else { &[] };
        let others = misled.iter().chain(&[MetricKey::BusiestResource, MetricKey::Throughput]);
        let all = written.chain(&stated).chain(others);
        let metric = all.copied().find(|metric| is_there(*metric))?;
        let is_limited = loaded.file.ceiling.is_some() && limited.contains(&metric);
        let about = loaded.statements.iter().find(|statement| statement.measure.metric() == Some(metric));
        let group = about.and_then(|statement| statement.group).filter(|_| !is_limited);
        Some(Self {
            metric,
            group,
            #[cfg(feature = "charts")]
            limits: super::headline_chart::limits(loaded, metric),
        })
    }

    /// The cells of the kind or phase that is asked about. As in verdicts, their busiest resource leaves out agents
    /// that are busy at any size.
    pub(super) fn cells(&self, cells: &[CellResult]) -> Vec<CellResult> {
        let of_group =
            |cell: &CellResult| self.group.map_or_else(|| cell.clone(), |group| cell.of_group(group));
        let mut cells: Vec<CellResult> = cells.iter().map(of_group).collect();
        for run in cells.iter_mut().flat_map(|cell| &mut cell.runs) {
            if let Some(utilization) = busiest_limit(run) {
                run.summary.figures.set(MetricKey::BusiestResource, utilization);
            }
        }
        cells
    }

    /// The metric in words.
    pub(super) fn words(&self) -> String {
        let phrase = phrase(self.metric);
        let first = phrase.chars().next().map(|letter| letter.to_uppercase().to_string());
        first.unwrap_or_default() + &phrase[phrase.chars().next().map_or(0, char::len_utf8)..]
    }

    /// Whose it is: ` of urgent`; nothing for all work.
    pub(super) fn whose(&self, loaded: &Loaded) -> String {
        let name = self.group.and_then(|group| loaded.scenario.workload.groups().into_iter().nth(group));
        name.map_or_else(String::new, |name| format!(" of {name}"))
    }
}
