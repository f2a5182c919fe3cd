//! The latency breakdown of `ceiling explain`, as a table, CSV and JSON.

use ceiling_study::answer::Answers;
use ceiling_study::run::CellResult;
use ceiling_wording::notation::Notation;
use ceiling_wording::sentences;
use ceiling_wording::terms::Terms;
use serde_json::{Value, json};

use super::RunStudy;
use super::dataset::Dataset;
use super::latency_components::{LatencyPart, latency_components, sentence};
use super::models::with_models;
use super::records::of_cells;
use super::table::{cost, grouped};

/// Formats the verdict on each topology, a table of its latency components with their 95 % intervals, a summary
/// sentence, and the cost by model.
pub fn explanation_table(study: &RunStudy<'_>) -> String {
    let mut rows = vec![
        ["topology", study.size_noun(), "time per task", "% of latency", "component"]
            .map(str::to_owned)
            .to_vec(),
    ];
    for cell in study.cells {
        rows.extend(latency_components(study, cell).iter().map(|line| row(study, cell, line)));
    }
    let summaries = study.cells.iter().map(|cell| format!("{}\n", sentence(study, cell)));
    let verdicts = study.cells.iter().map(|cell| format!("{}\n", verdict_of(study, cell)));
    format!(
        "{}\n{}\n{}{}",
        verdicts.collect::<String>(),
        grouped(&rows, &[true]),
        summaries.collect::<String>(),
        cost(study).map(|table| format!("\n{table}")).unwrap_or_default()
    )
}

/// States whether the cell's topology supports its agent count.
fn verdict_of(study: &RunStudy<'_>, cell: &CellResult) -> String {
    let form = sentences(&Answers::of_cell(study.grid(), cell), &Terms::of(&study.loaded.scenario));
    form.full().trim_end().to_owned()
}

fn row(study: &RunStudy<'_>, cell: &CellResult, line: &LatencyPart) -> Vec<String> {
    let dash = || "–".to_owned();
    vec![
        study.topology_name(cell).to_owned(),
        study.size_label(cell),
        line.estimate.map_or_else(dash, |estimate| Notation::Seconds.short_estimate(estimate)),
        line.share.map_or_else(dash, |share| format!("{:.1} %", 100.0 * share)),
        line.label.to_owned(),
    ]
}

/// Returns a row per topology and latency component.
pub fn explanation(study: &RunStudy<'_>) -> Dataset {
    let parts = study
        .cells
        .iter()
        .flat_map(|cell| latency_components(study, cell).into_iter().map(move |part| (cell, part)));
    of_cells(study, parts)
        .text("status", "The worst status among the replicates.", |(cell, _)| cell.status().name())
        .text("metric", "The latency component.", |(_, part)| part.metric.name())
        .text("unit", "The unit of `mean` and `half_width`.", |(_, part)| part.metric.unit())
        .estimate(|(_, part)| part.estimate)
        .number("share_ratio", "1", "The component as a fraction of task latency.", |(_, part)| part.share)
        .count("replicates", "Number of replicates.", |(cell, _)| cell.runs.len() as u64)
        .finish()
}

/// Returns [`explanation`] as the contents of `explain.csv`.
pub fn explanation_csv(study: &RunStudy<'_>) -> Vec<u8> {
    explanation(study).to_csv()
}

/// Returns the latency breakdown as a JSON array with one object per topology.
pub fn explanation_json(study: &RunStudy<'_>) -> Value {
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
        let object = json!({
            "topology": study.topology_name(cell),
            "agents": cell.cell.agent_count,
            "status": cell.status().name(),
            "sentence": sentence(study, cell),
            "parts": latency_components(study, cell).into_iter().map(part).collect::<Vec<Value>>(),
            "verdict": verdict_of(study, cell),
            "answer": RunStudy { loaded: study.loaded, cells: std::slice::from_ref(cell), found: &[] }.answers().pop(),
        });
        with_models(object, study, cell)
    };
    study.cells.iter().map(of_cell).collect()
}
