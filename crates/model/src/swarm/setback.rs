//! What a recorder learns about the events that delay a step, or make it fail.

/// Something that keeps a step from its work.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Setback {
    /// It waits for its agent.
    Agent,
    /// It finds no free unit of the resource with this index.
    Pool(usize),
    /// Its call waits in the queue of the model with this index.
    ModelQueue(u16),
    /// The model with this index rate-limits an attempt, or its circuit breaker is open.
    Rejection(u16),
    /// The model with this index can never admit an attempt.
    Oversized(u16),
    /// An attempt at the model with this index fails or times out.
    FailedAttempt(u16),
    /// Its model is down.
    Outage,
    /// Its write finds a conflict.
    Conflict,
    /// Its tool call waits for the quota with this index.
    Quota(u16),
    /// Its tool call finds that the quota with this index is used up for good.
    SpentQuota(u16),
    /// An action exceeds the timeout with this index.
    Timeout(u16),
    /// Its agent makes more model calls than its framework allows.
    CallLimit,
    /// It takes longer than its broker allows.
    TimeLimit,
    /// Its history is larger than its framework allows.
    HistoryLimit,
    /// Its last attempt has ended without a result.
    AttemptLimit,
    /// It replays a request that has failed.
    Recorded,
}
