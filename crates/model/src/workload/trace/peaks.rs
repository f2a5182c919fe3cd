//! Finds the windows of a trace whose load exceeds the rest by more than chance.
//!
//! The scan statistic (Kulldorff 1997) takes the window whose load is least likely at a constant rate. If chance does not
//! explain it, the search goes on within that window and on both sides of it. The busiest of the windows that it finds is
//! the peak. So a rush hour is judged as a whole, and not by the five minutes of it that chance has made the busiest.

use std::ops::Range;

use ceiling_core::kernel::SimDuration;

use super::density::{Amounts, Density};

/// The shortest window has this many cells, and longer ones start this fraction of their length apart.
const CELL_COUNT: usize = 16;
/// The factor from one length of the windows to the next.
const LENGTH_FACTOR: f64 = 1.1;
/// The logarithm of the likelihood ratio must exceed that of the number of windows by this much. About one trace in
/// a hundred with a constant rate then has a peak.
const EVIDENCE_MIN: f64 = 7.0;
/// The spread of the arrivals is measured in blocks of at least this many rows and cells.
const BLOCK_ROW_COUNT: f64 = 10.0;
const BLOCK_CELL_COUNT: usize = 3;
/// The median of a chi-squared variable with one degree of freedom, and its relative error times the root of the sample size.
const CHI_SQUARED_MEDIAN: f64 = 0.455;
const MEDIAN_ERROR: f64 = 2.33;
/// The variance of the most regular arrivals, as a fraction of a Poisson count's.
const DISPERSION_MIN: f64 = 0.1;
/// Two peaks are the same if they share this fraction of the time that they cover.
const SHARED_RATIO_MIN: f64 = 0.8;
/// The most peaks of a trace.
const PEAK_COUNT_MAX: usize = 16;

/// A peak of a trace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peak {
    /// Its times since the first row.
    pub span: Range<SimDuration>,
    /// The rows in it.
    pub row_count: u64,
}

/// One series of a trace, in cells of equal length.
struct Series {
    /// The sums before each cell, and at the end.
    before: Vec<Amounts>,
    /// The shortest window, in cells.
    length_min: usize,
    /// The variance of a count of rows, as a multiple of its mean.
    dispersion: f64,
}

impl Peak {
    /// The peaks of the rows, the work, the tokens and each kind in a trace of this `length`. Each lasts for at least
    /// `length_min`, and the times of the rows have this `quantum`.
    pub fn all(
        density: &Density,
        length: SimDuration,
        length_min: SimDuration,
        quantum: SimDuration,
    ) -> Vec<Peak> {
        let cell_ns =
            (length_min.as_ns() / CELL_COUNT as u64).max(density.width().as_ns()).max(quantum.as_ns());
        let of_bins = |bins| Series::new(bins, density.width(), cell_ns, length, length_min);
        let Some(rows) = density.series().next().map(of_bins) else { return Vec::new() };
        let mut found: Vec<(f64, Range<usize>)> =
            density.series().filter_map(|bins| of_bins(bins).peak()).collect();
        found.sort_by(|one, other| other.0.total_cmp(&one.0));
        let mut distinct: Vec<Range<usize>> = Vec::new();
        for (_, cells) in found {
            if distinct.len() < PEAK_COUNT_MAX && distinct.iter().all(|known| !are_alike(known, &cells)) {
                distinct.push(cells);
            }
        }
        let time = |cell: usize| SimDuration::from_ns(cell as u64 * cell_ns).min(length);
        let of_cells = |cells: Range<usize>| Peak {
            span: time(cells.start)..time(cells.end),
            row_count: rows.sums(&cells).count.round() as u64,
        };
        distinct.into_iter().map(of_cells).collect()
    }
}

fn are_alike(one: &Range<usize>, other: &Range<usize>) -> bool {
    let shared_count = one.end.min(other.end).saturating_sub(one.start.max(other.start));
    shared_count as f64 >= SHARED_RATIO_MIN * (one.len() + other.len() - shared_count) as f64
}

