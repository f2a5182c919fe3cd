//! Measures the further agent counts to which the scalability law is fitted.

use super::crossed::Crossed;
use super::length::RunSize;
use super::search::Search;

/// The extra agent counts measured for the scalability law, as multiples of the crossing, and their replicates.
const AROUND: &[(f64, u32)] = &[(0.125, 2), (0.25, 2), (0.5, 2), (2.0, 2), (4.0, 2)];
const AROUND_COSTLY: &[(f64, u32)] = &[(0.25, 2), (2.0, 1)];
const AROUND_LARGE: &[(f64, u32)] = &[(0.125, 2)];

/// From this number of events, a run at the crossing is costly. With large runs, the law mostly uses those of the search.
const COSTLY_EVENT_COUNT: f64 = 300_000.0;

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
        let replicates_at = |(factor, replicate_count): &(f64, u32)| {
            let value = self.range.nearest(factor * estimate.mean);
            (value < self.range.max).then_some((value, *replicate_count))
        };
        let around = match self.objective.run_event_count(estimate.mean) {
            _ if is_large => AROUND_LARGE,
            event_count if event_count >= COSTLY_EVENT_COUNT => AROUND_COSTLY,
            _ => AROUND,
        };
        let wanted: Vec<(f64, u32)> = around.iter().filter_map(replicates_at).collect();
        self.objective.look_ahead(&wanted, None);
        for (value, replicate_count) in wanted {
            if self.objective.evaluate(value, replicate_count).is_err() {
                break;
            }
        }
    }
}
