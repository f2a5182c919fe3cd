//! Lists the pools of a scenario: its agents, gates and resources, and the slots or replicas of its models.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{ResourceId, Server, ServerLimit};
use ceiling_core::stations::{CapacityRule, Scaling, Timetable};
use ceiling_model::swarm::{PoolConfig, PoolOf, Role, RunPool};

use crate::{Scenario, Topology};

/// The pools of a scenario.
#[derive(Clone, Copy, Debug)]
pub struct Pools<'a> {
    pub(crate) scenario: &'a Scenario,
}

/// One queue before machines.
#[derive(Clone, Debug)]
pub struct Pool {
    /// What it serves.
    pub of: PoolOf,
    /// Its resource. That of replicas is their compute.
    pub id: ResourceId,
    /// Its machines.
    pub config: PoolConfig,
    /// The most machines. A pool without a size has `None`.
    pub machine_count: Option<u32>,
    /// The time to make a unit, if its units exist only on demand.
    pub start_time: Option<SimDuration>,
    /// How long a released unit stays with its session.
    pub keep_time: Option<SimDuration>,
}

impl<'a> Pools<'a> {
    /// The pools of `topology` with `agent_count` agents whose machines vary, start, are kept or have a price. With streams, those
    /// are all that have a size. Results list these.
    pub fn followed(self, topology: &Topology, agent_count: u32) -> Vec<Pool> {
        let scenario = self.scenario;
        let has_spare_agents = scenario.has_spare_agents(topology);
        let teams = Role::divide(&scenario.roles, agent_count);
        let of_roles = scenario.roles.iter().zip(teams).enumerate().map(|(index, (role, team))| {
            let config =
                topology.scaling.clone().map_or(role.pool.clone(), |scaling| scaled(&role.pool, scaling));
            let id = ResourceId::Agents(scenario.role_owner(index));
            Pool::new(PoolOf::Role(index), id, config, Some(team.count).filter(|_| !has_spare_agents))
        });
        let is_followed = |pool: &Pool| {
            pool.varies()
                || pool.config.price_per_hour.is_some()
                || scenario.has_streams() && pool.machine_count.is_some()
        };
        of_roles.chain(self.of_stations()).filter(is_followed).collect()
    }

    /// Those pools as a run takes them whose window `opens_at` this time.
    pub fn of_run(self, topology: &Topology, agent_count: u32, opens_at: SimTime) -> Vec<RunPool> {
        let is_warm = |scaling: &Scaling| {
            !self.scenario.has_finite_load() && SimTime::ZERO + scaling.cycle() <= opens_at
        };
        let of_run = |pool: Pool| RunPool {
            of: pool.of,
            machine_count: pool.machine_count.unwrap_or(u32::MAX),

            is_warm: pool.config.scaling().is_some_and(is_warm),
            config: pool.config,
        };
        self.followed(topology, agent_count).into_iter().map(of_run).collect()
    }

