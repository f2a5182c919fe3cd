//! The outcomes of one scope, and the search among them. Scopes share no index, so a search cannot reach another's.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BinaryHeap};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use super::outcome::{Match, VectorOutcome};
use super::sketches::Sketches;
use super::unit;

/// The number of vectors that estimate the center. A scope has no sketches before this number of insertions.
const SAMPLE_COUNT: usize = 256;
/// The squared distance that the mean may move from the center, as a fraction of the variance of the vectors.
const DRIFT_MAX_RATIO: f32 = 0.05;

/// The outcomes of one scope. A *turn* is a number that grows with each insertion and hit in the router.
#[derive(Debug, Default)]
pub(super) struct Scope {
    entries: Vec<Entry>,
    /// By key: the index in `entries` and `sketches`.
    slots: BTreeMap<Arc<str>, usize>,
    /// The keys by `Entry::queued_turn`.
    queue: BTreeMap<u64, Arc<str>>,
    sketches: Option<Sketches>,
    /// The insertions since the center was last checked.
    insertion_count: usize,
}

#[derive(Debug)]
struct Entry {
    outcome: VectorOutcome,
    queued_turn: u64,
    /// A lookup cannot reorder the queue under its read lock. It only sets this, and an eviction catches up.
    used_turn: AtomicU64,
}

impl Scope {
    pub(super) fn len(&self) -> usize {
        self.entries.len()
    }

    pub(super) fn get(&self, key: &str) -> Option<&VectorOutcome> {
        Some(&self.entries[*self.slots.get(key)?].outcome)
    }

    pub(super) fn get_mut(&mut self, key: &str) -> Option<&mut VectorOutcome> {
        Some(&mut self.entries[*self.slots.get(key)?].outcome)
    }

    /// All outcomes, each with the turn of its last use.
    pub(super) fn outcomes(&self) -> impl Iterator<Item = (u64, &VectorOutcome)> {
        self.entries.iter().map(|entry| (entry.used_turn.load(Relaxed), &entry.outcome))
    }

    /// The turn at which the first outcome of the queue was queued.
    pub(super) fn first_turn(&self) -> Option<u64> {
        self.queue.first_key_value().map(|(turn, _)| *turn)
    }

    /// Returns the key of the first outcome of the queue, if that is the least recently used. Otherwise moves the
    /// outcome to the position of its last use.
    pub(super) fn least_recent_or_requeue(&mut self) -> Option<Arc<str>> {
        let first = self.queue.first_entry()?;
        let entry = &mut self.entries[self.slots[first.get()]];
        if *entry.used_turn.get_mut() == entry.queued_turn {
            return Some(Arc::clone(first.get()));
        }
        entry.queued_turn = *entry.used_turn.get_mut();
        let key = first.remove();
        self.queue.insert(entry.queued_turn, key);
        None
    }

    /// Adds an outcome whose key is new.
    pub(super) fn insert(&mut self, outcome: VectorOutcome, turn: u64) {
        self.slots.insert(Arc::clone(&outcome.content.key), self.entries.len());
        self.queue.insert(turn, Arc::clone(&outcome.content.key));
        if let Some(sketches) = &mut self.sketches {
            sketches.push(outcome.vector());
        }
        self.entries.push(Entry { outcome, queued_turn: turn, used_turn: AtomicU64::new(turn) });
        self.insertion_count += 1;
        if self.len() >= SAMPLE_COUNT && self.insertion_count >= SAMPLE_COUNT.max(self.len() / 4) {
            self.insertion_count = 0;
            self.follow_mean();
        }
    }

    pub(super) fn remove(&mut self, key: &str) -> Option<VectorOutcome> {
        let slot = self.slots.remove(key)?;
        let entry = self.entries.swap_remove(slot);
        self.queue.remove(&entry.queued_turn);
        if let Some(sketches) = &mut self.sketches {
            sketches.swap_remove(slot);
        }
        if let Some(moved) = self.entries.get(slot) {
            self.slots.insert(Arc::clone(&moved.outcome.content.key), slot);
        }
        Some(entry.outcome)
    }

    /// Sketches all vectors around their mean, unless the current center is near it.
    fn follow_mean(&mut self) {
        let stride = self.len() / SAMPLE_COUNT;
        let sample: Vec<&[f32]> =
            self.entries.iter().step_by(stride).map(|entry| entry.outcome.vector()).collect();
        let mut mean = vec![0.0; sample[0].len()];
        for vector in &sample {
            mean.iter_mut().zip(*vector).for_each(|(mean, number)| *mean += number / sample.len() as f32);
        }
        let squares = sample.iter().map(|vector| unit::squared_distance(vector, &mean));
        let drift_max = DRIFT_MAX_RATIO * squares.sum::<f32>() / sample.len() as f32 + f32::EPSILON;
        let has_drifted = |sketches: &Sketches| unit::squared_distance(sketches.center(), &mean) > drift_max;
        if self.sketches.as_ref().is_none_or(has_drifted) {
            let mut sketches = Sketches::around(mean);
            self.entries.iter().for_each(|entry| sketches.push(entry.outcome.vector()));
            self.sketches = Some(sketches);
        }
    }

    /// The best `count` live outcomes with a cosine of at least `cosine_min`, best first. The best is used at `turn`.
    pub(super) fn nearest(
        &self,
        vector: &[f32],
        cosine_min: f64,
        count: usize,
        turn: u64,
        is_alive: impl Fn(&VectorOutcome) -> bool,
    ) -> Vec<Match> {
        let mut best = BinaryHeap::new();
        let mut floor = cosine_min;
        let mut visit = |slot: usize| {
            let entry = &self.entries[slot];
            let similarity = unit::unit_cosine(vector, entry.outcome.vector());
            if similarity >= floor && entry.outcome.feedback.allows(similarity) && is_alive(&entry.outcome) {
                best.push(Candidate { similarity, entry });
                if best.len() > count {
                    best.pop();
                }
                if best.len() == count {
                    floor = best.peek().map_or(floor, |worst| worst.similarity);
                }
            }
            floor
        };
        match &self.sketches {
            Some(sketches) => sketches.search(vector, cosine_min, visit),
            None => (0..self.len()).for_each(|slot| _ = visit(slot)),
        }
        let best = best.into_sorted_vec();
        if let Some(first) = best.first() {
            first.entry.used_turn.fetch_max(turn, Relaxed);
        }
        best.iter()
            .map(|one| Match { similarity: one.similarity, outcome: one.entry.outcome.clone() })
            .collect()
    }
}

/// A match during a search. The best is the smallest: by similarity, then by merit, then the newest, then by key.
struct Candidate<'scope> {
    similarity: f64,
    entry: &'scope Entry,
}

impl Ord for Candidate<'_> {
    fn cmp(&self, other: &Self) -> Ordering {
        let (own, others) = (&self.entry.outcome, &other.entry.outcome);
        (other.similarity.total_cmp(&self.similarity))
            .then_with(|| others.merit().total_cmp(&own.merit()))
            .then_with(|| others.emitted_at_ns().cmp(&own.emitted_at_ns()))
            .then_with(|| own.key().cmp(others.key()))
    }
}

impl PartialOrd for Candidate<'_> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Candidate<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Candidate<'_> {}
