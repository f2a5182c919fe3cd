//! A compact distribution of the durations in a run.
//!
//! Replicates are pooled by their distributions, because the mean of the percentiles of short runs is not the
//! percentile of all values. Up to 49 values are stored exactly. For more values, 49 fixed quantiles are stored. Their
//! tail probabilities are Renard's preferred numbers (ten per decade), which include the 50th, 90th and 99th
//! percentiles. Between two quantiles, the logarithm of the tail probability is interpolated linearly, which suits the
//! exponential tail of a queue. The relative error of the tail probability is below 1 %.

use serde::{Deserialize, Deserializer, Serialize, de};

/// The fraction of values above each stored quantile.
const TAIL_PROBABILITIES: [f64; 49] = [
    1.0, 0.95, 0.9, 0.85, 0.8, 0.75, 0.7, 0.65, 0.6, 0.55, 0.5, 0.4, 0.315, 0.25, 0.2, 0.16, 0.125, //
    0.1, 0.08, 0.063, 0.05, 0.04, 0.0315, 0.025, 0.02, 0.016, 0.0125, //
    0.01, 0.008, 0.0063, 0.005, 0.004, 0.00315, 0.0025, 0.002, 0.0016, 0.00125, //
    0.001, 0.0008, 0.00063, 0.0005, 0.0004, 0.000315, 0.00025, 0.0002, 0.00016, 0.000125, //
    0.0001, 0.0,
];

/// The distribution of some durations.
#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct Observations {
    count: u64,
    /// The stored values in seconds, ascending, each at its [`rank`]. `f32` is precise enough for any interval.
    values_s: Box<[f32]>,
}

impl<'de> Deserialize<'de> for Observations {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        struct Unchecked {
            count: u64,
            values_s: Vec<f32>,
        }
        let Unchecked { count, values_s } = Unchecked::deserialize(deserializer)?;
        Observations::from_parts(count, values_s).ok_or_else(|| de::Error::custom("invalid observations"))
    }
}

/// The rank of the stored value at `index`: the number of values that are not larger, including itself.
fn rank(index: usize, count: u64) -> u64 {
    if count <= TAIL_PROBABILITIES.len() as u64 {
        return index as u64 + 1;
    }
    ((1.0 - TAIL_PROBABILITIES[index]) * count as f64).ceil().max(1.0) as u64
}

impl Observations {
    /// The distribution of `count` values. `value_s` returns the value at a rank, in seconds; it is called with
    /// ascending ranks from 1.
    pub fn of(count: u64, mut value_s: impl FnMut(u64) -> f64) -> Self {
        let kept_count = count.min(TAIL_PROBABILITIES.len() as u64) as usize;
        let values_s = (0..kept_count).map(|index| value_s(rank(index, count)) as f32).collect();
        Observations { count, values_s }
    }

    /// Restores a distribution from its stored values; `None` if they are invalid.
    pub fn from_parts(count: u64, values_s: Vec<f32>) -> Option<Self> {
        let is_whole = values_s.len() as u64 == count.min(TAIL_PROBABILITIES.len() as u64);
        (is_whole && values_s.is_sorted()).then(|| Observations { count, values_s: values_s.into() })
    }

    /// Number of values.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// The stored values, in seconds, ascending.
    pub fn values_s(&self) -> &[f32] {
        &self.values_s
    }

    /// The histogram between the stored values: the midpoint of each bin in seconds, and its count.
    pub fn classes(&self) -> impl Iterator<Item = (f64, f64)> {
        self.values_s.iter().enumerate().map(|(index, upper_s)| {
            let count =
                rank(index, self.count) - index.checked_sub(1).map_or(0, |before| rank(before, self.count));
            let lower_s = if count > 1 { self.values_s[index - 1] } else { *upper_s };
            (f64::from(lower_s.midpoint(*upper_s)), count as f64)
        })
    }

    /// The number of values that are not larger than `value_s`, and of those that are smaller. Between stored values
    /// they are interpolated.
    pub fn ranks_of(&self, value_s: f32) -> [f64; 2] {
        let through = self.values_s.partition_point(|kept| *kept <= value_s);
        let before = self.values_s.partition_point(|kept| *kept < value_s);
        if self.count == self.values_s.len() as u64 {
            return [through as f64, before as f64];
        }
        [self.interpolated_rank(through, value_s), self.interpolated_rank(before, value_s)]
    }

    /// The interpolated rank of a value between the stored ones at `index − 1` and `index`.
    fn interpolated_rank(&self, index: usize, value_s: f32) -> f64 {
        let all = self.count as f64;
        let (Some(before), Some(next_s)) = (index.checked_sub(1), self.values_s.get(index)) else {
            return if index == 0 { 0.0 } else { all };
        };
        let before_s = self.values_s[before];
        // If the next value is stored twice, many values are equal to it, so there is nothing to interpolate.
        let is_step = self.values_s.get(index + 1) == Some(next_s);
        let fraction =
            if is_step { 0.0 } else { f64::from(value_s - before_s) / f64::from(next_s - before_s) };
        let [above, above_next] = [before, index].map(|index| all - rank(index, self.count) as f64);
        // The next stored value is itself still above. Without it, each run would lose half a value from its tail.
        all - above * libm::pow(((above_next + 1.0) / above).min(1.0), fraction)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn small_samples_are_stored_exactly() {
        let observed = Observations::of(10, |rank| rank as f64);
        assert_eq!(observed.ranks_of(3.0), [3.0, 2.0]);
        assert_eq!(observed.ranks_of(0.5), [0.0, 0.0]);
        assert_eq!(observed.ranks_of(99.0), [10.0, 10.0]);
    }

    /// For an exponential distribution with mean 1, the tail probability at x is e⁻ˣ.
    #[test]
    fn the_tail_probability_is_accurate_to_one_percent() {
        let count = 1_000_000;
        let observed = Observations::of(count, |rank| -libm::log(1.0 - (rank as f64 - 0.5) / count as f64));
        for step in 1..90 {
            let value_s = step as f32 / 10.0;
            let above = 1.0 - observed.ranks_of(value_s)[0] / count as f64;
            let expected = libm::exp(-f64::from(value_s));
            assert!((above / expected - 1.0).abs() < 0.01, "{above} and {expected} above {value_s}");
        }
    }

    #[test]
    fn tied_values_form_a_step() {
        // Half of the values are 1 s, and half are 2 s.
        let observed = Observations::of(1_000, |rank| if rank <= 500 { 1.0 } else { 2.0 });
        assert_eq!(
            [0.9, 1.0, 1.5, 2.0].map(|value_s| observed.ranks_of(value_s)[0]),
            [0.0, 500.0, 500.0, 1_000.0]
        );
        assert_eq!([1.0, 2.0].map(|value_s| observed.ranks_of(value_s)[1]), [0.0, 500.0]);
    }

    #[test]
    fn from_parts_restores_valid_distributions_only() {
        let observed = Observations::of(100_000, |rank| rank as f64);
        let again = Observations::from_parts(observed.count(), observed.values_s().to_vec());
        assert_eq!(again, Some(observed));
        assert_eq!(Observations::from_parts(3, vec![1.0, 2.0]), None);
        assert_eq!(Observations::from_parts(2, vec![2.0, 1.0]), None);
    }
}
