//! Token bucket: a limit on how many tokens may be taken per minute. It refills continuously.
//!
//! The arithmetic is exact: a nanosecond refills a whole number of units, so neither the level nor a wait is rounded.

use crate::kernel::{SimDuration, SimTime};

/// Units of a token: as many as a minute has nanoseconds. So each nanosecond refills `per_minute` units.
const UNITS: i128 = 60_000_000_000;

/// A bucket of tokens.
#[derive(Clone, Debug)]
pub struct TokenBucket {
    /// Units that are refilled in a nanosecond, which are the tokens refilled in a minute.
    per_minute: u32,
    capacity: u32,
    /// Below zero after more than the capacity was taken at once.
    level_units: i128,
    filled_until: SimTime,
}

impl TokenBucket {
    /// A full bucket of `capacity` tokens, which refills at `per_minute` tokens.
    ///
    /// # Panics
    /// If `per_minute` is zero.
    pub fn full(per_minute: u32, capacity: u32) -> Self {
        assert!(per_minute > 0, "what is taken from the bucket comes back");
        let level_units = i128::from(capacity) * UNITS;
        TokenBucket { per_minute, capacity, level_units, filled_until: SimTime::ZERO }
    }

    /// Takes `tokens`. More than the capacity are taken from a full bucket, and the rest is owed. Returns how many were taken.
    ///
    /// # Errors
    /// If there are too few: returns how long it takes until there are enough. Nothing is taken.
    pub fn take(&mut self, now: SimTime, tokens: u64) -> Result<u32, SimDuration> {
        let wait = self.wait(now, tokens);
        if !wait.is_zero() {
            return Err(wait);
        }
        let taken = u32::try_from(tokens).unwrap_or(u32::MAX);
        self.level_units -= i128::from(taken) * UNITS;
        Ok(taken)
    }

    /// How long it takes until there are `tokens`, or the whole capacity if that is less; nothing if they are there.
    pub fn wait(&mut self, now: SimTime, tokens: u64) -> SimDuration {
        let elapsed_ns = (now - self.filled_until).as_ns();
        self.filled_until = now;
        let capacity_units = i128::from(self.capacity) * UNITS;
        let come_back = i128::from(elapsed_ns) * i128::from(self.per_minute);
        self.level_units = (self.level_units + come_back).min(capacity_units);
        let asked_units = i128::from(tokens.min(self.capacity.into())) * UNITS;
        let wait_ns = (asked_units - self.level_units).max(0).unsigned_abs().div_ceil(self.per_minute.into());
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
    fn tokens_come_back_continuously_and_to_the_nanosecond() {
        // 70 tokens a minute: one comes back every 857,142,857.14 ns.
        let mut bucket = TokenBucket::full(70, 100);
        assert_eq!(bucket.take(SimTime::ZERO, 100), Ok(100));
        assert_eq!(bucket.take(SimTime::ZERO, 1), Err(SimDuration::from_ns(857_142_858)));
        let just_before = SimTime::from_ns(857_142_857);
        assert_eq!(bucket.take(just_before, 1), Err(SimDuration::from_ns(1)));
        assert_eq!(bucket.take(SimTime::from_ns(857_142_858), 1), Ok(1));
        // What was there beyond that one token was kept: the seventh comes after six seconds sharp.
        assert_eq!(bucket.take(at_s(6), 6), Ok(6));
    }

    #[test]
    fn what_does_not_fit_is_not_kept() {
        let mut bucket = TokenBucket::full(60, 10);
        assert_eq!(bucket.take(at_s(1_000), 10), Ok(10));
        assert_eq!(bucket.take(at_s(1_000), 1), Err(SimDuration::from_ns(1_000_000_000)));
    }

    #[test]
    fn who_asks_for_more_than_fits_owes_the_rest() {
        let mut bucket = TokenBucket::full(60, 10);
        assert_eq!(bucket.take(SimTime::ZERO, 25), Ok(25));
        assert_eq!(bucket.take(SimTime::ZERO, 11), Err(SimDuration::from_ns(25_000_000_000)));
    }
}
