//! Closed-form ceiling: the size at which the busiest station passes a limit on its busy share, by theory.
//!
//! Between whole sizes it is interpolated. It is not the knee of the asymptotes, at which a station would be busy all
//! the time if nothing ever waited.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{CeilingQuestion, Limit, Limited, Scenario, Topology};

use super::prediction::{Approximation, Mix, approximation};
use super::{KnownLoad, known_loads};

/// The size at which the first limit on a busy share is broken by theory; `None` without such a limit, if none is
/// broken up to the largest swarm that is asked for, or if there is no closed form.
pub fn closed_form_ceiling(
    scenario: &Scenario,
    topology: &Topology,
    question: &CeilingQuestion,
) -> Option<f64> {
    let is_of_station = |limit: &&Limit| {
        let metric =
            [MetricKey::HubCpu, MetricKey::HottestStation, MetricKey::BusiestResource].map(Limited::Metric);
        metric.contains(&limit.limited) && limit.relation.is_upper()
    };
    let levels = question.limits.iter().filter(is_of_station).map(|limit| limit.level);
    let level = levels.reduce(f64::min)?;
    let busy_ratio = |agent_count: u32| match agent_count {
        0 => Some(0.0),
        _ => Some(approximation(scenario, topology, agent_count, Mix::InProportion)?.prediction.utilisation),
    };
    let found = passed(busy_ratio, level, question.agent_count_max)?;
    let agent_count = (found as u32).max(1);
    let at_found = approximation(scenario, topology, agent_count, Mix::InProportion);
    // Where all resources count, none that is no station may have broken the limit before.
    let is_of_all = |limit: &Limit| limit.limited == Limited::Metric(MetricKey::BusiestResource);
    let is_busier = |known: &KnownLoad| {
        !known.metrics.contains(&ceiling_core::metrics::Metric::HubCpu) && known.load > level
    };
    let is_first = !question.limits.iter().any(is_of_all)
        || !known_loads(scenario, topology, agent_count).iter().any(is_busier);
    at_found.is_some_and(|Approximation { is_accurate, .. }| is_accurate && is_first).then_some(found)
}

/// Where a rising function of whole numbers passes a level, by linear interpolation.
fn passed(of: impl Fn(u32) -> Option<f64>, level: f64, max: u32) -> Option<f64> {
    let mut above = 1;
    while of(above)? <= level {
        if above == max {
            return None;
        }
        above = above.saturating_mul(2).min(max);
    }
    let mut below = above / 2;
    while above - below > 1 {
        let middle = below.midpoint(above);
        *(if of(middle)? <= level { &mut below } else { &mut above }) = middle;
    }
    let (lower, upper) = (of(below)?, of(above)?);
    Some(f64::from(below) + (level - lower) / (upper - lower))
}

#[cfg(test)]
mod tests {
    use super::super::FiniteSource;
    use super::*;

    /// M/M/c//N at 80 %: S = 195 ms, Z = 6.078 s.
    #[test]
    fn a_closed_hub_is_at_its_limit_where_theory_says() {
        let crossing = |cores| {
            let hub = FiniteSource { cores, demand_s: 0.195, think_s: 6.078 };
            passed(|count| Some(hub.solve(count).utilisation), 0.8, 100_000).expect("it saturates")
        };
        for (cores, published) in [(1, 27.8), (8, 207.4), (64, 1_647.3)] {
            assert!((crossing(cores) - published).abs() < 0.05, "{cores}: {}", crossing(cores));
        }
    }

    #[test]
    fn what_never_passes_has_no_crossing() {
        assert_eq!(passed(|_| Some(0.5), 0.8, 1_000), None);
        assert_eq!(passed(|count| Some(f64::from(count)), 10.5, 1_000), Some(10.5));
    }
}
