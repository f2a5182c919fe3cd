//! Finds the holders of a key and the next hop toward it, using Chord or Kademlia.

use std::collections::BTreeSet;

use ceiling_core::kernel::prefetch_read;
use ceiling_core::random::below;

use super::bucket::Bucket;
use super::chord::Fingers;
use super::holders::Holders;
use super::node_ids::NodeIds;
use super::parameters::Dht;
use super::{chord, kademlia};
use crate::swarm::AgentId;

/// In a larger swarm, stored fingers are no more likely to be in the CPU cache than the IDs, and take too much memory.
const FINGER_AGENT_COUNT_MAX: usize = 250_000;

/// The distributed hash table (DHT) that the agents form.
#[derive(Clone, Debug, Default)]
pub(super) struct Overlay {
    pub(super) ids: NodeIds,
    dht: Dht,
    /// The number of contacts per prefix. Used only by Kademlia.
    contact_count_max: usize,
    /// By agent. Empty unless the DHT is Chord, and [`Overlay::store_fingers`] was called.
    fingers: Vec<Fingers>,
    /// The agents that keep their IDs, but hold no bucket and forward no message.
    gone: BTreeSet<AgentId>,
    /// Reusable buffer for the ranks of candidate agents.
    ranks: Vec<u32>,
    /// Reusable buffer for the owner of a key.
    owners: Vec<AgentId>,
}

impl Overlay {
    pub(super) fn new(ids: NodeIds, dht: Dht, contact_count_max: usize) -> Self {
        Overlay { ids, dht, contact_count_max, ..Overlay::default() }
    }

    /// Takes `agent` out of the overlay, or back in. The caller must move the buckets.
    pub(super) fn set_gone(&mut self, agent: AgentId, is_gone: bool) {
        self.fingers = Vec::new();
        _ = if is_gone { self.gone.insert(agent) } else { self.gone.remove(&agent) };
    }

    /// Makes [`Overlay::hop_to_bucket`] faster. No ID may change afterward.
    pub(super) fn store_fingers(&mut self) {
        if self.dht == Dht::Chord && self.ids.count() <= FINGER_AGENT_COUNT_MAX {
            self.fingers =
                (0..self.ids.count() as u32).map(|agent| Fingers::of(&self.ids, AgentId(agent))).collect();
        }
    }

    /// Hints that `agent` will forward a message soon.
    #[inline(always)]
    pub(super) fn prefetch(&self, agent: AgentId) {
        self.fingers.get(agent.index()).into_iter().for_each(prefetch_read);
    }

    /// The ID of the agent before `agent` on the ring.
    pub(super) fn predecessor_id(&self, agent: AgentId) -> u64 {
        chord::predecessor(&self.ids, self.ids.rank(agent))
    }

    /// The next hop from `at` toward the `owner` of `bucket`. `at` must not be the owner.
    #[inline(always)]
    pub(super) fn hop_to_bucket(&mut self, at: AgentId, bucket: &Bucket, owner: AgentId) -> AgentId {
        let stored = self.fingers.get(at.index()).and_then(|fingers| fingers.next_hop(bucket.predecessor_id));
        stored.unwrap_or_else(|| self.next_hop(at, bucket.key, owner))
    }

    /// The agent that owns `key`.
    pub(super) fn owner(&mut self, key: u64) -> AgentId {
        let mut holders = std::mem::take(&mut self.owners);
        self.holders(key, 1, &mut holders);
        self.owners = holders;
        self.owners[0]
    }

    /// Fills `holders` with up to `count` agents: the owner of `key`, then its successors (Chord) or the next closest
    /// agents (Kademlia). Agents that are gone come last.
    pub(super) fn holders(&mut self, key: u64, count: usize, holders: &mut Vec<AgentId>) {
        holders.clear();
        let Overlay { ids, ranks, gone, .. } = self;
        let is_live = |agent: &AgentId| !gone.contains(agent);
        match self.dht {
            Dht::Chord => {
                let owner = chord::owner(ids, key);
                let following = (owner..ids.count()).chain(0..owner).map(|rank| ids.agent(rank));
                holders.extend(following.filter(is_live).take(count));
            }
            Dht::Kademlia => {
                let mut wanted_count = count;
                loop {
                    kademlia::closest(ids, key, wanted_count, ranks);
                    holders.extend(
                        ranks.iter().map(|rank| ids.agent(*rank as usize)).filter(is_live).take(count),
                    );
                    if holders.len() == count || wanted_count >= ids.count() {
                        break;
                    }
                    holders.clear();
                    wanted_count *= 2;
                }
            }
        }
        holders.extend(gone.iter().take(count - holders.len()));
    }

    /// The next hop from `at` toward the `owner` of `key`. `at` must not be the owner.
    #[inline]
    pub(super) fn next_hop(&mut self, at: AgentId, key: u64, owner: AgentId) -> AgentId {
        if self.gone.is_empty() { self.usual_hop(at, key, owner) } else { self.hop_past_gone(at, key, owner) }
    }

    /// A finger that is gone is replaced by its successor. Otherwise a message goes around such an agent to the owner.
    #[inline(never)]
    fn hop_past_gone(&mut self, at: AgentId, key: u64, owner: AgentId) -> AgentId {
        if self.gone.contains(&at) {
            self.ranks.clear();
            return owner;
        }
        let usual = self.usual_hop(at, key, owner);
        let (rank, count) = (self.ids.rank(usual), if self.dht == Dht::Chord { self.ids.count() } else { 1 });
        let mut following = (rank..rank + count).map(|rank| self.ids.agent(rank % self.ids.count()));
        following.find(|agent| *agent == owner || !self.gone.contains(agent)).unwrap_or(owner)
    }

    #[inline]
    fn usual_hop(&mut self, at: AgentId, key: u64, owner: AgentId) -> AgentId {
        let Overlay { ids, ranks, .. } = self;
        let from = ids.rank(at);
        let rank = match self.dht {
            Dht::Chord => chord::next_hop(ids, from, ids.rank(owner)),
            Dht::Kademlia => {
                kademlia::contacts_towards(ids, from, key, self.contact_count_max, ranks);
                kademlia::closest_of(ids, key, ranks) as usize
            }
        };
        ids.agent(rank)
    }

    /// The next hop from `at`, which is not a holder, toward any of the `holders` of `key`. With Chord, the owner's
    /// predecessor knows all holders, because they are its successors. With Kademlia, an agent knows the holders that
    /// are among its contacts. `draw` chooses among the known holders.
    pub(super) fn hop_to_any(&mut self, at: AgentId, key: u64, holders: Holders<'_>, draw: u64) -> AgentId {
        let next = self.next_hop(at, key, holders.owner());
        match self.dht {
            Dht::Chord if next == holders.owner() => holders.drawn(draw),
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

    /// The key that a joining `agent` looks up for `exponent` 0, 1, and so on. With Chord, the keys are a half, a
    /// quarter, and so on of the way around the ring. With Kademlia, they share a prefix of `exponent` bits with the
    /// agent's ID.
    pub(super) fn contact_key(&self, agent: AgentId, exponent: u32) -> u64 {
        let (id, offset) = (self.ids.of(agent), 1 << (63 - exponent));
        match self.dht {
            Dht::Chord => id.wrapping_add(offset),
            Dht::Kademlia => id ^ offset,
        }
    }

    /// The number of contacts, in addition to the owner, in the reply to a joining agent's lookup.
    pub(super) fn contacts_per_answer(&self) -> usize {
        match self.dht {
            Dht::Chord => 0,
            Dht::Kademlia => self.contact_count_max,
        }
    }
}
