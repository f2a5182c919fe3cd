//! Checks the requirements that every scenario has in addition to its limits.
//!
//! Work must complete, queues must reach a steady state, no update may be lost, and work must meet its `deadline` and
//! `start_within`. An explicit limit on the same metric replaces the requirement, and so sets a tolerance.
//!
//! The thresholds are:
//!
//! - Nothing completes in ten times a workflow's duration.
//! - A backlog is stuck if no step ends in a million recurring events and one simulated hour.
//! - A component that stays down stops over 1 % of the work, or half if only calls or messages fail.
//! - No open-loop task may wait for an agent that never returns.
//! - Work hangs if 1 % of it, or 10 % of the clients, wait 20 times the median latency.
//! - A system is not back to normal after an event if over a tenth of its runs are not.
//! - There is no steady state if queues grow in most runs, or stay above 102 % load.
//! - A period is overloaded at 102 % load, if there is a requirement on utilization.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Comeback, MetricKey, Period, ResourceId, ResourceKind, RunStatus};
use ceiling_core::random::Sampler;
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::analysis::utilization::OVERLOADED_RATIO;
use ceiling_experiment::run::{FailedWork, Part, QueueLoad, RunResult, judged_estimate, worst_part};
use ceiling_model::coordination::CoordinationDescription;
use ceiling_model::swarm::{Assignment, FaultConfig, FaultEffect, FaultSchedule, FaultTarget, Models, Route};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Limit, Scenario, Shortfall};
use ceiling_sim::is_stuck;

use crate::judge::{DeadlockedRuns, Doubt, Sample};

/// The fraction of the work that may be late or stalled. It is nonzero because random durations always have a tail.
pub const TOLERANCE: f64 = 0.01;

/// The margin for stalled work that replaces the confidence interval if there is only one run.
const SINGLE_RUN_TOLERANCE: f64 = 0.05;

/// Failing calls or lost messages count as an outage if they stop this fraction of the work.
const FAULTY_STOPPED_RATIO_MIN: f64 = 0.5;

/// A run must complete some work if it lasts at least this multiple of a workflow's duration without queueing.
const WORKFLOW_TIMES_MIN: f64 = 10.0;

/// Work counts as hung if it is unfinished after this multiple of its typical latency.
const HUNG_TIMES_MIN: f64 = 20.0;

/// The fraction of the clients that may appear hung. It is generous because, at any instant, long tasks are
/// overrepresented among those in progress.
const HUNG_CLIENT_TOLERANCE: f64 = 0.1;

/// The fraction of the runs that may not get back to normal after an event.
const MISSED_RATIO_MAX: f64 = 0.1;

