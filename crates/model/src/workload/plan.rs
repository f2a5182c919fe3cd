//! A validated workload with its tables loaded, from which tasks are generated.

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

use super::trace::{ScannedTrace, TraceError, TraceReader};
use super::{
    ArrivalStream, Bursts, Catalog, Epoch, History, Phases, QueriesConfig, Reading, TaskConfig, WorkKinds,
};
use crate::swarm::{
    Gate, HeldResources, RecordConfig, RepeatConfig, SessionConfig, Source, StepSet, WorkflowGraph,
};

/// A scenario's validated workload.
#[derive(Clone, Debug)]
pub struct WorkloadPlan {
    /// How tasks arrive. If there are `streams`, this is their sum, or the closed-loop clients in addition to them.
    pub arrivals: ArrivalPlan,
    /// The streams of open arrivals, if any kind of work has its own.
    pub streams: Vec<ArrivalStream>,
    /// How requests form sessions. With `None`, each request is its own session.
    pub sessions: Option<SessionConfig>,
    /// Work that is already queued at the start of a run.
    pub backlog: Option<Backlog>,
    /// How the arrival rate changes over time.
    pub phases: Phases,
    /// The parts into which the phases of all streams and the timetables cut their common cycle. Empty unless they differ from
    /// `phases`.
    pub parts: Phases,
    /// The time after which all streams and timetables repeat, if there are any and they do.
    pub cycle: Option<SimDuration>,
    /// The period of all that repeats, also beside a log or a single burst. A bill covers it whole.
    pub billed_cycle: Option<SimDuration>,
    /// The rules for a task that starts again.
    pub repeats: RepeatConfig,
    /// The kinds of work.
    pub kinds: WorkKinds,
    /// Whether kinds of equal priority take turns.
    pub is_fair: bool,
    /// The target for the time from a task's arrival until an agent starts it.
    pub start_within: Option<SimDuration>,
    /// The distributions of a task that is not part of a workflow.
    pub task: TaskConfig,
    /// The dependencies between the steps of a workflow.
    pub graph: WorkflowGraph,
    /// The workflow's human gates.
    pub gates: Vec<Gate>,
    /// The distributions of each step of a multi-step workflow.
    pub steps: Vec<TaskConfig>,
    /// The steps that take the durations and tokens of a log's rows.
    pub logged_steps: Option<StepSet>,
    /// For each step, the outputs of other steps that it reads. Empty if no step reads any.
    pub reads: Vec<Reading>,
    /// The conversation history that a client's prompts include.
    pub history: Option<History>,
    /// The resources that work holds in addition to its agent, such as locks, connections and slots.
    pub held: HeldResources,
    /// The shared records that work reads and writes.
    pub records: Vec<RecordConfig>,
    /// The catalog of problems, if the scenario has one. A trace can name problems instead.
    pub catalog: Option<Catalog>,
    /// The queries that tasks answer, if they have no other problems. The similarity threshold is then a cosine.
    pub queries: Option<QueriesConfig>,
    /// The correlation among steps that start in the same epoch.
    pub epoch: Option<Epoch>,
}

/// Work that is already queued at the start of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Backlog {
    /// The number of queued jobs.
    pub job_count: u32,
    /// The time from the start of the run by which the backlog must be cleared.
    pub deadline: Option<SimDuration>,
}

/// How tasks arrive.
#[derive(Clone, Debug)]
pub enum ArrivalPlan {
    /// Closed-loop clients, which wait for each response.
    Closed {
        /// The time between a response and the client's next task.
        think: Sampler,
        /// Number of clients of each agent.
        clients_per_agent: u32,
        /// Number of agents per client, if there are fewer clients than agents. Otherwise 1.
        agents_per_client: u32,
    },
    /// A renewal process.
    Open {
        /// Gaps between arrivals, with mean 1.
        gap: Sampler,
        /// Rate of arrivals.
        rate: OpenRate,
    },
    /// Bursts of simultaneous arrivals.
    Bursts(Bursts),
    /// Replay of a trace.
    Trace(TracePlan),
    /// The streams of the kinds of work together.
    Streams {
        /// Their arrivals per second at a load of 1 in the workload's phases, which then give the right mean.
        rate_hz: f64,
    },
}

