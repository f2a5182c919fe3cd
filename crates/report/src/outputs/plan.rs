//! Formats a plan for the terminal, as JSON, as Markdown and as JUnit XML.

use ceiling_answer::plan::{CapacityPlan, Grounds};
use ceiling_compare::SavedWork;
use ceiling_core::metrics::MetricKey;
use ceiling_scenario::TableColumn;
use ceiling_search::judge::Support;
use ceiling_wording::document::markdown::escaped;
use ceiling_wording::document::{Document, Table};
use ceiling_wording::notes::words;
use ceiling_wording::plan::{PlanRecord, Section, Threshold, WordedPlan, brief};
use ceiling_wording::recovery;
use ceiling_wording::rows::RowContent;
use serde::Serialize;

use crate::report::{Case, CaseOutcome, SavedScenario, Suite, junit_report};

const LOADS: &str = "Load";
const REQUIREMENTS: &str = "Requirements at the target";

/// The columns of a table that `compare` gates besides the verdict.
const GATED_COLUMNS: [(TableColumn, MetricKey); 4] = [
    (TableColumn::Throughput, MetricKey::Throughput),
    (TableColumn::Makespan, MetricKey::BacklogDoneMax),
    (TableColumn::LatencyMean, MetricKey::TaskLatencyMean),
    (TableColumn::LatencyP99, MetricKey::TaskLatencyP99),
];

/// The record of a plan, with what `compare` needs.
#[derive(Serialize)]
pub(crate) struct SavedPlan<'a> {
    #[serde(flatten)]
    record: PlanRecord<'a>,
    work: SavedWork,
    /// The scenario, if its runs describe the system.
    #[serde(skip_serializing_if = "Option::is_none")]
    inputs: Option<Inputs>,
}

/// All that is needed to simulate a plan again.
#[derive(Serialize)]
struct Inputs {
    #[serde(flatten)]
    scenario: SavedScenario,
    /// Today's number, unless they come as needed.
    agents: Option<u32>,
    /// The events of the search and of the runs, from which a comparison takes its budget.
    events: u64,
}

impl<'a> SavedPlan<'a> {
    pub(crate) fn of(worded: &'a WordedPlan<'_>) -> Self {
        let plan = worded.plan;
        let inputs = plan.runs().filter(|_| !plan.is_contradicted()).map(|runs| Inputs {
            scenario: SavedScenario::of(&plan.study),
            agents: plan.scenario().agents.shown(plan.axis.agent_count),
            events: runs.event_count,
        });
        SavedPlan { record: PlanRecord::of(worded), work: work(plan), inputs }
    }
}

/// The work at the ceiling and at the target.
fn work(plan: &CapacityPlan) -> SavedWork {
    match &plan.grounds {
        Grounds::Runs(runs) => SavedWork::at_ceiling(&runs.found, plan.scenario())
            .with_own_load(runs.at(plan.target).map(|point| (point.load, &point.done.runs[..])))
            .with_recovery(Some(runs.finding.basis()), recovery::record),
        Grounds::Table(table) => {
            let value = |(column, metric)| Some((metric, table.rows.value_at(column, plan.target)?[1]));
            SavedWork::of_measurements(plan.target, GATED_COLUMNS.into_iter().filter_map(value))
        }
    }
}

/// The plan for programs.
pub fn plan_json(plan: &CapacityPlan) -> String {
    let worded = WordedPlan::of(plan);
    serde_json::to_string_pretty(&SavedPlan::of(&worded)).expect("a plan has only text and numbers") + "\n"
}

/// The text that `ceiling plan` prints without `--verbose`.
pub fn plan_brief(plan: &CapacityPlan) -> Document {
    brief(&WordedPlan::of(plan))
}

