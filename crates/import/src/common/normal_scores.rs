//! Replaces values with the normal quantiles of their ranks.

use ceiling_core::random::normal_quantile;

/// Converts values to normal scores. Ties get the same score, because breaking them in input order would create a false
/// correlation.
pub(crate) fn normal_scores(values: &[i64]) -> Vec<f64> {
    let mut sorted = values.to_vec();
    sorted.sort_unstable();
    let score = |value: &i64| {
        let ranks =
            sorted.partition_point(|other| other < value) + sorted.partition_point(|other| other <= value);
        normal_quantile(ranks as f64 / (2 * values.len()) as f64)
    };
    values.iter().map(score).collect()
}
