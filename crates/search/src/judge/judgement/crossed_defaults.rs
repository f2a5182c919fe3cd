//! The default limits of a named system that the runs cross.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{DefaultLimit, LimitedByDefault};

use crate::judge::{Sample, working_hub_count};

/// A latency stands for the time of a step if at most this fraction of it is the wait for an agent.
const WAIT_RATIO_MAX: f64 = 0.1;

/// The rules of the limits that are crossed.
pub(super) fn rules(sample: Sample<'_>) -> impl Iterator<Item = &'static str> {
    let is_crossed = move |limit: &DefaultLimit| {
        let measured = match limit.of {
            LimitedByDefault::Steps | LimitedByDefault::Threads => {
                steps_per_process(sample, limit.process_count)
            }
            LimitedByDefault::StepTime => long_step_s(sample),
            LimitedByDefault::Calls | LimitedByDefault::Messages => None,
        };
        limit.stated.max(measured.unwrap_or(0.0)) > limit.max
    };
    let limits = &sample.scenario.topologies[sample.topology].default_limits;
    limits.iter().copied().filter(is_crossed).map(|limit| limit.rule)
}

/// The mean number of steps in progress for each process. Without a hub, each core of a host has one, or there is only one.
fn steps_per_process(sample: Sample<'_>, processes_per_hub: u32) -> Option<f64> {
    let Sample { scenario, topology, agent_count, .. } = sample;
    let process_count = match (processes_per_hub, scenario.hosts) {
        (0, Some(hosts)) => hosts.cores.saturating_mul(hosts.count(agent_count)),
        (0, None) => 1,
        (count, _) => count.saturating_mul(working_hub_count(scenario, topology, agent_count)?),
    };
    Some(sample.mean(MetricKey::AgentsBusy)? * f64::from(agent_count) / f64::from(process_count.max(1)))
}

/// The p99 latency of a task that is one body, if tasks hardly wait. The scenario states only the mean time of a body.
fn long_step_s(sample: Sample<'_>) -> Option<f64> {
    let wait_s = sample.mean(MetricKey::WaitForAgentMean)?;
    let is_prompt = wait_s <= WAIT_RATIO_MAX * sample.mean(MetricKey::TaskLatencyMean)?;
    let is_plain = sample.scenario.faults.is_empty() && sample.scenario.workload.graph.is_a_task_alone();
    let has_bodies = sample.scenario.bodies.is_some();
    sample.mean(MetricKey::TaskLatencyP99).filter(|_| is_prompt && is_plain && has_bodies)
}
