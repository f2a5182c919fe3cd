//! Until done: how long a run lasts whose work all waits at its beginning. A run that measures nothing finds it out.

use super::recorder::StandardRecorder;
use super::request::RunRequest;
use super::run::End;
use crate::kernel::{SimDuration, SimTime};
use crate::scenario::Scenario;
use crate::swarm::{Budget, Coordination, Learning, WorkloadError};

/// The scenario of a request, as long as its run takes. Where nothing ever ends, it may handle no event: the run is
/// unstable.
pub(super) fn until_done<C: Coordination + Clone, L: Learning + Clone, const IS_PLAIN: bool>(
    request: &RunRequest<'_>,
    planes: (&C, &L),
) -> Result<Scenario, WorkloadError> {
    let settings = request.settings();
    let mut run =
        request.begin::<C, L, IS_PLAIN>(planes, StandardRecorder::of_pilot(settings.window), &settings)?;
    let end = run.finish_all();
    if let Some(error) = run.fabric.workload_error() {
        return Err(error.clone());
    }
    let mut scenario = request.scenario.clone();
    let (duration, events) = match end {
        // What ends with the window is not in it.
        End::Finished => (run.fabric.now() - SimTime::ZERO + SimDuration::from_ns(1), scenario.budget.events),
        End::OverBudget => (SimDuration::from_ns(1), 0),
    };
    scenario.horizon.duration = Some(duration);
    scenario.budget = Budget { events, ..scenario.budget };
    Ok(scenario)
}
