//! A large store of outcomes that finds those of similar problems, as a vector index does.

use std::collections::BTreeSet;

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
    /// The position and the number of each packet that is not known to have expired. The bits of positive numbers sort
    /// as the numbers do.
    line: BTreeSet<(u64, u64)>,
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
                line: BTreeSet::new(),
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
            return Filed::default();
        }
        let evicted = if self.packets.len() >= capacity { self.packets.remove_oldest() } else { None };
        if let Some(evicted) = &evicted {
            self.line.remove(&entry(evicted));
        }
        self.packets.put(packet.number(), packet);
        self.line.insert(entry(&packet));
        Filed::of(&packet, evicted.as_ref())
    }

    /// Considers the nearest `top_k` live outcomes on each side of the query.
    fn rank(&mut self, matcher: &Matcher, problem: Problem, now_ns: u64, ranking: &mut Ranking<Packet>) {
        let QueryIndex { packets, line, expired } = self;
        let radius = matcher.radius().unwrap_or_default();
        let is_near = |(bits, _): &&(u64, u64)| (f64::from_bits(*bits) - problem.position()).abs() <= radius;
        // Returns whether the entry is live.
        let mut consider = |entry: &&(u64, u64)| {
            let packet = packets.get(entry.1).filter(|packet| matcher.policy.is_alive(*packet, now_ns));
            match packet {
                Some(packet) => matcher.consider(ranking, packet, problem, now_ns),
                None => expired.push(**entry),
            }
            packet.is_some()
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
