//! The resources that work can queue for, and their utilization.

use serde::{Deserialize, Serialize};

use super::resource_id::{ResourceId, Server, ServerLimit};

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
    /// Its identity.
    pub id: ResourceId,
    /// The number of the most utilized station, if the resource has several. It differs from run to run.
    pub instance: Option<u32>,
    /// Utilization: used ÷ available capacity.
    pub utilization: f64,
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
    /// The load of a resource that has one instance, and whose waits are not measured.
    pub fn new(kind: ResourceKind, id: ResourceId, utilization: f64) -> ResourceLoad {
        ResourceLoad { kind, id, instance: None, utilization, wait_s: None }
    }

    /// The name in reports, with the instance: `hub`, `shard 3`, `provider (tokens)`. Compare [`ResourceLoad::id`], never this.
    pub fn name(&self) -> String {
        self.instance.map_or_else(|| self.id.to_string(), |number| format!("{} {number}", self.id))
    }

    /// Whether the resource is admission control.
    pub fn is_admission(&self) -> bool {
        self.id.is_admission()
    }

    /// Whether the resource is a host.
    pub fn is_host(&self) -> bool {
        self.id == ResourceId::Host
    }

    /// Whether the resource is the database of a topology.
    pub fn is_database(&self) -> bool {
        self.id == ResourceId::Database
    }

    /// The model server, if the resource is its concurrency.
    pub fn server(&self) -> Option<&Server> {
        self.id.server().filter(|_| self.id.server_limit() == Some(ServerLimit::Calls))
    }

    /// The model server, if the resource belongs to its replicas.
    pub fn hosting_server(&self) -> Option<&Server> {
        self.id.server().filter(|_| self.id.server_limit().is_some_and(|limit| limit != ServerLimit::Calls))
    }

    /// Whether the resource is the KV cache of a self-hosted model.
    pub fn is_kv_cache(&self) -> bool {
        self.id.server_limit() == Some(ServerLimit::KvCache)
    }

    /// Whether the resource is the agents of a role. Admission control has the same kind.
    pub fn is_of_agents(&self) -> bool {
        self.kind == ResourceKind::Agents && !self.is_admission()
    }

    /// Whether the resource can limit the number of agents.
    pub fn is_limit(&self) -> bool {
        self.kind != ResourceKind::AgentsBroughtAlong
    }

    /// From this utilization upward, a resource explains why the throughput stops growing.
    pub const SATURATION_MIN: f64 = 0.9;

    /// The bottleneck: the most utilized resource that can limit the number of agents. Among resources within 0.01 of
    /// the highest utilization and with at least half of it, it is the one that the others wait for. Admission control
    /// and agents fill up in front of any other limit, so they yield to a resource behind them from 90 % upward.
    pub fn fullest(loads: &[ResourceLoad]) -> Option<&ResourceLoad> {
        let mut fullest = Self::highest(loads.iter().filter(|load| load.is_limit()))?;
        let is_saturated = |load: &&ResourceLoad| load.is_limit() && load.utilization >= Self::SATURATION_MIN;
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
            ResourceKind::Agents => self.utilization <= 1.0 + 1e-9 && !other.is_admission(),
            _ => false,
        }
    }

    fn highest<'a>(loads: impl Iterator<Item = &'a ResourceLoad> + Clone) -> Option<&'a ResourceLoad> {
        // Agents stay occupied while they wait for another resource, so their overload may be that resource's.
        let own_ratio = |load: &ResourceLoad| {
            if load.is_of_agents() { load.utilization.min(1.0) } else { load.utilization }
        };
        let busiest = loads.clone().map(own_ratio).fold(0.0, f64::max);
        let rank = |load: &&ResourceLoad| ResourceKind::ALL.iter().position(|kind| *kind == load.kind);
        let is_near_peak = |load: &&ResourceLoad| {
            load.utilization > 0.0 && own_ratio(load) >= (busiest - 0.01).max(0.98 * busiest)
        };
        let by_rank_and_ratio = |one: &&ResourceLoad, other: &&ResourceLoad| {
            rank(one).cmp(&rank(other)).then(one.utilization.total_cmp(&other.utilization))
        };
        loads.filter(is_near_peak).max_by(by_rank_and_ratio)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::metrics::resource_id::OwnQuota;

    fn agents(utilization: f64) -> ResourceLoad {
        ResourceLoad::new(ResourceKind::Agents, ResourceId::Agents(None), utilization)
    }

    fn fullest(loads: &[ResourceLoad]) -> Option<String> {
        ResourceLoad::fullest(loads).map(ResourceLoad::name)
    }

    #[test]
    fn agents_that_wait_for_a_saturated_resource_are_not_the_bottleneck() {
        let calls = ResourceId::Server(Server::Provider, ServerLimit::Calls);
        let provider = ResourceLoad::new(ResourceKind::ProviderCalls, calls, 0.995);
        let hub =
            ResourceLoad::new(ResourceKind::Coordinator, ResourceId::Coordinator("hub".to_owned()), 0.5);
        assert_eq!(fullest(&[hub.clone(), agents(1.0), provider]).unwrap(), "provider (calls)");
        assert_eq!(fullest(&[hub, agents(1.0)]).unwrap(), "agents");
        assert_eq!(fullest(&[ResourceLoad::new(ResourceKind::Inbox, ResourceId::Inbox, 0.0)]), None);
        assert_eq!(fullest(&[ResourceLoad { kind: ResourceKind::AgentsBroughtAlong, ..agents(1.0) }]), None);
    }

    #[test]
    fn admission_and_agents_yield_to_a_nearly_saturated_resource_behind_them() {
        let fullest = |admission_ratio: f64, agents_ratio: f64, quota_ratio: f64| {
            let quota = ResourceId::Quota(Server::Provider, OwnQuota::Requests);
            fullest(&[
                ResourceLoad::new(ResourceKind::Agents, ResourceId::Admission, admission_ratio),
                agents(agents_ratio),
                ResourceLoad::new(ResourceKind::ProviderRequests, quota, quota_ratio),
            ])
        };
        assert_eq!(fullest(1.0, 0.99, 0.93).unwrap(), "provider (requests)");
        assert_eq!(fullest(1.0, 0.95, 0.5).unwrap(), "agents");
        assert_eq!(fullest(1.0, 0.85, 0.5).unwrap(), "admission");
        assert_eq!(fullest(2.0, 0.95, 0.5).unwrap(), "admission");
    }
}
