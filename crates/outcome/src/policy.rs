//! The `Outcome` trait, and the policy that filters and scores outcomes.

use super::record::Record;
use super::signature::Signature;

/// The result of solving a problem: a full [`super::OutcomePacket`], or a smaller stand-in such as a simulation uses.
pub trait Outcome {
    /// The outcome's ID. Outcomes with the same number are copies of each other.
    fn number(&self) -> u64;

    /// The similarity signature of the problem. It must not change while the outcome is stored.
    fn signature(&self) -> Signature;

    /// The author's confidence, from 0 to 1. It must not change while the outcome is stored.
    fn confidence(&self) -> f64;

    /// The reuse counts known to this copy. While the outcome is stored, only [`super::OutcomeRouter::update`] and
    /// [`super::OutcomeIndex::update`] may change them.
    #[inline]
    fn record(&self) -> Record {
        Record::default()
    }

    /// Returns the outcome with these reuse counts. The default implementation ignores them.
    #[must_use]
    fn recording(self, _record: Record) -> Self
    where
        Self: Sized,
    {
        self
    }

    /// The estimated probability that a reuse succeeds. It starts at the author's confidence, and approaches the
    /// observed success rate as reuses are reported.
    #[inline]
    fn merit(&self) -> f64 {
        self.record().mean(self.confidence())
    }

    /// The emission time in nanoseconds, on a clock that all readers share.
    fn emitted_at_ns(&self) -> u64;

    /// The lifetime that the author set, in nanoseconds. With `None`, only the policy limits it.
    fn time_to_live_ns(&self) -> Option<u64> {
        None
    }
}

/// Determines which outcomes apply to a problem, how they are ranked, and how many are stored.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Policy {
    /// The minimum similarity, from 0 to 1, at which an outcome applies to a problem.
    pub similarity_min: f64,
    /// The maximum number of outcomes that a query returns.
    pub top_k: usize,
    /// κ, the penalty for dissimilarity; at least 0. The score is merit × max(0, 1 − κ (1 − similarity)).
    pub similarity_weight: f64,
    /// The age in nanoseconds at which an outcome expires. With `None`, the policy sets no age limit.
    pub time_to_live_ns: Option<u64>,
    /// The maximum number of outcomes that a router stores. The oldest is evicted first.
    pub capacity: usize,
}

impl Default for Policy {
    /// Allows 9 of 64 bits to differ, returns the best 5 outcomes, stores 256, and sets no age limit.
    fn default() -> Self {
        Policy {
            similarity_min: 0.85,
            top_k: 5,
            similarity_weight: 2.0,
            time_to_live_ns: None,
            capacity: 256,
        }
    }
}

impl Policy {
    /// The factor that scales an outcome's merit at this similarity: max(0, 1 − κ (1 − similarity)).
    #[inline]
    pub fn similarity_factor(&self, similarity: f64) -> f64 {
        (1.0 - self.similarity_weight * (1.0 - similarity)).max(0.0)
    }

    /// The score of `outcome` for a problem with this signature at `now_ns`, from 0 to the outcome's merit. Returns
    /// `None` if the problem is too different or the outcome has expired.
    #[inline]
    pub fn score(&self, outcome: &impl Outcome, signature: Signature, now_ns: u64) -> Option<f64> {
        let similarity = outcome.signature().similarity(signature);
        let applies = similarity >= self.similarity_min && self.is_alive(outcome, now_ns);
        applies.then(|| outcome.merit() * self.similarity_factor(similarity))
    }

    /// Returns `true` if the outcome is younger than both its own time to live and the policy's. An outcome with an
    /// emission time after `now_ns`, due to clock skew, has age zero.
    #[inline]
    pub fn is_alive(&self, outcome: &impl Outcome, now_ns: u64) -> bool {
        let age_ns = now_ns.saturating_sub(outcome.emitted_at_ns());
        let is_younger = |time_to_live_ns: Option<u64>| time_to_live_ns.is_none_or(|limit| age_ns < limit);
        is_younger(self.time_to_live_ns) && is_younger(outcome.time_to_live_ns())
    }

    /// The largest Hamming distance that satisfies `similarity_min`, or `None` if even identical signatures do not.
    pub fn distance_max(&self) -> Option<u32> {
        let is_similar = |distance: &u32| Signature::similarity_at(*distance) >= self.similarity_min;
        (0..=Signature::BITS).take_while(is_similar).last()
    }
}
