//! Words a plan for one screen: the verdict, the notes that matter most, and a small table.

use ceiling_answer::answer::Gap;
use ceiling_answer::plan::Performance;
use ceiling_numbers::rough_percent;
use ceiling_search::judge::{Rank, StoredCaveat, StoredHeading, Support};

use super::WordedPlan;
use super::note::PlanNote;
use super::section::{cost, or_missing};
use crate::document::{Document, Table};
use crate::form::{Brief, Entry, Form};
use crate::notation::Notation;

/// The lines of a plan, with its table and its footer.
const LINE_COUNT_MAX: usize = 24;

/// The text that `ceiling plan` prints without `--verbose`.
pub fn brief(worded: &WordedPlan<'_>) -> Document {
    let table = match worded.plan.table() {
        Some(_) => worded.comparison().to_table(),
        None if worded.plan.is_contradicted() => Document::default(),
        None => worded.kinds().map_or_else(|| table(worded), |kinds| kinds.to_table()),
    };
    let form = form(worded);
    let fits = |brief: &Brief| brief.text.line_count() + table.line_count() + 3 <= LINE_COUNT_MAX;
    let brief = (0..LINE_COUNT_MAX)
        .rev()
        .map(|count| form.within(count))
        .find(fits)
        .unwrap_or_else(|| form.within(0));
    let footer = brief.footer("all limits, checks and assumptions");
    let mut parts = vec![brief.text, table];
    if let Some(designs) = worded.designs(false) {
        parts.extend([designs.sentences.join("\n  ").into(), designs.to_table()]);
    }
    parts.push(footer.into());
    Document::separated(parts.into_iter().filter(|part| !part.is_empty()))
}

fn form(worded: &WordedPlan<'_>) -> Form {
    let WordedPlan { terms, notes, .. } = worded;
    let entry = |note: PlanNote| note.entry(terms);
    let mut form = Form::default();
    form.add_verdict(None, worded.line.clone());
    form.add(worded.notes_in_rows().map(|note| Entry::of(note, terms)));
    form.add(worded.qualifiers.iter().map(|note| Entry::of(note, terms)));
    form.add(worded.notes_on_input().map(entry));
    let failed = worded.thresholds.iter().filter(|one| one.holds == Support::Unsupported && !one.is_cited);
    // The table of the kinds with streams says what fails for each.
    let failed = failed.filter(|_| worded.kinds().is_none());
    form.add(failed.map(|one| {
        entry(PlanNote::FailedRequirement { limit: one.limit.clone(), observed: one.observed.clone() })
            .folded_if(one.is_of_utilization)
    }));

    form.add(changes(worded));
    form.add(worded.note_on_bill().map(entry));
    form.add(worded.assumed_today().map(entry));
    let peak_factor = worded.plan.axis.peak_factor(worded.plan.scenario());
    form.add(peak_factor.map(|factor| entry(PlanNote::RatesOfPeak { factor })));
    let others = notes.iter().filter(|note| note.row().is_none());
    form.add(others.map(|note| Entry::of(note, terms).folded_if(note.is_replaced(notes))));
    form.add(unknowns(worded));
    form
}

/// Only the first change is part of the result. The first that works is the row `Fix`, unless the answer has one.
fn changes(worded: &WordedPlan<'_>) -> Vec<Entry> {
    let WordedPlan { plan, terms, notes, .. } = worded;
    let all = worded.notes_on_changes();
    if plan.verdict == Support::Supported && all.len() == 1 && plan.changes().is_empty() {
        return Vec::new();
    }
    // The fix has its row already, which does not say what follows from it.
    let has_remark = |note: &PlanNote| matches!(note, PlanNote::Change { remark: Some(_), .. });
    let new: Vec<&PlanNote> =
        all.iter().filter(|note| !note.repeats_fix(notes) || has_remark(note)).collect();
    let has_fix = all.iter().any(|note| note.repeats_fix(notes));
    let fix_index = new.iter().position(|note| note.fix(terms).is_some());
    let fix_index = fix_index
        .filter(|index| !has_fix || matches!(new[*index], PlanNote::Change { is_purchase: true, .. }));
    let entry = |(index, note): (usize, &&PlanNote)| {
        let rank = if index == 0 || plan.table().is_some() { Rank::Result } else { Rank::Hint };
        let fix = note.fix(terms).filter(|_| fix_index == Some(index));
        fix.unwrap_or_else(|| note.entry(terms).ranked(rank))
    };
    new.iter().enumerate().map(entry).collect()
}

/// What is not known, unless an earlier line states it. The way to settle the first is the next step.
fn unknowns(worded: &WordedPlan<'_>) -> Vec<Entry> {
    let has_failures = worded.plan.input_caveats().iter().any(StoredCaveat::is_about_failures);
    let mut entries = Vec::new();
    for (index, gap) in worded.plan.unknowns.iter().enumerate() {
        let is_of_input = matches!(gap, Gap::Imported { caveat }
            if caveat.heading == StoredHeading::Input || index > 0 && has_failures && caveat.is_about_failures());
        if !worded.states(gap) && !is_of_input {
            let rank = if index == 0 { Rank::Basis } else { Rank::Hint };
            entries.push(PlanNote::Unknown { gap: gap.clone() }.entry(&worded.terms).ranked(rank));
        }
        if index == 0 && !worded.settles(gap) {
            entries.push(PlanNote::NextStep { gap: gap.clone() }.entry(&worded.terms));
        }
    }
    entries
}

/// Today's load, the target and the target after the first change, with the columns that have values.
fn table(worded: &WordedPlan<'_>) -> Document {
    let plan = worded.plan;
    let first = plan.limits().first();
    let today = (plan.axis.today != plan.target)
        .then(|| ("today", &plan.at_today, first.map(|limit| limit.utilization_today)));
    // The utilization of an overloaded system is projected, which takes a capacity.
    let projected = first.filter(|_| !plan.at_target.is_overloaded || plan.capacity.is_some());
    let target = ("target", &plan.at_target, projected.map(|limit| limit.utilization_at_target));
    let changed = worded.changed.as_ref().map(|performance| ("after the change", performance, None));
    let rows: Vec<_> = today.into_iter().chain([target]).chain(changed).collect();
    let longest_s = rows.iter().filter_map(|row| Some(row.1.p95_s?.value)).fold(0.0, f64::max);
    let latency = |performance: &Performance| match performance.p95_s {
        Some(latency) => Some(Notation::Seconds.number_like(latency.value, longest_s, 3)),
        None => performance.is_overloaded.then(|| "unbounded".to_owned()),
    };
    let fields = |(name, performance, utilization): &(&str, &Performance, Option<f64>)| {
        [
            Some((*name).to_owned()),
            Some(worded.load(performance.load)),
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
        let fields = (0..row.len()).filter(is_used).map(|column| or_missing(row[column].clone()));
        fields.chain([String::new()]).collect::<Vec<String>>()
    };
    Table::new([&header].into_iter().chain(&rows).map(line), &[true]).into()
}
