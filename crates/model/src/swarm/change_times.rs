//! Poisson processes whose instants can be looked up in any order, one for each random key.

use ceiling_core::random::{Stream, mixed, uniform};

/// The probability that an interval of the mean length contains no change: e⁻¹.
const NO_CHANGE_RATIO: f64 = 0.367_879_441_171_442_33;

/// The instants at which things change, in nanoseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ChangeTimes {
    /// The mean time between two changes with the same key.
    gap_ns: u64,
}

impl ChangeTimes {
    /// Returns `None` if nothing changes.
    pub(crate) fn new(rate_hz: f64) -> Option<Self> {
        (rate_hz > 0.0).then(|| ChangeTimes { gap_ns: (1e9 / rate_hz).max(1.0) as u64 })
    }

    /// The changes in the interval number `gap`. Each interval is `gap_ns` long.
    fn in_interval(self, key: u64, gap: u64) -> impl Iterator<Item = u64> {
        let draw = Stream::CONTEXT_CHANGE.draw_at(key, gap);
        let gap_ns = self.gap_ns;
        let offset_ns = move |number| (uniform(mixed(draw, number)) * gap_ns as f64) as u64;
        (0..poisson(uniform(draw))).map(move |number| (gap * gap_ns).saturating_add(offset_ns(number)))
    }

    /// The last change at or before `until`.
    pub(crate) fn last(self, key: u64, until: u64) -> Option<u64> {
        let gaps = (0..=until / self.gap_ns).rev();
        gaps.into_iter().find_map(|gap| self.in_interval(key, gap).filter(|at| *at <= until).max())
    }

    /// The first change after `from` and at or before `until`.
    pub(crate) fn first(self, key: u64, from: u64, until: u64) -> Option<u64> {
        let is_next = |at: &u64| *at > from && *at <= until;
        (from / self.gap_ns..=until / self.gap_ns)
            .find_map(|gap| self.in_interval(key, gap).filter(is_next).min())
    }
}

/// The quantile `chance` of a Poisson distribution with mean 1: the number of changes in one interval.
fn poisson(chance: f64) -> u64 {
    let (mut count, mut probability, mut sum) = (0, NO_CHANGE_RATIO, NO_CHANGE_RATIO);
    while chance > sum && probability > 0.0 {
        count += 1;
        probability /= count as f64;
        sum += probability;
    }
    count
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changes_occur_at_the_configured_rate() {
        let changes = ChangeTimes::new(0.5).expect("the rate is positive");
        let count: usize = (0..100_000).map(|gap| changes.in_interval(7, gap).count()).sum();
        assert!((99_000..101_000).contains(&count), "{count}");
        assert_eq!([0.3, 0.5, 0.8].map(poisson), [0, 1, 2]);
    }

    #[test]
    fn last_and_first_return_the_adjacent_changes() {
        let changes = ChangeTimes::new(10.0).expect("the rate is positive");
        let mut all: Vec<u64> = (0..1000).flat_map(|gap| changes.in_interval(3, gap)).collect();
        all.sort_unstable();
        for pair in all.windows(2).filter(|pair| pair[0] < pair[1]) {
            let between = pair[0].midpoint(pair[1]);
            assert_eq!(changes.last(3, between), Some(pair[0]));
            assert_eq!(changes.first(3, pair[0], u64::MAX / 2), Some(pair[1]));
            assert_eq!(changes.first(3, pair[0], pair[1] - 1), None);
        }
        assert_eq!(changes.last(3, all[0] - 1), None);
    }
}
