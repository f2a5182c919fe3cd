//! Ring: Chord's rules for who owns a key, and for the next hop to it.
//!
//! Node IDs lie on a circle of 2⁶⁴ keys; a key belongs to its successor, the first agent at or behind it. Agent n knows
//! its successors and, for each i, the owner of n + 2ⁱ (its fingers); it forwards a message to the farthest finger
//! before the key (Stoica et al. 2001). Fingers are not stored: each is looked up in the sorted list of node IDs, of
//! which a real agent would know its own 64 entries.

use super::node_ids::NodeIds;

/// The rank of a key's owner.
pub(super) fn owner(ids: &NodeIds, key: u64) -> usize {
    let rank = ids.first_at(key);
    if rank == ids.count() { 0 } else { rank }
}

/// The next hop of a message for `key` from `rank`, which does not own it.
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
    farthest.expect("the successor is before the key, and the finger of 1")
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::mixed;

    use super::*;

    /// The owner by definition.
    fn owner_by_search(ids: &NodeIds, key: u64) -> usize {
        ids.sorted().iter().position(|id| *id >= key).unwrap_or(0)
    }

    #[test]
    fn a_key_belongs_to_the_first_agent_behind_it() {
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
    fn every_message_arrives_and_comes_nearer_with_each_hop() {
        let ids = NodeIds::new(3, 200);
        for draw in 0..500 {
            let key = mixed(2, draw);
            let (mut at, owner) = (draw as usize % 200, owner(&ids, key));
            let mut hop_count = 0;
            while at != owner {
                let next = next_hop(&ids, at, key);
                let left = |rank: usize| key.wrapping_sub(ids.at(rank));
                assert!(next == owner || left(next) < left(at));
                at = next;
                hop_count += 1;
            }
            assert!(hop_count <= 64);
        }
    }
}
