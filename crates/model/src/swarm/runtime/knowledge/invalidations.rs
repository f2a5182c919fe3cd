//! The messages with which a change of facts invalidates the copies of outcomes.
//!
//! Each station that has stored an outcome of the changed topic gets one message, and uses that outcome until it has handled
//! the message. So a slow network, a busy station and a network partition all prolong stale answers. The invalidations of one
//! station take effect in their order, as those of a change feed do.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_core::kernel::SimTime;

use super::Knowledge;
use crate::swarm::matcher::Moment;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::messaging::Messaging;
use crate::swarm::state::job::Stage;
use crate::swarm::{AgentId, Kind, Message, Packet, Party, Ports, StationId, Tag, TaskId};

/// The length of an invalidation: a key and its framing.
const BYTES: u32 = 64;

/// The invalidations that have yet to take effect.
#[derive(Default)]
pub(super) struct Invalidations {
    /// The instant and the receiver of each that has yet to be sent.
    due: BTreeSet<(SimTime, u32)>,
    /// The instants for which a timer is set.
    timers: BTreeSet<SimTime>,
    /// The receiver and the instant of each that is on its way.
    sent: BTreeSet<(StationId, SimTime)>,
    /// The inboxes behind a network partition, each with the time at which it began.
    partitioned: BTreeMap<StationId, SimTime>,
}

impl Invalidations {
    /// The instants of the invalidations that are on their way to `holder`, the earliest first.
    fn sent_to(&self, holder: StationId) -> impl Iterator<Item = SimTime> {
        self.sent.range((holder, SimTime::ZERO)..=(holder, SimTime::MAX)).map(|(_, at)| *at)
    }

    /// The instant up to which `holder` has received all invalidations, unless that is now.
    #[inline(never)]
    fn heard_ns(&self, holder: StationId) -> Option<u64> {
        let missed_from =
            self.sent_to(holder).next().into_iter().chain(self.partitioned.get(&holder).copied());
        missed_from.min().map(|at| at.as_ns().saturating_sub(1))
    }

    /// Sets a timer for the next invalidation, unless one fires by then.
    fn set_timer<P: Ports>(&mut self, engine: &mut Engine<P>) {
        let Some(&(at, _)) = self.due.first() else { return };
        if self.timers.first().is_none_or(|first| at < *first) {
            self.timers.insert(at);
            let timer = Message::new(Party::Client, StationId::CLIENT, TaskId::NONE, 0, Kind::INVALIDATE);
            let timer = engine.stations.jobs.insert(timer, Stage::Timer);
            engine.retry_after(timer, at.since(engine.now()));
        }
    }
}

impl Knowledge {
    /// The current instant, as `holder` knows it.
    #[inline(always)]
    pub(in crate::swarm) fn moment(&self, holder: StationId, now: SimTime) -> Moment {
        let heard_ns = self.matcher.facts.has_invalidation().then(|| self.invalidations.heard_ns(holder));
        Moment { now_ns: now.as_ns(), heard_ns: heard_ns.flatten().unwrap_or(now.as_ns()) }
    }

    /// Records whether a network partition now keeps invalidations from `agent`.
    pub(in crate::swarm) fn note_partition<P: Ports>(&mut self, engine: &Engine<P>, agent: AgentId) {
        let partitioned = &mut self.invalidations.partitioned;
        match engine.is_partitioned(agent) {
            true => _ = partitioned.entry(agent.inbox()).or_insert(engine.now()),
            false => _ = partitioned.remove(&agent.inbox()),
        }
    }

    /// Records that the receiver of an invalidation has handled it.
    pub(in crate::swarm) fn on_invalidated(&mut self, message: &Message) {
        let all = &mut self.invalidations;
        let at = all.sent_to(message.to).find(|at| tag_of(*at) == message.tag);
        all.sent.remove(&(message.to, at.expect("an invalidation is handled once")));
    }

    /// Records that `holder` has stored `packet`.
    #[inline]
    pub(in crate::swarm) fn note_copy<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        holder: StationId,
        packet: &Packet,
    ) {
        let Some(at_ns) = self.matcher.facts.invalidation_ns(packet) else { return };
        // An outcome that expires first needs no message.
        if at_ns >= engine.now().as_ns() && at_ns == self.matcher.expires_at_ns(packet) {
            self.invalidations.due.insert((SimTime::from_ns(at_ns), holder.0));
            self.invalidations.set_timer(engine);
        }
    }

    /// Sends the invalidations that are due.
    pub(in crate::swarm) fn invalidate<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        messaging: &mut Messaging,
    ) {
        let all = &mut self.invalidations;
        all.timers.remove(&engine.now());
        while let Some((at, holder)) = all.due.first().copied().filter(|(at, _)| *at <= engine.now()) {
            all.due.pop_first();
            let holder = StationId(holder);
            // A station that cannot be reached catches up with one message.
            let is_unreachable = all.partitioned.contains_key(&holder) || engine.is_down(holder);
            if !(is_unreachable && all.sent_to(holder).next().is_some()) && all.sent.insert((holder, at)) {
                let message = Message::new(Party::Client, holder, TaskId::NONE, BYTES, Kind::INVALIDATE);
                messaging.send_at_once(engine, Message { tag: tag_of(at), ..message });
            }
        }
        all.set_timer(engine);
    }
}

/// Distinguishes the invalidations that are on their way to one station.
fn tag_of(at: SimTime) -> Tag {
    Tag(at.as_ns() as u32)
}
