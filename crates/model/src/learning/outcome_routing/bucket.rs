//! Bucket: the outcomes and the subscriptions for one value of one band.
//!
//! Only the owner has the subscriptions; every holder has outcomes, in a router of its own.

use ceiling_core::kernel::{SimTime, prefetch_read};
use ceiling_outcome::{OutcomeRouter, Policy, Ranking, Signature};

use super::holders::Holders;
use super::subscriptions::Subscriptions;
use crate::swarm::{AgentId, Packet};

/// The outcomes and the subscribers of one bucket.
#[derive(Clone, Debug)]
pub(super) struct Bucket {
    /// Its key in the overlay.
    pub(super) key: u64,
    /// The rendezvous agent and the replicas.
    pub(super) holders: Holders,
    /// The owner before the last change, and the batch of the index that announces the change.
    pub(super) owner_before: AgentId,
    pub(super) owner_changed_in_batch: u32,
    /// The batch that announces the last change of any holder.
    pub(super) holders_changed_in_batch: u32,
    /// The batch that announces its split, if it was split.
    pub(super) split_in_batch: Option<u32>,
    /// The band, and how often the bucket was split: each time it is chosen by one more bit of the signature.
    pub(super) band: u32,
    pub(super) depth: u32,
    /// Packets and pulls since the load was last checked.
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
        let place = self.holders.others.iter().position(|other| *other == holder)?;
        Some(&self.copies[place])
    }

    /// The outcomes at a holder, to be changed.
    pub(super) fn packets_of_mut(&mut self, holder: AgentId) -> Option<&mut OutcomeRouter<Packet>> {
        if holder == self.holders.owner {
            return Some(&mut self.packets);
        }
        let place = self.holders.others.iter().position(|other| *other == holder)?;
        Some(&mut self.copies[place])
    }

    /// Moves it to new holders, the owner first. Former holders drop their outcomes, and new ones begin without any; a
    /// new owner begins without subscriptions. Returns how many bytes were dropped.
    pub(super) fn move_to(&mut self, agents: &[AgentId]) -> u32 {
        let mut left: Vec<(AgentId, OutcomeRouter<Packet>)> =
            self.holders.others.drain(..).zip(self.copies.drain(..)).collect();
        left.push((self.holders.owner, std::mem::take(&mut self.packets)));
        let mut kept = |agent: AgentId| {
            let place = left.iter().position(|(holder, _)| *holder == agent);
            place.map_or_else(OutcomeRouter::default, |place| left.swap_remove(place).1)
        };
        self.packets = kept(agents[0]);
        self.copies.extend(agents[1..].iter().map(|agent| kept(*agent)));
        if agents[0] != self.holders.owner {
            self.subscriptions.clear();
        }
        self.holders.owner = agents[0];
        self.holders.others.extend(&agents[1..]);
        left.iter().map(|(_, packets)| bytes_of(packets)).sum()
    }

    /// Hints that the outcomes at a holder and the subscriptions will be searched soon.
    pub(super) fn prefetch(&self, holder: AgentId) {
        self.packets_of(holder).into_iter().flat_map(OutcomeRouter::packets).for_each(prefetch_read);
        self.subscriptions.prefetch();
    }

    /// Ranks the packets of a holder that apply to a problem.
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

    /// Removes all outcomes and subscriptions. Returns how many bytes that were.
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
