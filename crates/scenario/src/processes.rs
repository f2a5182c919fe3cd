//! The processes that run a topology, and the pools of threads, activities or connections that each has.
//!
//! The pools of all processes act as one, so work is balanced among the processes.

use ceiling_core::metrics::ResourceId;
use ceiling_model::swarm::{Action, Needs, ProcessPool, ResourceConfig, Source};

use crate::service_limits::DISTANCE_FACTOR;
use crate::{DefaultLimit, LimitedByDefault, Scenario, Topology};

/// The processes of one topology.
#[derive(Clone, Copy, Debug)]
pub struct Processes<'a> {
    pub(crate) scenario: &'a Scenario,
    pub(crate) topology: &'a Topology,
}

impl Processes<'_> {
    /// Whether several agents share the pools of a process.
    pub fn have_pools(self) -> bool {
        (self.topology.processes_per_hub.is_some() || self.scenario.hosts.is_some())
            && self.limits().next().is_some()
    }

    /// The hubs that get the results of agents. The upper levels of a tree get none, and neither does a shard without agents.
    pub fn working_hub_count(self, agent_count: u32) -> Option<u32> {
        let Processes { scenario, topology } = self;
        let source = Source::Closed { client_count: agent_count };
        let stations =
            topology.coordination.stations(&scenario.costs_of(topology), source, agent_count, scenario.seed);
        if let Some(nearest_to_agents) = stations.first() {
            return Some(nearest_to_agents.agent_counts.iter().filter(|count| **count > 0).count() as u32);
        }
        let count = topology.coordination.coordinator_count(agent_count) as u32;
        (count == 1 || topology.coordination.description().has_shards).then(|| count.min(agent_count))
    }

    /// The scenario and the topology of a run with `agent_count` agents, in which the pools are resources. Returns `None` if
    /// there are none, or if they are resources already.
    pub fn with_pools(self, agent_count: u32) -> Option<(Scenario, Topology)> {
        self.limits().next().filter(|_| self.topology.limits.pools.is_empty())?;
        let mut scenario = self.scenario.clone();
        let mut topology = self.topology.clone();
        for limit in self.limits() {
            let Some(process_count) = self.count(agent_count) else {
                limit_branches(&mut scenario, limit);
                continue;
            };
            let units = (limit.max * f64::from(process_count)) as u32;
            let name = limit.pool.as_ref()?;
            let is_stalled = scenario.faults.iter().any(|fault| fault.target.resource() == Some(name));
            if is_stalled || self.is_in_reach(units, agent_count) {
                topology.limits.pools.push(add_pool(&mut scenario, limit, name, units));
            }
        }
        Some((scenario, topology))
    }

    /// The limits that are pools. No resource can be taken from a step that is preempted.
    fn limits(&self) -> impl Iterator<Item = &DefaultLimit> {
        let can_preempt = self.scenario.workload.kinds.0.iter().any(|kind| kind.preempts);
        self.topology.default_limits.iter().filter(move |limit| limit.pool.is_some() && !can_preempt)
    }

    /// The cores of the hubs, or else of the hosts. Returns `None` if each agent is a process.
    fn count(self, agent_count: u32) -> Option<u32> {
        match self.topology.processes_per_hub {
            Some(count) => {
                Some(count.saturating_mul(self.working_hub_count(agent_count).unwrap_or(1).max(1)))
            }
            None => self.scenario.hosts.map(|hosts| hosts.cores.saturating_mul(hosts.count(agent_count))),
        }
    }

    /// Whether the agents can need a notable part of this many units. A distant pool would only slow the run.
    fn is_in_reach(self, units: u32, agent_count: u32) -> bool {
        let Processes { scenario, topology } = self;
        DISTANCE_FACTOR * f64::from(agent_count) > f64::from(units)
            || scenario.agents.are_as_needed()
            || topology.has_workers_as_needed
            || scenario.recording.is_some()
            || scenario.bodies.as_ref().is_some_and(|bodies| bodies.actions().any(|one| one.fork().is_some()))
    }
}

/// The pool of `limit`, if it is the resource with this index.
fn pool_of(scenario: &Scenario, limit: &DefaultLimit, resource: u16) -> ProcessPool {
    let indices = |names: &Vec<String>| {
        let routes = (0..).zip(&scenario.models.routes);
        routes.filter(|(_, route)| names.contains(&route.name)).map(|(index, _)| index).collect()
    };
    ProcessPool {
        resource,
        routes: limit.routes.as_ref().map(indices),
        runs_tools: limit.of == LimitedByDefault::Steps,
    }
}

/// Adds a resource, of which each step without a body holds a unit throughout.
fn add_pool(scenario: &mut Scenario, limit: &DefaultLimit, name: &str, units: u32) -> ProcessPool {
    let pool = pool_of(scenario, limit, scenario.workload.held.resources.len() as u16);
    let Scenario { workload, bodies, recording, models, .. } = scenario;
    let held = &mut workload.held;
    held.resources.push(ResourceConfig::fixed(name.to_owned(), units));
    recording.iter_mut().for_each(|recording| recording.pools.push(ResourceId::pool(name)));
    if !pool.serves(Some(models.default_route)) {
        return pool;
    }
    held.needs_of_kinds.resize(workload.kinds.0.len().max(1), held.needs.clone());
    for (kind, needs) in (0..).zip(&mut held.needs_of_kinds) {
        for (step, Needs { throughout, early_release_count, .. }) in (0..).zip(needs) {
            // Like a body, a step holds no unit of its process while it waits for a resource. Opposite orders could deadlock.
            if bodies.as_ref().is_none_or(|bodies| bodies.of_step(kind, Some(step)).is_none()) {
                throughout.push(pool.resource);
                *early_release_count += usize::from(bodies.is_some());
            }
        }
    }
    pool
}

/// An agent that is a process has a whole pool for its parallel branches.
fn limit_branches(scenario: &mut Scenario, limit: &DefaultLimit) {
    let pool = pool_of(scenario, limit, 0);
    let is_limited = |action: &Action| match action {
        Action::Call(call) => pool.serves(Some(call.route)),
        Action::Tool(tool) => !tool.is_cpu && pool.serves(None),
        _ => false,
    };
    for body in scenario.bodies.iter_mut().flat_map(|bodies| &mut bodies.list) {
        body.action.limit_branches(limit.max as u32, &is_limited);
    }
}
