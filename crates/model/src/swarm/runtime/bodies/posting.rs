//! Describes the post that a frame has reached, with its receivers.

use std::ops::Range;

use ceiling_core::random::{below, mixed};

use super::BodyRunner;
use super::interpreter::{draw, tokens};
use super::program::Op;
use crate::swarm::behavior::actions::SubagentStep;
use crate::swarm::behavior::posts::Receivers;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::{AgentId, Fate, Ports, TaskId, Team};

/// A post with its draws.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Posting {
    pub(in crate::swarm) sender: AgentId,
    /// The latency account that the turns continue.
    pub(in crate::swarm) account: TaskId,
    pub(in crate::swarm) key: u64,
    team: Team,
    to: Receivers,
    /// The agent whose post has caused the sender's turn.
    woken_by: Option<AgentId>,
    pub(in crate::swarm) body: u16,
    pub(in crate::swarm) step: SubagentStep,
    /// The tokens that each receiver adds to its own context.
    pub(in crate::swarm) tokens: u32,
}

impl Posting {
    /// The receivers, starting after the sender.
    pub(in crate::swarm) fn receivers(&self) -> impl Iterator<Item = AgentId> + use<> {
        let Team { first, count } = self.team;
        let start = self.own_position().map_or(0, |position| position + 1);
        let members = self.offsets().map(move |offset| AgentId(first + (start + offset) % count));
        members.chain(self.woken_by.filter(|_| self.to == Receivers::Sender))
    }

    /// The key of the draws in the turn of `receiver`. It does not depend on which agents send and receive the post.
    pub(in crate::swarm) fn key_of_turn(&self, receiver: AgentId) -> u64 {
        let Team { first, count } = self.team;
        let start = self.own_position().map_or(0, |position| position + 1);
        let offset = if self.to == Receivers::All { (receiver.0 - first + count - start) % count } else { 0 };
        mixed(self.key, u64::from(offset) << 8 | 0xff)
    }

    /// Whether `receiver` misses a post to all because it has crashed. A post to one agent hands work over, and so waits.
    pub(in crate::swarm) fn is_missed_by<P: Ports>(&self, receiver: AgentId, engine: &Engine<P>) -> bool {
        self.to == Receivers::All && engine.is_down(receiver.inbox())
    }

    pub(in crate::swarm) fn receiver_count(&self) -> usize {
        self.receivers().size_hint().0
    }

    /// The positions of the receivers in their team, counted from the agent after the sender.
    fn offsets(&self) -> Range<u32> {
        let other_count = self.team.count - u32::from(self.own_position().is_some());
        match self.to {
            Receivers::All => 0..other_count,
            Receivers::Next => 0..1,
            Receivers::One if other_count > 0 => {
                let offset = below(mixed(self.key, 0), other_count.into()) as u32;
                offset..offset + 1
            }
            Receivers::One | Receivers::Sender => 0..0,
        }
    }

    fn own_position(&self) -> Option<u32> {
        self.sender.0.checked_sub(self.team.first).filter(|position| *position < self.team.count)
    }
}

impl BodyRunner {
    /// The post that the frame `index` has just passed, unless its request has ended or failed. If the receivers share a
    /// context, this adds the message to it.
    pub(in crate::swarm) fn posting<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        index: u32,
    ) -> Option<Posting> {
        let sender = self.table.activation(index).agent;
        let frame = self.table.get(index);
        let Op::Post(post) = &self.program.ops[frame.next_op as usize - 1] else {
            unreachable!("the frame has stopped at a post")
        };
        let (key, body) = (frame.next_key(), &self.config.list[usize::from(post.body)]);
        let mut tokens = tokens(post.tokens.as_ref(), key, draw::INPUT);
        let sessions = engine.sessions.get().filter(|_| body.continues_session);
        if let Some(shared) = sessions.and_then(|sessions| sessions.conversation(frame.account)) {
            engine.conversations.append(shared, std::mem::take(&mut tokens));
        }
        let origin = engine.inboxes.present().cascades.open_origin(frame.account)?;
        (engine.workflows.status(origin.request) == Fate::Open).then(|| Posting {
            sender,
            woken_by: origin.sender,
            account: frame.account,
            key,
            team: post.team(&self.teams, self.agent_count as u32),
            to: post.to,
            body: post.body,
            step: body.turn.expect("a body that receives posts has a step"),
            tokens,
        })
    }
}
