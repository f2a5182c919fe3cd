//! The reuse counts of each author's outcomes.

use super::record::Record;

/// The reuse counts of each author's outcomes. An author is identified by an `A`, such as an agent number or the hash
/// of a name.
#[derive(Clone, Debug)]
pub struct Reputations<A = u64> {
    /// Sorted by author.
    records: Vec<(A, Record)>,
    capacity: usize,
}

impl<A: Copy + Ord> Reputations<A> {
    /// Creates a table for at most `capacity` authors. A full table evicts the author with the fewest trials.
    pub fn new(capacity: usize) -> Self {
        Reputations { records: Vec::new(), capacity }
    }

    /// The record of `author`, which is empty for an unknown author.
    pub fn of(&self, author: A) -> Record {
        self.index_of(author).map_or_else(|_| Record::default(), |index| self.records[index].1)
    }

    /// Adds to the record of an author.
    pub fn add(&mut self, author: A, seen: Record) {
        if seen.is_empty() || self.capacity == 0 {
            return;
        }
        if let Ok(index) = self.index_of(author) {
            return self.records[index].1.add(seen);
        }
        if self.records.len() >= self.capacity {
            let counts = self.records.iter().enumerate().map(|(index, (_, record))| (record.count(), index));
            let least_known = counts.min().map_or(0, |(_, index)| index);
            self.records.remove(least_known);
        }
        let index = self.index_of(author).unwrap_or_else(|index| index);
        self.records.insert(index, (author, seen));
    }

    fn index_of(&self, author: A) -> Result<usize, usize> {
        self.records.binary_search_by_key(&author, |(known, _)| *known)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_author_with_the_fewest_trials_is_evicted() {
        let mut reputations = Reputations::new(2);
        reputations.add(1, Record::new(3, 0));
        reputations.add(2, Record::new(0, 1));
        reputations.add(1, Record::new(0, 1));
        reputations.add(3, Record::new(1, 1));
        assert_eq!(reputations.of(1), Record::new(3, 1));
        assert_eq!(reputations.of(2), Record::default());
        assert_eq!(reputations.of(3), Record::new(1, 1));
    }
}
