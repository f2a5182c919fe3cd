//! What a built-in coordination strategy states about itself, so that no other module has to single it out.
//!
//! Nothing here has a default. A new strategy does not compile until it has answered every question, and a new question
//! does not compile until every strategy has answered it.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::Scaling;

use super::{HubParameters, PlaneParameters};
use crate::feedback::StrategyLoop;
use crate::key_roles::KeyRoles;

/// Implemented by the parameters of each registered strategy.
pub(super) trait DescribedCoordination: PlaneParameters {
    /// What holds for any parameters.
    const DESCRIPTION: CoordinationDescription;

    /// What follows from these parameters.
    fn effects(&self) -> CoordinationEffects;

    /// Moves each default that conflicts with a written value to the nearest valid value. `is_default` takes a path
    /// within the strategy's table.
    fn adjust_defaults(&mut self, is_default: &dyn Fn(&str) -> bool);

    /// The settings of the strategy's hubs, after the path of their table within `coordination`. Hubs do the work for
    /// each result, which agents do otherwise.
    fn hub(&mut self) -> Option<(&'static str, &mut HubParameters)>;

    /// Whether idle agents poll for work, so that there can be too many of them.
    fn is_asked_by_idle_agents(plane: &Self::Plane) -> bool;

    /// The time after which a job is handed out again, if nothing else makes two agents finish one job.
    fn lease_behind_duplicates(plane: &Self::Plane) -> Option<SimDuration>;

    /// Whether each partition of a log feeds one agent, if the assignment is fixed.
    fn can_bind_to_partitions(plane: &Self::Plane) -> bool;
}

/// The properties of a coordination strategy that do not depend on its parameters.
#[derive(Clone, Copy, Debug)]
pub struct CoordinationDescription {
    /// Whether work reaches its agent without any message, delay or limit, so that the strategy can be the reference
    /// for others.
    pub is_baseline: bool,
    /// Whether `assignment` also applies to a scenario without a workflow.
    pub assigns_single_tasks: bool,
    /// Whether work waits at busy agents, where it can preempt a step.
    pub has_agent_queues: bool,
    /// Whether each shard can use only its own agents. A replay then needs more spare agents.
    pub has_shards: bool,
    /// Whether, with `takeover`, other coordinators take the agents of one that is silent.
    pub replaces_coordinators: bool,
    /// Whether messages can pile up although tasks do not.
    pub can_pile_up_messages: bool,
    /// The message kinds which show that agents poll. Polls adapt to a saturated station, and so do not overload it.
    pub poll_kinds: &'static [&'static str],
    /// Whether a run has the metrics of a queue from which agents fetch jobs.
    pub reports_fetches: bool,
    /// When a run has the metrics of jobs that several agents have finished.
    pub duplicate_jobs: DuplicateJobs,
    /// The coordinators whose cores have a key of their own: the name of the station, and the key.
    pub own_cores: &'static [(&'static str, &'static str)],
    /// What the strategy's keys mean.
    pub keys: KeyRoles,
    /// The memory that the strategy adds to a run.
    pub memory: CoordinationMemory,
}

/// Whether several agents can finish the same job, and when a run reports the fraction of such jobs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DuplicateJobs {
    /// Each job goes to one agent.
    Impossible,
    /// The fraction is reported if it is above zero.
    ReportedIfAny,
    /// The fraction is reported even if it is zero.
    AlwaysReported,
}

/// The bytes that a strategy adds to a run, fitted to the peak memory of release builds.
#[derive(Clone, Copy, Debug)]
pub struct CoordinationMemory {
    /// For each agent.
    pub agent_bytes: f64,
    /// For each agent in addition, if arrivals are open, so that agents can be idle.
    pub idle_agent_bytes: f64,
    /// For each task.
    pub task_bytes: f64,
    /// Address space for each unused slot of the strategy's tables.
    pub spare_slot_bytes: f64,
}

/// The properties of a coordination strategy that depend on its parameters.
#[derive(Clone, Debug)]
pub struct CoordinationEffects {
    /// Whether an agent can go from one task to the next without any simulated time.
    pub is_instant: bool,
    /// If several agents can get the same job: how to prevent that, as an imperative clause.
    pub shared_job_remedy: Option<&'static str>,
    /// Whether the route of a message depends on the index of an agent or role, so that the order of roles matters.
    pub routes_by_index: bool,
    /// The interval at which every agent polls all agents of a role, however many of its polls are unanswered.
    pub unlimited_poll_interval: Option<SimDuration>,
    /// Whether each partition feeds one agent. `assignment` is then `fixed` by default, also for single tasks.
    pub has_consumer_groups: bool,
    /// Whether work is delivered in the order of a log, whatever its priority.
    pub ignores_priority: bool,
    /// Whether agents reach each other by messages.
    pub has_messages: bool,
    /// The autoscaler that it states for its agents.
    pub scaling: Option<Scaling>,
    /// Whether a step waits for a random agent, although `forwards` could pass it on.
    pub chooses_at_random: bool,
    /// How a backlog causes more work, apart from the settings of a hub.
    pub feedback: Option<StrategyLoop>,
}
