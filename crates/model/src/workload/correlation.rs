//! Correlates the durations of tasks that start together.
//!
//! `round` is a property of the work: a Gaussian copula correlates the k-th tasks of all clients, without changing the
//! distribution of each task. `epoch` is a property of the environment: all steps that start in the same time interval
//! are scaled by the same factor.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Address, Purpose, normal_cdf, normal_quantile, uniform};

/// Correlation among the tasks of a round.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Round {
    /// Correlation of the underlying normal variables, between 0 and 1.
    pub correlation: f64,
}

/// A lognormal factor with mean 1 that scales the durations of all steps that start in the same epoch.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Epoch {
    /// The length of an epoch.
    pub length: SimDuration,
    /// Coefficient of variation of the factor.
    pub cv: f64,
}

impl Round {
    /// The address of the draw that the `round`-th tasks of all clients share.
    pub(super) fn of_tasks(seed: u64, round: u32) -> Address {
        Address { seed, purpose: Purpose::Round, entity: 0, index: round.into() }
    }

    /// The address of the draw that the steps of a client's `number`-th workflow share.
    pub(super) fn of_workflow(seed: u64, client: u32, number: u32) -> Address {
        Address { seed, purpose: Purpose::Round, entity: u64::from(client) + 1, index: number.into() }
    }

    /// Correlates `draw` with all other draws that use the address `shared`.
    pub(super) fn correlate_in(&self, shared: Address, draw: u64) -> u64 {
        let shared = normal_quantile(uniform(shared.block().draw(0)));
        let own = normal_quantile(uniform(draw));
        let mixed = self.correlation.sqrt() * shared + (1.0 - self.correlation).sqrt() * own;
        // Convert back to a 64-bit draw. `uniform` reads only the upper bits.
        ((normal_cdf(mixed) * (1_u64 << 53) as f64) as u64).min((1 << 53) - 1) << 11
    }
}

impl Epoch {
    /// The factor for the durations of steps that start at `now`.
    pub fn slowdown(&self, seed: u64, now: SimTime) -> f64 {
        let index = now.as_ns() / self.length.as_ns();
        let address = Address { seed, purpose: Purpose::Epoch, entity: 0, index };
        let variance = libm::log1p(self.cv * self.cv);
        let normal = normal_quantile(uniform(address.block().draw(0)));
        libm::exp(variance.sqrt() * normal - variance / 2.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_correlation_makes_the_draws_of_a_round_equal() {
        let round = Round { correlation: 1.0 };
        assert_eq!(
            round.correlate_in(Round::of_tasks(1, 7), 123 << 40),
            round.correlate_in(Round::of_tasks(1, 7), 999 << 50)
        );
        assert_ne!(
            round.correlate_in(Round::of_tasks(1, 7), 123 << 40),
            round.correlate_in(Round::of_tasks(1, 8), 123 << 40)
        );
    }

    #[test]
    fn zero_correlation_leaves_a_draw_unchanged() {
        let round = Round { correlation: 0.0 };
        for draw in [1_u64 << 60, 3 << 61, 0xABCD << 40] {
            let difference = uniform(round.correlate_in(Round::of_tasks(1, 7), draw)) - uniform(draw);
            assert!(difference.abs() < 1e-12, "{difference}");
        }
    }

    #[test]
    fn the_epoch_factor_has_mean_one() {
        let epoch = Epoch { length: SimDuration::from_ns(10), cv: 0.5 };
        let count = 20_000;
        let sum: f64 = (0..count).map(|index| epoch.slowdown(1, SimTime::from_ns(index * 10))).sum();
        assert!((sum / count as f64 - 1.0).abs() < 0.02, "{}", sum / count as f64);
    }
}
