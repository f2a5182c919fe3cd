//! The waits and the times of model calls that begin in one period.

use std::collections::BTreeMap;

use ceiling_core::metrics::{Figures, MetricKey, Percentiles};

use super::counters::{GateVisits, Visits};
use super::period_records::OfRun;

/// The waits of one period.
#[derive(Default)]
pub(super) struct PeriodWaits {
    pub(super) first_tokens: Percentiles,
    pub(super) output_tokens: Percentiles,
    pub(super) calls: GateVisits,
    pub(super) fetches: GateVisits,
    pub(super) gates: Vec<GateVisits>,
    pub(super) units: Vec<GateVisits>,
    pub(super) coordinators: BTreeMap<usize, Visits>,
}

impl PeriodWaits {
    /// Sets the metrics that the whole run has too.
    pub(super) fn set_metrics(mut self, run: OfRun<'_>, metrics: &mut Figures) {
        use MetricKey::*;
        let means_s = [
            (FirstTokenMean, self.first_tokens.mean_s()),
            (OutputTokenMean, self.output_tokens.mean_s()),
            (ProviderWaitMean, self.calls.wait_s_mean()),
            (QueueWaitMean, self.fetches.wait_s_mean()),
            (GateWaitMean, GateVisits::longest_mean_s(&self.gates)),
            (ResourceWait, GateVisits::longest_mean_s(&self.units)),
        ];
        for (metric, mean_s) in means_s {
            metrics.set(metric, run.whole.value(metric).and(mean_s));
        }
        for (median, times) in
            [(FirstTokenP50, &mut self.first_tokens), (OutputTokenP50, &mut self.output_tokens)]
        {
            if times.count() > 0 {
                metrics.set_distribution(median, times);
            }
        }
        if let Some(visits) = run.busiest_coordinator.and_then(|index| self.coordinators.get_mut(&index)) {
            visits.set_metrics(metrics);
        }
    }
}
