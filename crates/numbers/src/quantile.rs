//! Selects quantiles of values that are sorted in ascending order.
//!
//! Neither definition interpolates. They differ only if `ratio` × count is a whole number: the nearest rank then takes
//! the lower of two values, and the upper quantile takes the higher.

/// The smallest value that at least the fraction `ratio` of the values do not exceed. `None` without values.
pub fn nearest_rank<T: Copy>(sorted: &[T], ratio: f64) -> Option<T> {
    sorted.get(nearest_rank_index(sorted.len(), ratio)).copied()
}

/// The index of the [`nearest_rank`] among `count` values, for callers that select without sorting.
pub fn nearest_rank_index(count: usize, ratio: f64) -> usize {
    ((ratio * count as f64).ceil() as usize).saturating_sub(1)
}

/// The smallest value that more than the fraction `ratio` of the values do not exceed. `None` without values, or if
/// `ratio` is 1.
pub fn upper_quantile<T>(sorted: &[T], ratio: f64) -> Option<&T> {
    sorted.get((ratio * sorted.len() as f64) as usize)
}

/// The middle value, or the higher of the two middle values. `None` without values.
pub fn upper_median<T: Copy>(sorted: &[T]) -> Option<T> {
    upper_quantile(sorted, 0.5).copied()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_definitions_differ_only_between_two_values() {
        let (sorted, ratios) = ([1, 2, 3, 4], [0.0, 0.5, 0.6, 1.0]);
        assert_eq!(ratios.map(|ratio| nearest_rank(&sorted, ratio)), [1, 2, 3, 4].map(Some));
        assert_eq!(ratios.map(|ratio| upper_quantile(&sorted, ratio)), [Some(&1), Some(&3), Some(&3), None]);
        assert_eq!([upper_median(&sorted), upper_median(&sorted[..3])], [Some(3), Some(2)]);
    }

    #[test]
    fn an_empty_sample_has_no_quantile() {
        assert_eq!([nearest_rank::<u8>(&[], 0.5), upper_median(&[])], [None, None]);
    }

    #[test]
    fn rounding_errors_do_not_shift_the_90th_percentile() {
        assert!(
            (1..100_000_usize).all(|count| nearest_rank_index(count, 0.9) == (count * 9).div_ceil(10) - 1)
        );
    }
}
