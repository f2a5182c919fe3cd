//! The streams of arrivals in a workload whose kinds have their own, and bursts.

use ceiling_core::kernel::SimDuration;

use super::{ArrivalPlan, Phases};

/// One of several streams of open arrivals.
#[derive(Clone, Debug)]
pub struct ArrivalStream {
    /// The index of its kind of work. The kinds without a stream share the one that has none.
    pub kind: Option<u8>,
    /// How its work arrives.
    pub arrivals: ArrivalPlan,
    /// How its rate changes over time.
    pub phases: Phases,
}

/// Simultaneous arrivals, once or at an interval.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bursts {
    /// The number of arrivals per burst.
    pub count: u32,
    /// The time of the first burst.
    pub at: SimDuration,
    /// The time between bursts, unless there is only one.
    pub every: Option<SimDuration>,
    /// The longest random delay of an arrival.
    pub jitter: SimDuration,
}

impl ArrivalStream {
    /// Its arrivals per second with `agent_count` agents, on average over its phases.
    pub fn mean_hz(&self, agent_count: u32) -> f64 {
        self.arrivals.rate_hz(agent_count).unwrap_or(0.0) * self.phases.cycle_load()
    }

    /// Its arrivals per second in its heaviest phase.
    pub fn peak_hz(&self, agent_count: u32) -> f64 {
        self.arrivals.rate_hz(agent_count).unwrap_or(0.0)
            * self.phases.peak().map_or(1.0, |(phase, _)| phase.load)
    }
}
