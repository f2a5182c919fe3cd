//! What the requests of a run have demanded of each resource, and what has delayed or ended them.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use super::MetricKey;
use super::resource_id::ResourceId;

/// The measurements from which an answer takes its arithmetic, and the cause of a difference from it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct DemandReport {
    /// The load that the scenario of the run states.
    pub load: StatedLoad,
    /// The admitted requests per second that have ended, successfully or not. If none has, the times below are for
    /// each request that has arrived.
    pub ended_hz: f64,
    /// The requests that have arrived in the window.
    pub arrived_count: f64,
    /// The seconds for which a request occupies agents.
    pub agent_s: f64,
    /// The use of each resource that has a capacity.
    pub resources: Vec<ResourceUse>,
    /// The time that a request spends on anything but its own work.
    pub delays: Vec<Delay>,
    /// The fraction of the requests that each cause has made fail.
    pub losses: Vec<(Overhead, f64)>,
    /// The densest stretches of open arrivals, from the shortest to the longest.
    pub bursts: Vec<Burst>,
    /// The load of each kind of work, if the kinds have streams. With only timetables, that of all work.
    #[serde(default)]
    pub kind_rates: Vec<KindRate>,
}

/// The arrivals of one kind of work over its cycle.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct KindRate {
    /// The end of each of its phases in nanoseconds, with its requests per second. There is at least one.
    pub steps: Vec<(f64, f64)>,
    /// The jobs of one burst, or 0 if it has no batches.
    pub batch_count: f64,
}

/// The time for which the units of a resource exist without work.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct UnitTimes {
    /// The time that one start takes.
    pub start_s: f64,
    /// The fraction of the use in which units start.
    pub starting_ratio: f64,
    /// The fraction in which sessions keep them.
    pub kept_ratio: f64,
}

/// How much work a scenario offers.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum StatedLoad {
    /// Open arrivals, with their rate in the peak phase.
    Rate { peak_hz: f64 },
    /// Closed-loop clients, with their mean pause between two requests.
    Clients { count: f64, think_s: f64 },
    /// A backlog without further arrivals.
    Jobs { count: f64 },
}

/// The size of a resource, summed over its instances.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Size {
    /// The number of units.
    pub count: f64,
    /// What it counts.
    pub unit: SizeUnit,
    /// The time in which a quota allows that many. The units of any other resource are occupied for a time instead.
    pub period_s: Option<f64>,
}

/// What the size of a resource counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the names say it")]
pub enum SizeUnit {
    Cores,
    Agents,
    People,
    Units,
    Slots,
    Calls,
    Tokens,
    InputTokens,
    OutputTokens,
    Money,
}

/// The use of one resource over the whole window.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ResourceUse {
    /// The resource.
    pub id: ResourceId,
    /// Its size.
    pub size: Size,
    /// The mean utilization of its instances, including the work that it has rejected.
    pub offered_ratio: f64,
    /// The same without that work.
    pub served_ratio: f64,
    /// The utilization of its most utilized instance ÷ the mean of all.
    pub imbalance: f64,
    /// The fractions of its use that are not the own work of the requests.
    pub extra: Vec<(Overhead, f64)>,
    /// The demand of a request in the same run without faults, if there is one. An outage would dilute it.
    pub usual_demand: Option<f64>,
    /// The demand of a request of each kind of work, if the kinds have streams and the run has measured that.
    #[serde(default)]
    pub demands_by_kind: Vec<f64>,
    /// The time without work, if its units start on demand or are kept.
    #[serde(default)]
    pub unit_times: Option<UnitTimes>,
}

/// What delays a request, makes it fail, or adds to its work.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Overhead {
    /// Attempts at the model with this name fail or time out.
    FailedAttempts(String),
    /// Calls are larger than a quota or the KV cache of the model with this name.
    OversizedCalls(String),
    /// A timeout or a quorum cancels calls to the model with this name.
    CanceledCalls(String),
    /// An action exceeds its timeout.
    Timeout {
        /// What answers call the action.
        action: String,
        /// The scenario key of the timeout.
        key: String,
        /// Its length.
        time_ns: u64,
    },
    /// Work fails at a limit of a named system.
    SystemLimit {
        /// What the system does, as a clause.
        rule: String,
        /// The scenario key that raises the limit.
        key: String,
    },
    /// Replayed requests fail as they have in the recording.
    RecordedFailures,
    /// A tool finds this quota used up, which is never restored.
    SpentQuota(ResourceId),
    /// Steps are repeated after a write conflict.
    Conflicts,
    /// Several agents do the same job.
    Duplicates,
    /// A fault interrupts the work.
    Fault,
    /// Work waits for this resource, or is rejected by it.
    Queue(ResourceId),
    /// Work waits for an agent while another of its role is idle. This is a part of the wait for those agents.
    IdleAgents(ResourceId),
}

