//! Formats a plan for the terminal, as JSON, as Markdown and as JUnit XML.

use ceiling_report::report::{Case, CaseOutcome, Suite, escaped_markdown as escaped, junit_report};
use ceiling_wording::columns::aligned;
use ceiling_wording::notes::words;

use crate::brief::{head, notes_in_rows};
use crate::{CapacityPlan, PlanVerdict, Section, Threshold};

const LOADS: &str = "Load";
const REQUIREMENTS: &str = "Requirements at the target";

/// The text that `ceiling plan --verbose` prints: the verdict, what to change, and the evidence.
pub fn plan_text(plan: &CapacityPlan) -> String {
    let titled = |title: &str, body: &str| {
        let lines: String = body.lines().map(|line| format!("  {line}\n")).collect();
        if lines.is_empty() { lines } else { format!("\n{title}\n{lines}") }
    };
    let threshold = |one: &Threshold| {
        let holds = match one.holds {
            PlanVerdict::Yes => "holds",
            PlanVerdict::No => "fails",
            PlanVerdict::Unknown => "unknown",
        };
        vec![holds.to_owned(), one.limit.clone(), one.observed.clone()]
    };
    let worded =
        |section: Section| titled(section.title, &(section.aligned() + &section.sentences.join("\n")));
    let requirements: Vec<Vec<String>> = plan.thresholds().iter().map(threshold).collect();
    let mut text = format!("{}{}{}", head(plan).full(), plan.input_lines(), worded(plan.what_to_change()));
    text.extend(plan.designs(true).map(worded));
    text += &titled(LOADS, &aligned(&plan.loads().map(Vec::from), &[true, true]));
    text += &titled(REQUIREMENTS, &aligned(&requirements, &[true, true]));
    text.extend(plan.sections().map(worded));
    text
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
    text.extend(notes_in_rows(plan).map(|note| format!("\n{}\n", escaped(&words(note, &plan.terms)))));
    text += &markdown_section(plan.what_to_change());
    text.extend(plan.designs(true).map(markdown_section));
    text += &format!("\n#### {LOADS}\n");
    let range = if plan.table.is_some() { "range" } else { "95 % interval and cause" };
    let header = ["", "load", range].map(str::to_owned);
    text += &table(&[header].into_iter().chain(plan.loads()).map(Vec::from).collect::<Vec<_>>(), 3);
    if !plan.thresholds().is_empty() {
        text += &format!("\n#### {REQUIREMENTS}\n\n");
    }
    for one in plan.thresholds() {
        text += &format!("- {} {}: {}\n", mark(one.holds), escaped(&one.limit), escaped(&one.observed));
    }
    text.extend(plan.sections().map(markdown_section));
    text
}

fn markdown_section(section: Section) -> String {
    if section.table.is_empty() && section.sentences.is_empty() {
        return String::new();
    }
    let mut text = format!("\n#### {}\n{}", section.title, table(&section.table, section.text_column_count));
    text.extend(section.sentences.into_iter().map(|sentence| format!("\n{}\n", escaped(&sentence))));
    text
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

/// A Markdown table after an empty line, or nothing without rows.
fn table(rows: &[Vec<String>], text_column_count: usize) -> String {
    let Some((header, body)) = rows.split_first() else { return String::new() };
    let line = |row: &Vec<String>| {
        row.iter().map(|cell| format!("| {} ", escaped(cell))).collect::<String>() + "|\n"
    };
    let rule: String = (0..header.len())
        .map(|column| if column < text_column_count { "| --- " } else { "| ---: " })
        .collect();
    format!("\n{}{rule}|\n{}", line(header), body.iter().map(line).collect::<String>())
}
