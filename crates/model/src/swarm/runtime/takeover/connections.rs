//! How an agent connects to its coordinator again.
//!
//! Each attempt follows a backoff of the transport. It fails if the coordinator is crashed or rejects it. With heartbeats,
//! it also fails after `takeover` without an answer, and still costs the coordinator its CPU time.

use ceiling_core::kernel::{SimDuration, SimTime};

use super::{Alarm, Takeover};
use crate::swarm::runtime::accounting::trace::AgentChange;
use crate::swarm::runtime::accounting::trace_log::log_agent;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::messaging::Messaging;
use crate::swarm::{AgentId, Kind, Message, Party, Ports, Tag, TaskId};

/// The size of a request to connect: that of a heartbeat by default.
const CONNECT_BYTES: u32 = 64;

/// An attempt at a crashed coordinator takes no time, so a backoff must.
const BACKOFF_MIN: SimDuration = SimDuration::from_ms(1);

/// The attempts of one agent.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Attempts {
    /// Identifies the current attempt. The messages of earlier ones have no effect.
    number: u32,
    /// The number of backoffs since the last connection.
    backoff_count: u16,
    /// Whether the current attempt has been sent.
    is_sent: bool,
    /// When it is sent, or else abandoned.
    due_at: Option<SimTime>,
}

impl Takeover {
    /// Ends the connection of `agent`, or the attempt that it has sent.
    pub(super) fn break_connection<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        messaging: &mut Messaging,
        agent: AgentId,
    ) {
        if self.disconnect(engine, agent) || self.attempts[agent.index()].is_sent {
            self.back_off(engine, messaging, agent);
        }
    }

    /// Lets a repaired agent connect without a backoff.
    pub(super) fn connect_at_once<P: Ports>(&mut self, engine: &mut Engine<P>, agent: AgentId) {
        self.disconnect(engine, agent);
        self.attempts[agent.index()].backoff_count = 0;
        self.attempt_after(engine, agent, SimDuration::ZERO);
    }

    /// Returns whether `agent` was connected.
    fn disconnect<P: Ports>(&self, engine: &mut Engine<P>, agent: AgentId) -> bool {
        let was_connected = std::mem::take(&mut engine.roster.present().member(agent).is_connected);
        if was_connected {
            engine.discard(self.config.connection_bytes);
            log_agent(engine, agent, AgentChange::Disconnected);
        }
        was_connected
    }

    fn back_off<P: Ports>(&mut self, engine: &mut Engine<P>, messaging: &mut Messaging, agent: AgentId) {
        let count = &mut self.attempts[agent.index()].backoff_count;
        let delay = messaging.backoff(std::mem::replace(count, count.saturating_add(1)), agent.inbox());
        self.attempt_after(engine, agent, delay.max(BACKOFF_MIN));
    }

    fn attempt_after<P: Ports>(&mut self, engine: &mut Engine<P>, agent: AgentId, delay: SimDuration) {
        let attempts = &mut self.attempts[agent.index()];
        attempts.number = attempts.number.wrapping_add(1);
        attempts.is_sent = false;
        attempts.due_at = Some(engine.now() + delay);
        Alarm::Attempt.set(&mut engine.calendar, delay, agent.0);
    }

    /// Sends the attempt of `agent`, or abandons the one that it has sent.
    pub(in crate::swarm) fn on_attempt_due<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        messaging: &mut Messaging,
        agent: AgentId,
    ) {
        let (attempts, now) = (&mut self.attempts[agent.index()], engine.now());
        let member = *engine.roster.present().member(agent);
        if attempts.due_at.take_if(|due_at| *due_at == now).is_none() || member.fault_count > 0 {
            return;
        }
        let coordinator = member.coordinator.expect("only an agent with a coordinator connects");
        if attempts.is_sent || engine.is_down(coordinator) {
            return self.back_off(engine, messaging, agent);
        }
        attempts.is_sent = true;
        if let Some(timeout) = self.config.takeover.filter(|_| self.config.has_heartbeats) {
            attempts.due_at = Some(now + timeout);
            Alarm::Attempt.set(&mut engine.calendar, timeout, agent.0);
        }
        let from = Party::Station(agent.inbox());
        let connect = Message::new(from, coordinator, TaskId::NONE, CONNECT_BYTES, Kind::CONNECT);
        let connect = Message { tag: Tag(attempts.number), is_expendable: true, ..connect };
        messaging.send(engine, connect, SimDuration::ZERO);
    }

    /// Handles an attempt that was lost or rejected.
    pub(in crate::swarm) fn on_connect_lost<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        messaging: &mut Messaging,
        connect: &Message,
    ) {
        if let Some(agent) = self.waiting_sender(connect) {
            self.back_off(engine, messaging, agent);
        }
    }

    /// Handles an attempt that a coordinator has served. Returns the agent if it is connected now, and whether it was dropped.
    pub(in crate::swarm) fn on_connect_handled<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        connect: &Message,
    ) -> Option<(AgentId, bool)> {
        let agent = self.waiting_sender(connect)?;
        let member = engine.roster.present().member(agent);
        if member.fault_count > 0 {
            return None;
        }
        member.is_connected = true;
        self.attempts[agent.index()] = Attempts { number: connect.tag.0, ..Attempts::default() };
        engine.retain(self.config.connection_bytes);
        log_agent(engine, agent, AgentChange::Connected);
        if self.config.has_heartbeats {
            self.hear(engine, agent);
        }
        Some((agent, self.readmit(engine, agent)))
    }

    /// The sender of `connect`, unless it has abandoned that attempt.
    fn waiting_sender(&self, connect: &Message) -> Option<AgentId> {
        let Party::Station(inbox) = connect.from else { return None };
        let attempts = &self.attempts[inbox.index() / 2];
        (attempts.is_sent && attempts.number == connect.tag.0).then_some(AgentId(inbox.0 / 2))
    }
}
