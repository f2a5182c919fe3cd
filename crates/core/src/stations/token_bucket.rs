//! A continuously refilled token bucket, which limits the number of tokens taken per minute.
//!
//! The arithmetic is exact: each nanosecond adds a whole number of units, so rounding errors do not accumulate.

use crate::kernel::{SimDuration, SimTime};

/// Units per token, equal to the nanoseconds per minute. So each nanosecond adds `per_minute` units.
const UNITS: i128 = 60_000_000_000;

/// A bucket of tokens.
#[derive(Clone, Debug)]
pub struct TokenBucket {
    /// The refill rate in tokens per minute, which equals units per nanosecond.
    per_minute: u32,
    capacity: u32,
    /// Below zero after more than the capacity was taken at once.
    level_units: i128,
    filled_until: SimTime,
}

impl TokenBucket {
    /// A full bucket of `capacity` tokens, which refills at `per_minute` tokens per minute.
    ///
    /// # Panics
    /// If `per_minute` is zero.
    pub fn full(per_minute: u32, capacity: u32) -> Self {
        assert!(per_minute > 0, "the refill rate must be positive");
        let level_units = i128::from(capacity) * UNITS;
        TokenBucket { per_minute, capacity, level_units, filled_until: SimTime::ZERO }
    }

    /// Takes `tokens` and returns the number taken. A request larger than the capacity needs a full bucket, and leaves
    /// it in debt.
    ///
    /// # Errors
    /// If too few tokens are available, takes none and returns the time until there are enough.
    pub fn take(&mut self, now: SimTime, tokens: u64) -> Result<u32, SimDuration> {
        let wait = self.wait(now, tokens);
        if !wait.is_zero() {
            return Err(wait);
        }
        let taken = u32::try_from(tokens).unwrap_or(u32::MAX);
        self.level_units -= i128::from(taken) * UNITS;
        Ok(taken)
    }

    /// The time until `tokens` are available, or until the bucket is full if `tokens` exceeds the capacity. Zero if
    /// they are available now.
    pub fn wait(&mut self, now: SimTime, tokens: u64) -> SimDuration {
        let elapsed_ns = (now - self.filled_until).as_ns();
        self.filled_until = now;
        let capacity_units = i128::from(self.capacity) * UNITS;
        let refill_units = i128::from(elapsed_ns) * i128::from(self.per_minute);
        self.level_units = (self.level_units + refill_units).min(capacity_units);
        let requested_units = i128::from(tokens.min(self.capacity.into())) * UNITS;
        let wait_ns =
            (requested_units - self.level_units).max(0).unsigned_abs().div_ceil(self.per_minute.into());
        SimDuration::from_ns(u64::try_from(wait_ns).unwrap_or(u64::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at_s(seconds: u64) -> SimTime {
        SimTime::from_ns(seconds * 1_000_000_000)
    }

    #[test]
    fn tokens_refill_continuously_with_nanosecond_precision() {
        // At 70 tokens per minute, one token is added every 857,142,857.14 ns.
        let mut bucket = TokenBucket::full(70, 100);
        assert_eq!(bucket.take(SimTime::ZERO, 100), Ok(100));
        assert_eq!(bucket.take(SimTime::ZERO, 1), Err(SimDuration::from_ns(857_142_858)));
        let just_before = SimTime::from_ns(857_142_857);
        assert_eq!(bucket.take(just_before, 1), Err(SimDuration::from_ns(1)));
        assert_eq!(bucket.take(SimTime::from_ns(857_142_858), 1), Ok(1));
        // The fractional remainder is retained, so the seventh token is available after exactly six seconds.
        assert_eq!(bucket.take(at_s(6), 6), Ok(6));
    }

    #[test]
    fn the_bucket_does_not_fill_beyond_its_capacity() {
        let mut bucket = TokenBucket::full(60, 10);
        assert_eq!(bucket.take(at_s(1_000), 10), Ok(10));
        assert_eq!(bucket.take(at_s(1_000), 1), Err(SimDuration::from_ns(1_000_000_000)));
    }

    #[test]
    fn a_request_above_the_capacity_leaves_the_bucket_in_debt() {
        let mut bucket = TokenBucket::full(60, 10);
        assert_eq!(bucket.take(SimTime::ZERO, 25), Ok(25));
        assert_eq!(bucket.take(SimTime::ZERO, 11), Err(SimDuration::from_ns(25_000_000_000)));
    }
}
