//! The steps that restart because their agent was dropped or has crashed.

use std::collections::BTreeMap;

use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::engine::duties::Duty;
use crate::swarm::runtime::execution::Executor;
use crate::swarm::runtime::workflows::steps;
use crate::swarm::setback::Setback;
use crate::swarm::work_event::WorkEvent;
use crate::swarm::{AgentId, Fate, Part, Ports, Recorder, TaskId, View};

/// The steps that have begun, and that the coordination plane has yet to give to an agent again.
#[derive(Debug, Default)]
pub(in crate::swarm) struct Restarts {
    due: Vec<Restart>,
    deferred: BTreeMap<Wait, Vec<Restart>>,
}

/// A step, and the agent that will not finish it.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Restart {
    pub(in crate::swarm) task: TaskId,
    pub(in crate::swarm) former: AgentId,
}

/// What a step needs before it can restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::swarm) enum Wait {
    /// Its own agent.
    Agent(AgentId),
    /// Any agent of its role, because all are dropped.
    AnyAgent,
    /// An agent that does not wait for this subagent.
    SuitableAgent,
    /// The repair or the replacement of its coordinator.
    Coordinator,
}

impl Restarts {
    /// Lets a step restart at the next settlement.
    pub(in crate::swarm) fn add<P: Ports>(&mut self, engine: &mut Engine<P>, restart: Restart) {
        self.due.push(restart);
        engine.settle(None);
    }

    /// Returns whether no other step has this `wait`.
    pub(in crate::swarm) fn defer(&mut self, wait: Wait, restart: Restart) -> bool {
        let waiting = self.deferred.entry(wait).or_default();
        waiting.push(restart);
        waiting.len() == 1
    }

    /// Makes the steps with this `wait` due.
    pub(in crate::swarm) fn release(&mut self, wait: Wait) {
        self.due.extend(self.deferred.remove(&wait).unwrap_or_default());
    }

    pub(in crate::swarm) fn take_due(&mut self) -> Vec<Restart> {
        std::mem::take(&mut self.due)
    }
}

/// Creates the task that does the work of `duty` again. It continues the latency account. After the last attempt,
/// that task only carries the failure.
pub(in crate::swarm) fn copy<P: Ports>(engine: &mut Engine<P>, duty: &Duty) -> TaskId {
    let copy = steps::split(engine, duty.task);
    let state = engine.tasks.get_mut(copy);
    state.work = duty.work;
    state.set_view(View::default(), duty.work.problem.signature);
    state.clear_agent();
    state.is_released = true;
    engine.charge(copy, Part::Retry);
    if duty.has_begun && !engine.is_aborted(copy) {
        match engine.next_attempt(copy) {
            true => _ = engine.redraw_attempt(copy),
            false => engine.abandon(copy, Setback::AttemptLimit),
        }
    }
    engine.note_queued(copy);
    copy
}

/// Turns the task of `duty` into a no-op that nothing waits for, and bills the work that it has finished.
pub(in crate::swarm) fn make_void<P: Ports>(engine: &mut Engine<P>, executor: &mut Executor<P>, duty: &Duty) {
    let task = duty.task;
    if let Some(spent) = duty.spent {
        engine.recorder.on_redone(engine.now(), spent);
        engine.note_work(task, WorkEvent::Duplicate);
    }
    // A step of a workflow was billed when it finished, and the workflow has its place at a record.
    if !engine.has_steps() {
        duty.spent.inspect(|_| engine.waste_tokens(task, engine.tasks.get(task).work.own_tokens()));
        executor.records.get_mut().into_iter().for_each(|records| records.end_waiting(engine, task));
    }
    let state = engine.tasks.get_mut(task);
    state.is_released = false;
    state.status = Fate::Lost;
    engine.workflows.has_aborts = true;
    let Some(knowledge) = executor.knowledge.get_mut() else { return };
    knowledge.discard_result(task);
    if let Some(followers) = knowledge.take_followers(task) {
        executor.release_followers(engine, followers, None);
    }
}
