//! The screen that `ceiling run` prints by default: the answer, a few rows of the main metrics, and the expectations.

pub(super) mod table;

use ceiling_experiment::analysis::Verdict;
use ceiling_numbers::counted;
use ceiling_scenario::CheckKind;
use ceiling_wording::document::Document;
use ceiling_wording::form::Form;

use super::answer::form;
use super::table::VerdictFields;
use crate::data::verdicts::Judged;
use crate::studies::{RunStudy, SweepStudy};

/// The overview chart has at most this many topologies.
const TOPOLOGY_COUNT_MAX: usize = 5;

impl RunStudy<'_> {
    /// Returns `true` if the study has several topologies and several agent counts.
    pub(crate) fn is_comparison(&self) -> bool {
        self.topologies().len() > 1 && self.loaded.scenario.agents.has_several_counts()
    }

    /// Returns `true` if the overview chart answers the study's question: it has a `[ceiling]` table and compares a few
    /// topologies whose agents can learn.
    pub fn has_overview(&self) -> bool {
        self.is_comparison()
            && self.loaded.file.ceiling.is_some()
            && self.has_problems()
            && self.topologies().len() <= TOPOLOGY_COUNT_MAX
    }
}

/// Returns the screen.
pub fn overview(study: &SweepStudy<'_>) -> Document {
    let (form, table) = form_and_table(study);
    let brief = form.brief();
    let footer = brief.footer("all agent counts and metrics");
    brief.text + table + Document::gap() + Document::from(checks(study)).brief() + footer
}

/// The answer without what the table shows, and that table.
pub(super) fn form_and_table(study: &SweepStudy<'_>) -> (Form, Document) {
    let table = table::table(study);
    let form = form(study, table.as_ref().is_some_and(|table| table.has_reuse));
    (form, table.map(|table| Document::gap() + table.text).unwrap_or_default())
}

/// A line for each requirement of the command line and each expectation that does not hold, and the number of the rest.
/// Claims are not counted, because several of them may test one statement.
fn checks(study: &SweepStudy<'_>) -> String {
    let (judged, rate_unit) = (study.judged(), study.rate_unit());
    let is_listed = |one: &&Judged<'_>| {
        let is_open = !matches!(one.judgement.verdict, Verdict::Holds | Verdict::NotRun);
        one.check.kind == CheckKind::Expectation && (is_open || one.check.is_added_check())
    };
    let line = |one: &Judged<'_>| {
        format!("{} {}\n", VerdictFields::of(one, rate_unit).mark, one.sentence(rate_unit))
    };
    let verdicts_on = |kind: CheckKind| -> Vec<Verdict> {
        let all = judged.iter().filter(|one| one.check.kind == kind && !one.check.is_added_check());
        all.map(|one| one.judgement.verdict).filter(|one| *one != Verdict::NotRun).collect()
    };
    let mut sentences = Vec::new();
    let expected = verdicts_on(CheckKind::Expectation);
    if !expected.is_empty() {
        let holding_count = expected.iter().filter(|one| **one == Verdict::Holds).count();
        let verb = if holding_count == 1 { "holds" } else { "hold" };
        sentences.push(format!("{holding_count} of {} {verb}.", counted(expected.len(), "expectation")));
    }
    if !verdicts_on(CheckKind::Claim).is_empty() {
        sentences.push("`--verbose` shows the tests of claims.".to_owned());
    }
    let summary = (!sentences.is_empty()).then(|| sentences.join(" ") + "\n");
    judged.iter().filter(is_listed).map(line).chain(summary).collect()
}
