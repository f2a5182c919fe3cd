//! Injected faults: when each begins and ends, and what it does to its target.
//!
//! A crash stops a station. The jobs in service restart when the station is repaired. Its queued messages are lost, and
//! their senders retry, as they do for messages that arrive during the crash. Workflows whose state existed only at
//! that station are lost. The work of a crashed agent is redone after the repair if a coordinator watches the agent,
//! and is lost otherwise. With `takeover`, other agents redo it. A station that *keeps its work* loses nothing: all its jobs wait and then resume.
//!
//! Replicas are not modeled: a failover is a crash of that duration.
//!
//! After a `new_form` fault, a coordinator forwards messages in its own schema, even where a real log would forward
//! them unread.

mod evictions;
mod stalls;
mod stops;
mod stranded;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Address, Purpose};
use ceiling_core::stations::JobId;

use self::stops::Stops;
use super::accounting::trace::AgentChange;
use super::accounting::trace_log::{log_agent, log_outage};
use super::engine::Engine;
use super::execution::Executor;
use super::messaging::Messaging;
use super::workflows::admission::Admission;
use crate::swarm::state::job::Stage;
use crate::swarm::{
    AgentId, Event, Fate, FaultConfig, FaultEffect, FaultSchedule, FaultTarget, Kind, Message, Party, Ports,
    Recorder, StationId, TaskId,
};

/// The faults of a run.
pub(in crate::swarm) struct Faults {
    configs: Vec<FaultConfig>,
    /// How often each fault has been scheduled to begin or end.
    toggle_counts: BTreeMap<FaultId, u64>,
    stops: Stops,
    /// The agents that have switched to a new message schema, each with the index of the fault's configuration.
    new_schemas: BTreeMap<AgentId, usize>,
    /// The receivers that have adapted to the new schema of an agent.
    adapted: BTreeSet<(StationId, AgentId)>,
}

/// A fault that begins and ends this often in a run is part of the normal operation, and has no period of its own.
const TOGGLE_COUNT_MAX: u64 = 100_000;

/// One fault of one target.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::swarm) struct FaultId {
    /// The index of the fault's configuration.
    pub(in crate::swarm) config_index: u16,
    /// An agent or a station, depending on the fault's target.
    pub(in crate::swarm) entity: u32,
}

/// The subsystems that a fault acts on.
pub(in crate::swarm) struct Affected<'a, P: Ports> {
    pub(in crate::swarm) engine: &'a mut Engine<P>,
    pub(in crate::swarm) messaging: &'a mut Messaging,
    pub(in crate::swarm) executor: &'a mut Executor<P>,
}

/// A crash that loses state. The event loop asks the coordination plane which workflows are lost with it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::swarm) enum Crash {
    OfCoordinator(StationId),
    OfAgent(AgentId),
}

/// The next beginning or end of a fault that silences an agent or a coordinator.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Silencing {
    /// The agent, or `None` for the coordinator that is the fault's entity.
    pub(in crate::swarm) agent: Option<AgentId>,
    pub(in crate::swarm) begins: bool,
    /// Whether the target loses its state.
    pub(in crate::swarm) is_crash: bool,
}

impl Faults {
    /// Returns `None` if there are no faults, and no agent can be dropped.
    pub(in crate::swarm) fn new(configs: Vec<FaultConfig>, can_drop: bool) -> Option<Self> {
        (can_drop || !configs.is_empty()).then(|| Faults {
            configs,
            toggle_counts: BTreeMap::new(),
            stops: Stops::default(),
            new_schemas: BTreeMap::new(),
            adapted: BTreeSet::new(),
        })
    }

    /// Schedules the beginning of each fault whose target exists in this topology.
    pub(in crate::swarm) fn schedule_all<P: Ports>(&mut self, engine: &mut Engine<P>) {
        for config_index in 0..self.configs.len() as u16 {
            for entity in entities(engine, &self.configs[usize::from(config_index)].target) {
                self.schedule_toggle(engine, FaultId { config_index, entity });
            }
        }
    }

    /// Schedules the next beginning or end of a fault, if it has one, and returns its time.
    fn schedule_toggle<P: Ports>(&mut self, engine: &mut Engine<P>, fault: FaultId) -> Option<SimTime> {
        let FaultId { config_index, entity } = fault;
        let toggle_count = self.toggle_counts.entry(fault).or_default();
        let index = std::mem::replace(toggle_count, *toggle_count + 1);
        let at = engine.now() + self.delay(engine, fault, index)?;
        engine.calendar.schedule(at, Event::FaultTurned { config_index, entity });
        Some(at)
    }

