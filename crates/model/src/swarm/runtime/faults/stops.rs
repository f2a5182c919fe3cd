//! What happens to the jobs of a station that stops, restarts or changes its speed.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::JobId;

use super::Affected;
use crate::swarm::runtime::calls::CallRequest;
use crate::swarm::runtime::engine::{Engine, locks};
use crate::swarm::runtime::execution::processing_component;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::{AgentId, Event, Part, Ports, Recorder, StationId};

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
    /// The demand at full speed, because the station's speed at the restart is not known yet.
    demand: SimDuration,
    /// The rest of its model call, if it keeps that work.
    call: Option<CallRequest>,
    /// The time and the fraction of a model call that it had received. They are lost if it restarts.
    spent: SimDuration,
    done_ratio: Option<f64>,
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
        if run.executor.is_model_server(station) {
            return run.executor.calls.present().fail_all(run.engine, station);
        }
        let now = run.engine.now();
        if run.engine.stations.pause_shared(now, station, true) {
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
        stop.idle_core_count = run.engine.stations.block(station);
        let is_missed = |run: &Affected<'_, P>, job: &Job| {
            job.stage == Stage::Handling && run.messaging.is_missed(run.engine, &job.message)
        };
        self.evict(run, station, is_missed);
    }

    /// Lets a stalled station of an agent lose the work that it has kept.
    pub(super) fn turn_into_crash<P: Ports>(&mut self, run: &mut Affected<'_, P>, station: StationId) {
        let Some(stop) = self.stations.get_mut(&station).filter(|stop| stop.keeps_work) else { return };
        let Affected { engine, executor, .. } = run;
        stop.keeps_work = false;
        engine.outages.present().stop(station, false);
        for entry in &mut stop.interrupted {
            if engine.stage(entry.job) != Stage::Executing {
                continue;
            }
            if executor.runs_body(engine, entry.job) {
                executor.cancel(engine, entry.job);
                executor.bodies.present().resume(engine, AgentId(station.0 / 2));
            }
            entry.call = None;
            executor.discard_work(engine, engine.message(entry.job).task, entry.done_ratio);
            engine.recorder.on_redone(engine.now(), entry.spent);
        }
    }

    /// Returns the messages at a stopped station for which `is_evicted` holds to their senders.
    pub(super) fn evict<P: Ports>(
        &mut self,
        run: &mut Affected<'_, P>,
        station: StationId,
        is_evicted: impl Fn(&Affected<'_, P>, &Job) -> bool,
    ) {
        let Some(stop) = self.stations.get_mut(&station) else { return };
        let begun =
            stop.interrupted.extract_if(.., |entry| is_evicted(run, run.engine.stations.jobs.get(entry.job)));
        for Interrupted { job, .. } in begun.collect::<Vec<_>>() {
            let now = run.engine.now();
            run.engine.stations.resume(now, station, job, SimDuration::ZERO);
            run.engine.stations.depart(now, station, job);
            stop.idle_core_count += 1;
            run.messaging.back_off(run.engine, job);
        }
        evict_queued(run, station, is_evicted);
    }

    /// Restarts a station whatever its faults, but without its queued messages.
    pub(super) fn drain<P: Ports>(&mut self, run: &mut Affected<'_, P>, station: StationId) {
        lose_queued_messages(run, station);
        self.stations.entry(station).and_modify(|stop| stop.fault_count = 1);
        self.restart(run, station);
    }

    pub(super) fn restart<P: Ports>(&mut self, run: &mut Affected<'_, P>, station: StationId) {
        let Some(stop) = self.stations.get_mut(&station) else { return };
        stop.fault_count -= 1;
        if stop.fault_count > 0 {
            return;
        }
        let stop = self.stations.remove(&station).expect("the station is stopped");
        run.engine.outages.present().restart(station);
        if run.executor.is_model_server(station) {
            return;
        }
        let now = run.engine.now();
        if run.engine.stations.pause_shared(now, station, false) {
            return run.engine.schedule_shared(station);
        }
        let speed = run.engine.outages.present().speed(station).unwrap_or(1.0);
        let shift = run.engine.locks.as_mut().and_then(|locks| locks.restart(station, now, speed));
        for entry in stop.interrupted {
            if let Some((locks, shift)) = run.engine.locks.as_mut().zip(shift) {
                locks.shift_acquisition(entry.job, shift);
            }
            if !stop.keeps_work && run.engine.stage(entry.job) == Stage::Executing {
                run.executor.read_record(run.engine, run.engine.message(entry.job).task);
            }
            resume(run, station, entry, stop.keeps_work);
        }
        let needed_count = match run.engine.stations.is_unlimited(station) {
            true => run.engine.stations.unblock_idle(station, stop.idle_core_count),
            false => stop.idle_core_count,
        };
        self.free_cores(station, needed_count);
    }

    pub(super) fn free_cores(&mut self, station: StationId, count: u32) {
        self.freed_cores.extend(std::iter::repeat_n(station, count as usize));
    }
}

