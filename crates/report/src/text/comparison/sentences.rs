//! The verdict and the notes of a comparison, as sentences.

use ceiling_compare::{
    CellKey, Comparison, ComparisonVerdict, Incomparable, PairedStudy, Standing, UnknownMetric,
};
use ceiling_compare::{Obstacle, Stage};
use ceiling_core::quantities::listed;
use ceiling_numbers::{counted, counted_as, exact_percent};
use ceiling_wording::phrases::{agents, limit_label};

use super::ceiling_line::stated_load;
use crate::directory::saved_scenario::VERSION;

/// The head of a verdict that passes, although a regression may hide in the noise.
pub(super) const INCONCLUSIVE: &str = "passed, but inconclusive";

/// The mark of an undecided change that fails.
pub(super) const LIKELY: &str = "likely regressed";

/// The verdict in one line.
pub(super) fn verdict(comparison: &Comparison) -> String {
    let cells = comparison.cells().count();
    let runs: usize = comparison.cells().map(|cell| cell.replicate_count).sum();
    let extent =
        format!("{} ({})", counted(cells, "cell"), counted_as(runs, "pair of runs", "pairs of runs"));
    let threshold = exact_percent(comparison.gate.increase_max);
    let count =
        |standing: Standing| comparison.changes().filter(|change| change.standing == standing).count();
    let open_count = comparison.changes().filter(|change| change.is_open()).count();
    let no_regression = || match open_count {
        0 if comparison.changes().any(|change| change.worsening() > Some(comparison.gate.increase_max)) => {
            format!(
                "in {extent}, each change beyond {threshold} is a gain, is tiny, leaves ample headroom, or follows from a harmless one"
            )
        }
        0 => format!("no metric worsened by more than {threshold} in {extent}"),
        _ => format!(
            "{} may be worse than the {threshold} threshold in {extent}",
            counted(open_count, "undecided change")
        ),
    };
    match comparison.verdict() {
        ComparisonVerdict::NoBaseline => "no comparable baseline".to_owned(),
        ComparisonVerdict::Incomplete if let Some(unknown) = comparison.requested_unknown() => {
            format!("incomplete: {}", unknown_clause(&[unknown]))
        }
        ComparisonVerdict::Incomplete if let Some(metric) = comparison.unmeasured().first() => {
            format!("incomplete: the results have no {}", metric.spoken())
        }
        ComparisonVerdict::Incomplete => {
            let lacking = comparison_lacking(comparison);
            format!("incomplete: {lacking}; {}", no_regression())
        }
        ComparisonVerdict::Identical => format!("identical: no metric changed in {extent}"),
        ComparisonVerdict::Within if open_count > 0 => format!("{INCONCLUSIVE}: {}", no_regression()),
        ComparisonVerdict::Within => format!("no regression: {}", no_regression()),
        ComparisonVerdict::Regressed => {
            let statuses = comparison.cells().filter(|cell| cell.has_worse_status()).count();
            let [changes, likely] = [Standing::Regressed, Standing::Unproven].map(count);
            let gone: usize = comparison.cells().map(|cell| cell.gone().count()).sum();
            let parts = [
                (statuses, counted_as(statuses, "cell with a worse status", "cells with a worse status")),
                (gone, counted_as(gone, "metric with missing values", "metrics with missing values")),
                (changes, format!("{} worse than the {threshold} threshold", counted(changes, "change"))),
                (likely, counted(likely, "likely regression")),
            ];
            let parts = parts.into_iter().filter(|(count, _)| *count > 0).map(|(_, part)| part);
            let regressed =
                format!("regressed: {} in {extent}", parts.collect::<Vec<String>>().join(" and "));
            if comparison.lacking_count() > 0 && !comparison.gate.allows_missing {
                format!("{regressed}; {}", comparison_lacking(comparison))
            } else {
                regressed
            }
        }
    }
}

/// States how many cells of the baseline are missing from the new results.
pub fn comparison_lacking(comparison: &Comparison) -> String {
    format!("the new results are missing {} of the baseline", counted(comparison.lacking_count(), "cell"))
}

