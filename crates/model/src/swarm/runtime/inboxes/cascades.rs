//! Cascades. A cascade is a request with all turns that its posts cause, directly or not.

use crate::swarm::state::workflow::WorkflowId;
use crate::swarm::{AgentId, TaskId};

/// The cascades of a run.
pub(in crate::swarm) struct Cascades {
    turn_count_max: u32,
    /// By the slot of the request's workflow.
    table: Vec<Cascade>,
    /// By task slot. A task may outlive its cascade.
    origins: Vec<Origin>,
    last_serial: u32,
}

#[derive(Clone, Copy, Debug, Default)]
struct Cascade {
    /// Distinguishes the cascades that use the same slot. It is 0 once the cascade is over.
    serial: u32,
    /// The turns that have begun. The request is the first.
    begun_count: u32,
    running_count: u32,
    /// The letters that neither run nor have ended, and the posts that are on their way.
    waiting_count: u32,
    is_cut: bool,
    /// The last task of the request, once it waits for the turns.
    request: Option<TaskId>,
}

/// The cascade that a task belongs to.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Origin {
    /// The workflow of the request.
    pub(in crate::swarm) request: WorkflowId,
    serial: u32,
    /// The agent whose post has caused the task.
    pub(in crate::swarm) sender: Option<AgentId>,
}

impl Cascades {
    pub(super) fn new(turn_count_max: Option<u32>) -> Cascades {
        let turn_count_max = turn_count_max.unwrap_or(u32::MAX);
        Cascades { turn_count_max, table: Vec::new(), origins: Vec::new(), last_serial: 0 }
    }

    /// Starts the cascade of the request `task`, whose workflow is `request`.
    pub(in crate::swarm) fn begin(&mut self, task: TaskId, request: WorkflowId) {
        let slot = request.slot().expect("a request that can post is a workflow");
        self.last_serial = self.last_serial.wrapping_add(1).max(1);
        self.table.resize(self.table.len().max(slot + 1), Cascade::default());
        self.table[slot] = Cascade { serial: self.last_serial, begun_count: 1, ..Cascade::default() };
        self.set(task, Origin { request, serial: self.last_serial, sender: None });
    }

    /// Puts `to` into the cascade of `from`.
    pub(in crate::swarm) fn copy(&mut self, from: TaskId, to: TaskId) {
        self.set(to, self.origins[from.index()]);
    }

    /// Where `task` comes from, if its cascade can still have turns. A budget that forbids them cuts the cascade.
    pub(in crate::swarm) fn open_origin(&mut self, task: TaskId) -> Option<Origin> {
        let turn_count_max = self.turn_count_max;
        let cascade = self.cascade(task)?;
        cascade.is_cut |= cascade.begun_count >= turn_count_max;
        (!cascade.is_cut).then(|| self.origins[task.index()])
    }

    /// The request that waits for the cascade of `origin`, if any.
    pub(in crate::swarm) fn waiting_request(&self, origin: Origin) -> Option<TaskId> {
        self.table[origin.request.slot()?].request
    }

    /// Lets the cascade of `task` wait for it. It is a letter or a post of `sender`.
    pub(in crate::swarm) fn add_waiting(&mut self, task: TaskId, sender: AgentId) {
        self.origins[task.index()].sender = Some(sender);
        self.cascade(task).into_iter().for_each(|cascade| cascade.waiting_count += 1);
    }

    /// Starts the turn of a waiting letter. Returns `false` if its cascade is over or cut.
    pub(super) fn begin_turn(&mut self, task: TaskId) -> bool {
        let Some(cascade) = self.open_origin(task).and_then(|_| self.cascade(task)) else { return false };
        cascade.waiting_count -= 1;
        cascade.running_count += 1;
        cascade.begun_count += 1;
        true
    }

    /// Ends a letter or a post. Returns where it comes from, unless its cascade is over.
    pub(in crate::swarm) fn end_turn(&mut self, task: TaskId, has_run: bool) -> Option<Origin> {
        let cascade = self.cascade(task)?;
        *(if has_run { &mut cascade.running_count } else { &mut cascade.waiting_count }) -= 1;
        Some(self.origins[task.index()])
    }

    /// Ends the cascade of `request`, and returns whether it was cut. Returns `None` if turns are left.
    pub(super) fn end(&mut self, request: TaskId) -> Option<bool> {
        let turn_count_max = self.turn_count_max;
        let cascade = self.cascade(request).expect("a cascade lasts as long as its request");
        if cascade.running_count > 0 || (cascade.waiting_count > 0 && cascade.begun_count < turn_count_max) {
            cascade.request = Some(request);
            return None;
        }
        let ended = std::mem::take(cascade);
        Some(ended.is_cut || ended.waiting_count > 0)
    }

    fn cascade(&mut self, task: TaskId) -> Option<&mut Cascade> {
        let origin = self.origins[task.index()];
        Some(&mut self.table[origin.request.slot()?]).filter(|cascade| cascade.serial == origin.serial)
    }

    fn set(&mut self, task: TaskId, origin: Origin) {
        if self.origins.len() <= task.index() {
            self.origins.resize(task.index() + 1, origin);
        }
        self.origins[task.index()] = origin;
    }
}