    /// The time until the beginning or end with this `index` of a fault, since the one before.
    fn delay<P: Ports>(&self, engine: &Engine<P>, fault: FaultId, index: u64) -> Option<SimDuration> {
        let config = &self.configs[usize::from(fault.config_index)];
        // A fault of all model servers hits them at the same time.
        let drawn_for = if config.target == FaultTarget::Provider {
            engine.stations.model_server(0).0
        } else {
            fault.entity
        };
        let key = u64::from(fault.config_index) << 32 | u64::from(drawn_for);
        let draw = Address { seed: engine.settings.seed, purpose: Purpose::Fault, entity: key, index }
            .block()
            .draw(0);
        Some(match &config.schedule {
            FaultSchedule::Once { at, .. } if index == 0 => *at,
            FaultSchedule::Once { duration: Some(repair), .. } if index == 1 => repair.duration(draw),
            FaultSchedule::Once { .. } => return None,
            FaultSchedule::Repeated { between, .. } if index.is_multiple_of(2) => between.duration(draw),
            FaultSchedule::Repeated { duration: repair, .. } => repair.duration(draw),
        })
    }

    /// Each time during which a fault affects at least half of its targets, with the index of that fault. Of the
    /// recurring faults, only those whose targets fail together can be included.
    pub(in crate::swarm) fn spans<P: Ports>(
        &self,
        engine: &Engine<P>,
        has_recurring: bool,
    ) -> Vec<(u16, Range<SimTime>)> {
        let mut spans = Vec::new();
        for (config_index, config) in (0..).zip(&self.configs) {
            let entities = entities(engine, &config.target);
            let delay = |entity, index| self.delay(engine, FaultId { config_index, entity }, index);
            match config.schedule {
                _ if entities.is_empty() || matches!(config.effect, FaultEffect::NewForm(_)) => (),
                FaultSchedule::Once { at, .. } => {
                    let end = |entity| {
                        delay(entity, 1).map_or(SimTime::MAX, |duration| SimTime::ZERO + at + duration)
                    };
                    let mut ends: Vec<SimTime> = entities.into_iter().map(end).collect();
                    ends.sort_unstable();
                    spans.push((config_index, SimTime::ZERO + at..ends[ends.len() / 2]));
                }
                _ if has_recurring && (entities.len() == 1 || config.target == FaultTarget::Provider) => {
                    let toggles = (0..TOGGLE_COUNT_MAX).scan(SimTime::ZERO, |at, index| {
                        let is_open = *at < engine.settings.window.closes_at();
                        *at += delay(entities[0], index).filter(|_| is_open)?;
                        Some(*at)
                    });
                    let toggles: Vec<SimTime> = toggles.collect();
                    if (toggles.len() as u64) < TOGGLE_COUNT_MAX {
                        spans.extend(toggles.chunks_exact(2).map(|pair| (config_index, pair[0]..pair[1])));
                    }
                }
                FaultSchedule::Repeated { .. } => (),
            }
        }
        spans
    }

    /// The indices of the faults that affect each station.
    pub(in crate::swarm) fn by_station<P: Ports>(&self, engine: &Engine<P>) -> BTreeMap<StationId, Vec<u16>> {
        let mut faults: BTreeMap<StationId, Vec<u16>> = BTreeMap::new();
        for (index, config) in
            (0..).zip(&self.configs).filter(|(_, config)| config.target != FaultTarget::Wire)
        {
            let all = entities(engine, &config.target)
                .into_iter()
                .flat_map(|entity| stations_of(&config.target, entity));
            all.for_each(|station| faults.entry(station).or_default().push(index));
        }
        faults
    }

    /// What the next [`Faults::toggle`] of `fault` does, if it concerns the silence of an agent or a coordinator.
    pub(in crate::swarm) fn silencing(&self, fault: FaultId) -> Option<Silencing> {
        let FaultConfig { target, effect, .. } = &self.configs[usize::from(fault.config_index)];
        let agent = target.is_agents().then_some(AgentId(fault.entity));
        (effect.is_outage() && (agent.is_some() || target.is_coordinator())).then(|| Silencing {
            agent,
            begins: !self.toggle_counts[&fault].is_multiple_of(2),
            is_crash: matches!(effect, FaultEffect::Crash { keeps_work: false }),
        })
    }

