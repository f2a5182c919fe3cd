//! Deprecated methods of the fabric, which remain for compatibility.

use ceiling_core::kernel::SimTime;

use super::Fabric;
use crate::swarm::{AgentId, Part, Ports, Tag, Task, TaskId};

impl<P: Ports> Fabric<P> {
    #[doc(hidden)]
    #[deprecated(note = "renamed to `end_visit`")]
    pub fn end_pass(&mut self, task: TaskId) {
        self.end_visit(task);
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `charge_stops`")]
    pub fn charge_errand(&mut self, task: TaskId, errand: &[(Part, SimTime)]) {
        self.charge_stops(task, errand);
    }

    #[doc(hidden)]
    #[deprecated(note = "use `workflow_word` for a random key, or `Task::client` and `Task::number`")]
    pub fn workflow_number(&self, task: TaskId) -> u32 {
        let task = self.task(task);
        if task.client() == Task::NO_CLIENT { task.number() } else { task.client() }
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `leave_unseen`")]
    pub fn leave_untold(
        &mut self,
        task: TaskId,
        asker: AgentId,
        asked: AgentId,
        errand: Tag,
        context_bytes: u32,
    ) {
        self.leave_unseen(task, asker, asked, errand, context_bytes);
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `forget_unseen`")]
    pub fn forget_untold(&mut self, task: TaskId, asker: AgentId) {
        self.forget_unseen(task, asker);
    }
}
