//! Repeats a run whose waits can form a cycle with fewer agents and units.
//!
//! A deadlock is a rare event that no length of a run rules out. So a size needs the usual headroom above one that shows none.

use ceiling_core::metrics::{Deadlock, Readings, RunSummary};
use ceiling_scenario::{HEADROOM_RATIO, Supply};

use super::planes::Planes;
use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};

/// Adds the deadlock at the smaller sizes to the `summary` of `request`, if its run must settle.
pub(super) fn add_near_deadlock(
    request: &RunRequest<'_>,
    planes: &dyn Planes,
    summary: &mut RunSummary,
) -> Result<(), RunError> {
    if let Some(readings) = summary.figures.readings()
        && let Some(deadlock) = near_deadlock(request, planes)?
    {
        summary.figures.set_readings(Some(Readings { near_deadlock: Some(deadlock), ..readings.clone() }));
    }
    Ok(())
}

/// The deadlock of `request` if each supply on a cycle of waits has only [`HEADROOM_RATIO`] of its size.
fn near_deadlock(request: &RunRequest<'_>, planes: &dyn Planes) -> Result<Option<Deadlock>, RunError> {
    let (scenario, agent_count) = (request.scenario, request.agent_count);
    let supplies = scenario.wait_cycles(request.topology, agent_count).supplies();
    let reduced = |count: u32| (HEADROOM_RATIO * f64::from(count)).ceil() as u32;
    // Fewer users are a lighter load, and spare agents are no size.
    let has_workers = !scenario.grows_with_agents() && !request.has_spare_agents();
    let (mut smaller, mut fewer_count) = (None, agent_count);
    for supply in supplies {
        match supply {
            Supply::Role(_) if has_workers => {
                fewer_count = reduced(agent_count).max(scenario.agent_count_min());
            }
            Supply::Role(_) => (),
            Supply::Resource(index) => {
                let units = scenario.workload.held.resources[usize::from(index)].units;
                if reduced(units) < units {
                    let smaller = smaller.get_or_insert_with(|| scenario.clone());
                    smaller.workload.held.resources[usize::from(index)].units = reduced(units);
                }
            }
        }
    }
    if smaller.is_none() && fewer_count == agent_count {
        return Ok(None);
    }
    let settings = request.settings();
    let request =
        RunRequest { scenario: smaller.as_ref().unwrap_or(scenario), agent_count: fewer_count, ..*request };
    let mut run = planes.begin(&request, StandardRecorder::new(settings.window, 0, false), settings)?;
    run.finish()?;
    Ok(run.close()?.deadlock)
}
