//! What happens to the jobs of a station that stops, restarts or changes its speed.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::JobId;

use super::Affected;
use crate::swarm::runtime::decisions::part_of_work;
use crate::swarm::runtime::engine::{Engine, locks};
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{Event, Part, Ports, Recorder, StationId};

/// The stopped stations.
#[derive(Debug, Default)]
pub(super) struct Stops {
    stations: BTreeMap<StationId, Stop>,
    /// One entry for each idle core of a station that has restarted.
    freed_cores: Vec<StationId>,
}

#[derive(Debug)]
struct Stop {
    /// The number of faults that stop the station.
    fault_count: u32,
    keeps_work: bool,
    idle_core_count: u32,
    interrupted: Vec<Interrupted>,
}

/// A job that was in service when its station stopped.
#[derive(Clone, Copy, Debug)]
struct Interrupted {
    job: JobId,
    /// At full speed, because the speed at the restart is not known yet.
    demand: SimDuration,
}

impl Stops {
    pub(super) fn take_freed_core(&mut self) -> Option<StationId> {
        self.freed_cores.pop()
    }

    pub(super) fn interrupted(&self, station: StationId) -> impl Iterator<Item = JobId> {
        self.stations.get(&station).into_iter().flat_map(|stop| &stop.interrupted).map(|entry| entry.job)
    }

    pub(super) fn stop<P: Ports>(&mut self, run: &mut Affected<'_, P>, station: StationId, keeps_work: bool) {
        let new = Stop { fault_count: 0, keeps_work, idle_core_count: 0, interrupted: Vec::new() };
        let stop = self.stations.entry(station).or_insert(new);
        stop.fault_count += 1;
        if stop.fault_count > 1 {
            return;
        }
        run.engine.outages.present().stop(station, keeps_work);
        if run.decisions.is_provider(station) {
            return run.decisions.calls.present().fail_all(run.engine);
        }
        let now = run.engine.now();
        if run.engine.plant.pause_shared(now, station, true) {
            return;
        }
        for job in in_service(run.engine, station) {
            stop.interrupted.push(interrupt(run, station, job, keeps_work));
        }
        if !keeps_work {
            lose_queued_messages(run, station);
        }
        let speed = run.engine.outages.present().speed(station).unwrap_or(1.0);
        if let Some(locks) = &mut run.engine.locks {
            locks.stop(station, now, speed, keeps_work);
        }
        stop.idle_core_count = run.engine.plant.block(station);
    }

    pub(super) fn restart<P: Ports>(&mut self, run: &mut Affected<'_, P>, station: StationId) {
        let Some(stop) = self.stations.get_mut(&station) else { return };
        stop.fault_count -= 1;
        if stop.fault_count > 0 {
            return;
        }
        let stop = self.stations.remove(&station).expect("the station is stopped");
        run.engine.outages.present().restart(station);
        if run.decisions.is_provider(station) {
            return;
        }
        let now = run.engine.now();
        if run.engine.plant.pause_shared(now, station, false) {
            return run.engine.schedule_shared(station);
        }
        let speed = run.engine.outages.present().speed(station).unwrap_or(1.0);
        let shift = run.engine.locks.as_mut().and_then(|locks| locks.restart(station, now, speed));
        for entry in stop.interrupted {
            if let Some((locks, shift)) = run.engine.locks.as_mut().zip(shift) {
                locks.shift_turn(entry.job, shift);
            }
            if !stop.keeps_work && run.engine.stage(entry.job) == Stage::Deciding {
                run.decisions.read_record(run.engine, run.engine.message(entry.job).task);
            }
            resume(run, station, entry);
        }
        self.freed_cores.extend(std::iter::repeat_n(station, stop.idle_core_count as usize));
    }
}

