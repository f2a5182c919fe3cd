//! Judges a requirement by the rows of a table.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::ScalingTable;
use ceiling_scenario::{CeilingFile, Limit, TableColumn};
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::limit_label;
use ceiling_wording::replay::amount;
use ceiling_wording::scaling_table::label;

use crate::load::Unit;
use crate::{PlanVerdict, Threshold};

/// A table has no utilization, so this stands for the default requirement.
pub(crate) const UNSATURATED: &str = "more load adds throughput";
/// The requirement that every system has.
pub(crate) const SUCCEEDS: &str = "work succeeds";
/// The reason if no column decides a requirement.
pub(crate) const NOT_MEASURED: &str = "the measurements do not show it";
/// A system is not saturated while a task takes at most this many times its shortest time.
const SLOWDOWN_MAX: f64 = 1.25;

/// The verdict on `limit` with `size` agents.
pub(crate) fn judge(table: &ScalingTable, limit: &Limit, size: f64) -> Threshold {
    let column = match limit.figure() {
        // Without a throughput, the users may also have paused.
        _ if limit.limited.is_utilization() && table.basis().is_latency() => None,
        _ if CeilingFile::default().requirements.contains(&limit.text) => return saturation(table, size),
        // A saturated system violates any stated utilization, but the rows cannot confirm one.
        Some(MetricKey::BusiestResource)
            if limit.relation.is_upper() && saturation(table, size).holds == PlanVerdict::No =>
        {
            return saturation(table, size);
        }
        Some(MetricKey::Throughput) => Some(TableColumn::Throughput),
        Some(MetricKey::BacklogDoneMax) => Some(TableColumn::Makespan),
        Some(MetricKey::TaskLatencyMean) => Some(TableColumn::LatencyMean),
        Some(MetricKey::TaskLatencyP50) => Some(TableColumn::LatencyP50),
        Some(MetricKey::TaskLatencyP95) => Some(TableColumn::LatencyP95),
        Some(MetricKey::TaskLatencyP99) => Some(TableColumn::LatencyP99),
        _ => None,
    };
    let judged = column.and_then(|column| match column.is_latency() {
        true => latency(table, limit, column, size),
        false => throughput(table, limit, column, size),
    });
    let (holds, observed) = judged.unwrap_or((PlanVerdict::Unknown, NOT_MEASURED.to_owned()));
    Threshold::new(limit_label(&limit.text), holds, observed)
}

/// The verdict on the failures with `size` agents, unless a row with at least as many has passed.
pub(crate) fn failures(table: &ScalingTable, limits: &[Limit], size: f64) -> Option<Threshold> {
    let first = table.fails_from.into_iter().chain(table.unclear_from).reduce(f64::min)?;
    let passed = table.sizes().iter().copied().rfind(|own| *own < first);
    // The table does not keep the fraction that another tolerance would need.
    let is_tolerated =
        limits.iter().any(|limit| limit.figure().is_some_and(MetricKey::is_loss) && limit.level > 0.01);
    let failed = |from: f64| format!("more than 1 % of the requests failed with {}", users(from));
    let (holds, observed) = match table.fails_from {
        Some(from) if size >= from && !is_tolerated => (PlanVerdict::No, failed(from)),
        Some(from) if from == first => (
            PlanVerdict::Unknown,
            failed(from) + &passed.map(|size| format!(", but not with {}", users(size))).unwrap_or_default(),
        ),
        _ => {
            (PlanVerdict::Unknown, format!("it is not clear how many requests failed with {}", users(first)))
        }
    };
    passed.is_none_or(|passed| size > passed).then(|| Threshold::new(SUCCEEDS, holds, observed))
}

pub(crate) fn formatted(column: TableColumn, value: f64) -> String {
    if column == TableColumn::Throughput {
        format!("{} /s", amount(value))
    } else {
        Notation::Seconds.number(value, 3)
    }
}

/// A value with its range, or only the range unless it `is_trusted`.
pub(crate) fn with_range(column: TableColumn, values: [f64; 3], is_trusted: bool) -> String {
    let [low, middle, high] = values.map(|value| formatted(column, value));
    // Two rates share their unit.
    let start = if column == TableColumn::Throughput { amount(values[0]) } else { low.clone() };
    match is_trusted {
        _ if low == high => middle,
        true => format!("{middle} ({start} to {high})"),
        false => format!("{start} to {high}"),
    }
}

