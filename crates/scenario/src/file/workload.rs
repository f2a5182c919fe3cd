//! Workload file: the work of a scenario as it is written.

use std::collections::BTreeMap;
use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, Positive, Rate, Share};
use ceiling_core::random::Distribution;
use ceiling_model::workload::trace::TraceFormat;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::backlog::{BacklogFile, PhaseFile};
use super::kind::WorkKindFile;
use super::knowledge::ProblemsFile;
use super::positive;
use super::workflow::WorkflowFile;

/// The mean duration of a task for which the scenario sets none.
pub(crate) const SOLVE_MEAN: SimDuration = SimDuration::from_ms(9_750);

/// The work.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Workload")]
pub struct WorkloadFile {
    /// When tasks are released: a table named after the process.
    pub arrivals: ArrivalsFile,
    /// Work that waits as a run begins. Alone, it is all there is: a run lasts until it is done. Left out: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backlog: Option<BacklogFile>,
    /// How the rate of a process changes: one phase follows the other, and then the first again. None: it does not.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub phase: Vec<PhaseFile>,
    /// The kinds of work that are told apart. None: all is of one kind.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub kind: Vec<WorkKindFile>,
    /// In what time after its release agents should begin with work: what begins later is counted. Left out: any time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub start_within: Option<SimDuration>,
    /// What a task is.
    pub task: TaskFile,
    /// The steps of a workflow. Left out: a workflow is one task.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub workflow: Option<WorkflowFile>,
    /// What tasks are about. Left out: nothing that could be learnt, but for what a trace says. Empty, where no topology
    /// learns: each task is about something new, since nothing is said of work that repeats itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub problems: Option<ProblemsFile>,
    /// How tokens become seconds, and how many a task has.
    pub tokens: TokensFile,
    /// What tokens cost. Left out: nothing is said of cost.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub prices: Option<PricesFile>,
    /// What tasks have in common that are begun together.
    pub correlation: CorrelationFile,
}

impl WorkloadFile {
    /// Whether all work is there from the beginning.
    pub(crate) fn is_backlog_alone(&self) -> bool {
        let comes = |process: &PoissonFile| process.rate.is_none_or(|rate| rate.as_hz() > 0.0);
        self.backlog.is_some() && matches!(&self.arrivals, ArrivalsFile::Poisson(process) if !comes(process))
    }

    /// Where work waits at the beginning and nothing is said of arrivals, none come.
    pub(crate) fn say_nothing_arrives(&mut self) {
        if self.backlog.is_some() && self.arrivals == ArrivalsFile::default() {
            self.arrivals =
                ArrivalsFile::Poisson(PoissonFile { rate: Rate::from_hz(0.0), rate_per_agent: None });
        }
    }

    /// The time of a decision about which nothing is said: 45,022 calls of coding agents.
    pub(crate) fn default_solve() -> Distribution<SimDuration> {
        Distribution::Lognormal {
            mean: SOLVE_MEAN,
            cv: Number::new(1.25).expect("defaults are written down valid"),
        }
    }
}

/// When tasks are released.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Arrivals")]
pub enum ArrivalsFile {
    /// Clients that wait for their answers.
    Closed(ClosedFile),
    /// A Poisson process for the whole swarm, whether or not anyone is free.
    Poisson(PoissonFile),
    /// A renewal process with gamma-distributed gaps: burstier than Poisson with a cv above 1.
    Gamma(GammaFile),
    /// Many at the same instant, again and again.
    Bursts(BurstsFile),
    /// What a trace holds.
    Trace(TraceFile),
}

impl Default for ArrivalsFile {
    fn default() -> Self {
        ArrivalsFile::Closed(ClosedFile::default())
    }
}

/// Clients that wait for their answers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Closed")]
pub struct ClosedFile {
    /// Between an answer and the client's next release. Assumed: none.
    pub think: Distribution<SimDuration>,
    /// Clients at home at each agent.
    pub clients_per_agent: NonZeroU32,
    /// Agents that each client takes: a lead with three others is 4. Either this or `clients_per_agent`.
    #[serde(skip_serializing_if = "is_one")]
    pub agents_per_client: NonZeroU32,
}

impl Default for ClosedFile {
    fn default() -> Self {
        let think = Distribution::Constant(SimDuration::ZERO);
        ClosedFile { think, clients_per_agent: NonZeroU32::MIN, agents_per_client: NonZeroU32::MIN }
    }
}

/// What is not written out where it is the default.
#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes references")]
fn is_one(count: &NonZeroU32) -> bool {
    *count == NonZeroU32::MIN
}

/// A Poisson process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Poisson")]
pub struct PoissonFile {
    /// Arrivals at the whole swarm, whatever its size. Either this or `rate_per_agent`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate: Option<Rate>,
    /// Arrivals for each agent. Either this or `rate`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_per_agent: Option<Rate>,
}

