//! What a recorder learns about the use of an agent's working time.

use ceiling_core::kernel::SimDuration;

/// An event in the work on one task. The work between two events is the growth of the task's processing time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WorkEvent {
    /// An agent starts the task.
    Begun,
    /// This much of the task's processing time is that of subagents, which report it themselves.
    Delegated(SimDuration),
    /// This much of the work goes into reading the outcomes of other agents.
    Read(SimDuration),
    /// The work so far is thrown away.
    Discarded,
    /// The work so far is wasted, because a timeout or a quorum has canceled it.
    Canceled,
    /// The work that was thrown away is repeated after this backoff, because its write has found a conflict.
    Conflicted(SimDuration),
    /// The agent has finished the task.
    Finished,
    /// The agent has finished a turn that a post has caused.
    FinishedTurn,
    /// The work that has just finished, or still runs, is not needed, because another agent has finished the task first.
    Duplicate,
}
