//! The outcomes that each agent stores, and the reputations of their authors.

use ceiling_outcome::{Aggregation, Outcome, Record, Reputations};

use crate::swarm::matcher::Matcher;
use crate::swarm::packet_queues::{PacketQueues, Stored};
use crate::swarm::{AgentId, Packet};

/// The memories of all agents.
pub(in crate::swarm) struct Memories {
    /// One queue per agent.
    queues: PacketQueues,
    /// By agent: the reputations of the authors that it knows. Empty unless outcomes are weighted by reputation.
    reputations: Vec<Reputations<u32>>,
}

/// The maximum number of authors whose reputation an agent stores, at 8 bytes each.
const AUTHOR_COUNT_MAX: usize = 32;

impl Memories {
    /// Creates empty memories.
    pub(super) fn new(agent_count: usize, matcher: &Matcher, aggregation: Aggregation) -> Self {
        let reputation_count = if aggregation == Aggregation::Reputation { agent_count } else { 0 };
        Memories {
            queues: PacketQueues::new(agent_count, matcher),
            reputations: vec![Reputations::new(AUTHOR_COUNT_MAX); reputation_count],
        }
    }

    /// The stored packets, by the index of their agent.
    #[inline]
    pub(super) fn queues(&self) -> &PacketQueues {
        &self.queues
    }

    /// The reputation of `author`, as `agent` knows it.
    pub(super) fn reputation(&self, agent: AgentId, author: AgentId) -> Record {
        let reputations = self.reputations.get(agent.index());
        reputations.map_or_else(Record::default, |reputations| reputations.of(author.0))
    }

    /// Stores a packet in the memory of `agent`, and adds its new reuse results to the reputation of its author.
    #[inline]
    pub(super) fn store(&mut self, agent: AgentId, packet: &Packet) -> Stored {
        let stored = self.queues.store(agent.index(), packet);
        if let Some(reputations) = self.reputations.get_mut(agent.index()) {
            let seen = match stored {
                Stored::Feedback(increase) => increase,
                Stored::Copy => Record::default(),
                Stored::New { .. } | Stored::Refused => packet.record(),
            };
            reputations.add(packet.originator().0, seen);
        }
        stored
    }
}
