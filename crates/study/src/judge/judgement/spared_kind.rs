//! Judges the requirement of a kind of work that fair turns or a limit keep from the overload or the losses of the others.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Limit;

use super::{Judgement, Sample, Violation};

/// The work in progress of a spared kind grows, and its requests fail, by at most this fraction of its arrivals.
const SPARED_RATIO_MAX: f64 = 0.01;

impl Judgement {
    /// Removes the overload and the failed work that the kind of `limit` does not share.
    pub(crate) fn spare_kind(&mut self, sample: Sample<'_>, limit: &Limit) {
        let Some(group) = &limit.of else { return };
        // Only a kind that can be spared has its own growth.
        let own = |metric| {
            let values = sample.runs.iter().map(|run| run.summary.groups.get(group.index)?.value(metric));
            Some(values.sum::<Option<f64>>()? / sample.runs.len() as f64)
        };
        let failed_ratio: f64 = [MetricKey::GivenUp, MetricKey::Lost].into_iter().filter_map(own).sum();
        if own(MetricKey::BacklogGrowth).is_some_and(|ratio| ratio.max(failed_ratio) <= SPARED_RATIO_MAX) {
            self.violations.retain(|one| !one.is_overload() && !matches!(one, Violation::Failed(_)));
        }
    }
}
