//! Silence: when an agent is dropped, when it is gone, and when a coordinator is replaced.
//!
//! An agent is *dropped* when its coordinator has handled no heartbeat or connect from it for the time of `takeover`.
//! Without heartbeats, a live agent with a connection is heard all the time, and without a coordinator, its silence begins
//! with its fault. Each agent has at most one timer, which is set again if the agent was heard meanwhile.

mod connections;
pub(in crate::swarm) mod restarts;

use std::collections::BTreeMap;

use ceiling_core::kernel::{Calendar, SimDuration, SimTime};

use self::connections::Attempts;
use self::restarts::{Restarts, Wait};
use super::engine::Engine;
use super::messaging::Messaging;
use crate::swarm::behavior::failover::FailoverConfig;
use crate::swarm::{AgentId, Event, Owner, Ports, Recorder, StationId, Timer};

/// The timers and the restarts of a run in which agents can be dropped or lose their connections.
pub(in crate::swarm) struct Takeover {
    config: FailoverConfig,
    /// By agent.
    silences: Vec<Silence>,
    attempts: Vec<Attempts>,
    /// The coordinators that are crashed or stalled.
    outages: BTreeMap<StationId, Outage>,
    pub(in crate::swarm) restarts: Restarts,
}

/// What is known about the silence of one agent.
#[derive(Clone, Copy, Debug, Default)]
struct Silence {
    heard_at: SimTime,
    /// The end of its coordinator's `grace`.
    spared_until: SimTime,
    has_timer: bool,
    /// The start of its current faults, and whether any of them is a crash.
    failed_at: SimTime,
    has_crashed: bool,
}

#[derive(Clone, Copy, Debug)]
struct Outage {
    fault_count: u32,
    began_at: SimTime,
}

/// The purpose of a timer. The numbers lie above those of the built-in planes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::swarm) enum Alarm {
    /// An agent may have been silent for too long.
    Silence = 250,
    /// An agent's next attempt to connect is due, or its last one has failed.
    Attempt,
    /// An agent may be gone.
    Absence,
    /// A coordinator may have to be replaced.
    Replacement,
    /// Steps restart, and held work goes on.
    Settlement,
    /// The steps that have found no suitable agent try again.
    Retry,
}

/// The end of the last fault of an agent.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Repair {
    pub(in crate::swarm) has_crashed: bool,
    pub(in crate::swarm) was_gone: bool,
    /// Whether the agent is no longer dropped, because it needs no connection.
    pub(in crate::swarm) is_readmitted: bool,
}

impl Alarm {
    pub(in crate::swarm) fn of(timer: Timer) -> Option<Alarm> {
        use Alarm::*;
        let all = [Silence, Attempt, Absence, Replacement, Settlement, Retry];
        all.get(usize::from(timer.purpose.checked_sub(Silence as u8)?)).copied()
    }

    pub(in crate::swarm) fn set(self, calendar: &mut Calendar<Event>, after: SimDuration, entity: u32) {
        let timer = Timer { owner: Owner::Coordination, purpose: self as u8, entity };
        calendar.schedule(calendar.now() + after, Event::TimerFired(timer));
    }
}

impl Takeover {
    pub(in crate::swarm) fn new(config: FailoverConfig, agent_count: u32) -> Takeover {
        Takeover {
            config,
            silences: vec![Silence::default(); agent_count as usize],
            attempts: vec![Attempts::default(); agent_count as usize],
            outages: BTreeMap::new(),
            restarts: Restarts::default(),
        }
    }

