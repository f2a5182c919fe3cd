//! Summarizes an import for a plan.

use super::Imported;
use crate::backtest::{Backtest, Comparison};
use crate::scenario::{Assumption, Parameter};
use crate::summary::{Assumed, BacktestSummary, Compared, ImportSummary, ParameterSummary};

impl From<&Imported> for ImportSummary {
    fn from(imported: &Imported) -> ImportSummary {
        let Imported { record, system, scenario, backtest } = imported;
        let assumed =
            |one: &Assumption| Assumed { what: one.what.to_string(), measure: one.measure.to_string() };
        let parameter = |one: &Parameter| ParameterSummary {
            key: one.key.clone(),
            mean: finite(one.mean),
            observed: one.count as u64,
        };
        ImportSummary {
            agents: system.agent_counts().last().copied(),
            load_test_failure_ratio: finite(record.load_test_failure_ratio),
            unexplained_failure_ratio: system.limits.unexplained_failure_ratio.and_then(finite),
            warning: system.warning(),
            input_warnings: system.origin.warnings.clone(),
            assumed: scenario.assumptions.iter().map(assumed).collect(),
            backtest: backtest.as_ref().map(summarize_backtest),
            parameters: scenario.parameters.iter().map(parameter).collect(),
        }
    }
}

fn summarize_backtest(backtest: &Backtest) -> BacktestSummary {
    let compared = |one: &Comparison| Compared {
        what: one.what.to_owned(),
        unit: one.unit.to_owned(),
        measured: finite(one.measured),
        forecast: finite(one.forecast),
        error: finite(one.error()),
        is_covered: one.is_covered(),
    };
    BacktestSummary {
        workflows: backtest.work_count as u64,
        compared: backtest.comparisons.iter().map(compared).collect(),
        likely_cause: backtest.likely_cause.as_deref().map(str::to_owned),
    }
}

/// JSON has no other numbers, and a saved report must give the same summary.
fn finite(value: f64) -> Option<f64> {
    value.is_finite().then_some(value)
}
