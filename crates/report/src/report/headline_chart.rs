//! Headline chart: the words, the axis and the limits with which the headline metric is drawn.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Limited, Loaded};

use super::charts::{Axis, Guide, Unit};
use super::headline_metric::HeadlineMetric;
use super::metric_words::{phrase, unit};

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

    /// The metric above a chart. A name that says little on its own is spelled out.
    pub(super) fn caption(&self) -> String {
        let spelled = match self.metric {
            MetricKey::Adapted => "Agents and hubs that have to be changed",
            MetricKey::BusiestResource => "Utilization of the busiest resource",
            MetricKey::FirstNetwork => "Agents that are in the first network",
            MetricKey::FirstSimilarity => "Tasks for which agents choose the first definition of similarity",
            MetricKey::GateBusy => "Utilization of the people at the busiest gate",
            MetricKey::GivenUp => "Work that is given up after its last attempt",
            MetricKey::Halted => "Work that stops during the fault",
            MetricKey::HottestStation => "Utilization of the busiest hub, store or agent inbox",
            MetricKey::JoinBarrierMean => "Mean time per workflow spent waiting for the slowest branch",
            MetricKey::Lost => "Work that is lost",
            MetricKey::Recovery => "Mean length of a period with less than half of the normal throughput",
            MetricKey::Reuse => "Tasks that reuse an earlier outcome",
            MetricKey::RightPerMind => "Right answers per second of model time",
            MetricKey::Superseded => "Steps that run on outdated context",
            _ => return self.words(),
        };
        spelled.to_owned()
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

/// The limits of a metric: from `[ceiling]`, or else the usual one of a utilization.
pub(super) fn limits(loaded: &Loaded, metric: MetricKey) -> Vec<Guide> {
    let words = |level: f64| super::charts::worded(level, &unit(metric));
    let of_ceiling = loaded.scenario.ceiling.limits.iter();
    let of_ceiling = of_ceiling.filter(|limit| limit.limited == Limited::Metric(metric));
    let limits: Vec<Guide> =
        of_ceiling.map(|limit| Guide::limit(limit.level, format!("limit {}", words(limit.level)))).collect();
    if !limits.is_empty() {
        return limits;
    }
    IS_BUSY.contains(&metric).then(|| Guide::limit(BUSY, words(BUSY))).into_iter().collect()
}

/// Busy shares of stations, gates and the provider.
const IS_BUSY: [MetricKey; 8] = [
    MetricKey::BusiestResource,
    MetricKey::HubCpu,
    MetricKey::HottestStation,
    MetricKey::GateBusy,
    MetricKey::ProviderBusy,
    MetricKey::ProviderTokens,
    MetricKey::ProviderRequests,
    MetricKey::AgentsBusy,
];
