//! Consistent hashing of agents onto shards.
//!
//! A point's position depends only on its shard and its index, and an agent's position only on its ID. Adding shards or
//! agents therefore moves no existing position.

use std::collections::BTreeSet;

use ceiling_core::random::{Address, Purpose};
use rand::Rng;

use crate::swarm::AgentId;

/// The hash ring, which maps a hash to a shard.
#[derive(Clone, Debug)]
pub(super) struct Ring {
    /// Each point's hash and shard, in ascending order.
    points: Vec<(u64, u32)>,
    seed: u64,
}

impl Ring {
    /// Builds the ring with `point_count` points per shard, for a run of `seed`.
    pub(super) fn new(shard_count: u32, point_count: u32, seed: u64) -> Self {
        let mut points = Vec::with_capacity(shard_count as usize * point_count as usize);
        for shard in 0..shard_count {
            let address = Address { seed, purpose: Purpose::ShardPoint, entity: shard.into(), index: 0 };
            let mut hashes = address.generator();
            points.extend((0..point_count).map(|_| (hashes.next_u64(), shard)));
        }
        points.sort_unstable();
        Ring { points, seed }
    }

    /// Removes the points of `shards`.
    pub(super) fn remove(&mut self, shards: &BTreeSet<u32>) {
        self.points.retain(|(_, shard)| !shards.contains(shard));
    }

    /// Returns the shard of the first point at or after the agent's hash.
    pub(super) fn shard_of(&self, agent: AgentId) -> u32 {
        let (entity, index) = (agent.0.into(), 0);
        let hash = Address { seed: self.seed, purpose: Purpose::ShardKey, entity, index }.block().draw(0);
        let next = self.points.partition_point(|(point, _)| *point < hash);
        self.points.get(next).unwrap_or(&self.points[0]).1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const AGENT_COUNT: u32 = 20_000;

    fn shards(shard_count: u32, point_count: u32, seed: u64) -> Vec<u32> {
        let ring = Ring::new(shard_count, point_count, seed);
        (0..AGENT_COUNT).map(|agent| ring.shard_of(AgentId(agent))).collect()
    }

    #[test]
    fn adding_a_shard_moves_a_proportional_fraction_of_agents_and_only_to_that_shard() {
        for shard_count in [1, 4, 16] {
            let moved_ratio = |seed| {
                let (before, after) = (shards(shard_count, 160, seed), shards(shard_count + 1, 160, seed));
                let moved = before.iter().zip(&after).filter(|(one, other)| one != other);
                let mut moved_count = 0;
                for (_, target) in moved {
                    assert_eq!(*target, shard_count, "an agent moves to the new shard or stays");
                    moved_count += 1;
                }
                f64::from(moved_count) / f64::from(AGENT_COUNT)
            };
            let mean = (0..8).map(moved_ratio).sum::<f64>() / 8.0;
            let expected = 1.0 / f64::from(shard_count + 1);
            // With 160 points, a shard's fraction of the ring has a relative standard deviation of 8 %. The mean of
            // eight seeds has 3 %.
            assert!((mean / expected - 1.0).abs() < 0.1, "{shard_count}: {mean} moved");
        }
    }

    #[test]
    fn more_points_balance_the_shards_better() {
        let largest_ratio = |point_count| {
            let for_seed = |seed| {
                let mut counts = [0_u32; 4];
                shards(4, point_count, seed).iter().for_each(|shard| counts[*shard as usize] += 1);
                f64::from(counts.into_iter().max().expect("there are four shards")) / f64::from(AGENT_COUNT)
            };
            (0..16).map(for_seed).sum::<f64>() / 16.0
        };
        let [few, usual, many] = [1, 160, 2_000].map(largest_ratio);
        // The expected length of the longest of four random arcs is (1 + 1/2 + 1/3 + 1/4) ÷ 4 of the ring.
        assert!((few - 25.0 / 48.0).abs() < 0.12, "{few}");
        assert!(0.255 < usual && usual < 0.29, "{usual}");
        assert!(many < usual && many < 0.26, "{many}");
    }

    #[test]
    fn an_agent_belongs_to_the_shard_of_the_next_point() {
        let ring = Ring::new(3, 5, 7);
        for agent in (0..500).map(AgentId) {
            let (entity, index) = (agent.0.into(), 0);
            let hash = Address { seed: 7, purpose: Purpose::ShardKey, entity, index }.block().draw(0);
            let distance = |point: &&(u64, u32)| point.0.wrapping_sub(hash);
            let nearest = ring.points.iter().min_by_key(distance).expect("there are points");
            assert_eq!(ring.shard_of(agent), nearest.1);
        }
    }
}
