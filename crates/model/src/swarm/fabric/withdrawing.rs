//! Withdrawing: jobs that nobody wants any more leave the station at which they wait or are served.
//!
//! An event or a queue may still name the place that such a job has in the table. So the job gets another place, and the
//! former one stays void until that event or queue comes to it.

use ceiling_core::stations::JobId;

use super::Fabric;
use crate::swarm::state::job::Stage;
use crate::swarm::{Event, Part, Ports, StationId};

impl<P: Ports> Fabric<P> {
    /// Takes a job out of `station`, before its service has ended or begun. Returns it at its new place, and whether a
    /// core is free now: its turn is to be taken.
    pub(super) fn withdraw(&mut self, station: StationId, job: JobId) -> (JobId, bool) {
        let now = self.now();
        let entry = self.plant.jobs.get(job);
        let (task, stage, has_begun) = (entry.message.task, entry.stage, entry.visit.is_in_service());
        let part = match (stage, has_begun) {
            (Stage::Calling | Stage::Deciding, true) => Part::Decide,
            (Stage::Calling, false) => Part::Provider,
            (Stage::Deciding, false) => Part::WaitForAgent,
            (_, true) => Part::StationService,
            (_, false) => Part::StationWait,
        };
        self.charge(task, now, part);
        match has_begun {
            true => self.plant.depart(now, station, job),
            false => self.plant.leave(now, station, job),
        }
        if has_begun && stage == Stage::Calling && self.is_batched(station) {
            // No event names it.
            self.leave_batch(job);
            return (job, true);
        }
        (self.plant.jobs.leave_behind(job), has_begun)
    }

    /// Whether an event is about a job that was withdrawn. Its former place is free then.
    #[inline]
    pub(crate) fn is_void(&mut self, event: &Event) -> bool {
        if !self.plant.jobs.has_void() {
            return false;
        }
        match *event {
            Event::Served { job, .. } | Event::Arrived { job } | Event::Resent { job } => {
                self.plant.jobs.free_void(job)
            }
            _ => false,
        }
    }
}
