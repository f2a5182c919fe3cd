//! Metric words: the name and the unit of a metric in sentences and charts.

use ceiling_core::metrics::MetricKey;

#[cfg(feature = "charts")]
use super::charts::Unit;
use super::table::{Notation, count};

/// A metric beside an axis: `coordination latency, mean`.
#[cfg(feature = "charts")]
pub(super) fn label(metric: MetricKey) -> String {
    match metric.words() {
        (words, Some(qualifier)) => format!("{words}, {qualifier}"),
        (words, None) => words,
    }
}

/// A metric in a sentence: `coordination latency (mean)`.
pub(super) fn phrase(metric: MetricKey) -> String {
    match metric.words() {
        (words, Some(qualifier)) => format!("{words} ({qualifier})"),
        (words, None) => words,
    }
}

/// A value of a metric with its unit.
pub(super) fn value(metric: MetricKey, value: f64) -> String {
    match metric.unit() {
        "s" => Notation::Seconds.number(value, 3),
        "1/s" if value > 0.0 && value < 0.01 => format!("{} /h", count(3600.0 * value)),
        "1/s" => format!("{} /s", count(value)),
        "1" if metric.name().contains("_ratio") => Notation::Percent.number(value, 3),
        "B" => format!("{} B", count(value)),
        _ => count(value),
    }
}

/// The unit of its figures.
#[cfg(feature = "charts")]
pub(super) fn unit(metric: MetricKey) -> Unit {
    match metric.unit() {
        "s" => Unit::Seconds,
        "B" => Unit::Bytes,
        // The busiest inbox may well be ten times the mean one: that is no share.
        "1" if metric == MetricKey::LoadImbalance => Unit::Count,
        "1" if metric.name().contains("_ratio") => Unit::Ratio,
        "1" => Unit::Count,
        other => Unit::Named(other.to_owned()),
    }
}

#[cfg(all(test, feature = "charts"))]
mod tests {
    use super::*;

    #[test]
    fn names_become_words() {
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
            "right answers per second of a mind",
            "state bytes, max",
        ];
        assert_eq!(metrics.map(label), expected);
        assert_eq!(phrase(MetricKey::TaskLatencyP99), "task latency (p99)");
    }

    #[test]
    fn every_metric_has_words() {
        assert!(MetricKey::ALL.iter().all(|metric| !label(*metric).is_empty()));
    }
}