/// The delays that one cause adds to a request, on average.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Delay {
    /// The cause.
    pub cause: Overhead,
    /// How often it occurs.
    pub count: f64,
    /// The sum of the delays.
    pub time_s: f64,
    /// The sum of their squares, in which rare and long delays stand out.
    pub square_s2: f64,
}

/// The stretch of a given length in which the most requests have arrived.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Burst {
    /// Its length.
    pub length_s: f64,
    /// Its arrivals.
    pub count: f64,
    /// The mean arrivals in a stretch of that length.
    pub mean_count: f64,
}

/// The mean latency components of the slowest requests.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Tail {
    /// Their fraction of all requests.
    pub ratio: f64,
    /// In the order of [`MetricKey::PARTS`].
    pub parts_s: [f64; MetricKey::PARTS.len()],
}

impl KindRate {
    /// The requests per second in its heaviest phase.
    pub fn peak_hz(&self) -> f64 {
        self.steps.iter().map(|(_, rate_hz)| *rate_hz).fold(0.0, f64::max)
    }

    /// The mean requests per second between two times in nanoseconds, or over its cycle.
    pub fn mean_hz(&self, span_ns: Option<Range<f64>>) -> f64 {
        let cycle_ns = self.steps.last().map_or(1.0, |(end_ns, _)| *end_ns);
        let within = |until_ns: f64| {
            let starts_ns = std::iter::once(0.0).chain(self.steps.iter().map(|(end_ns, _)| *end_ns));
            self.steps
                .iter()
                .zip(starts_ns)
                .map(|((end_ns, hz), from_ns)| hz * (until_ns.min(*end_ns) - from_ns).max(0.0))
                .sum::<f64>()
        };
        let before =
            |at_ns: f64| at_ns.div_euclid(cycle_ns) * within(cycle_ns) + within(at_ns.rem_euclid(cycle_ns));
        let span_ns = span_ns.unwrap_or(0.0..cycle_ns);
        (before(span_ns.end) - before(span_ns.start)) / (span_ns.end - span_ns.start)
    }
}

impl Size {
    /// What the resource provides in a second: seconds of its units, or the amount of a quota.
    pub fn per_s(self) -> f64 {
        self.count / self.period_s.unwrap_or(1.0)
    }
}

impl ResourceUse {
    /// The fraction of the use that is the own work of the requests.
    pub fn own_ratio(&self) -> f64 {
        1.0 - self.extra.iter().map(|(_, ratio)| ratio).sum::<f64>()
    }

    /// The seconds of one unit, or the amount of a quota, for each of `rate_hz` requests per second. It includes extra work.
    pub fn per_request(&self, rate_hz: f64) -> f64 {
        self.offered_ratio * self.size.per_s() / rate_hz
    }
}

impl Overhead {
    /// The latency component that has most of its time.
    pub fn component(&self) -> MetricKey {
        match self {
            Overhead::FailedAttempts(_)
            | Overhead::CanceledCalls(_)
            | Overhead::Timeout { .. }
            | Overhead::SystemLimit { .. }
            | Overhead::RecordedFailures
            | Overhead::Conflicts
            | Overhead::Duplicates => MetricKey::DecideMean,
            Overhead::IdleAgents(_)
            | Overhead::Queue(ResourceId::Agents(_) | ResourceId::Admission | ResourceId::AdmissionOf(_)) => {
                MetricKey::WaitForAgentMean
            }
            Overhead::OversizedCalls(_)
            | Overhead::SpentQuota(_)
            | Overhead::Fault
            | Overhead::Queue(ResourceId::Server(..) | ResourceId::Quota(..) | ResourceId::SharedQuota(_)) => {
                MetricKey::ProviderMean
            }
            Overhead::Queue(ResourceId::Gate(_)) => MetricKey::HumanMean,
            Overhead::Queue(_) => MetricKey::StationWaitMean,
        }
    }
}

impl Tail {
    /// The fractions for which a run has a tail: all requests, and those beyond each percentile that it reports.
    pub const RATIOS: [f64; 5] = [1.0, 0.5, 0.1, 0.05, 0.01];
}
