//! Key ownership and routing in Chord (Stoica et al. 2001).
//!
//! Node IDs lie on a ring of 2⁶⁴ keys, and a key belongs to its successor: the first agent at or after it. Agent n
//! knows its successors and its *fingers*, the owners of n + 2ⁱ for each i. It forwards a message to the farthest
//! finger before the key. A real agent would store 64 fingers. Here they are looked up on demand in the sorted list of
//! node IDs.

use super::node_ids::NodeIds;

/// The rank of a key's owner.
pub(super) fn owner(ids: &NodeIds, key: u64) -> usize {
    let rank = ids.first_at(key);
    if rank == ids.count() { 0 } else { rank }
}

/// The next hop toward `key` from `rank`, which must not own it.
pub(super) fn next_hop(ids: &NodeIds, rank: usize, key: u64) -> usize {
    let successor = if rank + 1 == ids.count() { 0 } else { rank + 1 };
    let from = ids.at(rank);
    let distance = key.wrapping_sub(from);
    if ids.at(successor).wrapping_sub(from) >= distance {
        return successor;
    }
    let is_before_key = |rank: usize| (1..distance).contains(&ids.at(rank).wrapping_sub(from));
    let fingers = (0..=distance.ilog2()).rev();
    let mut owners = fingers.map(|exponent| owner(ids, from.wrapping_add(1 << exponent)));
    let farthest = owners.find(|rank| is_before_key(*rank));
    farthest.expect("the first finger is the successor, which precedes the key")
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
    fn every_hop_reduces_the_distance_until_the_message_arrives() {
        let ids = NodeIds::new(3, 200);
        for draw in 0..500 {
            let key = mixed(2, draw);
            let (mut at, owner) = (draw as usize % 200, owner(&ids, key));
            let mut hop_count = 0;
            while at != owner {
                let next = next_hop(&ids, at, key);
                let distance = |rank: usize| key.wrapping_sub(ids.at(rank));
                assert!(next == owner || distance(next) < distance(at));
                at = next;
                hop_count += 1;
            }
            assert!(hop_count <= 64);
        }
    }
}
