//! A job's visit to a station, which is also its node in the station's queue.
//!
//! All jobs of a run are in one flat table. A station's queue is a linked list through their visits, so that a million
//! inboxes need no buffers of their own.

use crate::kernel::{SimDuration, SimTime};

/// A job's index in the run's table of jobs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct JobId(u32);

impl JobId {
    /// No job: the end of a queue.
    pub const NONE: JobId = JobId(u32::MAX);

    /// The job at `index` of the table.
    pub const fn from_index(index: u32) -> Self {
        JobId(index)
    }

    /// The index in the table.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// The times and the demand of a job at a station.
#[derive(Clone, Copy, Debug)]
pub struct Visit {
    /// When the job arrived at the station.
    pub arrived_at: SimTime,
    /// When its service began; meaningless while it waits.
    pub began_at: SimTime,
    /// The CPU time that the job takes on one core. Final once its service begins.
    pub demand: SimDuration,
    /// The next job in the queue.
    pub(super) next: JobId,
    is_in_service: bool,
    /// Whether the job has left the station while still linked into the queue.
    pub(super) has_left: bool,
}

impl Visit {
    /// A visit that begins at `now`. Its demand may change until service begins.
    pub fn arriving(now: SimTime, demand: SimDuration) -> Self {
        Visit {
            arrived_at: now,
            began_at: now,
            demand,
            next: JobId::NONE,
            is_in_service: false,
            has_left: false,
        }
    }

    /// Whether a core is working on the job.
    pub fn is_in_service(&self) -> bool {
        self.is_in_service
    }

    /// How long the job waited before its service began.
    pub fn wait(&self) -> SimDuration {
        self.began_at - self.arrived_at
    }

    /// The next job in the queue.
    pub fn behind(&self) -> Option<JobId> {
        (self.next != JobId::NONE).then_some(self.next)
    }

    /// Whether the job has left the station while still linked into the queue.
    pub fn has_left(&self) -> bool {
        self.has_left
    }

    pub(super) fn begin(&mut self, now: SimTime, demand: SimDuration) {
        self.began_at = now;
        self.demand = demand;
        self.is_in_service = true;
    }

    pub(super) fn end(&mut self) {
        self.is_in_service = false;
    }
}

/// A station's view of the run's table of jobs.
pub trait VisitTable {
    /// The visit of a job that is currently at a station.
    fn visit(&self, job: JobId) -> &Visit;
    /// Mutable access to the visit of a job that is currently at a station.
    fn visit_mut(&mut self, job: JobId) -> &mut Visit;
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// A table of jobs that holds only their visits.
    #[derive(Default)]
    pub(in crate::stations) struct Jobs(Vec<Visit>);

    impl Jobs {
        pub(in crate::stations) fn arriving(&mut self, ns: u64) -> JobId {
            self.0.push(Visit::arriving(SimTime::from_ns(ns), SimDuration::ZERO));
            JobId::from_index(self.0.len() as u32 - 1)
        }
    }

    impl VisitTable for Jobs {
        fn visit(&self, job: JobId) -> &Visit {
            &self.0[job.index()]
        }
        fn visit_mut(&mut self, job: JobId) -> &mut Visit {
            &mut self.0[job.index()]
        }
    }
}
