//! Plan: a validated workload with its tables loaded, from which tasks are generated.

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

use super::trace::{TraceError, TraceReader};
use super::{Catalogue, Epoch, History, Phases, Prices, Reading, TaskLaw, WorkKinds};
use crate::swarm::{Blueprint, Gate, HeldResources, RecordLaw, Source};

/// The work of a scenario.
#[derive(Clone, Debug)]
pub struct WorkloadPlan {
    /// When tasks are released.
    pub arrivals: ArrivalPlan,
    /// Work that waits as a run begins.
    pub backlog: Option<Backlog>,
    /// How the rate of arrivals changes.
    pub phases: Phases,
    /// The kinds of work that are told apart.
    pub kinds: WorkKinds,
    /// In what time agents should begin with work.
    pub start_within: Option<SimDuration>,
    /// The distributions of a task that is not part of a workflow.
    pub task: TaskLaw,
    /// The dependencies between the steps of a workflow.
    pub blueprint: Blueprint,
    /// The gates of the workflow, at which people decide.
    pub gates: Vec<Gate>,
    /// The distributions of each step of a workflow with several steps.
    pub steps: Vec<TaskLaw>,
    /// What each step reads of what others have written; empty where none reads anything.
    pub reads: Vec<Reading>,
    /// What a client's next prompt has of the turns before it.
    pub history: Option<History>,
    /// What work holds beside its agent: locks, connections, slots.
    pub held: HeldResources,
    /// What work reads and writes, in common with other work.
    pub records: Vec<RecordLaw>,
    /// The problems of tasks, if the scenario has a catalogue. A trace may name problems instead.
    pub catalogue: Option<Catalogue>,
    /// The correlation of decisions that begin in the same epoch.
    pub epoch: Option<Epoch>,
    /// The prices of tokens, if the scenario has any.
    pub prices: Option<Prices>,
}

/// Work that waits as a run begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backlog {
    /// How many jobs there are.
    pub job_count: u32,
    /// How long after the beginning nothing of it may be left.
    pub deadline: Option<SimDuration>,
}

/// When tasks are released.
#[derive(Clone, Debug)]
pub enum ArrivalPlan {
    /// Clients that wait for their answers.
    Closed {
        /// Between an answer and the next release.
        think: Sampler,
        /// Number of clients of each agent.
        clients_per_agent: u32,
        /// Number of agents that each client takes, if these are several.
        agents_per_client: u32,
    },
    /// A renewal process.
    Open {
        /// Gaps between arrivals, with mean 1.
        gap: Sampler,
        /// Rate of arrivals.
        rate: OpenRate,
    },
    /// Many at the same instant, again and again.
    Bursts {
        /// How many come together.
        count: u32,
        /// From one burst to the next; the first comes at once.
        every: SimDuration,
    },
    /// Replay of a trace.
    Trace(TracePlan),
}

/// A rate of arrivals, in 1/s.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum OpenRate {
    /// Of the whole swarm, whatever its size.
    Total(f64),
    /// For each agent.
    PerAgent(f64),
}

/// How a trace is replayed.
#[derive(Clone)]
pub struct TracePlan {
    /// Opens the trace from its beginning: each run reads it for itself.
    pub open: Arc<dyn Fn() -> Result<TraceReader, TraceError> + Send + Sync>,
    /// Number of agents for the recorded rate: with N agents, the replay is N ÷ this times as fast. `None`: as
    /// recorded, whatever N.
    pub recorded_for: Option<f64>,
    /// Further factor on the rate of the replay.
    pub speed: f64,
    /// Whether the trace is repeated after its end.
    pub is_repeated: bool,
    /// Arrivals per second as recorded.
    pub rate_hz: f64,
    /// Mean time to decide at speed 1, in seconds.
    pub solve_s_mean: f64,
    /// Whether its rows say how long their work takes.
    pub has_work: bool,
    /// Whether its rows have tokens.
    pub has_tokens: bool,
    /// Whether its rows name their problems.
    pub has_problems: bool,
    /// Resolution of the recorded times, to which they are rounded down: arrivals are spread over it. Zero if they are
    /// exact.
    pub quantum: SimDuration,
    /// Time between the beginnings of two repetitions, as recorded.
    pub period: SimDuration,
}

