//! Validates shared resources and their use by tasks and steps, including a check for deadlocks.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Distribution, Sampler};
use ceiling_model::swarm::{Needs, PoolConfig, ResourceConfig};

use super::pools::WrittenPool;
use super::records::record;
use super::samplers::with_samplers;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::TopologyFile;
use crate::file::body::BodyFile;
use crate::file::resource::ResourceFile;
use crate::file::workload::ArrivalsFile;
use crate::files::ScenarioFiles;

/// Validates the resources.
pub(super) fn resources(
    file: &ScenarioFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Vec<ResourceConfig> {
    let mut resolved = Vec::new();
    for (index, resource) in file.resource.iter().enumerate() {
        let path = format!("resource[{index}]");
        if let Some(first) = file.resource[..index].iter().position(|other| other.name == resource.name) {
            let error = Mistake::new(format!("two resources are named `{}`", resource.name));
            let error = error
                .at(format!("{path}.name"))
                .also(format!("resource[{first}].name"), "first defined here");
            findings.report(error.help("give each resource a unique name"));
        } else if resource.name.trim().is_empty() {
            let error = Mistake::new("the resource name is empty").at(format!("{path}.name"));
            findings.report(error.help("use a short name such as \"database\""));
        } else if !is_needed(file, &resource.name) {
            let error = Mistake::new(format!("no task or step holds the resource `{}`", resource.name))
                .at(format!("{path}.name"));
            let name = &resource.name;
            let help = match file.recording {
                Some(_) => {
                    format!("remove it, or name the spans that hold it: `recording.holds.SPAN = \"{name}\"`")
                }
                None => format!("remove it, or set `holds = [\"{name}\"]` in `[workload.task]` or in a step"),
            };
            findings.report(error.help(help));
        }
        let asks_again = resource.asks_again.as_ref().map(|delay| {
            with_samplers(&path, findings, files, |samplers| samplers.make("asks_again", delay))
        });
        if asks_again.as_ref().is_some_and(Sampler::is_zero) {
            let error = Mistake::new("`asks_again` must be above zero").at(format!("{path}.asks_again"));
            findings.report(error.help("use a duration such as \"100 ms\""));
        }
        let units = units(resource, &path, findings);
        let fits =
            file.duration.is_none_or(|duration| u64::from(units).checked_mul(duration.as_ns()).is_some());
        if !fits {
            let error = Mistake::new(format!("{units} units would overflow the busy time counter"));
            let help = "reduce `units` or `duration`: their product can be at most 584 years";
            findings.report(error.at(format!("{path}.units")).help(help));
        }
        if resource.kills {
            check_kills(file, resource, &path, findings);
        }
        if resource.max_wait.is_some() {
            check_max_wait(file, resource, &path, findings);
        }
        resolved.push(ResourceConfig {
            name: resource.name.clone(),
            units,
            asks_again,
            kills: resource.kills,
            wait_max: resource.max_wait,
            keep_time: resource.keep_for.filter(|time| !time.is_zero()),
            start_time: resource.start,
            pool: pool(file, resource, &path, units, findings),
        });
    }
    check_deadlock(file, findings);
    resolved
}

/// Validates the machines of a resource with this many `units`, and how its units start and are kept.
fn pool(
    file: &ScenarioFile,
    resource: &ResourceFile,
    path: &str,
    units: u32,
    findings: &mut Findings,
) -> PoolConfig {
    let mut reject = |key: &str, message: String, help: &str| {
        findings.report(Mistake::new(message).at(format!("{path}.{key}")).help(help));
    };
    let has_parts =
        all_needs(file).iter().any(|(_, _, for_parts)| for_parts.contains(&resource.name.as_str()));
    for (key, time) in [("start", resource.start), ("keep_for", resource.keep_for)] {
        if time.is_some() && has_parts {
            reject(
                key,
                format!("`{key}` applies to `holds`, but `holds_for` names this resource"),
                "use `holds`, in a step or an action of its own",
            );
        }
    }
    for (key, is_set) in [("scaling", resource.scaling.is_some()), ("memory", resource.memory.is_some())] {
        if resource.start.is_some() && is_set {
            reject(
                "start",
                format!("`start` makes single units on demand, so it cannot be combined with `{key}`"),
                "remove it; machines start in `scaling.start`",
            );
        }
    }
    if resource.memory.is_some() && resource.scaling.as_ref().is_some_and(|scaling| scaling.slots.is_some()) {
        reject("scaling.slots", "`memory` already sets the slots of each host".to_owned(), "remove `slots`");
    }
    let written = WrittenPool {
        slot_count: resource.memory.map(|_| (units / resource.units.get()).max(1)),
        scaling: resource.scaling.as_ref(),
        price_per_hour: resource.price_per_hour,
        has_queue: !resource.kills && resource.asks_again.is_none(),
        ..WrittenPool::sized(path, "units", Some(resource.units.timetable()))
    };
    written.resolve(findings)
}

/// Returns the number of units. For hosts with `memory`, that is the number of agents that fit on all hosts together.
fn units(resource: &ResourceFile, path: &str, findings: &mut Findings) -> u32 {
    let units = resource.units.get();
    let (memory, needed) = match (resource.memory, resource.memory_per_agent) {
        (None, None) => return units,
        (Some(memory), Some(needed)) => (memory, needed),
        (memory, _) => {
            let missing = if memory.is_some() { "memory_per_agent" } else { "memory" };
            let error =
                Mistake::new(format!("`{missing}` is missing, so the number of agents per host is unknown"));
            let help = "set both `memory = \"64 GB\"` and `memory_per_agent = \"3 GB\"`, or neither";
            findings.report(error.at(path).help(help));
            return units;
        }
    };
    let agents_per_host = memory.get().checked_div(needed.get()).unwrap_or(0);
    if agents_per_host == 0 {
        let error = Mistake::new("`memory_per_agent` must be above zero and at most `memory`")
            .at(format!("{path}.memory_per_agent"));
        findings.report(error.help("use a size that fits on one host"));
    }
    u32::try_from(agents_per_host.saturating_mul(units.into())).unwrap_or(u32::MAX).max(1)
}

/// Reports `message` for the key at `at` if several agents can get the same job.
pub(super) fn check_exclusive_jobs(file: &ScenarioFile, at: &str, message: &str, findings: &mut Findings) {
    let remedy_of = |(index, topology): (usize, &TopologyFile)| {
        Some((index, topology.coordination.effects().shared_job_remedy?))
    };
    if let Some((index, remedy)) = file.topology.iter().enumerate().find_map(remedy_of) {
        let error = Mistake::new(message).at(at);
        let error = error
            .also(format!("topology[{index}].coordination"), "several agents can claim the same job here");
        findings.report(error.help(format!("remove this key, or {remedy}")));
    }
}

/// Checks that `max_wait` is compatible with the rest of the scenario.
fn check_max_wait(file: &ScenarioFile, resource: &ResourceFile, path: &str, findings: &mut Findings) {
    let at = format!("{path}.max_wait");
    check_exclusive_jobs(file, &at, "`max_wait` requires that each job runs on only one agent", findings);
    let mut of_workflows = file.workload.workflow.iter().flat_map(|workflow| &workflow.holds);
    let (message, help) = if resource.kills {
        ("`max_wait` has no effect, because `kills` lets nothing wait", "remove one of them")
    } else if resource.max_wait.is_some_and(SimDuration::is_zero) {
        ("`max_wait` must be above zero", "use a duration such as \"30 s\", or set `kills = true`")
    } else if of_workflows.any(|held| *held == resource.name) {
        (
            "`max_wait` cannot apply to a resource that the whole workflow holds",
            "move the resource to the `holds` of the steps, or use `[admission]`",
        )
    } else {
        return;
    };
    findings.report(Mistake::new(message).at(at).help(help));
}

/// Checks that `kills` is compatible with the rest of the scenario.
fn check_kills(file: &ScenarioFile, resource: &ResourceFile, path: &str, findings: &mut Findings) {
    let at = format!("{path}.kills");
    check_exclusive_jobs(file, &at, "`kills` requires that each job runs on only one agent", findings);
    if resource.asks_again.is_some() {
        let error = Mistake::new("`kills` cannot be combined with `asks_again`").at(at.as_str());
        findings.report(error.help("remove one of them"));
    }
    let of_workflows = file.workload.workflow.iter().flat_map(|workflow| &workflow.holds);
    if of_workflows.into_iter().any(|held| *held == resource.name) {
        let error = Mistake::new(
            "`kills` cannot apply to a resource that the whole workflow holds, because there is no \
                 agent to kill",
        )
        .at(at.as_str());
        findings.report(error.help("move the resource to the `holds` of the steps"));
    }
    if let ArrivalsFile::Closed(closed) = &file.workload.arrivals
        && closed.think == Distribution::Constant(SimDuration::ZERO)
    {
        let message = "with `kills` and no think time, a client resubmits immediately and simulated time never \
             advances";
        findings.report(
            Mistake::new(message)
                .at(at)
                .help("set a think time, such as `workload.arrivals.closed.think = \"1 s\"`"),
        );
    }
}

/// The resources and the record that a task or step needs, as written.
#[derive(Clone, Copy)]
pub(super) struct WrittenNeeds<'a> {
    pub(crate) holds: &'a [String],
    pub(crate) holds_for: &'a BTreeMap<String, Distribution<SimDuration>>,
    pub(crate) updates: Option<&'a str>,
}

