//! The ways in which a backlog causes more work, so that an overload can outlast its cause.

use ceiling_core::kernel::SimDuration;

/// How a backlog repeats or slows work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoopKind {
    /// Calls time out and are retried.
    Retries,
    /// Calls time out after they have used their server or quota, and are not retried.
    Timeouts,
    /// Rejected attempts count against a quota.
    CountedRejections,
    /// A task that fails at a limit wastes its earlier work.
    AbandonedTasks,
    /// The slower the work is, the more of it a quorum starts and cancels.
    Hedges,
    /// Leases expire, so that jobs run again.
    Leases,
    /// Several agents claim the same job.
    Claims,
    /// Writes conflict and are repeated.
    Conflicts,
    /// Waiting steps poll.
    Polling,
    /// A hub scans its waiting tasks.
    HubScan,
    /// Concurrent calls slow each other by more than they add.
    Slowdown,
    /// The entries of a prompt cache expire.
    PromptCache,
    /// Contexts evict each other from a KV cache.
    KvCache,
    /// Stored outcomes expire.
    OutcomeExpiry,
    /// Agents that are dropped reconnect, which delays the heartbeats and the attempts of others.
    Reconnects,
    /// Agents are dropped, so that their steps run again.
    Drops,
}

/// A feedback loop of a coordination strategy.
#[derive(Clone, Copy, Debug)]
pub struct StrategyLoop {
    /// What repeats or slows the work.
    pub kind: LoopKind,
    /// The key of the duration that sets the loop's strength, within the strategy's table.
    pub key: &'static str,
    /// Its value.
    pub time: SimDuration,
}
