//! Reports regressions as GitHub annotations at the lines that define their topologies.

use ceiling_compare::{Comparison, ComparisonVerdict, Standing};
use ceiling_numbers::counted;

use super::rows::{Row, regressions, rows};
use super::sentences::{comparison_lacking, lacking, verdict};
use crate::text::annotation::{Annotation, Severity};

/// A scenario file and a line number.
type Location = (String, usize);

/// Returns one annotation for all missing cells and one per regressed cell, worst first, up to GitHub's limit. `locate`
/// maps a scenario name and a topology name to the topology's line.
pub fn comparison_annotations(
    comparison: &Comparison,
    locate: impl Fn(&str, &str) -> Option<Location>,
) -> Vec<Annotation> {
    if comparison.verdict() == ComparisonVerdict::NoBaseline {
        return vec![error(None, "no comparable baseline", reasons(comparison))];
    }
    let mut annotations = Vec::new();
    if comparison.lacking_count() > 0 && !comparison.gate.allows_missing {
        let title = format!("ceiling: {}", comparison_lacking(comparison));
        annotations.push(error(None, &title, lacking(comparison).join("\n")));
    }
    let available = Annotation::COUNT_MAX - annotations.len();
    let count = comparison.cells().filter(|cell| cell.verdict() == ComparisonVerdict::Regressed).count();
    let shown = if count > available { available - 1 } else { count };
    annotations.extend(worst_cells(comparison, shown).iter().map(|row| annotation(row, &locate)));
    if shown < count {
        let title =
            format!("ceiling: {} regressed in addition to those shown", counted(count - shown, "cell"));
        annotations.push(error(None, &title, verdict(comparison)));
    }
    annotations
}

fn annotation(row: &Row<'_>, locate: impl Fn(&str, &str) -> Option<Location>) -> Annotation {
    let title = format!("ceiling: {} regressed", row.cell_label());
    let lines = regressions(row.study, row.paired, row.cell);
    error(locate(&row.paired.scenario, &row.cell.key.topology), &title, lines.join("\n"))
}

/// Returns the worst row of each regressed cell, for the `count` worst cells.
fn worst_cells(comparison: &Comparison, count: usize) -> Vec<Row<'_>> {
    let mut worst: Vec<Row<'_>> = Vec::new();
    for row in rows(comparison).into_iter().filter(|row| row.standing() >= Standing::Unproven) {
        if worst.len() < count && !worst.iter().any(|known| std::ptr::eq(known.cell, row.cell)) {
            worst.push(row);
        }
    }
    worst
}

fn error(locate: Option<Location>, title: &str, message: String) -> Annotation {
    Annotation { severity: Severity::Error, place: locate, title: title.to_owned(), message }
}

fn reasons(comparison: &Comparison) -> String {
    let studies = comparison.studies.iter();
    let lines = studies.filter_map(|study| {
        let reason = study.outcome.as_ref().err()?;
        Some(format!("{}: {reason}; {}", study.name, reason.help()))
    });
    lines.collect::<Vec<String>>().join("\n")
}

#[cfg(test)]
mod tests {
    use ceiling_compare::{CellKey, Gate, RecordedCell, RecordedRun, RecordedStudy};
    use ceiling_core::metrics::{MetricKey, RunStatus};
    use csv::StringRecord;

    use super::*;

    /// A study with one cell per latency.
    fn study(latencies: impl Iterator<Item = u64>) -> RecordedStudy {
        let cell = |(agent_count, latency): (u64, u64)| RecordedCell {
            length: None,
            key: CellKey { axes: Vec::new(), topology: "hub".to_owned(), agent_count },
            runs: vec![RecordedRun {
                replicate: 0,
                status: RunStatus::Complete,
                fields: StringRecord::from(vec![latency.to_string()]),
            }],
        };
        RecordedStudy {
            scenario: "one".to_owned(),
            seed: 1,
            version: "1".to_owned(),
            columns: vec![MetricKey::TaskLatencyMean.name().to_owned()],
            axis_count: 0,
            cells: (1..).zip(latencies).map(cell).collect(),
        }
    }

    fn annotations(cell_count: u64) -> Vec<String> {
        let base = study((0..cell_count).map(|_| 100));
        let new = study((0..cell_count).map(|index| 110 + index));
        let gate = Gate { metrics: vec![MetricKey::TaskLatencyMean], increase_max: 0.05, ..Gate::default() };
        let comparison = Comparison::of(&[("one".to_owned(), Some(base), Some(new))], gate);
        let locate = |scenario: &str, topology: &str| Some((format!("{scenario}-{topology}.toml"), 7));
        comparison_annotations(&comparison, locate).iter().map(ToString::to_string).collect()
    }

    #[test]
    fn each_regressed_cell_gets_an_annotation_up_to_the_limit() {
        let lines = annotations(10);
        assert_eq!(lines.len(), 10);
        let worst = "::error file=one-hub.toml,line=7,title=ceiling%3A hub (10 agents) regressed::";
        assert!(lines[0].starts_with(worst), "{}", lines[0]);
    }

    #[test]
    fn the_last_annotation_counts_the_cells_over_the_limit() {
        let lines = annotations(12);
        assert_eq!(lines.len(), 10);
        assert!(
            lines[9].contains(
                "title=ceiling%3A 3 cells regressed in addition to those shown::regressed: 12 likely"
            ),
            "{}",
            lines[9]
        );
    }
}
