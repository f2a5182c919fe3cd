//! A large store of outcomes that finds those of similar problems, as a vector index does.

mod query_index;
mod use_order;

use ceiling_outcome::{Outcome, OutcomeIndex, Ranking};

use self::query_index::QueryIndex;
use super::matcher::{Matcher, Moment};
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
    Queries(Box<QueryIndex>),
}

impl OutcomeStore {
    /// An empty store with the capacity of `matcher`.
    pub(crate) fn new(matcher: Matcher) -> Self {
        let index = match matcher.radius() {
            None => Index::Signatures(Box::default()),
            Some(radius) => Index::Queries(Box::new(QueryIndex::new(radius))),
        };
        OutcomeStore { matcher, index }
    }

    /// The number of outcomes, including expired ones.
    pub(crate) fn len(&self) -> usize {
        match &self.index {
            Index::Signatures(index) => index.len(),
            Index::Queries(index) => index.len(),
        }
    }

    /// Adds an outcome. If the store already has it, only merges the copy's reuse feedback.
    pub(crate) fn insert(&mut self, packet: Packet) -> Filed {
        match &mut self.index {
            Index::Signatures(index) => Filed::into_index(index, packet, &self.matcher.policy),
            Index::Queries(index) => index.insert(packet, &self.matcher),
        }
    }

    /// Adds the best outcomes for `problem` to `ranking`.
    pub(crate) fn rank(&mut self, problem: Problem, moment: Moment, ranking: &mut Ranking<Packet>) {
        match &mut self.index {
            Index::Signatures(index) => {
                let is_alive = |packet: &Packet| self.matcher.is_alive(packet, moment);
                index.rank_alive(problem.signature, &self.matcher.policy, ranking, is_alive);
            }
            Index::Queries(index) => index.rank(&self.matcher, problem, moment, ranking),
        }
    }

    /// Marks the outcomes that the last call of [`OutcomeStore::rank`] has put into `ranking` as the most recently used.
    pub(crate) fn touch(&mut self, ranking: &Ranking<Packet>) {
        for (_, packet) in ranking.iter() {
            match &mut self.index {
                Index::Signatures(index) => index.touch(packet.number()),
                Index::Queries(index) => index.touch(packet.number()),
            }
        }
    }
}
