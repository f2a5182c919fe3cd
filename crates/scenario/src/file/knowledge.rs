//! The `[workload.problems]` and `[knowledge]` tables.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Number, Rate, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::positive;
use super::trust::{AggregateFile, MisleadingFile, NetworksFile, SimilarityFile};

/// The catalog of problems that tasks are drawn from. An agent can reuse the outcome of an identical or similar
/// problem.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Problems")]
pub struct ProblemsFile {
    /// The number of problems in the catalog, which determines how often work repeats. Default: 10,000 (assumed; sweep
    /// it).
    pub count: NonZeroU32,
    /// The exponent of the Zipf distribution of problem popularity. With 0, all problems are equally likely. Default: 1
    /// (assumed; sweep it).
    pub popularity: Number,
    /// The number of families of similar problems. Default: 1,000 (assumed).
    pub families: NonZeroU32,
    /// The probability p, at most 0.5, that a bit of a problem's signature differs from the center of its family.
    /// Default: 0.02 (assumed), so two members of a family are 1 − 2p(1−p) = 96 % similar on average.
    pub spread: Share,
    /// The fraction of the catalog that is replaced by new problems in each turnover step (see `per`). Without
    /// turnover, every problem is eventually known. Default: 0 (assumed).
    pub turnover: Share,
    /// The length of a turnover step, which determines how the fraction of new work scales with the number of agents.
    /// With `client`, a step is one task per client (N arrivals in an open workload with N agents). With `swarm`, every
    /// task is a step: with c closed-loop clients, task k of client i is step k·c + i. Default: `client`.
    pub per: PaceFile,
    /// If true, turnover also replaces the centers of the families. Default: false.
    pub turnover_families: bool,
    /// The fraction of tasks whose problem occurs once and resembles no other. In one practitioner's query log, 35 % of
    /// queries were new, 47 % were similar to an earlier one, and 18 % were identical. Default: 0 (assumed; sweep it).
    pub new: Share,
    /// The fraction of tasks whose problem occurs once but belongs to a family. Default: 0.
    pub similar: Share,
    /// The probability that a task comes from one of the families that its client specializes in. With 0, all clients
    /// draw from the same distribution. Default: 0 (assumed).
    pub specialisation: Share,
    /// The number of families that each client specializes in. Applies if `specialisation` is above 0. Default: 1
    /// (assumed).
    pub interests: NonZeroU32,
}

/// The length of a turnover step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Pace")]
pub enum PaceFile {
    /// One step for each round in which every client submits a task.
    Client,
    /// One step for every task.
    Swarm,
}

impl Default for ProblemsFile {
    fn default() -> Self {
        let count = |number: u32| NonZeroU32::MIN.saturating_add(number - 1);
        ProblemsFile {
            count: count(10_000),
            popularity: Number::new(1.0).expect("the default is valid"),
            families: count(1_000),
            spread: share(0.02),
            turnover: Share::ZERO,
            per: PaceFile::Client,
            turnover_families: false,
            new: Share::ZERO,
            similar: Share::ZERO,
            specialisation: Share::ZERO,
            interests: count(1),
        }
    }
}

