//! Formats a plan for the terminal, as JSON, as Markdown and as JUnit XML.

use ceiling_report::report::{Case, CaseOutcome, Suite, junit_report};
use ceiling_wording::document::markdown::escaped;
use ceiling_wording::document::{Document, Table};
use ceiling_wording::notes::words;
use ceiling_wording::rows::RowContent;

use crate::brief::{head, notes_in_rows};
use crate::{CapacityPlan, PlanVerdict, Section, Threshold};

const LOADS: &str = "Load";
const REQUIREMENTS: &str = "Requirements at the target";

/// The text that `ceiling plan --verbose` prints: the verdict, what to change, and the evidence.
pub fn plan_text(plan: &CapacityPlan) -> Document {
    let titled = |title: &str, body: Document| {
        if body.is_empty() { body } else { Document::gap() + title + body.indented(2) }
    };
    let threshold = |one: &Threshold| {
        let holds = match one.holds {
            PlanVerdict::Yes => "holds",
            PlanVerdict::No => "fails",
            PlanVerdict::Unknown => "unknown",
        };
        vec![holds.to_owned(), one.limit.clone(), one.observed.clone()]
    };
    let worded = |section: Section| titled(section.title, body(&section));
    let requirements = Table::list(plan.thresholds().iter().map(threshold), &[true, true]);
    let mut text = head(plan).full() + plan.input_lines() + worded(plan.what_to_change());
    text.extend(plan.designs(true).map(worded));
    text += titled(LOADS, Table::list(plan.loads(), &[true, true]).into());
    text += titled(REQUIREMENTS, requirements.into());
    text.extend(plan.sections().map(worded));
    text
}

fn body(section: &Section) -> Document {
    section.to_table() + section.sentences.join("\n")
}

/// The plan for programs.
pub fn plan_json(plan: &CapacityPlan) -> String {
    serde_json::to_string_pretty(plan).expect("a plan has only text and numbers") + "\n"
}

/// The plan as GitHub-flavored Markdown.
pub fn plan_markdown(plan: &CapacityPlan) -> String {
    let mark = |verdict| match verdict {
        PlanVerdict::Yes => "✅",
        PlanVerdict::No => "❌",
        PlanVerdict::Unknown => "⚠️",
    };
    let mut text = format!("### {} ceiling: {}\n", mark(plan.verdict()), escaped(plan.answer()));
    let rows = notes_in_rows(plan).map(|note| match RowContent::of(note, &plan.terms) {
        RowContent::Table(table) => table,
        RowContent::Text(_) => words(note, &plan.terms).into(),
    });
    text.extend(rows.collect::<Document>().markdown_blocks());
    text += &markdown_section(&plan.what_to_change());
    text.extend(plan.designs(true).as_ref().map(markdown_section));
    text += &format!("\n#### {LOADS}\n");
    let range = if plan.table.is_some() { "range" } else { "95 % interval and cause" };
    let header = ["", "load", range].map(str::to_owned);
    let loads = Table::new([header].into_iter().chain(plan.loads()), &[true, true]);
    text.extend(Document::from(loads).markdown_blocks());
    if !plan.thresholds().is_empty() {
        text += &format!("\n#### {REQUIREMENTS}\n\n");
    }
    for one in plan.thresholds() {
        text += &format!("- {} {}: {}\n", mark(one.holds), escaped(&one.limit), escaped(&one.observed));
    }
    text.extend(plan.sections().iter().map(markdown_section));
    text
}

fn markdown_section(section: &Section) -> String {
    let text = body(section).markdown_blocks().concat();
    if text.is_empty() { text } else { format!("\n#### {}\n{text}", section.title) }
}

/// A JUnit report with a test case for the verdict and for each requirement. Only the verdict fails if it is unknown.
pub fn plan_junit(plan: &CapacityPlan) -> String {
    let outcome = match plan.verdict() {
        PlanVerdict::Yes => CaseOutcome::Passed,
        PlanVerdict::No => CaseOutcome::Failed("no", vec![plan.answer().to_owned()]),
        PlanVerdict::Unknown => CaseOutcome::Failed("unknown", vec![plan.answer().to_owned()]),
    };
    let of_threshold = |one: &Threshold| {
        let outcome = match one.holds {
            PlanVerdict::Yes => CaseOutcome::Passed,
            PlanVerdict::No => CaseOutcome::Failed("limit", vec![one.observed.clone()]),
            PlanVerdict::Unknown => CaseOutcome::Skipped(format!("unknown: {}", one.observed)),
        };
        Case { name: one.limit.clone(), outcome }
    };
    let verdict = Case { name: "supports the target".to_owned(), outcome };
    let cases = [verdict].into_iter().chain(plan.thresholds().iter().map(of_threshold)).collect();
    let (scenario, topology) = plan.subject();
    junit_report("ceiling plan", &[Suite { name: format!("{scenario}: {topology}"), cases }])
}
