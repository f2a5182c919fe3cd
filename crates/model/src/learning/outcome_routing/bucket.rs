//! A bucket collects the outcomes and subscriptions for one value of one band.

use super::holders::Holders;
use super::subscriptions::Subscriptions;
use crate::swarm::AgentId;

/// The holders and the subscribers of one bucket. The fields that each hop reads are in the first cache line.
#[derive(Clone, Debug)]
#[repr(C, align(64))]
pub(super) struct Bucket {
    /// The bucket's key in the overlay.
    pub(super) key: u64,
    /// The rendezvous agent and the replicas.
    pub(super) holders: Holders,
    /// The index batch that announces the bucket's split, if it was split.
    pub(super) split_in_batch: Option<u32>,
    /// The ID of the agent before the owner on the ring, when the bucket was created.
    pub(super) predecessor_id: u64,
    /// The previous owner. The next field is the index batch that announces the change of owner.
    pub(super) owner_before: AgentId,
    pub(super) owner_changed_in_batch: u32,
    /// The index batch that announces the latest change to any holder.
    pub(super) holders_changed_in_batch: u32,
    /// The number of packets and pulls since the last check for a split.
    pub(super) load: u32,
    /// The band. `depth` counts the splits that led to this bucket, each of which adds one signature bit to its key.
    pub(super) band: u32,
    pub(super) depth: u32,
    /// Only the owner has the subscriptions.
    pub(super) subscriptions: Subscriptions,
}

impl Bucket {
    /// A bucket without subscribers.
    pub(super) fn new(key: u64, band: u32, depth: u32, holders: Holders, predecessor_id: u64) -> Self {
        Bucket {
            key,
            predecessor_id,
            owner_before: holders.owner,
            owner_changed_in_batch: 0,
            holders_changed_in_batch: 0,
            split_in_batch: None,
            band,
            depth,
            load: 0,
            subscriptions: Subscriptions::new(holders.owner),
            holders,
        }
    }

    /// Moves the bucket to the holders `agents`, of which the first is the owner. A new owner starts without
    /// subscriptions.
    pub(super) fn move_to(&mut self, agents: &[AgentId]) {
        if agents[0] != self.holders.owner {
            self.subscriptions = Subscriptions::new(agents[0]);
        }
        self.holders.owner = agents[0];
        self.holders.others.copy_from_slice(&agents[1..]);
    }
}
