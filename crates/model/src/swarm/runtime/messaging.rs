//! The path of a message: it is sent at one station, crosses the network, and is handled at another.
//!
//! A message that is lost or rejected is sent again after a backoff, unless it is expendable, belongs to a lookup at a
//! dead station, or waits for an agent to return.

pub(crate) mod misses;
pub(in crate::swarm) mod polling;

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{JobId, Visit, VisitTable};

use self::misses::LookUpKinds;
use super::accounting::trace_log;
use super::engine::Engine;
use crate::swarm::state::job::Stage;
use crate::swarm::state::traffic::Traffic;
use crate::swarm::transport::{Delivery, Wire};
use crate::swarm::{Costs, Event, Kind, Message, Part, Party, Ports, StationId};

/// The network, and the costs and counts of messages.
pub(in crate::swarm) struct Messaging {
    wire: Wire,
    costs: Costs,
    traffic: Traffic,
    /// Set if agents learn. They then have many partners, whose inboxes are rarely in the CPU cache.
    prefetches_receivers: bool,
    look_up_kinds: Option<LookUpKinds>,
}

impl Messaging {
    pub(in crate::swarm) fn new(
        wire: Wire,
        costs: Costs,
        station_count: usize,
        agents_learn: bool,
    ) -> Messaging {
        Messaging {
            wire,
            costs,
            traffic: Traffic::new(station_count),
            prefetches_receivers: agents_learn,
            look_up_kinds: None,
        }
    }

    #[inline]
    pub(in crate::swarm) fn costs(&self) -> &Costs {
        &self.costs
    }

    pub(in crate::swarm) fn into_traffic(self) -> Traffic {
        self.traffic
    }

    /// Starts or ends a fault that loses a fraction of all messages.
    pub(in crate::swarm) fn change_loss(&mut self, ratio: f64, begins: bool) {
        self.wire.change_outage(ratio, begins);
    }

