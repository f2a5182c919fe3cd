//! The columns of the main results table.

use ceiling_core::metrics::{EXACT_PAIRS_MAX, MetricKey};
use ceiling_experiment::run::CellResult;
use ceiling_numbers::{RateUnit, price};
use ceiling_wording::notation::{Notation, count};

use crate::studies::RunStudy;

/// Formats a cell's value in a column. Returns `None` without data.
type Field = fn(&RunStudy<'_>, &CellResult) -> Option<String>;

#[derive(Clone, Copy)]
pub(super) struct Column {
    pub(super) heading: &'static str,
    pub(super) field: Field,
    /// A footnote that explains the heading.
    pub(super) note: Option<&'static str>,
}

impl Column {
    const fn new(heading: &'static str, field: Field) -> Self {
        Column { heading, field, note: None }
    }

    const fn noted(self, note: &'static str) -> Self {
        Column { note: Some(note), ..self }
    }
}

/// The columns for tasks without problems.
pub(super) const COLUMNS: [Column; 9] = [
    TASKS,
    Column::new("latency", |study, cell| {
        estimate(study, cell, MetricKey::TaskLatencyMean, Notation::Seconds)
    }),
    Column::new("p50", |study, cell| estimate(study, cell, MetricKey::TaskLatencyP50, Notation::Seconds)),
    Column::new("p95", |study, cell| estimate(study, cell, MetricKey::TaskLatencyP95, Notation::Seconds)),
    Column::new("p99", |study, cell| estimate(study, cell, MetricKey::TaskLatencyP99, Notation::Seconds)),
    Column::new("coordination p99", |study, cell| {
        estimate(study, cell, MetricKey::CoordinationLatencyP99, Notation::Seconds)
    }),
    Column::new("hub CPU", |study, cell| estimate(study, cell, MetricKey::HubCpu, Notation::Percent)),
    Column::new("station utilization", |study, cell| {
        estimate(study, cell, MetricKey::HottestStation, Notation::Percent)
    }),
    Column::new("messages/task", |study, cell| estimate(study, cell, MetricKey::Messages, Notation::Plain)),
];

const BACKLOG: [Column; 5] = [
    Column::new("50 % done", |study, cell| {
        estimate(study, cell, MetricKey::BacklogDoneP50, Notation::Seconds)
    }),
    Column::new("90 % done", |study, cell| {
        estimate(study, cell, MetricKey::BacklogDoneP90, Notation::Seconds)
    }),
    Column::new("all done", |study, cell| {
        estimate(study, cell, MetricKey::BacklogDoneMax, Notation::Seconds)
    }),
    Column::new("late", |study, cell| estimate(study, cell, MetricKey::BacklogLate, Notation::Percent)),
    Column::new("caught up", caught_up).noted("caught up: time until no work is waiting for an agent"),
];

const LATE_STARTS: Column =
    Column::new("late starts", |study, cell| estimate(study, cell, MetricKey::LateStarts, Notation::Percent));

const TASKS: Column =
    Column::new("tasks/s", |study, cell| estimate(study, cell, MetricKey::Throughput, Notation::Plain));
const LATENCY: Column = Column::new("latency", |study, cell| {
    estimate(study, cell, MetricKey::TaskLatencyMean, Notation::Seconds)
});
const LATENCY_P99: Column =
    Column::new("p99", |study, cell| estimate(study, cell, MetricKey::TaskLatencyP99, Notation::Seconds));
const REUSE: Column =
    Column::new("reuse", |study, cell| estimate(study, cell, MetricKey::Reuse, Notation::Percent));
const STATION_UTILIZATION: Column = Column::new("station utilization", station_utilization);
const CPU: Column = Column::new("CPU/task", |study, cell| {
    estimate(study, cell, MetricKey::CoordinationCpu, Notation::Seconds)
})
.noted("CPU/task: CPU time at all stations, excluding step execution");
pub(super) const PATHS: Column = Column::new("paths", paths);
const WRONG: Column =
    Column::new("wrong", |study, cell| estimate(study, cell, MetricKey::WrongAnswers, Notation::Percent));
const WRONG_OF_OTHERS: Column = Column::new("others wrong", |study, cell| {
    estimate(study, cell, MetricKey::WrongOfOthers, Notation::Percent)
})
.noted("others wrong: wrong answers of the agents that are not misleading");
const TOKENS: Column = Column::new("tokens/task", tokens);
const COST: Column = Column::new("cost/completed task", |_, cell| mean(cell, MetricKey::Cost).map(price));

const BINDING: Column = Column::new("binding delay", binding)
    .noted("binding delay: extra wait for an agent, compared with assigning the same work to any idle agent");

/// The columns for a scenario with a backlog. Backlog columns without data are omitted.
pub(super) fn columns_of_backlog(study: &RunStudy<'_>) -> Vec<Column> {
    let has_data = |column: &Column| study.cells.iter().any(|cell| (column.field)(study, cell).is_some());
    let of_coordination =
        COLUMNS.into_iter().filter(|column| !["p50", "p95", "p99"].contains(&column.heading));
    BACKLOG.into_iter().chain([LATE_STARTS]).filter(has_data).chain(of_coordination).collect()
}

/// The columns for tasks without problems: coordination overhead and, for workflows with steps, the effect of binding.
pub(super) fn columns_of_coordination(study: &RunStudy<'_>) -> Vec<Column> {
    let is_compared = study.cells.iter().any(|cell| study.wait_due_to_binding(cell).is_some());
    let has_starts = study.cells.iter().any(|cell| mean(cell, MetricKey::LateStarts).is_some());
    // Drop percentiles if extra columns would make the table too wide.
    let fits = |column: &Column| match column.heading {
        "p50" => !(is_compared || has_starts),
        "p95" => !is_compared,
        _ => true,
    };
    COLUMNS
        .into_iter()
        .filter(fits)
        .chain(has_starts.then_some(LATE_STARTS))
        .chain(is_compared.then_some(BINDING))
        .collect()
}

/// Converts the throughput column to `rate_unit`.
pub(super) fn in_rate_unit(mut columns: Vec<Column>, rate_unit: RateUnit) -> Vec<Column> {
    let field: Field = match rate_unit {
        RateUnit::PerSecond => TASKS.field,
        RateUnit::PerMinute => |study, cell| throughput(study, cell, RateUnit::PerMinute),
        RateUnit::PerHour => |study, cell| throughput(study, cell, RateUnit::PerHour),
        RateUnit::PerDay => |study, cell| throughput(study, cell, RateUnit::PerDay),
    };
    for column in columns.iter_mut().filter(|column| column.heading == TASKS.heading) {
        *column = Column::new(rate_unit.tasks_label(), field);
    }
    columns
}

fn throughput(study: &RunStudy<'_>, cell: &CellResult, rate_unit: RateUnit) -> Option<String> {
    estimate(study, cell, MetricKey::Throughput, Notation::BareRate(rate_unit))
}

/// The columns for tasks with problems: learning and its cost.
pub(super) fn columns_of_learning(study: &RunStudy<'_>) -> Vec<Column> {
    let has = |metric| study.has_values(metric);
    let mut columns = vec![TASKS, LATENCY];
    // Drop p99 if token columns would make the table too wide.
    if !has(MetricKey::InputTokens) {
        columns.push(LATENCY_P99);
    }
    columns.extend([REUSE, STATION_UTILIZATION, CPU]);
    // If some agents mislead others, wrong answers matter more than synthesis paths.
    let is_misled = study.loaded.file.knowledge.misleading.is_some();
    columns.push(match is_misled {
        true if has(MetricKey::WrongOfOthers) => WRONG_OF_OTHERS,
        true => WRONG,
        false => PATHS,
    });
    if study.cells.iter().any(|cell| study.wait_due_to_binding(cell).is_some()) {
        columns.push(BINDING);
    }
    if has(MetricKey::InputTokens) {
        columns.push(TOKENS);
    }
    if has(MetricKey::Cost) {
        columns.push(COST);
    }
    columns
}

fn mean(cell: &CellResult, metric: MetricKey) -> Option<f64> {
    cell.estimate_of(metric).map(|estimate| estimate.mean)
}

/// Formats the mean and half-width of a metric.
fn estimate(
    study: &RunStudy<'_>,
    cell: &CellResult,
    metric: MetricKey,
    notation: Notation,
) -> Option<String> {
    study.estimate(cell, metric).map(|estimate| notation.short_estimate(estimate))
}

fn binding(study: &RunStudy<'_>, cell: &CellResult) -> Option<String> {
    study.wait_due_to_binding(cell)?.estimate.map(|estimate| Notation::Seconds.short_estimate(estimate))
}

/// The peak station utilization, followed by the type of station if it is the same in all replicates.
fn station_utilization(study: &RunStudy<'_>, cell: &CellResult) -> Option<String> {
    // Below 0.1 %, the interval would only widen the table.
    let busy = match mean(cell, MetricKey::HottestStation).filter(|ratio| *ratio > 0.0 && *ratio < 0.001) {
        Some(ratio) => Notation::Percent.number(ratio, 3),
        None => estimate(study, cell, MetricKey::HottestStation, Notation::Percent)?,
    };
    let mut types = cell.runs.iter().map(|run| run.summary.hottest_station.split(' ').next().unwrap_or(""));
    let is_busy = mean(cell, MetricKey::HottestStation).is_some_and(|ratio| ratio > 0.0);
    let first = types.next().filter(|_| is_busy);
    let station_type = first.filter(|first| types.all(|station_type| station_type == *first));
    Some(station_type.map_or(busy.clone(), |station_type| format!("{busy} {station_type}")))
}

/// The time until no work was waiting for an agent, or a lower bound if the run never caught up.
fn caught_up(study: &RunStudy<'_>, cell: &CellResult) -> Option<String> {
    match study.grid().has_caught_up(cell) {
        true => estimate(study, cell, MetricKey::CaughtUp, Notation::Seconds),
        false => Some(format!("> {}", Notation::Seconds.number(mean(cell, MetricKey::CaughtUp)?, 3))),
    }
}

/// The paths in the window, with a tilde if the count is estimated.
fn paths(_: &RunStudy<'_>, cell: &CellResult) -> Option<String> {
    let mean = mean(cell, MetricKey::PathsInWindow)?;
    Some(if mean > EXACT_PAIRS_MAX as f64 { format!("~{}", count(mean)) } else { count(mean) })
}

/// Input plus output tokens.
fn tokens(_: &RunStudy<'_>, cell: &CellResult) -> Option<String> {
    Some(count(mean(cell, MetricKey::InputTokens)? + mean(cell, MetricKey::OutputTokens)?))
}
