//! Checks that renaming roles, steps, task kinds, resources, models and bodies changes neither the events, nor the metrics,
//! nor the numbers of the answer. The new names look like each other, and like those of other resources.

use std::collections::BTreeMap;

use ceiling_core::metrics::{Figures, MetricKey, RunSummary};
use ceiling_experiment::run::{RunResult, queue_loads};
use ceiling_scenario::{ActionFile, Scenario, ScenarioFile};
use ceiling_search::judge::{Sample, Support, judge};

use super::{Trial, file_of, resolved, run_like};

/// How renaming treats the entries of `choose`, which are evaluated in alphabetical order.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Maps {
    /// The new names keep the order of those entries, so that the run has the same events.
    KeepOrder,
    /// The new names reverse that order, too.
    ReverseOrder,
}

pub(crate) fn check(trial: &Trial<'_>) -> Result<(), String> {
    let mut file = file_of(trial);
    let has_names =
        file.workload.workflow.is_some() || !file.workload.kind.is_empty() || !file.resource.is_empty();
    // A stream draws by the name of its kind.
    if !has_names && !trial.loaded.scenario.has_behavior() || trial.loaded.scenario.has_streams() {
        return Ok(());
    }
    rename(&mut file, Maps::KeepOrder);
    let renamed = resolved(&file, trial)?;
    let before = trial.summary;
    let after = run_like(trial, &renamed, 0)?;
    if (before.digest, before.counts, before.status) != (after.digest, after.counts, after.status) {
        return Err("renaming changed the events of the run".to_owned());
    }
    let mut pairs =
        [(&before.figures, &after.figures)].into_iter().chain(before.groups.iter().zip(&after.groups));
    pairs.try_for_each(|(before, after)| same_metrics(before, after))?;
    let agent_count = trial.request.agent_count;
    let old_answer = Judged::of(&trial.loaded.scenario, agent_count, before);
    let new_answer = Judged::of(&renamed, agent_count, &after);
    if old_answer != new_answer {
        return Err(format!("the answer is {old_answer:?}, but {new_answer:?} after renaming"));
    }
    Ok(())
}

/// What an answer takes from a run, without names.
#[derive(Debug, PartialEq)]
struct Judged {
    support: Support,
    /// The utilization of the bottleneck.
    bottleneck_ratio: Option<f64>,
    /// The utilization of each queue in its worst period, as bits, because some are not numbers.
    queue_ratios: Vec<u64>,
}

impl Judged {
    fn of(scenario: &Scenario, agent_count: u32, summary: &RunSummary) -> Judged {
        let runs = [RunResult { replicate: 0, summary: summary.clone(), wall_ns: 0 }];
        let judgement =
            judge(Sample { scenario, topology: 0, agent_count, runs: &runs, solo_throughput_hz: None });
        Judged {
            support: judgement.support(),
            bottleneck_ratio: judgement.most_utilized.map(|queue| queue.resource.utilization),
            queue_ratios: queue_loads(&runs)
                .iter()
                .map(|queue| queue.resource.utilization.to_bits())
                .collect(),
        }
    }
}

fn same_metrics(before: &Figures, after: &Figures) -> Result<(), String> {
    match MetricKey::ALL.iter().find(|metric| before.value(**metric) != after.value(**metric)) {
        Some(metric) => Err(format!(
            "{} is {:?}, but {:?} after renaming",
            metric.name(),
            before.value(*metric),
            after.value(*metric)
        )),
        None => Ok(()),
    }
}

/// Whether any `choose` has several entries.
pub(super) fn has_choices(file: &ScenarioFile) -> bool {
    file.workload.workflow.iter().flat_map(|workflow| &workflow.step).any(|step| step.choose.len() > 1)
}

