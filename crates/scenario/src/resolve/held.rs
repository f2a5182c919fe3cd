//! Resolve held: the resources that work holds, and who needs them.

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Distribution, Sampler};
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::swarm::{Needs, ResourceLaw};

use super::records::record;
use super::samplers::with_samplers;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::TopologyFile;
use crate::file::resource::ResourceFile;
use crate::file::workload::ArrivalsFile;
use crate::files::ScenarioFiles;

/// The resources, checked.
pub(super) fn resources(
    file: &ScenarioFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Vec<ResourceLaw> {
    let mut laws = Vec::new();
    for (index, resource) in file.resource.iter().enumerate() {
        let path = format!("resource[{index}]");
        if let Some(first) = file.resource[..index].iter().position(|other| other.name == resource.name) {
            let mistake = Mistake::new(format!("two resources are called `{}`", resource.name));
            let mistake =
                mistake.at(format!("{path}.name")).also(format!("resource[{first}].name"), "first here");
            findings.report(mistake.help("give each a name of its own"));
        } else if resource.name.trim().is_empty() {
            let mistake =
                Mistake::new("a resource without a name cannot be told apart").at(format!("{path}.name"));
            findings.report(mistake.help("write a short word, such as \"database\""));
        } else if !is_needed(file, &resource.name) {
            let mistake =
                Mistake::new(format!("nothing holds `{}`", resource.name)).at(format!("{path}.name"));
            let help = format!(
                "leave it out, or write `holds = [\"{}\"]` in `[workload.task]` or a step",
                resource.name
            );
            findings.report(mistake.help(help));
        }
        let asks_again = resource
            .asks_again
            .as_ref()
            .map(|rest| with_samplers(&path, findings, files, |samplers| samplers.make("asks_again", rest)));
        if asks_again.as_ref().is_some_and(Sampler::is_zero) {
            let mistake =
                Mistake::new("who finds nothing cannot ask again at once").at(format!("{path}.asks_again"));
            findings.report(mistake.help("write a duration above zero, such as \"100 ms\""));
        }
        let units = units(resource, &path, findings);
        let fits =
            file.duration.is_none_or(|duration| u64::from(units).checked_mul(duration.as_ns()).is_some());
        if !fits {
            let mistake = Mistake::new(format!("{units} units are too many for the clock"));
            let help = "units × duration is counted in 64 bits of nanoseconds: 584 years";
            findings.report(mistake.at(format!("{path}.units")).help(help));
        }
        if resource.kills {
            check_kills(file, resource, &path, findings);
        }
        laws.push(ResourceLaw { name: resource.name.clone(), units, asks_again, kills: resource.kills });
    }
    check_order(file, findings);
    laws
}

/// How many can be held at the same time: of hosts with memory, as many as have room in all of them.
fn units(resource: &ResourceFile, path: &str, findings: &mut Findings) -> u32 {
    let units = resource.units.get();
    let (memory, needed) = match (resource.memory, resource.memory_per_agent) {
        (None, None) => return units,
        (Some(memory), Some(needed)) => (memory, needed),
        (memory, _) => {
            let missing = if memory.is_some() { "memory_per_agent" } else { "memory" };
            let mistake =
                Mistake::new(format!("`{missing}` is missing: how many agents a host has room for"));
            let help = "write `memory = \"64 GB\"` and `memory_per_agent = \"3 GB\"`, or neither";
            findings.report(mistake.at(path).help(help));
            return units;
        }
    };
    let room = memory.get().checked_div(needed.get()).unwrap_or(0);
    if room == 0 {
        let mistake = Mistake::new("no agent has room in a host").at(format!("{path}.memory_per_agent"));
        findings.report(mistake.help("write less than the `memory` of a host, and more than nothing"));
    }
    u32::try_from(room.saturating_mul(units.into())).unwrap_or(u32::MAX).max(1)
}

/// What is at `at` needs jobs that nobody else does at the same time.
pub(super) fn check_alone(file: &ScenarioFile, at: &str, message: &str, findings: &mut Findings) {
    let is_shared = |topology: &TopologyFile| match &topology.coordination {
        CoordinationChoice::WorkQueue(queue) => queue.lease.is_some() || !queue.claim_gap.is_zero(),
        _ => false,
    };
    if let Some(place) = file.topology.iter().position(is_shared) {
        let mistake = Mistake::new(message).at(at);
        let mistake = mistake.also(format!("topology[{place}].coordination"), "jobs are claimed for a while");
        findings.report(mistake.help("leave it out, or `lease` and `claim_gap`"));
    }
}

/// Who is killed for want of room needs a moment until its work comes again.
fn check_kills(file: &ScenarioFile, resource: &ResourceFile, path: &str, findings: &mut Findings) {
    let at = format!("{path}.kills");
    check_alone(file, &at, "who is killed may not be the only one who does its job", findings);
    if resource.asks_again.is_some() {
        let mistake = Mistake::new("who is killed does not ask again").at(at.as_str());
        findings.report(mistake.help("leave `kills` or `asks_again` out"));
    }
    let of_workflows = file.workload.workflow.iter().flat_map(|workflow| &workflow.holds);
    if of_workflows.into_iter().any(|held| *held == resource.name) {
        let mistake =
            Mistake::new("only an agent can be killed, and a workflow as a whole has none").at(at.as_str());
        findings.report(mistake.help("write `holds` in its steps"));
    }
    if let ArrivalsFile::Closed(closed) = &file.workload.arrivals
        && closed.think == Distribution::Constant(SimDuration::ZERO)
    {
        let message = "clients whose work is given up at once would ask without end at one instant";
        findings.report(
            Mistake::new(message)
                .at(at)
                .help("write a think time: `workload.arrivals.closed.think = \"1 s\"`"),
        );
    }
}

/// What a task or step says of its needs.
#[derive(Clone, Copy)]
pub(super) struct WrittenNeeds<'a> {
    pub(crate) holds: &'a [String],
    pub(crate) holds_for: &'a BTreeMap<String, Distribution<SimDuration>>,
    pub(crate) updates: Option<&'a str>,
}

