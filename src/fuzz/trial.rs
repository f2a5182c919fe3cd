//! Trial: one run of a scenario, and what is wrong with it.

use std::any::Any;
use std::cell::Cell;
use std::ops::RangeInclusive;
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::Property;
use super::files::load;
use crate::experiment::{Cell as PlanCell, Execution, ExperimentError, Plan, Unobserved, measuring_starts};
use crate::kernel::{QueueKind, SimTime, TieOrder};
use crate::metrics::{RunStatus, RunSummary};
use crate::scenario::{Loaded, Scenario};
use crate::simulation::{RunRequest, run};
use crate::swarm::{FaultLaw, FaultSchedule, ProviderLaw, Source};

/// The first run of a scenario.
#[derive(Clone, Copy, Debug)]
pub struct Trial<'a> {
    /// The scenario.
    pub loaded: &'a Loaded,
    /// What was run: its first topology and size.
    pub request: RunRequest<'a>,
    /// What came of it.
    pub summary: &'a RunSummary,
    /// What came of it and of the further replicates.
    pub summaries: &'a [RunSummary],
}

/// A property that does not hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Complaint {
    /// Which one.
    pub property: &'static str,
    /// What is wrong.
    pub message: String,
}

impl Complaint {
    /// The message without its numbers: what it has in common with those of the same cause.
    pub fn kind(&self) -> String {
        self.message.chars().filter(|letter| !letter.is_ascii_digit()).collect()
    }
}

/// What is known of a scenario that was run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Tried {
    /// How many events the run had, if it has a result.
    pub(super) event_count: u64,
    /// The first property that does not hold.
    pub(super) complaint: Option<Complaint>,
}

/// For a scenario that is checked however long it is.
pub(super) const ANY_EVENT_COUNT: RangeInclusive<u64> = 0..=u64::MAX;

/// What a run must have in any case.
const RESULT: &str = "every run ends with a result";

/// The first property that does not hold of a scenario, such as one that was found before.
pub fn complaint_about(text: &str) -> Option<Complaint> {
    let untried = || Some(Complaint { property: RESULT, message: "it is not valid".to_owned() });
    tried(text, Property::ALL, &ANY_EVENT_COUNT).map_or_else(untried, |tried| tried.complaint)
}

/// Runs a scenario and checks `properties`, if its number of events is in `event_counts`. `None` if it makes no sense,
/// or is too long.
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
        let message = caught(|| (property.check)(&trial)).and_then(|checked| checked).err()?;
        Some(Complaint { property: property.name, message })
    });
    Some(Tried { event_count, complaint })
}

/// Runs one after the other, without a cache.
pub(super) const ON_ONE_THREAD: Execution<'static> = Execution {
    job_count: 1,
    is_reversed: false,
    tie_order: TieOrder::Schedule,
    logs_decisions: false,
    clock: || 0,
    observer: &Unobserved,
    keeping: None,
};

/// The plan for the first topology of a scenario at one size.
pub(super) fn plan_at(scenario: &Scenario, agent_count: u32) -> Plan<'_> {
    Plan { scenario, cells: vec![PlanCell { topology: 0, agent_count }] }
}

