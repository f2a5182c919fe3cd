//! A thread-safe outcome store for all agents of a process.
//!
//! Locks are held only briefly, and never while a packet is created, encoded or decoded. The router gets the time from
//! a clock that the caller supplies.

use std::fmt;
use std::sync::{Arc, RwLock, RwLockReadGuard, RwLockWriteGuard};

use super::adjustment::AdjustmentRef;
use super::aggregation::Aggregation;
use super::context_hash::ContextHash;
use super::encoding::DecodeError;
use super::index::OutcomeIndex;
use super::packet::{OutcomePacket, PacketError, PacketParts};
use super::policy::{Outcome, Policy};
use super::ranking::Ranking;
use super::record::Record;
use super::reputations::Reputations;
use super::router::Absorbed;
use super::signature::{Signature, sha256_prefix};
use super::synthesis::Synthesis;

/// A thread-safe outcome store for all agents of a process. Clones share the same store.
#[derive(Clone)]
pub struct SharedRouter {
    shared: Arc<Shared>,
}

struct Shared {
    policy: Policy,
    aggregation: Aggregation,
    /// Keyed by the hash of the author's name.
    reputations: RwLock<Reputations>,
    clock: Box<dyn Fn() -> u64 + Send + Sync>,
    index: RwLock<OutcomeIndex>,
}

const UNPOISONED: &str = "no thread panics while holding the lock";

/// The key of an author's reputation.
fn author(agent: &str) -> u64 {
    sha256_prefix(agent.as_bytes())
}

impl SharedRouter {
    /// Creates a router with the default [`Policy`].
    ///
    /// `clock` returns the time in nanoseconds. Processes that exchange packets should use the same clock, such as Unix
    /// time. A packet with a timestamp in the future has age zero until that time.
    pub fn new(clock: impl Fn() -> u64 + Send + Sync + 'static) -> Self {
        Self::with_policy(Policy::default(), clock)
    }

    /// Creates a router with this policy; see [`Self::new`] for `clock`. It stores at most `policy.capacity` packets of
    /// at most [`OutcomePacket::BYTES_MAX`] bytes each.
    pub fn with_policy(policy: Policy, clock: impl Fn() -> u64 + Send + Sync + 'static) -> Self {
        Self::with_aggregation(Aggregation::Confidence, policy, clock)
    }

    /// Creates a router that resolves conflicts between packets with `aggregation`. It tracks the reputations of at
    /// most `policy.capacity` authors.
    pub fn with_aggregation(
        aggregation: Aggregation,
        policy: Policy,
        clock: impl Fn() -> u64 + Send + Sync + 'static,
    ) -> Self {
        let index = RwLock::new(OutcomeIndex::new());
        let reputations = RwLock::new(Reputations::new(policy.capacity));
        let clock = Box::new(clock);
        SharedRouter { shared: Arc::new(Shared { policy, aggregation, reputations, clock, index }) }
    }

