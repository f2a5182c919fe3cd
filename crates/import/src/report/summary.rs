//! Summarizes an import for a plan.

use ceiling_answer::plan::{BacktestSummary, Compared, ImportSummary, ParameterSummary};

use super::Imported;
use crate::backtest::{Backtest, Comparison};
use crate::scenario::Parameter;

impl From<&Imported> for ImportSummary {
    fn from(imported: &Imported) -> ImportSummary {
        let Imported { record, system, scenario, backtest } = imported;
        ImportSummary {
            agents: system.agent_counts().last().copied(),
            load_test_failure_ratio: finite(record.load_test_failure_ratio),
            unexplained_failure_ratio: system.limits.unexplained_failure_ratio.and_then(finite),
            warning: system.warning(),
            input_warnings: system.origin.warnings.clone(),
            assumed: scenario.assumptions.clone(),
            backtest: backtest.as_ref().map(summarize_backtest),
            parameters: scenario.parameters.iter().map(summarize_parameter).collect(),
        }
    }
}

fn summarize_backtest(backtest: &Backtest) -> BacktestSummary {
    BacktestSummary {
        workflows: backtest.work_count as u64,
        compared: backtest.comparisons.iter().map(summarize_comparison).collect(),
        likely_cause: backtest.likely_cause.clone(),
    }
}

fn summarize_comparison(comparison: &Comparison) -> Compared {
    Compared {
        what: comparison.what.to_owned(),
        unit: comparison.unit.to_owned(),
        measured: finite(comparison.measured),
        forecast: finite(comparison.forecast),
        error: finite(comparison.error()),
        is_covered: comparison.is_covered(),
    }
}

fn summarize_parameter(parameter: &Parameter) -> ParameterSummary {
    ParameterSummary {
        key: parameter.key.clone(),
        mean: finite(parameter.mean),
        observed: parameter.count as u64,
    }
}

/// JSON stores any other number as `null`, and a saved report must give the same summary.
fn finite(value: f64) -> Option<f64> {
    value.is_finite().then_some(value)
}
