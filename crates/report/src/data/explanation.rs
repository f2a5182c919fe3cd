//! The latency breakdown of `ceiling explain`, as CSV and JSON.

use ceiling_answer::answer::{Answers, Findings};
use ceiling_experiment::run::CellResult;
use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::document::Document;
use ceiling_wording::sentences;
use ceiling_wording::terms::Terms;
use serde_json::{Value, json};

use super::dataset::Dataset;
use super::models::with_models;
use super::records::of_cells;
use crate::studies::RunStudy;
use crate::studies::latency_components::{LatencyPart, latency_components, sentence};

/// States whether the cell's topology supports its agent count.
pub(crate) fn verdict_of(study: &RunStudy<'_>, cell: &CellResult) -> Document {
    sentences(&Answers::of_cell(study.grid(), cell), &Terms::of(&study.loaded.scenario)).full()
}

/// The typed answer on one cell by itself.
fn record_of(study: &RunStudy<'_>, cell: &CellResult) -> Option<AnswerRecord> {
    let findings = Findings::of_cells(study.loaded, std::slice::from_ref(cell));
    Some(AnswerRecord::of(&study.loaded.scenario, findings.all().first()?))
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
            "agents": study.agent_count(cell),
            "status": cell.status().name(),
            "sentence": sentence(study, cell),
            "parts": latency_components(study, cell).into_iter().map(part).collect::<Vec<Value>>(),
            "verdict": verdict_of(study, cell).to_string().trim_end(),
            "answer": record_of(study, cell),
        });
        with_models(object, study, cell)
    };
    study.cells.iter().map(of_cell).collect()
}
