//! Percentiles: exact mean and maximum of durations, and quantiles that are exact for small runs and have three digits
//! otherwise.

use super::Observations;

/// Up to this many values are stored one by one, so that quantiles are exact.
const EXACT_COUNT_MAX: usize = 65_536;
/// Number of values that are moved into the histogram at once. That is faster than one by one, and they fit into the L1
/// cache.
const BATCH: usize = 1_024;
/// Number of histogram bins between a value and its double, as a power of two: this gives three digits.
const BINS_PER_DOUBLING: u32 = 10;

/// The number of values in each bin. The bins are those of an HDR histogram (Tene 2012) with three digits.
#[derive(Clone, Debug)]
struct Histogram(Vec<u64>);

/// A collection of durations in nanoseconds.
#[derive(Clone, Debug)]
pub struct Percentiles {
    /// All values, or those that are not in the histogram yet.
    exact: Vec<u64>,
    /// Number of values in `exact` at which they are moved to the histogram.
    exact_count_end: usize,
    histogram: Option<Histogram>,
    sum_ns: u128,
    max_ns: u64,
    count: u64,
}

impl Default for Percentiles {
    fn default() -> Self {
        Percentiles {
            exact: Vec::new(),
            exact_count_end: EXACT_COUNT_MAX + 1,
            histogram: None,
            sum_ns: 0,
            max_ns: 0,
            count: 0,
        }
    }
}

impl Percentiles {
    /// An empty collection with memory for the exact values. During a run, only the histogram is allocated, if it is
    /// needed.
    pub fn with_room() -> Self {
        Percentiles { exact: Vec::with_capacity(EXACT_COUNT_MAX + 1), ..Percentiles::default() }
    }

    /// Adds a value of `ns` nanoseconds.
    #[inline]
    pub fn record(&mut self, ns: u64) {
        self.sum_ns += u128::from(ns);
        self.max_ns = self.max_ns.max(ns);
        self.count += 1;
        self.exact.push(ns);
        if self.exact.len() == self.exact_count_end {
            self.spill();
        }
    }

    /// Number of values.
    pub fn count(&self) -> u64 {
        self.count
    }

    /// Mean in seconds, if there is any value.
    pub fn mean_s(&self) -> Option<f64> {
        (self.count > 0).then(|| self.sum_ns as f64 / self.count as f64 / 1e9)
    }

    /// Largest value in seconds, if there is any.
    pub fn max_s(&self) -> Option<f64> {
        (self.count > 0).then(|| self.max_ns as f64 / 1e9)
    }

    /// The nearest-rank quantile in seconds for each of `ratios`; `None` without values.
    pub fn quantiles_s<const COUNT: usize>(&mut self, ratios: [f64; COUNT]) -> [Option<f64>; COUNT] {
        if self.histogram.is_some() {
            self.spill();
        }
        self.exact.sort_unstable();
        ratios.map(|ratio| self.quantile_ns(ratio).map(|ns| ns as f64 / 1e9))
    }

    /// The distribution in compact form, for pooling with other runs.
    pub fn observations(&mut self) -> Observations {
        if self.histogram.is_some() {
            self.spill();
        }
        self.exact.sort_unstable();
        let Some(histogram) = &self.histogram else {
            return Observations::of(self.count, |rank| self.exact[rank as usize - 1] as f64 / 1e9);
        };
        let mut steps = histogram.steps();
        let (mut cumulative, mut value_ns) = (0, 0);
        Observations::of(self.count, |rank| {
            while cumulative < rank
                && let Some((count, largest_ns)) = steps.next()
            {
                cumulative += count;
                value_ns = largest_ns;
            }
            value_ns.min(self.max_ns) as f64 / 1e9
        })
    }

    /// The quantile at `ratio`. `exact` must be sorted.
    fn quantile_ns(&self, ratio: f64) -> Option<u64> {
        if self.count == 0 {
            return None;
        }
        let rank = (ratio * self.count as f64).ceil().max(1.0) as usize;
        match &self.histogram {
            Some(histogram) => Some(histogram.value_at(rank as u64).min(self.max_ns)),
            None => Some(self.exact[rank.min(self.exact.len()) - 1]),
        }
    }

