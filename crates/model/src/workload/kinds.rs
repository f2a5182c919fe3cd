//! Kinds: the kinds of work that a scenario tells apart, each with its share, its priority and its own law.

use ceiling_core::random::{Block, uniform};

use super::TaskLaw;
use super::task_law::draw;
use crate::swarm::Work;

/// A kind of work.
#[derive(Clone, Debug)]
pub struct WorkKind {
    /// What it is called.
    pub name: String,
    /// Its part of the work, in proportion to those of all kinds.
    pub share: f64,
    /// What is higher comes first where work waits.
    pub priority: u8,
    /// Whether agents leave work of a lower priority for it.
    pub preempts: bool,
    /// The distributions of a task of this kind.
    pub law: TaskLaw,
    /// The same of each step of its workflows; empty if they are those of all work.
    pub steps: Vec<TaskLaw>,
}

/// All kinds; none where work is all of one.
#[derive(Clone, Debug, Default)]
pub struct WorkKinds(pub Vec<WorkKind>);

impl WorkKinds {
    /// Whether work is all of one kind.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The kind of the task, or of the workflow, with these draws.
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
        // Shares add up to their sum but for its rounding.
        drawn.unwrap_or(self.0.len().saturating_sub(1)) as u8
    }

    pub(super) fn get(&self, kind: u8) -> Option<&WorkKind> {
        self.0.get(usize::from(kind))
    }

    /// The same work, as it is of a kind.
    #[inline]
    pub(super) fn marked(&self, work: Work, kind: u8) -> Work {
        Work { kind, priority: self.get(kind).map_or(0, |kind| kind.priority), ..work }
    }
}
