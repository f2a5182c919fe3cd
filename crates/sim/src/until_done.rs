//! Until done: how long a run lasts whose work all waits at its beginning. A run that measures nothing finds it out.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{RunCounts, RunStatus, RunSummary};
use ceiling_model::internal::End;
use ceiling_model::swarm::{Budget, Coordination, Learning};
use ceiling_scenario::Model;

use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};

/// The scenario of a request with the duration that its run takes, and the counts of the run if its work is stuck. If
/// the work does not finish, the scenario allows no event, so that its run is unstable.
pub(super) fn until_done<C: Coordination + Clone, L: Learning + Clone, const IS_PLAIN: bool>(
    request: &RunRequest<'_>,
    coordination: &C,
    learning: &L,
) -> Result<(Model, Option<RunCounts>), RunError> {
    let settings = request.settings();
    let mut run = request.begin::<C, L, _, IS_PLAIN>(
        coordination,
        learning,
        StandardRecorder::of_pilot(settings.window),
        settings,
    )?;
    let end = run.finish_all()?;
    let mut scenario = request.scenario.clone();
    let (duration, events) = match end {
        // What ends with the window is not in it.
        End::Finished => (run.now() - SimTime::ZERO + SimDuration::from_ns(1), scenario.budget.events),
        End::OverBudget | End::Stuck => (SimDuration::from_ns(1), 0),
    };
    scenario.horizon.duration = Some(duration);
    scenario.budget = Budget { events, ..scenario.budget };
    let stuck = if end == End::Stuck { Some(run.close()?.counts) } else { None };
    Ok((scenario, stuck))
}

/// Whether a run is unstable because its work can never finish, and not because of its budget. Only such a run reports
/// more than the one event that `until_done` leaves to the others.
pub fn is_stuck(scenario: &Model, run: &RunSummary) -> bool {
    run.status == RunStatus::Unstable && scenario.lasts_until_done() && run.counts.events > 1
}
