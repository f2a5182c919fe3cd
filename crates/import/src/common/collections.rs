//! Sorts, groups and selects items.

use std::collections::{BTreeMap, BTreeSet};

/// The last of the items with the highest `key`.
pub(crate) fn highest<T>(items: impl IntoIterator<Item = T>, key: impl Fn(&T) -> f64) -> Option<T> {
    items.into_iter().max_by(|one, other| key(one).total_cmp(&key(other)))
}

/// The first of the items with the lowest `key`.
pub(crate) fn lowest<T>(items: impl IntoIterator<Item = T>, key: impl Fn(&T) -> f64) -> Option<T> {
    items.into_iter().min_by(|one, other| key(one).total_cmp(&key(other)))
}

pub(crate) fn sorted<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut all: Vec<T> = items.collect();
    all.sort_unstable();
    all
}

pub(crate) fn ascending(mut values: Vec<f64>) -> Vec<f64> {
    values.sort_unstable_by(f64::total_cmp);
    values
}

/// The different items, in ascending order.
pub(crate) fn distinct<T: Ord>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut all = sorted(items);
    all.dedup();
    all
}

/// The most of the sorted `times_ns` in any window whose length `fits`.
pub(crate) fn most_within(times_ns: &[i64], fits: impl Fn(i64) -> bool) -> usize {
    let count_from = |first: usize| times_ns[first..].partition_point(|ns| fits(ns - times_ns[first]));
    (0..times_ns.len()).map(count_from).max().unwrap_or(0)
}

pub(crate) fn grouped<K: Ord, V>(pairs: impl Iterator<Item = (K, V)>) -> BTreeMap<K, Vec<V>> {
    let mut groups: BTreeMap<K, Vec<V>> = BTreeMap::new();
    pairs.for_each(|(key, value)| groups.entry(key).or_default().push(value));
    groups
}

/// The keys that win. `wins` gets the number of a key's votes that are `true`, and the number of all its votes.
pub(crate) fn elected<K: Ord>(
    votes: impl IntoIterator<Item = (K, bool)>,
    wins: fn(f64, f64) -> bool,
) -> BTreeSet<K> {
    let mut tallies: BTreeMap<K, Tally> = BTreeMap::new();
    for (key, is_for) in votes {
        let tally = tallies.entry(key).or_default();
        tally.for_count += f64::from(is_for);
        tally.count += 1.0;
    }
    tallies.into_iter().filter(|(_, tally)| wins(tally.for_count, tally.count)).map(|(key, _)| key).collect()
}

/// The votes on one key.
#[derive(Default)]
struct Tally {
    for_count: f64,
    count: f64,
}
