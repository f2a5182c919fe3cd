//! The resources that work can queue for, and their utilization.

use serde::{Deserialize, Serialize};

/// The kind of a resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ResourceKind {
    /// A station that coordinates: a hub, a shard, a partition of a log.
    Coordinator,
    /// A shared store of outcomes, or the database of a topology.
    Store,
    /// The inbox of an agent, or a host that agents share.
    Inbox,
    /// The agents of a role, if work waits for them; not if each client has an agent of its own.
    Agents,
    /// Agents shared by closed clients whose number grows with the number of agents. Their utilization hardly depends
    /// on that number, so they are never the bottleneck.
    AgentsBroughtAlong,
    /// The people at a gate.
    Gate,
    /// A lock or a pool, such as database connections.
    Held,
    /// The concurrent calls of the model's provider.
    ProviderCalls,
    /// The tokens per minute of the model's provider.
    ProviderTokens,
    /// The requests per minute of the model's provider.
    ProviderRequests,
}

/// The utilization of a resource in the window of a run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResourceLoad {
    /// Its kind.
    pub kind: ResourceKind,
    /// Its name in tables: `hub`, `shard 3`, `inbox 17`, `agents (specialist)`, `gate (reviewers)`, `provider
    /// (tokens)`.
    pub name: String,
    /// Utilization: used ÷ available capacity.
    pub busy_ratio: f64,
    /// For a lock or a pool, the mean time to acquire it, in seconds.
    pub wait_s: Option<f64>,
}

impl ResourceKind {
    /// All kinds, in order of dependency. If two are equally utilized, the later one is the bottleneck, and the earlier
    /// one is busy because it waits for it.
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
    /// The name of admission control, whose kind is [`ResourceKind::Agents`].
    #[doc(hidden)]
    pub const ADMISSION: &'static str = "admission";

    /// Whether the resource is admission control.
    #[doc(hidden)]
    pub fn is_admission(&self) -> bool {
        self.kind == ResourceKind::Agents && self.name == Self::ADMISSION
    }

    /// The name of a host, without its number. Its kind is [`ResourceKind::Inbox`].
    #[doc(hidden)]
    pub const HOST: &'static str = "host";

    /// Whether the resource is a host.
    #[doc(hidden)]
    pub fn is_host(&self) -> bool {
        self.kind == ResourceKind::Inbox && self.sort() == Self::HOST
    }

    /// The name of a topology's database, without its number. Its kind is [`ResourceKind::Store`].
    #[doc(hidden)]
    pub const DATABASE: &'static str = "database";

    /// Whether the resource is the database of a topology.
    #[doc(hidden)]
    pub fn is_database(&self) -> bool {
        self.kind == ResourceKind::Store && self.sort() == Self::DATABASE
    }

    /// The end of the name of the agents that a log's partitions can feed. Their kind is [`ResourceKind::Held`].
    #[doc(hidden)]
    pub const CONSUMERS: &'static str = " (one per partition)";

    /// Whether the resource is the agents that a log's partitions can feed.
    #[doc(hidden)]
    pub fn is_of_consumers(&self) -> bool {
        self.kind == ResourceKind::Held && self.name.ends_with(Self::CONSUMERS)
    }

    const SERVER_SUFFIX: &'static str = " (calls)";

    /// The name of the resource that stands for the concurrency of a model server.
    #[doc(hidden)]
    pub fn name_of_server(server: &str) -> String {
        format!("{server}{}", Self::SERVER_SUFFIX)
    }

    /// The name of the model server, if the resource is its concurrency.
    #[doc(hidden)]
    pub fn server(&self) -> Option<&str> {
        self.name.strip_suffix(Self::SERVER_SUFFIX).filter(|_| self.kind == ResourceKind::ProviderCalls)
    }

    /// The ends of the names of a self-hosted model's resources, whose kind is [`ResourceKind::ProviderCalls`].
    #[doc(hidden)]
    pub const KV_CACHE: &'static str = " (KV cache)";
    #[doc(hidden)]
    pub const COMPUTE: &'static str = " (compute)";
    #[doc(hidden)]
    pub const SLOTS: &'static str = " (slots)";

    /// The name of the model server, if the resource belongs to its replicas.
    #[doc(hidden)]
    pub fn hosting_server(&self) -> Option<&str> {
        let server =
            [Self::KV_CACHE, Self::COMPUTE, Self::SLOTS].iter().find_map(|end| self.name.strip_suffix(end));
        server.filter(|_| self.kind == ResourceKind::ProviderCalls)
    }

    /// Whether the resource is the KV cache of a self-hosted model.
    #[doc(hidden)]
    pub fn is_kv_cache(&self) -> bool {
        self.kind == ResourceKind::ProviderCalls && self.name.ends_with(Self::KV_CACHE)
    }

