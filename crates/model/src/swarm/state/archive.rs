//! Archive: the outcomes that a coordinator remembers.
//!
//! They come with results and go out with instructions. What filing and looking up cost is part of the
//! coordinator's own jobs, as its coordination plane asks for it.

use ceiling_core::random::Sampler;
use ceiling_outcome::OutcomeIndex;

use crate::swarm::{Packet, TaskId};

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
    pub(in crate::swarm) shape: ArchiveShape,
    pub(in crate::swarm) index: OutcomeIndex<Packet>,
    /// What each task's result has with it, by the task's place.
    carried: Vec<Told>,
}

/// What an agent tells after a decision.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Told {
    /// The outcome that it tried, with what became of that.
    pub(crate) experience: Option<Packet>,
    /// What it has found out.
    pub(crate) finding: Option<Packet>,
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

    /// Takes what `task`'s result had with it.
    pub(in crate::swarm) fn detach(&mut self, task: TaskId) -> Told {
        self.carried.get_mut(task.index()).map_or_else(Told::default, std::mem::take)
    }
}
