//! Checks whether the confidence interval of a mean is narrow enough.

use ceiling_core::metrics::MetricKey;

use super::Estimate;

/// The target width of confidence intervals.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Precision {
    /// The maximum half-width of a 95 % confidence interval, as a fraction of the mean.
    pub half_width_ratio_max: f64,
    /// The maximum number of replicates per cell, even if the target is not met.
    pub replicate_count_max: u32,
}

impl Precision {
    /// The metrics that must meet the target.
    pub const METRICS: [MetricKey; 4] = [
        MetricKey::Throughput,
        MetricKey::TaskLatencyMean,
        MetricKey::CoordinationLatencyMean,
        MetricKey::HottestStation,
    ];

    /// The minimum number of replicates to add at a time. Intervals from two or three replicates are unreliable.
    pub const BLOCK_MIN: u32 = 4;

    /// Returns `true` if the confidence interval of the mean of `values` is narrow enough, if there are no values, or
    /// if the mean is zero.
    pub fn is_met(&self, values: &[f64]) -> bool {
        match Estimate::of(values) {
            None => true,
            Some(estimate) if estimate.mean == 0.0 => true,
            Some(Estimate { half_width: None, .. }) => false,
            Some(Estimate { mean, half_width: Some(half_width), .. }) => {
                half_width <= self.half_width_ratio_max * mean.abs()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_met(percent: f64, values: &[f64]) -> bool {
        let precision = Precision { half_width_ratio_max: percent / 100.0, replicate_count_max: 100 };
        precision.is_met(values)
    }

    #[test]
    fn precision_is_relative_to_the_mean() {
        // Mean 2, s = 1, n = 3: half-width t(0.975, 2) ÷ √3 = 2.4841, which is 124.2 % of the mean.
        let values = [1.0, 3.0, 2.0];
        assert!(is_met(125.0, &values));
        assert!(!is_met(124.0, &values));
    }

    #[test]
    fn one_value_is_imprecise_but_no_values_or_all_zeros_are_precise() {
        assert!(!is_met(100.0, &[5.0]));
        assert!(is_met(1.0, &[]));
        assert!(is_met(1.0, &[0.0, 0.0]));
    }
}
