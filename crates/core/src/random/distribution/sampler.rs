//! Inverse transform sampling: each family's quantile function maps one uniform number to one value.
//!
//! No sampler uses rejection or a second uniform number. So draws can be correlated through their uniform numbers, and
//! the same draw gives comparable values in every topology. Sampling does not allocate.

use std::sync::Arc;

use libm::{exp, expm1, log, log1p, sqrt, tgamma};

use super::hyperexponential::Mixture;
use super::measure::Measure;
use super::table::QuantileRow;
use super::zipf::ZipfTable;
use crate::kernel::SimDuration;
use crate::random::special::{BetaQuantile, GammaQuantile, normal_quantile};
use crate::random::{UNIFORM_MAX, UNIFORM_MIN, uniform};

/// A validated distribution that can be sampled. Cheap to clone.
#[derive(Clone, Debug, PartialEq)]
pub struct Sampler {
    function: QuantileFunction,
    mean: f64,
    cv: f64,
}

/// The precomputed parameters of each family's quantile function, in base units.
#[derive(Clone, Debug, PartialEq)]
enum QuantileFunction {
    Constant {
        value: f64,
        duration: SimDuration,
    },
    Uniform {
        lower: f64,
        width: f64,
    },
    Exponential {
        mean: f64,
    },
    Lognormal {
        median: f64,
        sigma: f64,
    },
    Weibull {
        scale: f64,
        exponent: f64,
    },
    Pareto {
        scale: f64,
        exponent: f64,
    },
    Gamma {
        function: GammaQuantile,
        scale: f64,
    },
    Beta {
        function: BetaQuantile,
        scale: f64,
    },
    /// A beta distribution whose second shape is 1.
    Power {
        scale: f64,
        exponent: f64,
    },
    /// A beta distribution whose first shape is 1.
    MirroredPower {
        scale: f64,
        exponent: f64,
    },
    Hyperexponential(Mixture),
    Zipf {
        table: ZipfTable,
        unit: f64,
    },
    Values(Arc<[f64]>),
    Quantiles(Arc<[QuantileRow]>),
}

impl Sampler {
    /// The quantile at `u`, in base units: seconds, bytes, or a plain number. `u` is clamped between [`UNIFORM_MIN`]
    /// and [`UNIFORM_MAX`], so that the tails are cut off at finite values.
    pub fn quantile(&self, u: f64) -> f64 {
        let u = u.clamp(UNIFORM_MIN, UNIFORM_MAX);
        match &self.function {
            QuantileFunction::Constant { value, .. } => *value,
            QuantileFunction::Uniform { lower, width } => lower + width * u,
            QuantileFunction::Exponential { mean } => -mean * log(1.0 - u),
            QuantileFunction::Lognormal { median, sigma } => median * exp(sigma * normal_quantile(u)),
            QuantileFunction::Weibull { scale, exponent } => scale * exp(log(-log1p(-u)) * exponent),
            QuantileFunction::Pareto { scale, exponent } => scale * exp(-log(1.0 - u) * exponent),
            QuantileFunction::Gamma { function, scale } => scale * function.at(u),
            QuantileFunction::Beta { function, scale } => scale * function.at(u),
            QuantileFunction::Power { scale, exponent } => scale * exp(log(u) * exponent),
            QuantileFunction::MirroredPower { scale, exponent } => -scale * expm1(log1p(-u) * exponent),
            QuantileFunction::Hyperexponential(mixture) => mixture.quantile(u),
            QuantileFunction::Zipf { table, unit } => (table.index(u) + 1) as f64 * unit,
            QuantileFunction::Values(values) => {
                values[((u * values.len() as f64) as usize).min(values.len() - 1)]
            }
            QuantileFunction::Quantiles(rows) => interpolate_rows(rows, u),
        }
    }

    /// The value for a random draw of 64 bits, in base units. A constant does not depend on it.
    #[inline]
    pub fn draw(&self, draw: u64) -> f64 {
        match &self.function {
            QuantileFunction::Constant { value, .. } => *value,
            _ => self.quantile(uniform(draw)),
        }
    }