/// An arrival rate, in arrivals per second.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum OpenRate {
    /// The total rate, independent of the number of agents.
    Total(f64),
    /// The rate per agent.
    PerAgent(f64),
}

/// How a trace is replayed.
#[derive(Clone)]
pub struct TracePlan {
    /// Opens the trace from its start. Each run has its own reader.
    pub open: Arc<dyn Fn() -> Result<TraceReader, TraceError> + Send + Sync>,
    /// The statistics and the columns of the trace.
    pub scanned: Arc<ScannedTrace>,
    /// The number of agents that the recorded rate corresponds to. With N agents, the replay is N ÷ `recorded_for`
    /// times as fast. With `None`, the rate does not depend on N.
    pub recorded_for: Option<f64>,
    /// An additional factor on the replay rate.
    pub speed: f64,
    /// Whether the trace is repeated after its end.
    pub is_repeated: bool,
    /// Arrivals per second as recorded.
    pub rate_hz: f64,
    /// The mean task duration at speed 1, in seconds.
    pub solve_s_mean: f64,
    /// Whether the rows determine the durations of their tasks.
    pub has_work: bool,
    /// Whether the rows have token counts.
    pub has_tokens: bool,
    /// Whether the rows have problem IDs.
    pub has_problems: bool,
    /// The resolution to which recorded times were rounded down. Arrivals are spread randomly over this interval. Zero
    /// if the times are exact.
    pub quantum: SimDuration,
    /// The time before the first row, at the recorded speed.
    pub lead: SimDuration,
    /// The time between the starts of two repetitions, at the recorded speed.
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
    /// The names of the groups for which latency is reported separately: the kinds of work, then the phases.
    pub fn groups(&self) -> Vec<String> {
        let kinds = self.kinds.0.iter().map(|kind| kind.name.clone());
        kinds.chain(self.phases.names()).collect()
    }

    /// The kind, the arrivals and the phases of each stream. Without `streams`, the workload is the only one.
    pub fn each_stream(&self) -> impl Iterator<Item = (Option<u8>, &ArrivalPlan, &Phases)> {
        let only = self.streams.is_empty().then_some((None, &self.arrivals, &self.phases));
        only.into_iter()
            .chain(self.streams.iter().map(|stream| (stream.kind, &stream.arrivals, &stream.phases)))
    }

    /// The stream by which the kind of work with this index arrives, if there are `streams` and it has no clients.
    pub fn stream_of(&self, kind: usize) -> Option<&ArrivalStream> {
        let own = self.kinds.0.get(kind)?.has_stream.then_some(kind as u8);
        self.streams.iter().find(|stream| stream.kind == own)
    }

    /// How the kind of work with this index arrives.
    pub fn arrivals_of(&self, kind: usize) -> &ArrivalPlan {
        self.stream_of(kind).map_or(&self.arrivals, |stream| &stream.arrivals)
    }

    /// The bursts of each stream that has them.
    pub fn bursts(&self) -> impl Iterator<Item = Bursts> {
        self.each_stream().filter_map(|(_, one, _)| {
            if let ArrivalPlan::Bursts(bursts) = one { Some(*bursts) } else { None }
        })
    }

    /// The log of each stream that has one.
    pub fn logs(&self) -> impl Iterator<Item = &TracePlan> {
        self.each_stream()
            .filter_map(|(_, one, _)| if let ArrivalPlan::Trace(log) = one { Some(log) } else { None })
    }

    /// The jobs in single bursts, if no work keeps arriving. They then count as a backlog.
    pub fn one_time_count(&self) -> u32 {
        let bursts = self.bursts().filter(|_| self.arrivals.rate_hz(1) == Some(0.0));
        bursts.map(|bursts| bursts.count).fold(0, u32::saturating_add)
    }

    /// The kinds of work whose stream has bursts, with a bit for each. Such a batch is a part of the load while it runs.
    pub fn batch_kinds(&self) -> u64 {
        let is_batch = |kind: &usize| {
            self.stream_of(*kind).is_some_and(|one| matches!(one.arrivals, ArrivalPlan::Bursts(_)))
        };
        (0..self.kinds.0.len()).filter(is_batch).map(|kind| 1 << kind).sum()
    }

