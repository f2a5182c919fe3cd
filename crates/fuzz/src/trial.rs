//! Runs one scenario, and checks its properties.

use std::any::Any;
use std::cell::Cell;
use std::ops::RangeInclusive;
use std::panic::{AssertUnwindSafe, catch_unwind};

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_core::metrics::{RunStatus, RunSummary};
use ceiling_experiment::run::{
    Cell as PlanCell, Execution, ExperimentError, Plan, Unobserved, measuring_starts,
};
use ceiling_model::swarm::{FaultConfig, FaultSchedule, Source};
use ceiling_scenario::{Loaded, Scenario};
use ceiling_sim::{RunRequest, run};

use super::Property;
use super::files::load;

/// The first run of a scenario.
#[derive(Clone, Copy, Debug)]
pub struct Trial<'a> {
    /// The scenario.
    pub loaded: &'a Loaded,
    /// The run request, for the first topology and agent count.
    pub request: RunRequest<'a>,
    /// The result of the first replicate.
    pub summary: &'a RunSummary,
    /// The results of all replicates.
    pub summaries: &'a [RunSummary],
}

/// A property violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Complaint {
    /// The name of the violated property.
    pub property: &'static str,
    /// A description of the violation.
    pub message: String,
}

impl Complaint {
    /// The message without its digits, which groups violations that have the same cause.
    pub fn kind(&self) -> String {
        self.message.chars().filter(|character| !character.is_ascii_digit()).collect()
    }
}

/// The outcome of running a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Tried {
    /// The number of events in the run, if it produced a result.
    pub(super) event_count: u64,
    /// The first property violation, if any.
    pub(super) complaint: Option<Complaint>,
}

/// The range of event counts that accepts a run of any length.
pub(super) const ANY_EVENT_COUNT: RangeInclusive<u64> = 0..=u64::MAX;

/// The implicit property that a run neither fails nor panics.
const RESULT: &str = "every run ends with a result";

/// Runs a scenario, such as an earlier finding, and returns its first property violation.
pub fn complaint_about(text: &str) -> Option<Complaint> {
    let untried = || Some(Complaint { property: RESULT, message: "the scenario is invalid".to_owned() });
    tried(text, Property::ALL, &ANY_EVENT_COUNT).map_or_else(untried, |tried| tried.complaint)
}

/// Runs a scenario, and checks `properties` if its event count is in `event_counts`. Returns `None` if the scenario is
/// invalid or takes too long.
pub(super) fn tried(
    text: &str,
    properties: &[Property],
    event_counts: &RangeInclusive<u64>,
) -> Option<Tried> {
    let without_result = |message: String| {
        let complaint = Complaint { property: RESULT, message };
        Tried { event_count: *event_counts.start(), complaint: Some(complaint) }
    };
    let mut loaded = match caught(|| load(text)) {
        Ok(Ok(loaded)) => loaded,
        Ok(Err(_)) => return None,
        Err(panic) => return Some(without_result(panic)),
    };
    let budget_max = loaded.scenario.budget.events;
    if *event_counts != ANY_EVENT_COUNT {
        loaded.scenario.budget.events =
            budget_max.min(BUDGET_MIN.max(BUDGET_PER_EVENT * event_counts.start()));
    }
    let scenario = &loaded.scenario;
    let request = match caught(|| first_request(scenario)) {
        Ok(Ok(request)) => request,
        Ok(Err(error)) => return Some(without_result(error.to_string())),
        Err(panic) => return Some(without_result(panic)),
    };
    let mut summaries = Vec::new();
    for replicate in 0..scenario.replicate_count {
        match caught(|| run(&RunRequest { replicate, ..request })) {
            Ok(Ok(summary)) => summaries.push(summary),
            Ok(Err(error)) => return Some(without_result(error.to_string())),
            Err(panic) => return Some(without_result(panic)),
        }
        if *event_counts != ANY_EVENT_COUNT
            && summaries
                .last()
                .is_some_and(|last| is_too_long(&RunRequest { replicate, ..request }, last, budget_max))
        {
            return None;
        }
        let event_count = summaries[0].counts.events;
        if !event_counts.contains(&event_count) && summaries[0].status != RunStatus::Unstable {
            return Some(Tried { event_count, complaint: None });
        }
    }
    let (summary, event_count) = (&summaries[0], summaries[0].counts.events);
    let trial = Trial { loaded: &loaded, request, summary, summaries: &summaries };
    let complaint = properties.iter().find_map(|property| {
        let check = || (property.check)(&trial);
        let message = caught(check).and_then(|checked| checked).err()?;
        Some(Complaint { property: property.name, message })
    });
    Some(Tried { event_count, complaint })
}

/// Sequential execution without a cache.
pub(super) const ON_ONE_THREAD: Execution<'static> = Execution {
    job_count: 1,
    is_reversed: false,
    tie_order: TieOrder::Schedule,
    logs_decisions: false,
    clock: || 0,
    observer: &Unobserved,
    keeping: None,
};

/// The plan for a scenario's first topology at one agent count.
pub(super) fn plan_at(scenario: &Scenario, agent_count: u32) -> Plan<'_> {
    Plan { scenario, cells: vec![PlanCell { topology: 0, agent_count }] }
}

