//! Measures how fast outcomes reach interested agents, and the fraction of those agents that they reach.
//!
//! Tracking every packet for every agent would cost too much memory, so only the first agents are observed. Their
//! interests have the same distribution as those of the others.

use super::Percentiles;
use crate::kernel::NumberTable;
use crate::random::mixed;

/// The propagation delays of the packets emitted in the window.
#[derive(Clone, Debug)]
pub struct Propagation {
    /// Delays of the interested agents that were reached.
    pub delays: Percentiles,
    /// Number of agents that were reached between each bound and the previous one.
    counts: [u64; Propagation::BOUNDS_S.len()],
    /// Number of observed interested agents, summed over all packets.
    interested_count: u64,
    reached_count: u64,
    /// Maps the hash of a packet and a group of 32 agents to a bit mask of the agents that the packet has reached.
    reached: NumberTable,
}

impl Propagation {
    /// Number of observed agents. In smaller swarms, all are observed.
    pub const OBSERVED_COUNT: u32 = 256;

    /// The delays, in seconds, at which the fraction of agents reached is reported: four per decade.
    pub const BOUNDS_S: [f64; 33] = [
        0.001, 0.001778, 0.003162, 0.005623, 0.01, 0.01778, 0.03162, 0.05623, 0.1, 0.1778, 0.3162, 0.5623,
        1.0, 1.778, 3.162, 5.623, 10.0, 17.78, 31.62, 56.23, 100.0, 177.8, 316.2, 562.3, 1_000.0, 1_778.0,
        3_162.0, 5_623.0, 10_000.0, 17_780.0, 31_620.0, 56_230.0, 100_000.0,
    ];

    /// No packets yet.
    pub fn new() -> Self {
        Propagation {
            delays: Percentiles::with_room(),
            counts: [0; Propagation::BOUNDS_S.len()],
            interested_count: 0,
            reached_count: 0,
            reached: NumberTable::default(),
        }
    }

    /// Adds a packet in which `agent_count` other observed agents are interested.
    pub fn count_interested(&mut self, agent_count: u32) {
        self.interested_count += u64::from(agent_count);
    }

    /// Records that an interested `agent` can use a packet after `delay_ns`. Only the first time counts, and only if
    /// the agent is observed.
    pub fn record(&mut self, packet: u64, agent: u32, delay_ns: u64) {
        if agent >= Self::OBSERVED_COUNT {
            return;
        }
        let (group, bit) =
            (mixed(packet, (agent / u32::BITS).into()).min(u64::MAX - 1), 1 << (agent % u32::BITS));
        let reached = self.reached.get(group).unwrap_or(0);
        if reached & bit != 0 {
            return;
        }
        self.reached.insert(group, reached | bit);
        self.delays.record(delay_ns);
        self.reached_count += 1;
        let delay_s = delay_ns as f64 / 1e9;
        if let Some(count) = self.counts.get_mut(Self::BOUNDS_S.partition_point(|bound_s| *bound_s < delay_s))
        {
            *count += 1;
        }
    }

    /// The fraction of the interested agents that were reached.
    pub fn coverage_ratio(&self) -> Option<f64> {
        (self.interested_count > 0).then(|| self.reached_count as f64 / self.interested_count as f64)
    }

    /// The fraction of the interested agents that were reached within each of the bounds.
    pub fn reached_ratios(&self) -> Vec<f64> {
        let sums = self.counts.iter().scan(0, |sum, count| {
            *sum += count;
            Some(*sum)
        });
        sums.map(|sum| sum as f64 / self.interested_count.max(1) as f64).collect()
    }
}

impl Default for Propagation {
    fn default() -> Self {
        Self::new()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn agents_that_are_never_reached_lower_the_coverage() {
        let mut propagation = Propagation::new();
        propagation.count_interested(4);
        propagation.record(1, 0, 10_000_000);
        propagation.record(1, 1, 2_000_000_000);
        // Neither a second delivery nor a delivery to an unobserved agent counts.
        propagation.record(1, 1, 3_000_000_000);
        propagation.record(1, Propagation::OBSERVED_COUNT, 1);
        assert_eq!(propagation.coverage_ratio(), Some(0.5));
        let ratios = propagation.reached_ratios();
        let within =
            |bound_s: f64| ratios[Propagation::BOUNDS_S.iter().position(|at| *at == bound_s).unwrap()];
        assert_eq!((within(0.005623), within(0.01), within(1.0), within(3.162)), (0.0, 0.25, 0.25, 0.5));
    }
}
