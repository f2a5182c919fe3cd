//! Faults: what happens to a run when a part of it fails, and when that is repaired.
//!
//! *A crash* stops a station. What was in service begins anew when the station is back. Messages that waited there are
//! lost with it: their senders notice, and send them again after a while, as they do with those that come meanwhile. What
//! only the memory of the station knew is lost: the workflows that its plane names. An agent that fails has its work
//! done again once it is back, if a coordinator watches over it; else that work is lost. A station that *keeps its work*
//! loses nothing: all wait, and go on where they were.
//!
//! *Not modelled*: replicas that take over (a failover is a crash that lasts as long as it takes), and work that another
//! agent takes over before the first is back.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Address, Purpose};
use ceiling_core::stations::JobId;

use super::Fabric;
use crate::swarm::fault_law::{FaultEffect, FaultLaw, FaultSchedule, FaultTarget};
use crate::swarm::state::job::Stage;
use crate::swarm::{AgentId, Event, Fate, Message, Party, Ports, Recorder, StationId, TaskId};

/// The faults of a run.
pub(super) struct Faults {
    pub(super) laws: Vec<FaultLaw>,
    /// What is stopped now.
    pub(super) stopped: BTreeMap<StationId, Stop>,
    /// By station, which part of its speed is left.
    pub(super) speeds: BTreeMap<StationId, f64>,
    /// Agents that the others cannot reach.
    pub(super) cut_off: BTreeSet<AgentId>,
    /// Agents whose messages have another form, with the law that says so.
    pub(super) changed: BTreeMap<AgentId, usize>,
    /// Who has been changed for whose messages.
    pub(super) adapted: BTreeSet<(StationId, AgentId)>,
    /// How often each fault has begun or ended, by law and entity.
    pub(super) turn_counts: BTreeMap<(u16, u32), u64>,
    /// By station of a member: the job that it serves, or has served last.
    pub(super) serving: Vec<JobId>,
}

/// A station that serves nothing.
#[derive(Clone, Debug, Default)]
pub(super) struct Stop {
    /// Faults that stop it.
    pub(super) count: u32,
    pub(super) keeps_work: bool,
    /// Cores that were free.
    pub(super) blocked_count: u32,
    /// What was in service, and how much each still demands.
    pub(super) interrupted: Vec<(JobId, SimDuration)>,
}

/// What a crash takes along beside the jobs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Crash {
    /// What a coordinator's memory alone knew.
    OfCoordinator(StationId),
    /// What an agent had to do.
    OfAgent(AgentId),
}

impl Faults {
    pub(super) fn new(laws: Vec<FaultLaw>, member_station_count: usize) -> Option<Self> {
        let hits_agents =
            |law: &FaultLaw| matches!(law.target, FaultTarget::Agent(_) | FaultTarget::Agents(_));
        let serving_count = if laws.iter().any(hits_agents) { member_station_count } else { 0 };
        (!laws.is_empty()).then(|| Faults {
            laws,
            stopped: BTreeMap::new(),
            speeds: BTreeMap::new(),
            cut_off: BTreeSet::new(),
            changed: BTreeMap::new(),
            adapted: BTreeSet::new(),
            turn_counts: BTreeMap::new(),
            serving: vec![JobId::NONE; serving_count],
        })
    }

    /// Whether messages may be lost that otherwise would not be.
    pub(super) fn lose_messages(laws: &[FaultLaw]) -> bool {
        laws.iter().any(|law| matches!(law.effect, FaultEffect::Loss(_)))
    }

    /// How long the present state of a fault lasts, by its number among the states of that fault; `None`: for ever.
    fn duration(&mut self, seed: u64, law: u16, entity: u32) -> Option<SimDuration> {
        let turn_count = self.turn_counts.entry((law, entity)).or_default();
        let index = *turn_count;
        *turn_count += 1;
        let entity = u64::from(law) << 32 | u64::from(entity);
        let draw = Address { seed, purpose: Purpose::Fault, entity, index }.block().draw(0);
        let is_up = index.is_multiple_of(2);
        match &self.laws[usize::from(law)].schedule {
            FaultSchedule::Once { at, .. } if index == 0 => Some(*at),
            FaultSchedule::Once { lasts, .. } if index == 1 => {
                lasts.as_ref().map(|lasts| lasts.duration(draw))
            }
            FaultSchedule::Once { .. } => None,
            FaultSchedule::Repeated { between, .. } if is_up => Some(between.duration(draw)),
            FaultSchedule::Repeated { lasts, .. } => Some(lasts.duration(draw)),
        }
    }
}

/// Several faults may go on at the same time: their shares add up.
fn change_by(total: &mut f64, ratio: f64, begins: bool) {
    *total = if begins { *total + ratio } else { (*total - ratio).max(0.0) };
}

