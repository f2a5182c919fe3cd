//! The queues of stations that serve by rank: of agents, gates, resources and models, if the kinds of work have an order.

use std::collections::VecDeque;

use ceiling_core::kernel::SimTime;
use ceiling_core::stations::{Admission, JobId, Lanes, Rank, Station, VisitTable};

use super::{ServerMut, Stations};
use crate::swarm::StationId;

impl Stations {
    /// Adds a job to a station, after those whose turns come before that of `rank`.
    pub(in crate::swarm) fn arrive_ranked(
        &mut self,
        now: SimTime,
        station: StationId,
        job: JobId,
        rank: Rank,
    ) -> Admission {
        let window = self.window;
        let admission = self.queueing_station(station).arrive_unlisted(now, window);
        match admission {
            Admission::Begins => self.lanes(station).end_turn(rank),
            Admission::Waits => self.lanes(station).get(rank).push_back(job),
        }
        admission
    }

    /// Adds a job to a busy station, ahead of all others unless their priority is above that of its `rank`.
    pub(in crate::swarm) fn arrive_first(
        &mut self,
        now: SimTime,
        station: StationId,
        job: JobId,
        rank: Option<Rank>,
    ) {
        let window = self.window;
        let (ServerMut::Fifo(server), jobs) = self.server(station) else { return };
        let Some(rank) = rank else { return server.arrive_first(now, job, jobs, window) };
        assert!(server.arrive_unlisted(now, window) == Admission::Waits, "only a busy station has a queue");
        self.lanes(station).give_turn(rank).push_front(job);
    }

    /// Returns an interrupted job to the queue, ahead of those with its priority.
    pub(in crate::swarm) fn requeue(&mut self, station: StationId, job: JobId, rank: Rank) {
        self.queueing_station(station).begin_unlisted_wait();
        self.lanes(station).give_turn(rank).push_front(job);
    }

    /// The waiting jobs, lane by lane.
    pub(in crate::swarm) fn ranked_jobs(&self, station: StationId) -> impl Iterator<Item = JobId> {
        let jobs = self.ranked.get(station.index()).into_iter().flat_map(Lanes::iter).flatten().copied();
        jobs.filter(|job| !self.jobs.visit(*job).has_left())
    }

    /// The job that has waited longest in any lane. Call [`Stations::remove_withdrawn`] first.
    pub(in crate::swarm) fn oldest_ranked(&self, station: StationId) -> Option<JobId> {
        let firsts = self.ranked.get(station.index())?.iter().filter_map(|lane| lane.front().copied());
        firsts.min_by_key(|job| self.jobs.visit(*job).arrived_at)
    }

    /// Takes the job whose turn has come, for a core that has just been freed.
    #[inline(never)]
    pub(super) fn take_ranked(&mut self, station: StationId) -> Option<JobId> {
        self.queueing_station(station).end_unlisted_wait();
        self.lanes(station).take_turn(VecDeque::pop_front)
    }

    /// Frees the slots of withdrawn jobs at the head of each lane.
    pub(super) fn remove_withdrawn_from_lanes(&mut self, station: StationId) {
        for lane in self.ranked.get_mut(station.index()).into_iter().flat_map(Lanes::iter_mut) {
            while let Some(job) = lane.pop_front_if(|job| self.jobs.visit(*job).has_left()) {
                self.jobs.free_tombstone(job);
            }
        }
    }

    fn lanes(&mut self, station: StationId) -> &mut Lanes<VecDeque<JobId>> {
        if self.ranked.len() <= station.index() {
            self.ranked.resize_with(station.index() + 1, Lanes::default);
        }
        &mut self.ranked[station.index()]
    }

    pub(super) fn queueing_station(&mut self, station: StationId) -> &mut Station {
        match self.server(station).0 {
            ServerMut::Fifo(server) => server,
            ServerMut::Shared(_) => {
                unreachable!("only a station with a queue serves by rank, or belongs to a pool")
            }
        }
    }
}
