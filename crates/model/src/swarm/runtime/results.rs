//! The work that follows the result of a step, or a model call of a body, under any coordination strategy.
//!
//! ```text
//! step done ─▶ the database saves the result ─▶ the coordination plane learns of it
//! call done ─▶ the database saves the call ─▶ the hub or the agent processes it ─▶ the body goes on
//! ```
//!
//! A measured framework works for each model call that a task makes. In a body it does so after each call, and not for the
//! result. A step without a body pays for all its calls with its result: the measured ones if it solves its problem, and one
//! if it adapts an outcome. Any other work is that of a result.
//!
//! An asynchronous database saves in the background, but a request ends only when its last write is saved. The agent's
//! model slot is free while a result waits, as it is while a hub processes it. This work causes no messages, but it waits
//! while a network partition separates its agent from its station.

mod jobs;
mod unsaved;

use std::collections::VecDeque;

use ceiling_core::kernel::{Pool, SimDuration, SimTime};
use ceiling_core::random::{Stream, below};

pub(in crate::swarm) use self::jobs::Ready;
use self::jobs::{Waiter, Work};
use self::unsaved::Unsaved;
use super::bodies::EndedCall;
use super::engine::Engine;
use crate::swarm::behavior::results::{CallWork, ResultConfig, ResultGrowth};
use crate::swarm::{AgentId, Kind, Ports, StationId, TaskId};

/// The index of the draw that selects a database, in the stream of message demands. No kind has it.
const INSTANCE_DRAW: u8 = Kind::COUNT as u8;

/// The work for the results and the model calls of a run.
pub(in crate::swarm) struct Results {
    config: ResultConfig,
    /// The work that is queued, in service or held. A job's tag is the index.
    table: Pool<Work>,
    /// The work of agents that a network partition separates from its station.
    held: Vec<u32>,
    unsaved: Unsaved,
    /// The steps and frames whose wait has ended.
    ready: VecDeque<Ready>,
    /// The time since which each task waits for the database, by the task's index.
    waiting_since: Vec<Option<SimTime>>,
    /// The model calls of each task's latest step, by the task's index. Empty unless outcomes are reused.
    step_calls: Vec<StepCalls>,
    totals: ResultTotals,
}

/// The model calls of a step without a body.
#[derive(Clone, Copy, Debug)]
struct StepCalls {
    /// Whether it has made one call to adapt an outcome.
    has_adapted: bool,
    /// Whether it has made all the calls of a measured result.
    has_solved: bool,
}

impl StepCalls {
    const SOLVED: StepCalls = StepCalls { has_adapted: false, has_solved: true };
}

/// The results in the window of a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct ResultTotals {
    /// The sum over all results of the earlier results of their conversations.
    pub earlier_count: u64,
    /// The steps without a body that have solved their problem.
    pub bodiless_count: u64,
    /// The model calls of bodies, and those that adapt an outcome, if they cause work.
    pub call_count: u64,
}

impl Results {
    /// Returns `None` if results need no work of this kind.
    pub(in crate::swarm) fn new(config: ResultConfig) -> Option<Results> {
        (!config.is_empty()).then(|| Results {
            config,
            table: Pool::default(),
            held: Vec::new(),
            unsaved: Unsaved::default(),
            ready: VecDeque::new(),
            waiting_since: Vec::new(),
            step_calls: Vec::new(),
            totals: ResultTotals::default(),
        })
    }

    pub(in crate::swarm) fn totals(&self) -> ResultTotals {
        self.totals
    }

    pub(in crate::swarm) fn per_call(&self) -> CallWork {
        self.config.per_call
    }

    /// Records the model calls of a step that ends. `reuse` says whether an outcome has worked, and the tokens to adapt it.
    #[inline(never)]
    pub(in crate::swarm) fn note_calls(&mut self, task: TaskId, reuse: Option<(bool, Option<u32>)>) {
        let calls = |(works, tokens): (bool, Option<u32>)| StepCalls {
            has_adapted: tokens.is_some(),
            has_solved: !works,
        };
        self.step_calls.resize(self.step_calls.len().max(task.index() + 1), StepCalls::SOLVED);
        self.step_calls[task.index()] = reuse.map_or(StepCalls::SOLVED, calls);
    }

    fn calls_of(&self, task: TaskId) -> StepCalls {
        self.step_calls.get(task.index()).copied().unwrap_or(StepCalls::SOLVED)
    }

    /// What a step without a body pays of a `time` that was measured with `call_count` model calls.
    pub(in crate::swarm) fn for_calls(
        &self,
        task: TaskId,
        time: SimDuration,
        call_count: u32,
    ) -> SimDuration {
        let StepCalls { has_adapted, has_solved } = self.calls_of(task);
        let adapting = if has_adapted { time.scaled(1.0 / f64::from(call_count)) } else { SimDuration::ZERO };
        if has_solved { adapting + time } else { adapting }
    }

    /// The CPU time that the earlier results of its conversation add to the result of `task`, at the place that `of` selects.
    #[inline(never)]
    pub(in crate::swarm) fn growth<P: Ports>(
        &self,
        engine: &Engine<P>,
        task: TaskId,
        of: fn(ResultGrowth) -> SimDuration,
    ) -> SimDuration {
        of(self.config.growth).scaled(self.earlier_count(engine, task).into())
    }

    pub(in crate::swarm) fn grows_at_hub(&self) -> bool {
        !self.config.growth.hub.is_zero()
    }

    fn earlier_count<P: Ports>(&self, engine: &Engine<P>, task: TaskId) -> u32 {
        let sessions = engine.sessions.get().filter(|_| !self.config.growth.is_zero());
        let step_count = engine.workflows.graph().steps.len().max(1) as u32;
        sessions.map_or(0, |sessions| sessions.earlier_result_count(task, step_count))
    }

