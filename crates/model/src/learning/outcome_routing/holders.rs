//! The owner and the replicas of a bucket.

use ceiling_core::random::below;

use crate::swarm::AgentId;

/// The agents that store one bucket.
#[derive(Clone, Debug)]
pub(super) struct Holders {
    /// The rendezvous agent, which owns the bucket's key.
    pub(super) owner: AgentId,
    /// The replicas, in overlay order after the owner.
    pub(super) others: Vec<AgentId>,
}

impl Holders {
    #[inline]
    pub(super) fn has(&self, agent: AgentId) -> bool {
        agent == self.owner || self.others.contains(&agent)
    }

    /// 0 for the owner, and 1 or more for a replica.
    #[inline(always)]
    pub(super) fn position(&self, agent: AgentId) -> Option<usize> {
        if agent == self.owner {
            Some(0)
        } else {
            Some(1 + self.others.iter().position(|other| *other == agent)?)
        }
    }

    /// Whether the holders are exactly `agents`, in the same order.
    pub(super) fn are(&self, agents: &[AgentId]) -> bool {
        agents[0] == self.owner && agents[1..] == self.others
    }

    /// A uniformly random holder, chosen by `draw`.
    pub(super) fn drawn(&self, draw: u64) -> AgentId {
        match below(draw, 1 + self.others.len() as u64) as usize {
            0 => self.owner,
            index => self.others[index - 1],
        }
    }
}
