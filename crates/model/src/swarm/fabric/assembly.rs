//! Assembly: what a fabric is made of, and how it is put together.

use std::collections::VecDeque;

use ceiling_core::kernel::{Calendar, SimTime};
use ceiling_core::metrics::{RunCounts, TimeWeightedLevel};

use super::Fabric;
use super::changes::Changes;
use super::faults::Faults;
use super::holding::Holdings;
use super::polling::Polls;
use super::records::Records;
use super::urgency::Urgency;
use crate::swarm::fault_law::FaultLaw;
use crate::swarm::state::branch::Branches;
use crate::swarm::state::knowledge::Knowledge;
use crate::swarm::state::plant::Plant;
use crate::swarm::state::provider::Provider;
use crate::swarm::state::traffic::Traffic;
use crate::swarm::state::workflow::Workflows;
use crate::swarm::task::Tasks;
use crate::swarm::transport::Wire;
use crate::swarm::{
    Assignment, Blueprint, ContextFlow, Costs, Gate, HeldResources, KnowledgeLaw, Ports, ProviderLaw,
    RecordLaw, RunSettings, StationShape, Team, Transport,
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
    /// Who watches.
    pub recorder: P::Recorder,
}

impl<P: Ports> Fabric<P> {
    /// A swarm at rest, at the beginning of a run.
    pub fn new(parts: FabricParts<P>, settings: RunSettings) -> Self {
        let agent_count = parts.agent_count as usize;
        let plant = Plant::new(&parts, settings.window);
        let provider = parts.provider.map(|law| Provider::new(law, plant.provider()));
        let mut calendar = Calendar::with_queue(settings.queue_kind, settings.tie_order);
        calendar.reserve(2 * agent_count + 16);
        // The last possible sender is the world outside.
        let wire_fails = Faults::lose_messages(&parts.faults);
        let wire = Wire::new(parts.transport, settings.seed, plant.station_count() + 1, wire_fails);
        let faults = Faults::new(parts.faults, 2 * plant.member_count() as usize);
        Fabric {
            calendar,
            traffic: Traffic::new(plant.station_count()),
            plant,
            workload: parts.workload,
            recorder: parts.recorder,
            tasks: Tasks::with_room(agent_count),
            serial: None,
            urgency: Urgency::of(&parts.kinds, parts.agent_count).map(Box::new),
            changes: Changes::new(parts.blueprint.changes_hz).map(Box::new),
            workflows: Workflows::new(parts.blueprint),
            teams: parts.teams,
            assignment: parts.assignment,
            context_flow: parts.context_flow,
            branches: Branches::default(),
            polls: Polls::default(),
            knowledge: parts.knowledge.map(|law| Knowledge::new(law, agent_count, settings.seed)),
            provider,
            records: Records::new(parts.records, &parts.held).map(Box::new),
            holdings: Holdings::new(parts.held),
            faults: faults.map(Box::new),
            freed: Vec::new(),
            agent_count: parts.agent_count,
            speeds: parts.speeds,
            activities: Vec::new(),
            wire,
            costs: parts.costs,
            state_bytes: TimeWeightedLevel::default(),
            counts: RunCounts::default(),
            releasing: VecDeque::with_capacity(16),
            consulting: VecDeque::with_capacity(16),
            informed: VecDeque::new(),
            lost: VecDeque::new(),
            served_came_at: SimTime::ZERO,
            served_from: SimTime::ZERO,
            next_work: None,
            measured_in_progress: 0,
            backlogs: [0; 2],
            settings,
            fault: None,
            workload_error: None,
            trace: None,
            notes_charges: false,
        }
    }
}
