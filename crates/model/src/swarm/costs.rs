//! The CPU cost of each message and step, which is the same under all strategies.

use ceiling_core::kernel::SimDuration;

/// CPU demands that do not depend on the topology.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Costs {
    /// The CPU time to send a message, at the sender's station.
    pub send: SimDuration,
    /// The CPU time to handle a message, at the receiver's station.
    pub handle: SimDuration,
    /// The additional CPU time per 1024 bytes, charged once for sending and once for handling.
    pub cpu_per_kib: SimDuration,
    /// The CPU time that an agent spends at its inbox after each step.
    pub step_cpu: SimDuration,
}

impl Costs {
    /// Whether all costs are zero.
    #[inline]
    pub fn are_zero(&self) -> bool {
        [self.send, self.handle, self.cpu_per_kib, self.step_cpu].into_iter().all(SimDuration::is_zero)
    }

    /// The CPU time to send a message of `bytes` at a station whose fixed cost per message is `send`.
    #[inline]
    pub fn sending(&self, send: SimDuration, bytes: u32) -> SimDuration {
        send + self.bytes(bytes)
    }

    /// The CPU time to handle a message of `bytes` at a station whose fixed cost per message is `handle`.
    #[inline]
    pub fn handling(&self, handle: SimDuration, bytes: u32) -> SimDuration {
        handle + self.bytes(bytes)
    }

    #[inline]
    fn bytes(&self, bytes: u32) -> SimDuration {
        SimDuration::from_ns(self.cpu_per_kib.as_ns() * u64::from(bytes) / 1024)
    }
}
