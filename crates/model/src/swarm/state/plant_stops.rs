//! Plant stops: stations that stop in the middle of their work, and go on.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{Admission, JobId, VisitTable};

use super::plant::{Line, LineMut, Plant};
use crate::swarm::{Message, StationId};

impl Plant {
    /// The jobs that wait at a station, in order; none where all are served at once.
    pub(in crate::swarm) fn waiting(&mut self, station: StationId) -> Vec<JobId> {
        let (LineMut::Fifo(line), jobs) = self.line(station) else { return Vec::new() };
        let waiting = std::iter::successors(line.first_waiting(), |job| jobs.visit(*job).behind());
        waiting.filter(|job| !jobs.visit(*job).has_left()).collect()
    }

    /// The last job that waits at a station before the first that is not such.
    pub(in crate::swarm) fn last_waiting(
        &mut self,
        station: StationId,
        is_such: impl Fn(&Message) -> bool,
    ) -> Option<JobId> {
        let (LineMut::Fifo(line), jobs) = self.line(station) else { return None };
        let waiting = std::iter::successors(line.first_waiting(), |job| jobs.visit(*job).behind());
        let waiting = waiting.filter(|job| !jobs.visit(*job).has_left());
        waiting.take_while(|job| is_such(&jobs.get(*job).message)).last()
    }

    /// Takes in a job that waits behind another, or before all.
    pub(in crate::swarm) fn arrive_behind(
        &mut self,
        now: SimTime,
        station: StationId,
        job: JobId,
        behind: Option<JobId>,
    ) -> Admission {
        let window = self.window;
        match self.line(station) {
            (LineMut::Fifo(line), jobs) => line.arrive_behind(now, job, behind, jobs, window),
            (LineMut::Shared(_), _) => Admission::Begins,
        }
    }

    /// Has a job that was interrupted wait behind another, or before all.
    pub(in crate::swarm) fn return_behind(&mut self, station: StationId, job: JobId, behind: Option<JobId>) {
        if let (LineMut::Fifo(line), jobs) = self.line(station) {
            line.link_behind(job, behind, jobs);
        }
    }

    /// Takes the free cores of a station out of use. Returns how many: [`Plant::take_turn`] frees each.
    pub(in crate::swarm) fn block(&mut self, station: StationId) -> u32 {
        match self.line(station).0 {
            LineMut::Fifo(line) => line.block(),
            LineMut::Shared(_) => 0,
        }
    }

    /// Stops a job in service at a station that serves in order. Returns how much of its demand is left.
    pub(in crate::swarm) fn interrupt(
        &mut self,
        now: SimTime,
        station: StationId,
        job: JobId,
    ) -> SimDuration {
        let window = self.window;
        match self.line(station) {
            (LineMut::Fifo(line), jobs) => line.interrupt(now, job, jobs, window),
            (LineMut::Shared(_), _) => SimDuration::ZERO,
        }
    }

    /// Goes on with such a job. Returns when it departs.
    pub(in crate::swarm) fn go_on(
        &mut self,
        now: SimTime,
        station: StationId,
        job: JobId,
        demand: SimDuration,
    ) -> SimTime {
        match self.line(station) {
            (LineMut::Fifo(line), jobs) => line.go_on(now, job, demand, jobs),
            (LineMut::Shared(_), _) => now,
        }
    }

    /// Whether a station divides its cores among all jobs.
    pub(in crate::swarm) fn is_shared(&self, station: StationId) -> bool {
        self.plane_index(station).is_some_and(|index| matches!(self.of_planes[index].line, Line::Shared(_)))
    }

    /// Has a station that divides its cores stop, or go on. Returns `false` if it is none.
    pub(in crate::swarm) fn pause_shared(
        &mut self,
        now: SimTime,
        station: StationId,
        is_paused: bool,
    ) -> bool {
        let window = self.window;
        match self.line(station).0 {
            LineMut::Fifo(_) => false,
            LineMut::Shared(line) => {
                line.set_paused(now, is_paused, window);
                true
            }
        }
    }

    /// The coordinator of a name in tables, or the first of a shared name; without a name the first of all.
    pub(in crate::swarm) fn coordinator_named(&self, name: Option<&str>) -> Option<StationId> {
        let is_meant = |index: &usize| {
            let station = self.coordinator(*index);
            name.is_none_or(|name| self.name(station) == name || self.name_shared(*index) == name)
        };
        (0..self.coordinator_count).find(is_meant).map(|index| self.coordinator(index))
    }

    /// The first store, if there is any.
    pub(in crate::swarm) fn first_store(&self) -> Option<StationId> {
        (self.store_count > 0).then(|| self.store(0))
    }
}
