//! Computes how much of the utilization of agents and of admission control is their own demand.
//!
//! Work occupies them also while it queues for something else. By the utilization law, the bottleneck is the resource with the
//! highest demand without such waits.

use std::ops::Add;

use ceiling_core::metrics::{Figures, MetricKey, ResourceId, ResourceLoad};

use super::measurements::Measurements;

/// The latency components in which work queues for a resource.
const WAITS: [MetricKey; 3] =
    [MetricKey::WaitForAgentMean, MetricKey::StationWaitMean, MetricKey::ProviderMean];

impl Measurements<'_, '_> {
    /// Each such resource, with the fraction of its utilization that is its own demand.
    pub(super) fn own_fractions(&self, metrics: &Figures) -> Vec<(ResourceId, f64)> {
        let of_resource = |load: &ResourceLoad| {
            let own_ratio = self.of_admission(load, metrics).or_else(|| self.of_role(load, metrics))?;
            Some((load.id.clone(), (own_ratio / load.utilization).clamp(0.0, 1.0)))
        };
        metrics.loads().iter().filter(|load| load.utilization > 0.0).filter_map(of_resource).collect()
    }

    /// The components of the latency then include the time in which work waits for a repair.
    fn has_faults(&self) -> bool {
        !self.request.scenario.faults.is_empty()
    }

    /// An admitted session also pauses, and a rejected request has no latency, so only requests that all wait their turn count.
    fn of_admission(&self, load: &ResourceLoad, metrics: &Figures) -> Option<f64> {
        let config = self
            .request
            .scenario
            .admission
            .as_ref()
            .filter(|config| !config.counts_sessions && !self.has_faults())?;
        let is_overall = load.id == ResourceId::Admission;
        self.remains.admission.as_ref().filter(|totals| is_overall && totals.rejected_count() == 0)?;
        let waits_s = WAITS.iter().map(|key| metrics.value(*key)).sum::<Option<f64>>()?;
        let own_s = metrics.value(MetricKey::TaskLatencyMean)? - waits_s;
        Some(own_s * metrics.value(MetricKey::Throughput)? / f64::from(config.in_progress_max?))
    }

    /// Each step or single task makes one model call and waits equally long for it, unless it has a body.
    fn of_role(&self, load: &ResourceLoad, metrics: &Figures) -> Option<f64> {
        let scenario = self.request.scenario;
        let index = scenario.role_index(&load.id)?;
        if scenario.bodies.is_some() || scenario.recording.is_some() {
            return None;
        }
        let steps = || scenario.workload.graph.steps.iter().filter(|step| !step.is_human);
        let share = match steps().count() {
            0 => 1.0 / scenario.roles.len() as f64,
            count => steps().filter(|step| usize::from(step.role) == index).count() as f64 / count as f64,
        };
        let at_provider = metrics.value(MetricKey::ProviderMean).zip(metrics.value(MetricKey::Throughput));
        let at_provider = at_provider.filter(|_| !self.has_faults()).map(|(wait_s, hz)| wait_s * hz);
        let waiting_count = at_provider.into_iter().chain(self.count_waiting_for_units()).reduce(f64::add)?;
        let agent_count = self.role_totals(index).1.min(self.remains.partition_count.unwrap_or(u32::MAX));
        Some(load.utilization - waiting_count * share / f64::from(agent_count.max(1)))
    }

    /// The mean number of agents that wait for a lock or a pool, if any do and all have one role. A workflow takes its own
    /// units before it has an agent.
    fn count_waiting_for_units(&self) -> Option<f64> {
        let scenario = self.request.scenario;
        let is_of_steps = |index: usize| !scenario.workload.held.of_workflows.contains(&(index as u16));
        let visits = self.remains.recorder.units.iter().enumerate().filter(|(index, _)| is_of_steps(*index));
        let wait_s = visits.map(|(_, visits)| visits.wait_ns).sum::<u128>() as f64 / 1e9;
        (scenario.roles.len() == 1 && wait_s > 0.0).then(|| wait_s / self.window.length().as_s())
    }
}