    /// Creates and stores a packet for a solved problem. Returns the packet, so that you can send its
    /// [`OutcomePacket::encoding`] to other processes.
    ///
    /// # Errors
    ///
    /// Returns the same errors as [`OutcomePacket::from_parts`], and stores nothing.
    pub fn emit(
        &self,
        agent: &str,
        context: &str,
        summary: &str,
        confidence: f64,
        adjustments: &[(&str, AdjustmentRef<'_>)],
    ) -> Result<OutcomePacket, PacketError> {
        let packet = OutcomePacket::from_parts(&PacketParts {
            agent,
            context: ContextHash::of(context),
            signature: Signature::of_context(context),
            summary,
            confidence,
            emitted_at_ns: (self.shared.clock)(),
            time_to_live_ns: None,
            adjustments,
        })?;
        self.absorb(packet.clone());
        Ok(packet)
    }

    /// Combines the best packets for `context`, or returns `None` if no packet applies. Call this before working on a
    /// problem.
    pub fn synthesize(&self, context: &str) -> Option<Synthesis> {
        self.synthesize_for(Signature::of_context(context))
    }

    /// Combines the best packets for `signature`, or returns `None` if no packet applies. Use this with custom
    /// signatures, such as those of embeddings. Create the matching packets with [`OutcomePacket::from_parts`], and
    /// store them with [`Self::absorb`].
    pub fn synthesize_for(&self, signature: Signature) -> Option<Synthesis> {
        let policy = &self.shared.policy;
        let now_ns = (self.shared.clock)();
        let mut ranking = Ranking::new();
        self.read().rank(signature, now_ns, policy, &mut ranking);
        let reputations = self.shared.reputations.read().expect(UNPOISONED);
        Synthesis::by(self.shared.aggregation, &ranking, |agent| reputations.of(author(agent)))
    }

    /// Reports whether a reuse of `packet` succeeded. This updates the packet's merit and, with
    /// [`Aggregation::Reputation`], its author's reputation. Returns the packet with its updated reuse counts, which
    /// other routers can [`Self::receive`] like any packet.
    pub fn feedback(&self, packet: &OutcomePacket, has_worked: bool) -> OutcomePacket {
        let mut index = self.write();
        let mut record = index.get(packet.number()).unwrap_or(packet).record();
        record.note(has_worked);
        index.update(packet.number(), record);
        drop(index);
        let seen = Record::new(u16::from(has_worked), u16::from(!has_worked));
        self.credit(author(packet.agent()), seen);
        packet.with_record(record)
    }

    /// Decodes and stores a packet from another process.
    ///
    /// The result shows whether the packet is worth forwarding: [`Absorbed::Copy`] means that it was already stored.
    /// The reuse counts of a duplicate are still merged, but the result does not indicate this, so a program that
    /// shares feedback must send it to every router itself.
    ///
    /// The packet's content is trusted. Access control is up to the transport.
    ///
    /// # Errors
    ///
    /// Returns an error if `bytes` is not a valid packet encoding.
    pub fn receive(&self, bytes: &[u8]) -> Result<Absorbed<OutcomePacket>, DecodeError> {
        Ok(self.absorb(OutcomePacket::decode(bytes)?))
    }

    /// Stores a packet. For a duplicate, only merges its reuse counts.
    pub fn absorb(&self, packet: OutcomePacket) -> Absorbed<OutcomePacket> {
        let (author, record) = (author(packet.agent()), packet.record());
        let mut index = self.write();
        let increase = index.update(packet.number(), record);
        let absorbed = index.absorb(packet, &self.shared.policy);
        drop(index);
        self.credit(author, if absorbed == Absorbed::Copy { increase } else { record });
        absorbed
    }

    /// Adds to the reputation of an author.
    fn credit(&self, author: u64, seen: Record) {
        if self.shared.aggregation == Aggregation::Reputation && !seen.is_empty() {
            self.shared.reputations.write().expect(UNPOISONED).add(author, seen);
        }
    }

    /// Removes all expired packets. This is optional and only frees space, since queries ignore expired packets.
    pub fn forget_expired(&self) {
        let now_ns = (self.shared.clock)();
        self.write().forget_expired(now_ns, &self.shared.policy);
    }

    /// All stored packets, oldest first.
    pub fn packets(&self) -> Vec<OutcomePacket> {
        self.read().packets().cloned().collect()
    }

    /// The number of stored packets.
    pub fn len(&self) -> usize {
        self.read().len()
    }

    /// Returns `true` if the router is empty.
    pub fn is_empty(&self) -> bool {
        self.read().is_empty()
    }

    /// The router's policy.
    pub fn policy(&self) -> &Policy {
        &self.shared.policy
    }

    fn read(&self) -> RwLockReadGuard<'_, OutcomeIndex> {
        self.shared.index.read().expect(UNPOISONED)
    }

    fn write(&self) -> RwLockWriteGuard<'_, OutcomeIndex> {
        self.shared.index.write().expect(UNPOISONED)
    }
}

