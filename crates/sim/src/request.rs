//! The description of a single run, and the errors that a run can return.

use ceiling_core::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use ceiling_core::random::{Address, Purpose};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{
    AgentClass, Config, ConservationError, Coordination, Fabric, FailoverConfig, FirstExpiries, Gate,
    Learning, LearningDuties, Ports, Precedence, Recorder, Role, Run, RunSettings, StationShape, Topics,
    WorkloadError,
};
use ceiling_model::workload::{Generator, GeneratorConfig, WorkKind};
use ceiling_scenario::{Scenario, Topology, TopologyCpu};

use crate::enough_agents::with_enough_agents;
use crate::summarize::run_with_its_agents;

/// One run of a scenario.
#[derive(Clone, Copy, Debug)]
pub struct RunRequest<'a> {
    /// The scenario.
    pub scenario: &'a Scenario,
    /// The topology to simulate, which must belong to the scenario.
    pub topology: &'a Topology,
    /// The number of agents.
    pub agent_count: u32,
    /// The zero-based replicate number.
    pub replicate: u32,
    /// The start of the measurement window.
    pub opens_at: SimTime,
    /// The number of timeline bins to record. Zero disables the timeline.
    pub timeline_bin_count: usize,
    /// Whether to log every decision about a problem.
    pub logs_decisions: bool,
    /// The event queue implementation. It does not affect the results.
    pub queue_kind: QueueKind,
    /// The order in which simultaneous events run.
    pub tie_order: TieOrder,
}

/// The reason why a run produced no result.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RunError {
    /// A conservation check failed, which indicates a bug in the simulator.
    #[error("a conservation check failed: {0}")]
    Books(#[from] ConservationError),
    /// The workload could not be read.
    #[error("{0}")]
    Workload(#[from] WorkloadError),
}

/// Returns the seed of a replicate. It is the same for all topologies and agent counts.
pub fn replicate_seed(seed: u64, replicate: u32) -> u64 {
    let purpose = Purpose::ReplicateSeed;
    Address { seed, purpose, entity: 0, index: replicate.into() }.block().draw(0)
}

/// The workload and recorder types of a run. The event loop is compiled once per recorder type, so the program uses a
/// single one. Only tests use others.
pub(super) struct RunPorts<'a, const IS_PLAIN: bool, R>(std::marker::PhantomData<(&'a (), R)>);

impl<'a, const IS_PLAIN: bool, R: Recorder> Ports for RunPorts<'a, IS_PLAIN, R> {
    type Workload = Generator<'a>;
    type Recorder = R;
    const IS_PLAIN: bool = IS_PLAIN;
}

