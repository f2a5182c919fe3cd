//! Record: how often something worked and how often it failed, and what that says of the next time.

/// How often an outcome, or whoever told it, has worked and failed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Record {
    worked: u16,
    failed: u16,
}

impl Record {
    /// How many observations an expectation counts as that was there before them.
    pub const PRIOR_WEIGHT: f64 = 2.0;

    /// The record of something that has worked and failed so often.
    pub const fn new(worked: u16, failed: u16) -> Self {
        Record { worked, failed }
    }

    /// How often it worked.
    pub fn worked(self) -> u16 {
        self.worked
    }

    /// How often it failed.
    pub fn failed(self) -> u16 {
        self.failed
    }

    /// How often it was tried.
    pub fn count(self) -> u32 {
        u32::from(self.worked) + u32::from(self.failed)
    }

    /// Was it never tried?
    #[inline]
    pub fn is_empty(self) -> bool {
        self.worked == 0 && self.failed == 0
    }

    /// It was tried once more.
    pub fn note(&mut self, has_worked: bool) {
        self.add(Record::new(u16::from(has_worked), u16::from(!has_worked)));
    }

    /// Adds trials that it does not have yet. It counts up to 65,535 of each kind.
    pub fn add(&mut self, other: Record) {
        self.worked = self.worked.saturating_add(other.worked);
        self.failed = self.failed.saturating_add(other.failed);
    }

    /// What two of them know of the same thing, each of which may have heard from the other: trials that only one has of
    /// either kind are counted once.
    #[must_use]
    pub fn merged(self, other: Record) -> Record {
        Record { worked: self.worked.max(other.worked), failed: self.failed.max(other.failed) }
    }

    /// What it has beyond an earlier state of itself.
    pub fn since(self, earlier: Record) -> Record {
        Record {
            worked: self.worked.saturating_sub(earlier.worked),
            failed: self.failed.saturating_sub(earlier.failed),
        }
    }

    /// The probability that it works the next time, if `prior` was expected before it was ever tried: the mean of
    /// a Beta distribution with 2 × prior + worked and 2 × (1 − prior) + failed.
    #[inline]
    pub fn mean(self, prior: f64) -> f64 {
        if self.is_empty() {
            return prior;
        }
        let (worked, count) = (f64::from(self.worked), f64::from(self.count()));
        (Record::PRIOR_WEIGHT * prior + worked) / (Record::PRIOR_WEIGHT + count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mean_is_that_of_the_beta_posterior() {
        // Beta(1, 1) before 7 that worked and 2 that failed: Beta(8, 3).
        assert_eq!(Record::new(7, 2).mean(0.5), 8.0 / 11.0);
        // Beta(1.8, 0.2) before three that failed.
        assert_eq!(Record::new(0, 3).mean(0.9), 1.8 / 5.0);
        assert_eq!(Record::default().mean(0.9), 0.9);
    }

    #[test]
    fn what_was_heard_twice_counts_once() {
        let merged = Record::new(3, 0).merged(Record::new(0, 4)).merged(Record::new(5, 0));
        assert_eq!((merged.worked(), merged.failed()), (5, 4));
    }

    #[test]
    fn what_was_seen_since_is_what_was_added() {
        let earlier = Record::new(3, 4);
        let mut later = earlier;
        later.add(Record::new(2, 5));
        assert_eq!(later.since(earlier), Record::new(2, 5));
        assert_eq!(earlier.since(later), Record::default());
    }
}
