//! Runs a request to completion and builds its summary.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{ErrorTrails, Figures, Mastery, RunStatus, RunSummary, Timeline};
use ceiling_model::coordination::DuplicateJobs;
use ceiling_model::swarm::{Assignment, Coordination, End, Growth, Learning, Role};
use ceiling_scenario::{LogPeaks, Scenario, TASK_COUNT_MIN};

use super::availability::Completions;
use super::backlog_record::BacklogRecord;
use super::bill_record::BillRecord;
use super::burst_record::BurstRecord;
use super::drain::needs_load;
use super::enough_agents::with_enough_agents;
use super::fault_period::FaultPeriod;
use super::groups::set_peak_utilizations;
use super::headroom::add_near_deadlock;
use super::latency_record::LatencyRecord;
use super::learning_recorder::LearningRecorder;
use super::measurements::Measurements;
use super::period_records::PeriodRecords;
use super::planes::{Planes, TypedPlanes, with_fastest_loop};
use super::record_updates::RecordUpdates;
use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};
use super::setback_record::SetbackRecord;
use super::settling_record::SettlingRecord;
use super::until_done::{Unfinished, exhausted, until_done, until_log_is_done};
use super::without_faults;

/// The largest backlog growth, as a fraction of arrivals, that still counts as steady state in an open system. Larger
/// growth must also be statistically significant to count. The same threshold applies to polls in flight, as a fraction
/// of polls sent.
const GROWTH_RATIO_MAX: f64 = 0.05;

/// A period that lasts this many latencies has a load of its own, however few tasks it has.
const PERIOD_LATENCY_COUNT: f64 = 10.0;

/// Runs a request to completion.
///
/// # Errors
/// Returns an error if a conservation check fails or the workload cannot be read.
pub fn run(request: &RunRequest<'_>) -> Result<RunSummary, RunError> {
    match request.scenario.agents.are_as_needed() {
        true => Ok(with_enough_agents(request, run_with_its_agents)?.1),
        false => run_with_its_agents(request),
    }
}

pub(super) fn run_with_its_agents(request: &RunRequest<'_>) -> Result<RunSummary, RunError> {
    request.at_its_load(|request| with_fastest_loop(request, |planes| steady_summary(request, planes)))
}

/// Runs a request with custom planes instead of the topology's own. The topology's transport, assignment and context
/// flow still apply. See `examples/own_plane.rs`.
///
/// # Errors
/// Returns an error if a conservation check fails or the workload cannot be read.
pub fn run_planes<C: Coordination + Clone, L: Learning + Clone>(
    request: &RunRequest<'_>,
    coordination: &C,
    learning: &L,
) -> Result<RunSummary, RunError> {
    request.as_run(|request| {
        steady_summary(request, &TypedPlanes::<_, _, false> { coordination, learning, is_built_in: false })
    })
}

fn steady_summary(request: &RunRequest<'_>, planes: &dyn Planes) -> Result<RunSummary, RunError> {
    Ok(super::overdrawn::steady_run(request, planes)?.0)
}

pub(super) fn summary(request: &RunRequest<'_>, planes: &dyn Planes) -> Result<RunSummary, RunError> {
    let scenario = request.scenario;
    if scenario.lasts_until_done() {
        return summary_until_done(request, planes);
    }
    let timeline = request.window().closes_at() - SimTime::ZERO;
    let whole_log =
        scenario.length().measures_whole_log().then(|| until_log_is_done(request, planes)).transpose()?;
    let request = &RunRequest { scenario: whole_log.as_ref().unwrap_or(scenario), ..*request };
    let is_compared = !scenario.is_steady_load && !scenario.faults.is_empty();
    let (mut summary, completions) = measured(request, planes, timeline, is_compared)?;
    if summary.status == RunStatus::Unstable {
        return Ok(summary);
    }
    match completions {
        Some(completions) => without_faults::add_effects(request, planes, &completions, &mut summary)?,
        None => add_near_deadlock(request, planes, &mut summary)?,
    }
    Ok(summary)
}

