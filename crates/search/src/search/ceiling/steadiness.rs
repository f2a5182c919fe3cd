//! Decides from a scenario whether its load is steady, so that a search may use shorter or fewer runs.

use ceiling_model::swarm::{FaultConfig, FaultSchedule, FaultTarget};
use ceiling_model::workload::{ArrivalPlan, WorkloadPlan};
use ceiling_scenario::Scenario;

use super::observed::utilization_threshold;
use crate::judge::demand::has_slowdown;
use crate::judge::{LongQuotas, may_deadlock};

/// Whether the ceiling is where a steady demand, which grows with the agents, reaches a limit on utilization. Nothing else may
/// limit the load, and nothing may collapse.
pub fn follows_demands(scenario: &Scenario) -> bool {
    let Scenario { workload, ceiling, origin, .. } = scenario;
    let has_other_limits = ceiling.limits.iter().any(|limit| utilization_threshold(limit).is_none())
        || workload.graph.deadline.is_some()
        || workload.start_within.is_some()
        || !workload.records.is_empty()
        || !LongQuotas::of(scenario).never_restored.is_empty();
    let may_collapse = scenario.hosted().next().is_some()
        || has_slowdown(scenario)
        || may_deadlock(scenario)
        || scenario.cascades().branching_factor(ceiling.agent_count_max) > Some(0.0);
    // A forecast from a recording has its own checks at each load.
    let is_imported = scenario.recording.is_some() || origin.load.is_some() || origin.written.table.is_some();
    scenario.grows_with_agents()
        && !ceiling.limits.is_empty()
        && scenario.faults.is_empty()
        && has_constant_work(scenario)
        && !(has_other_limits || may_collapse || is_imported)
}

/// Returns `true` if the arrival rate and the processing speed are constant over time.
pub(super) fn has_constant_work(scenario: &Scenario) -> bool {
    let WorkloadPlan { arrivals, backlog, phases, .. } = &scenario.workload;
    let is_uneven = matches!(arrivals, ArrivalPlan::Trace(_) | ArrivalPlan::Bursts(_))
        || scenario.workload.is_scheduled();
    backlog.is_none() && phases.is_empty() && !is_uneven && !has_common_shocks(scenario)
}

/// Returns `true` if epochs or faults affect all workflows of a run together, so that more workflows do not improve
/// precision.
pub(super) fn has_common_shocks(scenario: &Scenario) -> bool {
    let is_even = |fault: &FaultConfig| match &fault.schedule {
        FaultSchedule::Once { at, duration } => at.is_zero() && duration.is_none(),
        // With exponential times between failures, the failure rate is constant from the start.
        FaultSchedule::Repeated { between, .. } => {
            matches!(fault.target, FaultTarget::Agents(_)) && between.cv() == 1.0
        }
    };
    scenario.workload.epoch.is_some() || !scenario.faults.iter().all(is_even)
}

/// Whether a scenario replays a recording, and has nothing that sets a rare replicate apart from the others: no fault,
/// no cache that can collapse, and no deadlock.
pub fn is_steady_replay(scenario: &Scenario) -> bool {
    scenario.recording.is_some()
        && scenario.horizon.warm_up.is_some()
        && scenario.faults.is_empty()
        && scenario.hosted().next().is_none()
        && !may_deadlock(scenario)
}
