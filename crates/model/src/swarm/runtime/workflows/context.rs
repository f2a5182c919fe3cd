//! How a step gets the context that earlier steps have produced.
//!
//! ```text
//! looking back: agent ──look_back──▶ the agent of an earlier step   (once for each such step)
//!               agent ◀──context──── the agent of an earlier step
//! carried:      the messages that hand the work on grow with its history
//! ```
//!
//! An agent looks back before it queues the step, and is free for other work meanwhile. It requests the context of
//! every ancestor step that is done by then, except those that it did itself. Each parallel request is a job at the
//! sender. A request is handled and answered in one job. With serial requests, the handling of an answer includes
//! sending the next request.
//!
//! With `takeover`, the context of an agent that is gone costs nothing, as if it had been saved.
//!
//! If no step looks back, no context is carried either. Otherwise every step adds to it. Context that steps look back
//! at is retained until the workflow ends. Each plane decides how much of a carried context it retains.

use ceiling_core::kernel::SimDuration;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::engine::roster::Roster;
use crate::swarm::runtime::messaging::Messaging;
use crate::swarm::{AgentId, Costs, Kind, Message, Party, Ports, Recorder, StepSet, Tag, TaskId};

/// How a step gets the context that earlier steps have produced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum ContextFlow {
    /// The step requests the context from the agents that executed the earlier steps.
    LookBack,
    /// The messages that hand the work on carry the context with them.
    Carried,
}

/// The order in which a step requests the context of earlier steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum LookBack {
    /// All requests are sent at once.
    Parallel,
    /// Each request is sent when the previous one has been answered, in the order of the steps.
    Serial,
}

impl ContextFlow {
    /// The name in scenario files.
    pub fn name(self) -> &'static str {
        match self {
            ContextFlow::LookBack => "look_back",
            ContextFlow::Carried => "carried",
        }
    }
}

impl Kind {
    /// A request for the context of a step.
    const LOOK_BACK: Kind = Kind(14);
    /// The answer to such a request.
    const CONTEXT: Kind = Kind(15);

    /// The message kinds that the fabric itself sends, with their names. They come just before the kinds of the
    /// learning plane.
    pub const OF_CONTEXT: [(&'static str, Kind); 2] =
        [("look_back", Kind::LOOK_BACK), ("context", Kind::CONTEXT)];

    /// Whether this is a look-back request or its answer.
    #[inline]
    pub(crate) fn is_look_back(self) -> bool {
        self == Kind::LOOK_BACK || self == Kind::CONTEXT
    }
}

/// The flow of context in a run.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct StepContext {
    /// `None` if context costs nothing.
    flow: Option<ContextFlow>,
}

impl StepContext {
    pub(in crate::swarm) fn new(flow: Option<ContextFlow>) -> StepContext {
        StepContext { flow }
    }

    /// The carried bytes that the step of `task` adds.
    #[inline]
    pub(in crate::swarm) fn added_bytes<P: Ports>(self, engine: &Engine<P>, task: TaskId) -> u32 {
        if !self.uses(engine, ContextFlow::Carried) {
            return 0;
        }
        engine.tasks.get(task).step().map_or(0, |step| bytes_of(engine, step))
    }

    /// The carried bytes of all ancestors of the step of `task` that are done.
    #[inline]
    pub(in crate::swarm) fn earlier_bytes<P: Ports>(self, engine: &Engine<P>, task: TaskId) -> u32 {
        if !self.uses(engine, ContextFlow::Carried) {
            return 0;
        }
        done_ancestors(engine, task).iter().map(|step| bytes_of(engine, step)).fold(0, u32::saturating_add)
    }

    /// Records that the step of `task` is done, and retains its context if later steps look back at it.
    #[inline]
    pub(in crate::swarm) fn end_step<P: Ports>(self, engine: &mut Engine<P>, task: TaskId) {
        if !engine.has_steps() || !engine.tasks.get(task).workflow.is_some() || engine.is_void(task) {
            return;
        }
        let (now, state) = (engine.now(), engine.tasks.get(task));
        engine.recorder.on_step_ended(now, state, !engine.is_aborted(task));
        if let Some(changes) = engine.changes.get() {
            let age = changes.age(task, engine.workflows.key(state.workflow), state.released_at, now);
            engine.recorder.on_context_used(now, age);
        }
        let Some(step) = state.step() else { return };
        engine.workflows.note_done(state.workflow, step);
        if self.uses(engine, ContextFlow::LookBack) {
            retain_for_workflow(engine, task, bytes_of(engine, step));
        }
    }

    /// Sends the look-back requests of `task`: the first if they are serial, and otherwise all. Returns whether there
    /// are any.
    #[inline]
    pub(in crate::swarm) fn look_back<P: Ports>(
        self,
        engine: &mut Engine<P>,
        messaging: &mut Messaging,
        task: TaskId,
    ) -> bool {
        if !engine.has_steps() || self.flow != Some(ContextFlow::LookBack) {
            return false;
        }
        let steps = &engine.workflows.graph().steps;
        let order = engine.tasks.get(task).step().and_then(|step| steps[usize::from(step)].look_back);
        let Some(order) = order else { return false };
        let mut next = next_to_ask(engine, task, None);
        let asks = next.is_some();
        while let Some(step) = next {
            let account = match order {
                LookBack::Parallel => engine.latency.fork(&mut engine.tasks, task, engine.calendar.now()),
                LookBack::Serial => task,
            };
            messaging.send(engine, request(engine, task, account, step), SimDuration::ZERO);
            next = next_to_ask(engine, task, Some(step)).filter(|_| order == LookBack::Parallel);
        }
        asks
    }

