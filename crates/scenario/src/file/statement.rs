//! Statement file: what must hold, and what somebody says, as it is written: `[[expect]]` and `[[claim]]`.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::level::LevelFile;
use super::stated_sizes::StatedSizes;
use crate::sweep::value::SweptValue;

/// Declares the table of a statement. The closed [`Aggregation`] lacks newer statistics, so files are read with another type.
macro_rules! statement_table {
    ($(#[$attribute:meta])* $visibility:vis $name:ident, $aggregation:ty) => {
        /// A statement about a result: a metric of a topology, or of two beside each other, and its bounds.
        #[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
        $(#[$attribute])*
        #[serde(deny_unknown_fields)]
        #[schemars(rename = "Statement")]
        $visibility struct $name {
            /// What is stated, in one line. Left out: made of the rest.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility says: Option<String>,
            /// Who says so, and where. A claim needs one.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility source: Option<String>,
            /// The words in which they do.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility quote: Option<String>,
            /// Why it is so, in one sentence. `ceiling reproduce` lists it with the verdict.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility why: Option<String>,
            /// What is measured: in words, such as `p99 coordination latency`, or the name of a column, such as
            /// `coordination_latency_s_p99`. A ceiling is of no metric: what it is held to stands in `[ceiling]`.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility metric: Option<String>,
            /// What of the metric: of its distribution, unless its words say so already; its slope over N; or the size at
            /// which two topologies change places in it. Or the ceiling. Left out: what the words say.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility aggregation: Option<$aggregation>,
            /// Of which topology.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility topology: Option<String>,
            /// Of the first of two topologies ÷ that of the second, run by run.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility ratio: Option<Vec<String>>,
            /// Of the first of two topologies − that of the second, run by run.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility difference: Option<Vec<String>>,
            /// Of which kind of work, or in which phase. Left out: of all work.
            #[serde(default, skip_serializing_if = "Option::is_none")]
            $visibility of: Option<String>,
            /// It is so much or more.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility at_least: Option<LevelFile>,
            /// It is so much or less.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility at_most: Option<LevelFile>,
            /// It is more than that.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility above: Option<LevelFile>,
            /// It is less than that.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility below: Option<LevelFile>,
            /// At which sizes of the swarm: `200`, `[10, 100]`, or `{ from = 10, to = 1000 }`. It must hold at each. Left
            /// out: at every size that is run. Of a search: the range in which to search.
            #[serde(skip_serializing_if = "Option::is_none")]
            $visibility agents: Option<StatedSizes>,
            /// At which values of a sweep, by key: `{ "agent.send" = "5 ms" }`. Left out: at all of them.
            #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
            $visibility at: BTreeMap<String, SweptValue>,
        }
    };
}

statement_table!(#[serde(from = "WrittenStatement")] pub StatementFile, Aggregation);
statement_table!(
    #[schemars(inline)]
    WrittenStatement,
    WrittenAggregation
);

impl From<WrittenStatement> for StatementFile {
    /// A statistic that [`Aggregation`] lacks moves into the words of the metric.
    fn from(written: WrittenStatement) -> StatementFile {
        let WrittenStatement {
            says,
            source,
            quote,
            why,
            mut metric,
            aggregation,
            topology,
            ratio,
            difference,
            of,
            at_least,
            at_most,
            above,
            below,
            agents,
            at,
        } = written;
        let aggregation = aggregation.and_then(|aggregation| match aggregation {
            WrittenAggregation::Mean => Some(Aggregation::Mean),
            WrittenAggregation::P50 => Some(Aggregation::P50),
            WrittenAggregation::P90 => Some(Aggregation::P90),
            WrittenAggregation::P99 => Some(Aggregation::P99),
            WrittenAggregation::Max => Some(Aggregation::Max),
            WrittenAggregation::Slope => Some(Aggregation::Slope),
            WrittenAggregation::Ceiling => Some(Aggregation::Ceiling),
            WrittenAggregation::Crossover => Some(Aggregation::Crossover),
            WrittenAggregation::P95 => {
                metric = metric
                    .take()
                    .map(|words| if words.contains("p95") { words } else { format!("p95 {words}") });
                None
            }
        });
        StatementFile {
            says,
            source,
            quote,
            why,
            metric,
            aggregation,
            topology,
            ratio,
            difference,
            of,
            at_least,
            at_most,
            above,
            below,
            agents,
            at,
        }
    }
}

/// What of a metric a statement speaks of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Aggregation")]
enum WrittenAggregation {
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
    /// The largest.
    Max,
    /// The least-squares slope of the logarithm of the metric over that of N: 1 where it grows in proportion.
    Slope,
    /// The largest swarm that meets what `[ceiling]` asks, searched for as `ceiling find` does.
    Ceiling,
    /// The size at which the two topologies of `difference` change places in the metric, searched for in the same way.
    Crossover,
}

/// What of a metric a statement speaks of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Aggregation {
    /// The mean.
    Mean,
    /// The median.
    P50,
    /// The 90th percentile.
    P90,
    /// The 99th percentile.
    P99,
    /// The largest.
    Max,
    /// The least-squares slope of the logarithm of the metric over that of N: 1 where it grows in proportion.
    Slope,
    /// The largest swarm that meets what `[ceiling]` asks, searched for as `ceiling find` does.
    Ceiling,
    /// The size at which the two topologies of `difference` change places in the metric, searched for in the same way.
    Crossover,
}

impl Aggregation {
    /// The word in which the name of a metric says the same; none for a slope.
    pub(crate) fn qualifier(self) -> Option<&'static str> {
        match self {
            Aggregation::Mean => Some("mean"),
            Aggregation::P50 => Some("p50"),
            Aggregation::P90 => Some("p90"),
            Aggregation::P99 => Some("p99"),
            Aggregation::Max => Some("max"),
            Aggregation::Slope | Aggregation::Ceiling | Aggregation::Crossover => None,
        }
    }
}
