//! Slowdown: epochs, in which all decisions are slowed down by the same factor.
//!
//! If epochs are long compared with decisions, each can be treated as a steady state, and the throughput is the mean
//! over the epochs. If they are short, the factors of successive decisions are independent, and only their mean
//! matters.

use ceiling_model::workload::{Solve, WorkloadPlan};
use ceiling_scenario::Scenario;

/// Steps of the sum over a normal variable, in standard deviations, and how far it goes: for smooth functions the
/// trapezoidal rule is exact to many digits here.
const STEP: f64 = 0.25;
const STEPS_TO_EITHER_SIDE: i32 = 24;
/// The largest relative effects on the throughput, of the ends of long epochs and of the length of short ones, with
/// which the closed form holds.
const END_EFFECT_MAX: f64 = 0.05;
const SHORT_EFFECT_MAX: f64 = 0.005;

/// The factors of epochs, each with its weight.
pub(super) struct Slowdowns {
    weighted: Vec<(f64, f64)>,
    /// The mean rest of a decision at the end of an epoch, relative to the mean decision, per second of an epoch's
    /// length.
    rest_per_epoch: f64,
}

impl Slowdowns {
    /// `None` if epochs are neither short nor long compared with decisions of `decide_s`.
    pub(super) fn of(scenario: &Scenario, decide_s: f64) -> Option<Slowdowns> {
        let alike = Slowdowns { weighted: vec![(1.0, 1.0)], rest_per_epoch: 0.0 };
        let Some(epoch) = scenario.workload.epoch.filter(|_| decide_s > 0.0) else { return Some(alike) };
        let square = epoch.cv * epoch.cv;
        if square * epoch.length.as_s() / (2.0 * decide_s) <= SHORT_EFFECT_MAX {
            return Some(alike);
        }
        let variance = libm::log1p(square);
        let factor = |step: i32| {
            let normal = f64::from(step) * STEP;
            (libm::exp(-normal * normal / 2.0), libm::exp(variance.sqrt() * normal - variance / 2.0))
        };
        let cv = decision_cv(&scenario.workload);
        let rest_per_epoch = (1.0 + cv * cv) / 2.0 / epoch.length.as_s();
        let weighted = (-STEPS_TO_EITHER_SIDE..=STEPS_TO_EITHER_SIDE).map(factor).collect();
        Some(Slowdowns { weighted, rest_per_epoch })
    }

    /// The mean of a function of the factor.
    pub(super) fn mean(&self, of: impl Fn(f64) -> f64) -> f64 {
        let total: f64 = self.weighted.iter().map(|(weight, _)| weight).sum();
        self.weighted.iter().map(|(weight, factor)| weight * of(*factor)).sum::<f64>() / total
    }

    /// Tasks per second of closed clients, from their throughput `of` a factor. Decisions that are under way at the end
    /// of an epoch keep their factor: with the throughput x(f) and p(f) = x(f) f Z deciding agents, that costs (E[p f]
    /// E[x] − E[p] E[f x]) × the rest of a decision ÷ N tasks in each epoch. `None` if that is too much.
    pub(super) fn throughput_hz(&self, agents: f64, decide_s: f64, of: impl Fn(f64) -> f64) -> Option<f64> {
        let at: Vec<(f64, f64, f64)> =
            self.weighted.iter().map(|(weight, factor)| (*weight, *factor, of(*factor))).collect();
        let total: f64 = at.iter().map(|(weight, ..)| weight).sum();
        let mean = |of: &dyn Fn(f64, f64) -> f64| {
            at.iter().map(|(weight, factor, hz)| weight * of(*factor, *hz)).sum::<f64>() / total
        };
        let all_hz = mean(&|_, hz| hz);
        let deciding = |factor: f64, hz: f64| hz * factor * decide_s / agents;
        let late = mean(&|factor, hz| deciding(factor, hz) * factor) * all_hz
            - mean(&deciding) * mean(&|factor, hz| factor * hz);
        let of_ends_hz = self.rest_per_epoch * decide_s * late;
        (of_ends_hz.abs() <= END_EFFECT_MAX * all_hz).then_some(all_hz - of_ends_hz)
    }
}

/// Standard deviation of a decision ÷ its mean.
fn decision_cv(workload: &WorkloadPlan) -> f64 {
    match &workload.task.solve {
        Solve::Drawn(sampler) => sampler.cv(),
        Solve::ByTokens(law) => {
            let tokens = [(&workload.task.output_tokens, law.per_output_s)];
            let tokens = tokens.into_iter().chain([(&workload.task.input_tokens, law.per_input_s)]);
            let deviations = tokens.filter_map(|(tokens, each_s)| {
                let tokens = tokens.as_ref().filter(|tokens| tokens.mean() > 0.0)?;
                Some(each_s * tokens.mean() * tokens.cv())
            });
            deviations.map(|deviation| deviation * deviation).sum::<f64>().sqrt()
                / workload.task.solve_s_mean()
        }
    }
}
