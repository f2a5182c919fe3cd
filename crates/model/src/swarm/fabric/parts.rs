//! Builds a fabric from its configuration.

use ceiling_core::kernel::Calendar;

use super::Fabric;
use crate::swarm::features::{Configuration, Features};
use crate::swarm::runtime::accounting::{Counters, LatencyAccounts};
use crate::swarm::runtime::calls::CallClient;
use crate::swarm::runtime::decisions::{Decisions, Priorities};
use crate::swarm::runtime::engine::outages::Outages;
use crate::swarm::runtime::engine::{Agents, Engine, Optional, Pending};
use crate::swarm::runtime::faults::Faults;
use crate::swarm::runtime::knowledge::Knowledge;
use crate::swarm::runtime::messaging::Messaging;
use crate::swarm::runtime::messaging::polling::Polling;
use crate::swarm::runtime::resources::Resources;
use crate::swarm::runtime::resources::records::Records;
use crate::swarm::runtime::workflows::Arrivals;
use crate::swarm::runtime::workflows::changes::Changes;
use crate::swarm::runtime::workflows::context::StepContext;
use crate::swarm::state::plant::Plant;
use crate::swarm::state::workflow::Workflows;
use crate::swarm::task::Tasks;
use crate::swarm::transport::Wire;
use crate::swarm::{
    Assignment, Blueprint, ContextFlow, Costs, FaultEffect, FaultLaw, Gate, HeldResources, KnowledgeLaw,
    Ports, ProviderLaw, RecordLaw, RunSettings, StationShape, Team, Transport,
};

/// What a fabric is made of.
pub struct FabricParts<P: Ports> {
    /// How many agents there are.
    pub agent_count: u32,
    /// Seconds of nominal work that each of them does in one second; nothing where all do one.
    pub speeds: Vec<f64>,
    /// The coordination plane's stations.
    pub coordinators: Vec<StationShape>,
    /// The learning plane's stations.
    pub stores: Vec<StationShape>,
    /// The wire.
    pub transport: Transport,
    /// What messages and steps cost.
    pub costs: Costs,
    /// The steps of a workflow.
    pub blueprint: Blueprint,
    /// The agents of each role, and behind them each gate as a team of its own.
    pub teams: Vec<Team>,
    /// Where people decide.
    pub gates: Vec<Gate>,
    /// Which agent of its role a step is given to.
    pub assignment: Assignment,
    /// How a step comes to know of those before it; `None`: it does, at no cost.
    pub context_flow: Option<ContextFlow>,
    /// How agents deal with outcomes; `None` where tasks have no problems.
    pub knowledge: Option<KnowledgeLaw>,
    /// The model service that minds call, if its limits matter.
    pub provider: Option<ProviderLaw>,
    /// What work holds beside its agent.
    pub held: HeldResources,
    /// What work reads and writes, in common with other work.
    pub records: Vec<RecordLaw>,
    /// What fails, and when.
    pub faults: Vec<FaultLaw>,
    /// Of each kind of work, its priority, and whether agents leave other work for it.
    pub kinds: Vec<(u8, bool)>,
    /// Where the work comes from.
    pub workload: P::Workload,
    /// The recorder that measures the run.
    pub recorder: P::Recorder,
}

impl<P: Ports> FabricParts<P> {
    fn features(&self) -> Features {
        Features::of(Configuration {
            blueprint: &self.blueprint,
            gates: &self.gates,
            kind_count: self.kinds.len(),
            held: &self.held,
            records: &self.records,
            knowledge: self.knowledge.as_ref(),
            provider: self.provider.as_ref(),
            faults: &self.faults,
        })
    }
}

impl<P: Ports> Fabric<P> {
    /// A simulation at time zero, without any task.
    #[doc(hidden)]
    pub fn new(parts: FabricParts<P>, settings: RunSettings) -> Self {
        let features = parts.features();
        let agent_count = parts.agent_count as usize;
        let plant = Plant::new(&parts, settings.window);
        let mut calendar = Calendar::with_queue(settings.queue_kind, settings.tie_order);
        calendar.reserve(2 * agent_count + 16);
        let loses_messages = parts.faults.iter().any(|law| matches!(law.effect, FaultEffect::Loss(_)));
        // The clients are one more sender.
        let wire = Wire::new(parts.transport, settings.seed, plant.station_count() + 1, loses_messages);
        let messaging = Messaging::new(wire, parts.costs, plant.station_count(), parts.knowledge.is_some());
        let decisions = Decisions {
            priorities: Optional::new(Priorities::new(&parts.kinds, parts.agent_count)),
            records: Optional::new(Records::new(parts.records, &parts.held)),
            resources: Optional::new(Resources::new(parts.held)),
            knowledge: Optional::new(
                parts.knowledge.map(|law| Knowledge::new(law, agent_count, settings.seed)),
            ),
            calls: Optional::new(parts.provider.map(|law| CallClient::new(law, plant.provider()))),
        };
        let engine = Engine {
            settings,
            calendar,
            pending: Pending::new(),
            workload: parts.workload,
            recorder: parts.recorder,
            agents: Agents::new(parts.agent_count, parts.speeds),
            tasks: Tasks::with_room(agent_count),
            latency: LatencyAccounts::new(),
            counters: Counters::new(settings.window),
            locks: None,
            outages: Optional::new(Outages::new(&parts.faults, plant.member_count())),
            changes: Optional::new(Changes::new(parts.blueprint.changes_hz)),
            workflows: Workflows::new(parts.blueprint),
            plant,
        };
        Fabric {
            engine,
            messaging,
            polling: Polling::default(),
            decisions,
            arrivals: Arrivals::default(),
            context: StepContext::new(parts.context_flow),
            faults: Optional::new(Faults::new(parts.faults)),
            teams: parts.teams,
            assignment: parts.assignment,
            features,
        }
    }
}
