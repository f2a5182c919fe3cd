//! Job: a message or a decision on its way through stations, in one table for the whole run.

use ceiling_core::internal::Pool;
use ceiling_core::kernel::{SimDuration, SimTime, prefetch_read};
use ceiling_core::stations::{JobId, Visit, VisitTable};

use crate::swarm::{Kind, Message, Party, StationId, Tag, TaskId};

/// Where a job is on its way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// Its place in the table is free.
    Free,
    /// A message at its sender's station.
    Sending,
    /// A message on the wire.
    OnWire,
    /// A message that waits to be sent once more.
    Resting,
    /// A message at its receiver's station.
    Handling,
    /// A plane's own work at a station.
    Serving,
    /// A decision at a mind.
    Deciding,
    /// A decision's call at the provider, which holds the mind.
    Calling,
    /// A call that was refused or failed, and waits to be made again.
    Refused,
    /// A unit of a resource that is waited for, or held.
    Holding,
    /// A unit of a resource that was not free, and is asked for again later.
    Asking,
    /// It was withdrawn. Its place is free once the event or the queue comes to it that still names it.
    Void,
}

impl Stage {
    /// Whether the job is a decision, or what it needs: no CPU of a plane's is spent on it.
    #[inline]
    pub(crate) fn is_decision(self) -> bool {
        matches!(self, Stage::Deciding | Stage::Calling | Stage::Holding)
    }

    /// Whether the job stays at a station.
    #[inline]
    pub(crate) fn is_at_station(self) -> bool {
        match self {
            Stage::Sending | Stage::Handling | Stage::Serving => true,
            Stage::Deciding | Stage::Calling | Stage::Holding => true,
            Stage::Free | Stage::OnWire | Stage::Resting => false,
            Stage::Refused | Stage::Asking | Stage::Void => false,
        }
    }

    /// Whether a job is in the place.
    #[inline]
    fn is_present(self) -> bool {
        !matches!(self, Stage::Free | Stage::Void)
    }
}

/// One entry of the table: a cache line.
#[derive(Clone, Copy, Debug)]
#[repr(align(64))]
pub(in crate::swarm) struct Job {
    pub(in crate::swarm) visit: Visit,
    pub(in crate::swarm) message: Message,
    /// How often the message has been sent before.
    pub(in crate::swarm) attempt: u16,
    pub(in crate::swarm) stage: Stage,
}

const _: () = assert!(size_of::<Job>() == 64, "a job fills one cache line");

impl Job {
    /// Moves the job to `stage`, in which it waits for a retry. Returns the number of the failed attempt, from 0.
    #[inline]
    pub(in crate::swarm) fn await_retry(&mut self, stage: Stage) -> u16 {
        self.stage = stage;
        let attempt = self.attempt;
        self.attempt = attempt.saturating_add(1);
        attempt
    }

    /// The station at which the job stays, if its stage says that it does.
    #[inline]
    pub(in crate::swarm) fn station(&self) -> StationId {
        match (self.stage, self.message.from) {
            (Stage::Sending, Party::Station(sender)) => sender,
            _ => self.message.to,
        }
    }
}

/// The table of jobs.
#[derive(Clone, Debug, Default)]
pub(in crate::swarm) struct Jobs {
    table: Pool<Job>,
    /// Places of jobs that were withdrawn.
    void_count: u32,
}

impl Jobs {
    /// An empty table with room for `job_count` jobs.
    pub(in crate::swarm) fn with_room(job_count: usize) -> Self {
        Jobs { table: Pool::with_room(job_count), void_count: 0 }
    }

    /// Jobs in the table now.
    #[inline]
    pub(in crate::swarm) fn count(&self) -> usize {
        self.table.count()
    }

    #[inline(always)]
    pub(in crate::swarm) fn insert(&mut self, message: Message, stage: Stage) -> JobId {
        let visit = Visit::arriving(SimTime::ZERO, SimDuration::ZERO);
        self.place(Job { visit, message, attempt: 0, stage })
    }

    #[inline(always)]
    fn place(&mut self, job: Job) -> JobId {
        JobId::from_index(self.table.insert(job))
    }

    #[inline]
    pub(in crate::swarm) fn remove(&mut self, job: JobId) -> Message {
        let entry = &mut self.table[job.index()];
        assert!(entry.stage != Stage::Free, "a job is taken out once");
        entry.stage = Stage::Free;
        let message = entry.message;
        self.table.release(job.index() as u32);
        message
    }

    /// Moves a job to another place, since an event or a queue still names the present one.
    #[inline]
    pub(in crate::swarm) fn leave_behind(&mut self, job: JobId) -> JobId {
        let entry = self.table[job.index()];
        self.table[job.index()].stage = Stage::Void;
        self.void_count += 1;
        self.place(entry)
    }

    /// Whether any place is void.
    #[inline]
    pub(in crate::swarm) fn has_void(&self) -> bool {
        self.void_count > 0
    }

    /// Frees a place that nothing names any more, if it is void. Returns whether it was.
    #[inline]
    pub(in crate::swarm) fn free_void(&mut self, job: JobId) -> bool {
        let is_void = self.table[job.index()].stage == Stage::Void;
        if is_void {
            self.table[job.index()].stage = Stage::Free;
            self.void_count -= 1;
            self.table.release(job.index() as u32);
        }
        is_void
    }

    /// Hints that a job is needed soon.
    #[inline]
    pub(in crate::swarm) fn prefetch(&self, job: JobId) {
        if let Some(entry) = self.table.get(job.index()) {
            prefetch_read(entry);
        }
    }

    #[inline]
    pub(in crate::swarm) fn get(&self, job: JobId) -> &Job {
        &self.table[job.index()]
    }

    #[inline]
    pub(in crate::swarm) fn get_mut(&mut self, job: JobId) -> &mut Job {
        &mut self.table[job.index()]
    }

    /// Places of the table, free ones included.
    #[inline]
    pub(in crate::swarm) fn place_count(&self) -> usize {
        self.table.len()
    }

    /// The job in a place, if one is there.
    #[inline]
    pub(in crate::swarm) fn at(&self, place: usize) -> Option<(JobId, Job)> {
        let job = self.table[place];
        job.stage.is_present().then(|| (JobId::from_index(place as u32), job))
    }

    /// All jobs that are there, with their ids.
    #[inline]
    pub(in crate::swarm) fn iter(&self) -> impl Iterator<Item = (JobId, &Job)> {
        let numbered = self.table.iter().enumerate();
        let present = numbered.filter(|(_, job)| job.stage.is_present());
        present.map(|(index, job)| (JobId::from_index(index as u32), job))
    }
}

impl VisitTable for Jobs {
    #[inline]
    fn visit(&self, job: JobId) -> &Visit {
        &self.table[job.index()].visit
    }

    #[inline]
    fn visit_mut(&mut self, job: JobId) -> &mut Visit {
        &mut self.table[job.index()].visit
    }
}

impl Message {
    /// The decision of `task` at `mind`, as a job.
    #[inline]
    pub(in crate::swarm) fn decision(task: TaskId, mind: StationId) -> Message {
        Message::new(Party::Client, mind, task, 0, Kind(0))
    }

    /// The call at `provider` by which `task` is decided, as a job.
    #[inline]
    pub(in crate::swarm) fn call(task: TaskId, provider: StationId, tag: Tag) -> Message {
        Message { tag, ..Message::new(Party::Client, provider, task, 0, Kind(0)) }
    }
}
