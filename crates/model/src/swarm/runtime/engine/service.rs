//! The service of a job at a station: arrival, start, departure and withdrawal, with their latency charges.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{Admission, JobId, Visit, VisitTable};

use super::Engine;
use crate::swarm::runtime::accounting::trace_log;
use crate::swarm::state::job::Stage;
use crate::swarm::state::stations::{Load, Stations};
use crate::swarm::{Event, Part, Ports, Recorder, StationId, TaskId};

impl<P: Ports> Engine<P> {
    /// Adds a job to a station. Returns whether a core is free, so that the caller must start its service.
    #[inline(always)]
    pub(in crate::swarm) fn arrive(&mut self, station: StationId, job: JobId, demand: SimDuration) -> bool {
        let now = self.now();
        *self.stations.jobs.visit_mut(job) = Visit::arriving(now, demand);
        let admission = self.with_load_reported(
            station,
            #[inline(always)]
            |stations| stations.arrive(now, station, job),
        );
        admission == Admission::Begins
    }

    /// Like [`Engine::arrive`], for a step, a model call or a request for a unit. It waits according to the rank of its task.
    #[inline(always)]
    pub(in crate::swarm) fn arrive_in_order(&mut self, station: StationId, job: JobId) -> bool {
        if !self.has_ranks() {
            return self.arrive(station, job, SimDuration::ZERO);
        }
        let rank = self.rank(self.message(job).task);
        *self.stations.jobs.visit_mut(job) = Visit::arriving(self.now(), SimDuration::ZERO);
        self.stations.arrive_ranked(self.now(), station, job, rank) == Admission::Begins
    }

    /// Queues a job whose demand is known, and serves it at once if a core is free.
    #[inline]
    pub(in crate::swarm) fn enqueue(&mut self, station: StationId, job: JobId, demand: SimDuration) {
        if !self.is_simple_inbox(station) {
            return self.enqueue_anywhere(station, job, demand);
        }
        if self.arrive_at_inbox(station, job, demand) {
            self.end_wait(job, Part::StationWait);
            self.serve_at_inbox(station, job, self.message(job).kind, demand);
        }
    }

    #[inline(never)]
    fn enqueue_anywhere(&mut self, station: StationId, job: JobId, demand: SimDuration) {
        if self.arrive(station, job, demand) {
            self.end_wait(job, Part::StationWait);
            self.serve(job, demand);
        }
    }

    /// Charges the wait that ends when the service of a job starts.
    #[inline(always)]
    pub(in crate::swarm) fn end_wait(&mut self, job: JobId, part: Part) {
        self.charge(self.stations.jobs.get(job).message.task, part);
    }

    /// Starts the service of a job and schedules its end.
    #[inline]
    pub(in crate::swarm) fn serve(&mut self, job: JobId, demand: SimDuration) {
        if let Some((at, event)) = self.occupy(job, demand) {
            self.calendar.schedule(at, event);
        }
    }

    /// Gives a job a core. Returns the next departure from the station, which the caller may schedule.
    #[inline(always)]
    pub(in crate::swarm) fn occupy(&mut self, job: JobId, demand: SimDuration) -> Option<(SimTime, Event)> {
        let now = self.now();
        let entry = self.stations.jobs.get(job);
        let (station, kind, stage) = (entry.station(), entry.message.kind, entry.stage);
        let demand = self.locks.as_mut().map_or(demand, |locks| locks.parallel_part(job, demand));
        let demand = self.at_current_speed(station, job, demand);
        let mut begins_at = now;
        if !stage.is_execution() {
            self.counters.add_cpu(now, kind, demand);
            begins_at = self.start_on_host(station, demand);
            if self.has_partial_core(station) {
                begins_at = self.start_with_partial_core(job, begins_at, demand);
            }
        }
        if self.pools.is_some() {
            self.take_slot(station, job);
        }
        self.with_load_reported(
            station,
            #[inline(always)]
            |stations| stations.begin(begins_at, station, job, demand),
        )
    }

    /// The duration of a service that starts now at a station that a fault may have slowed.
    #[inline(always)]
    pub(in crate::swarm) fn at_current_speed(
        &mut self,
        station: StationId,
        job: JobId,
        demand: SimDuration,
    ) -> SimDuration {
        self.outages.get_mut().map_or(demand, |outages| outages.start_service(station, job, demand))
    }

    /// Whether a station has crashed and accepts no jobs.
    #[inline]
    pub(in crate::swarm) fn is_down(&self, station: StationId) -> bool {
        self.outages.get().is_some_and(|outages| outages.is_down(station))
    }

    /// The end of a station's stall, or the current time if it has none.
    pub(in crate::swarm) fn resumes_at(&self, station: StationId) -> SimTime {
        let stall = self.outages.get().and_then(|outages| outages.stalls.get(&station));
        stall.map_or(self.now(), |stall| stall.ends_at)
    }

    /// Scales a time by the speed that faults have given the agent of `task`.
    #[inline]
    pub(in crate::swarm) fn at_agent_speed(&self, task: TaskId, time: SimDuration) -> SimDuration {
        let speed =
            self.outages.get().and_then(|outages| outages.speed(self.tasks.get(task).agent()?.mind()));
        speed.map_or(time, |speed| time.scaled(1.0 / speed))
    }

