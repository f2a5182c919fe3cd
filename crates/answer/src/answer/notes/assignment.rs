//! The notes on work that waits at a busy agent by default, while others are idle.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{RunResult, judged_estimate};
use ceiling_model::swarm::Assignment;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Loaded;

use crate::answer::{Note, Observed};

/// The least fraction of the latency from which the wait for a random agent matters in a comparison.
const WAIT_RATIO_MIN: f64 = 0.1;

pub(in crate::answer) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let teams = observed.asked().into_iter().filter(|one| one.agent_count > 1);
    let teams: Vec<&[RunResult]> = teams.map(|one| one.runs).collect();
    Vec::from_iter(of_teams(observed.loaded, observed.topology, &teams))
}

/// The note on the runs of some `teams` of several agents.
pub(in crate::answer) fn of_teams(loaded: &Loaded, topology: usize, teams: &[&[RunResult]]) -> Option<Note> {
    let wait_ratio = |runs: &&[RunResult]| {
        let latency_s = judged_estimate(runs, MetricKey::TaskLatencyMean)?.mean;
        Some(judged_estimate(runs, MetricKey::WaitForAgentMean)?.mean / latency_s)
    };
    let ratio = teams.iter().filter_map(wait_ratio).fold(0.0, f64::max);
    let coordination = &loaded.file.topology[topology].coordination;
    let is_compared = loaded.scenario.topologies.len() > 1;
    if coordination.effects().chooses_at_random && is_compared && ratio >= WAIT_RATIO_MIN {
        return Some(Note::RandomChoice { ratio });
    }
    let has_idle_assignment = coordination.assignments().contains(&Assignment::AnyIdle);
    (binds_shared_work(loaded, topology) && ratio > 0.0).then_some(Note::EarlyBinding { has_idle_assignment })
}

/// Whether a backlog or admitted work is bound to its agents in advance, although the scenario does not ask for that.
fn binds_shared_work(loaded: &Loaded, topology: usize) -> bool {
    let workload = &loaded.scenario.workload;
    let own = &loaded.scenario.topologies[topology];
    let is_single_step = workload.graph.is_a_task_alone();
    let has_own_agents =
        matches!(workload.arrivals, ArrivalPlan::Closed { clients_per_agent: 1, .. }) && is_single_step;
    let has_jobs =
        loaded.scenario.is_one_job() && workload.backlog.is_some_and(|backlog| backlog.job_count > 1);
    let is_shared = (has_jobs || loaded.scenario.admission.is_some()) && !has_own_agents;
    is_shared
        && loaded.file.topology[topology].assignment.is_none()
        && own.assignment == Assignment::Fixed
        && (!is_single_step || own.coordination.coordinator_count(1) == 0)
}
