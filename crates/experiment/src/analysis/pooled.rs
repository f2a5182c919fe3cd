//! Estimates a percentile, with a confidence interval, from the pooled observations of several runs.
//!
//! Averaging per-run percentiles is biased. For example, few 300 s runs of an M/M/1 queue at 90 % load see the long
//! queues that determine its 99th percentile, so the average is 3.5 s instead of 4.6 s.
//!
//! Runs are independent, but the observations within a run are not, so the interval treats each run as one sample. For
//! a given duration, the *excess* of a run is the number of its observations below that duration, minus the number
//! expected at the percentile. The interval contains every duration at which the mean excess is not significantly
//! different from zero (Woodruff, Confidence intervals for medians and other position measures, JASA 47, 1952). The
//! critical values come from bootstrapping whole runs, or from Student's t if there are fewer than ten runs. An
//! [`Estimate`] is symmetric, so it uses the longer side of the interval.
//!
//! For the 99th percentile of an M/M/1 queue, the 95 % intervals cover the true value 92 to 97 % of the time with 3 to
//! 30 long runs. With 300 s runs at 90 % load, coverage is 80 to 88 %, because most runs miss the tail.

use ceiling_core::metrics::Observations;
use ceiling_core::random::special::student_quantile;
use ceiling_core::random::{Address, Purpose, mixed};
use rand::RngExt;

use super::Estimate;

/// The minimum number of runs for bootstrapping.
const RESAMPLED_COUNT_MIN: usize = 10;
/// The number of bootstrap samples.
const SAMPLE_COUNT: usize = 400;
/// The probability in each tail outside a 95 % interval.
const TAIL: f64 = 0.025;

/// One run's contribution to a pooled percentile.
#[derive(Clone, Copy, Debug)]
pub struct Part<'a> {
    /// The run's observations.
    pub observed: &'a Observations,
    /// The percentile of this run by itself, in seconds.
    pub own_s: f64,
}

/// A percentile of the observations of several runs together.
#[derive(Debug)]
pub struct Pooled<'a> {
    parts: &'a [Part<'a>],
    ratio: f64,
    /// The indices of the runs, in ascending order of their own percentiles.
    ranked: Vec<usize>,
    /// The distinct values that the runs have stored, in ascending order.
    values_s: Vec<f32>,
    /// A cache of the excesses at each entry of `values_s`.
    excesses: Vec<Option<Excesses>>,
}

/// For each run, the number of observations below a value, minus the number expected at the percentile.
#[derive(Clone, Debug)]
struct Excesses {
    /// With observations equal to the value.
    through: Summed,
    /// Without observations equal to the value.
    before: Summed,
}

/// The excess of each run, and their sum, with which omitting a run takes constant time.
#[derive(Clone, Debug)]
struct Summed {
    per_run: Vec<f64>,
    sum: f64,
}

impl Summed {
    fn of(per_run: Vec<f64>) -> Summed {
        Summed { sum: per_run.iter().sum(), per_run }
    }
}

