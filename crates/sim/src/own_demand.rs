//! Computes how much of the utilization of agents and of admission control is their own demand.
//!
//! Work occupies them also while it queues for something else. By the utilization law, the bottleneck is the resource with the
//! highest demand without such waits.

use ceiling_core::internal::ResourceId;
use ceiling_core::metrics::{Figures, MetricKey, ResourceLoad};

use super::measurements::Measurements;

/// The latency components in which work queues for a resource.
const WAITS: [MetricKey; 3] =
    [MetricKey::WaitForAgentMean, MetricKey::StationWaitMean, MetricKey::ProviderMean];

impl Measurements<'_, '_> {
    /// Each such resource, with the fraction of its utilization that is its own demand.
    pub(super) fn own_fractions(&self, metrics: &Figures) -> Vec<(ResourceId, f64)> {
        let of_resource = |load: &ResourceLoad| {
            let own_ratio = self.of_admission(load, metrics).or_else(|| self.of_role(load, metrics))?;
            Some((load.id.clone(), (own_ratio / load.busy_ratio).clamp(0.0, 1.0)))
        };
        let has_waits_in_faults = !self.request.scenario.faults.is_empty();
        let loads = metrics.loads().iter().filter(|load| load.busy_ratio > 0.0 && !has_waits_in_faults);
        loads.filter_map(of_resource).collect()
    }

    /// An admitted session also pauses, and a rejected request has no latency, so only requests that all wait their turn count.
    fn of_admission(&self, load: &ResourceLoad, metrics: &Figures) -> Option<f64> {
        let config =
            self.request.scenario.behavior.admission.as_ref().filter(|config| !config.counts_sessions)?;
        let is_overall = load.id == ResourceId::Admission;
        self.remains.admission.as_ref().filter(|totals| is_overall && totals.rejected_count() == 0)?;
        let waits_s = WAITS.iter().map(|key| metrics.value(*key)).sum::<Option<f64>>()?;
        let own_s = metrics.value(MetricKey::TaskLatencyMean)? - waits_s;
        Some(own_s * metrics.value(MetricKey::Throughput)? / f64::from(config.in_progress_max?))
    }

    /// Each step makes one model call and waits equally long for it, unless it has a body.
    fn of_role(&self, load: &ResourceLoad, metrics: &Figures) -> Option<f64> {
        let scenario = self.request.scenario;
        let index = scenario.role_index(&load.id)?;
        if scenario.behavior.bodies.is_some() || scenario.recording.is_some() {
            return None;
        }
        let steps = || scenario.workload.blueprint.steps.iter().filter(|step| !step.is_human);
        let own_count = steps().filter(|step| usize::from(step.role) == index).count();
        let waiting_count = metrics.value(MetricKey::ProviderMean)? * metrics.value(MetricKey::Throughput)?;
        let agent_count = self.role_totals(index).1.min(self.remains.partition_count.unwrap_or(u32::MAX));
        let waiting_ratio =
            waiting_count * own_count as f64 / steps().count().max(1) as f64 / f64::from(agent_count.max(1));
        Some(load.busy_ratio - waiting_ratio)
    }
}
