//! Stopping: how a station stops, goes on, and changes its speed, and what becomes of its jobs.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::JobId;

use super::Fabric;
use super::faults::Stop;
use crate::swarm::state::job::Stage;
use crate::swarm::{Event, Part, Ports, Recorder, StationId};

impl<P: Ports> Fabric<P> {
    /// The jobs that a station serves.
    fn in_service(&self, station: StationId) -> Vec<JobId> {
        let faults = self.faults.as_ref().expect("only what has failed is asked for");
        let is_served = |job: &crate::swarm::state::job::Job| {
            job.stage.is_at_station() && job.station() == station && job.visit.is_in_service()
        };
        match faults.serving.get(station.index()).filter(|_| !self.is_at_gate(station)) {
            Some(job) if *job == JobId::NONE => Vec::new(),
            Some(job) => Some(*job).filter(|job| is_served(self.plant.jobs.get(*job))).into_iter().collect(),
            None => self.plant.jobs.iter().filter(|(_, job)| is_served(job)).map(|(id, _)| id).collect(),
        }
    }

    /// A station stops.
    pub(super) fn stop(&mut self, station: StationId, keeps_work: bool) {
        let now = self.now();
        let faults = self.faults.as_mut().expect("a fault stops it");
        let stop = faults.stopped.entry(station).or_default();
        stop.count += 1;
        if stop.count > 1 {
            return;
        }
        stop.keeps_work = keeps_work;
        if self.is_provider(station) {
            return self.fail_all_calls();
        }
        if self.plant.pause_shared(now, station, true) {
            return;
        }
        for job in self.in_service(station) {
            self.interrupt(station, job, keeps_work);
        }
        if !keeps_work {
            self.lose_waiting_messages(station);
        }
        self.stop_lock(station, keeps_work);
        let blocked_count = self.plant.block(station);
        let faults = self.faults.as_mut().expect("a fault stops it");
        faults.stopped.entry(station).or_default().blocked_count = blocked_count;
    }

    /// A job is interrupted: it begins anew, or goes on, when its station is back.
    fn interrupt(&mut self, station: StationId, job: JobId, keeps_work: bool) {
        let now = self.now();
        let entry = self.plant.jobs.get(job);
        let (stage, task, full, began_at) =
            (entry.stage, entry.message.task, entry.visit.demand, entry.visit.began_at);
        let is_decision = stage == Stage::Deciding;
        let needs_others = is_decision && !self.is_at_gate(station) && self.release_needs(job);
        self.charge_lock(job, now);
        self.charge(
            task,
            now,
            if is_decision { self.part_of_decision(station) } else { Part::StationService },
        );
        let left = self.plant.interrupt(now, station, job);
        if !keeps_work {
            self.recorder.on_redone(now, now - began_at);
        }
        // What is held by others has no event of its own.
        let former = job;
        let job = if needs_others { job } else { self.plant.jobs.leave_behind(job) };
        let redone = self.move_serial_part(former, job, keeps_work);
        self.plant.jobs.get_mut(job).has_begun = true;
        let demand = if keeps_work { left } else { full };
        let faults = self.faults.as_mut().expect("a fault stops it");
        // At full speed: which speed is left when the station is back, nobody knows yet.
        let demand = faults.speeds.get(&station).map_or(demand, |speed| demand.scaled(*speed));
        let demand = redone.unwrap_or(demand);
        faults.stopped.entry(station).or_default().interrupted.push((job, demand));
    }

    fn part_of_decision(&self, station: StationId) -> Part {
        if self.is_at_gate(station) { Part::Human } else { Part::Decide }
    }

    /// Messages that wait at a station are lost with it; their senders send them again.
    fn lose_waiting_messages(&mut self, station: StationId) {
        for job in self.plant.waiting(station) {
            if self.stage(job) == Stage::Handling {
                let (job, _) = self.withdraw(station, job);
                self.rest_message(job);
            }
        }
    }

    /// A station is back.
    pub(super) fn go_on(&mut self, station: StationId) {
        let now = self.now();
        let faults = self.faults.as_mut().expect("a fault has stopped it");
        let Some(stop) = faults.stopped.get_mut(&station) else { return };
        stop.count -= 1;
        if stop.count > 0 {
            return;
        }
        let Stop { blocked_count, interrupted, keeps_work, .. } =
            faults.stopped.remove(&station).unwrap_or_default();
        if self.is_provider(station) {
            return;
        }
        if self.plant.pause_shared(now, station, false) {
            if let Some((at, event)) = self.plant.next_shared(station) {
                self.calendar.schedule(at, event);
            }
            return;
        }
        let shift = self.go_on_with_lock(station);
        for (job, demand) in interrupted {
            self.move_turn(job, shift);
            if !keeps_work && self.stage(job) == Stage::Deciding {
                self.read_record(self.message(job).task);
            }
            self.begin_anew(station, job, demand);
        }
        self.freed.extend(std::iter::repeat_n(station, blocked_count as usize));
    }

    /// An interrupted job is served again.
    fn begin_anew(&mut self, station: StationId, job: JobId, demand: SimDuration) {
        let now = self.now();
        let entry = self.plant.jobs.get_mut(job);
        entry.has_begun = false;
        let (stage, task) = (entry.stage, entry.message.task);
        self.charge(task, now, Part::Retry);
        let is_held = stage == Stage::Deciding && self.is_mind_held(job);
        let is_passed_on = stage == Stage::Deciding && self.is_doomed(task);
        let demand = if is_held || is_passed_on { SimDuration::ZERO } else { demand };
        let demand = self.under_faults(station, job, demand);
        let end = self.plant.go_on(now, station, job, demand);
        if is_held {
            return self.begin_held(job);
        }
        self.calendar.schedule(end, Event::Served { station, job });
    }

    /// A station becomes faster or slower by a factor, from the middle of what it serves.
    pub(super) fn change_speed(&mut self, station: StationId, factor: f64) {
        let now = self.now();
        let faults = self.faults.as_mut().expect("a fault slows it");
        let speed = faults.speeds.entry(station).or_insert(1.0);
        *speed *= factor;
        if (*speed - 1.0).abs() < 1e-9 {
            faults.speeds.remove(&station);
        }
        if self.is_stopped(station) || self.plant.is_shared(station) || self.is_batched(station) {
            return;
        }
        let shift = self.change_speed_of_lock(station, factor);
        for former in self.in_service(station) {
            let is_decision = self.stage(former) == Stage::Deciding && !self.is_at_gate(station);
            if is_decision && self.awaits_others(former) {
                continue;
            }
            let left = self.plant.interrupt(now, station, former).scaled(1.0 / factor);
            let job = self.plant.jobs.leave_behind(former);
            if is_decision {
                self.move_decision(job);
            }
            self.move_serial_part(former, job, true);
            self.move_turn(job, shift);
            // At the new speed already.
            self.under_faults(station, job, SimDuration::ZERO);
            let end = self.plant.go_on(now, station, job, left);
            self.calendar.schedule(end, Event::Served { station, job });
        }
    }
}
