//! Starts the body of an execution, with its context and its attempt to reuse an outcome.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Stream, mixed};
use ceiling_core::stations::JobId;

use super::frames::{Activation, FrameStart, State};
use super::interpreter::{self, draw, request, send, tokens};
use super::watches::Member;
use super::{BodyRunner, Services};
use crate::swarm::runtime::calls::CallRequest;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::execution::work_time::WorkTime;
use crate::swarm::state::conversations::ConversationId;
use crate::swarm::{Fate, Message, Ports, TaskId};

/// How a body starts.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) enum Opening {
    /// The agent reads outcomes and messages of this many tokens, and then tries an outcome if it has one.
    Reads { tokens: u32, reuse: Option<Reuse> },
    /// The body has nothing to do, because a batch has handled its message or its cascade is over.
    Skips,
}

/// An agent's attempt to reuse an outcome in place of its body.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Reuse {
    pub(in crate::swarm) time: SimDuration,
    /// `None` without a model call: the agent has no outcome to try, or returns the stored answer.
    pub(in crate::swarm) output_tokens: Option<u32>,
    pub(in crate::swarm) works: bool,
}

impl BodyRunner {
    /// Starts the body of an execution. Returns its frame.
    pub(in crate::swarm) fn start<P: Ports>(
        &mut self,
        run: &mut Services<'_, P>,
        execution: JobId,
        body: u16,
        opening: Opening,
    ) -> u32 {
        let engine = &mut *run.engine;
        let (entry, now) = (*engine.stations.jobs.get(execution), engine.now());
        let Message { task, .. } = entry.message;
        let state = engine.tasks.get(task);
        let key = mixed(Stream::BODY.draw(state.work.key), entry.attempt.into());
        let agent = state.agent().expect("a task is assigned before it is executed");
        let parentage = engine.workflows.parentage_mut(state.workflow).map(|parentage| {
            parentage.has_begun = true;
            *parentage
        });
        let group = parentage.and_then(|parentage| parentage.group).map(|group| self.groups[group as usize]);
        let top = group.map(|group| self.table.activation(group.frame).top);
        let first_op = match group {
            Some(group) => self.program.entry_of_member(group.op, 0),
            None => self.program.entries[usize::from(body)],
        };
        let activation = Activation {
            execution: Some((execution, task)),
            first_frame: 0,
            agent,
            began_at: now,
            fate: Fate::Open,
            top: 0,
            running_subagents: 0,
            user_count: 0,
        };
        let start = FrameStart {
            activation: self.table.activate(activation, top),
            group: None,
            conversation: self.open_conversation(
                engine,
                body,
                key,
                task,
                entry.attempt > 0 || matches!(opening, Opening::Skips),
            ),
            key,
            body,
            depth: parentage.map_or(0, |parentage| parentage.depth),
            is_below_quorum: false,
        };
        let Opening::Reads { tokens, reuse } = opening else {
            let index = self.table.open(engine, start, self.program.ops.len() as u32 - 1, task);
            engine.pending.frames.push_back(index);
            return index;
        };
        engine.conversations.append(start.conversation, tokens);
        let index = self.table.open(engine, start, first_op, task);
        self.table.activation(index).first_frame = index;
        if let Some(group) = parentage.and_then(|parentage| parentage.group) {
            self.watch_member(group, Member::BodyOfSubagent(index));
        }
        match reuse {
            Some(reuse) => self.start_reuse(run, index, reuse),
            None => engine.pending.frames.push_back(index),
        }
        index
    }

    /// Tries an outcome in a call with the model and the input of the body's first. If the outcome works, the frame then ends.
    fn start_reuse<P: Ports>(&mut self, run: &mut Services<'_, P>, index: u32, reuse: Reuse) {
        let station = self.cpu_station();
        let frame = self.table.get(index);
        let body = usize::from(frame.start.body);
        frame.state = State::Reusing;
        if reuse.works {
            frame.next_op = self.program.ops.len() as u32 - 1;
        }
        let Some((route, output_tokens)) = self.first_routes[body].zip(reuse.output_tokens) else {
            let time =
                WorkTime { reuse: reuse.time, solve: SimDuration::ZERO }.begin(run.engine, frame.account);
            return interpreter::work(run.engine, frame, index, station, time);
        };
        let key = mixed(frame.start.key, u64::MAX);
        let own_tokens = self.first_inputs[body].as_ref().map(|input| tokens(Some(input), key, draw::INPUT));
        let request = CallRequest {
            output_tokens,
            time: Some(reuse.time),
            ..request(run.engine, frame, index, &self.config.list[body], route, own_tokens)
        };
        send(run, frame, key, request);
    }

    /// Returns the conversation of a body that starts for `task`, with the body's prompt added.
    pub(super) fn open_conversation<P: Ports>(
        &self,
        engine: &mut Engine<P>,
        body: u16,
        key: u64,
        task: TaskId,
        is_repeated: bool,
    ) -> ConversationId {
        let body = &self.config.list[usize::from(body)];
        let sessions = engine.sessions.get().filter(|_| body.continues_session);
        let conversation = match sessions.and_then(|sessions| sessions.conversation(task)) {
            // The session already has the prompt of a step that is repeated.
            Some(conversation) if is_repeated => return engine.conversations.share(conversation),
            Some(conversation) => engine.conversations.share(conversation),
            None => engine.conversations.open(key),
        };
        engine.conversations.append(conversation, tokens(body.prompt.as_ref(), mixed(key, 0), draw::INPUT));
        conversation
    }
}
