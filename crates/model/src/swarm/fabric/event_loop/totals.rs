//! The end of a run: the conservation checks, and the totals from which the metrics are computed.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{Deadlock, RunCounts, TimeWeightedLevel};

use crate::swarm::conservation::check_conservation;
use crate::swarm::runtime::accounting::poll_spans::Growth;
use crate::swarm::runtime::bodies::{BodyRunner, BodyTotals};
use crate::swarm::runtime::calls::ledger::CallTotals;
use crate::swarm::runtime::engine::{Engine, locks};
use crate::swarm::runtime::execution::Executor;
use crate::swarm::runtime::inboxes::InboxTotals;
use crate::swarm::runtime::meter::Meter;
use crate::swarm::runtime::resources::records::Records;
use crate::swarm::runtime::results::ResultTotals;
use crate::swarm::runtime::workflows::admission::AdmissionTotals;
use crate::swarm::state::agent_group::AgentGrouping;
use crate::swarm::state::job::{Job, Stage};
use crate::swarm::state::peak_utilization::BusyStation;
use crate::swarm::state::station_totals::StationTotals;
use crate::swarm::state::traffic::Traffic;
use crate::swarm::state::workflow::Workflows;
use crate::swarm::task::{Tasks, Tokens};
use crate::swarm::work_event::WorkEvent;
use crate::swarm::{ConservationError, Fabric, Kind, Part, Ports, Recorder, Source, Task, Workload};

/// The totals of a run that has ended.
pub struct RunTotals<R> {
    /// The recorder of the run.
    pub recorder: R,
    /// The counts that the conservation checks compare.
    pub counts: RunCounts,
    /// The statistics of all stations.
    pub stations: StationTotals,
    /// The retained bytes over the window.
    pub state_bytes: TimeWeightedLevel,
    /// The number of distinct pairs of stations that exchanged a message.
    pub link_count: u64,
    /// The relative standard error of `link_count`.
    pub link_error_ratio: f64,
    /// By kind: the messages that were sent in the window.
    pub sent_by_kind: [u64; Kind::COUNT],
    /// By kind: the bytes of those messages.
    pub bytes_by_kind: [u64; Kind::COUNT],
    /// By kind: the CPU time of the jobs that started in the window.
    pub cpu_ns_by_kind: [u64; Kind::COUNT],
    /// The workflows in progress when the window opened and closed.
    pub backlogs: [u64; 2],
    /// The growth of the polls in flight.
    pub poll_growth: Growth,
    /// The most utilized station of each name, except those that execute steps.
    pub busiest: Vec<BusyStation>,
    /// The model calls, if the run has models.
    pub calls: Option<CallTotals>,
    /// The actions of bodies, if the run has any.
    pub bodies: Option<BodyTotals>,
    /// The results of admission control, if the run has it.
    pub admission: Option<AdmissionTotals>,
    /// The posts and turns, if any body posts.
    pub inboxes: Option<InboxTotals>,
    /// The results and their model calls, if their work depends on more than their number.
    pub results: Option<ResultTotals>,
    /// The CPU time of bodies that was counted, but not spent because their agents crashed.
    pub unspent_cpu_ns: u128,
    /// The most agents of a role that get work, if a log binds them to its partitions.
    pub partition_count: Option<u32>,
    /// By role: the mean number of agents for which a step waits in a plane's queue. Empty if no step has waited.
    pub awaited_counts: Vec<f64>,
    /// The tasks that never finish, because they wait for an agent that never returns.
    pub stranded_count: u64,
    /// The deadlock in which the run has ended, if any.
    pub deadlock: Option<Deadlock>,
    /// The work that was offered to each queue, if that was measured.
    pub meter: Option<Meter>,
    /// By kind of record: the time during which an update excluded others. `None` if updates do not exclude each other.
    pub updating_ns: Vec<Option<u128>>,
    /// The longest time for which any one hub's lock was held, if hubs have serial work.
    pub serial_ns: Option<u64>,
}

