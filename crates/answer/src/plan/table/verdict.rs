//! Judges a requirement by the rows of a table.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::ScalingTable;
use ceiling_scenario::{CeilingFile, Limit, TableColumn};
use ceiling_search::judge::Support;

use crate::plan::{Reading, Requirement, RequirementRow};

/// A system is not saturated while a task takes at most this many times its shortest time.
const SLOWDOWN_MAX: f64 = 1.25;

/// What the rows of a table show about a requirement. Every size is a number of users.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum TableReading {
    /// No column decides it.
    NotMeasured,
    /// More than 1 % of the requests failed `from` this size, but not with the size that has `passed`.
    Failed { from: f64, passed: Option<f64> },
    /// It is not clear how many failed with this size.
    UnclearFailures(f64),
    /// Beyond this size, throughput grows by a tenth at most.
    LevelsOff(f64),
    /// Throughput may have leveled off.
    MayLevelOff,
    /// Throughput grows up to the load in question.
    Grows,
    /// That load lies outside the rows, which end or start at `size`. A latency cannot be forecast there.
    Outside { size: f64, is_above: bool, is_of_latency: bool },
    /// The low end, the estimate and the high end of a column. Without trust, only the ends count.
    Value { column: TableColumn, values: [f64; 3], is_trusted: bool, is_forecast: bool },
    /// A latency in one `row`, and in the `next`, each as a value with its size. A smaller test may lack it.
    Latency { column: TableColumn, row: (f64, f64), next: Option<(f64, f64)>, spans_gap: bool },
}

type Judged = (Support, TableReading);

/// The verdict on `limit` with `size` agents.
pub(super) fn of_limit(table: &ScalingTable, limit: &Limit, size: f64) -> RequirementRow {
    let column = match limit.figure() {
        // Without a throughput, the users may also have paused.
        _ if limit.limited.is_utilization() && table.basis().is_latency() => None,
        _ if CeilingFile::default().requirements.contains(&limit.text) => return saturation(table, size),
        // A saturated system violates any stated utilization, but the rows cannot confirm one.
        Some(MetricKey::BusiestResource)
            if limit.relation.is_upper() && saturation(table, size).support == Support::Unsupported =>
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
    row(Requirement::Limit(limit.clone()), judged.unwrap_or((Support::Unknown, TableReading::NotMeasured)))
}

/// The verdict on the failures with `size` agents, unless a row with at least as many has passed.
pub(super) fn of_failures(table: &ScalingTable, limits: &[Limit], size: f64) -> Option<RequirementRow> {
    let first = table.fails_from.into_iter().chain(table.unclear_from).reduce(f64::min)?;
    let passed = table.sizes().iter().copied().rfind(|own| *own < first);
    // The table does not keep the fraction that another tolerance would need.
    let is_tolerated =
        limits.iter().any(|limit| limit.figure().is_some_and(MetricKey::is_loss) && limit.level > 0.01);
    let judged = match table.fails_from {
        Some(from) if size >= from && !is_tolerated => {
            (Support::Unsupported, TableReading::Failed { from, passed: None })
        }
        Some(from) if from == first => (Support::Unknown, TableReading::Failed { from, passed }),
        _ => (Support::Unknown, TableReading::UnclearFailures(first)),
    };
    passed.is_none_or(|passed| size > passed).then(|| row(Requirement::Success, judged))
}

fn row(requirement: Requirement, (support, reading): Judged) -> RequirementRow {
    RequirementRow::new(requirement, support, Reading::Table(reading))
}

fn saturation(table: &ScalingTable, size: f64) -> RequirementRow {
    let (least, most) = table.ceiling();
    let slowdown = table.slowdown_at(size).filter(|_| size <= table.last_size());
    let is_fast = slowdown.is_some_and(|factor| factor <= SLOWDOWN_MAX) && size > table.sizes()[0];
    let judged = match most {
        Some(most) if size > most => (Support::Unsupported, TableReading::LevelsOff(most)),
        _ if is_fast || size <= least => (Support::Supported, TableReading::Grows),
        _ if slowdown.is_some() => (Support::Unknown, TableReading::MayLevelOff),
        _ => outside(table, size, false),
    };
    row(Requirement::Unsaturated, judged)
}

fn outside(table: &ScalingTable, size: f64, is_of_latency: bool) -> Judged {
    let is_above = size > table.last_size();
    let size = if is_above { table.last_size() } else { table.sizes()[0] };
    (Support::Unknown, TableReading::Outside { size, is_above, is_of_latency })
}

/// The whole range must agree, and a guess gives no yes.
fn throughput(table: &ScalingTable, limit: &Limit, column: TableColumn, size: f64) -> Option<Judged> {
    let values = table.value_at(column, size)?;
    let is_trusted = table.is_trusted(size);
    let support = match [values[0], values[2]].map(|value| limit.holds(value)) {
        [true, true] if is_trusted => Support::Supported,
        [false, false] => Support::Unsupported,
        _ => Support::Unknown,
    };
    Some((support, TableReading::Value { column, values, is_trusted, is_forecast: size > table.last_size() }))
}

/// Judges by `column`, or else by another percentile that bounds it.
fn latency(table: &ScalingTable, limit: &Limit, column: TableColumn, size: f64) -> Option<Judged> {
    let tables = table.by_column();
    if let Some(own) = tables.get(&column) {
        // A test without this value may have been slower than the one above it.
        let spans_gap = own.neighbors(size).is_some_and(|[below, above]| {
            let is_between = |size: &f64| own.sizes()[below] < *size && *size < own.sizes()[above];
            tables.values().any(|other| other.sizes().iter().any(is_between))
        });
        return Some(match latency_by_rows(own, limit, column, size) {
            (Support::Supported, TableReading::Latency { row, next, .. }) if spans_gap => {
                (Support::Unknown, TableReading::Latency { column, row, next, spans_gap })
            }
            judged => judged,
        });
    }
    let is_percentile = |column: TableColumn| column > TableColumn::LatencyMean;
    let mut others = tables.iter().filter(|(other, _)| is_percentile(**other) && is_percentile(column));
    others.find_map(|(other, own)| {
        let is_higher = (*other > column) == limit.relation.is_upper();
        let implying = if is_higher { Support::Supported } else { Support::Unsupported };
        Some(latency_by_rows(own, limit, *other, size)).filter(|(support, _)| *support == implying)
    })
}

/// A latency is never forecast. Outside the table, it is only taken not to fall with the load.
fn latency_by_rows(table: &ScalingTable, limit: &Limit, column: TableColumn, size: f64) -> Judged {
    let values = &table.columns()[&column];
    let at = |index: usize| (values[index], table.sizes()[index]);
    let reading =
        |index: usize, next| TableReading::Latency { column, row: at(index), next, spans_gap: false };
    let holds = |index: usize| limit.holds(values[index]);
    let last = values.len() - 1;
    let is_upper = limit.relation.is_upper();
    match table.neighbors(size) {
        Some([below, above]) if below == above && holds(below) => (Support::Supported, reading(below, None)),
        Some([_, above]) if (0..=above).all(holds) => (Support::Supported, reading(above, None)),
        Some([below, above]) if !holds(below) && !holds(above) => {
            (Support::Unsupported, reading(below, None))
        }
        Some([below, above]) => (Support::Unknown, reading(below, Some(at(above)))),
        None if size > table.last_size() && is_upper && !holds(last) => {
            (Support::Unsupported, reading(last, None))
        }
        None if size < table.sizes()[0] && is_upper && holds(0) => (Support::Supported, reading(0, None)),
        None => outside(table, size, true),
    }
}
