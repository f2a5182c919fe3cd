//! An outcome with the key and the vector of its problem, and a match with such an outcome.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::format;
use crate::adjustment::{Adjustment, AdjustmentRef};
use crate::packet::PacketError;
use crate::record::Record;

/// What an agent reports about a problem that it has solved. Unlike a packet, it has no size limit.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Solution {
    /// The name of the agent. Must not be empty.
    pub agent: String,
    /// The answer, or a description of it.
    pub summary: String,
    /// The agent's confidence, from 0 to 1.
    pub confidence: f64,
    /// The recommended settings, by name. Numbers must be finite.
    pub adjustments: BTreeMap<String, Adjustment>,
    /// The outcome's lifetime in nanoseconds. With `None`, only the router's policy limits it.
    pub time_to_live_ns: Option<u64>,
}

impl Solution {
    /// Creates a solution without adjustments or a lifetime.
    pub fn new(agent: impl Into<String>, summary: impl Into<String>, confidence: f64) -> Self {
        let (agent, summary) = (agent.into(), summary.into());
        Solution { agent, summary, confidence, adjustments: BTreeMap::new(), time_to_live_ns: None }
    }

    /// Sets an adjustment.
    #[must_use]
    pub fn with<'value>(mut self, name: &str, value: impl Into<AdjustmentRef<'value>>) -> Self {
        self.adjustments.insert(name.to_owned(), value.into().into());
        self
    }

    pub(super) fn check(&self) -> Result<(), PacketError> {
        crate::packet::check_author(&self.agent, self.confidence)?;
        let is_invalid =
            |value: &Adjustment| matches!(value, Adjustment::Number(number) if !number.is_finite());
        match self.adjustments.iter().find(|(_, value)| is_invalid(value)) {
            Some((name, _)) => Err(PacketError::AdjustmentNotFinite { name: name.clone() }),
            None => Ok(()),
        }
    }
}

/// A [`Solution`] with the scope, key and vector of its problem. Cheap to clone.
#[derive(Clone, Debug, PartialEq)]
pub struct VectorOutcome {
    pub(super) content: Arc<Content>,
    pub(super) feedback: Feedback,
}

/// The fields of an outcome that never change.
#[derive(Debug, PartialEq)]
pub(super) struct Content {
    pub(super) model: Arc<str>,
    pub(super) scope: Arc<str>,
    pub(super) key: Arc<str>,
    /// Has length 1.
    pub(super) vector: Box<[f32]>,
    pub(super) solution: Solution,
    pub(super) emitted_at_ns: u64,
}

/// The reported reuses of an outcome.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Feedback {
    pub(super) record: Record,
    /// The highest cosine at which a reuse has failed, or −∞.
    pub(super) failed_cosine: f64,
}

impl Feedback {
    pub(super) const NONE: Feedback =
        Feedback { record: Record::new(0, 0), failed_cosine: f64::NEG_INFINITY };
    /// Two embeddings of one text can differ by rounding, for example in batches of different sizes.
    const COSINE_NOISE: f64 = 1e-4;

    pub(super) fn note(&mut self, cosine: f64, has_worked: bool) {
        self.record.note(has_worked);
        if !has_worked {
            self.failed_cosine = self.failed_cosine.max(cosine);
        }
    }

    /// Merges the feedback of another copy. Neither order nor repetition changes the result.
    pub(super) fn merge(&mut self, other: Feedback) {
        self.record = self.record.merged(other.record);
        self.failed_cosine = self.failed_cosine.max(other.failed_cosine);
    }

    /// Returns `true` if a problem at this cosine is nearer than all problems for which the outcome has failed.
    pub(super) fn allows(self, cosine: f64) -> bool {
        cosine > self.failed_cosine + Self::COSINE_NOISE
    }
}

impl VectorOutcome {
    /// The scope that the outcome belongs to.
    pub fn scope(&self) -> &str {
        &self.content.scope
    }

    /// The key of the solved problem, usually its text.
    pub fn key(&self) -> &str {
        &self.content.key
    }

    /// The embedding of the solved problem, scaled to length 1.
    pub fn vector(&self) -> &[f32] {
        &self.content.vector
    }

    /// What the agent has reported.
    pub fn solution(&self) -> &Solution {
        &self.content.solution
    }

    /// The emission time in nanoseconds.
    pub fn emitted_at_ns(&self) -> u64 {
        self.content.emitted_at_ns
    }

    /// The numbers of successful and failed reuses.
    pub fn record(&self) -> Record {
        self.feedback.record
    }

    /// The message for [`VectorRouter::receive`](super::VectorRouter::receive) in another process. It has the scope,
    /// key, solution and feedback, and 4 bytes for each number of the vector, so it is larger than a packet.
    pub fn encode(&self) -> Vec<u8> {
        format::encode(&self.content.model, std::slice::from_ref(self))
    }

    /// The author's confidence, updated by feedback.
    pub(super) fn merit(&self) -> f64 {
        self.record().mean(self.solution().confidence)
    }

    /// Returns `true` if this outcome replaces `other`, which has the same key. All routers choose the same one.
    pub(super) fn supersedes(&self, other: &VectorOutcome) -> bool {
        let bytes =
            |outcome: &VectorOutcome| VectorOutcome { feedback: Feedback::NONE, ..outcome.clone() }.encode();
        self.emitted_at_ns().cmp(&other.emitted_at_ns()).then_with(|| bytes(self).cmp(&bytes(other))).is_gt()
    }
}

/// A stored outcome whose problem is similar to the one that was looked up.
#[derive(Clone, Debug, PartialEq)]
pub struct Match {
    pub(super) similarity: f64,
    pub(super) outcome: VectorOutcome,
}

impl Match {
    /// The cosine between the embeddings of the two problems.
    pub fn similarity(&self) -> f64 {
        self.similarity
    }

    /// The key of the solved problem. Compare it with your problem before you reuse the solution.
    pub fn key(&self) -> &str {
        self.outcome.key()
    }

    /// What the agent has reported.
    pub fn solution(&self) -> &Solution {
        self.outcome.solution()
    }

    /// The stored outcome.
    pub fn outcome(&self) -> &VectorOutcome {
        &self.outcome
    }
}
