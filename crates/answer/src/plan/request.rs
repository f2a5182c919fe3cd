//! What a plan is asked.

use serde::{Deserialize, Serialize};

use super::{ImportSummary, QueryFit};

/// What a plan is asked.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct PlanRequest {
    /// The load to plan for.
    pub target: Target,
    /// The kinds of work whose streams have a factor of their own, in place of that of the target.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub kind_factors: Vec<(String, f64)>,
    /// The name of the topology in use. The default is the scenario's first.
    pub topology: Option<String>,
    /// What the import that wrote the scenario has reported.
    pub report: Option<ImportSummary>,
    /// A fit to the system's queries. The default is the scenario's own, if it has one.
    #[serde(skip)]
    pub queries: Option<QueryFit>,
    /// The price of one core for a month, in the currency of the models' prices.
    #[serde(skip)]
    pub core_price: Option<f64>,
    /// Whether to omit the changes, the designs and the sharing of outcomes, none of which affects the verdict.
    #[serde(skip)]
    pub skips_sizing: bool,
    /// Whether to make fewer runs, and omit those parts too.
    pub is_quick: bool,
}

/// The load to plan for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Target {
    /// Today's load.
    #[default]
    Today,
    /// A multiple of today's load.
    Scale(f64),
    /// A number of users or agents.
    Users(u64),
    /// Requests per second.
    Rate(f64),
}

impl PlanRequest {
    /// Whether the plan has no changes, designs or sharing.
    pub(super) fn is_brief(&self) -> bool {
        self.skips_sizing || self.is_quick
    }
}