/// Runs a request with a fixed window. Its `timeline` has this length. If it `is_compared` with another run, this also
/// returns its completions.
pub(super) fn measured(
    request: &RunRequest<'_>,
    planes: &dyn Planes,
    timeline: SimDuration,
    is_compared: bool,
) -> Result<(RunSummary, Option<Completions>), RunError> {
    let settings = request.settings();
    let shapes = planes.coordinators(request.agent_count);
    let cores_count = shapes.iter().map(|shape| shape.cores).sum();
    let mut recorder = standard_recorder(request, shapes.len());
    recorder.completions = is_compared.then(|| Completions::new(settings.window));
    let bin_count = request.timeline_bin_count;
    recorder.timeline = (bin_count > 0).then(|| Timeline::new(timeline, bin_count));
    let mut run = planes.begin(request, recorder, settings)?;
    let log = LogPeaks::of(request.scenario, request.agent_count);
    if log.is_some() || needs_meter(request.scenario, shapes.len()) {
        let of_log = log.as_ref().map(|log| log.cycle(settings.window.closes_at()));
        let phases = of_log.as_ref().unwrap_or(request.scenario.workload.judged_parts());
        let binds_early = request.topology.assignment != Assignment::AnyIdle;
        let axis = run.start_meter(
            phases,
            request.scenario.workload.batch_kinds(),
            binds_early,
            judged_period_min(request),
        );
        run.recorder().periods = PeriodRecords::new(axis, request.scenario, log.clone()).map(Box::new);
    }
    let has_problems = request.scenario.knowledge.is_some();
    let paths_potential = has_problems.then(|| planes.synthesis_paths(request.agent_count));
    let followed_until = request.followed().until;
    if paths_potential.is_some_and(|count| count > 0) && followed_until > settings.window.closes_at() {
        run.extend_until(followed_until);
    } else if planes.is_built_in() && request.may_drain_without_load() {
        run.allow_drain_without_load(needs_load);
    }
    SettlingRecord::run_to_second_half(&mut *run);
    let end = run.finish()?;
    SettlingRecord::finish(&mut *run);
    let (digest, ended_at) = (run.digest(), run.now());
    let mut remains = run.close()?;
    let completions = remains.recorder.completions.take();
    let readings = remains.recorder.settling.take().map(|record| record.into_readings());
    let decisions = remains.recorder.learning.as_mut().and_then(|learning| learning.decisions.take());
    let timeline = remains.recorder.timeline.take();
    let agent_count = Some(request.agent_count).filter(|_| !request.has_spare_agents());
    let timeline = timeline.map(|timeline| timeline.bins(ended_at, cores_count, agent_count));
    let mut measurements = Measurements {
        request,
        pools: request.scenario.pools().followed(request.topology, request.agent_count),
        window: settings.window,
        kinds: planes.kinds(),
        paths_potential,
        log,
        remains,
    };
    let (mut figures, status) = metrics_and_status(end, &mut measurements);
    figures.set_readings(readings);
    let mut groups =
        if status == RunStatus::Unstable { Vec::new() } else { measurements.groups(&mut figures) };
    set_peak_utilizations(request.scenario, &figures, &mut groups);
    let summary = RunSummary {
        status,
        is_growing: status == RunStatus::NoSteadyState,
        figures,
        traffic: if status == RunStatus::Unstable { Vec::new() } else { measurements.traffic() },
        hottest_station: measurements.hottest().name.clone(),
        counts: measurements.remains.counts,
        warm_up_s: settings.window.opens_at().as_s(),
        digest,
        spread: measurements.remains.recorder.learning.as_ref().map(LearningRecorder::spread),
        decisions: decisions.unwrap_or_default(),
        timeline: timeline.unwrap_or_default(),
        groups,
        without_events: None,
    };
    Ok((summary, completions))
}

/// Runs a scenario that lasts until its backlog is done.
fn summary_until_done(request: &RunRequest<'_>, planes: &dyn Planes) -> Result<RunSummary, RunError> {
    let (scenario, unfinished) = until_done(request, planes)?;
    // The runs of a cell differ in length, so their timelines could not be combined.
    let request = RunRequest { scenario: &scenario, timeline_bin_count: 0, ..*request };
    let summary = summary(&request, planes)?;
    Ok(match unfinished {
        None => summary,
        Some(Unfinished::OverBudget(budget)) => {
            RunSummary { figures: Figures::of_exhausted(budget), ..summary }
        }
        Some(Unfinished::Stuck(counts, deadlock)) => RunSummary {
            counts,
            figures: deadlock.map_or_else(Figures::default, Figures::of_deadlock),
            ..summary
        },
    })
}

/// Whether the queues of a run can differ over time or among the agents of a role.
fn needs_meter(scenario: &Scenario, coordinator_count: usize) -> bool {
    !scenario.workload.judged_parts().is_empty()
        || scenario.workload.batch_kinds() != 0
        || !scenario.faults.is_empty()
        || (scenario.roles.len() > 1 && coordinator_count > 1)
}

