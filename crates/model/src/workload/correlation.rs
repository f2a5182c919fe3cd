//! Correlation: makes the decision times of tasks that begin together similar.
//!
//! `round` is part of the work: the k-th tasks of all clients are correlated by a Gaussian copula, which leaves the
//! distribution of each task as it is. `epoch` is part of the environment: all decisions that begin in the same
//! interval of time are slowed down by the same factor.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Address, Purpose, normal_cdf, normal_quantile, uniform};

/// The correlation within rounds and within epochs.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Correlation {
    /// Among the tasks of a round, or the steps of a workflow.
    pub round: Option<Round>,
    /// Among decisions that begin in the same epoch.
    pub epoch: Option<Epoch>,
}

/// Correlation among the tasks of a round.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Round {
    /// Correlation of the underlying normal variables, between 0 and 1.
    pub correlation: f64,
}

/// A lognormal factor of mean 1 for the duration of all decisions that begin in the same epoch.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Epoch {
    /// The length of an epoch.
    pub length: SimDuration,
    /// Coefficient of variation of the factor.
    pub cv: f64,
}

impl Round {
    /// Correlates a task's random draw with those of the other tasks of its round.
    pub fn correlate(&self, seed: u64, round: u32, draw: u64) -> u64 {
        self.correlate_in(Self::of_tasks(seed, round), draw)
    }

    /// Where the shared draw of the `round`-th tasks is.
    pub(super) fn of_tasks(seed: u64, round: u32) -> Address {
        Address { seed, purpose: Purpose::Round, entity: 0, index: round.into() }
    }

    /// Where the shared draw of the steps of a client's `number`-th workflow is.
    pub(super) fn of_workflow(seed: u64, client: u32, number: u32) -> Address {
        Address { seed, purpose: Purpose::Round, entity: u64::from(client) + 1, index: number.into() }
    }

    /// The same, among all that share the draw at an address.
    pub(super) fn correlate_in(&self, shared: Address, draw: u64) -> u64 {
        let shared = normal_quantile(uniform(shared.block().draw(0)));
        let own = normal_quantile(uniform(draw));
        let mixed = self.correlation.sqrt() * shared + (1.0 - self.correlation).sqrt() * own;
        // Back to a draw of 64 bits, of which `uniform` reads only the upper ones.
        ((normal_cdf(mixed) * (1_u64 << 53) as f64) as u64).min((1 << 53) - 1) << 11
    }
}

impl Epoch {
    /// The factor for the duration of decisions that begin at `now`.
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
        let law = Round { correlation: 1.0 };
        assert_eq!(law.correlate(1, 7, 123 << 40), law.correlate(1, 7, 999 << 50));
        assert_ne!(law.correlate(1, 7, 123 << 40), law.correlate(1, 8, 123 << 40));
    }

    #[test]
    fn no_correlation_leaves_a_draw_as_it_was() {
        let law = Round { correlation: 0.0 };
        for draw in [1_u64 << 60, 3 << 61, 0xABCD << 40] {
            let difference = uniform(law.correlate(1, 7, draw)) - uniform(draw);
            assert!(difference.abs() < 1e-12, "{difference}");
        }
    }

    #[test]
    fn the_factor_of_the_epochs_has_mean_one() {
        let epoch = Epoch { length: SimDuration::from_ns(10), cv: 0.5 };
        let count = 20_000;
        let sum: f64 = (0..count).map(|index| epoch.slowdown(1, SimTime::from_ns(index * 10))).sum();
        assert!((sum / count as f64 - 1.0).abs() < 0.02, "{}", sum / count as f64);
    }
}
