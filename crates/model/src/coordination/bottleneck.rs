//! Bottleneck: the mean demands of a plane's station, from which closed forms follow.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

/// The station of a plane that saturates first, by its mean demands: N(D/(Z + D) + b) = c for the N agents
/// whose steps it serves.
#[derive(Clone, Debug, PartialEq)]
pub struct Bottleneck {
    /// Servers c.
    pub cores: u32,
    /// The agents N of each station of its kind, which divide the swarm. The one with the most saturates first.
    pub agent_counts: Vec<u32>,
    /// CPU per step D, in seconds: that of the station with the most agents.
    pub demand_s: f64,
    /// CPU per step while nothing waits, in seconds. It is higher than `demand_s` if the station does some work once
    /// for several waiting steps.
    pub demand_s_alone: f64,
    /// Wait for all jobs of a step ÷ that for one job with an exponential demand, at the same load.
    pub wait_factor: f64,
    /// Cores that are busy whatever tasks there are, for each agent b: heartbeats, summaries.
    pub background_cores_per_agent: f64,
    /// Whether every task visits it. If not, it only bounds the throughput: below that bound no task waits for it.
    pub is_on_path: bool,
    /// Lengths of the messages of a cycle beyond the result and the instruction.
    pub further_bytes: Vec<u32>,
    /// Time of a cycle at other stations and in the replicas of a log, in seconds.
    pub further_s: f64,
    /// Length of what an agent sends it for each step.
    pub result_bytes: u32,
    /// Length of what it sends an agent for each step.
    pub instruction_bytes: u32,
    /// Whether an instruction leaves ahead of its task's release, and travels while the client thinks.
    pub is_instructed_ahead: bool,
}

impl Bottleneck {
    /// How many agents the busiest station serves.
    pub fn agent_count_max(&self) -> u32 {
        self.agent_counts.iter().copied().max().unwrap_or(0)
    }
}

/// A job that a step brings to a station: mean and variance of its demand, in seconds.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct JobDemand {
    mean_s: f64,
    variance: f64,
}

impl JobDemand {
    /// A job with a fixed demand.
    pub(super) fn of(fixed: SimDuration) -> JobDemand {
        JobDemand { mean_s: fixed.as_s(), variance: 0.0 }
    }

    /// Its mean, in seconds.
    pub(super) fn mean_s(&self) -> f64 {
        self.mean_s
    }

    /// The job with a further, independent part.
    pub(super) fn and(self, mean_s: f64, cv: f64) -> JobDemand {
        let deviation_s = if mean_s > 0.0 { mean_s * cv } else { 0.0 };
        JobDemand { mean_s: self.mean_s + mean_s, variance: self.variance + deviation_s * deviation_s }
    }

    /// The job with a further part from a distribution.
    pub(super) fn and_drawn(self, part: &Sampler) -> JobDemand {
        self.and(part.mean(), part.cv())
    }

    /// The wait factor of a step that brings such jobs. Each waits for λΣE[S²] ÷ 2(1 − ρ) at one core (Pollaczek and
    /// Khinchine), and one exponential job of the same total D for λD² ÷ (1 − ρ). What costs nothing waits for nothing.
    pub(super) fn wait_factor(jobs: &[JobDemand]) -> f64 {
        let jobs = jobs.iter().filter(|job| job.mean_s > 0.0);
        let total_s: f64 = jobs.clone().map(|job| job.mean_s).sum();
        let squares: f64 = jobs.clone().map(|job| job.variance + job.mean_s * job.mean_s).sum();
        if total_s > 0.0 { jobs.count() as f64 * squares / (2.0 * total_s * total_s) } else { 1.0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_follow_the_second_moment() {
        let none = JobDemand::default();
        let factor = |jobs: &[JobDemand]| JobDemand::wait_factor(jobs);
        assert!((factor(&[none.and(0.2, 1.0)]) - 1.0).abs() < 1e-12);
        assert!((factor(&[none.and(0.2, 0.0)]) - 0.5).abs() < 1e-12);
        assert!((factor(&[none.and(0.2, 3.0), none]) - 5.0).abs() < 1e-12);
        // Two exponential jobs of half the demand wait together as long as one.
        assert!((factor(&[none.and(0.1, 1.0), none.and(0.1, 1.0)]) - 1.0).abs() < 1e-12);
    }
}
