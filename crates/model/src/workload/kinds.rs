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
    /// The kind's weight, relative to the other kinds.
    pub share: f64,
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

    /// Draws the kind of a task or workflow from `block`.
    #[inline]
    pub(super) fn of(&self, block: &Block) -> u8 {
        if self.is_empty() {
            return 0;
        }
        let mut rest = self.0.iter().map(|kind| kind.share).sum::<f64>() * uniform(block.draw(draw::KIND));
        let drawn = self.0.iter().position(|kind| {
            rest -= kind.share;
            rest < 0.0
        });
        // Rounding can leave a remainder after the last weight.
        drawn.unwrap_or(self.0.len().saturating_sub(1)) as u8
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