pub(super) fn close<P: Ports>(
    fabric: Fabric<P>,
    deadlock: Option<Deadlock>,
) -> Result<RunTotals<P::Recorder>, ConservationError> {
    let stranded_count = fabric.faults.get().map_or(0, |faults| match fabric.failover.takeover {
        Some(_) => faults.stranded_at_coordinators(&fabric.engine),
        None => faults.stranded_at_agents(&fabric.engine),
    });
    let Fabric { mut engine, messaging, polling, mut executor, teams, arrivals, results, .. } = fabric;
    if let Some(error) = engine.counters.take_error() {
        return Err(error);
    }
    let mut traffic = messaging.into_traffic();
    let counts = final_counts(&engine, &traffic);
    check_conservation(&counts)?;
    let (now, window) = (engine.now(), engine.settings.window);
    let until = now.min(engine.settings.drain_until);
    let poll_growth = engine.latency.polls().growth();

    let is_open = engine.workload.source() == Source::Open;
    let is_done = is_open && !arrivals.has_next() && counts.in_progress == 0 && now <= window.closes_at();
    if is_done {
        bill_duplicates(&mut engine, &executor);
    }
    charge_jobs(&mut engine, until, executor.may_block());
    executor.bodies.get().inspect(|bodies| bodies.charge_executions(&mut engine));
    engine.latency.charge_open_branches(&mut engine.tasks, until);
    polling.charge_unseen(&mut engine, until);
    // All remaining tasks are waiting in a plane's queue.
    engine.tasks.iter_mut().for_each(|task| task.charge(until, Part::WaitForAgent));
    in_progress(&engine.tasks, &engine.workflows).for_each(|task| engine.recorder.on_censored(until, task));
    engine.close_pools();
    let meter = engine.close_meter();
    let mut stations =
        engine.stations.close(now, AgentGrouping { teams: &teams, speeds: engine.agents.speeds() })?;
    engine.partial_cores.get().inspect(|cores| cores.correct(&mut stations.databases, window));
    let mut busiest = engine.stations.busiest(&stations);
    busiest.extend(engine.hosts.get().map(|hosts| hosts.busiest(window)));
    Ok(RunTotals {
        busiest,
        calls: executor.calls.take().map(|calls| calls.close(&engine, is_done)),
        bodies: executor.bodies.get().map(BodyRunner::totals),
        admission: engine.admission.take().map(|admission| admission.close(now, window)),
        inboxes: engine.inboxes.get().map(|inboxes| inboxes.totals()),
        results: results.get().map(|results| results.totals()),
        unspent_cpu_ns: engine.hosts.get().map_or(0, |hosts| hosts.unspent_ns()),
        partition_count: engine.agents.partition_count,
        awaited_counts: engine.agents.awaited.iter().map(|level| level.mean_to_the_end(window)).collect(),
        stranded_count,
        deadlock,
        meter,
        updating_ns: executor.records.get().map_or_else(Vec::new, Records::updating_ns),
        serial_ns: engine.locks.and_then(|locks| locks.busy_ns_max()),
        stations,
        recorder: engine.recorder,
        backlogs: engine.counters.backlogs(),
        poll_growth,
        counts,
        link_count: traffic.links().count(),
        link_error_ratio: traffic.links().error_ratio(),
        sent_by_kind: traffic.sent_by_kind,
        bytes_by_kind: traffic.bytes_by_kind,
        cpu_ns_by_kind: engine.counters.cpu_ns_by_kind(),
        state_bytes: engine.counters.state_bytes(now),
    })
}

fn final_counts<P: Ports>(engine: &Engine<P>, traffic: &Traffic) -> RunCounts {
    RunCounts {
        sent: traffic.sent,
        delivered: traffic.delivered,
        dropped: traffic.dropped,
        in_flight: engine.stations.jobs.iter().filter(|(_, job)| job.stage == Stage::OnWire).count() as u64,
        in_progress: in_progress(&engine.tasks, &engine.workflows).count() as u64,
        censored: engine.counters.measured_in_progress(),
        ..*engine.counters.counts()
    }
}

/// Bills the steps that agents still execute although all work is done. No agent knows that its step is a duplicate.
fn bill_duplicates<P: Ports>(engine: &mut Engine<P>, executor: &Executor<P>) {
    for slot in 0..engine.stations.jobs.slot_count() {
        let Some((id, job)) = engine.stations.jobs.at(slot) else { continue };
        let is_running =
            job.stage == Stage::Executing && job.visit.is_in_service() && !engine.is_at_gate(job.message.to);
        if is_running && executor.done_ratio(engine, id).is_some() {
            let task = job.message.task;
            let Tokens { input, output } = executor.tokens(engine, task);
            engine.recorder.on_tokens_wasted(
                job.visit.began_at,
                engine.tasks.get(task).work.kind,
                input,
                output,
            );
            engine.charge(task, Part::Decide);
            engine.note_work(task, WorkEvent::Finished);
            engine.note_work(task, WorkEvent::Duplicate);
        }
    }
}

/// Charges the task of each job up to `until`, by the job's stage.
fn charge_jobs<P: Ports>(engine: &mut Engine<P>, until: SimTime, agents_may_block: bool) {
    let part = |job: &Job, is_at_gate: bool| match (job.stage, job.visit.is_in_service()) {
        (Stage::Executing, _) if is_at_gate => Some(Part::Human),
        // A blocked execution is charged through the job of its model call or resource unit.
        (Stage::Executing, true) if agents_may_block => None,
        (Stage::Executing | Stage::Calling | Stage::Holding | Stage::Working, true) => Some(Part::Decide),
        (Stage::Executing, false) => Some(Part::WaitForAgent),
        (Stage::Calling, false) | (Stage::AwaitingCallRetry | Stage::AwaitingQuota, _) => {
            Some(Part::Provider)
        }
        (Stage::Timer, _) => Some(Part::Replication),
        (Stage::OnWire, _) => Some(Part::Wire),
        (Stage::AwaitingResend, _) => Some(Part::Retry),
        (_, true) => Some(Part::StationService),
        (_, false) => Some(Part::StationWait),
    };
    for slot in 0..engine.stations.jobs.slot_count() {
        if let Some((id, _)) = engine.stations.jobs.at(slot) {
            engine.end_wait_for_host(id, until);
        }
        if let Some((id, job)) = engine.stations.jobs.at(slot)
            && let Some(part) = part(&job, engine.is_at_gate(job.message.to))
        {
            if job.visit.is_in_service() {
                locks::charge_lock_wait(engine, id, until);
            }
            engine.charge_until(job.message.task, until, part);
        }
    }
}

/// One task of each workflow that has arrived and has not ended, except subagents.
fn in_progress<'a>(tasks: &'a Tasks, workflows: &'a Workflows) -> impl Iterator<Item = &'a Task> {
    let mut is_seen = vec![false; workflows.slot_count()];
    tasks.iter().filter(move |task| {
        let Some(index) = task.workflow.slot() else { return task.is_released };
        task.is_released
            && !workflows.is_completed(task.workflow)
            && workflows.parentage(task.workflow).is_none()
            && !std::mem::replace(&mut is_seen[index], true)
    })
}
