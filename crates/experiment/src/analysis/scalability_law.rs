//! Fits the Universal Scalability Law to throughput by agent count: X(N) = γN ÷ (1 + α(N − 1) + βN(N − 1)).
//!
//! α is contention, β is coherency, and γ is the throughput of one agent (Gunther, Guerrilla Capacity Planning, 2007).
//! The fit uses unweighted nonlinear least squares (Levenberg–Marquardt). To enforce α, β ≥ 0, it tries all four
//! combinations of fixing them at zero, and takes the best feasible result. Standard errors of the free parameters come
//! from the Jacobian at the optimum.
//!
//! The curve has a peak whenever β > 0, even if the throughput only levels off, as it does at a saturated hub. The
//! result therefore includes the largest fit error, and reports a peak only if the measured throughput falls.

use ceiling_numbers::{dot, nonnegative_least_squares, solve_normal_equations};

use super::Estimate;

/// The iteration limit of the fit, which typically needs a few dozen.
const STEP_COUNT_MAX: usize = 500;
/// The fit stops when a step reduces the sum of squares by at most this fraction.
const IMPROVEMENT_MIN: f64 = 1e-15;

/// A fitted parameter with its standard error.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Fitted {
    /// The fitted value.
    pub value: f64,
    /// The standard error, or `None` if the parameter is fixed at zero or there are no more points than parameters.
    pub standard_error: Option<f64>,
}

/// The Universal Scalability Law, fitted to measured throughputs.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ScalabilityLaw {
    /// Contention α, zero or more.
    pub alpha: Fitted,
    /// Coherency β, zero or more.
    pub beta: Fitted,
    /// Throughput γ of one agent, in the unit of the throughputs.
    pub gamma: Fitted,
    /// The number of points used in the fit.
    pub point_count: usize,
    /// The largest relative error at any measured point. If a point has a confidence interval, the error is measured
    /// from its nearer end.
    pub error_ratio_max: f64,
    /// Whether the throughput at some agent count was significantly lower than at a smaller one.
    pub has_fallen: bool,
}

/// α, β, γ.
type Parameters = [f64; 3];

impl ScalabilityLaw {
    /// Fits the law to pairs of an agent count (at least 1) and an estimated throughput. Returns `None` if there are
    /// fewer than three agent counts, or if all throughputs are zero.
    pub fn fit_estimates(points: &[(f64, Estimate)]) -> Option<ScalabilityLaw> {
        let means: Vec<(f64, f64)> = points.iter().map(|(size, estimate)| (*size, estimate.mean)).collect();
        // A single run has no interval.
        let bounds = |(size, estimate): &(f64, Estimate)| {
            let half_width = estimate.half_width.unwrap_or(f64::INFINITY);
            (*size, estimate.mean - half_width, estimate.mean + half_width)
        };
        let bounds: Vec<(f64, f64, f64)> = points.iter().map(bounds).collect();
        let law = Self::fit(&means)?;
        let off = |(size, estimate): &(f64, Estimate)| {
            let noise = estimate.half_width.unwrap_or(0.0);
            ((law.throughput(*size) - estimate.mean).abs() - noise).max(0.0) / estimate.mean
        };
        let error_ratio_max = points.iter().map(off).filter(|off| off.is_finite()).fold(0.0, f64::max);
        Some(ScalabilityLaw { has_fallen: has_fallen(&bounds), error_ratio_max, ..law })
    }

    /// Fits the law to throughputs that are treated as exact.
    pub fn fit(points: &[(f64, f64)]) -> Option<ScalabilityLaw> {
        let mut sizes: Vec<f64> = points.iter().map(|(size, _)| *size).collect();
        sizes.sort_by(f64::total_cmp);
        sizes.dedup();
        let is_valid = |(size, rate): &(f64, f64)| size.is_finite() && *size >= 1.0 && rate.is_finite();
        let does_nothing = points.iter().all(|(_, rate)| *rate <= 0.0);
        if sizes.len() < 3 || does_nothing || !points.iter().all(is_valid) {
            return None;
        }
        let choices = [[true, true], [true, false], [false, true], [false, false]];
        let fits = choices.into_iter().filter_map(|[alpha, beta]| descend(points, [alpha, beta, true]));
        let allowed = fits.filter(|fit| fit.parameters[0] >= 0.0 && fit.parameters[1] >= 0.0);
        let best = allowed.reduce(|best, fit| if fit.squares < best.squares { fit } else { best })?;
        let [alpha, beta, gamma] = best.fitted(points);
        let off = |(size, rate): &(f64, f64)| (throughput(best.parameters, *size) / rate - 1.0).abs();
        let bounds: Vec<(f64, f64, f64)> = points.iter().map(|(size, rate)| (*size, *rate, *rate)).collect();
        Some(ScalabilityLaw {
            alpha,
            beta,
            gamma,
            point_count: points.len(),
            error_ratio_max: points.iter().map(off).filter(|off| off.is_finite()).fold(0.0, f64::max),
            has_fallen: has_fallen(&bounds),
        })
    }

