//! The subscriptions of a bucket, and the choice of subscribers to push a packet to.

use ceiling_core::kernel::{SimTime, prefetch_whole};
use ceiling_core::random::mixed;
use ceiling_outcome::{Outcome, Signature};
use multiversion::multiversion;

use crate::swarm::{AgentId, Packet};

/// One entry per subscriber and signature, in no particular order. The fields are separate vectors, because most
/// searches read only one of them.
#[derive(Clone, Debug, Default)]
pub(super) struct Subscriptions {
    agents: Vec<AgentId>,
    signatures: Vec<Signature>,
    expire_at: Vec<SimTime>,
}

/// The agents to which a packet is pushed, and reusable buffers for choosing them.
#[derive(Clone, Debug, Default)]
pub(super) struct Receivers {
    /// The chosen agents, most similar first.
    pub(super) agents: Vec<AgentId>,
    distances: Vec<u8>,
    /// The subscribers at one distance, each with a random draw that breaks the tie.
    tied: Vec<(u64, AgentId)>,
}

impl Subscriptions {
    /// Subscribes `agent` to problems similar to `signature` until `expires_at`. If there are already `count_max`
    /// subscriptions, replaces the one that expires first.
    pub(super) fn add(
        &mut self,
        agent: AgentId,
        signature: Signature,
        expires_at: SimTime,
        count_max: usize,
    ) {
        let mut all = self.agents.iter().zip(&self.signatures);
        if self.has(agent)
            && let Some(index) = all.position(|known| known == (&agent, &signature))
        {
            self.expire_at[index] = expires_at;
        } else if self.agents.len() < count_max {
            self.agents.push(agent);
            self.signatures.push(signature);
            self.expire_at.push(expires_at);
        } else if let Some(index) = earliest(&self.expire_at) {
            (self.agents[index], self.signatures[index], self.expire_at[index]) =
                (agent, signature, expires_at);
        }
    }

    /// Whether `agent` has a subscription, even an expired one.
    pub(super) fn has(&self, agent: AgentId) -> bool {
        // Branch-free, so that the compiler can vectorize the loop.
        self.agents.iter().fold(false, |is_found, known| is_found | (*known == agent))
    }

    /// Chooses up to `fanout` subscribers that are most similar to `packet`, excluding its originator. Ties are broken
    /// by a draw from the bucket's `key`, so that different buckets choose different subscribers.
    pub(super) fn choose(
        &self,
        packet: &Packet,
        key: u64,
        now: SimTime,
        fanout: usize,
        receivers: &mut Receivers,
    ) {
        let Receivers { agents: chosen, distances, tied } = receivers;
        chosen.clear();
        distances.resize(self.signatures.len(), 0);
        measure(&self.signatures, packet.signature(), distances);
        let nearest = distances.iter().copied().min().unwrap_or(u8::MAX);
        for distance in nearest..=distances.iter().copied().max().unwrap_or(0) {
            let agents = memchr::memchr_iter(distance, distances)
                .filter_map(|index| self.eligible(index, packet, now));
            tied.clear();
            tied.extend(agents.map(|agent| (mixed(packet.number() ^ key, agent.0.into()), agent)));
            tied.sort_unstable_by_key(|(draw, _)| *draw);
            if fill(chosen, tied.iter().map(|(_, agent)| *agent), fanout) {
                return;
            }
        }
    }

    /// Counts the subscribers that [`Self::choose`] would return, much faster. Overwrites `buffer`.
    pub(super) fn count(
        &self,
        packet: &Packet,
        now: SimTime,
        fanout: usize,
        buffer: &mut Vec<AgentId>,
    ) -> usize {
        buffer.clear();
        fill(buffer, (0..self.agents.len()).filter_map(|index| self.eligible(index, packet, now)), fanout);
        buffer.len()
    }

    /// Prefetches the subscriptions into the CPU cache.
    pub(super) fn prefetch(&self) {
        prefetch_whole(self.agents.as_slice());
        prefetch_whole(self.expire_at.as_slice());
    }

    pub(super) fn clear(&mut self) {
        self.agents.clear();
        self.signatures.clear();
        self.expire_at.clear();
    }

    /// The subscriber at `index`, unless it is the packet's originator or its subscription has expired.
    fn eligible(&self, index: usize, packet: &Packet, now: SimTime) -> Option<AgentId> {
        Some(self.agents[index]).filter(|agent| *agent != packet.originator() && self.expire_at[index] > now)
    }
}

/// Adds distinct candidates to `chosen` until it has `count_max`. Returns whether it reached that count.
fn fill(chosen: &mut Vec<AgentId>, mut candidates: impl Iterator<Item = AgentId>, count_max: usize) -> bool {
    while chosen.len() < count_max {
        let Some(agent) = candidates.find(|agent| !chosen.contains(agent)) else { return false };
        chosen.push(agent);
    }
    true
}

/// Computes the distance from `signature` to each of `signatures`.
#[multiversion(targets("x86_64+avx2+popcnt"))]
fn measure(signatures: &[Signature], signature: Signature, distances: &mut [u8]) {
    for (distance, other) in distances.iter_mut().zip(signatures) {
        *distance = other.distance(signature) as u8;
    }
}

/// The index of the earliest time. The first one wins a tie.
#[multiversion(targets("x86_64+avx2+popcnt"))]
fn earliest(times: &[SimTime]) -> Option<usize> {
    let earliest_ns = times.iter().fold(u64::MAX, |earliest_ns, time| earliest_ns.min(time.as_ns()));
    times.iter().position(|time| time.as_ns() == earliest_ns)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::swarm::Problem;

    #[test]
    fn choose_returns_the_nearest_distinct_subscribers_and_count_agrees() {
        let (now, later) = (SimTime::from_ns(5), SimTime::from_ns(9));
        let mut subscriptions = Subscriptions::default();
        // The subscribers include the originator, an expired subscription, and an agent with two interests.
        for (agent, bits, expires_at) in
            [(0, 0, later), (1, 0, now), (2, 7, later), (3, 3, later), (3, 1, later)]
        {
            subscriptions.add(AgentId(agent), Signature::from_bits(bits), expires_at, 8);
        }
        let packet = Packet::new(
            AgentId(0),
            Problem { id: 1, signature: Signature::from_bits(0) },
            now,
            0.5,
            true,
            100,
        );
        let mut receivers = Receivers::default();
        for fanout in 0..4 {
            subscriptions.choose(&packet, 1, now, fanout, &mut receivers);
            assert_eq!(receivers.agents, [AgentId(3), AgentId(2)][..fanout.min(2)]);
            assert_eq!(subscriptions.count(&packet, now, fanout, &mut Vec::new()), fanout.min(2));
        }
    }
}
