//! Estimates the value at which a metric crosses its limit, from replicates measured around that value.
//!
//! A replicate gets the same work at every value, so the offset between two replicates is nearly constant. The fit
//! therefore uses a common slope and curvature, with one intercept per replicate. The root of each curve is that
//! replicate's crossing, and the Student-t interval over the roots is the confidence interval. Errors in slope and
//! curvature shift each root in proportion to its distance from the middle value, which is a second-order effect as
//! long as the values surround the crossing.

/// How far a crossing may be extrapolated beyond the outer values, as a fraction of half their range.
const REACH: f64 = 0.5;

/// A curve for each replicate: a + d(r) + b u + c u², with u running from −1 to 1 over the values.
#[derive(Clone, Debug, PartialEq)]
pub struct LocalCurves {
    middle: f64,
    half_range: f64,
    /// a + d(r) for each replicate r.
    intercepts: Vec<f64>,
    slope: f64,
    curvature: f64,
}

impl LocalCurves {
    /// Fits the curves to each replicate's scores at three ascending values. Returns `None` if there are no replicates,
    /// or if a score is not finite.
    pub fn through(values: [f64; 3], scores: &[[f64; 3]]) -> Option<LocalCurves> {
        let (middle, half_range) = ((values[0] + values[2]) / 2.0, (values[2] - values[0]) / 2.0);
        let is_finite = scores.iter().flatten().all(|score| score.is_finite());
        if scores.is_empty() || !is_finite || half_range <= 0.0 {
            return None;
        }
        let count = scores.len() as f64;
        let mean = |index: usize| scores.iter().map(|score| score[index]).sum::<f64>() / count;
        let means = [mean(0), mean(1), mean(2)];
        // The parabola through (−1, left), (u, centre), (1, right).
        let u = (values[1] - middle) / half_range;
        let slope = (means[2] - means[0]) / 2.0;
        let level = (means[2] + means[0]) / 2.0;
        let curvature = (level + slope * u - means[1]) / (1.0 - u * u);
        let grand_mean = means.iter().sum::<f64>() / 3.0;
        let intercept = |score: &[f64; 3]| level - curvature + score.iter().sum::<f64>() / 3.0 - grand_mean;
        let intercepts = scores.iter().map(intercept).collect();
        Some(LocalCurves { middle, half_range, intercepts, slope, curvature })
    }

    /// Adds curves for more replicates, whose scores are only known at `value`. Returns `None` if a score is not
    /// finite.
    pub fn with_further(mut self, value: f64, scores: &[f64]) -> Option<LocalCurves> {
        let u = (value - self.middle) / self.half_range;
        let shared = self.slope * u + self.curvature * u * u;
        self.intercepts.extend(scores.iter().map(|score| score - shared));
        scores.iter().all(|score| score.is_finite()).then_some(self)
    }

    /// Returns the root of each replicate's curve, or `None` if the slope is zero. If any parabola has no root, all
    /// replicates use straight lines instead, whose mean root is that of the mean parabola if it is within reach.
    pub fn crossings(&self) -> Option<Vec<f64>> {
        if self.slope == 0.0 {
            return None;
        }
        let quadratic_roots = self.intercepts.iter().map(|intercept| self.root(*intercept));
        let quadratic_roots: Option<Vec<f64>> = quadratic_roots.collect();
        let mean = self.intercepts.iter().sum::<f64>() / self.intercepts.len() as f64;
        let shift = self
            .root(mean)
            .filter(|root| root.abs() <= 1.0 + REACH)
            .map_or(0.0, |root| root + mean / self.slope);
        let linear_roots =
            || self.intercepts.iter().map(|intercept| shift - intercept / self.slope).collect();
        let roots: Vec<f64> = quadratic_roots.unwrap_or_else(linear_roots);
        Some(roots.into_iter().map(|root| self.middle + self.half_range * root).collect())
    }

    /// How far the root of each replicate with these `scores` moves if it gets its own slope and curvature. The mean is zero.
    pub fn own_shifts(&self, values: [f64; 3], scores: &[[f64; 3]], crossing: f64) -> Vec<f64> {
        let u = (crossing - self.middle) / self.half_range;
        let at = |curves: &LocalCurves, replicate: usize| {
            curves.intercepts[replicate] + curves.slope * u + curves.curvature * u * u
        };
        let shift = |(replicate, own): (usize, &[f64; 3])| {
            let own = LocalCurves::through(values, &[*own])?;
            Some((at(self, replicate) - at(&own, 0)) / self.slope * self.half_range)
        };
        scores.iter().enumerate().map_while(shift).collect()
    }

