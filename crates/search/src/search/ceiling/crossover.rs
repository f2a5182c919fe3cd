//! Finds the agent count at which one topology overtakes another in a metric.

use std::ops::RangeInclusive;

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::results::values_above_zero;
use ceiling_experiment::run::{Execution, ExperimentError};
use ceiling_scenario::{CeilingQuestion, Scenario};

use super::crossed::Crossed;
use super::ending::Ending;
use super::evaluations::{Evaluations, Halt};
use super::objective::{Broken, Measurement, Objective};
use super::observed::VALUE_MIN;
use super::search::Search;
use super::variable::{Range, Size};

/// The crossover of two topologies, or the reason why none was found.
#[derive(Clone, Debug)]
pub struct FoundCrossover {
    /// The crossover of each replicate. Empty if there is no estimate.
    pub per_replicate: Vec<f64>,
    /// The mean crossover with its 95 % confidence interval.
    pub estimate: Option<Estimate>,
    /// How the search ended. [`Ending::HoldsThroughout`] means that no crossover was found in the range.
    pub ending: Ending,
    /// Whether the first topology has the smaller value below the crossover. `None` if they never differ significantly.
    pub is_first_smaller: Option<bool>,
    /// The largest agent count tried that is before the crossover.
    pub holds_at: Option<f64>,
    /// The smallest agent count tried that is after the crossover.
    pub breaks_at: Option<f64>,
    /// The total number of events that the search simulated.
    pub event_count: u64,
}

/// Searches `sizes` for the smallest agent count at which one topology overtakes the other in `metric`. `question`
/// provides the precision, and the event budget for both topologies together.
///
/// # Errors
/// Returns an error if a run fails.
pub fn find_crossover(
    scenario: &Scenario,
    (one, other): (usize, usize),
    metric: MetricKey,
    sizes: RangeInclusive<u32>,
    question: &CeilingQuestion,
    execution: &Execution<'_>,
) -> Result<FoundCrossover, ExperimentError> {
    let variable = Size::of(scenario);
    let evaluations = [one, other]
        .map(|topology| Evaluations::new(&variable, topology, execution, question.event_count_max / 2));
    let mut difference = Difference { evaluations, metric, sign: None };
    let min = f64::from((*sizes.start()).max(scenario.agent_count_min()));
    let range = Range { min, max: f64::from(*sizes.end()).max(min), is_whole: true };
    let mut search = Search::new(&mut difference, range, question.precision);
    let ending = search.ended(Search::bracket_by_doubling)?;
    let Search { crossed, holds_at, breaks_at, .. } = search;
    let estimate = crossed.as_ref().and_then(Crossed::estimate);
    let per_replicate = crossed.map_or_else(Vec::new, |crossed| crossed.per_replicate);
    Ok(FoundCrossover {
        estimate,
        per_replicate,
        ending,
        is_first_smaller: difference.sign.map(|sign| sign > 0.0),
        holds_at,
        breaks_at,
        event_count: difference.evaluations.iter().map(|of_one| of_one.event_count.get()).sum(),
    })
}

/// An objective that measures the paired difference between two topologies.
struct Difference<'a> {
    evaluations: [Evaluations<'a>; 2],
    metric: MetricKey,
    /// The sign that makes differences negative before the crossing. It is known once the topologies differ
    /// significantly at some size.
    sign: Option<f64>,
}

impl Objective for Difference<'_> {
    fn evaluate(&mut self, value: f64, replicate_count: u32) -> Result<Measurement, Halt> {
        let metric = self.metric;
        let (mut is_over_budget, mut is_censored, mut is_deadlocked) = (false, false, false);
        let mut samples: Vec<Option<Vec<f64>>> = Vec::new();
        for evaluations in &mut self.evaluations {
            let runs = evaluations.runs(value, replicate_count)?;
            is_over_budget |= runs.iter().any(|run| run.judged().status == RunStatus::Unstable);
            is_deadlocked |= runs.iter().any(|run| run.judged().figures.deadlock().is_some());
            is_censored |= runs.iter().any(|run| run.judged().counts.censored > 0);
            let levels = |values: Vec<f64>| values.into_iter().map(|value| level(metric, value)).collect();
            samples.push(values_above_zero(runs, metric).map(levels));
        }
        let sign = self.sign.unwrap_or(1.0);
        let scores = match (&samples[0], &samples[1]) {
            (Some(first), Some(second)) if !is_over_budget => {
                Some(first.iter().zip(second).map(|(first, second)| sign * (first - second)).collect())
            }
            _ => None,
        };
        Ok(Measurement {
            scores: vec![scores],
            is_rejected: false,
            is_unsteady: false,
            // The search begins with too few agents for any subagents, and has to get past those counts.
            is_over_budget: is_over_budget && !(is_deadlocked && self.sign.is_none()),
            is_censored,
            load: None,
            is_saturated: false,
            has_idle_agents: false,
            has_non_agent_bottleneck: false,
        })
    }

    /// Only a significant difference counts.
    fn broken(&mut self, measurement: &Measurement) -> Broken {
        let estimate = measurement.scores[0].as_deref().and_then(Estimate::of);
        let is_significant = |one: &Estimate| one.mean.abs() > one.half_width.unwrap_or(f64::INFINITY);
        let mut limits = Vec::new();
        if let Some(Estimate { mean, .. }) = estimate.filter(is_significant) {
            match self.sign {
                None => self.sign = Some(-mean.signum()),
                Some(_) if mean > 0.0 => limits.push(0),
                Some(_) => (),
            }
        }
        Broken { limits, is_rejected: measurement.is_over_budget }
    }
}

/// Transforms a value for comparison. Latencies are compared on a log scale.
fn level(metric: MetricKey, value: f64) -> f64 {
    if metric.unit() == "s" { libm::log(value.max(VALUE_MIN)) } else { value }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::ceiling::fixtures::{SINGLE_THREADED, hubs};

    fn found(sizes: RangeInclusive<u32>) -> FoundCrossover {
        let scenario = hubs(&["ceiling.precision=5 %"]);
        let metric = MetricKey::TaskLatencyMean;
        find_crossover(&scenario, (0, 1), metric, sizes, &scenario.ceiling, &SINGLE_THREADED)
            .unwrap_or_else(|error| panic!("{error}"))
    }

    /// In M/M/1//N, the wait at the near hub reaches 0.4 s between 21 and 24 agents. That equals the round trip to the
    /// far hub.
    #[test]
    fn the_near_hub_is_faster_until_its_queue_outweighs_the_distance() {
        let found = found(1..=1000);
        assert_eq!((found.ending, found.is_first_smaller), (Ending::Precise, Some(true)));
        assert!(found.estimate.is_some_and(|one| (18.0..27.0).contains(&one.mean)), "{:?}", found.estimate);
    }

    #[test]
    fn curves_that_do_not_cross_have_no_crossover() {
        let found = found(1..=8);
        assert_eq!((found.ending, found.estimate), (Ending::HoldsThroughout, None));
    }
}
