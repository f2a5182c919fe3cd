//! The connection state of each agent, and the messages and results that are held until an agent is reachable again.
//! The `takeover` subsystem sets these states.
//!
//! An agent is *absent* while it is dropped or has no connection. It then gets no work, and the messages of the
//! coordination plane between it and others are held. It is *gone* once a fault has lasted for the time of `takeover`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::JobId;

use super::Engine;
use super::duties::Duties;
use crate::swarm::runtime::takeover::Alarm;
use crate::swarm::state::job::Stage;
use crate::swarm::{AgentId, Kind, Message, Party, Ports, StationId, TaskId, Team};

/// The states of the agents in a run with `takeover` or `connect`.
pub(in crate::swarm) struct Roster {
    members: Vec<Member>,
    dropped: BTreeSet<AgentId>,
    /// By role.
    dropped_counts: Vec<u32>,
    /// The coordinators whose agents have moved to others.
    pub(in crate::swarm) replaced: BTreeSet<StationId>,
    held: BTreeMap<AgentId, Vec<Held>>,
    /// The agents whose steps and held work the next settlement examines. `None` if none is due.
    unsettled: Option<BTreeSet<AgentId>>,
    pub(in crate::swarm) duties: Duties,
}

/// The state of one agent.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Member {
    pub(in crate::swarm) role: u16,
    pub(in crate::swarm) coordinator: Option<StationId>,
    /// Always `true` without a coordinator.
    pub(in crate::swarm) is_connected: bool,
    pub(in crate::swarm) is_gone: bool,
    /// The number of crashes, stalls and partitions that silence it.
    pub(in crate::swarm) fault_count: u32,
    is_dropped: bool,
}

/// Something that waits for an agent.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) enum Held {
    /// A message from it or to it.
    Message(JobId),
    /// A step that it has finished, and has yet to report.
    Result(TaskId),
}

impl Member {
    pub(in crate::swarm) fn is_dropped(&self) -> bool {
        self.is_dropped
    }

    pub(in crate::swarm) fn is_absent(&self) -> bool {
        self.is_dropped || !self.is_connected
    }

    /// Whether messages from it and to it can pass.
    pub(in crate::swarm) fn is_reachable(&self) -> bool {
        !self.is_absent() && self.fault_count == 0
    }
}

impl Roster {
    pub(in crate::swarm) fn new(teams: &[Team], agent_count: u32) -> Roster {
        let member = Member {
            role: 0,
            coordinator: None,
            is_connected: true,
            is_gone: false,
            fault_count: 0,
            is_dropped: false,
        };
        let mut members = vec![member; agent_count as usize];
        for (role, team) in (0..).zip(teams) {
            let own = members.iter_mut().skip(team.first as usize).take(team.count as usize);
            own.for_each(|member| member.role = role);
        }
        Roster {
            members,
            dropped: BTreeSet::new(),
            dropped_counts: vec![0; teams.len()],
            replaced: BTreeSet::new(),
            held: BTreeMap::new(),
            unsettled: None,
            duties: Duties::default(),
        }
    }

    /// The state of an agent. A gate has none.
    #[inline]
    pub(in crate::swarm) fn get(&self, agent: AgentId) -> Option<&Member> {
        self.members.get(agent.index())
    }

    pub(in crate::swarm) fn member(&mut self, agent: AgentId) -> &mut Member {
        &mut self.members[agent.index()]
    }

    /// The agents of `coordinator`.
    pub(in crate::swarm) fn agents_of(&self, coordinator: StationId) -> Vec<AgentId> {
        let own = (0..).zip(&self.members).filter(|(_, member)| member.coordinator == Some(coordinator));
        own.map(|(agent, _)| AgentId(agent)).collect()
    }

    /// Returns whether that changes the state of `agent`.
    pub(in crate::swarm) fn set_dropped(&mut self, agent: AgentId, is_dropped: bool) -> bool {
        let member = &mut self.members[agent.index()];
        if std::mem::replace(&mut member.is_dropped, is_dropped) == is_dropped {
            return false;
        }
        let count = &mut self.dropped_counts[usize::from(member.role)];
        *count = if is_dropped { *count + 1 } else { *count - 1 };
        if is_dropped { self.dropped.insert(agent) } else { self.dropped.remove(&agent) }
    }

    pub(in crate::swarm) fn has_dropped_agents(&self) -> bool {
        !self.dropped.is_empty()
    }

    /// The number of dropped agents of `role`.
    pub(in crate::swarm) fn dropped_count(&self, role: u16) -> u32 {
        self.dropped_counts[usize::from(role)]
    }

