//! Work that is thrown away after a write conflict or a crash: its bill, the backoff, and the next attempt.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Stream, mixed, uniform};
use ceiling_core::stations::JobId;

use super::{Executor, Link};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::setback::Setback;
use crate::swarm::task::Tokens;
use crate::swarm::work_event::WorkEvent;
use crate::swarm::{Event, Message, Part, Ports, TaskId, Workload};

impl<P: Ports> Executor<P> {
    /// Repeats an execution whose write has found a conflict, at once or after a backoff during which it keeps its agent.
    /// Returns `false` if that attempt was the last, which abandons the work.
    pub(super) fn on_conflict(&mut self, engine: &mut Engine<P>, execution: JobId) -> bool {
        let Message { task, to: model_slot, .. } = engine.message(execution);
        if !engine.is_at_gate(model_slot) {
            self.discard_work(engine, task, Some(1.0));
        }
        let number = engine.stations.jobs.get(execution).attempt;
        let draw = mixed(Stream::CONFLICT_BACKOFF.draw(engine.tasks.get(task).work.key), number.into());
        let Some(delay) = self.records.present().backoff(engine, task, number, uniform(draw)) else {
            engine.abandon(task, Setback::Conflict);
            engine.tasks.get_mut(task).skip_work();
            return false;
        };
        if !engine.next_attempt(task) {
            self.records.present().end_backoff(task);
            engine.give_up_attempt(task);
            return false;
        }
        engine.note_work(task, WorkEvent::Conflicted(delay));
        if delay.is_zero() {
            self.repeat(engine, execution);
        } else {
            engine.interrupt(model_slot, execution);
            let ends_at = engine.stations.resume(engine.now(), model_slot, execution, delay);
            engine.calendar.schedule(ends_at, Event::Served { station: model_slot, job: execution });
        }
        true
    }

    /// Repeats an execution whose backoff is over. Returns `false` if its workflow was aborted meanwhile.
    pub(super) fn end_backoff(&mut self, engine: &mut Engine<P>, execution: JobId) -> bool {
        let task = engine.message(execution).task;
        engine.charge(task, Part::Retry);
        let is_open = !engine.is_aborted(task);
        match is_open {
            true => self.repeat(engine, execution),
            false => engine.tasks.get_mut(task).skip_work(),
        }
        is_open
    }

    /// Prepares the next attempt of an execution whose agent has crashed, and whose last one had this `demand`. Returns the new
    /// demand, or `None` if the execution may not start again.
    pub(in crate::swarm) fn restart(
        &mut self,
        engine: &mut Engine<P>,
        execution: JobId,
        demand: SimDuration,
    ) -> Option<SimDuration> {
        let task = engine.message(execution).task;
        if !engine.next_attempt(task) {
            engine.give_up_attempt(task);
            return None;
        }
        let has_new_time = engine.redraw_attempt(task) && !self.blocks_agent(engine, execution);
        Some(if has_new_time { self.plan_work(engine, task).begin(engine, task) } else { demand })
    }

    /// Repeats an execution after a write conflict. By default it has a new duration.
    fn repeat(&mut self, engine: &mut Engine<P>, execution: JobId) {
        let Message { task, tag, to: model_slot, .. } = engine.message(execution);
        let entry = engine.stations.jobs.get_mut(execution);
        entry.attempt = entry.attempt.saturating_add(1);
        let state = engine.tasks.get_mut(task);
        if engine.attempts.get().and_then(|all| all.duration()).is_none() {
            let draw = Stream::TIME_AFTER_CONFLICT.draw_at(state.work.key, u64::from(entry.attempt));
            state.work.solve = engine.workload.solve_anew(&state.work, state.step(), draw);
        }
        engine.redraw_attempt(task);
        if self.blocks_agent(engine, execution) {
            if let Link::Holder(holder) = Link::of(tag) {
                self.resources.present().repeat_after_work(engine, holder, task);
            }
            return self.work_if_ready(engine, Some(execution));
        }
        let demand = match engine.is_at_gate(model_slot) {
            true => self.human_demand(engine, task),
            false => self.plan_work(engine, task).begin(engine, task),
        };
        let (now, demand) = (engine.now(), engine.at_current_speed(model_slot, execution, demand));
        engine.interrupt(model_slot, execution);
        let ends_at = engine.stations.resume(now, model_slot, execution, demand);
        engine.calendar.schedule(ends_at, Event::Served { station: model_slot, job: execution });
    }

    /// The fraction of its model call that an execution has received; `None` if it has not made one.
    pub(in crate::swarm) fn done_ratio(&self, engine: &Engine<P>, execution: JobId) -> Option<f64> {
        let Message { task, tag, .. } = engine.message(execution);
        let holder = if let Link::Holder(holder) = Link::of(tag) { Some(holder) } else { None };
        let job = match self.call_of(engine, execution) {
            Some(call) => self.calls.get()?.job_in_service(engine, call)?,
            None if self.records.get().is_some_and(|records| records.is_in_backoff(task)) => return None,
            None if holder
                .zip(self.resources.get())
                .is_some_and(|(one, all)| all.has_worked(engine, one, task)) =>
            {
                return Some(1.0);
            }
            None if self.is_blocked(engine, execution) || engine.is_aborted(task) => return None,
            None => execution,
        };
        let visit = engine.stations.jobs.get(job).visit;
        Some((engine.now().since(visit.began_at).as_s() / visit.demand.as_s()).min(1.0))
    }

    /// Reports that the work on `task` so far is lost. If it has received `done_ratio` of a model call, this bills the input
    /// and that fraction of the output. Named models bill their calls themselves.
    pub(in crate::swarm) fn discard_work(
        &self,
        engine: &mut Engine<P>,
        task: TaskId,
        done_ratio: Option<f64>,
    ) {
        engine.note_work(task, WorkEvent::Discarded);
        if let Some(ratio) = done_ratio.filter(|ratio| *ratio > 0.0) {
            let Tokens { input, output } = self.tokens(engine, task);
            engine.waste_tokens(task, Tokens { input, output: (f64::from(output) * ratio).round() as u32 });
        }
    }
}
