//! Models epochs: periods in which all step durations are scaled by the same random factor.
//!
//! If epochs are much longer than steps, each epoch is treated as a steady state, and the throughput is averaged over
//! epochs. If they are much shorter, successive steps have independent factors, and only the mean factor matters.

use ceiling_model::workload::{Solve, WorkloadPlan};
use ceiling_scenario::Scenario;

/// The step size, in standard deviations, and the number of steps for integrating over a normal variable. The
/// trapezoidal rule is very accurate for such smooth functions.
const STEP: f64 = 0.25;
const STEPS_TO_EITHER_SIDE: i32 = 24;
/// The largest relative effects on throughput that the closed form tolerates: from the boundaries of long epochs, and
/// from the nonzero length of short ones.
const END_EFFECT_MAX: f64 = 0.05;
const SHORT_EFFECT_MAX: f64 = 0.005;

/// A discrete distribution of epoch slowdown factors.
pub(super) struct Slowdowns {
    weighted: Vec<(f64, f64)>,
    /// The mean residual step time at the end of an epoch, as a fraction of the mean step duration, divided by the
    /// epoch length in seconds.
    residual_per_epoch: f64,
}

impl Slowdowns {
    /// Returns the slowdown distribution for steps with a mean duration of `decide_s`. Short epochs give a constant
    /// factor of 1.
    pub(super) fn of(scenario: &Scenario, decide_s: f64) -> Option<Slowdowns> {
        let constant = Slowdowns { weighted: vec![(1.0, 1.0)], residual_per_epoch: 0.0 };
        let Some(epoch) = scenario.workload.epoch.filter(|_| decide_s > 0.0) else { return Some(constant) };
        let square = epoch.cv * epoch.cv;
        if square * epoch.length.as_s() / (2.0 * decide_s) <= SHORT_EFFECT_MAX {
            return Some(constant);
        }
        let variance = libm::log1p(square);
        let factor = |step: i32| {
            let normal = f64::from(step) * STEP;
            (libm::exp(-normal * normal / 2.0), libm::exp(variance.sqrt() * normal - variance / 2.0))
        };
        let cv = step_duration_cv(&scenario.workload);
        let residual_per_epoch = (1.0 + cv * cv) / 2.0 / epoch.length.as_s();
        let weighted = (-STEPS_TO_EITHER_SIDE..=STEPS_TO_EITHER_SIDE).map(factor).collect();
        Some(Slowdowns { weighted, residual_per_epoch })
    }

    /// Returns the expected value of a function of the slowdown factor.
    pub(super) fn mean(&self, of: impl Fn(f64) -> f64) -> f64 {
        let total: f64 = self.weighted.iter().map(|(weight, _)| weight).sum();
        self.weighted.iter().map(|(weight, factor)| weight * of(*factor)).sum::<f64>() / total
    }

    /// Returns the throughput of closed-loop clients in tasks per second. `of` maps a slowdown factor to the
    /// steady-state throughput.
    ///
    /// Steps in progress at the end of an epoch keep their factor. With throughput x(f) and p(f) = x(f) f Z busy
    /// agents, this costs (E[p f] E[x] − E[p] E[f x]) × residual step time ÷ N tasks per epoch. Returns `None` if that
    /// correction is too large.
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
        let boundary_loss_hz = self.residual_per_epoch * decide_s * late;
        (boundary_loss_hz.abs() <= END_EFFECT_MAX * all_hz).then_some(all_hz - boundary_loss_hz)
    }
}

/// Returns the coefficient of variation of the step duration.
fn step_duration_cv(workload: &WorkloadPlan) -> f64 {
    match &workload.task.solve {
        Solve::Drawn(sampler) => sampler.cv(),
        Solve::ByTokens(timing) => {
            let tokens = [(&workload.task.output_tokens, timing.per_output_s)];
            let tokens = tokens.into_iter().chain([(&workload.task.input_tokens, timing.per_input_s)]);
            let deviations = tokens.filter_map(|(tokens, each_s)| {
                let tokens = tokens.as_ref().filter(|tokens| tokens.mean() > 0.0)?;
                Some(each_s * tokens.mean() * tokens.cv())
            });
            deviations.map(|deviation| deviation * deviation).sum::<f64>().sqrt()
                / workload.task.solve_s_mean()
        }
    }
}