impl Series {
    fn new(
        bins: &[(u32, Amounts)],
        width: SimDuration,
        cell_ns: u64,
        length: SimDuration,
        length_min: SimDuration,
    ) -> Series {
        let cell_count = length.as_ns().div_ceil(cell_ns).max(1) as usize;
        let mut before = vec![Amounts::default(); cell_count + 1];
        for (bin, amounts) in bins {
            // A bin is no wider than a cell, so it lies in at most two.
            let from_ns = u64::from(*bin) * width.as_ns();
            let cell = (from_ns / cell_ns) as usize;
            let first_ratio = ((cell_ns - from_ns % cell_ns) as f64 / width.as_ns() as f64).min(1.0);
            for (index, ratio) in [(cell + 1, first_ratio), (cell + 2, 1.0 - first_ratio)] {
                let index = index.min(cell_count);
                before[index] = before[index].plus(ratio, *amounts);
            }
        }
        for index in 1..before.len() {
            before[index] = before[index].plus(1.0, before[index - 1]);
        }
        let length_min = ((length_min.as_ns() as f64 / cell_ns as f64).round() as usize).max(1);
        let series = Series { before, length_min, dispersion: 1.0 };
        Series { dispersion: series.measured_dispersion(), ..series }
    }

    fn cell_count(&self) -> usize {
        self.before.len() - 1
    }

    fn sums(&self, cells: &Range<usize>) -> Amounts {
        self.before[cells.end].plus(-1.0, self.before[cells.start])
    }

    /// Measures the dispersion by the differences between neighboring blocks, whose median ignores changes of the rate.
    /// It is that of Poisson arrivals, unless the blocks show another.
    fn measured_dispersion(&self) -> f64 {
        let rows_per_cell = self.sums(&(0..self.cell_count())).count / self.cell_count() as f64;
        let length = ((BLOCK_ROW_COUNT / rows_per_cell).ceil() as usize).clamp(BLOCK_CELL_COUNT, usize::MAX);
        let count_in = |block: usize| self.sums(&(block * length..(block + 1) * length)).count;
        let pairs = (1..self.cell_count() / length).map(|block| (count_in(block - 1), count_in(block)));
        let mut ratios: Vec<f64> = pairs
            .filter(|(one, other)| one + other >= BLOCK_ROW_COUNT / 2.0)
            .map(|(one, other)| (one - other) * (one - other) / (one + other))
            .collect();
        ratios.sort_by(f64::total_cmp);
        let Some(median) = ratios.get(ratios.len() / 2) else { return 1.0 };
        let error_factor = 1.0 + MEDIAN_ERROR / (ratios.len() as f64).sqrt();
        let measured = median / CHI_SQUARED_MEDIAN;
        1.0_f64.clamp(measured / error_factor, measured * error_factor * error_factor).max(DISPERSION_MIN)
    }

    /// The busiest window beyond chance, with its load as a multiple of the mean.
    fn peak(&self) -> Option<(f64, Range<usize>)> {
        let rate = |cells: &Range<usize>| self.sums(cells).sum / cells.len() as f64;
        let whole = 0..self.cell_count();
        let mut busiest = whole.clone();
        let mut unsearched = vec![whole.clone()];
        while let Some(cells) = unsearched.pop() {
            match self.least_likely(&cells) {
                Some(window) => unsearched.extend([cells.start..window.start, window.end..cells.end, window]),
                None if cells.len() >= self.length_min && rate(&cells) > rate(&busiest) => busiest = cells,
                None => (),
            }
        }
        (busiest != whole).then(|| (rate(&busiest) / rate(&whole), busiest))
    }

    /// The window within `cells` whose load is least likely at a constant rate, unless chance explains it.
    fn least_likely(&self, cells: &Range<usize>) -> Option<Range<usize>> {
        let longer = |length: &usize| Some((*length as f64 * LENGTH_FACTOR).ceil() as usize);
        let lengths =
            std::iter::successors(Some(self.length_min), longer).take_while(|one| *one < cells.len());
        let scored = lengths.filter_map(|length| {
            let window = self.busiest(cells, length)?;
            Some((self.evidence(cells, &window), window))
        });
        let (evidence, window) = scored.max_by(|one, other| one.0.total_cmp(&other.0))?;
        let window_count = self.cell_count() as f64 / self.length_min as f64;
        (evidence > EVIDENCE_MIN + libm::log(window_count)).then_some(window)
    }