    /// Counts the result of the step `task`, and starts to save it. Returns whether the step has to wait.
    #[inline(never)]
    pub(in crate::swarm) fn save<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        task: TaskId,
        has_body: bool,
    ) -> bool {
        if let Some(sessions) = engine.sessions.get_mut() {
            sessions.count_result(task);
        }
        if engine.is_measuring() {
            self.totals.earlier_count += u64::from(self.earlier_count(engine, task));
            self.totals.bodiless_count += u64::from(!has_body && self.calls_of(task).has_solved);
            self.totals.call_count += u64::from(!has_body && self.calls_of(task).has_adapted);
        }
        let Some(mut write) = self.write_of(engine, agent, task, task) else { return false };
        let is_saved_by_calls = self.config.per_call.database_call_count.is_some();
        if let Some(call_count) = self.config.per_call.database_call_count {
            write.demand =
                if has_body { SimDuration::ZERO } else { self.for_calls(task, write.demand, call_count) };
        }
        write.demand += self.growth(engine, task, |growth| growth.database);
        let is_last = is_last_step(engine, task);
        if is_saved_by_calls && write.demand.is_zero() {
            return is_last && self.await_writes(engine, agent, task);
        }
        let is_awaited = is_last || !self.is_async();
        if is_awaited {
            write.waiter = Waiter::Step { task, is_last };
            self.begin_wait(engine, task);
        }
        self.start(engine, write);
        is_awaited
    }

    /// Lets a last step or a turn wait for the unsaved writes of its request. Returns `false` if there are none.
    pub(in crate::swarm) fn await_writes<P: Ports>(
        &mut self,
        engine: &Engine<P>,
        agent: AgentId,
        task: TaskId,
    ) -> bool {
        let ticket = self.unsaved.ticket(engine.tasks.get(task));
        let waits = self.unsaved.wait(ticket, agent, task);
        if waits {
            self.begin_wait(engine, task);
        }
        waits
    }

    /// Starts the work for a model call, which `station` processes. Returns whether its frame has to wait.
    #[inline(never)]
    pub(in crate::swarm) fn follow_call<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        call: EndedCall,
        station: StationId,
    ) -> bool {
        self.totals.call_count += u64::from(engine.is_measuring());
        if let Some(call_count) = self.config.per_call.database_call_count
            && let Some(mut write) = self.write_of(engine, call.agent, call.step, call.account)
        {
            write.demand = write.demand.scaled(1.0 / f64::from(call_count));
            if !self.is_async() {
                self.start(engine, Work { waiter: Waiter::Call(call, station), ..write });
                return true;
            }
            self.start(engine, write);
        }
        self.process(engine, call, station)
    }

    /// Lets `station` process a model call. Returns `false` if that takes no time, or the agent has crashed meanwhile.
    fn process<P: Ports>(&mut self, engine: &mut Engine<P>, call: EndedCall, station: StationId) -> bool {
        let CallWork { process_call_count: Some(call_count), process_cpu, .. } = self.config.per_call else {
            return false;
        };
        if engine.is_down(call.agent.inbox()) {
            return false;
        }
        let work = Work {
            agent: call.agent,
            ticket: self.unsaved.ticket(engine.tasks.get(call.account)),
            waiter: Waiter::Call(call, station),
            station,
            kind: Kind::CALL,
            demand: process_cpu.scaled(1.0 / f64::from(call_count)),
        };
        self.start(engine, work);
        true
    }

    /// A write of one whole result, for the database of the agent's host or of the conversation of `step`. The key of
    /// `drawn_for` gives its demand.
    fn write_of<P: Ports>(
        &mut self,
        engine: &Engine<P>,
        agent: AgentId,
        step: TaskId,
        drawn_for: TaskId,
    ) -> Option<Work> {
        let database = self.config.database.as_ref()?;
        let instance = match database.count {
            None => agent.index() % engine.stations.database_count(),
            Some(count) => {
                let draw = Stream::MESSAGE_DEMAND.draw_at(engine.conversation_key(step), INSTANCE_DRAW);
                below(draw, count.into()) as usize
            }
        };
        let draw = Stream::MESSAGE_DEMAND.draw_at(engine.tasks.get(drawn_for).work.key, Kind::WRITE.0);
        Some(Work {
            agent,
            ticket: self.unsaved.ticket(engine.tasks.get(step)),
            waiter: Waiter::Request,
            station: engine.stations.database(instance),
            kind: Kind::WRITE,
            demand: database.cpu.duration(draw),
        })
    }

    fn is_async(&self) -> bool {
        self.config.database.as_ref().is_some_and(|database| database.is_async)
    }

    fn begin_wait<P: Ports>(&mut self, engine: &Engine<P>, task: TaskId) {
        self.waiting_since.resize(self.waiting_since.len().max(task.index() + 1), None);
        self.waiting_since[task.index()] = Some(engine.now());
    }

    /// The time at which the step of `task` ended, while the coordination plane learns of its saved result.
    pub(in crate::swarm) fn waiting_since(&self, task: TaskId) -> Option<SimTime> {
        *self.waiting_since.get(task.index())?
    }

    /// Records that the coordination plane has learned of the result of `task`.
    pub(in crate::swarm) fn end_wait(&mut self, task: TaskId) {
        self.waiting_since[task.index()] = None;
    }
}

/// Whether the request of `task` may end with that step.
fn is_last_step<P: Ports>(engine: &Engine<P>, task: TaskId) -> bool {
    let state = engine.tasks.get(task);
    !engine.is_subagent(task)
        && (state.step().is_none() || engine.workflows.followers(state.workflow, state.step()).is_empty())
}
