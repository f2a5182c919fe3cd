//! Key ownership and routing in Chord (Stoica et al. 2001).
//!
//! Node IDs lie on a ring of 2⁶⁴ keys, and a key belongs to its successor: the first agent at or after it. Agent n
//! knows its successors and its *fingers*, the owners of n + 2ⁱ for each i. It forwards a message to the farthest
//! finger before the key. A real agent would store 64 fingers. Here the far ones are stored if no agent ever leaves, and
//! all others are looked up on demand in the sorted list of node IDs.

use super::node_ids::NodeIds;
use crate::swarm::AgentId;

/// An agent's ID and its farthest fingers, in one cache line.
#[derive(Clone, Debug)]
#[repr(align(64))]
pub(super) struct Fingers {
    id: u64,
    /// The owners of the keys that are a half, a quarter, and so on of the way around the ring.
    farthest: [AgentId; 14],
}

impl Fingers {
    pub(super) fn of(ids: &NodeIds, agent: AgentId) -> Fingers {
        let id = ids.of(agent);
        let finger = |index: usize| ids.agent(owner(ids, id.wrapping_add(1 << (63 - index))));
        Fingers { id, farthest: std::array::from_fn(finger) }
    }

    /// The result of [`next_hop`] for a key whose [`predecessor`] has this ID, if that hop is a stored finger.
    #[inline(always)]
    pub(super) fn next_hop(&self, predecessor_id: u64) -> Option<AgentId> {
        self.farthest.get(predecessor_id.wrapping_sub(self.id).leading_zeros() as usize).copied()
    }
}

/// The ID of the agent before the one at `rank`.
#[inline]
pub(super) fn predecessor(ids: &NodeIds, rank: usize) -> u64 {
    ids.at(rank.checked_sub(1).unwrap_or(ids.count() - 1))
}

/// The rank of a key's owner.
#[inline]
pub(super) fn owner(ids: &NodeIds, key: u64) -> usize {
    let rank = ids.first_at(key);
    if rank == ids.count() { 0 } else { rank }
}

/// The next hop from `rank` toward a key that the agent at rank `owner` owns. The two ranks must differ.
#[inline]
pub(super) fn next_hop(ids: &NodeIds, rank: usize, owner: usize) -> usize {
    let from = ids.at(rank);
    // Finger i precedes the key exactly if the key's predecessor is at least 2ⁱ away.
    match predecessor(ids, owner).wrapping_sub(from).checked_ilog2() {
        Some(exponent) => self::owner(ids, from.wrapping_add(1 << exponent)),
        None => owner,
    }
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::mixed;

    use super::*;

    /// A reference implementation of `owner` that uses linear search.
    fn owner_by_search(ids: &NodeIds, key: u64) -> usize {
        ids.sorted().iter().position(|id| *id >= key).unwrap_or(0)
    }

    #[test]
    fn a_key_belongs_to_the_first_agent_at_or_after_it() {
        for agent_count in [1, 2, 3, 100] {
            let ids = NodeIds::new(7, agent_count);
            let own = ids.sorted().iter().copied();
            let keys = (0..2_000).map(|draw| mixed(1, draw)).chain([0, u64::MAX]).chain(own);
            for key in keys {
                assert_eq!(owner(&ids, key), owner_by_search(&ids, key));
            }
        }
    }

    #[test]
    fn every_hop_goes_to_the_last_finger_before_the_key() {
        let ids = NodeIds::new(3, 200);
        for draw in 0..500 {
            let key = mixed(2, draw);
            let (mut at, owner) = (draw as usize % 200, owner(&ids, key));
            let mut hop_count = 0;
            while at != owner {
                let next = next_hop(&ids, at, owner);
                let distance = |rank: usize| key.wrapping_sub(ids.at(rank));
                let fingers =
                    (0..64).map(|exponent| owner_by_search(&ids, ids.at(at).wrapping_add(1 << exponent)));
                let nearer = fingers.filter(|finger| distance(*finger) < distance(at));
                assert_eq!(next, nearer.min_by_key(|finger| distance(*finger)).unwrap_or(owner));
                let stored = Fingers::of(&ids, ids.agent(at)).next_hop(predecessor(&ids, owner));
                assert!(stored.is_none_or(|stored| stored == ids.agent(next)));
                at = next;
                hop_count += 1;
            }
            assert!(hop_count <= 64);
        }
    }
}