    fn busiest(&self, cells: &Range<usize>, length: usize) -> Option<Range<usize>> {
        let last = cells.end - length;
        let starts = (cells.start..last).step_by((length / CELL_COUNT).max(1)).chain([last]);
        let load = |start: &usize| self.before[start + length].sum - self.before[*start].sum;
        starts.rev().max_by(|one, other| load(one).total_cmp(&load(other))).map(|start| start..start + length)
    }

    /// The logarithm of the likelihood ratio for a higher rate in `window` than in the rest of `cells`.
    fn evidence(&self, cells: &Range<usize>, window: &Range<usize>) -> f64 {
        let all = self.sums(cells);
        let own = self.sums(window);
        let expected = all.sum * window.len() as f64 / cells.len() as f64;
        if own.sum <= expected {
            return 0.0;
        }
        let term = |sum: f64, expected: f64| if sum > 0.0 { sum * libm::log(sum / expected) } else { 0.0 };
        // The variance of a sum, as a multiple of it. One huge row raises that of its window, and so is no peak.
        let spread = |one: Amounts| one.squares / one.sum + (self.dispersion - 1.0) * one.sum / one.count;
        (term(own.sum, expected) + term(all.sum - own.sum, all.sum - expected)) / spread(all).max(spread(own))
    }
}

#[cfg(test)]
mod tests {
    use ceiling_core::kernel::SimTime;
    use ceiling_core::random::{mixed, uniform};

    use super::*;
    use crate::workload::trace::TraceRow;

    const FIVE_MINUTES: SimDuration = SimDuration::from_ms(300_000);

    /// The peaks of Poisson arrivals in `phases` of some seconds and a rate. Each arrival has `batch` rows.
    fn peaks(phases: &[(f64, f64)], batch: u32, seed: u64) -> Vec<Peak> {
        let mut density = Density::default();
        let mut draws = (0..).map(|index| -libm::log(uniform(mixed(seed, index))));
        let mut from_s = 0.0;
        for (length_s, rate_hz) in phases {
            let mut at_s = from_s + draws.next().unwrap() / rate_hz;
            from_s += length_s;
            while at_s < from_s {
                for _ in 0..batch {
                    let work = Some(SimDuration::from_s(libm::pow(draws.next().unwrap(), 2.0)));
                    let arrival = SimTime::ZERO + SimDuration::from_s(at_s);
                    let row =
                        TraceRow { arrival, tokens: None, work, problem: None, signature: None, line: 0 };
                    density.add(&row, None);
                }
                at_s += draws.next().unwrap() / rate_hz;
            }
        }
        Peak::all(&density, SimDuration::from_s(from_s), FIVE_MINUTES, SimDuration::ZERO)
    }

    #[test]
    fn a_constant_rate_has_a_peak_only_rarely() {
        for (rate_hz, batch) in [(0.02, 1), (1.0, 1), (0.2, 5)] {
            let has_peak = |seed: &u64| !peaks(&[(20_000.0, rate_hz)], batch, *seed).is_empty();
            let count = (0..100).filter(has_peak).count();
            assert!(count <= 4, "{count} of 100 at {rate_hz} /s in batches of {batch}");
        }
    }

    #[test]
    fn a_rush_hour_is_found_as_a_whole() {
        for seed in 0..20 {
            let peak = &peaks(&[(7_200.0, 0.5), (3_600.0, 1.5), (9_000.0, 0.5)], 1, seed)[0];
            let length_s = peak.span.end.as_s() - peak.span.start.as_s();
            assert!((2_900.0..4_000.0).contains(&length_s), "{peak:?}");
            assert!((1.35..1.6).contains(&(peak.row_count as f64 / length_s)), "{peak:?}");
        }
    }

    #[test]
    fn a_short_spike_wins_against_a_long_plateau() {
        let phases = [(20_000.0, 0.2), (20_000.0, 1.0), (10_000.0, 0.2), (400.0, 2.0), (5_000.0, 0.2)];
        let peak = &peaks(&phases, 1, 1)[0];
        assert!((49_900.0..50_150.0).contains(&peak.span.start.as_s()), "{peak:?}");
    }
}
