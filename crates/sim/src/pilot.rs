//! Pilot runs, which record only latencies and are used to detect the end of the warm-up.

use ceiling_core::metrics::LatencyBatches;
use ceiling_model::swarm::{End, RunSettings};

use super::planes::{Planes, with_fastest_loop};
use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};

/// Runs a request to the end of its window. Returns the latencies in order of completion, and whether the run has exceeded
/// its budget and so ended early.
///
/// # Errors
/// Returns an error if the workload cannot be read.
pub fn run_pilot(request: &RunRequest<'_>) -> Result<(LatencyBatches, bool), RunError> {
    request.as_run(|request| with_fastest_loop(request, |planes| pilot(request, planes)))
}

fn pilot(request: &RunRequest<'_>, planes: &dyn Planes) -> Result<(LatencyBatches, bool), RunError> {
    let settings = request.settings();
    let settings = RunSettings { drain_until: settings.window.closes_at(), ..settings };
    let mut run = planes.begin(request, StandardRecorder::for_pilot(settings.window), settings)?;
    let is_over_budget = run.finish()? == End::OverBudget;
    Ok((run.recorder().pilot.take().unwrap_or_default(), is_over_budget))
}