    /// The value for a random draw as a duration in whole nanoseconds, for base units of seconds. A constant duration
    /// is exact.
    #[inline(always)]
    pub fn duration(&self, draw: u64) -> SimDuration {
        match &self.function {
            QuantileFunction::Constant { duration, .. } => *duration,
            _ => SimDuration::from_s(self.quantile(uniform(draw))),
        }
    }

    /// The exact mean in base units. Infinite for a Pareto distribution with a shape of 1 or less.
    pub const fn mean(&self) -> f64 {
        self.mean
    }

    /// The exact coefficient of variation. It is 0 for a constant, and infinite for a Pareto distribution with a shape
    /// of 2 or less.
    pub const fn cv(&self) -> f64 {
        self.cv
    }

    /// Whether every draw is the same.
    pub const fn is_constant(&self) -> bool {
        matches!(self.function, QuantileFunction::Constant { .. })
    }

    /// Whether every draw is zero.
    pub const fn is_zero(&self) -> bool {
        matches!(self.function, QuantileFunction::Constant { value: 0.0, .. })
    }

    /// A sampler that always draws `value`.
    pub fn constant<Q: Measure>(value: Q) -> Sampler {
        let function = QuantileFunction::Constant { value: value.base(), duration: value.duration() };
        Sampler { function, mean: value.base(), cv: 0.0 }
    }

    fn of_base(value: f64) -> Sampler {
        Sampler {
            function: QuantileFunction::Constant { value, duration: SimDuration::from_s(value) },
            mean: value,
            cv: 0.0,
        }
    }

    /// A sampler whose values are proportional to `size`. If `size` is zero, this is the constant zero.
    fn scaled(size: f64, function: QuantileFunction, mean: f64, cv: f64) -> Sampler {
        if size == 0.0 { Self::of_base(0.0) } else { Sampler { function, mean, cv } }
    }

    pub(super) fn uniform(lower: f64, upper: f64) -> Sampler {
        let mean = lower + (upper - lower) / 2.0;
        let cv = (upper - lower) / sqrt(12.0) / mean;
        Sampler { function: QuantileFunction::Uniform { lower, width: upper - lower }, mean, cv }
    }

    pub(super) fn exponential<Q: Measure>(mean: Q) -> Sampler {
        let mean = mean.base();
        Self::scaled(mean, QuantileFunction::Exponential { mean }, mean, 1.0)
    }

    pub(super) fn lognormal(median: f64, sigma: f64, mean: f64, cv: f64) -> Sampler {
        Self::scaled(median, QuantileFunction::Lognormal { median, sigma }, mean, cv)
    }

    /// Shape 1/cv², scale mean·cv².
    pub(super) fn gamma<Q: Measure>(mean: Q, cv: f64) -> Sampler {
        if cv == 0.0 {
            return Self::constant(mean);
        }
        if cv == 1.0 {
            return Self::exponential(mean);
        }
        let mean = mean.base();
        let square = cv * cv;
        let function =
            QuantileFunction::Gamma { function: GammaQuantile::of_shape(1.0 / square), scale: mean * square };
        Self::scaled(mean, function, mean, cv)
    }

    /// Mean scale·Γ(1 + 1/k), second moment scale²·Γ(1 + 2/k).
    pub(super) fn weibull<Q: Measure>(scale: Q, shape: f64) -> Sampler {
        let scale = scale.base();
        let first = tgamma(1.0 + 1.0 / shape);
        let second = tgamma(1.0 + 2.0 / shape);
        let cv = if second.is_finite() { sqrt(second / (first * first) - 1.0) } else { f64::INFINITY };
        Self::scaled(scale, QuantileFunction::Weibull { scale, exponent: 1.0 / shape }, scale * first, cv)
    }

    /// Mean scale·α/(α − 1) for α > 1, cv² = 1/(α (α − 2)) for α > 2.
    pub(super) fn pareto<Q: Measure>(scale: Q, shape: f64) -> Sampler {
        let scale = scale.base();
        let mean = if shape > 1.0 { scale * shape / (shape - 1.0) } else { f64::INFINITY };
        let cv = if shape > 2.0 { 1.0 / sqrt(shape * (shape - 2.0)) } else { f64::INFINITY };
        Self::scaled(scale, QuantileFunction::Pareto { scale, exponent: 1.0 / shape }, mean, cv)
    }

