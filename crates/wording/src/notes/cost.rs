//! Words the cost of an answer, and what it omits.

use ceiling_study::analysis::Estimate;
use ceiling_study::answer::MissingCost;

use crate::notation::{Notation, money};

/// A note lists at most this many steps.
const NAME_COUNT_MAX: usize = 3;

pub(super) fn at_load(
    load: &str,
    each: Estimate,
    daily: Option<Estimate>,
    expired: Option<Estimate>,
    failed_ratio: Option<f64>,
) -> String {
    let daily = daily.map(|cost| format!(", {} per day", money(cost)));
    let expired = expired.map(|cost| {
        format!(" Input whose cache entry had expired accounts for {} per request.", money(cost))
    });
    let failed = failed_ratio
        .map(|ratio| format!(" At this load, {} of the requests fail.", Notation::Percent.number(ratio, 2)));
    let [daily, expired, failed] = [daily, expired, failed].map(Option::unwrap_or_default);
    format!("Cost with {load}: {} per request{daily}.{expired}{failed}", money(each))
}

pub(super) fn missing(cause: &MissingCost) -> String {
    match cause {
        MissingCost::Prices => {
            "The cost is unknown, because there are no prices. Set `workload.prices`.".to_owned()
        }
        MissingCost::PricesOfModels { names, are_declared } => {
            format!("The cost is unknown, because {}.", unpriced_models(names, *are_declared))
        }
        MissingCost::Input => {
            "The cost includes no input tokens, because the scenario states none.".to_owned()
        }
        MissingCost::Output => {
            "The cost includes no output tokens, because the scenario states none.".to_owned()
        }
        MissingCost::Tokens { names, is_partly_known, has_bodies } => {
            let mut listed: Vec<String> = names.iter().take(NAME_COUNT_MAX).cloned().collect();
            listed.extend(
                (names.len() > NAME_COUNT_MAX).then(|| format!("{} more", names.len() - NAME_COUNT_MAX)),
            );
            let effect = if *is_partly_known { "incomplete" } else { "unknown" };
            let keys = if *has_bodies { "`output`" } else { "`input` and `output`, or `workload.tokens`" };
            format!(
                "The cost is {effect}, because token counts are missing for {}. Set {keys}.",
                listed.join(", ")
            )
        }
    }
}

/// States as a clause that these models have no prices, and where to set them.
pub fn unpriced_models(names: &[String], are_declared: bool) -> String {
    let remedy = if are_declared { "`prices_per_million` in `[[model]]`" } else { "`workload.prices`" };
    format!("there are no prices for `{}`; set {remedy}", names.join("`, `"))
}