/// A renewal process with gamma-distributed gaps.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Gamma")]
pub struct GammaFile {
    /// Arrivals at the whole swarm, whatever its size. Either this or `rate_per_agent`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate: Option<Rate>,
    /// Arrivals for each agent. Either this or `rate`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate_per_agent: Option<Rate>,
    /// Coefficient of variation of the gaps. 1.1: conversations of a production service (Azure LLM
    /// inference trace 2023); 13: coding, in the same.
    pub cv: Positive,
}

impl Default for GammaFile {
    fn default() -> Self {
        GammaFile { rate: None, rate_per_agent: None, cv: positive(1.1) }
    }
}

/// Many arrivals at the same instant, again and again.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Bursts")]
pub struct BurstsFile {
    /// How many come together, whatever the size of the swarm.
    pub count: NonZeroU32,
    /// From one burst to the next. The first comes at once.
    pub every: SimDuration,
}

/// What a trace holds.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Trace")]
pub struct TraceFile {
    /// Its file, plain or gzip, from the scenario's folder. Left out: given by `--trace`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// How it is written.
    pub format: TraceFormat,
    /// How many agents the recorded rate is for: with N agents, time runs N ÷ this many times as
    /// fast. Left out: as recorded, whatever N.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recorded_for: Option<Positive>,
    /// Rate of the replay ÷ that of the recording, beside the former.
    #[serde(default = "default_speed")]
    pub speed: Positive,
    /// Whether the trace begins anew when it has ended.
    #[serde(default)]
    pub repeat: bool,
    /// What its stamps are rounded down to: each arrival is placed at random within that time behind
    /// its stamp. Left out: stamps are exact.
    #[serde(default)]
    pub quantum: SimDuration,
}

fn default_speed() -> Positive {
    positive(1.0)
}

/// What a task is.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Task")]
pub struct TaskFile {
    /// Time to decide it at speed 1. Left out: by its tokens, if `workload.tokens` says how many
    /// they are; else lognormal with mean 9.75 s and cv 1.25 (median 6.08 s): 45,022 calls of coding
    /// agents.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub solve: Option<Distribution<SimDuration>>,
    /// Resources of which it holds a unit from before it begins until it is done.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub holds: Vec<String>,
    /// Resources of which it holds a unit for a part of it, behind the rest, each with the time of that part.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub holds_for: BTreeMap<String, Distribution<SimDuration>>,
    /// The kind of records of which it updates one: it reads that as it begins, and writes it at its end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub updates: Option<String>,
}

/// How tokens become seconds, and how many a task has. The law's defaults are a least-squares fit to
/// 45,022 calls of coding agents, R² 0.86.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Tokens")]
pub struct TokensFile {
    /// Tokens that the model reads and no cache holds. Left out: none are counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub input: Option<Distribution<Number>>,
    /// Tokens that the model writes. Left out: none are counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub output: Option<Distribution<Number>>,
    /// What a client's next prompt has of the turns before it. Left out: nothing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub history: Option<HistoryFile>,
    /// Time of a call without any token.
    pub base: SimDuration,
    /// Time for each token written.
    pub per_output: SimDuration,
    /// Time for each token read that no cache holds.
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

/// What a client's next prompt has of the turns before it: it grows until it is compacted.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "History")]
pub struct HistoryFile {
    /// Tokens that each turn adds: what was said in it, and what tools have told.
    pub per_turn: Positive,
    /// Turns after which a client begins anew, with nothing of them. Left out: never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub turns: Option<NonZeroU32>,
    /// With more tokens than this the history is compacted. Left out: never.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub longest: Option<Positive>,
    /// Tokens that are left of it then.
    #[serde(default)]
    pub compacted: Number,
    /// Share of it that a cache holds: it takes neither time nor tokens. Left out: none.
    #[serde(default)]
    pub cached: Share,
}

/// What tokens cost, in any one currency.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Prices")]
pub struct PricesFile {
    /// For a million tokens read.
    pub input_per_million: Number,
    /// For a million tokens written.
    pub output_per_million: Number,
}

/// What tasks have in common that are begun together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Correlation")]
pub struct CorrelationFile {
    /// Correlation among the k-th tasks of all clients (closed), or among N arrivals in a row (open),
    /// of the normal variables of a Gaussian copula. 0.42 to 0.72 was measured in teams that share
    /// their work, 0.03 to 0.47 in teams that divided it in advance. Left out: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub round: Option<Share>,
    /// The same among the steps of one workflow: a hard one takes long throughout. Left out: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub workflow: Option<Share>,
    /// Stretches of time in which everything is slower or faster together. Left out: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub epoch: Option<EpochFile>,
}

/// Stretches of time in which everything is slower or faster together.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Epoch")]
pub struct EpochFile {
    /// How long a stretch is.
    pub length: SimDuration,
    /// Coefficient of variation of the factor, which is lognormal with mean 1.
    pub cv: Positive,
}
