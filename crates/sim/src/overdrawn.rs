//! Repeats a run in which the initial allowance of a quota has outlasted the warm-up.
//!
//! Such a run completes more work than it can keep up. In the steady state, the quota is used up: it slows closed-loop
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

/// Up to this utilization of a quota, its allowance hardly changes the throughput.
const UTILIZATION_MAX: f64 = 1.01;

/// From this utilization, a quota is used up for most of the time.
const USED_UP_RATIO_MIN: f64 = 0.99;

/// The run of `request` that overdraws no quota, and its scenario, in which some quotas may start used up.
pub(super) fn steady_run<'a>(
    request: &RunRequest<'a>,
    planes: &dyn Planes,
) -> Result<(RunSummary, Cow<'a, Scenario>), RunError> {
    let mut scenario = Cow::Borrowed(request.scenario);
    let mut unspent: Vec<&Quota> = spendable(request).collect();
    // A quota that is used up can pass its overload on to the next.
    loop {
        let done = summary(&RunRequest { scenario: &scenario, ..*request }, planes)?;
        let exceeds = |quota: &Quota, is_above: fn(&ResourceUse) -> bool| {
            let mut uses = done.figures.demands().into_iter().flat_map(|report| &report.resources);
            uses.any(|used| used.id == quota.id && is_above(used))
        };
        if !unspent.iter().any(|quota| exceeds(quota, |used| used.served_ratio > UTILIZATION_MAX)) {
            return Ok((done, scenario));
        }
        // All full quotas start used up. Otherwise the allowance of one would give another the time to be restored.
        let spent: Vec<&Quota> = unspent
            .extract_if(.., |quota| exceeds(quota, |used| used.offered_ratio > USED_UP_RATIO_MIN))
            .collect();
        for quota in &mut scenario.to_mut().models.quotas {
            quota.starts_spent |= spent.iter().any(|one| one.id == quota.id);
        }
    }
}

/// The quotas that are restored within minutes, and that the load of `request` may have used up in its steady state.
pub(super) fn spendable<'a>(request: &RunRequest<'a>) -> impl Iterator<Item = &'a Quota> {
    let scenario = request.scenario;
    let has_warm_up = request.opens_at > SimTime::ZERO && !scenario.lasts_until_done();
    let is_spendable = move |(index, quota): &(u16, &Quota)| {
        let has_steady_state = match &scenario.workload.arrivals {
            ArrivalPlan::Closed { .. } => true,
            ArrivalPlan::Trace(trace) if !trace.is_repeated => false,
            _ => scenario.service_limits().sheds_calls_at(*index),
        };
        let is_brief = matches!(quota.renewal, Renewal::Continuous { .. }) && quota.long_period().is_none();
        has_warm_up && has_steady_state && is_brief
    };
    (0..).zip(&scenario.models.quotas).filter(is_spendable).map(|(_, quota)| quota)
}
