//! Overlay: who holds a key, and the next hop to it, over Chord or Kademlia.

use ceiling_core::random::below;

use super::holders::Holders;
use super::node_ids::NodeIds;
use super::parameters::Dht;
use super::{kademlia, ring};
use crate::swarm::AgentId;

/// The agents as a distributed hash table.
#[derive(Clone, Debug, Default)]
pub(super) struct Overlay {
    pub(super) ids: NodeIds,
    dht: Dht,
    /// Contacts for each prefix (Kademlia).
    contact_count_max: usize,
    /// The candidates of the present choice, as ranks.
    ranks: Vec<u32>,
}

impl Overlay {
    pub(super) fn new(ids: NodeIds, dht: Dht, contact_count_max: usize) -> Self {
        Overlay { ids, dht, contact_count_max, ranks: Vec::new() }
    }

    /// The agent that a key belongs to.
    pub(super) fn owner(&mut self, key: u64) -> AgentId {
        let rank = match self.dht {
            Dht::Chord => ring::owner(&self.ids, key),
            Dht::Kademlia => {
                kademlia::closest(&self.ids, key, 1, &mut self.ranks);
                self.ranks[0] as usize
            }
        };
        self.ids.agent(rank)
    }

    /// The owner of a key and those who come after it, `count` in all if there are so many: its successors
    /// on a ring, the next closest by XOR.
    pub(super) fn holders(&mut self, key: u64, count: usize, holders: &mut Vec<AgentId>) {
        holders.clear();
        let Overlay { ids, ranks, .. } = self;
        match self.dht {
            Dht::Chord => {
                let owner = ring::owner(ids, key);
                let following = (owner..ids.count()).chain(0..owner).take(count);
                holders.extend(following.map(|rank| ids.agent(rank)));
            }
            Dht::Kademlia => {
                kademlia::closest(ids, key, count, ranks);
                holders.extend(ranks.iter().map(|rank| ids.agent(*rank as usize)));
            }
        }
    }

    /// The next hop of a message for the owner of `key` from `at`, which does not own it.
    pub(super) fn next_hop(&mut self, at: AgentId, key: u64) -> AgentId {
        let Overlay { ids, ranks, .. } = self;
        let from = ids.rank(at);
        let rank = match self.dht {
            Dht::Chord => ring::next_hop(ids, from, key),
            Dht::Kademlia => {
                kademlia::contacts_towards(ids, from, key, self.contact_count_max, ranks);
                kademlia::closest_of(ids, key, ranks) as usize
            }
        };
        ids.agent(rank)
    }

    /// The next hop of a message that any of the `holders` of `key` can answer, from `at`, which is none of them. With
    /// Chord the owner's predecessor knows them all, since they are its own successors; with Kademlia an agent knows
    /// those of them who are among its contacts there. `draw` chooses among the known ones.
    pub(super) fn hop_to_any(&mut self, at: AgentId, key: u64, holders: &Holders, draw: u64) -> AgentId {
        let next = self.next_hop(at, key);
        match self.dht {
            Dht::Chord if next == holders.owner => holders.drawn(draw),
            Dht::Chord => next,
            Dht::Kademlia => {
                let Overlay { ids, ranks, .. } = self;
                ranks.retain(|rank| holders.has(ids.agent(*rank as usize)));
                match ranks.len() {
                    0 => next,
                    count => ids.agent(ranks[below(draw, count as u64) as usize] as usize),
                }
            }
        }
    }

    /// The key whose owner `agent` looks up as it joins, for each `exponent`: half of the way around the ring, a quarter…
    /// (its fingers), or a key that shares no bit with its ID, one bit… (its contacts).
    pub(super) fn contact_key(&self, agent: AgentId, exponent: u32) -> u64 {
        let (id, offset) = (self.ids.of(agent), 1 << (63 - exponent));
        match self.dht {
            Dht::Chord => id.wrapping_add(offset),
            Dht::Kademlia => id ^ offset,
        }
    }

    /// How many contacts the answer to such a look-up brings beside the owner.
    pub(super) fn contacts_per_answer(&self) -> usize {
        match self.dht {
            Dht::Chord => 0,
            Dht::Kademlia => self.contact_count_max,
        }
    }
}
