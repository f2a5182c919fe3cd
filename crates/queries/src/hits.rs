//! Fits `texts`, `spread`, `step` and `near` to the measured hits and identical queries.
//!
//! A formula approximates the generator's rates, and least squares fit that formula. A replay of the fitted generator
//! then shows the formula's error, and a second fit corrects for it.

use std::array::from_fn;

use ceiling_core::random::{QueryMix, normal_quantile};
use ceiling_numbers::{rounded, solve_normal_equations};

use crate::THRESHOLDS;
use crate::generated::Generated;
use crate::rate::stabilized;
use crate::replay::{Curve, Curves, WHOLE, sizes};

/// The logarithms of `texts`, `spread`, `step` and `near`.
type Point = [f64; 4];

/// The range of each parameter.
const RANGES: [(f64, f64); 4] = [(1.0, 1e11), (0.5, 5.0), (2.0, 40.0), (0.01, 100.0)];
/// The searches start with a support desk's values, and with those of a log in which most texts repeat.
const STARTS: [[f64; 4]; 2] = [[1e6, 2.3, 6.0, 4.0], [1e3, 1.5, 9.0, 0.3]];
/// The spread of a sample that says little about it, and the weight of that belief in standard errors.
const USUAL_SPREAD: (f64, f64) = (2.3, 2.7);
/// The weight of the whole sample's rates, in addition to that of its size.
const WHOLE_WEIGHT: f64 = 1.5;
/// The largest angle between unrelated queries.
const FAR_MAX: f64 = 89.0;
const QUANTILE_COUNT: usize = 100;
const ITERATION_COUNT_MAX: usize = 60;

/// The mix, without answers, whose first `count` queries have the `measured` rates.
pub(crate) fn fit(measured: &Curves, count: usize, mean_cosine: f64) -> QueryMix {
    let mut problem = Problem {
        targets: rows(measured).map(|curve| curve.map(stabilized)),
        sizes: sizes(count).map(|size| size as f64),
        deviates: from_fn(|index| normal_quantile((index as f64 + 0.5) / QUANTILE_COUNT as f64)),
        far: libm::acos(mean_cosine).to_degrees().min(FAR_MAX),
    };
    let [one, other] = STARTS.map(|start| problem.minimize(start.map(libm::log)));
    let first = if one.1 <= other.1 { one.0 } else { other.0 };
    let (approximate, exact) =
        (problem.rates(first), rows(&Generated::new(problem.mix(first), count).curves));
    let errors = approximate.as_flattened().iter().zip(exact.as_flattened());
    for (target, (approximate, exact)) in problem.targets.as_flattened_mut().iter_mut().zip(errors) {
        *target += stabilized(*approximate) - stabilized(*exact);
    }
    let mix = problem.mix(problem.minimize(first).0);
    let [texts, spread, step, near, far] =
        [mix.texts, mix.spread, mix.step, mix.near, mix.far].map(|value| rounded(value, 3));
    QueryMix { texts, spread, step, near, far, answers: None }
}

/// A curve for each threshold, and then that of the identical queries.
type Rows = [Curve; THRESHOLDS.len() + 1];

fn rows(curves: &Curves) -> Rows {
    from_fn(|index| *curves.hits.get(index).unwrap_or(&curves.identical))
}

struct Problem {
    /// The stabilized rates.
    targets: Rows,
    sizes: Curve,
    /// Evenly spaced quantiles of the normal distribution.
    deviates: [f64; QUANTILE_COUNT],
    far: f64,
}

