//! Formats a comparison as JUnit XML, with a suite per topology and a test case per cell.

use ceiling_compare::{CellKey, Comparison, ComparisonVerdict, Incomparable, PairedStudy};
use ceiling_numbers::counted_ungrouped;
use ceiling_wording::terms::AS_NEEDED;

use super::rows::regressions;
use crate::text::junit::{Case, CaseOutcome, Suite};

fn missing_cell() -> CaseOutcome {
    CaseOutcome::Failed("missing", vec!["the cell is missing from the new results".to_owned()])
}

pub(super) fn suites(comparison: &Comparison) -> Vec<Suite> {
    let mut suites = Vec::new();
    let allows_missing = comparison.gate.allows_missing;
    for study in &comparison.studies {
        match &study.outcome {
            Err(Incomparable::OnlyBaseline { .. }) if !allows_missing => {
                let case = Case { name: "all cells".to_owned(), outcome: missing_cell() };
                suites.push(Suite { name: study.name.clone(), cases: vec![case] });
            }
            Err(reason) => {
                let text = format!("{reason}; {}", reason.help());
                let is_harmless = matches!(reason, Incomparable::OnlyNew | Incomparable::OnlyBaseline { .. })
                    && comparison.verdict() != ComparisonVerdict::NoBaseline;
                let outcome = if is_harmless {
                    CaseOutcome::Skipped(text)
                } else {
                    CaseOutcome::Failed("missing", vec![text])
                };
                let case = Case { name: "no comparable baseline".to_owned(), outcome };
                suites.push(Suite { name: study.name.clone(), cases: vec![case] });
            }
            Ok(paired) => suites.extend(study_suites(&study.name, paired, allows_missing)),
        }
    }
    suites
}

fn study_suites(study: &str, paired: &PairedStudy, allows_missing: bool) -> Vec<Suite> {
    let mut suites: Vec<Suite> = Vec::new();
    let mut push = |topology: &str, case: Case| {
        let name = format!("{study}: {topology}");
        match suites.iter_mut().find(|suite| suite.name == name) {
            Some(suite) => suite.cases.push(case),
            None => suites.push(Suite { name, cases: vec![case] }),
        }
    };
    for cell in &paired.cells {
        let name = case_name(&cell.key, paired);
        let lines = regressions(study, paired, cell);
        let outcome =
            if lines.is_empty() { CaseOutcome::Passed } else { CaseOutcome::Failed("regression", lines) };
        push(&cell.key.topology, Case { name, outcome });
    }
    for missing in &paired.missing {
        let side = if missing.is_in_baseline { "in the baseline" } else { "in the new results" };
        let name = case_name(&missing.key, paired);
        let outcome = if missing.is_in_baseline && !allows_missing {
            missing_cell()
        } else {
            CaseOutcome::Skipped(format!("the cell exists only {side}"))
        };
        push(&missing.key.topology, Case { name, outcome });
    }
    suites
}

/// The name of a cell's test case. CI servers track history by this name, so it must not change.
fn case_name(key: &CellKey, paired: &PairedStudy) -> String {
    let values: String =
        paired.axes.iter().zip(&key.axes).map(|(axis, value)| format!(", {axis} = {value}")).collect();
    let size = match paired.agent_count_of(key) {
        None => AS_NEEDED.to_owned(),
        Some(count) => counted_ungrouped(count as usize, "agent"),
    };
    format!("{} with {size}{values}", key.topology)
}
