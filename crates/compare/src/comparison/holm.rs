//! Holm's correction for multiple tests, at a family-wise error rate of 5 %.

/// The family-wise error rate.
pub(super) const ERROR_RATIO: f64 = 0.05;

/// Returns, for each test, whether it rejects its null hypothesis.
///
/// This is the step-down procedure of S. Holm, "A simple sequentially rejective multiple test procedure" (1979). The
/// smallest p-value is compared with α ÷ m, the next with α ÷ (m − 1), and so on until one is too large. It is valid
/// for any dependence between the tests.
pub(super) fn rejections(p_values: &[f64]) -> Vec<bool> {
    let mut order: Vec<usize> = (0..p_values.len()).collect();
    order.sort_by(|one, other| p_values[*one].total_cmp(&p_values[*other]));
    let mut rejected = vec![false; p_values.len()];
    let steps = order.iter().enumerate();
    let is_small =
        |step: usize, index: usize| p_values[index] <= ERROR_RATIO / (p_values.len() - step) as f64;
    for (_, index) in steps.take_while(|(step, index)| is_small(*step, **index)) {
        rejected[*index] = true;
    }
    rejected
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stops_at_the_first_test_that_does_not_reject() {
        // 0.01 ≤ 0.05/4 and 0.015 ≤ 0.05/3, but 0.03 > 0.05/2. The procedure stops there, although 0.04 ≤ 0.05/1.
        assert_eq!(rejections(&[0.03, 0.01, 0.04, 0.015]), [false, true, false, true]);
    }

    #[test]
    fn a_single_test_needs_no_correction() {
        assert_eq!(rejections(&[0.049]), [true]);
        assert_eq!(rejections(&[]), [false; 0]);
    }
}