/// A violated requirement.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "the comment of each variant describes its fields")]
pub enum Violation {
    /// A component is permanently down or faulty. `stopped_ratio` is the fraction of the work that this stops, if
    /// known.
    Outage { target: FaultTarget, is_down: bool, from: SimDuration, stopped_ratio: Option<f64> },
    /// Work holds the agents or the units of a resource that it waits for.
    Deadlock(DeadlockedRuns),
    /// Posts do not die out, because each turn causes this many more.
    Runaway(f64),
    /// A backlog can never finish. `left_count` is the mean number of unfinished workflows.
    Stuck { left_count: u64 },
    /// Work arrives, but none completes. `timeout_s` is set if the call timeout is so short that a call may always
    /// exceed it.
    NothingCompletes { timeout_s: Option<f64> },
    /// Work hangs: it takes far longer than usual, and is unfinished when the run ends. `ratio` is the affected
    /// fraction of the closed-loop clients if `is_of_clients` is set, and of the work otherwise.
    Unfinished { ratio: f64, is_of_clients: bool },
    /// Tasks wait for agents that never return.
    Stranded,
    /// The system does not get back to normal after its events in `count` of `run_count` runs.
    NoComeback { count: usize, run_count: usize },
    /// Work of this part of the load is lost or abandoned.
    Failed(FailedWork, Part),
    /// A fraction `ratio` of the work exceeds the time `allowed` by the scenario key `key`, in a `period` or
    /// in all.
    Late { metric: MetricKey, ratio: f64, key: &'static str, allowed: SimDuration, period: Option<Period> },
    /// This fraction of the writes overwrites an update that the writer had not read.
    LostUpdates(f64),
    /// A KV cache collapses beyond this smaller agent count, which has the highest throughput.
    BeyondPeak(u32),
    /// Queues grow without bound.
    NoSteadyState,
    /// A queue gets more work than it can serve, over all phases. The allowance of a quota can hide that for a whole run.
    LastingOverload(QueueLoad),
    /// A queue gets more work than it can serve in one period.
    Overload(QueueLoad),
}

impl Violation {
    /// Those of `all` that an answer states. Work that never finishes is also late and overloads its queue, so only that
    /// root cause counts.
    pub fn root_causes(all: &[Violation]) -> impl Iterator<Item = &Violation> {
        let is_root_cause = |one: &&Violation| {
            matches!(
                one,
                Violation::Deadlock(_)
                    | Violation::Outage { .. }
                    | Violation::Stuck { .. }
                    | Violation::NothingCompletes { .. }
            )
        };
        let has_root_cause = all.iter().any(|one| is_root_cause(&one));
        all.iter().filter(move |one| !has_root_cause || is_root_cause(one))
    }

    /// Returns the metric that measures this violation. Users can set a limit on it to size a system for the
    /// requirement.
    pub fn metric(&self) -> Option<MetricKey> {
        match self {
            Violation::Failed(failed, _) => Some(failed.metric()),
            Violation::Late { metric, .. } => Some(*metric),
            Violation::LostUpdates(_) => Some(MetricKey::LostUpdates),
            _ => None,
        }
    }

    /// The part of the load that it is about.
    pub fn part(&self) -> Part {
        match self {
            Violation::Failed(_, part) => part.clone(),
            Violation::Late { period, .. } => Part { kind: None, period: period.clone() },
            _ => Part::default(),
        }
    }

    /// Whether an event causes it.
    pub fn is_of_event(&self) -> bool {
        matches!(self, Violation::NoComeback { .. })
            || self.part().period.as_ref().is_some_and(Period::is_of_event)
    }

