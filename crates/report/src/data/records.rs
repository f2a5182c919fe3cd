//! The datasets of `ceiling run`, from which its CSV and JSON output is written.
//!
//! Floats round-trip, missing values are empty, and each sweep axis has a column. Latency percentiles pool all runs of
//! a cell. A maximum latency is the mean of the runs' maxima, or the 99th percentile if that is higher.

use ceiling_compare::{KIND_METRICS, column_of_kind};
use ceiling_core::metrics::{MetricKey, Propagation, RunCounts, RunStatus, TimelineBin};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{CellResult, RunResult};
use serde_json::{Value, json};

use super::dataset::{Dataset, Rows};
use super::models::with_models;
use super::verdicts::{Judged, verdicts_json};
use crate::studies::{Derived, RunStudy};

/// An item that belongs to a cell.
pub(crate) trait OfCell {
    fn cell(&self) -> &CellResult;
}

impl OfCell for &CellResult {
    fn cell(&self) -> &CellResult {
        self
    }
}

/// A run with its cell.
pub(crate) type CellRun<'a> = (&'a CellResult, &'a RunResult);

impl<R> OfCell for (&CellResult, R) {
    fn cell(&self) -> &CellResult {
        self.0
    }
}

/// Starts a table with the columns `topology` and `agents`.
pub(crate) fn of_cells<R: OfCell>(study: &RunStudy<'_>, rows: impl IntoIterator<Item = R>) -> Rows<R> {
    Rows::new(rows)
        .text("topology", "The topology's name.", |row| study.topology_name(row.cell()))
        .optional_count("agents", "Number of agents. Empty if they come as needed.", |row| {
            study.agent_count(row.cell()).map(u64::from)
        })
}

/// Starts a table with the columns `topology`, `agents` and `replicate`.
pub(crate) fn of_runs<'a, R>(
    study: &RunStudy<'_>,
    rows: impl IntoIterator<Item = (&'a CellResult, R)>,
    run: impl Fn(&R) -> &'a RunResult,
) -> Rows<(&'a CellResult, R)> {
    let meaning = "The replicate number. Each replicate has its own random numbers.";
    of_cells(study, rows).count("replicate", meaning, |row| run(&row.1).replicate.into())
}

pub(crate) fn all_runs<'a>(study: &RunStudy<'a>) -> impl Iterator<Item = CellRun<'a>> {
    study.cells.iter().flat_map(|cell| cell.runs.iter().map(move |run| (cell, run)))
}

/// A counter in `runs.csv`: its name, its description and its accessor.
type CountColumn = (&'static str, &'static str, fn(&RunCounts) -> u64);

const COUNTS: [CountColumn; 10] = [
    ("released_count", "Workflows that arrived.", |counts| counts.released),
    ("completed_count", "Workflows completed.", |counts| counts.completed),
    ("lost_count", "Workflows lost.", |counts| counts.lost),
    ("in_progress_count", "Workflows in progress at the end of the run.", |counts| counts.in_progress),
    (
        "censored_count",
        "Workflows that arrived in the measurement window and were unfinished at the end of the run.",
        |counts| counts.censored,
    ),
    ("sent_count", "Messages sent, including retries.", |counts| counts.sent),
    ("delivered_count", "Messages that reached their receiver.", |counts| counts.delivered),
    ("dropped_count", "Messages lost or rejected.", |counts| counts.dropped),
    ("in_flight_count", "Messages in transit at the end of the run.", |counts| counts.in_flight),
    ("events_count", "Events simulated.", |counts| counts.events),
];

