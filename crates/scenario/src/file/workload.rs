//! The `[workload]` table.

use std::collections::BTreeMap;
use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, Positive, Rate, Share};
use ceiling_core::random::Distribution;
use ceiling_model::swarm::RepeatDuration;
use ceiling_model::workload::trace::TraceFormat;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::backlog::BacklogFile;
use super::cpu::ResultFile;
use super::kind::WorkKindFile;
use super::knowledge::ProblemsFile;
use super::phase::{PhaseEntry, PhaseFile, phases};
use super::positive;
use super::queries::QueriesFile;
use super::workflow::WorkflowFile;

/// The mean of the default task duration.
pub(crate) const SOLVE_MEAN: SimDuration = SimDuration::from_ms(9_750);

/// The workload: how tasks arrive and how long they take.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Workload")]
pub struct WorkloadFile {
    /// The arrival process. Write a table named after the process. Default: `closed`, or no arrivals if there is a
    /// backlog or every kind has its own.
    pub arrivals: ArrivalsFile,
    /// Jobs that are already queued when a run starts. If no other work arrives, the run ends when they are done.
    /// Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backlog: Option<BacklogFile>,
    /// Phases that vary the arrival rate over time, as in a spike, a ramp or a daily peak. They run in order and then
    /// repeat. A list of loads, such as `[0.2, 1, 0.5]`, is a daily curve that divides the day evenly. Default: a constant rate.
    #[serde(skip_serializing_if = "Vec::is_empty", deserialize_with = "phases")]
    #[schemars(with = "Vec<PhaseEntry>")]
    pub phase: Vec<PhaseFile>,
    /// Kinds of work, which are reported separately. Default: one kind.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub kind: Vec<WorkKindFile>,
    /// If true, kinds of equal priority take turns, one task each, at every queue that `priority` orders. Default: false (they
    /// are served in the order of arrival).
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub fair: bool,
    /// The time from arrival within which an agent should start a task. Later starts are counted in
    /// `late_starts_ratio`. Default: no limit.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start_within: Option<SimDuration>,
    /// The duration of a task and the resources that it needs.
    pub task: TaskFile,
    /// The work for each result, which is the same in all topologies. Default: only a hub has such work, its `result`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<ResultFile>,
    /// The steps of a workflow. Default: each workflow is a single task.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub workflow: Option<WorkflowFile>,
    /// The problems that tasks are drawn from, which lets agents reuse outcomes. If the table is empty and no topology
    /// has a learning strategy, every task has a new problem. Default: tasks have no problems, unless a trace provides
    /// them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub problems: Option<ProblemsFile>,
    /// Generates the problems from a model of real queries, instead of `problems`. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queries: Option<QueriesFile>,
    /// The token counts of a task, and the time that tokens take.
    pub tokens: TokensFile,
    /// Token prices. Default: cost is not reported.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prices: Option<PricesFile>,
    /// Correlation between task durations. Default: durations are independent.
    pub correlation: CorrelationFile,
}

impl WorkloadFile {
    /// Returns `true` if a catalog or queries give each task a problem.
    pub(crate) fn draws_problems(&self) -> bool {
        self.problems.is_some() || self.queries.is_some()
    }

    /// Returns `true` if the workload has a backlog and no arrivals.
    pub(crate) fn is_backlog_only(&self) -> bool {
        let has_arrivals = |process: &PoissonFile| process.rate.is_none_or(|rate| rate.as_hz() > 0.0);
        self.backlog.is_some()
            && !self.has_streams()
            && matches!(&self.arrivals, ArrivalsFile::Poisson(process) if !has_arrivals(process))
    }

    /// Whether any kind has its own arrivals.
    pub fn has_streams(&self) -> bool {
        self.kind.iter().any(|kind| kind.arrivals.is_some())
    }

    /// Whether any work arrives by `arrivals`.
    pub(crate) fn shares_arrivals(&self) -> bool {
        self.kind.is_empty() || self.kind.iter().any(|kind| kind.arrivals.is_none())
    }

    /// The shared arrivals unless no work uses them, and then those of the kinds, each with the index of its kind.
    pub fn each_stream(&self) -> impl Iterator<Item = (Option<usize>, &ArrivalsFile)> {
        let own = self
            .kind
            .iter()
            .enumerate()
            .filter_map(|(index, kind)| Some((Some(index), kind.arrivals.as_ref()?)));
        self.shares_arrivals().then_some((None, &self.arrivals)).into_iter().chain(own)
    }

    /// Turns off the default arrival process if the workload has a backlog, or no kind is left for it.
    pub(crate) fn disable_default_arrivals(&mut self) {
        if (self.backlog.is_some() || !self.shares_arrivals()) && self.arrivals == ArrivalsFile::default() {
            self.arrivals = ArrivalsFile::none();
        }
    }

