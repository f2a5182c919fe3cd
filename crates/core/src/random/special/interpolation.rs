//! Interpolates a quantile function through a few hundred points, to give numerical inversion its initial guess.
//!
//! The guess affects the result of the inversion only by rounding. With it, a draw takes one evaluation of the CDF
//! instead of three.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::sync::Arc;

use libm::exp;

use super::normal::normal_quantile;
use super::stirling::SQRT_TWO_PI;

/// Knots per unit of the normal score. A cubic over 1/16 errs by about (1/16)⁴/384 of its fourth
/// derivative, 4e-8.
const KNOTS_PER_UNIT: f64 = 16.0;

/// The normal score of [`crate::random::UNIFORM_MAX`] is 8.21.
const SCORE_MAX: f64 = 8.25;

/// A quantile function over the normal score z: cubic between knots.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Interpolation {
    knots: Arc<[Knot]>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
struct Knot {
    y: f64,
    /// dy/dz times the distance of two knots.
    rise: f64,
}

/// The cache key of an interpolation: the family and its shape parameters.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Shapes {
    Gamma(f64),
    Beta(f64, f64),
}

/// Number of interpolations that each thread caches.
const RECENT_COUNT: usize = 16;

thread_local! {
    static RECENT: RefCell<VecDeque<(Shapes, Interpolation)>> = const { RefCell::new(VecDeque::new()) };
}

impl Interpolation {
    /// Calls [`Interpolation::of`], unless the cache has an interpolation for `shapes`. Sweeps and searches load a
    /// scenario many times, and building an interpolation takes as long as the rest of loading.
    pub(super) fn cached(shapes: Shapes, solve: impl Fn(f64, f64) -> (f64, f64)) -> Interpolation {
        RECENT.with_borrow_mut(|recent| {
            if let Some((_, known)) = recent.iter().find(|(known, _)| *known == shapes) {
                return known.clone();
            }
            let new = Interpolation::of(solve);
            recent.truncate(RECENT_COUNT - 1);
            recent.push_front((shapes, new.clone()));
            new
        })
    }

    /// Builds the interpolation. `solve` maps u and v = 1 − u to the quantile y and the density at y.
    pub(super) fn of(solve: impl Fn(f64, f64) -> (f64, f64)) -> Interpolation {
        let steps = (2.0 * SCORE_MAX * KNOTS_PER_UNIT) as u32;
        let knot = |step: u32| {
            let z = f64::from(step) / KNOTS_PER_UNIT - SCORE_MAX;
            let (y, density) = solve(super::normal_cdf(z), super::normal_cdf(-z));
            // dy/dz = (du/dz) / (du/dy).
            let rise = exp(-0.5 * z * z) / SQRT_TWO_PI / density / KNOTS_PER_UNIT;
            Knot { y, rise: if rise.is_finite() { rise } else { 0.0 } }
        };
        Interpolation { knots: (0..=steps).map(knot).collect() }
    }

    /// The approximate y with P(Y ≤ y) = `u`.
    #[inline]
    pub(super) fn guess(&self, u: f64) -> f64 {
        let position = (normal_quantile(u) + SCORE_MAX) * KNOTS_PER_UNIT;
        let index = (position as usize).min(self.knots.len() - 2);
        let (left, right) = (self.knots[index], self.knots[index + 1]);
        let t = position - index as f64;
        let climb = right.y - left.y;
        // Cubic Hermite interpolation between the two knots.
        let bow = (1.0 - t) * (left.rise - climb) + t * (climb - right.rise);
        left.y + t * (climb + (1.0 - t) * bow)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_interpolation_is_accurate_between_knots() {
        // The logistic distribution: y = ln(u / (1 − u)), with density u (1 − u).
        let interpolation = Interpolation::of(|u, v| (libm::log(u / v), u * v));
        for step in 1..1_000 {
            let u = f64::from(step) / 1_000.0;
            assert!((interpolation.guess(u) - libm::log(u / (1.0 - u))).abs() < 1e-6, "{u}");
        }
    }

    #[test]
    fn the_knots_cover_the_smallest_and_largest_draw() {
        let interpolation = Interpolation::of(|u, v| (libm::log(u / v), u * v));
        for u in [crate::random::UNIFORM_MIN, crate::random::UNIFORM_MAX] {
            assert!((interpolation.guess(u).abs() - 53.0 * std::f64::consts::LN_2).abs() < 1e-5, "{u}");
        }
    }
}
