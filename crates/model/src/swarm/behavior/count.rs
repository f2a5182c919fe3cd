//! A random whole number: the iterations of a loop, the number of subagents, or the requests of a session.

use ceiling_core::random::{Sampler, below, mixed, uniform};

/// A distribution of whole numbers between two bounds.
#[derive(Clone, Debug)]
pub struct DrawnCount {
    shape: Shape,
    min: u32,
    max: u32,
}

#[derive(Clone, Debug)]
enum Shape {
    /// All numbers from `lower` to `upper` are equally likely.
    Uniform { lower: u32, upper: u32 },
    /// The minimum, and one more as long as an event with this probability recurs. Holds its logarithm.
    Geometric(f64),
    /// A real number, rounded up or down at random so that its mean is preserved.
    Rounded(Sampler),
}

/// The number of quantiles from which the mean of a bounded distribution is computed.
const QUANTILE_COUNT: u32 = 100_000;

impl DrawnCount {
    /// Always `count`.
    pub fn constant(count: u32) -> DrawnCount {
        DrawnCount::uniform(count, count)
    }

    /// All numbers from `lower` to `upper`, equally likely.
    pub fn uniform(lower: u32, upper: u32) -> DrawnCount {
        DrawnCount { shape: Shape::Uniform { lower, upper }, min: 0, max: u32::MAX }
    }

    /// A geometric distribution that starts at `min`. Its `mean` must be at least `min`.
    pub fn geometric(mean: f64, min: u32) -> DrawnCount {
        let excess = mean - f64::from(min);
        DrawnCount { shape: Shape::Geometric(libm::log(excess / (1.0 + excess))), min, max: u32::MAX }
    }

    /// The values of `sampler`, rounded at random.
    pub fn rounded(sampler: Sampler) -> DrawnCount {
        DrawnCount { shape: Shape::Rounded(sampler), min: 0, max: u32::MAX }
    }

    /// Replaces each number outside `min` and `max` with that bound.
    #[must_use]
    pub fn clamped(self, min: u32, max: u32) -> DrawnCount {
        DrawnCount { min: min.max(self.min).min(max), max, ..self }
    }

    /// The number that this fraction of the draws does not exceed.
    pub fn quantile(&self, ratio: f64) -> u32 {
        let count = match &self.shape {
            Shape::Uniform { lower, upper } => lower + (ratio * (f64::from(upper - lower) + 1.0)) as u32,
            Shape::Geometric(log_ratio) => {
                self.min.saturating_add((libm::log(1.0 - ratio) / log_ratio) as u32)
            }
            Shape::Rounded(sampler) => sampler.quantile(ratio).round() as u32,
        };
        count.clamp(self.min, self.max)
    }

    /// The number for a random draw of 64 bits.
    #[inline]
    pub(crate) fn draw(&self, draw: u64) -> u32 {
        let count = match &self.shape {
            Shape::Uniform { lower, upper } => lower + below(draw, u64::from(upper - lower) + 1) as u32,
            Shape::Geometric(log_ratio) => {
                self.min.saturating_add((libm::log(uniform(draw)) / log_ratio) as u32)
            }
            Shape::Rounded(sampler) => (sampler.draw(draw) + uniform(mixed(draw, 0))) as u32,
        };
        count.clamp(self.min, self.max)
    }

    /// The largest number that it can draw, or an upper bound on that.
    pub fn largest(&self) -> u32 {
        let count = match &self.shape {
            Shape::Uniform { upper, .. } => *upper,
            Shape::Rounded(sampler) if sampler.is_constant() => sampler.mean().ceil() as u32,
            Shape::Geometric(_) | Shape::Rounded(_) => u32::MAX,
        };
        count.clamp(self.min, self.max)
    }

    /// The mean, with the effect of the bounds.
    pub fn mean(&self) -> f64 {
        let (min, max) = (f64::from(self.min), f64::from(self.max));
        match &self.shape {
            Shape::Uniform { lower, upper } => {
                let sum: u64 =
                    (*lower..=*upper).map(|count| u64::from(count.clamp(self.min, self.max))).sum();
                sum as f64 / (f64::from(upper - lower) + 1.0)
            }
            Shape::Geometric(log_ratio) if log_ratio.is_infinite() => min,
            Shape::Geometric(log_ratio) => {
                min - libm::expm1(log_ratio * (max - min)) / libm::expm1(-log_ratio)
            }
            Shape::Rounded(sampler) if sampler.is_constant() => sampler.mean().clamp(min, max),
            Shape::Rounded(sampler) => {
                let at = |index| sampler.quantile((f64::from(index) + 0.5) / f64::from(QUANTILE_COUNT));
                (0..QUANTILE_COUNT).map(|index| at(index).clamp(min, max)).sum::<f64>()
                    / f64::from(QUANTILE_COUNT)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use ceiling_core::quantities::Number;
    use ceiling_core::random::{Distribution, NoTables};

    use super::*;

    #[test]
    fn the_mean_of_the_draws_is_the_computed_mean() {
        let number = |value| Number::new(value).unwrap();
        let rounded = |of: Distribution<Number>| DrawnCount::rounded(of.sampler(&mut NoTables).unwrap());
        let cases = [
            (DrawnCount::geometric(5.0, 1).clamped(1, 25), 5.0 * (1.0 - libm::pow(0.8, 25.0))),
            (DrawnCount::geometric(2.0, 2).clamped(2, 9), 2.0),
            (DrawnCount::uniform(1, 8), 4.5),
            (DrawnCount::uniform(1, 8).clamped(0, 4), 3.25),
            (rounded(Distribution::Constant(number(4.2))), 4.2),
            (rounded(Distribution::Exponential { mean: number(3.0) }).clamped(0, 3), 3.0 * 0.632_120_6),
        ];
        for (count, mean) in cases {
            let drawn = (0..100_000).map(|index| f64::from(count.draw(mixed(7, index)))).sum::<f64>() / 1e5;
            assert!((count.mean() - mean).abs() < 1e-4, "{count:?}: {}", count.mean());
            assert!((drawn - mean).abs() < 0.06, "{count:?}: {drawn}");
        }
    }
}
