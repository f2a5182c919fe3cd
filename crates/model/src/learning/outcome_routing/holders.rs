//! Holders: the agents that keep one bucket.

use ceiling_core::random::below;

use crate::swarm::AgentId;

/// The agents that keep one bucket.
#[derive(Clone, Debug)]
pub(super) struct Holders {
    /// The rendezvous agent: it owns the bucket's key.
    pub(super) owner: AgentId,
    /// The replicas, in the order in which they come after it.
    pub(super) others: Vec<AgentId>,
}

impl Holders {
    /// Whether `agent` is one of them.
    pub(super) fn has(&self, agent: AgentId) -> bool {
        agent == self.owner || self.others.contains(&agent)
    }

    /// Whether they are exactly `agents`, in this order.
    pub(super) fn are(&self, agents: &[AgentId]) -> bool {
        agents[0] == self.owner && agents[1..] == self.others
    }

    /// One of them, chosen by `draw`.
    pub(super) fn drawn(&self, draw: u64) -> AgentId {
        match below(draw, 1 + self.others.len() as u64) as usize {
            0 => self.owner,
            place => self.others[place - 1],
        }
    }
}
