//! Words the sentences that follow a verdict on its line.

use ceiling_answer::answer::{OwnLoad, Remark, SearchScope};
use ceiling_numbers::percent;
use ceiling_scenario::Limit;
use ceiling_search::judge::{Doubt, Support};
use ceiling_search::search::is_floor;

use super::{cause, words};
use crate::ceiling_value::{CeilingValue, estimated, estimated_rate_hz};
use crate::faults;
use crate::loads::{self, load_is};
use crate::notation::Notation;
use crate::notes::placed;
use crate::outlook::throughput;
use crate::phrases::{doubt, limit_label};
use crate::reasons::reason;
use crate::terms::Terms;

pub(super) fn sentence(remark: &Remark, terms: &Terms) -> String {
    match remark {
        Remark::Ceiling { verdict, is_at_most, .. } => {
            format!("{} {}", if *is_at_most { "At most, it" } else { "It" }, words(verdict, terms).text())
        }
        Remark::Estimate { estimate, ends, .. } => format!(
            "By an estimate from the demand on {} with {}, its ceiling is {}, or {}.",
            terms.queue(&estimate.bottleneck),
            terms.count(estimate.measured_count),
            estimated(estimate, *ends, terms.unit()),
            throughput(estimated_rate_hz(estimate, terms.rate_unit), terms),
        ),
        Remark::Seen { load, .. } => {
            format!("A short search saw {} hold, and found no ceiling.", loads::load(load, terms))
        }
        Remark::OtherSide { judged, is_too_few, .. } => {
            let side = if *is_too_few { "few" } else { "many" };
            format!("{} too {side}: {}.", load_is(&judged.load), reason(&judged.judgement, terms))
        }
        Remark::OwnLoad { load, outcome, .. } => format!("{} {}.", load_is(load), own_load(outcome, terms)),
        Remark::TooMany { amount, cause, .. } => format!(
            "With more than {}, a requirement is violated again. {}",
            CeilingValue::of(amount).with_unit(&loads::unit(&amount.load.axis, amount.load.value)),
            cause::sentence(cause, false, terms)
        ),
        Remark::StillMet { load, .. } => {
            format!("The requirements are still met at the search limit of {}.", loads::load(load, terms))
        }
        Remark::ExhaustedQuota { quota, load, .. } => format!(
            "{}, {} rejects calls {} of the time{}.",
            load.as_ref()
                .map_or("Near that value".to_owned(), |load| format!("With {}", loads::load(load, terms))),
            quota.id,
            Notation::Percent.number(quota.time_ratio, 2),
            if quota.counts_max_tokens { ", and counts the `max_tokens` of each" } else { "" }
        ),
        Remark::Congested { load, resource, .. } => format!(
            "Bottleneck at {}: {} ({} utilization).",
            loads::load(load, terms),
            terms.resource(resource),
            percent(resource.utilization.min(1.0))
        ),
        Remark::ConstantUtilization { resource, .. } => format!(
            "Utilization of the {} is {} at any agent count.",
            resource.name(),
            Notation::Percent.number(resource.utilization, 2)
        ),
        Remark::Unconfirmed { judgement, .. } => {
            format!("The value of the search is not confirmed: {}.", reason(judgement, terms))
        }
        Remark::CutOff { budget: Some(budget), .. } => {
            format!("Nothing more is known, because {}.", doubt(Doubt::OverBudget(*budget)))
        }
        Remark::CutOff { doubt: Some(own), .. } => format!("Nothing more is known, because {}.", doubt(*own)),
        Remark::CutOff { .. } => {
            "The search ran out of events, so nothing more is known. Increase `--events-max` or `[budget]`."
                .to_owned()
        }
        Remark::Scope { scope, .. } => of_scope(*scope).to_owned(),
        Remark::NoValueMeets { limit, is_load, .. } => no_value_meets(limit.as_ref(), *is_load),
        Remark::EndPosts { .. } => {
            "To end the posts, set `inbox.max_turns`, or post less often or to fewer agents.".to_owned()
        }
        Remark::Loss { loss, place, .. } => placed(place, &faults::loss(*loss, terms), terms),
        Remark::Objection { limit, support: Support::Unsupported, .. } => {
            format!("That violates \"{}\".", limit.text)
        }
        Remark::Objection { limit, .. } => format!("\"{}\" is undecided; add replicates.", limit.text),
    }
}

pub(super) fn no_value_meets(limit: Option<&Limit>, is_load: bool) -> String {
    let violator = match limit {
        _ if !is_load => "the best",
        Some(limit) if is_floor(limit) => "the heaviest within the others",
        _ => "the lightest",
    };
    let reason = limit.map(|limit| format!(": even {violator} violates \"{}\"", limit_label(&limit.text)));
    format!(
        "No {} meets the requirements{}.",
        if is_load { "load" } else { "value" },
        reason.unwrap_or_default()
    )
}

fn own_load(outcome: &OwnLoad, terms: &Terms) -> String {
    match outcome {
        OwnLoad::Holds => "within the requirements".to_owned(),
        OwnLoad::TooFew => "too few".to_owned(),
        OwnLoad::TooMany => "too many".to_owned(),
        OwnLoad::Fails(judgement) => format!("not supported: {}", reason(judgement, terms)),
        OwnLoad::Borderline => "within the margin of error".to_owned(),
        OwnLoad::Undecided(Some(judgement)) => format!("undecided: {}", reason(judgement, terms)),
        OwnLoad::Undecided(None) => "undecided".to_owned(),
    }
}

fn of_scope(scope: SearchScope) -> &'static str {
    match scope {
        SearchScope::OneRange => {
            "Redundant work can rise and then fall with the load, so this search can miss other ranges. `run` shows them."
        }
        SearchScope::Finishes => {
            "The backlog has no time limit, so the search only requires that it finishes."
        }
        SearchScope::SteadyWork => "The search ignores the initial backlog.",
    }
}
