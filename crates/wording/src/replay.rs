//! The sentences about a scenario that replays a recording: what its load needs, and how to give it a limit.

use ceiling_answer::answer::WayToLimit;
use ceiling_numbers::with_separators;

use crate::notation::Notation;

/// Three significant digits, with thousands separators.
pub fn amount(value: f64) -> String {
    with_separators(&Notation::Plain.number(ceiling_numbers::rounded(value, 3), 3))
}

pub(crate) fn model_demand(load: &str, at_once: Option<f64>, calls: f64, tokens: f64) -> String {
    let tokens = if tokens > 0.0 { format!(" and {} tokens", amount(tokens)) } else { String::new() };
    let at_once = at_once.map(|count| format!("{} calls at once on average, and ", amount(count)));
    format!(
        "With {load}, the models get {}{} calls{tokens} per minute.",
        at_once.unwrap_or_default(),
        amount(calls)
    )
}

pub(crate) fn way_to_limit(way: WayToLimit) -> &'static str {
    match way {
        WayToLimit::Workers => "Set the number of workers with `--agents N`.",
        WayToLimit::Provider => {
            "Find the application's limit with `ceiling probe`, or set a known one, as with `--set provider.concurrency=N`."
        }
        WayToLimit::Import => {
            "Find the application's limit with `ceiling probe`, or import again with `--workers N` or `--pool NAME=N`."
        }
    }
}