/// The needs of what is written at `path`.
pub(crate) fn needs(
    file: &ScenarioFile,
    written: WrittenNeeds<'_>,
    path: &str,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Needs {
    let mut throughout = held(file, written.holds, &format!("{path}.holds"), findings);
    // In one order everywhere, so that no two wait for each other.
    throughout.sort_unstable();
    let mut for_parts = Vec::new();
    for (name, time) in written.holds_for {
        let at = format!("{path}.holds_for");
        if let Some(resource) = place(file, name, &format!("{at}.{name}"), findings) {
            let time = with_samplers(at, findings, files, |samplers| samplers.make(name, time));
            for_parts.push((resource, time));
        }
    }
    // In the order of the definitions, so that the names do not decide.
    for_parts.sort_by_key(|(resource, _)| *resource);
    let updates = written.updates.and_then(|name| record(file, name, &format!("{path}.updates"), findings));
    Needs { throughout, for_parts, updates }
}

/// The places of resources that are held throughout.
pub(crate) fn held(file: &ScenarioFile, names: &[String], at: &str, findings: &mut Findings) -> Vec<u16> {
    let places = names.iter().enumerate();
    places.filter_map(|(index, name)| place(file, name, &format!("{at}[{index}]"), findings)).collect()
}

fn place(file: &ScenarioFile, name: &str, at: &str, findings: &mut Findings) -> Option<u16> {
    let known = file.resource.iter().position(|resource| resource.name == name);
    if known.is_none() {
        let names: Vec<&str> = file.resource.iter().map(|resource| resource.name.as_str()).collect();
        let mistake = Mistake::new(format!("there is no resource `{name}`")).at(at);
        findings.report(mistake.help(match names.as_slice() {
            [] => format!("add one:\n[[resource]]\nname = \"{name}\"\nunits = 1"),
            _ => remedy(name, &names),
        }));
    }
    known.map(|place| place as u16)
}

/// Everything that is written of needs: where, what is held throughout, and what for a part.
fn all_needs(file: &ScenarioFile) -> Vec<(String, Vec<&str>, Vec<&str>)> {
    let task = &file.workload.task;
    let throughout = task.holds.iter().map(String::as_str).collect();
    let for_parts = task.holds_for.keys().map(String::as_str).collect();
    let mut all = vec![("workload.task".to_owned(), throughout, for_parts)];
    let Some(workflow) = &file.workload.workflow else { return all };
    for (index, step) in workflow.step.iter().enumerate() {
        let throughout = workflow.holds.iter().chain(&step.holds).map(String::as_str).collect();
        let for_parts = step.holds_for.keys().map(String::as_str).collect();
        all.push((format!("workload.workflow.step[{index}]"), throughout, for_parts));
    }
    all
}

fn is_needed(file: &ScenarioFile, name: &str) -> bool {
    all_needs(file)
        .iter()
        .any(|(_, throughout, for_parts)| throughout.iter().chain(for_parts).any(|held| *held == name))
}

/// Who holds one thing and waits for another must never be waited for by who holds that other.
fn check_order(file: &ScenarioFile, findings: &mut Findings) {
    let mut behind: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (path, throughout, for_parts) in all_needs(file) {
        for (index, first) in throughout.iter().enumerate() {
            let place = |name: &str| file.resource.iter().position(|resource| resource.name == name);
            let later = throughout[index + 1..].iter().filter(|other| place(other) >= place(first));
            behind.entry(first).or_default().extend(later.chain(&for_parts));
        }
        if let Some(stuck) = throughout.iter().find(|name| leads_back(&behind, name)) {
            let mistake = Mistake::new(format!("who holds `{stuck}` may wait for ever"));
            let mistake = mistake.at(path).label("it waits for what is held by those who wait for it");
            findings.report(mistake.help("have all work take its resources in the same order"));
            return;
        }
    }
}

/// Whether a chain of those who hold one thing and wait for the next leads back to its beginning.
fn leads_back(behind: &BTreeMap<&str, Vec<&str>>, start: &str) -> bool {
    let mut seen: Vec<&str> = Vec::new();
    let mut open: Vec<&str> = behind.get(start).cloned().unwrap_or_default();
    while let Some(next) = open.pop() {
        if next == start {
            return true;
        }
        if !seen.contains(&next) {
            seen.push(next);
            open.extend(behind.get(next).into_iter().flatten());
        }
    }
    false
}
