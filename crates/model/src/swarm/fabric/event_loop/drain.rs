//! Stops the arrivals when the window closes, if the work in progress does not need their load.

use super::Run;
use crate::swarm::{Coordination, Learning, Ports};

/// The work in progress when the window closes.
#[derive(Clone, Copy, Debug)]
pub struct WorkAtClose {
    /// The workflows that arrived in the window and have not ended.
    pub count: u64,
    /// The time that the jobs in all queues have waited so far.
    pub queued_ns: u128,
}

/// Decides from the measurements so far whether workflows must keep arriving after the window.
pub(super) type NeedsLoad<R> = fn(&R, WorkAtClose) -> bool;

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// Lets no workflow arrive after the window, unless `needs_load` says so when the window closes.
    pub fn allow_drain_without_load(&mut self, needs_load: fn(&P::Recorder, WorkAtClose) -> bool) {
        self.needs_load = Some(needs_load);
    }

    /// Makes that decision, unless it has been made. The window must have closed.
    pub(super) fn begin_drain(&mut self) {
        let Some(needs_load) = self.needs_load.take() else { return };
        let (engine, now) = (&self.fabric.engine, self.now());
        let visits = engine
            .stations
            .jobs
            .iter()
            .filter(|(_, job)| job.stage.is_at_station())
            .map(|(_, job)| job.visit);
        // A job that waits for a core of its host begins in the future.
        let queued = visits.filter(|visit| !visit.is_in_service() || visit.began_at > now);
        let queued_ns = queued.map(|visit| u128::from(now.since(visit.arrived_at).as_ns())).sum();
        let unfinished = WorkAtClose { count: engine.counters.measured_in_progress(), queued_ns };
        self.has_arrivals = needs_load(&engine.recorder, unfinished);
    }
}
