//! A validated topology.

use ceiling_core::stations::Scaling;
use ceiling_model::coordination::CoordinationPlane;
use ceiling_model::learning::LearningPlane;
use ceiling_model::swarm::{
    Assignment, ContextFlow, Coordination, DatabaseConfig, FailoverConfig, Learning, LearningDuties,
    SystemLimits, Transport,
};

use crate::{CostCurve, DefaultLimit, Ignored, TopologyCpu};

/// A named combination of a coordination strategy, a learning strategy and a network.
#[derive(Clone, Debug)]
pub struct Topology {
    /// The name shown in tables and charts.
    pub name: String,
    /// The coordination strategy.
    pub coordination: CoordinationPlane,
    /// The autoscaler that the strategy states for its agents, in place of that of the scenario.
    pub scaling: Option<Scaling>,
    /// How a step is assigned to one of the agents in its role.
    pub assignment: Assignment,
    /// How a step gets the context of earlier steps. `None` means that it gets the context at no cost.
    pub context_flow: Option<ContextFlow>,
    /// The learning strategy.
    pub learning: LearningPlane,
    /// The network's latency, bandwidth, message loss and retries.
    pub transport: Transport,
    /// How it handles the failures of agents and coordinators.
    pub failover: FailoverConfig,
    /// The CPU times that its strategies do not hold. `None` without a stated work for each result, a measured time or a scan.
    pub cpu: Option<TopologyCpu>,
    /// The number of outcomes that each agent remembers. It is 0 if tasks have no problems.
    pub memory: usize,
    /// Whether subagents take free agents under any assignment.
    pub takes_free_agents: bool,
    /// Whether a worker starts for each step and subagent. It uses the host and the memory of its user's agent.
    pub has_workers_as_needed: bool,
    /// The features that ignore each other.
    pub ignored: Vec<Ignored>,
    /// The limits of the systems that it names.
    pub default_limits: Vec<DefaultLimit>,
    /// Those limits as a run applies them. See [`crate::Processes::with_pools`].
    pub limits: SystemLimits,
    /// The cores of each hub, if it has hubs whose cores are processes.
    pub processes_per_hub: Option<u32>,
}

impl Topology {
    /// Whether it has a coordinator with this name in reports, or any if that is `None`.
    pub fn has_coordinator(&self, wanted: Option<&str>, agent_count: u32) -> bool {
        let names = self.coordinator_names(agent_count);
        // Stations have numbers only if several have the same name.
        let is_numbered = |(name, number): (&str, &str)| {
            let count = names.iter().filter(|own| **own == name).count();
            count > 1 && number.parse().is_ok_and(|number: usize| number < count)
        };
        wanted.map_or(!names.is_empty(), |name| {
            names.contains(&name) || name.rsplit_once(' ').is_some_and(is_numbered)
        })
    }

    /// The name of each coordinator, without its number.
    pub(crate) fn coordinator_names(&self, agent_count: u32) -> Vec<&'static str> {
        self.coordination.coordinators(agent_count).iter().map(|shape| shape.name).collect()
    }

    /// Whether its learning strategy has a store.
    pub fn has_store(&self) -> bool {
        !self.learning.stores(1).is_empty()
    }

    /// Whether agents ask other agents for outcomes.
    pub fn has_holders(&self) -> bool {
        self.learning.asks_agents()
    }

    /// Whether its learning strategy gives agents the outcomes of others.
    pub(crate) fn shares_outcomes(&self) -> bool {
        !self.learning.description().is_baseline
    }

    /// Whether its agents can reuse any outcome.
    pub fn reuses(&self) -> bool {
        self.shares_outcomes() || self.memory > 0
    }

    /// Its database, if that has a limit.
    pub fn database(&self) -> Option<&DatabaseConfig> {
        self.cpu.as_ref()?.results.database.as_ref()
    }

    /// Its measured CPU times.
    pub fn curves(&self) -> &[CostCurve] {
        match self.cpu.as_ref().and_then(|cpu| cpu.measured.as_deref()) {
            Some(measured) => &measured.curves,
            None => &[],
        }
    }

    /// Whether work may wait for a busy agent while another is idle.
    pub fn binds_early(&self) -> bool {
        self.assignment != Assignment::AnyIdle || self.coordination.description().has_shards
    }

    /// Whether each partition of its log feeds one agent.
    pub fn has_consumer_groups(&self) -> bool {
        self.assignment == Assignment::Fixed && self.coordination.can_bind_to_partitions()
    }

    /// Whether other shards take over from one that is down.
    pub fn replaces_shards(&self) -> bool {
        self.failover.takeover.is_some() && self.can_replace_shards()
    }

    /// Whether they would do so with `takeover`.
    pub fn can_replace_shards(&self) -> bool {
        self.coordination.description().replaces_coordinators && self.coordination.coordinator_count(1) > 1
    }
}
