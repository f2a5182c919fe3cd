//! Builds a fabric from its configuration.

use std::mem::take;

use ceiling_core::kernel::Calendar;

use super::Fabric;
use crate::swarm::behavior::actions::Bodies;
use crate::swarm::behavior::models::Models;
use crate::swarm::behavior::results::ResultConfig;
use crate::swarm::runtime::accounting::{Counters, LatencyAccounts};
use crate::swarm::runtime::bodies::{BodyRunner, SubagentBinding};
use crate::swarm::runtime::calls::CallClient;
use crate::swarm::runtime::engine::attempts::Attempts;
use crate::swarm::runtime::engine::hosts::Hosts;
use crate::swarm::runtime::engine::outages::Outages;
use crate::swarm::runtime::engine::partial_cores::PartialCores;
use crate::swarm::runtime::engine::pools::Pools;
use crate::swarm::runtime::engine::roster::Roster;
use crate::swarm::runtime::engine::{Agents, Engine, Optional, Pending};
use crate::swarm::runtime::execution::{Executor, LookUps, Preemption};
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
use crate::swarm::{Config, Event, FaultEffect, Ports, RunSettings, StationShape};

impl<P: Ports> Fabric<P> {
    /// A simulation at time zero, without any task. `workload` is the source of its work, and `recorder` measures it.
    pub fn new(mut config: Config, workload: P::Workload, recorder: P::Recorder) -> Self {
        let Config { settings, agent_count, failover, is_fair, .. } = config;
        let can_drop = failover.has_effect(!config.faults.is_empty());
        let hosts =
            config.hosts.map(|hosts| Hosts::new(hosts, config.results.database.as_ref(), agent_count));
        let has_simple_inboxes = config.faults.is_empty() && hosts.is_none() && !can_drop;
        let frame_setbacks = config.bodies.as_ref().is_some_and(Bodies::can_cancel).then(Box::default);
        let inboxes = config.bodies.as_ref().and_then(|bodies| Inboxes::new(bodies, agent_count));
        let stations = stations(&config, hosts.as_ref());
        let messaging = messaging(&config, &stations);
        let sessions = sessions(&config);
        let conversations = Conversations::new(cached_model_count(&config.models));
        let executor = executor(&mut config, &stations);
        let engine = Engine {
            calendar: calendar(&settings, agent_count as usize),
            settings,
            pending: Pending::new(),
            workload,
            recorder,
            agents: Agents::new(agent_count, config.speeds),
            tasks: Tasks::with_capacity(agent_count as usize),
            latency: LatencyAccounts::new(),
            counters: Counters::new(settings.window),
            simple_inbox_count: if has_simple_inboxes { agent_count } else { 0 },
            is_fair,
            has_priorities: config.kinds.windows(2).any(|pair| pair[0].priority != pair[1].priority),
            locks: None,
            hosts: Optional::new(hosts.map(Box::new)),
            partial_cores: Optional::new(partial_cores(&config.results, &stations)),
            pools: Optional::new(Pools::new(&config.pools, &config.teams, &stations).map(Box::new)),
            attempts: Optional::new(Attempts::new(config.repeats).map(Box::new)),
            meter: Optional::new(None),
            outages: Optional::new(Outages::new(&config.faults, stations.member_count(), can_drop)),
            roster: Optional::new(can_drop.then(|| Box::new(Roster::new(&config.teams, agent_count)))),
            changes: Optional::new(Changes::new(config.graph.changes_hz)),
            workflows: Workflows::new(config.graph),
            conversations,
            sessions: Optional::new(sessions),
            admission: Optional::new(config.admission.map(|limits| Admission::new(limits, is_fair))),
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
            context: StepContext::new(config.context_flow),
            posts: Posts::default(),
            results: Optional::new(Results::new(config.results).map(Box::new)),
            faults: Optional::new(Faults::new(config.faults, can_drop)),
            takeover: Optional::new(can_drop.then(|| Box::new(Takeover::new(failover, agent_count)))),
            failover,
            teams: config.teams,
            assignment: config.assignment,
            has_workers_as_needed: config.has_workers_as_needed,
            features: config.features,
        }
    }
}

/// Builds what executes steps, and takes its parts out of `config`.
fn executor<P: Ports>(config: &mut Config, stations: &Stations) -> Executor<P> {
    let Config { settings, agent_count, queries, first_expiries, .. } = *config;
    let body_count = config.bodies.as_ref().map_or(0, |bodies| bodies.list.len());
    let bodies = config.bodies.take().map(|bodies| body_runner(bodies, config, stations));
    let coalesces = config.knowledge.as_ref().and_then(|knowledge| knowledge.coalesces);
    let knowledge = |own| Knowledge::new(own, queries, first_expiries, agent_count as usize, settings.seed);
    let call_timing = config.models.timing;
    let models = Some(take(&mut config.models)).filter(|models| !models.is_empty());
    let calls = |models| CallClient::new(models, stations.model_server(0), body_count, settings.window);
    Executor {
        preemption: Optional::new(Preemption::new(&config.kinds, agent_count)),
        records: Optional::new(Records::new(take(&mut config.records), &config.held)),
        resources: Optional::new(Resources::new(take(&mut config.held))),
        knowledge: Optional::new(config.knowledge.take().map(knowledge)),
        look_ups: Optional::new(coalesces.map(|_| LookUps::default())),
        supervision: Optional::new(None),
        step_limit: Optional::new(config.limits.step),
        call_timing,
        calls: Optional::new(models.map(calls)),
        bodies: Optional::new(bodies),
    }
}

/// The sessions, if requests form any, or if anything depends on the earlier steps of a request.
fn sessions(config: &Config) -> Option<Sessions> {
    let mut bodies = config.bodies.iter().flat_map(|bodies| &bodies.list);
    let has_conversations = !config.results.growth.is_zero() || bodies.any(|body| body.continues_session);
    let keeps_units = config.held.resources.iter().any(|resource| resource.keep_time.is_some());
    (config.sessions.is_some() || has_conversations || keeps_units)
        .then(|| Sessions::new(config.sessions.clone(), config.staggers_sessions))
}

fn stations(config: &Config, hosts: Option<&Hosts>) -> Stations {
    let tools = config.bodies.as_ref().map_or(&[][..], |bodies| &bodies.tools);
    Stations::new(config, &databases(&config.results, hosts), &config.models.servers, tools)
}

/// The network among `stations`, with the costs of its messages.
fn messaging(config: &Config, stations: &Stations) -> Messaging {
    let loses_messages = config.faults.iter().any(|fault| matches!(fault.effect, FaultEffect::Loss(_)));
    // All clients together count as one additional sender.
    let sender_count = stations.station_count() + 1;
    let wire = Wire::new(config.transport.clone(), config.settings.seed, sender_count, loses_messages);
    Messaging::new(wire, config.costs, stations.station_count(), config.knowledge.is_some())
}

/// The stations of the database's instances.
fn databases(results: &ResultConfig, hosts: Option<&Hosts>) -> Vec<StationShape> {
    results.database.as_ref().map_or_else(Vec::new, |database| {
        let count = database.count.or(hosts.map(Hosts::count)).unwrap_or(1);
        vec![database.shape(); count as usize]
    })
}

fn body_runner(bodies: Bodies, config: &Config, stations: &Stations) -> BodyRunner {
    let binding = SubagentBinding::of(&bodies, config);
    BodyRunner::new(bodies, stations.first_tool(), binding, config)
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