    #[inline]
    fn uses<P: Ports>(self, engine: &Engine<P>, flow: ContextFlow) -> bool {
        engine.has_steps() && self.flow == Some(flow) && engine.workflows.graph().looks_back()
    }
}

/// Retains `bytes` until the workflow of `task` ends.
pub(in crate::swarm) fn retain_for_workflow<P: Ports>(engine: &mut Engine<P>, task: TaskId, bytes: u32) {
    if bytes > 0 {
        engine.retain(bytes);
        engine.workflows.retain(engine.tasks.get(task).workflow, bytes);
    }
}

/// The CPU time to handle a request or an answer, including the message that is sent in response.
pub(in crate::swarm) fn demand<P: Ports>(
    engine: &Engine<P>,
    costs: &Costs,
    message: &Message,
) -> SimDuration {
    let response_bytes = match message.kind {
        Kind::LOOK_BACK => Some(bytes_of(engine, message.tag.0 as u16)),
        _ => next_request(engine, message).map(|next| next.bytes),
    };
    let sending = response_bytes.map_or(SimDuration::ZERO, |bytes| costs.sending(costs.send, bytes));
    costs.handling(costs.handle, message.bytes) + sending
}

/// Answers a request, or continues the task that has received an answer.
pub(in crate::swarm) fn on_handled<P: Ports>(
    engine: &mut Engine<P>,
    messaging: &mut Messaging,
    message: Message,
) {
    let task = if message.task.is_branch() { engine.latency.parent_of(message.task) } else { message.task };
    if message.kind == Kind::LOOK_BACK {
        engine.refresh_context(task);
        let Party::Station(asker) = message.from else { unreachable!("only agents look back") };
        let (from, bytes) = (Party::Station(message.to), bytes_of(engine, message.tag.0 as u16));
        messaging.send_at_once(engine, Message { from, to: asker, bytes, kind: Kind::CONTEXT, ..message });
    } else if let Some(next) = next_request(engine, &message) {
        messaging.send_at_once(engine, next);
    } else if !message.task.is_branch() || engine.latency.join(&mut engine.tasks, message.task) {
        engine.pending.with_context.push_back(task);
    }
}

/// Replaces a request to an agent that is gone, or its answer, with an answer that needs no agent.
pub(in crate::swarm) fn without_gone_agents(message: Message, roster: &Roster) -> Message {
    let answer = Message { from: Party::Client, kind: Kind::CONTEXT, ..message };
    match (message.kind, message.from) {
        (Kind::LOOK_BACK, Party::Station(asker)) if roster.is_gone(message.to) => {
            Message { to: asker, ..answer }
        }
        (Kind::CONTEXT, Party::Station(asked)) if roster.is_gone(asked) => answer,
        _ => message,
    }
}

fn bytes_of<P: Ports>(engine: &Engine<P>, step: u16) -> u32 {
    engine.workflows.graph().steps[usize::from(step)].context_bytes
}

fn done_ancestors<P: Ports>(engine: &Engine<P>, task: TaskId) -> StepSet {
    let task = engine.tasks.get(task);
    let Some(step) = task.step() else { return StepSet::EMPTY };
    engine.workflows.done(task.workflow).and(engine.workflows.ancestors(step))
}

/// The first finished ancestor after `last` that another agent executed.
fn next_to_ask<P: Ports>(engine: &Engine<P>, task: TaskId, last: Option<u16>) -> Option<u16> {
    let state = engine.tasks.get(task);
    let is_gone = |agent: AgentId| engine.roster.get().is_some_and(|roster| roster.is_gone(agent.inbox()));
    let is_next = |step: &u16| {
        let agent = engine.workflows.agent(state.workflow, *step);
        Some(*step) > last && agent != state.agent() && !agent.is_some_and(is_gone)
    };
    done_ancestors(engine, task).iter().find(is_next).filter(|_| !engine.is_void(task))
}

/// The request that follows an answer, if the requests are serial.
fn next_request<P: Ports>(engine: &Engine<P>, answer: &Message) -> Option<Message> {
    if answer.task.is_branch() {
        return None;
    }
    let step = next_to_ask(engine, answer.task, Some(answer.tag.0 as u16))?;
    Some(request(engine, answer.task, answer.task, step))
}

/// The request of `task` for the context of `step`. Its waits are charged to `account`.
fn request<P: Ports>(engine: &Engine<P>, task: TaskId, account: TaskId, step: u16) -> Message {
    let task = engine.tasks.get(task);
    let from = Party::Station(task.agent().expect("a step looks back once it has an agent").inbox());
    let to = engine.workflows.agent(task.workflow, step).expect("a step that is done has an agent").inbox();
    let bytes = engine.workflows.graph().look_back_bytes;
    Message { tag: Tag(step.into()), ..Message::new(from, to, account, bytes, Kind::LOOK_BACK) }
}