    /// Moves all values of `exact` into the histogram.
    #[inline(never)]
    fn spill(&mut self) {
        let histogram = self.histogram.get_or_insert_with(Histogram::empty);
        self.exact.drain(..).for_each(|value| histogram.0[Histogram::bin_of(value)] += 1);
        self.exact_count_end = BATCH;
    }
}

impl Histogram {
    fn empty() -> Self {
        Histogram(vec![0; Histogram::bin_of(u64::MAX) + 1])
    }

    /// Values of up to eleven bits have a bin each. For larger ones, the bin depends on the first eleven bits.
    #[inline]
    fn bin_of(value: u64) -> usize {
        let shift = (value | 1 << BINS_PER_DOUBLING).ilog2() - BINS_PER_DOUBLING;
        ((shift as usize) << BINS_PER_DOUBLING) + (value >> shift) as usize
    }

    /// The largest value in a bin.
    fn largest_in(bin: usize) -> u64 {
        let shift = (bin >> BINS_PER_DOUBLING).saturating_sub(1);
        let first_bits = (bin - (shift << BINS_PER_DOUBLING)) as u64;
        (first_bits << shift) + ((1 << shift) - 1)
    }

    /// The number of values in each bin that is not empty, with the largest value of the bin.
    fn steps(&self) -> impl Iterator<Item = (u64, u64)> {
        let recorded = self.0.iter().enumerate().filter(|(_, count)| **count > 0);
        recorded.map(|(bin, count)| (*count, Histogram::largest_in(bin)))
    }

    /// The value of a rank, counted from one; the largest in its bin.
    fn value_at(&self, rank: u64) -> u64 {
        let mut cumulative = 0;
        let step = self.steps().find(|(count, _)| {
            cumulative += count;
            cumulative >= rank
        });
        step.map_or(0, |(_, value)| value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::mixed;

    #[test]
    fn small_collections_are_exact() {
        let mut percentiles = Percentiles::with_room();
        for second in (1..=100).rev() {
            percentiles.record(second * 1_000_000_000);
        }
        assert_eq!(percentiles.quantiles_s([0.5, 0.99, 1.0]), [Some(50.0), Some(99.0), Some(100.0)]);
        assert_eq!(percentiles.mean_s(), Some(50.5));
    }

    #[test]
    fn large_collections_keep_three_digits() {
        let mut percentiles = Percentiles::with_room();
        for ns in 1..=1_000_000_u64 {
            percentiles.record(ns * 1_000);
        }
        let [p99] = percentiles.quantiles_s([0.99]);
        assert!((p99.expect("there are values") / 0.99 - 1.0).abs() < 1e-3);
        assert_eq!(percentiles.max_s(), Some(1.0));
    }

    #[test]
    fn observations_have_the_percentiles() {
        for count in [100, 1_000_000_u64] {
            let mut percentiles = Percentiles::with_room();
            (1..=count).for_each(|ns| percentiles.record(ns * 1_000));
            let [p99] = percentiles.quantiles_s([0.99]).map(|value| value.expect("there are values"));
            let rank = percentiles.observations().ranks_of(p99 as f32)[0];
            assert!((rank / count as f64 - 0.99).abs() < 1e-4, "{rank} of {count}");
        }
    }

    /// Uses values of all magnitudes, and more of them than are stored exactly.
    #[test]
    fn quantiles_are_those_of_the_published_histogram() {
        let mut percentiles = Percentiles::with_room();
        let mut published = hdrhistogram::Histogram::<u64>::new_with_bounds(1, i64::MAX as u64, 3).unwrap();
        for draw in 0..200_000 {
            let ns = mixed(1, draw) >> (1 + mixed(2, draw) % 63);
            percentiles.record(ns);
            published.record(ns).unwrap();
        }
        let ratios = [0.001, 0.02, 0.25, 0.5, 0.75, 0.95, 0.99, 0.999, 1.0];
        let largest_ns = percentiles.max_ns;
        let expected =
            ratios.map(|ratio| Some(published.value_at_quantile(ratio).min(largest_ns) as f64 / 1e9));
        assert_eq!(percentiles.quantiles_s(ratios), expected);
    }

    #[test]
    fn an_empty_collection_has_no_percentile() {
        assert_eq!(Percentiles::with_room().quantiles_s([0.5]), [None]);
    }
}
