//! Measures agent counts away from the ceiling: a light one for the capacity, and more for a fit of the scalability law.

use super::crossed::Crossed;
use super::length::RunSize;
use super::search::Search;

/// The counts that may show the pace of agents that hardly wait, and the trend of a demand, as multiples of the crossing.
const LIGHT_FACTORS: [f64; 3] = [0.5, 0.25, 0.125];

/// The first of them with at most this load, relative to its limit, suffices.
const LIGHT_LOAD_MAX: f64 = 0.65;

/// The counts for the scalability law, likewise.
const LAW_FACTORS: [f64; 5] = [0.125, 0.25, 0.5, 2.0, 4.0];

/// The replicates at each of them, which are the fewest that show a variance.
const REPLICATE_COUNT: u32 = 2;

impl Search<'_> {
    /// Measures a light count, or all counts if the search `fits_law`. A failure here does not affect the search result.
    pub(super) fn measure_around(&mut self, fits_law: bool) {
        let Some(estimate) = self.crossed.as_ref().and_then(Crossed::estimate) else { return };
        let is_large = self.objective.run_size(self.range.nearest(estimate.mean)) == RunSize::Large;
        let has_small_runs =
            estimate.count == 1 || self.crossing.as_ref().is_some_and(|one| one.is_proportional);
        if is_large && has_small_runs {
            return;
        }
        // The largest count would cost as much as the few runs of the search itself.
        let count =
            LAW_FACTORS.len() - usize::from(self.objective.may_need_few(self.range.nearest(estimate.mean)));
        let factors = if fits_law { &LAW_FACTORS[..count] } else { &LIGHT_FACTORS };
        let values = factors.iter().map(|factor| self.range.nearest(factor * estimate.mean));
        let within = values.filter(|value| *value < self.range.max);
        let wanted: Vec<(f64, u32)> = within.map(|value| (value, REPLICATE_COUNT)).collect();
        self.objective.look_ahead(if fits_law { &wanted } else { &[] }, None);
        for (value, replicate_count) in wanted {
            let Ok(measurement) = self.objective.evaluate(value, replicate_count) else { break };
            if !fits_law && measurement.load.is_some_and(|load| load <= LIGHT_LOAD_MAX) {
                break;
            }
        }
    }
}
