//! The calls, tokens and cost of each model in a cell, and `models.csv`.

use ceiling_core::metrics::{ByToken, Figures, MetricKey, ModelUse, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::CellResult;
use serde_json::Value;

use super::dataset::{Dataset, Rows};
use super::records::of_cells;
use crate::studies::RunStudy;

/// The name of the file.
pub(crate) const MODELS: &str = "models.csv";

/// The labels of the kinds of token, in the order of [`ByToken::values`].
pub(crate) const TOKEN_LABELS: [&str; 4] = ["input", "cache write", "cache read", "output"];

/// The use of one model, or of all, over the replicates of a cell. Amounts are per request unless named otherwise.
pub(crate) struct ModelSummary<'a> {
    pub(crate) name: &'a str,
    pub(crate) calls: Option<f64>,
    pub(crate) unanswered_attempts: Option<f64>,
    pub(crate) tokens: [f64; 4],
    /// `None` without prices.
    pub(crate) cost: Option<Cost>,
    /// `None` unless every model that is used has prices.
    pub(crate) cost_per_day: Option<Cost>,
}

/// A cost, with its means by kind of token.
#[derive(Clone, Copy)]
pub(crate) struct Cost {
    pub(crate) total: Estimate,
    pub(crate) by_token: [f64; 4],
}

impl<'a> ModelSummary<'a> {
    /// The summary of each model. Empty if the cell is unstable, or if no request ended in one of its runs.
    pub(crate) fn of_cell(cell: &'a CellResult) -> Vec<Self> {
        let first = cell.runs.first().filter(|_| cell.status() != RunStatus::Unstable);
        let count = first.map_or(0, |run| run.summary.figures.models().len());
        (0..count).filter_map(|index| ModelSummary::of_model(cell, index)).collect()
    }

    /// Like [`ModelSummary::of_cell`], without the models that got no attempts.
    pub(crate) fn used_in(cell: &'a CellResult) -> Vec<Self> {
        let is_used = |model: &Self| {
            model.has_tokens() || model.calls > Some(0.0) || model.unanswered_attempts > Some(0.0)
        };
        ModelSummary::of_cell(cell).into_iter().filter(is_used).collect()
    }

    /// The sum of a cell's `models`. Its cost is unknown if that of a model with tokens is.
    pub(crate) fn total(cell: &CellResult, models: &[Self]) -> Self {
        let sum = |amounts: &dyn Fn(&Self) -> Option<[f64; 4]>| {
            std::array::from_fn(|kind| models.iter().filter_map(amounts).map(|one| one[kind]).sum())
        };
        let cost = |metric, of: fn(&Self) -> Option<Cost>| {
            Some(Cost { total: cell.estimate_of(metric)?, by_token: sum(&|model| Some(of(model)?.by_token)) })
        };
        ModelSummary {
            name: "all models",
            calls: models.iter().filter_map(|model| model.calls).reduce(|one, other| one + other),
            unanswered_attempts: None,
            tokens: sum(&|model| Some(model.tokens)),
            cost: cost(MetricKey::CostPerRequest, |model| model.cost),
            cost_per_day: cost(MetricKey::CostPerDay, |model| model.cost_per_day),
        }
    }

    /// Adds the sampling error of a recording to the costs.
    pub(crate) fn widened(self, study: &RunStudy<'_>, cell: &CellResult) -> Self {
        let widened = |cost: Option<Cost>, metric| {
            cost.map(|cost| Cost { total: study.widened(cell, metric, cost.total), ..cost })
        };
        let (cost, cost_per_day) = (
            widened(self.cost, MetricKey::CostPerRequest),
            widened(self.cost_per_day, MetricKey::CostPerDay),
        );
        ModelSummary { cost, cost_per_day, ..self }
    }

    pub(crate) fn has_tokens(&self) -> bool {
        self.tokens.iter().any(|count| *count > 0.0)
    }

    fn of_model(cell: &'a CellResult, index: usize) -> Option<Self> {
        let figures = || cell.runs.iter().map(|run| &run.summary.figures);
        let uses: Vec<&ModelUse> = figures().map(|run| run.models().get(index)).collect::<Option<_>>()?;
        let mean = |amount: &dyn Fn(&ModelUse) -> Option<f64>| {
            let amounts: Vec<f64> = uses.iter().map(|one| amount(one)).collect::<Option<_>>()?;
            Some(Estimate::of(&amounts)?.mean)
        };
        let daily = figures().zip(&uses).map(|(run, one)| {
            let count = requests_per_day(run)?;
            Some(one.cost?.map(|cost| cost * count))
        });
        Some(ModelSummary {
            name: &uses.first().copied()?.name,
            calls: mean(&|one| one.calls),
            unanswered_attempts: mean(&|one| one.unanswered_attempts),
            tokens: std::array::from_fn(|kind| mean(&|one| Some(one.tokens.values()[kind])).unwrap_or(0.0)),
            cost: Cost::of(uses.iter().map(|one| one.cost)),
            cost_per_day: Cost::of(daily),
        })
    }
}

