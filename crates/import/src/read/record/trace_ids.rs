//! Compares the IDs of the traces that a sampler has kept with the ratio that is claimed for it.
//!
//! An SDK's ratio sampler derives a number from 0 to 1 from a trace's random ID, and keeps the trace if that is below its
//! ratio. So the largest number shows the ratio, wherever the application has set it.

/// The sampler that `ceiling record` states once the IDs contradict the ratio that it has stated before.
pub const CONTRADICTED_SAMPLER: &str = "contradicted";

/// The probability below which the numbers are not all small by chance.
const CHANCE_MAX: f64 = 1e-9;
/// Random numbers reach below this fraction of the largest. Those that start with a time or with fixed bits do not.
const SPREAD_RATIO: f64 = 0.25;
/// The bits of a random number that vary at any ratio. They omit the version of a UUID, and include the last bit.
const RANDOM_BITS: u64 = 0x0000_ffff_ffff_0001;
/// From this number of random IDs, the probability that one of those bits has not varied is below [`CHANCE_MAX`].
const VARIED_COUNT_MIN: u32 = 40;
/// A sampler may round its ratio up by this factor.
const ROUNDING: f64 = 1.01;
const RULE_COUNT: usize = 11;

/// The IDs of some traces.
#[derive(Clone, Debug, Default)]
pub struct TraceIds {
    count: u32,
    /// By the rules of [`numbers`].
    ranges: [Range; RULE_COUNT],
}

impl TraceIds {
    /// Adds the ID of a further trace.
    pub fn add(&mut self, id: u128) {
        let is_decimal = id.to_be_bytes().iter().all(|byte| byte >> 4 < 10 && byte & 15 < 10);
        if is_decimal {
            return;
        }
        self.count = self.count.saturating_add(1);
        for (range, number) in self.ranges.iter_mut().zip(numbers(id)) {
            range.add(number);
        }
    }

    /// Whether a sampler has chosen the traces by their IDs.
    pub fn are_sampled(&self) -> bool {
        self.contradict(1.0)
    }

    /// Whether a sampler with `ratio` would have kept other IDs. IDs that are not random contradict nothing.
    pub fn contradict(&self, ratio: f64) -> bool {
        let bounds = || self.ranges.iter().filter_map(Range::bound);
        let keeps_fewer = bounds().any(|bound| libm::pow(bound / ratio, self.count.into()) < CHANCE_MAX);
        let keeps_more = bounds().reduce(f64::min).is_some_and(|bound| bound > ROUNDING * ratio);
        keeps_fewer || keeps_more && self.count >= VARIED_COUNT_MIN
    }
}

/// The numbers that one rule has derived.
#[derive(Clone, Copy, Debug)]
struct Range {
    least: u64,
    most: u64,
    /// The bits that have been 1, and those that have been 0.
    ones: u64,
    zeros: u64,
}

impl Default for Range {
    fn default() -> Self {
        Range { least: u64::MAX, most: 0, ones: 0, zeros: 0 }
    }
}

impl Range {
    fn add(&mut self, number: u64) {
        self.least = self.least.min(number);
        self.most = self.most.max(number);
        self.ones |= number;
        self.zeros |= !number;
    }

    /// The largest number, from 0 to 1. `None` if the numbers do not look random.
    fn bound(&self) -> Option<f64> {
        let is_random = self.ones & self.zeros & RANDOM_BITS == RANDOM_BITS
            && (self.least as f64) < SPREAD_RATIO * self.most as f64;
        is_random.then(|| self.most as f64 / u64::MAX as f64)
    }
}

/// The numbers that samplers derive from an ID, in units of 2^-64. The leading bits that a rule ignores come last, so that
/// the fixed first bit in the lower half of a UUID does not look random.
fn numbers(id: u128) -> [u64; RULE_COUNT] {
    let upper = (id >> 64) as u64;
    let lower = id as u64;
    let magnitude = |half: u64| half.cast_signed().unsigned_abs() << 1 | half >> 63;
    let folded = [0, 32, 64, 96].into_iter().fold(0, |all, shift| all ^ (id >> shift) as u32);
    [
        // Python and Go, and older versions of Go.
        lower,
        upper,
        // The last 63 bits of a half, as in .NET.
        lower.rotate_left(1),
        upper.rotate_left(1),
        // Java, and older versions of .NET.
        magnitude(lower),
        magnitude(upper),
        // PHP.
        lower.rotate_left(4),
        // The last 56 bits, below a ratio or above a rejection threshold.
        lower.rotate_left(8),
        !lower.rotate_left(8),
        // C++.
        upper.swap_bytes(),
        // JavaScript. Its number has only 32 bits, so bits of the ID follow.
        u64::from(folded) << 32 | u64::from((id >> 16) as u32),
    ]
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::mixed;

    use super::*;

    fn ids(all: impl Iterator<Item = u128>) -> TraceIds {
        let mut ids = TraceIds::default();
        all.for_each(|id| ids.add(id));
        ids
    }

    fn random(index: u64) -> u128 {
        (u128::from(mixed(1, index)) << 64) | u128::from(mixed(2, index))
    }

    #[test]
    fn the_ids_that_a_sampler_has_kept_contradict_every_ratio_but_its_own() {
        let ratios = [0.02, 0.1, 0.5, 0.9, 1.0];
        for (rule, ratio) in (0..RULE_COUNT).flat_map(|rule| ratios.map(|ratio| (rule, ratio))) {
            let is_kept = |id: &u128| numbers(*id)[rule] as f64 <= ratio * u64::MAX as f64;
            let mut kept = TraceIds::default();
            for id in (0..3000).map(random).filter(is_kept) {
                kept.add(id);
                assert!(!kept.contradict(ratio), "{rule} {ratio}");
            }
            for claim in ratios {
                assert_eq!(kept.contradict(claim), claim != ratio, "{rule} {ratio} {claim}");
            }
        }
    }

    #[test]
    fn counters_times_and_fixed_bits_show_no_sampler() {
        let generators: [fn(u64) -> u128; 9] = [
            u128::from,
            |index| (7 << 60) + u128::from(index),
            |index| u128::from(index) * 0x0001_0001_0001_0001_0001_0001_0001_0001,
            |index| u128::from(1_790_000_000_000_000 + 333_333 * index),
            |index| random(index) >> 64,
            // A UUID of version 4, an ID of X-Ray, a text, and decimal digits.
            |index| random(index) & !(0xf << 76 | 3 << 62) | 4 << 76 | 2 << 62,
            |index| u128::from(1_790_000_000 + index) << 96 | random(index) >> 32,
            |index| random(index) & u128::from_be_bytes([0x7f; 16]),
            |index| u128::from_str_radix(&(random(index) % 10_u128.pow(32)).to_string(), 16).unwrap(),
        ];
        for (position, generator) in generators.into_iter().enumerate() {
            for count in [10, 50, 3000] {
                assert!(!ids((1..count).map(generator)).are_sampled(), "{position} {count}");
            }
        }
        assert!(!ids(1..3000).contradict(0.1));
    }
}