/// How agents store and reuse outcomes (the results of earlier tasks). Defaults without a source are assumptions, so
/// sweep them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Knowledge")]
pub struct KnowledgeFile {
    /// The minimum similarity between two problems for an outcome to be considered for reuse. Similarity is the
    /// fraction of equal bits in their 64-bit signatures or, with `workload.queries`, the cosine. Below 0.85, unrelated
    /// problems of a catalog can match by chance. Default: 0.85.
    pub threshold: Share,
    /// The rate κ at which the probability of a successful reuse falls as problems become less similar. Default: 2, or 0
    /// with `workload.queries` or `hit = "return"`.
    pub similarity_weight: Number,
    /// The number of best-matching outcomes that an agent considers for a task. Default: 5.
    pub top_k: NonZeroU32,
    /// The number of outcomes in each agent's local memory, which evicts the oldest first. 0 disables the memory.
    /// Default: 256.
    pub memory: u32,
    /// How long an outcome stays usable (its TTL) after it is published. Reuse fluctuates if the measurement window is
    /// shorter than this. Default: forever.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_to_live: Option<SimDuration>,
    /// How often the facts of each topic change, such as `"1 /d"`. An outcome published before a change is stale, and its
    /// reuse gives a wrong answer. Default: never, or the `changes` of a workflow with one step.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub changes: Option<Rate>,
    /// The time from a change until a message goes to each store or agent that has a stale outcome. The receiver uses that
    /// outcome until the message reaches it. Default: they stay until they expire.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub invalidate_after: Option<SimDuration>,
    /// The solves in progress that a task without a match waits for (single flight, against a cache stampede), in each
    /// topology with `learning`. That wait blocks its agent, but does not count as utilization. Default: `none`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub coalesce: Option<CoalesceFile>,
    /// What an agent does with a match. A semantic cache uses `return`. Default: `adapt`.
    #[serde(skip_serializing_if = "HitFile::is_default")]
    pub hit: HitFile,
    /// The embedding that each step needs for its lookup, in each topology with `learning` or `memory`. Default: free.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub embedding: Option<EmbeddingFile>,
    /// The distribution of the time to reuse an outcome at speed 1. Default: 3.6 s (the fit to 45,022 measured calls,
    /// at 50 output tokens), or 0 s with `hit = "return"`.
    pub reuse: Distribution<SimDuration>,
    /// The number of output tokens of a reuse. The input tokens are those of the task. Default: 50.
    pub reuse_output_tokens: u32,
    /// The input tokens of each outcome that an agent receives from another. The agent reads it in its next step. It
    /// pays for at most `memory` or `top_k` outcomes per step. Default: 0.
    #[serde(skip_serializing_if = "is_zero")]
    pub outcome_tokens: u32,
    /// The CPU time that an exact search adds for each outcome in the hub's memory, the vector store or the bucket, such
    /// as `"0.1 us"`. Expired outcomes count until they are evicted. Default: 0 s, for an index.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scan: Option<SimDuration>,
    /// The probability that reusing a correct outcome of an identical problem succeeds. Default: 1.
    pub works_right: Share,
    /// The probability that reusing a wrong outcome of an identical problem appears to succeed, which gives a wrong
    /// answer. Default: 0.5, or 1 with `hit = "return"`.
    pub works_wrong: Share,
    /// The probability that solving a problem from scratch gives a wrong answer. Default: 0.05, or 0 with
    /// `workload.queries`.
    pub error_rate: Share,
    /// The distribution of the confidence stated for a correct answer. Default: Beta(9, 1), or 1 with
    /// `workload.queries`, so that the nearest outcome wins.
    pub confidence_right: Distribution<Number>,
    /// The distribution of the confidence stated for a wrong answer. Default: Beta(5, 5).
    pub confidence_wrong: Distribution<Number>,
    /// A check of every reuse that appears to succeed. Default: no check.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verify: Option<VerifyFile>,
    /// Which outcomes agents publish: only those solved from scratch (`solved`), or reused ones too (`always`). A
    /// reused outcome is published with the mean confidence of the outcomes that the agent considered. Default:
    /// `solved`.
    pub emit: EmitFile,
    /// How an agent chooses between conflicting outcomes. Default: `confidence`.
    #[serde(skip_serializing_if = "AggregateFile::is_default")]
    pub aggregate: AggregateFile,
    /// The number of sufficiently similar outcomes that an agent needs before it reuses one, at most `top_k`. With 1, a
    /// majority rarely has several votes, because a reuse publishes no outcome. Default: 1.
    #[serde(skip_serializing_if = "is_one")]
    pub quorum: NonZeroU32,
    /// If true, agents also publish whether each reuse succeeded, so outcomes that fail are reused less over time.
    /// Default: false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub feedback: bool,
    /// The number of consecutive correct reuses after which a problem counts as mastered. Setting it turns on the
    /// metrics for the time to mastery. Default: not measured.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub mastery: Option<NonZeroU32>,
    /// Agents that publish wrong outcomes. Default: none, so wrong outcomes come only from `error_rate`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub misleading: Option<MisleadingFile>,
    /// Competing similarity functions that agents choose from. Default: all agents use the same one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub similarity: Option<SimilarityFile>,
    /// Competing networks that agents move between. Default: all agents are in one network.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub networks: Option<NetworksFile>,
    /// The size of the summary in an outcome packet. Default: 400 B, which makes a packet about 512 B, as in "The
    /// Coordination Ceiling in Agentic AI".
    pub summary: Bytes,
}

