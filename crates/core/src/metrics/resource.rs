//! Resource: anything that work may have to wait for, and its utilisation.

use serde::{Deserialize, Serialize};

/// The kind of a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ResourceKind {
    /// A station that coordinates: a hub, a shard, a partition of a log.
    Coordinator,
    /// A store beside the coordination plane.
    Store,
    /// The inbox of an agent.
    Inbox,
    /// The agents of a role, if work waits for them; not if each client has an agent of its own.
    Agents,
    /// Agents that are shared by closed clients, the number of which grows with that of the agents. Their utilisation
    /// hardly depends on the size of the swarm, so they do not limit it.
    AgentsBroughtAlong,
    /// The people at a gate.
    Gate,
    /// Something of which work holds a unit: a lock, connections, slots.
    Held,
    /// The concurrent calls of the model's provider.
    ProviderCalls,
    /// The tokens per minute of the model's provider.
    ProviderTokens,
    /// The requests per minute of the model's provider.
    ProviderRequests,
}

/// The utilisation of a resource in the window of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResourceLoad {
    /// Its kind.
    pub kind: ResourceKind,
    /// Its name in tables: `hub`, `shard 3`, `inbox 17`, `agents (specialist)`, `gate (reviewers)`, `provider
    /// (tokens)`.
    pub name: String,
    /// Utilisation: used ÷ available capacity.
    pub busy_ratio: f64,
    /// Mean wait for one unit, in seconds, of what work holds.
    pub wait_s: Option<f64>,
}

impl ResourceKind {
    /// All kinds, in order of dependency: if two are equally busy, the later one causes the load of the earlier.
    pub const ALL: [ResourceKind; 10] = [
        ResourceKind::Inbox,
        ResourceKind::Agents,
        ResourceKind::AgentsBroughtAlong,
        ResourceKind::Coordinator,
        ResourceKind::Store,
        ResourceKind::Gate,
        ResourceKind::Held,
        ResourceKind::ProviderCalls,
        ResourceKind::ProviderTokens,
        ResourceKind::ProviderRequests,
    ];
}

impl ResourceLoad {
    /// Whether it limits the size of the swarm.
    pub fn is_limit(&self) -> bool {
        self.kind != ResourceKind::AgentsBroughtAlong
    }

    /// Its name without its number, which differs from run to run: `shard`, `inbox`.
    pub fn sort(&self) -> &str {
        match self.name.rsplit_once(' ') {
            Some((sort, number)) if number.bytes().all(|byte| byte.is_ascii_digit()) => sort,
            _ => &self.name,
        }
    }

    /// The busiest resource that limits the swarm. If several are equally busy within 0.01, the one that causes the
    /// load of the others.
    pub fn fullest(loads: &[ResourceLoad]) -> Option<&ResourceLoad> {
        let limits = || loads.iter().filter(|load| load.is_limit());
        let busiest = limits().map(|load| load.busy_ratio).fold(0.0, f64::max);
        let rank = |load: &&ResourceLoad| ResourceKind::ALL.iter().position(|kind| *kind == load.kind);
        let is_as_full = |load: &&ResourceLoad| load.busy_ratio > 0.0 && load.busy_ratio >= busiest - 0.01;
        let by_rank_and_ratio = |one: &&ResourceLoad, other: &&ResourceLoad| {
            rank(one).cmp(&rank(other)).then(one.busy_ratio.total_cmp(&other.busy_ratio))
        };
        limits().filter(is_as_full).max_by(by_rank_and_ratio)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(kind: ResourceKind, name: &str, busy_ratio: f64) -> ResourceLoad {
        ResourceLoad { kind, name: name.to_owned(), busy_ratio, wait_s: None }
    }

    #[test]
    fn who_waits_for_a_full_resource_is_not_what_is_full() {
        let agents = load(ResourceKind::Agents, "agents", 1.0);
        let provider = load(ResourceKind::ProviderCalls, "provider (calls)", 0.995);
        let hub = load(ResourceKind::Coordinator, "hub", 0.5);
        let fullest = |loads: &[ResourceLoad]| ResourceLoad::fullest(loads).map(|load| load.name.clone());
        assert_eq!(fullest(&[hub.clone(), agents.clone(), provider]), Some("provider (calls)".to_owned()));
        assert_eq!(fullest(&[hub, agents]), Some("agents".to_owned()));
        assert_eq!(fullest(&[load(ResourceKind::Inbox, "inbox 0", 0.0)]), None);
        assert_eq!(fullest(&[load(ResourceKind::AgentsBroughtAlong, "agents (reviewer)", 1.0)]), None);
    }

    #[test]
    fn numbers_are_no_part_of_a_sort() {
        let sort = |name: &str| load(ResourceKind::Inbox, name, 0.1).sort().to_owned();
        assert_eq!(
            ["inbox 17", "gate (2 reviewers)", "hub"].map(sort),
            ["inbox", "gate (2 reviewers)", "hub"]
        );
    }
}