impl<P: Ports> Fabric<P> {
    /// Sets the faults going. Those that hit nothing that this topology has never begin.
    pub(super) fn schedule_faults(&mut self) {
        let laws = self.faults.as_ref().map_or(0, |faults| faults.laws.len());
        for law in 0..laws as u16 {
            for entity in self.entities(law) {
                self.schedule_fault(law, entity);
            }
        }
    }

    /// What a fault hits, each for itself: agents, or one station.
    fn entities(&self, law: u16) -> Vec<u32> {
        let faults = self.faults.as_ref().expect("a fault has a law");
        let station = |station: Option<StationId>| station.map(|station| station.0).into_iter().collect();
        match &faults.laws[usize::from(law)].target {
            FaultTarget::Coordinator(name) => station(self.plant.coordinator_named(name.as_deref())),
            FaultTarget::Store => station(self.plant.first_store()),
            FaultTarget::Provider => station(self.provider.as_ref().map(|provider| provider.station)),
            FaultTarget::Gate(place) => vec![AgentId(self.agent_count() + place).mind().0],
            FaultTarget::Agent(agent) => {
                Some(*agent).filter(|agent| *agent < self.agent_count()).into_iter().collect()
            }
            FaultTarget::Agents(share) => {
                let so_far = |count: u32| (f64::from(count) * share + 1e-9).floor();
                (0..self.agent_count()).filter(|agent| so_far(agent + 1) > so_far(*agent)).collect()
            }
            FaultTarget::Wire => vec![0],
        }
    }

    fn schedule_fault(&mut self, law: u16, entity: u32) {
        let (now, seed) = (self.now(), self.settings.seed);
        let faults = self.faults.as_mut().expect("a fault has a law");
        if let Some(duration) = faults.duration(seed, law, entity) {
            self.calendar.schedule(now + duration, Event::FaultTurned { law, entity });
        }
    }

    /// A fault begins or ends. Returns what else is lost with what has crashed.
    pub(crate) fn turn_fault(&mut self, law: u16, entity: u32) -> Option<Crash> {
        let faults = self.faults.as_ref().expect("a fault has a law");
        let begins = !faults.turn_counts[&(law, entity)].is_multiple_of(2);
        let FaultLaw { target, effect, .. } = faults.laws[usize::from(law)].clone();
        self.schedule_fault(law, entity);
        let now = self.now();
        self.recorder.on_fault(now, begins);
        let agent =
            matches!(target, FaultTarget::Agent(_) | FaultTarget::Agents(_)).then_some(AgentId(entity));
        let stations = match agent {
            Some(agent) => vec![agent.inbox(), agent.mind()],
            None => vec![StationId(entity)],
        };
        match effect {
            FaultEffect::Crash { keeps_work } => {
                for station in stations {
                    if begins { self.stop(station, keeps_work) } else { self.go_on(station) }
                }
                let is_lost = begins && !keeps_work;
                return is_lost
                    .then(|| agent.map_or(Crash::OfCoordinator(StationId(entity)), Crash::OfAgent));
            }
            FaultEffect::Slow(speed) => {
                let factor = if begins { speed } else { 1.0 / speed };
                stations.into_iter().for_each(|station| self.change_speed(station, factor));
            }
            FaultEffect::FailingCalls(ratio) => {
                if let Some(provider) = &mut self.provider {
                    change_by(&mut provider.outage_failure_ratio, ratio, begins);
                }
            }
            FaultEffect::HangingCalls(ratio) => {
                if let Some(provider) = &mut self.provider {
                    change_by(&mut provider.outage_hang_ratio, ratio, begins);
                }
            }
            FaultEffect::Loss(ratio) => self.wire.change_outage(ratio, begins),
            FaultEffect::Cut => {
                let faults = self.faults.as_mut().expect("a fault has a law");
                agent.into_iter().for_each(|agent| match begins {
                    true => _ = faults.cut_off.insert(agent),
                    false => _ = faults.cut_off.remove(&agent),
                });
            }
            FaultEffect::NewForm(_) => {
                let faults = self.faults.as_mut().expect("a fault has a law");
                agent.into_iter().for_each(|agent| _ = faults.changed.insert(agent, usize::from(law)));
            }
        }
        None
    }

    /// Whether a station takes in nothing, because it has crashed.
    #[inline]
    pub(crate) fn is_down(&self, station: StationId) -> bool {
        !P::IS_PLAIN
            && self
                .faults
                .as_ref()
                .is_some_and(|faults| faults.stopped.get(&station).is_some_and(|stop| !stop.keeps_work))
    }

    /// Whether a station serves nothing now.
    #[inline]
    pub(crate) fn is_stopped(&self, station: StationId) -> bool {
        self.faults.as_ref().is_some_and(|faults| faults.stopped.contains_key(&station))
    }

