//! The labels and units of metrics in charts.

use ceiling_charts::Unit;
use ceiling_core::metrics::MetricKey;

/// The label of a metric on an axis: `coordination latency, mean`.
pub(super) fn label(metric: MetricKey) -> String {
    match metric.words() {
        (label, Some(qualifier)) => format!("{label}, {qualifier}"),
        (label, None) => label,
    }
}

/// The chart unit of a metric.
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
        _ if metric == MetricKey::TurnRate => Unit::Named("turns/s".to_owned()),
        other => Unit::Named(other.to_owned()),
    }
}

#[cfg(test)]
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
        assert_eq!(ceiling_wording::metrics::phrase(MetricKey::TaskLatencyP99), "task latency (p99)");
    }

    #[test]
    fn every_metric_has_a_label() {
        assert!(MetricKey::ALL.iter().all(|metric| !label(*metric).is_empty()));
    }
}
