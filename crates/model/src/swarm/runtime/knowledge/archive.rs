//! Archive: the outcomes that a coordinator remembers.
//!
//! They come with results and go out with instructions. What filing and looking up cost is part of the
//! coordinator's own jobs, as its coordination plane asks for it.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;
use ceiling_outcome::OutcomeIndex;

use crate::swarm::{Packet, TaskId, Work};

/// An archive as a learning plane asks for it.
#[derive(Clone, Debug)]
pub struct ArchiveShape {
    /// CPU to file an outcome, beyond the handling of its result.
    pub filing: Sampler,
    /// CPU to look outcomes up for an instruction.
    pub look_up: Sampler,
    /// Outcomes that it holds; the oldest go first.
    pub capacity: usize,
}

/// A coordinator's archive in a run.
pub(in crate::swarm) struct Archive {
    pub(super) shape: ArchiveShape,
    pub(super) index: OutcomeIndex<Packet>,
    /// What each task's result has with it, by the task's place.
    carried: Vec<Told>,
}

/// What an agent tells after a decision.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::swarm) struct Told {
    /// The outcome that it tried, with what became of that.
    pub(in crate::swarm) experience: Option<Packet>,
    /// What it has found out.
    pub(in crate::swarm) finding: Option<Packet>,
}

impl Told {
    /// All of it.
    pub(in crate::swarm) fn packets(&self) -> impl Iterator<Item = &Packet> {
        self.experience.iter().chain(&self.finding)
    }
}

impl Archive {
    pub(in crate::swarm) fn new(shape: ArchiveShape) -> Self {
        Archive { shape, index: OutcomeIndex::new(), carried: Vec::new() }
    }

    /// `task`'s result will have this with it.
    pub(in crate::swarm) fn attach(&mut self, task: TaskId, told: Told) {
        if self.carried.len() <= task.index() {
            self.carried.resize(task.index() + 1, Told::default());
        }
        self.carried[task.index()] = told;
    }

    /// What `task`'s result has with it.
    pub(in crate::swarm) fn carried(&self, task: TaskId) -> impl Iterator<Item = &Packet> {
        self.carried.get(task.index()).into_iter().flat_map(Told::packets)
    }

    /// Whether filing and looking up never cost CPU time.
    pub(in crate::swarm) fn is_free(&self) -> bool {
        self.shape.filing.is_zero() && self.shape.look_up.is_zero()
    }

    /// The CPU time to file the outcomes that come with the result of `task`.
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

    /// Takes what `task`'s result had with it.
    pub(in crate::swarm) fn detach(&mut self, task: TaskId) -> Told {
        self.carried.get_mut(task.index()).map_or_else(Told::default, std::mem::take)
    }
}
