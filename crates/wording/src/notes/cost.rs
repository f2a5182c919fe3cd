//! Words the cost of an answer, and what it omits.

use ceiling_answer::answer::{Axis, Cost, Load, MissingCost};
use ceiling_core::metrics::DAYS_PER_MONTH;
use ceiling_experiment::analysis::Estimate;

use super::one_job;
use crate::bill::{items, monthly};
use crate::gaps::{OpenQuestion, question};
use crate::loads;
use crate::notation::{Notation, money};
use crate::phrases::{duration, sentence_case};
use crate::terms::Terms;
use crate::why::quantities::number;

/// A note lists at most this many steps.
const NAME_COUNT_MAX: usize = 3;

pub(super) fn words(cost: &Cost, terms: &Terms) -> String {
    sentences(cost, "Cost with", terms)
}

/// The text after the label `Cost`.
pub(crate) fn row(cost: &Cost, terms: &Terms) -> String {
    sentences(cost, "With", terms)
}

/// `lead` precedes the load of a cost per request.
fn sentences(cost: &Cost, lead: &str, terms: &Terms) -> String {
    match cost {
        Cost::AtLoad { load, each, daily, expired, failed_ratio, .. } => {
            at_load(&format!("{lead} {}", named(load, terms)), *each, *daily, *expired, *failed_ratio)
        }
        Cost::Bill { load, bill, daily, each, day_count, failed_ratio, lacks_tokens, .. } => {
            let each = each.map(|cost| format!(", {} per request", money(cost))).unwrap_or_default();
            let total = match day_count {
                Some(count) => format!("{} in all", number(count * daily.mean)),
                None => format!("{} a month ({} per day{each})", monthly(daily.mean), money(*daily)),
            };
            let items = items(bill, day_count.unwrap_or(DAYS_PER_MONTH));
            let tokens = if *lacks_tokens { " Tokens have no price, and are left out." } else { "" };
            format!("{lead} {}: {total}, for {items}.{tokens}{}", named(load, terms), failures(*failed_ratio))
        }
        Cost::OfJob { agent_count, total, failing_count, .. } => {
            one_job::cost(*agent_count, *total, *failing_count, terms)
        }
        Cost::OfStart { agent_count, total, duration_s, .. } => {
            format!(
                "With {}, the first {} cost {}.",
                terms.count(*agent_count),
                duration(*duration_s),
                money(*total)
            )
        }
        Cost::Missing { cause, .. } => {
            let OpenQuestion { what, measure } = missing(cause);
            format!("{}. {}.", sentence_case(&what), sentence_case(&measure))
        }
    }
}

/// The load after a "with", which must not be repeated.
fn named(load: &Load, terms: &Terms) -> String {
    match (&load.axis, load.agent_count) {
        (Axis::Key { key, .. }, Some(count)) if key == "agents" => terms.count(count),
        (Axis::Key { .. } | Axis::Factor(_), Some(count)) => {
            format!("{} and {}", terms.count(count), loads::value(&load.axis, load.value))
        }
        _ => loads::load(load, terms),
    }
}

fn at_load(
    load: &str,
    each: Estimate,
    daily: Option<Estimate>,
    expired: Option<Estimate>,
    failed_ratio: Option<f64>,
) -> String {
    let daily = daily.map(|cost| format!(", {} per day, {} a month", money(cost), monthly(cost.mean)));
    let expired = expired.map(|cost| {
        format!(" Input whose cache entry had expired accounts for {} per request.", money(cost))
    });
    let [daily, expired] = [daily, expired].map(Option::unwrap_or_default);
    format!("{load}: {} per request{daily}.{expired}{}", money(each), failures(failed_ratio))
}

fn failures(ratio: Option<f64>) -> String {
    ratio
        .map(|ratio| format!(" At this load, {} of the requests fail.", Notation::Percent.number(ratio, 2)))
        .unwrap_or_default()
}

/// Why a cost is unknown or incomplete, and what to set, as two clauses.
pub fn missing(cause: &MissingCost) -> OpenQuestion {
    match cause {
        MissingCost::Prices => question(
            "the cost is unknown, because no prices are set",
            "look up your prices, and pass them with `--set 'workload.prices={input_per_million=3,output_per_million=15}'`",
        ),
        MissingCost::PricesOfModels { names, are_declared } => question(
            format!("the cost is unknown, because there are no prices for `{}`", names.join("`, `")),
            if *are_declared { "set `prices_per_million` in `[[model]]`" } else { "set `workload.prices`" },
        ),
        MissingCost::Input => question(
            "the cost includes no input tokens, because the scenario states none",
            "state them if they matter",
        ),
        MissingCost::Output => question(
            "the cost includes no output tokens, because the scenario states none",
            "state them if they matter",
        ),
        MissingCost::Tokens { names, is_partly_known, has_bodies } => {
            let mut listed: Vec<String> = names.iter().take(NAME_COUNT_MAX).cloned().collect();
            listed.extend(
                (names.len() > NAME_COUNT_MAX).then(|| format!("{} more", names.len() - NAME_COUNT_MAX)),
            );
            let effect = if *is_partly_known { "incomplete" } else { "unknown" };
            question(
                format!("the cost is {effect}, because token counts are missing for {}", listed.join(", ")),
                if *has_bodies { "set `output`" } else { "set `input` and `output`, or `workload.tokens`" },
            )
        }
    }
}
