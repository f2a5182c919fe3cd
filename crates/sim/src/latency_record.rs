//! Measures the latency, and its components, of the workflows that arrive in the measurement window.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Figures, MetricKey, Percentiles};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{Fate, Part, Task};

use super::start_record::StartRecord;
use super::tail_record::TailRecord;

/// The latency statistics of all workflows, or of one group of them.
#[derive(Clone)]
pub(super) struct LatencyRecord {
    latency: Percentiles,
    coordination: Percentiles,
    parts: TailRecord,
    recorded_count: u64,
    late_count: u64,
    /// The workflows that were abandoned, lost, or overtaken by a newer one.
    failed_counts: [u64; 3],
    /// The abandoned workflows that admission control has rejected.
    pub(super) rejected_count: u64,
    /// The number of workflows completed in the window, regardless of when they arrived.
    pub(super) completed_in_window: u64,
    /// The waits until an agent started each workflow, if the scenario sets `start_within`.
    pub(super) starts: Option<StartRecord>,
}

/// The largest number of groups (kinds and phases) for which memory is preallocated. Each group takes about 1 MiB.
const RESERVED_COUNT_MAX: usize = 16;

impl LatencyRecord {
    /// Creates one record for each of `count` groups (kinds and phases).
    pub(super) fn of_groups(count: usize, start_within: Option<SimDuration>) -> Vec<Self> {
        if count <= RESERVED_COUNT_MAX {
            return (0..count).map(|_| Self::new(start_within)).collect();
        }
        // Cloning does not copy the preallocated capacity.
        vec![Self::new(start_within); count]
    }

    /// Creates an empty record. If `start_within` is set, it also counts the workflows that start late.
    pub(super) fn new(start_within: Option<SimDuration>) -> Self {
        LatencyRecord {
            latency: Percentiles::with_room(),
            coordination: Percentiles::with_room(),
            parts: TailRecord::with_room(),
            recorded_count: 0,
            late_count: 0,
            failed_counts: [0; 3],
            rejected_count: 0,
            completed_in_window: 0,
            starts: start_within.map(StartRecord::new),
        }
    }

    /// Records that an agent started a workflow after `wait`.
    pub(super) fn note_start(&mut self, wait: SimDuration) {
        if let Some(starts) = &mut self.starts {
            starts.note(wait);
        }
    }

    /// Records the latency of a workflow that completed or was censored.
    #[inline]
    pub(super) fn record_latency(
        &mut self,
        latency: SimDuration,
        task: &Task,
        deadline: Option<SimDuration>,
    ) {
        self.latency.record(latency.as_ns());
        self.coordination.record(task.coordination_ns());
        self.recorded_count += 1;
        self.late_count += u64::from(deadline.is_some_and(|deadline| latency > deadline));
        self.parts.record(latency.as_ns(), task.parts_ns());
    }

    /// Records a workflow that has failed.
    pub(super) fn record_failure(&mut self, fate: Fate) {
        for (count, own) in self.failed_counts.iter_mut().zip([Fate::GivenUp, Fate::Lost, Fate::Overtaken]) {
            *count += u64::from(fate == own);
        }
    }

    /// Sets the fractions of abandoned, lost and rejected workflows, as far as the `whole` run has them.
    pub(super) fn set_failures(&self, whole: &Figures, metrics: &mut Figures) {
        let all_count = self.recorded_count + self.failed_counts.iter().sum::<u64>();
        let [given_up_count, lost_count, _] = self.failed_counts;
        let counts = [given_up_count, lost_count, self.rejected_count];
        metrics.set_request_count(all_count);
        for (metric, count) in
            [MetricKey::GivenUp, MetricKey::Lost, MetricKey::Rejected].into_iter().zip(counts)
        {
            metrics.set(metric, whole.value(metric).map(|_| count as f64 / all_count as f64));
        }
    }

    /// The growth of the workflows in progress over the window, as a fraction of the arrivals.
    pub(super) fn growth_ratio(&self) -> f64 {
        let all_count = self.recorded_count + self.failed_counts.iter().sum::<u64>();
        (self.recorded_count as f64 - self.completed_in_window as f64) / all_count as f64
    }

    /// The number of recorded latencies, and their mean.
    pub(super) fn count_and_mean_s(&self) -> (u64, f64) {
        let total_s = Part::ALL.into_iter().map(|part| self.total_ns(part)).sum::<u128>() as f64 / 1e9;
        (self.recorded_count, total_s / self.recorded_count.max(1) as f64)
    }

    /// The sum of one component over the recorded latencies.
    pub(super) fn total_ns(&self, part: Part) -> u128 {
        self.parts.total_ns(part)
    }

    /// Sets the throughput and latency metrics.
    pub(super) fn set_metrics(&mut self, window: Window, has_deadline: bool, metrics: &mut Figures) {
        use MetricKey::*;
        metrics.set(Throughput, self.completed_in_window as f64 / window.length().as_s());
        metrics.set_distribution(TaskLatencyP50, &mut self.latency);
        metrics.set(TaskLatencyMean, self.latency.mean_s());
        metrics.set(TaskLatencyMax, self.latency.max_s());
        metrics.set_distribution(CoordinationLatencyP50, &mut self.coordination);
        metrics.set(CoordinationLatencyMean, self.coordination.mean_s());
        metrics.set(CoordinationLatencyMax, self.coordination.max_s());
        let recorded = self.recorded_count as f64;
        let is_timed = has_deadline && self.recorded_count > 0;
        metrics.set(LateRatio, is_timed.then(|| self.late_count as f64 / recorded));
        if let Some(starts) = &mut self.starts {
            starts.set_metrics(metrics);
        }
        metrics.set_tails(self.parts.tails());
        for (metric, part) in MetricKey::PARTS.into_iter().zip(Part::ALL) {
            metrics.set(metric, self.parts.total_ns(part) as f64 / recorded / 1e9);
        }
    }
}
