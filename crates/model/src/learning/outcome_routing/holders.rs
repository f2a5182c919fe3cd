//! The owner and the replicas of a bucket.

use ceiling_core::random::below;

use crate::swarm::AgentId;

/// The agents that store one bucket: its owner, which is the rendezvous agent, and then the replicas in overlay order.
#[derive(Clone, Copy, Debug)]
pub(super) struct Holders<'a>(pub(super) &'a [AgentId]);

impl Holders<'_> {
    pub(super) fn owner(self) -> AgentId {
        self.0[0]
    }

    pub(super) fn has(self, agent: AgentId) -> bool {
        self.0.contains(&agent)
    }

    /// A uniformly random holder, chosen by `draw`.
    pub(super) fn drawn(self, draw: u64) -> AgentId {
        self.0[below(draw, self.0.len() as u64) as usize]
    }
}
