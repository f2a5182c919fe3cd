//! The units that stay with their sessions after their release.
//!
//! A kept unit stays in service at its station, without a task. The session's next request takes over that very job, so the unit
//! keeps its machine and never passes through the queue.

use std::collections::{BTreeMap, VecDeque};

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::JobId;

use crate::swarm::runtime::engine::Engine;
use crate::swarm::state::job::Stage;
use crate::swarm::{Event, Message, Ports, StationId, Tag, TaskId};

/// The resource's station, and the key of a session.
type Owner = (StationId, u64);

/// The kept units of all resources.
#[derive(Default)]
pub(super) struct KeptUnits {
    /// By job slot: the session that has the unit.
    sessions: Vec<u64>,
    /// The units that each session keeps, with their expiries, in the order of their release.
    kept: BTreeMap<Owner, Vec<(JobId, SimTime)>>,
    /// The requests of each session that have joined the queue, with the time of that. They may have left it since.
    queued: BTreeMap<Owner, VecDeque<(JobId, SimTime)>>,
}

impl KeptUnits {
    /// Records the session of a new `request`. If that keeps a unit, returns it in place of the request.
    pub(super) fn take<P: Ports>(&mut self, engine: &mut Engine<P>, request: JobId) -> Option<JobId> {
        let Message { to: station, task, .. } = engine.message(request);
        let owner = (station, engine.conversation_key(task));
        self.sessions.resize(self.sessions.len().max(request.index() + 1), 0);
        self.sessions[request.index()] = owner.1;
        let (unit, expires_at) = self.kept.get_mut(&owner)?.pop()?;
        engine.note_kept(station, -(expires_at - engine.now()).as_s());
        self.forget_if_empty(owner);
        engine.stations.jobs.get_mut(unit).message = engine.stations.jobs.remove(request);
        Some(unit)
    }

    /// Records that `request` has joined the queue of its resource.
    pub(super) fn note_queued<P: Ports>(&mut self, engine: &Engine<P>, request: JobId) {
        self.queued.entry(self.owner(engine, request)).or_default().push_back((request, engine.now()));
    }

    /// Keeps a released unit for `time`. Returns `true` if a request of its session has waited, which now has the unit instead.
    pub(super) fn keep<P: Ports>(&mut self, engine: &mut Engine<P>, unit: JobId, time: SimDuration) -> bool {
        let owner = self.owner(engine, unit);
        if let Some(request) = self.take_queued(engine, owner) {
            engine.withdraw(owner.0, request);
            engine.stations.jobs.get_mut(unit).message = engine.message(request);
            engine.stations.jobs.bury(request);
            return true;
        }
        let expires_at = engine.now() + time;
        engine.note_kept(owner.0, time.as_s());
        engine.stations.jobs.get_mut(unit).message = Message::call(TaskId::NONE, owner.0, Tag::NONE);
        self.kept.entry(owner).or_default().push((unit, expires_at));
        engine.calendar.schedule(expires_at, Event::UnitExpired { station: owner.0, unit });
        false
    }

    /// Whether `unit` is still kept, and its time is over. It then leaves its session.
    pub(super) fn expire(&mut self, now: SimTime, station: StationId, unit: JobId) -> bool {
        let owner = (station, self.sessions[unit.index()]);
        let Some(units) = self.kept.get_mut(&owner) else { return false };
        let position = units.iter().position(|own| *own == (unit, now));
        position.inspect(|position| _ = units.remove(*position));
        self.forget_if_empty(owner);
        position.is_some()
    }

    fn take_queued<P: Ports>(&mut self, engine: &Engine<P>, owner: Owner) -> Option<JobId> {
        let mut requests = self.queued.remove(&owner)?;
        let is_waiting = |(request, since): &(JobId, SimTime)| {
            let job = engine.stations.jobs.at(request.index()).map(|(_, job)| job);
            let job = job.filter(|job| job.stage == Stage::Holding && job.visit.arrived_at == *since);
            job.is_some_and(|job| !job.visit.is_in_service()) && self.owner(engine, *request) == owner
        };
        let found = std::iter::from_fn(|| requests.pop_front()).find(is_waiting);
        self.queued.extend((!requests.is_empty()).then_some((owner, requests)));
        found.map(|(request, _)| request)
    }

    fn owner<P: Ports>(&self, engine: &Engine<P>, unit: JobId) -> Owner {
        (engine.message(unit).to, self.sessions[unit.index()])
    }

    fn forget_if_empty(&mut self, owner: Owner) {
        if self.kept.get(&owner).is_some_and(Vec::is_empty) {
            self.kept.remove(&owner);
        }
    }
}
