//! Formats results as aligned tables for the terminal.

mod activity;
mod columns;
mod cost;
mod losses;
mod sharing;
mod utilization;
mod verdicts;

use activity::{activity, hosted, one_job, posts};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::run::CellResult;
use ceiling_numbers::RateUnit;
use ceiling_wording::document::{Document, Table};
use ceiling_wording::notation::Notation;
use columns::{Column, columns_of_backlog, columns_of_coordination, columns_of_learning, in_rate_unit};
use losses::losses;
use sharing::sharing;
use utilization::utilization;

use super::groups::groups_table;
use crate::studies::RunStudy;
use crate::studies::status::{deadlock, status_label};

pub(super) use cost::cost;
pub(super) use sharing::wrong_by_reuse_note;
pub(super) use verdicts::{VerdictFields, verdicts};

/// The status of a cell without arrivals.
const NO_ARRIVALS: &str = "no arrivals";

/// Formats a row per cell, with means and the half-widths of their 95 % confidence intervals.
pub fn table(study: &RunStudy<'_>) -> Document {
    table_in(study, study.rate_unit())
}

/// Like [`table`], with rates in `rate_unit`.
pub(super) fn table_in(study: &RunStudy<'_>, rate_unit: RateUnit) -> Document {
    let columns = match study.has_problems() {
        true => columns_of_learning(study),
        false if study.has_backlog() => columns_of_backlog(study),
        false => columns_of_coordination(study),
    };
    let columns = in_rate_unit(columns, rate_unit);
    let mut rows = vec![heading(study, &columns)];
    rows.extend(study.cells.iter().map(|cell| row(study, cell, &columns)));
    let further = [
        sharing(study),
        groups_table(study, rate_unit),
        one_job(study),
        activity(study),
        posts(study),
        hosted(study),
        utilization(study),
        losses(study),
        cost(study),
    ];
    let main = grouped(rows, &[true]) + footnotes(study, &columns);
    Document::separated([main].into_iter().chain(further.into_iter().flatten()))
}

fn heading(study: &RunStudy<'_>, columns: &[Column]) -> Vec<String> {
    let names =
        ["topology", study.size_noun()].into_iter().chain(columns.iter().map(|column| column.heading));
    names.chain(["status"]).map(|name| study.label(name)).collect()
}

fn row(study: &RunStudy<'_>, cell: &CellResult, columns: &[Column]) -> Vec<String> {
    let mut fields = vec![study.topology_name(cell).to_owned(), study.size_label(cell)];
    fields.extend(columns.iter().map(|column| (column.field)(study, cell).unwrap_or_else(|| "–".to_owned())));
    fields.push(match cell.status() {
        RunStatus::Complete if !cell.has_arrivals() => NO_ARRIVALS.to_owned(),
        RunStatus::Complete => String::new(),
        _ => status_label(cell),
    });
    fields
}

