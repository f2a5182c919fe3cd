//! The `[[workload.kind]]` table.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, Positive};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::phase::{PhaseEntry, PhaseFile, phases};
use super::workload::ArrivalsFile;

/// A kind of work, such as a tenant. Results are reported separately for each kind.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "WorkKind")]
pub struct WorkKindFile {
    /// The name shown in results.
    pub name: String,
    /// The weight of this kind. Arrivals are divided among the kinds in proportion to their weights, unless a log
    /// has a `kind` column. Cannot be combined with `arrivals`. Default: 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub share: Option<Positive>,
    /// The kind's own stream of arrivals: `poisson`, `gamma`, `bursts` or `trace`. Default: its `share` of
    /// `workload.arrivals`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub arrivals: Option<ArrivalsFile>,
    /// The phases or the daily curve of its own `poisson` or `gamma` arrivals. Default: `workload.phase`.
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "phases")]
    #[schemars(with = "Vec<PhaseEntry>")]
    pub phase: Vec<PhaseFile>,
    /// The priority, from 0 to 255. The highest is served first by agents, gates, `[admission]`, a `[[resource]]`, a model and
    /// a tool's quota. Messages, the log of an `event_spine` and rejections ignore it. Default: 0.
    #[serde(default)]
    pub priority: u8,
    /// If true, a task of this kind interrupts a task of lower priority, which resumes later. This applies only to
    /// strategies that assign work to busy agents: `independent`, `peer` and `point_to_point`. Default: false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub preempts: bool,
    /// The maximum number of admitted requests of this kind that have not ended. Others wait without an agent, as in
    /// `[admission]`, whose `queue_capacity` and `max_wait` apply to them too. Default: unlimited.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max_in_progress: Option<NonZeroU32>,
    /// The steps at which workflows of this kind start. Default: all steps without `after`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub begins_with: Vec<String>,
    /// The distribution of the task duration at speed 1. Default: computed from this kind's `input` and `output` if
    /// either is set, otherwise the duration in `workload.task`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solve: Option<Distribution<SimDuration>>,
    /// The distribution of input tokens per model call. Default: `workload.tokens.input`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub input: Option<Distribution<Number>>,
    /// The distribution of output tokens per model call. Default: `workload.tokens.output`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Distribution<Number>>,
}
