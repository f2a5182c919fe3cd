//! Fractions with intervals.

use std::f64::consts::FRAC_PI_2;

/// The quantile of the normal distribution for a 95 % interval.
pub(crate) const Z_95: f64 = 1.96;

/// A fraction, and its 95 % interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    /// The best estimate.
    pub ratio: f64,
    /// The lower end of the interval.
    pub low: f64,
    /// The upper end of the interval.
    pub high: f64,
}

impl Estimate {
    /// Wilson's interval for a fraction of `count` independent trials.
    pub(crate) fn of_trials(ratio: f64, count: f64) -> Estimate {
        let pull = Z_95 * Z_95 / count;
        let center = (ratio + pull / 2.0) / (1.0 + pull);
        let margin = (pull * (ratio * (1.0 - ratio) + pull / 4.0)).sqrt() / (1.0 + pull);
        Estimate {
            ratio,
            low: (center - margin).clamp(0.0, ratio),
            high: (center + margin).clamp(ratio, 1.0),
        }
    }

    /// Whether the interval contains `ratio`.
    pub fn contains(&self, ratio: f64) -> bool {
        (self.low..=self.high).contains(&ratio)
    }
}

/// The arcsine transform. On its scale, a fraction of n trials has the standard deviation 1 ÷ (2 √n), whatever its value.
pub(crate) fn stabilized(ratio: f64) -> f64 {
    libm::asin(ratio.clamp(0.0, 1.0).sqrt())
}

/// Reverses [`stabilized`].
pub(crate) fn from_stabilized(angle: f64) -> f64 {
    let sine = libm::sin(angle.clamp(0.0, FRAC_PI_2));
    sine * sine
}
