//! The table of the work that sharing could save, and of the answers that it makes wrong.

use ceiling_core::metrics::MetricKey;
use ceiling_wording::notation::Notation;

use super::{MetricColumn, metric_table};
use crate::report::Study;

const COLUMNS: [(MetricColumn, &str); 4] = [
    (
        (MetricKey::RedundantSolves, "redundant", Notation::Plain),
        "solves per task of a problem that an agent had already solved correctly",
    ),
    (
        (MetricKey::ConcurrentDuplicates, "simultaneous", Notation::Plain),
        "solves per task of a problem that another agent was solving",
    ),
    (
        (MetricKey::AvoidableWork, "avoidable", Notation::Percent),
        "steps solved from scratch whose answer an agent had found or was finding, for any problem",
    ),
    (
        (MetricKey::WrongByReuse, "wrong by reuse", Notation::Percent),
        "answers that solving from scratch would have got right",
    ),
];

/// Formats a row per cell, or returns `None` if tasks have no problems. It omits the metrics that are unknown.
pub(super) fn sharing(study: &Study<'_>) -> Option<String> {
    let is_known = |((metric, ..), _): &(MetricColumn, &str)| study.has_values(*metric);
    let (columns, meanings): (Vec<_>, Vec<_>) = COLUMNS.into_iter().filter(is_known).unzip();
    let notes =
        columns.iter().zip(meanings).map(|((_, heading, _), meaning)| format!("{heading}: {meaning}\n"));
    (study.has_problems() && !columns.is_empty())
        .then(|| metric_table(study, "sharing", &columns) + "\n" + &notes.collect::<String>())
}