/// The request for the first replicate of the first topology and agent count. Pilot runs detect a warm-up of `"auto"`.
fn first_request(scenario: &Scenario) -> Result<RunRequest<'_>, ExperimentError> {
    let agent_count = scenario.agents.of_first_cell();
    let opens_at = match scenario.length().opens_at(agent_count) {
        Some(opens_at) => opens_at,
        None => measuring_starts(&plan_at(scenario, agent_count), &ON_ONE_THREAD)?[0],
    };
    Ok(RunRequest {
        scenario,
        topology: &scenario.topologies[0],
        agent_count,
        replicate: 0,
        opens_at,
        timeline_bin_count: 20,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    })
}

/// Whether a run is unstable for another reason than a deadlock, which is a result like any other.
pub(super) fn has_exhausted_budget(summary: &RunSummary) -> bool {
    summary.status == RunStatus::Unstable && summary.figures.deadlock().is_none()
}

/// Whether a run exhausted its event budget for a reason other than a simulator bug, and so cannot be checked:
///
/// - It finishes or makes progress with a larger budget.
/// - Clients without think time keep canceling each other's work and resubmitting it.
/// - Its backlog waits for a component that never recovers, or that fails again before a long task completes.
fn is_too_long(request: &RunRequest<'_>, summary: &RunSummary, budget_max: u64) -> bool {
    let makes_progress = |budget: u64| {
        let mut scenario = request.scenario.clone();
        scenario.budget.events = BUDGET_FACTOR * budget;
        let longer = caught(|| run(&RunRequest { scenario: &scenario, ..*request }));
        let Ok(Ok(longer)) = longer else { return false };
        let counts = longer.counts;
        let is_open = scenario.workload.arrivals.source(request.agent_count) == Source::Open;
        !has_exhausted_budget(&longer)
            || counts.completed > summary.counts.completed
            || is_open && counts.released > summary.counts.released
    };
    let cancels = request.scenario.workload.records.iter().any(|record| record.cancels_waiting);
    let is_storm = cancels && summary.counts.lost * STORM_EVENTS_PER_LOSS >= request.scenario.budget.events;
    let recurs_or_stays =
        |fault: &FaultConfig| !matches!(fault.schedule, FaultSchedule::Once { duration: Some(_), .. });
    let is_crash = |fault: &FaultConfig| fault.effect.is_outage() && recurs_or_stays(fault);
    let may_be_stuck = request.scenario.lasts_until_done() && request.scenario.faults.iter().any(is_crash);
    let budgets = [request.scenario.budget.events, budget_max];
    has_exhausted_budget(summary)
        && (is_storm
            || may_be_stuck
            || budgets.into_iter().any(makes_progress)
            || is_slow_backlog(request, budget_max))
}

/// Whether an unfinished backlog is only slow: it shrinks with a larger budget, or finishes if calls have no timeout.
fn is_slow_backlog(request: &RunRequest<'_>, budget: u64) -> bool {
    let changed = |change: &dyn Fn(&mut Scenario)| {
        let mut scenario = request.scenario.clone();
        scenario.budget.events = budget;
        change(&mut scenario);
        caught(|| run(&RunRequest { scenario: &scenario, timeline_bin_count: 0, ..*request })).ok()?.ok()
    };
    // A run that exhausts its budget reports its counts only if it has a fixed duration.
    let completed_after = |events: u64| {
        let duration = Some(request.scenario.length().closes_at(request.agent_count) - SimTime::ZERO);
        changed(&|scenario| (scenario.horizon.duration, scenario.budget.events) = (duration, events))
            .map(|run| run.counts.completed)
    };
    let finishes_without_timeouts = || {
        let scenario = request.scenario;
        let has_timeout = scenario.models.list.iter().any(|model| model.timeout.is_some());
        has_timeout && changed(&remove_timeouts).is_some_and(|run| !has_exhausted_budget(&run))
    };
    request.scenario.lasts_until_done()
        && (finishes_without_timeouts()
            || completed_after(SLOW_BUDGET_FACTOR * budget) > completed_after(budget))
}

/// Removes the timeouts of all model calls, and the hangs that need them.
fn remove_timeouts(scenario: &mut Scenario) {
    scenario.models.list.iter_mut().for_each(|model| model.timeout = None);
    scenario.models.servers.iter_mut().for_each(|server| server.hang_ratio = 0.0);
}

/// The event budget of a generated run, as a multiple of its target event count.
const BUDGET_PER_EVENT: u64 = 300;

/// The minimum event budget.
const BUDGET_MIN: u64 = 100_000;

/// The factor by which the budget is raised to test whether a run still makes progress.
const BUDGET_FACTOR: u64 = 2;

/// The budget factor for a backlog. It is larger because all first steps may run before any workflow completes.
const SLOW_BUDGET_FACTOR: u64 = 10;

/// A run counts as a cancellation storm if it loses at least one workflow per this many events.
const STORM_EVENTS_PER_LOSS: u64 = 600;

thread_local! {
    static IS_TRYING: Cell<bool> = const { Cell::new(false) };
}

/// Whether this thread is running a trial. If so, a panic becomes a finding, and the panic hook need not print it.
pub fn is_trying() -> bool {
    IS_TRYING.get()
}

/// Calls `act`, and converts a panic to an error message.
fn caught<T>(act: impl FnOnce() -> T) -> Result<T, String> {
    IS_TRYING.set(true);
    let done = catch_unwind(AssertUnwindSafe(act));
    IS_TRYING.set(false);
    done.map_err(|panic| format!("panicked: {}", panic_message(&*panic)))
}

fn panic_message(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("no message")
}
