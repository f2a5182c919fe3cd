//! A lookup at a dead holder or store is not sent again. Its agent gets an empty answer after the transport's timeout.
//! An answer that was already found arrives as late, with its content.

use ceiling_core::stations::JobId;

use super::Messaging;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::Stage;
use crate::swarm::{Kind, Message, Party, Ports, Tag};

/// The messages of a lookup. An answer without a tag has found nothing.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LookUpKinds {
    pub(crate) request: Kind,
    pub(crate) answer: Kind,
}

impl Messaging {
    pub(in crate::swarm) fn set_look_up_kinds(&mut self, kinds: LookUpKinds) {
        self.look_up_kinds = Some(kinds);
    }

    /// Whether `message` belongs to a lookup that a dead station stops, other than that of the agent that asks.
    pub(in crate::swarm) fn is_missed<P: Ports>(&self, engine: &Engine<P>, message: &Message) -> bool {
        let is_sender_dead = || matches!(message.from, Party::Station(sender) if engine.is_dead(sender));
        self.look_up_kinds.is_some_and(|LookUpKinds { request, answer }| {
            let is_relayed = message.kind == answer || (message.kind == request && message.hop_count > 0);
            (message.kind == request && engine.is_dead(message.to)) || (is_relayed && is_sender_dead())
        })
    }

    /// Turns a message that [is missed](Messaging::is_missed) into the late answer to its lookup. Returns whether it did.
    pub(super) fn miss<P: Ports>(&self, engine: &mut Engine<P>, job: JobId) -> bool {
        let message = engine.message(job);
        let Some(kinds) = self.look_up_kinds.filter(|_| self.is_missed(engine, &message)) else {
            return false;
        };
        let task =
            if message.task.is_branch() { engine.latency.parent_of(message.task) } else { message.task };
        let to = engine.tasks.get(task).agent().expect("a task that looks up has an agent").inbox();
        let tag = if message.kind == kinds.answer { message.tag } else { Tag::NONE };
        let entry = engine.stations.jobs.get_mut(job);
        entry.message = Message { from: Party::Client, to, tag, kind: kinds.answer, hop_count: 0, ..message };
        entry.stage = Stage::AwaitingResend;
        engine.retry_after(job, self.wire.timeout());
        true
    }
}
