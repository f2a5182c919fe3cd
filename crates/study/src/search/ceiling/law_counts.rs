//! Measures the further agent counts to which the scalability law is fitted.

use super::crossed::Crossed;
use super::length::RunSize;
use super::search::Search;

/// The extra agent counts measured for the scalability law, as multiples of the crossing.
const FACTORS: [f64; 5] = [0.125, 0.25, 0.5, 2.0, 4.0];

/// The replicates at each of them, which are the fewest that show a variance.
const REPLICATE_COUNT: u32 = 2;

impl Search<'_> {
    /// Measures values below and above the crossing for the scalability law. A failure here does not affect the search
    /// result.
    pub(super) fn measure_around(&mut self) {
        let Some(estimate) = self.crossed.as_ref().and_then(Crossed::estimate) else { return };
        let is_large = self.objective.run_size(self.range.nearest(estimate.mean)) == RunSize::Large;
        let has_small_runs =
            estimate.count == 1 || self.crossing.as_ref().is_some_and(|one| one.is_proportional);
        if is_large && has_small_runs {
            return;
        }
        // The largest count would cost as much as the few runs of the search itself.
        let count =
            FACTORS.len() - usize::from(self.objective.may_need_few(self.range.nearest(estimate.mean)));
        let values = FACTORS[..count].iter().map(|factor| self.range.nearest(factor * estimate.mean));
        let within = values.filter(|value| *value < self.range.max);
        let wanted: Vec<(f64, u32)> = within.map(|value| (value, REPLICATE_COUNT)).collect();
        self.objective.look_ahead(&wanted, None);
        for (value, replicate_count) in wanted {
            if self.objective.evaluate(value, replicate_count).is_err() {
                break;
            }
        }
    }
}