/// The text that `ceiling plan --verbose` prints: the verdict, what to change, and the evidence.
pub fn plan_text(plan: &CapacityPlan) -> Document {
    let worded = WordedPlan::of(plan);
    let titled = |title: &str, body: Document| {
        if body.is_empty() { body } else { Document::gap() + title + body.indented(2) }
    };
    let threshold = |one: &Threshold| {
        let holds = match one.holds {
            Support::Supported => "holds",
            Support::Unsupported => "fails",
            Support::Unknown => "unknown",
        };
        vec![holds.to_owned(), one.limit.clone(), one.observed.clone()]
    };
    let of_section = |section: Section| titled(section.title, body(&section));
    let requirements = Table::list(worded.thresholds.iter().map(threshold), &[true, true]);
    let mut text = worded.head().full() + worded.input_lines() + of_section(worded.what_to_change());
    text.extend(worded.designs(true).map(of_section));
    text += titled(LOADS, Table::list(worded.loads(), &[true, true]).into());
    text += titled(REQUIREMENTS, requirements.into());
    text.extend(worded.sections().map(of_section));
    text
}

fn body(section: &Section) -> Document {
    section.to_table() + section.sentences.join("\n")
}

/// The plan as GitHub-flavored Markdown.
pub fn plan_markdown(plan: &CapacityPlan) -> String {
    let worded = WordedPlan::of(plan);
    let mark = |verdict| match verdict {
        Support::Supported => "✅",
        Support::Unsupported => "❌",
        Support::Unknown => "⚠️",
    };
    let mut text = format!("### {} ceiling: {}\n", mark(plan.verdict), escaped(&worded.answer()));
    let rows = worded.notes_in_rows().map(|note| match RowContent::of(note, &worded.terms) {
        RowContent::Table(table) => table,
        RowContent::Text(_) => words(note, &worded.terms).into(),
    });
    text.extend(rows.collect::<Document>().markdown_blocks());
    text += &markdown_section(&worded.what_to_change());
    text.extend(worded.designs(true).as_ref().map(markdown_section));
    text += &format!("\n#### {LOADS}\n");
    let range = if plan.table().is_some() { "range" } else { "95 % interval and cause" };
    let header = ["", "load", range].map(str::to_owned);
    let loads = Table::new([header].into_iter().chain(worded.loads()), &[true, true]);
    text.extend(Document::from(loads).markdown_blocks());
    if !worded.thresholds.is_empty() {
        text += &format!("\n#### {REQUIREMENTS}\n\n");
    }
    for one in &worded.thresholds {
        text += &format!("- {} {}: {}\n", mark(one.holds), escaped(&one.limit), escaped(&one.observed));
    }
    text.extend(worded.sections().iter().map(markdown_section));
    text
}

fn markdown_section(section: &Section) -> String {
    let text = body(section).markdown_blocks().concat();
    if text.is_empty() { text } else { format!("\n#### {}\n{text}", section.title) }
}

/// A JUnit report with a test case for the verdict and for each requirement. Only the verdict fails if it is unknown.
pub fn plan_junit(plan: &CapacityPlan) -> String {
    let worded = WordedPlan::of(plan);
    let outcome = match plan.verdict {
        Support::Supported => CaseOutcome::Passed,
        Support::Unsupported => CaseOutcome::Failed("no", vec![worded.answer()]),
        Support::Unknown => CaseOutcome::Failed("unknown", vec![worded.answer()]),
    };
    let of_threshold = |one: &Threshold| {
        let outcome = match one.holds {
            Support::Supported => CaseOutcome::Passed,
            Support::Unsupported => CaseOutcome::Failed("limit", vec![one.observed.clone()]),
            Support::Unknown => CaseOutcome::Skipped(format!("unknown: {}", one.observed)),
        };
        Case { name: one.limit.clone(), outcome }
    };
    let verdict = Case { name: "supports the target".to_owned(), outcome };
    let cases = [verdict].into_iter().chain(worded.thresholds.iter().map(of_threshold)).collect();
    let name = format!("{}: {}", plan.scenario().name, plan.topology_name());
    junit_report("ceiling plan", &[Suite { name, cases }])
}
