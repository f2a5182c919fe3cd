//! The load on each queue in each period of a run, and the budget that ended a run.

use serde::{Deserialize, Serialize};

use super::resource_id::ResourceId;
use super::{Figures, ResourceLoad};

/// The times of a run that have the same phase and the same one-time faults.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Period {
    /// The name of the phase, if the scenario has phases.
    pub phase: Option<String>,
    /// The faults that are active: the index of each in the scenario, and a clause such as `agent 3 is slow`.
    pub faults: Vec<(u16, String)>,
}

/// What a run has measured by queue and by period.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct QueueReport {
    /// The load on each queue. Empty unless the scenario has phases or faults, or divides a role among several hubs.
    pub queues: Vec<QueueUse>,
    /// The latencies of the work that arrived in each period. Empty if there is only one period.
    pub latencies: Vec<(Period, Figures)>,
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
