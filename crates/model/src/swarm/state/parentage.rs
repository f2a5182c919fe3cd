//! What connects a subagent to its parent.

use crate::swarm::AgentId;

/// The part of a workflow's state that only a subagent or a turn has.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Parentage {
    /// The group that the subagent is a member of, until it ends.
    pub(in crate::swarm) group: Option<u32>,
    /// The number of agents above it.
    pub(in crate::swarm) depth: u8,
    /// The agent that has started the subagent. A turn has none, and no group.
    pub(in crate::swarm) parent: Option<AgentId>,
    /// The agent that was chosen for it under early binding.
    pub(in crate::swarm) agent: Option<AgentId>,
    /// Whether an agent has started its body.
    pub(in crate::swarm) has_begun: bool,
}
