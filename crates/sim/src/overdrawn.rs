//! Finds the quotas whose initial allowance has outlasted the warm-up of closed-loop clients.
//!
//! Such clients complete more work than they can keep up. In their steady state, the quota is used up and slows them down.

use ceiling_core::internal::Renewal;
use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::RunSummary;
use ceiling_model::internal::Quota;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Model;

use super::RunRequest;

/// Up to this utilization of a quota, its allowance hardly changes the throughput.
const UTILIZATION_MAX: f64 = 1.01;

/// The scenario in which the quotas that the run of `request` has overdrawn start used up, if there are any.
pub(super) fn with_spent_quotas(request: &RunRequest<'_>, summary: &RunSummary) -> Option<Model> {
    let scenario = request.scenario;
    let is_overdrawn = |quota: &Quota| {
        matches!(quota.renewal, Renewal::Continuous { .. })
            && quota.long_period().is_none()
            && summary
                .figures
                .loads()
                .iter()
                .any(|load| load.id == quota.id && load.busy_ratio > UTILIZATION_MAX)
    };
    let all = scenario.step_model.iter().chain(&scenario.behavior.models);
    if !may_overdraw(request) || !all.flat_map(|models| &models.quotas).any(is_overdrawn) {
        return None;
    }
    let mut spent = scenario.clone();
    let all = spent.step_model.iter_mut().chain(&mut spent.behavior.models);
    for quota in all.flat_map(|models| &mut models.quotas) {
        quota.starts_spent = is_overdrawn(quota);
    }
    Some(spent)
}

/// Whether `request` measures closed-loop clients under a quota, after a warm-up.
pub(super) fn may_overdraw(request: &RunRequest<'_>) -> bool {
    let scenario = request.scenario;
    matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. })
        && request.opens_at > SimTime::ZERO
        && !scenario.lasts_until_done()
        && scenario.step_model.iter().chain(&scenario.behavior.models).any(|models| !models.quotas.is_empty())
}