impl Problem {
    /// The method of Levenberg and Marquardt, within the ranges. Returns a minimum and its sum of squares.
    fn minimize(&self, mut point: Point) -> (Point, f64) {
        const DELTA: f64 = 1e-4;
        let ranges = RANGES.map(|(low, high)| (libm::log(low), libm::log(high)));
        let (mut errors, mut damping) = (self.errors(point), 1.0);
        for _ in 0..ITERATION_COUNT_MAX {
            let slopes: [Vec<f64>; 4] = from_fn(|axis| {
                let moved =
                    self.errors(from_fn(|index| point[index] + if index == axis { DELTA } else { 0.0 }));
                let slopes: Vec<f64> =
                    moved.iter().zip(&errors).map(|(new, old)| (new - old) / DELTA).collect();
                // A parameter that presses against the end of its range stays there.
                let (low, high) = ranges[axis];
                let is_held =
                    if dot(&slopes, &errors) > 0.0 { point[axis] <= low } else { point[axis] >= high };
                if is_held { vec![0.0; errors.len()] } else { slopes }
            });
            let before = dot(&errors, &errors);
            while damping < 1e9 {
                let diagonal = |row: usize, column: usize| if row == column { damping } else { 0.0 };
                let matrix = from_fn(|row| from_fn(|at| dot(&slopes[row], &slopes[at]) + diagonal(row, at)));
                let step = solve_normal_equations(matrix, from_fn(|row| -dot(&slopes[row], &errors)));
                let step: Point = step.unwrap_or_default();
                let moved = from_fn(|axis| (point[axis] + step[axis]).clamp(ranges[axis].0, ranges[axis].1));
                let moved_errors = self.errors(moved);
                if dot(&moved_errors, &moved_errors) < before {
                    (point, errors, damping) = (moved, moved_errors, damping / 5.0);
                    break;
                }
                damping *= 4.0;
            }
            if before - dot(&errors, &errors) < 1e-3 {
                break;
            }
        }
        (point, dot(&errors, &errors))
    }

    /// The differences from the targets, roughly in standard errors.
    fn errors(&self, point: Point) -> Vec<f64> {
        let weights: Curve =
            from_fn(|at| 2.0 * self.sizes[at].sqrt() * if at == WHOLE { WHOLE_WEIGHT } else { 1.0 });
        let rates = self.rates(point);
        let pairs = rates.as_flattened().iter().zip(self.targets.as_flattened());
        let errors = pairs.zip(weights.iter().cycle());
        let errors = errors.map(|((rate, target), weight)| weight * (stabilized(*rate) - target));
        errors.chain([USUAL_SPREAD.1 * (point[1] - libm::log(USUAL_SPREAD.0))]).collect()
    }

    /// Approximates the generator's rates, as a mean over the quantiles of the text numbers.
    fn rates(&self, point: Point) -> Rows {
        let mix = self.mix(point);
        let below = |position: f64| match position > 0.0 {
            true => {
                0.5 * libm::erfc(-libm::log(position / mix.texts) / mix.spread / std::f64::consts::SQRT_2)
            }
            false => 0.0,
        };
        // Within less than one text, a neighbor matches only if its random offset is small enough.
        let half_width = |radius: f64| if radius < 1.0 { (1.0 + radius * radius) / 2.0 } else { radius };
        let half_widths: [f64; THRESHOLDS.len() + 1] = from_fn(|row| {
            half_width(THRESHOLDS.get(row).map_or(0.0, |cosine| mix.radius_at_cosine(*cosine)))
        });
        let mut rates = Rows::default();
        for deviate in self.deviates {
            let position = (mix.texts * libm::exp(mix.spread * deviate)).max(0.5);
            let chances =
                half_widths.map(|half| (below(position + half) - below(position - half)).max(1e-18));
            for (curve, chance) in rates.iter_mut().zip(chances) {
                // Identical texts are stored once. Similar ones are stored more densely, as cars park along a street.
                let parked = (1.0 - chances[THRESHOLDS.len()] / chance) / 2.0;
                for (rate, size) in curve.iter_mut().zip(self.sizes) {
                    let matches = chance * (size - 1.0);
                    let stored =
                        parked / (1.0 + matches / 2.0) - (1.0 - parked) * libm::expm1(-matches) / matches;
                    *rate += (1.0 - stored) / QUANTILE_COUNT as f64;
                }
            }
        }
        rates
    }

    fn mix(&self, point: Point) -> QueryMix {
        let [texts, spread, step, near] = point.map(libm::exp);
        QueryMix { texts, spread, step, near, far: self.far, answers: None }
    }
}

fn dot(one: &[f64], other: &[f64]) -> f64 {
    one.iter().zip(other).map(|(one, other)| one * other).sum()
}
