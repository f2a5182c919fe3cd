//! A large store of outcomes that finds those of similar problems, as a vector index does.

use std::collections::BTreeMap;

use ceiling_outcome::{LruCache, Outcome, OutcomeIndex, Ranking};

use super::matcher::Matcher;
use super::{Filed, Packet, Problem};

/// The outcomes of a shared store or a hub. The least recently used one is evicted first.
#[derive(Clone, Debug)]
pub(crate) struct OutcomeStore {
    matcher: Matcher,
    index: Index,
}

#[derive(Clone, Debug)]
enum Index {
    Signatures(Box<OutcomeIndex<Packet>>),
    Queries(QueryIndex),
}

/// The outcomes of generated queries.
#[derive(Clone, Debug)]
struct QueryIndex {
    /// By number.
    packets: LruCache<Packet>,
    /// A copy of each packet that is not known to have expired, by its position and number, so that a search reads
    /// neighboring memory. The bits of positive numbers sort as the numbers do.
    line: BTreeMap<(u64, u64), Packet>,
    /// A reusable buffer for the expired entries that a search passes.
    expired: Vec<(u64, u64)>,
}

impl OutcomeStore {
    /// An empty store with the capacity of `matcher`.
    pub(crate) fn new(matcher: Matcher) -> Self {
        let index = match matcher.radius() {
            None => Index::Signatures(Box::default()),
            Some(_) => Index::Queries(QueryIndex {
                packets: LruCache::new(),
                line: BTreeMap::new(),
                expired: Vec::new(),
            }),
        };
        OutcomeStore { matcher, index }
    }

    /// The number of outcomes, including expired ones.
    pub(crate) fn len(&self) -> usize {
        match &self.index {
            Index::Signatures(index) => index.len(),
            Index::Queries(index) => index.packets.len(),
        }
    }

    /// Adds an outcome. If the store already has it, only merges the copy's reuse feedback.
    pub(crate) fn insert(&mut self, packet: Packet) -> Filed {
        match &mut self.index {
            Index::Signatures(index) => Filed::into_index(index, packet, &self.matcher.policy),
            Index::Queries(index) => index.insert(packet, self.matcher.policy.capacity),
        }
    }

    /// Adds the best outcomes for `problem` to `ranking`.
    pub(crate) fn rank(&mut self, problem: Problem, now_ns: u64, ranking: &mut Ranking<Packet>) {
        match &mut self.index {
            Index::Signatures(index) => index.rank(problem.signature, now_ns, &self.matcher.policy, ranking),
            Index::Queries(index) => index.rank(&self.matcher, problem, now_ns, ranking),
        }
    }

    /// Marks an outcome as the most recently used.
    pub(crate) fn touch(&mut self, packet: &Packet) {
        match &mut self.index {
            Index::Signatures(index) => index.touch(packet.number()),
            Index::Queries(index) => index.packets.touch(packet.number()),
        }
    }
}

impl QueryIndex {
    fn insert(&mut self, packet: Packet, capacity: usize) -> Filed {
        if let Some(known) = self.packets.get_mut(packet.number()) {
            *known = known.recording(known.record().merged(packet.record()));
            if let Some(copy) = self.line.get_mut(&entry(known)) {
                *copy = *known;
            }
            return Filed::default();
        }
        let evicted = if self.packets.len() >= capacity { self.packets.remove_oldest() } else { None };
        if let Some(evicted) = &evicted {
            self.line.remove(&entry(evicted));
        }
        self.packets.put(packet.number(), packet);
        self.line.insert(entry(&packet), packet);
        Filed::of(&packet, evicted.as_ref())
    }

    /// Considers the nearest `top_k` live outcomes on each side of the query.
    fn rank(&mut self, matcher: &Matcher, problem: Problem, now_ns: u64, ranking: &mut Ranking<Packet>) {
        let QueryIndex { line, expired, .. } = self;
        let radius = matcher.radius().unwrap_or_default();
        let is_near =
            |(_, packet): &(_, &Packet)| (packet.problem().position() - problem.position()).abs() <= radius;
        // Returns whether the entry is live.
        let mut consider = |(entry, packet): &(&(u64, u64), &Packet)| {
            let is_alive = matcher.policy.is_alive(*packet, now_ns);
            if is_alive {
                matcher.consider(ranking, packet, problem, now_ns);
            } else {
                expired.push(**entry);
            }
            is_alive
        };
        let last = matcher.policy.top_k.saturating_sub(1);
        line.range(..(problem.id, 0)).rev().take_while(is_near).filter(&mut consider).nth(last);
        line.range((problem.id, 0)..).take_while(is_near).filter(&mut consider).nth(last);
        for entry in expired.drain(..) {
            line.remove(&entry);
        }
    }
}

fn entry(packet: &Packet) -> (u64, u64) {
    (packet.problem().id, packet.number())
}