/// Returns a row per run, with traffic columns for each message type in `kinds`.
pub fn runs(study: &RunStudy<'_>, kinds: &[&'static str]) -> Dataset {
    let mut rows = of_runs(study, all_runs(study), |run| run)
        .text("status", "How the run ended.", |(_, run)| run.summary.status.name())
        .number("warm_up_s", "s", "Simulated time before the measurement window.", |(_, run)| {
            Some(run.summary.warm_up_s)
        })
        .text("digest", "A hash of the run's event sequence.", |(_, run)| {
            format!("{:016x}", run.summary.digest)
        });
    for (name, meaning, count) in COUNTS {
        rows = rows.count(name, meaning, |(_, run)| count(&run.summary.counts));
    }
    let value = |(_, run): &CellRun<'_>, metric| run.summary.figures.value(metric);
    rows = rows.leading_metrics(value).text(
        "hottest_station",
        "The station with the highest utilization.",
        |(_, run)| &run.summary.hottest_station,
    );
    for kind in kinds {
        let traffic =
            |run: &RunResult| run.summary.traffic.iter().find(|traffic| traffic.kind == *kind).copied();
        rows = rows
            .number(
                format!("{kind}_messages_per_task"),
                "1",
                "Messages of this type per completed task.",
                |(_, run)| traffic(run)?.messages_per_task,
            )
            .number(
                format!("{kind}_bytes_per_task"),
                "B",
                "Bytes in messages of this type per completed task.",
                |(_, run)| traffic(run)?.bytes_per_task,
            )
            .number(
                format!("{kind}_cpu_s_per_task"),
                "s",
                "CPU time spent on messages of this type per completed task.",
                |(_, run)| traffic(run)?.cpu_s_per_task,
            );
    }
    rows = rows.trailing_metrics(value);
    let work_kinds = &study.loaded.scenario.workload.kinds.0;
    for (index, kind) in work_kinds.iter().enumerate().filter(|_| work_kinds.len() > 1) {
        for metric in KIND_METRICS {
            let value = |(_, run): &CellRun<'_>| run.summary.groups.get(index)?.value(metric);
            if all_runs(study).any(|row| value(&row).is_some()) {
                let meaning = "This metric for one kind of work.";
                rows = rows.number(column_of_kind(metric, &kind.name), metric.unit(), meaning, value);
            }
        }
    }
    rows.finish()
}

/// Returns [`runs`] as the contents of `runs.csv`.
pub fn runs_csv(study: &RunStudy<'_>, kinds: &[&'static str]) -> Vec<u8> {
    runs(study, kinds).to_csv()
}

/// Returns a row per cell and metric, with the mean and the half-width of its 95 % confidence interval.
pub fn summary(study: &RunStudy<'_>) -> Dataset {
    let rows =
        study.cells.iter().flat_map(|cell| cell_metrics(study, cell).into_iter().map(move |one| (cell, one)));
    of_cells(study, rows)
        .text("status", "The worst status among the replicates.", |(cell, _)| cell.status().name())
        .text("metric", "The metric's name.", |(_, one)| one.name)
        .text("unit", "The metric's unit.", |(_, one)| one.unit)
        .estimate(|(_, one)| one.estimate)
        .count("replicates", "Number of replicates.", |(cell, _)| cell.runs.len() as u64)
        .finish()
}

/// A metric of a cell, estimated over its replicates.
struct CellMetric {
    name: &'static str,
    unit: &'static str,
    estimate: Option<Estimate>,
}

/// Returns all metrics of a cell, including those derived by comparison with another cell.
fn cell_metrics(study: &RunStudy<'_>, cell: &CellResult) -> Vec<CellMetric> {
    let (leading, trailing): (Vec<&MetricKey>, Vec<_>) =
        MetricKey::ALL.iter().partition(|metric| metric.is_leading());
    let of_metric = |metric: &MetricKey| {
        let estimate = study.estimate(cell, *metric);
        let is_written = estimate.is_some() || metric.is_always_written();
        is_written.then(|| CellMetric { name: metric.name(), unit: metric.unit(), estimate })
    };
    let derived = [
        (Derived::WAIT_DUE_TO_BINDING, "s", study.wait_due_to_binding(cell)),
        (Derived::ERROR_AMPLIFICATION, "1", study.error_amplification(cell)),
    ];
    let derived = derived
        .into_iter()
        .filter_map(|(name, unit, derived)| Some(CellMetric { name, unit, estimate: derived?.estimate }));
    leading
        .into_iter()
        .filter_map(of_metric)
        .chain(derived)
        .chain(trailing.into_iter().filter_map(of_metric))
        .collect()
}

/// Returns the summary as JSON: the cells with their metrics, and the verdicts on any expectations and claims.
pub fn summary_json(study: &RunStudy<'_>, judged: &[Judged<'_>]) -> String {
    let cells: Vec<Value> = study
        .cells
        .iter()
        .map(|cell| {
            let metrics = cell_metrics(study, cell).into_iter().map(|CellMetric { name, unit, estimate }| {
                let value = estimate.map(|Estimate { mean, half_width, .. }| {
                    json!({ "mean": mean, "half_width": half_width, "unit": unit })
                });
                (name.to_owned(), value.unwrap_or(Value::Null))
            });
            let object = json!({
                "topology": study.topology_name(cell),
                "agents": study.agent_count(cell),
                "status": cell.status().name(),
                "replicates": cell.runs.len(),
                "metrics": metrics.collect::<serde_json::Map<String, Value>>(),
            });
            with_models(object, study, cell)
        })
        .collect();
    let scenario = &study.loaded.scenario;
    let mut document = json!({ "scenario": scenario.name, "seed": scenario.seed, "cells": cells });
    document["answers"] = json!(study.answers());
    if !judged.is_empty() {
        document["statements"] = verdicts_json(judged, &study.topology_names());
    }
    serde_json::to_string_pretty(&document).expect("numbers and names can be written as JSON") + "\n"
}