impl<'a> Pooled<'a> {
    /// Pools `parts` for the quantile `ratio`, such as 0.99. Returns `None` if there are no observations.
    pub fn new(parts: &'a [Part<'a>], ratio: f64) -> Option<Self> {
        let stored = parts.iter().flat_map(|part| part.observed.values_s());
        let mut values_s: Vec<f32> = stored.copied().collect();
        values_s.sort_unstable_by(f32::total_cmp);
        values_s.dedup();
        let excesses = vec![None; values_s.len()];
        let mut ranked: Vec<usize> = (0..parts.len()).collect();
        ranked.sort_by(|one, other| parts[*one].own_s.total_cmp(&parts[*other].own_s));
        (!values_s.is_empty()).then_some(Pooled { parts, ratio, ranked, values_s, excesses })
    }

    /// The percentile in seconds.
    pub fn percentile_s(&mut self) -> f64 {
        self.percentile_without(None)
    }

    /// Returns the percentile with its 95 % confidence interval. A single run gives no interval.
    pub fn estimate(&mut self, seed: u64) -> Estimate {
        let mean = self.percentile_s();
        let half_width = (self.parts.len() > 1).then(|| self.half_width(mean, seed));
        Estimate { mean, half_width, count: self.parts.len() }
    }

    /// Returns the jackknife pseudo-values, one per run, centered so that their mean is the pooled percentile. They may
    /// be negative.
    pub fn pseudo_values(&mut self) -> Vec<f64> {
        let (pooled_s, count) = (self.percentile_s(), self.parts.len());
        if count < 2 {
            return vec![pooled_s; count];
        }
        let without: Vec<f64> = (0..count).map(|run| self.percentile_without(Some(run))).collect();
        let mean = without.iter().sum::<f64>() / count as f64;
        without.into_iter().map(|one| pooled_s + (count - 1) as f64 * (mean - one)).collect()
    }

    /// Returns the pseudo-values, scaled around their mean so that their Student-t interval equals that of the
    /// estimate. Quantities that are derived from them run by run then get correct intervals.
    pub fn values(&mut self, seed: u64) -> Vec<f64> {
        let (values, estimate) = (self.pseudo_values(), self.estimate(seed));
        let Some(half_width) = estimate.half_width else { return values };
        let spread = |values: &[f64]| Estimate::of(values).and_then(|own| own.half_width).unwrap_or(0.0);
        let scaled = |values: &[f64], center: f64| {
            let widening = if spread(values) > 0.0 { half_width / spread(values) } else { 1.0 };
            values.iter().map(|value| estimate.mean + widening * (value - center)).collect()
        };
        let rounding = TIE_RATIO * estimate.mean.abs();
        if half_width <= rounding || spread(&values) > rounding {
            return scaled(&values, estimate.mean);
        }
        // With tied observations, all pseudo-values can be equal although the percentile is uncertain. The percentiles
        // of the single runs then give the spread, or random numbers if those are equal too.
        let mut own: Vec<f64> = self.parts.iter().map(|part| part.own_s).collect();
        if spread(&own) <= rounding {
            own = (0..own.len()).map(|run| mixed(seed, run as u64) as f64).collect();
        }
        scaled(&own, mean_and_error(&own).0)
    }

    /// Returns the pooled percentile, optionally excluding one run.
    fn percentile_without(&mut self, excluded: Option<usize>) -> f64 {
        // The pooled percentile lies between the per-run percentiles, which are exact.
        let own_s =
            || self.ranked.iter().filter(|run| Some(**run) != excluded).map(|run| self.parts[*run].own_s);
        let (least_s, most_s) = (own_s().next().unwrap_or(0.0), own_s().next_back().unwrap_or(0.0));
        let percentile_s =
            self.crossing(|excesses| excesses.sum - excluded.map_or(0.0, |run| excesses.per_run[run]));
        percentile_s.max(least_s).min(most_s)
    }

    /// Returns the length of the longer side of the confidence interval.
    fn half_width(&mut self, percentile_s: f64, seed: u64) -> f64 {
        let at = self.values_s.partition_point(|value_s| f64::from(*value_s) < percentile_s);
        let there = &self.excesses_at(at.min(self.values_s.len() - 1)).through.per_run;
        let [least, most] = critical_values(there, seed);
        let [lower_s, upper_s] = [least, most].map(|errors| {
            self.crossing(|excesses| {
                let (mean, error) = mean_and_error(&excesses.per_run);
                mean - errors * error
            })
        });
        (percentile_s - lower_s).max(upper_s - percentile_s).max(0.0)
    }

    /// The duration in seconds at which a rising function of the excesses is zero.
    fn crossing(&mut self, score: impl Fn(&Summed) -> f64) -> f64 {
        let (mut from, mut to) = (0, self.values_s.len() - 1);
        while from < to {
            let middle = from.midpoint(to);
            let is_reached = score(&self.excesses_at(middle).through) > -ROUNDING;
            if is_reached { to = middle } else { from = middle + 1 }
        }
        let value_s = f64::from(self.values_s[from]);
        let before = score(&self.excesses_at(from).before);
        if before <= ROUNDING || from == 0 {
            return decimal(value_s);
        }
        let last = score(&self.excesses_at(from - 1).through);
        let last_s = f64::from(self.values_s[from - 1]);
        decimal(last_s + (value_s - last_s) * -last / (before - last))
    }

    fn excesses_at(&mut self, index: usize) -> &Excesses {
        let value_s = self.values_s[index];
        let excess = |part: &Part<'_>| {
            let expected_count = self.ratio * part.observed.count() as f64;
            let [through, before] = part.observed.ranks_of(value_s);
            (through - expected_count, before - expected_count)
        };
        self.excesses[index].get_or_insert_with(|| {
            let (through, before) = self.parts.iter().map(excess).unzip();
            Excesses { through: Summed::of(through), before: Summed::of(before) }
        })
    }
}

