//! The top-k outcomes for one problem, best first.
//!
//! The result does not depend on the order in which outcomes are offered, so routers, buckets and peers may be queried
//! in any order. A ranking that is cleared and reused stops allocating.

use super::policy::{Outcome, Policy};
use super::signature::Signature;

/// The top-k outcomes for one problem, sorted by descending score and then by ascending number. It holds no duplicates.
#[derive(Clone, Debug)]
pub struct Ranking<P> {
    entries: Vec<Ranked<P>>,
}

#[derive(Clone, Debug)]
struct Ranked<P> {
    score: f64,
    /// The number of the outcome, which may take time to compute.
    number: u64,
    outcome: P,
}

impl<P> Default for Ranking<P> {
    fn default() -> Self {
        Ranking { entries: Vec::new() }
    }
}

impl<P: Outcome + Clone> Ranking<P> {
    /// An empty ranking.
    pub fn new() -> Self {
        Self::default()
    }

    /// An empty ranking with capacity for `k` outcomes.
    pub fn with_room(k: usize) -> Self {
        Ranking { entries: Vec::with_capacity(k) }
    }

    /// Removes all outcomes and retains the capacity.
    pub fn clear(&mut self) {
        self.entries.clear();
    }

    /// Inserts the outcome if it is among the best `k` so far, dropping the worst one if necessary. Returns `true` if
    /// it was inserted. If the ranking already holds a copy, the one with the higher score stays.
    pub fn offer(&mut self, score: f64, outcome: &P, k: usize) -> bool {
        let number = outcome.number();
        if let Some(copy) = self.entries.iter().position(|entry| entry.number == number) {
            if self.entries[copy].score >= score {
                return false;
            }
            self.entries.remove(copy);
        }
        if !self.admits(score, number, k) {
            return false;
        }
        self.entries.truncate(k - 1);
        self.entries.push(Ranked { score, number, outcome: outcome.clone() });
        // A ranking is so short that swaps take less time than a search and a call that moves memory.
        let mut entries = &mut self.entries[..];
        while let [.., before, last] = entries
            && !before.comes_before(score, number)
        {
            std::mem::swap(before, last);
            entries = entries.split_last_mut().map_or(&mut [], |(_, rest)| rest);
        }
        true
    }

    /// Offers the outcome if it applies to a problem with this signature.
    #[inline(always)]
    pub fn consider(&mut self, outcome: &P, signature: Signature, now_ns: u64, policy: &Policy) {
        if let Some(score) = policy.score(outcome, signature, now_ns)
            && self.admits(score, outcome.number(), policy.top_k)
        {
            self.offer(score, outcome, policy.top_k);
        }
    }

    /// Retains only the outcomes for which `is_kept` returns `true`.
    pub fn retain(&mut self, is_kept: impl Fn(&P) -> bool) {
        self.entries.retain(|entry| is_kept(&entry.outcome));
    }

    /// Offers every outcome in `other`.
    pub fn merge(&mut self, other: &Ranking<P>, k: usize) {
        for entry in &other.entries {
            self.offer(entry.score, &entry.outcome, k);
        }
    }

    /// Returns `true` if a new outcome with this score and number would be among the best `k` so far.
    #[inline]
    pub fn admits(&self, score: f64, number: u64, k: usize) -> bool {
        k > 0 && self.entries.get(k - 1).is_none_or(|last| !last.comes_before(score, number))
    }

    /// The top-ranked outcome.
    pub fn first(&self) -> Option<&P> {
        self.entries.first().map(|entry| &entry.outcome)
    }

    /// The outcomes with their scores, best first.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (f64, &P)> {
        self.entries.iter().map(|entry| (entry.score, &entry.outcome))
    }

    /// The number of outcomes.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns `true` if the ranking is empty.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// The unweighted mean confidence of the outcomes, or `None` if the ranking is empty.
    pub fn confidence_mean(&self) -> Option<f64> {
        let sum: f64 = self.entries.iter().map(|entry| entry.outcome.confidence()).sum();
        (!self.is_empty()).then(|| sum / self.len() as f64)
    }
}

impl<P> Ranked<P> {
    /// Whether this entry ranks above an outcome with this score and number.
    #[inline]
    fn comes_before(&self, score: f64, number: u64) -> bool {
        (self.score > score) | ((self.score == score) & (self.number < number))
    }
}
