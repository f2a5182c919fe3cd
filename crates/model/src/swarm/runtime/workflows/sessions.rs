//! Sessions: consecutive requests that share a conversation and a home agent.

use ceiling_core::kernel::{Pool, SimDuration};
use ceiling_core::random::{Stream, below, mixed};

use crate::swarm::behavior::SessionConfig;
use crate::swarm::state::conversations::{ConversationId, Conversations};
use crate::swarm::{Task, TaskId};

/// The sessions of a run.
pub(in crate::swarm) struct Sessions {
    /// With `None`, each request is its own session.
    config: Option<SessionConfig>,
    /// Whether the first session of each client ends at a random turn.
    is_staggered: bool,
    table: Pool<Session>,
    /// By task slot. A task may outlive its session, such as a step that a quorum has not waited for.
    of_tasks: Vec<Option<SessionRef>>,
    last_serial: u32,
}

#[derive(Clone, Copy, Debug)]
struct Session {
    /// Distinguishes the sessions that use the same slot. It is 0 in a free slot.
    serial: u32,
    conversation: ConversationId,
    /// The number of requests after the current one.
    remaining_count: u32,
    /// In a recorded session: the index of the current request.
    request: u32,
    /// Whether admission control has let a request of the session in.
    is_admitted: bool,
    /// The length of the history that a supervisor keeps of the session.
    supervisor_tokens: u32,
    /// The results of its steps so far.
    result_count: u32,
    /// In a staggered session: the requests that would have come before the start of the run.
    skipped_count: u32,
}

/// A reference to a session that may have ended.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct SessionRef {
    slot: u32,
    serial: u32,
    key: u64,
}

impl Sessions {
    pub(in crate::swarm) fn new(config: Option<SessionConfig>, is_staggered: bool) -> Sessions {
        Sessions { config, is_staggered, table: Pool::default(), of_tasks: Vec::new(), last_serial: 0 }
    }

    /// Starts a session with the request `first` in the slot `task`. Returns the number of later requests.
    pub(in crate::swarm) fn begin(
        &mut self,
        conversations: &mut Conversations,
        task: TaskId,
        first: &Task,
        has_later_turns: bool,
    ) -> u32 {
        let (key, arrived_at) = (first.work.key, first.released_at);
        let draw = Stream::SESSION_TURNS.draw(key);
        let mut skipped_count = 0;
        let requests = match self.config.as_ref().filter(|_| has_later_turns) {
            Some(SessionConfig { recorded: Some(replay), .. }) => replay.draw_session(draw, arrived_at),
            Some(config) if self.is_staggered && first.number() == 0 => {
                let turn_count = config.turns.draw(draw);
                let left_count = 1 + below(mixed(draw, 0), turn_count.into()) as u32;
                skipped_count = turn_count.saturating_sub(left_count);
                0..left_count
            }
            Some(config) => 0..config.turns.draw(draw),
            None => 0..1,
        };
        self.last_serial = self.last_serial.wrapping_add(1).max(1);
        let (serial, remaining_count) = (self.last_serial, requests.end - requests.start - 1);
        let conversation = conversations.open(key);
        let slot = self.table.insert(Session {
            serial,
            conversation,
            remaining_count,
            request: requests.start,
            is_admitted: false,
            supervisor_tokens: 0,
            result_count: 0,
            skipped_count,
        });
        self.set(task, Some(SessionRef { slot, serial, key }));
        remaining_count
    }

    /// Ends the request of `task`. Returns its session if that has another request, and ends the session otherwise.
    pub(in crate::swarm) fn end_request(
        &mut self,
        conversations: &mut Conversations,
        task: TaskId,
    ) -> Option<SessionRef> {
        let reference = self.of_tasks[task.index()]?;
        let session = &mut self.table[reference.slot as usize];
        if let Some(remaining_count) = session.remaining_count.checked_sub(1) {
            (session.remaining_count, session.request) = (remaining_count, session.request + 1);
            return Some(reference);
        }
        session.serial = 0;
        conversations.release(session.conversation);
        self.table.release(reference.slot);
        None
    }

