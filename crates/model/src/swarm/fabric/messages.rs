//! The fabric's methods for stations, messages, timers and polls.

use ceiling_core::kernel::{SimDuration, SimTime};

use super::Fabric;
use crate::swarm::behavior::results::{CallWork, ResultGrowth};
use crate::swarm::runtime::accounting::poll_spans::PollSpan;
use crate::swarm::runtime::messaging;
use crate::swarm::runtime::messaging::polling::Unseen;
use crate::swarm::runtime::workflows::steps;
use crate::swarm::{
    AgentId, Costs, Event, Kind, Message, Party, PollEnd, Ports, StationId, Tag, TaskId, Timer,
};

/// Stations, messages and timers.
impl<P: Ports> Fabric<P> {
    /// The current simulated time.
    pub fn now(&self) -> SimTime {
        self.engine.now()
    }

    /// The station of the coordination plane's coordinator at `index`.
    pub fn coordinator(&self, index: usize) -> StationId {
        self.engine.stations.coordinator(index)
    }

    /// The station of the learning plane's store at `index`.
    pub fn store(&self, index: usize) -> StationId {
        self.engine.stations.store(index)
    }

    /// The CPU costs of messages at an agent's inbox.
    pub fn costs(&self) -> &Costs {
        self.messaging.costs()
    }

    /// The CPU time that an agent spends at its inbox after the step of `task`.
    #[inline]
    pub(crate) fn step_cpu(&self, task: TaskId) -> SimDuration {
        let Some(results) = self.results.get() else { return self.costs().step_cpu };
        let CallWork { process_cpu, is_at_hub, .. } = results.per_call();
        let whole = if is_at_hub { SimDuration::ZERO } else { process_cpu };
        self.costs().step_cpu.saturating_sub(whole)
            + self.for_calls(task, whole)
            + self.result_growth(task, |growth| growth.agent)
    }

    /// The part of the CPU `time` of a hub or an agent that `task` pays with its result. A body has already
    /// paid for each of its model calls.
    #[inline]
    pub(crate) fn for_calls(&self, task: TaskId, time: SimDuration) -> SimDuration {
        let Some(results) = self.results.get() else { return time };
        match results.per_call().process_call_count {
            None => time,
            Some(_) if self.executor.has_body(&self.engine, task) => SimDuration::ZERO,
            Some(call_count) => results.for_calls(task, time, call_count),
        }
    }

    /// The CPU time that the earlier results of its conversation add to the result of `task`, at the place that `of` selects.
    #[inline]
    pub(crate) fn result_growth(&self, task: TaskId, of: fn(ResultGrowth) -> SimDuration) -> SimDuration {
        self.results.get().map_or(SimDuration::ZERO, |results| results.growth(&self.engine, task, of))
    }

    /// Whether neither an archive nor earlier results ever add to a hub's CPU time.
    pub(crate) fn adds_nothing_at_hub(&self) -> bool {
        self.is_archive_free() && self.results.get().is_none_or(|results| !results.grows_at_hub())
    }

    /// The CPU time to handle a message of `bytes` at an agent's inbox.
    pub fn inbox_handling(&self, bytes: u32) -> SimDuration {
        self.costs().handling(self.costs().handle, bytes)
    }

    /// Sends a message from an agent's inbox. The sending queues there, and takes `own_cpu` in addition to its cost.
    ///
    /// # Panics
    /// If the sender is a client. Use [`Fabric::submit`] for that.
    #[inline(always)]
    pub fn send(&mut self, message: Message, own_cpu: SimDuration) {
        let message = self.addressed(message);
        self.messaging.send(&mut self.engine, message, own_cpu);
    }

    /// Sends a message whose CPU time was part of the job that has just ended.
    #[inline(always)]
    pub fn reply(&mut self, message: Message) {
        let message = self.addressed(message);
        self.messaging.send_at_once(&mut self.engine, message);
    }

    /// Sends a message from a client, at no cost to the client. The client of a subagent is its parent, which sends the
    /// message from its inbox.
    pub fn submit(&mut self, message: Message) {
        match self.parent_inbox(message.task) {
            Some(inbox) => self.send(Message { from: Party::Station(inbox), ..message }, SimDuration::ZERO),
            None => self.reply(Message { from: Party::Client, ..message }),
        }
    }

