//! Estimates the exponent with which a metric grows with the agent count.

use ceiling_numbers::least_squares_slope;

/// Returns the least-squares slope of ln y against ln x: 0 for a constant, 1 for linear growth and 2 for quadratic
/// growth. Returns `None` if there are fewer than two distinct x values, or if any value is not positive.
pub fn log_log_slope(points: &[(f64, f64)]) -> Option<f64> {
    let is_positive = |(x, y): &(f64, f64)| *x > 0.0 && *y > 0.0;
    if !points.iter().all(is_positive) {
        return None;
    }
    let logs: Vec<(f64, f64)> = points.iter().map(|(x, y)| (libm::log(*x), libm::log(*y))).collect();
    least_squares_slope(&logs)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_exponent_of_a_power_law_is_recovered() {
        for power in [-1, 0, 1, 2] {
            let points = [10.0_f64, 100.0, 250.0].map(|x| (x, 3.0 * libm::pow(x, f64::from(power))));
            let slope = log_log_slope(&points).expect("all are above zero");
            assert!((slope - f64::from(power)).abs() < 1e-12, "{slope}");
        }
    }

    #[test]
    fn there_is_no_slope_for_a_single_x_or_a_zero_value() {
        assert_eq!(log_log_slope(&[(10.0, 1.0)]), None);
        assert_eq!(log_log_slope(&[(10.0, 1.0), (10.0, 2.0)]), None);
        assert_eq!(log_log_slope(&[(10.0, 0.0), (20.0, 2.0)]), None);
    }
}
