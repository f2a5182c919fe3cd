//! Predicts a large ceiling from small runs by the utilization law, and confirms it with one run.
//!
//! The utilization of a central station is proportional to the agent count. Runs at a fraction of the ceiling therefore predict
//! it, and give the variance between replicates. The result itself comes from the run at the ceiling.

use ceiling_experiment::analysis::Estimate;

use super::crossed::Crossed;
use super::ending::Ending;
use super::evaluations::Halt;
use super::objective::{Measurement, Objective};
use super::observed::mean;
use super::refine::BEND_RATIO_MAX;
use super::replicates::{BRIEF_REPLICATES, COARSE_PRECISION_MIN, fewest_width_ratio};
use super::search::Search;

/// The agent count of the small runs, as a fraction of the first guess. A coarse search tolerates noisier ones.
const SMALL_RATIO: f64 = 1.0 / 12.0;
const COARSE_SMALL_RATIO: f64 = 1.0 / 18.0;

/// The numbers of small runs to try, until they show that one large run is precise enough.
const REPLICATE_COUNTS: [u32; 2] = [BRIEF_REPLICATES, 2 * BRIEF_REPLICATES];

/// The large run has this multiple of the predicted ceiling, so that it usually violates the limit.
const OVERSHOOT: f64 = 1.005;

/// The large run confirms a prediction if its crossing is within this relative distance of it.
const NEAR_RATIO_MAX: f64 = 0.04;

/// Noise falls with the square root of the work. Since some differences between replicates do not, the large run is taken to
/// have at least this fraction of the noise of a small one.
const NOISE_RATIO_MIN: f64 = 0.5;

impl Search<'_> {
    /// Locates a crossing near `guess`. If the prediction fails, searches from its last value in the usual way.
    pub(super) fn predict_and_confirm(&mut self, guess: f64) -> Result<Ending, Halt> {
        let ratio = if self.precision >= COARSE_PRECISION_MIN { COARSE_SMALL_RATIO } else { SMALL_RATIO };
        let small = self.range.nearest(ratio * guess);
        let first = self.objective.evaluate(small, REPLICATE_COUNTS[0])?;
        let Some(load) = first.load.filter(|load| *load > 0.0 && first.is_far()) else {
            return self.bracket_by_load(small, false);
        };
        let large = self.range.nearest(self.objective.within_run_budget(OVERSHOOT * small / load));
        self.holds_at = self.holds_at.map(|known| known.max(small));
        let Some(crossed) = self.confirm(small, large)? else { return self.bracket_by_load(large, false) };
        *(if crossed.per_replicate[0] < large { &mut self.breaks_at } else { &mut self.holds_at }) =
            Some(large);
        self.crossed = Some(crossed);
        Ok(Ending::Precise)
    }

    /// Returns the crossing of one run at `large`, if it is near that value and precise enough.
    fn confirm(&mut self, small: f64, large: f64) -> Result<Option<Crossed>, Halt> {
        let run = self.objective.evaluate_controlled(large, 1)?;
        if run.is_saturated || self.objective.broken(&run).is_rejected {
            return Ok(None);
        }
        for replicate_count in REPLICATE_COUNTS {
            let replicates = self.objective.evaluate_controlled(small, replicate_count)?;
            let Some(line) = Line::first(small, &replicates, large, &run) else { break };
            let distance = (line.crossing - large).abs();
            let noise =
                line.half_width(self.objective, small, large).filter(|_| distance <= NEAR_RATIO_MAX * large);
            let Some(noise) = noise.filter(|_| line.crossing <= self.range.max) else { break };
            let (resolution, target) = (BEND_RATIO_MAX * distance, self.precision * line.crossing);
            if noise + resolution <= target {
                let least = fewest_width_ratio(self.precision) * line.crossing - resolution;
                return Ok(Some(Crossed {
                    limit: Some(line.limit),
                    per_replicate: vec![line.crossing],
                    is_censored: run.is_censored,
                    resolution,
                    noise: Some(noise.max(least)),
                }));
            }
        }
        Ok(None)
    }
}

/// The line through the scores of one limit in the small runs and in the large one.
struct Line<'m> {
    limit: usize,
    small_scores: &'m [f64],
    slope: f64,
    crossing: f64,
}

impl<'m> Line<'m> {
    /// The line that crosses its limit first.
    fn first(small: f64, replicates: &'m Measurement, large: f64, run: &Measurement) -> Option<Line<'m>> {
        let of_limit = |(limit, scores): (usize, &'m Option<Vec<f64>>)| {
            let (small_scores, score) = (scores.as_deref()?, run.scores[limit].as_ref()?[0]);
            let slope = (score - mean(small_scores)) / (large - small);
            (slope > 0.0).then(|| Line { limit, small_scores, slope, crossing: large - score / slope })
        };
        let lines = replicates.scores.iter().enumerate().filter_map(of_limit);
        lines.min_by(|one, other| one.crossing.total_cmp(&other.crossing))
    }

    /// The half-width of the 95 % interval of the crossing, from the differences between the small runs.
    fn half_width(&self, objective: &dyn Objective, small: f64, large: f64) -> Option<f64> {
        let of_mean = Estimate::of(self.small_scores)?.half_width?;
        let of_small_run = of_mean * libm::sqrt(self.small_scores.len() as f64) / (self.slope * small);
        let work_ratio =
            objective.central_workflow_count(small)? / objective.central_workflow_count(large)?;
        Some(of_small_run * libm::sqrt(work_ratio).max(NOISE_RATIO_MIN) * self.crossing)
    }
}

#[cfg(test)]
mod tests {
    use crate::search::ceiling::find::{Purpose, find};
    use crate::search::ceiling::fixtures::{SINGLE_THREADED, hubs};

    /// Each agent sends a result of 5 ms every 30.08 s, so 8 cores are 80 % utilized with 38,502 agents.
    #[test]
    fn a_large_ceiling_takes_one_large_run_and_its_interval_has_the_exact_value() {
        let scenario = hubs(&[
            "topology.near.coordination.hub={ cores = 8, result = '5 ms' }",
            "workload.arrivals.closed.think={ exponential = { mean = '24 s' } }",
            "workload.problems={ count = 1000, new = 1 }",
            "topology.near.learning.hub_memory={ look_up = '0 s' }",
            "knowledge.memory=0",
            "duration=200 s",
        ]);
        let found =
            find(&scenario, 0, &scenario.ceiling, &SINGLE_THREADED, Purpose::Law, &[]).expect("it runs");
        let estimate = found.estimate.expect("the hub is a bottleneck");
        let half_width = estimate.half_width.expect("the small runs give an interval");
        assert!(
            (estimate.mean - 38_502.0).abs() <= half_width
                && half_width <= scenario.ceiling.precision * estimate.mean,
            "{estimate:?}"
        );
        let large = found.evaluations.iter().filter(|one| one.value > 10_000.0);
        assert_eq!(large.map(|one| one.runs.len()).sum::<usize>(), 1);
        assert!(found.capacity().is_some_and(|capacity| (0.8 * capacity / 38_502.0 - 1.0).abs() < 0.02));
    }
}
