//! Columns: the columns of the table of cells.

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::price;
use ceiling_study::experiment::CellResult;

use super::numbers::{Notation, count};
use crate::report::Study;

/// The field of a cell; `None` without data.
type Field = fn(&Study<'_>, &CellResult) -> Option<String>;

/// One column.
#[derive(Clone, Copy)]
pub(super) struct Column {
    pub(super) heading: &'static str,
    pub(super) field: Field,
    /// An explanation, if the heading is not clear.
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

/// The columns if tasks have no problems.
pub(super) const COLUMNS: [Column; 8] = [
    Column::new("tasks/s", |_, cell| figure(cell, MetricKey::Throughput, Notation::Plain)),
    Column::new("latency", |_, cell| figure(cell, MetricKey::TaskLatencyMean, Notation::Seconds)),
    Column::new("p50", |_, cell| figure(cell, MetricKey::TaskLatencyP50, Notation::Seconds)),
    Column::new("p99", |_, cell| figure(cell, MetricKey::TaskLatencyP99, Notation::Seconds)),
    Column::new("coordination p99", |_, cell| {
        figure(cell, MetricKey::CoordinationLatencyP99, Notation::Seconds)
    }),
    Column::new("hub CPU", |_, cell| figure(cell, MetricKey::HubCpu, Notation::Percent)),
    Column::new("hottest station", |_, cell| figure(cell, MetricKey::HottestStation, Notation::Percent)),
    Column::new("messages/task", |_, cell| figure(cell, MetricKey::Messages, Notation::Plain)),
];

/// The first column in place of `tasks/s` where all work is slow.
const TASKS_PER_HOUR: Column =
    Column::new("tasks/h", |_, cell| figure(cell, MetricKey::Throughput, Notation::Hourly));

const BACKLOG: [Column; 5] = [
    Column::new("half done", |_, cell| short(cell, MetricKey::BacklogDoneP50, Notation::Seconds)),
    Column::new("90 % done", |_, cell| short(cell, MetricKey::BacklogDoneP90, Notation::Seconds)),
    Column::new("all done", |_, cell| short(cell, MetricKey::BacklogDoneMax, Notation::Seconds)),
    Column::new("too late", |_, cell| short(cell, MetricKey::BacklogLate, Notation::Percent)),
    Column::new("caught up", caught_up).noted("caught up: nothing waits for an agent any more"),
];

const LATE_STARTS: Column =
    Column::new("late starts", |_, cell| short(cell, MetricKey::LateStarts, Notation::Percent));

const TASKS: Column = Column::new("tasks/s", |_, cell| short(cell, MetricKey::Throughput, Notation::Plain));
const LATENCY: Column =
    Column::new("latency", |_, cell| short(cell, MetricKey::TaskLatencyMean, Notation::Seconds));
const LATENCY_P99: Column =
    Column::new("p99", |_, cell| short(cell, MetricKey::TaskLatencyP99, Notation::Seconds));
const REUSE: Column = Column::new("reuse", |_, cell| short(cell, MetricKey::Reuse, Notation::Percent));
const REDUNDANT: Column =
    Column::new("redundant/task", |_, cell| short(cell, MetricKey::RedundantSolves, Notation::Plain))
        .noted("redundant/task: solves of a problem that some agent had solved correctly before");
const HOTTEST: Column = Column::new("hottest station", hottest);
const CPU: Column =
    Column::new("CPU/task", |_, cell| short(cell, MetricKey::CoordinationCpu, Notation::Seconds))
        .noted("CPU/task: core time of all stations, minds left out");
const PATHS: Column = Column::new("paths", paths)
    .noted("paths: pairs of agents of which one decided by an outcome of the other");
const WRONG: Column = Column::new("wrong", |_, cell| short(cell, MetricKey::WrongAnswers, Notation::Percent));
const WRONG_OF_OTHERS: Column =
    Column::new("others wrong", |_, cell| short(cell, MetricKey::WrongOfOthers, Notation::Percent))
        .noted("others wrong: wrong decisions of the agents that mislead nobody");
const TOKENS: Column = Column::new("tokens/task", tokens);
const COST: Column = Column::new("cost/task", |_, cell| mean(cell, MetricKey::Cost).map(price));

/// How much longer steps wait for an agent because of early binding.
const BINDING: Column = Column::new("due to binding", binding).noted(
    "due to binding: wait for an agent beyond that of the same work which goes to whoever is idle, run by run",
);

/// The columns if work waits at the beginning: when it is done. Those without any data are left out.
pub(super) fn columns_of_backlog(study: &Study<'_>) -> Vec<Column> {
    let has_data = |column: &Column| study.cells.iter().any(|cell| (column.field)(study, cell).is_some());
    let of_coordination = COLUMNS.into_iter().filter(|column| !column.heading.starts_with('p'));
    BACKLOG.into_iter().chain([LATE_STARTS]).filter(has_data).chain(of_coordination).collect()
}

/// The columns if tasks have no problems: the cost of coordination and, for workflows with steps, the effect of
/// binding.
pub(super) fn columns_of_coordination(study: &Study<'_>) -> Vec<Column> {
    let is_compared = study.cells.iter().any(|cell| study.wait_due_to_binding(cell).is_some());
    let has_starts = study.cells.iter().any(|cell| mean(cell, MetricKey::LateStarts).is_some());
    // Beside these there is no room for the median.
    let has_room = |column: &Column| !(is_compared || has_starts) || column.heading != "p50";
    COLUMNS
        .into_iter()
        .filter(has_room)
        .chain(has_starts.then_some(LATE_STARTS))
        .chain(is_compared.then_some(BINDING))
        .collect()
}

/// The same columns, with work told per hour if less than 36 tasks an hour are done in every cell.
pub(super) fn in_fit_units(study: &Study<'_>, mut columns: Vec<Column>) -> Vec<Column> {
    if is_slow(study) {
        columns
            .iter_mut()
            .filter(|column| column.heading == TASKS.heading)
            .for_each(|column| *column = TASKS_PER_HOUR);
    }
    columns
}

/// Whether so little is done that it is better told per hour.
pub(in crate::report) fn is_slow(study: &Study<'_>) -> bool {
    let fastest_hz =
        study.cells.iter().filter_map(|cell| mean(cell, MetricKey::Throughput)).fold(0.0, f64::max);
    fastest_hz > 0.0 && fastest_hz < 0.01
}

/// The columns if tasks have problems: what agents learn, and the cost.
pub(super) fn columns_of_learning(study: &Study<'_>) -> Vec<Column> {
    let has = |metric| study.cells.iter().any(|cell| mean(cell, metric).is_some());
    let mut columns = vec![TASKS, LATENCY];
    // Where tokens are told, there is no room for it.
    if !has(MetricKey::InputTokens) {
        columns.push(LATENCY_P99);
    }
    columns.extend([REUSE, REDUNDANT, HOTTEST, CPU]);
    // Where agents mislead others, it matters more who is right than who has learned from whom.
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

/// A mean and its half-width.
fn figure(cell: &CellResult, metric: MetricKey, notation: Notation) -> Option<String> {
    cell.estimate_of(metric).map(|estimate| notation.estimate(estimate))
}

/// The same in fewer letters.
fn short(cell: &CellResult, metric: MetricKey, notation: Notation) -> Option<String> {
    cell.estimate_of(metric).map(|estimate| notation.short_estimate(estimate))
}

fn binding(study: &Study<'_>, cell: &CellResult) -> Option<String> {
    study.wait_due_to_binding(cell)?.estimate.map(|estimate| Notation::Seconds.short_estimate(estimate))
}

/// The busy share of the hottest station, with its sort if that is the same in all runs.
fn hottest(_: &Study<'_>, cell: &CellResult) -> Option<String> {
    let busy = short(cell, MetricKey::HottestStation, Notation::Percent)?;
    let mut sorts = cell.runs.iter().map(|run| run.summary.hottest_station.split(' ').next().unwrap_or(""));
    let is_busy = mean(cell, MetricKey::HottestStation).is_some_and(|ratio| ratio > 0.0);
    let first = sorts.next().filter(|_| is_busy);
    let sort = first.filter(|first| sorts.all(|sort| sort == *first));
    Some(sort.map_or(busy.clone(), |sort| format!("{busy} {sort}")))
}

/// When nothing waits for an agent any more, or after what time something still does.
fn caught_up(study: &Study<'_>, cell: &CellResult) -> Option<String> {
    match study.has_caught_up(cell) {
        true => short(cell, MetricKey::CaughtUp, Notation::Seconds),
        false => Some(format!("> {}", Notation::Seconds.number(mean(cell, MetricKey::CaughtUp)?, 3))),
    }
}

/// Paths realised, with a tilde if they are estimated.
fn paths(_: &Study<'_>, cell: &CellResult) -> Option<String> {
    let is_estimated = mean(cell, MetricKey::PathsRealisedError).is_some_and(|error| error > 0.0);
    let paths = count(mean(cell, MetricKey::PathsRealised)?);
    Some(if is_estimated { format!("~{paths}") } else { paths })
}

/// Tokens read and written.
fn tokens(_: &Study<'_>, cell: &CellResult) -> Option<String> {
    Some(count(mean(cell, MetricKey::InputTokens)? + mean(cell, MetricKey::OutputTokens)?))
}
