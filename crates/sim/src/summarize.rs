//! Runs a request to completion and builds its summary.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{ErrorTrails, Figures, Mastery, RunStatus, RunSummary, Timeline};
use ceiling_model::internal::{End, Growth};
use ceiling_model::swarm::{Assignment, Coordination, FaultSchedule, Learning, RunSettings, Source};
use ceiling_scenario::Model;

use super::availability::Completions;
use super::backlog_record::BacklogRecord;
use super::delays::{self, FaultTimes};
use super::drain::needs_load;
use super::latency_record::LatencyRecord;
use super::learning_recorder::LearningRecorder;
use super::measurements::Measurements;
use super::period_latencies::PeriodLatencies;
use super::planes::{Planes, TypedPlanes, with_fastest_loop};
use super::record_updates::RecordUpdates;
use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};
use super::until_done::{Unfinished, exhausted, until_done};

/// The largest backlog growth, as a fraction of arrivals, that still counts as steady state in an open system. Larger
/// growth must also be statistically significant to count. The same threshold applies to polls in flight, as a fraction
/// of polls sent.
const GROWTH_RATIO_MAX: f64 = 0.05;

/// Runs a request to completion.
///
/// # Errors
/// Returns an error if a conservation check fails or the workload cannot be read.
pub fn run(request: &RunRequest<'_>) -> Result<RunSummary, RunError> {
    request.as_run(|request| with_fastest_loop(request, |planes| steady_summary(request, planes)))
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
    let first = summary(request, planes)?;
    match super::overdrawn::with_spent_quotas(request, &first) {
        Some(scenario) => summary(&RunRequest { scenario: &scenario, ..*request }, planes),
        None => Ok(first),
    }
}

