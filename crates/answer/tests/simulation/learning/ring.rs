//! A slow reference implementation of the Chord ring and its buckets.

use ceiling_core::random::{Address, Purpose, mixed};
use ceiling_sim::replicate_seed;

/// The ring positions of all agents in the first replicate with seed 1.
pub(super) struct Ring(Vec<u64>);

impl Ring {
    pub(super) fn of(agent_count: u32) -> Ring {
        let seed = replicate_seed(1, 0);
        let position = |agent: u32| {
            Address { seed, purpose: Purpose::Ring, entity: agent.into(), index: 0 }.block().draw(0)
        };
        Ring((0..agent_count).map(position).collect())
    }

    /// The position of each agent.
    pub(super) fn positions(&self) -> &[u64] {
        &self.0
    }

    /// Returns the first `count` agents at or after `key`.
    pub(super) fn holders(&self, key: u64, count: usize) -> Vec<u32> {
        let mut agents: Vec<u32> = (0..self.0.len() as u32).collect();
        agents.sort_by_key(|agent| self.0[*agent as usize].wrapping_sub(key));
        agents.truncate(count);
        agents
    }

    /// Returns the first agent at or after `key`.
    pub(super) fn owner(&self, key: u64) -> u32 {
        let distance = |agent: &u32| self.0[*agent as usize].wrapping_sub(key);
        (0..self.0.len() as u32).min_by_key(distance).expect("a ring has an agent")
    }

    /// Returns the number of agents that handle a message from `from` to `key`, including the key's owner.
    pub(super) fn hops(&self, from: u32, key: u64) -> u64 {
        let owner = self.owner(key);
        let (mut at, mut hop_count) = (from, 0);
        while at != owner {
            at = self.next(at, key);
            hop_count += 1;
        }
        hop_count
    }

    /// Returns the next hop: the successor if it owns `key`, and otherwise the farthest of the 64 fingers that precedes
    /// `key`.
    fn next(&self, at: u32, key: u64) -> u32 {
        let from = self.0[at as usize];
        let distance = |agent: u32| self.0[agent as usize].wrapping_sub(from);
        let to_key = key.wrapping_sub(from);
        let successor = self.owner(from.wrapping_add(1));
        if distance(successor) >= to_key {
            return successor;
        }
        let fingers = (0..64).map(|exponent| self.owner(from.wrapping_add(1 << exponent)));
        let before_key = fingers.filter(|finger| (1..to_key).contains(&distance(*finger)));
        before_key.max_by_key(|finger| distance(*finger)).expect("the successor is before the key")
    }
}

/// Returns the bucket keys of a problem from a trace, one per band.
pub(super) fn keys(problem: u64, band_count: u32) -> Vec<u64> {
    let (signature, bits) = (mixed(problem, 0), 64 / band_count);
    let key = |band: u32| {
        let band_bits = signature.rotate_right(band * bits) & (u64::MAX >> (64 - bits));
        mixed(band_bits, u64::from(band * 64)).min(u64::MAX - 1)
    };
    (0..band_count).map(key).collect()
}

/// Finds a problem whose only bucket is owned by `agent`.
pub(super) fn problem_owned_by(agent: u32, agent_count: u32) -> u64 {
    let ring = Ring::of(agent_count);
    (1..).find(|problem| ring.owner(keys(*problem, 1)[0]) == agent).expect("some problem matches")
}

/// Finds a problem whose buckets all have different owners, none of which is in `others`.
pub(super) fn problem_with_distinct_owners(band_count: u32, agent_count: u32, others: &[u32]) -> u64 {
    let ring = Ring::of(agent_count);
    let has_distinct_owners = |problem: &u64| {
        let mut owners: Vec<u32> = keys(*problem, band_count).iter().map(|key| ring.owner(*key)).collect();
        owners.extend(others);
        owners.sort_unstable();
        owners.windows(2).all(|pair| pair[0] != pair[1])
    };
    (1..).find(has_distinct_owners).expect("some problem matches")
}
