//! What `ceiling check` says back about a scenario: its load, what one request does, and how much of each limit it uses.

mod lone_run;
mod streams;

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{
    Figures, MetricKey, Overhead, ResourceId, ResourceKind, ResourceLoad, Size, SizeUnit, StatedLoad,
};
use ceiling_experiment::run::{Study, execution};
use ceiling_model::LoopKind;
use ceiling_model::swarm::{Assignment, Role};
use ceiling_model::workload::ArrivalPlan;
use ceiling_numbers::rounded;
use ceiling_scenario::{FeedbackLoop, Loaded, Scenario};
use ceiling_search::judge::measured::Measured;
use ceiling_search::search::what_if::Variant;
use ceiling_sim::stated_load;

use self::lone_run::{AGENT_COUNT_MAX, LoneRun};
use crate::answer::{Calls, Demand};

/// Only this many topologies are simulated, so that a check stays quick.
const TOPOLOGY_COUNT_MAX: usize = 4;

/// How one topology of a scenario is understood. It has no verdict.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ReadBack {
    /// The name of the topology.
    pub topology: String,
    /// The listed agent count that the numbers are about, if the scenario has any.
    pub agent_count: Option<u32>,
    /// The load at that count.
    pub load: StatedLoad,
    /// The rule that binds work to an agent that may be busy, if agents share the work.
    pub early_binding: Option<Assignment>,
    /// What a request does alone. It is unset if none has ended in a short run, or the kinds have streams.
    pub request: Option<LoneRequest>,
    /// The same for each kind of work, if they have streams.
    pub kinds: Vec<Option<LoneRequest>>,
    /// What those kinds together demand of each limit in one second of its heaviest part.
    pub peak_demands: Vec<Demand>,
    /// What the numbers do not include.
    pub omitted: Vec<Omitted>,
}

/// The means of the requests that do not meet each other.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct LoneRequest {
    /// The requests that were measured.
    pub sample_count: f64,
    /// The latency.
    pub latency_s: f64,
    /// The subagents.
    pub subagent_count: f64,
    /// The tool calls.
    pub tool_call_count: f64,
    /// The calls to each model.
    pub calls: Vec<Calls>,
    /// The attempts of those calls that fail or time out.
    pub failed_attempt_count: f64,
    /// The time that they add.
    pub failed_attempts_s: f64,
    /// The cost, if the scenario has prices.
    pub cost: Option<f64>,
    /// The fraction that fails even alone.
    pub failed_ratio: f64,
    /// The requests per second that the load brings if none waits. A backlog has no rate.
    pub rate_hz: Option<f64>,
    /// The demand on each limit, with failed attempts. The tightest is the first.
    pub demands: Vec<Demand>,
}

/// A part of a scenario that a request alone does not show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Omitted {
    /// The faults.
    Faults,
    /// The jobs that several agents do. All idle agents would claim a request that is alone.
    Duplicates,
    /// The reuse of outcomes.
    Reuse,
    /// The hits in a prompt cache that other requests keep alive.
    SharedPrompts,
    /// The posts that reach a busy agent, and so share a turn or are dropped.
    Posts,
    /// The CPU time, because heartbeats or polls add to it at any load.
    Heartbeats,
    /// The CPU time, because it may depend on more agents than a check simulates.
    CpuOfLargeSwarm,
    /// The limits of a self-hosted model.
    SelfHosted,
    /// A quota that is never restored.
    SpentQuota,
    /// The waits for machines that start or are closed, and the cost of machines.
    Machines,
    /// What the batches use.
    Batches,
}

impl ReadBack {
    /// Simulates requests alone in each of the first topologies of a study.
    pub fn all(study: &Study) -> Vec<ReadBack> {
        (0..study.base().scenario.topologies.len().min(TOPOLOGY_COUNT_MAX))
            .map(|topology| ReadBack::of(study, topology))
            .collect()
    }

