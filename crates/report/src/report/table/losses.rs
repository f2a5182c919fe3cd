//! Losses: what went wrong in each cell, where anything did.

use ceiling_core::metrics::MetricKey;

use super::{Notation, grouped};
use crate::report::Study;

/// What is told, with its heading, if it is not zero everywhere.
const TOLD: [(MetricKey, &str, Notation); 11] = [
    (MetricKey::Availability, "available", Notation::Percent),
    (MetricKey::Halted, "stands still", Notation::Percent),
    (MetricKey::Lost, "lost", Notation::Percent),
    (MetricKey::GivenUp, "given up", Notation::Percent),
    (MetricKey::Overtaken, "overtaken", Notation::Percent),
    (MetricKey::DoneAgain, "done again", Notation::Percent),
    (MetricKey::Redone, "redone/task", Notation::Seconds),
    (MetricKey::CallFailures, "failed calls/task", Notation::Plain),
    (MetricKey::LostUpdates, "updates lost", Notation::Percent),
    (MetricKey::Conflicts, "conflicts/task", Notation::Plain),
    (MetricKey::Superseded, "on old context", Notation::Percent),
];

/// A row for each cell; `None` if nothing went wrong. The last column is empty, since that one is flush left.
pub(super) fn losses(study: &Study<'_>) -> Option<String> {
    let is_there = |metric: MetricKey| {
        study.cells.iter().any(|cell| cell.values_of(metric).into_iter().any(|figure| figure != 0.0))
    };
    let told: Vec<_> = TOLD.iter().filter(|(metric, ..)| is_there(*metric)).collect();
    // That everything was there all the time is no loss.
    if told.iter().all(|(metric, ..)| *metric == MetricKey::Availability) {
        return None;
    }
    let headings = told.iter().map(|(_, heading, _)| *heading);
    let heading =
        ["what went wrong", "agents"].into_iter().chain(headings).chain([""]).map(str::to_owned).collect();
    let rows = study.cells.iter().map(|cell| {
        let field = |(metric, _, notation): &&(MetricKey, &str, Notation)| {
            cell.estimate_of(*metric)
                .map_or_else(|| "–".to_owned(), |estimate| notation.short_estimate(estimate))
        };
        let first = [study.topology_name(cell).to_owned(), cell.cell.agent_count.to_string()];
        first.into_iter().chain(told.iter().map(field)).chain([String::new()]).collect()
    });
    let rows: Vec<Vec<String>> = std::iter::once(heading).chain(rows).collect();
    Some(grouped(&rows, &[true]))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::samples::Sample;

    #[test]
    fn only_what_went_wrong_is_told() {
        let mut sample = Sample::without_problems();
        assert_eq!(losses(&sample.study()), None);
        let set = |sample: &mut Sample, metric: MetricKey, figure: f64| {
            let runs = sample.cells.iter_mut().flat_map(|cell| &mut cell.runs);
            runs.for_each(|run| run.summary.figures.set(metric, figure));
        };
        set(&mut sample, MetricKey::Availability, 1.0);
        set(&mut sample, MetricKey::GivenUp, 0.0);
        assert_eq!(losses(&sample.study()), None);
        set(&mut sample, MetricKey::Lost, 0.25);
        let table = losses(&sample.study()).expect("a quarter was lost");
        let heading = table.lines().next().unwrap_or_default();
        assert!(heading.split_whitespace().skip(4).eq(["available", "lost"]), "{table}");
        assert!(table.lines().nth(1).is_some_and(|row| row.trim_end().ends_with("25.0 %")), "{table}");
    }
}
