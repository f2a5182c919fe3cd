//! The limits of the frameworks, clients and brokers that a scenario names: their defaults, or the values in `[limits]`.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_model::swarm::{Assignment, CallLimit, StepLimit, SystemLimits};
use serde::Deserialize;

use crate::Presets;
use crate::file::ScenarioFile;
use crate::file::cpu::ResultFile;
use crate::file::model::ModelFile;

/// Python's default pool has a thread for each CPU, and this many more.
const EXTRA_THREAD_COUNT: f64 = 4.0;

/// From `ConsumerConfig` in Apache Kafka 4.
const POLL_INTERVAL: (f64, &str) = (
    300.0,
    "Kafka removes a consumer whose step outlasts `max.poll.interval.ms`, so its result does not count",
);
/// From KIP-932, "Queues for Kafka".
const RECORD_LOCK: (f64, &str) = (
    30.0,
    "a step outlasts the lock on its record in Kafka (`group.share.record.lock.duration.ms`), so its result does not count",
);

/// What a default limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LimitedByDefault {
    /// The steps, or the model calls and tool calls, that one process runs at once.
    Steps,
    /// The steps or the model calls, in a pool that is smaller on a machine with few CPUs.
    Threads,
    /// The model calls that one process has open.
    Connections,
    /// The model calls of one agent for one task.
    Calls,
    /// The messages in the history of a conversation.
    Messages,
    /// The seconds of a step.
    StepTime,
}

impl LimitedByDefault {
    /// The scenario key that replaces the default.
    pub fn key(self) -> &'static str {
        match self {
            LimitedByDefault::Steps | LimitedByDefault::Threads => "limits.steps",
            LimitedByDefault::Connections => "limits.connections",
            LimitedByDefault::Calls => "limits.calls",
            LimitedByDefault::Messages => "limits.messages",
            LimitedByDefault::StepTime => "limits.step_time",
        }
    }

    /// The value of that key in `file`.
    fn stated(self, file: &ScenarioFile) -> Option<f64> {
        let limits = file.limits?;
        let count = match self {
            LimitedByDefault::Steps | LimitedByDefault::Threads => limits.steps,
            LimitedByDefault::Connections => limits.connections,
            LimitedByDefault::Calls => limits.calls,
            LimitedByDefault::Messages => limits.messages,
            LimitedByDefault::StepTime => return limits.step_time.map(SimDuration::as_s),
        };
        count.map(|count| count.get().into())
    }
}

/// A default limit of a preset.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct PresetLimit {
    of: LimitedByDefault,
    max: f64,
    pool: Option<String>,
    failure: Option<String>,
}

/// A limit of a system that a topology names.
#[derive(Clone, Debug, PartialEq)]
pub struct DefaultLimit {
    /// What it limits.
    pub of: LimitedByDefault,
    /// The largest value within the limit.
    pub max: f64,
    /// The name of the pool, if work waits at the limit.
    pub pool: Option<String>,
    /// Why a request fails, as a clause, if it does so at the limit.
    pub failure: Option<&'static str>,
    /// The names of the models and routes to which it applies. With `None` it applies to all.
    pub(crate) routes: Option<Vec<String>>,
}

