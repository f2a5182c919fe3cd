//! The table of jobs. A job is a message, a step execution, a model call or a request for a resource unit.

use ceiling_core::kernel::{Pool, SimDuration, SimTime, prefetch_read};
use ceiling_core::stations::{JobId, Visit, VisitTable};

use crate::swarm::{Kind, Message, Party, StationId, Tag, TaskId};

/// The current stage of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// The slot is free.
    Free,
    /// A message at its sender's station.
    Sending,
    /// A message that is crossing the network.
    OnWire,
    /// A message that is waiting to be sent again.
    AwaitingResend,
    /// A message at its receiver's station.
    Handling,
    /// A plane's own work at a station.
    Serving,
    /// A step execution at a model slot.
    Executing,
    /// A model call at the provider. It blocks its agent's model slot.
    Calling,
    /// A model call that was rejected or failed, and is waiting for its retry.
    AwaitingCallRetry,
    /// A request for a resource unit that is queued or granted.
    Holding,
    /// A request for a resource unit that found none free, and is waiting for its retry.
    AwaitingUnitRetry,
    /// A tool call or a computation in a body.
    Working,
    /// A tool call that waits for its quota.
    AwaitingQuota,
    /// The timeout of an action.
    Deadline,
    /// A timer: of a wait for admission or a resource, of the next invalidation, or of the replication of a post.
    Timer,
    /// The former slot of a job that has moved. It is freed when the event or the queue that still refers to it reaches
    /// it.
    Tombstone,
}

impl Stage {
    /// Whether the job executes a step, makes its model or tool call, or holds a resource for it. Such a job does not count as
    /// CPU time of a plane.
    #[inline]
    pub(crate) fn is_execution(self) -> bool {
        matches!(self, Stage::Executing | Stage::Calling | Stage::Holding | Stage::Working)
    }

    /// Whether the job is queued or in service at a station.
    #[inline]
    pub(crate) fn is_at_station(self) -> bool {
        match self {
            Stage::Sending | Stage::Handling | Stage::Serving => true,
            Stage::Executing | Stage::Calling | Stage::Holding | Stage::Working => true,
            Stage::Free | Stage::OnWire | Stage::AwaitingResend | Stage::Timer => false,
            Stage::AwaitingCallRetry | Stage::AwaitingUnitRetry | Stage::Tombstone => false,
            Stage::AwaitingQuota | Stage::Deadline => false,
        }
    }

    /// Whether the slot holds a job.
    #[inline]
    fn is_present(self) -> bool {
        !matches!(self, Stage::Free | Stage::Tombstone)
    }
}

/// An entry of the job table. It fills one cache line.
#[derive(Clone, Copy, Debug)]
#[repr(align(64))]
pub(in crate::swarm) struct Job {
    pub(in crate::swarm) visit: Visit,
    pub(in crate::swarm) message: Message,
    /// The number of earlier attempts.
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

    /// The station that the job is at. Only meaningful if [`Stage::is_at_station`] holds.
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
    /// The number of slots that hold a tombstone.
    tombstone_count: u32,
    /// By slot: where a job is in service in a pool. Empty unless the run follows a pool.
    placements: Vec<Placement>,
}

/// A job's place in a pool.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::swarm) struct Placement {
    /// The index of its machine, if the pool's machines vary.
    pub(in crate::swarm) machine: Option<u32>,
    /// The kind of work that it is billed to.
    pub(in crate::swarm) kind: u8,
}

impl Jobs {
    /// Creates an empty table with capacity for `job_count` jobs.
    pub(in crate::swarm) fn with_capacity(job_count: usize) -> Self {
        Jobs { table: Pool::with_room(job_count), tombstone_count: 0, placements: Vec::new() }
    }

    /// The number of occupied slots.
    #[inline]
    pub(in crate::swarm) fn count(&self) -> usize {
        self.table.count()
    }

    #[inline(always)]
    pub(in crate::swarm) fn insert(&mut self, message: Message, stage: Stage) -> JobId {
        let visit = Visit::arriving(SimTime::ZERO, SimDuration::ZERO);
        self.insert_job(Job { visit, message, attempt: 0, stage })
    }

    #[inline(always)]
    fn insert_job(&mut self, job: Job) -> JobId {
        JobId::from_index(self.table.insert(job))
    }

    #[inline]
    pub(in crate::swarm) fn remove(&mut self, job: JobId) -> Message {
        let entry = &mut self.table[job.index()];
        assert!(entry.stage != Stage::Free, "a job is removed only once");
        entry.stage = Stage::Free;
        let message = entry.message;
        self.table.release(job.index() as u32);
        message
    }

    /// Moves a job to a new slot and leaves a tombstone, because an event or a queue still refers to the old slot.
    #[inline]
    pub(in crate::swarm) fn relocate(&mut self, job: JobId) -> JobId {
        let entry = self.table[job.index()];
        self.bury(job);
        let moved = self.insert_job(entry);
        if let Some(placement) = self.placements.get(job.index()) {
            self.place(moved, *placement);
        }
        moved
    }

    /// Records the place of a job that a pool serves.
    pub(in crate::swarm) fn place(&mut self, job: JobId, placement: Placement) {
        self.placements.resize(self.placements.len().max(job.index() + 1), Placement::default());
        self.placements[job.index()] = placement;
    }

    pub(in crate::swarm) fn placement(&self, job: JobId) -> Placement {
        self.placements[job.index()]
    }

    /// Removes a job and leaves a tombstone, because an event or a queue still refers to its slot.
    #[inline]
    pub(in crate::swarm) fn bury(&mut self, job: JobId) {
        self.table[job.index()].stage = Stage::Tombstone;
        self.tombstone_count += 1;
    }

    #[inline]
    pub(in crate::swarm) fn has_tombstones(&self) -> bool {
        self.tombstone_count > 0
    }

    /// Frees the slot if it holds a tombstone, and returns whether it did. Call this when the last reference to the
    /// slot is gone.
    #[inline]
    pub(in crate::swarm) fn free_tombstone(&mut self, job: JobId) -> bool {
        let is_tombstone = self.table[job.index()].stage == Stage::Tombstone;
        if is_tombstone {
            self.table[job.index()].stage = Stage::Free;
            self.tombstone_count -= 1;
            self.table.release(job.index() as u32);
        }
        is_tombstone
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

    /// The number of slots, including free ones.
    #[inline]
    pub(in crate::swarm) fn slot_count(&self) -> usize {
        self.table.len()
    }

    /// The job in `slot`, if any.
    #[inline]
    pub(in crate::swarm) fn at(&self, slot: usize) -> Option<(JobId, Job)> {
        let job = self.table[slot];
        job.stage.is_present().then(|| (JobId::from_index(slot as u32), job))
    }

    /// All jobs with their ids.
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
    /// The job in which `task` is executed at `model_slot`.
    #[inline]
    pub(in crate::swarm) fn execution(task: TaskId, model_slot: StationId) -> Message {
        Message::new(Party::Client, model_slot, task, 0, Kind(0))
    }

    /// The job in which `task` calls a model or a tool, or requests a unit, at `station`.
    #[inline]
    pub(in crate::swarm) fn call(task: TaskId, station: StationId, tag: Tag) -> Message {
        Message { tag, ..Message::new(Party::Client, station, task, 0, Kind(0)) }
    }
}
