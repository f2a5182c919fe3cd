//! Repeats a run in which the initial allowance of a quota has outlasted the warm-up.
//!
//! Such a run completes more work than it can sustain. In the steady state, the quota is used up: it slows closed-loop
//! clients down, or their calls fail or go to a fallback. Open arrivals that retry without end have no steady state, and
//! their first run shows that best, by a utilization above 100 %.

use std::borrow::Cow;

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{ResourceUse, RunSummary};
use ceiling_core::stations::Renewal;
use ceiling_model::swarm::Quota;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Scenario;

use super::planes::Planes;
use super::summarize::summary;
use super::{RunError, RunRequest};

/// Below this utilization of a quota, its allowance hardly changes the throughput.
const OVERDRAWN_RATIO_MIN: f64 = 1.01;

/// From this utilization, a quota is used up for most of the time.
const USED_UP_RATIO_MIN: f64 = 0.99;

/// The run of `request` that overdraws no quota, and its scenario, in which some quotas may start used up.
pub(super) fn steady_run<'a>(
    request: &RunRequest<'a>,
    planes: &dyn Planes,
) -> Result<(RunSummary, Cow<'a, Scenario>), RunError> {
    let mut scenario = Cow::Borrowed(request.scenario);
    let mut unspent = spendable(request);
    // A quota that is used up can pass its overload on to the next. An overdrawn one is saturated, so each pass removes one.
    loop {
        let run = summary(&RunRequest { scenario: &scenario, ..*request }, planes)?;
        if !unspent.iter().any(|quota| is_overdrawn(&run, quota)) {
            return Ok((run, scenario));
        }
        // All saturated quotas start used up. Otherwise the allowance of one would give another the time to be restored.
        for saturated in unspent.extract_if(.., |quota| is_saturated(&run, quota)) {
            start_used_up(scenario.to_mut(), saturated);
        }
    }
}

/// The quotas that the load of `request` may have used up in its steady state.
pub(super) fn spendable<'a>(request: &RunRequest<'a>) -> Vec<&'a Quota> {
    let scenario = request.scenario;
    let has_warm_up = request.opens_at > SimTime::ZERO && !scenario.lasts_until_done();
    if !has_warm_up {
        return Vec::new();
    }
    (0..)
        .zip(&scenario.models.quotas)
        .filter(|(index, quota)| is_restored_within_minutes(quota) && has_steady_state(scenario, *index))
        .map(|(_, quota)| quota)
        .collect()
}

fn is_restored_within_minutes(quota: &Quota) -> bool {
    matches!(quota.renewal, Renewal::Continuous { .. }) && quota.long_period().is_none()
}

/// Whether the load has a steady state in which the quota with this index is used up.
fn has_steady_state(scenario: &Scenario, quota_index: u16) -> bool {
    match &scenario.workload.arrivals {
        ArrivalPlan::Closed { .. } => true,
        ArrivalPlan::Trace(trace) if !trace.is_repeated => false,
        _ => scenario.service_limits().sheds_calls_at(quota_index),
    }
}

/// Whether `run` has taken more from `quota` than was restored.
fn is_overdrawn(run: &RunSummary, quota: &Quota) -> bool {
    uses_of(run, quota).any(|used| used.served_ratio > OVERDRAWN_RATIO_MIN)
}

/// Whether `run` has asked for all that `quota` restores.
fn is_saturated(run: &RunSummary, quota: &Quota) -> bool {
    uses_of(run, quota).any(|used| used.offered_ratio > USED_UP_RATIO_MIN)
}

fn uses_of<'a>(run: &'a RunSummary, quota: &'a Quota) -> impl Iterator<Item = &'a ResourceUse> {
    let all = run.judged().figures.demands().into_iter().flat_map(|report| &report.resources);
    all.filter(|used| used.id == quota.id)
}

fn start_used_up(scenario: &mut Scenario, quota: &Quota) {
    for own in scenario.models.quotas.iter_mut().filter(|own| own.id == quota.id) {
        own.starts_spent = true;
    }
}