impl DefaultLimit {
    /// The limits of the topology at `index`.
    pub(crate) fn all(file: &ScenarioFile, index: usize) -> Vec<DefaultLimit> {
        let mut all = of_clients(file);
        let has_clients = !all.is_empty();
        let preset = result_of(file, index).and_then(ResultFile::named_preset);
        let cpu_count = cores_of_hub(file, index).or(file.hosts.map(|hosts| hosts.cores.get())).unwrap_or(1);
        for PresetLimit { of, max, pool, failure } in preset.into_iter().flat_map(|preset| &preset.limit) {
            let max = match of {
                LimitedByDefault::Connections if has_clients => continue,
                LimitedByDefault::Threads => max.min(f64::from(cpu_count) + EXTRA_THREAD_COUNT),
                _ => *max,
            };
            // Work takes its thread before it takes a connection.
            all.insert(
                0,
                DefaultLimit { of: *of, max, pool: pool.clone(), failure: failure.as_deref(), routes: None },
            );
        }
        let topology = &file.topology[index];
        if topology.coordination.effects().has_consumer_groups {
            let is_group = topology.assignment.is_none_or(|assignment| assignment == Assignment::Fixed);
            let (max, failure) = if is_group { POLL_INTERVAL } else { RECORD_LOCK };
            let of = LimitedByDefault::StepTime;
            all.push(DefaultLimit { of, max, pool: None, failure: Some(failure), routes: None });
        }
        for limit in &mut all {
            limit.max = limit.of.stated(file).unwrap_or(limit.max);
        }
        all
    }
}

/// The `limits` of the topology at `index` as a run applies them, without the pools. Those depend on its agent count.
pub(crate) fn of_run(file: &ScenarioFile, index: usize, limits: &[DefaultLimit]) -> SystemLimits {
    let find = |of: LimitedByDefault| limits.iter().find(|limit| limit.of == of);
    let history = result_of(file, index).and_then(|result| result.history).map_or(0, NonZeroU32::get);
    let of_history = find(LimitedByDefault::Messages).filter(|limit| f64::from(history) > limit.max);
    let of_time =
        find(LimitedByDefault::StepTime).map(|limit| StepLimit::Time(SimDuration::from_s(limit.max)));
    // A recorded request has made all its calls.
    let calls = find(LimitedByDefault::Calls).filter(|_| !file.body.is_empty());
    SystemLimits {
        pools: Vec::new(),
        calls: calls.map(|limit| CallLimit { count_max: limit.max as u32, fails: limit.failure.is_some() }),
        step: of_history.map(|_| StepLimit::History).or(of_time),
    }
}

/// The cores of each hub of the topology at `index`.
pub(crate) fn cores_of_hub(file: &ScenarioFile, index: usize) -> Option<u32> {
    file.stated_cpu().hub_of(index).map(|hub| hub.cores.get())
}

fn result_of(file: &ScenarioFile, index: usize) -> Option<&ResultFile> {
    file.stated_cpu().result_of(index).filter(|_| file.stated_cpu().does_stated_work(index))
}

/// The connections of each client library that has a limit on them.
pub(crate) fn of_clients(file: &ScenarioFile) -> Vec<DefaultLimit> {
    let mut users: BTreeMap<&str, (Vec<String>, Vec<&ModelFile>)> = BTreeMap::new();
    let of_models = file.model.iter().map(|model| (&model.name, model.client.as_deref(), vec![model]));
    let of_routes = file.route.iter().map(|route| {
        let models: Vec<&ModelFile> =
            file.model.iter().filter(|one| route.models.contains(&one.name)).collect();
        let client =
            route.client.as_deref().or_else(|| models.iter().find_map(|model| model.client.as_deref()));
        (&route.name, client, models)
    });
    for (name, client, models) in of_models.chain(of_routes) {
        let Some(client) = client else { continue };
        let (routes, all_models) = users.entry(client).or_default();
        routes.push(name.clone());
        all_models.extend(models);
    }
    let limits = Presets::all().client.iter().filter_map(|client| {
        let (routes, models) = users.remove(client.name.as_str())?;
        // Models of one provider share its host.
        let hosts: BTreeSet<&String> =
            models.iter().map(|one| one.preset.as_ref().unwrap_or(&one.name)).collect();
        let of_hosts = client.connections_per_host.map_or(f64::INFINITY, |each| each * hosts.len() as f64);
        Some(DefaultLimit {
            of: LimitedByDefault::Connections,
            max: client.connections?.min(of_hosts),
            pool: Some(format!("{} connections", client.name)),
            failure: None,
            routes: Some(routes),
        })
    });
    limits.collect()
}
