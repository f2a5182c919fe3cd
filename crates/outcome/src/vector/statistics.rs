//! Counts of lookups, hits, feedback and removals.

/// The counts of a router or of one scope, since the router was created. They are not saved.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Statistics {
    /// The outcomes that are stored now.
    pub outcome_count: u64,
    /// The lookups.
    pub lookup_count: u64,
    /// The lookups that found a match.
    pub hit_count: u64,
    /// The reuses that were reported to have worked.
    pub worked_count: u64,
    /// The reuses that were reported to have failed.
    pub failed_count: u64,
    /// The outcomes that were removed because the router was full.
    pub evicted_count: u64,
    /// The outcomes that were removed because of their age.
    pub expired_count: u64,
}

impl Statistics {
    /// The fraction of the lookups that found a match, or `None` without lookups.
    pub fn hit_ratio(&self) -> Option<f64> {
        ratio(self.hit_count, self.lookup_count)
    }

    /// The fraction of the reported reuses that failed, or `None` without feedback.
    pub fn wrong_ratio(&self) -> Option<f64> {
        ratio(self.failed_count, self.worked_count + self.failed_count)
    }
}

fn ratio(count: u64, total: u64) -> Option<f64> {
    (total > 0).then(|| count as f64 / total as f64)
}