    /// Records that the request of `task` is admitted.
    pub(in crate::swarm) fn admit(&mut self, task: TaskId) {
        if let Some(reference) = self.of_tasks[task.index()] {
            self.table[reference.slot as usize].is_admitted = true;
        }
    }

    /// Whether an earlier request of the session of `task` was admitted.
    pub(in crate::swarm) fn is_admitted(&self, task: TaskId) -> bool {
        self.session(task).is_some_and(|session| session.is_admitted)
    }

    /// Whether another request follows that of `task`.
    pub(in crate::swarm) fn continues(&self, task: TaskId) -> bool {
        self.session(task).is_some_and(|session| session.remaining_count > 0)
    }

    /// The session of `task`, unless it has ended.
    fn session(&self, task: TaskId) -> Option<&Session> {
        let reference = self.of_tasks[task.index()]?;
        Some(&self.table[reference.slot as usize]).filter(|session| session.serial == reference.serial)
    }

    pub(in crate::swarm) fn set(&mut self, task: TaskId, session: Option<SessionRef>) {
        if self.of_tasks.len() <= task.index() {
            self.of_tasks.resize(task.index() + 1, None);
        }
        self.of_tasks[task.index()] = session;
    }

    /// Puts `to` into the session of `from`.
    pub(in crate::swarm) fn copy(&mut self, from: TaskId, to: TaskId) {
        self.set(to, self.of_tasks[from.index()]);
    }

    /// The random key of the session of `task`, which is that of its first request.
    pub(in crate::swarm) fn key(&self, task: TaskId) -> Option<u64> {
        self.of_tasks[task.index()].map(|reference| reference.key)
    }

    /// The conversation of the session of `task`, unless that has ended.
    pub(in crate::swarm) fn conversation(&self, task: TaskId) -> Option<ConversationId> {
        Some(self.session(task)?.conversation)
    }

    /// The length of a supervisor's history of the session of `task`, unless that has ended.
    pub(in crate::swarm) fn supervisor_tokens(&mut self, task: TaskId) -> Option<&mut u32> {
        let reference = self.of_tasks[task.index()].filter(|_| self.session(task).is_some())?;
        Some(&mut self.table[reference.slot as usize].supervisor_tokens)
    }

    /// Counts a result in the session of `task`, unless that has ended.
    pub(in crate::swarm) fn count_result(&mut self, task: TaskId) {
        if let Some(reference) = self.of_tasks[task.index()].filter(|_| self.session(task).is_some()) {
            let count = &mut self.table[reference.slot as usize].result_count;
            *count = count.saturating_add(1);
        }
    }

    /// The results of the session of `task` before its latest. A skipped request counts as `step_count` results.
    pub(in crate::swarm) fn earlier_result_count(&self, task: TaskId, step_count: u32) -> u32 {
        self.session(task).map_or(0, |session| {
            let skipped_count = session.skipped_count.saturating_mul(step_count);
            session.result_count.saturating_sub(1).saturating_add(skipped_count)
        })
    }

    /// The index of the recorded request that `task` replays, if its session is recorded and has not ended.
    pub(in crate::swarm) fn recorded_request(&self, task: TaskId) -> Option<u32> {
        self.config.as_ref()?.recorded.as_ref()?;
        Some(self.session(task)?.request)
    }

    /// The think time before the next request of an open session. That request has the random key `key`.
    pub(in crate::swarm) fn think(&self, session: SessionRef, key: u64) -> SimDuration {
        match &self.config {
            Some(SessionConfig { recorded: Some(replay), .. }) => {
                replay.requests[self.table[session.slot as usize].request as usize].think.unwrap_or_default()
            }
            Some(config) => config.think.duration(Stream::SESSION_THINK.draw(key)),
            None => SimDuration::ZERO,
        }
    }
}
