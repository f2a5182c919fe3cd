//! Chooses the width and number of buckets from the pending keys.
//!
//! The choice depends only on the keys and not on timing measurements, so the same run always makes the same choices.
//! The order of events would be the same anyway, but this keeps profiles comparable.

use super::entry::Entry;

/// The target bucket size is the number of pending keys divided by this. With wider buckets, more keys arrive for a
/// bucket that has already been taken, and such keys are slower to handle.
const BUCKET_KEYS_DIVISOR: usize = 32;
/// Minimum target bucket size, since each bucket has an overhead.
const BUCKET_KEYS_MIN: usize = 32;
/// Maximum target bucket size, so that a bucket fits into the L1 cache.
const BUCKET_KEYS_MAX: usize = 256;
/// If the mean number of keys in a bucket is outside of this range, another width is chosen.
const BUCKET_KEYS_RANGE: std::ops::RangeInclusive<usize> = BUCKET_KEYS_MIN / 4..=BUCKET_KEYS_MAX * 4;
/// At least 1, so that the number of the bucket after the last does not overflow.
pub const SHIFT_MIN: u32 = 1;
const SHIFT_MAX: u32 = 62;
const BUCKET_COUNT_MIN: usize = 256;
const BUCKET_COUNT_MAX: usize = 1 << 21;
/// Minimum number of keys between two checks of the shape, since a check visits all keys.
const CHECK_INTERVAL_MIN: usize = 4_096;

/// The width of the buckets, as a power of two of nanoseconds, and their count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shape {
    /// A bucket spans `1 << shift` nanoseconds.
    pub shift: u32,
    /// A power of two.
    pub bucket_count: usize,
}

impl Shape {
    /// Chooses a shape for `keys`, and reorders them. If the first three quarters are simultaneous, the shift is
    /// `shift_otherwise`.
    pub fn fitting<T: Entry>(keys: &mut [T], shift_otherwise: u32) -> Shape {
        let bucket_count = (keys.len() / 8).next_power_of_two().clamp(BUCKET_COUNT_MIN, BUCKET_COUNT_MAX);
        // The first quarter of the keys gives the density, and is large enough not to depend on a single burst.
        let near_rank = keys.len() / 4;
        let near_ns = span_ns(keys, near_rank);
        let most_ns = span_ns(keys, keys.len() * 3 / 4);
        // The window should cover most keys, even if bursts then fill few of its buckets.
        let bucket_keys = (keys.len() / BUCKET_KEYS_DIVISOR).clamp(BUCKET_KEYS_MIN, BUCKET_KEYS_MAX);
        let width_ns = near_ns.saturating_mul(bucket_keys as u64) / near_rank.max(1) as u64;
        let width_ns = width_ns.max(most_ns / bucket_count as u64);
        Shape { shift: if most_ns == 0 { shift_otherwise } else { shift_of(width_ns) }, bucket_count }
    }
}

/// The time between the first key and the one at `rank`.
fn span_ns<T: Entry>(keys: &mut [T], rank: usize) -> u64 {
    if rank == 0 {
        return 0;
    }
    let (before, last, _) = keys.select_nth_unstable_by_key(rank, T::key);
    let first = before.iter().map(T::key).min().unwrap_or(last.key());
    last.key().at().as_ns() - first.at().as_ns()
}

/// The exponent of the power of two nearest to `width_ns`, which is within 0.75 to 1.5 times `width_ns`.
fn shift_of(width_ns: u64) -> u32 {
    width_ns.saturating_add(width_ns / 2).max(1).ilog2().clamp(SHIFT_MIN, SHIFT_MAX)
}

/// Collects statistics of the taken buckets, and decides when the shape should be checked.
#[derive(Debug)]
pub struct Watch {
    bucket_count: usize,
    key_count: usize,
    late_count: usize,
    check_interval: usize,
}

impl Default for Watch {
    fn default() -> Self {
        Watch { bucket_count: 0, key_count: 0, late_count: 0, check_interval: CHECK_INTERVAL_MIN }
    }
}

impl Watch {
    /// Records that a bucket of `key_count` keys was taken.
    pub fn on_taken(&mut self, key_count: usize) {
        self.bucket_count += 1;
        self.key_count += key_count;
    }

    /// Records that a key arrived for a bucket that had already been taken.
    #[inline]
    pub fn on_late(&mut self) {
        self.late_count += 1;
    }

    /// Whether the shape should be checked: the buckets have been too full or too empty, or too many of the
    /// `pending_count` keys are outside them (`late_pending_count` for taken buckets, `far_pending_count` beyond the
    /// window). Returns `false` until enough keys have been observed, then evaluates and resets the statistics.
    pub fn is_shape_doubtful(
        &mut self,
        pending_count: usize,
        late_pending_count: usize,
        far_pending_count: usize,
    ) -> bool {
        if self.key_count + self.late_count < self.check_interval.max(pending_count) {
            return false;
        }
        let mean = self.key_count / self.bucket_count.max(1);
        *self = Watch { check_interval: self.check_interval, ..Watch::default() };
        !BUCKET_KEYS_RANGE.contains(&mean)
            || late_pending_count > pending_count / 4 + BUCKET_KEYS_MAX
            || far_pending_count > pending_count / 2 + BUCKET_KEYS_MAX
    }

    /// Records that the shape was checked. If it did not change, the interval between checks doubles.
    pub fn on_judged(&mut self, is_changed: bool) {
        let check_interval =
            if is_changed { CHECK_INTERVAL_MIN } else { self.check_interval.saturating_mul(2) };
        *self = Watch { check_interval, ..Watch::default() };
    }
}