impl Cost {
    /// The cost over the runs, or `None` if that of any run is unknown.
    fn of(runs: impl Iterator<Item = Option<ByToken<f64>>>) -> Option<Cost> {
        let runs: Vec<[f64; 4]> = runs.map(|run| Some(run?.values())).collect::<Option<_>>()?;
        let totals: Vec<f64> = runs.iter().map(|run| run.iter().sum()).collect();
        let mean = |kind: usize| runs.iter().map(|run| run[kind]).sum::<f64>() / runs.len() as f64;
        Some(Cost { total: Estimate::of(&totals)?, by_token: std::array::from_fn(mean) })
    }
}

/// The factor from a run's cost per request to its cost per day. It is 0 if the run costs nothing.
fn requests_per_day(run: &Figures) -> Option<f64> {
    let (daily, each) = (run.value(MetricKey::CostPerDay)?, run.value(MetricKey::CostPerRequest)?);
    Some(if each > 0.0 { daily / each } else { 0.0 })
}

/// Returns a row per cell and model, or `None` if the runs have neither named models, bodies nor prices.
pub(crate) fn models(study: &RunStudy<'_>) -> Option<Dataset> {
    Some(dataset(study, study.cells)).filter(|table| table.row_count() > 0)
}

/// Adds the rows of `cell` to its JSON `object` as `models`, if it has any.
pub(crate) fn with_models(mut object: Value, study: &RunStudy<'_>, cell: &CellResult) -> Value {
    let rows = dataset(study, std::slice::from_ref(cell)).to_json();
    if !rows.is_empty() {
        object["models"] = rows.into();
    }
    object
}

type Row<'a> = (&'a CellResult, ModelSummary<'a>);

fn dataset(study: &RunStudy<'_>, cells: &[CellResult]) -> Dataset {
    let rows = cells.iter().flat_map(|cell| {
        ModelSummary::of_cell(cell).into_iter().map(move |one| (cell, one.widened(study, cell)))
    });
    let mut rows = of_cells(study, rows)
        .text("status", "The worst status among the replicates.", |(cell, _)| cell.status().name())
        .text("model", "The model's name.", |(_, model)| model.name)
        .number("calls_per_request", "1", "Answered calls per request.", |(_, model)| model.calls)
        .number(
            "unanswered_attempts_per_request",
            "1",
            "Attempts per request that were rejected, failed or timed out.",
            |(_, model)| model.unanswered_attempts,
        );
    for (kind, name) in ByToken::<f64>::NAMES.into_iter().enumerate() {
        let meaning = "Billed tokens of this kind per request. Each token is of one kind.";
        rows = rows.number(format!("{name}_tokens_per_request"), "1", meaning, |(_, model)| {
            Some(model.tokens[kind])
        });
    }
    let meaning = "The model's cost per request. Empty if it has no prices.";
    let rows = with_cost(rows, "cost_per_request", meaning, |model| model.cost);
    let meaning = "The model's cost, scaled to 24 hours. Empty unless every model that is used has prices.";
    with_cost(rows, "cost_per_day", meaning, |model| model.cost_per_day)
        .count("replicates", "Number of replicates.", |(cell, _)| cell.runs.len() as u64)
        .finish()
}

/// Adds columns for a cost, its interval, and its part for each kind of token.
fn with_cost<'a>(
    rows: Rows<Row<'a>>,
    name: &str,
    meaning: &'static str,
    cost: fn(&ModelSummary<'_>) -> Option<Cost>,
) -> Rows<Row<'a>> {
    let mut rows = rows.number(name, "currency", meaning, |(_, model)| Some(cost(model)?.total.mean)).number(
        format!("{name}_half_width"),
        "currency",
        "Half-width of the cost's 95 % confidence interval.",
        |(_, model)| cost(model)?.total.half_width,
    );
    for (kind, token) in ByToken::<f64>::NAMES.into_iter().enumerate() {
        let meaning = "The part of the cost that is paid for this kind of token.";
        rows = rows.number(format!("{token}_{name}"), "currency", meaning, |(_, model)| {
            Some(cost(model)?.by_token[kind])
        });
    }
    rows
}
