//! Sums the latency components of requests by their latency, so that those of the slowest can be told from the mean.

use ceiling_core::metrics::Tail;
use ceiling_model::swarm::Part;

/// Each doubling of the latency has two to this power of classes.
const CLASS_BIT_COUNT: u32 = 3;
/// The classes span the latencies from a millisecond to 52 days.
const SHORTEST_BIT: u32 = 20;
const CLASS_COUNT: usize = 32 << CLASS_BIT_COUNT;

/// The classes of latencies, in ascending order. Empty until a request is recorded.
#[derive(Clone, Default)]
pub(super) struct TailRecord(Vec<Class>);

#[derive(Clone, Copy, Default)]
struct Class {
    count: u64,
    parts_ns: [u128; Part::COUNT],
}

impl TailRecord {
    /// A record that does not allocate during a run.
    pub(super) fn with_room() -> TailRecord {
        TailRecord(Vec::with_capacity(CLASS_COUNT))
    }

    #[inline]
    pub(super) fn record(&mut self, latency_ns: u64, parts_ns: &[u64; Part::COUNT]) {
        let index = class_index(latency_ns);
        if self.0.len() <= index {
            self.0.resize(index + 1, Class::default());
        }
        let class = &mut self.0[index];
        class.count += 1;
        for (sum, ns) in class.parts_ns.iter_mut().zip(parts_ns) {
            *sum += u128::from(*ns);
        }
    }

    /// The sum of one component over all requests.
    pub(super) fn total_ns(&self, part: Part) -> u128 {
        self.0.iter().map(|class| class.parts_ns[part as usize]).sum()
    }

    pub(super) fn tails(&self) -> Vec<Tail> {
        if self.0.is_empty() { Vec::new() } else { Tail::RATIOS.map(|ratio| self.tail(ratio)).into() }
    }

    fn tail(&self, ratio: f64) -> Tail {
        let count = ratio * self.0.iter().map(|class| class.count).sum::<u64>() as f64;
        let mut missing_count = count;
        let mut parts_s = [0.0; Part::COUNT];
        for class in self.0.iter().rev().filter(|class| class.count > 0) {
            let taken_count = missing_count.min(class.count as f64);
            missing_count -= taken_count;
            for (mean_s, ns) in parts_s.iter_mut().zip(class.parts_ns) {
                *mean_s += taken_count / count * ns as f64 / 1e9 / class.count as f64;
            }
        }
        Tail { ratio, parts_s }
    }
}

#[inline]
fn class_index(latency_ns: u64) -> usize {
    let latency_ns = latency_ns.max(1 << SHORTEST_BIT);
    let bit = latency_ns.ilog2();
    let within = (latency_ns >> (bit - CLASS_BIT_COUNT)) as usize % (1 << CLASS_BIT_COUNT);
    ((((bit - SHORTEST_BIT) as usize) << CLASS_BIT_COUNT) + within).min(CLASS_COUNT - 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rare_wait_is_small_in_the_mean_and_whole_in_the_tail() {
        let mut record = TailRecord::default();
        for index in 0..1_000 {
            let mut parts_ns = [0; Part::COUNT];
            parts_ns[Part::Decide as usize] = 1_000_000_000;
            parts_ns[Part::StationWait as usize] = if index % 100 == 0 { 5_000_000_000 } else { 0 };
            record.record(parts_ns.iter().sum(), &parts_ns);
        }
        for (ratio, expected_s) in [(1.0, 0.05), (0.05, 1.0), (0.01, 5.0)] {
            let parts_s = record.tail(ratio).parts_s;
            assert!((parts_s[Part::StationWait as usize] - expected_s).abs() < 1e-9);
            assert!((parts_s[Part::Decide as usize] - 1.0).abs() < 1e-9);
        }
    }
}