    fn of(study: &Study, topology: usize) -> ReadBack {
        let loaded = study.base();
        let scenario = &loaded.scenario;
        let own = &scenario.topologies[topology];
        let counts = scenario.agents.of_cells();
        let agent_count = *counts.iter().rfind(|count| **count <= AGENT_COUNT_MAX).unwrap_or(&counts[0]);
        let load = stated_load(scenario, agent_count);
        let omitted = omitted(loaded, topology, agent_count);
        let has_cpu =
            !omitted.iter().any(|one| matches!(one, Omitted::Heartbeats | Omitted::CpuOfLargeSwarm));
        let single = Variant::new(study, loaded, topology, &execution())
            .with(duplicates(loaded, topology).flat_map(|one| one.removal));
        let single = single.scenario().filter(|_| !scenario.cascades().is_runaway(agent_count));
        let request = |kind: Option<usize>| {
            let only =
                |all: &Scenario| kind.map_or_else(|| all.clone(), |kind| streams::with_only(all, kind));
            let run = LoneRun::of(&only(single.as_ref()?), topology, agent_count, has_cpu)?;
            Some(LoneRequest::of(&only(scenario), agent_count, &run, has_cpu))
        };
        let kind_count = if scenario.has_streams() { scenario.workload.kinds.0.len() } else { 0 };
        let kinds: Vec<Option<LoneRequest>> = (0..kind_count).map(|kind| request(Some(kind))).collect();
        let has_own_agents =
            scenario.workload.graph.is_a_task_alone() && matches!(load, StatedLoad::Clients { .. });
        let is_shared = !has_own_agents && (agent_count > 1 || scenario.agents.are_searched());
        ReadBack {
            topology: own.name.clone(),
            agent_count: scenario.agents.are_stated().then_some(agent_count),
            load,
            early_binding: Some(own.assignment).filter(|rule| is_shared && *rule != Assignment::AnyIdle),
            request: kinds.is_empty().then(|| request(None)).flatten(),
            peak_demands: streams::peak_demands(scenario, &kinds),
            kinds,
            omitted,
        }
    }
}

impl LoneRequest {
    fn of(scenario: &Scenario, agent_count: u32, run: &LoneRun, has_cpu: bool) -> LoneRequest {
        let runs = run.measured();
        // The rows of a burst in a log stay close together however slowly it is replayed.
        let is_log = matches!(scenario.workload.arrivals, ArrivalPlan::Trace(_));
        let queued_s = if is_log { runs.mean(MetricKey::WaitForAgentMean) } else { 0.0 };
        let latency_s = runs.mean(MetricKey::TaskLatencyMean) - queued_s;
        let cycle_s = if runs.has_timeouts() {
            runs.mean_of(|report| report.agent_s).max(latency_s)
        } else {
            latency_s
        };
        let loads = runs.figures(None).flat_map(Figures::loads).filter(|load| load.id != ResourceId::Inbox);
        let of_limits = loads.filter_map(|load| demand(scenario, agent_count, runs, load));
        let mut demands: Vec<Demand> =
            of_limits.filter(|one| has_cpu || one.size.unit != SizeUnit::Cores).collect();
        if demands.iter().all(|one| one.size.unit != SizeUnit::Agents) && scenario.recording.is_none() {
            demands.extend(on_only_role(scenario, agent_count, runs));
        }
        demands.sort_by(|one, other| one.capacity_hz().total_cmp(&other.capacity_hz()));
        let mut failures = runs.delays();
        failures.retain(|delay| matches!(delay.cause, Overhead::FailedAttempts(_)));
        // The metrics count the actions of all requests for each one that completes.
        let completed_ratio = 1.0 - runs.failed_ratio(None);
        LoneRequest {
            sample_count: runs.mean_of(|report| report.arrived_count),
            latency_s,
            subagent_count: completed_ratio * runs.mean(MetricKey::Subagents),
            tool_call_count: completed_ratio * runs.mean(MetricKey::ToolCalls),
            calls: Calls::all(runs),
            failed_attempt_count: failures.iter().fold(0.0, |sum, delay| sum + delay.count),
            failed_attempts_s: failures.iter().fold(0.0, |sum, delay| sum + delay.time_s),
            cost: Some(runs.mean(MetricKey::CostPerRequest)).filter(|cost| *cost > 0.0),
            failed_ratio: runs.failed_ratio(None),
            rate_hz: match stated_load(scenario, agent_count) {
                StatedLoad::Rate { peak_hz } => Some(peak_hz),
                StatedLoad::Clients { count, think_s } => {
                    Some(count / (cycle_s + think_s)).filter(|hz| hz.is_finite())
                }
                StatedLoad::Jobs { .. } => None,
            },
            demands,
        }
    }
}