impl std::fmt::Debug for TracePlan {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let TracePlan { recorded_for, speed, is_repeated, quantum, period, .. } = self;
        formatter
            .debug_struct("TracePlan")
            .field("recorded_for", recorded_for)
            .field("speed", speed)
            .field("is_repeated", is_repeated)
            .field("quantum", quantum)
            .field("period", period)
            .finish_non_exhaustive()
    }
}

impl WorkloadPlan {
    /// What latencies are told apart by: the kinds of work, and then the phases of arrivals.
    pub fn groups(&self) -> Vec<String> {
        let kinds = self.kinds.0.iter().map(|kind| kind.name.clone());
        kinds.chain(self.phases.names()).collect()
    }

    /// Whether tasks have problems.
    pub fn has_problems(&self) -> bool {
        self.catalogue.is_some() || matches!(&self.arrivals, ArrivalPlan::Trace(trace) if trace.has_problems)
    }

    /// The trace that says what work there is. One whose rows begin workflows only says when.
    fn recorded(&self) -> Option<&TracePlan> {
        match &self.arrivals {
            ArrivalPlan::Trace(trace) if trace.has_work && self.blueprint.is_a_task_alone() => Some(trace),
            _ => None,
        }
    }

    /// Mean time to decide from scratch at speed 1, in seconds.
    pub fn solve_s_mean(&self) -> f64 {
        self.recorded().map_or_else(|| self.mean_of_tasks(TaskLaw::solve_s_mean), |trace| trace.solve_s_mean)
    }

    /// The mean time of the shortest step of agents, or of a task, in seconds.
    pub fn step_s_min(&self) -> f64 {
        self.decided().map(TaskLaw::solve_s_mean).reduce(f64::min).unwrap_or(0.0)
    }

    /// The mean time of the longest step, or of a task, in seconds.
    pub fn step_s_max(&self) -> f64 {
        let of_steps = self.steps.iter().map(TaskLaw::solve_s_mean).reduce(f64::max);
        of_steps.filter(|_| !self.blueprint.is_a_task_alone()).unwrap_or_else(|| self.solve_s_mean())
    }

    /// An upper bound on the mean time that a workflow of any kind takes without waiting, in seconds.
    pub fn workflow_s_max(&self) -> f64 {
        let step_s = self.decided().map(TaskLaw::solve_s_mean).fold(self.step_s_max(), f64::max);
        step_s * self.steps.len().max(1) as f64
    }

    /// The mean of a figure over all tasks, each kind by its share.
    fn mean_of_tasks(&self, of_law: impl Fn(&TaskLaw) -> f64) -> f64 {
        let shares: f64 = self.kinds.0.iter().map(|kind| kind.share).sum();
        let weighted = self.kinds.0.iter().map(|kind| kind.share * of_law(&kind.law)).sum::<f64>();
        if self.kinds.is_empty() { of_law(&self.task) } else { weighted / shares }
    }

    /// The law of a step in workflows of a kind.
    pub(super) fn law_of_step(&self, kind: u8, step: u16) -> &TaskLaw {
        let step = usize::from(step);
        self.kinds.get(kind).and_then(|kind| kind.steps.get(step)).unwrap_or(&self.steps[step])
    }

    /// The laws of tasks outside of workflows: of each kind, if kinds are told apart.
    fn of_tasks(&self) -> impl Iterator<Item = &TaskLaw> {
        let of_all = self.kinds.is_empty().then_some(&self.task);
        of_all.into_iter().chain(self.kinds.0.iter().map(|kind| &kind.law))
    }