    /// Queues a message for sending at its sender's station, together with `own_cpu`.
    #[inline(always)]
    pub(in crate::swarm) fn send<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        message: Message,
        own_cpu: SimDuration,
    ) {
        let Party::Station(sender) = message.from else { panic!("a client sends with `submit`") };
        let job = insert(engine, message, Stage::Sending);
        let demand = own_cpu + self.costs.sending(self.costs.send, message.bytes);
        if demand.is_zero() || engine.is_at_gate(sender) {
            self.transmit(engine, job);
        } else {
            engine.enqueue(sender, job, demand);
        }
    }

    /// Puts a message on the network without CPU time at its sender.
    #[inline(always)]
    pub(in crate::swarm) fn send_at_once<P: Ports>(&mut self, engine: &mut Engine<P>, message: Message) {
        let job = insert(engine, message, Stage::OnWire);
        let Message { to, kind, bytes, .. } = message;
        self.put_on_wire(engine, job, to, kind, bytes);
    }

    /// Moves a message from its sender's station to the network.
    #[inline]
    pub(in crate::swarm) fn transmit<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        let entry = engine.stations.jobs.get_mut(job);
        entry.stage = Stage::OnWire;
        let Message { to, kind, bytes, .. } = entry.message;
        self.put_on_wire(engine, job, to, kind, bytes);
    }

    /// Takes the message's fields as arguments, because reading a job that has just been written stalls the processor.
    #[inline]
    fn put_on_wire<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        job: JobId,
        to: StationId,
        kind: Kind,
        bytes: u32,
    ) {
        self.traffic.count_sent(kind, bytes, engine.is_measuring());
        if !P::IS_PLAIN && self.prefetches_receivers {
            engine.stations.prefetch(to);
        }
        match self.wire.constant_delay() {
            Some(after) if engine.has_simple_inboxes() => {
                engine.calendar.schedule_after(after, || Event::Arrived { job });
            }
            _ => self.deliver_or_lose(engine, job),
        }
    }

    #[inline(never)]
    fn deliver_or_lose<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        if engine.roster.is_some() {
            engine.redirect(job);
        }
        let (now, message) = (engine.now(), engine.message(job));
        if let Some(log) = engine.latency.trace() {
            log.note_sent(job, now);
        }
        if engine.outages.get().is_some_and(|outages| outages.blocks(&message, engine.agents.count()))
            || engine.roster.get().is_some_and(|roster| roster.blocks(&message))
        {
            return self.reject(engine, job);
        }
        match self.wire.delivery(sender_index(engine, &message), message.bytes) {
            Delivery::Arrives(after) => engine.calendar.schedule_after(after, || Event::Arrived { job }),
            Delivery::Lost => self.reject(engine, job),
        }
    }

    /// Queues a message at its receiver, or rejects it if the queue is full. Returns whether its handling starts now.
    #[inline(always)]
    pub(in crate::swarm) fn admit<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) -> bool {
        let message = engine.message(job);
        if engine.stations.is_full(message.to) {
            self.reject(engine, job);
            return false;
        }
        self.count_delivered(engine, &message);
        engine.arrive(message.to, job, SimDuration::ZERO)
    }

    /// Delivers a message that costs no CPU, without queueing. `message` is the job's message, perhaps with a new tag.
    #[inline(always)]
    pub(in crate::swarm) fn pass<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId, message: Message) {
        engine.stations.jobs.get_mut(job).message = message;
        if engine.latency.is_traced() && message.to != StationId::CLIENT {
            *engine.stations.jobs.visit_mut(job) = Visit::arriving(engine.now(), SimDuration::ZERO);
            trace_log::log_service(engine, message.to, job);
        }
        if engine.changes.is_some() && engine.stations.coordinator_index(message.to).is_some() {
            engine.refresh_context(message.task);
        }
        self.count_delivered(engine, &message);
    }

    /// Counts a message as dropped, and lets its sender retry.
    pub(in crate::swarm) fn reject<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        self.traffic.dropped += 1;
        self.back_off(engine, job);
    }

    /// Schedules the next attempt to send a message. An expendable message is permanently lost instead.
    pub(in crate::swarm) fn back_off<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        if engine.message(job).is_expendable {
            let message = remove(engine, job);
            return engine.pending.lost.push_back(message);
        }
        if self.miss(engine, job) || engine.hold_message(job) {
            return;
        }
        let attempt = engine.stations.jobs.get_mut(job).await_retry(Stage::AwaitingResend);
        let delay = self.wire.backoff(attempt, sender_index(engine, &engine.message(job)));
        engine.retry_after(job, delay);
    }

    /// The delay before the retry number `attempt`, counted from zero, of `sender`.
    pub(in crate::swarm) fn backoff(&mut self, attempt: u16, sender: StationId) -> SimDuration {
        self.wire.backoff(attempt, sender.index())
    }

    /// Sends a message again after its backoff.
    pub(in crate::swarm) fn resend<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) {
        engine.redirect(job);
        let message = engine.message(job);
        engine.charge(message.task, Part::Retry);
        if self.miss(engine, job) || engine.hold_message(job) {
            return;
        }
        if let Party::Station(sender) = message.from {
            let demand = self
                .costs
                .sending(engine.stations.send_cost_of(sender).unwrap_or(self.costs.send), message.bytes);
            if !demand.is_zero() && !engine.is_at_gate(sender) {
                engine.stations.jobs.get_mut(job).stage = Stage::Sending;
                return engine.enqueue(sender, job, demand);
            }
        }
        self.transmit(engine, job);
    }

    #[inline(always)]
    pub(in crate::swarm) fn count_delivered<P: Ports>(&mut self, engine: &Engine<P>, message: &Message) {
        self.traffic.count_delivered(message, engine.now() >= engine.settings.window.closes_at());
    }
}

/// Queues a plane's own work at a station.
pub(in crate::swarm) fn serve<P: Ports>(engine: &mut Engine<P>, work: Message, demand: SimDuration) {
    let job = insert(engine, work, Stage::Serving);
    let demand = if engine.is_at_gate(work.to) { SimDuration::ZERO } else { demand };
    engine.enqueue(work.to, job, demand);
}

/// Removes a message from the job table, and its bytes from the retained state.
#[inline(always)]
pub(in crate::swarm) fn remove<P: Ports>(engine: &mut Engine<P>, job: JobId) -> Message {
    let message = engine.stations.jobs.remove(job);
    engine.discard(message.bytes);
    message
}

#[inline(always)]
fn insert<P: Ports>(engine: &mut Engine<P>, message: Message, stage: Stage) -> JobId {
    engine.retain(message.bytes);
    engine.stations.jobs.insert(message, stage)
}

/// The index of a sender's random stream for jitter and loss. All clients share the last one.
#[inline]
fn sender_index<P: Ports>(engine: &Engine<P>, message: &Message) -> usize {
    match message.from {
        Party::Station(station) => station.index(),
        Party::Client => engine.stations.station_count(),
    }
}
