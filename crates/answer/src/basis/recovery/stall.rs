//! Chooses what stalls and for how long, and finds the scenarios that a stall cannot test.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{ResourceId, ResourceKind, ResourceLoad, Server};
use ceiling_core::stations::Renewal;
use ceiling_experiment::run::{Cell, QueueLoad, RunResult, queue_loads};
use ceiling_model::LoopKind;
use ceiling_model::swarm::{Bodies, FaultTarget, Models};
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::rounded;
use ceiling_scenario::{BackToNormal, FeedbackLoop, RecoveryQuestion, Scenario, Topology};
use ceiling_search::judge::{CollapseCause, Obstacle, RecoveryOutcome, SilenceAssumption, Stall};

/// A stall outlasts the longest timer by this factor, so that every loop reaches its full effect.
const TIMER_FACTOR: f64 = 3.0;

/// The stall that the scenario states, or else one of the bottleneck of `runs`.
pub(super) fn chosen(scenario: &Scenario, loops: &[FeedbackLoop], runs: &[RunResult]) -> Stall {
    let RecoveryQuestion { target, stall } = scenario.ceiling.recovery.clone().unwrap_or_default();
    let timer_s = loops.iter().map(|one| one.timer.as_s()).fold(0.0, f64::max);
    let unit_s = if TIMER_FACTOR * timer_s < 7_200.0 { 60.0 } else { 3_600.0 };
    let by_timers = SimDuration::from_s(unit_s * rounded(TIMER_FACTOR * timer_s / unit_s, 2));
    let of_bottleneck = || station_of(scenario, &QueueLoad::fullest(&queue_loads(runs))?.resource);
    // Agents, quotas and records are as busy as the work keeps them, and the work is a model's if there is one.
    let of_work = if models(scenario).is_some() { FaultTarget::Provider } else { FaultTarget::Agents(1.0) };
    Stall {
        target: target.or_else(of_bottleneck).unwrap_or(of_work),
        duration: stall.unwrap_or(by_timers.clamp(BackToNormal::PERIOD_MIN, RecoveryQuestion::STALL_MAX)),
    }
}

/// A stall of all models, if they have a limit. The `first` stall may release its backlog too slowly to overload them.
pub(super) fn of_models(scenario: &Scenario, loops: &[FeedbackLoop], first: &Stall) -> Option<Stall> {
    let has_limit = |models: &Models| {
        !models.quotas.is_empty()
            || models.servers.iter().any(|one| one.concurrency.is_some() || one.hosting.is_some())
    };
    (!has_stated_target(scenario)
        && first.target != FaultTarget::Provider
        && !loops.is_empty()
        && has_limit(models(scenario)?))
    .then_some(Stall { target: FaultTarget::Provider, duration: first.duration })
}

/// A stall of the coordinator, if that would drop its agents.
pub(super) fn of_coordinator(scenario: &Scenario, loops: &[FeedbackLoop], first: &Stall) -> Option<Stall> {
    let drops = loops.iter().any(|one| one.kind == LoopKind::Drops);
    (drops && !has_stated_target(scenario) && !first.target.is_coordinator())
        .then_some(Stall { target: FaultTarget::Coordinator(None), duration: first.duration })
}

fn has_stated_target(scenario: &Scenario) -> bool {
    scenario.ceiling.recovery.as_ref().is_some_and(|recovery| recovery.target.is_some())
}

/// What the `outcome` of a stall assumes, if that stall silences the agents of a coordinator.
pub(super) fn assumption(
    topology: &Topology,
    stall: &Stall,
    outcome: &RecoveryOutcome,
) -> Option<SilenceAssumption> {
    let failover = topology.failover;
    let is_silence =
        (stall.target.is_coordinator() || stall.target.is_agents()) && topology.has_coordinator(None, 1);
    match outcome {
        RecoveryOutcome::Recovers if is_silence && failover.takeover.is_none() => {
            Some(SilenceAssumption::NoDrops)
        }
        RecoveryOutcome::Recovers if is_silence && !failover.has_connect_cost => {
            Some(SilenceAssumption::FreeReconnects)
        }
        RecoveryOutcome::Collapses(collapse) if failover.has_heartbeats => {
            let is_storm = matches!(&collapse.cause, Some(CollapseCause::Loops(kinds)) if kinds.contains(&LoopKind::Reconnects));
            is_storm.then_some(SilenceAssumption::CostlyAttempts)
        }
        _ => None,
    }
}

/// What keeps `stall` from testing the `cell` that has these `runs`.
pub(super) fn obstacle(
    scenario: &Scenario,
    cell: Cell,
    stall: &Stall,
    runs: &[RunResult],
) -> Option<Obstacle> {
    let mut quotas = models(scenario).into_iter().flat_map(|models| &models.quotas);
    let has_end = matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_))
        || scenario.is_one_job()
        || quotas.any(|quota| quota.renewal == Renewal::Never);
    let mut resources = runs.iter().flat_map(|run| run.judged().figures.loads());
    let has_target = match &stall.target {
        target if target.is_database() => resources.any(ResourceLoad::is_database),
        target @ FaultTarget::Coordinator(name) if target.is_coordinator() => {
            scenario.topologies[cell.topology].has_coordinator(name.as_deref(), cell.agent_count)
        }
        FaultTarget::Store => resources.any(|one| one.kind == ResourceKind::Store && !one.is_database()),
        _ => true,
    };
    let preempts = scenario.workload.kinds.0.iter().any(|kind| kind.preempts);
    let all = [
        (has_end, Obstacle::NoLastingLoad),
        (scenario.workload.is_scheduled(), Obstacle::Scheduled),
        (!has_target, Obstacle::NoTarget),
        (preempts, Obstacle::Preemption),
    ];
    all.into_iter().find_map(|(applies, obstacle)| applies.then_some(obstacle))
}

fn station_of(scenario: &Scenario, resource: &ResourceLoad) -> Option<FaultTarget> {
    let named = |name: String| FaultTarget::Coordinator(Some(name));
    match &resource.id {
        ResourceId::Store(_) => Some(FaultTarget::Store),
        ResourceId::Coordinator(_) | ResourceId::Database => Some(named(resource.name())),
        ResourceId::Inbox | ResourceId::Host => Some(FaultTarget::Agents(1.0)),
        ResourceId::Gate(name) => {
            let index = scenario.workload.gates.iter().position(|gate| gate.name == *name)?;
            Some(FaultTarget::Gate(index as u32))
        }
        pool @ ResourceId::Pool { .. } => Some(named(format!("resource {pool}"))),
        ResourceId::SerialPart => Some(FaultTarget::Coordinator(None)),
        _ if models(scenario)?.servers.len() == 1 => None,
        ResourceId::Server(server @ Server::Model(_), _) => Some(named(server.to_string())),
        _ => None,
    }
}

/// The models, unless no step calls any.
fn models(scenario: &Scenario) -> Option<&Models> {
    let are_called = scenario.bodies.as_ref().is_none_or(Bodies::may_call_models);
    scenario.called_models().filter(|_| are_called)
}
