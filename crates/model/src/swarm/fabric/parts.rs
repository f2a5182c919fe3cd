//! Builds a fabric from its configuration.

use ceiling_core::kernel::Calendar;

use super::Fabric;
use crate::swarm::behavior::Behavior;
use crate::swarm::behavior::actions::{Bodies, Body};
use crate::swarm::behavior::models::Models;
use crate::swarm::behavior::results::ResultConfig;
use crate::swarm::features::{Configuration, Features};
use crate::swarm::runtime::accounting::{Counters, LatencyAccounts};
use crate::swarm::runtime::bodies::{BodyRunner, SubagentBinding};
use crate::swarm::runtime::calls::CallClient;
use crate::swarm::runtime::engine::hosts::Hosts;
use crate::swarm::runtime::engine::outages::Outages;
use crate::swarm::runtime::engine::partial_cores::PartialCores;
use crate::swarm::runtime::engine::roster::Roster;
use crate::swarm::runtime::engine::{Agents, Engine, Optional, Pending};
use crate::swarm::runtime::execution::{Executor, LookUps, PlainCall, Priorities};
use crate::swarm::runtime::faults::Faults;
use crate::swarm::runtime::inboxes::Inboxes;
use crate::swarm::runtime::knowledge::Knowledge;
use crate::swarm::runtime::messaging::Messaging;
use crate::swarm::runtime::messaging::polling::Polling;
use crate::swarm::runtime::posts::Posts;
use crate::swarm::runtime::resources::Resources;
use crate::swarm::runtime::resources::records::Records;
use crate::swarm::runtime::results::Results;
use crate::swarm::runtime::takeover::Takeover;
use crate::swarm::runtime::workflows::Arrivals;
use crate::swarm::runtime::workflows::admission::Admission;
use crate::swarm::runtime::workflows::changes::Changes;
use crate::swarm::runtime::workflows::context::StepContext;
use crate::swarm::runtime::workflows::sessions::Sessions;
use crate::swarm::state::conversations::Conversations;
use crate::swarm::state::stations::Stations;
use crate::swarm::state::workflow::Workflows;
use crate::swarm::task::Tasks;
use crate::swarm::transport::Wire;
use crate::swarm::{
    Assignment, ContextFlow, Costs, Event, FaultConfig, FaultEffect, Gate, HeldResources, KnowledgeConfig,
    Ports, ProviderConfig, RecordConfig, RunSettings, StationShape, Team, Transport, WorkflowGraph,
};

/// The configuration from which a [`Fabric`] is built.
pub struct FabricParts<P: Ports> {
    /// The number of agents.
    pub agent_count: u32,
    /// The speed of each agent, in seconds of nominal work per second. Empty if all agents have speed 1.
    pub speeds: Vec<f64>,
    /// The coordination plane's stations.
    pub coordinators: Vec<StationShape>,
    /// The learning plane's stations.
    pub stores: Vec<StationShape>,
    /// The network.
    pub transport: Transport,
    /// The CPU costs of messages and steps.
    pub costs: Costs,
    /// The workflow graph.
    pub graph: WorkflowGraph,
    /// The agents of each role, followed by one team for each human gate.
    pub teams: Vec<Team>,
    /// The human gates.
    pub gates: Vec<Gate>,
    /// The rule that picks an agent of the right role for a step.
    pub assignment: Assignment,
    /// How a step gets the context of earlier steps. With `None` it has that context at no cost.
    pub context_flow: Option<ContextFlow>,
    /// How agents use outcomes; `None` if tasks have no problems.
    pub knowledge: Option<KnowledgeConfig>,
    /// The model provider, if the scenario has one.
    pub provider: Option<ProviderConfig>,
    /// The locks and pools that work holds in addition to its agent.
    pub held: HeldResources,
    /// The shared records that steps read and write.
    pub records: Vec<RecordConfig>,
    /// The injected faults.
    pub faults: Vec<FaultConfig>,
    /// For each kind of work: its priority, and whether it preempts work of a lower priority.
    pub kinds: Vec<(u8, bool)>,
    /// The source of the work.
    pub workload: P::Workload,
    /// The recorder that measures the run.
    pub recorder: P::Recorder,
}