fn saturation(table: &ScalingTable, size: f64) -> Threshold {
    let (least, most) = table.ceiling();
    let slowdown = table.slowdown_at(size).filter(|_| size <= table.last_size());
    let (holds, observed) = match (most, slowdown) {
        (Some(most), _) if size > most => {
            (PlanVerdict::No, format!("beyond {}, throughput grows by a tenth at most", users(most)))
        }
        (_, Some(factor)) if factor <= SLOWDOWN_MAX && size > table.sizes()[0] || size <= least => {
            (PlanVerdict::Yes, "throughput grows up to there".to_owned())
        }
        (_, Some(_)) => (PlanVerdict::Unknown, "throughput may have leveled off there".to_owned()),
        _ if size <= least => (PlanVerdict::Yes, "throughput grows up to there".to_owned()),
        _ => (PlanVerdict::Unknown, outside(table, size)),
    };
    Threshold::new(UNSATURATED, holds, observed)
}

fn users(size: f64) -> String {
    Unit::Users.format(size)
}

fn outside(table: &ScalingTable, size: f64) -> String {
    match size > table.last_size() {
        true => format!("the measurements end at {}", users(table.last_size())),
        false => format!("the measurements start at {}", users(table.sizes()[0])),
    }
}

/// The whole range must agree, and a guess gives no yes.
fn throughput(
    table: &ScalingTable,
    limit: &Limit,
    column: TableColumn,
    size: f64,
) -> Option<(PlanVerdict, String)> {
    let (values, is_trusted) = (table.value_at(column, size)?, table.is_trusted(size));
    let holds = match [values[0], values[2]].map(|value| limit.holds(value)) {
        [true, true] if is_trusted => PlanVerdict::Yes,
        [false, false] => PlanVerdict::No,
        _ => PlanVerdict::Unknown,
    };
    let verb = if size > table.last_size() { "is forecast at" } else { "is" };
    Some((holds, format!("{} {verb} {}", label(column), with_range(column, values, is_trusted))))
}

/// Judges by `column`, or else by another percentile that bounds it.
fn latency(
    table: &ScalingTable,
    limit: &Limit,
    column: TableColumn,
    size: f64,
) -> Option<(PlanVerdict, String)> {
    let tables = table.by_column();
    if let Some(own) = tables.get(&column) {
        // A test without this value may have been slower than the one above it.
        let spans_gap = own.neighbors(size).is_some_and(|[below, above]| {
            let is_between = |size: &f64| own.sizes()[below] < *size && *size < own.sizes()[above];
            tables.values().any(|other| other.sizes().iter().any(is_between))
        });
        let (holds, observed) = latency_by_rows(own, limit, column, size);
        return Some(match holds {
            PlanVerdict::Yes if spans_gap => {
                (PlanVerdict::Unknown, format!("{observed}, but a smaller test lacks it"))
            }
            holds => (holds, observed),
        });
    }
    let is_percentile = |column: TableColumn| column > TableColumn::LatencyMean;
    let others = tables.iter().filter(|(other, _)| is_percentile(**other) && is_percentile(column));
    others.into_iter().find_map(|(other, own)| {
        let (holds, observed) = latency_by_rows(own, limit, *other, size);
        let is_higher = (*other > column) == limit.relation.is_upper();
        (holds == if is_higher { PlanVerdict::Yes } else { PlanVerdict::No }).then_some((holds, observed))
    })
}

/// A latency is never forecast. Outside the table, it is only taken not to fall with the load.
fn latency_by_rows(
    table: &ScalingTable,
    limit: &Limit,
    column: TableColumn,
    size: f64,
) -> (PlanVerdict, String) {
    let values = &table.columns()[&column];
    let row = |index: usize| {
        let (value, size) = (formatted(column, values[index]), users(table.sizes()[index]));
        format!("{} was {value} with {size}", label(column))
    };
    let (holds, last) = (|index: usize| limit.holds(values[index]), values.len() - 1);
    let is_upper = limit.relation.is_upper();
    match table.neighbors(size) {
        Some([below, above]) if below == above => {
            (if holds(below) { PlanVerdict::Yes } else { PlanVerdict::No }, row(below))
        }
        Some([_, above]) if (0..=above).all(holds) => (PlanVerdict::Yes, row(above)),
        Some([below, above]) if !holds(below) && !holds(above) => (PlanVerdict::No, row(below)),
        Some([below, above]) => {
            let (value, size) = (formatted(column, values[above]), users(table.sizes()[above]));
            (PlanVerdict::Unknown, format!("{}, and {value} with {size}", row(below)))
        }
        None if size > table.last_size() && is_upper && !holds(last) => (PlanVerdict::No, row(last)),
        None if size < table.sizes()[0] && is_upper && holds(0) => (PlanVerdict::Yes, row(0)),
        None => (PlanVerdict::Unknown, format!("{}, and latency cannot be forecast", outside(table, size))),
    }
}