    /// Returns the default task duration, which is fitted to 45,022 calls of coding agents.
    pub(crate) fn default_solve() -> Distribution<SimDuration> {
        Distribution::Lognormal { mean: SOLVE_MEAN, cv: Number::new(1.25).expect("the default is valid") }
    }
}

/// The arrival process.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Arrivals")]
pub enum ArrivalsFile {
    /// A closed loop: each client waits for a response before it submits its next task.
    Closed(ClosedFile),
    /// An open Poisson process: tasks arrive even if all agents are busy.
    Poisson(PoissonFile),
    /// An open process with gamma-distributed interarrival times. With `cv` above 1, it is burstier than Poisson.
    Gamma(GammaFile),
    /// Bursts of simultaneous arrivals, as from a cron job or a nightly batch.
    Bursts(BurstsFile),
    /// A replay of a recorded trace.
    Trace(TraceFile),
}

impl ArrivalsFile {
    /// A process without any arrival.
    pub(crate) fn none() -> ArrivalsFile {
        ArrivalsFile::Poisson(PoissonFile { rate: Rate::from_hz(0.0), rate_per_agent: None })
    }

    /// Whether it has a rate that phases can vary.
    pub(crate) fn has_rate(&self) -> bool {
        matches!(self, ArrivalsFile::Poisson(_) | ArrivalsFile::Gamma(_))
    }
}

impl Default for ArrivalsFile {
    fn default() -> Self {
        ArrivalsFile::Closed(ClosedFile { clients_per_agent: Some(NonZeroU32::MIN), ..ClosedFile::default() })
    }
}

/// A closed loop: each client waits for a response before it submits its next task.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Closed")]
pub struct ClosedFile {
    /// The distribution of the think time between a response and the next task of a client (a user). Default: 0 s (assumed).
    pub think: Distribution<SimDuration>,
    /// The number of clients (concurrent users) per agent, which makes the agents a pool of workers. Without this and
    /// `agents_per_client`, `agents` is the number of users, whose steps, subagents and branches get workers as needed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clients_per_agent: Option<NonZeroU32>,
    /// The number of agents per client in such a pool, such as 4 for a lead agent with three workers. Set either this or
    /// `clients_per_agent`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agents_per_client: Option<NonZeroU32>,
}

impl Default for ClosedFile {
    fn default() -> Self {
        let think = Distribution::Constant(SimDuration::ZERO);
        ClosedFile { think, clients_per_agent: None, agents_per_client: None }
    }
}

/// An open Poisson process: tasks arrive even if all agents are busy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Poisson")]
pub struct PoissonFile {
    /// The total arrival rate (RPS or QPS), such as `"5 /s"`. Set either this or `rate_per_agent`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate: Option<Rate>,
    /// The arrival rate per agent, such as `"0.1 /s"`. Set either this or `rate`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_per_agent: Option<Rate>,
}

/// An open process with gamma-distributed interarrival times.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Gamma")]
pub struct GammaFile {
    /// The total arrival rate (RPS or QPS), such as `"5 /s"`. Set either this or `rate_per_agent`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate: Option<Rate>,
    /// The arrival rate per agent, such as `"0.1 /s"`. Set either this or `rate`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_per_agent: Option<Rate>,
    /// The coefficient of variation of the interarrival times. The Azure LLM inference trace 2023 has 1.1 for
    /// conversations and 13 for coding. Default: 1.1.
    pub cv: Positive,
}

impl Default for GammaFile {
    fn default() -> Self {
        GammaFile { rate: None, rate_per_agent: None, cv: positive(1.1) }
    }
}

/// Bursts of simultaneous arrivals, as from a cron job or a nightly batch.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Bursts")]
pub struct BurstsFile {
    /// The number of arrivals per burst, independent of the number of agents.
    pub count: NonZeroU32,
    /// The interval between bursts. Default: there is only one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub every: Option<SimDuration>,
    /// The time of the first burst. A run begins at midnight. Default: 0 s.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub at: Option<SimDuration>,
    /// Each arrival is delayed by a uniform random time up to this duration, at most `every`. Default: 0 s.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub jitter: Option<SimDuration>,
}

/// A replay of a recorded trace.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Trace")]
pub struct TraceFile {
    /// The trace file, plain or gzip, relative to the scenario's directory. Default: the file given with `--trace`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// The file format. `ceiling list traces` describes the formats.
    pub format: TraceFormat,
    /// The number of agents that the recorded rate corresponds to. With N agents, the trace is replayed N ÷
    /// `recorded_for` times as fast. Default: the rate does not depend on the number of agents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recorded_for: Option<Positive>,
    /// A factor for the replay speed, applied in addition to `recorded_for`. Default: 1.
    #[serde(default = "default_speed")]
    pub speed: Positive,
    /// If true, the trace restarts when it ends. Default: false.
    #[serde(default)]
    pub repeat: bool,
    /// The resolution of the trace's timestamps. Each arrival is delayed by a random time up to this duration. Default:
    /// 0 s (timestamps are exact).
    #[serde(default)]
    pub quantum: SimDuration,
}