impl<P: Ports> FabricParts<P> {
    fn features(&self, step_model: Option<&Models>) -> Features {
        Features::of(Configuration {
            graph: &self.graph,
            gates: &self.gates,
            kind_count: self.kinds.len(),
            held: &self.held,
            records: &self.records,
            knowledge: self.knowledge.as_ref(),
            step_model,
            faults: &self.faults,
        })
    }
}

impl<P: Ports> Fabric<P> {
    /// A simulation at time zero, without any task.
    pub fn new(parts: FabricParts<P>, settings: RunSettings) -> Self {
        let step_model = parts.provider.as_ref().map(ProviderConfig::to_models);
        Fabric::with_behavior(parts, step_model, Behavior::default(), settings)
    }

    /// Like [`Fabric::new`], with named models, bodies, sessions or admission control. Without named models, each step
    /// calls `step_model`, which replaces `parts.provider`.
    pub fn with_behavior(
        parts: FabricParts<P>,
        step_model: Option<Models>,
        behavior: Behavior,
        settings: RunSettings,
    ) -> Self {
        let features = parts.features(step_model.as_ref()).with_behavior(&behavior);
        let Behavior { models, bodies, sessions, admission, reuse, hosts, results, failover, .. } = behavior;
        let frame_setbacks = bodies.as_ref().is_some_and(Bodies::can_cancel).then(Box::default);
        let can_drop = failover.has_effect(!parts.faults.is_empty());
        let has_simple_inboxes = parts.faults.is_empty() && hosts.is_none() && !can_drop;
        let inboxes = bodies.as_ref().and_then(|bodies| Inboxes::new(bodies, parts.agent_count));
        let (plain_call, models) = called_models(models, step_model);
        let conversations = Conversations::new(models.as_ref().map_or(0, cached_model_count));
        let body_list = bodies.as_ref().map_or(&[][..], |bodies| &bodies.list);
        let has_sessions = sessions.is_some() || have_conversations(body_list, &results);
        let (body_count, agent_count) = (body_list.len(), parts.agent_count);
        let hosts = hosts.map(|config| Hosts::new(config, results.database.as_ref(), agent_count));
        let stations = stations(&parts, &results, hosts.as_ref(), models.as_ref(), bodies.as_ref(), settings);
        let messaging = messaging(&parts, &stations, settings.seed);
        let bodies = bodies.map(|config| body_runner(config, &parts, &stations, &results));
        let knowledge = |config| Knowledge::new(config, reuse, agent_count as usize, settings.seed);
        let calls = |config| CallClient::new(config, stations.model_server(0), body_count, settings.window);
        let executor = Executor {
            priorities: Optional::new(Priorities::new(&parts.kinds, behavior.is_fair, agent_count)),
            records: Optional::new(Records::new(parts.records, behavior.conflict_retries, &parts.held)),
            resources: Optional::new(Resources::new(parts.held, behavior.unit_waits_max)),
            knowledge: Optional::new(parts.knowledge.map(knowledge)),
            look_ups: Optional::new(reuse.coalesces.map(|_| LookUps::default())),
            plain_call,
            calls: Optional::new(models.map(calls)),
            bodies: Optional::new(bodies),
        };
        let engine = Engine {
            calendar: calendar(&settings, agent_count as usize),
            settings,
            pending: Pending::new(),
            workload: parts.workload,
            recorder: parts.recorder,
            agents: Agents::new(agent_count, parts.speeds),
            tasks: Tasks::with_capacity(agent_count as usize),
            latency: LatencyAccounts::new(),
            counters: Counters::new(settings.window),
            simple_inbox_count: if has_simple_inboxes { agent_count } else { 0 },
            is_fair: behavior.is_fair,
            locks: None,
            hosts: Optional::new(hosts.map(Box::new)),
            partial_cores: Optional::new(partial_cores(&results, &stations)),
            meter: Optional::new(None),
            outages: Optional::new(Outages::new(&parts.faults, stations.member_count(), can_drop)),
            roster: Optional::new(can_drop.then(|| Box::new(Roster::new(&parts.teams, agent_count)))),
            changes: Optional::new(Changes::new(parts.graph.changes_hz)),
            workflows: Workflows::new(parts.graph),
            conversations,
            sessions: Optional::new(has_sessions.then(|| Sessions::new(sessions))),
            admission: Optional::new(admission.map(|config| Admission::new(config, behavior.is_fair))),
            inboxes: Optional::new(inboxes.map(Box::new)),
            frame_setbacks: Optional::new(frame_setbacks),
            stations,
        };
        Fabric {
            engine,
            messaging,
            polling: Polling::default(),
            executor,
            arrivals: Arrivals::default(),
            context: StepContext::new(parts.context_flow),
            posts: Posts::default(),
            results: Optional::new(Results::new(results).map(Box::new)),
            faults: Optional::new(Faults::new(parts.faults, can_drop)),
            takeover: Optional::new(can_drop.then(|| Box::new(Takeover::new(failover, agent_count)))),
            failover,
            teams: parts.teams,
            assignment: parts.assignment,
            features,
        }
    }
}

