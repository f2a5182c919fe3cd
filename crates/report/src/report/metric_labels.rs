//! Formats the labels, values and units of metrics for sentences and charts.

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::RateUnit;

#[cfg(feature = "charts")]
use super::charts::Unit;
use super::rate_unit::is_event_rate;
use super::table::{Notation, count};

/// The label of a metric on an axis: `coordination latency, mean`.
#[cfg(feature = "charts")]
pub(super) fn label(metric: MetricKey) -> String {
    match metric.words() {
        (label, Some(qualifier)) => format!("{label}, {qualifier}"),
        (label, None) => label,
    }
}

/// The label of a metric in a sentence: `coordination latency (mean)`.
pub(super) fn phrase(metric: MetricKey) -> String {
    match metric.words() {
        (label, Some(qualifier)) => format!("{label} ({qualifier})"),
        (label, None) => label,
    }
}

/// Formats a value of `metric` with its unit. Rates are converted to `rate_unit`.
pub(crate) fn value(metric: MetricKey, value: f64, rate_unit: RateUnit) -> String {
    match metric.unit() {
        "s" => Notation::Seconds.number(value, 3),
        _ if is_event_rate(metric) => {
            format!("{} {}", count(value * rate_unit.seconds()), rate_unit.symbol())
        }
        "1" if metric.name().contains("_ratio") => Notation::Percent.number(value, 3),
        "B" => format!("{} B", count(value)),
        _ => count(value),
    }
}

/// The chart unit of a metric.
#[cfg(feature = "charts")]
pub(super) fn unit(metric: MetricKey) -> Unit {
    match metric.unit() {
        "s" => Unit::Seconds,
        "B" => Unit::Bytes,
        // Load imbalance is a factor that can far exceed 1, so it is not shown in percent.
        "1" if metric == MetricKey::LoadImbalance => Unit::Count,
        "1" if metric.name().contains("_ratio") => Unit::Ratio,
        "1" => Unit::Count,
        _ if metric == MetricKey::Throughput => Unit::Named("tasks/s".to_owned()),
        _ if metric == MetricKey::EmptyFetches => Unit::Named("polls/s".to_owned()),
        other => Unit::Named(other.to_owned()),
    }
}

#[cfg(all(test, feature = "charts"))]
mod tests {
    use super::*;

    #[test]
    fn labels_are_readable_and_end_with_the_statistic() {
        let metrics = [
            MetricKey::CoordinationLatencyMean,
            MetricKey::HubCpu,
            MetricKey::CoordinationCpu,
            MetricKey::RightPerMind,
            MetricKey::StateBytesMax,
        ];
        let expected = [
            "coordination latency, mean",
            "hub CPU",
            "coordination CPU per task",
            "correct answers per agent second",
            "state bytes, max",
        ];
        assert_eq!(metrics.map(label), expected);
        assert_eq!(phrase(MetricKey::TaskLatencyP99), "task latency (p99)");
    }

    #[test]
    fn every_metric_has_a_label() {
        assert!(MetricKey::ALL.iter().all(|metric| !label(*metric).is_empty()));
    }
}
