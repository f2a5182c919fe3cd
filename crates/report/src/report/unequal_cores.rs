//! Finds comparisons in which the topologies have different numbers of cores to process results.
//!
//! If these cores limit a topology, a ratio of ceilings or latencies measures the cores and not the design.

use std::collections::BTreeMap;

use ceiling_core::metrics::ResourceKind;
use ceiling_scenario::Loaded;
use ceiling_study::internal::{QueueLoad, Support};
use ceiling_wording::phrases::{agents, in_own_noun, integer};

use super::Study;

/// Cores with a lower utilization are not the reason why a load is unsupported.
const LIMITING_UTILIZATION_MIN: f64 = 0.1;

/// The cores that may process results in the topologies whose work for each result is stated.
pub(super) struct UnequalCores<'a> {
    loaded: &'a Loaded,
    /// The largest simulated count. Hosts and shards can grow with the agents.
    agent_count: u32,
    /// The names of the topologies, by their number of cores.
    names_by_cores: BTreeMap<u32, Vec<&'a str>>,
}

impl<'a> UnequalCores<'a> {
    /// Returns `None` if the cores are equal, or limit no topology.
    pub(super) fn of(study: &'a Study<'_>) -> Option<Self> {
        let loaded = study.loaded;
        let agent_count = *loaded.scenario.agent_counts.last()?;
        let mut names_by_cores: BTreeMap<u32, Vec<&str>> = BTreeMap::new();
        let mut is_limiting = false;
        for topology in study.topologies() {
            let Some(cores) = cores_for_results(loaded, topology, agent_count) else { continue };
            names_by_cores.entry(cores).or_default().push(&loaded.scenario.topologies[topology].name);
            is_limiting |= is_limited_by_cores(study, topology);
        }
        (is_limiting && names_by_cores.len() > 1).then_some(Self { loaded, agent_count, names_by_cores })
    }

    /// Such as `with 300 agents: 1 in hub; 300 in independent`. `list` joins the names of topologies.
    pub(super) fn text(&self, list: impl Fn(&[&str]) -> String) -> String {
        let groups = self.names_by_cores.iter();
        let groups: Vec<String> =
            groups.map(|(cores, names)| format!("{} in {}", integer(*cores), list(names))).collect();
        let load = in_own_noun(&self.loaded.scenario, agents(self.agent_count));
        format!("with {load}: {}", groups.join("; "))
    }
}

/// The cores of the hubs, or else those of the agents. `None` if no work is stated, or the hub is a language model.
fn cores_for_results(loaded: &Loaded, topology: usize, agent_count: u32) -> Option<u32> {
    loaded.file.result_of(topology)?;
    let hosts = loaded.scenario.behavior.hosts;
    let of_all_hosts = hosts.map_or(u32::MAX, |hosts| hosts.cores.saturating_mul(hosts.count(agent_count)));
    let Some(hub) = loaded.file.hub_of(topology) else {
        // An agent uses one core at a time.
        return Some(agent_count.min(of_all_hosts));
    };
    if hub.supervisor.is_some() {
        return None;
    }
    let hub_count = loaded.scenario.topologies[topology].coordination.coordinator_count(agent_count) as u32;
    Some(match hosts.filter(|hosts| hosts.runs_servers) {
        Some(hosts) => hub.cores.get().min(hosts.cores).saturating_mul(hub_count).min(of_all_hosts),
        None => hub.cores.get().saturating_mul(hub_count),
    })
}

/// Whether the cores that process results are the bottleneck at a load that the topology does not support.
fn is_limited_by_cores(study: &Study<'_>, topology: usize) -> bool {
    let has_hub = study.loaded.file.hub_of(topology).is_some();
    let is_limiting = |load: &QueueLoad| {
        let kind = load.resource.kind;
        let processes_results = kind == ResourceKind::Inbox || (has_hub && kind == ResourceKind::Coordinator);
        processes_results && load.resource.busy_ratio >= LIMITING_UTILIZATION_MIN
    };
    study.supported_sizes(topology).all.iter().any(|size| {
        size.judgement.support() != Support::Supported
            && size.judgement.bottleneck.as_ref().is_some_and(is_limiting)
    })
}
