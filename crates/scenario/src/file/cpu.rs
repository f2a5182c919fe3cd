//! The tables that say where CPU time is spent: `[workload.result]`, `[topology.database]`, `[hosts]` and `[[measured]]`.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Positive, Rate};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The work for each result of a step, such as updating the state and choosing the next step. The hub does it, or the
/// agent if the topology has no hub. Name a `preset`, or set `cpu`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Result")]
pub struct ResultFile {
    /// A measured orchestrator, which provides the keys that are unset: `autogen`, `crewai`, `openai_agents`, `langgraph`,
    /// `langgraph_postgres`, `langgraph_agent`, `langgraph_agent_postgres`, `langgraph_agent_postgres_exit` or `temporal`. Its
    /// times are divided by the model calls that they were measured with, and spent for each call that a task makes, also in a
    /// subagent or a turn. A step without a body makes the measured calls if it solves its problem, one if it adapts an outcome,
    /// and none if it returns one. A hub is then one process with one core, unless it sets `cores`. The orchestrator's default
    /// `[limits]` apply. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub preset: Option<String>,
    /// The mean number of messages in a conversation, with which the CPU time of a `preset` grows. Default: 50 (assumed).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub history: Option<NonZeroU32>,
    /// Makes each result cost what the `preset` spends on this many model calls, whatever calls its step makes. Set it to the
    /// mean calls of a step if a reused answer costs as much as a solved one. Default: a task pays for the calls that it makes, so a reused answer skips their cost.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub calls: Option<NonZeroU32>,
    /// The CPU time per result of a step, whatever calls it makes. A hub's own `result` replaces it, and an agent always
    /// spends the mean. Required without a preset.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cpu: Option<Distribution<SimDuration>>,
    /// The CPU time that each earlier result of the same session or workflow adds to `cpu`, as if the whole state were
    /// saved after each step. Default: 0 s.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cpu_growth: Option<SimDuration>,
    /// The CPU time per result of a database or workflow server. Without `[topology.database]`, that server has no limit
    /// and delays nothing, and the answer says how many cores it needs. Default: 0 s.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub database_cpu: Option<Distribution<SimDuration>>,
    /// The CPU time that each earlier result of the same session or workflow adds to `database_cpu`. Default: 0 s.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub database_cpu_growth: Option<SimDuration>,
}

/// The database that saves each result, such as a checkpoint store. It spends the `database_cpu` of the result, serves its
/// queue in order, and can be the bottleneck.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Database")]
pub struct DatabaseFile {
    /// The cores of each instance. A fraction, such as 0.5, is a CPU quota. With 2.5, two writes run at full speed, and a
    /// third at half of it.
    pub cores: Positive,
    /// The number of instances, among which the conversations are divided at random. Default: 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<NonZeroU32>,
    /// If true, each of the `[hosts]` has an instance for its own agents, which uses that host's cores. Default: false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub per_host: bool,
    /// Whether a step waits until its result is saved. Default: `sync`. LangGraph's own default is `async`.
    #[serde(default)]
    pub durability: Durability,
}

/// Whether a step waits until its result is saved.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Durability {
    /// The work goes on when the result is saved.
    #[default]
    Sync,
    /// Steps go on at once, but a request ends only when its last write is saved. A crash of the hub loses no workflow.
    Async,
}

/// Hosts whose cores the agents share. An agent needs a core to send or handle a message, to process a result, and for
/// the `cpu` of its body, but not while it waits for a model. Agents are divided evenly among the hosts.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Hosts")]
pub struct HostsFile {
    /// The cores of each host. A Python process is a host with one core, because of its GIL.
    pub cores: NonZeroU32,
    /// The number of hosts. Default: 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<NonZeroU32>,
    /// The most agents on one host, instead of `count`: hosts are added with the agents. Default: unlimited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub agents_each: Option<NonZeroU32>,
    /// What runs on the hosts. Default: `agents`.
    #[serde(default)]
    pub runs: HostsRun,
}

/// What runs on the hosts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum HostsRun {
    /// Only the agents. Hubs, queues, stores and databases have cores of their own.
    #[default]
    Agents,
    /// Also hubs, queues, stores and a `[topology.database]`, so all topologies have the same hardware. Each of these runs on one host, and uses
    /// at most its own `cores`.
    Everything,
}

/// A CPU time that was measured at one or more loads. It replaces the mean of `key`, and is interpolated between the loads.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Measured")]
pub struct MeasuredFile {
    /// `workload.result.cpu`, or a CPU time in `agent`, `topology.coordination` or `topology.learning`, such as
    /// `topology.coordination.hub.result`.
    pub key: String,
    /// The name of the topology that was measured. Default: all that have the key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub topology: Option<String>,
    /// The agent counts of the measurements, in ascending order. Set either this or `rates`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub agents: Vec<NonZeroU32>,
    /// The arrival rates of the measurements, in ascending order, for open arrivals.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub rates: Vec<Rate>,
    /// The CPU time at each load.
    pub cpu: Vec<SimDuration>,
    /// Beyond the measured loads, the CPU time may stay as it is or follow its trend. This key selects which of the two is
    /// simulated. Neither is a bound, so the answer gives a wider range. Default: `cautious`.
    #[serde(default)]
    pub beyond: Beyond,
}

/// The CPU time that is simulated beyond its measurements.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Beyond {
    /// The higher CPU time.
    #[default]
    Cautious,
    /// The lower CPU time.
    Optimistic,
}
