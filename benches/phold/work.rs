//! The PHOLD workload, which is the same for all simulators. Each event schedules one new event at a random agent,
//! after an exponential delay.
//!
//! Each event contains its own random state, so the results do not depend on how a simulator breaks ties. All
//! simulators must therefore reach the same event count and checksum.

use ceiling_core::kernel::NS_PER_S;
use serde::{Deserialize, Serialize};

/// The mean delay between an event and the one that it schedules.
pub(crate) const DELAY_NS_MEAN: u64 = NS_PER_S;

/// An event at an agent. The variant is random, so that dispatch is as hard to predict as in a real model.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) enum Event {
    Arrived { agent: u32, draws: u64 },
    Started { agent: u32, draws: u64 },
    Finished { agent: u32, draws: u64 },
    Forwarded { agent: u32, draws: u64 },
}

const _: () = assert!(size_of::<Event>() == 16);

impl Event {
    /// Derives an event's variant and agent from `draws`.
    #[inline]
    pub(crate) fn from_draws(draws: u64, agent_count: u32) -> Self {
        let agent = (((draws >> 32) * u64::from(agent_count)) >> 32) as u32;
        match draws & 3 {
            0 => Event::Arrived { agent, draws },
            1 => Event::Started { agent, draws },
            2 => Event::Finished { agent, draws },
            _ => Event::Forwarded { agent, draws },
        }
    }

    /// Returns the agent at which the event occurs.
    #[inline]
    pub(crate) fn agent(self) -> u32 {
        let (Event::Arrived { agent, .. }
        | Event::Started { agent, .. }
        | Event::Finished { agent, .. }
        | Event::Forwarded { agent, .. }) = self;
        agent
    }

    /// Returns the event's random state.
    #[inline]
    pub(crate) fn draws(self) -> u64 {
        let (Event::Arrived { draws, .. }
        | Event::Started { draws, .. }
        | Event::Finished { draws, .. }
        | Event::Forwarded { draws, .. }) = self;
        draws
    }
}

/// An agent's state, which occupies half a cache line.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
#[repr(align(32))]
pub(crate) struct Agent {
    handled_count: u64,
    level: u64,
    changed_at_ns: u64,
}

impl Agent {
    /// Handles `event`, and returns the random state of the next event.
    #[inline]
    pub(crate) fn handle(&mut self, event: Event, now_ns: u64) -> u64 {
        match event {
            Event::Arrived { .. } => self.level += 1,
            Event::Started { .. } => self.level ^= self.changed_at_ns,
            Event::Finished { .. } => self.level = self.level.saturating_sub(1),
            Event::Forwarded { .. } => self.changed_at_ns = now_ns,
        }
        self.handled_count += 1;
        draw(event.draws())
    }
}

/// Returns the next SplitMix64 output for `state`. The output also serves as the next state.
#[inline]
pub(crate) fn draw(state: u64) -> u64 {
    let state = state.wrapping_add(0x9E37_79B9_7F4A_7C15);
    let mixed = (state ^ (state >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    mixed ^ (mixed >> 31)
}

/// Returns the random states of the initial events, one per agent.
pub(crate) fn first_draws(agent_count: u32) -> impl Iterator<Item = u64> {
    (0..u64::from(agent_count)).map(|index| draw(draw(index)))
}

/// Samples exponential delays by interpolating a quantile table. This is cheap, so the benchmark measures the
/// simulators rather than the logarithm.
#[derive(Clone, Debug)]
pub(crate) struct Delays(Vec<u64>);

impl Delays {
    const SEGMENT_COUNT: u32 = 1_024;

    /// Tabulates the quantile function by integrating its derivative, 1 / (1 − u). The last segment is unbounded, so it
    /// gets a length of two mean delays, which preserves the mean of the tail.
    pub(crate) fn exponential() -> Self {
        let step = 1.0 / f64::from(Self::SEGMENT_COUNT);
        let mut quantile = 0.0;
        let mut table_ns = vec![0];
        for segment in 0..Self::SEGMENT_COUNT {
            let middle = (f64::from(segment) + 0.5) * step;
            quantile += if segment + 1 < Self::SEGMENT_COUNT { step / (1.0 - middle) } else { 2.0 };
            table_ns.push((quantile * DELAY_NS_MEAN as f64) as u64);
        }
        Delays(table_ns)
    }

    /// Returns a delay of at least 1 ns, derived from the lowest 42 bits of `draws`.
    #[inline]
    pub(crate) fn ns(&self, draws: u64) -> u64 {
        let segment = (draws & 1_023) as usize;
        let fraction = (draws >> 10) & 0xFFFF_FFFF;
        let (lower, upper) = (self.0[segment], self.0[segment + 1]);
        1 + lower + (((upper - lower) * fraction) >> 32)
    }
}
