//! What a plan needs to know about an import. The fields have the names of the import's JSON report, so that a saved
//! report can be read as a summary.

use serde::{Deserialize, Serialize};

/// What an import has measured, assumed and tested.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ImportSummary {
    /// The recorded number of agents or users.
    pub agents: Option<u32>,
    /// The fraction of the requests of a load test that failed.
    pub load_test_failure_ratio: Option<f64>,
    /// The part of those failures that no limit of the scenario explains. Older reports do not have it.
    pub unexplained_failure_ratio: Option<f64>,
    /// Why the scenario may be wrong at another load.
    pub warning: Option<String>,
    /// The failures, losses and guesses in the input, as clauses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub input_warnings: Vec<String>,
    /// What the input does not show.
    pub assumed: Vec<Assumption>,
    /// The forecast for the holdout.
    pub backtest: Option<BacktestSummary>,
    /// The values that the import has set.
    pub parameters: Vec<ParameterSummary>,
}

/// An assumption that the import made because the input lacks the information.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Assumption {
    /// What is assumed.
    pub what: String,
    /// How to measure it.
    pub measure: String,
}

/// The comparison of the forecast with the holdout.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct BacktestSummary {
    /// The requests or jobs in the holdout.
    pub workflows: u64,
    /// The metrics.
    pub compared: Vec<Compared>,
    /// Why the forecast may have missed.
    pub likely_cause: Option<String>,
}

/// One metric of a backtest.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Compared {
    /// The name of the metric.
    pub what: String,
    /// The unit of the values.
    pub unit: String,
    /// The value in the holdout.
    pub measured: Option<f64>,
    /// The simulated value.
    pub forecast: Option<f64>,
    /// The relative error of the forecast.
    pub error: Option<f64>,
    /// Whether the forecast's interval has the measured value.
    pub is_covered: bool,
}

/// A value that the import has set.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ParameterSummary {
    /// Its key in the scenario.
    pub key: String,
    /// Its mean.
    pub mean: Option<f64>,
    /// The observations behind it.
    pub observed: u64,
}

impl ImportSummary {
    /// Whether the import has found that `key` has this value.
    pub fn has_measured(&self, key: &str, value: f64) -> bool {
        let plain = |key: &str| key.replace('"', "");
        let is_match = |one: &ParameterSummary| plain(&one.key) == plain(key) && one.mean == Some(value);
        self.parameters.iter().any(|one| one.observed > 0 && is_match(one))
            || key == "agents" && self.agents.map(f64::from) == Some(value)
    }
}