/// The first replicate of the first topology and size. Pilot runs find a warm-up of `"auto"`.
fn first_request(scenario: &Scenario) -> Result<RunRequest<'_>, ExperimentError> {
    let agent_count = scenario.agent_counts[0];
    let opens_at = match scenario.horizon.warm_up {
        Some(warm_up) => SimTime::ZERO + warm_up,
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

/// Whether a run has spent its budget although nothing is wrong with the simulator, so that it has no figures to check: with
/// a larger one its time goes on, or it is a storm of work that is lost and released again at once, by clients without a pause
/// that cancel each other's work. Or it is a backlog that waits for something that never comes back, or fails again before a
/// long task is done.
fn is_too_long(request: &RunRequest<'_>, summary: &RunSummary, budget_max: u64) -> bool {
    let goes_on = |budget: u64| {
        let mut scenario = request.scenario.clone();
        scenario.budget.events = BUDGET_FACTOR * budget;
        let longer = caught(|| run(&RunRequest { scenario: &scenario, ..*request }));
        let Ok(Ok(RunSummary { status, counts, .. })) = longer else { return false };
        let is_open = scenario.workload.arrivals.source(request.agent_count) == Source::Open;
        status != RunStatus::Unstable
            || counts.completed > summary.counts.completed
            || is_open && counts.released > summary.counts.released
    };
    let cancels = request.scenario.workload.records.iter().any(|record| record.cancels_waiting);
    let is_storm = cancels && summary.counts.lost * STORM_EVENTS_PER_LOSS >= request.scenario.budget.events;
    let recurs_or_stays =
        |fault: &FaultLaw| !matches!(fault.schedule, FaultSchedule::Once { lasts: Some(_), .. });
    let is_crash = |fault: &FaultLaw| fault.effect.is_outage() && recurs_or_stays(fault);
    let may_be_stuck = request.scenario.lasts_until_done() && request.scenario.faults.iter().any(is_crash);
    let budgets = [request.scenario.budget.events, budget_max];
    summary.status == RunStatus::Unstable
        && (is_storm
            || may_be_stuck
            || budgets.into_iter().any(goes_on)
            || is_slow_backlog(request, budget_max))
}

/// Whether a backlog that is not done within the budget still gets smaller, or is done if calls have no timeout.
fn is_slow_backlog(request: &RunRequest<'_>, budget: u64) -> bool {
    let changed = |change: &dyn Fn(&mut Scenario)| {
        let mut scenario = request.scenario.clone();
        scenario.budget.events = budget;
        change(&mut scenario);
        caught(|| run(&RunRequest { scenario: &scenario, timeline_bin_count: 0, ..*request })).ok()?.ok()
    };
    // Only a run of a given duration has its counts when it is given up.
    let completed_after = |events: u64| {
        let duration = Some(request.scenario.closes_at(request.agent_count) - SimTime::ZERO);
        changed(&|scenario| (scenario.horizon.duration, scenario.budget.events) = (duration, events))
            .map(|run| run.counts.completed)
    };
    let is_done_with_patience = || {
        let patient = |law: &mut ProviderLaw| (law.mishaps.timeout, law.mishaps.hang_ratio) = (None, 0.0);
        let timeout = request.scenario.provider.as_ref().and_then(|law| law.mishaps.timeout.as_ref());
        timeout.is_some()
            && changed(&|scenario| scenario.provider.iter_mut().for_each(patient))
                .is_some_and(|run| run.status != RunStatus::Unstable)
    };
    request.scenario.lasts_until_done()
        && (is_done_with_patience() || completed_after(SLOW_BUDGET_FACTOR * budget) > completed_after(budget))
}

/// The budget of a drawn run: so many times the events that it should have.
const BUDGET_PER_EVENT: u64 = 300;

/// The smallest budget.
const BUDGET_MIN: u64 = 100_000;

/// How many times its budget a run gets to show that.
const BUDGET_FACTOR: u64 = 2;

/// The same for a backlog, of which all first steps may come before any last one.
const SLOW_BUDGET_FACTOR: u64 = 10;

/// In a storm a workflow is lost every so many events at least.
const STORM_EVENTS_PER_LOSS: u64 = 600;

thread_local! {
    static IS_TRYING: Cell<bool> = const { Cell::new(false) };
}

/// Whether this thread tries a scenario, so that a panic is a finding like others and need not be told of at once.
pub fn is_trying() -> bool {
    IS_TRYING.get()
}

/// What `act` returns, or the message of its panic.
fn caught<T>(act: impl FnOnce() -> T) -> Result<T, String> {
    IS_TRYING.set(true);
    let done = catch_unwind(AssertUnwindSafe(act));
    IS_TRYING.set(false);
    done.map_err(|panic| format!("it panics: {}", panic_message(&*panic)))
}

fn panic_message(panic: &(dyn Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("without a word")
}
