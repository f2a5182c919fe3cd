//! Which way a metric is worse, and what it is in a run that lacks it.

use super::MetricKey;

/// The direction in which a metric improves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Better {
    /// Lower is better: latencies, load, wasted work, cost.
    Lower,
    /// Higher is better: throughput, reuse, correct answers.
    Higher,
}

/// What the list of metrics says about each one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sense {
    /// Work, messages or answers that are lost, late or wrong. It is zero where it cannot happen, and `compare` gates it.
    Loss,
    /// Load, waiting or waste that belongs to one component. It is zero without that component.
    Burden,
    /// Lower is better, and a missing value is unknown.
    Lower,
    /// Higher is better.
    Higher,
    /// It describes the work or the swarm, so neither direction is better.
    Neither,
}

impl MetricKey {
    /// The direction in which the metric improves; `None` if neither is better, as for the number of links or the
    /// utilization of agents.
    pub fn better(self) -> Option<Better> {
        match self.sense() {
            Sense::Loss | Sense::Burden | Sense::Lower => Some(Better::Lower),
            Sense::Higher => Some(Better::Higher),
            Sense::Neither => None,
        }
    }

    /// Whether it counts work, messages or answers that are lost, late or wrong.
    pub fn is_loss(self) -> bool {
        self.sense() == Sense::Loss
    }

    /// The value in a run whose metrics are `value`, or what their absence implies. A run in which no work completes
    /// implies nothing.
    pub fn value_or_implied(self, value: impl Fn(MetricKey) -> Option<f64>) -> Option<f64> {
        value(self).or_else(|| {
            value(MetricKey::Throughput).filter(|hz| *hz > 0.0)?;
            match self {
                // Only a run with faults counts lost work.
                MetricKey::Availability => value(MetricKey::Lost).is_none().then_some(1.0),
                // A run that was unavailable and has no recovery time did not recover.
                MetricKey::Recovery => {
                    value(MetricKey::Availability).is_none_or(|ratio| ratio >= 1.0).then_some(0.0)
                }
                // Queries without labels have wrong answers that nobody can count.
                MetricKey::WrongAnswers => value(MetricKey::Reuse).is_none().then_some(0.0),
                MetricKey::WrongByReuse => (value(MetricKey::Reuse) <= Some(0.0)).then_some(0.0),
                MetricKey::Reuse | MetricKey::CacheHits => Some(0.0),
                _ => matches!(self.sense(), Sense::Loss | Sense::Burden).then_some(0.0),
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::MetricKey::*;
    use super::*;

    fn implied(metric: MetricKey, run: &[(MetricKey, f64)]) -> Option<f64> {
        metric.value_or_implied(|wanted| run.iter().find(|(own, _)| *own == wanted).map(|(_, value)| *value))
    }

    #[test]
    fn latency_throughput_and_links_have_their_directions() {
        let metrics = [CoordinationLatencyP99, Throughput, Links];
        assert_eq!(metrics.map(MetricKey::better), [Some(Better::Lower), Some(Better::Higher), None]);
    }

    #[test]
    fn what_cannot_happen_is_zero_but_what_is_not_measured_is_unknown() {
        let metrics = [GivenUp, HubCpu, Availability, WrongByReuse, Cost];
        let plain = metrics.map(|metric| implied(metric, &[(Throughput, 1.0)]));
        assert_eq!(plain, [Some(0.0), Some(0.0), Some(1.0), Some(0.0), None]);
        assert_eq!(metrics.map(|metric| implied(metric, &[(Throughput, 0.0)])), [None; 5]);
        assert_eq!(implied(WrongByReuse, &[(Throughput, 1.0), (Reuse, 0.5)]), None);
        assert_eq!(implied(Availability, &[(Throughput, 1.0), (Lost, 0.0)]), None);
    }
}
