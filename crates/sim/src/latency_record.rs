//! Latency record: how long workflows took that were released in the window, and on what.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Figures, MetricKey, Percentiles};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{Part, Task};

use super::start_record::StartRecord;

/// The latencies of all workflows, or of those of one group.
#[derive(Clone)]
pub(super) struct LatencyRecord {
    latency: Percentiles,
    coordination: Percentiles,
    parts_ns: [u128; Part::COUNT],
    followed_count: u64,
    late_count: u64,
    /// Workflows that were completed in the window, whenever they were released.
    pub(super) completed_in_window: u64,
    /// When agents began with them, if that is asked for.
    pub(super) starts: Option<StartRecord>,
}

/// With more kinds and phases than this, no memory is reserved for them: it would be a MiB each.
const RESERVED_COUNT_MAX: usize = 16;

impl LatencyRecord {
    /// One for each of `count` kinds and phases.
    pub(super) fn of_groups(count: usize, start_within: Option<SimDuration>) -> Vec<Self> {
        if count <= RESERVED_COUNT_MAX {
            return (0..count).map(|_| Self::new(start_within)).collect();
        }
        // A clone has only the memory that it needs.
        vec![Self::new(start_within); count]
    }

    /// A record that also says how much of the work begins in time, if there is one.
    pub(super) fn new(start_within: Option<SimDuration>) -> Self {
        LatencyRecord {
            latency: Percentiles::with_room(),
            coordination: Percentiles::with_room(),
            parts_ns: [0; Part::COUNT],
            followed_count: 0,
            late_count: 0,
            completed_in_window: 0,
            starts: start_within.map(StartRecord::new),
        }
    }

    /// An agent has begun with work after `wait`.
    pub(super) fn note_start(&mut self, wait: SimDuration) {
        if let Some(starts) = &mut self.starts {
            starts.note(wait);
        }
    }

    /// A workflow was completed after `latency`, or is followed no further.
    #[inline]
    pub(super) fn follow(&mut self, latency: SimDuration, task: &Task, deadline: Option<SimDuration>) {
        self.latency.record(latency.as_ns());
        self.coordination.record(task.coordination_ns());
        self.followed_count += 1;
        self.late_count += u64::from(deadline.is_some_and(|deadline| latency > deadline));
        for (sum, ns) in self.parts_ns.iter_mut().zip(task.parts_ns()) {
            *sum += u128::from(*ns);
        }
    }

    /// Sets all that is told of it.
    pub(super) fn figures(&mut self, window: Window, has_deadline: bool, figures: &mut Figures) {
        use MetricKey::*;
        figures.set(Throughput, self.completed_in_window as f64 / window.length().as_s());
        figures.set_distribution(TaskLatencyP50, &mut self.latency);
        figures.set(TaskLatencyMean, self.latency.mean_s());
        figures.set(TaskLatencyMax, self.latency.max_s());
        figures.set_distribution(CoordinationLatencyP50, &mut self.coordination);
        figures.set(CoordinationLatencyMean, self.coordination.mean_s());
        figures.set(CoordinationLatencyMax, self.coordination.max_s());
        let followed = self.followed_count as f64;
        let is_timed = has_deadline && self.followed_count > 0;
        figures.set(LateRatio, is_timed.then(|| self.late_count as f64 / followed));
        if let Some(starts) = &mut self.starts {
            starts.figures(figures);
        }
        for (metric, part) in MetricKey::PARTS.into_iter().zip(Part::ALL) {
            figures.set(metric, self.parts_ns[part as usize] as f64 / followed / 1e9);
        }
    }
}
