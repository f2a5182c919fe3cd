//! The table of failures and wasted work, which is shown only if any occurred.

use ceiling_core::metrics::MetricKey;
use ceiling_wording::document::Document;
use ceiling_wording::notation::Notation;

use super::{MetricColumn, metric_table};
use crate::studies::RunStudy;

/// The metrics and their headings. A column is shown only if some value is not zero.
const COLUMNS: [MetricColumn; 15] = [
    (MetricKey::Availability, "availability", Notation::Percent),
    (MetricKey::Recovery, "unavailable for", Notation::Seconds),
    (MetricKey::Halted, "throughput lost in faults", Notation::Percent),
    (MetricKey::Lost, "work lost", Notation::Percent),
    (MetricKey::GivenUp, "abandoned", Notation::Percent),
    (MetricKey::Rejected, "rejected", Notation::Percent),
    (MetricKey::Overtaken, "canceled", Notation::Percent),
    (MetricKey::DuplicateJobs, "duplicate jobs", Notation::Percent),
    (MetricKey::Redone, "repeated service/task", Notation::Seconds),
    (MetricKey::CallFailures, "failed calls/task", Notation::Plain),
    (MetricKey::OversizedCalls, "oversized calls/request", Notation::Plain),
    (MetricKey::LostUpdates, "lost updates", Notation::Percent),
    (MetricKey::Conflicts, "conflicts/task", Notation::Plain),
    (MetricKey::ConflictingWrites, "conflicting writes", Notation::Percent),
    (MetricKey::Superseded, "outdated context", Notation::Percent),
];

/// Formats a row per cell, or returns `None` if nothing failed.
pub(super) fn losses(study: &RunStudy<'_>) -> Option<Document> {
    let is_nonzero = |metric: MetricKey| {
        study.cells.iter().any(|cell| {
            cell.values_of(metric).into_iter().any(|value| value != 0.0)
                || (metric == MetricKey::Recovery && cell.has_not_recovered())
        })
    };
    let mut columns: Vec<_> = COLUMNS.into_iter().filter(|(metric, ..)| is_nonzero(*metric)).collect();
    // Availability is nonzero even without failures, so it does not justify the table by itself.
    if columns.iter().all(|(metric, ..)| *metric == MetricKey::Availability) {
        return None;
    }
    if is_nonzero(MetricKey::Rejected) {
        for (_, heading, _) in columns.iter_mut().filter(|(metric, ..)| *metric == MetricKey::GivenUp) {
            *heading = "abandoned or rejected";
        }
    }
    Some(metric_table(study, "failures", &columns))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::studies::samples::Sample;

    #[test]
    fn only_failures_that_occurred_are_shown() {
        let mut sample = Sample::without_problems();
        assert_eq!(losses(&sample.study()), None);
        let set = |sample: &mut Sample, metric: MetricKey, value: f64| {
            let runs = sample.cells.iter_mut().flat_map(|cell| &mut cell.runs);
            runs.for_each(|run| run.summary.figures.set(metric, value));
        };
        set(&mut sample, MetricKey::Availability, 1.0);
        set(&mut sample, MetricKey::GivenUp, 0.0);
        assert_eq!(losses(&sample.study()), None);
        set(&mut sample, MetricKey::Lost, 0.25);
        let table = losses(&sample.study()).expect("a quarter was lost").to_string();
        let heading = table.lines().next().unwrap_or_default();
        assert!(heading.split_whitespace().skip(2).eq(["availability", "work", "lost"]), "{table}");
        assert!(table.lines().nth(1).is_some_and(|row| row.trim_end().ends_with("25.0 %")), "{table}");
    }
}
