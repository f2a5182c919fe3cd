//! Finds all pairs of queries that match at the lowest threshold, and replays queries on them.

use std::cmp::Reverse;

use multiversion::multiversion;

use crate::THRESHOLDS;
use crate::embedding::cosine;

/// The most matching pairs that are stored, with 8 bytes each. Any 5,000 queries have fewer.
const PAIR_COUNT_MAX: usize = 12_500_000;
/// The number of vectors that stay in the processor's cache while all earlier ones pass by.
const BLOCK_SIZE: usize = 32;
/// The level of a cosine of 1.
const LEVEL_COUNT: f64 = 60_000.0;

/// A query that is similar to another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Match {
    /// The cosine, in steps of 1 ÷ [`LEVEL_COUNT`].
    level: u16,
    index: u16,
}

impl Match {
    pub(crate) fn index(self) -> usize {
        self.index.into()
    }

    pub(crate) fn cosine(self) -> f64 {
        f64::from(self.level) / LEVEL_COUNT
    }
}

/// The matches of each query, the most similar first.
#[derive(Debug)]
pub(crate) struct Neighbors(Vec<Vec<Match>>);

impl Neighbors {
    /// Compares as many of the first vectors as the limit on pairs allows.
    pub(crate) fn among_first(vectors: &[&[i16]]) -> Neighbors {
        let (mut lists, mut pair_count) = (Vec::new(), 0);
        while lists.len() < vectors.len() && pair_count < PAIR_COUNT_MAX {
            let (start, end) = (lists.len(), vectors.len().min(lists.len() + BLOCK_SIZE));
            lists.resize(end, Vec::new());
            pair_count += compare_block(&vectors[..end], start, &mut lists);
        }
        lists.iter_mut().for_each(|list| list.sort_unstable_by_key(|one| Reverse(*one)));
        Neighbors(lists)
    }

    pub(crate) fn query_count(&self) -> usize {
        self.0.len()
    }

    /// For each query in `order`, the stored query that it reuses; `None` if it is stored itself.
    pub(crate) fn replay(&self, order: &[usize], threshold: f64) -> Vec<Option<Match>> {
        // A stored query announces itself to its neighbors. That is fast in a dense cluster, of which few are stored.
        let (mut best, level_min) = (vec![None; self.0.len()], level(threshold));
        let visit = |index: &usize| {
            if best[*index].is_none() {
                for neighbor in self.0[*index].iter().take_while(|neighbor| neighbor.level >= level_min) {
                    let offered = Some(Match { level: neighbor.level, index: *index as u16 });
                    best[neighbor.index()] = best[neighbor.index()].max(offered);
                }
            }
            best[*index]
        };
        order.iter().map(visit).collect()
    }
}

/// Compares each vector from `start` on with all before it, and returns the number of matches.
#[multiversion(targets("x86_64+avx2"))]
fn compare_block(vectors: &[&[i16]], start: usize, lists: &mut [Vec<Match>]) -> usize {
    let mut count = 0;
    for (earlier, vector) in vectors.iter().enumerate() {
        for later in start.max(earlier + 1)..vectors.len() {
            let cosine = cosine(vector, vectors[later]);
            if cosine >= THRESHOLDS[0] {
                lists[earlier].push(Match { level: level(cosine), index: later as u16 });
                lists[later].push(Match { level: level(cosine), index: earlier as u16 });
                count += 1;
            }
        }
    }
    count
}

fn level(cosine: f64) -> u16 {
    (cosine * LEVEL_COUNT + 0.5) as u16
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::embedding::unit_vector;

    #[test]
    fn a_query_reuses_the_most_similar_stored_query_and_is_then_not_stored() {
        let at =
            |degrees: f64| unit_vector(&[libm::cos(degrees.to_radians()), libm::sin(degrees.to_radians())]);
        let vectors = [0.0, 50.0, 30.0, 80.0, 110.0].map(|degrees| at(degrees).expect("a direction"));
        let neighbors = Neighbors::among_first(&vectors.each_ref().map(Vec::as_slice));
        let sources = neighbors.replay(&[0, 1, 2, 3, 4], 0.85).into_iter().map(|hit| hit.map(Match::index));
        assert_eq!(sources.collect::<Vec<_>>(), [None, None, Some(1), Some(1), None]);
    }
}