    /// Begins or ends a fault. Afterwards the caller must use the cores from [`Faults::take_freed_core`].
    pub(in crate::swarm) fn toggle<P: Ports>(
        &mut self,
        run: &mut Affected<'_, P>,
        fault: FaultId,
    ) -> Option<Crash> {
        let begins = !self.toggle_counts[&fault].is_multiple_of(2);
        let next_at = self.schedule_toggle(run.engine, fault);
        run.engine.recorder.on_fault(run.engine.now(), begins);
        let FaultConfig { target, effect, .. } = &self.configs[usize::from(fault.config_index)];
        let agent = target.is_agents().then_some(AgentId(fault.entity));
        let stations = stations_of(target, fault.entity);
        if let Some(meter) = run.engine.meter.get_mut().filter(|_| effect.is_outage()) {
            for station in &stations {
                meter.note_outage(
                    run.engine.calendar.now(),
                    *station,
                    run.engine.stations.staff(*station),
                    begins,
                );
            }
        }
        if let Some(agent) = agent.filter(|_| effect.is_outage()) {
            log_agent(run.engine, agent, if begins { AgentChange::Failed } else { AgentChange::Repaired });
        } else if effect.is_outage() {
            log_outage(run.engine, stations[0], begins);
        }
        let calls = run.executor.calls.get_mut();
        match *effect {
            FaultEffect::Crash { keeps_work: true } if target.is_model() || target.resource().is_some() => {
                if begins {
                    let never = run.engine.settings.drain_until + SimDuration::from_ns(1);
                    stalls::begin(run, stations[0], next_at.unwrap_or(never));
                } else {
                    self.stops.free_cores(stations[0], stalls::end(run, stations[0]));
                }
            }
            FaultEffect::Crash { keeps_work } if begins => {
                stations.iter().for_each(|station| self.stops.stop(run, *station, keeps_work));
                if let Some((hosts, agent)) = run.engine.hosts.get_mut().zip(agent).filter(|_| !keeps_work) {
                    hosts.cancel(agent, run.engine.calendar.now(), run.engine.settings.window);
                }
                return (!keeps_work)
                    .then(|| agent.map_or(Crash::OfCoordinator(stations[0]), Crash::OfAgent));
            }
            FaultEffect::Crash { .. } => {
                stations.iter().for_each(|station| self.stops.restart(run, *station));
            }
            FaultEffect::Slow(speed) => {
                let factor = if begins { speed } else { 1.0 / speed };
                stations.iter().for_each(|station| stops::change_speed(run, *station, factor));
            }
            FaultEffect::FailingCalls(ratio) => calls?.server(stations[0]).change_failures(ratio, begins),
            FaultEffect::HangingCalls(ratio) => calls?.server(stations[0]).change_hangs(ratio, begins),
            FaultEffect::Loss(ratio) => run.messaging.change_loss(ratio, begins),
            FaultEffect::Cut => run.engine.outages.present().set_partitioned(agent?, begins),
            FaultEffect::NewForm(_) => _ = self.new_schemas.insert(agent?, usize::from(fault.config_index)),
        }
        None
    }

    /// A station with a core that a repair has freed.
    pub(in crate::swarm) fn take_freed_core(&mut self) -> Option<StationId> {
        self.stops.take_freed_core()
    }

    /// The jobs of a stopped station.
    pub(in crate::swarm) fn jobs_at<P: Ports>(
        &self,
        engine: &mut Engine<P>,
        station: StationId,
    ) -> Vec<JobId> {
        self.stops.interrupted(station).chain(engine.stations.waiting(station)).collect()
    }

    /// Aborts the work of a crashed agent that no coordinator watches.
    pub(in crate::swarm) fn lose_work_of<P: Ports>(&self, engine: &mut Engine<P>, agent: AgentId) {
        for station in [agent.inbox(), agent.mind()] {
            for job in self.jobs_at(engine, station) {
                let task = engine.message(job).task;
                if task.is_task() && engine.stage(job) != Stage::Handling {
                    engine.abort(task, Fate::Lost);
                }
            }
        }
    }

