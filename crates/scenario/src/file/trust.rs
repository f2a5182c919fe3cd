//! The `[knowledge]` settings for conflicting outcomes, misleading agents, similarity functions and networks.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, Positive, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::knowledge::{VerifyFile, share};
use super::positive;

/// How an agent chooses between conflicting outcomes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Aggregate")]
pub enum AggregateFile {
    /// Use the outcome with the highest stated confidence, as in "The Coordination Ceiling in Agentic AI".
    #[default]
    Confidence,
    /// Use the answer that most outcomes give.
    Majority,
    /// Use the median answer, or the majority if the answers are not numbers.
    Median,
    /// Use the outcome whose author has the best track record. This turns on `feedback`.
    Reputation,
}

impl AggregateFile {
    pub(super) fn is_default(&self) -> bool {
        *self == AggregateFile::default()
    }
}

/// Agents that publish wrong outcomes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Misleading")]
pub struct MisleadingFile {
    /// The fraction of agents that mislead. A larger fraction includes all the agents of a smaller one. Default: 0.
    pub share: Share,
    /// The fraction of their outcomes that are wrong. Default: 1.
    pub wrong: Share,
    /// If true, these agents lie: their own answers are as accurate as those of other agents. If false, they believe
    /// the wrong outcomes that they publish. Default: false.
    pub on_purpose: bool,
    /// If true, all misleading agents give the same wrong answer to a problem. If false, each gives a different one.
    /// Default: false.
    pub agree: bool,
    /// The distribution of the confidence that they state, from 0 to 1. Default: 0.95 (assumed; higher than that of
    /// most honest outcomes).
    pub confidence: Distribution<Number>,
}

impl Default for MisleadingFile {
    fn default() -> Self {
        MisleadingFile {
            share: Share::ZERO,
            wrong: Share::ONE,
            on_purpose: false,
            agree: false,
            confidence: Distribution::Constant(Number::new(0.95).expect("the default is valid")),
        }
    }
}

/// Competing similarity functions. Each agent prefers the one that has worked best for it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Similarity")]
pub struct SimilarityFile {
    /// The probability that an agent picks a similarity function at random instead of its best one. Default: 0.1
    /// (assumed).
    #[serde(default = "SimilarityFile::default_explore")]
    pub explore: Share,
    /// The similarity functions, at least two. Metrics report on the first one.
    pub definition: Vec<DefinitionFile>,
}

impl SimilarityFile {
    fn default_explore() -> Share {
        share(0.1)
    }
}

/// A similarity function and its error rates.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Definition")]
pub struct DefinitionFile {
    /// The probability, at most 0.5, that an agent flips a bit of a problem's signature. With more noise, agents find
    /// similar problems less often. Default: 0.
    pub noise: Share,
    /// The fraction of matches that are really similar. It multiplies the probability that a reuse succeeds. Default:
    /// 1.
    pub works: Share,
}

impl Default for DefinitionFile {
    fn default() -> Self {
        DefinitionFile { noise: Share::ZERO, works: Share::ONE }
    }
}

/// Competing networks of agents. An agent learns only from its own network, and can move to another one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Networks")]
pub struct NetworksFile {
    /// How often an agent compares itself with a member of another network. Default: 1 min (assumed).
    #[serde(default = "NetworksFile::default_interval")]
    pub interval: SimDuration,
    /// The switching cost. If tasks in the other network are faster by this duration, an agent moves with probability
    /// 50 %. Default: 0 s (assumed).
    #[serde(default)]
    pub cost: SimDuration,
    /// The randomness of the choice to move: the scale of the logit function, as a difference in task duration.
    /// Default: 1 s (assumed).
    #[serde(default = "NetworksFile::default_noise")]
    pub noise: SimDuration,
    /// The networks, at least two. Metrics report on the first one.
    pub network: Vec<NetworkFile>,
}

impl NetworksFile {
    fn default_interval() -> SimDuration {
        SimDuration::from_ms(60_000)
    }

    fn default_noise() -> SimDuration {
        SimDuration::from_ms(1_000)
    }
}

/// The rules of one network.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Network")]
pub struct NetworkFile {
    /// The weight of this network. Agents start in the networks in proportion to their weights. Default: 1.
    pub share: Positive,
    /// The time that this network adds to each task of its members. Default: 0 s.
    pub toll: SimDuration,
    /// How members verify reused outcomes. Default: `knowledge.verify`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verify: Option<VerifyFile>,
}

impl Default for NetworkFile {
    fn default() -> Self {
        NetworkFile { share: positive(1.0), toll: SimDuration::ZERO, verify: None }
    }
}
