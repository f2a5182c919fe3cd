//! Predicts analytically the agent count at which the bottleneck station exceeds a utilization limit.
//!
//! The result is interpolated between whole agent counts. It differs from the capacity, which is the agent count at
//! which the station would reach 100 % utilization if there were no queueing.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{CeilingQuestion, Limit, Limited, Scenario, Topology};

use super::prediction::{Approximation, Mix, approximation};
use super::{KnownLoad, known_loads};

/// Returns the predicted agent count at which the tightest utilization limit is violated. Returns `None` if there is no
/// such limit, if it holds up to the maximum agent count, or if there is no closed form.
pub fn closed_form_ceiling(
    scenario: &Scenario,
    topology: &Topology,
    question: &CeilingQuestion,
) -> Option<f64> {
    let is_station_limit = |limit: &&Limit| {
        let metric =
            [MetricKey::HubCpu, MetricKey::HottestStation, MetricKey::BusiestResource].map(Limited::Metric);
        metric.contains(&limit.limited) && limit.relation.is_upper()
    };
    let levels = question.limits.iter().filter(is_station_limit).map(|limit| limit.level);
    let level = levels.reduce(f64::min)?;
    let approximate = |agent_count| {
        approximation(
            &scenario.service_limits().without_distant(agent_count),
            topology,
            agent_count,
            Mix::InProportion,
        )
    };
    let utilization = |agent_count: u32| match agent_count {
        0 => Some(0.0),
        _ => Some(approximate(agent_count)?.prediction.utilisation),
    };
    let found = find_crossing(utilization, level, question.agent_count_max)?;
    let agent_count = (found as u32).max(1);
    let at_found = approximate(agent_count);
    let scenario = &*scenario.service_limits().without_distant(agent_count);
    // If a limit covers all resources, the prediction is only valid if no resource other than a station violates it
    // first.
    let covers_all_resources = |limit: &Limit| limit.limited == Limited::Metric(MetricKey::BusiestResource);
    let is_busier = |known: &KnownLoad| {
        !known.metrics.contains(&ceiling_core::metrics::MetricKey::HubCpu) && known.load > level
    };
    let is_first = !question.limits.iter().any(covers_all_resources)
        || !known_loads(scenario, topology, agent_count).iter().any(is_busier);
    at_found.is_some_and(|Approximation { is_accurate, .. }| is_accurate && is_first).then_some(found)
}

/// Returns the point at which an increasing function on the integers crosses `level`, using linear interpolation.
fn find_crossing(function: impl Fn(u32) -> Option<f64>, level: f64, max: u32) -> Option<f64> {
    let mut above = 1;
    while function(above)? <= level {
        if above == max {
            return None;
        }
        above = above.saturating_mul(2).min(max);
    }
    let mut below = above / 2;
    while above - below > 1 {
        let middle = below.midpoint(above);
        *(if function(middle)? <= level { &mut below } else { &mut above }) = middle;
    }
    let (lower, upper) = (function(below)?, function(above)?);
    Some(f64::from(below) + (level - lower) / (upper - lower))
}

#[cfg(test)]
mod tests {
    use super::super::FiniteSource;
    use super::*;

    /// The M/M/c//N queue at 80 % utilization, with S = 195 ms and Z = 6.078 s.
    #[test]
    fn the_ceiling_of_a_closed_hub_matches_published_values() {
        let crossing = |cores| {
            let hub = FiniteSource { cores, demand_s: 0.195, think_s: 6.078 };
            find_crossing(|count| Some(hub.solve(count).utilisation), 0.8, 100_000).expect("it saturates")
        };
        for (cores, published) in [(1, 27.8), (8, 207.4), (64, 1_647.3)] {
            assert!((crossing(cores) - published).abs() < 0.05, "{cores}: {}", crossing(cores));
        }
    }

    #[test]
    fn a_crossing_is_found_only_if_the_function_exceeds_the_level() {
        assert_eq!(find_crossing(|_| Some(0.5), 0.8, 1_000), None);
        assert_eq!(find_crossing(|count| Some(f64::from(count)), 10.5, 1_000), Some(10.5));
    }
}