    /// Returns `true` if the score increases with the value.
    pub fn is_rising(&self) -> bool {
        self.slope > 0.0
    }

    /// Returns `true` if `crossing` is inside or near the range of the values, where the fit is reliable.
    pub fn reaches(&self, crossing: f64) -> bool {
        (crossing - self.middle).abs() <= (1.0 + REACH) * self.half_range
    }

    /// Returns the root of the parabola that tends to the root of its tangent as the curvature goes to zero.
    fn root(&self, intercept: f64) -> Option<f64> {
        let square = self.slope * self.slope - 4.0 * self.curvature * intercept;
        (square >= 0.0).then(|| -2.0 * intercept / (self.slope + libm::sqrt(square).copysign(self.slope)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VALUES: [f64; 3] = [18.0, 20.0, 22.0];

    fn scores(curve: impl Fn(f64) -> f64) -> [f64; 3] {
        VALUES.map(curve)
    }

    /// The mean curve is −1.5 + u + 0.5 u², which has its root at the last value.
    #[test]
    fn a_replicate_without_a_root_does_not_move_the_mean_crossing() {
        let scores = [3.0, -3.0].map(|offset| [-2.0, -1.5, 0.0].map(|score| score + offset));
        let crossings = LocalCurves::through([16.0, 17.0, 18.0], &scores).and_then(|one| one.crossings());
        assert_eq!(crossings, Some(vec![15.0, 21.0]));
    }

    #[test]
    fn the_crossing_is_the_root_of_the_parabola() {
        let curves = LocalCurves::through(VALUES, &[scores(|x| x * x - 400.0 - 41.0)]).expect("it is finite");
        let crossings = curves.crossings().expect("it rises");
        assert!((crossings[0] - 21.0).abs() < 1e-9, "{crossings:?}");
        assert!(curves.is_rising() && curves.reaches(21.0) && !curves.reaches(24.0));
    }

    #[test]
    fn noise_at_one_value_moves_a_replicate_in_full_only_with_its_own_shape() {
        let scores = [0.3, -0.3].map(|noise| [-2.0, noise, 2.0]);
        let curves = LocalCurves::through(VALUES, &scores).expect("it is finite");
        let shared = curves.crossings().expect("they rise")[0];
        let shift = curves.own_shifts(VALUES, &scores, 20.0)[0];
        assert!((shared - 19.9).abs() < 1e-9 && (shared + shift - 19.7).abs() < 1e-9, "{shared}, {shift}");
    }

    #[test]
    fn each_replicate_has_its_own_crossing() {
        let curves = LocalCurves::through(VALUES, &[scores(|x| x - 19.0), scores(|x| x - 21.5)]);
        let crossings = curves.and_then(|curves| curves.crossings()).expect("they rise");
        assert!((crossings[0] - 19.0).abs() < 1e-9 && (crossings[1] - 21.5).abs() < 1e-9, "{crossings:?}");
    }

    #[test]
    fn an_added_replicate_shifts_the_common_curve() {
        let curve = |x: f64| x * x - 400.0;
        let curves = LocalCurves::through(VALUES, &[scores(curve)]).expect("it is finite");
        let shifted = curves.with_further(19.0, &[curve(19.0) - 41.0]).expect("it is finite");
        let crossings = shifted.crossings().expect("it rises");
        assert!((crossings[0] - 20.0).abs() < 1e-9 && (crossings[1] - 21.0).abs() < 1e-9, "{crossings:?}");
    }

    #[test]
    fn values_may_be_unevenly_spaced() {
        let curve = |x: f64| (x - 1.9) * (x + 7.0);
        let curves = LocalCurves::through([1.0, 2.0, 5.0], &[[1.0, 2.0, 5.0].map(curve)]).expect("finite");
        assert!((curves.crossings().expect("it rises")[0] - 1.9).abs() < 1e-9);
    }

    #[test]
    fn a_parabola_without_a_root_falls_back_to_a_line() {
        let curves = LocalCurves::through(VALUES, &[[1.0, 0.6, 0.4]]).expect("it is finite");
        let crossings = curves.crossings().expect("it falls");
        assert!(crossings[0].is_finite() && !curves.is_rising());
        assert_eq!(LocalCurves::through(VALUES, &[[f64::NAN, 0.0, 1.0]]), None);
    }
}
