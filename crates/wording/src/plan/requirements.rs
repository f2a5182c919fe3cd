//! Words the verdict on each requirement at the target.

use ceiling_answer::plan::{CapacityPlan, Proviso, Reading, Requirement, RequirementRow};
use ceiling_core::metrics::{MetricKey, ResourceKind};
use ceiling_numbers::rough_percent;
use ceiling_search::judge::{Doubt, LimitCheck, Support, Violation};
use serde::Serialize;

use super::{UNTESTED_RECOVERY, table};
use crate::answer::serialize_verdict;
use crate::metrics::{unit_written_in, value};
use crate::reasons::Ground;
use crate::terms::Terms;
use crate::{phrases, recovery};

/// One requirement, and what the target does to it.
#[derive(Clone, Debug, Serialize)]
pub struct Threshold {
    /// The requirement, in words.
    pub limit: String,
    /// Whether it holds at the target.
    #[serde(serialize_with = "serialize_verdict")]
    pub holds: Support,
    /// The value at the target, in words.
    pub observed: String,
    /// Whether the verdict of the plan gives that value as its reason.
    #[serde(skip)]
    pub(super) is_cited: bool,
    /// Whether it follows from the utilization, which the table of the short form has.
    #[serde(skip)]
    pub(super) is_of_utilization: bool,
}

/// `ground` is what the verdict gives as its reason, if that comes from the runs at the target.
pub(super) fn thresholds(plan: &CapacityPlan, ground: Option<Ground<'_>>, terms: &Terms) -> Vec<Threshold> {
    let deciding = plan.deciding_index.map(|index| observed(plan, &plan.requirements[index], terms));
    let threshold = |row: &RequirementRow| {
        let observed = observed(plan, row, terms);
        Threshold {
            limit: label(&row.requirement),
            holds: row.support,
            is_cited: deciding.as_ref() == Some(&observed) || ground.is_some_and(|ground| cites(ground, row)),
            observed,
            is_of_utilization: match &row.requirement {
                Requirement::Limit(limit) => {
                    plan.runs().is_some() && limit.covers(MetricKey::BusiestResource)
                }
                Requirement::Stability => plan.at_target.is_overloaded,
                _ => false,
            },
        }
    };
    plan.requirements.iter().map(threshold).collect()
}

pub(super) fn label(requirement: &Requirement) -> String {
    match requirement {
        Requirement::Limit(limit) => return phrases::limit_label(&limit.text),
        Requirement::Further(text) => text,
        Requirement::Stability => "stable queues",
        Requirement::Success => "work succeeds",
        Requirement::NoDeadlock => "deadlocks",
        Requirement::Unsaturated => "more load adds throughput",
        Requirement::Recovery => "recovers",
    }
    .to_owned()
}

/// What was observed of a requirement, as a clause.
pub(super) fn observed(plan: &CapacityPlan, row: &RequirementRow, terms: &Terms) -> String {
    let clause = match &row.reading {
        Reading::Checked(check) => measured(check),
        Reading::Utilization(ratio, queue) => {
            format!("{} ({})", rough_percent(*ratio), terms.queue_in_period(queue))
        }
        Reading::Idle => "0 %".to_owned(),
        Reading::Unbounded => "grows without bound".to_owned(),
        Reading::Queues(doubt) => queues(row.support, *doubt).to_owned(),
        Reading::Failures(violations) => phrases::violations(violations, terms),
        Reading::NoLimit if row.support == Support::Supported => "no limit up to a higher load".to_owned(),
        Reading::NoLimit => "no limit is known".to_owned(),
        Reading::NotMeasured => "not measured".to_owned(),
        Reading::NotSimulated => "too large to simulate".to_owned(),
        Reading::Contradicted => "the scenario fails a check of the forecast".to_owned(),
        Reading::Recovery => {
            plan.recovery().map_or(UNTESTED_RECOVERY.to_owned(), |one| recovery::finding(one, terms))
        }
        Reading::Table(reading) => table::reading(reading),
        Reading::Stated(clause) => clause.clone(),
    };
    match row.proviso {
        None => clause,
        Some(Proviso::Overloaded) => clause + ", which does not count because the system is overloaded",
        Some(Proviso::WorkFails) => clause + ", which does not count because the work fails",
        Some(Proviso::BeforeChanges) => format!("before your changes, {clause}"),
    }
}

fn measured(check: &LimitCheck) -> String {
    let unit = unit_written_in(&check.limit.text).unwrap_or_default();
    let number = check.limit.figure().map(|metric| value(metric, check.value.mean, unit));
    number.unwrap_or_default() + &phrases::period(check.period.as_ref())
}

fn queues(support: Support, doubt: Option<Doubt>) -> &'static str {
    match (support, doubt) {
        (Support::Supported, _) => "queues do not grow",
        (Support::Unsupported, _) => "queues grow without bound",
        (_, Some(Doubt::NearSaturation)) => "the bottleneck is about saturated",
        (_, Some(doubt)) if doubt.is_of_scenario() => "the real limits may differ",
        _ => "not measured",
    }
}

/// Whether the reason for a verdict has what is observed in `row`.
fn cites(ground: Ground<'_>, row: &RequirementRow) -> bool {
    let violations: Vec<&Violation> = match ground {
        Ground::Violations(all) => Violation::root_causes(all).collect(),
        _ => Vec::new(),
    };
    match &row.reading {
        Reading::Failures(_) => !violations.is_empty(),
        Reading::Unbounded => {
            let quotas = [ResourceKind::ProviderTokens, ResourceKind::ProviderRequests];
            violations
                .iter()
                .any(|one| matches!(one, Violation::LastingOverload(load) if !quotas.contains(&load.resource.kind)))
        }
        Reading::Checked(own) => {
            matches!(ground, Ground::Broken(check) if check.limit.text == own.limit.text)
        }
        _ => false,
    }
}
