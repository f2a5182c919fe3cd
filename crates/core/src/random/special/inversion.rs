//! Numerical inversion of the CDF, for distributions that are log-concave in some transformed variable y.
//!
//! If the density of y is log-concave, so are its CDF P and its survival function Q. The solver uses ln P for the lower
//! half and ln Q for the upper half. Both are nearly linear, so Halley's method takes two or three steps. A bracket
//! around the solution guarantees convergence.

use libm::log;

/// A distribution evaluated at one point y.
pub(super) struct Point {
    /// P(Y ≤ y).
    pub(super) lower: f64,
    /// P(Y > y).
    pub(super) upper: f64,
    /// The density of Y.
    pub(super) density: f64,
    /// The derivative of the logarithm of the density.
    pub(super) slope: f64,
}

/// Far more steps than bisection alone would need.
const STEPS_MAX: usize = 200;

/// Halley's method converges cubically: once the log-probability is this close to its target, one more step leaves only
/// rounding error.
const LAST_EXCESS: f64 = 1e-5;

/// Solves P(Y ≤ y) = `u` for y between `floor` and `ceiling`, starting from `guess`. `v` is 1 − u.
pub(super) fn invert(
    evaluate: impl Fn(f64) -> Point,
    u: f64,
    v: f64,
    mut floor: f64,
    mut ceiling: f64,
    guess: f64,
) -> f64 {
    let is_lower_half = u <= v;
    let target = if is_lower_half { log(u) } else { log(v) };
    let mut y = if floor < guess && guess < ceiling { guess } else { floor + (ceiling - floor) / 2.0 };
    for _ in 0..STEPS_MAX {
        let point = evaluate(y);
        // `excess` is the amount by which ln P is too high or ln Q too low. It increases with y in both cases.
        let (excess, steepness, bend) = if is_lower_half {
            let steepness = point.density / point.lower;
            (log(point.lower) - target, steepness, point.slope - steepness)
        } else {
            let steepness = point.density / point.upper;
            (target - log(point.upper), steepness, point.slope + steepness)
        };
        if excess == 0.0 {
            return y;
        }
        if excess < 0.0 {
            floor = y;
        } else {
            ceiling = y;
        }
        let newton = excess / steepness;
        let halley = newton / (1.0 - 0.5 * newton * bend).clamp(0.5, 2.0);
        let next = y - halley;
        if excess.abs() <= LAST_EXCESS {
            return next.clamp(floor, ceiling);
        }
        let is_inside = floor < next && next < ceiling;
        let next = if is_inside { next } else { floor + (ceiling - floor) / 2.0 };
        if next == y {
            return y;
        }
        y = next;
    }
    y
}
