//! The kinds of work in a scenario, each with its own weight, priority and distributions.

use ceiling_core::random::{Block, uniform};

use super::TaskConfig;
use super::task_distributions::draw;
use crate::swarm::Work;

/// A kind of work.
#[derive(Clone, Debug)]
pub struct WorkKind {
    /// The kind's name.
    pub name: String,
    /// The kind's weight, relative to the other kinds. With streams, it is in proportion to its mean rate.
    pub share: f64,
    /// Whether it has a stream of its own, so that no other arrival is of this kind.
    pub has_stream: bool,
    /// Queued work with a higher priority is served first.
    pub priority: u8,
    /// Whether this kind preempts work of a lower priority.
    pub preempts: bool,
    /// The distributions of a task of this kind.
    pub task: TaskConfig,
    /// The distributions of each workflow step for this kind. If empty, the workload's own steps apply.
    pub steps: Vec<TaskConfig>,
}

/// The kinds of work. Empty if the scenario defines none.
#[derive(Clone, Debug, Default)]
pub struct WorkKinds(pub Vec<WorkKind>);

impl WorkKinds {
    /// Whether the scenario defines no kinds.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The fraction of the arrivals of its stream that the kind with this index has.
    pub fn share_of_stream(&self, index: usize) -> f64 {
        let shared: f64 = self.0.iter().filter(|kind| !kind.has_stream).map(|kind| kind.share).sum();
        if self.0[index].has_stream { 1.0 } else { self.0[index].share / shared }
    }

    /// Draws the kind of a task or workflow from `block`, among those without a stream of their own.
    #[inline]
    pub(super) fn of(&self, block: &Block) -> u8 {
        if self.is_empty() {
            return 0;
        }
        let shared = || self.0.iter().enumerate().filter(|(_, kind)| !kind.has_stream);
        let mut rest = shared().map(|(_, kind)| kind.share).sum::<f64>() * uniform(block.draw(draw::KIND));
        let drawn = shared().find(|(_, kind)| {
            rest -= kind.share;
            rest < 0.0
        });
        // Rounding can leave a remainder after the last weight.
        drawn.or_else(|| shared().next_back()).map_or(0, |(index, _)| index as u8)
    }

    pub(super) fn get(&self, kind: u8) -> Option<&WorkKind> {
        self.0.get(usize::from(kind))
    }

    /// Returns `work` with its kind and that kind's priority set.
    #[inline]
    pub(super) fn with_kind(&self, work: Work, kind: u8) -> Work {
        Work { kind, priority: self.get(kind).map_or(0, |kind| kind.priority), ..work }
    }
}