/// Multiplies the speed of a station by `factor`, also for the jobs in service.
pub(super) fn change_speed<P: Ports>(run: &mut Affected<'_, P>, station: StationId, factor: f64) {
    let Affected { engine, executor, .. } = run;
    let outages = engine.outages.present();
    outages.multiply_speed(station, factor);
    let (is_stopped, speed) = (outages.is_stopped(station), outages.speed(station).unwrap_or(1.0));
    if let Some(meter) = engine.meter.get_mut() {
        meter.note_speed(engine.calendar.now(), station, engine.stations.staff(station), speed);
    }
    let is_batched = executor.is_model_server(station) && {
        let calls = executor.calls.present();
        calls.change_fleet(engine, station, |fleet, now| fleet.change_speed(now, factor))
            || calls.server(station).is_batched()
    };
    if is_stopped || engine.stations.is_shared(station) || is_batched {
        return;
    }
    let now = engine.now();
    let shift = engine.locks.as_mut().map(|locks| locks.change_speed(station, now, factor));
    for old_slot in in_service(engine, station) {
        let is_agent_step = engine.stage(old_slot) == Stage::Executing && !engine.is_at_gate(station);
        if is_agent_step && executor.is_blocked(engine, old_slot) {
            if let Some(call) = executor.call_of(engine, old_slot) {
                executor.calls.present().change_speed(engine, call, factor);
            }
            continue;
        }
        let remaining = engine.interrupt(station, old_slot).scaled(1.0 / factor);
        let job = engine.stations.jobs.relocate(old_slot);
        if is_agent_step {
            executor.move_execution(engine, job);
        }
        if let Some((locks, shift)) = engine.locks.as_mut().zip(shift) {
            locks.move_job(old_slot, job, true);
            locks.shift_acquisition(job, shift);
        }
        // This records the job's new slot. The remaining time is already scaled.
        engine.at_current_speed(station, job, SimDuration::ZERO);
        let ends_at = engine.stations.resume(now, station, job, remaining);
        engine.calendar.schedule(ends_at, Event::Served { station, job });
    }
}

fn in_service<P: Ports>(engine: &Engine<P>, station: StationId) -> Vec<JobId> {
    let jobs = &engine.stations.jobs;
    let is_served =
        |job: &Job| job.stage.is_at_station() && job.station() == station && job.visit.is_in_service();
    let last = engine.outages.get().and_then(|outages| outages.last_started(station));
    match last.filter(|_| !engine.is_at_gate(station) && !engine.stations.is_unlimited(station)) {
        Some(job) => Vec::from_iter((job != JobId::NONE && is_served(jobs.get(job))).then_some(job)),
        None => jobs.iter().filter(|(_, job)| is_served(job)).map(|(id, _)| id).collect(),
    }
}

