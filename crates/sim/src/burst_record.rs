//! Finds the stretches of a run in which the most requests arrive.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::Burst;

/// The lengths of the stretches, as multiples of the latency without waits.
const LENGTH_FACTORS: [f64; 3] = [1.0, 6.0, 36.0];
const LENGTH_S_MIN: f64 = 1e-3;
const LENGTH_S_MAX: f64 = 1e7;

/// A counter for each length. A stretch starts with the first arrival after the one before it.
pub(super) struct BurstRecord([Counter; LENGTH_FACTORS.len()]);

struct Counter {
    length: SimDuration,
    ends_at: SimTime,
    count: u64,
    count_max: u64,
}

impl BurstRecord {
    pub(super) fn new(latency_s: f64) -> BurstRecord {
        BurstRecord(LENGTH_FACTORS.map(|factor| Counter {
            length: SimDuration::from_s((factor * latency_s).clamp(LENGTH_S_MIN, LENGTH_S_MAX)),
            ends_at: SimTime::ZERO,
            count: 0,
            count_max: 0,
        }))
    }

    #[inline]
    pub(super) fn note_arrival(&mut self, now: SimTime) {
        for counter in &mut self.0 {
            if now >= counter.ends_at {
                counter.ends_at = now + counter.length;
                counter.count = 0;
            }
            counter.count += 1;
            counter.count_max = counter.count_max.max(counter.count);
        }
    }

    pub(super) fn bursts(&self, mean_hz: f64) -> Vec<Burst> {
        let burst = |counter: &Counter| {
            let length_s = counter.length.as_s();
            Burst { length_s, count: counter.count_max as f64, mean_count: mean_hz * length_s }
        };
        self.0.iter().map(burst).collect()
    }
}
