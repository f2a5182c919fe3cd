//! The entries of a trace: the latency components of one task, and the jobs that stations served meanwhile.

use ceiling_core::kernel::SimTime;

use crate::swarm::{AgentId, Fate, Kind, Part, StationId};

/// Identifies a task across all runs of a scenario with the same seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TaskAddress {
    /// The task's client; `None` in an open workload.
    pub client: Option<u32>,
    /// The index of the task among its client's tasks, or among all open arrivals, from zero.
    pub number: u32,
}

/// The type of job that a station served.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Occupation {
    /// An agent or a human gate executed a step.
    Decision,
    /// The provider served a model call.
    Call,
    /// The station sent a message of this kind.
    Sending(Kind),
    /// The station handled a message of this kind, or served a plane's own job of this kind.
    Handling(Kind),
}

/// A job that a station has served.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServedJob {
    /// The station.
    pub station: StationId,
    /// The type of the job.
    pub occupation: Occupation,
    /// The task that the job belonged to.
    pub task: Option<TaskAddress>,
    /// The step of the task's workflow.
    pub step: Option<u16>,
    /// The time at which the job arrived at the station.
    pub arrived_at: SimTime,
    /// The start of the service.
    pub began_at: SimTime,
    /// The end of the service.
    pub ended_at: SimTime,
    /// For a handled message: the sender's station, and the time at which the message left it.
    pub sent: Option<(StationId, SimTime)>,
    /// For a step execution: its input and output tokens.
    pub tokens: Option<(u32, u32)>,
}

/// An interval that a task spent in one latency component. It starts at the end of the previous entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceEntry {
    /// The end of the interval.
    pub until: SimTime,
    /// The latency component.
    pub part: Part,
    /// The station at which the interval ended, because it finished a job or received a message.
    pub station: Option<StationId>,
    /// The type of that station's job.
    pub occupation: Option<Occupation>,
    /// The other task that the job belonged to, if the traced task was waiting for one.
    pub behind: Option<TaskAddress>,
    /// The step of the task's workflow.
    pub step: Option<u16>,
}

/// Something that happened to the traced task, and that its latency components do not show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Incident {
    /// Admission control admitted the request from its queue.
    Admitted,
    /// Admission control rejected the request.
    Rejected,
    /// The model at this station rejected an attempt, because of a quota, a full queue or an outage.
    AttemptRejected(StationId),
    /// An attempt at the model at this station failed or timed out.
    AttemptFailed(StationId),
    /// No attempt was sent, because the breaker of the model at this station was open.
    BreakerOpen(StationId),
    /// An action of a body exceeded its timeout.
    TimedOut,
}

impl Incident {
    /// The station of the model, if the incident is about one.
    pub fn station(self) -> Option<StationId> {
        match self {
            Incident::Admitted | Incident::Rejected | Incident::TimedOut => None,
            Incident::AttemptRejected(at) | Incident::AttemptFailed(at) | Incident::BreakerOpen(at) => {
                Some(at)
            }
        }
    }
}

/// An incident and its position in the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TracedIncident {
    /// The number of trace entries before the incident.
    pub entry_count: usize,
    /// What happened.
    pub incident: Incident,
}

/// A step execution of the traced task, with its use of outcomes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TracedDecision {
    /// The time at which the step ended.
    pub at: SimTime,
    /// The agent that executed the step.
    pub agent: AgentId,
    /// The originator of the outcome that was tried, and whether the reuse worked.
    pub reused: Option<(AgentId, bool)>,
}

/// A change in the health or the connection of an agent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AgentChange {
    /// A crash, a stall or a partition begins.
    Failed,
    /// One of them ends.
    Repaired,
    /// It loses its connection to its coordinator.
    Disconnected,
    /// It has that connection again.
    Connected,
}

/// A task that has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CompletedTask {
    /// The task.
    pub task: TaskAddress,
    /// The arrival time.
    pub released_at: SimTime,
    /// The time at which the task completed, or its client was notified of its failure.
    pub completed_at: SimTime,
    /// [`Fate::Open`] if the task completed, and otherwise the reason why it was aborted.
    pub fate: Fate,
}