/// The solves in progress that a task waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Coalesce")]
pub enum CoalesceFile {
    /// Each task solves its own problem.
    None,
    /// A solve of the identical problem.
    Identical,
    /// A solve of any problem within the threshold.
    Matching,
}

/// What an agent does with a match.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Hit")]
pub enum HitFile {
    /// A model call reads the task's input, and adapts the outcome.
    Adapt,
    /// The agent returns the stored answer, without a model call.
    Return,
}

impl HitFile {
    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
    fn is_default(&self) -> bool {
        *self == HitFile::Adapt
    }
}

/// The embedding of a query.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Embedding")]
pub struct EmbeddingFile {
    /// Its duration at speed 1. Default: 0 s.
    pub time: SimDuration,
    /// The price of embedding a million queries (not tokens), in the currency of the other prices. Default: 0.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub price_per_million: Option<Number>,
}

/// A check of every reuse that appears to succeed.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Verify")]
pub struct VerifyFile {
    /// The probability that the check detects a wrong outcome. The agent then solves the problem from scratch.
    pub catches: Share,
    /// The duration of the check at speed 1.
    pub time: SimDuration,
}

/// Which outcomes agents publish.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Emit")]
pub enum EmitFile {
    /// Only the outcomes of problems solved from scratch.
    Solved,
    /// All outcomes, including reused ones.
    Always,
}

impl Default for KnowledgeFile {
    fn default() -> Self {
        let beta = |alpha, beta| Distribution::Beta {
            alpha: positive(alpha),
            beta: positive(beta),
            scale: Number::new(1.0).expect("the default is valid"),
        };
        KnowledgeFile {
            threshold: share(0.85),
            similarity_weight: Number::new(2.0).expect("the default is valid"),
            top_k: NonZeroU32::MIN.saturating_add(4),
            memory: 256,
            time_to_live: None,
            changes: None,
            invalidate_after: None,
            coalesce: None,
            hit: HitFile::Adapt,
            embedding: None,
            reuse: Distribution::Constant(SimDuration::from_ms(3_600)),
            reuse_output_tokens: 50,
            outcome_tokens: 0,
            scan: None,
            works_right: Share::ONE,
            works_wrong: share(0.5),
            error_rate: share(0.05),
            confidence_right: beta(9.0, 1.0),
            confidence_wrong: beta(5.0, 5.0),
            verify: None,
            emit: EmitFile::Solved,
            aggregate: AggregateFile::default(),
            quorum: NonZeroU32::MIN,
            feedback: false,
            mastery: None,
            misleading: None,
            similarity: None,
            networks: None,
            summary: Bytes::new(400),
        }
    }
}

fn is_zero(number: &u32) -> bool {
    *number == 0
}

fn is_one(number: &NonZeroU32) -> bool {
    *number == NonZeroU32::MIN
}

/// Converts a default value to a [`Share`].
pub(crate) fn share(ratio: f64) -> Share {
    Share::new(ratio).expect("the default is valid")
}
