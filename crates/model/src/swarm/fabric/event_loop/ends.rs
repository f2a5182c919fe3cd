//! The path of a step from the end of its execution to the coordination plane, and that of a model call to its framework.

use ceiling_core::stations::JobId;

use super::Run;
use super::starts::Held;
use crate::swarm::duties::Pooling;
use crate::swarm::runtime::execution::step_limit;
use crate::swarm::runtime::results::Ready;
use crate::swarm::runtime::workflows;
use crate::swarm::work_event::WorkEvent;
use crate::swarm::{AgentId, Coordination, Fabric, Learning, Message, Ports, TaskId};

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    #[inline(always)]
    pub(super) fn finish_execution(&mut self, job: JobId) {
        let Fabric { engine, executor, context, results, .. } = &mut self.fabric;
        if let Some(roster) = engine.roster.get_mut() {
            let entry = engine.stations.jobs.get(job);
            roster
                .duties
                .note_finished(entry.message.task, engine.calendar.now().since(entry.visit.began_at));
        }
        if let Some(limit) = executor.step_limit.get() {
            step_limit::enforce(*limit, engine, job);
        }
        let Message { task, tag, .. } = engine.stations.jobs.remove(job);
        // The coordination plane may end the task, so its agent and problem are read first.
        let state = engine.tasks.get(task);
        let (agent, problem) = (state.agent().expect("an executed task has an agent"), state.work.problem);
        let is_lost = !P::IS_PLAIN && engine.is_aborted(task);
        if let Some((knowledge, results)) = executor.knowledge.get().zip(results.get_mut()) {
            results.note_calls(task, knowledge.reuse(state));
        }
        let emitted = executor.knowledge.get_mut().map(|knowledge| knowledge.conclude(engine, agent, task));
        let followers = executor.knowledge.get_mut().and_then(|knowledge| knowledge.take_followers(task));
        self.finished_step_count += 1;
        let results = results.get_mut().filter(|_| !is_lost);
        let waits = if engine.is_turn(task) {
            engine.note_work(task, WorkEvent::FinishedTurn);
            results.is_some_and(|results| results.await_writes(engine, agent, task))
        } else {
            engine.note_work(task, if is_lost { WorkEvent::Discarded } else { WorkEvent::Finished });
            context.end_step(engine, task);
            results.is_some_and(|results| {
                let has_body = executor.has_body(engine, task);
                results.save(engine, agent, task, has_body)
            })
        };
        if !waits {
            self.report(agent, task);
        }
        if !P::IS_PLAIN && problem.is_some() && !is_lost {
            let emitted = emitted.unwrap_or_default();
            if emitted.feedback.is_some() {
                self.learning.on_concluded(agent, problem, emitted.feedback, &mut self.fabric);
            }
            self.learning.on_concluded(agent, problem, emitted.own_result, &mut self.fabric);
        }
        let Fabric { engine, executor, .. } = &mut self.fabric;
        executor.release_units(engine, tag);
        if let Some(followers) = followers {
            executor.release_followers(engine, followers, emitted.and_then(|emitted| emitted.own_result));
        }
        if let Some(bodies) = executor.bodies.get_mut() {
            bodies.vacate(engine, agent);
        }
    }

    /// Ends a turn, or passes the result of a step to the coordination plane.
    #[inline(always)]
    pub(super) fn report(&mut self, agent: AgentId, task: TaskId) {
        if self.fabric.engine.is_turn(task) {
            workflows::end_turn(&mut self.fabric.engine, &mut self.fabric.executor, task);
            self.take_back(agent);
        } else if self.is_cut_off_from_parent(agent, task) && !self.fabric.is_void(task) {
            self.held.push(Held::Result(agent, task));
        } else if !(self.fabric.can_drop() && self.withholds(agent, task)) {
            self.coordination.on_decided(agent, task, &mut self.fabric);
        }
    }

    /// Starts the work for the model call that `frame` has just made. Returns whether the frame has to wait.
    #[inline(never)]
    pub(super) fn follow_call(&mut self, frame: u32) -> bool {
        let Fabric { engine, executor, results, .. } = &mut self.fabric;
        let call = executor.bodies.present().ended_call(frame);
        let station = match results.present().per_call().is_at_hub && engine.stations.has_coordinators() {
            true => engine.stations.coordinator(self.coordination.duties().pool_of_agent(call.agent)),
            false => call.agent.inbox(),
        };
        results.present().follow_call(engine, call, station)
    }

    /// Ends a write or the processing of a model call.
    #[inline(never)]
    pub(super) fn end_work_for_result(&mut self, job: Message) {
        self.fabric.results.present().on_served(&mut self.fabric.engine, job);
        self.continue_ready();
    }

    /// Continues the steps and the frames that no longer wait for such work.
    #[inline(never)]
    pub(super) fn continue_ready(&mut self) {
        while let Some(ready) = self.fabric.results.present().take_ready() {
            match ready {
                Ready::Frame(frame) => self.fabric.engine.pending.frames.push_back(frame),
                Ready::Step(agent, task) => {
                    self.report(agent, task);
                    self.fabric.results.present().end_wait(task);
                }
            }
        }
    }
}