/// Returns the time series of each topology at the largest agent count, with 95 % half-widths. The table is empty for a
/// sweep of more than 100 combinations, which records no timelines.
pub fn timeline(study: &RunStudy<'_>) -> Dataset {
    let bins = study.cells.iter().flat_map(|cell| (0..timeline_bin_count(cell)).map(move |bin| (cell, bin)));
    let bins: Vec<(&CellResult, usize)> = bins.collect();
    let of_runs = |(cell, bin): &(&CellResult, usize), value: fn(&TimelineBin) -> Option<f64>| {
        let values: Option<Vec<f64>> =
            cell.runs.iter().map(|run| value(&run.summary.timeline[*bin])).collect();
        values.and_then(|values| Estimate::of(&values))
    };
    let mut rows = of_cells(study, bins).number("time_s", "s", "Simulated time.", |(cell, bin)| {
        Some(cell.runs.first()?.summary.timeline[*bin].at_s)
    });
    for (name, value) in TIMELINE {
        let unit = if name.ends_with("_hz") { "1/s" } else { "1" };
        rows = rows
            .number(format!("{name}_mean"), unit, "Mean over the replicates.", |row| {
                Some(of_runs(row, value)?.mean)
            })
            .number(
                format!("{name}_half_width"),
                unit,
                "Half-width of the mean's 95 % confidence interval.",
                |row| of_runs(row, value)?.half_width,
            );
    }
    rows.finish()
}

/// Returns the fraction of interested agents that an outcome has reached, by time since its publication. Runs without
/// interested agents are omitted.
pub fn propagation(study: &RunStudy<'_>) -> Dataset {
    let runs =
        measured_runs(study).filter(|(_, run)| run.summary.figures.value(MetricKey::Coverage).is_some());
    let fractions = runs.flat_map(|(cell, run)| {
        let ratios = run.summary.spread.iter().flat_map(|spread| &spread.reached_ratios);
        Propagation::BOUNDS_S.iter().zip(ratios).map(move |(after_s, ratio)| (cell, (run, *after_s, *ratio)))
    });
    of_runs(study, fractions, |(run, ..)| run)
        .number("after_s", "s", "Time since the outcome was published.", |(_, (_, after_s, _))| {
            Some(*after_s)
        })
        .number("reached_ratio", "1", "Fraction of the interested agents reached.", |(_, (.., ratio))| {
            Some(*ratio)
        })
        .finish()
}

/// Returns the realized paths of each run at every doubling of the tasks per agent, so that topologies can be compared
/// at equal amounts of work.
pub fn synthesis_paths(study: &RunStudy<'_>) -> Dataset {
    let counts = measured_runs(study).flat_map(|(cell, run)| {
        let paths = run.summary.spread.iter().flat_map(|spread| &spread.paths);
        paths.map(move |count| (cell, (run, count)))
    });
    of_runs(study, counts, |(run, _)| run)
        .count(
            "tasks_per_agent",
            "Tasks completed per agent when the paths were counted.",
            |(_, (_, count))| count.tasks_per_agent,
        )
        .count(
            "realised_count",
            "Pairs of agents in which one had reused an outcome of the other.",
            |(_, (_, count))| count.realised,
        )
        .finish()
}

/// The runs that are not unstable, with their cells.
fn measured_runs<'a>(study: &RunStudy<'a>) -> impl Iterator<Item = CellRun<'a>> {
    all_runs(study).filter(|(_, run)| run.summary.status != RunStatus::Unstable)
}