    /// The number of dropped agents among `agents`.
    pub(in crate::swarm) fn dropped_among(&self, agents: Range<AgentId>) -> usize {
        self.dropped.range(agents).count()
    }

    /// Whether `station` is the inbox of an agent that is gone.
    pub(in crate::swarm) fn is_gone(&self, station: StationId) -> bool {
        self.get(AgentId(station.0 / 2)).is_some_and(|member| member.is_gone)
    }

    /// Whether `message` belongs to the coordination plane, and one of its ends is absent.
    pub(in crate::swarm) fn blocks(&self, message: &Message) -> bool {
        self.end_where(message, Member::is_absent).is_some()
    }

    /// The receiver or the sender of a message of the coordination plane for which `condition` holds.
    fn end_where(&self, message: &Message, condition: impl Fn(&Member) -> bool) -> Option<AgentId> {
        let ends = [Some(message.to), sender(message)].into_iter().flatten();
        let mut agents = ends.map(|station| AgentId(station.0 / 2)).filter(|_| message.kind < Kind::CONNECT);
        agents.find(|agent| self.get(*agent).is_some_and(&condition))
    }

    pub(in crate::swarm) fn hold(&mut self, agent: AgentId, held: Held) {
        self.held.entry(agent).or_default().push(held);
    }

    pub(in crate::swarm) fn take_held(&mut self, agent: AgentId) -> Vec<Held> {
        self.held.remove(&agent).unwrap_or_default()
    }

    pub(in crate::swarm) fn take_unsettled(&mut self) -> BTreeSet<AgentId> {
        self.unsettled.take().unwrap_or_default()
    }
}

fn sender(message: &Message) -> Option<StationId> {
    if let Party::Station(station) = message.from { Some(station) } else { None }
}

impl<P: Ports> Engine<P> {
    /// Whether `agent` is dropped or has no connection.
    #[inline]
    pub(in crate::swarm) fn is_absent(&self, agent: AgentId) -> bool {
        self.roster.get().and_then(|roster| roster.get(agent)).is_some_and(Member::is_absent)
    }

    #[inline]
    pub(in crate::swarm) fn is_dropped(&self, agent: AgentId) -> bool {
        self.roster.get().and_then(|roster| roster.get(agent)).is_some_and(Member::is_dropped)
    }

    /// Whether `station` has crashed, or is the inbox of an agent that is gone.
    pub(in crate::swarm) fn is_dead(&self, station: StationId) -> bool {
        self.is_down(station) || self.roster.get().is_some_and(|roster| roster.is_gone(station))
    }

    /// Asks for a settlement that examines `agent`. It follows a nanosecond later, so that it sees all agents that fail
    /// or return at this instant.
    pub(in crate::swarm) fn settle(&mut self, agent: Option<AgentId>) {
        let unsettled = &mut self.roster.present().unsettled;
        if unsettled.is_none() {
            Alarm::Settlement.set(&mut self.calendar, SimDuration::from_ns(1), 0);
        }
        unsettled.get_or_insert_default().extend(agent);
    }

    /// Holds a message that has not arrived, if one of its ends is unreachable. Returns whether it does.
    pub(in crate::swarm) fn hold_message(&mut self, job: JobId) -> bool {
        let message = self.message(job);
        let Some(roster) = self.roster.get_mut().filter(|_| !message.is_expendable) else { return false };
        let dropped = roster.end_where(&message, Member::is_dropped);
        let Some(agent) = dropped.or_else(|| roster.end_where(&message, |end| !end.is_reachable())) else {
            return false;
        };
        roster.hold(agent, Held::Message(job));
        self.stations.jobs.get_mut(job).stage = Stage::AwaitingResend;
        if dropped.is_some() {
            self.settle(dropped);
        }
        true
    }

    /// Changes the ends of a message that a replaced coordinator or an agent that is gone would stop.
    #[inline(never)]
    pub(in crate::swarm) fn redirect(&mut self, job: JobId) {
        let (Some(roster), mut message) = (self.roster.get(), self.message(job)) else { return };
        if roster.replaced.contains(&message.to) {
            let of_sender = sender(&message).and_then(|station| roster.get(AgentId(station.0 / 2)));
            let member = of_sender.or_else(|| roster.get(self.home(message.task)));
            message.to = member.and_then(|member| member.coordinator).unwrap_or(message.to);
        } else if message.kind == Kind::SUBAGENT_RESULT && roster.is_gone(message.to) {
            message.to = StationId::CLIENT;
        } else if message.kind.is_look_back() {
            message = super::super::workflows::context::without_gone_agents(message, roster);
        }
        self.stations.jobs.get_mut(job).message = message;
    }
}
