//! The latency breakdown of `ceiling explain`, as a table.

use ceiling_experiment::run::CellResult;
use ceiling_wording::document::Document;
use ceiling_wording::notation::Notation;

use super::table::{cost, grouped};
use crate::data::explanation::verdict_of;
use crate::studies::RunStudy;
use crate::studies::latency_components::{LatencyPart, latency_components, sentence};

/// Formats the verdict on each topology, a table of its latency components with their 95 % intervals, a summary
/// sentence, and the cost by model.
pub fn explanation_table(study: &RunStudy<'_>) -> Document {
    let mut rows = vec![
        ["topology", study.size_noun(), "time per task", "% of latency", "component"]
            .map(|name| study.label(name))
            .to_vec(),
    ];
    for cell in study.cells {
        rows.extend(latency_components(study, cell).iter().map(|line| row(study, cell, line)));
    }
    let verdicts: Document = study.cells.iter().map(|cell| verdict_of(study, cell)).collect();
    let summaries: Document = study.cells.iter().map(|cell| sentence(study, cell)).collect();
    Document::separated([verdicts, grouped(rows, &[true]), summaries].into_iter().chain(cost(study)))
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