    /// Fits the law to the relative errors of points that each have an agent count, a throughput and a weight. β stays zero
    /// unless `has_coherency`.
    pub(super) fn fit_relative(points: &[(f64, f64, f64)], has_coherency: bool) -> Option<ScalabilityLaw> {
        // N ÷ X(N) = a + bN + cN(N − 1) is linear in its coefficients.
        let terms = |(size, rate, weight): &(f64, f64, f64), mask: usize| {
            let all = [1.0, *size, size * (size - 1.0)];
            let scaled = |term: usize| {
                if mask >> term & 1 == 1 { all[term] * weight.sqrt() * rate / size } else { 0.0 }
            };
            ([0, 1, 2].map(scaled), weight.sqrt())
        };
        let fits = (1..if has_coherency { 8 } else { 4 }).map(|mask| {
            let rows = || points.iter().map(|point| terms(point, mask));
            let coefficients = nonnegative_least_squares(rows());
            let off = |(terms, value): ([f64; 3], f64)| libm::pow(dot(terms, coefficients) - value, 2.0);
            (rows().map(off).sum::<f64>(), coefficients)
        });
        let (_, [a, b, c]) =
            fits.filter(|(_, [a, b, _])| a + b > 0.0).min_by(|one, other| one.0.total_cmp(&other.0))?;
        let [alpha, beta, gamma] =
            [b, c, 1.0].map(|value| Fitted { value: value / (a + b), standard_error: None });
        let off = |(size, rate, _): &(f64, f64, f64)| {
            (throughput([alpha.value, beta.value, gamma.value], *size) / rate - 1.0).abs()
        };
        let bounds: Vec<(f64, f64, f64)> =
            points.iter().map(|(size, rate, _)| (*size, *rate, *rate)).collect();
        let error_ratio_max = points.iter().map(off).fold(0.0, f64::max);
        Some(ScalabilityLaw {
            alpha,
            beta,
            gamma,
            point_count: points.len(),
            error_ratio_max,
            has_fallen: has_fallen(&bounds),
        })
    }

    /// Returns the fitted throughput at `size` agents.
    pub fn throughput(&self, size: f64) -> f64 {
        throughput([self.alpha.value, self.beta.value, self.gamma.value], size)
    }

    /// Returns the agent count √((1 − α) ÷ β) at which the throughput peaks. Returns `None` if the curve has no peak,
    /// or if the measured throughput never falls.
    pub fn peak(&self) -> Option<f64> {
        let (alpha, beta) = (self.alpha.value, self.beta.value);
        (self.has_fallen && beta > 0.0 && alpha < 1.0).then(|| libm::sqrt((1.0 - alpha) / beta))
    }
}

/// Returns `true` if some throughput is significantly lower than one at a smaller agent count. Each entry is (agent
/// count, lower bound, upper bound).
fn has_fallen(bounds: &[(f64, f64, f64)]) -> bool {
    let is_above = |one: &(f64, f64, f64), other: &(f64, f64, f64)| one.0 < other.0 && one.1 > other.2;
    bounds.iter().any(|one| bounds.iter().any(|other| is_above(one, other)))
}

/// The fit for one choice of free parameters.
struct Descent {
    parameters: Parameters,
    is_free: [bool; 3],
    squares: f64,
}

fn throughput([alpha, beta, gamma]: Parameters, size: f64) -> f64 {
    gamma * size / divisor(alpha, beta, size)
}

fn divisor(alpha: f64, beta: f64, size: f64) -> f64 {
    1.0 + alpha * (size - 1.0) + beta * size * (size - 1.0)
}

fn squares(points: &[(f64, f64)], parameters: Parameters) -> f64 {
    let off = |(size, rate): &(f64, f64)| rate - throughput(parameters, *size);
    points.iter().map(|point| off(point) * off(point)).sum()
}

