//! Subscriptions: who is interested in the problems of a bucket, and to whom of them a packet is pushed.

use ceiling_core::kernel::{SimTime, prefetch_whole};
use ceiling_core::random::mixed;
use ceiling_outcome::{Outcome, Signature};
use multiversion::multiversion;

use crate::swarm::{AgentId, Packet};

/// One entry for each interest of each subscriber, in no particular order. Each field is a vector, since most searches read
/// only one of them.
#[derive(Clone, Debug, Default)]
pub(super) struct Subscriptions {
    agents: Vec<AgentId>,
    signatures: Vec<Signature>,
    expire_at: Vec<SimTime>,
}

/// The agents to which a packet is pushed, with the buffers for choosing them.
#[derive(Clone, Debug, Default)]
pub(super) struct Receivers {
    /// The most similar first.
    pub(super) agents: Vec<AgentId>,
    distances: Vec<u8>,
    /// The subscribers at one distance, each with a draw that orders them.
    tied: Vec<(u64, AgentId)>,
}

impl Subscriptions {
    /// Subscribes `agent` to problems like `signature` until `expires_at`. If there are too many subscriptions, the one
    /// renewed longest ago is dropped.
    pub(super) fn add(
        &mut self,
        agent: AgentId,
        signature: Signature,
        expires_at: SimTime,
        count_max: usize,
    ) {
        let mut all = self.agents.iter().zip(&self.signatures);
        if self.has(agent)
            && let Some(place) = all.position(|known| known == (&agent, &signature))
        {
            self.expire_at[place] = expires_at;
        } else if self.agents.len() < count_max {
            self.agents.push(agent);
            self.signatures.push(signature);
            self.expire_at.push(expires_at);
        } else if let Some(place) = earliest(&self.expire_at) {
            (self.agents[place], self.signatures[place], self.expire_at[place]) =
                (agent, signature, expires_at);
        }
    }

    /// Whether `agent` has a subscription, though perhaps an expired one.
    pub(super) fn has(&self, agent: AgentId) -> bool {
        // Without a branch, so that the compiler compares several at once.
        self.agents.iter().fold(false, |is_there, known| is_there | (*known == agent))
    }

    /// Chooses the at most `fanout` subscribers most similar to a packet, its originator left out. Ties are broken by a draw
    /// from the bucket's `key`, so that buckets do not all choose the same few.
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
                .filter_map(|place| self.eligible(place, packet, now));
            tied.clear();
            tied.extend(agents.map(|agent| (mixed(packet.number() ^ key, agent.0.into()), agent)));
            tied.sort_unstable_by_key(|(draw, _)| *draw);
            if fill(chosen, tied.iter().map(|(_, agent)| *agent), fanout) {
                return;
            }
        }
    }

    /// How many subscribers would be chosen. It is much quicker than choosing them; `buffer` is overwritten.
    pub(super) fn count(
        &self,
        packet: &Packet,
        now: SimTime,
        fanout: usize,
        buffer: &mut Vec<AgentId>,
    ) -> usize {
        buffer.clear();
        fill(buffer, (0..self.agents.len()).filter_map(|place| self.eligible(place, packet, now)), fanout);
        buffer.len()
    }

    /// Hints that they will be searched soon.
    pub(super) fn prefetch(&self) {
        prefetch_whole(self.agents.as_slice());
        prefetch_whole(self.expire_at.as_slice());
    }

    pub(super) fn clear(&mut self) {
        self.agents.clear();
        self.signatures.clear();
        self.expire_at.clear();
    }

    /// The subscriber at `place`, if the packet may be pushed to it.
    fn eligible(&self, place: usize, packet: &Packet, now: SimTime) -> Option<AgentId> {
        Some(self.agents[place]).filter(|agent| *agent != packet.originator() && self.expire_at[place] > now)
    }
}

/// Adds candidates, each agent once, until there are `count_max`. Returns whether there are.
fn fill(chosen: &mut Vec<AgentId>, mut candidates: impl Iterator<Item = AgentId>, count_max: usize) -> bool {
    while chosen.len() < count_max {
        let Some(agent) = candidates.find(|agent| !chosen.contains(agent)) else { return false };
        chosen.push(agent);
    }
    true
}

/// The distance of each of `signatures` from `signature`.
#[multiversion(targets("x86_64+avx2+popcnt"))]
fn measure(signatures: &[Signature], signature: Signature, distances: &mut [u8]) {
    for (distance, other) in distances.iter_mut().zip(signatures) {
        *distance = other.distance(signature) as u8;
    }
}

/// The first place with the earliest time.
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
    fn the_nearest_subscribers_are_chosen_once_each_and_as_many_are_counted() {
        let (now, later) = (SimTime::from_ns(5), SimTime::from_ns(9));
        let mut subscriptions = Subscriptions::default();
        // The originator, an expired subscription, and an agent with two interests among them.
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
