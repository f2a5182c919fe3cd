//! A bucket holds the outcomes and subscriptions for one value of one band.
//!
//! Only the owner has the subscriptions. Each holder has its own copy of the outcomes.

use ceiling_core::kernel::{SimTime, prefetch_read};
use ceiling_outcome::{OutcomeRouter, Policy, Ranking, Signature};

use super::holders::Holders;
use super::subscriptions::Subscriptions;
use crate::swarm::{AgentId, Packet};

/// The outcomes and the subscribers of one bucket.
#[derive(Clone, Debug)]
pub(super) struct Bucket {
    /// The bucket's key in the overlay.
    pub(super) key: u64,
    /// The rendezvous agent and the replicas.
    pub(super) holders: Holders,
    /// The previous owner. The next field is the index batch that announces the change of owner.
    pub(super) owner_before: AgentId,
    pub(super) owner_changed_in_batch: u32,
    /// The index batch that announces the latest change to any holder.
    pub(super) holders_changed_in_batch: u32,
    /// The index batch that announces the bucket's split, if it was split.
    pub(super) split_in_batch: Option<u32>,
    /// The band. `depth` counts the splits that led to this bucket, each of which adds one signature bit to its key.
    pub(super) band: u32,
    pub(super) depth: u32,
    /// The number of packets and pulls since the last check for a split.
    pub(super) load: u32,
    /// The outcomes at the owner.
    packets: OutcomeRouter<Packet>,
    /// The outcomes at each of the other holders.
    copies: Vec<OutcomeRouter<Packet>>,
    pub(super) subscriptions: Subscriptions,
}

impl Bucket {
    /// An empty bucket.
    pub(super) fn new(key: u64, band: u32, depth: u32, holders: Holders) -> Self {
        Bucket {
            key,
            owner_before: holders.owner,
            owner_changed_in_batch: 0,
            holders_changed_in_batch: 0,
            split_in_batch: None,
            band,
            depth,
            load: 0,
            packets: OutcomeRouter::default(),
            copies: vec![OutcomeRouter::default(); holders.others.len()],
            holders,
            subscriptions: Subscriptions::default(),
        }
    }

    /// The outcomes at a holder.
    pub(super) fn packets_of(&self, holder: AgentId) -> Option<&OutcomeRouter<Packet>> {
        if holder == self.holders.owner {
            return Some(&self.packets);
        }
        let index = self.holders.others.iter().position(|other| *other == holder)?;
        Some(&self.copies[index])
    }

    pub(super) fn packets_of_mut(&mut self, holder: AgentId) -> Option<&mut OutcomeRouter<Packet>> {
        if holder == self.holders.owner {
            return Some(&mut self.packets);
        }
        let index = self.holders.others.iter().position(|other| *other == holder)?;
        Some(&mut self.copies[index])
    }

    /// Moves the bucket to the holders `agents`, of which the first is the owner. Former holders drop their outcomes,
    /// new holders start empty, and a new owner starts without subscriptions. Returns the number of bytes dropped.
    pub(super) fn move_to(&mut self, agents: &[AgentId]) -> u32 {
        let mut previous: Vec<(AgentId, OutcomeRouter<Packet>)> =
            self.holders.others.drain(..).zip(self.copies.drain(..)).collect();
        previous.push((self.holders.owner, std::mem::take(&mut self.packets)));
        let mut take_packets = |agent: AgentId| {
            let index = previous.iter().position(|(holder, _)| *holder == agent);
            index.map_or_else(OutcomeRouter::default, |index| previous.swap_remove(index).1)
        };
        self.packets = take_packets(agents[0]);
        self.copies.extend(agents[1..].iter().map(|agent| take_packets(*agent)));
        if agents[0] != self.holders.owner {
            self.subscriptions.clear();
        }
        self.holders.owner = agents[0];
        self.holders.others.extend(&agents[1..]);
        previous.iter().map(|(_, packets)| bytes_of(packets)).sum()
    }

    /// Prefetches the holder's outcomes and the subscriptions into the CPU cache.
    pub(super) fn prefetch(&self, holder: AgentId) {
        self.packets_of(holder).into_iter().flat_map(OutcomeRouter::packets).for_each(prefetch_read);
        self.subscriptions.prefetch();
    }

    /// Ranks the packets at `holder` that are relevant to `signature`.
    pub(super) fn rank(
        &self,
        holder: AgentId,
        signature: Signature,
        now: SimTime,
        policy: &Policy,
        ranking: &mut Ranking<Packet>,
    ) {
        let packets = self.packets_of(holder).expect("only a holder searches a bucket");
        packets.rank(signature, now.as_ns(), policy, ranking);
    }

    /// Removes all outcomes and subscriptions. Returns the number of bytes dropped.
    pub(super) fn forget(&mut self) -> u32 {
        let mut bytes = 0;
        for packets in std::iter::once(&mut self.packets).chain(&mut self.copies) {
            bytes += bytes_of(packets);
            *packets = OutcomeRouter::default();
        }
        self.subscriptions.clear();
        bytes
    }
}

fn bytes_of(packets: &OutcomeRouter<Packet>) -> u32 {
    packets.packets().map(Packet::bytes).sum()
}
