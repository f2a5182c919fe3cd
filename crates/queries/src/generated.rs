//! Replays the queries of the generator, as `replay` does the real ones.

use ceiling_core::random::{QueryGenerator, QueryMix};

use crate::replay::{Curves, add_run, repeats};
use crate::{ByThreshold, THRESHOLDS};

/// What the replays of generated queries show.
#[derive(Debug, Default)]
pub(crate) struct Generated {
    pub(crate) curves: Curves,
    /// The distance on the line of each hit from the query that it reuses.
    pub(crate) distances: ByThreshold<Vec<f64>>,
    /// The number of those hits that have another answer.
    wrong_counts: ByThreshold<usize>,
}

impl Generated {
    /// Replays `count` queries, with more seeds if they are few.
    pub(crate) fn new(mix: QueryMix, count: usize) -> Generated {
        let (mut generated, seed_count) = (Generated::default(), (60_000 / count as u64).clamp(2, 200));
        for seed in 0..seed_count {
            let generator = QueryGenerator::new(mix, seed);
            let positions = positions(&generator, count);
            let answers: Vec<Option<u64>> = positions.iter().map(|at| generator.answer(*at)).collect();
            let line = Line::new(&positions);
            for (index, threshold) in THRESHOLDS.into_iter().enumerate() {
                let sources = line.replay(mix.radius_at_cosine(threshold));
                add_run(&mut generated.curves.hits[index], sources.iter().map(Option::is_some), seed_count);
                for (query, source) in
                    sources.into_iter().enumerate().filter_map(|(one, hit)| Some((one, hit?)))
                {
                    generated.distances[index].push(source.0);
                    generated.wrong_counts[index] += usize::from(answers[query] != answers[source.1]);
                }
            }
            let texts: Vec<u64> = positions.iter().map(|position| position.to_bits()).collect();
            add_run(&mut generated.curves.identical, repeats(texts.chunks(1)), seed_count);
        }
        generated
    }

    /// The fraction of the hits at a threshold that are wrong; `None` without hits.
    pub(crate) fn wrong_ratio(&self, threshold_index: usize) -> Option<f64> {
        let hit_count = self.distances[threshold_index].len();
        (hit_count > 0).then(|| self.wrong_counts[threshold_index] as f64 / hit_count as f64)
    }
}

/// The positions of the first `count` queries.
pub(crate) fn positions(generator: &QueryGenerator, count: usize) -> Vec<f64> {
    (0..count as u64).map(|index| generator.position(index)).collect()
}

/// Queries in the order of their positions.
struct Line {
    /// The position and the index of each query.
    points: Vec<(f64, usize)>,
    /// For each query, its index in `points`.
    ranks: Vec<usize>,
}

impl Line {
    fn new(positions: &[f64]) -> Line {
        let mut points: Vec<(f64, usize)> = positions.iter().copied().zip(0..).collect();
        points.sort_unstable_by_key(|(position, index)| (position.to_bits(), *index));
        let mut ranks = vec![0; points.len()];
        points.iter().enumerate().for_each(|(rank, (_, index))| ranks[*index] = rank);
        Line { points, ranks }
    }

    /// For each query, the distance and the index of the nearest stored query within `radius`.
    fn replay(&self, radius: f64) -> Vec<Option<(f64, usize)>> {
        let mut nearest: Vec<Option<(f64, usize)>> = vec![None; self.points.len()];
        let visit = |rank: &usize| {
            if nearest[*rank].is_none() {
                let (position, index) = self.points[*rank];
                let distance = |other: usize| (self.points[other].0 - position).abs();
                let below = (0..*rank).rev().take_while(|other| distance(*other) <= radius);
                let above = (rank + 1..self.points.len()).take_while(|other| distance(*other) <= radius);
                for other in below.chain(above) {
                    if nearest[other].is_none_or(|(best, _)| distance(other) < best) {
                        nearest[other] = Some((distance(other), index));
                    }
                }
            }
            nearest[*rank]
        };
        self.ranks.iter().map(visit).collect()
    }
}
