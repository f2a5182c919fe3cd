//! The mean service demands of a coordination station, which are the inputs to the closed-form queueing models.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

/// The mean demands of the station that saturates first. With N agents and a cycle time of Z outside the station, it
/// saturates when N(D/(Z + D) + b) = c. D is the demand per step, b the background load per agent, and c the cores.
#[derive(Clone, Debug, PartialEq)]
pub struct Bottleneck {
    /// Number of cores, c.
    pub cores: u32,
    /// Number of agents N at each station of this kind. The station with the most agents saturates first.
    pub agent_counts: Vec<u32>,
    /// CPU time per step at the station with the most agents, D, in seconds.
    pub demand_s: f64,
    /// CPU time per step when no steps are queued, in seconds. It exceeds `demand_s` if the station batches work for
    /// several queued steps.
    pub demand_s_alone: f64,
    /// Total queue wait of a step's jobs, relative to the wait of one job with an exponential demand at the same load.
    pub wait_factor: f64,
    /// Cores per agent, b, that periodic messages (heartbeats, summaries) use regardless of the load.
    pub background_cores_per_agent: f64,
    /// Whether every task visits the station. If not, the station only limits throughput, and adds no latency below
    /// that limit.
    pub is_on_path: bool,
    /// Sizes of the messages in a cycle other than the result and the instruction, in bytes.
    pub further_bytes: Vec<u32>,
    /// Time that a cycle spends at other stations and in log replication, in seconds.
    pub further_s: f64,
    /// Size of the message that an agent sends to the station for each step, in bytes.
    pub result_bytes: u32,
    /// Size of the message that the station sends to an agent for each step, in bytes.
    pub instruction_bytes: u32,
    /// Whether an instruction is sent before its task arrives, so that its transit overlaps the client's think time.
    pub is_instructed_ahead: bool,
}

impl Bottleneck {
    /// Returns the largest number of agents that one station serves.
    pub fn agent_count_max(&self) -> u32 {
        self.agent_counts.iter().copied().max().unwrap_or(0)
    }
}

/// The mean (in seconds) and the variance of the service demand of one job.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct JobDemand {
    mean_s: f64,
    variance: f64,
}

impl JobDemand {
    /// A job with a constant demand.
    pub(super) fn of(fixed: SimDuration) -> JobDemand {
        JobDemand { mean_s: fixed.as_s(), variance: 0.0 }
    }

    /// The mean demand, in seconds.
    pub(super) fn mean_s(&self) -> f64 {
        self.mean_s
    }

    /// Adds an independent component with the given mean and coefficient of variation.
    pub(super) fn and(self, mean_s: f64, cv: f64) -> JobDemand {
        let deviation_s = if mean_s > 0.0 { mean_s * cv } else { 0.0 };
        JobDemand { mean_s: self.mean_s + mean_s, variance: self.variance + deviation_s * deviation_s }
    }

    /// Adds an independent component that is drawn from a distribution.
    pub(super) fn and_drawn(self, component: &Sampler) -> JobDemand {
        self.and(component.mean(), component.cv())
    }

    /// Computes [`Bottleneck::wait_factor`] for a step that consists of `jobs`. On one core, each job waits for λΣE[S²]
    /// ÷ 2(1 − ρ) (Pollaczek–Khinchine), and a single exponential job with the same total demand D waits for λD² ÷ (1 −
    /// ρ). Jobs with zero demand do not queue.
    pub(super) fn wait_factor(jobs: &[JobDemand]) -> f64 {
        let jobs = jobs.iter().filter(|job| job.mean_s > 0.0);
        let total_s: f64 = jobs.clone().map(|job| job.mean_s).sum();
        let squares: f64 = jobs.clone().map(|job| job.variance + job.mean_s * job.mean_s).sum();
        if total_s > 0.0 { jobs.count() as f64 * squares / (2.0 * total_s * total_s) } else { 1.0 }
    }

    /// The fraction of that wait which remains if nothing waits for the first of `jobs`.
    pub(super) fn ratio_without_first(jobs: &[JobDemand]) -> f64 {
        let count = |jobs: &[JobDemand]| jobs.iter().filter(|job| job.mean_s > 0.0).count() as f64;
        if count(jobs) > 0.0 { count(&jobs[1..]) / count(jobs) } else { 1.0 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wait_factor_follows_the_second_moment_of_the_demand() {
        let none = JobDemand::default();
        let factor = |jobs: &[JobDemand]| JobDemand::wait_factor(jobs);
        assert!((factor(&[none.and(0.2, 1.0)]) - 1.0).abs() < 1e-12);
        assert!((factor(&[none.and(0.2, 0.0)]) - 0.5).abs() < 1e-12);
        assert!((factor(&[none.and(0.2, 3.0), none]) - 5.0).abs() < 1e-12);
        // Two exponential jobs with half the demand each wait as long in total as one job.
        assert!((factor(&[none.and(0.1, 1.0), none.and(0.1, 1.0)]) - 1.0).abs() < 1e-12);
    }
}
