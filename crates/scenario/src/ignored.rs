//! The pairs of features in a scenario of which one ignores the other.

use ceiling_model::swarm::{Action, Assignment, Bodies};

use crate::Scenario;
use crate::file::ScenarioFile;

/// A feature that ignores another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ignored {
    /// A log delivers work of any kind in order. Holds the key that it ignores: `priority` or `fair`.
    OrderByLog(&'static str),
    /// A model or a resource turns work of any kind away alike. Holds that key.
    OrderByRejections(&'static str),
    /// A subagent takes a free agent under any assignment, because a busy one may wait for a resource of its parent.
    AssignmentByHeldResource,
    /// A `cpu` that replaces a preset's is spent for each step, whatever calls its body makes. Holds the calls in a result of
    /// the preset.
    CallsByOwnCpu(u32),
    /// A turn is no result, so it costs none of the stated work for each result.
    TurnsByOwnCpu,
    /// An agent that is stopped takes its turns without a cold start.
    PostsByScaling,
    /// A turn has no problem, so it reuses and publishes no outcome.
    TurnsByLearning,
    /// A step without a body has no context that a prompt cache could hold.
    PlainStepsByCache,
    /// A strategy without messages hands work to an agent on the other side of a network partition.
    PartitionByHandOffs,
    /// Steps that state their own work take only the arrivals of a log.
    LoggedWorkBySteps,
    /// A framework ends a loop after this many model calls, whatever its count.
    CountByCallLimit(u32),
}

impl Ignored {
    /// The pairs that the topology at `index` has.
    pub(crate) fn all(file: &ScenarioFile, scenario: &Scenario, index: usize) -> Vec<Ignored> {
        let topology = &file.topology[index];
        let effects = topology.coordination.effects();
        let kinds = &scenario.workload.kinds.0;
        let has_order = file.workload.fair || kinds.iter().any(|kind| kind.priority != kinds[0].priority);
        let order_key = if file.workload.fair { "fair" } else { "priority" };
        let bodies = scenario.bodies.as_ref();
        let has_posts = bodies.is_some_and(Bodies::have_posts);
        let has_calls = bodies
            .is_some_and(|all| all.actions().any(|one| matches!(one, Action::Call(_) | Action::Replay(_))));
        let own_cpu = file
            .stated_cpu()
            .result_of(index)
            .filter(|result| file.stated_cpu().does_stated_work(index) && result.measured_hub().is_none());
        let replaced = own_cpu.and_then(crate::file::cpu::ResultFile::named_preset);
        let has_hand_offs = file.workload.workflow.as_ref().is_some_and(|workflow| workflow.step.len() > 1);
        let has_rule = scenario.topologies[index].assignment != Assignment::AnyIdle
            && !scenario.topologies[index].has_workers_as_needed;
        let call_limit = scenario.topologies[index].limits.calls.filter(|limit| !limit.fails);
        let call_count_max = call_limit.map_or(u32::MAX, |limit| limit.count_max);
        let is_cut_short = |action: &Action| call_count(action) > f64::from(call_count_max);
        let pairs = [
            (
                Ignored::CountByCallLimit(call_count_max),
                call_limit.is_some() && bodies.is_some_and(|all| all.actions().any(is_cut_short)),
            ),
            (Ignored::AssignmentByHeldResource, has_rule && scenario.holds_resources_across_spawns()),
            (Ignored::OrderByLog(order_key), has_order && effects.ignores_priority),
            (Ignored::OrderByRejections(order_key), has_order && may_reject(scenario)),
            (
                Ignored::CallsByOwnCpu(replaced.map_or(0, |preset| preset.calls)),
                has_calls && replaced.is_some(),
            ),
            (Ignored::TurnsByOwnCpu, has_posts && own_cpu.is_some()),
            (Ignored::PostsByScaling, has_posts && scenario.scales_agents(&scenario.topologies[index])),
            (Ignored::TurnsByLearning, has_posts && !topology.learning.description().is_baseline),
            (
                Ignored::PlainStepsByCache,
                file.model.iter().any(|one| one.cache.is_some()) && has_plain_steps(file, bodies),
            ),
            (Ignored::LoggedWorkBySteps, crate::resolve::logged_work::is_work_of_log_ignored(file)),
            (
                Ignored::PartitionByHandOffs,
                has_hand_offs && !effects.has_messages && file.fault.iter().any(|fault| fault.cut_off),
            ),
        ];
        pairs.into_iter().filter_map(|(pair, is_present)| is_present.then_some(pair)).collect()
    }
}

/// The model calls in sequence of `action`, if each loop has a count that only one in ten exceeds.
fn call_count(action: &Action) -> f64 {
    match action {
        Action::Call(_) => 1.0,
        Action::Sequence(all) => all.iter().map(call_count).sum(),
        Action::Loop(count, inner) => f64::from(count.quantile(0.9)) * call_count(inner),
        Action::Choice(all) => all.iter().map(|(_, one)| call_count(one)).fold(0.0, f64::max),
        Action::Parallel(_, all) => all.iter().map(call_count).fold(0.0, f64::max),
        Action::Holding(_, inner) | Action::Timed(_, inner) => call_count(inner),
        _ => 0.0,
    }
}

/// Whether a resource has no queue, or a model has a quota or a queue that can be full.
fn may_reject(scenario: &Scenario) -> bool {
    let mut resources = scenario.workload.held.resources.iter();
    resources.any(|resource| resource.kills || resource.asks_again.is_some())
        || scenario.called_models().is_some_and(|models| {
            models.list.iter().any(|model| !model.quotas.is_empty())
                || models.servers.iter().any(|server| server.queue_capacity.is_some())
        })
}

/// Whether any agent executes a step without a body.
fn has_plain_steps(file: &ScenarioFile, bodies: Option<&Bodies>) -> bool {
    let gate_count =
        file.workload.workflow.iter().flat_map(|all| &all.step).filter(|step| step.gate.is_some()).count();
    bodies.is_none_or(|all| {
        all.of_steps.iter().any(|steps| steps.iter().filter(|body| body.is_none()).count() > gate_count)
    })
}
