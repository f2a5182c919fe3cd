//! Estimates from a scenario how much work is missing from a run because it starts with an empty system.
//!
//! In steady state, a fraction E[(L − t)⁺] ÷ E[L] of the work in progress is older than t, where L is the latency. At
//! time t of a run, that work is missing (exactly so for M/G/∞), and so is the fraction P(L > t) of the completions.

use ceiling_model::workload::TaskConfig;

use crate::Scenario;

/// A distribution is discretized into `CLASS_COUNT` classes. Each has `CLASS_RATIO` times the probability of the
/// previous one, which reaches a tail probability of 10⁻⁷.
const CLASS_COUNT: usize = 45;
const CLASS_RATIO: f64 = 0.7;

/// A distribution of latencies, as pairs of a latency in seconds and a weight.
#[derive(Clone, Debug)]
pub struct Latencies(pub Vec<(f64, f64)>);

impl Latencies {
    fn of_step(config: &TaskConfig) -> Latencies {
        let tails = std::iter::successors(Some(1.0), |above| Some(above * CLASS_RATIO)).take(CLASS_COUNT);
        Latencies(tails.map(|above| (config.solve_s_at(1.0 - above * CLASS_RATIO.sqrt()), above)).collect())
    }

    /// The missing fraction of the work in progress, integrated over a window.
    pub fn missing_work_s(&self, opens_s: f64, closes_s: f64) -> f64 {
        let (mut missing, mut total_s) = (0.0, 0.0);
        for (latency_s, count) in &self.0 {
            let integral_from = |from_s: f64| {
                let left_s = (latency_s - from_s).max(0.0);
                left_s * left_s / 2.0
            };
            missing += count * (integral_from(opens_s) - integral_from(closes_s));
            total_s += count * latency_s;
        }
        missing / total_s
    }

    /// The missing fraction of the work in progress or of the completions, whichever is larger, integrated over the window.
    pub fn missing_s(&self, opens_s: f64, closes_s: f64) -> f64 {
        let late_s =
            self.0.iter().map(|(latency_s, count)| count * (latency_s.min(closes_s) - opens_s).max(0.0));
        let count: f64 = self.0.iter().map(|(_, count)| count).sum();
        self.missing_work_s(opens_s, closes_s).max(late_s.sum::<f64>() / count).max(0.0)
    }
}

impl Scenario {
    /// The missing fraction of the work in progress between `opens_s` and `closes_s`, for the worst step or kind of work.
    /// It uses the scenario's distributions, whose tails are longer than a short run reveals.
    pub fn work_bias(&self, opens_s: f64, closes_s: f64) -> f64 {
        let missing = self.step_latencies().map(|step| step.missing_work_s(opens_s, closes_s));
        missing.fold(0.0, f64::max) / (closes_s - opens_s)
    }

    /// The distribution of each step, and the mean of a whole workflow.
    pub(super) fn unqueued_latencies(&self) -> Vec<Latencies> {
        self.step_latencies().chain([Latencies(vec![(self.unqueued_latency_s(), 1.0)])]).collect()
    }

    fn step_latencies(&self) -> impl Iterator<Item = Latencies> {
        self.workload.decided().map(Latencies::of_step)
    }

    /// The mean duration of the slowest kind of workflow if nothing waits, along its longest path without rework.
    pub fn unqueued_latency_s(&self) -> f64 {
        let workload = &self.workload;
        if workload.graph.is_a_task_alone() {
            return workload.workflow_s_max();
        }
        let longest_path_s = |configs: &Vec<TaskConfig>| {
            let mut ends_s: Vec<f64> = Vec::new();
            for (step, config) in workload.graph.steps.iter().zip(configs) {
                let start_s =
                    step.before.iter().map(|before| ends_s[usize::from(before)]).fold(0.0, f64::max);
                ends_s
                    .push(start_s + if step.rework.repeats.is_some() { 0.0 } else { config.solve_s_mean() });
            }
            ends_s.into_iter().fold(0.0, f64::max)
        };
        let kinds = &workload.kinds.0;
        let has_default = kinds.is_empty() || kinds.iter().any(|kind| kind.steps.is_empty());
        let all = kinds.iter().map(|kind| &kind.steps).chain(has_default.then_some(&workload.steps));
        all.map(longest_path_s).fold(0.0, f64::max)
    }
}