/// Returns `true` if the parameters give a positive throughput at every measured agent count.
fn is_defined(points: &[(f64, f64)], [alpha, beta, gamma]: Parameters) -> bool {
    gamma > 0.0 && points.iter().all(|(size, _)| divisor(alpha, beta, *size) > 0.0)
}

/// Minimizes the sum of squares over the free parameters, with the others fixed at zero.
fn descend(points: &[(f64, f64)], is_free: [bool; 3]) -> Option<Descent> {
    let mut parameters = start(points, is_free);
    let mut sum = squares(points, parameters);
    let mut damping = 1e-3;
    for _ in 0..STEP_COUNT_MAX {
        let (normal, gradient) = normal_equations(points, parameters, is_free);
        let mut damped = normal;
        for (index, row) in damped.iter_mut().enumerate() {
            row[index] += damping * row[index];
        }
        let step = solve_normal_equations(damped, gradient)?;
        let moved = [0, 1, 2].map(|index| parameters[index] + step[index]);
        let moved_sum = if is_defined(points, moved) { squares(points, moved) } else { f64::INFINITY };
        if moved_sum <= sum {
            let is_last = sum - moved_sum <= IMPROVEMENT_MIN * sum;
            (parameters, sum, damping) = (moved, moved_sum, damping / 10.0);
            if is_last {
                break;
            }
        } else {
            damping *= 10.0;
            if !damping.is_finite() {
                break;
            }
        }
    }
    Some(Descent { parameters, is_free, squares: sum })
}

/// Returns the initial guess: small values for α and β if they are free, and the least-squares γ for those values.
fn start(points: &[(f64, f64)], is_free: [bool; 3]) -> Parameters {
    let largest = points.iter().map(|(size, _)| *size).fold(1.0, f64::max);
    let alpha = if is_free[0] { 1.0 / largest } else { 0.0 };
    let beta = if is_free[1] { 1.0 / (largest * largest) } else { 0.0 };
    let shape = |size: f64| throughput([alpha, beta, 1.0], size);
    let along: f64 = points.iter().map(|(size, rate)| rate * shape(*size)).sum();
    let norm: f64 = points.iter().map(|(size, _)| shape(*size) * shape(*size)).sum();
    [alpha, beta, (along / norm).max(f64::MIN_POSITIVE)]
}

/// Returns JᵀJ and Jᵀr. A fixed parameter gets a row of the identity matrix.
fn normal_equations(
    points: &[(f64, f64)],
    parameters: Parameters,
    is_free: [bool; 3],
) -> ([Parameters; 3], Parameters) {
    let (mut normal, mut gradient) = ([[0.0; 3]; 3], [0.0; 3]);
    for (size, rate) in points {
        let slopes = slopes(parameters, *size);
        let off = rate - throughput(parameters, *size);
        for row in (0..3).filter(|row| is_free[*row]) {
            gradient[row] += slopes[row] * off;
            for column in (0..3).filter(|column| is_free[*column]) {
                normal[row][column] += slopes[row] * slopes[column];
            }
        }
    }
    for index in (0..3).filter(|index| !is_free[*index]) {
        normal[index][index] = 1.0;
    }
    (normal, gradient)
}

/// Returns the partial derivatives of the throughput with respect to α, β and γ.
fn slopes([alpha, beta, gamma]: Parameters, size: f64) -> Parameters {
    let divisor = divisor(alpha, beta, size);
    let by_divisor = -gamma * size / (divisor * divisor);
    [by_divisor * (size - 1.0), by_divisor * size * (size - 1.0), size / divisor]
}

