//! Replays the sample in random orders, and measures how the hits grow with the number of queries.

use std::collections::BTreeSet;

use ceiling_core::random::mixed;

use crate::sample::{Member, Sample};
use crate::{ByThreshold, THRESHOLDS};

/// The rates are measured after these fractions of the sample, as divisors.
const DIVISORS: [usize; 6] = [50, 20, 10, 5, 2, 1];

/// The index of the whole sample in a [`Curve`].
pub(crate) const WHOLE: usize = DIVISORS.len() - 1;
/// The index of its first half.
pub(crate) const HALF: usize = WHOLE - 1;

/// For each of [`sizes`], a fraction of that many first queries.
pub(crate) type Curve = [f64; DIVISORS.len()];

/// The numbers of queries after which a replay of `count` queries is measured.
pub(crate) fn sizes(count: usize) -> [usize; DIVISORS.len()] {
    DIVISORS.map(|divisor| (count / divisor).max(2))
}

/// Adds the fractions of `flags` that are true to a mean over `run_count` runs.
pub(crate) fn add_run(curve: &mut Curve, flags: impl Iterator<Item = bool>, run_count: u64) {
    let flags: Vec<bool> = flags.collect();
    for (mean, size) in curve.iter_mut().zip(sizes(flags.len())) {
        *mean += flags[..size].iter().filter(|flag| **flag).count() as f64 / size as f64 / run_count as f64;
    }
}

/// How often queries match.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Curves {
    pub(crate) hits: ByThreshold<Curve>,
    /// The queries that are identical to an earlier one.
    pub(crate) identical: Curve,
}

/// The hits at one threshold, as means over the orders.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Hits {
    pub(crate) count: f64,
    /// The hits between different queries, by the highest threshold that their cosine reaches.
    pub(crate) by_band: ByThreshold<f64>,
    /// The hits in which both queries have labels.
    pub(crate) labeled_count: f64,
    /// Those of them without a common label.
    pub(crate) wrong_count: f64,
}

/// What the replays of a sample show.
#[derive(Debug, Default)]
pub(crate) struct Measured {
    pub(crate) curves: Curves,
    pub(crate) hits: ByThreshold<Hits>,
    /// Those of them in the first half of the replays.
    pub(crate) early_hits: ByThreshold<Hits>,
    /// Among only the labeled queries, those whose answer an earlier one had.
    pub(crate) known: Curve,
}

impl Measured {
    pub(crate) fn new(sample: &Sample) -> Measured {
        let (mut measured, members) = (Measured::default(), &sample.members);
        let order_count = (100_000 / members.len() as u64).clamp(16, 64);
        for seed in 0..order_count {
            let order = shuffled(members.len(), seed);
            for (index, threshold) in THRESHOLDS.into_iter().enumerate() {
                let sources = sample.neighbors.replay(&order, threshold);
                add_run(&mut measured.curves.hits[index], sources.iter().map(Option::is_some), order_count);
                for (position, (query, source)) in order.iter().zip(sources).enumerate() {
                    let Some(source) = source else { continue };
                    let (pair, weight) =
                        ([&members[*query], &members[source.index()]], 1.0 / order_count as f64);
                    measured.hits[index].add(pair, source.cosine(), weight);
                    if position < order.len() / 2 {
                        measured.early_hits[index].add(pair, source.cosine(), weight);
                    }
                }
            }
            let ordered = || order.iter().map(|index| &members[*index]);
            let identities = ordered().map(|member| std::slice::from_ref(&member.identity));
            add_run(&mut measured.curves.identical, repeats(identities), order_count);
            if sample.labeled_count() > 1 {
                let labels = ordered().map(|member| &member.labels[..]).filter(|labels| !labels.is_empty());
                add_run(&mut measured.known, repeats(labels), order_count);
            }
        }
        measured
    }
}

impl Hits {
    fn add(&mut self, [query, source]: [&Member; 2], cosine: f64, weight: f64) {
        self.count += weight;
        if query.identity != source.identity {
            self.by_band[band(cosine)] += weight;
        }
        if !query.labels.is_empty() && !source.labels.is_empty() {
            self.labeled_count += weight;
            if !query.labels.iter().any(|label| source.labels.binary_search(label).is_ok()) {
                self.wrong_count += weight;
            }
        }
    }
}

/// The index of the highest threshold that `cosine` reaches, or else of the lowest.
pub(crate) fn band(cosine: f64) -> usize {
    THRESHOLDS.iter().rposition(|threshold| cosine >= *threshold).unwrap_or(0)
}

/// For each set, whether it overlaps an earlier one.
pub(crate) fn repeats<'a>(sets: impl Iterator<Item = &'a [u64]>) -> impl Iterator<Item = bool> {
    let mut seen = BTreeSet::new();
    sets.map(move |set| {
        let is_repeat = set.iter().any(|one| seen.contains(one));
        seen.extend(set.iter().copied());
        is_repeat
    })
}

/// The indexes below `count`, in random order.
pub(crate) fn shuffled(count: usize, seed: u64) -> Vec<usize> {
    let (mut order, key): (Vec<usize>, _) = ((0..count).collect(), mixed(2, seed));
    order.sort_by_cached_key(|index| mixed(key, *index as u64));
    order
}
