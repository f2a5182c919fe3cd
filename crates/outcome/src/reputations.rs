//! Reputations: what became of what each author has told.

use super::record::Record;

/// What became of what each author has told. An author is a number: that of an agent, or the hash of a name.
#[derive(Clone, Debug)]
pub struct Reputations<A = u64> {
    /// By author.
    records: Vec<(A, Record)>,
    capacity: usize,
}

impl<A: Copy + Ord> Reputations<A> {
    /// Reputations of at most `capacity` authors: of more, the one of whom least is known is forgotten.
    pub fn new(capacity: usize) -> Self {
        Reputations { records: Vec::new(), capacity }
    }

    /// The record of an author; an empty one where nothing is known.
    pub fn of(&self, author: A) -> Record {
        self.place_of(author).map_or_else(|_| Record::default(), |place| self.records[place].1)
    }

    /// Adds to the record of an author.
    pub fn add(&mut self, author: A, seen: Record) {
        if seen.is_empty() || self.capacity == 0 {
            return;
        }
        if let Ok(place) = self.place_of(author) {
            return self.records[place].1.add(seen);
        }
        if self.records.len() >= self.capacity {
            let counts = self.records.iter().enumerate().map(|(place, (_, record))| (record.count(), place));
            let least_known = counts.min().map_or(0, |(_, place)| place);
            self.records.remove(least_known);
        }
        let place = self.place_of(author).unwrap_or_else(|place| place);
        self.records.insert(place, (author, seen));
    }

    fn place_of(&self, author: A) -> Result<usize, usize> {
        self.records.binary_search_by_key(&author, |(known, _)| *known)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_author_of_whom_least_is_known_makes_room() {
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