pub(super) fn summary(request: &RunRequest<'_>, planes: &dyn Planes) -> Result<RunSummary, RunError> {
    if request.scenario.lasts_until_done() {
        return summary_until_done(request, planes);
    }
    let settings = request.settings();
    let shapes = planes.coordinators(request.agent_count);
    let cores_count = shapes.iter().map(|shape| shape.cores).sum();
    let recorder = standard_recorder(request, shapes.len());
    let mut run = planes.begin(request, recorder, settings)?;
    if needs_meter(request.scenario, shapes.len()) {
        let workload = &request.scenario.workload;
        let axis = run.start_meter(&workload.phases, request.topology.assignment != Assignment::AnyIdle);
        run.recorder().periods = PeriodLatencies::new(axis, &workload.phases, workload.start_within);
    }
    let has_problems = request.scenario.knowledge.is_some();
    let paths_potential = has_problems.then(|| planes.synthesis_paths(request.agent_count));
    let followed_until = request.followed().until;
    if paths_potential.is_some_and(|count| count > 0) && followed_until > settings.window.closes_at() {
        run.extend_until(followed_until);
    } else if planes.is_built_in() && request.may_drain_without_load() {
        run.allow_drain_without_load(needs_load);
    }
    let end = run.finish()?;
    let (digest, ended_at) = (run.digest(), run.now());
    let mut remains = run.close()?;
    let completions = remains.recorder.completions.take();
    let decisions = remains.recorder.learning.as_mut().and_then(|learning| learning.decisions.take());
    let timeline = remains.recorder.timeline.take();
    let timeline = timeline.map(|timeline| timeline.bins(ended_at, cores_count, request.agent_count));
    let mut measurements = Measurements {
        request,
        ended_at,
        window: settings.window,
        kinds: planes.kinds(),
        paths_potential,
        remains,
    };
    let (mut figures, status) = metrics_and_status(end, &mut measurements);
    if let Some(completions) = completions.filter(|_| status != RunStatus::Unstable) {
        compare_without_faults(request, planes, completions, &mut figures)?;
    }
    Ok(RunSummary {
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
        groups: if status == RunStatus::Unstable { Vec::new() } else { measurements.groups() },
    })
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
fn needs_meter(scenario: &Model, coordinator_count: usize) -> bool {
    !scenario.workload.phases.is_empty()
        || !scenario.faults.is_empty()
        || (scenario.roles.len() > 1 && coordinator_count > 1)
}

/// Sets the metrics that compare a run, which has these `completions`, with the same run without faults.
fn compare_without_faults(
    request: &RunRequest<'_>,
    planes: &dyn Planes,
    completions: Completions,
    figures: &mut Figures,
) -> Result<(), RunError> {
    let Model { workload, faults, .. } = request.scenario;
    let baseline = without_faults(request, planes)?;
    let times = FaultTimes::of(faults, request.topology.failover.takeover);
    delays::measure(&completions.tasks, &baseline.tasks, request.window(), times, figures);
    let all_recur = faults.iter().all(|fault| matches!(fault.schedule, FaultSchedule::Repeated { .. }));
    let ended_at = completions.faults_ended_at();
    completions.compare(&baseline, all_recur, figures);
    let waits_for_agents =
        request.topology.failover.takeover.is_none() || workload.blueprint.is_a_task_alone();
    let is_closed = workload.arrivals.source(request.agent_count) != Source::Open;
    if is_closed && waits_for_agents && faults.iter().any(|fault| fault.target.is_agents()) {
        let outage = times.zip(ended_at).map(|(times, ended_at)| ended_at.since(times.began_at));
        delays::include_missing_work(outage, figures);
    }
    Ok(())
}

/// Repeats the run without faults, and returns its completion times.
fn without_faults(request: &RunRequest<'_>, planes: &dyn Planes) -> Result<Completions, RunError> {
    let scenario = request.scenario.changed(|model| model.faults.clear());
    let request = RunRequest { scenario: &scenario, ..*request };
    let settings = request.settings();
    let settings = RunSettings { drain_until: settings.window.closes_at(), ..settings };
    let mut recorder = StandardRecorder::new(settings.window, 0, false);
    recorder.completions = Some(Completions::new(settings.window));
    let mut run = planes.begin(&request, recorder, settings)?;
    run.finish()?;
    let completions = run.recorder().completions.take();
    Ok(completions.expect("the recorder was set up to count completions"))
}

fn standard_recorder(request: &RunRequest<'_>, coordinator_count: usize) -> StandardRecorder {
    let window = request.window();
    let has_rounds = request.scenario.workload.task.round.is_some();
    let mut recorder = StandardRecorder::new(window, coordinator_count, has_rounds);
    recorder.deadline = request.scenario.workload.blueprint.deadline;
    recorder.repetitions = request.scenario.workload.blueprint.repetitions();
    if let Some(knowledge) = &request.scenario.knowledge {
        let mut learning = LearningRecorder::new(
            window,
            request.followed(),
            request.agent_count,
            request.scenario.reuse_of(request.topology),
        );
        learning.decisions = request.logs_decisions.then(Vec::new);
        learning.errors = knowledge.misleading.as_ref().map(|_| ErrorTrails::default());
        learning.mastery = knowledge.mastery.map(Mastery::new);
        recorder.learning = Some(learning);
    }
    let workload = &request.scenario.workload;
    let start_within = workload.start_within;
    recorder.whole = LatencyRecord::new(start_within);
    recorder.groups = LatencyRecord::of_groups(workload.groups().len(), start_within);
    (recorder.kind_count, recorder.phases) = (workload.kinds.0.len(), workload.phases.clone());
    let backlog = workload.backlog;
    recorder.backlog =
        backlog.map(|backlog| BacklogRecord::new(backlog, request.agent_count, window.closes_at()));
    recorder.agent_time = request.scenario.is_one_job().then(Box::default);
    let has_records = !request.scenario.workload.records.is_empty();
    recorder.records = has_records.then(|| RecordUpdates::new(window));
    let is_compared = !request.scenario.is_steady_load && !request.scenario.faults.is_empty();
    recorder.completions = is_compared.then(|| Completions::new(window));
    if request.timeline_bin_count > 0 {
        let length = window.closes_at() - SimTime::ZERO;
        recorder.timeline = Some(Timeline::new(length, request.timeline_bin_count));
    }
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
    let is_open = measurements.request.scenario.workload.arrivals.source(agent_count) == Source::Open;
    // Polls and background work can pile up even in a closed system, where the number of clients is bounded.
    let status = if (is_open && is_growing(measurements.growth()))
        || is_growing(measurements.remains.poll_growth)
        || is_growing(measurements.background_growth())
        || measurements.request.scenario.is_runaway(agent_count)
    {
        RunStatus::NoSteadyState
    } else if measurements.remains.counts.censored > 0 || is_behind {
        RunStatus::Censored
    } else {
        RunStatus::Complete
    };
    (figures, status)
}