/// The run has other quotas, and perhaps fewer agents, so their sizes are those of the scenario.
fn demand(scenario: &Scenario, agent_count: u32, runs: Measured<'_>, load: &ResourceLoad) -> Option<Demand> {
    let used = runs.resource(&load.id)?;
    let mut quotas = scenario.models.quotas.iter();
    let size = match (quotas.find(|quota| quota.id == load.id), &load.id) {
        (Some(quota), _) => quota.size()?,
        (None, ResourceId::Agents(_)) if !scenario.agents.are_stated() => return None,
        (None, ResourceId::Agents(_)) => {
            let team = Role::divide(&scenario.roles, agent_count)[scenario.role_index(&load.id)?];
            Size { count: team.count.into(), ..used.size }
        }
        (None, _) => used.size,
    };
    let demand = Demand::new(scenario, load, size, used.per_request(runs.mean_of(|report| report.ended_hz)))?;
    // A pool with a timetable has its mean size for the mean load.
    Some(scenario.pools().timetable_of(&load.id).map_or(demand.clone(), |counts| Demand {
        size: Size { count: rounded(counts.mean(SimTime::ZERO, SimTime::ZERO + counts.period()), 3), ..size },
        peak_ratio: scenario.workload.phases.cycle_load() / scenario.peak_load().unwrap_or(1.0),
        ..demand
    }))
}

/// A run does not report the agents that only one client uses.
fn on_only_role(scenario: &Scenario, agent_count: u32, runs: Measured<'_>) -> Option<Demand> {
    let has_own_agents = matches!(
        scenario.workload.arrivals,
        ArrivalPlan::Closed { clients_per_agent: 1, agents_per_client: 1, .. }
    );
    let agents = ResourceLoad::new(ResourceKind::Agents, ResourceId::Agents(None), 0.0);
    let size = Size { count: agent_count.into(), unit: SizeUnit::Agents, period_s: None };
    Demand::new(scenario, &agents, size, runs.mean_of(|report| report.agent_s))
        .filter(|_| scenario.roles.len() == 1 && scenario.agents.are_stated() && !has_own_agents)
}

fn omitted(loaded: &Loaded, topology: usize, agent_count: u32) -> Vec<Omitted> {
    let scenario = &loaded.scenario;
    let mut quotas = scenario.named_models().into_iter().flat_map(|models| &models.quotas);
    let all = [
        (Omitted::Faults, !scenario.faults.is_empty()),
        (Omitted::Duplicates, duplicates(loaded, topology).next().is_some()),
        (Omitted::Reuse, scenario.knowledge.is_some()),
        (Omitted::SharedPrompts, has_shared_prompts(scenario)),
        (Omitted::Posts, scenario.cascades().has_posts_to_others()),
        (Omitted::Heartbeats, has_timers(loaded, topology) && agent_count <= AGENT_COUNT_MAX),
        (Omitted::CpuOfLargeSwarm, agent_count > AGENT_COUNT_MAX),
        (Omitted::SelfHosted, scenario.hosted().next().is_some()),
        (Omitted::SpentQuota, quotas.any(|quota| quota.size().is_none())),
        (Omitted::Machines, scenario.pools().vary() || scenario.pools().have_prices()),
        (Omitted::Batches, scenario.workload.batch_kinds() != 0),
    ];
    all.into_iter().filter_map(|(part, applies)| applies.then_some(part)).collect()
}

fn has_shared_prompts(scenario: &Scenario) -> bool {
    let mut models = scenario.models.list.iter();
    let mut bodies = scenario.bodies.iter().flat_map(|all| &all.list);
    models.any(|model| model.cache.is_some()) && bodies.any(|body| body.shared_prompt > 0)
}

/// Whether agents or coordinators send messages at intervals, even without work.
fn has_timers(loaded: &Loaded, topology: usize) -> bool {
    let is_timer = |path: &str| path.starts_with("topology[") && path.ends_with("interval");
    loaded.scenario.topologies[topology].coordination.is_asked_by_idle_agents()
        || loaded
            .file
            .keys()
            .parameters(topology)
            .iter()
            .any(|one| is_timer(&one.path) && !one.path.ends_with("index_interval"))
}

/// The ways in which several agents get the same job.
fn duplicates(loaded: &Loaded, topology: usize) -> impl Iterator<Item = FeedbackLoop> {
    FeedbackLoop::all(loaded, topology)
        .into_iter()
        .filter(|one| matches!(one.kind, LoopKind::Claims | LoopKind::Leases))
}
