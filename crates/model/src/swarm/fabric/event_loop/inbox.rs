//! The events of messages at [simple inboxes](Engine::is_simple_inbox). They have the
//! same effect as in `dispatch`, which a traced run uses for all events.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::JobId;

use super::{Run, digest, prefetch};
use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::Stage;
use crate::swarm::{Coordination, Event, Fabric, Learning, Message, Part, Ports, Recorder, StationId};

/// The arrival of a message at a simple inbox, or the end of a service there.
#[derive(Clone, Copy)]
pub(super) struct InboxEvent {
    job: JobId,
    /// The inbox that has served the job; [`StationId::CLIENT`] for an arrival.
    server: StationId,
}

impl InboxEvent {
    #[inline(always)]
    pub(super) fn of<P: Ports>(engine: &Engine<P>, event: &Event) -> Option<InboxEvent> {
        match *event {
            Event::Arrived { job } if engine.is_simple_inbox(engine.message(job).to) => {
                Some(InboxEvent { job, server: StationId::CLIENT })
            }
            Event::Served { station, job } if engine.is_simple_inbox(station) => {
                Some(InboxEvent { job, server: station })
            }
            _ => None,
        }
    }
}

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// Handles the current event, and the events at simple inboxes that directly follow it before `until`. Stops when the
    /// budget is spent. Returns the time of the last event.
    #[inline(never)]
    pub(super) fn handle_inbox_events(&mut self, mut event: InboxEvent, until: SimTime) -> SimTime {
        let until = until.min(self.fabric.engine.settings.drain_until);
        loop {
            let InboxEvent { job, server } = event;
            if server == StationId::CLIENT {
                self.count_inbox_event(&Event::Arrived { job }, job);
                self.receive_at_inbox(job);
            } else {
                self.count_inbox_event(&Event::Served { station: server, job }, job);
                self.end_service_at_inbox(server, job);
            }
            if !self.fabric.engine.pending.is_empty::<P>() {
                self.handle_pending();
            }
            let is_over_budget = self.is_over_budget();
            let engine = &mut self.fabric.engine;
            let next = engine.calendar.peek_recurring().filter(|(at, _)| *at < until && !is_over_budget);
            let Some(next) = next.map(|(_, next)| *next).and_then(|next| InboxEvent::of(engine, &next))
            else {
                return engine.now();
            };
            if let Some(upcoming) = engine.calendar.recurring_hints() {
                prefetch::for_messages(engine, upcoming);
            }
            engine.calendar.skip_recurring();
            event = next;
        }
    }

    #[inline(always)]
    fn count_inbox_event(&mut self, event: &Event, job: JobId) {
        let engine = &mut self.fabric.engine;
        self.digest.absorb_pair(engine.now().as_ns(), digest::encode_message(event, &engine.message(job)));
        engine.counters.count_event();
        engine.recorder.on_event(engine.now(), event);
    }

    /// Delivers a message that has crossed the network.
    #[inline(always)]
    fn receive_at_inbox(&mut self, job: JobId) {
        let entry = self.fabric.engine.stations.jobs.get_mut(job);
        entry.stage = Stage::Handling;
        let message = entry.message;
        self.fabric.engine.charge_wire(message.task);
        if self.is_free_for_plane(&message) {
            return self.pass(job, message);
        }
        let Fabric { engine, messaging, .. } = &mut self.fabric;
        messaging.count_delivered(engine, &message);
        if engine.arrive_at_inbox(message.to, job, SimDuration::ZERO) {
            self.begin_handling_at_inbox(job, message);
        }
    }

    /// Ends the service of a job, and starts that of the next.
    #[inline(always)]
    fn end_service_at_inbox(&mut self, inbox: StationId, job: JobId) {
        self.fabric.engine.depart_from_inbox(inbox, job);
        match self.fabric.engine.stage(job) {
            Stage::Handling => self.end_handling(job),
            _ => self.conclude(job),
        }
        if let Some(next) = self.fabric.engine.free_inbox(inbox) {
            self.begin_at_inbox(inbox, next);
        }
    }

    #[inline(never)]
    fn begin_at_inbox(&mut self, inbox: StationId, job: JobId) {
        let engine = &mut self.fabric.engine;
        if !engine.is_simple_inbox(inbox) {
            return self.begin(job);
        }
        engine.end_wait(job, Part::StationWait);
        let entry = engine.stations.jobs.get(job);
        let (message, demand) = (entry.message, entry.visit.demand);
        match entry.stage {
            Stage::Handling => self.begin_handling_at_inbox(job, message),
            _ => engine.serve_at_inbox(inbox, job, message.kind, demand),
        }
    }

    #[inline(always)]
    fn begin_handling_at_inbox(&mut self, job: JobId, mut message: Message) {
        let (inbox, kind) = (message.to, message.kind);
        let demand = self.demand(&mut message);
        let engine = &mut self.fabric.engine;
        engine.stations.jobs.get_mut(job).message.tag = message.tag;
        // The plane may just have asked for the first serial lock.
        match engine.locks {
            None => engine.serve_at_inbox(inbox, job, kind, demand),
            Some(_) => engine.serve(job, demand),
        }
    }
}