    /// The followed pools of all topologies, at the first agent count.
    pub fn of_all_topologies(self) -> impl Iterator<Item = Pool> + use<'a> {
        let agent_count = self.scenario.agents.of_first_cell();
        self.scenario.topologies.iter().flat_map(move |topology| self.followed(topology, agent_count))
    }

    /// Whether any pool has a price.
    pub fn have_prices(self) -> bool {
        self.of_all_topologies().any(|pool| pool.config.price_per_hour.is_some())
    }

    /// Whether the size of any pool changes, or its units start or are kept.
    pub fn vary(self) -> bool {
        self.of_all_topologies().any(|pool| pool.varies())
    }

    /// Whether any pool has an autoscaler.
    pub fn scale(self) -> bool {
        self.of_all_topologies().any(|pool| pool.config.scaling().is_some())
    }

    /// The timetable that the size of the resource with this `id` follows.
    pub fn timetable_of(self, id: &ResourceId) -> Option<Timetable> {
        self.of_all_topologies().find(|pool| pool.provides(id))?.config.timetable().cloned()
    }

    /// The scenario in which each pool has its largest size at all times, and no price.
    pub fn fixed(self) -> Scenario {
        self.scenario.changed(|own| {
            let workload = &mut own.workload;
            let pools = own
                .roles
                .iter_mut()
                .map(|role| &mut role.pool)
                .chain(workload.gates.iter_mut().map(|gate| &mut gate.pool));
            let pools = pools.chain(workload.held.resources.iter_mut().map(|resource| &mut resource.pool));
            pools
                .chain(own.models.servers.iter_mut().map(|server| &mut server.pool))
                .for_each(|pool| *pool = PoolConfig::default());
            own.topologies.iter_mut().for_each(|topology| topology.scaling = None);
            (workload.parts, workload.cycle, workload.billed_cycle) = Default::default();
        })
    }

    /// The timetables of the sizes and of the autoscalers' minimums.
    pub fn timetables(self) -> impl Iterator<Item = Timetable> + use<'a> {
        let counts = self.of_all_topologies().filter_map(|pool| match pool.config.rule? {
            CapacityRule::Timetable(counts) | CapacityRule::Scaling(Scaling { least: counts, .. }) => {
                Some(counts)
            }
        });
        counts.filter(Timetable::varies)
    }

    /// The time after which no pool shows how a run has begun.
    pub(crate) fn memory(self) -> SimDuration {
        let of_pool = |pool: Pool| {
            // An autoscaler that is not warm overshoots for the backlog of the start, and then stops those machines again.
            let scaling = pool.config.scaling().map_or(SimDuration::ZERO, |one| one.cycle() + one.cycle());
            let closure = pool.config.timetable().map_or(SimDuration::ZERO, Timetable::period);
            closure.max(
                scaling
                    + pool.start_time.unwrap_or_default()
                    + pool.keep_time.unwrap_or_default().scaled(2.0),
            )
        };
        self.of_all_topologies().map(of_pool).max().unwrap_or_default()
    }

    fn of_stations(self) -> impl Iterator<Item = Pool> + use<'a> {
        let scenario = self.scenario;
        let gates = scenario.workload.gates.iter().enumerate().map(|(index, gate)| {
            Pool::new(
                PoolOf::Gate(index),
                ResourceId::Gate(gate.name.clone()),
                gate.pool.clone(),
                Some(gate.staff),
            )
        });
        let resources = scenario.workload.held.resources.iter().enumerate().map(|(index, resource)| Pool {
            start_time: resource.start_time,
            keep_time: resource.keep_time,
            ..Pool::new(
                PoolOf::Resource(index),
                scenario.pool_id(index),
                resource.pool.clone(),
                Some(resource.units),
            )
        });
        let servers = scenario.models.servers.iter().enumerate().map(|(index, server)| {
            let id = |limit: ServerLimit| ResourceId::Server(server.id.clone(), limit);
            match server.hosting {
                None => Pool::new(
                    PoolOf::Server(index),
                    id(ServerLimit::Calls),
                    server.pool.clone(),
                    server.concurrency,
                ),
                Some(hosting) => Pool {
                    machine_count: Some(hosting.fleet.replica_count),
                    ..Pool::new(PoolOf::Replicas(index), id(ServerLimit::Compute), server.pool.clone(), None)
                },
            }
        });
        gates.chain(resources).chain(servers)
    }
}

impl Pool {
    fn new(of: PoolOf, id: ResourceId, config: PoolConfig, slot_count: Option<u32>) -> Pool {
        let machine_count = slot_count.map(|count| count.div_ceil(config.slot_count));
        Pool { of, id, config, machine_count, start_time: None, keep_time: None }
    }

    /// Its name in results: that of its role, gate, resource or model.
    pub fn name(&self) -> String {
        match &self.id {
            ResourceId::Agents(Some(name))
            | ResourceId::Gate(name)
            | ResourceId::Server(Server::Model(name), _) => name.clone(),
            id => id.server().map_or_else(|| id.to_string(), ToString::to_string),
        }
    }

    /// Whether its machines provide the resource with this `id`.
    pub fn provides(&self, id: &ResourceId) -> bool {
        let is_of_replicas = id.server_limit().is_some_and(|limit| limit != ServerLimit::Calls);
        *id == self.id
            || matches!(self.of, PoolOf::Replicas(_)) && is_of_replicas && id.server() == self.id.server()
    }

    /// Whether only its busy slots exist, and cost.
    pub fn is_on_demand(&self) -> bool {
        self.machine_count.is_none() || self.start_time.is_some()
    }

    /// Whether its size changes, or its units start or are kept.
    pub fn varies(&self) -> bool {
        self.config.rule.is_some() || self.start_time.is_some() || self.keep_time.is_some()
    }
}

/// `pool` with another autoscaler.
pub(crate) fn scaled(pool: &PoolConfig, scaling: Scaling) -> PoolConfig {
    let slot_count = scaling.slots.map_or(pool.slot_count, std::num::NonZeroU32::get);
    PoolConfig { rule: Some(CapacityRule::Scaling(scaling)), slot_count, ..pool.clone() }
}
