//! The station operations that faults and preemption need: blocking cores, and interrupting and resuming jobs.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{JobId, VisitTable};

use super::stations::{Server, ServerMut, Stations};
use crate::swarm::StationId;

impl Stations {
    /// The jobs in a station's queue. A processor-sharing station has no queue.
    pub(in crate::swarm) fn waiting(&mut self, station: StationId) -> Vec<JobId> {
        let (ServerMut::Fifo(server), _) = self.server(station) else { return Vec::new() };
        let listed = std::iter::successors(server.first_waiting(), |job| self.jobs.visit(*job).behind());
        listed.filter(|job| !self.jobs.visit(*job).has_left()).chain(self.ranked_jobs(station)).collect()
    }

    /// The job that has waited longest at a station.
    pub(in crate::swarm) fn oldest_waiting(&mut self, station: StationId) -> Option<JobId> {
        self.remove_withdrawn(station);
        let (ServerMut::Fifo(server), _) = self.server(station) else { return None };
        server.first_waiting().or_else(|| self.oldest_ranked(station))
    }

    /// Takes the idle cores of a station out of service and returns their number. Call [`Stations::free_core`] once for
    /// each to restore them.
    pub(in crate::swarm) fn block(&mut self, station: StationId) -> u32 {
        match self.server(station).0 {
            ServerMut::Fifo(server) => server.block(),
            ServerMut::Shared(_) => 0,
        }
    }

    /// Restores those of `blocked_count` cores for which no job waits. Returns the number of the others.
    pub(in crate::swarm) fn unblock_idle(&mut self, station: StationId, blocked_count: u32) -> u32 {
        let (ServerMut::Fifo(server), _) = self.server(station) else { return 0 };
        let needed_count = blocked_count.min(server.waiting_count());
        server.unblock(blocked_count - needed_count);
        needed_count
    }

    /// Interrupts a job in service at a FIFO station. Returns its remaining demand.
    pub(in crate::swarm) fn interrupt(
        &mut self,
        now: SimTime,
        station: StationId,
        job: JobId,
    ) -> SimDuration {
        let window = self.window;
        match self.server(station) {
            (ServerMut::Fifo(server), jobs) => server.interrupt(now, job, jobs, window),
            (ServerMut::Shared(_), _) => SimDuration::ZERO,
        }
    }

    /// Resumes an interrupted job with `demand`. Returns its departure time.
    pub(in crate::swarm) fn resume(
        &mut self,
        now: SimTime,
        station: StationId,
        job: JobId,
        demand: SimDuration,
    ) -> SimTime {
        match self.server(station) {
            (ServerMut::Fifo(server), jobs) => server.go_on(now, job, demand, jobs),
            (ServerMut::Shared(_), _) => now,
        }
    }

    /// Whether a station uses processor sharing.
    pub(in crate::swarm) fn is_shared(&self, station: StationId) -> bool {
        self.service_index(station)
            .is_some_and(|index| matches!(self.services[index].server, Server::Shared(_)))
    }

    /// Pauses or resumes a processor-sharing station. Returns `false` for a FIFO station.
    pub(in crate::swarm) fn pause_shared(
        &mut self,
        now: SimTime,
        station: StationId,
        is_paused: bool,
    ) -> bool {
        let window = self.window;
        match self.server(station).0 {
            ServerMut::Fifo(_) => false,
            ServerMut::Shared(server) => {
                server.set_paused(now, is_paused, window);
                true
            }
        }
    }

    /// The coordinator or the database with this name in reports. A name without a number selects the first of that name,
    /// and `None` selects the first coordinator.
    pub(in crate::swarm) fn coordinator_named(&self, name: Option<&str>) -> Option<StationId> {
        let matches = |index: &usize| {
            let station = self.coordinator(*index);
            name.is_none_or(|name| self.name(station) == name || self.base_name(*index) == name)
        };
        let first_database = self.coordinator_count + self.store_count;
        let databases = (first_database..first_database + self.database_count()).filter(|_| name.is_some());
        (0..self.coordinator_count).chain(databases).find(matches).map(|index| self.coordinator(index))
    }

    /// The first store, if there is one.
    pub(in crate::swarm) fn first_store(&self) -> Option<StationId> {
        (self.store_count > 0).then(|| self.store(0))
    }
}
