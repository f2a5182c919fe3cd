//! Whether lower or higher values of a metric are better.

use super::MetricKey;

/// The direction in which a metric improves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Better {
    /// Lower is better: latencies, load, wasted work, cost.
    Lower,
    /// Higher is better: throughput, reuse, correct answers.
    Higher,
}

/// Metrics that describe the work or the swarm, so that neither direction is better.
const NEITHER: &[MetricKey] = &[
    MetricKey::DecideMean,
    MetricKey::HumanMean,
    MetricKey::AgentsBusy,
    MetricKey::Coordinators,
    MetricKey::Links,
    MetricKey::LinksError,
    MetricKey::Solves,
    MetricKey::Copies,
    MetricKey::RoutingHops,
    MetricKey::PathsPotential,
    // It grows with the warm-up and the drain.
    MetricKey::PathsRealised,
    MetricKey::PathsRealisedError,
    MetricKey::RoundIcc,
    MetricKey::FirstSimilarity,
    MetricKey::FirstSimilarityWins,
    MetricKey::FirstNetwork,
    MetricKey::Moves,
    MetricKey::ToolCalls,
    MetricKey::Subagents,
    MetricKey::Compactions,
    MetricKey::CallsInService,
    MetricKey::TurnRate,
];

/// Metrics for which higher is better. Lower is better for any metric in neither list.
const HIGHER: &[MetricKey] = &[
    MetricKey::Throughput,
    MetricKey::Availability,
    MetricKey::Reuse,
    MetricKey::RightPerMind,
    MetricKey::Coverage,
    MetricKey::PathsInWindow,
    MetricKey::ProblemsMastered,
    MetricKey::CacheHits,
    MetricKey::OutputRate,
    MetricKey::Speedup,
    MetricKey::UsefulTime,
];

impl MetricKey {
    /// The direction in which the metric improves; `None` if neither is better, as for the number of links or the
    /// utilization of agents.
    pub fn better(self) -> Option<Better> {
        let better = if HIGHER.contains(&self) { Better::Higher } else { Better::Lower };
        (!NEITHER.contains(&self)).then_some(better)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_metric_is_in_both_lists() {
        assert!(NEITHER.iter().all(|metric| !HIGHER.contains(metric)));
    }

    #[test]
    fn latency_throughput_and_links_have_their_directions() {
        let metrics = [MetricKey::CoordinationLatencyP99, MetricKey::Throughput, MetricKey::Links];
        assert_eq!(metrics.map(MetricKey::better), [Some(Better::Lower), Some(Better::Higher), None]);
    }
}
