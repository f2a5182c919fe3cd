//! The `[workload.queries]` table, and its presets.

use std::num::NonZeroU32;

use ceiling_core::quantities::{Number, Share};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Tasks that repeat and resemble each other as real queries do. `knowledge.threshold` is then a cosine. Name a
/// `preset`, or let `ceiling import` fit the other keys to your own queries. Angles are in degrees.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Queries")]
pub struct QueriesFile {
    /// The fit to a public set of queries, which provides all keys that are unset. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preset: Option<QueryPreset>,
    /// The median of the text numbers. With more texts, fewer queries repeat. Required without a preset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub texts: Option<Number>,
    /// The standard deviation of the logarithm of the text numbers. Required without a preset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub spread: Option<Number>,
    /// The angle that two queries gain when a long distance between their numbers grows by the factor e. Required
    /// without a preset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub step: Option<Number>,
    /// The unit of that distance. Required without a preset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub near: Option<Number>,
    /// The angle between unrelated queries. Required without a preset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub far: Option<Number>,
    /// The angle within which queries tend to have the same answer. Default: wrong answers are unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reach: Option<Number>,
    /// The fraction of the texts whose answer differs from that of their neighbors. Required with `reach`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub stray: Option<Share>,
    /// The median of the answer numbers. With more answers, less work is redundant. Default: redundant work is unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub answers: Option<Number>,
    /// The number of real queries to which these keys were fitted. It affects no run. Default: not stated.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sample: Option<NonZeroU32>,
}

/// A fit to 5,000 real queries with the embeddings of all-MiniLM-L6-v2.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum QueryPreset {
    /// Questions to a bank's support desk: BANKING77 (Casanueva et al. 2020).
    SupportDesk,
    /// Requests to a voice assistant: CLINC150 (Larson et al. 2019).
    Assistant,
    /// Factual questions to a search engine: Natural Questions (Kwiatkowski et al. 2019).
    FactualQuestions,
    /// Popular searches on one subject, without answers: Microsoft's Bing Coronavirus Query Set, January 2020.
    SearchLog,
}

impl QueryPreset {
    /// Each preset, with its name in a scenario.
    const NAMED: [(QueryPreset, &'static str); 4] = [
        (QueryPreset::SupportDesk, "support_desk"),
        (QueryPreset::Assistant, "assistant"),
        (QueryPreset::FactualQuestions, "factual_questions"),
        (QueryPreset::SearchLog, "search_log"),
    ];

    /// The overrides that replace the queries with each other preset.
    pub fn alternatives(self) -> impl Iterator<Item = String> {
        let others = Self::NAMED.into_iter().filter(move |(preset, _)| *preset != self);
        others.map(|(_, name)| format!("workload.queries={{ preset = '{name}' }}"))
    }

    /// The name in sentences.
    pub fn label(self) -> &'static str {
        match self {
            QueryPreset::SupportDesk => "a support desk's queries",
            QueryPreset::Assistant => "requests to an assistant",
            QueryPreset::FactualQuestions => "factual questions",
            QueryPreset::SearchLog => "a search log",
        }
    }
}

const PRESET_SAMPLE_COUNT: u32 = 5_000;

impl QueriesFile {
    /// The table, with the values of its preset for all keys that are unset.
    pub(crate) fn with_preset(self) -> QueriesFile {
        let Some(preset) = self.preset else { return self };
        let (of_texts, of_answers) = match preset {
            QueryPreset::SupportDesk => ([1.64e6, 2.11, 5.44, 4.13, 77.6], Some([48.8, 0.0154, 26.9])),
            QueryPreset::Assistant => ([1.14e8, 2.86, 6.25, 100.0, 85.4], Some([56.4, 0.00186, 76.1])),
            QueryPreset::FactualQuestions => ([4.46e8, 3.5, 9.06, 100.0, 89.0], Some([40.1, 0.212, 2900.0])),
            QueryPreset::SearchLog => ([733.0, 1.28, 9.04, 0.246, 54.7], None),
        };
        let [texts, spread, step, near, far] = of_texts.map(Number::new);
        let is_unchanged = self == QueriesFile { preset: self.preset, ..QueriesFile::default() };
        QueriesFile {
            preset: self.preset,
            texts: self.texts.or(texts),
            spread: self.spread.or(spread),
            step: self.step.or(step),
            near: self.near.or(near),
            far: self.far.or(far),
            reach: self.reach.or_else(|| Number::new(of_answers?[0])),
            stray: self.stray.or_else(|| Share::new(of_answers?[1])),
            answers: self.answers.or_else(|| Number::new(of_answers?[2])),
            sample: self.sample.or(NonZeroU32::new(PRESET_SAMPLE_COUNT).filter(|_| is_unchanged)),
        }
    }
}
