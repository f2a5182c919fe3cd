//! The title, axis and limit lines for charts of the headline metric.

use ceiling_charts::{Axis, Guide, Unit};
use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Limit, Limited, Loaded};
use ceiling_wording::metrics::{capitalized, phrase};

use super::metric_labels::unit;

/// Values that span a larger ratio than this get a log axis.
const LINEAR_SPAN_MAX: f64 = 30.0;

/// Returns `true` if the metric is a fraction between 0 and 1.
pub(super) fn is_share(metric: MetricKey) -> bool {
    unit(metric) == Unit::Ratio
}

/// The chart title for the metric. Labels that are unclear by themselves are spelled out.
pub(super) fn caption(metric: MetricKey) -> String {
    let spelled = match metric {
        MetricKey::Adapted => "Agents and hubs that must adapt to a new message schema",
        MetricKey::BusiestResource => "Peak utilization over all resources",
        MetricKey::FirstNetwork => "Fraction of agents in the first network",
        MetricKey::FirstSimilarity => "Fraction of steps that use the first definition of similarity",
        MetricKey::GateBusy => "Peak utilization of the people at human gates",
        MetricKey::GivenUp => "Fraction of work abandoned after the last attempt",
        MetricKey::Halted => "Throughput lost during faults",
        MetricKey::HottestStation => "Utilization of the most utilized station",
        MetricKey::JoinBarrierMean => "Mean time per workflow spent waiting for the slowest branch",
        MetricKey::Lost => "Fraction of work lost",
        MetricKey::Recovery => "Mean duration of periods below half of normal throughput",
        MetricKey::Reuse => "Fraction of steps that reuse an earlier outcome",
        MetricKey::RightPerMind => "Correct answers per second of step execution",
        MetricKey::Superseded => "Fraction of steps that use outdated context",
        _ => return capitalized(metric),
    };
    spelled.to_owned()
}

/// A y axis for the metric that suits `values`.
pub(super) fn axis(metric: MetricKey, values: impl Iterator<Item = f64>) -> Axis {
    let unit = unit(metric);
    if Limited::Metric(metric).is_utilization() {
        return Axis::linear(phrase(metric), unit).covering(0.0, 1.0);
    }
    let ends = |(lowest, highest): (f64, f64), value: f64| (lowest.min(value), highest.max(value));
    let (lowest, highest) = values.fold((f64::INFINITY, 0.0), ends);
    match !is_share(metric) && lowest > 0.0 && highest > LINEAR_SPAN_MAX * lowest {
        true => Axis::log(phrase(metric), unit),
        false => Axis::linear(phrase(metric), unit),
    }
}

/// Lines for the metric's limits in the `topologies`. A utilization without one of its own gets that on peak utilization.
pub(super) fn limits(loaded: &Loaded, topologies: &[usize], metric: MetricKey) -> Vec<Guide> {
    let all = loaded.limits_of(topologies);
    let lines = |metric: MetricKey| {
        let line = |(names, limit): &(String, &Limit)| {
            Guide::limit(
                limit.level,
                format!("{names}limit {}", ceiling_charts::worded(limit.level, &unit(metric))),
            )
        };
        all.iter().filter(|(_, limit)| limit.figure() == Some(metric)).map(line).collect::<Vec<Guide>>()
    };
    match lines(metric) {
        own if own.is_empty() && Limited::Metric(metric).is_utilization() => {
            lines(MetricKey::BusiestResource)
        }
        own => own,
    }
}
