//! The subscriptions of a bucket.

use std::collections::VecDeque;

use ceiling_core::kernel::{SimTime, prefetch_read, prefetch_whole};
use ceiling_outcome::Signature;

use crate::swarm::AgentId;

/// One entry per subscriber and signature, in the order in which they expire. The fields are separate lists, because
/// most searches read only one of them.
#[derive(Clone, Debug)]
pub(super) struct Subscriptions {
    /// A hash of each entry's agent and signature.
    hashes: VecDeque<u8>,
    agents: VecDeque<AgentId>,
    signatures: VecDeque<Signature>,
    expire_at: VecDeque<SimTime>,
    /// No entry expires before this time.
    valid_until: SimTime,
    /// The owner of the bucket, and the number of its own entries.
    owner: AgentId,
    owner_count: u32,
}

impl Subscriptions {
    pub(super) fn new(owner: AgentId) -> Self {
        Subscriptions {
            hashes: VecDeque::new(),
            agents: VecDeque::new(),
            signatures: VecDeque::new(),
            expire_at: VecDeque::new(),
            valid_until: SimTime::MAX,
            owner,
            owner_count: 0,
        }
    }

    /// Subscribes `agent` to problems similar to `signature` until `expires_at`, which must not precede the expiry of
    /// any other entry. If there are already `count_max` subscriptions, replaces the oldest.
    pub(super) fn add(
        &mut self,
        agent: AgentId,
        signature: Signature,
        expires_at: SimTime,
        count_max: usize,
    ) {
        if count_max == 0 {
            return;
        }
        let hash = ((signature.bits() ^ u64::from(agent.0)).wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 56) as u8;
        let (front, back) = self.hashes.as_slices();
        let in_back = memchr::memchr_iter(hash, back).map(|index| front.len() + index);
        let is_renewed = |index: &usize| self.agents[*index] == agent && self.signatures[*index] == signature;
        match memchr::memchr_iter(hash, front).chain(in_back).find(is_renewed) {
            Some(index) => self.remove(index),
            None if self.agents.len() >= count_max => self.remove_oldest(),
            None => (),
        }
        self.hashes.push_back(hash);
        self.agents.push_back(agent);
        self.signatures.push_back(signature);
        self.expire_at.push_back(expires_at);
        self.valid_until = self.valid_until.min(expires_at);
        self.owner_count += u32::from(agent == self.owner);
    }

    /// Removes the subscriptions that have expired.
    #[inline]
    pub(super) fn expire(&mut self, now: SimTime) {
        while self.valid_until <= now {
            match self.expire_at.front() {
                Some(at) if *at <= now => self.remove_oldest(),
                Some(at) => self.valid_until = *at,
                None => return self.valid_until = SimTime::MAX,
            }
        }
    }

    /// Whether the owner of the bucket has a subscription.
    pub(super) fn has_owner(&self) -> bool {
        self.owner_count > 0
    }

    /// The agent of each subscription.
    pub(super) fn agents(&self) -> &VecDeque<AgentId> {
        &self.agents
    }

    /// The signature of each subscription.
    pub(super) fn signatures(&self) -> &VecDeque<Signature> {
        &self.signatures
    }

    /// Hints that a subscription will be added soon.
    #[inline]
    pub(super) fn prefetch_for_adding(&self) {
        let (front, back) = self.hashes.as_slices();
        [front, back].into_iter().for_each(prefetch_whole);
        self.agents.front().into_iter().for_each(prefetch_read);
        self.signatures.back().into_iter().for_each(prefetch_read);
        self.expire_at.back().into_iter().for_each(prefetch_read);
    }

    fn remove(&mut self, index: usize) {
        self.owner_count -= u32::from(self.agents.remove(index) == Some(self.owner));
        self.hashes.remove(index);
        self.signatures.remove(index);
        self.expire_at.remove(index);
    }

    #[inline]
    fn remove_oldest(&mut self) {
        self.owner_count -= u32::from(self.agents.pop_front() == Some(self.owner));
        self.hashes.pop_front();
        self.signatures.pop_front();
        self.expire_at.pop_front();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_renewal_protects_a_subscription_from_eviction_and_expiry() {
        let mut subscriptions = Subscriptions::new(AgentId(2));
        for (agent, expires_ns) in [(1, 10), (2, 11), (3, 12), (1, 13)] {
            subscriptions.add(AgentId(agent), Signature::default(), SimTime::from_ns(expires_ns), 3);
        }
        assert!(subscriptions.has_owner());
        subscriptions.add(AgentId(4), Signature::default(), SimTime::from_ns(14), 3);
        assert_eq!(*subscriptions.agents(), [3, 1, 4].map(AgentId));
        assert!(!subscriptions.has_owner());
        subscriptions.expire(SimTime::from_ns(13));
        assert_eq!(*subscriptions.agents(), [AgentId(4)]);
    }
}