/// Whether anything depends on the earlier steps of a session, even if each request is its own session.
fn have_conversations(bodies: &[Body], results: &ResultConfig) -> bool {
    !results.growth.is_zero() || bodies.iter().any(|body| body.continues_session)
}

fn stations<P: Ports>(
    parts: &FabricParts<P>,
    results: &ResultConfig,
    hosts: Option<&Hosts>,
    models: Option<&Models>,
    bodies: Option<&Bodies>,
    settings: RunSettings,
) -> Stations {
    let servers = models.map_or(&[][..], |models| &models.servers);
    let tools = bodies.map_or(&[][..], |bodies| &bodies.tools);
    Stations::new(parts, &databases(results, hosts), servers, tools, settings.window)
}

/// The network among `stations`, with the costs of its messages.
fn messaging<P: Ports>(parts: &FabricParts<P>, stations: &Stations, seed: u64) -> Messaging {
    let loses_messages = parts.faults.iter().any(|config| matches!(config.effect, FaultEffect::Loss(_)));
    // All clients together count as one additional sender.
    let wire = Wire::new(parts.transport.clone(), seed, stations.station_count() + 1, loses_messages);
    Messaging::new(wire, parts.costs, stations.station_count(), parts.knowledge.is_some())
}

/// The stations of the database's instances.
fn databases(results: &ResultConfig, hosts: Option<&Hosts>) -> Vec<StationShape> {
    results.database.as_ref().map_or_else(Vec::new, |database| {
        let count = database.count.or(hosts.map(Hosts::count)).unwrap_or(1);
        vec![database.shape(); count as usize]
    })
}

/// The named models, or else the one that each step calls, with the timing of a step without a body.
fn called_models(named: Option<Models>, of_steps: Option<Models>) -> (PlainCall, Option<Models>) {
    if named.is_some() { (PlainCall::TimedByModel, named) } else { (PlainCall::TimedByStep, of_steps) }
}

fn body_runner<P: Ports>(
    config: Bodies,
    parts: &FabricParts<P>,
    stations: &Stations,
    results: &ResultConfig,
) -> BodyRunner {
    let binding = SubagentBinding::of(&config, parts.assignment);
    BodyRunner::new(
        config,
        stations.first_tool(),
        binding,
        &parts.teams,
        parts.agent_count,
        results.per_call.is_any(),
    )
}

fn partial_cores(results: &ResultConfig, stations: &Stations) -> Option<Box<PartialCores>> {
    PartialCores::new(results.database.as_ref()?, stations.database_count()).map(Box::new)
}

/// An event queue with room for two events of each agent.
fn calendar(settings: &RunSettings, agent_count: usize) -> Calendar<Event> {
    let mut calendar = Calendar::with_queue(settings.queue_kind, settings.tie_order);
    calendar.reserve(2 * agent_count + 16);
    calendar
}

/// The number of models for which a conversation tracks its cached prefix.
fn cached_model_count(models: &Models) -> usize {
    if models.list.iter().any(|model| model.cache.is_some()) { models.list.len() } else { 0 }
}