fn default_speed() -> Positive {
    positive(1.0)
}

/// The duration of a task and the resources that it needs.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Task")]
pub struct TaskFile {
    /// The distribution of the task duration at speed 1. Default: computed from the token counts if `workload.tokens`
    /// sets them. Otherwise it is lognormal with mean 9.75 s and cv 1.25 (median 6.08 s), fitted to 45,022 calls of
    /// coding agents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub solve: Option<Distribution<SimDuration>>,
    /// Resources that the task holds, one unit each, from before it starts until it is done. Default: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub holds: Vec<String>,
    /// Resources that the task holds for an additional time after its main work, such as `{ lock = "5 ms" }`. Default:
    /// none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub holds_for: BTreeMap<String, Distribution<SimDuration>>,
    /// The name of a `[[record]]` table. The task reads one of its records at the start and writes it at the end.
    /// Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub updates: Option<String>,
    /// The most starts of a task or a step, after expired leases, crashes and write conflicts together (`maxReceiveCount` in
    /// SQS). It is abandoned when no copy of it is left. Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub max_attempts: Option<NonZeroU32>,
    /// The duration of a task or a step that starts again: `same` or `new`, which also redraws a body. Default: `new` after a write conflict, and otherwise
    /// `same`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repeat_duration: Option<RepeatDuration>,
}

/// The token counts of a task, and the time that tokens take. A model call takes `base` + `per_input` × input tokens +
/// `per_output` × output tokens. The defaults are a least-squares fit to 45,022 calls of coding agents (R² 0.86).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Tokens")]
pub struct TokensFile {
    /// The distribution of uncached input tokens per model call. Default: not counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub input: Option<Distribution<Number>>,
    /// The distribution of output tokens per model call. Default: not counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub output: Option<Distribution<Number>>,
    /// The conversation history that is added to each prompt of a client. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub history: Option<HistoryFile>,
    /// The fixed time of a model call. Default: 2.87 s.
    pub base: SimDuration,
    /// The time per output token. Default: 15.17 ms.
    pub per_output: SimDuration,
    /// The time per uncached input token. Default: 22.4 µs.
    pub per_input: SimDuration,
}

impl Default for TokensFile {
    fn default() -> Self {
        TokensFile {
            input: None,
            output: None,
            history: None,
            base: SimDuration::from_ms(2_870),
            per_output: SimDuration::from_us(15_170),
            per_input: SimDuration::from_ns(22_400),
        }
    }
}

/// The conversation history that is added to each prompt of a client. It grows with every turn until it is compacted.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "History")]
pub struct HistoryFile {
    /// The number of tokens that each turn adds, including messages and tool output.
    pub per_turn: Positive,
    /// The number of turns after which a client starts a new conversation with an empty history. Default: unlimited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub turns: Option<NonZeroU32>,
    /// The history is compacted when it exceeds this number of tokens. Default: unlimited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_tokens: Option<Positive>,
    /// The number of tokens that remain after compaction. Default: 0.
    #[serde(default)]
    pub compacted: Number,
    /// The fraction of the history that is cached. Cached tokens take no time and are not counted. Default: 0.
    #[serde(default)]
    pub cached: Share,
}

/// Token prices. Use the same currency for both.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Prices")]
pub struct PricesFile {
    /// The price of one million input tokens.
    pub input_per_million: Number,
    /// The price of one million output tokens.
    pub output_per_million: Number,
}

/// Correlation between task durations.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Correlation")]
pub struct CorrelationFile {
    /// The correlation within a round: the k-th tasks of all closed-loop clients, or N consecutive arrivals of an open
    /// process with N agents. It applies to the normal variables of a Gaussian copula. Measured values are 0.42 to 0.72
    /// in teams that share their work, and 0.03 to 0.47 in teams that divide it in advance. Default: 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub round: Option<Share>,
    /// The correlation between the step durations of one workflow, so that a hard workflow is slow in all its steps.
    /// Default: 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub workflow: Option<Share>,
    /// Epochs: periods in which all task durations are scaled by the same random factor. They raise the throughput of
    /// closed-loop clients by up to the factor 1 + cv², so compare topologies only under the same epochs. Default:
    /// none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<EpochFile>,
}

/// Epochs: periods in which all task durations are scaled by the same random factor.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Epoch")]
pub struct EpochFile {
    /// The duration of an epoch.
    pub length: SimDuration,
    /// The coefficient of variation of the factor, which is lognormal with mean 1.
    pub cv: Positive,
}
