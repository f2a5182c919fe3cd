//! Moves a workflow from step to step. Each step is a task that continues the latency account of an earlier one.

use ceiling_core::random::Stream;

use crate::swarm::behavior::actions::SubagentStep;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::parentage::Parentage;
use crate::swarm::state::workflow::{HandOff, WorkflowId};
use crate::swarm::{AgentId, Part, Ports, Task, TaskId, Work, Workload};

/// The workflow and the step of `task`.
///
/// # Panics
/// If the task represents a whole workflow and not a step.
pub(in crate::swarm) fn step_of<P: Ports>(engine: &Engine<P>, task: TaskId) -> (WorkflowId, u16) {
    let task = engine.tasks.get(task);
    (task.workflow, task.step().expect("the task is a step, and not a whole workflow"))
}

/// Gives `task` to `agent`. A coordinator that does so also passes on the current context.
#[inline]
pub(in crate::swarm) fn assign<P: Ports>(engine: &mut Engine<P>, task: TaskId, agent: AgentId) {
    engine.tasks.get_mut(task).set_agent(agent);
    record_agent(engine, task);
    if engine.changes.is_some() && engine.stations.has_coordinators() {
        engine.refresh_context(task);
    }
}

/// Records the agent of a step in its workflow, so that later steps can ask it for context.
#[inline]
pub(in crate::swarm) fn record_agent<P: Ports>(engine: &mut Engine<P>, task: TaskId) {
    if engine.has_steps() && !engine.is_void(task) {
        let task = engine.tasks.get(task);
        if let Some((step, agent)) = task.step().zip(task.agent()) {
            engine.workflows.set_agent(task.workflow, step, agent);
        }
    }
}

/// Creates a task for each successor of the step of `task`, and appends it to `followers`.
pub(in crate::swarm) fn follow<P: Ports>(engine: &mut Engine<P>, task: TaskId, followers: &mut Vec<TaskId>) {
    engine.close_duty(task);
    let state = *engine.tasks.get(task);
    for step in engine.workflows.followers(state.workflow, state.step()).iter() {
        let work = match engine.is_subagent(task) {
            true => engine.workload.subagent_work(&state, step),
            false => engine.workload.step_work_of(state.client, state.number, (step, state.work.kind)),
        };
        engine.workflows.add_task(state.workflow);
        let follower = engine.tasks.insert(state.followed_by(step, work));
        inherit(engine, task, follower);
        followers.push(follower);
    }
}

/// Adds a hand-off to the join before a step. Returns whether the step begins. Otherwise `task` ends.
pub(in crate::swarm) fn add_hand_off<P: Ports>(engine: &mut Engine<P>, task: TaskId) -> bool {
    let (workflow, step) = step_of(engine, task);
    let state = engine.tasks.get(task);
    let hand_off = HandOff { before: state.before(), processing_ns: state.parts_ns()[Part::Decide as usize] };
    let begins = engine.workflows.add_hand_off(workflow, step, hand_off);
    match begins {
        true => engine.note_queued(task),
        false => retire(engine, task),
    }
    begins
}

/// Marks a final step as done. Returns whether all final steps of its workflow are done.
pub(in crate::swarm) fn finish_final_step<P: Ports>(engine: &mut Engine<P>, task: TaskId) -> bool {
    let (workflow, step) = step_of(engine, task);
    engine.workflows.finish_final_step(workflow, step)
}

/// Ends a task without ending its workflow.
pub(in crate::swarm) fn retire<P: Ports>(engine: &mut Engine<P>, task: TaskId) {
    engine.close_duty(task);
    engine.note_unqueued(task);
    let workflow = engine.tasks.end(task).workflow;
    if workflow.is_some() {
        let retained_bytes = engine.workflows.remove_task(workflow);
        engine.discard(retained_bytes);
    }
}

/// Creates a copy of `task` that does not continue the workflow.
pub(in crate::swarm) fn split<P: Ports>(engine: &mut Engine<P>, task: TaskId) -> TaskId {
    let mut copy = *engine.tasks.get(task);
    // Open branches, offered outcomes and the reuse attempt stay with the original.
    (copy.branch_count, copy.offers, copy.trial) = (0, Task::NO_SLOT, Task::NO_SLOT);
    copy.is_released = false;
    if copy.workflow.is_some() {
        engine.workflows.add_task(copy.workflow);
    }
    let copy = engine.tasks.insert(copy);
    inherit(engine, task, copy);
    copy
}

/// Creates a task that only continues the latency account of `task`.
#[inline]
pub(in crate::swarm) fn open_account<P: Ports>(engine: &mut Engine<P>, task: TaskId) -> TaskId {
    let account = engine.tasks.insert(engine.tasks.get(task).as_account());
    inherit(engine, task, account);
    account
}

/// Starts the workflow of a subagent at `entry`. It continues the latency account of `parent`.
pub(in crate::swarm) fn open_subagent<P: Ports>(
    engine: &mut Engine<P>,
    parent: TaskId,
    key: u64,
    entry: u8,
    parentage: Parentage,
) -> TaskId {
    let account = *engine.tasks.get(parent);
    let Work { kind, priority, round, .. } = account.work;
    let work = Work { key, kind, priority, round, ..Work::default() };
    let mut task = Task::new(work, account.released_at, account.client, account.number);
    task.continue_account(&account);
    task.is_released = true;
    task.workflow = engine.workflows.begin(key, entry, Some(parentage));
    let task = engine.tasks.insert(task);
    inherit(engine, parent, task);
    task
}

/// Starts the workflow of a turn of `agent`, which continues the latency account of `sender`. Returns its only step.
pub(in crate::swarm) fn open_turn<P: Ports>(
    engine: &mut Engine<P>,
    sender: TaskId,
    key: u64,
    place: SubagentStep,
    agent: AgentId,
) -> TaskId {
    let parentage = Parentage { group: None, depth: 0, parent: None, agent: Some(agent), has_begun: false };
    let turn = open_subagent(engine, sender, key, place.entry, parentage);
    let task = engine.tasks.get_mut(turn);
    *task = task.followed_by(place.step, task.work);
    assign(engine, turn, agent);
    turn
}

/// Draws a new duration for the work of `task`. Each `number` gives another duration.
pub(in crate::swarm) fn redraw<P: Ports>(engine: &mut Engine<P>, task: TaskId, number: u64) {
    let task = engine.tasks.get_mut(task);
    let draw = Stream::TIME_OF_CLAIM.draw_at(task.work.key, number);
    task.work.solve = engine.workload.solve_anew(&task.work, task.step(), draw);
}

/// Copies the latency account of `from` to `to`.
pub(in crate::swarm) fn copy_account<P: Ports>(engine: &mut Engine<P>, from: TaskId, to: TaskId) {
    let source = *engine.tasks.get(from);
    engine.tasks.get_mut(to).continue_account(&source);
    inherit(engine, from, to);
}

/// Passes the trace entries, the age of the context, the session and the cascade from one task to another.
fn inherit<P: Ports>(engine: &mut Engine<P>, from: TaskId, to: TaskId) {
    if let Some(log) = engine.latency.trace() {
        log.note_continued(from, to, engine.tasks.get(to));
    }
    if let Some(changes) = engine.changes.get_mut() {
        changes.copy(from, to);
    }
    if let Some(sessions) = engine.sessions.get_mut() {
        sessions.copy(from, to);
    }
    if let Some(inboxes) = engine.inboxes.get_mut() {
        inboxes.cascades.copy(from, to);
    }
}
