//! Explanation: where a task's time goes in each topology, as a table, as CSV and as JSON.

use ceiling_study::experiment::CellResult;
use ceiling_study::internal::SupportedSizes;
use serde_json::{Value, json};

use super::Study;
use super::dataset::Dataset;
use super::latency_parts::{LatencyPart, latency_parts, sentence};
use super::records::of_cells;
use super::table::{Notation, grouped};
use super::verdict_words::verdict;

/// The verdict on each topology; a row per topology and part, means with the half-widths of their 95 % intervals; then a sentence per topology.
pub fn explanation_table(study: &Study<'_>) -> String {
    let mut rows = vec![["topology", "agents", "per task", "share", "part"].map(str::to_owned).to_vec()];
    for cell in study.cells {
        rows.extend(latency_parts(study, cell).iter().map(|line| row(study, cell, line)));
    }
    let sentences = study.cells.iter().map(|cell| format!("{}\n", sentence(study, cell)));
    let verdicts = study.cells.iter().map(|cell| format!("{}\n", verdict_of(study, cell)));
    format!(
        "{}\n{}\n{}",
        verdicts.collect::<String>(),
        grouped(&rows, &[true]),
        sentences.collect::<String>()
    )
}

/// Whether the topology of a cell supports its size, as a sentence.
fn verdict_of(study: &Study<'_>, cell: &CellResult) -> String {
    let scenario = &study.loaded.scenario;
    let sizes = SupportedSizes::of(scenario, [cell]);
    let clause = verdict(&sizes.all[0].judgement, cell.cell.agent_count, scenario.grows_with_agents());
    format!("{}: {clause}.", study.topology_name(cell))
}

fn row(study: &Study<'_>, cell: &CellResult, line: &LatencyPart) -> Vec<String> {
    let nothing = || "–".to_owned();
    vec![
        study.topology_name(cell).to_owned(),
        cell.cell.agent_count.to_string(),
        line.estimate.map_or_else(nothing, |estimate| Notation::Seconds.short_estimate(estimate)),
        line.share.map_or_else(nothing, |share| format!("{:.1} %", 100.0 * share)),
        line.label.to_owned(),
    ]
}

/// A row per topology and part of the latency.
pub fn explanation(study: &Study<'_>) -> Dataset {
    let parts = study
        .cells
        .iter()
        .flat_map(|cell| latency_parts(study, cell).into_iter().map(move |part| (cell, part)));
    of_cells(study, parts)
        .text("status", "How the runs ended, the worst of them.", |(cell, _)| cell.status().name())
        .text("metric", "The part.", |(_, part)| part.metric.name())
        .text("unit", "Its unit.", |(_, part)| part.metric.unit())
        .estimate(|(_, part)| part.estimate)
        .number("share_ratio", "1", "Its share of the latency.", |(_, part)| part.share)
        .count("replicates", "Runs that it is made of.", |(cell, _)| cell.runs.len() as u64)
        .finish()
}

/// `explain.csv`: a row per topology and part of the latency.
pub fn explanation_csv(study: &Study<'_>) -> Vec<u8> {
    explanation(study).to_csv()
}

/// The same as JSON: an array of topologies, each with its parts.
pub fn explanation_json(study: &Study<'_>) -> Value {
    let part = |LatencyPart { metric, estimate, share, .. }: LatencyPart| {
        json!({
            "metric": metric.name(),
            "unit": metric.unit(),
            "mean": estimate.map(|estimate| estimate.mean),
            "half_width": estimate.and_then(|estimate| estimate.half_width),
            "share_ratio": share,
        })
    };
    let of_cell = |cell: &CellResult| {
        json!({
            "topology": study.topology_name(cell),
            "agents": cell.cell.agent_count,
            "status": cell.status().name(),
            "sentence": sentence(study, cell),
            "parts": latency_parts(study, cell).into_iter().map(part).collect::<Vec<Value>>(),
            "verdict": verdict_of(study, cell),
        })
    };
    study.cells.iter().map(of_cell).collect()
}
