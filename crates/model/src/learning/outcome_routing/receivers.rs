//! Chooses the subscribers to which a bucket's owner pushes a packet.

use ceiling_core::kernel::prefetch_whole;
use ceiling_core::random::mixed;
use ceiling_outcome::{Outcome, Signature};
use multiversion::multiversion;
use wide::i8x16;

use super::subscriptions::Subscriptions;
use crate::swarm::{AgentId, Packet};

/// The agents to which a packet is pushed, and reusable buffers for choosing them.
#[derive(Clone, Debug, Default)]
pub(super) struct Receivers {
    /// The chosen agents, most similar first.
    pub(super) agents: Vec<AgentId>,
    /// The distance of each subscription from the packet, padded with `FAR` to whole blocks.
    distances: Vec<i8>,
    /// The nearest subscribers, each with its distance in the upper bits and a random draw that breaks ties below.
    candidates: Vec<(u64, AgentId)>,
}

/// The number of distances that are compared at once.
const BLOCK_LEN: usize = 16;
/// A distance that no two signatures have.
const FAR: i8 = i8::MAX;
/// The bits of a distance, which is at most 64.
const DISTANCE_BITS: u32 = 7;

impl Receivers {
    /// Chooses up to `fanout` subscribers that are most similar to `packet`, excluding its originator. Ties are broken
    /// by a draw from the bucket's `key`, so that different buckets choose different subscribers.
    pub(super) fn choose(&mut self, subscriptions: &Subscriptions, packet: &Packet, key: u64, fanout: usize) {
        let Receivers { agents: chosen, distances, candidates } = self;
        let (agents, (front, back)) = (subscriptions.agents(), subscriptions.signatures().as_slices());
        <[_; 2]>::from(agents.as_slices()).into_iter().for_each(prefetch_whole);
        distances.clear();
        distances.resize(agents.len().next_multiple_of(BLOCK_LEN), FAR);
        measure(front, packet.signature(), distances);
        measure(back, packet.signature(), &mut distances[front.len()..]);
        chosen.clear();
        let (mut from, mut seen_count) = (0, 0);
        // An agent may have several subscriptions, so the nearest `fanout` may not be enough.
        while chosen.len() < fanout && seen_count < agents.len() {
            let until =
                distance_of_rank(distances, (seen_count + fanout - chosen.len()).max(seen_count * 3 / 2));
            candidates.clear();
            for (start, block) in (0..).step_by(BLOCK_LEN).zip(distances.as_chunks().0) {
                let mut slots = slots_between(block, from, until);
                while slots != 0 {
                    let index = start + slots.trailing_zeros() as usize;
                    let draw = mixed(packet.number() ^ key, agents[index].0.into());
                    let rank =
                        (distances[index] as u64) << (u64::BITS - DISTANCE_BITS) | draw >> DISTANCE_BITS;
                    candidates.push((rank, agents[index]));
                    slots &= slots - 1;
                }
            }
            (from, seen_count) = (until + 1, seen_count + candidates.len());
            add_best(chosen, candidates, packet.originator(), fanout);
        }
    }

    /// Counts the subscribers that [`Self::choose`] would return, much faster. Overwrites the chosen agents.
    pub(super) fn count(&mut self, subscriptions: &Subscriptions, packet: &Packet, fanout: usize) -> usize {
        self.agents.clear();
        add_distinct(&mut self.agents, subscriptions.agents().iter().copied(), packet.originator(), fanout);
        self.agents.len()
    }
}

/// Adds the candidates in the order of their ranks, like [`add_distinct`]. Sorts only as many as it needs.
fn add_best(
    chosen: &mut Vec<AgentId>,
    mut candidates: &mut [(u64, AgentId)],
    excluded: AgentId,
    count_max: usize,
) {
    while chosen.len() < count_max && !candidates.is_empty() {
        let mut count = candidates.len();
        if count / 3 > count_max {
            count = count_max + count_max / 2;
            candidates.select_nth_unstable_by_key(count, |(rank, _)| *rank);
        }
        let (best, rest) = candidates.split_at_mut(count);
        best.sort_unstable_by_key(|(rank, _)| *rank);
        add_distinct(chosen, best.iter().map(|(_, agent)| *agent), excluded, count_max);
        candidates = rest;
    }
}

