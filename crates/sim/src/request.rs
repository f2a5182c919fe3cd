//! Request: which run is asked for, and what can go wrong with it.

use ceiling_core::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use ceiling_core::random::{Address, Purpose};
use ceiling_core::stations::Window;
use ceiling_model::internal::Run;
use ceiling_model::swarm::{
    AgentClass, BooksError, Coordination, Fabric, FabricParts, Gate, Learning, Ports, Recorder, Role,
    RunSettings, WorkloadError,
};
use ceiling_model::workload::Generator;
use ceiling_scenario::{Model, Topology};

/// One run of a scenario.
#[derive(Clone, Copy, Debug)]
pub struct RunRequest<'a> {
    /// The scenario.
    pub scenario: &'a Model,
    /// One of its topologies.
    pub topology: &'a Topology,
    /// Size of the swarm.
    pub agent_count: u32,
    /// Which replicate, from zero.
    pub replicate: u32,
    /// When the measuring begins.
    pub opens_at: SimTime,
    /// How many bins of a timeline to record; zero for none.
    pub timeline_bin_count: usize,
    /// Whether every decision about a problem is recorded.
    pub logs_decisions: bool,
    /// Which calendar to use: the results are the same.
    pub queue_kind: QueueKind,
    /// The order among events of the same instant.
    pub tie_order: TieOrder,
}

/// A run that has no result.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RunError {
    /// The books do not close: a bug of the program.
    #[error("the books of a run do not close: {0}")]
    Books(#[from] BooksError),
    /// The work could not be read.
    #[error("{0}")]
    Workload(#[from] WorkloadError),
}

/// The seed of a scenario's replicate: the same for all topologies and sizes.
pub fn replicate_seed(seed: u64, replicate: u32) -> u64 {
    let purpose = Purpose::ReplicateSeed;
    Address { seed, purpose, entity: 0, index: replicate.into() }.block().draw(0)
}

/// The ports of a run. One recorder serves all that the program asks of runs, since a loop is built for each; tests
/// bring others.
pub(super) struct RunPorts<'a, const IS_PLAIN: bool, R>(std::marker::PhantomData<(&'a (), R)>);

impl<'a, const IS_PLAIN: bool, R: Recorder> Ports for RunPorts<'a, IS_PLAIN, R> {
    type Workload = Generator<'a>;
    type Recorder = R;
    const IS_PLAIN: bool = IS_PLAIN;
}

impl<'a> RunRequest<'a> {
    /// The run's seed.
    pub(super) fn seed(&self) -> u64 {
        replicate_seed(self.scenario.seed, self.replicate)
    }

    /// The run's settings.
    pub(super) fn settings(&self) -> RunSettings {
        let (window, drain_until) = self.scenario.window(self.agent_count, self.opens_at);
        RunSettings {
            seed: self.seed(),
            window,
            drain_until,
            budget: self.scenario.budget,
            queue_kind: self.queue_kind,
            tie_order: self.tie_order,
        }
    }

    /// What is measured.
    pub(super) fn window(&self) -> Window {
        self.settings().window
    }

    /// Up to when it is watched how far outcomes spread: not up to the end of the slowest task, lest sizes and
    /// topologies be compared after different times. That is the end of the drain, if the scenario sets one, and
    /// at most as long behind the window as that lasts; else it is the end of the window, which costs no event.
    pub(super) fn spreads_until(&self) -> SimTime {
        let window = self.window();
        let drain = self.scenario.horizon.drain.unwrap_or(SimDuration::ZERO);
        window.closes_at() + drain.min(window.length())
    }

    /// The run at its beginning.
    pub(super) fn begin<C: Coordination + Clone, L: Learning + Clone, R: Recorder, const IS_PLAIN: bool>(
        &self,
        coordination: &C,
        learning: &L,
        recorder: R,
        settings: RunSettings,
    ) -> Result<Run<C, L, RunPorts<'a, IS_PLAIN, R>>, WorkloadError> {
        let gates = &self.scenario.workload.gates;
        let mut teams = Role::divide(&self.scenario.roles, self.agent_count);
        teams.extend(Gate::teams(gates, self.agent_count));
        let parts = FabricParts {
            agent_count: self.agent_count,
            speeds: AgentClass::deal(&self.scenario.classes, self.agent_count),
            coordinators: coordination.coordinators(self.agent_count),
            stores: learning.stores(self.agent_count),
            transport: self.topology.transport.clone(),
            costs: self.scenario.costs,
            blueprint: self.scenario.workload.blueprint.clone(),
            teams,
            gates: gates.clone(),
            assignment: self.topology.assignment,
            context_flow: self.topology.context_flow,
            knowledge: self.scenario.knowledge.clone(),
            provider: self.scenario.provider.clone(),
            held: self.scenario.workload.held.clone(),
            records: self.scenario.workload.records.clone(),
            faults: self.scenario.faults.clone(),
            kinds: self.scenario.workload.kinds.0.iter().map(|kind| (kind.priority, kind.preempts)).collect(),
            workload: Generator::new(&self.scenario.workload, settings.seed, self.agent_count)?,
            recorder,
        };
        Ok(Run::new(coordination.clone(), learning.clone(), Fabric::new(parts, settings)))
    }
}
