//! Checks that reversing the order of roles, steps, task kinds and resources does not change the distribution of
//! results.
//!
//! Random numbers are addressed by index, so single runs differ. One pair of runs selects the metric that differs most,
//! and pairs with fresh, independent seeds confirm or dismiss that difference.

use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_model::swarm::{FaultTarget, Role};
use ceiling_scenario::{ScenarioFile, StepFile};

use super::confirmation::is_confirmed;
use super::renaming::{Maps, has_choices, rename};
use super::{Trial, file_of, resolved, run_like};

const METRICS: [MetricKey; 4] =
    [MetricKey::TaskLatencyMean, MetricKey::Throughput, MetricKey::Messages, MetricKey::AgentsBusy];

/// Two values count as different if their ratio is at least this. Order breaks ties among simultaneous messages, which
/// has small systematic effects.
const FACTOR_MIN: f64 = 1.2;

/// The highest probability that one run has a larger value than an independent run of the same distribution.
const CHANCE: f64 = 0.5;

pub(crate) fn check(trial: &Trial<'_>) -> Result<(), String> {
    let mut file = file_of(trial);
    let lists = reverse(&mut file, trial);
    if lists.is_empty() {
        return Ok(());
    }
    let reordered = resolved(&file, trial)?;
    let first = run_like(trial, &reordered, 0)?;
    let differences = METRICS.into_iter().flat_map(|metric| [(metric, true), (metric, false)]);
    let factors =
        differences.map(|(metric, rises)| (factor(metric, rises, trial.summary, &first), metric, rises));
    let largest =
        factors.filter(|(factor, ..)| *factor >= FACTOR_MIN).max_by(|one, other| one.0.total_cmp(&other.0));
    let Some((first_factor, metric, rises)) = largest else { return Ok(()) };
    let differs_again = |number: u32| {
        let before = run_like(trial, &trial.loaded.scenario, 2 * number)?;
        let after = run_like(trial, &reordered, 2 * number + 1)?;
        Ok(factor(metric, rises, &before, &after) >= FACTOR_MIN)
    };
    if !is_confirmed(CHANCE, differs_again)? {
        return Ok(());
    }
    let (direction, lists) = (if rises { "rises" } else { "falls" }, lists.join(" and "));
    Err(format!("{} {direction} by a factor of {first_factor:.2} with the {lists} reversed", metric.name()))
}

/// The factor by which a metric rises (or falls, unless `rises`); 1 if either run lacks the metric.
fn factor(metric: MetricKey, rises: bool, before: &RunSummary, after: &RunSummary) -> f64 {
    match (before.figures.value(metric), after.figures.value(metric)) {
        (Some(before), Some(after)) if before != after => {
            if rises {
                after / before
            } else {
                before / after
            }
        }
        _ => 1.0,
    }
}

/// Reverses every list whose order has no meaning in this scenario, and returns their names.
fn reverse(file: &mut ScenarioFile, trial: &Trial<'_>) -> Vec<&'static str> {
    let mut lists = Vec::new();
    if file.role.len() > 1 && !order_of_roles_matters(trial) {
        file.role.reverse();
        lists.push("roles");
    }
    if file.resource.len() > 1 && !order_of_resources_matters(file) {
        file.resource.reverse();
        lists.push("resources");
    }
    if file.workload.kind.len() > 1 {
        file.workload.kind.reverse();
        lists.push("kinds");
    }
    let has_provider = file.provider.is_some() || !file.model.is_empty() || !file.body.is_empty();
    if let Some(workflow) = &mut file.workload.workflow
        && order_of_steps_is_irrelevant(&workflow.step, has_provider)
    {
        workflow.step.reverse();
        lists.push("steps");
    }
    if has_choices(file) {
        rename(file, Maps::ReverseOrder);
        lists.push("alphabetical order of names");
    }
    lists
}

/// Roles get consecutive agent numbers, the first role wins a tie when shares are rounded, and a role's index selects
/// its partition of a log.
fn order_of_roles_matters(trial: &Trial<'_>) -> bool {
    let (scenario, file) = (&trial.loaded.scenario, &trial.loaded.file);
    let sizes =
        |roles: &[Role]| Role::divide(roles, trial.request.agent_count).into_iter().map(|team| team.count);
    let reversed: Vec<Role> = scenario.roles.iter().rev().cloned().collect();
    let is_rounded_differently = !sizes(&scenario.roles).eq(sizes(&reversed).rev());
    let hits_some_agents = scenario.faults.iter().any(|fault| match fault.target {
        FaultTarget::Agents(share) => share < 1.0,
        FaultTarget::Agent(_) => true,
        _ => false,
    });
    let routes_by_agent_index = file.topology[0].coordination.effects().routes_by_index;
    let assigns_by_agent_index = !file.agent_class.is_empty()
        || file.knowledge.networks.is_some()
        || file.knowledge.misleading.is_some();
    is_rounded_differently || hits_some_agents || routes_by_agent_index || assigns_by_agent_index
}

/// Work that holds several resources acquires them in the order of their definitions.
fn order_of_resources_matters(file: &ScenarioFile) -> bool {
    let task = &file.workload.task;
    match &file.workload.workflow {
        Some(workflow) => workflow
            .step
            .iter()
            .any(|step| workflow.holds.len() + step.holds.len() > 1 || step.holds_for.len() > 1),
        None => task.holds.len() > 1 || task.holds_for.len() > 1,
    }
}

/// Whether there are several steps and their order is irrelevant. It matters if two parallel steps share a queue,
/// because steps that become ready at the same instant are queued in file order.
fn order_of_steps_is_irrelevant(steps: &[StepFile], has_provider: bool) -> bool {
    let needs_anything = |step: &StepFile| {
        has_provider || !step.holds.is_empty() || !step.holds_for.is_empty() || step.updates.is_some()
    };
    let compete = |one: &StepFile, other: &StepFile| {
        let shares_a_queue = (&one.role, &one.gate) == (&other.role, &other.gate)
            || needs_anything(one) && needs_anything(other);
        shares_a_queue && !follows(one, other, steps) && !follows(other, one, steps)
    };
    let is_free = |(index, one): (usize, &StepFile)| !steps[..index].iter().any(|other| compete(one, other));
    steps.len() > 1 && steps.iter().enumerate().all(is_free)
}

/// Whether `later` always waits for `earlier`. A step with a quorum may begin without it.
fn follows(later: &StepFile, earlier: &StepFile, steps: &[StepFile]) -> bool {
    let mut before = steps.iter().filter(|step| later.after.contains(&step.name));
    (later.quorum.is_none() || later.after.len() == 1)
        && before.any(|step| step.name == earlier.name || follows(step, earlier, steps))
}
