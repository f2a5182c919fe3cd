//! Describes the post that a frame has reached, for the executor to deliver.

use super::BodyRunner;
use super::interpreter::{draw, tokens};
use super::program::Op;
use crate::swarm::behavior::actions::SubagentStep;
use crate::swarm::behavior::posts::Receivers;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::{AgentId, Ports, TaskId, Team};

/// A post with its draws.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Posting {
    pub(in crate::swarm) sender: AgentId,
    /// The latency account of the frame, which the turns continue.
    pub(in crate::swarm) account: TaskId,
    pub(in crate::swarm) key: u64,
    pub(in crate::swarm) team: Team,
    pub(in crate::swarm) to: Receivers,
    pub(in crate::swarm) body: u16,
    pub(in crate::swarm) step: SubagentStep,
    /// The tokens that each receiver adds to its own context.
    pub(in crate::swarm) tokens: u32,
}

impl BodyRunner {
    /// The post that the frame `index` has just passed. If the receivers share a context, this adds the message to it.
    pub(in crate::swarm) fn posting<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32) -> Posting {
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
        Posting {
            sender,
            account: frame.account,
            key,
            team: post.team(&self.teams, self.agent_count as u32),
            to: post.to,
            body: post.body,
            step: body.turn.expect("a body that receives posts has a step"),
            tokens,
        }
    }
}
