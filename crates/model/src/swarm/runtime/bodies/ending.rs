//! Ends a frame, and passes its result to its group or to its execution.

use super::frames::{Frame, Scope, State};
use super::interpreter::released;
use super::quorums::Failure;
use super::timeouts::stop_timer;
use super::{BodyRunner, Services, Yield};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::workflows::steps;
use crate::swarm::setback::Setback;
use crate::swarm::work_event::WorkEvent;
use crate::swarm::{Fate, Ports, Recorder, TaskId};

impl BodyRunner {
    /// Releases the next unit of a frame that is stopped, or ends the frame after the last.
    pub(super) fn unwind<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32) -> Yield {
        while let Some(scope) = self.table.get(index).scopes.pop() {
            match scope {
                Scope::Unit(unit) => return released(run.engine, self.table.get(index), unit),
                Scope::Timer(timer) => stop_timer(run.engine, timer),
                Scope::Loop(_) => (),
            }
        }
        self.end(run, index)
    }

    pub(super) fn end<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32) -> Yield {
        let frame = self.table.get(index);
        frame.state = State::Ended;
        let Frame { start, account, is_canceled, .. } = *frame;
        let cause = run.engine.frame_setbacks.get_mut().and_then(|setbacks| setbacks.close(account));
        let mut outcome = Yield::Waiting;
        match start.group {
            None => outcome = self.end_execution(run.engine, index, cause),
            Some(_) if is_canceled => (),
            Some(group) => {
                let failure = Failure::of(self.table.fate(run.engine, index), cause);
                self.end_member(run, group, account, failure);
            }
        }
        self.table.close_if_unused(run.engine, index);
        outcome
    }

    /// Ends the execution of the first frame of an activation, unless its agent has crashed.
    #[inline]
    fn end_execution<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        index: u32,
        cause: Option<Setback>,
    ) -> Yield {
        let Some((execution, task)) = self.table.activation(index).execution.take() else {
            return Yield::Waiting;
        };
        let activation = *self.table.activation(index);
        steps::copy_account(engine, self.table.get(index).account, task);
        self.end_waits(engine, index);
        if activation.fate != Fate::Open {
            if self.table.get(index).is_canceled || matches!(cause, Some(Setback::Timeout(_))) {
                engine.note_work(task, WorkEvent::Canceled);
            }
            cause.into_iter().for_each(|cause| self.report_cause(engine, task, cause));
            engine.abort(task, activation.fate);
        }
        // A letter that has nothing to do must not let simultaneous events overtake the next.
        let is_skipped = || engine.inboxes.get().is_some_and(|inboxes| inboxes.is_skipped(task));
        Yield::Finished { execution, is_instant: activation.began_at == engine.now() && !is_skipped() }
    }

    /// Reports why the body of `task` has failed: to its parent if it is a subagent, and otherwise to the recorder.
    fn report_cause<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId, cause: Setback) {
        if engine.parent_agent(task).is_some() {
            *self.watches().cause_of(engine.tasks.get(task).workflow) = Some(cause);
        } else if !engine.is_aborted(task) {
            engine.recorder.on_abandoned(engine.now(), cause);
        }
    }
}
