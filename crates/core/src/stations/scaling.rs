//! The rule of an autoscaler.
//!
//! It periodically computes the desired number of machines, as the Kubernetes Horizontal Pod Autoscaler does: either
//! jobs ÷ (`slots` × `jobs_per_agent`), or current machines × age of the oldest job ÷ `oldest`.

use std::num::NonZeroU32;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Timetable;
use crate::kernel::SimDuration;
use crate::quantities::Positive;

/// An autoscaler, which starts and stops the machines of a pool. The size of the pool is then its maximum.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Scaling {
    /// The minimum number of machines (warm instances, `minReplicas`), or a timetable of them. It applies to each role of
    /// agents. With 0, the pool scales to zero. Default: 1.
    pub least: Timetable,
    /// The slots of one machine: its agents, units or concurrent calls. The size of the pool must be a multiple. Default:
    /// 1, or the `max_running` of a replica.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub slots: Option<NonZeroU32>,
    /// The target number of queued, running or kept jobs per slot, such as 0.7 for a target utilization of 70 %. Cannot be
    /// combined with `oldest`. Default: 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub jobs_per_agent: Option<Positive>,
    /// The target age of the oldest queued job. More machines start if it waits longer. Default: scale by
    /// `jobs_per_agent`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub oldest: Option<SimDuration>,
    /// If false, the autoscaler sees only the queued jobs, as one that reads the length of a queue does. It may then stop
    /// busy machines, which finish their jobs first. Default: true.
    #[serde(skip_serializing_if = "Clone::clone")]
    pub counts_running: bool,
    /// The interval at which the autoscaler checks the pool. Default: 15 s, as in Kubernetes.
    pub every: SimDuration,
    /// The startup time of a machine (its cold start), during which it is paid. Default: 30 s (assumed).
    pub start: SimDuration,
    /// The stabilization window: machines stop only after the desired number has stayed lower for this long. Default:
    /// 5 min, as in Kubernetes.
    pub stop_after: SimDuration,
}

/// The jobs that wait for a pool.
#[derive(Clone, Copy, Debug, Default)]
pub struct Queued {
    /// Their number.
    pub count: u32,
    /// How long the oldest has waited.
    pub age: SimDuration,
}

impl Default for Scaling {
    fn default() -> Self {
        Scaling {
            least: Timetable::constant(1),
            slots: None,
            jobs_per_agent: None,
            oldest: None,
            counts_running: true,
            every: SimDuration::from_ms(15_000),
            start: SimDuration::from_ms(30_000),
            stop_after: SimDuration::from_ms(300_000),
        }
    }
}

impl Scaling {
    /// The time in which it starts a machine and stops it again.
    pub fn cycle(&self) -> SimDuration {
        self.start + self.stop_after
    }

    /// The machines with `slot_count` slots each that it wants, before its minimum and maximum apply.
    pub(super) fn desired(
        &self,
        machine_count: u32,
        slot_count: u32,
        running_count: u32,
        queued: Queued,
    ) -> u32 {
        let job_count =
            f64::from(queued.count) + if self.counts_running { running_count.into() } else { 0.0 };
        let filled_count = job_count / f64::from(slot_count);
        let desired = match self.oldest {
            // Keep all busy machines. Without any machine, scale as if there were one.
            Some(oldest) => {
                let by_age = f64::from(machine_count.max(1)) * (queued.age.as_s() / oldest.as_s());
                by_age.max(filled_count.min(machine_count.into()))
            }
            None => filled_count / self.jobs_per_agent.map_or(1.0, Positive::get),
        };
        // 21 ÷ 0.7 exceeds 30 by rounding.
        (desired * (1.0 - 1e-12)).ceil() as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn desired_machines_follow_the_job_count_or_the_oldest_age() {
        let by_count = Scaling { jobs_per_agent: Positive::new(0.7), ..Scaling::default() };
        let for_jobs = |count| by_count.desired(3, 10, 0, Queued { count, age: SimDuration::ZERO });
        assert_eq!([0, 1, 21, 22].map(for_jobs), [0, 1, 3, 4]);
        let by_age = Scaling { oldest: Some(SimDuration::from_ms(60_000)), ..Scaling::default() };
        let after = |seconds: u64| {
            by_age.desired(4, 1, 1, Queued { count: 1, age: SimDuration::from_ms(1000 * seconds) })
        };
        assert_eq!([0, 30, 60, 150].map(after), [2, 2, 4, 10]);
    }
}