/// A metric with its heading and its notation.
type MetricColumn = (MetricKey, &'static str, Notation);

/// Formats a row per cell, with `title` above the topologies. A trailing empty column keeps the numbers right-aligned.
fn metric_table(study: &RunStudy<'_>, title: &str, columns: &[MetricColumn]) -> Document {
    let headings = columns.iter().map(|(_, heading, _)| *heading);
    let heading = [title, study.size_noun()]
        .into_iter()
        .chain(headings)
        .chain([""])
        .map(|name| study.label(name))
        .collect();
    let rows = study.cells.iter().map(|cell| {
        let field = |(metric, _, notation): &MetricColumn| {
            let missing = if *metric == MetricKey::Recovery && cell.has_not_recovered() {
                "did not recover"
            } else {
                "–"
            };
            study
                .estimate(cell, *metric)
                .map_or_else(|| missing.to_owned(), |estimate| notation.short_estimate(estimate))
        };
        let first = [study.topology_name(cell).to_owned(), study.size_label(cell)];
        first.into_iter().chain(columns.iter().map(field)).chain([String::new()]).collect()
    });
    let rows: Vec<Vec<String>> = std::iter::once(heading).chain(rows).collect();
    grouped(rows, &[true])
}

/// A table with an empty line between its topologies.
pub(super) fn grouped(rows: Vec<Vec<String>>, is_left: &[bool]) -> Document {
    Table::new(rows, is_left).grouped().into()
}

/// Footnotes for the columns and statuses that need one.
fn footnotes(study: &RunStudy<'_>, columns: &[Column]) -> String {
    let statuses = [
        (
            RunStatus::Censored,
            "censored: some tasks were unfinished at the end of the drain period, so latencies are \
                 lower bounds",
        ),
        (
            RunStatus::NoSteadyState,
            "no steady state: the queues or the latency had not settled by the end of the run",
        ),
        (
            RunStatus::Unstable,
            "unstable: no results, because work is stuck or the run exceeded its budget of events or \
                 in-flight messages",
        ),
    ];
    let occurs = |status: RunStatus| {
        study.cells.iter().any(|cell| cell.status() == status && deadlock(cell).is_none())
    };
    let has_deadlock = study.cells.iter().any(|cell| deadlock(cell).is_some());
    let deadlock_note = has_deadlock
        .then_some("deadlock: no results, because waiting work holds the agents or units that it needs");
    let status_notes = statuses.iter().filter(|(status, _)| occurs(*status)).map(|(_, note)| *note);
    let column_notes = columns.iter().filter_map(|column| column.note);
    let has_paths = columns.iter().any(|column| column.heading == columns::PATHS.heading);
    let mut windows = crate::studies::paths::Windows::default();
    windows.add(study);
    let line = |note: &str| format!("{note}\n");
    let column_lines = column_notes.map(line).chain(has_paths.then(|| windows.note()));
    let text: String = column_lines.chain(status_notes.chain(deadlock_note).map(line)).collect();
    if text.is_empty() { text } else { format!("\n{}", study.label(&text)) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::studies::samples::Sample;

    fn headings(sample: &Sample) -> Vec<String> {
        let table = table(&sample.study()).to_string();
        let heading = table.lines().next().unwrap_or_default().split("  ");
        heading.map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect()
    }

    #[test]
    fn learning_columns_appear_only_if_tasks_have_problems() {
        let first = ["topology", "agents", "tasks/s", "latency"];
        let rest = [
            "p50",
            "p95",
            "p99",
            "coordination p99",
            "hub CPU",
            "station utilization",
            "messages/task",
            "status",
        ];
        assert_eq!(headings(&Sample::without_problems()), [&first[..], &rest].concat());
        let rest = ["p99", "reuse", "station utilization", "CPU/task", "paths", "status"];
        assert_eq!(headings(&Sample::with_problems()), [&first[..], &rest].concat());
    }

    #[test]
    fn binding_delay_is_shown_if_early_and_late_binding_are_compared() {
        let table = table(&Sample::with_steps().study()).to_string();
        assert!(table.lines().next().is_some_and(|heading| heading.contains("binding delay")), "{table}");
        assert!(table.contains("\nbinding delay: extra wait for an agent"), "{table}");
        let row_of =
            |name: &str| table.lines().find(|line| line.starts_with(name)).unwrap_or_default().to_owned();
        assert!(
            row_of("hub, early").contains("5.00 s") && row_of("peers").trim_end().ends_with('–'),
            "{table}"
        );
        assert!(table.lines().all(|line| line.chars().count() <= 150), "{table}");
    }

    #[test]
    fn a_table_fits_in_150_columns() {
        let table = table(&Sample::with_problems().study()).to_string();
        assert!(table.lines().all(|line| line.chars().count() <= 150), "{table}");
    }

    #[test]
    fn an_unstable_cell_has_dashes() {
        let mut sample = Sample::with_problems();
        for run in &mut sample.cells[0].runs {
            run.summary.status = RunStatus::Unstable;
        }
        let table = table(&sample.study()).to_string();
        let row = table.lines().nth(1).unwrap_or_default();
        assert_eq!(row.matches('–').count(), columns_of_learning(&sample.study()).len(), "{row}");
    }

    #[test]
    fn slow_work_is_shown_per_hour() {
        let mut sample = Sample::without_problems();
        assert_eq!(sample.study().rate_unit(), RateUnit::PerSecond);
        for run in sample.cells.iter_mut().flat_map(|cell| &mut cell.runs) {
            run.summary.figures.set(MetricKey::Throughput, 0.005);
        }
        let table = table(&sample.study()).to_string();
        assert!(table.contains("tasks/h") && table.contains(" 18.0 "), "{table}");
    }
}
