//! The table of the work that sharing could save, and of the answers that it makes wrong.

use ceiling_core::metrics::MetricKey;
use ceiling_wording::document::Document;
use ceiling_wording::notation::Notation;

use super::{MetricColumn, metric_table};
use crate::studies::RunStudy;

/// The columns of the work that could be saved, each with its footnote.
const COLUMNS: [(MetricColumn, &str); 3] = [
    (
        (MetricKey::RedundantSolves, "repeated", Notation::Plain),
        "solves per task of a problem that is identical to one that an agent had solved correctly",
    ),
    (
        (MetricKey::ConcurrentDuplicates, "simultaneous", Notation::Plain),
        "solves per task of a problem that another agent was solving",
    ),
    (
        (MetricKey::AvoidableWork, "redundant work", Notation::Percent),
        "of all steps, those solved from scratch although an agent had found or was finding their answer",
    ),
];

/// Formats a row per cell, or returns `None` if tasks have no problems. It omits the metrics that are unknown.
pub(super) fn sharing(study: &RunStudy<'_>) -> Option<Document> {
    let wrong = ((MetricKey::WrongByReuse, "wrong by reuse", Notation::Percent), wrong_by_reuse_note(study));
    let is_known = |((metric, ..), _): &(MetricColumn, &str)| study.has_values(*metric);
    let (columns, meanings): (Vec<_>, Vec<_>) = COLUMNS.into_iter().chain([wrong]).filter(is_known).unzip();
    let notes =
        columns.iter().zip(meanings).map(|((_, heading, _), meaning)| format!("{heading}: {meaning}\n"));
    (study.has_problems() && !columns.is_empty()).then(|| {
        metric_table(study, "sharing", &columns) + Document::gap() + study.label(&notes.collect::<String>())
    })
}

/// Explains the wrong answers caused by reuse, and what they rest on.
pub(crate) fn wrong_by_reuse_note(study: &RunStudy<'_>) -> &'static str {
    match study.loaded.scenario.workload.queries {
        Some(_) => "of all answers, the wrong ones that would have been right from scratch",
        None => {
            "of all answers, the wrong ones that would have been right from scratch (assumes no false matches)"
        }
    }
}