impl Descent {
    /// Each parameter with its standard error: √(s² (JᵀJ)⁻¹), s² = squares ÷ (points − free parameters).
    fn fitted(&self, points: &[(f64, f64)]) -> [Fitted; 3] {
        let free_count = self.is_free.iter().filter(|is_free| **is_free).count();
        let freedom = points.len().saturating_sub(free_count);
        let (normal, _) = normal_equations(points, self.parameters, self.is_free);
        [0, 1, 2].map(|index| {
            let mut unit = [0.0; 3];
            unit[index] = 1.0;
            let inverse = solve_normal_equations(normal, unit).filter(|_| self.is_free[index] && freedom > 0);
            let variance = inverse.map(|column| column[index] * self.squares / freedom as f64);
            Fitted { value: self.parameters[index], standard_error: variance.map(libm::sqrt) }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::super::FiniteSource;
    use super::*;

    /// Processors and throughput of a ray tracer, as published in Gunther's book.
    const RAYTRACER: [(f64, f64); 11] = [
        (1.0, 20.0),
        (4.0, 78.0),
        (8.0, 130.0),
        (12.0, 170.0),
        (16.0, 190.0),
        (20.0, 200.0),
        (24.0, 210.0),
        (28.0, 230.0),
        (32.0, 260.0),
        (48.0, 280.0),
        (64.0, 310.0),
    ];
    /// Users and scripts per hour of SPEC SDM91 on a Sun SPARCcenter 2000.
    const SPECSDM91: [(f64, f64); 7] = [
        (1.0, 64.9),
        (18.0, 995.9),
        (36.0, 1652.4),
        (72.0, 1853.2),
        (108.0, 1828.9),
        (144.0, 1775.0),
        (216.0, 1702.2),
    ];

    /// Returns `true` if `found` rounds to `published`, whose last digit has the value `unit`.
    fn is_near(found: f64, published: f64, unit: f64) -> bool {
        (found - published).abs() <= 0.501 * unit
    }

    #[test]
    fn the_ray_tracer_fit_matches_the_published_parameters() {
        let law = ScalabilityLaw::fit(&RAYTRACER).expect("eleven sizes");
        assert!(is_near(law.alpha.value, 0.057_771, 1e-6), "{law:?}");
        assert!(is_near(law.gamma.value, 21.849, 1e-3), "{law:?}");
        assert_eq!((law.beta, law.peak()), (Fitted::default(), None));
    }

    #[test]
    fn the_sdm91_fit_matches_the_published_parameters_and_peak() {
        let law = ScalabilityLaw::fit(&SPECSDM91).expect("seven sizes");
        assert!(is_near(law.alpha.value, 0.027_73, 1e-5), "{law:?}");
        assert!(is_near(law.beta.value, 1.0436e-4, 1e-7), "{law:?}");
        assert!(is_near(law.gamma.value, 89.995, 1e-3), "{law:?}");
        let peak = law.peak().expect("it has one");
        assert!(is_near(peak, 96.52, 1e-2) && is_near(law.throughput(peak), 1_884.0, 1.0), "{peak}");
        assert!([law.alpha, law.beta, law.gamma].iter().all(|one| one.standard_error.is_some()), "{law:?}");
    }

    /// M/M/8//N with S = 195 ms and Z = 6.078 s levels off at 41 tasks per second.
    #[test]
    fn a_saturated_hub_fits_poorly_and_has_no_peak() {
        let hub = FiniteSource { cores: 8, demand_s: 0.195, think_s: 6.078 };
        let sizes = [1, 2, 4, 8, 16, 32, 64, 128, 181, 198, 207, 215, 256, 414, 828];
        let estimate = |size: u32| {
            // Simulate noise that puts the last point slightly below the previous one.
            let off = if size == 828 { 0.999 } else { 1.0 };
            let mean = off * hub.solve(size).throughput_hz;
            (f64::from(size), Estimate { mean, half_width: Some(0.002 * mean), count: 4 })
        };
        let law = ScalabilityLaw::fit_estimates(&sizes.map(estimate)).expect("fifteen sizes");
        assert!(law.beta.value > 0.0 && law.error_ratio_max > 0.1, "{law:?}");
        assert_eq!((law.has_fallen, law.peak()), (false, None), "{law:?}");
    }

    #[test]
    fn a_peak_requires_a_significant_drop() {
        let estimate = |half_width: f64| {
            move |(size, mean): (f64, f64)| (size, Estimate { mean, half_width: Some(half_width), count: 4 })
        };
        let peak = |half_width: f64| {
            let points = SPECSDM91.map(estimate(half_width));
            ScalabilityLaw::fit_estimates(&points).expect("seven sizes").peak()
        };
        assert!(peak(50.0).is_some_and(|peak| is_near(peak, 96.52, 1e-2)), "{:?}", peak(50.0));
        // With intervals this wide, the drop from 1853 to 1702 is not significant.
        assert_eq!(peak(80.0), None);
    }

    #[test]
    fn linear_scaling_has_no_contention_or_coherency_cost() {
        let law = ScalabilityLaw::fit(&[(1.0, 2.0), (2.0, 4.0), (8.0, 16.0), (16.0, 32.0)]).expect("four");
        assert!(law.alpha.value.abs() < 1e-9 && law.beta.value < 1e-9, "{law:?}");
        assert!((law.gamma.value - 2.0).abs() < 1e-9, "{law:?}");
        assert_eq!(ScalabilityLaw::fit(&[(1.0, 2.0), (2.0, 4.0), (2.0, 4.1)]), None);
    }
}
