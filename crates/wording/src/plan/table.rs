//! Words a plan that rests on the rows of a table.

use std::collections::BTreeMap;

use ceiling_answer::answer::Axis;
use ceiling_answer::plan::{CapacityPlan, TableReading};
use ceiling_experiment::analysis::ScalingTable;
use ceiling_scenario::TableColumn;
use serde::Serialize;

use super::section::{Section, or_missing};
use crate::loads;
use crate::notation::Notation;
use crate::replay::amount;
use crate::scaling_table::label;

/// The number of points of the forecast's line.
const FORECAST_POINT_COUNT: u32 = 12;

/// The table in the JSON of a plan.
#[derive(Clone, Debug, Serialize)]
pub(super) struct TableRecord {
    /// The low end, the estimate and the high end of each column that has a value at the target.
    at_target: BTreeMap<&'static str, [f64; 3]>,
    /// The column that is forecast.
    basis: &'static str,
    /// Its rows, each with the agents and the value.
    rows: Vec<[f64; 2]>,
    /// From the last row onward: the agents, and the low end, the estimate and the high end.
    forecast: Vec<[f64; 4]>,
}

impl TableRecord {
    pub(super) fn of(table: &ScalingTable, target: f64) -> TableRecord {
        let basis = table.basis();
        let last = table.last_size();
        let step = |index: u32| {
            last * libm::pow((target / last).max(2.0), f64::from(index) / f64::from(FORECAST_POINT_COUNT))
        };
        let point =
            |size: f64| table.value_at(basis, size).map(|[low, middle, high]| [size, low, middle, high]);
        let at_target = |column: TableColumn| Some((column.name(), table.value_at(column, target)?));
        TableRecord {
            at_target: table.by_column().into_keys().filter_map(at_target).collect(),
            basis: basis.name(),
            rows: table
                .sizes()
                .iter()
                .zip(&table.columns()[&basis])
                .map(|(size, value)| [*size, *value])
                .collect(),
            forecast: (0..=FORECAST_POINT_COUNT).map(step).filter_map(point).collect(),
        }
    }
}

/// The values of each column today and at the target.
pub(super) fn comparison(plan: &CapacityPlan, table: &ScalingTable) -> Section {
    let row = |(name, size): (&str, f64)| {
        let values = table.by_column().into_keys().map(|column| {
            or_missing(
                table.value_at(column, size).map(|values| with_range(column, values, table.is_trusted(size))),
            )
        });
        [format!("{name} ({})", source(table, size)), users(size)].into_iter().chain(values).collect()
    };
    let today = (plan.axis.today != plan.target).then_some(("today", plan.axis.today));
    let rows = today.into_iter().chain([("target", plan.target)]).map(row).collect();
    let header: Vec<&str> =
        ["", "load"].into_iter().chain(table.by_column().into_keys().map(label)).collect();
    Section::new("Today and the target", &header, rows, Vec::new())
}

/// How the values with `size` users are known.
fn source(table: &ScalingTable, size: f64) -> &'static str {
    let is_row = |own: &&ScalingTable| own.sizes().contains(&size);
    match table.neighbors(size) {
        _ if table.fails_from == Some(size) => "failed",
        _ if table.by_column().values().all(is_row) => "measured",
        _ if table.by_column().values().any(is_row) => "partly measured",
        Some(_) => "between rows",
        None if size < table.last_size() || !table.has_trend() => "not measured",
        None if table.is_trusted(size) => "forecast",
        None => "a guess",
    }
}

/// What the rows show about a requirement, as a clause.
pub(super) fn reading(reading: &TableReading) -> String {
    match *reading {
        TableReading::NotMeasured => "the measurements do not show it".to_owned(),
        TableReading::Failed { from, passed } => {
            let passed = passed.map(|size| format!(", but not with {}", users(size))).unwrap_or_default();
            format!("more than 1 % of the requests failed with {}{passed}", users(from))
        }
        TableReading::UnclearFailures(size) => {
            format!("it is not clear how many requests failed with {}", users(size))
        }
        TableReading::LevelsOff(size) => {
            format!("beyond {}, throughput grows by a tenth at most", users(size))
        }
        TableReading::MayLevelOff => "throughput may have leveled off there".to_owned(),
        TableReading::Grows => "throughput grows up to there".to_owned(),
        TableReading::Outside { size, is_above, is_of_latency } => {
            let verb = if is_above { "end" } else { "start" };
            let remark = if is_of_latency { ", and latency cannot be forecast" } else { "" };
            format!("the measurements {verb} at {}{remark}", users(size))
        }
        TableReading::Value { column, values, is_trusted, is_forecast } => {
            let verb = if is_forecast { "is forecast at" } else { "is" };
            format!("{} {verb} {}", label(column), with_range(column, values, is_trusted))
        }
        TableReading::Latency { column, row, next, spans_gap } => {
            let of_row = |(value, size)| format!("{} with {}", formatted(column, value), users(size));
            let next = next.map(|next| format!(", and {}", of_row(next))).unwrap_or_default();
            let remark = if spans_gap { ", but a smaller test lacks it" } else { "" };
            format!("{} was {}{next}{remark}", label(column), of_row(row))
        }
    }
}

/// A value with its range, or only the range unless it `is_trusted`.
fn with_range(column: TableColumn, values: [f64; 3], is_trusted: bool) -> String {
    let [low, middle, high] = values.map(|value| formatted(column, value));
    // Two rates share their unit.
    let start = if column == TableColumn::Throughput { amount(values[0]) } else { low.clone() };
    match is_trusted {
        _ if low == high => middle,
        true => format!("{middle} ({start} to {high})"),
        false => format!("{start} to {high}"),
    }
}

fn formatted(column: TableColumn, value: f64) -> String {
    if column == TableColumn::Throughput {
        format!("{} /s", amount(value))
    } else {
        Notation::Seconds.number(value, 3)
    }
}

fn users(size: f64) -> String {
    loads::value(&Axis::Users, size)
}