/// Lists the cells and studies of the baseline that are missing from the new results. Reports show these lines before
/// the changes.
pub(super) fn lacking(comparison: &Comparison) -> Vec<String> {
    let mut lines = Vec::new();
    for study in &comparison.studies {
        match &study.outcome {
            Ok(paired) => {
                let shown = paired.lacking().take(MISSING_SHOWN_MAX);
                lines.extend(
                    shown.map(|cell| format!("missing: {}: {}", study.name, cell_label(&cell.key, paired))),
                );
                let hidden = paired.lacking().count().saturating_sub(MISSING_SHOWN_MAX);
                if hidden > 0 {
                    lines.push(format!("missing: {}: {} more", study.name, counted(hidden, "cell")));
                }
            }
            Err(reason @ Incomparable::OnlyBaseline { cell_count }) => {
                let cells = counted(*cell_count, "cell");
                lines.push(format!("missing: {}: {cells}: {reason}; {}", study.name, reason.help()));
            }
            Err(_) => (),
        }
    }
    lines
}

/// Returns notes on anything that was not compared, and on the statistical basis of the verdict.
pub(super) fn notes(comparison: &Comparison) -> Vec<String> {
    let mut notes = Vec::new();
    for study in &comparison.studies {
        match &study.outcome {
            // `lacking` reports this case.
            Err(Incomparable::OnlyBaseline { .. }) => (),
            Err(reason) => notes.push(format!("not compared: {}: {reason}; {}", study.name, reason.help())),
            Ok(paired) => notes.extend(study_notes(&study.name, paired)),
        }
    }
    let unmeasured = comparison.unmeasured().into_iter();
    notes.extend(
        unmeasured.map(|metric| format!("not compared: {} has no value in any cell", metric.spoken())),
    );
    if comparison.changes().any(|change| change.standing == Standing::Unproven) {
        notes.push(format!(
            "{LIKELY}: the change is undecided, but a harm is likely and large enough to matter"
        ));
    }
    if comparison.cells().any(|cell| cell.replicate_count == 1 && !cell.changes.is_empty()) {
        notes.push(
            "with one replicate there is no confidence interval, so noise can count as a regression; \
                 use `--replicates 5` or more"
                .to_owned(),
        );
    } else if comparison.test_count > 0 {
        notes.push(format!(
            "± is the 95 % confidence interval of the paired difference; significance is corrected \
                 for {}",
            counted(comparison.test_count, "test"),
        ));
    }
    notes
}

/// Names the versions of both sides, as a clause.
pub(super) fn versions([base, new]: &[String; 2]) -> String {
    format!("the baseline is from version {base}, and the new results are from version {new}")
}

fn study_notes(name: &str, paired: &PairedStudy) -> Vec<String> {
    let mut notes = Vec::new();
    if paired.versions[0] != paired.versions[1] {
        notes.push(format!("{name}: {}", versions(&paired.versions)));
    }
    for is_of_baseline in [true, false] {
        let of_side = paired.unknown.iter().filter(|one| one.is_of_baseline == is_of_baseline);
        let unknown: Vec<UnknownMetric> = of_side.copied().collect();
        if !unknown.is_empty() {
            notes.push(format!("not compared: {name}: {}", unknown_clause(&unknown)));
        }
    }
    if !paired.new_kinds.is_empty() {
        let kinds = paired.new_kinds.join("`, `");
        notes.push(format!(
            "not compared: {name}: the baseline has not measured each kind of work (`{kinds}`)"
        ));
    }
    let only_new = || paired.missing.iter().filter(|missing| !missing.is_in_baseline);
    notes.extend(only_new().take(MISSING_SHOWN_MAX).map(|missing| {
        let cell = cell_label(&missing.key, paired);
        format!("not compared: {name}: {cell} exists only in the new results")
    }));
    let hidden = only_new().count().saturating_sub(MISSING_SHOWN_MAX);
    if hidden > 0 {
        notes.push(format!("not compared: {name}: {} more", counted(hidden, "cell")));
    }
    let unpaired: usize = paired.cells.iter().map(|cell| cell.unpaired_count).sum();
    if unpaired > 0 {
        notes.push(format!(
            "not compared: {name}: {} with no matching replicate on the other side",
            counted(unpaired, "run")
        ));
    }
    notes
}

