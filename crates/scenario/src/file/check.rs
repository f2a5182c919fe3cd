//! The `[[expect]]` and `[[claim]]` tables.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};

use super::agent_counts::StatedSizes;
use super::threshold::LevelFile;
use crate::sweep::value::SweptValue;

/// An expectation or claim: bounds on a metric of one topology, or on a comparison of two topologies.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Statement")]
pub struct CheckFile {
    /// A one-line description. Default: generated from the other keys.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub says: Option<String>,
    /// The author and publication. Required for a claim.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// A quotation from the source. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quote: Option<String>,
    /// A one-sentence explanation, which `ceiling reproduce` prints with the verdict. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    /// The metric, as a label (`p99 coordination latency`) or a column name (`coordination_latency_s_p99`).
    /// Required, except with `aggregation = "ceiling"`, which uses the requirements in `[ceiling]`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metric: Option<String>,
    /// The value to check: a statistic of the metric, its `slope` over the agent count, the `crossover` of two
    /// topologies, or the `ceiling`. Default: the statistic that `metric` names.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub aggregation: Option<Aggregation>,
    /// The topology to check. Set exactly one of `topology`, `ratio` and `difference`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub topology: Option<String>,
    /// Two topologies. Checks the value of the first divided by that of the second, paired by replicate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ratio: Option<Vec<String>>,
    /// Two topologies. Checks the value of the first minus that of the second, paired by replicate.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub difference: Option<Vec<String>>,
    /// The kind of work or the phase to check. Default: all work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub of: Option<String>,
    /// An inclusive lower bound, in the unit of the metric.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_least: Option<LevelFile>,
    /// An inclusive upper bound, in the unit of the metric.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_most: Option<LevelFile>,
    /// An exclusive lower bound, in the unit of the metric.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub above: Option<LevelFile>,
    /// An exclusive upper bound, in the unit of the metric.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub below: Option<LevelFile>,
    /// The agent counts at which the bounds must hold: `200`, `[10, 100]` or `{ from = 10, to = 1000 }`. For a
    /// ceiling or a crossover, this is the range to search. Default: every simulated count.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agents: Option<StatedSizes>,
    /// The sweep values to check, by key, such as `{ "agent.send" = "5 ms" }`. Default: all values.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub at: BTreeMap<String, SweptValue>,
}

/// Reads a list of checks. `aggregation = "p95"` becomes a prefix of the metric, which is the form that manifests hash.
pub(super) fn read_checks<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<CheckFile>, D::Error> {
    let mut checks = Vec::<CheckFile>::deserialize(deserializer)?;
    for check in checks.iter_mut().filter(|check| check.aggregation == Some(Aggregation::P95)) {
        check.aggregation = None;
        if let Some(label) = check.metric.as_mut().filter(|label| !label.contains("p95")) {
            label.insert_str(0, "p95 ");
        }
    }
    Ok(checks)
}

/// The value that an expectation or claim checks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Aggregation {
    /// The mean.
    Mean,
    /// The median.
    P50,
    /// The 90th percentile.
    P90,
    /// The 95th percentile.
    P95,
    /// The 99th percentile.
    P99,
    /// The maximum.
    Max,
    /// The least-squares slope of log(metric) against log(agent count). A slope of 1 means linear growth.
    Slope,
    /// The largest agent count within the requirements in `[ceiling]`, found by the same search as `ceiling find`.
    Ceiling,
    /// The agent count at which the two topologies in `difference` swap rank on the metric, found by a search.
    Crossover,
}

impl Aggregation {
    /// Returns the statistic as metric labels spell it, or `None` for a slope, ceiling or crossover.
    pub(crate) fn qualifier(self) -> Option<&'static str> {
        match self {
            Aggregation::Mean => Some("mean"),
            Aggregation::P50 => Some("p50"),
            Aggregation::P90 => Some("p90"),
            Aggregation::P95 => Some("p95"),
            Aggregation::P99 => Some("p99"),
            Aggregation::Max => Some("max"),
            Aggregation::Slope | Aggregation::Ceiling | Aggregation::Crossover => None,
        }
    }
}
