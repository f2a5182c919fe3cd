//! The archive in which a coordinator stores outcomes.
//!
//! Outcomes arrive with results and are sent out with instructions. The coordination plane adds the CPU time for
//! storing and looking up to the coordinator's own jobs.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Sampler, Stream};

use crate::swarm::matcher::Matcher;
use crate::swarm::outcome_store::OutcomeStore;
use crate::swarm::{Packet, TaskId, Work};

/// The configuration of an archive, which the learning plane provides.
#[derive(Clone, Debug)]
pub struct ArchiveShape {
    /// The CPU time to store an outcome, in addition to handling the result that carries it.
    pub filing: Sampler,
    /// The CPU time to look up outcomes for an instruction.
    pub look_up: Sampler,
    /// The maximum number of outcomes. The oldest is evicted first.
    pub capacity: usize,
}

/// A coordinator's archive in a run.
pub(in crate::swarm) struct Archive {
    shape: ArchiveShape,
    pub(super) outcomes: OutcomeStore,
    /// By task slot: the packets attached to the task's result.
    carried: Vec<Emitted>,
}

/// The packets that an agent publishes after a step.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::swarm) struct Emitted {
    /// The outcome that the agent tried to reuse, with updated feedback.
    pub(in crate::swarm) feedback: Option<Packet>,
    /// The agent's own result.
    pub(in crate::swarm) own_result: Option<Packet>,
}

impl Emitted {
    pub(in crate::swarm) fn packets(&self) -> impl Iterator<Item = &Packet> {
        self.feedback.iter().chain(&self.own_result)
    }
}

impl Archive {
    pub(in crate::swarm) fn new(shape: ArchiveShape, matcher: Matcher) -> Self {
        Archive {
            outcomes: OutcomeStore::new(matcher.with_capacity(shape.capacity)),
            shape,
            carried: Vec::new(),
        }
    }

    /// Attaches packets to the result of `task`.
    pub(in crate::swarm) fn attach(&mut self, task: TaskId, emitted: Emitted) {
        if self.carried.len() <= task.index() {
            self.carried.resize(task.index() + 1, Emitted::default());
        }
        self.carried[task.index()] = emitted;
    }

    /// The packets attached to the result of `task`.
    pub(in crate::swarm) fn carried(&self, task: TaskId) -> impl Iterator<Item = &Packet> {
        self.carried.get(task.index()).into_iter().flat_map(Emitted::packets)
    }

    /// Whether storing and looking up outcomes never cost CPU time.
    pub(in crate::swarm) fn is_free(&self) -> bool {
        self.shape.filing.is_zero() && self.shape.look_up.is_zero()
    }

    /// The number of stored outcomes.
    pub(in crate::swarm) fn outcome_count(&self) -> usize {
        self.outcomes.len()
    }

    /// The CPU time to store the outcomes that come with the result of `task`.
    pub(in crate::swarm) fn filing_demand(&self, task: TaskId, work: &Work) -> SimDuration {
        let streams = [Stream::FILING, Stream::SECOND_FILING].into_iter().take(self.carried(task).count());
        streams.fold(SimDuration::ZERO, |sum, stream| sum + self.shape.filing.duration(stream.draw(work.key)))
    }

    /// The CPU time to look up outcomes for `work`.
    pub(in crate::swarm) fn look_up_demand(&self, work: &Work) -> SimDuration {
        match work.problem.is_some() {
            true => self.shape.look_up.duration(Stream::ARCHIVE_LOOK_UP.draw(work.key)),
            false => SimDuration::ZERO,
        }
    }

    /// Removes and returns the packets attached to the result of `task`.
    pub(in crate::swarm) fn detach(&mut self, task: TaskId) -> Emitted {
        self.carried.get_mut(task.index()).map_or_else(Emitted::default, std::mem::take)
    }
}

impl super::Knowledge {
    /// Forgets the outcomes that the result of `task` carries to the archive.
    pub(in crate::swarm) fn discard_result(&mut self, task: TaskId) {
        if let Some(archive) = &mut self.archive {
            archive.attach(task, Emitted::default());
        }
    }
}
