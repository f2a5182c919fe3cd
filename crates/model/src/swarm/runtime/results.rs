//! The work that follows the result of a step, under any coordination strategy.
//!
//! ```text
//! step done ─▶ the database saves the result ─▶ the coordination plane learns of it
//! ```
//!
//! An asynchronous database saves the result in the background instead. The agent's model slot is free during the write,
//! as it is while a hub processes the result. The messages to and from the database are not modeled.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::below;

use super::engine::Engine;
use super::messaging;
use crate::swarm::behavior::results::{ResultConfig, ResultGrowth};
use crate::swarm::{AgentId, Kind, Message, Part, Party, Ports, Tag, TaskId};

/// The kind of a database's jobs. It is the last that a learning plane could have.
pub const WRITE: Kind = Kind(Kind::COUNT as u8 - 1);

/// The index of the draw that selects a database, in the stream of message demands. No kind has it.
const INSTANCE_DRAW: u8 = Kind::COUNT as u8;

/// The database of a run, and the growth of its results.
pub(in crate::swarm) struct Results {
    config: ResultConfig,
    /// The writes of agents that a network partition separates from the database.
    held: Vec<Write>,
    /// The time since which each task waits for its write, by the task's index.
    waiting_since: Vec<Option<SimTime>>,
    totals: ResultTotals,
}

/// A result on its way to the database.
struct Write {
    agent: AgentId,
    /// The task that waits for the write. An asynchronous write has none.
    task: TaskId,
    instance: usize,
    demand: SimDuration,
}

/// The results in the window of a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct ResultTotals {
    /// The sum over all results of the earlier results of their conversations.
    pub earlier_count: u64,
    /// The writes that were given to the database.
    pub write_count: u64,
    /// The service time that these writes need.
    pub offered_ns: u128,
    /// The writes that the database has finished.
    pub saved_count: u64,
}

impl Results {
    /// Returns `None` if results need no work of this kind.
    pub(in crate::swarm) fn new(config: ResultConfig) -> Option<Results> {
        (!config.is_empty()).then(|| Results {
            config,
            held: Vec::new(),
            waiting_since: Vec::new(),
            totals: ResultTotals::default(),
        })
    }

    pub(in crate::swarm) fn totals(&self) -> ResultTotals {
        self.totals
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

    fn earlier_count<P: Ports>(&self, engine: &Engine<P>, task: TaskId) -> u32 {
        let sessions = engine.sessions.get().filter(|_| !self.config.growth.is_zero());
        let step_count = engine.workflows.graph().steps.len().max(1) as u32;
        sessions.map_or(0, |sessions| sessions.earlier_result_count(task, step_count))
    }

    /// Counts the result of `task`, and starts to save it. Returns whether the coordination plane has to wait for that.
    #[inline(never)]
    pub(in crate::swarm) fn save<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        task: TaskId,
    ) -> bool {
        if let Some(sessions) = engine.sessions.get_mut() {
            sessions.count_result(task);
        }
        if engine.is_measuring() {
            self.totals.earlier_count += u64::from(self.earlier_count(engine, task));
        }
        let Some(write) = self.write_of(engine, agent, task) else { return false };
        let is_awaited = write.task.is_some();
        if is_awaited {
            self.waiting_since.resize(self.waiting_since.len().max(task.index() + 1), None);
            self.waiting_since[task.index()] = Some(engine.calendar.now());
        }
        self.queue_or_hold(engine, write);
        is_awaited
    }

    /// The time at which the step of `task` ended, while the coordination plane learns of its saved result.
    pub(in crate::swarm) fn waiting_since(&self, task: TaskId) -> Option<SimTime> {
        *self.waiting_since.get(task.index())?
    }

    /// Records that the coordination plane has learned of the result of `task`.
    pub(in crate::swarm) fn end_wait(&mut self, task: TaskId) {
        self.waiting_since[task.index()] = None;
    }

    /// Starts the writes whose agents can reach the database again.
    pub(in crate::swarm) fn resume_held<P: Ports>(&mut self, engine: &mut Engine<P>) {
        for write in std::mem::take(&mut self.held) {
            if write.task.is_some() {
                engine.charge(write.task, Part::Retry);
            }
            self.queue_or_hold(engine, write);
        }
    }

    /// The write for the database of the agent's host, or for that of the conversation.
    fn write_of<P: Ports>(&self, engine: &Engine<P>, agent: AgentId, task: TaskId) -> Option<Write> {
        let database = self.config.database.as_ref()?;
        let instance = match database.count {
            None => agent.index() % engine.stations.database_count(),
            Some(count) => {
                let draw = Stream::MESSAGE_DEMAND.draw_at(engine.conversation_key(task), INSTANCE_DRAW);
                below(draw, count.into()) as usize
            }
        };
        let draw = Stream::MESSAGE_DEMAND.draw_at(engine.tasks.get(task).work.key, WRITE.0);
        let cpu = database.cpu.duration(draw) + self.growth(engine, task, |growth| growth.database);
        let task = if database.is_async { TaskId::NONE } else { task };
        Some(Write { agent, task, instance, demand: cpu.scaled(1.0 / database.speed()) })
    }

    fn queue_or_hold<P: Ports>(&mut self, engine: &mut Engine<P>, write: Write) {
        let is_remote = self.config.database.as_ref().is_some_and(|database| database.count.is_some());
        if is_remote && engine.is_partitioned(write.agent) {
            return self.held.push(write);
        }
        if engine.is_measuring() {
            self.totals.write_count += 1;
            self.totals.offered_ns += u128::from(write.demand.as_ns());
        }
        let station = engine.stations.database(write.instance);
        let job = Message::new(Party::Station(station), station, write.task, 0, WRITE);
        messaging::serve(engine, Message { tag: Tag(write.agent.0), ..job }, write.demand);
    }

    /// Ends a write. Returns the agent and the task that have waited for it, if any.
    pub(in crate::swarm) fn on_saved<P: Ports>(
        &mut self,
        engine: &Engine<P>,
        write: Message,
    ) -> Option<(AgentId, TaskId)> {
        self.totals.saved_count += u64::from(engine.is_measuring());
        write.task.is_some().then_some((AgentId(write.tag.0), write.task))
    }
}