/// Names metrics that the same side lacks.
fn unknown_clause(unknown: &[UnknownMetric]) -> String {
    let side = if unknown.iter().all(|one| one.is_of_baseline) { "the baseline" } else { "the new results" };
    let metrics: Vec<String> = unknown.iter().map(|one| one.metric.spoken()).collect();
    let names: Vec<&str> = metrics.iter().map(String::as_str).collect();
    format!("the version that wrote {side} did not measure {}", listed(&names, "or"))
}

/// Names the requirements of both sides.
pub(super) fn other_question([base, new]: &[Vec<String>; 2]) -> String {
    format!("the baseline requires {}, but the new results {}", question(base), question(new))
}

fn question(requirements: &[String]) -> String {
    let quoted: Vec<String> = requirements.iter().map(|text| format!("\"{}\"", limit_label(text))).collect();
    if quoted.is_empty() { "only a steady state".to_owned() } else { quoted.join(" and ") }
}

/// Says why nothing could be simulated.
pub(super) fn obstacle(obstacle: &Obstacle) -> String {
    match obstacle {
        Obstacle::Forbidden => "`--no-simulate` forbids it".to_owned(),
        Obstacle::NoScenario => {
            "a result rests on measurements, or is from an older version that did not save its scenario"
                .to_owned()
        }
        Obstacle::OtherVersion(version) => {
            format!("a result is from version {version}, and this is {VERSION}")
        }
        Obstacle::OtherBuild => "this build of the simulator does not reproduce the stored runs".to_owned(),
        Obstacle::NoRun => {
            "a run at the common load is too large for the budget, or one scenario cannot have its agents"
                .to_owned()
        }
        Obstacle::LostFiles(files) => format!(
            "`{}` is gone or has changed, or lies elsewhere and needs `--scenario FILE`",
            files.join("` or `")
        ),
    }
}

/// Says what a comparison simulates next.
pub fn comparison_stage(stage: Stage<'_>) -> String {
    match stage {
        Stage::CommonLoad(topology, load) => {
            format!("{topology}: simulating both scenarios at {}", stated_load(load))
        }
        Stage::BaseCeiling(topology) => format!("{topology}: searching for the baseline's ceiling"),
        Stage::NewCeiling(topology) => format!("{topology}: searching for the new ceiling"),
        Stage::MorePairs(key, paired) => {
            format!("{}: undecided, simulating more pairs of runs", cell_label(key, paired))
        }
    }
}

/// Further missing cells are counted instead of listed.
const MISSING_SHOWN_MAX: usize = 10;

/// Names a cell: `hub (200 agents, cores = 8)`.
pub(super) fn cell_label(key: &CellKey, paired: &PairedStudy) -> String {
    let size = paired.agent_count_of(key).map(|count| agents(count as f64));
    let values = paired.axes.iter().zip(&key.axes).map(|(axis, value)| format!("{axis} = {value}"));
    let parts: Vec<String> = size.into_iter().chain(values).collect();
    if parts.is_empty() { key.topology.clone() } else { format!("{} ({})", key.topology, parts.join(", ")) }
}

#[cfg(test)]
mod tests {
    use ceiling_compare::Gate;

    use super::*;

    #[test]
    fn a_cell_label_includes_the_swept_values() {
        let key = CellKey { axes: vec!["8".to_owned()], topology: "hub".to_owned(), agent_count: 200 };
        let empty = PairedStudy::without_cells("one", 1, "1", &Gate::default());
        let paired = PairedStudy { axes: vec!["cores".to_owned()], ..empty };
        assert_eq!(cell_label(&key, &paired), "hub (200 agents, cores = 8)");
        let paired = PairedStudy { has_agents_as_needed: true, ..paired };
        assert_eq!(cell_label(&CellKey { agent_count: 1, ..key }, &paired), "hub (cores = 8)");
    }
}
