//! Serial work: the last part of a job, which only one core of its station can do at a time.
//!
//! ```text
//! core taken ─▶ parallel part ─▶ wait for the lock ─▶ serial part ─▶ core free
//! ```
//!
//! The lock is FIFO, and a job keeps its core while it waits for the lock.

use std::collections::BTreeMap;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{JobId, VisitTable};

use super::Engine;
use crate::swarm::runtime::meter::layout::Metered;
use crate::swarm::{Event, Part, Ports, StationId};

/// The lock of each station, and the serial parts of the jobs in service.
#[derive(Clone, Debug, Default)]
pub(in crate::swarm) struct SerialLocks {
    /// The serial demand of the job that starts next.
    next: Option<SimDuration>,
    /// By job slot.
    parts: Vec<Option<SerialPart>>,
    /// By station: when its lock is free again.
    free_at: BTreeMap<StationId, SimTime>,
    /// By station: the time in the window during which its lock is held.
    busy_ns: BTreeMap<StationId, u64>,
    /// The stations that are stopped and keep their work.
    paused: BTreeMap<StationId, Pause>,
}

/// The serial part of a job in service.
#[derive(Clone, Copy, Debug)]
struct SerialPart {
    /// The demand of the parallel part, which comes first.
    parallel: SimDuration,
    demand: SimDuration,
    /// When the job gets the lock. Unknown during the parallel part.
    begins_at: Option<SimTime>,
}

#[derive(Clone, Copy, Debug)]
struct Pause {
    since: SimTime,
    speed: f64,
}

/// How the scheduled instants of a station move when it restarts or changes its speed.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct Shift {
    from: SimTime,
    to: SimTime,
    stretch: f64,
}

impl Shift {
    fn moved(self, instant: SimTime) -> SimTime {
        if instant <= self.from { instant } else { self.to + (instant - self.from).scaled(self.stretch) }
    }
}

impl SerialLocks {
    /// The longest time in the window for which any one lock is held.
    pub(in crate::swarm) fn busy_ns_max(&self) -> Option<u64> {
        self.busy_ns.values().copied().max()
    }

    /// Sets the serial demand of the job that starts next.
    pub(in crate::swarm) fn set_next(&mut self, demand: SimDuration) {
        self.next = Some(demand);
    }

    /// Splits the demand of a job that starts. Returns its parallel part.
    pub(in crate::swarm) fn parallel_part(&mut self, job: JobId, demand: SimDuration) -> SimDuration {
        let serial = self.next.take();
        let parallel = demand.saturating_sub(serial.unwrap_or_default());
        *self.part(job) = serial.map(|demand| SerialPart { parallel, demand, begins_at: None });
        parallel
    }

    /// Updates the slot of a job that has moved after an interruption. Returns the demand to redo if the job loses its
    /// progress.
    pub(in crate::swarm) fn move_job(
        &mut self,
        from: JobId,
        to: JobId,
        keeps_work: bool,
    ) -> Option<SimDuration> {
        let mut part = self.part(from).take()?;
        if !keeps_work {
            part.begins_at = None;
        }
        *self.part(to) = Some(part);
        (!keeps_work).then_some(part.parallel)
    }

    /// Stops a station that runs at `speed`. With `keeps_work` its jobs keep their order at the lock. Otherwise the
    /// lock is released.
    pub(in crate::swarm) fn stop(&mut self, station: StationId, now: SimTime, speed: f64, keeps_work: bool) {
        if keeps_work {
            self.paused.insert(station, Pause { since: now, speed });
        } else {
            self.free_at.remove(&station);
        }
    }

    /// Restarts a station at `speed`. Returns the shift of the lock's schedule, if the station has kept its work.
    pub(in crate::swarm) fn restart(
        &mut self,
        station: StationId,
        now: SimTime,
        speed: f64,
    ) -> Option<Shift> {
        let pause = self.paused.remove(&station)?;
        Some(self.shift_lock(station, Shift { from: pause.since, to: now, stretch: pause.speed / speed }))
    }

    /// Multiplies the speed of a station by `factor`. Returns the shift of the lock's schedule.
    pub(in crate::swarm) fn change_speed(&mut self, station: StationId, now: SimTime, factor: f64) -> Shift {
        self.shift_lock(station, Shift { from: now, to: now, stretch: 1.0 / factor })
    }

    /// Moves the instant at which a job in service gets the lock.
    pub(in crate::swarm) fn shift_acquisition(&mut self, job: JobId, shift: Shift) {
        if let Some(part) = self.part(job) {
            part.begins_at = part.begins_at.map(|begins_at| shift.moved(begins_at));
        }
    }

    fn shift_lock(&mut self, station: StationId, shift: Shift) -> Shift {
        if let Some(free_at) = self.free_at.get_mut(&station) {
            *free_at = shift.moved(*free_at);
        }
        shift
    }

    fn part(&mut self, job: JobId) -> &mut Option<SerialPart> {
        if self.parts.len() <= job.index() {
            self.parts.resize(job.index() + 1, None);
        }
        &mut self.parts[job.index()]
    }
}

/// Queues a job for the lock if its parallel part has just ended. Returns whether the job continues.
pub(in crate::swarm) fn continue_under_lock<P: Ports>(engine: &mut Engine<P>, job: JobId) -> bool {
    let Some(part) = engine.locks.as_mut().and_then(|locks| locks.part(job).take()) else { return false };
    let now = engine.now();
    let entry = *engine.stations.jobs.get(job);
    let (station, task) = (entry.station(), entry.message.task);
    if let Some(begins_at) = part.begins_at {
        engine.charge_until(task, begins_at.min(now), Part::StationWait);
        return false;
    }
    engine.charge(task, Part::StationService);
    let demand = engine.at_current_speed(station, job, part.demand);
    engine.counters.add_cpu(now, entry.message.kind, demand);
    let locks = engine.locks.as_mut().expect("the job has a serial part");
    let begins_at = locks.free_at.get(&station).map_or(now, |free_at| now.max(*free_at));
    let ends_at = begins_at + demand;
    locks.free_at.insert(station, ends_at);
    *locks.busy_ns.entry(station).or_default() += engine.settings.window.overlap_ns(begins_at, ends_at);
    *locks.part(job) = Some(SerialPart { begins_at: Some(begins_at), ..part });
    if let Some(meter) = engine.meter.get_mut() {
        meter.add_work(Metered::Serial, now..now + demand);
    }
    engine.stations.jobs.visit_mut(job).demand = ends_at - entry.visit.began_at;
    engine.calendar.schedule(ends_at, Event::Served { station, job });
    true
}

/// Charges the time that a job in service has waited for the lock, up to `until`, as a wait.
pub(in crate::swarm) fn charge_lock_wait<P: Ports>(engine: &mut Engine<P>, job: JobId, until: SimTime) {
    let part = engine.locks.as_mut().and_then(|locks| *locks.part(job));
    if let Some(begins_at) = part.and_then(|part| part.begins_at) {
        engine.charge_until(engine.message(job).task, begins_at.min(until), Part::StationWait);
    }
}
