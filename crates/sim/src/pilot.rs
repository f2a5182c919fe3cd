//! Pilot runs, which record only latencies and are used to detect the end of the warm-up.

use ceiling_core::metrics::LatencyBatches;
use ceiling_model::internal::End;
use ceiling_model::swarm::{Coordination, Learning, RunSettings};

use super::planes::{PlanesVisitor, with_fastest_loop};
use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};

/// Runs a request to the end of its window, and returns the latencies in order of completion. A run that exceeds its
/// budget returns the latencies recorded until then.
///
/// # Errors
/// Returns an error if the workload cannot be read.
pub fn run_pilot(request: &RunRequest<'_>) -> Result<LatencyBatches, RunError> {
    Ok(pilot_with_end(request)?.0)
}

/// Like [`run_pilot`], and also returns whether the run has exceeded its budget.
///
/// # Errors
/// Returns an error if the workload cannot be read.
pub fn pilot_with_end(request: &RunRequest<'_>) -> Result<(LatencyBatches, bool), RunError> {
    request.as_run(|request| with_fastest_loop(request, Start { request }))
}

struct Start<'r, 'a> {
    request: &'r RunRequest<'a>,
}

impl PlanesVisitor for Start<'_, '_> {
    type Outcome = Result<(LatencyBatches, bool), RunError>;

    fn visit<C: Coordination + Clone, L: Learning + Clone, const IS_PLAIN: bool>(
        self,
        coordination: &C,
        learning: &L,
    ) -> Self::Outcome {
        let settings = self.request.settings();
        let settings = RunSettings { drain_until: settings.window.closes_at(), ..settings };
        let recorder = StandardRecorder::for_pilot(settings.window);
        let mut run = self.request.begin::<C, L, _, IS_PLAIN>(coordination, learning, recorder, settings)?;
        let is_over_budget = run.finish()? == End::OverBudget;
        Ok((run.into_recorder().pilot.unwrap_or_default(), is_over_budget))
    }
}
