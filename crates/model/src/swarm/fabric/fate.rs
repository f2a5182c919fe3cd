//! Fate: whether a workflow can still be completed.
//!
//! A workflow that cannot be completed any more still passes through its planes: whoever has a message or a step of it
//! passes that on, without any work, until its client is told. So every plane deals with it as with any other, and no
//! agent stays reserved for it. What it costs until then are its messages.

use super::Fabric;
use crate::swarm::{Ports, TaskId};

/// What has become of a workflow.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Fate {
    /// It can be completed.
    #[default]
    Open,
    /// A call of it was given up after the last try.
    GivenUp,
    /// It was lost with the memory of what had failed.
    Lost,
    /// Newer work for the same record came before it had begun.
    Overtaken,
}

impl<P: Ports> Fabric<P> {
    /// What has become of the workflow of `task`.
    #[inline]
    pub fn fate(&self, task: TaskId) -> Fate {
        let task = self.tasks.get(task);
        if !P::IS_PLAIN && task.workflow.is_some() { self.workflows.fate(task.workflow) } else { task.fate }
    }

    /// Whether the workflow of `task` cannot be completed any more.
    #[inline]
    pub(crate) fn is_doomed(&self, task: TaskId) -> bool {
        self.fate(task) != Fate::Open
    }

    /// The workflow of `task` cannot be completed. What was said first stands.
    pub(super) fn doom(&mut self, task: TaskId, fate: Fate) {
        if self.is_doomed(task) {
            return;
        }
        let task = self.tasks.get_mut(task);
        match task.workflow.is_some() {
            true => self.workflows.doom(task.workflow, fate),
            false => task.fate = fate,
        }
    }
}
