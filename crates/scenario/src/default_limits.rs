//! The limits that a named system has by default. Users can raise them, so they change no run and no verdict.

use ceiling_model::swarm::{Action, Estimate};
use ceiling_model::workload::{Solve, TaskConfig};
use serde::Deserialize;

use crate::Scenario;
use crate::file::ScenarioFile;
use crate::file::cpu::ResultFile;

/// A step or a loop is too long for a limit if this quantile of its lengths is.
const LONG_QUANTILE: f64 = 0.99;
/// Python's default pool has a thread for each CPU, and this many more.
const EXTRA_THREAD_COUNT: f64 = 4.0;

/// From `ConsumerConfig` in Apache Kafka 4.
const POLL_INTERVAL: (f64, &str) = (
    300.0,
    "Kafka removes a consumer that has not polled for 5 min, and repeats its work (`max.poll.interval.ms`)",
);
/// From KIP-932, "Queues for Kafka".
const RECORD_LOCK: (f64, &str) =
    (30.0, "a share group of Kafka repeats a record after 30 s (`group.share.record.lock.duration.ms`)");

/// What a default limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LimitedByDefault {
    /// The steps that one process runs at once.
    Steps,
    /// Those steps, in a pool that is smaller on a machine with few CPUs.
    Threads,
    /// The model calls of one agent for one task.
    Calls,
    /// The messages in the history of a conversation.
    Messages,
    /// The seconds of a step.
    StepTime,
}

/// A default limit of a preset.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PresetLimit {
    of: LimitedByDefault,
    max: f64,
    rule: String,
}

/// A default limit that applies to a topology.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DefaultLimit {
    /// What it limits.
    pub of: LimitedByDefault,
    /// The largest value within the limit.
    pub max: f64,
    /// What the system does, as a clause.
    pub rule: &'static str,
    /// The value that the scenario states, or 0 if only a run shows it.
    pub stated: f64,
    /// The processes of each hub: one for each core. It is 0 without a hub.
    pub process_count: u32,
}

impl DefaultLimit {
    /// The limits of the topology at `index`.
    pub(crate) fn all(file: &ScenarioFile, scenario: &Scenario, index: usize) -> Vec<DefaultLimit> {
        let result = file.stated_cpu().result_of(index).filter(|_| file.stated_cpu().does_stated_work(index));
        let process_count = file.stated_cpu().hub_of(index).map_or(0, |hub| hub.cores.get());
        let limit = |of: LimitedByDefault, max: f64, rule: &'static str| {
            let (max, stated) = match of {
                LimitedByDefault::Steps => (max, 0.0),
                LimitedByDefault::Threads => {
                    (max.min(f64::from(process_count.max(1)) + EXTRA_THREAD_COUNT), 0.0)
                }
                LimitedByDefault::Calls => (max, calls_per_agent(scenario)),
                LimitedByDefault::Messages => {
                    (max, result.and_then(|result| result.history).map_or(0.0, |count| count.get().into()))
                }
                LimitedByDefault::StepTime => {
                    (max, scenario.workload.decided().map(long_step_s).fold(0.0, f64::max))
                }
            };
            DefaultLimit { of, max, rule, stated, process_count }
        };
        let of_preset =
            result.and_then(ResultFile::named_preset).into_iter().flat_map(|preset| &preset.limit);
        let of_kafka = file.topology[index].coordination.effects().has_consumer_groups.then(|| {
            let (max_s, rule) =
                if scenario.topologies[index].has_consumer_groups() { POLL_INTERVAL } else { RECORD_LOCK };
            limit(LimitedByDefault::StepTime, max_s, rule)
        });
        of_preset.map(|one| limit(one.of, one.max, &one.rule)).chain(of_kafka).collect()
    }
}

fn long_step_s(config: &TaskConfig) -> f64 {
    match &config.solve {
        Solve::Drawn(sampler) => sampler.quantile(LONG_QUANTILE),
        Solve::ByTokens(_) => config.solve_s_mean(),
    }
}

/// The most model calls that a body and its subagents each make on average, or that a long loop makes.
fn calls_per_agent(scenario: &Scenario) -> f64 {
    let Some((bodies, models)) = scenario.bodies.as_ref().zip(scenario.named_models()) else {
        return 0.0;
    };
    let estimates = (0..bodies.list.len() as u16).map(|index| Estimate::of(bodies, models, index));
    let of_loop = |action: &Action| match action {
        Action::Loop(count, inner) if inner.flattened().any(|one| matches!(one, Action::Call(_))) => {
            count.quantile(LONG_QUANTILE).into()
        }
        _ => 0.0,
    };
    let means = estimates.map(|one| one.call_count / (1.0 + one.subagent_count));
    means.chain(bodies.actions().map(of_loop)).fold(0.0, f64::max)
}
