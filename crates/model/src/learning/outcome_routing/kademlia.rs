//! Key ownership and routing in Kademlia (Maymounkov and Mazières 2002), with recursive instead of iterative lookups.
//!
//! The distance between two IDs is their XOR, and a key belongs to the closest agent. For each prefix of its own ID, an
//! agent knows a limited random sample of the agents that share the prefix and differ in the next bit. These *contacts*
//! are its k-bucket. An agent forwards a message to the contact closest to the key, among those that share a longer
//! prefix with the key than it does.
//!
//! Contacts are not stored. They are redrawn on demand from the agent's ID and the prefix length, so they stay the same
//! until an agent with that prefix joins or leaves.

use std::ops::Range;

use ceiling_core::random::{choose, mixed};

use super::node_ids::NodeIds;

/// Fills `found` with the ranks of the `count` IDs closest to `key`, closest first.
pub(super) fn closest(ids: &NodeIds, key: u64, count: usize, found: &mut Vec<u32>) {
    found.clear();
    gather(ids, key, 0..ids.count(), u64::BITS, count, found);
}

/// Appends `ranks` to `found`, closest to `key` first, until it has `count` entries. The IDs in `ranks` must agree in
/// all but the last `bit_count` bits.
fn gather(ids: &NodeIds, key: u64, ranks: Range<usize>, bit_count: u32, count: usize, found: &mut Vec<u32>) {
    if ranks.is_empty() || found.len() >= count {
        return;
    }
    if ranks.len() == 1 || bit_count == 0 {
        found.extend(ranks.map(|rank| rank as u32).take(count - found.len()));
        return;
    }
    let bit = 1 << (bit_count - 1);
    let zero_count = ids.sorted()[ranks.clone()].partition_point(|id| id & bit == 0);
    let (zeros, ones) = (ranks.start..ranks.start + zero_count, ranks.start + zero_count..ranks.end);
    let (near, far) = if key & bit == 0 { (zeros, ones) } else { (ones, zeros) };
    gather(ids, key, near, bit_count - 1, count, found);
    gather(ids, key, far, bit_count - 1, count, found);
}

/// Fills `contacts` with the candidates for the next hop from `rank`, which must not own `key`. They come from the
/// first non-empty k-bucket at a bit where the ID differs from the key, starting at the highest bit.
pub(super) fn contacts_towards(
    ids: &NodeIds,
    rank: usize,
    key: u64,
    count_max: usize,
    contacts: &mut Vec<u32>,
) {
    let id = ids.at(rank);
    let mut difference = id ^ key;
    while difference != 0 {
        let exponent = difference.ilog2();
        draw_contacts(ids, id, exponent, count_max, contacts);
        if !contacts.is_empty() {
            return;
        }
        difference ^= 1 << exponent;
    }
    panic!("the owner of a key must not forward a message for it");
}

/// Draws a uniform sample of at most `count_max` agents whose IDs first differ from `id` at bit `exponent`.
fn draw_contacts(ids: &NodeIds, id: u64, exponent: u32, count_max: usize, contacts: &mut Vec<u32>) {
    let all = k_bucket_ranks(ids, id, exponent);
    if all.len() <= count_max {
        contacts.clear();
        contacts.extend(all.map(|rank| rank as u32));
        return;
    }
    choose(mixed(id, exponent.into()), all.len() as u32, count_max as u32, contacts);
    contacts.iter_mut().for_each(|rank| *rank += all.start as u32);
}

/// The ranks of the IDs that first differ from `id` at bit `exponent`.
fn k_bucket_ranks(ids: &NodeIds, id: u64, exponent: u32) -> Range<usize> {
    let bit = 1 << exponent;
    let least = (id ^ bit) & !(bit - 1);
    let greatest = least | (bit - 1);
    let end = greatest.checked_add(1).map_or(ids.count(), |next_id| ids.first_at(next_id));
    ids.first_at(least)..end
}

/// The contact closest to a key.
pub(super) fn closest_of(ids: &NodeIds, key: u64, contacts: &[u32]) -> u32 {
    let closest = contacts.iter().min_by_key(|rank| ids.at(**rank as usize) ^ key);
    *closest.expect("there are contacts")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn closest_by_sorting(ids: &NodeIds, key: u64) -> Vec<u32> {
        let mut ranks: Vec<u32> = (0..ids.count() as u32).collect();
        ranks.sort_by_key(|rank| ids.at(*rank as usize) ^ key);
        ranks
    }

    #[test]
    fn a_key_belongs_to_the_closest_ids_by_xor() {
        let mut found = Vec::new();
        for agent_count in [1, 2, 3, 100] {
            let ids = NodeIds::new(7, agent_count);
            let own = ids.sorted().iter().copied();
            for key in (0..500).map(|draw| mixed(1, draw)).chain([0, u64::MAX]).chain(own) {
                let sorted = closest_by_sorting(&ids, key);
                for count in [1, 3, 200] {
                    closest(&ids, key, count, &mut found);
                    assert_eq!(found, sorted[..count.min(sorted.len())]);
                }
            }
        }
    }

    #[test]
    fn contacts_are_distinct_share_the_prefix_and_respect_the_limit() {
        let ids = NodeIds::new(5, 300);
        let mut contacts = Vec::new();
        for (rank, exponent) in (0..300).flat_map(|rank| (50..64).map(move |exponent| (rank, exponent))) {
            let id = ids.at(rank);
            let is_candidate = |other: &usize| (ids.at(*other) ^ id).checked_ilog2() == Some(exponent);
            let candidate_count = (0..300).filter(is_candidate).count();
            draw_contacts(&ids, id, exponent, 20, &mut contacts);
            assert_eq!(contacts.len(), candidate_count.min(20));
            assert!(contacts.iter().all(|contact| is_candidate(&(*contact as usize))));
            contacts.sort_unstable();
            assert!(contacts.windows(2).all(|pair| pair[0] < pair[1]), "contacts are distinct");
        }
    }

    #[test]
    fn every_agent_is_equally_likely_to_be_a_contact() {
        // Of 1,024 IDs, about 512 differ from a given ID in the highest bit.
        let ids = NodeIds::new(9, 1_024);
        let (mut contacts, mut counts) = (Vec::new(), vec![0_u32; 1_024]);
        for rank in 0..1_024 {
            draw_contacts(&ids, ids.at(rank), 63, 20, &mut contacts);
            contacts.iter().for_each(|contact| counts[*contact as usize] += 1);
        }
        // The mean is 20, and 45 is 5.5 standard deviations of the binomial distribution above it.
        assert!(counts.iter().all(|count| (3..45).contains(count)), "{counts:?}");
    }

    #[test]
    fn every_hop_reduces_the_distance_until_the_message_arrives() {
        let ids = NodeIds::new(3, 200);
        let (mut contacts, mut owner) = (Vec::new(), Vec::new());
        for count_max in [1, 3, 20] {
            for draw in 0..500 {
                let key = mixed(2, draw);
                closest(&ids, key, 1, &mut owner);
                let mut at = draw as u32 % 200;
                while at != owner[0] {
                    contacts_towards(&ids, at as usize, key, count_max, &mut contacts);
                    let next = closest_of(&ids, key, &contacts);
                    let distance = |rank: u32| ids.at(rank as usize) ^ key;
                    assert!(distance(next) < distance(at));
                    at = next;
                }
            }
        }
    }
}
