//! Words what a plan says to change.

use ceiling_numbers::{rough_percent, rounded};
use ceiling_study::answer::Unchanged;
use ceiling_study::judge::Support;

use crate::phrases::{integer, sentence_case};

pub(super) fn change(what: &str, reaches: Support, is_forecast: bool, remark: Option<&str>) -> String {
    let outcome = match reaches {
        Support::Supported if is_forecast => " This is enough in the simulation, if there is no other limit.",
        Support::Supported => " A run confirms that this reaches the target.",
        Support::Unknown => " This is an estimate, because the target is too large to simulate.",
        Support::Unsupported => "",
    };
    let remark = remark.map(|remark| format!(" {remark}")).unwrap_or_default();
    format!("{}.{outcome}{remark}", sentence_case(what))
}

pub(super) fn no_change(cause: Unchanged) -> &'static str {
    match cause {
        Unchanged::Contradicted => "The plan gives no numbers, because its scenario fails a check.",
        Unchanged::HoldsWithoutStall => "Without a stall, no known limit needs to change.",
        Unchanged::Holds => "Nothing needs to change.",
        Unchanged::Unreached => "No setting that was tried reaches the target.",
        Unchanged::KnownLimitsHold => "No known limit needs to change.",
    }
}

pub(super) fn needed_quotas(level: f64, at_once: f64, calls: f64, tokens: Option<f64>) -> String {
    let least = |value: f64| integer(rounded((value / level).ceil(), 3));
    format!(
        "To stay within {} utilization, the models must allow at least {} calls at once, and {} requests{} per minute.",
        rough_percent(level),
        least(at_once),
        least(calls),
        tokens.map(|tokens| format!(" and {} tokens", least(tokens))).unwrap_or_default()
    )
}
