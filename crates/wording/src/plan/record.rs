//! The JSON form of a plan.

use ceiling_answer::answer::Interval;
use ceiling_answer::plan::{LimitRow, Performance, Source, Unit, restates};
use ceiling_search::judge::{Need, NeedSubject, Support};
use serde::Serialize;

use super::checks::{self, Check};
use super::note::PlanNote;
use super::sharing::SharingRecord;
use super::table::TableRecord;
use super::{Threshold, WordedPlan, requirements};
use crate::answer::{AnswerRecord, serialize_verdict};
use crate::changes::ChangeRecord;
use crate::designs::DesignsRecord;
use crate::gaps::OpenQuestion;
use crate::phrases;

/// A plan with its texts. `docs/how-to/plan-capacity.md` describes the fields.
#[derive(Serialize)]
pub struct PlanRecord<'a> {
    #[serde(serialize_with = "serialize_verdict")]
    verdict: Support,
    answer: String,
    scenario: &'a str,
    topology: &'a str,
    unit: Unit,
    today: f64,
    target: f64,
    ceiling: Option<Interval>,
    limited_by: Option<String>,
    capacity: Option<Interval>,
    #[serde(skip_serializing_if = "Option::is_none")]
    peak: Option<Interval>,
    bottleneck: Option<String>,
    cost_per_request: Option<f64>,
    thresholds: &'a [Threshold],
    /// What the ceiling must meet, so that `compare` can tell whether two plans answer the same question.
    requirements: Vec<String>,
    checks: Vec<Check>,
    needs: Vec<NeedRecord<'a>>,
    limits: Vec<LimitRecord<'a>>,
    at_today: &'a Performance,
    at_target: &'a Performance,
    changes: Vec<ChangeRecord>,
    sharing: Option<SharingRecord<'a>>,
    unknowns: Vec<OpenQuestion>,
    curve: &'a [Performance],
    /// The answer in the form that `run` and `find` have too.
    pub answers: [AnswerRecord; 1],
    #[serde(skip_serializing_if = "Option::is_none")]
    table: Option<TableRecord>,
    #[serde(skip_serializing_if = "Option::is_none")]
    sizing: Option<DesignsRecord>,
}

/// How many of one thing the target needs at once, and how many the system was seen to handle.
#[derive(Serialize)]
struct NeedRecord<'a> {
    kind: &'static str,
    name: Option<&'a str>,
    at_once: f64,
    reached: f64,
}

#[derive(Serialize)]
struct LimitRecord<'a> {
    name: String,
    key: Option<&'a str>,
    value: Option<f64>,
    source: Source,
    utilization_today: f64,
    utilization_at_target: f64,
    saturates_at: Option<Interval>,
}

impl<'a> PlanRecord<'a> {
    /// The record of a plan.
    pub fn of(worded: &'a WordedPlan<'_>) -> Self {
        let plan = worded.plan;
        let runs = plan.runs();
        let evidence = worded.evidence();
        let needs =
            evidence.into_iter().flat_map(|evidence| &evidence.checks).flat_map(|checks| &checks.needs);
        PlanRecord {
            verdict: plan.verdict,
            answer: worded.answer(),
            scenario: &plan.scenario().name,
            topology: plan.topology_name(),
            unit: plan.axis.unit,
            today: plan.axis.today,
            target: plan.target,
            ceiling: plan.ceiling,
            limited_by: plan.limited_by.as_ref().map(requirements::label),
            capacity: plan.capacity,
            peak: runs.and_then(|runs| runs.peak),
            bottleneck: runs
                .and_then(|runs| Some(phrases::resource(&runs.bottleneck.as_ref()?.queue.resource))),
            cost_per_request: plan.at_target.cost_per_request,
            thresholds: &worded.thresholds,
            requirements: plan.scenario().question(),
            checks: evidence.map(|evidence| checks::all(evidence, &worded.terms)).unwrap_or_default(),
            needs: needs.map(NeedRecord::of).collect(),
            limits: plan.limits().iter().map(LimitRecord::of).collect(),
            at_today: &plan.at_today,
            at_target: &plan.at_target,
            changes: plan
                .changes()
                .iter()
                .map(|change| ChangeRecord::of(change, plan, &worded.terms))
                .collect(),
            sharing: runs.and_then(|runs| runs.sharing.as_ref()).map(SharingRecord::of),
            unknowns: worded.open_questions().collect(),
            curve: &plan.curve,
            answers: [answer(worded)],
            table: plan.table().map(|table| TableRecord::of(&table.rows, plan.target)),
            sizing: plan.designs().map(|designs| DesignsRecord::of(designs, plan, &worded.terms)),
        }
    }
}

/// The record of the finding, with the verdict of the plan and the notes that only it has.
fn answer(worded: &WordedPlan<'_>) -> AnswerRecord {
    let plan = worded.plan;
    let finding = plan.runs().map(|runs| &runs.finding);
    let bounds = plan.table().map(|table| table.bounds).unwrap_or_default();
    let mut record = match finding {
        Some(finding) => AnswerRecord::of(plan.scenario(), finding),
        None => AnswerRecord::without_runs(plan.topology_name(), plan.verdict, plan.target, bounds),
    };
    if plan.is_contradicted() {
        record.withdraw_estimates();
    }
    if let Some(index) = plan.deciding_index.filter(|_| finding.is_some()) {
        record.overrule(plan.verdict, &worded.thresholds[index].observed);
    }
    let common = finding.map_or(&[][..], |finding| finding.notes());
    let gaps = plan.unknowns.iter().filter(|gap| !common.iter().any(|note| restates(gap, note)));
    let gaps = gaps.map(|gap| PlanNote::Unknown { gap: gap.clone() });
    let next_step = plan.unknowns.first().map(|gap| PlanNote::NextStep { gap: gap.clone() });
    let of_price = (plan.request.core_price.is_some() && plan.scenario().topologies.len() == 1)
        .then_some(PlanNote::UnusedCorePrice);
    let notes = worded
        .notes_on_changes()
        .into_iter()
        .chain(worded.note_on_bill())
        .chain(of_price)
        .chain(gaps)
        .chain(next_step);
    record.add_notes(notes.map(|note| note.record(&worded.terms)));
    record
}

impl<'a> NeedRecord<'a> {
    fn of(need: &'a Need) -> Self {
        let (kind, name) = match &need.subject {
            NeedSubject::Requests => ("requests", None),
            NeedSubject::Model(name) => ("model", Some(name.as_str())),
            NeedSubject::Span(name) => ("span", Some(name.as_str())),
        };
        NeedRecord { kind, name, at_once: need.count, reached: need.reached }
    }
}

impl<'a> LimitRecord<'a> {
    fn of(limit: &'a LimitRow) -> Self {
        LimitRecord {
            name: phrases::resource(&limit.resource),
            key: limit.size.as_ref().map(|size| size.key.as_str()),
            value: limit.size.as_ref().map(|size| size.value),
            source: limit.source,
            utilization_today: limit.utilization_today,
            utilization_at_target: limit.utilization_at_target,
            saturates_at: limit.saturation,
        }
    }
}
