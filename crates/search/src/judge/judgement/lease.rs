//! Whether the lease of a work queue is long enough for its jobs.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;

use crate::judge::{Caveat, Judgement, Sample};

/// From this fraction of duplicates, a lease is too short.
const DUPLICATE_RATIO_MIN: f64 = 0.01;

/// From this fraction of duplicates, the utilization at one load does not predict that at another.
const MANY_DUPLICATES_RATIO: f64 = 0.03;

/// What a lease does in the runs at one load.
#[derive(Clone, Copy, Debug)]
pub struct LeaseEffect {
    /// Its duration.
    pub lease: SimDuration,
    /// The agents of the runs. More of them repeat more jobs.
    pub agent_count: u32,
    /// The fraction of the finished jobs that another agent has finished before.
    pub duplicate_ratio: f64,
    /// What follows for its duration.
    pub finding: LeaseFinding,
}

/// What the runs show about the duration of a lease.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeaseFinding {
    /// Jobs outlast it, and run again.
    TooShort,
    /// Jobs run again, perhaps only those of failed agents, as they should.
    RepeatsInFaults,
    /// At least 99 % of the tasks end within it, including their waits.
    LongEnough,
    /// Few jobs finish twice, but their copies may only have waited in the queue or outlasted the runs.
    Undecided,
}

impl LeaseEffect {
    pub(super) fn of(sample: Sample<'_>) -> Option<LeaseEffect> {
        let lease = sample.scenario.topologies[sample.topology].coordination.lease_behind_duplicates()?;
        let p99_s = sample.mean(MetricKey::TaskLatencyP99)?;
        // A run without duplicates has no value.
        let ratios =
            sample.runs.iter().filter_map(|run| run.judged().figures.value(MetricKey::DuplicateJobs));
        let duplicate_ratio = ratios.sum::<f64>() / sample.runs.len() as f64;
        let is_complete = sample.runs.iter().all(|run| run.judged().counts.censored == 0);
        let finding = match duplicate_ratio {
            DUPLICATE_RATIO_MIN.. if sample.scenario.faults.is_empty() => LeaseFinding::TooShort,
            DUPLICATE_RATIO_MIN.. => LeaseFinding::RepeatsInFaults,
            _ if is_complete && p99_s <= lease.as_s() => LeaseFinding::LongEnough,
            _ => LeaseFinding::Undecided,
        };
        Some(LeaseEffect { lease, agent_count: sample.agent_count, duplicate_ratio, finding })
    }
}

impl Judgement {
    /// Whether expired leases cause much of the work. Busy agents repeat fewer jobs than idle ones, because the copies
    /// wait in the queue. So the work for a task depends on the load.
    pub fn has_many_duplicates(&self) -> bool {
        self.caveats.iter().any(|caveat| matches!(caveat, Caveat::Lease(effect) if effect.duplicate_ratio >= MANY_DUPLICATES_RATIO))
    }
}