/// Excesses closer to zero than this are floating-point error, and are treated as zero.
const ROUNDING: f64 = 1e-6;

/// Values whose interval is narrower than this fraction of their mean differ only by rounding.
const TIE_RATIO: f64 = 1e-12;

/// The value rounded to seven digits.
fn decimal(value: f64) -> f64 {
    (value as f32).to_string().parse().unwrap_or(value)
}

/// The mean of values, and its standard error.
fn mean_and_error(values: &[f64]) -> (f64, f64) {
    let count = values.len() as f64;
    let (sum, squares) =
        values.iter().fold((0.0, 0.0), |(sum, squares), value| (sum + value, squares + value * value));
    let mean = sum / count;
    (mean, ((squares / count - mean * mean).max(0.0) / (count - 1.0)).sqrt())
}

/// Returns the lower and upper 95 % critical values for the mean of `values`, in standard errors.
fn critical_values(values: &[f64], seed: u64) -> [f64; 2] {
    let count = values.len();
    let student = student_quantile((count - 1) as f64, 1.0 - TAIL);
    if count < RESAMPLED_COUNT_MIN {
        return [-student, student];
    }
    let (mean, _) = mean_and_error(values);
    let centred: Vec<f64> = values.iter().map(|value| value - mean).collect();
    let mut random = Address { seed, purpose: Purpose::Resampling, entity: 0, index: 0 }.generator();
    let mut sample = vec![0.0; count];
    let mut draw = || {
        sample.fill_with(|| centred[random.random_range(0..count as u32) as usize]);
        let (mean, error) = mean_and_error(&sample);
        mean / error
    };
    let mut drawn: Vec<f64> = (0..SAMPLE_COUNT).map(|_| draw()).filter(|errors| errors.is_finite()).collect();
    drawn.sort_unstable_by(f64::total_cmp);
    let outside = (TAIL * drawn.len() as f64) as usize;
    match drawn.as_slice() {
        [] => [-student, student],
        drawn => [drawn[outside], drawn[drawn.len() - 1 - outside]],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn percentile_s(pooled: &mut Pooled<'_>) -> f64 {
        pooled.percentile_s()
    }

    /// Simulates `count` M/M/1 queues at 90 % load for 300 s with Lindley's recursion, and returns their sorted sojourn
    /// times. The steady-state 99th percentile is 4.605 s.
    fn queues(count: u64, seed: u64) -> Vec<Vec<f64>> {
        let exponential = |random: &mut rand_chacha::ChaCha8Rng, mean_s: f64| {
            -libm::log(1.0 - random.random::<f64>()) * mean_s
        };
        let simulate = |entity| {
            let mut random = Address { seed, purpose: Purpose::Own, entity, index: 0 }.generator();
            let (mut now_s, mut stay_s, mut stays_s) = (0.0, 0.0_f64, Vec::new());
            while now_s < 350.0 {
                let gap_s = exponential(&mut random, 1.0 / 9.0);
                stay_s = (stay_s - gap_s).max(0.0) + exponential(&mut random, 0.1);
                now_s += gap_s;
                if now_s > 50.0 {
                    stays_s.push(stay_s);
                }
            }
            stays_s.sort_unstable_by(f64::total_cmp);
            stays_s
        };
        (0..count).map(simulate).collect()
    }

    fn percentile(sorted: &[f64], ratio: f64) -> f64 {
        sorted[(ratio * sorted.len() as f64).ceil() as usize - 1]
    }

    /// Pools the 99th percentile of `runs`, and passes it to `query`.
    fn pooled<T>(runs: &[Vec<f64>], query: impl FnOnce(&mut Pooled<'_>) -> T) -> T {
        let observed = |run: &Vec<f64>| Observations::of(run.len() as u64, |rank| run[rank as usize - 1]);
        let observations: Vec<Observations> = runs.iter().map(observed).collect();
        let part = |(observed, run): (_, &Vec<f64>)| Part { observed, own_s: percentile(run, 0.99) };
        let parts: Vec<Part<'_>> = observations.iter().zip(runs).map(part).collect();
        query(&mut Pooled::new(&parts, 0.99).expect("something was observed"))
    }

    #[test]
    fn the_pooled_percentile_matches_the_percentile_of_all_observations() {
        let (mut pooled_s, mut averaged_s) = (0.0, 0.0);
        for seed in 0..20 {
            let runs = queues(10, seed);
            let found_s = pooled(&runs, percentile_s);
            let mut all: Vec<f64> = runs.iter().flatten().copied().collect();
            all.sort_unstable_by(f64::total_cmp);
            let expected_s = percentile(&all, 0.99);
            assert!((found_s / expected_s - 1.0).abs() < 0.01, "{found_s} and {expected_s}");
            pooled_s += found_s / 20.0;
            averaged_s += runs.iter().map(|run| percentile(run, 0.99)).sum::<f64>() / 200.0;
        }
        assert!((pooled_s - 4.4).abs() < 0.4 && averaged_s < 3.8, "{pooled_s} and {averaged_s}");
    }

    #[test]
    fn many_short_runs_give_an_unbiased_percentile() {
        let mut random = Address { seed: 1, purpose: Purpose::Own, entity: 0, index: 0 }.generator();
        let run = |_| {
            let mut values_s: Vec<f64> = (0..500).map(|_| random.random()).collect();
            values_s.sort_unstable_by(f64::total_cmp);
            values_s
        };
        let runs: Vec<Vec<f64>> = (0..200).map(run).collect();
        let found_s = pooled(&runs, percentile_s);
        let above_count = runs.iter().flatten().filter(|value_s| **value_s > found_s).count();
        assert!(
            above_count.abs_diff(1_000) <= 20,
            "{above_count} of 100,000 values are above the 99th percentile"
        );
    }

    #[test]
    fn few_values_are_pooled_exactly() {
        let runs = [vec![1.1, 1.2, 6.1], vec![0.1; 57]];
        assert_eq!(pooled(&runs, percentile_s), 6.1);
        assert_eq!(
            pooled(&runs[..1], |pooled| pooled.estimate(1)),
            Estimate { mean: 6.1, half_width: None, count: 1 }
        );
    }

    #[test]
    fn constant_observations_give_a_zero_width_interval() {
        let runs = vec![vec![6.1; 1_000]; 12];
        let estimate = pooled(&runs, |pooled| pooled.estimate(1));
        assert_eq!(estimate, Estimate { mean: 6.1, half_width: Some(0.0), count: 12 });
    }

    #[test]
    fn per_run_values_reproduce_the_estimate_and_its_interval() {
        for count in [3, 12] {
            let runs = queues(count, 5);
            let (estimate, values) = pooled(&runs, |pooled| (pooled.estimate(1), pooled.values(1)));
            let from_values = Estimate::of(&values).expect("there are values");
            assert!((from_values.mean - estimate.mean).abs() < 1e-9);
            let [found, expected] = [from_values, estimate].map(|one| one.half_width.expect("several runs"));
            assert!((found - expected).abs() < 1e-9, "{found} and {expected}");
        }
    }

    /// The required coverage is below the nominal 95 %, because few runs see the longest queues. For comparison,
    /// averaging the percentiles of ten runs gives a coverage of only 25 %.
    #[test]
    fn intervals_usually_cover_the_theoretical_percentile() {
        ceiling_testing::two_forms!();
        // The quick form's limit is two standard errors lower.
        let (seed_count, ratio_min) = ceiling_testing::sized((20, 0.55), (200, 0.75));
        for count in [3, 10] {
            let covers = |seed: &u64| {
                let Estimate { mean, half_width, .. } =
                    pooled(&queues(count, 100 + seed), |pooled| pooled.estimate(*seed));
                half_width.is_some_and(|half| (mean - 4.605).abs() <= half)
            };
            let coverage = (0..seed_count).filter(covers).count() as f64 / seed_count as f64;
            ceiling_testing::record(coverage);
            assert!(coverage > ratio_min, "{coverage} with {count} runs");
        }
    }
}