/// A column of a timeline: its name, and its value in a bin.
pub(crate) type TimelineColumn = (&'static str, fn(&TimelineBin) -> Option<f64>);

/// The columns of a timeline.
pub(crate) const TIMELINE: [TimelineColumn; 5] = [
    ("hub_cpu_ratio", |bin| bin.hub_cpu_ratio),
    ("hub_queue_count", |bin| bin.hub_queue_count),
    ("in_progress_count", |bin| Some(bin.in_progress_count)),
    ("agents_busy_ratio", |bin| bin.agents_busy_ratio),
    ("throughput_hz", |bin| Some(bin.throughput_hz)),
];

/// The number of timeline bins that all runs of a cell have, or 0 if the cell is unstable.
pub(crate) fn timeline_bin_count(cell: &CellResult) -> usize {
    if cell.status() == RunStatus::Unstable {
        return 0;
    }
    cell.runs.iter().map(|run| run.summary.timeline.len()).min().unwrap_or(0)
}

/// Returns the wall-clock time and memory that the runs used. These depend on the machine, so the manifest does not
/// hash them.
pub fn timing(study: &RunStudy<'_>, memory_bytes_max: Option<u64>) -> Dataset {
    let wall_s = |run: &RunResult| run.wall_ns as f64 / 1e9;
    of_runs(study, all_runs(study), |run| run)
        .count("events_count", "Events simulated.", |(_, run)| run.summary.counts.events)
        .number("wall_s", "s", "Wall-clock time of the run.", |(_, run)| Some(wall_s(run)))
        .number("events_hz", "1/s", "Events simulated per second of wall-clock time.", |(_, run)| {
            Some(run.summary.counts.events as f64 / wall_s(run)).filter(|rate| rate.is_finite())
        })
        .number("process_memory_bytes_max", "B", "Peak memory of the process.", |_| {
            memory_bytes_max.map(|bytes| bytes as f64)
        })
        .finish()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::studies::samples::Sample;

    fn rows(bytes: Vec<u8>) -> Vec<String> {
        String::from_utf8(bytes).expect("the CSV is UTF-8").lines().map(str::to_owned).collect()
    }

    #[test]
    fn every_message_type_has_count_bytes_and_cpu_columns() {
        let rows = rows(runs_csv(&Sample::with_problems().study(), &["publish"]));
        let of_publish: Vec<&str> = rows[0].split(',').filter(|name| name.starts_with("publish_")).collect();
        let expected = ["publish_messages_per_task", "publish_bytes_per_task", "publish_cpu_s_per_task"];
        assert_eq!(of_publish, expected);
    }

    #[test]
    fn wait_due_to_binding_is_paired_by_replicate_and_needs_a_reference() {
        let rows_of = |sample: &Sample| {
            let rows = rows(summary(&sample.study()).to_csv()).into_iter();
            rows.filter(|row| row.contains(Derived::WAIT_DUE_TO_BINDING)).collect::<Vec<String>>()
        };
        // The peer topology has no late-binding counterpart, so it has no row.
        let expected = [10, 100, 1000]
            .map(|n| format!("\"hub, early\",{n},complete,wait_due_to_binding_s_mean,s,5,0,2"));
        assert_eq!(rows_of(&Sample::with_steps()), expected);
        assert_eq!(rows_of(&Sample::without_problems()), [""; 0]);
        assert!(
            summary_json(&Sample::with_steps().study(), &[]).contains("\"wait_due_to_binding_s_mean\": {")
        );
    }

    #[test]
    fn an_unstable_reference_leaves_no_wait_due_to_binding() {
        let mut sample = Sample::with_steps();
        for cell in sample.cells.iter_mut().filter(|cell| cell.cell.topology == 1) {
            cell.runs[0].summary.status = RunStatus::Unstable;
        }
        let rows = rows(summary(&sample.study()).to_csv());
        let row = rows.iter().find(|row| row.contains(Derived::WAIT_DUE_TO_BINDING));
        assert_eq!(
            row.map(String::as_str),
            Some("\"hub, early\",10,complete,wait_due_to_binding_s_mean,s,,,2")
        );
    }

    #[test]
    fn propagation_lists_only_runs_with_interested_agents() {
        let rows = rows(propagation(&Sample::with_problems().study()).to_csv());
        assert_eq!(rows.len(), 1 + 2 * 3 * 2 * Propagation::BOUNDS_S.len());
        assert_eq!(rows[0], "topology,agents,replicate,after_s,reached_ratio");
        assert_eq!(rows[1], "hub that remembers,10,0,0.001,0");
        assert_eq!(rows.last().map(String::as_str), Some("\"routing, dht\",1000,1,100000,0.6"));
    }

    #[test]
    fn paths_are_reported_at_each_doubling_of_the_work() {
        let rows = rows(synthesis_paths(&Sample::with_problems().study()).to_csv());
        let of_run: Vec<&String> =
            rows.iter().filter(|row| row.starts_with("hub that remembers,100,1,")).collect();
        assert_eq!(of_run, ["hub that remembers,100,1,1,100", "hub that remembers,100,1,2,200"]);
    }

    #[test]
    fn an_unstable_run_has_no_rows() {
        let mut sample = Sample::with_problems();
        for run in sample.cells.iter_mut().flat_map(|cell| &mut cell.runs) {
            run.summary.status = RunStatus::Unstable;
        }
        assert_eq!(rows(propagation(&sample.study()).to_csv()).len(), 1);
        assert_eq!(rows(synthesis_paths(&sample.study()).to_csv()).len(), 1);
    }
}
