//! The recorded requests of a scenario, and the agents that their replay needs.

use std::sync::Arc;

use ceiling_core::metrics::ResourceId;
use ceiling_model::swarm::{Replay, ReplayOp, SubagentStep};
use ceiling_model::workload::ArrivalPlan;

use crate::unqueued::{EARLY_BINDING_SPARE_FACTOR, SPARE_COUNT_MAX};
use crate::{Scenario, Topology};

/// A run has this multiple of the agents that are busy on average if nothing waits.
const SPARE_FACTOR: f64 = 10.0;
/// A run with open arrivals also has the agents for this many of the largest requests.
const BURST_REQUEST_COUNT: f64 = 20.0;
/// A run has the agents for at most this many requests that wait for a worker. More wait for an agent instead.
const WAITING_COUNT_MAX: f64 = 2_000.0;
/// The most agents that a run is given.
const AGENT_COUNT_MAX: f64 = SPARE_COUNT_MAX as f64;

/// The validated `[recording]` table.
#[derive(Clone, Debug)]
pub struct Recording {
    /// The requests.
    pub replay: Arc<Replay>,
    /// The most model calls that were in progress at once.
    pub peak_call_count: u32,
    /// Whether this is the scenario of a single run, which has been given spare agents.
    pub has_spare_agents: bool,
    /// Whether the requests are those of a job log.
    pub has_jobs: bool,
    /// The index of the resource that stands for the workers, if only some spans occupy one. The agent count is then its
    /// number of units.
    pub worker_pool: Option<usize>,
    /// The identity of each lock and pool, by its index. The replicas of a `[[resource]]` are separate pools.
    pub(crate) pools: Vec<ResourceId>,
    /// The names of the spans that are no model calls, by the index of their station.
    pub names: Vec<String>,
    pub(crate) assumed_agent_count: Option<u32>,
    /// The step that runs a subagent, if any request has one.
    pub(crate) subagent: Option<SubagentStep>,
}

/// What the recorded requests of a scenario need, if it has any.
#[derive(Clone, Copy, Debug)]
pub struct ReplayedLoad<'a> {
    pub(crate) scenario: &'a Scenario,
}

impl ReplayedLoad<'_> {
    /// Whether the scenario replays requests of closed-loop users, so that `agents` is their number.
    pub fn counts_users(self) -> bool {
        self.scenario.recording.is_some()
            && matches!(
                self.scenario.workload.arrivals,
                ArrivalPlan::Closed { clients_per_agent: 1, agents_per_client: 1, .. }
            )
    }

    /// Whether the scenario replays requests, and nothing that they use under `topology` has a limit.
    pub fn has_no_limit(self, topology: &Topology) -> bool {
        let scenario = self.scenario;
        let Some(recording) = &scenario.recording else { return false };
        let is_limit = |op: &ReplayOp| match op {
            ReplayOp::Call { route, .. } => self.is_route_limited(*route),
            ReplayOp::Acquire { resource, .. } => recording.worker_pool != Some((*resource).into()),
            _ => false,
        };
        (self.counts_users() || scenario.agents.stated().iter().all(|count| scenario.assumes_agents(*count)))
            && topology.coordination.description().is_baseline
            && topology.learning.description().is_baseline
            && scenario.admission.is_none()
            && !scenario.processes(topology).have_pools()
            && scenario.workload.held.resources.len() == usize::from(recording.worker_pool.is_some())
            && !recording.replay.has(is_limit)
    }

    /// Whether `rate_hz` requests per second need more calls at once of the models without a limit than were recorded.
    pub fn exceeds_recorded_calls(self, rate_hz: f64) -> bool {
        let Some(recording) = &self.scenario.recording else { return false };
        let unlimited_s = recording.replay.mean_total(|op| match op {
            ReplayOp::Call { route, time, .. } if !self.is_route_limited(*route) => time.as_s(),
            _ => 0.0,
        });
        rate_hz * unlimited_s > recording.peak_call_count.into()
    }

    /// Whether the first model of a route has a limit on its concurrency, a quota, or replicas.
    pub fn is_route_limited(self, route: u16) -> bool {
        self.scenario.named_models().is_some_and(|models| {
            let model = models.first_of(route);
            !model.quotas.is_empty()
                || models.hosting(model).is_some()
                || models.servers[usize::from(model.server)].concurrency.is_some()
        })
    }

    /// Returns the scenario and the agent count that a run simulates, if the agents of a replay must not be a limit. Its
    /// handoffs and subagents then go through the coordination strategy.
    pub fn with_spare_agents(self, topology: &Topology, agent_count: u32) -> Option<(Scenario, u32)> {
        let scenario = self.scenario;
        let recording = scenario.recording.as_ref().filter(|recording| !recording.has_spare_agents)?;
        if !self.counts_users() && !scenario.assumes_agents(agent_count) && recording.worker_pool.is_none() {
            return None;
        }
        let coordination = topology.coordination.description();
        let subagent = recording.subagent.filter(|_| !coordination.is_baseline);
        let latency_s = recording.replay.mean(|request| request.latency.as_s());
        let (agent_s, peak) = match subagent {
            Some(_) => {
                let peak = recording.replay.requests.iter().map(|request| request.agent_count_max).max();
                // The runner counts a subagent twice while it runs: as submitted, and as executing.
                (
                    recording.replay.mean(|request| request.agent_time.as_s()),
                    2.0 * f64::from(peak.unwrap_or(1)),
                )
            }
            None => (latency_s, 1.0),
        };
        let binds_early = topology.binds_early();
        // A self-hosted model may be much slower than the recorded one.
        let factor = if binds_early || scenario.hosted().next().is_some() {
            EARLY_BINDING_SPARE_FACTOR
        } else {
            SPARE_FACTOR
        };
        let mut spare = scenario.clone();
        let count = if let ArrivalPlan::Closed { agents_per_client, .. } = &mut spare.workload.arrivals {
            let wanted = factor * agent_s / latency_s;
            let wanted = if binds_early && subagent.is_some() { wanted } else { wanted.min(peak) };
            *agents_per_client = wanted.min(AGENT_COUNT_MAX / f64::from(agent_count)).max(1.0) as u32;
            agent_count * *agents_per_client
        } else {
            let rate_hz = scenario.workload.arrivals.rate_hz(agent_count).unwrap_or(0.0)
                * scenario.peak_load().unwrap_or(1.0);
            let at_once = match scenario.workload.arrivals {
                ArrivalPlan::Bursts(bursts) => bursts.count,
                _ => scenario.workload.backlog.map_or(0, |backlog| backlog.job_count),
            };
            // A request that waits for a worker keeps its agent.
            let waiting_count = match recording.worker_pool {
                Some(_) => rate_hz * scenario.length().closes_at(agent_count).as_s(),
                None => 0.0,
            };
            (factor * rate_hz * agent_s
                + (BURST_REQUEST_COUNT + f64::from(at_once)) * peak
                + waiting_count.min(WAITING_COUNT_MAX))
            .min(AGENT_COUNT_MAX) as u32
        };
        if let Some(pool) = recording.worker_pool {
            // Workers whose number is only assumed are as many as the agents that a run can have.
            let units =
                if scenario.assumes_agents(agent_count) { AGENT_COUNT_MAX as u32 } else { agent_count };
            spare.workload.held.resources[pool].units = units;
            spare.recording.as_mut()?.assumed_agent_count =
                scenario.assumes_agents(agent_count).then_some(units);
        }
        spare.bodies.as_mut()?.list[0].subagent = subagent;
        spare.recording.as_mut()?.has_spare_agents = true;
        Some((spare, count))
    }
}
