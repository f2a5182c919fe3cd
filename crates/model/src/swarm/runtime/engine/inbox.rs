//! The service of messages at an agent's inbox, in runs without faults, hosts, serial locks or a trace log.
//!
//! Nearly all events of a large swarm are of this kind. These methods have the same effect as those in `service`, but
//! skip the checks for everything that cannot apply to such an inbox.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{Admission, JobId, Visit, VisitTable};

use super::Engine;
use crate::swarm::{Event, Kind, Part, Ports, StationId, TaskId};

impl<P: Ports> Engine<P> {
    /// Whether the methods of this module apply to `station`.
    #[inline(always)]
    pub(in crate::swarm) fn is_simple_inbox(&self, station: StationId) -> bool {
        // The rotation gives the agent of an inbox, and a larger number than any agent's for a model slot.
        station.0.rotate_right(1) < self.simple_inbox_count
    }

    /// Whether the run has no faults, hosts, serial locks, meter or trace log.
    #[inline(always)]
    pub(in crate::swarm) fn has_simple_inboxes(&self) -> bool {
        self.simple_inbox_count > 0
    }

    /// Charges the time on the network to the task of a message that has arrived.
    #[inline(always)]
    pub(in crate::swarm) fn charge_wire(&mut self, task: TaskId) {
        self.latency.charge_inline(&mut self.tasks, task, self.calendar.now(), Part::Wire);
    }

    /// Adds a job to an inbox. Returns whether the inbox is idle, so that the caller must start the service.
    #[inline(always)]
    pub(in crate::swarm) fn arrive_at_inbox(
        &mut self,
        inbox: StationId,
        job: JobId,
        demand: SimDuration,
    ) -> bool {
        let (now, window) = (self.now(), self.stations.window);
        let (station, jobs) = self.stations.member(inbox);
        *jobs.visit_mut(job) = Visit::arriving(now, demand);
        station.arrive(now, job, jobs, window) == Admission::Begins
    }

    /// Starts the service of a job of this `kind`, and schedules its end.
    #[inline(always)]
    pub(in crate::swarm) fn serve_at_inbox(
        &mut self,
        inbox: StationId,
        job: JobId,
        kind: Kind,
        demand: SimDuration,
    ) {
        let now = self.now();
        self.counters.add_cpu(now, kind, demand);
        let (station, jobs) = self.stations.member(inbox);
        station.begin(now, job, demand, jobs);
        self.calendar.schedule_after(demand, || Event::Served { station: inbox, job });
    }

    /// Ends the service of a job. The inbox stays busy until [`Engine::free_inbox`].
    #[inline(always)]
    pub(in crate::swarm) fn depart_from_inbox(&mut self, inbox: StationId, job: JobId) {
        let (now, window) = (self.now(), self.stations.window);
        let (station, jobs) = self.stations.member(inbox);
        station.depart(now, job, jobs, window);
        let entry = jobs.get(job);
        self.latency.set_last_service(&entry.visit);
        let task = entry.message.task;
        self.latency.charge_inline(&mut self.tasks, task, now, Part::StationService);
    }

    /// Frees an inbox after a departure. Returns the next job, whose service the caller must start.
    #[inline(always)]
    pub(in crate::swarm) fn free_inbox(&mut self, inbox: StationId) -> Option<JobId> {
        let (station, jobs) = self.stations.member(inbox);
        let next = station.take_turn(jobs)?;
        station.first_waiting().into_iter().for_each(|behind| jobs.prefetch(behind));
        Some(next)
    }
}