/// Renames everything but tools, reversing the alphabetical order where `maps` allows it.
pub(super) fn rename(file: &mut ScenarioFile, maps: Maps) {
    let keeps_steps = maps == Maps::KeepOrder && has_choices(file);
    // The table of a recording names its models, so they keep their names.
    let callees = match file.recording {
        Some(_) => Names::replace(std::iter::empty::<&mut String>(), false),
        None => rename_models(file),
    };
    let ScenarioFile { role, resource, workload, body, recording, fault, recovery, .. } = file;
    let roles = Names::replace(role.iter_mut().map(|role| &mut role.name), false);
    let resources = Names::replace(resource.iter_mut().map(|one| &mut one.name), false);
    let stalled = recovery.iter_mut().flat_map(|recovery| &mut recovery.of);
    for target in fault.iter_mut().map(|fault| &mut fault.of).chain(stalled) {
        callees.update_target("model ", target);
        resources.update_target("resource ", target);
    }
    // A body can be linked to a step or a kind by its name.
    let kinds = workload.kind.iter_mut().map(|kind| &mut kind.name);
    let steps =
        workload.workflow.iter_mut().flat_map(|workflow| &mut workflow.step).map(|step| &mut step.name);
    let bodies = body.iter_mut().map(|body| &mut body.name);
    let work = Names::replace(kinds.chain(steps).chain(bodies), keeps_steps);
    for body in body {
        roles.update(&mut body.role);
        visit_actions(&mut body.actions, &|action| {
            callees.update(&mut action.call);
            work.update(action.spawn.iter_mut().chain(&mut action.post));
            roles.update(&mut action.to);
            resources.update(&mut action.holds);
        });
    }
    if let Some(recording) = recording {
        for table in [&mut recording.holds, &mut recording.opens, &mut recording.cpu] {
            resources.update(table.values_mut());
        }
        resources.update_keys(&mut recording.replicas);
    }
    resources.update(&mut workload.task.holds);
    resources.update_keys(&mut workload.task.holds_for);
    let Some(workflow) = &mut workload.workflow else { return };
    work.update(workload.kind.iter_mut().flat_map(|kind| &mut kind.begins_with));
    resources.update(&mut workflow.holds);
    for step in &mut workflow.step {
        roles.update(&mut step.role);
        work.update(step.after.iter_mut().chain(step.rework.as_mut().map(|rework| &mut rework.to)));
        work.update(&mut step.body);
        work.update_keys(&mut step.choose);
        resources.update(&mut step.holds);
        resources.update_keys(&mut step.holds_for);
    }
}

/// Renames the models, routes and quotas. Returns the names that calls refer to.
fn rename_models(file: &mut ScenarioFile) -> Names {
    let ScenarioFile { model, route, quota, body, .. } = file;
    let names =
        model.iter_mut().map(|model| &mut model.name).chain(route.iter_mut().map(|route| &mut route.name));
    let callees = Names::replace(names, false);
    let quotas = Names::replace(quota.iter_mut().map(|quota| &mut quota.name), false);
    for model in model {
        callees.update(&mut model.fallback);
        quotas.update(&mut model.quotas);
    }
    for body in body {
        visit_actions(&mut body.actions, &|action| quotas.update(&mut action.quota));
    }
    for route in route {
        callees.update(route.models.iter_mut().chain(&mut route.fallback));
    }
    callees
}

fn visit_actions(actions: &mut [ActionFile], act: &dyn Fn(&mut ActionFile)) {
    for action in actions {
        act(action);
        let lists = [&mut action.repeated, &mut action.one_of, &mut action.parallel, &mut action.sequence];
        lists.into_iter().flatten().for_each(|inner| visit_actions(inner, act));
    }
}

/// Returns `count` names in alphabetical order: those of built-in resources, and some that differ only by their number.
fn lookalikes(count: usize) -> Vec<String> {
    const FIRST: [&str; 6] =
        ["admission", "table 000", "table 001", "agents", "database", "provider (calls)"];
    let numbered = (2..).map(|number| format!("table {number:03}"));
    let mut names: Vec<String> = FIRST.map(str::to_owned).into_iter().chain(numbered).take(count).collect();
    names.sort_unstable();
    names
}

/// The new name for each old one.
struct Names(BTreeMap<String, String>);

impl Names {
    /// Replaces the names where they are defined. Equal names stay equal.
    fn replace<'a>(names: impl Iterator<Item = &'a mut String>, keeps_order: bool) -> Names {
        let names: Vec<&mut String> = names.collect();
        let mut sorted: Vec<String> = names.iter().map(|name| String::clone(name)).collect();
        sorted.sort_unstable();
        sorted.dedup();
        if !keeps_order {
            sorted.reverse();
        }
        let new_names = lookalikes(sorted.len());
        let new = Names(sorted.into_iter().zip(new_names).collect());
        new.update(names);
        new
    }

    /// Updates the target of a fault, such as `model large`.
    fn update_target(&self, prefix: &str, target: &mut String) {
        if let Some(name) = target.strip_prefix(prefix).and_then(|name| self.0.get(name)) {
            *target = format!("{prefix}{name}");
        }
    }

    fn update<'a>(&self, references: impl IntoIterator<Item = &'a mut String>) {
        for name in references {
            *name = self.0.get(name).unwrap_or(name).clone();
        }
    }

    fn update_keys<T>(&self, map: &mut BTreeMap<String, T>) {
        *map = std::mem::take(map).into_iter().map(|(name, value)| (self.0[&name].clone(), value)).collect();
    }
}