    /// Whether the resource is the agents of a role. Admission control has the same kind.
    #[doc(hidden)]
    pub fn is_of_agents(&self) -> bool {
        self.kind == ResourceKind::Agents && self.name != Self::ADMISSION
    }

    /// Whether the resource can limit the number of agents.
    pub fn is_limit(&self) -> bool {
        self.kind != ResourceKind::AgentsBroughtAlong
    }

    /// The name without the instance number, which differs from run to run: `shard`, `inbox`.
    pub fn sort(&self) -> &str {
        match self.name.rsplit_once(' ') {
            Some((sort, number)) if number.bytes().all(|byte| byte.is_ascii_digit()) => sort,
            _ => &self.name,
        }
    }

    /// From this utilization upward, a resource explains why the throughput stops growing.
    #[doc(hidden)]
    pub const SATURATION_MIN: f64 = 0.9;

    /// The bottleneck: the most utilized resource that can limit the number of agents. Among resources within 0.01 of
    /// the highest utilization and with at least half of it, it is the one that the others wait for. Admission control
    /// and agents fill up in front of any other limit, so they yield to a resource behind them from 90 % upward.
    pub fn fullest(loads: &[ResourceLoad]) -> Option<&ResourceLoad> {
        let mut fullest = Self::highest(loads.iter().filter(|load| load.is_limit()))?;
        let is_saturated = |load: &&ResourceLoad| load.is_limit() && load.busy_ratio >= Self::SATURATION_MIN;
        while let Some(behind) =
            Self::highest(loads.iter().filter(is_saturated).filter(|load| fullest.waits_for(load)))
        {
            fullest = behind;
        }
        Some(fullest)
    }

    /// Whether work occupies this resource while it waits for `other`. Admission control that rejects work has a load of
    /// its own.
    fn waits_for(&self, other: &ResourceLoad) -> bool {
        match self.kind {
            _ if self.is_of_agents() => other.kind > ResourceKind::AgentsBroughtAlong || other.is_host(),
            ResourceKind::Agents => self.busy_ratio <= 1.0 + 1e-9 && !other.is_admission(),
            _ => false,
        }
    }

    fn highest<'a>(loads: impl Iterator<Item = &'a ResourceLoad> + Clone) -> Option<&'a ResourceLoad> {
        // Agents stay occupied while they wait for another resource, so their overload may be that resource's.
        let own_ratio = |load: &ResourceLoad| {
            if load.is_of_agents() { load.busy_ratio.min(1.0) } else { load.busy_ratio }
        };
        let busiest = loads.clone().map(own_ratio).fold(0.0, f64::max);
        let rank = |load: &&ResourceLoad| ResourceKind::ALL.iter().position(|kind| *kind == load.kind);
        let is_near_peak = |load: &&ResourceLoad| {
            load.busy_ratio > 0.0 && own_ratio(load) >= (busiest - 0.01).max(busiest / 2.0)
        };
        let by_rank_and_ratio = |one: &&ResourceLoad, other: &&ResourceLoad| {
            rank(one).cmp(&rank(other)).then(one.busy_ratio.total_cmp(&other.busy_ratio))
        };
        loads.filter(is_near_peak).max_by(by_rank_and_ratio)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(kind: ResourceKind, name: &str, busy_ratio: f64) -> ResourceLoad {
        ResourceLoad { kind, name: name.to_owned(), busy_ratio, wait_s: None }
    }

    #[test]
    fn agents_that_wait_for_a_saturated_resource_are_not_the_bottleneck() {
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
    fn admission_and_agents_yield_to_a_nearly_saturated_resource_behind_them() {
        let fullest = |admission: f64, agents: f64, provider: f64| {
            let loads = [
                load(ResourceKind::Agents, ResourceLoad::ADMISSION, admission),
                load(ResourceKind::Agents, "agents", agents),
                load(ResourceKind::ProviderRequests, "provider", provider),
            ];
            ResourceLoad::fullest(&loads).unwrap().name.clone()
        };
        assert_eq!(fullest(1.0, 0.99, 0.93), "provider");
        assert_eq!(fullest(1.0, 0.95, 0.5), "agents");
        assert_eq!(fullest(1.0, 0.85, 0.5), "admission");
        assert_eq!(fullest(2.0, 0.95, 0.5), "admission");
    }

    #[test]
    fn the_sort_omits_the_instance_number() {
        let sort = |name: &str| load(ResourceKind::Inbox, name, 0.1).sort().to_owned();
        assert_eq!(
            ["inbox 17", "gate (2 reviewers)", "hub"].map(sort),
            ["inbox", "gate (2 reviewers)", "hub"]
        );
    }
}