impl<'a> RunRequest<'a> {
    /// The first replicate, measured after the scenario's `warm_up`, or from time zero if that is unset.
    pub fn first(scenario: &'a Scenario, topology: &'a Topology, agent_count: u32) -> RunRequest<'a> {
        RunRequest {
            scenario,
            topology,
            agent_count,
            replicate: 0,
            opens_at: scenario.length().opens_at(agent_count).unwrap_or(SimTime::ZERO),
            timeline_bin_count: 0,
            logs_decisions: false,
            queue_kind: QueueKind::Auto,
            tie_order: TieOrder::Schedule,
        }
    }

    /// Calls `simulate` with the request that is really run: it gets the agents that it needs and the pools of its processes, and
    /// measured CPU times have their values at this load.
    pub(super) fn as_run<T>(&self, simulate: impl FnOnce(&RunRequest<'_>) -> T) -> T {
        let enough =
            self.scenario.agents.are_as_needed().then(|| with_enough_agents(self, run_with_its_agents));
        let agent_count = enough.and_then(Result::ok).map_or(self.agent_count, |(count, _)| count);
        RunRequest { agent_count, ..*self }.at_its_load(simulate)
    }

    /// Like [`RunRequest::as_run`], but only a replay gets other agents.
    pub(super) fn at_its_load<T>(&self, simulate: impl FnOnce(&RunRequest<'_>) -> T) -> T {
        let spare = self.scenario.replay().with_spare_agents(self.topology, self.agent_count);
        let (scenario, agent_count) =
            spare.as_ref().map_or((self.scenario, self.agent_count), |(changed, count)| (changed, *count));
        let agent_count = scenario.serving_agent_count(self.topology, agent_count);
        let at_load = scenario.measured().at_load(self.topology, self.agent_count);
        let (scenario, topology) =
            at_load.as_ref().map_or((scenario, self.topology), |(changed, own)| (changed, own));
        let pooled = scenario.processes(topology).with_pools(agent_count);
        let (scenario, topology) =
            pooled.as_ref().map_or((scenario, topology), |(changed, own)| (changed, own));
        simulate(&RunRequest { scenario, topology, agent_count, ..*self })
    }

    /// Whether the run has so many agents that their utilization means nothing.
    pub(super) fn has_spare_agents(&self) -> bool {
        self.scenario.has_spare_agents(self.topology)
    }

    pub(super) fn seed(&self) -> u64 {
        replicate_seed(self.scenario.seed, self.replicate)
    }

    pub(super) fn settings(&self) -> RunSettings {
        let (window, drain_until) = self.scenario.length().window(self.agent_count, self.opens_at);
        RunSettings {
            seed: self.seed(),
            window,
            drain_until,
            budget: self.scenario.cascades().budget_at(self.agent_count),
            queue_kind: self.queue_kind,
            tie_order: self.tie_order,
        }
    }

    /// Returns the measurement window.
    pub(super) fn window(&self) -> Window {
        self.settings().window
    }

    /// The lifetime of an outcome, if it has a limit.
    pub(super) fn outcome_lifetime(&self) -> Option<SimDuration> {
        self.scenario.knowledge.as_ref()?.policy.time_to_live_ns.map(SimDuration::from_ns)
    }

    /// Whether agents choose among definitions of similarity, or among networks.
    pub(super) fn has_views(&self) -> bool {
        self.scenario.knowledge.as_ref().is_some_and(|one| one.similarity.is_some() || one.networks.is_some())
    }

    /// The early expiries that keep the first outcomes from expiring together.
    fn first_expiries(&self, topics: Topics) -> FirstExpiries {
        let Some(lifetime) = self.outcome_lifetime() else { return FirstExpiries::default() };
        let step = SimDuration::from_s(self.scenario.workload.step_s_max().min(self.opens_at.as_s()));
        FirstExpiries::new(lifetime, step, self.opens_at, topics, self.seed())
    }

    /// Builds the run in its initial state. `is_built_in` says whether the planes are the topology's own.
    pub(super) fn begin<C: Coordination + Clone, L: Learning + Clone, R: Recorder, const IS_PLAIN: bool>(
        &self,
        coordination: &C,
        learning: &L,
        is_built_in: bool,
        recorder: R,
        settings: RunSettings,
    ) -> Result<Run<C, L, RunPorts<'a, IS_PLAIN, R>>, WorkloadError> {
        let coordinators = coordination.coordinators(self.agent_count);
        let reads_signatures = !is_built_in || learning.duties().reads_signatures();
        let fabric = self.fabric(
            coordinators,
            learning.stores(self.agent_count),
            reads_signatures,
            recorder,
            settings,
            self.failover(is_built_in),
        )?;
        Ok(Run::new(coordination.clone(), learning.clone(), fabric))
    }

    /// How the run handles failures. A user's own plane cannot restart a step, so it runs without `takeover`.
    fn failover(&self, is_built_in: bool) -> FailoverConfig {
        let own = self.topology.failover;
        if is_built_in {
            own
        } else {
            FailoverConfig { saves_work: own.saves_work, ..FailoverConfig::default() }
        }
    }

    /// Builds the part of a run that does not depend on the types of its planes.
    #[inline(never)]
    fn fabric<R: Recorder, const IS_PLAIN: bool>(
        &self,
        coordinators: Vec<StationShape>,
        stores: Vec<StationShape>,
        reads_signatures: bool,
        recorder: R,
        settings: RunSettings,
        failover: FailoverConfig,
    ) -> Result<Fabric<RunPorts<'a, IS_PLAIN, R>>, WorkloadError> {
        let RunRequest { scenario, topology, agent_count, .. } = *self;
        let plan = &scenario.workload;
        let generated = GeneratorConfig {
            seed: settings.seed,
            agent_count,
            has_signatures: reads_signatures || self.logs_decisions || self.has_views(),
            staggers_histories: scenario.staggers_clients(),
            ramp: scenario.length().first(agent_count).ramp,
        };
        let workload = Generator::new(plan, generated)?;
        let mut teams = Role::divide(&scenario.roles, agent_count);
        teams.extend(Gate::teams(&plan.gates, agent_count));
        let mut knowledge = scenario.knowledge_of(topology);
        if let Some(knowledge) = &mut knowledge {
            knowledge.facts = knowledge.facts.in_run(workload.topics(), self.seed());
        }
        let precedence = |kind: &WorkKind| Precedence { priority: kind.priority, preempts: kind.preempts };
        let config = Config {
            settings,
            features: scenario.features(),
            agent_count,
            speeds: AgentClass::deal(&scenario.classes, agent_count),
            coordinators,
            stores,
            transport: topology.transport.clone(),
            costs: scenario.costs_of(topology),
            graph: plan.graph.clone(),
            teams,
            gates: plan.gates.clone(),
            assignment: topology.assignment,
            context_flow: topology.context_flow,
            knowledge,
            queries: plan.queries.map(|queries| queries.mix),
            first_expiries: self.first_expiries(workload.topics()),
            models: scenario.models.clone(),
            bodies: scenario.bodies.clone(),
            takes_free_agents: topology.takes_free_agents,
            has_workers_as_needed: topology.has_workers_as_needed,
            sessions: plan.sessions.clone(),
            staggers_sessions: scenario.staggers_sessions(),
            admission: scenario.admission.clone(),
            hosts: scenario.hosts,
            results: topology.cpu.as_ref().map(TopologyCpu::result_config).unwrap_or_default(),
            held: plan.held.clone(),
            limits: topology.limits.clone(),
            records: plan.records.clone(),
            faults: scenario.faults.clone(),
            failover,
            kinds: plan.kinds.0.iter().map(precedence).collect(),
            is_fair: plan.is_fair,
            pools: scenario.pools().of_run(topology, agent_count, self.opens_at),
            repeats: plan.repeats,
        };
        Ok(Fabric::new(config, workload, recorder))
    }
}