    /// Directs a message for the client of a subagent to its parent.
    #[inline(always)]
    fn addressed(&self, message: Message) -> Message {
        match (!P::IS_PLAIN && message.to == StationId::CLIENT).then(|| self.parent_inbox(message.task)) {
            Some(Some(to)) => Message { to, kind: Kind::SUBAGENT_RESULT, ..message },
            _ => message,
        }
    }

    /// The inbox of the parent of `task`, if that is a subagent and its parent has not crashed.
    #[inline]
    fn parent_inbox(&self, task: TaskId) -> Option<StationId> {
        let parent =
            (self.executor.bodies.is_some() && task.is_task()).then(|| self.engine.parent_agent(task))??;
        Some(parent.inbox()).filter(|inbox| !self.engine.is_down(*inbox))
    }

    /// Queues the plane's own work at the station `job.to`. The plane's `on_served` is called when it is done.
    pub fn serve(&mut self, job: Message, demand: SimDuration) {
        messaging::serve(&mut self.engine, job, demand);
    }

    /// Makes the last `part` of a job's demand serial: only one core of its station can do it at a time. Call it in the
    /// plane's `demand`, for FIFO stations only.
    pub fn end_serially(&mut self, part: SimDuration) {
        if !part.is_zero() {
            self.engine.simple_inbox_count = 0;
            self.engine.locks.get_or_insert_default().set_next(part);
        }
    }

    /// Sets a timer. The plane's `on_timer_fired` is called when it expires.
    pub fn set_timer(&mut self, after: SimDuration, timer: Timer) {
        self.engine.calendar.schedule_after(after, || Event::TimerFired(timer));
    }

    /// Sends a poll from `asker` to `asked`. A lost poll is not sent again. The reply reports only results of `topic`.
    ///
    /// The waits of a poll are charged to a task only when the reply reports that task's predecessor as done.
    pub(crate) fn poll(&mut self, asker: AgentId, asked: AgentId, topic: Tag, bytes: u32, kind: Kind) {
        let span = PollSpan::new(asker, asked, topic, self.now());
        let poll = self.engine.latency.polls_mut().open(span);
        let message = Message::new(Party::Station(asker.inbox()), asked.inbox(), poll, bytes, kind);
        self.send(Message { tag: topic, is_expendable: true, ..message }, SimDuration::ZERO);
    }

    /// Replies to a poll that has just been handled, with the current state.
    pub(crate) fn answer(&mut self, poll: Message, bytes: u32, kind: Kind) {
        let now = self.now();
        let to = self.engine.latency.polls_mut().answer(poll.task, now).inbox();
        self.reply(Message { from: Party::Station(poll.to), to, bytes, kind, ..poll });
    }

    /// Records that `asked` has done the predecessor of `task`. `asker` learns of it from the reply to a poll.
    pub(crate) fn leave_unseen(
        &mut self,
        task: TaskId,
        asker: AgentId,
        asked: AgentId,
        topic: Tag,
        context_bytes: u32,
    ) {
        self.polling.add(asker, Unseen { task, asked, topic, context_bytes });
    }

    /// The bytes of context that a reply to `poll` would carry now.
    pub(crate) fn context_told(&self, poll: &Message) -> u32 {
        self.polling.context_bytes(&self.engine, poll)
    }

    /// Ends a poll whose reply has been handled. Appends the tasks that the reply reports to `reported`, oldest first.
    pub(crate) fn hear(&mut self, reply: &Message, reported: &mut Vec<TaskId>) -> PollEnd {
        self.polling.receive(&mut self.engine, reply, reported)
    }

    /// Ends a poll whose request or reply was lost.
    pub(crate) fn lose(&mut self, message: &Message) -> PollEnd {
        self.engine.latency.polls_mut().close(message.task)
    }

    /// Discards the unreported predecessors of a step that has begun without them.
    pub(crate) fn forget_unseen(&mut self, task: TaskId, asker: AgentId) {
        let step = steps::step_of(&self.engine, task);
        self.polling.remove_where(asker, |result| {
            let is_same_step = steps::step_of(&self.engine, result.task) == step;
            if is_same_step {
                steps::retire(&mut self.engine, result.task);
            }
            is_same_step
        });
    }
}
