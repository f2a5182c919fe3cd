//! Staggers the first expiries of outcomes.
//!
//! A run starts without outcomes, so the first ones are published together. They would expire together too, and reuse
//! would oscillate for many lifetimes. So the outcomes of each topic expire early once, at a random instant of the
//! warm-up. Similar problems share that instant, because any of their outcomes would answer the others.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{below, mixed};

use super::Packet;
use super::topics::Topics;

/// A topic renews its outcomes about once per lifetime and this many steps, because the agents that miss an outcome
/// keep publishing until the slowest of them is done.
const STEP_FACTOR: f64 = 2.0;

/// The instants span at most this multiple of the time by which the warm-up exceeds a lifetime. Later instants would
/// leave the window short of outcomes.
const SPARE_WARM_UP_FACTOR: f64 = 4.0 / 3.0;

/// The instants at which the topics lose their first outcomes. By default there are none.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct FirstExpiries {
    /// No instant is later than this.
    span_ns: u64,
    seed: u64,
    topics: Topics,
}

impl FirstExpiries {
    /// The instants for outcomes with this `lifetime`, and steps with this mean duration.
    pub fn new(
        lifetime: SimDuration,
        step: SimDuration,
        opens_at: SimTime,
        topics: Topics,
        seed: u64,
    ) -> Self {
        let warm_up = opens_at - SimTime::ZERO;
        let cycle_s = lifetime.as_s() + STEP_FACTOR * step.as_s();
        let spare_s = SPARE_WARM_UP_FACTOR * warm_up.saturating_sub(lifetime).as_s();
        let span = SimDuration::from_s(cycle_s.min(spare_s).min(warm_up.as_s()));
        FirstExpiries { span_ns: span.as_ns(), seed, topics }
    }

    /// The instant at which `packet` expires early, if it does.
    #[inline(always)]
    pub(super) fn of(&self, packet: &Packet) -> Option<u64> {
        let emitted_ns = packet.emitted_at().as_ns();
        let instant_ns = || below(mixed(!self.seed, self.topics.of(packet.problem())), self.span_ns);
        (emitted_ns < self.span_ns).then(instant_ns).filter(|instant_ns| emitted_ns < *instant_ns)
    }
}