fn interrupt<P: Ports>(
    run: &mut Affected<'_, P>,
    station: StationId,
    old_slot: JobId,
    keeps_work: bool,
) -> Interrupted {
    let Affected { engine, executor, .. } = run;
    engine.end_wait_for_host(old_slot, engine.now());
    let (now, Job { stage, message, visit, .. }) = (engine.now(), *engine.stations.jobs.get(old_slot));
    let is_agent_step = stage == Stage::Executing && !engine.is_at_gate(station);
    let was_blocked = is_agent_step && executor.is_blocked(engine, old_slot);
    let call = (was_blocked && keeps_work).then(|| executor.rest_of_call(engine, old_slot)).flatten();
    let done_ratio = is_agent_step.then(|| executor.done_ratio(engine, old_slot)).flatten();
    let is_discarded = is_agent_step && !keeps_work;
    // A body that keeps its work only pauses.
    if is_agent_step && !(keeps_work && executor.runs_body(engine, old_slot)) {
        executor.cancel(engine, old_slot);
    }
    locks::charge_lock_wait(engine, old_slot, now);
    let part =
        if stage == Stage::Executing { processing_component(engine, station) } else { Part::StationService };
    engine.charge(message.task, part);
    if is_discarded {
        executor.discard_work(engine, message.task, done_ratio);
    }
    let remaining = engine.interrupt(station, old_slot);
    let mut whole = visit.demand;
    if !keeps_work {
        engine.recorder.on_redone(now, now - visit.began_at);
        if let Some(supervision) = executor.supervision.get_mut() {
            whole = supervision.cancel(engine, executor.calls.present(), old_slot).unwrap_or(whole);
        }
    }
    // No event refers to a blocked execution, so it keeps its slot.
    let job = if was_blocked { old_slot } else { engine.stations.jobs.relocate(old_slot) };
    let parallel_part = engine.locks.as_mut().and_then(|locks| locks.move_job(old_slot, job, keeps_work));
    let demand = if keeps_work { remaining } else { whole };
    let demand = engine.outages.present().speed(station).map_or(demand, |speed| demand.scaled(speed));
    if is_discarded
        && let Some(followers) = executor.knowledge.get_mut().and_then(|all| all.take_followers(message.task))
    {
        executor.release_followers(engine, followers, None);
    }
    Interrupted {
        job,
        demand: parallel_part.unwrap_or(demand),
        call,
        spent: now.since(visit.began_at),
        done_ratio,
    }
}

/// Drops the messages in the queue of a station. Their senders retry.
fn lose_queued_messages<P: Ports>(run: &mut Affected<'_, P>, station: StationId) {
    evict_queued(run, station, |_, job| job.stage == Stage::Handling);
}

fn evict_queued<P: Ports>(
    run: &mut Affected<'_, P>,
    station: StationId,
    is_evicted: impl Fn(&Affected<'_, P>, &Job) -> bool,
) {
    for job in run.engine.stations.waiting(station) {
        if is_evicted(run, run.engine.stations.jobs.get(job)) {
            run.engine.withdraw(station, job);
            let moved = run.engine.stations.jobs.relocate(job);
            run.messaging.back_off(run.engine, moved);
        }
    }
}

fn resume<P: Ports>(
    run: &mut Affected<'_, P>,
    station: StationId,
    interrupted: Interrupted,
    keeps_work: bool,
) {
    let Affected { engine, executor, .. } = run;
    let Interrupted { job, demand, call, .. } = interrupted;
    let (is_execution, task) = (engine.stage(job) == Stage::Executing, engine.message(job).task);
    engine.charge(task, Part::Retry);
    if is_execution && executor.runs_body(engine, job) {
        engine.stations.resume(engine.now(), station, job, SimDuration::ZERO);
        let agent = engine.tasks.get(task).agent().expect("a task is assigned before it is executed");
        return executor.bodies.present().resume(engine, agent);
    }
    let is_limited = engine.attempts.is_some() && is_execution && !keeps_work && !engine.is_at_gate(station);
    let next = (is_limited && !engine.is_aborted(task)).then(|| executor.restart(engine, job, demand));
    let demand = next.flatten().unwrap_or(demand);
    let blocks = is_execution && next != Some(None) && executor.blocks_agent(engine, job);
    let is_abandoned = is_execution && (engine.is_aborted(task) || next == Some(None));
    if is_abandoned && !keeps_work {
        engine.tasks.get_mut(task).skip_work();
    }
    let demand = if blocks || is_abandoned { SimDuration::ZERO } else { demand };
    let demand = engine.at_current_speed(station, job, demand);
    let is_repeated = !keeps_work && !engine.stage(job).is_execution();
    let begins_at = if is_repeated { engine.start_on_host(station, demand) } else { engine.now() };
    let ends_at = engine.stations.resume(begins_at, station, job, demand);
    if let Some(supervision) = executor.supervision.get_mut().filter(|_| is_repeated) {
        supervision.repeat(engine, executor.calls.present(), job);
    }
    match (blocks, call) {
        (true, Some(rest)) => executor.resume_call(engine, job, rest),
        (true, None) => executor.begin_blocked(engine, job),
        (false, _) => engine.calendar.schedule(ends_at, Event::Served { station, job }),
    }
}