    /// Multiplies the rate of each stream, and the jobs of its bursts, by `factor`. Returns `None` if it has a log or clients.
    pub fn scale_streams(&mut self, factor: f64) -> Option<()> {
        for arrivals in self.streams.iter_mut().map(|stream| &mut stream.arrivals).chain([&mut self.arrivals])
        {
            match arrivals {
                ArrivalPlan::Open { rate: OpenRate::Total(hz), .. }
                | ArrivalPlan::Streams { rate_hz: hz } => *hz *= factor,
                ArrivalPlan::Bursts(bursts) => {
                    bursts.count = (factor * f64::from(bursts.count)).round().max(1.0) as u32;
                }
                _ => return None,
            }
        }
        Some(())
    }

    /// Whether all work comes from closed-loop clients, so that no queue can grow without bound.
    pub fn is_closed(&self) -> bool {
        matches!(self.arrivals, ArrivalPlan::Closed { .. }) && self.streams.is_empty()
    }

    /// Whether streams or timetables make one time differ from another, apart from the phases of a single stream.
    pub fn is_scheduled(&self) -> bool {
        let varies = |stream: &ArrivalStream| {
            !stream.phases.is_empty() || !matches!(stream.arrivals, ArrivalPlan::Open { .. })
        };
        self.cycle.is_some() || !self.parts.is_empty() || self.streams.iter().any(varies)
    }

    /// The time of the only burst of the kind with this index, if other work keeps arriving.
    pub fn only_burst_at(&self, kind: usize) -> Option<SimDuration> {
        let ArrivalPlan::Bursts(bursts) = &self.stream_of(kind)?.arrivals else { return None };
        (bursts.every.is_none() && self.one_time_count() == 0).then_some(bursts.at)
    }

    /// The most jobs that bursts bring at once.
    pub fn burst_job_count(&self) -> u64 {
        self.bursts().map(|bursts| u64::from(bursts.count)).sum()
    }

    /// The periods that are judged by themselves, apart from faults and batches.
    pub fn judged_parts(&self) -> &Phases {
        if self.parts.is_empty() { &self.phases } else { &self.parts }
    }

    /// Whether tasks have problems.
    pub fn has_problems(&self) -> bool {
        self.catalog.is_some() || matches!(&self.arrivals, ArrivalPlan::Trace(trace) if trace.has_problems)
    }

    /// Whether it is known which reuses give a wrong answer.
    pub fn knows_wrong_answers(&self) -> bool {
        self.queries.is_none_or(|queries| queries.mix.answers.is_some())
    }

    /// Whether it is known which tasks have the same answer.
    pub fn knows_avoidable_work(&self) -> bool {
        self.queries.is_none_or(|queries| queries.knows_answer_count)
    }

    /// The mean number of requests in a session.
    pub fn session_turns_mean(&self) -> f64 {
        self.sessions.as_ref().map_or(1.0, |sessions| sessions.turns.mean())
    }

    /// The trace, if it determines the work of each task. In a workflow, one step has the means of that
    /// work as its own.
    fn recorded(&self) -> Option<&TracePlan> {
        match &self.arrivals {
            ArrivalPlan::Trace(trace) if trace.has_work && self.graph.is_a_task_alone() => Some(trace),
            _ => None,
        }
    }

    /// The mean duration of a task solved from scratch at speed 1, in seconds.
    pub fn solve_s_mean(&self) -> f64 {
        self.recorded()
            .map_or_else(|| self.mean_of_tasks(TaskConfig::solve_s_mean), |trace| trace.solve_s_mean)
    }

    /// The mean duration of the longest step or, without workflows, of a task, in seconds.
    pub fn step_s_max(&self) -> f64 {
        let longest_step_s = self.steps.iter().map(TaskConfig::solve_s_mean).reduce(f64::max);
        longest_step_s.filter(|_| !self.graph.is_a_task_alone()).unwrap_or_else(|| self.solve_s_mean())
    }

    /// An upper bound on the mean duration of a workflow of any kind, excluding waits, in seconds.
    pub fn workflow_s_max(&self) -> f64 {
        let step_s = self.decided().map(TaskConfig::solve_s_mean).fold(self.step_s_max(), f64::max);
        step_s * self.steps.len().max(1) as f64
    }

