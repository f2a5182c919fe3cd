//! Formats a plan for one screen: the verdict, the notes that matter most, and a small table.

use ceiling_answer::answer::Note;
use ceiling_numbers::rough_percent;
use ceiling_search::judge::{Rank, StoredCaveat, StoredHeading};
use ceiling_wording::document::{Document, Table};
use ceiling_wording::form::{Brief, Entry, Form};
use ceiling_wording::notation::Notation;
use ceiling_wording::verdict::Line;

use crate::note::PlanNote;
use crate::performance::Performance;
use crate::sections::{cost, or_missing};
use crate::{CapacityPlan, PlanVerdict, Section};

/// The lines of a plan, with its table and its footer.
const LINE_COUNT_MAX: usize = 24;

/// The text that `ceiling plan` prints without `--verbose`.
pub fn plan_brief(plan: &CapacityPlan) -> Document {
    let table = match &plan.table {
        Some(_) => plan.comparison().to_table(),
        None if plan.evidence.is_contradicted => Document::default(),
        None => table(plan),
    };
    let form = form(plan);
    let fits = |brief: &Brief| brief.text.line_count() + table.line_count() + 3 <= LINE_COUNT_MAX;
    let brief = (0..LINE_COUNT_MAX)
        .rev()
        .map(|count| form.within(count))
        .find(fits)
        .unwrap_or_else(|| form.within(0));
    let footer = brief.footer("all limits, checks and assumptions");
    let mut parts = vec![brief.text, table];
    parts.extend(plan.designs(false).iter().flat_map(designs));
    parts.push(footer.into());
    Document::separated(parts.into_iter().filter(|part| !part.is_empty()))
}

/// The recommendation, and then its table.
fn designs(section: &Section) -> [Document; 2] {
    [section.sentences.join("\n  ").into(), section.to_table()]
}

fn form(plan: &CapacityPlan) -> Form {
    let entry = |note: PlanNote| note.entry(&plan.terms);
    let mut form = Form::default();
    form.add_verdict(None, plan.wording.line.clone());
    form.add(rows(plan));
    form.add(plan.wording.qualifiers.iter().map(|note| Entry::of(note, &plan.terms)));
    form.add(plan.notes_on_input().into_iter().map(entry));
    let failed = plan.thresholds().iter().filter(|one| one.holds == PlanVerdict::No && !one.is_cited);
    form.add(failed.map(|one| {
        entry(PlanNote::FailedRequirement { limit: one.limit.clone(), observed: one.observed.clone() })
            .folded_if(one.is_of_utilization)
    }));

    form.add(changes(plan));
    form.add(plan.assumed_today().map(entry));
    let others = plan.notes.iter().filter(|note| note.row().is_none());
    form.add(others.map(|note| Entry::of(note, &plan.terms).folded_if(note.is_replaced(&plan.notes))));
    form.add(unknowns(plan));
    form
}

/// The verdict with its whole reason, and its labeled rows. The sections of a plan have all other notes.
pub(crate) fn head(plan: &CapacityPlan) -> Form {
    let mut form = Form::default();
    form.add_verdict(
        None,
        Line::new(plan.wording.line.headline.clone(), vec![plan.wording.rest(&plan.terms)]),
    );
    form.add(rows(plan));
    form
}

/// The notes that stand in a labeled row.
pub(crate) fn notes_in_rows(plan: &CapacityPlan) -> impl Iterator<Item = &Note> {
    plan.notes
        .iter()
        .filter(|note| note.row().is_some() && !(note.is_of_recovery() && plan.is_decided_by_recovery))
}

fn rows(plan: &CapacityPlan) -> impl Iterator<Item = Entry> {
    notes_in_rows(plan).map(|note| Entry::of(note, &plan.terms))
}

/// Only the first change is part of the result. The first that works is the row `Fix`, beside any that removes a cause.
fn changes(plan: &CapacityPlan) -> Vec<Entry> {
    let all = plan.notes_on_changes();
    if plan.verdict() == PlanVerdict::Yes && all.len() == 1 {
        return Vec::new();
    }
    let new: Vec<&PlanNote> = all.iter().filter(|note| !note.repeats_fix(&plan.notes)).collect();
    let fix_index = new.iter().position(|note| note.fix(&plan.terms).is_some());
    let entry = |(index, note): (usize, &&PlanNote)| {
        let rank = if index == 0 || plan.table.is_some() { Rank::Result } else { Rank::Hint };
        let fix = note.fix(&plan.terms).filter(|_| fix_index == Some(index));
        fix.unwrap_or_else(|| note.entry(&plan.terms).ranked(rank))
    };
    new.iter().enumerate().map(entry).collect()
}

/// What is not known, unless an earlier line states it. The way to settle the first is the next step.
fn unknowns(plan: &CapacityPlan) -> Vec<Entry> {
    let has_failures = plan.input.iter().any(StoredCaveat::is_about_failures);
    let mut entries = Vec::new();
    for (index, unknown) in plan.unknowns.iter().enumerate() {
        let gap = &unknown.gap;
        let is_of_input = unknown.imported().is_some_and(|caveat| {
            caveat.heading == StoredHeading::Input
                || (index > 0 && has_failures && caveat.is_about_failures())
        });
        if !plan.wording.states(gap) && !is_of_input {
            let rank = if index == 0 { Rank::Basis } else { Rank::Hint };
            entries.push(PlanNote::Unknown { gap: gap.clone() }.entry(&plan.terms).ranked(rank));
        }
        if index == 0 && !plan.wording.settles(gap) {
            entries.push(PlanNote::NextStep { gap: gap.clone() }.entry(&plan.terms));
        }
    }
    entries
}

/// Today's load, the target and the target after the first change, with the columns that have values.
fn table(plan: &CapacityPlan) -> Document {
    let bottleneck = plan.limits.first();
    let today = (plan.today != plan.target)
        .then(|| ("today", plan.today, &plan.at_today, bottleneck.map(|limit| limit.utilization_today)));
    // The utilization of an overloaded system is projected, which takes a capacity.
    let projected = bottleneck.filter(|_| !plan.at_target.is_overloaded || plan.capacity.is_some());
    let target = ("target", plan.target, &plan.at_target, projected.map(|limit| limit.utilization_at_target));
    let changed = plan.change_records.iter().find_map(|change| change.at_target.as_ref());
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
            .collect::<Vec<String>>()
    };
    Table::new([&header].into_iter().chain(&rows).map(line), &[true]).into()
}
