//! Chooses what stalls and for how long, and finds the scenarios that a stall cannot test.

use ceiling_core::internal::Renewal;
use ceiling_core::internal::{ResourceId, Server};
use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{ResourceKind, ResourceLoad};
use ceiling_model::coordination::CoordinationVisitor;
use ceiling_model::internal::Models;
use ceiling_model::swarm::{Coordination, FaultTarget};
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::rounded;
use ceiling_scenario::Model;
use ceiling_scenario::internal::{FeedbackLoop, RecoveryQuestion};

use super::stalled_run::PERIOD_MIN;
use crate::judge::{Obstacle, Stall};
use crate::run::{Cell, QueueLoad, RunResult, queue_loads};

/// A stall outlasts the longest timer by this factor, so that every loop reaches its full effect.
const TIMER_FACTOR: f64 = 3.0;

/// The stall that the scenario states, or else one of the bottleneck of `runs`.
pub(super) fn chosen(scenario: &Model, loops: &[FeedbackLoop], runs: &[RunResult]) -> Stall {
    let RecoveryQuestion { target, stall } = scenario.recovery.clone().unwrap_or_default();
    let timer_s = loops.iter().map(|one| one.timer.as_s()).fold(0.0, f64::max);
    let unit_s = if TIMER_FACTOR * timer_s < 7_200.0 { 60.0 } else { 3_600.0 };
    let by_timers = SimDuration::from_s(unit_s * rounded(TIMER_FACTOR * timer_s / unit_s, 2));
    let of_bottleneck = || station_of(scenario, &QueueLoad::fullest(&queue_loads(runs))?.resource);
    // Agents, quotas and records are as busy as the work keeps them, and the work is a model's if there is one.
    let of_work = if models(scenario).is_some() { FaultTarget::Provider } else { FaultTarget::Agents(1.0) };
    Stall {
        target: target.or_else(of_bottleneck).unwrap_or(of_work),
        duration: stall.unwrap_or(by_timers.clamp(PERIOD_MIN, RecoveryQuestion::STALL_MAX)),
    }
}

/// A stall of all models, if they have a limit. The `first` stall may release its backlog too slowly to overload them.
pub(super) fn of_models(scenario: &Model, loops: &[FeedbackLoop], first: &Stall) -> Option<Stall> {
    let is_stated = scenario.recovery.as_ref().is_some_and(|recovery| recovery.target.is_some());
    let has_limit = |models: &Models| {
        !models.quotas.is_empty()
            || models.servers.iter().any(|one| one.concurrency.is_some() || one.hosting.is_some())
    };
    (!is_stated && first.target != FaultTarget::Provider && !loops.is_empty() && has_limit(models(scenario)?))
        .then_some(Stall { target: FaultTarget::Provider, duration: first.duration })
}

/// What keeps `stall` from testing the `cell` that has these `runs`.
pub(super) fn obstacle(scenario: &Model, cell: Cell, stall: &Stall, runs: &[RunResult]) -> Option<Obstacle> {
    let mut quotas = models(scenario).into_iter().flat_map(|models| &models.quotas);
    let has_end = matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_))
        || scenario.is_one_job()
        || quotas.any(|quota| quota.renewal == Renewal::Never);
    let mut resources = runs.iter().flat_map(|run| run.summary.figures.loads());
    let has_target = match &stall.target {
        target if target.is_database() => resources.any(ResourceLoad::is_database),
        target @ FaultTarget::Coordinator(name) if target.is_coordinator() => {
            let names =
                scenario.topologies[cell.topology].coordination.accept(CoordinatorNames(cell.agent_count));
            name.as_ref().map_or(!names.is_empty(), |name| has_station(&names, name))
        }
        FaultTarget::Store => resources.any(|one| one.kind == ResourceKind::Store && !one.is_database()),
        _ => true,
    };
    let preempts = scenario.workload.kinds.0.iter().any(|kind| kind.preempts);
    let all = [
        (has_end, Obstacle::NoLastingLoad),
        (!has_target, Obstacle::NoTarget),
        (preempts, Obstacle::Preemption),
    ];
    all.into_iter().find_map(|(applies, obstacle)| applies.then_some(obstacle))
}

/// Lists the name of each coordinator at this agent count, without its number.
struct CoordinatorNames(u32);

impl CoordinationVisitor for CoordinatorNames {
    type Outcome = Vec<&'static str>;

    fn visit<C: Coordination + Clone>(self, plane: &C) -> Self::Outcome {
        plane.coordinators(self.0).iter().map(|shape| shape.name).collect()
    }
}

/// Stations have numbers only if several have the same name.
fn has_station(names: &[&str], wanted: &str) -> bool {
    let is_numbered = |(name, number): (&str, &str)| {
        let count = names.iter().filter(|own| **own == name).count();
        count > 1 && number.parse().is_ok_and(|number: usize| number < count)
    };
    names.contains(&wanted) || wanted.rsplit_once(' ').is_some_and(is_numbered)
}

fn station_of(scenario: &Model, resource: &ResourceLoad) -> Option<FaultTarget> {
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

fn models(scenario: &Model) -> Option<&Models> {
    scenario.behavior.models.as_ref().or(scenario.step_model.as_ref())
}
