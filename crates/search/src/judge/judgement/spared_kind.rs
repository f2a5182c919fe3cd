//! Judges the requirement of a kind of work that fair turns or a limit keep from the overload or the losses of the others.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Limit, Shortfall};

use super::{Doubt, Judgement, Sample, Violation, length};

/// The work in progress of a spared kind grows, and its requests fail, by at most this fraction of its arrivals.
const SPARED_RATIO_MAX: f64 = 0.01;

impl Judgement {
    /// Removes the overload, the failed work and the doubts that the kind of `limit` does not share.
    pub fn spare_kind(&mut self, sample: Sample<'_>, limit: &Limit) {
        let Some(group) = &limit.of else { return };
        // Only a kind that can be spared has its own growth.
        let own = |metric| {
            let values = sample.runs.iter().map(|run| run.summary.groups.get(group.index)?.value(metric));
            Some(values.sum::<Option<f64>>()? / sample.runs.len() as f64)
        };
        let failed_ratio: f64 = [MetricKey::GivenUp, MetricKey::Lost].into_iter().filter_map(own).sum();
        if own(MetricKey::BacklogGrowth).is_some_and(|ratio| ratio.max(failed_ratio) <= SPARED_RATIO_MAX) {
            self.violations.retain(|one| !one.is_overload() && !matches!(one, Violation::Failed(_)));
            let is_of_others = |doubt: &mut Doubt| match doubt {
                Doubt::TooShort { cause: Shortfall::StartUp, .. } => length::error_of_start(sample) == 0.0,
                _ => matches!(doubt, Doubt::Censored | Doubt::NoSteadyState | Doubt::NearSaturation),
            };
            self.doubt.take_if(|doubt| is_of_others(doubt) && !length::lacks_tail(sample, limit));
        }
    }
}