/// Resolves the resources and the record that the task or step at `path` needs.
pub(crate) fn needs(
    file: &ScenarioFile,
    written: WrittenNeeds<'_>,
    path: &str,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Needs {
    let mut throughout = held(file, written.holds, &format!("{path}.holds"), findings);
    // Acquiring resources in one global order prevents deadlocks.
    throughout.sort_unstable();
    let mut for_parts = Vec::new();
    for (name, time) in written.holds_for {
        let at = format!("{path}.holds_for");
        if let Some(resource) = resource_index(file, name, &format!("{at}.{name}"), findings) {
            let time = with_samplers(at, findings, files, |samplers| samplers.make(name, time));
            for_parts.push((resource, time));
        }
    }
    // Use the order of definition, so that renaming a resource does not change results.
    for_parts.sort_by_key(|(resource, _)| *resource);
    let updates = written.updates.and_then(|name| record(file, name, &format!("{path}.updates"), findings));
    Needs { throughout, for_parts, early_release_count: 0, updates }
}

/// Resolves the resource names of a `holds` list to indices.
pub(crate) fn held(file: &ScenarioFile, names: &[String], at: &str, findings: &mut Findings) -> Vec<u16> {
    let entries = names.iter().enumerate();
    entries
        .filter_map(|(index, name)| resource_index(file, name, &format!("{at}[{index}]"), findings))
        .collect()
}

fn resource_index(file: &ScenarioFile, name: &str, at: &str, findings: &mut Findings) -> Option<u16> {
    let known = file.resource.iter().position(|resource| resource.name == name);
    if known.is_none() {
        let names: Vec<&str> = file.resource.iter().map(|resource| resource.name.as_str()).collect();
        let error = Mistake::new(format!("there is no resource `{name}`")).at(at);
        findings.report(error.help(match names.as_slice() {
            [] => format!("add one:\n[[resource]]\nname = \"{name}\"\nunits = 1"),
            _ => remedy(name, &names),
        }));
    }
    known.map(|index| index as u16)
}

/// Returns the path, the `holds` (including the workflow's) and the `holds_for` of the task and of each step.
fn all_needs(file: &ScenarioFile) -> Vec<(String, Vec<&str>, Vec<&str>)> {
    let task = &file.workload.task;
    let throughout = task.holds.iter().map(String::as_str).collect();
    let for_parts = task.holds_for.keys().map(String::as_str).collect();
    let mut all = vec![("workload.task".to_owned(), throughout, for_parts)];
    let Some(workflow) = &file.workload.workflow else { return all };
    for (index, step) in workflow.step.iter().enumerate() {
        // Whether a step gets a resource that its workflow also holds depends on the load, so the run checks that.
        let of_step = step.holds.iter().filter(|name| !workflow.holds.contains(name));
        let throughout = workflow.holds.iter().chain(of_step).map(String::as_str).collect();
        let for_parts = step.holds_for.keys().map(String::as_str).collect();
        all.push((format!("workload.workflow.step[{index}]"), throughout, for_parts));
    }
    all
}

fn is_needed(file: &ScenarioFile, name: &str) -> bool {
    let mut actions = file.body.iter().flat_map(BodyFile::all_actions);
    actions.any(|action| action.holds.iter().any(|held| held == name))
        || file.recording.as_ref().is_some_and(|recording| recording.uses(name))
        || all_needs(file)
            .iter()
            .any(|(_, throughout, for_parts)| throughout.iter().chain(for_parts).any(|held| *held == name))
}

/// Reports a possible deadlock: a cycle in the order in which resources are acquired.
fn check_deadlock(file: &ScenarioFile, findings: &mut Findings) {
    let mut acquired_after: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (path, throughout, for_parts) in all_needs(file) {
        for (index, first) in throughout.iter().enumerate() {
            let position = |name: &str| file.resource.iter().position(|resource| resource.name == name);
            let later = throughout[index + 1..].iter().filter(|other| position(other) >= position(first));
            acquired_after.entry(first).or_default().extend(later.chain(&for_parts));
        }
        if let Some(stuck) = throughout.iter().find(|name| is_on_cycle(&acquired_after, name)) {
            let error = Mistake::new(format!("possible deadlock on the resource `{stuck}`"));
            let error = error.at(path).label("the order in which resources are acquired has a cycle");
            findings.report(error.help("acquire resources in the same order everywhere"));
            return;
        }
    }
}

/// Returns `true` if `start` is on a cycle. `acquired_after` maps a resource to those that are requested while it is
/// held.
fn is_on_cycle(acquired_after: &BTreeMap<&str, Vec<&str>>, start: &str) -> bool {
    let mut seen: Vec<&str> = Vec::new();
    let mut open: Vec<&str> = acquired_after.get(start).cloned().unwrap_or_default();
    while let Some(next) = open.pop() {
        if next == start {
            return true;
        }
        if !seen.contains(&next) {
            seen.push(next);
            open.extend(acquired_after.get(next).into_iter().flatten());
        }
    }
    false
}
