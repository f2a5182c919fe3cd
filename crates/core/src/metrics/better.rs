//! Better: whether lower or higher values of a metric are better.

use super::Metric;

/// The direction in which a metric improves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Better {
    /// Lower is better: latencies, load, wasted work, cost.
    Lower,
    /// Higher is better: throughput, reuse, right answers.
    Higher,
}

/// Metrics that describe the work or the swarm, so that neither direction is better.
const NEITHER: &[Metric] = &[
    Metric::DecideMean,
    Metric::HumanMean,
    Metric::AgentsBusy,
    Metric::Coordinators,
    Metric::Links,
    Metric::LinksError,
    Metric::Solves,
    Metric::Copies,
    Metric::RoutingHops,
    Metric::PathsPotential,
    Metric::PathsRealisedError,
    Metric::RoundIcc,
    Metric::FirstSimilarity,
    Metric::FirstSimilarityWins,
    Metric::FirstNetwork,
    Metric::Moves,
];

/// Metrics for which higher is better. For all others, lower is.
const HIGHER: &[Metric] = &[
    Metric::Throughput,
    Metric::Availability,
    Metric::Reuse,
    Metric::RightPerMind,
    Metric::Coverage,
    Metric::PathsRealised,
    Metric::ProblemsMastered,
];

impl Metric {
    /// The direction in which it improves; `None` if neither is better in itself, as for the number of links or the
    /// share of time in which agents are busy.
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
        let metrics = [Metric::CoordinationLatencyP99, Metric::Throughput, Metric::Links];
        assert_eq!(metrics.map(Metric::better), [Some(Better::Lower), Some(Better::Higher), None]);
    }
}