    /// Whether every task, or every step of every workflow, has tokens.
    pub fn knows_tokens_of_all(&self) -> bool {
        self.recorded().map_or_else(|| self.decided().all(TaskLaw::has_tokens), |trace| trace.has_tokens)
    }

    /// Tokens read and written of the largest task or step whose tokens are always the same.
    pub fn tokens_constant_max(&self) -> Option<f64> {
        let tokens = || self.decided().filter_map(TaskLaw::tokens_constant).reduce(f64::max);
        if self.recorded().is_some() { None } else { tokens() }
    }

    /// Mean number of tokens that a task outside of workflows reads and writes, if it has a distribution of tokens.
    pub fn tokens_mean(&self) -> Option<f64> {
        let is_drawn = self.recorded().is_none() && self.of_tasks().any(TaskLaw::has_tokens);
        is_drawn.then(|| self.mean_of_tasks(TaskLaw::tokens_mean))
    }

    /// The distributions of what agents decide: tasks, or the steps of workflows that are not done by people.
    pub fn decided(&self) -> impl Iterator<Item = &TaskLaw> {
        let alone = self.of_tasks().filter(|_| self.blueprint.is_a_task_alone());
        let of_kinds = self.kinds.0.iter().map(|kind| &kind.steps);
        // Without kinds, or for one that has nothing of its own, the steps are those of all work.
        let of_all = (self.kinds.is_empty() || self.kinds.0.iter().any(|kind| kind.steps.is_empty()))
            .then_some(&self.steps);
        let steps = of_all.into_iter().chain(of_kinds).flat_map(|laws| self.blueprint.steps.iter().zip(laws));
        alone.chain(steps.filter(|(step, _)| !step.is_human).map(|(_, law)| law))
    }

    /// Whether tasks have tokens.
    pub fn knows_tokens(&self) -> bool {
        self.of_tasks().any(TaskLaw::has_tokens) || self.recorded().is_some_and(|trace| trace.has_tokens)
    }
}

impl ArrivalPlan {
    /// Whether clients wait for their answers, in a swarm of `agent_count`.
    pub fn source(&self, agent_count: u32) -> Source {
        match self {
            ArrivalPlan::Closed { .. } => {
                let client_count = self.client_count(agent_count);
                Source::Closed { client_count: u32::try_from(client_count).unwrap_or(u32::MAX) }
            }
            _ => Source::Open,
        }
    }
}

impl ArrivalPlan {
    /// Arrivals per second in a swarm of `agent_count`, in the mean; none where clients ask for their work.
    pub fn rate_hz(&self, agent_count: u32) -> Option<f64> {
        match self {
            ArrivalPlan::Closed { .. } => None,
            ArrivalPlan::Open { rate, .. } => Some(rate.hz(agent_count)),
            ArrivalPlan::Bursts { count, every } => Some(f64::from(*count) / every.as_s()),
            ArrivalPlan::Trace(trace) => Some(trace.rate_hz * trace.speedup(agent_count)),
        }
    }

    /// How many clients a swarm of `agent_count` has; of an open process one for each agent.
    pub fn client_count(&self, agent_count: u32) -> u64 {
        let agent_count = u64::from(agent_count);
        match self {
            ArrivalPlan::Closed { clients_per_agent, agents_per_client, .. } => {
                (agent_count * u64::from(*clients_per_agent) / u64::from(*agents_per_client)).max(1)
            }
            _ => agent_count,
        }
    }
}

impl OpenRate {
    /// Arrivals per second in a swarm of `agent_count`.
    pub fn hz(self, agent_count: u32) -> f64 {
        match self {
            OpenRate::Total(hz) => hz,
            OpenRate::PerAgent(hz) => hz * f64::from(agent_count),
        }
    }
}

impl TracePlan {
    /// How much faster than recorded the trace runs with `agent_count` agents.
    pub fn speedup(&self, agent_count: u32) -> f64 {
        self.speed * self.recorded_for.map_or(1.0, |recorded_for| f64::from(agent_count) / recorded_for)
    }
}
