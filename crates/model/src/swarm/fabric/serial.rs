//! Serial: the end of a job that only one core of its station can do at a time, under a lock.
//!
//! ```text
//! core taken ─▶ what all cores can do at once ─▶ wait for the lock ─▶ what one can do at a time ─▶ core free
//! ```
//!
//! The lock is given first come, first served, and the core stays taken while its job waits. So more cores bring less
//! than more of them would do apart: they queue.

use std::collections::BTreeMap;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{JobId, VisitTable};

use super::Fabric;
use crate::swarm::{Event, Part, Ports, StationId};

/// The locks of a run, and what is done under them.
#[derive(Clone, Debug, Default)]
pub(super) struct SerialWork {
    /// Of the job whose demand its plane tells now.
    next: Option<SimDuration>,
    /// By the place of their jobs.
    parts: Vec<Option<SerialPart>>,
    /// By station: when its lock is free again.
    free_at: BTreeMap<StationId, SimTime>,
    /// By station: the time in the window for which its lock is taken.
    busy_ns: BTreeMap<StationId, u64>,
    /// By station that has stopped and keeps its work: since when, and its speed then.
    stopped: BTreeMap<StationId, (SimTime, f64)>,
}

/// The serial part of a job in service.
#[derive(Clone, Copy, Debug)]
struct SerialPart {
    /// What comes before it.
    parallel: SimDuration,
    demand: SimDuration,
    /// When it gets the lock, if that is known.
    begins_at: Option<SimTime>,
}

/// How what is to come at a station moves when it goes on, or changes its speed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Shift {
    from: SimTime,
    to: SimTime,
    stretch: f64,
}

impl Shift {
    fn moved(self, instant: SimTime) -> SimTime {
        if instant <= self.from { instant } else { self.to + (instant - self.from).scaled(self.stretch) }
    }
}

impl SerialWork {
    /// The time in the window for which the busiest lock is taken.
    pub(super) fn busy_ns_max(&self) -> Option<u64> {
        self.busy_ns.values().copied().max()
    }

    fn part(&mut self, job: JobId) -> &mut Option<SerialPart> {
        if self.parts.len() <= job.index() {
            self.parts.resize(job.index() + 1, None);
        }
        &mut self.parts[job.index()]
    }

    fn move_lock(&mut self, station: StationId, shift: Shift) {
        if let Some(free_at) = self.free_at.get_mut(&station) {
            *free_at = shift.moved(*free_at);
        }
    }
}

impl<P: Ports> Fabric<P> {
    /// Of the job whose demand the plane tells now, the last `part` is done by one core of its station at a time. For
    /// stations that serve in order.
    pub fn end_serially(&mut self, part: SimDuration) {
        if !part.is_zero() {
            self.serial.get_or_insert_default().next = Some(part);
        }
    }

    /// A job's service begins. Returns what it does before its serial part.
    pub(super) fn before_serial_part(&mut self, job: JobId, demand: SimDuration) -> SimDuration {
        let Some(serial) = &mut self.serial else { return demand };
        let Some(part) = serial.next.take() else {
            *serial.part(job) = None;
            return demand;
        };
        let parallel = demand.saturating_sub(part);
        *serial.part(job) = Some(SerialPart { parallel, demand: part, begins_at: None });
        parallel
    }

    /// Whether a job that has been served has its serial part before it. It gets the lock in its turn.
    pub(super) fn goes_on_serially(&mut self, job: JobId) -> bool {
        let Some(part) = self.serial.as_mut().and_then(|serial| serial.part(job).take()) else {
            return false;
        };
        let now = self.now();
        let entry = self.plant.jobs.get(job);
        let (station, task, came_at) = (entry.station(), entry.message.task, entry.visit.began_at);
        if let Some(begins_at) = part.begins_at {
            self.charge(task, begins_at.min(now), Part::StationWait);
            return false;
        }
        self.charge(task, now, Part::StationService);
        let demand = self.under_faults(station, job, part.demand);
        if self.settings.window.contains(now) {
            let kind = self.message(job).kind;
            self.traffic.cpu_ns_by_kind[kind.index()] += demand.as_ns();
        }
        let serial = self.serial.as_mut().expect("a job has a serial part");
        let begins_at = serial.free_at.get(&station).map_or(now, |free_at| now.max(*free_at));
        let ends_at = begins_at + demand;
        serial.free_at.insert(station, ends_at);
        *serial.busy_ns.entry(station).or_default() += self.settings.window.overlap_ns(begins_at, ends_at);
        *serial.part(job) = Some(SerialPart { begins_at: Some(begins_at), ..part });
        self.plant.jobs.visit_mut(job).demand = ends_at - came_at;
        self.calendar.schedule(ends_at, Event::Served { station, job });
        true
    }

    /// A job in service has got another place, since its station has failed or changed its speed. Returns what it has to
    /// do again, if it loses what was done.
    pub(super) fn move_serial_part(
        &mut self,
        from: JobId,
        to: JobId,
        keeps_work: bool,
    ) -> Option<SimDuration> {
        let serial = self.serial.as_mut()?;
        let mut part = serial.part(from).take()?;
        if !keeps_work {
            part.begins_at = None;
        }
        *serial.part(to) = Some(part);
        (!keeps_work).then_some(part.parallel)
    }

    /// What a job in service has waited for its lock until `until` is no service.
    pub(super) fn charge_lock(&mut self, job: JobId, until: SimTime) {
        let part = self.serial.as_mut().and_then(|serial| *serial.part(job));
        if let Some(begins_at) = part.and_then(|part| part.begins_at) {
            self.charge(self.message(job).task, begins_at.min(until), Part::StationWait);
        }
    }

    /// A station stops: nobody has its lock any more, or all keep their turn.
    pub(super) fn stop_lock(&mut self, station: StationId, keeps_work: bool) {
        let (now, speed) = (self.now(), self.speed_of_station(station));
        let Some(serial) = &mut self.serial else { return };
        if keeps_work {
            serial.stopped.insert(station, (now, speed));
        } else {
            serial.free_at.remove(&station);
        }
    }

    /// A station is back. Returns how the turns of those who keep them move.
    pub(super) fn go_on_with_lock(&mut self, station: StationId) -> Option<Shift> {
        let (now, speed) = (self.now(), self.speed_of_station(station));
        let serial = self.serial.as_mut()?;
        let (from, former_speed) = serial.stopped.remove(&station)?;
        let shift = Shift { from, to: now, stretch: former_speed / speed };
        serial.move_lock(station, shift);
        Some(shift)
    }

    /// A station becomes faster or slower by a factor, and so does what is done under its lock. Returns how turns move.
    pub(super) fn change_speed_of_lock(&mut self, station: StationId, factor: f64) -> Option<Shift> {
        let now = self.now();
        let shift = Shift { from: now, to: now, stretch: 1.0 / factor };
        self.serial.as_mut()?.move_lock(station, shift);
        Some(shift)
    }

    /// A job in service gets the lock at another time.
    pub(super) fn move_turn(&mut self, job: JobId, shift: Option<Shift>) {
        let (Some(serial), Some(shift)) = (&mut self.serial, shift) else { return };
        if let Some(part) = serial.part(job) {
            part.begins_at = part.begins_at.map(|begins_at| shift.moved(begins_at));
        }
    }
}
