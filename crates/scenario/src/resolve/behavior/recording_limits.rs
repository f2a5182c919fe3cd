//! Resolves the workers, pools and cores that the spans of a recording occupy.

use std::collections::BTreeMap;

use ceiling_core::metrics::ResourceId;
use ceiling_model::swarm::ResourceConfig;
use ceiling_model::workload::{DividedResource, NameUse, RecordedRequests};

use super::Context;
use crate::document::suggest::remedy;
use crate::file::recording::RecordingFile;
use crate::file::workload::ArrivalsFile;

/// The most replicas of all resources together.
const REPLICA_COUNT_MAX: usize = 1_024;

/// The resources of each name in the table of a recording.
pub(super) struct Limits<'f> {
    holds: BTreeMap<&'f str, DividedResource>,
    opens: BTreeMap<&'f str, u16>,
    cpu: BTreeMap<&'f str, u16>,
    /// The names of the spans that occupy a worker, and the resource that stands for the workers.
    workers: (&'f [String], u16),
}

impl<'f> Limits<'f> {
    /// Adds a resource to `configs` for each further replica. The workers are the last resource, if they are one.
    /// `pools` gets the identity of each resource.
    pub(super) fn resolve(
        context: &mut Context<'_>,
        file: &'f RecordingFile,
        requests: &RecordedRequests,
        configs: &mut Vec<ResourceConfig>,
        pools: &mut Vec<ResourceId>,
    ) -> Limits<'f> {
        let spans = requests.span_names(|_| true);
        let holds = resources(context, "holds", &file.holds, ("span", &spans));
        pools.extend(configs.iter().map(|config| ResourceId::pool(&config.name)));
        let divided = divide(context, file, configs, pools);
        let lanes = |first: u16| {
            divided.get(&first).copied().unwrap_or(DividedResource { first, second: 0, count: 1 })
        };
        let workers = (&file.workers[..], configs.len() as u16);
        if !file.workers.is_empty() {
            check_workers(context, file, &spans);
            configs.push(ResourceConfig::fixed("agents".to_owned(), 1));
            pools.push(ResourceId::Workers);
        }
        Limits {
            holds: holds.into_iter().map(|(name, first)| (name, lanes(first))).collect(),
            opens: resources(context, "opens", &file.opens, ("span", &spans)),
            cpu: resources(context, "cpu", &file.cpu, ("process", &requests.process_names())),
            workers,
        }
    }

    /// The resources that the spans or the process with this name occupy.
    pub(super) fn of_name(&self, name: &str) -> NameUse {
        NameUse {
            holds: self.holds.get(name).copied(),
            opens: self.opens.get(name).copied(),
            cpu: self.cpu.get(name).copied(),
            worker: self.workers.0.iter().any(|span| span == name).then_some(self.workers.1),
            ..NameUse::default()
        }
    }
}

/// Resolves the table `recording.{key}`, whose keys must be among the `known` names of a `noun`.
fn resources<'f>(
    context: &mut Context<'_>,
    key: &str,
    table: &'f BTreeMap<String, String>,
    (noun, known): (&str, &[&str]),
) -> BTreeMap<&'f str, u16> {
    let names: Vec<&str> = context.file.resource.iter().map(|resource| resource.name.as_str()).collect();
    let at = format!("recording.{key}");
    let resolve = |(name, resource): (&'f String, &String)| {
        if !known.contains(&name.as_str()) {
            context.reject(&at, format!("the recording has no {noun} `{name}`"), remedy(name, known));
        }
        Some((name.as_str(), context.index_of("resource", &names, resource, &at)?))
    };
    table.iter().filter_map(resolve).collect()
}

/// Divides the units of each resource in `recording.replicas`. Returns the parts by the index of the resource.
fn divide(
    context: &mut Context<'_>,
    file: &RecordingFile,
    configs: &mut Vec<ResourceConfig>,
    pools: &mut Vec<ResourceId>,
) -> BTreeMap<u16, DividedResource> {
    const AT: &str = "recording.replicas";
    let mut divided = BTreeMap::new();
    if file.replicas.values().map(|count| usize::from(count.get())).sum::<usize>() > REPLICA_COUNT_MAX {
        context.reject(AT, "there are too many replicas", format!("use at most {REPLICA_COUNT_MAX} in all"));
        return divided;
    }
    let names: Vec<&str> = context.file.resource.iter().map(|resource| resource.name.as_str()).collect();
    // The user may have replaced the resources that an import has measured.
    let measured = || context.file.origin.iter().flat_map(|origin| origin.measured.keys());
    let is_kept = |name: &str| names.contains(&name) || !measured().any(|key| key.contains(name));
    for (name, count) in Vec::from_iter(file.replicas.iter().filter(|(name, _)| is_kept(name))) {
        let Some(first) = context.index_of("resource", &names, name, AT) else { continue };
        if file.opens.values().chain(file.cpu.values()).any(|used| used == name) {
            context.reject(AT, format!("`{name}` cannot have replicas"), "name it only in `recording.holds`");
        }
        let (whole, count) = (configs[usize::from(first)].clone(), count.get());
        if whole.pool.rule.is_some() {
            context.reject(
                AT,
                format!("`{name}` cannot have replicas, because its size changes"),
                "give it a fixed size",
            );
        }
        let id = |number: u16| ResourceId::Pool { name: name.clone(), replica: Some(number) };
        let part = |number: u16| ResourceConfig {
            name: id(number).to_string(),
            units: whole.units.div_ceil(count.into()),
            ..whole.clone()
        };
        divided.insert(first, DividedResource { first, second: configs.len() as u16, count });
        configs[usize::from(first)] = part(1);
        configs.extend((2..=count).map(part));
        pools[usize::from(first)] = id(1);
        pools.extend((2..=count).map(id));
    }
    divided
}

fn check_workers(context: &mut Context<'_>, file: &RecordingFile, spans: &[&str]) {
    const AT: &str = "recording.workers";
    for name in file.workers.iter().filter(|name| !spans.contains(&name.as_str())) {
        context.reject(AT, format!("the recording has no span `{name}`"), remedy(name, spans));
    }
    if matches!(context.file.workload.arrivals, ArrivalsFile::Closed(_)) {
        let help = "add a `[[resource]]` for the workers, and name it in `recording.holds`";
        context.reject(AT, "with closed-loop users, `agents` is not the number of workers", help);
    }
}
