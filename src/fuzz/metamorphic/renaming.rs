//! Checks that renaming roles, steps, task kinds and resources changes neither the events nor the metrics.

use std::collections::BTreeMap;

use super::{Trial, file_of, resolved, run_like};
use crate::metrics::{Figures, MetricKey};
use crate::scenario::ScenarioFile;

/// How renaming treats the entries of `choose`, which are evaluated in alphabetical order.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Maps {
    /// The new names keep the order of those entries, so that the run has the same events.
    KeepOrder,
    /// The new names reverse that order, too.
    ReverseOrder,
}

pub(super) fn check(trial: &Trial<'_>) -> Result<(), String> {
    let mut file = file_of(trial);
    if file.workload.workflow.is_none() && file.workload.kind.is_empty() && file.resource.is_empty() {
        return Ok(());
    }
    rename(&mut file, Maps::KeepOrder);
    let (before, after) = (trial.summary, run_like(trial, &resolved(&file, trial)?, 0)?);
    if (before.digest, before.counts, before.status) != (after.digest, after.counts, after.status) {
        return Err("renaming changed the events of the run".to_owned());
    }
    let mut pairs =
        [(&before.figures, &after.figures)].into_iter().chain(before.groups.iter().zip(&after.groups));
    pairs.try_for_each(|(before, after)| same_metrics(before, after))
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

/// Renames all roles, steps, task kinds and resources, reversing their alphabetical order where `maps` allows it.
pub(super) fn rename(file: &mut ScenarioFile, maps: Maps) {
    let has_choices = has_choices(file);
    let keeps = maps == Maps::KeepOrder;
    let ScenarioFile { role, resource, workload, .. } = file;
    let roles = Names::replace(role.iter_mut().map(|role| &mut role.name), false);
    let resources = Names::replace(resource.iter_mut().map(|one| &mut one.name), false);
    Names::replace(workload.kind.iter_mut().map(|kind| &mut kind.name), false);
    resources.update(&mut workload.task.holds);
    resources.update_keys(&mut workload.task.holds_for);
    let Some(workflow) = &mut workload.workflow else { return };
    let steps = Names::replace(workflow.step.iter_mut().map(|step| &mut step.name), keeps && has_choices);
    steps.update(workload.kind.iter_mut().flat_map(|kind| &mut kind.begins_with));
    resources.update(&mut workflow.holds);
    for step in &mut workflow.step {
        roles.update(&mut step.role);
        steps.update(step.after.iter_mut().chain(step.rework.as_mut().map(|rework| &mut rework.to)));
        steps.update_keys(&mut step.choose);
        resources.update(&mut step.holds);
        resources.update_keys(&mut step.holds_for);
    }
}

/// The new name for each old one.
struct Names(BTreeMap<String, String>);

impl Names {
    /// Replaces the names where they are defined.
    fn replace<'a>(names: impl Iterator<Item = &'a mut String>, keeps_order: bool) -> Names {
        let mut names: Vec<&mut String> = names.collect();
        names.sort_unstable();
        if !keeps_order {
            names.reverse();
        }
        let replace = |(rank, name): (usize, &mut String)| {
            let new = format!("n{rank:03}");
            (std::mem::replace(name, new.clone()), new)
        };
        Names(names.into_iter().enumerate().map(replace).collect())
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
