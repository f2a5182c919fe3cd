//! Means over replicates, with confidence intervals.

use ceiling_core::random::special::student_quantile;

/// A mean with the half-width of its 95 % confidence interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    /// Mean over replicates.
    pub mean: f64,
    /// The half-width of the 95 % Student-t interval, or `None` for a single replicate.
    pub half_width: Option<f64>,
    /// The number of replicates.
    pub count: usize,
}

impl Estimate {
    /// The mean of independent values with its 95 % interval; `None` without values.
    pub fn of(values: &[f64]) -> Option<Estimate> {
        Self::with_confidence(values, 0.95)
    }

    /// The mean of paired differences, such as between two topologies with the same seeds; `None` without values, or if
    /// the numbers of values differ.
    pub fn of_differences(values: &[f64], references: &[f64]) -> Option<Estimate> {
        Self::of_common_replicates(values, references).filter(|_| values.len() == references.len())
    }

    /// The mean difference in the replicates that two cells have in common. One of them may have added more.
    pub fn of_common_replicates(values: &[f64], references: &[f64]) -> Option<Estimate> {
        let pairs = values.iter().zip(references);
        Self::of(&pairs.map(|(value, reference)| value - reference).collect::<Vec<f64>>())
    }

    /// Estimates the ratio of the means of paired values. The interval uses the delta method, so individual references
    /// may be zero. Returns `None` if there are no values, or if the references sum to zero.
    pub fn of_ratio(pairs: &[(f64, f64)]) -> Option<Estimate> {
        let (values, references) =
            pairs.iter().fold((0.0, 0.0), |sums, pair| (sums.0 + pair.0, sums.1 + pair.1));
        let (ratio, reference) = (values / references, references / pairs.len() as f64);
        let residuals: Vec<f64> = pairs.iter().map(|pair| (pair.0 - ratio * pair.1) / reference).collect();
        let spread = Self::of(&residuals).filter(|_| references != 0.0)?;
        Some(Estimate { mean: ratio, ..spread })
    }

    /// Estimates the mean of independent values at the given confidence level, between 0 and 1. Returns `None` if there
    /// are no values.
    pub fn with_confidence(values: &[f64], confidence: f64) -> Option<Estimate> {
        if values.is_empty() {
            return None;
        }
        let count = values.len();
        let mean = values.iter().sum::<f64>() / count as f64;
        let half_width = (count > 1).then(|| {
            let freedom = (count - 1) as f64;
            let squares: f64 = values.iter().map(|value| (value - mean) * (value - mean)).sum();
            let deviation = (squares / freedom).sqrt();
            student_quantile(freedom, 0.5 + confidence / 2.0) * deviation / (count as f64).sqrt()
        });
        Some(Estimate { mean, half_width, count })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_ratio_estimate_is_the_ratio_of_the_means() {
        let estimate = Estimate::of_ratio(&[(2.0, 1.0), (4.0, 3.0), (3.0, 0.0)]).unwrap();
        assert_eq!((estimate.mean, estimate.count), (2.25, 3));
        // Residuals −0.1875, −2.0625 and 2.25, and t = 4.303 with two degrees of freedom.
        assert!((estimate.half_width.unwrap() - 5.372).abs() < 0.01, "{estimate:?}");
        assert_eq!(Estimate::of_ratio(&[(2.0, 0.0)]), None);
        assert_eq!(Estimate::of_ratio(&[]), None);
    }

    #[test]
    fn matches_a_textbook_interval() {
        let values: Vec<f64> = [-1.5, -1.0, -0.5, 0.0, 0.5, 1.0, 1.5].iter().map(|v| v + 2.0).collect();
        let estimate = Estimate::of(&values).expect("seven values");
        // s = 1.0801, t(0.975, 6) = 2.446912, n = 7.
        assert!((estimate.mean - 2.0).abs() < 1e-12);
        assert!((estimate.half_width.expect("more than one") - 0.998_947).abs() < 1e-5);
    }

    #[test]
    fn variation_common_to_both_sides_of_a_pair_does_not_widen_the_interval() {
        let estimate = Estimate::of_differences(&[11.0, 105.0, 1002.0], &[10.0, 102.0, 1000.0]);
        // 1, 3, 2: mean 2, s = 1, t(0.975, 2) = 4.302653, n = 3.
        let estimate = estimate.expect("three pairs");
        assert!((estimate.mean - 2.0).abs() < 1e-12);
        assert!((estimate.half_width.expect("more than one") - 2.484_138).abs() < 1e-5);
        assert_eq!(Estimate::of_differences(&[1.0, 2.0], &[1.0]), None);
        assert_eq!(Estimate::of_common_replicates(&[3.0, 9.0], &[1.0]).map(|one| one.mean), Some(2.0));
    }

    #[test]
    fn one_value_has_no_interval() {
        assert_eq!(Estimate::of(&[3.0]).and_then(|estimate| estimate.half_width), None);
        assert_eq!(Estimate::of(&[]), None);
    }
}
