//! The fabric's methods for workflows with several steps.

use super::Fabric;
use crate::swarm::runtime::workflows::{context, steps};
use crate::swarm::{Ports, StepSet, TaskId, WorkflowGraph};

/// Workflows with several steps. A plane for single tasks needs none of these methods.
impl<P: Ports> Fabric<P> {
    /// The graph of the workflow's steps.
    pub fn blueprint(&self) -> &WorkflowGraph {
        self.engine.workflows.graph()
    }

    /// Whether workflows have more than one step.
    #[inline]
    pub fn has_steps(&self) -> bool {
        self.engine.has_steps()
    }

    /// Creates a task for each successor of the step of `task`, or for each first step of a new workflow, and appends
    /// it to `followers`. Each continues the latency account of `task`, which lives until [`Fabric::retire`].
    pub fn follow(&mut self, task: TaskId, followers: &mut Vec<TaskId>) {
        steps::follow(&mut self.engine, task, followers);
    }

    /// The successors of the step of `task`.
    pub fn followers(&self, task: TaskId) -> StepSet {
        self.engine.workflows.followers(self.task(task).workflow, self.task(task).step())
    }

    /// Whether the step of `task` has no successor.
    pub fn is_end(&self, task: TaskId) -> bool {
        self.followers(task).is_empty()
    }

    /// Adds the hand-off `task` to the join before its step. Returns whether the step begins. Otherwise `task` ends.
    pub fn gather(&mut self, task: TaskId) -> bool {
        steps::add_hand_off(&mut self.engine, task)
    }

    /// Marks a final step as done. Returns whether all final steps are done, so that the client can be notified.
    pub fn close_end(&mut self, task: TaskId) -> bool {
        steps::finish_final_step(&mut self.engine, task)
    }

    /// Detaches `task` from its agent, which is free for other work.
    pub fn let_go(&mut self, task: TaskId) {
        self.engine.tasks.get_mut(task).clear_agent();
    }

    /// Ends a task whose successors continue the workflow.
    pub fn retire(&mut self, task: TaskId) {
        steps::retire(&mut self.engine, task);
    }

    /// The role that executes the step of `task`; 0 for a single task.
    pub fn role(&self, task: TaskId) -> u16 {
        self.task(task).step().map_or(0, |step| self.blueprint().steps[usize::from(step)].role)
    }

    /// The bytes that the step of `task` adds to a carried context.
    #[inline]
    pub fn context_of(&self, task: TaskId) -> u32 {
        self.context.added_bytes(&self.engine, task)
    }

    /// The bytes of context that are carried to the step of `task`.
    #[inline]
    pub fn context_before(&self, task: TaskId) -> u32 {
        self.context.earlier_bytes(&self.engine, task)
    }

    /// The bytes of context that are carried on after the step of `task`.
    pub fn context_behind(&self, task: TaskId) -> u32 {
        self.context_before(task).saturating_add(self.context_of(task))
    }

    /// Whether the hand-off `task` would let its step begin now.
    pub(crate) fn would_begin(&self, task: TaskId) -> bool {
        let (workflow, step) = steps::step_of(&self.engine, task);
        self.engine.workflows.would_begin(workflow, step)
    }

    /// Whether the join before the step of `task` is complete.
    pub(crate) fn has_begun(&self, task: TaskId) -> bool {
        let (workflow, step) = steps::step_of(&self.engine, task);
        self.engine.workflows.has_begun(workflow, step)
    }

    /// Whether the step of `task` is the only final step that is not done.
    pub(crate) fn is_last_end(&self, task: TaskId) -> bool {
        let (workflow, step) = steps::step_of(&self.engine, task);
        self.engine.workflows.is_last_end(workflow, step)
    }

    /// The steps that the workflow of `task` executes.
    pub(crate) fn taken(&self, task: TaskId) -> StepSet {
        self.engine.workflows.taken(self.task(task).workflow)
    }

    /// The predecessors of `step` in the workflow of `task`.
    pub(crate) fn predecessors(&self, task: TaskId, step: u16) -> StepSet {
        self.engine.workflows.predecessors(self.task(task).workflow, step)
    }

    /// The index of `step` of the workflow of `task` among the steps of all workflows in progress. The steps of a
    /// workflow have consecutive indices, which are reused after it ends.
    pub(crate) fn place_of_step(&self, task: TaskId, step: u16) -> usize {
        self.engine.workflows.step_index(self.task(task).workflow, step)
    }

    /// The [index](Fabric::place_of_step) of the step of `task`.
    pub(crate) fn place_of(&self, task: TaskId) -> usize {
        self.place_of_step(task, steps::step_of(&self.engine, task).1)
    }

    /// The random key of the workflow that `task` is a step of.
    pub(crate) fn workflow_word(&self, task: TaskId) -> u64 {
        self.engine.workflows.key(self.task(task).workflow)
    }

    /// Creates a copy of `task` for its agent, while the workflow continues with `task`. [`Fabric::retire`] ends it.
    pub(crate) fn split(&mut self, task: TaskId) -> TaskId {
        steps::split(&mut self.engine, task)
    }

    /// Counts another attempt at the job of `task`. Returns `false` if the last one has started.
    pub(crate) fn next_attempt(&mut self, task: TaskId) -> bool {
        self.engine.next_attempt(task)
    }

    /// Lets `copy` wait for an agent, as the attempt that [`Fabric::next_attempt`] has just allowed.
    pub(crate) fn prepare_attempt(&mut self, copy: TaskId) {
        self.engine.redraw_attempt(copy);
        self.engine.note_queued(copy);
    }

    /// Records that the job of `task` has one more copy.
    pub(crate) fn count_copy(&mut self, task: TaskId) {
        self.engine.count_copy(task, 1);
    }

    /// Whether `task` is a copy that has ended without a result, because it was not allowed to start again.
    #[inline]
    pub(crate) fn take_spent(&mut self, task: TaskId) -> bool {
        self.engine.attempts.get_mut().is_some_and(|attempts| attempts.take_spent(task))
    }

    /// Draws a new duration for `task`, which a second agent executes too. Each `number` gives another duration.
    pub(crate) fn redraw(&mut self, task: TaskId, number: u64) {
        steps::redraw(&mut self.engine, task, number);
    }

    /// Like [`Fabric::redraw`], but never shortens the task.
    pub(crate) fn redraw_if_longer(&mut self, task: TaskId, number: u64) {
        let own = self.task(task).work.solve;
        self.redraw(task, number);
        let work = &mut self.engine.tasks.get_mut(task).work;
        work.solve = work.solve.max(own);
    }

    /// Lets the workflow continue without `task`.
    pub(crate) fn step_aside(&mut self, task: TaskId) {
        self.engine.tasks.get_mut(task).is_released = false;
    }

    /// Lets the workflow continue with `task`, which may be a copy.
    pub(crate) fn take_over(&mut self, task: TaskId) {
        self.engine.tasks.get_mut(task).is_released = true;
    }

    /// Copies the latency account of `companion` to `task`, which has traveled in the same messages.
    pub(crate) fn share_account(&mut self, companion: TaskId, task: TaskId) {
        steps::copy_account(&mut self.engine, companion, task);
    }

    /// Retains `bytes` until the workflow of `task` ends.
    pub(crate) fn keep_for_workflow(&mut self, task: TaskId, bytes: u32) {
        context::retain_for_workflow(&mut self.engine, task, bytes);
    }
}
