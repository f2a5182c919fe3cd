//! Uses a preliminary run to find the duration of a scenario that runs until its backlog or its log is done.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Deadlock, Exhausted, RunCounts, RunStatus, RunSummary};
use ceiling_model::swarm::{Budget, End};
use ceiling_scenario::Scenario;

use super::planes::Planes;
use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};

/// Why the work of a run is not done.
pub(super) enum Unfinished {
    /// It can never finish.
    Stuck(RunCounts, Option<Deadlock>),
    OverBudget(Exhausted),
}

/// Returns a copy of the scenario whose duration is the time needed to finish all work, and the reason if that work
/// does not finish.
///
/// If the work does not finish, the copy has an event budget of zero, so that its run is reported as unstable.
pub(super) fn until_done(
    request: &RunRequest<'_>,
    planes: &dyn Planes,
) -> Result<(Scenario, Option<Unfinished>), RunError> {
    let settings = request.settings();
    let mut run = planes.begin(request, StandardRecorder::for_pilot(settings.window), settings)?;
    let end = run.finish_all()?;
    let mut scenario = request.scenario.clone();
    let (duration, events) = match end {
        // The window excludes its end, so extend it by 1 ns to include the last completion.
        End::Finished => (run.now() - SimTime::ZERO + SimDuration::from_ns(1), scenario.budget.events),
        End::OverBudget | End::Stuck => (SimDuration::from_ns(1), 0),
    };
    scenario.horizon.duration = Some(duration);
    scenario.budget = Budget { events, ..scenario.budget };
    let totals = if end == End::Finished { None } else { Some(run.close()?) };
    let unfinished = totals.map(|totals| {
        let budget =
            exhausted(request, &totals.counts).filter(|_| end != End::Stuck && totals.deadlock.is_none());
        budget.map_or(Unfinished::Stuck(totals.counts, totals.deadlock), Unfinished::OverBudget)
    });
    Ok((scenario, unfinished))
}

/// Returns a copy of the scenario whose window lasts until the last job of its log is done, and at least as long as the log.
/// If some jobs never finish, it ends with the log.
pub(super) fn until_log_is_done(request: &RunRequest<'_>, planes: &dyn Planes) -> Result<Scenario, RunError> {
    let (done, unfinished) =
        until_done(&RunRequest { scenario: &request.scenario.length().endless(), ..*request }, planes)?;
    let own = Some(request.window().closes_at() - SimTime::ZERO);
    let duration = if unfinished.is_some() { own } else { own.max(done.horizon.duration) };
    Ok(request.scenario.changed(|copy| copy.horizon.duration = duration))
}

/// The budget that has stopped a run with these counts. Returns `None` if it is the lower budget of posts that do not die
/// out, for which no budget would be enough.
pub(super) fn exhausted(request: &RunRequest<'_>, counts: &RunCounts) -> Option<Exhausted> {
    let (own, used) = (request.scenario.budget, request.scenario.cascades().budget_at(request.agent_count));
    match counts.events > used.events {
        true => (used.events == own.events).then_some(Exhausted::Events),
        false => (used.in_flight == own.in_flight).then_some(Exhausted::InFlight),
    }
}

/// Returns `true` if a run is unstable because its work can never finish, rather than because it exceeded its budget.
pub fn is_stuck(run: &RunSummary) -> bool {
    run.status == RunStatus::Unstable && run.figures.exhausted().is_none()
}