    /// Ends the service of a job at a FIFO station. The core stays taken until [`Engine::free_core`].
    #[inline(always)]
    pub(in crate::swarm) fn depart(&mut self, station: StationId, job: JobId) {
        self.stations.depart(self.now(), station, job);
        if self.pools.is_some() {
            self.free_slot(station, job);
        }
        self.meter_service(station, job);
        self.record_service(station, job);
    }

    /// Ends a service at a processor-sharing station, unless the event's `epoch` is outdated.
    pub(in crate::swarm) fn depart_shared(&mut self, station: StationId, epoch: u32) -> Option<JobId> {
        let now = self.now();
        let job = self.with_load_reported(station, |stations| stations.depart_shared(now, station, epoch))?;
        self.meter_service(station, job);
        self.record_service(station, job);
        self.schedule_shared(station);
        Some(job)
    }

    /// Schedules the next departure from a processor-sharing station.
    pub(in crate::swarm) fn schedule_shared(&mut self, station: StationId) {
        if let Some((at, event)) = self.stations.next_shared(station) {
            self.calendar.schedule(at, event);
        }
    }

    /// Frees a core after a departure. Returns the next job, whose service the caller must start.
    #[inline(always)]
    pub(in crate::swarm) fn free_core(&mut self, station: StationId) -> Option<JobId> {
        if (self.pools.is_some() && self.stations.remove_surplus_core(station))
            || self.outages.get_mut().is_some_and(|outages| outages.withhold_core(station))
        {
            return None;
        }
        self.with_load_reported(
            station,
            #[inline(always)]
            |stations| stations.free_core(station),
        )
    }

    /// Interrupts a job in service at a FIFO station. Returns its remaining demand.
    pub(in crate::swarm) fn interrupt(&mut self, station: StationId, job: JobId) -> SimDuration {
        self.end_wait_for_host(job, self.now());
        self.meter_service(station, job);
        self.stations.interrupt(self.now(), station, job)
    }

    /// Removes a job from a station before its service has ended. Returns whether the job was in service, so that the
    /// caller must free its core.
    ///
    /// An event or a queue may still refer to the job's slot. The caller then moves the job to a new slot with
    /// `relocate`, and the old slot holds a tombstone until that event or queue reaches it.
    pub(in crate::swarm) fn withdraw(&mut self, station: StationId, job: JobId) -> bool {
        self.end_wait_for_host(job, self.now());
        let entry = self.stations.jobs.get(job);
        let was_in_service = entry.visit.is_in_service();
        let part = match (entry.stage, was_in_service) {
            (Stage::Calling | Stage::Executing, true) => Part::Decide,
            (Stage::Calling, false) => Part::Provider,
            (Stage::Executing, false) => Part::WaitForAgent,
            (_, true) => Part::StationService,
            (_, false) => Part::StationWait,
        };
        self.charge(entry.message.task, part);
        if was_in_service {
            self.meter_service(station, job);
        }
        if was_in_service && self.pools.is_some() {
            self.free_slot(station, job);
        }
        match was_in_service {
            true => self.stations.depart(self.now(), station, job),
            false => self.stations.leave(self.now(), station, job),
        }
        was_in_service
    }

    /// Charges and reports a service that has ended.
    #[inline(always)]
    fn record_service(&mut self, station: StationId, job: JobId) {
        if self.latency.is_traced() {
            trace_log::log_service(self, station, job);
        }
        let now = self.now();
        let entry = self.stations.jobs.get(job);
        let (task, visit, stage) = (entry.message.task, entry.visit, entry.stage);
        if stage == Stage::Executing && self.is_at_gate(station) {
            self.recorder.on_gate_served(now, self.stations.gate_index(station), visit.wait());
            return self.charge(task, Part::Human);
        }
        if stage.is_execution() {
            match stage {
                Stage::Executing => self.note_busy(station, -1),
                Stage::Calling => self.recorder.on_call_served(now, visit.wait()),
                _ => (),
            }
            return self.charge(task, Part::Decide);
        }
        self.latency.set_last_service(&visit);
        // At a processor-sharing station or on a host, the wait of a job is known only now.
        self.charge_until(task, visit.began_at, Part::StationWait);
        self.charge(task, Part::StationService);
        if let Some(index) = self.stations.coordinator_index(station) {
            self.refresh_context(task);
            self.recorder.on_coordinator_served(now, index, visit.wait(), now - visit.arrived_at);
        }
    }

    /// Changes a station, and reports the change of load if it is a coordinator that the recorder watches.
    #[inline(always)]
    fn with_load_reported<T>(&mut self, station: StationId, change: impl FnOnce(&mut Stations) -> T) -> T {
        let is_watched = self.recorder.watches_load() && self.stations.coordinator_index(station).is_some();
        let before = is_watched.then(|| self.stations.load(station));
        let outcome = change(&mut self.stations);
        if let Some(before) = before {
            self.report_load(station, before);
        }
        outcome
    }

    #[inline(never)]
    fn report_load(&mut self, station: StationId, before: Load) {
        let after = self.stations.load(station);
        let (busy, waiting) =
            (after.busy_cores - before.busy_cores, after.waiting_count - before.waiting_count);
        if (busy, waiting) != (0, 0) {
            self.recorder.on_load_changed(self.now(), busy, waiting);
        }
    }
}
