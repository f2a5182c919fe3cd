//! The load on each queue in each period of a run, and the budget that ended a run.

use serde::{Deserialize, Serialize};

use super::resource_id::ResourceId;
use super::{Figures, ResourceLoad};

/// The times of a run that have the same phase, part of a cycle or peak of a log, and the same batches and listed faults.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Period {
    /// The name of the phase, if the scenario has phases.
    pub phase: Option<String>,
    /// The start and the end of a part of the cycle that streams and timetables have in common, unless that part is a phase.
    #[serde(default)]
    pub hours_ns: Option<[u64; 2]>,
    /// The names of the kinds of work whose batches run.
    #[serde(default)]
    pub batches: Vec<String>,
    /// The peak of a log.
    pub peak: Option<LogPeak>,
    /// The faults that are active: the index of each in the scenario, and a clause such as `agent 3 is slow`.
    pub faults: Vec<(u16, String)>,
    /// How those faults come and go.
    pub timing: FaultTiming,
}

/// A window of a log whose load exceeds the rest by more than chance. Its times are those of the replay.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LogPeak {
    /// Its start.
    pub from_ns: u64,
    /// Its length.
    pub length_ns: u64,
    /// The rows in it.
    pub row_count: u64,
}

/// How the faults of a period come and go.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum FaultTiming {
    /// There are none, or they never end.
    #[default]
    Lasting,
    /// One of them recurs.
    Recurring,
    /// One of them is an event.
    Event,
}

impl Period {
    /// Whether one of its faults is an event.
    pub fn is_of_event(&self) -> bool {
        self.timing == FaultTiming::Event
    }
}

impl LogPeak {
    /// Its length in seconds.
    pub fn length_s(self) -> f64 {
        self.length_ns as f64 / 1e9
    }

    /// Its rows per second.
    pub fn rate_hz(self) -> f64 {
        self.row_count as f64 / self.length_s()
    }
}

/// What a run has measured by queue and by period.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct QueueReport {
    /// The load on each queue. Empty unless the scenario has phases, a log or faults, or divides a role among several hubs.
    pub queues: Vec<QueueUse>,
    /// The latencies and the failures of the work that arrived in each period. Empty if there is only one period.
    pub periods: Vec<(Period, Figures)>,
    /// The names of the kinds of work, which are the first groups of the run.
    pub kinds: Vec<String>,
    /// Whether any of them has a stream of its own, so that each is judged by itself.
    #[serde(default)]
    pub has_streams: bool,
    /// The resources that only one agent or client uses, so that no work waits for them.
    pub unshared: Vec<ResourceId>,
    /// Agents and admission control, each with the fraction of its utilization in which work does not queue
    /// for another resource.
    pub own_fractions: Vec<(ResourceId, f64)>,
    /// The tasks that wait for an agent that does not return.
    #[serde(default)]
    pub stranded_count: u64,
}

/// The work that is offered to one queue, as a fraction of its capacity.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct QueueUse {
    /// The resource, with its load over the whole window.
    pub resource: ResourceLoad,
    /// The agents that the queue consists of, such as `agent 3`, unless it is a whole role.
    pub members: Option<String>,
    /// The load over all phases, with the faults that never end.
    pub lasting_ratio: f64,
    /// The load in each period that can have the peak.
    pub periods: Vec<PeriodUse>,
}

/// The load on a queue in one period.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PeriodUse {
    /// The period.
    pub period: Period,
    /// The load in windows of the period's length. They start ever later, because work takes time to reach a queue.
    pub ratios: Vec<f32>,
    /// The number of services that would fill the queue's capacity in such a window.
    pub service_count: f32,
    /// Whether the scenario itself makes this period a peak of the queue, by its load or by a fault of that queue.
    pub is_expected_peak: bool,
    /// Whether batches use the queue in this period, and can delay no other kind of work there. They may then saturate it.
    #[serde(default)]
    pub is_left_to_batches: bool,
}

/// The budget that a run has exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Exhausted {
    /// `budget.events`.
    Events,
    /// `budget.in_flight`.
    InFlight,
    /// The memory of the machine.
    Memory,
}