/// Multiplies the speed of a station by `factor`, also for the jobs in service.
pub(super) fn change_speed<P: Ports>(run: &mut Affected<'_, P>, station: StationId, factor: f64) {
    let Affected { engine, decisions, .. } = run;
    let outages = engine.outages.present();
    outages.multiply_speed(station, factor);
    let is_batched = decisions.is_provider(station) && decisions.calls.present().provider().is_batched();
    if outages.is_stopped(station) || engine.plant.is_shared(station) || is_batched {
        return;
    }
    let now = engine.now();
    let shift = engine.locks.as_mut().map(|locks| locks.change_speed(station, now, factor));
    for former in in_service(engine, station) {
        let is_of_agent = engine.stage(former) == Stage::Deciding && !engine.is_at_gate(station);
        if is_of_agent && decisions.is_blocked(engine, former) {
            continue;
        }
        let remaining = engine.plant.interrupt(now, station, former).scaled(1.0 / factor);
        let job = engine.plant.jobs.leave_behind(former);
        if is_of_agent {
            decisions.move_decision(engine, job);
        }
        if let Some((locks, shift)) = engine.locks.as_mut().zip(shift) {
            locks.move_job(former, job, true);
            locks.shift_turn(job, shift);
        }
        // This records the job's new slot. The remaining time is already scaled.
        engine.at_current_speed(station, job, SimDuration::ZERO);
        let ends_at = engine.plant.go_on(now, station, job, remaining);
        engine.calendar.schedule(ends_at, Event::Served { station, job });
    }
}

fn in_service<P: Ports>(engine: &Engine<P>, station: StationId) -> Vec<JobId> {
    let jobs = &engine.plant.jobs;
    let is_served =
        |job: &Job| job.stage.is_at_station() && job.station() == station && job.visit.is_in_service();
    let last = engine.outages.get().and_then(|outages| outages.last_started(station));
    match last.filter(|_| !engine.is_at_gate(station)) {
        Some(job) => Vec::from_iter((job != JobId::NONE && is_served(jobs.get(job))).then_some(job)),
        None => jobs.iter().filter(|(_, job)| is_served(job)).map(|(id, _)| id).collect(),
    }
}

fn interrupt<P: Ports>(
    run: &mut Affected<'_, P>,
    station: StationId,
    former: JobId,
    keeps_work: bool,
) -> Interrupted {
    let Affected { engine, decisions, .. } = run;
    let (now, Job { stage, message, visit, .. }) = (engine.now(), *engine.plant.jobs.get(former));
    let is_of_agent = stage == Stage::Deciding && !engine.is_at_gate(station);
    let was_blocked = is_of_agent && decisions.is_blocked(engine, former);
    if is_of_agent {
        decisions.cancel(engine, former);
    }
    locks::charge_lock_wait(engine, former, now);
    let part = if stage == Stage::Deciding { part_of_work(engine, station) } else { Part::StationService };
    engine.charge(message.task, part);
    let remaining = engine.plant.interrupt(now, station, former);
    if !keeps_work {
        engine.recorder.on_redone(now, now - visit.began_at);
    }
    // No event refers to a blocked decision, so it keeps its slot.
    let job = if was_blocked { former } else { engine.plant.jobs.leave_behind(former) };
    let parallel_part = engine.locks.as_mut().and_then(|locks| locks.move_job(former, job, keeps_work));
    let demand = if keeps_work { remaining } else { visit.demand };
    let demand = engine.outages.present().speed(station).map_or(demand, |speed| demand.scaled(speed));
    Interrupted { job, demand: parallel_part.unwrap_or(demand) }
}

/// Drops the messages in the queue of a station. Their senders retry.
fn lose_queued_messages<P: Ports>(run: &mut Affected<'_, P>, station: StationId) {
    for job in run.engine.plant.waiting(station) {
        if run.engine.stage(job) == Stage::Handling {
            run.engine.withdraw(station, job);
            let moved = run.engine.plant.jobs.leave_behind(job);
            run.messaging.back_off(run.engine, moved);
        }
    }
}

fn resume<P: Ports>(run: &mut Affected<'_, P>, station: StationId, interrupted: Interrupted) {
    let Affected { engine, decisions, .. } = run;
    let Interrupted { job, demand } = interrupted;
    let (is_decision, task) = (engine.stage(job) == Stage::Deciding, engine.message(job).task);
    engine.charge(task, Part::Retry);
    let blocks = is_decision && decisions.blocks_agent(engine, job);
    let demand = if blocks || (is_decision && engine.is_aborted(task)) { SimDuration::ZERO } else { demand };
    let demand = engine.at_current_speed(station, job, demand);
    let ends_at = engine.plant.go_on(engine.now(), station, job, demand);
    match blocks {
        true => decisions.begin_blocked(engine, job),
        false => engine.calendar.schedule(ends_at, Event::Served { station, job }),
    }
}