    /// Records the coordinator of `agent` at the start of the run.
    pub(in crate::swarm) fn start<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        coordinator: Option<StationId>,
    ) {
        engine.roster.present().member(agent).coordinator = coordinator;
        if self.config.has_heartbeats {
            self.hear(engine, agent);
        }
    }

    /// Records that `agent` was last heard now.
    pub(in crate::swarm) fn hear<P: Ports>(&mut self, engine: &mut Engine<P>, agent: AgentId) {
        self.silences[agent.index()].heard_at = engine.now();
        self.config.takeover.inspect(|takeover| self.watch(engine, agent, *takeover));
    }

    fn watch<P: Ports>(&mut self, engine: &mut Engine<P>, agent: AgentId, after: SimDuration) {
        if !std::mem::replace(&mut self.silences[agent.index()].has_timer, true) {
            Alarm::Silence.set(&mut engine.calendar, after, agent.0);
        }
    }

    /// Whether the coordinator of `agent` is crashed or stalled.
    pub(in crate::swarm) fn is_coordinator_out<P: Ports>(&self, engine: &Engine<P>, agent: AgentId) -> bool {
        let coordinator = engine.roster.get().and_then(|roster| roster.get(agent)?.coordinator);
        coordinator.is_some_and(|station| self.outages.contains_key(&station))
    }

    /// Whether `agent` is heard at this instant, without a heartbeat.
    fn is_heard<P: Ports>(&self, engine: &mut Engine<P>, agent: AgentId) -> bool {
        !self.config.has_heartbeats
            && engine.roster.present().member(agent).is_reachable()
            && !self.is_coordinator_out(engine, agent)
    }

    /// Handles the timer of `agent`. Returns whether the agent is dropped.
    pub(in crate::swarm) fn check_silence<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        messaging: &mut Messaging,
        agent: AgentId,
    ) -> bool {
        self.silences[agent.index()].has_timer = false;
        let is_spared = self.config.grace.is_some() && self.is_coordinator_out(engine, agent);
        if is_spared || self.is_heard(engine, agent) || engine.is_dropped(agent) {
            return false;
        }
        let Silence { heard_at, spared_until, .. } = self.silences[agent.index()];
        let due_at = (heard_at + self.config.takeover.unwrap_or_default()).max(spared_until);
        if due_at > engine.now() {
            self.watch(engine, agent, due_at - engine.now());
            return false;
        }
        let roster = engine.roster.present();
        roster.set_dropped(agent, true);
        let member = *roster.member(agent);
        if member.fault_count == 0 {
            engine.recorder.on_false_death(engine.now());
        }
        if member.coordinator.is_some() && member.is_connected {
            self.break_connection(engine, messaging, agent);
        }
        engine.settle(Some(agent));
        true
    }

    /// Records the start of a fault that silences `agent`.
    pub(in crate::swarm) fn on_agent_failed<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
        is_crash: bool,
    ) {
        if self.is_heard(engine, agent) {
            self.hear(engine, agent);
        }
        let member = engine.roster.present().member(agent);
        member.fault_count += 1;
        let silence = &mut self.silences[agent.index()];
        silence.has_crashed |= is_crash;
        if let Some(takeover) = self.config.takeover.filter(|_| member.fault_count == 1) {
            silence.failed_at = engine.calendar.now();
            Alarm::Absence.set(&mut engine.calendar, takeover, agent.0);
        }
    }

    /// Returns whether `agent` is gone from now on.
    pub(in crate::swarm) fn check_absence<P: Ports>(&self, engine: &mut Engine<P>, agent: AgentId) -> bool {
        let is_due = self.has_lasted(self.silences[agent.index()].failed_at, engine.now());
        let member = engine.roster.present().member(agent);
        is_due && member.fault_count > 0 && !std::mem::replace(&mut member.is_gone, true)
    }

    fn has_lasted(&self, since: SimTime, now: SimTime) -> bool {
        self.config.takeover.is_some_and(|takeover| since + takeover <= now)
    }

    /// Records the end of a fault of `agent`. Returns `None` if it has another.
    pub(in crate::swarm) fn on_agent_repaired<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        agent: AgentId,
    ) -> Option<Repair> {
        let member = engine.roster.present().member(agent);
        member.fault_count -= 1;
        if member.fault_count > 0 {
            return None;
        }
        let was_gone = std::mem::take(&mut member.is_gone);
        let has_crashed = std::mem::take(&mut self.silences[agent.index()].has_crashed);
        let has_coordinator = member.coordinator.is_some();
        if has_coordinator && (has_crashed || !member.is_connected) {
            self.connect_at_once(engine, agent);
        }
        let is_readmitted = !has_coordinator && self.readmit(engine, agent);
        engine.settle(Some(agent));
        Some(Repair { has_crashed, was_gone, is_readmitted })
    }

    /// Lets `agent` have work again. Returns whether it was dropped.
    fn readmit<P: Ports>(&mut self, engine: &mut Engine<P>, agent: AgentId) -> bool {
        let was_dropped = engine.roster.present().set_dropped(agent, false);
        self.restarts.release(Wait::Agent(agent));
        if was_dropped {
            self.restarts.release(Wait::AnyAgent);
        }
        engine.settle(Some(agent));
        was_dropped
    }

    /// Records the start of a crash or a stall of a coordinator.
    pub(in crate::swarm) fn on_coordinator_failed<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        messaging: &mut Messaging,
        station: StationId,
        is_crash: bool,
    ) {
        for agent in engine.roster.present().agents_of(station) {
            if self.is_heard(engine, agent) {
                self.hear(engine, agent);
            }
            if is_crash {
                self.break_connection(engine, messaging, agent);
            }
        }
        self.outages
            .entry(station)
            .or_insert(Outage { fault_count: 0, began_at: engine.now() })
            .fault_count += 1;
        if let Some(takeover) = self.config.takeover {
            Alarm::Replacement.set(&mut engine.calendar, takeover, station.0);
        }
    }

    /// Records the end of a fault of a coordinator. Returns whether it is back after it was replaced.
    pub(in crate::swarm) fn on_coordinator_repaired<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        station: StationId,
    ) -> bool {
        let outage = self.outages.get_mut(&station).expect("a fault ends after it has begun");
        outage.fault_count -= 1;
        if outage.fault_count > 0 {
            return false;
        }
        self.outages.remove(&station);
        let agents = engine.roster.present().agents_of(station);
        self.end_outage_for(engine, &agents);
        // The last shard could not be replaced so far.
        for other in self.outages.keys() {
            Alarm::Replacement.set(&mut engine.calendar, SimDuration::ZERO, other.0);
        }
        engine.roster.present().replaced.remove(&station)
    }

    /// Whether a coordinator has been silent for too long, and still has its agents.
    pub(in crate::swarm) fn is_overdue<P: Ports>(&self, engine: &mut Engine<P>, station: StationId) -> bool {
        self.outages.get(&station).is_some_and(|outage| self.has_lasted(outage.began_at, engine.now()))
            && !engine.roster.present().replaced.contains(&station)
    }

    /// Moves the agents of a replaced coordinator to the coordinators that `next` names.
    pub(in crate::swarm) fn on_replaced<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        messaging: &mut Messaging,
        station: StationId,
        next: &dyn Fn(AgentId, u16) -> Option<StationId>,
    ) {
        engine.roster.present().replaced.insert(station);
        let agents = engine.roster.present().agents_of(station);
        for agent in &agents {
            self.break_connection(engine, messaging, *agent);
            let member = engine.roster.present().member(*agent);
            member.coordinator = next(*agent, member.role);
        }
        self.end_outage_for(engine, &agents);
    }

    /// Starts the `grace` of `agents`, and the steps that have waited for their coordinator.
    fn end_outage_for<P: Ports>(&mut self, engine: &mut Engine<P>, agents: &[AgentId]) {
        if let Some(grace) = self.config.grace {
            for agent in agents {
                self.silences[agent.index()].spared_until = engine.now() + grace;
                self.watch(engine, *agent, grace);
            }
        }
        self.restarts.release(Wait::Coordinator);
        engine.settle(None);
    }
}