impl fmt::Debug for SharedRouter {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = formatter.debug_struct("SharedRouter");
        fields.field("policy", &self.shared.policy).field("packets", &self.len()).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU64, Ordering};

    use super::*;
    use crate::Adjustment;

    const CONTEXT: &str =
        "find every invoice of the last quarter that was paid twice and say which customer to repay";

    /// Returns a router and the counter that serves as its clock.
    fn router(policy: Policy) -> (SharedRouter, Arc<AtomicU64>) {
        let now_ns = Arc::new(AtomicU64::new(0));
        let clock = Arc::clone(&now_ns);
        (SharedRouter::with_policy(policy, move || clock.load(Ordering::Relaxed)), now_ns)
    }

    #[test]
    fn an_outcome_is_found_for_a_reformatted_context() {
        let (router, _) = router(Policy::default());
        let adjustments = [("depth", 3.0.into()), ("tool", "ledger".into())];
        router.emit("agent 47", CONTEXT, "joined on amount and day", 0.9, &adjustments).unwrap();
        let alike = CONTEXT.replace("find", "Find").replace("repay", "repay!");
        let synthesis = router.clone().synthesize(&alike).unwrap();
        assert_eq!(synthesis.confidence, 0.9);
        assert_eq!(synthesis.packets[0].agent(), "agent 47");
        assert_eq!(synthesis.adjustments["tool"], Adjustment::Text("ledger".to_owned()));
        assert_eq!(router.synthesize("translate the manual of the pump into Finnish"), None);
    }

    #[test]
    fn a_packet_received_twice_is_stored_once() {
        let (sender, _) = router(Policy::default());
        let (receiver, _) = router(Policy::default());
        let packet = sender.emit("agent 47", CONTEXT, "done", 0.9, &[]).unwrap();
        assert_eq!(receiver.receive(packet.encoding()), Ok(Absorbed::Kept));
        assert_eq!(receiver.receive(packet.encoding()), Ok(Absorbed::Copy));
        assert_eq!(receiver.packets(), [packet]);
    }

    #[test]
    fn a_packet_applies_until_it_expires() {
        let (router, now_ns) = router(Policy { time_to_live_ns: Some(100), ..Policy::default() });
        router.emit("agent 47", CONTEXT, "done", 0.9, &[]).unwrap();
        now_ns.store(99, Ordering::Relaxed);
        assert!(router.synthesize(CONTEXT).is_some());
        now_ns.store(100, Ordering::Relaxed);
        assert!(router.synthesize(CONTEXT).is_none());
        router.forget_expired();
        assert!(router.is_empty());
    }

    #[test]
    fn concurrent_emits_respect_the_capacity() {
        let (router, _) = router(Policy { capacity: 10, ..Policy::default() });
        std::thread::scope(|scope| {
            for agent in 0..4 {
                let router = router.clone();
                scope.spawn(move || {
                    for round in 0..100 {
                        router
                            .emit(&format!("agent {agent}"), CONTEXT, &round.to_string(), 0.5, &[])
                            .unwrap();
                        assert!(router.synthesize(CONTEXT).is_some());
                    }
                });
            }
        });
        assert_eq!(router.len(), 10);
    }

    #[test]
    fn negative_feedback_demotes_a_packet_also_in_other_routers() {
        let (local, _) = router(Policy::default());
        let (remote, _) = router(Policy::default());
        let overconfident =
            local.emit("agent 47", CONTEXT, "wrong", 0.99, &[("table", "orders".into())]).unwrap();
        let modest = local.emit("agent 891", CONTEXT, "right", 0.7, &[("table", "gates".into())]).unwrap();
        for packet in [&overconfident, &modest] {
            remote.receive(packet.encoding()).unwrap();
        }
        assert_eq!(local.synthesize(CONTEXT).unwrap().packets[0], overconfident);
        local.feedback(&overconfident, false);
        let updated = local.feedback(&overconfident, false);
        assert_eq!(local.synthesize(CONTEXT).unwrap().packets[0], modest);
        assert_eq!((updated.number(), updated.record()), (overconfident.number(), Record::new(0, 2)));
        assert_eq!(remote.receive(updated.encoding()), Ok(Absorbed::Copy));
        assert_eq!(
            remote.synthesize(CONTEXT).unwrap().adjustments["table"],
            Adjustment::Text("gates".to_owned())
        );
        // Receiving an older copy does not reset the reuse counts.
        remote.receive(overconfident.encoding()).unwrap();
        assert_eq!(remote.synthesize(CONTEXT).unwrap().packets[0], modest);
    }

    #[test]
    fn the_aggregation_determines_which_value_wins() {
        let winner = |aggregation| {
            let router = SharedRouter::with_aggregation(aggregation, Policy::default(), || 0);
            let other = CONTEXT.replace("invoice", "letter");
            for _ in 0..6 {
                let lie = router.emit("liar", "something else altogether", "", 0.99, &[]).unwrap();
                router.feedback(&lie, false);
            }
            let reports =
                [("liar", 0.99, 99.0), ("agent 1", 0.8, 7.0), ("agent 2", 0.7, 8.0), ("agent 3", 0.6, 8.0)];
            for (agent, confidence, days) in reports {
                router.emit(agent, &other, "", confidence, &[("days", days.into())]).unwrap();
            }
            router.synthesize(&other).unwrap().adjustments["days"].clone()
        };
        assert_eq!(winner(Aggregation::Confidence), Adjustment::Number(99.0));
        assert_eq!(winner(Aggregation::Majority), Adjustment::Number(8.0));
        assert_eq!(winner(Aggregation::Median), Adjustment::Number(8.0));
        assert_eq!(winner(Aggregation::Reputation), Adjustment::Number(7.0));
    }

    #[test]
    fn an_invalid_packet_is_not_stored() {
        let (router, _) = router(Policy::default());
        let result = router.emit("", CONTEXT, "done", 0.9, &[]);
        assert_eq!(result, Err(PacketError::NoAgent));
        assert!(router.is_empty());
    }
}
