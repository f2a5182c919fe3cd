//! The sequential rule that decides a check, and the rule for a check that stays undecided.
//!
//! A comparison looks at the stored pairs, and again whenever it has doubled them. Each look gets an equal part of the
//! error rate, so the rate holds over all looks (Bonferroni). No sample tells a change just below the threshold from one
//! just above it, so the rates are those of changes outside an *indifference zone* around the threshold.
//!
//! Any check can fail a comparison, so all checks also share the rate of false failures. A false pass needs no such
//! correction, because the harmed check itself must pass.

use ceiling_core::random::special::student_quantile;
use ceiling_experiment::analysis::Estimate;

/// The probability of a false failure, and of a false pass.
const ERROR_RATIO: f64 = 0.01;

/// The pairs at the first look after the stored ones.
pub const PAIR_COUNT_FIRST: u32 = 4;
/// The pairs at the last look.
pub const PAIR_COUNT_MAX: u32 = 1024;

/// The stored pairs, the first simulated ones, and each doubling.
const LOOK_COUNT: u32 = 2 + (PAIR_COUNT_MAX / PAIR_COUNT_FIRST).ilog2();

/// Fewer pairs agree too easily by chance, such as if none has a rare event.
pub(super) const PAIR_COUNT_MIN: usize = 3;

/// The indifference zone reaches this fraction of the threshold to either side of it.
const INDIFFERENCE_RATIO: f64 = 0.5;

/// A harm is likely if a one-sided test shows it at this level.
pub(super) const LIKELY_ERROR_RATIO: f64 = 0.05;

/// The state of a check, from the least to the most serious.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Decision {
    /// A harm is ruled out.
    Passes,
    /// More pairs are needed.
    Undecided,
    /// A harm is shown.
    Fails,
}

/// A change for the worse, and its threshold.
#[derive(Clone, Copy, Debug)]
pub struct Harm {
    /// Negative for an improvement.
    pub size: Estimate,
    /// The size that the gate allows.
    pub allowed: f64,
}

impl Harm {
    /// Whether the mean exceeds the threshold.
    pub fn is_beyond(self) -> bool {
        self.size.mean > self.allowed
    }

    /// Applies the sequential rule to one of `check_count` checks.
    pub fn decision(self, check_count: usize) -> Decision {
        let highest = self.size.mean + margin(self.size, error_ratio_of_look(1));
        if self.size.count < PAIR_COUNT_MIN {
            Decision::Undecided
        } else if self.is_shown_at(error_ratio_of_look(check_count)) {
            Decision::Fails
        } else if !self.is_beyond() && highest <= (1.0 + INDIFFERENCE_RATIO) * self.allowed {
            Decision::Passes
        } else {
            Decision::Undecided
        }
    }

    /// Whether noise is an unlikely cause of a mean beyond the threshold. A single pair has only its mean.
    pub fn is_likely(self) -> bool {
        self.is_shown_at(LIKELY_ERROR_RATIO)
    }

    fn is_shown_at(self, error_ratio: f64) -> bool {
        self.is_beyond()
            && self.size.mean - margin(self.size, error_ratio) > (1.0 - INDIFFERENCE_RATIO) * self.allowed
    }
}

/// The error rate of one of `check_count` checks at one look.
pub(super) fn error_ratio_of_look(check_count: usize) -> f64 {
    ERROR_RATIO / f64::from(LOOK_COUNT) / check_count.max(1) as f64
}

/// The distance from a mean to its one-sided confidence bound. It is zero for a mean without an interval.
pub(super) fn margin(estimate: Estimate, error_ratio: f64) -> f64 {
    let error = standard_error(&estimate).filter(|error| *error > 0.0);
    error.map_or(0.0, |error| error * student_quantile((estimate.count - 1) as f64, 1.0 - error_ratio))
}

/// Recovers the standard error of a mean from the half-width of its 95 % confidence interval.
pub(super) fn standard_error(estimate: &Estimate) -> Option<f64> {
    let freedom = estimate.count.checked_sub(1).filter(|freedom| *freedom > 0)? as f64;
    Some(estimate.half_width? / student_quantile(freedom, 0.975))
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::special::normal_quantile;
    use rand_chacha::ChaCha8Rng;
    use rand_chacha::rand_core::{Rng, SeedableRng};

    use super::*;

    /// Looks at normal differences with a deviation of 10 % until the rule decides, with a threshold of 5 %.
    fn decide(mean: f64, random: &mut ChaCha8Rng) -> Decision {
        let mut values = Vec::new();
        for count in [3, 4, 8, 16, 32, 64, 128, 256, 512, 1024] {
            values.resize_with(count, || {
                mean + 0.1 * normal_quantile((f64::from(random.next_u32()) + 0.5) / 4_294_967_296.0)
            });
            match (Harm { size: Estimate::of(&values).expect("values"), allowed: 0.05 }).decision(1) {
                Decision::Undecided => (),
                decision => return decision,
            }
        }
        Decision::Undecided
    }

    #[test]
    fn the_error_rates_hold_over_all_looks_at_the_ends_of_the_indifference_zone() {
        let mut random = ChaCha8Rng::seed_from_u64(1);
        for (mean, right) in [(0.025, Decision::Passes), (0.075, Decision::Fails)] {
            let wrong_count = (0..2_000).filter(|_| decide(mean, &mut random) != right).count();
            assert!(wrong_count <= 20, "{mean}: {wrong_count} of 2,000");
        }
    }
}