    /// Whether nothing but its own demand can keep a message from being handled at once.
    #[inline]
    pub(crate) fn takes_no_time(&self, message: &Message) -> bool {
        !self.has_faults() || (!self.is_stopped(message.to) && !self.must_adapt(message))
    }

    /// Whether the receiver of a message has to be changed for it.
    fn must_adapt(&self, message: &Message) -> bool {
        let Some(faults) = &self.faults else { return false };
        let Party::Station(sender) = message.from else { return false };
        let agent = AgentId(sender.0 / 2);
        sender == agent.inbox()
            && faults.changed.contains_key(&agent)
            && !faults.adapted.contains(&(message.to, agent))
    }

    /// Whether the present faults keep a message from its receiver.
    pub(super) fn is_cut_off(&self, message: &Message) -> bool {
        let Some(faults) = self.faults.as_ref() else { return false };
        let Party::Station(sender) = message.from else { return false };
        if faults.stopped.contains_key(&sender) {
            return true;
        }
        let is_cut_off = |station: StationId| {
            station.index() < 2 * self.agent_count() as usize
                && faults.cut_off.contains(&AgentId(station.0 / 2))
        };
        !faults.cut_off.is_empty()
            && message.to != StationId::CLIENT
            && is_cut_off(sender) != is_cut_off(message.to)
    }

    /// A job's service begins at a station that may fail. Returns how long it takes at the speed that is left.
    pub(super) fn under_faults(
        &mut self,
        station: StationId,
        job: JobId,
        demand: SimDuration,
    ) -> SimDuration {
        let Some(faults) = &mut self.faults else { return demand };
        if let Some(serving) = faults.serving.get_mut(station.index()) {
            *serving = job;
        }
        faults.speeds.get(&station).map_or(demand, |speed| demand.scaled(1.0 / speed))
    }

    /// How fast a station works, of its usual speed.
    pub(super) fn speed_of_station(&self, station: StationId) -> f64 {
        self.faults.as_ref().and_then(|faults| faults.speeds.get(&station)).copied().unwrap_or(1.0)
    }

    /// What it takes the receiver of a message to be changed, if its sender has another form and the receiver does not
    /// know that yet.
    #[inline]
    pub(crate) fn adaptation(&mut self, message: &Message) -> SimDuration {
        if !self.has_faults() || !self.must_adapt(message) {
            return SimDuration::ZERO;
        }
        let (Some(faults), Party::Station(sender)) = (&mut self.faults, message.from) else {
            return SimDuration::ZERO;
        };
        let agent = AgentId(sender.0 / 2);
        faults.adapted.insert((message.to, agent));
        let FaultEffect::NewForm(time) = &faults.laws[faults.changed[&agent]].effect else {
            return SimDuration::ZERO;
        };
        let (entity, index) = (message.to.0.into(), u64::from(agent.0) << 1 | 1 << 40);
        let address = Address { seed: self.settings.seed, purpose: Purpose::Fault, entity, index };
        let time = time.duration(address.block().draw(0));
        let now = self.calendar.now();
        self.recorder.on_adapted(now);
        time
    }

    /// Released workflows that a coordinator may know of: those of which no message of the client is on its way.
    pub(crate) fn tasks_in_memory(&self) -> Vec<TaskId> {
        let mut is_known = self.tasks.released();
        let from_clients = self.plant.jobs.iter().filter(|(_, job)| job.message.from == Party::Client);
        for (_, job) in from_clients.filter(|(_, job)| !job.stage.is_decision() && job.message.task.is_task())
        {
            is_known[job.message.task.index()] = false;
        }
        (0..).zip(is_known).filter(|(_, is_known)| *is_known).map(|(place, _)| TaskId(place)).collect()
    }

    /// The workflow of `task` is lost.
    pub(crate) fn lose_workflow(&mut self, task: TaskId) {
        self.doom(task, Fate::Lost);
    }

    /// What an agent that has failed had to do is lost: nobody else knows of it.
    pub(crate) fn lose_work_of(&mut self, agent: AgentId) {
        for station in [agent.inbox(), agent.mind()] {
            let faults = self.faults.as_ref().expect("a fault stops it");
            let interrupted = faults.stopped.get(&station).into_iter().flat_map(|stop| &stop.interrupted);
            let jobs: Vec<JobId> =
                interrupted.map(|(job, _)| *job).chain(self.plant.waiting(station)).collect();
            for job in jobs {
                let task = self.message(job).task;
                if task.is_task() && self.stage(job) != Stage::Handling {
                    self.doom(task, Fate::Lost);
                }
            }
        }
    }

    /// The oldest station with a core that is free again and whose turn has not been taken.
    pub(crate) fn take_freed(&mut self) -> Option<StationId> {
        self.freed.pop()
    }
}
