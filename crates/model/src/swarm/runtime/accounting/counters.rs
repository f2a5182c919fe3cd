//! The counters of a run: workflows, events, retained bytes and CPU time.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{RunCounts, TimeWeightedLevel};
use ceiling_core::stations::Window;

use crate::swarm::{ConservationError, Fate, Kind, Task};

/// Counts that the conservation checks and the metrics need.
pub(in crate::swarm) struct Counters {
    window: Window,
    counts: RunCounts,
    /// Workflows that arrived in the window and have not ended.
    measured_in_progress: u64,
    /// Workflows in progress when the window opened and closed.
    backlogs: [u64; 2],
    state_bytes: TimeWeightedLevel,
    /// By kind of message: the CPU time of the jobs that started in the window.
    cpu_ns_by_kind: [u64; Kind::COUNT],
    /// The first conservation check that failed.
    error: Option<ConservationError>,
}

impl Counters {
    pub(in crate::swarm) fn new(window: Window) -> Counters {
        Counters {
            window,
            counts: RunCounts::default(),
            measured_in_progress: 0,
            backlogs: [0; 2],
            state_bytes: TimeWeightedLevel::default(),
            cpu_ns_by_kind: [0; Kind::COUNT],
            error: None,
        }
    }

    #[inline]
    pub(in crate::swarm) fn counts(&self) -> &RunCounts {
        &self.counts
    }

    /// Workflows that have completed or were aborted.
    #[inline]
    pub(in crate::swarm) fn ended_count(&self) -> u64 {
        self.counts.completed + self.counts.lost
    }

    #[inline]
    pub(in crate::swarm) fn in_progress_count(&self) -> u64 {
        self.counts.released - self.ended_count()
    }

    #[inline]
    pub(in crate::swarm) fn measured_in_progress(&self) -> u64 {
        self.measured_in_progress
    }

    pub(in crate::swarm) fn backlogs(&self) -> [u64; 2] {
        self.backlogs
    }

    pub(in crate::swarm) fn cpu_ns_by_kind(&self) -> [u64; Kind::COUNT] {
        self.cpu_ns_by_kind
    }

    pub(in crate::swarm) fn take_error(&mut self) -> Option<ConservationError> {
        self.error.take()
    }

    /// The retained bytes so far.
    pub(in crate::swarm) fn retained(&self) -> &TimeWeightedLevel {
        &self.state_bytes
    }

    /// The retained bytes over the window, for a run that ends at `now`.
    pub(in crate::swarm) fn state_bytes(mut self, now: SimTime) -> TimeWeightedLevel {
        self.state_bytes.set(now, self.state_bytes.level(), self.window);
        self.state_bytes
    }

    #[inline]
    pub(in crate::swarm) fn count_event(&mut self) {
        self.counts.events += 1;
    }

    #[inline]
    pub(in crate::swarm) fn count_arrival(&mut self, now: SimTime) {
        self.counts.released += 1;
        self.measured_in_progress += u64::from(self.window.contains(now));
    }

    /// Counts the end of a workflow, and checks that the components of its latency add up.
    #[inline]
    pub(in crate::swarm) fn count_end(&mut self, now: SimTime, task: &Task, status: Fate) {
        let (parts_ns, latency_ns) = (task.parts_ns().iter().sum(), (now - task.released_at).as_ns());
        if parts_ns != latency_ns {
            self.error.get_or_insert(ConservationError::PartsDoNotSum { parts_ns, latency_ns });
        }
        self.measured_in_progress -= u64::from(self.window.contains(task.released_at));
        match status {
            Fate::Open => self.counts.completed += 1,
            _ => self.counts.lost += 1,
        }
    }

    /// Records the backlog at the start (0) or the end (1) of the window.
    pub(in crate::swarm) fn mark_backlog(&mut self, edge: usize) {
        self.backlogs[edge] = self.in_progress_count();
    }

    #[inline]
    pub(in crate::swarm) fn add_cpu(&mut self, now: SimTime, kind: Kind, demand: SimDuration) {
        if self.window.contains(now) {
            self.cpu_ns_by_kind[kind.index()] += demand.as_ns();
        }
    }

    #[inline(always)]
    pub(in crate::swarm) fn retain(&mut self, now: SimTime, bytes: u64) {
        self.state_bytes.raise(now, bytes, self.window);
    }

    #[inline(always)]
    pub(in crate::swarm) fn discard(&mut self, now: SimTime, bytes: u64) {
        self.state_bytes.lower(now, bytes, self.window);
    }
}
