//! Finds comparisons in which the topologies have different numbers of cores to process results.
//!
//! If these cores limit a topology, a ratio of ceilings or latencies measures the cores and not the design.

use std::collections::BTreeMap;

use ceiling_core::metrics::ResourceKind;
use ceiling_experiment::run::{QueueLoad, queue_loads};
use ceiling_scenario::Loaded;
use ceiling_search::judge::Support;
use ceiling_search::search::FoundCeiling;

use crate::answer::{Note, Observed};

/// Cores with a lower utilization are not the reason why a load is unsupported.
const LIMITING_UTILIZATION_MIN: f64 = 0.1;

/// The cores that may process results in the topologies whose work for each result is stated.
#[derive(Clone, Debug)]
pub struct UnequalCores {
    /// The largest simulated count, unless a topology has other cores at its ceiling, because its hosts grow with the agents.
    agent_count: Option<u32>,
    /// The names of the topologies, by their number of cores.
    names_by_cores: BTreeMap<u32, Vec<String>>,
}

impl UnequalCores {
    /// Returns `None` if the cores are equal, or limit no topology.
    pub(in crate::answer) fn of(all: &[Observed<'_>]) -> Option<Self> {
        let loaded = all.first()?.loaded;
        let largest = loaded.scenario.agents.of_last_cell();
        let mut agent_count = all[0].counts().map(|_| largest);
        let mut names_by_cores: BTreeMap<u32, Vec<String>> = BTreeMap::new();
        let mut is_limiting = false;
        for observed in all {
            let topology = observed.topology;
            let found = observed.found().filter(|_| observed.is_ranked_by_search());
            let ceiling = found.and_then(|found| found.estimate).map(|ceiling| (ceiling.mean as u32).max(1));
            let supported = ceiling.or_else(|| Some((found?.holds_at? as u32).max(1)));
            let Some(cores) = cores_for_results(loaded, topology, supported.unwrap_or(largest)) else {
                continue;
            };
            if cores_for_results(loaded, topology, largest) != Some(cores) {
                agent_count = None;
            }
            names_by_cores.entry(cores).or_default().push(loaded.scenario.topologies[topology].name.clone());
            let sizes = observed.counts().into_iter().flat_map(|counts| &counts.sizes.all);
            let unsupported = sizes.filter(|size| size.judgement.support() != Support::Supported);
            let at_ceiling = found.filter(|_| ceiling.is_some()).and_then(FoundCeiling::nearest_evaluation);
            let queues_at_ceiling = at_ceiling.map_or_else(Vec::new, |nearest| queue_loads(&nearest.runs));
            is_limiting |= unsupported
                .filter_map(|size| size.judgement.most_utilized.as_ref())
                .chain(QueueLoad::fullest(&queues_at_ceiling))
                .any(|bottleneck| processes_results(loaded, topology, bottleneck));
        }
        (is_limiting && names_by_cores.len() > 1).then_some(Self { agent_count, names_by_cores })
    }

    /// The fewest and the most cores.
    pub fn range(&self) -> impl Iterator<Item = u32> {
        [self.names_by_cores.keys().next(), self.names_by_cores.keys().next_back()]
            .into_iter()
            .flatten()
            .copied()
    }

    /// The warning of an answer.
    pub(super) fn note(self) -> Note {
        Note::UnequalCores {
            agent_count: self.agent_count,
            names_by_cores: self.names_by_cores.into_iter().collect(),
        }
    }
}

/// The cores of the hubs, or else those of the agents. `None` if no work is stated, the hub is a language model, or the hubs
/// cannot be counted.
fn cores_for_results(loaded: &Loaded, topology: usize, agent_count: u32) -> Option<u32> {
    loaded.file.stated_cpu().result_of(topology)?;
    let hosts = loaded.scenario.hosts;
    let of_all_hosts = hosts.map_or(u32::MAX, |hosts| hosts.cores.saturating_mul(hosts.count(agent_count)));
    let Some(hub) = loaded.file.stated_cpu().hub_of(topology) else {
        // An agent uses one core at a time.
        return Some(agent_count.min(of_all_hosts));
    };
    if hub.supervisor.is_some() {
        return None;
    }
    let hub_count =
        loaded.scenario.processes(&loaded.scenario.topologies[topology]).working_hub_count(agent_count)?;
    Some(match hosts.filter(|hosts| hosts.runs_servers) {
        Some(hosts) => hub.cores.get().min(hosts.cores).saturating_mul(hub_count).min(of_all_hosts),
        None => hub.cores.get().saturating_mul(hub_count),
    })
}

/// Whether a bottleneck of a topology is its cores for results.
fn processes_results(loaded: &Loaded, topology: usize, bottleneck: &QueueLoad) -> bool {
    let kind = bottleneck.resource.kind;
    let is_hub = kind == ResourceKind::Coordinator && loaded.file.stated_cpu().hub_of(topology).is_some();
    (is_hub || kind == ResourceKind::Inbox) && bottleneck.resource.utilization >= LIMITING_UTILIZATION_MIN
}
