//! The entries of a trace: the latency components of one task, and the jobs that stations served meanwhile.

use ceiling_core::kernel::SimTime;

use crate::swarm::{AgentId, Fate, Kind, Part, StationId};

/// Which task it is, in every run of a scenario with the same seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TaskAddress {
    /// Its client; none for an arrival of an open process.
    pub client: Option<u32>,
    /// Which of its client's tasks it is, or which arrival, from zero.
    pub number: u32,
}

/// What a station was busy with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Occupation {
    /// A mind decided, or people at a gate.
    Decision,
    /// The provider answered the call of a mind.
    Call,
    /// A message of a kind was sent.
    Sending(Kind),
    /// A message of a kind was handled, or a plane's own job of that kind served.
    Handling(Kind),
}

/// A job that a station has served.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServedJob {
    /// Which station.
    pub station: StationId,
    /// What it was busy with.
    pub occupation: Occupation,
    /// The task that it was about.
    pub task: Option<TaskAddress>,
    /// The step of the task's workflow.
    pub step: Option<u16>,
    /// When the job came to the station.
    pub arrived_at: SimTime,
    /// When its service began.
    pub began_at: SimTime,
    /// When it ended.
    pub ended_at: SimTime,
    /// The station that sent the message which was handled, and when it left there.
    pub sent: Option<(StationId, SimTime)>,
    /// Tokens that a decision read and wrote.
    pub tokens: Option<(u32, u32)>,
}

/// A time that a task spent on one part of its latency, from the end of the one before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceEntry {
    /// Its end.
    pub until: SimTime,
    /// The part.
    pub part: Part,
    /// Where it ended: a station that had served a job, or that a message had reached.
    pub station: Option<StationId>,
    /// What that station had done.
    pub occupation: Option<Occupation>,
    /// The other task that this was about: the one that was waited for.
    pub behind: Option<TaskAddress>,
    /// The step of the task's workflow.
    pub step: Option<u16>,
}

/// A decision of the task that is followed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TracedDecision {
    /// When it was made.
    pub at: SimTime,
    /// The agent that made it.
    pub agent: AgentId,
    /// Whose outcome was tried, and whether that helped.
    pub reused: Option<(AgentId, bool)>,
}

/// A task that was completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CompletedTask {
    /// The task.
    pub task: TaskAddress,
    /// When it was released.
    pub released_at: SimTime,
    /// When it was completed, or its client told that it will not be.
    pub completed_at: SimTime,
    /// Whether it was completed, and if not, why.
    pub fate: Fate,
}
