//! Replicates each bucket on several agents, to spread its load and to survive a change of owner.
//!
//! A packet goes to the bucket's owner, which copies it to the other holders. A pull is answered by the first holder
//! that it reaches, and an agent that forwards a pull picks a random holder among those it knows. Only the owner stores
//! subscriptions, so a replica that answers a pull forwards the implied subscription to the owner (unless `mode` is
//! `pull`).
//!
//! A new holder receives the bucket's packets, one message each, from the first remaining holder. Subscriptions that
//! are lost with the owner are restored at their next renewal.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Stream;
use ceiling_outcome::Signature;

use super::directory::HandOver;
use super::payload::{Payload, among_holders, payload_and_band, tag};
use super::{OutcomeRouting, PUBLISH, Route, SUBSCRIBE, agent_at};
use crate::swarm::{AgentId, Fabric, Message, Ports, Problem};

impl OutcomeRouting {
    /// The number of copies of each packet that a bucket's owner sends.
    #[inline]
    pub(super) fn copy_count(&self) -> usize {
        match self.parameters.bucket_packets {
            0 => 0,
            _ => self.directory.holder_count - 1,
        }
    }

    /// Sends the copies of a packet that the owner has just handled. That job included the CPU time for sending.
    pub(super) fn send_copies_with_job<P: Ports>(
        &mut self,
        bucket: usize,
        message: Message,
        fabric: &mut Fabric<P>,
    ) {
        let owner = agent_at(&message);
        for index in 0..self.copy_count() {
            let copy = self.copy_to(bucket, index, owner, message);
            fabric.reply(copy);
        }
    }

    /// Sends the copies of a packet that the owner published itself, each in a separate job.
    pub(super) fn send_copies<P: Ports>(
        &mut self,
        bucket: usize,
        owner: AgentId,
        message: Message,
        fabric: &mut Fabric<P>,
    ) {
        for index in 0..self.copy_count() {
            let copy = self.copy_to(bucket, index, owner, message);
            fabric.send(copy, SimDuration::ZERO);
        }
    }

    fn copy_to(&mut self, bucket: usize, index: usize, owner: AgentId, message: Message) -> Message {
        let other = self.directory.holders(bucket).0[1 + index];
        self.payloads.add_references(payload_and_band(message.tag).0, 1);
        let copy = self.message(owner, other, message.bytes, PUBLISH);
        Message { tag: among_holders(message.tag), is_expendable: self.is_at_most_once(), ..copy }
    }

    /// Stores a copy, if its receiver still holds the bucket.
    #[inline(never)]
    pub(super) fn on_copy_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>) {
        let ((payload, _), bucket) = (payload_and_band(message.tag), self.bucket_of(&message));
        self.store_at(bucket, agent_at(&message), message, fabric);
        self.payloads.release(payload);
    }

    /// The first hop of a pull for a bucket of `address`, or `None` if `from` holds the bucket. `key` is the
    /// task's random key.
    #[inline(always)]
    pub(super) fn first_pull_hop(
        &mut self,
        from: AgentId,
        bucket: usize,
        address: Signature,
        key: u64,
    ) -> Option<AgentId> {
        match self.directory.holder_count {
            1 => self.first_hop(from, bucket, address),
            _ => self.first_hop_to_any(from, bucket, address, key),
        }
    }

    #[inline(never)]
    fn first_hop_to_any(
        &mut self,
        from: AgentId,
        bucket: usize,
        address: Signature,
        key: u64,
    ) -> Option<AgentId> {
        if self.directory.holders(bucket).has(from) {
            return None;
        }
        match self.parameters.route {
            Route::Dht => Some(self.pull_hop(from, bucket, || key)),
            Route::Index | Route::Topic => {
                let band = self.directory.buckets[bucket].band;
                let draw = Stream::BUCKET_REPLICA.draw_at(key, band);
                let known = self.directory.holder_known_to(from, address, band, draw);
                // A stale index may name the sender itself, which knows that it is no longer a holder.
                Some(if known == from { self.directory.owner(bucket) } else { known })
            }
        }
    }

    /// The next hop of a pull from `at`, which does not hold the bucket. `key` gives the task's random key.
    #[inline(always)]
    pub(super) fn pull_hop(&mut self, at: AgentId, bucket: usize, key: impl FnOnce() -> u64) -> AgentId {
        if self.directory.holder_count == 1 || self.parameters.route != Route::Dht {
            return self.hop(at, bucket);
        }
        let draw = Stream::BUCKET_REPLICA.draw_at(key(), self.directory.buckets[bucket].band);
        self.directory.hop_to_any(at, bucket, draw)
    }

    /// Subscribes an agent that pulls from `holder`. Returns the message to send to the owner, if one is needed.
    pub(super) fn subscribe_asker<P: Ports>(
        &mut self,
        bucket: usize,
        holder: AgentId,
        asker: AgentId,
        problem: Problem,
        fabric: &Fabric<P>,
    ) -> Option<Message> {
        let owner = self.directory.owner(bucket);
        if !self.pushes() || owner == holder {
            self.add_subscription(bucket, asker, problem.signature, fabric);
            return None;
        }
        let band = self.directory.buckets[bucket].band;
        let (signature, address) = (problem.signature, self.address(problem, fabric));
        let payload = self.payloads.insert(Payload { signature, address, agent: asker, packet: None });
        let message = self.message(holder, owner, self.request_bytes, SUBSCRIBE);
        let is_expendable = self.is_at_most_once();
        Some(Message { tag: among_holders(tag(payload, band)), is_expendable, ..message })
    }

    /// Moves the buckets to their new holders after a change of the overlay, and sends them the contents.
    pub(super) fn move_buckets<P: Ports>(&mut self, fabric: &mut Fabric<P>) {
        let mut hand_overs = Vec::new();
        let lost_bytes = self.directory.move_buckets(&mut hand_overs);
        fabric.discard(lost_bytes);
        for hand_over in hand_overs {
            self.hand_over(hand_over, fabric);
        }
    }

    fn hand_over<P: Ports>(&mut self, HandOver { bucket, from, to }: HandOver, fabric: &mut Fabric<P>) {
        let band = self.directory.buckets[bucket].band;
        let queue = self.directory.queue(bucket, from).expect("a remaining holder hands over");
        for &packet in self.directory.packets.packets(queue) {
            let address = self.address(packet.problem(), fabric);
            let payload = self.payloads.insert(Payload {
                signature: packet.problem().signature,
                address,
                agent: from,
                packet: Some(packet),
            });
            let copy = self.message(from, to, packet.bytes(), PUBLISH);
            let is_expendable = self.is_at_most_once();
            let tag = among_holders(tag(payload, band));
            fabric.send(Message { tag, is_expendable, ..copy }, SimDuration::ZERO);
        }
    }
}