    /// Returns `true` if the cause is more load than the bottleneck can process.
    pub fn is_overload(&self) -> bool {
        matches!(self, Violation::NoSteadyState | Violation::LastingOverload(_) | Violation::Overload(_))
    }
}

/// The tolerances for failed and late work that `limits` do not replace, as limits.
pub(crate) fn tolerances(scenario: &Scenario, limits: &[Limit]) -> Vec<Limit> {
    let is_free = |metric| !limits.iter().any(|limit| limit.covers(metric));
    let workload = &scenario.workload;
    let all = [
        // The metric of abandoned work includes rejected requests.
        ("abandoned", is_free(MetricKey::GivenUp) && is_free(MetricKey::Rejected)),
        ("lost", is_free(MetricKey::Lost)),
        ("late", is_free(MetricKey::LateRatio) && workload.graph.deadline.is_some()),
        ("late starts", is_free(MetricKey::LateStarts) && workload.start_within.is_some()),
    ];
    let limit = |name| Limit {
        is_default: true,
        ..Limit::from_text(&format!("{name} <= {} %", 100.0 * TOLERANCE)).expect("a tolerance is valid")
    };
    all.into_iter().filter(|(_, applies)| *applies).map(|(name, _)| limit(name)).collect()
}

/// All violations of a sample, the most serious first.
pub(super) fn violations(sample: Sample<'_>, queues: &[QueueLoad]) -> Vec<Violation> {
    let scenario = sample.scenario;
    let limits = &scenario.ceiling.limits;
    if let Some(runaway) = runaway(sample) {
        return vec![runaway];
    }
    let is_limited = |metric| limits.iter().any(|limit| limit.covers(metric));
    let unlimited = |metric| sample.mean(metric).filter(|_| !is_limited(metric));
    let late = |metric, key, allowed: Option<SimDuration>| {
        let allowed = allowed?;
        let whole = unlimited(metric)?;
        let tolerance = tolerances(scenario, limits).into_iter().find(|one| one.covers(metric));
        let worst =
            tolerance.filter(|_| whole <= TOLERANCE).and_then(|one| worst_part(sample.runs, &one, limits));
        let ratio =
            worst.as_ref().and_then(|one| judged_estimate(&one.runs, metric)).map_or(whole, |one| one.mean);
        let period = worst.and_then(|worst| worst.part.period);
        (ratio > TOLERANCE).then_some(Violation::Late { metric, ratio, key, allowed, period })
    };
    let is_backlog_timed = is_limited(MetricKey::BacklogDoneMax) || is_limited(MetricKey::CaughtUp);
    let backlog_deadline = scenario.workload.backlog.and_then(|backlog| backlog.deadline);
    let failed = FailedWork::of(sample.runs);
    let growing_count = sample.runs.iter().filter(|run| run.judged().is_growing).count();
    let is_growing = scenario.ceiling.is_stability_asked && 2 * growing_count > sample.runs.len();
    // The runs do not show which of several outages stops the work, so blame a shared component first as the likelier
    // cause.
    let (agent_faults, shared): (Vec<&FaultConfig>, Vec<&FaultConfig>) =
        scenario.faults.iter().filter(|fault| !fault.is_event).partition(|fault| fault.target.is_agents());
    let outage = shared.into_iter().chain(agent_faults).find_map(|fault| outage(sample, fault));
    let all = [
        DeadlockedRuns::of(sample.runs).map(Violation::Deadlock).or_else(|| stuck(sample)),
        failed.is_none().then(|| nothing_completes(sample)).flatten(),
        outage
            .or_else(|| stranded(sample))
            .or_else(|| (!is_growing).then(|| unfinished(sample, failed.is_some())).flatten()),
        FailedWork::beyond(sample.runs, limits).map(|(failed, part)| Violation::Failed(failed, part)),
        is_growing.then_some(Violation::NoSteadyState),
        (!is_growing).then(|| overload(sample, queues)).flatten(),
        no_comeback(sample),
        late(MetricKey::LateRatio, "deadline", scenario.workload.graph.deadline),
        late(MetricKey::BacklogLate, "deadline", backlog_deadline.filter(|_| !is_backlog_timed)),
        late(MetricKey::LateStarts, "start_within", scenario.workload.start_within),
        unlimited(MetricKey::LostUpdates).filter(|ratio| *ratio > 0.0).map(Violation::LostUpdates),
    ];
    all.into_iter().flatten().collect()
}

fn no_comeback(sample: Sample<'_>) -> Option<Violation> {
    let count = sample.comeback_count(Comeback::Missed);
    let run_count = sample.runs.len();
    (count as f64 > MISSED_RATIO_MAX * run_count as f64).then_some(Violation::NoComeback { count, run_count })
}

fn runaway(sample: Sample<'_>) -> Option<Violation> {
    let Sample { scenario, agent_count, runs, .. } = sample;
    let is_left = |run: &RunResult| {
        run.judged().status == RunStatus::Unstable
            || (scenario.is_one_job() && run.judged().counts.censored > 0)
    };
    let never_ends = scenario.cascades().has_endless_posts(agent_count)
        && runs.iter().any(is_left)
        && DeadlockedRuns::of(runs).is_none();
    scenario
        .cascades()
        .branching_factor(agent_count)
        .filter(|_| never_ends || scenario.cascades().is_runaway(agent_count))
        .map(Violation::Runaway)
}

fn stuck(sample: Sample<'_>) -> Option<Violation> {
    let stuck = sample.runs.iter().filter(|run| is_stuck(run.judged()));
    let left: Vec<u64> = stuck.map(|run| run.judged().counts.in_progress).collect();
    let left_count = left.iter().sum::<u64>().checked_div(left.len() as u64)?;
    Some(Violation::Stuck { left_count })
}

/// A closed-loop client of a dead agent is gone with it, and the halted work shows that.
fn stranded(sample: Sample<'_>) -> Option<Violation> {
    let has_any = sample.runs.iter().any(|run| run.judged().figures.queues().stranded_count > 0);
    let is_open = !sample.scenario.workload.is_closed();
    (is_open && has_any).then_some(Violation::Stranded)
}

fn nothing_completes(sample: Sample<'_>) -> Option<Violation> {
    let is_drained = |run: &RunResult| run.judged().counts.censored == 0 && run.judged().counts.completed > 0;
    let doubt = sample.missing_measurement().filter(|_| !sample.runs.iter().all(is_drained));
    doubt.filter(|doubt| matches!(doubt, Doubt::TooShort { cause: Shortfall::NoCompletions, .. }))?;
    let workload = &sample.scenario.workload;
    let workflow_s = think_s(sample) + sample.scenario.steady().workflow_s_max();
    let timeout = sample.scenario.models.default_timeout.as_ref();
    // With bodies or named models, a step is not one call to the provider.
    let timeout = timeout.filter(|_| sample.scenario.named_models().is_none());
    let timeout_s = timeout.map(Sampler::mean).filter(|timeout_s| *timeout_s <= workload.step_s_max());
    let (opens_s, closes_s) = sample.window_s();
    let has_none = sample.runs.iter().all(|run| run.judged().counts.completed == 0);
    let waited_s = if has_none { closes_s } else { closes_s - opens_s };
    let is_waiting = sample.runs.iter().any(|run| run.judged().counts.in_progress > 0);
    // If the timeout is shorter than a call, a short run is enough evidence.
    let times_min = if timeout_s.is_some() { 2.0 } else { WORKFLOW_TIMES_MIN };
    (is_waiting && waited_s >= times_min * workflow_s).then_some(Violation::NothingCompletes { timeout_s })
}

/// Returns the mean think time of closed-loop clients, in seconds.
fn think_s(sample: Sample<'_>) -> f64 {
    match &sample.scenario.workload.arrivals {
        ArrivalPlan::Closed { think, .. } => think.mean(),
        _ => 0.0,
    }
}

/// Detects work that hangs while other work completes, such as calls that never return. A closed system hides this,
/// because waiting clients submit no more work and no queue grows.
fn unfinished(sample: Sample<'_>, has_failures: bool) -> Option<Violation> {
    let scenario = sample.scenario;
    let calls_can_fail = scenario.models.expect_failures();
    let has_priorities = scenario.workload.kinds.0.iter().any(|kind| kind.priority != 0);
    // Without faults, call failures or priorities, slow work is just the tail of its distribution.
    if scenario.faults.iter().all(|fault| fault.is_event) && !calls_can_fail && !has_priorities {
        return None;
    }
    let hung_s = HUNG_TIMES_MIN
        * sample.mean(MetricKey::TaskLatencyP50)?.max(sample.scenario.steady().workflow_s_max());
    let (opens_s, closes_s) = sample.window_s();
    let is_drained = scenario.horizon.drain.map_or(closes_s - opens_s, SimDuration::as_s) >= hung_s;
    let client_count = scenario.workload.arrivals.client_count(sample.agent_count) as f64;
    let is_of_clients = scenario.workload.is_closed();
    // Little's law also detects clients that hung before the window opened, which the run does not track.
    let is_counted =
        is_of_clients && !has_failures && closes_s - opens_s >= hung_s + HUNG_TIMES_MIN * think_s(sample);
    let ratios = sample.runs.iter().map(|run| {
        let (counts, value) = (run.judged().counts, |metric| run.judged().figures.value(metric));
        let all_count = if is_of_clients { client_count } else { counts.released as f64 };
        let censored = if is_drained { counts.censored as f64 / all_count } else { 0.0 };
        let cycle_s =
            value(MetricKey::TaskLatencyMean).filter(|_| is_counted && value(MetricKey::Overtaken).is_none());
        let active = cycle_s
            .zip(value(MetricKey::Throughput))
            .map(|(latency_s, hz)| hz * (latency_s + think_s(sample)));
        censored.max(1.0 - active.unwrap_or(all_count) / all_count)
    });
    let Estimate { mean: ratio, half_width, .. } = Estimate::of(&ratios.collect::<Vec<f64>>())?;
    let tolerance = if is_of_clients { HUNG_CLIENT_TOLERANCE } else { TOLERANCE };
    (ratio - half_width.unwrap_or(tolerance) > tolerance)
        .then_some(Violation::Unfinished { ratio, is_of_clients })
}

/// Returns a violation if `fault` lasts until the end of the run and stops work.
fn outage(sample: Sample<'_>, fault: &FaultConfig) -> Option<Violation> {
    let FaultSchedule::Once { at, duration } = &fault.schedule else { return None };
    let (opens_s, closes_s) = sample.window_s();
    let ends_s = closes_s + sample.scenario.horizon.drain.map_or(closes_s - opens_s, SimDuration::as_s);
    let is_permanent = at.as_s() < closes_s
        && duration.as_ref().is_none_or(|duration| at.as_s() + duration.mean() >= ends_s);
    let is_worked_around = match fault.target {
        FaultTarget::Store => matches!(fault.effect, FaultEffect::Crash { keeps_work: false }),
        _ => fault.target.is_coordinator() && survives_shard_outages(sample),
    };
    if !is_permanent || is_worked_around || matches!(fault.effect, FaultEffect::Slow(_)) {
        return None;
    }
    let is_down = fault.effect.is_outage();
    let stopped = sample.estimate(MetricKey::Halted);
    let stops_work = match (stopped, &fault.target) {
        _ if !is_down => stopped.is_some_and(|stopped| stopped.mean >= FAULTY_STOPPED_RATIO_MIN),
        // Work keeps being bound to an agent that is down, so its queue grows however small its part of the work is.
        (_, FaultTarget::Agent(_) | FaultTarget::Agents(_)) if is_bound_blindly(sample) => true,
        (Some(stopped), _) => stopped.mean - stopped.half_width.unwrap_or(SINGLE_RUN_TOLERANCE) > TOLERANCE,
        // A backlog may be done before the fault begins.
        _ if sample.scenario.lasts_until_done() => stuck(sample).is_some(),
        // Failed work or a growing queue shows whether other models make up for the outage.
        (None, target) if target.is_model() && sample.scenario.named_models().is_some() => {
            let has_alternative = |route: &Route| route.fallback.is_some() || route.deployments.len() > 1;
            let is_sole =
                |models: &Models| models.list.len() == 1 && !models.routes.iter().any(has_alternative);
            *target == FaultTarget::Provider || sample.scenario.named_models().is_some_and(is_sole)
        }
        (None, target) if target.is_database() => {
            sample.scenario.topologies[sample.topology].database().is_some()
        }
        (None, target) if target.resource().is_some() => true,
        (None, FaultTarget::Coordinator(_)) => {
            sample.scenario.topologies[sample.topology].coordination.coordinator_count(sample.agent_count) > 0
        }
        (None, target) => matches!(target, FaultTarget::Provider | FaultTarget::Gate(_)),
    };
    let stopped_ratio = stopped.map(|stopped| stopped.mean.min(1.0));
    stops_work.then(|| Violation::Outage { target: fault.target.clone(), is_down, from: *at, stopped_ratio })
}

/// Whether a shard is left that takes over from all that fail.
fn survives_shard_outages(sample: Sample<'_>) -> bool {
    let topology = &sample.scenario.topologies[sample.topology];
    let outages = sample
        .scenario
        .faults
        .iter()
        .filter(|fault| fault.target.is_coordinator() && fault.effect.is_outage());
    topology.replaces_shards()
        && outages.count() < topology.coordination.coordinator_count(sample.agent_count)
}

/// Whether open arrivals go to agents regardless of their state, and work is left in every run.
fn is_bound_blindly(sample: Sample<'_>) -> bool {
    let topology = &sample.scenario.topologies[sample.topology];
    matches!(topology.assignment, Assignment::Fixed | Assignment::RoundRobin)
        && topology.failover.takeover.is_none()
        && !sample.scenario.workload.is_closed()
        && sample.runs.iter().all(|run| run.judged().counts.censored > 1)
}

/// Detects a queue that is overloaded for good, or in one period. The latter only counts if utilization has a limit.
/// Otherwise, the latency limits decide whether a temporary queue is acceptable.
fn overload(sample: Sample<'_>, queues: &[QueueLoad]) -> Option<Violation> {
    let question = &sample.scenario.ceiling;
    let is_above = |values: &[f64]| {
        Estimate::of(values).is_some_and(|load| load.mean - load.half_width.unwrap_or(0.0) > OVERLOADED_RATIO)
    };
    let fullest =
        |all: Vec<QueueLoad>| QueueLoad::fullest(&all).cloned().filter(|_| !sample.has_large_backlog());
    let lasting = unbounded_queues(sample.runs, queues)
        .filter(|queue| question.is_stability_asked && is_above(&queue.lasting));
    let limits_utilization = question.limits.iter().any(Limit::is_of_utilization);
    let temporary =
        queues.iter().filter(|queue| limits_utilization && queue.period.is_some() && is_above(&queue.values));
    let lasting = fullest(lasting.cloned().collect()).map(Violation::LastingOverload);
    lasting.or_else(|| fullest(temporary.cloned().collect()).map(Violation::Overload))
}

/// The queues that grow without bound if they are overloaded.
///
/// Closed-loop clients only overdraw a quota. Work that is shed leaves its queue, polls and batches adapt to a saturated
/// station, and a KV cache is full of old prefixes anyway.
pub(crate) fn unbounded_queues<'q>(
    runs: &'q [RunResult],
    queues: &'q [QueueLoad],
) -> impl Iterator<Item = &'q QueueLoad> {
    let has = |metric| runs.iter().any(|run| run.judged().figures.value(metric) > Some(0.0));
    let sheds = has(MetricKey::GivenUp) || has(MetricKey::Fallbacks);
    let is_poll =
        |kind| CoordinationDescription::ALL.iter().any(|strategy| strategy.poll_kinds.contains(&kind));
    let polls = runs
        .iter()
        .flat_map(|run| &run.judged().traffic)
        .any(|one| is_poll(one.kind) && one.messages_per_task > Some(0.0));
    let (is_open, is_throttled) = (has(MetricKey::OfferedLoad), has(MetricKey::ProviderRefusals));
    // The overflow of another model can overdraw a quota that has rejected nothing yet, as after a fault. Only the
    // quotas of named models record their rejections.
    let can_overflow = is_open && has(MetricKey::CallsInService);
    let has_rejected = move |id: &ResourceId| {
        runs.iter().map(|run| &run.judged().figures).any(|run| {
            let mut uses = run.demands().into_iter().flat_map(|report| &report.resources);
            run.exhausted_quotas().iter().any(|quota| quota.id == *id)
                || uses.any(|used| used.id == *id && used.offered_ratio > used.served_ratio)
        })
    };
    queues.iter().filter(move |queue| match queue.resource.kind {
        ResourceKind::ProviderTokens | ResourceKind::ProviderRequests => {
            !is_throttled || (can_overflow && !has_rejected(&queue.resource.id)) || (is_open && !sheds)
        }
        ResourceKind::Coordinator | ResourceKind::Inbox if polls => false,
        _ => is_open && !sheds && queue.resource.hosting_server().is_none(),
    })
}