/// Adds distinct agents other than `excluded` to `chosen`, until it has `count_max`.
#[inline(always)]
fn add_distinct(
    chosen: &mut Vec<AgentId>,
    agents: impl Iterator<Item = AgentId>,
    excluded: AgentId,
    count_max: usize,
) {
    // A Bloom filter of the chosen agents saves most searches.
    let bit = |agent: &AgentId| 1_u64 << (agent.0 % u64::BITS);
    let mut filter = chosen.iter().fold(0, |filter, agent| filter | bit(agent));
    for agent in agents {
        if chosen.len() == count_max {
            return;
        }
        if agent != excluded && (filter & bit(&agent) == 0 || !chosen.contains(&agent)) {
            filter |= bit(&agent);
            chosen.push(agent);
        }
    }
}

/// Computes the distance from `signature` to each of `signatures`.
#[multiversion(targets("x86_64+avx2+popcnt"))]
fn measure(signatures: &[Signature], signature: Signature, distances: &mut [i8]) {
    for (distance, other) in distances.iter_mut().zip(signatures) {
        *distance = other.distance(signature) as i8;
    }
}

/// The smallest distance within which at least `count` of `distances` lie, or the largest possible one.
fn distance_of_rank(distances: &[i8], count: usize) -> i8 {
    let mut distance = 0;
    for step in [32, 16, 8, 4, 2, 1, 1] {
        let mut nearer_count = 0;
        // A comparison gives −1 for true. The sum over one part cannot overflow.
        for part in distances.chunks(16 * BLOCK_LEN) {
            let is_nearer =
                |block: &[i8; BLOCK_LEN]| i8x16::from(*block).simd_lt(i8x16::splat(distance + step));
            let counts =
                part.as_chunks().0.iter().fold(i8x16::ZERO, |counts, block| counts - is_nearer(block));
            nearer_count +=
                counts.to_array().into_iter().map(|count| u32::from(count as u8)).sum::<u32>() as usize;
        }
        distance += step * i8::from(nearer_count < count);
    }
    distance
}

/// A bit mask of the slots whose distance is in `from..=until`.
#[inline(always)]
fn slots_between(distances: &[i8; BLOCK_LEN], from: i8, until: i8) -> u32 {
    let distances = i8x16::from(*distances);
    (distances.simd_gt(i8x16::splat(from - 1)) & distances.simd_lt(i8x16::splat(until + 1))).to_bitmask()
}

#[cfg(test)]
mod tests {
    use ceiling_core::kernel::SimTime;

    use super::*;
    use crate::swarm::Problem;

    #[test]
    fn the_choice_equals_that_of_a_full_sort_and_the_count_agrees() {
        let (mut subscriptions, mut receivers) = (Subscriptions::new(AgentId(0)), Receivers::default());
        for round in 0..3_000 {
            // Few agents and few distances give many repeated agents and many ties.
            let bits = |key| [0, 1, 7, u64::MAX, mixed(key, round)][(mixed(key + 1, round) % 5) as usize];
            let agent = |key| AgentId((mixed(key, round) % (2 + round / 20)) as u32);
            subscriptions.add(agent(1), Signature::from_bits(bits(2)), SimTime::MAX, 150);
            let problem = Problem { id: 1, signature: Signature::from_bits(bits(4)) };
            let packet = Packet::new(agent(6), problem, SimTime::from_ns(round), 0.5, true, 100);
            let fanout = [0, 1, 8, 200][round as usize % 4];

            let all = subscriptions.agents().iter().zip(subscriptions.signatures());
            let draw = |agent: &AgentId| mixed(packet.number() ^ 9, agent.0.into());
            let mut sorted: Vec<_> = all
                .map(|(agent, signature)| (signature.distance(problem.signature), draw(agent), *agent))
                .collect();
            sorted.sort_unstable();
            let mut expected = Vec::new();
            for (_, _, agent) in sorted {
                if agent != packet.originator() && !expected.contains(&agent) && expected.len() < fanout {
                    expected.push(agent);
                }
            }
            receivers.choose(&subscriptions, &packet, 9, fanout);
            assert_eq!(receivers.agents, expected, "round {round}");
            assert_eq!(receivers.count(&subscriptions, &packet, fanout), expected.len(), "round {round}");
        }
    }
}
