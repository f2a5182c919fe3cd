//! Counts of successful and failed reuses, and the success probability estimated from them.

/// The numbers of successful and failed reuses of one outcome, or of all outcomes of one author.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Record {
    worked: u16,
    failed: u16,
}

impl Record {
    /// The weight of the prior in [`Record::mean`], as a number of observations.
    pub const PRIOR_WEIGHT: f64 = 2.0;

    /// A record with `worked` successes and `failed` failures.
    pub const fn new(worked: u16, failed: u16) -> Self {
        Record { worked, failed }
    }

    /// The number of successes.
    pub fn worked(self) -> u16 {
        self.worked
    }

    /// The number of failures.
    pub fn failed(self) -> u16 {
        self.failed
    }

    /// The total number of trials.
    pub fn count(self) -> u32 {
        u32::from(self.worked) + u32::from(self.failed)
    }

    /// Returns `true` if there are no trials.
    #[inline]
    pub fn is_empty(self) -> bool {
        self.worked == 0 && self.failed == 0
    }

    /// Adds one success or failure.
    pub fn note(&mut self, has_worked: bool) {
        self.add(Record::new(u16::from(has_worked), u16::from(!has_worked)));
    }

    /// Adds the counts of `other`, which must come from different trials. Each count saturates at 65,535.
    pub fn add(&mut self, other: Record) {
        self.worked = self.worked.saturating_add(other.worked);
        self.failed = self.failed.saturating_add(other.failed);
    }

    /// Merges two records that may include the same trials, by taking the maximum of each count. No trial is counted
    /// twice, but independent trials may be undercounted.
    #[must_use]
    pub fn merged(self, other: Record) -> Record {
        Record { worked: self.worked.max(other.worked), failed: self.failed.max(other.failed) }
    }

    /// The increase of each count since `earlier`, or zero if it has not increased.
    pub fn since(self, earlier: Record) -> Record {
        Record {
            worked: self.worked.saturating_sub(earlier.worked),
            failed: self.failed.saturating_sub(earlier.failed),
        }
    }

    /// The probability that the next trial succeeds, given the probability `prior` before any trials. This is the mean
    /// of a beta distribution with parameters 2 × prior + worked and 2 × (1 − prior) + failed.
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
        // The prior Beta(1, 1) with 7 successes and 2 failures gives Beta(8, 3).
        assert_eq!(Record::new(7, 2).mean(0.5), 8.0 / 11.0);
        // The prior Beta(1.8, 0.2) with 3 failures.
        assert_eq!(Record::new(0, 3).mean(0.9), 1.8 / 5.0);
        assert_eq!(Record::default().mean(0.9), 0.9);
    }

    #[test]
    fn merging_takes_the_maximum_of_each_count() {
        let merged = Record::new(3, 0).merged(Record::new(0, 4)).merged(Record::new(5, 0));
        assert_eq!((merged.worked(), merged.failed()), (5, 4));
    }

    #[test]
    fn since_returns_the_added_counts() {
        let earlier = Record::new(3, 4);
        let mut later = earlier;
        later.add(Record::new(2, 5));
        assert_eq!(later.since(earlier), Record::new(2, 5));
        assert_eq!(earlier.since(later), Record::default());
    }
}