/// The shortest period of a fault that is judged by itself. It has enough tasks, or lasts for many of them.
fn judged_period_min(request: &RunRequest<'_>) -> SimDuration {
    let for_tasks_s = TASK_COUNT_MIN / request.scenario.unqueued().rate_hz(request.agent_count);
    SimDuration::from_s(for_tasks_s.min(PERIOD_LATENCY_COUNT * request.scenario.unqueued().latency_s()))
}

fn standard_recorder(request: &RunRequest<'_>, coordinator_count: usize) -> StandardRecorder {
    let window = request.window();
    let has_rounds = request.scenario.workload.task.round.is_some();
    let mut recorder = StandardRecorder::new(window, coordinator_count, has_rounds);
    recorder.deadline = request.scenario.workload.graph.deadline;
    recorder.repetitions = request.scenario.workload.graph.repetitions();
    if let Some(knowledge) = &request.scenario.knowledge_of(request.topology) {
        let mut learning = LearningRecorder::new(
            window,
            request.followed(),
            request.agent_count,
            &request.scenario.workload,
            knowledge,
        );
        learning.decisions = request.logs_decisions.then(Vec::new);
        learning.errors = knowledge.misleading.as_ref().map(|_| ErrorTrails::default());
        learning.mastery = knowledge.mastery.map(Mastery::new);
        recorder.learning = Some(learning);
    }
    let workload = &request.scenario.workload;
    let start_within = workload.start_within;
    recorder.whole = LatencyRecord::new(start_within);
    recorder.groups = LatencyRecord::of_groups(request.scenario.group_names().len(), start_within);
    (recorder.kind_count, recorder.phases) = (workload.kinds.0.len(), workload.phases.clone());
    let backlog = workload.backlog;
    recorder.backlog =
        backlog.map(|backlog| BacklogRecord::new(backlog, request.agent_count, window.closes_at()));
    recorder.agent_time = request.scenario.is_one_job().then(Box::default);
    let has_records = !request.scenario.workload.records.is_empty();
    recorder.records = has_records.then(|| RecordUpdates::new(window));
    let has_duplicates =
        request.topology.coordination.description().duplicate_jobs != DuplicateJobs::Impossible;
    let teams = Role::divide(&request.scenario.roles, request.agent_count);
    recorder.setbacks = SetbackRecord::new(window, &teams, has_records || has_duplicates);
    let is_open = !workload.is_closed();
    recorder.bill = BillRecord::of(request);
    recorder.bursts = (is_open && !request.scenario.has_streams())
        .then(|| BurstRecord::new(request.scenario.unqueued().latency_s()));
    recorder.settling = SettlingRecord::of(request);
    recorder.fault_period = (!request.scenario.faults.is_empty()).then(FaultPeriod::default);
    recorder
}

/// Returns `true` if the work in progress grew by more than `GROWTH_RATIO_MAX` of the arrivals, and by more than five
/// standard deviations of a Poisson count.
fn is_growing(growth: Growth) -> bool {
    growth.increase > GROWTH_RATIO_MAX * growth.started && growth.increase > 5.0 * growth.started.sqrt()
}

/// Computes the metrics and the status of a run. A run that deadlocked or exceeded its budget has no metrics.
fn metrics_and_status(end: End, measurements: &mut Measurements<'_, '_>) -> (Figures, RunStatus) {
    if let Some(deadlock) = measurements.remains.deadlock.take() {
        return (Figures::of_deadlock(deadlock), RunStatus::Unstable);
    }
    if end == End::OverBudget {
        let budget = exhausted(measurements.request, &measurements.remains.counts);
        return (budget.map_or_else(Figures::default, Figures::of_exhausted), RunStatus::Unstable);
    }
    let figures = measurements.metrics();
    let is_behind = measurements.remains.recorder.backlog.as_ref().is_some_and(BacklogRecord::is_behind);
    let agent_count = measurements.request.agent_count;
    let is_open = !measurements.request.scenario.workload.is_closed();
    // Polls and background work can pile up even in a closed system, where the number of clients is bounded.
    let status = if (is_open && is_growing(measurements.growth()))
        || is_growing(measurements.remains.poll_growth)
        || is_growing(measurements.background_growth())
        || measurements.request.scenario.cascades().is_runaway(agent_count)
    {
        RunStatus::NoSteadyState
    } else if measurements.remains.counts.censored > 0 || is_behind {
        RunStatus::Censored
    } else {
        RunStatus::Complete
    };
    (figures, status)
}
