//! Raises the agent count of a run until no request waits for an agent, also in an overload.

use ceiling_core::metrics::{MetricKey, Overhead, ResourceId, RunSummary};
use ceiling_scenario::{Chosen, SPARE_COUNT_MAX};

use super::request::{RunError, RunRequest};

/// Work always waits for the consumer of its partition. The waits may then be this fraction of the latency.
const EARLY_BINDING_WAIT_RATIO_MAX: f64 = 0.005;

/// More agents have helped if they end this multiple of the work, or shorten the wait to this fraction.
const ENDED_FACTOR_MIN: f64 = 1.05;
const WAIT_RATIO_MAX: f64 = 0.9;

/// A run starts with agents for this fraction of its tasks, if they are free. More than this many would not fit into the
/// processor's cache.
const BACKLOG_RATIO: f64 = 0.02;
const BACKLOG_COUNT_MAX: u32 = 4_000;

/// The next count is at least this multiple of the requests that a run has left.
const BACKLOG_FACTOR: f64 = 1.5;
/// The largest factor from one count to the next.
const STEP_FACTOR_MAX: f64 = 16.0;

/// Returns the count that is enough, with its run.
pub(super) fn with_enough_agents(
    request: &RunRequest<'_>,
    run: impl Fn(&RunRequest<'_>) -> Result<RunSummary, RunError>,
) -> Result<(u32, RunSummary), RunError> {
    let mut agent_count =
        request.scenario.unqueued().first_spare_count(request.topology).max(for_backlog(request));
    let mut summary = run(&RunRequest { agent_count, ..*request })?;
    while agent_count < SPARE_COUNT_MAX && lacks_agents(request, &summary) {
        // The longest latency shows how many times the agents had to start over to clear a burst.
        let round_count =
            value(&summary, MetricKey::TaskLatencyMax) / request.scenario.unqueued().latency_s();
        let factor = if summary.is_growing { 2.0 } else { round_count.clamp(2.0, STEP_FACTOR_MAX).max(2.0) };
        let for_backlog = if queues_for_agents(request, &summary) { summary.counts.in_progress } else { 0 };
        let wanted = (factor * f64::from(agent_count)).max(BACKLOG_FACTOR * for_backlog as f64);
        agent_count = (wanted as u32).min(SPARE_COUNT_MAX);
        let before = std::mem::replace(&mut summary, run(&RunRequest { agent_count, ..*request })?);
        if !queues_for_agents(request, &summary) && !has_helped(&before, &summary) {
            break;
        }
    }
    Ok((agent_count, summary))
}

/// The agents for the backlog of a long run, if idle ones change nothing. They cost far less than a repeated run.
fn for_backlog(request: &RunRequest<'_>) -> u32 {
    let RunRequest { scenario, topology, .. } = request;
    let are_free = topology.coordination.description().is_baseline
        && !topology.binds_early()
        && scenario.knowledge.is_none()
        && scenario.hosts.is_none()
        && scenario.faults.is_empty()
        && scenario.inbox().is_none();
    if !are_free || scenario.horizon.chosen == Chosen::Nothing {
        return 0;
    }
    let task_count = scenario.unqueued().rate_hz(1) * request.window().closes_at().as_s();
    ((BACKLOG_RATIO * task_count) as u32).min(BACKLOG_COUNT_MAX)
}

fn lacks_agents(request: &RunRequest<'_>, run: &RunSummary) -> bool {
    let tolerance = if request.topology.binds_early() { EARLY_BINDING_WAIT_RATIO_MAX } else { 0.0 };
    // The jobs of a batch always wait for their admission, which counts as such a wait.
    let is_telling = request.topology.binds_early() || request.scenario.workload.batch_kinds() == 0;
    let waits = is_telling
        && value(run, MetricKey::WaitForAgentMean) > tolerance * value(run, MetricKey::TaskLatencyMean);
    let is_deadlocked = run.figures.deadlock().is_some_and(|deadlock| deadlock.resource.is_none());
    !request.topology.has_workers_as_needed && (is_deadlocked || waits || queues_for_agents(request, run))
}

/// Whether work has waited until any agent was free. It may have failed since, and then has no latency.
fn queues_for_agents(request: &RunRequest<'_>, run: &RunSummary) -> bool {
    let mut delays = run.figures.demands().into_iter().flat_map(|report| &report.delays);
    !request.topology.binds_early()
        && delays.any(|one| matches!(one.cause, Overhead::Queue(ResourceId::Agents(_))))
}

/// The wait for admission also counts as a wait for an agent, and no count shortens it.
fn has_helped(before: &RunSummary, after: &RunSummary) -> bool {
    let ended_ratio = |run| 1.0 - value(run, MetricKey::BacklogGrowth);
    match () {
        () if before.figures.deadlock().is_some() => true,
        () if after.is_growing => ended_ratio(after) > ENDED_FACTOR_MIN * ended_ratio(before),
        () => {
            value(after, MetricKey::WaitForAgentMean)
                < WAIT_RATIO_MAX * value(before, MetricKey::WaitForAgentMean)
        }
    }
}

fn value(run: &RunSummary, metric: MetricKey) -> f64 {
    run.figures.value(metric).unwrap_or(0.0)
}