    /// Mean scale·a/(a + b), cv² = b / (a (a + b + 1)).
    pub(super) fn beta<Q: Measure>(alpha: f64, beta: f64, scale: Q) -> Sampler {
        let scale = scale.base();
        let mean = scale * alpha / (alpha + beta);
        let cv = sqrt(beta / (alpha * (alpha + beta + 1.0)));
        let function = if beta == 1.0 {
            QuantileFunction::Power { scale, exponent: 1.0 / alpha }
        } else if alpha == 1.0 {
            QuantileFunction::MirroredPower { scale, exponent: 1.0 / beta }
        } else {
            QuantileFunction::Beta { function: BetaQuantile::of_shapes(alpha, beta), scale }
        };
        Self::scaled(scale, function, mean, cv)
    }

    pub(super) fn hyperexponential(mixture: Mixture) -> Sampler {
        let (mean, cv) = mixture.mean_and_cv();
        Self::scaled(mean, QuantileFunction::Hyperexponential(mixture), mean, cv)
    }

    pub(super) fn zipf<Q: Measure>(table: ZipfTable, unit: Q) -> Sampler {
        if table.item_count() == 1 {
            return Self::constant(unit);
        }
        let (mean, cv) = table.mean_and_cv();
        let unit = unit.base();
        Self::scaled(unit, QuantileFunction::Zipf { table, unit }, mean * unit, cv)
    }

    /// `values` must be sorted and not empty.
    pub(super) fn values(values: Vec<f64>) -> Sampler {
        if values.first() == values.last() {
            return Self::of_base(values[0]);
        }
        let count = values.len() as f64;
        let mean = values.iter().sum::<f64>() / count;
        let variance = values.iter().map(|value| (value - mean) * (value - mean)).sum::<f64>() / count;
        Sampler { function: QuantileFunction::Values(values.into()), mean, cv: sqrt(variance) / mean }
    }

    /// `rows` must be in ascending order and not empty.
    pub(super) fn quantiles(rows: Vec<QuantileRow>) -> Sampler {
        let (first, last) = (rows[0], rows[rows.len() - 1]);
        if first.value == last.value {
            return Self::of_base(first.value);
        }
        // The quantile function is constant outside the rows and linear between them: ∫ v du = Δp (v₀ + v₁)/2 and,
        // about the mean, ∫ v² du = Δp (v₀² + v₀v₁ + v₁²)/3.
        let pairs = || rows.windows(2).map(|pair| (pair[1].probability - pair[0].probability, pair));
        let mean = first.probability * first.value
            + pairs().map(|(mass, pair)| mass * (pair[0].value + pair[1].value) / 2.0).sum::<f64>()
            + (1.0 - last.probability) * last.value;
        let deviation = |row: &QuantileRow| row.value - mean;
        let square = |(mass, pair): (f64, &[QuantileRow])| {
            let (lower, upper) = (deviation(&pair[0]), deviation(&pair[1]));
            mass * (lower * lower + lower * upper + upper * upper) / 3.0
        };
        let variance = first.probability * deviation(&first) * deviation(&first)
            + pairs().map(square).sum::<f64>()
            + (1.0 - last.probability) * deviation(&last) * deviation(&last);
        Sampler { function: QuantileFunction::Quantiles(rows.into()), mean, cv: sqrt(variance) / mean }
    }
}

fn interpolate_rows(rows: &[QuantileRow], u: f64) -> f64 {
    let above = rows.partition_point(|row| row.probability < u);
    if above == 0 {
        return rows[0].value;
    }
    let lower = rows[above - 1];
    let Some(upper) = rows.get(above) else { return lower.value };
    let fraction = (u - lower.probability) / (upper.probability - lower.probability);
    lower.value + fraction * (upper.value - lower.value)
}
