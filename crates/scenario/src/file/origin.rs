//! The `[origin]` table.

use std::collections::BTreeMap;
use std::num::NonZeroU32;

use ceiling_core::quantities::{Number, Rate};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::measured_table::MeasuredTableFile;
use super::recording::CaveatFile;

/// What an import has seen of the real system, and what it has left unknown. It does not affect any run.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Origin")]
pub struct OriginFile {
    /// The recorded number of agents or users, if the load grows with it. Default: unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agents: Option<NonZeroU32>,
    /// The recorded value of the arrival rate, which the phases multiply. Default: unknown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate: Option<Rate>,
    /// For the key of each limit for which work was seen to wait, or by which it was rejected: its value. Default: none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub measured: BTreeMap<String, Number>,
    /// For the key of a limit: the relative error that its size, or waits that the import could not remove, add to its
    /// capacity. Default: none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub uncertainty: BTreeMap<String, Number>,
    /// For the key of each limit that is only a lower bound or a suspicion: its value. Default: none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub assumed: BTreeMap<String, Number>,
    /// Your statement that the system has no limit besides those of the scenario. Default: false.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub no_other_limits: bool,
    /// The framework that serves the requests, such as `fastapi`. A plan names its default limits. Default: unknown.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub frameworks: Vec<String>,
    /// The file with the recorded times, relative to the scenario's directory. With it, a limit that you set on the
    /// command line has the same effect as one given to the import. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub timeline: Option<String>,
    /// The highest load that the system was seen to handle. Default: only `recording.peak_calls` is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reached: Option<ReachedFile>,
    /// The measurements at several numbers of users, which `ceiling plan` never contradicts. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub table: Option<MeasuredTableFile>,
    /// The warnings that every answer repeats. Default: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub caveat: Vec<CaveatFile>,
}

/// The highest load that a system was seen to handle.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Reached")]
pub struct ReachedFile {
    /// The number of requests at once. Default: 0.
    pub requests: u32,
    /// The mean number of requests at once in the recording in which it is highest. Default: 0.
    pub sustained: Option<Number>,
    /// For the name of each model and tool: the number of its calls at once. Default: none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub calls: BTreeMap<String, u32>,
    /// For the name of each model whose `calls` only a mock has answered: the most calls at once that the real model has answered. Default: none.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub real_calls: BTreeMap<String, u32>,
    /// The most clients of the latest probe. Default: there was no probe.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub probe_clients: Option<u32>,
}

/// A check that a forecast from a recording must pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum EvidenceCheck {
    /// The replay matches the latency, the failures and the rejections of the recording's peak.
    Reproduces,
    /// Each given limit agrees with the recorded waits and rejections.
    Consistent,
    /// The recording has all requests, or its sampling rate is known.
    Complete,
    /// The demand is that of the window in which each resource has the highest load.
    AtThePeak,
    /// The system was seen to handle the concurrency that the load needs.
    Reached,
}
