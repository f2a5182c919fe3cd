//! Elections file: who tells wrong outcomes, and between what agents choose, as a scenario writes it.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, Positive, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::knowledge::{VerifyFile, share};
use super::positive;

/// Whom agents believe where outcomes contradict each other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Aggregate")]
pub enum AggregateFile {
    /// The outcome whose author is the surest, as in "The Coordination Ceiling in Agentic AI".
    #[default]
    Confidence,
    /// What most of them say.
    Majority,
    /// The one in the middle.
    Median,
    /// The outcome whose author has the best record; with it agents tell what became of reuses.
    Reputation,
}

impl AggregateFile {
    pub(super) fn is_default(&self) -> bool {
        *self == AggregateFile::default()
    }
}

/// Agents that tell wrong outcomes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Misleading")]
pub struct MisleadingFile {
    /// Share of the agents. Who misleads at one share does at each larger one.
    pub share: Share,
    /// Share of their outcomes that is wrong.
    pub wrong: Share,
    /// Whether they know better: then their own decisions are as good as anybody's. Otherwise they believe what they tell.
    pub on_purpose: bool,
    /// Whether all of them give the same wrong answer to a problem. Otherwise no two do.
    pub agree: bool,
    /// Confidence that they put into it. Assumed: more than an honest agent mostly has.
    pub confidence: Distribution<Number>,
}

impl Default for MisleadingFile {
    fn default() -> Self {
        MisleadingFile {
            share: Share::ZERO,
            wrong: Share::ONE,
            on_purpose: false,
            agree: false,
            confidence: Distribution::Constant(Number::new(0.95).expect("defaults are written down valid")),
        }
    }
}

/// Definitions of similarity between which agents choose.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Similarity")]
pub struct SimilarityFile {
    /// Probability that an agent takes any of them, not the one that has served it best. Assumed.
    #[serde(default = "SimilarityFile::default_explore")]
    pub explore: Share,
    /// Two or more. Metrics tell how the first one does.
    pub definition: Vec<DefinitionFile>,
}

impl SimilarityFile {
    fn default_explore() -> Share {
        share(0.1)
    }
}

/// A definition of similarity: a signature function with faults of its own.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Definition")]
pub struct DefinitionFile {
    /// Probability, at most one half, that a bit of a problem's signature is another for each agent: what is alike is
    /// found less often.
    pub noise: Share,
    /// Share of what it takes for alike that is alike: by so much a reuse works less often.
    pub works: Share,
}

impl Default for DefinitionFile {
    fn default() -> Self {
        DefinitionFile { noise: Share::ZERO, works: Share::ONE }
    }
}

/// Networks within which agents learn from each other, and between which they choose.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Networks")]
pub struct NetworksFile {
    /// From one comparison of an agent with a member of another network to the next. Assumed.
    #[serde(default = "NetworksFile::default_interval")]
    pub interval: SimDuration,
    /// By how much a decision has to be faster there, so that half of those who compare move. Assumed: none.
    #[serde(default)]
    pub cost: SimDuration,
    /// How much chance there is in a move, as a difference in the time of a decision. Assumed.
    #[serde(default = "NetworksFile::default_noise")]
    pub noise: SimDuration,
    /// Two or more. Metrics tell how the first one does.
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

/// The rules of a network. What is left out is as for all.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Network")]
pub struct NetworkFile {
    /// Share of the agents that begin in it, in proportion to the shares of all.
    pub share: Positive,
    /// Time that its rules add to each decision.
    pub toll: SimDuration,
    /// What its members do about wrong outcomes that seem to work.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verify: Option<VerifyFile>,
}

impl Default for NetworkFile {
    fn default() -> Self {
        NetworkFile { share: positive(1.0), toll: SimDuration::ZERO, verify: None }
    }
}
