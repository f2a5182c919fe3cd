//! A stable sort that is compiled once.
//!
//! The standard library compiles its sort again for every type and comparison. This
//! one sorts the indexes of the items. It is slower, so it is not for inner loops.

use std::cmp::Ordering;

/// Sorts a slice, and keeps the order of equal items.
pub trait Order<T> {
    /// Has the result of `sort_by`.
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering);

    /// Has the result of `sort_by_key`.
    fn order_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        self.order_by(|one, other| key(one).cmp(&key(other)));
    }
}

impl<T> Order<T> for [T] {
    fn order_by(&mut self, compare: impl Fn(&T, &T) -> Ordering) {
        let sources = sorted_indexes(self.len(), &|one, other| compare(&self[one], &self[other]));
        permute(sources, &mut |one, other| self.swap(one, other));
    }
}

/// Returns no indexes if the items are already in order.
fn sorted_indexes(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    if (1..count).all(|index| compare(index - 1, index).is_le()) {
        return Vec::new();
    }
    let mut indexes: Vec<usize> = (0..count).collect();
    indexes.sort_by(|one, other| compare(*one, *other));
    indexes
}

/// Moves the item at `sources[index]` to `index`, along the cycles of the permutation.
fn permute(mut sources: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for first in 0..sources.len() {
        let mut index = first;
        while sources[index] != first {
            let source = std::mem::replace(&mut sources[index], index);
            swap(index, source);
            index = source;
        }
        sources[index] = index;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_short_list_gets_the_order_of_the_standard_sort() {
        for length in 0..7 {
            for code in 0..4_u32.pow(length) {
                let mut items: Vec<(u32, u32)> =
                    (0..length).map(|index| (code >> (2 * index) & 3, index)).collect();
                let mut expected = items.clone();
                expected.sort_by_key(|item| item.0);
                items.order_by_key(|item| item.0);
                assert_eq!(items, expected);
            }
        }
    }
}
