//! Formats a plan for one screen: the verdict, the notes that matter most, and a small table.

use ceiling_numbers::rough_percent;
use ceiling_study::answer::Note;
use ceiling_study::judge::{Rank, StoredCaveat, StoredHeading};
use ceiling_wording::columns::{aligned, word_count};
use ceiling_wording::form::Form;
use ceiling_wording::notation::Notation;
use ceiling_wording::verdict::VerdictText;

use crate::performance::Performance;
use crate::sections::{cost, or_missing};
use crate::{CapacityPlan, PlanVerdict, Section};

/// The lines of a plan, with its table and its footer.
const LINE_COUNT_MAX: usize = 20;

/// In a longer verdict, the reason starts a line of its own.
const VERDICT_WORD_COUNT_MAX: usize = 30;

/// The text that `ceiling plan` prints without `--verbose`.
pub fn plan_brief(plan: &CapacityPlan) -> String {
    let table = match &plan.table {
        Some(_) => plan.comparison().aligned(),
        None if plan.evidence.is_contradicted => String::new(),
        None => table(plan),
    };
    let brief = form(plan).within(LINE_COUNT_MAX - table.lines().count() - 3);
    let gap = if table.is_empty() { "" } else { "\n" };
    let designs = plan.designs(false).map(|section| designs(&section)).unwrap_or_default();
    format!("{}\n{table}{gap}{designs}{}", brief.text, brief.footer("all limits, checks and assumptions"))
}

/// The recommendation, and then its table.
fn designs(section: &Section) -> String {
    let table = if section.table.is_empty() { String::new() } else { section.aligned() + "\n" };
    format!("{}\n\n{table}", section.sentences.join("\n  "))
}

fn form(plan: &CapacityPlan) -> Form {
    let mut form = Form::new(plan.terms.clone());
    form.add_verdict(None, statement(plan));
    if let Some(recovery) = plan.recovery.as_ref().filter(|_| !plan.wording.cited.has_recovery) {
        form.add_recovery(recovery, plan.is_recovery_asked);
    }
    form.add(plan.notes_on_input());
    let failed = plan.thresholds().iter().filter(|one| one.holds == PlanVerdict::No && !one.is_cited);
    form.add(
        failed
            .map(|one| Note::FailedRequirement { limit: one.limit.clone(), observed: one.observed.clone() }),
    );

    // Only the first change is part of the result.
    let changes = plan.notes_on_changes();
    let is_needed = plan.verdict() != PlanVerdict::Yes || changes.len() > 1;
    for (index, note) in changes.into_iter().enumerate().filter(|_| is_needed) {
        form.add_as(if index == 0 || plan.table.is_some() { Rank::Result } else { Rank::Hint }, [note]);
    }

    // A plan asks about its target, so what the ceiling rests on and what follows it matter less.
    for note in plan.notes.iter().cloned() {
        match note {
            Note::Plateau { .. } => form.add_as(Rank::Outlook, [note]),
            Note::InStep { .. } | Note::RangeOfCostAndTime { .. } => form.add_as(Rank::Basis, [note]),
            _ => form.add([note]),
        }
    }
    add_unknowns(&mut form, plan);
    form
}

fn statement(plan: &CapacityPlan) -> VerdictText {
    let heading = VerdictText::of_values(plan.wording.heading.clone());
    let added_count = if plan.recovery.as_ref().is_some_and(|one| one.is_suspected) { 3 } else { 0 };
    match word_count(plan.answer()) + added_count > VERDICT_WORD_COUNT_MAX {
        true => heading.with_notes([Note::RestOfVerdict { text: plan.wording.reason.clone() }]),
        false => heading + " " + &plan.wording.reason,
    }
}

/// Adds what is not known, unless an earlier line states it. The way to settle the first is the next step.
fn add_unknowns(form: &mut Form, plan: &CapacityPlan) {
    let cited = &plan.wording.cited;
    let has_failures = plan.input.iter().any(StoredCaveat::is_about_failures);
    for (index, unknown) in plan.unknowns.iter().enumerate() {
        let gap = &unknown.gap;
        let is_cited = cited.gap.as_ref().is_some_and(|cited| cited.is_same(gap));
        let is_of_input = unknown.imported().is_some_and(|caveat| {
            caveat.heading == StoredHeading::Input
                || (index > 0 && has_failures && caveat.is_about_failures())
        });
        if !is_cited && !is_of_input {
            form.add_as(
                if index == 0 { Rank::Basis } else { Rank::Hint },
                [Note::Unknown { gap: gap.clone() }],
            );
        }
        if index == 0 && !(is_cited && cited.has_measure) {
            form.add([Note::NextStep { gap: gap.clone() }]);
        }
    }
}

/// Today's load, the target and the target after the first change, with the columns that have values.
fn table(plan: &CapacityPlan) -> String {
    let bottleneck = plan.limits.first();
    let today = (plan.today != plan.target)
        .then(|| ("today", plan.today, &plan.at_today, bottleneck.map(|limit| limit.utilization_today)));
    let target =
        ("target", plan.target, &plan.at_target, bottleneck.map(|limit| limit.utilization_at_target));
    let changed = plan.changes.iter().find_map(|change| change.at_target.as_ref());
    let changed = changed.map(|performance| ("after the change", plan.target, performance, None));
    let rows: Vec<_> = today.into_iter().chain([target]).chain(changed).collect();
    let longest_s = rows.iter().filter_map(|row| Some(row.2.p95_s?.value)).fold(0.0, f64::max);
    let latency = |performance: &Performance| match performance.p95_s {
        Some(latency) => Some(Notation::Seconds.number_like(latency.value, longest_s, 3)),
        None => performance.is_overloaded.then(|| "unbounded".to_owned()),
    };
    let fields = |(name, load, performance, utilization): &(&str, f64, &Performance, Option<f64>)| {
        [
            Some((*name).to_owned()),
            Some(plan.unit.format(*load)),
            utilization.map(rough_percent),
            latency(performance),
            performance.failure_ratio.map(rough_percent),
            performance.cost_per_request.map(cost),
            performance.cost_per_day.map(cost),
        ]
    };
    let rows: Vec<[Option<String>; 7]> = rows.iter().map(fields).collect();
    let header = ["", "load", "utilization", "p95 latency", "failures", "cost/request", "cost/day"]
        .map(|name| Some(name.to_owned()));
    let is_used = |column: &usize| rows.iter().any(|row| row[*column].is_some());
    // The last column is aligned to the left, so an empty one follows the numbers.
    let line = |row: &[Option<String>; 7]| {
        (0..row.len())
            .filter(is_used)
            .map(|column| or_missing(row[column].clone()))
            .chain([String::new()])
            .collect()
    };
    aligned(&[&header].into_iter().chain(&rows).map(line).collect::<Vec<Vec<String>>>(), &[true])
}