    /// The mean of `value` over all kinds of task, weighted by `share`.
    pub fn mean_of_tasks(&self, value: impl Fn(&TaskConfig) -> f64) -> f64 {
        let total_weight: f64 = self.kinds.0.iter().map(|kind| kind.share).sum();
        let weighted = self.kinds.0.iter().map(|kind| kind.share * value(&kind.task)).sum::<f64>();
        if self.kinds.is_empty() { value(&self.task) } else { weighted / total_weight }
    }

    /// The distributions of `step` in workflows of `kind`.
    pub(super) fn step_distributions(&self, kind: u8, step: u16) -> &TaskConfig {
        let step = usize::from(step);
        self.kinds.get(kind).and_then(|kind| kind.steps.get(step)).unwrap_or(&self.steps[step])
    }

    /// The distributions of single tasks: one per kind, or the default if there are no kinds.
    fn task_distributions(&self) -> impl Iterator<Item = &TaskConfig> {
        let default = self.kinds.is_empty().then_some(&self.task);
        default.into_iter().chain(self.kinds.0.iter().map(|kind| &kind.task))
    }

    /// Whether every task, or every agent step of a workflow, has token counts.
    pub fn knows_tokens_of_all(&self) -> bool {
        self.recorded().map_or_else(|| self.decided().all(TaskConfig::has_tokens), |trace| trace.has_tokens)
    }

    /// The largest total of input and output tokens among the tasks or steps whose token counts are constant.
    pub fn tokens_constant_max(&self) -> Option<f64> {
        let tokens = || self.decided().filter_map(TaskConfig::tokens_constant).reduce(f64::max);
        if self.recorded().is_some() { None } else { tokens() }
    }

    /// The mean total of input and output tokens of a single task, if they are drawn from distributions.
    pub fn tokens_mean(&self) -> Option<f64> {
        let is_drawn = self.recorded().is_none() && self.task_distributions().any(TaskConfig::has_tokens);
        is_drawn.then(|| self.mean_of_tasks(TaskConfig::tokens_mean))
    }

    /// The distributions of all work that agents run: single tasks, or the non-human steps of workflows.
    pub fn decided(&self) -> impl Iterator<Item = &TaskConfig> {
        let single_tasks = self.task_distributions().filter(|_| self.graph.is_a_task_alone());
        let kind_steps = self.kinds.0.iter().map(|kind| &kind.steps);
        // The default steps apply if there are no kinds, or if a kind has no steps of its own.
        let default = (self.kinds.is_empty() || self.kinds.0.iter().any(|kind| kind.steps.is_empty()))
            .then_some(&self.steps);
        let steps = default.into_iter().chain(kind_steps).flat_map(|list| self.graph.steps.iter().zip(list));
        single_tasks.chain(steps.filter(|(step, _)| !step.is_human).map(|(_, distributions)| distributions))
    }

    /// Whether any task or step has token counts.
    pub fn knows_tokens(&self) -> bool {
        self.task_distributions().chain(self.decided()).any(TaskConfig::has_tokens)
            || self.recorded().is_some_and(|trace| trace.has_tokens)
    }
}

impl ArrivalPlan {
    /// Whether arrivals are open or closed and, if closed, the number of clients for `agent_count` agents.
    pub fn source(&self, agent_count: u32) -> Source {
        match self {
            ArrivalPlan::Closed { .. } => {
                let client_count = self.client_count(agent_count);
                Source::Closed { client_count: u32::try_from(client_count).unwrap_or(u32::MAX) }
            }
            _ => Source::Open,
        }
    }

    /// The mean number of arrivals per second with `agent_count` agents, or `None` for closed-loop clients.
    pub fn rate_hz(&self, agent_count: u32) -> Option<f64> {
        match self {
            ArrivalPlan::Closed { .. } => None,
            ArrivalPlan::Open { rate, .. } => Some(rate.hz(agent_count)),
            ArrivalPlan::Bursts(Bursts { count, every, .. }) => {
                Some(every.map_or(0.0, |every| f64::from(*count) / every.as_s()))
            }
            ArrivalPlan::Streams { rate_hz } => Some(*rate_hz),
            ArrivalPlan::Trace(trace) => Some(trace.rate_hz * trace.speedup(agent_count)),
        }
    }

    /// The number of clients with `agent_count` agents. Open arrivals count as one client per agent.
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
    /// Arrivals per second with `agent_count` agents.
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