    /// Whether a fault delays a message even if its handling costs no CPU.
    #[inline]
    pub(in crate::swarm) fn delays<P: Ports>(&self, engine: &Engine<P>, message: &Message) -> bool {
        engine.outages.get().is_some_and(|outages| outages.is_stopped(message.to))
            || self.sender_with_unknown_schema(message).is_some()
    }

    /// Adapts the receiver of a message to its sender's new schema, if it has to. Returns the time that this takes.
    #[inline]
    pub(in crate::swarm) fn adapt<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        message: &Message,
    ) -> SimDuration {
        let Some(agent) = self.sender_with_unknown_schema(message) else { return SimDuration::ZERO };
        self.adapted.insert((message.to, agent));
        let FaultEffect::NewForm(time) = &self.configs[self.new_schemas[&agent]].effect else {
            unreachable!("only this effect changes a schema")
        };
        let (entity, index) = (message.to.0.into(), u64::from(agent.0) << 1 | 1 << 40);
        let address = Address { seed: engine.settings.seed, purpose: Purpose::Fault, entity, index };
        engine.recorder.on_adapted(engine.now());
        time.duration(address.block().draw(0))
    }

    #[inline]
    fn sender_with_unknown_schema(&self, message: &Message) -> Option<AgentId> {
        let Party::Station(sender) = message.from else { return None };
        let agent = AgentId(sender.0 / 2);
        let is_new = sender == agent.inbox() && self.new_schemas.contains_key(&agent);
        (is_new && !self.adapted.contains(&(message.to, agent))).then_some(agent)
    }
}

/// The stations of one of the [`entities`] of a fault.
fn stations_of(target: &FaultTarget, entity: u32) -> Vec<StationId> {
    match target {
        FaultTarget::Agent(_) | FaultTarget::Agents(_) => {
            vec![AgentId(entity).inbox(), AgentId(entity).mind()]
        }
        _ => vec![StationId(entity)],
    }
}

/// The agents, or the stations, that a fault affects.
fn entities<P: Ports>(engine: &Engine<P>, target: &FaultTarget) -> Vec<u32> {
    let agent_count = engine.agents.count();
    let station = |station: Option<StationId>| station.map(|station| station.0).into_iter().collect();
    match target {
        _ if target.is_model() => {
            let servers = engine.stations.model_servers();
            servers
                .filter(|server| target.covers_server(&engine.stations.name(*server)))
                .map(|server| server.0)
                .collect()
        }
        _ if let Some(name) = target.resource() => {
            let mut all = (0..engine.stations.resource_count()).map(|index| engine.stations.resource(index));
            station(all.find(|resource| engine.stations.name(*resource) == name))
        }
        FaultTarget::Coordinator(name) => station(engine.stations.coordinator_named(name.as_deref())),
        FaultTarget::Store => station(engine.stations.first_store()),
        FaultTarget::Provider => Vec::new(),
        FaultTarget::Gate(index) => vec![AgentId(agent_count + index).mind().0],
        // Only a search tries a team without that agent. It must not escape the fault.
        FaultTarget::Agent(agent) => vec![(*agent).min(agent_count - 1)],
        FaultTarget::Agents(ratio) => {
            let hit_among = |count: u32| (f64::from(count) * ratio + 1e-9).floor();
            (0..agent_count).filter(|agent| hit_among(agent + 1) > hit_among(*agent)).collect()
        }
        FaultTarget::Wire => vec![0],
    }
}

/// The tasks that a coordinator may know of: those that have arrived and have no message from their client in flight.
pub(in crate::swarm) fn submitted_tasks<P: Ports>(engine: &Engine<P>) -> Vec<TaskId> {
    let mut is_known = engine.tasks.released();
    let from_clients = engine
        .stations
        .jobs
        .iter()
        .filter(|(_, job)| job.message.from == Party::Client && job.message.kind < Kind::CONNECT);
    for (_, job) in from_clients.filter(|(_, job)| !job.stage.is_execution() && job.message.task.is_task()) {
        is_known[job.message.task.index()] = false;
    }
    for task in engine.admission.get().into_iter().flat_map(Admission::waiting) {
        is_known[task.index()] = false;
    }
    (0..).zip(is_known).filter(|(_, is_known)| *is_known).map(|(index, _)| TaskId(index)).collect()
}
