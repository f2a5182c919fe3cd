//! The configuration of one run.

use ceiling_core::random::QueryMix;

use super::{
    AdmissionConfig, Assignment, Bodies, ContextFlow, Costs, FailoverConfig, FaultConfig, Features,
    FirstExpiries, Gate, HeldResources, HostsConfig, KnowledgeConfig, Models, RecordConfig, RepeatConfig,
    ResultConfig, RunPool, RunSettings, SessionConfig, StationShape, SystemLimits, Team, Transport,
    WorkflowGraph,
};

/// The configuration from which a [`Fabric`](super::Fabric) is built.
pub struct Config {
    /// The seed, the measurement window and the budget.
    pub settings: RunSettings,
    /// The optional parts of the model that the scenario uses. The event loop must support them all.
    pub features: Features,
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
    /// The queries that tasks answer. The similarity threshold is then a cosine.
    pub queries: Option<QueryMix>,
    /// The early expiries of outcomes in the warm-up.
    pub first_expiries: FirstExpiries,
    /// The models that agents call.
    pub models: Models,
    /// What agents do inside their steps.
    pub bodies: Option<Bodies>,
    /// Whether subagents take free agents under early binding, instead of following the assignment.
    pub takes_free_agents: bool,
    /// Whether each agent is a user, who starts a worker for each step and subagent. A worker uses the user's host and memory.
    pub has_workers_as_needed: bool,
    /// How requests form sessions. With `None`, each request is its own session.
    pub sessions: Option<SessionConfig>,
    /// Whether the first session of each client ends at a random turn.
    pub staggers_sessions: bool,
    /// The limits on the requests that enter the system.
    pub admission: Option<AdmissionConfig>,
    /// The hosts whose cores the agents share. With `None`, each agent has a core of its own.
    pub hosts: Option<HostsConfig>,
    /// The database and the growth of results.
    pub results: ResultConfig,
    /// The locks and pools that work holds in addition to its agent.
    pub held: HeldResources,
    /// The limits of the named systems.
    pub limits: SystemLimits,
    /// The shared records that steps read and write.
    pub records: Vec<RecordConfig>,
    /// The pools whose size changes, or that are billed.
    pub pools: Vec<RunPool>,
    /// The rules for a task that starts again.
    pub repeats: RepeatConfig,
    /// The injected faults.
    pub faults: Vec<FaultConfig>,
    /// How failures are handled.
    pub failover: FailoverConfig,
    /// The precedence of each kind of work.
    pub kinds: Vec<Precedence>,
    /// Whether kinds of equal priority take turns.
    pub is_fair: bool,
}

/// How a kind of work competes with the others for an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Precedence {
    /// Queued work with a higher priority is served first.
    pub priority: u8,
    /// Whether the kind preempts work of a lower priority.
    pub preempts: bool,
}
