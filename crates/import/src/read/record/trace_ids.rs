//! Recognizes a sampler by the IDs of the traces that it has kept.
//!
//! The SDKs' `TraceIdRatioBased` derives a number from 0 to 1 from a trace's random ID, and keeps the trace if that is below
//! its ratio. So it shows even if the application has chosen it in its code.

/// The probability below which the numbers are not all small by chance.
const CHANCE_MAX: f64 = 1e-9;
/// IDs whose numbers are all smaller come from a counter.
const RATIO_MIN: f64 = 1e-4;
/// Random numbers reach below this fraction of the largest. Those of UUIDs, which have fixed bits, do not.
const SPREAD_RATIO: f64 = 0.25;

/// The IDs of some traces.
#[derive(Clone, Debug)]
pub struct TraceIds {
    count: u32,
    /// The smallest and the largest number, by each rule of [`numbers`].
    ranges: [(f64, f64); 3],
}

impl Default for TraceIds {
    fn default() -> Self {
        TraceIds { count: 0, ranges: [(1.0, 0.0); 3] }
    }
}

impl TraceIds {
    /// Adds the ID of a further trace.
    pub fn add(&mut self, id: u128) {
        // The lower half of a random ID is hardly ever this small.
        if (id as u64) >> 32 == 0 {
            return;
        }
        self.count += 1;
        for (range, number) in self.ranges.iter_mut().zip(numbers(id)) {
            *range = (range.0.min(number), range.1.max(number));
        }
    }

    /// Whether a sampler has chosen the traces by their IDs.
    pub fn are_sampled(&self) -> bool {
        self.ranges.iter().any(|&(least, most)| {
            most >= RATIO_MIN
                && least < SPREAD_RATIO * most
                && libm::pow(most, self.count.into()) < CHANCE_MAX
        })
    }
}

/// The numbers that the SDKs of Python and Go, of Java and .NET, and of JavaScript derive from an ID.
fn numbers(id: u128) -> [f64; 3] {
    let lower = id as u64;
    let folded = [0, 32, 64, 96].into_iter().fold(0, |all, shift| all ^ (id >> shift) as u32);
    [
        lower as f64 / u64::MAX as f64,
        lower.cast_signed().unsigned_abs() as f64 / i64::MAX as f64,
        f64::from(folded) / f64::from(u32::MAX),
    ]
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::mixed;

    use super::*;

    fn are_sampled(all: impl Iterator<Item = u128>) -> bool {
        let mut ids = TraceIds::default();
        all.for_each(|id| ids.add(id));
        ids.are_sampled()
    }

    #[test]
    fn only_the_ids_that_a_sampler_has_kept_count_as_sampled() {
        let random =
            || (0..1000).map(|index| (u128::from(mixed(1, index)) << 64) | u128::from(mixed(2, index)));
        for rule in 0..3 {
            for ratio in [0.02, 0.5, 0.9] {
                assert!(are_sampled(random().filter(|id| numbers(*id)[rule] < ratio)), "{rule} {ratio}");
            }
        }
        assert!((1..1000).all(|count| !are_sampled(random().take(count))));
        assert!(!are_sampled(random().map(|id| (id & !(3 << 62)) | (2 << 62))));
        assert!(!are_sampled(1..100_000) && !are_sampled((1..1000).map(|index| (7 << 60) + index)));
    }
}
