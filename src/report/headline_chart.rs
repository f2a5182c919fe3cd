//! Headline chart: the words, the axis and the limits with which the headline metric is drawn.

use super::charts::{Axis, Colour, Guide, Unit};
use super::headline_metric::HeadlineMetric;
use super::metric_words::{phrase, unit};
use crate::metrics::Metric;
use crate::scenario::{Limited, Loaded, Measure, Sizes, Subject};

/// The line in the chart of a busy share that the scenario does not limit.
const BUSY: f64 = 0.8;
/// Values that span a larger ratio than this get a log axis.
const LINEAR_SPAN_MAX: f64 = 30.0;

impl HeadlineMetric {
    /// The same of all work, whatever is asked about.
    pub(super) fn of_all_work(self) -> Self {
        let limits = if self.group.is_some() { Vec::new() } else { self.limits };
        Self { group: None, limits, ..self }
    }

    /// Whether it is a share between 0 and 1.
    pub(super) fn is_share(&self) -> bool {
        unit(self.metric) == Unit::Ratio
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

/// The limits of a metric: from `[ceiling]`, or else from statements about one topology at several sizes.
pub(super) fn limits(loaded: &Loaded, metric: Metric) -> Vec<Guide> {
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
