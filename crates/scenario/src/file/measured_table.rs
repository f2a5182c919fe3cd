//! The `[origin.table]` table.

use std::collections::BTreeMap;
use std::num::NonZeroU32;

use ceiling_core::quantities::Number;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Measurements of a real system with clients that wait for their responses.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "MeasuredTable")]
pub struct MeasuredTableFile {
    /// The numbers of agents or users, in ascending order.
    pub agents: Vec<NonZeroU32>,
    /// A value for each of `agents`, by column: `throughput_per_s`, `makespan_s`, `latency_mean_s`, `latency_p50_s`,
    /// `latency_p95_s` or `latency_p99_s`. A 0 stands for a value that was not measured.
    pub columns: BTreeMap<String, Vec<Number>>,
    /// The number of jobs to which a makespan refers. Default: unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub jobs: Option<NonZeroU32>,
    /// The smallest count at which more than 1 % of the requests failed. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fails_from: Option<NonZeroU32>,
    /// The smallest count at which the fraction of failed requests is not clear. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unclear_from: Option<NonZeroU32>,
    /// Whether the scenario reproduces the rows, so that a plan can use its runs. Default: false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_reproduced: bool,
}

/// A measured quantity. The first that a table has determines its forecast.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TableColumn {
    /// Completions per second.
    Throughput,
    /// The seconds for a fixed number of jobs.
    Makespan,
    /// The mean latency in seconds.
    LatencyMean,
    /// The median latency.
    LatencyP50,
    /// Its 95th percentile.
    LatencyP95,
    /// Its 99th percentile.
    LatencyP99,
}

impl TableColumn {
    /// All columns, in their order.
    pub const ALL: [TableColumn; 6] = [
        Self::Throughput,
        Self::Makespan,
        Self::LatencyMean,
        Self::LatencyP50,
        Self::LatencyP95,
        Self::LatencyP99,
    ];

    /// The name in a scenario and in JSON.
    pub fn name(self) -> &'static str {
        [
            "throughput_per_s",
            "makespan_s",
            "latency_mean_s",
            "latency_p50_s",
            "latency_p95_s",
            "latency_p99_s",
        ][self as usize]
    }

    /// Whether it is a statistic of the latency.
    pub fn is_latency(self) -> bool {
        self >= TableColumn::LatencyMean
    }
}
