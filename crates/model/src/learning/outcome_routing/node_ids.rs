//! The sorted 64-bit IDs of the agents in the overlay.
//!
//! An agent's ID is drawn from the run's seed and the agent's number, and redrawn whenever it rejoins. Chord and
//! Kademlia use the same IDs. Contacts are looked up in this list on demand, which avoids storing a whole routing table
//! for each of up to a million agents.

use ceiling_core::random::{Address, Purpose, below};

use crate::swarm::AgentId;

/// The node IDs of all agents.
#[derive(Clone, Debug, Default)]
pub(super) struct NodeIds {
    /// In ascending order.
    ids: Vec<u64>,
    /// The agent of each ID.
    agents: Vec<AgentId>,
    /// For each agent, the index (*rank*) of its ID.
    ranks: Vec<u32>,
    /// Speeds up searches. The key space is divided into as many equal ranges as there are IDs, and each entry counts
    /// the IDs before its range.
    starts: Vec<u32>,
}

impl NodeIds {
    /// The node IDs in the run with `seed`.
    pub(super) fn new(seed: u64, agent_count: u32) -> Self {
        let all = (0..agent_count).map(AgentId);
        let mut sorted: Vec<(u64, AgentId)> = all.map(|agent| (draw(seed, agent, 0), agent)).collect();
        sorted.sort_unstable();
        let mut ranks = vec![0; agent_count as usize];
        for (rank, (_, agent)) in (0..).zip(&sorted) {
            ranks[agent.index()] = rank;
        }
        let (ids, agents) = sorted.into_iter().unzip();
        let mut node_ids = NodeIds { ids, agents, ranks, starts: Vec::with_capacity(agent_count as usize) };
        node_ids.find_starts();
        node_ids
    }

    fn find_starts(&mut self) {
        let count = self.ids.len();

        for (rank, id) in (0..).zip(&self.ids) {
            self.starts.resize(below(*id, count as u64) as usize + 1, rank);
        }
        self.starts.resize(count, count as u32);
    }

    #[inline]
    pub(super) fn count(&self) -> usize {
        self.ids.len()
    }

    /// The ID at a rank.
    #[inline]
    pub(super) fn at(&self, rank: usize) -> u64 {
        self.ids[rank]
    }

    /// All IDs in ascending order.
    pub(super) fn sorted(&self) -> &[u64] {
        &self.ids
    }

    /// The agent at a rank.
    #[inline]
    pub(super) fn agent(&self, rank: usize) -> AgentId {
        self.agents[rank]
    }

    /// The rank of an agent, which is the number of IDs below its own.
    #[inline]
    pub(super) fn rank(&self, agent: AgentId) -> usize {
        self.ranks[agent.index()] as usize
    }

    /// The ID of an agent.
    pub(super) fn of(&self, agent: AgentId) -> u64 {
        self.ids[self.rank(agent)]
    }

    /// Gives `agent` a new ID, which is drawn at the index `incarnation`.
    pub(super) fn rejoin(&mut self, seed: u64, agent: AgentId, incarnation: u64) {
        let from = self.rank(agent);
        let old = self.ids.remove(from);
        self.agents.remove(from);
        let new = draw(seed, agent, incarnation);
        let to = self.ids.partition_point(|id| *id < new);
        self.ids.insert(to, new);
        self.agents.insert(to, agent);
        for rank in from.min(to)..=from.max(to) {
            self.ranks[self.agents[rank].index()] = rank as u32;
        }
        let [left, joined] = [old, new].map(|id| below(id, self.ids.len() as u64) as usize + 1);
        let change = if left < joined { -1 } else { 1 };
        for start in &mut self.starts[left.min(joined)..left.max(joined)] {
            *start = start.wrapping_add_signed(change);
        }
    }

    /// The rank of the first ID at or above `key`, or the number of IDs if there is none.
    #[inline]
    pub(super) fn first_at(&self, key: u64) -> usize {
        let start = self.starts[below(key, self.ids.len() as u64) as usize] as usize;
        let rest = &self.ids[start..];
        match rest.first_chunk::<3>() {
            // Few ranges have more IDs, and counting them needs no branch that could be mispredicted.
            Some(first) if first[2] >= key => {
                start + usize::from(first[0] < key) + usize::from(first[1] < key)
            }
            _ => start + rest.iter().take_while(|id| **id < key).count(),
        }
    }
}

fn draw(seed: u64, agent: AgentId, incarnation: u64) -> u64 {
    let address = Address { seed, purpose: Purpose::Ring, entity: agent.0.into(), index: incarnation };
    address.block().draw(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejoining_changes_only_the_id_of_that_agent() {
        let mut ids = NodeIds::new(3, 50);
        let before: Vec<u64> = (0..50).map(|agent| ids.of(AgentId(agent))).collect();
        ids.rejoin(3, AgentId(17), 1);
        for agent in 0..50 {
            let is_same = ids.of(AgentId(agent)) == before[agent as usize];
            assert_eq!(is_same, agent != 17);
        }
        assert!(ids.sorted().is_sorted());
    }
}
