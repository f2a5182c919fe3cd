//! Headline metric: the metric of a scenario's first chart, with its limits.

use super::charts::{Axis, Colour, Guide, Unit};
use super::metric_words::{phrase, unit};
use crate::experiment::CellResult;
use crate::metrics::Metric;
use crate::scenario::{Limited, Loaded, Measure, Sizes, Statement, StatementKind, Subject};

/// The line in the chart of a busy share that the scenario does not limit.
const BUSY: f64 = 0.8;
/// Values that span a larger ratio than this get a log axis.
const LINEAR_SPAN_MAX: f64 = 30.0;

/// The metric of the first chart, with its limits.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct HeadlineMetric {
    pub(super) metric: Metric,
    /// The kind of work or the phase that is asked about, by its place among them; none: all work.
    pub(super) group: Option<usize>,
    pub(super) limits: Vec<Guide>,
}

impl HeadlineMetric {
    /// The first of these that `is_there`: the metric that `[ceiling]` limits, if the scenario has it; the metric of
    /// most expectations, or else of most claims; wrong answers, where agents mislead others; the busy share of the
    /// busiest resource.
    pub(super) fn of(loaded: &Loaded, is_there: impl Fn(Metric) -> bool) -> Option<Self> {
        let limited = loaded.scenario.ceiling.limits.iter().filter_map(|limit| match limit.limited {
            Limited::Metric(metric) => Some(metric),
            Limited::Efficiency => None,
        });
        let limited: Vec<Metric> = limited.collect();
        let written = limited.iter().filter(|_| loaded.file.ceiling.is_some());
        let stated = stated(&loaded.statements);
        // Who has agents that mislead others wants to know what comes of it.
        let misled: &[Metric] =
            if loaded.file.knowledge.misleading.is_some() { &[Metric::WrongAnswers] } else { &[] };
        let others = misled.iter().chain(&[Metric::BusiestResource, Metric::Throughput]);
        let all = written.chain(&stated).chain(others);
        let metric = all.copied().find(|metric| is_there(*metric))?;
        let is_limited = loaded.file.ceiling.is_some() && limited.contains(&metric);
        let about = loaded.statements.iter().find(|statement| statement.measure.metric() == Some(metric));
        let group = about.and_then(|statement| statement.group).filter(|_| !is_limited);
        Some(Self { metric, group, limits: limits(loaded, metric) })
    }

    /// The same of all work, whatever is asked about.
    pub(super) fn of_all_work(self) -> Self {
        let limits = if self.group.is_some() { Vec::new() } else { self.limits };
        Self { group: None, limits, ..self }
    }

    /// The cells of the kind or phase that is asked about.
    pub(super) fn cells(&self, cells: &[CellResult]) -> Vec<CellResult> {
        cells
            .iter()
            .map(|cell| self.group.map_or_else(|| cell.clone(), |group| cell.of_group(group)))
            .collect()
    }

    /// Whose it is: ` of urgent`; nothing for all work.
    pub(super) fn whose(&self, loaded: &Loaded) -> String {
        let name = self.group.and_then(|group| loaded.scenario.workload.groups().into_iter().nth(group));
        name.map_or_else(String::new, |name| format!(" of {name}"))
    }

    /// Whether it is a share between 0 and 1.
    pub(super) fn is_share(&self) -> bool {
        unit(self.metric) == Unit::Ratio
    }

    /// The metric in words.
    pub(super) fn words(&self) -> String {
        let phrase = phrase(self.metric);
        let first = phrase.chars().next().map(|letter| letter.to_uppercase().to_string());
        first.unwrap_or_default() + &phrase[phrase.chars().next().map_or(0, char::len_utf8)..]
    }

    /// Its axis, for these values.
    pub(super) fn axis(&self, values: impl Iterator<Item = f64>) -> Axis {
        let unit = unit(self.metric);
        if IS_BUSY.contains(&self.metric) {
            return Axis::linear(phrase(self.metric), unit).covering(0.0, 1.0);
        }
        let ends = |(lowest, highest): (f64, f64), value: f64| (lowest.min(value), highest.max(value));
        let (lowest, highest) = values.fold((f64::INFINITY, 0.0), ends);
        match !self.is_share() && lowest > 0.0 && highest > LINEAR_SPAN_MAX * lowest {
            true => Axis::log(phrase(self.metric), unit),
            false => Axis::linear(phrase(self.metric), unit),
        }
    }
}

/// The metrics of expectations, then those of claims.
fn stated(statements: &[Statement]) -> Vec<Metric> {
    [StatementKind::Expectation, StatementKind::Claim]
        .into_iter()
        .flat_map(|kind| by_frequency(statements.iter().filter(move |statement| statement.kind == kind)))
        .collect()
}

/// The metrics that statements are about, the most frequent first; of equal ones the first that is stated.
fn by_frequency<'a>(statements: impl Iterator<Item = &'a Statement>) -> Vec<Metric> {
    let mut counts: Vec<(Metric, usize)> = Vec::new();
    for metric in statements.filter_map(|statement| statement.measure.metric()) {
        match counts.iter_mut().find(|(known, _)| *known == metric) {
            Some((_, count)) => *count += 1,
            None => counts.push((metric, 1)),
        }
    }
    counts.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    counts.into_iter().map(|(metric, _)| metric).collect()
}

/// The limits of a metric: from `[ceiling]`, or else from statements about one topology at several sizes.
fn limits(loaded: &Loaded, metric: Metric) -> Vec<Guide> {
    let words = |level: f64| super::charts::worded(level, &unit(metric));
    let of_ceiling = loaded.scenario.ceiling.limits.iter();
    let of_ceiling = of_ceiling.filter(|limit| limit.limited == Limited::Metric(metric));
    let limits: Vec<Guide> =
        of_ceiling.map(|limit| Guide::limit(limit.level, format!("limit {}", words(limit.level)))).collect();
    if !limits.is_empty() {
        return limits;
    }
    if IS_BUSY.contains(&metric) {
        return vec![Guide::limit(BUSY, words(BUSY))];
    }
    let name = |topology: usize| &loaded.scenario.topologies[topology].name;
    let stated = loaded.statements.iter().filter_map(|statement| {
        let level = match (statement.bounds.lower, statement.bounds.upper) {
            (Some(bound), None) | (None, Some(bound)) => bound.level,
            _ => return None,
        };
        match (statement.measure, statement.subject, &statement.sizes) {
            (Measure::Figure(of), Subject::Topology(topology), Sizes::Between(..)) if of == metric => {
                let label = format!("bound for {}: {}", name(topology), words(level));
                Some(Guide::Limit { at: level, label, colour: Colour::Topology(topology) })
            }
            _ => None,
        }
    });
    stated.take(1).collect()
}

/// Busy shares of stations, gates and the provider.
const IS_BUSY: [Metric; 8] = [
    Metric::BusiestResource,
    Metric::HubCpu,
    Metric::HottestStation,
    Metric::GateBusy,
    Metric::ProviderBusy,
    Metric::ProviderTokens,
    Metric::ProviderRequests,
    Metric::AgentsBusy,
];
